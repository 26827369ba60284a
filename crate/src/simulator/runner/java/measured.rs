//! Records the sends and polls of a Java program in the run's measures, on which the experiment's facts are checked.

use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{CallId, Command, Reply};
use crate::simulator::runner::context::Context;
use crate::simulator::script::identity::identifying_value;
use crate::simulator::script::{Acked, Thrown};

#[derive(Debug, Clone, Default)]
pub(super) struct MeasuredCalls {
    /// The ids of the sends that have no result yet.
    sends: BTreeMap<CallId, usize>,
}

impl MeasuredCalls {
    /// Gives the command to a client of the program. If it is a send, it is also recorded.
    pub(crate) fn order(&mut self, client: usize, command: Command, cx: &mut Context<'_>) -> CallId {
        let Command::Send(record) = &command else { return cx.order_to(client, command) };
        let interceptor_prefix = "";
        let value = identifying_value(interceptor_prefix, record.key.as_deref(), record.value.as_deref());
        let id = cx.recorder.add_send(cx.now, &cx.client().name, &record.topic, value);
        let call = cx.order_to(client, command);
        self.sends.insert(call, id);
        call
    }

    /// Records the records that a poll has returned, or the progress of a send.
    pub(crate) fn reply(&mut self, call: CallId, reply: &Reply, cx: &mut Context<'_>) {
        let result = match reply {
            Reply::Polled { records, .. } | Reply::Acquired { records, .. } => {
                cx.recorder.add_polled(records, cx.suffix);
                return;
            }
            Reply::Returned => {
                if let Some(id) = self.sends.get(&call) {
                    cx.recorder.send_returned(cx.now, *id);
                }
                return;
            }
            Reply::Acked(metadata) => {
                let partition = metadata.partition.partition;
                let offset = metadata.offset;
                Ok(Acked { partition, offset, timestamp: metadata.timestamp })
            }
            Reply::Failed(exception) | Reply::Threw(exception) => {
                Err(Thrown { class: exception.class.to_string(), message: cx.suffix.remove_from(&exception.message) })
            }
            _ => return,
        };

        if let Some(id) = self.sends.remove(&call) {
            let threw = matches!(reply, Reply::Threw(_));
            cx.recorder.complete_send(cx.now, id, result, threw);
        }
    }
}
