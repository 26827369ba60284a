//! Limits on the size of an experiment, so that a typo gets an error instead of exhausting memory.

use crate::basics::message::message;
use crate::simulator::experiment::Experiment;
use crate::simulator::script::Topic;
use crate::simulator::script::program::{Action, Datum, Program, StatementKind, Step};
use crate::simulator::script::syntax::ParseError;

pub(crate) const NODES_MAX: usize = 50;
pub(super) const CLIENTS_MAX: usize = 500;

/// The topics are created in one request, and this is Kafka's limit for it.
pub(crate) const PARTITIONS_MAX: i64 = 10_000;

/// The simulator keeps every replica of every record in memory.
const DATA_MAX_MIB: u64 = 512;
const MIB: u64 = 1 << 20;

/// Adds the bytes that a program sends, prints and stores to `total`. A loop without a count is taken to run once.
pub(super) fn add_data(experiment: &Experiment, program: &Program, total: &mut u64) -> Result<(), ParseError> {
    // The end of each open `repeat`, and how often its body runs.
    let mut repeats: Vec<(usize, u64)> = Vec::new();
    for (index, step) in program.steps.iter().enumerate() {
        repeats.retain(|(end, _)| index < *end);
        let iterations = repeats.last().map_or(1, |(_, iterations)| *iterations);
        if let StatementKind::Repeat { times, end, .. } = step.what {
            repeats.push((end as usize, iterations.saturating_mul(times)));
        }

        *total = total.saturating_add(bytes_of(step, &experiment.topics).saturating_mul(iterations));
        if *total > DATA_MAX_MIB * MIB {
            let message = message!("file-too-much-data", total = total.div_ceil(MIB), max = DATA_MAX_MIB);
            return Err(program.error_at(step, message));
        }
    }
    Ok(())
}

fn bytes_of(step: &Step, topics: &[Topic]) -> u64 {
    let size = |datum: &Datum| u64::from(datum.size.unwrap_or(0)).max(datum.text.0.len() as u64);
    let printed = step.callbacks.iter().map(|callback| match &callback.action {
        Action::Print(text) => text.0.len() as u64,
        _ => 0,
    });

    let direct = match &step.what {
        StatementKind::Send(send) => {
            let headers = send.headers.iter().map(|(_, value)| value);
            let record: u64 = [&send.key, &send.value]
                .into_iter()
                .chain(headers)
                .flatten()
                .map(size)
                .sum();
            let topic = topics.iter().find(|topic| topic.name == send.topic);
            record * topic.map_or(1, |topic| u64::from(topic.replication_factor.unsigned_abs()))
        }
        StatementKind::Print(text) => text.0.len() as u64,
        StatementKind::Row(row) => (row.key.0.len() + row.value.0.len()) as u64,
        _ => 0,
    };
    direct + printed.sum::<u64>()
}
