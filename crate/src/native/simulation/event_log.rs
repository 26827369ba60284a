//! Formats events for `steplog simulate --trace`: one line per fault, client call, reply and note.

use crate::lab::simulation::Lab;
use crate::protocol::node::{EffectKind, Input, Reply};
use crate::simulator::sim::{Event, EventKind};

/// Formats an event. Each line starts with the event's ordinal, the milliseconds since t = 0, and the process.
pub(super) fn format(event: &Event, lab: &Lab) -> String {
    let fault_or_call = match &event.what {
        EventKind::Fault(fault) => Some(format!("fault {fault:?}")),
        EventKind::Handled { input: Input::Command(call, command), .. } => Some(format!("call {} {command:?}", call.0)),
        _ => None,
    };
    let effects = event.effects().iter().filter_map(|effect| match &effect.kind {
        EffectKind::Note(note) => Some(format!("{note:?}")),
        EffectKind::Reply(call, reply) => Some(format!("reply {} {}", call.0, summarize(reply))),
        _ => None,
    });

    let process = event
        .process()
        .and_then(|process| lab.world().spec(process))
        .map_or("network", |spec| &spec.name);
    let prefix = format!("{} {} {process}", event.id.ordinal, lab.elapsed().as_ms());
    fault_or_call
        .into_iter()
        .chain(effects)
        .map(|line| format!("{prefix} {line}\n"))
        .collect()
}

/// Formats a reply without its record data.
fn summarize(reply: &Reply) -> String {
    match reply {
        Reply::Polled { records, .. } | Reply::Acquired { records, .. } => {
            let mut text = "Polled".to_owned();
            for record in records {
                text += &format!(" {}-{}@{}", record.partition.topic, record.partition.partition, record.offset);
            }
            text
        }
        Reply::Replica(read) => format!("Replica with high watermark {}", read.high_watermark),
        other => format!("{other:?}"),
    }
}
