//! Checks that the offsets which a consumer polls from a partition increase, unless it seeks or is assigned the
//! partition again.

use super::{Call, Check, Client, Scope, violation};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{Command, Invariant, RebalanceEvent, Reply, TopicPartition};

#[derive(Default)]
struct Consumer {
    last_offsets: BTreeMap<TopicPartition, i64>,
    /// Whether the consumer has subscribed without a listener, so that any poll may have included a rebalance.
    has_hidden_rebalances: bool,
}

#[derive(Default)]
pub(super) struct Polls {
    consumers: BTreeMap<String, Consumer>,
}

impl Polls {
    pub(crate) fn on_start(&mut self, client: &Client) {
        self.consumers.insert(client.name.clone(), Consumer::default());
    }

    pub(crate) fn on_call(&mut self, call: Call<'_>, scope: Scope<'_>) -> Check {
        let name = &call.client.name;
        let Some(Consumer { last_offsets, has_hidden_rebalances }) = self.consumers.get_mut(name) else {
            return Ok(());
        };

        match (call.command, call.reply) {
            (Command::Subscribe { listener, .. }, None) => *has_hidden_rebalances = !listener,
            (Command::Poll { .. }, None) if *has_hidden_rebalances => last_offsets.clear(),
            (Command::Assign { .. }, None) => last_offsets.clear(),
            (Command::Seek { partition, .. }, None) => last_offsets.retain(|known, _| known != partition),
            (_, Some(Reply::Rebalance { event: RebalanceEvent::Assigned, partitions })) => {
                last_offsets.retain(|known, _| !partitions.contains(known));
            }
            (_, Some(Reply::Polled { records, .. })) => {
                for record in records.iter().filter(|record| scope(&record.partition)) {
                    let last = last_offsets.insert(record.partition.clone(), record.offset);
                    if let Some(last) = last.filter(|last| *last >= record.offset) {
                        let description = format!("{name} polled offset {} after offset {last}", record.offset);
                        return violation(Invariant::MonotonicPolls, &record.partition, description);
                    }
                }
            }
            _ => {}
        }
        Ok(())
    }
}
