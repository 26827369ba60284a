//! Checks that the pipeline's committed output has exactly one record for each input record. The value of an output
//! record names its input record, as `partition@offset`.

use super::{Call, Check, violation};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::native::simulation::scenario::{OUTPUT_TOPIC, TOPIC};
use crate::protocol::node::{ConsumerRecord, Invariant, Reply, TopicPartition};

#[derive(Default)]
pub(super) struct ExactlyOnce {
    /// The partition and offset of each input record that was polled.
    inputs: BTreeSet<(i32, i64)>,
    /// The partition and offset of each output record, by its value.
    outputs: BTreeMap<String, (i32, i64)>,
}

impl ExactlyOnce {
    pub(crate) fn on_call(&mut self, call: Call<'_>) -> Check {
        let Some(Reply::Polled { records, .. }) = call.reply else { return Ok(()) };
        for ConsumerRecord { partition, offset, value, .. } in records {
            let position = (partition.partition, *offset);
            if partition.topic == TOPIC {
                self.inputs.insert(position);
            } else if partition.topic == OUTPUT_TOPIC && call.client.is_read_committed {
                let input = String::from_utf8_lossy(value.as_deref().unwrap_or_default());
                let first_position = *self.outputs.entry(input.to_string()).or_insert(position);
                if first_position != position {
                    let description = format!("duplicate: offset {offset} is a second output for {TOPIC}-{input}");
                    return violation(Invariant::ExactlyOnce, partition, description);
                }
            }
        }
        Ok(())
    }

    pub(crate) fn audit(&self) -> Check {
        for &(partition, offset) in &self.inputs {
            if !self.outputs.contains_key(&format!("{partition}@{offset}")) {
                let partition = TopicPartition { topic: TOPIC.to_owned(), partition };
                return violation(Invariant::ExactlyOnce, &partition, format!("offset {offset} has no output"));
            }
        }
        Ok(())
    }
}
