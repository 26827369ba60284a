//! The rebalance listener: runs the `on assigned`, `on revoked` and `on lost` lines while a consumer call is in progress.

use super::{Order, Programs};
use crate::node::{CallId, Command, RebalanceEvent, SeekTo, TopicPartition};
use crate::script::program::{Action, On};

/// A listener invocation in progress.
#[derive(Debug, Clone)]
pub(super) struct Listener {
    on: On,
    partitions: Vec<TopicPartition>,
    actions_run: usize,
}

impl Programs {
    pub(super) fn start_listener(
        &mut self,
        client: usize,
        event: RebalanceEvent,
        partitions: &[TopicPartition],
        out: &mut Vec<Order>,
    ) {
        let on = match event {
            RebalanceEvent::Assigned => On::Assigned,
            RebalanceEvent::Revoked => On::Revoked,
            RebalanceEvent::Lost => On::Lost,
        };
        self.run_listener(client, Listener { on, partitions: partitions.to_vec(), actions_run: 0 }, out);
    }

    /// Resumes the listener if it was waiting for this call.
    pub(super) fn resume_listener(&mut self, client: usize, call: CallId, out: &mut Vec<Order>) {
        if let Some(running) = self.clients.get_mut(client)
            && let Some((_, listener)) = running.listener.take_if(|(commit, _)| *commit == call)
        {
            self.run_listener(client, listener, out);
        }
    }

    fn run_listener(&mut self, client: usize, mut listener: Listener, out: &mut Vec<Order>) {
        let Some(at) = self.clients.get(client).map(|running| running.subscribed_at) else { return };
        let words = [
            ("partitions", format!("[{}]", self.suffix.labels(&listener.partitions).join(", "))),
            ("partition_count", listener.partitions.len().to_string()),
        ];
        for action in self.actions(client, at.step, listener.on).into_iter().skip(listener.actions_run) {
            listener.actions_run += 1;
            match action {
                Action::CommitSync => {
                    let call = self.follow_up(client, Command::CommitSync { offsets: None }, out);
                    if let Some(running) = self.clients.get_mut(client) {
                        running.listener = Some((call, listener));
                    }
                    return;
                }
                Action::SeekToSaved(table) => {
                    for partition in &listener.partitions {
                        let Some(offset) = self.saved_offset(client, table, partition) else { continue };
                        let seek = Command::Seek { partition: partition.clone(), to: SeekTo::Offset(offset) };
                        self.follow_up(client, seek, out);
                    }
                }
                Action::Print(_) | Action::Count(_) => self.print_or_count(client, &action, at.iteration, &words),
            }
        }
        self.follow_up(client, Command::ListenerReturned, out);
    }
}
