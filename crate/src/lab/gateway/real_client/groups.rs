//! Follows a real client's assignment and commits, from its requests to the coordinators and their responses.
//!
//! A client is identified by its index among those that share one `client.id`. An [`Exchange`] is a request with its
//! response. A method that returns `Option<()>` does so only to return early with `?`.

use super::{Exchange, FrameObserver, TopicNames};
use crate::basics::ordered::BTreeMap;
use crate::kafka::client::decode_assignment;
use crate::protocol::node::{Note, Observation, Outbox, TopicPartition};
use crate::protocol::wire::messages::consumer_group_heartbeat::{Assignment, ConsumerGroupHeartbeatResponse};
use crate::protocol::wire::messages::end_txn::EndTxnRequest;
use crate::protocol::wire::messages::offset_commit::{OffsetCommitRequest, OffsetCommitResponse};
use crate::protocol::wire::messages::share::heartbeat::ShareGroupHeartbeatResponse;
use crate::protocol::wire::messages::sync_group::SyncGroupResponse;
use crate::protocol::wire::messages::txn_offset_commit::TxnOffsetCommitRequest;
use crate::protocol::wire::{ApiKey, RequestFrame};

impl FrameObserver {
    /// The group and the offsets of an OffsetCommit request.
    fn read_commit(&self, request: &RequestFrame) -> Option<(String, BTreeMap<TopicPartition, i64>)> {
        let OffsetCommitRequest { group_id, topics, .. } = request.read()?;
        let mut offsets = BTreeMap::new();
        for topic in topics {
            for commit in topic.partitions {
                let partition = self
                    .topics
                    .partition(&topic.name, topic.topic_id, commit.partition_index);
                offsets.insert(partition, commit.committed_offset);
            }
        }
        Some((group_id, offsets))
    }

    pub(super) fn on_commit(&self, request: &RequestFrame, out: &mut Outbox<'_>) {
        let Some((group, offsets)) = self.read_commit(request) else { return };
        for (partition, offset) in offsets {
            out.note(Note::Observed(Observation::CommitSent { group: group.clone(), partition, offset }));
        }
    }

    pub(super) fn on_commit_response(
        &mut self,
        client: usize,
        exchange: &Exchange,
        out: &mut Outbox<'_>,
    ) -> Option<()> {
        let (group_id, offsets) = self.read_commit(&exchange.request)?;

        for topic in exchange.response::<OffsetCommitResponse>()?.topics {
            for result in topic.partitions {
                let partition = self
                    .topics
                    .partition(&topic.name, topic.topic_id, result.partition_index);
                let Some(&offset) = offsets.get(&partition) else { continue };
                if result.error_code == 0 {
                    self.clients.all.get_mut(client)?.committed.insert(partition, offset);
                } else {
                    out.note(Note::Observed(Observation::CommitFailed {
                        client,
                        group: group_id.clone(),
                        partition,
                        offset,
                        error_code: result.error_code,
                    }));
                }
            }
        }
        Some(())
    }

    /// Updates a client's assignment or offsets after a coordinator's response without an error.
    pub(super) fn on_group_response(&mut self, index: usize, exchange: &Exchange) -> Option<()> {
        let client = self.clients.all.get_mut(index)?;
        let request = &exchange.request;
        match request.api_key() {
            ApiKey::SYNC_GROUP => {
                client.error = None;
                let response: SyncGroupResponse = exchange.response()?;
                self.assign(index, decode_assignment(&response.assignment).ok()?);
            }
            ApiKey::LEAVE_GROUP => client.assignment.clear(),
            ApiKey::CONSUMER_GROUP_HEARTBEAT => {
                let response: ConsumerGroupHeartbeatResponse = exchange.response()?;
                // A negative epoch confirms that the member has left. A response has an assignment only if it changed.
                if response.member_epoch < 0 {
                    client.assignment.clear();
                }
                if let Some(assignment) = response.assignment {
                    self.assign(index, partitions(&self.topics, assignment));
                }
            }
            ApiKey::SHARE_GROUP_HEARTBEAT => {
                let response: ShareGroupHeartbeatResponse = exchange.response()?;
                // A negative epoch confirms that the member has left.
                if response.member_epoch < 0 {
                    client.assignment.clear();
                } else if let Some(assignment) = response.assignment {
                    client.assignment.clear();
                    client.assignment.extend(partitions(&self.topics, assignment));
                }
            }
            ApiKey::TXN_OFFSET_COMMIT => {
                for topic in request.read::<TxnOffsetCommitRequest>()?.topics {
                    for commit in topic.partitions {
                        let partition = TopicPartition { topic: topic.name.clone(), partition: commit.partition_index };
                        client.pending_offsets.insert(partition, commit.committed_offset);
                    }
                }
            }
            // The offsets that were sent to a transaction take effect if it commits. An abort discards them, and so
            // does InitProducerId, which aborts an open transaction.
            ApiKey::END_TXN if request.read::<EndTxnRequest>()?.committed => {
                client.committed.extend(std::mem::take(&mut client.pending_offsets));
            }
            ApiKey::END_TXN | ApiKey::INIT_PRODUCER_ID => client.pending_offsets.clear(),
            _ => {}
        }
        Some(())
    }

    /// Gives a member its new assignment. The previous owners lose those partitions, even if they do not know that yet.
    fn assign(&mut self, index: usize, partitions: Vec<TopicPartition>) {
        let group = self.clients.all[index].group.clone();
        for member in self.clients.all.iter_mut().filter(|member| member.group == group) {
            for partition in &partitions {
                member.assignment.remove(partition);
            }
        }

        self.clients.all[index].assignment.clear();
        self.clients.all[index].assignment.extend(partitions);
    }
}

/// The partitions of an assignment, which has topic ids and no names.
fn partitions(topics: &TopicNames, assignment: Assignment) -> Vec<TopicPartition> {
    let mut partitions = Vec::new();
    for topic in assignment.topic_partitions {
        for partition in topic.partitions {
            partitions.push(topics.partition("", topic.topic_id, partition));
        }
    }
    partitions
}
