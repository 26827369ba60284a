//! [`History`] is the state that only past events can tell: the offset of each sent record, each client's results, and
//! how each process ended. [`History::add`] folds one event into it.
//!
//! | file | contents |
//! |---|---|
//! | `sends`, `tracked_send` | each record that a producer has sent, and its result |
//! | `clients`, `client_records` | the clients that the experiment declares, and the records that they have consumed |
//! | `undeclared`, `tools`, `real_clients` | the other clients: console tools, and programs outside the simulation |
//! | `partitions`, `replicas`, `appends` | leaders, replicas, and the batches that they have appended |
//! | `shares` | the state of each record in each share group |
//! | `faults` | crashes, cut links and lost frames |
//! | `eviction` | bounds the memory of a long run, by replacing old records with counts |

mod append_times;
mod appends;
mod client_records;
mod client_ref;
mod clients;
mod eviction;
mod faults;
mod frames;
mod meter;
mod offset_set;
mod partitions;
mod real_clients;
mod rejection;
mod replicas;
mod sends;
mod shares;
mod tools;
mod tracked_send;
mod undeclared;

pub(crate) use client_records::{MissedRange, OlderRecordCounts, Processed, ReceivedRecord};
pub(crate) use client_ref::ClientRef;
pub(crate) use clients::{ClientHistory, acks};
pub(crate) use eviction::TAIL_OFFSETS;
pub(crate) use partitions::{Leadership, PartitionHistory, is_user_topic};
pub(crate) use rejection::SequenceRejection;
pub(crate) use replicas::ReplicaHistory;
pub(crate) use tools::ToolClient;
pub(crate) use tracked_send::{Append, SendState, TrackedSend};

use bytes::Bytes;

use self::client_records::OffsetsByPartition;
use self::frames::received_frame;
use self::sends::Sends;
use self::shares::ShareGroupHistory;
use self::undeclared::UndeclaredSends;
use super::event_log::{EventLog, JavaNote};
use super::state::{self, GroupView, OffsetView, client_of, latest_leader, node_of};
use super::status::ProcessStatus;
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::lab::simulation::Lab;
use crate::protocol::node::{EffectKind, Note, TopicPartition};
use crate::simulator::runner::ProgramNote;
use crate::simulator::sim::{Event, EventKind, Fault, FrameId, ProcessId};

/// How much of a key or value is kept. It is more than a view shows.
pub(crate) const KEPT_BYTES_MAX: usize = 1_024;

/// What only past events can tell about a run, such as the result of each send.
///
/// Start with [`History::new`], and call [`History::add`] for every event in order. A history cannot go back, so a run
/// keeps clones at its checkpoints. A run without an end, as in the playground, also calls [`History::summarize`] at
/// each checkpoint, which bounds the memory.
#[derive(Debug, Clone, Default)]
pub(crate) struct History {
    /// How many events have been added.
    pub event_count: u64,
    /// How many events the cluster takes to start, before the experiment's programs run.
    pub warm_up_events: u64,
    /// Whether [`History::summarize`] has begun to evict old records.
    pub is_summarized: bool,

    // Records.
    pub sends: Sends,
    /// The partitions of all topics but the internal ones.
    pub partitions: BTreeMap<TopicPartition, PartitionHistory>,
    pub shares: ShareGroupHistory,
    /// How many records leaders have appended to user topics, without transaction markers.
    pub produced: u64,
    /// How many records polls have returned.
    pub consumed: u64,
    /// The offsets that each consumer group has processed.
    processed_by_group: BTreeMap<String, OffsetsByPartition>,

    // Clients.
    /// The experiment's clients by index, up to the last one that has had an event.
    pub clients: Vec<ClientHistory>,
    /// The clients that the experiment does not declare: those of console tools, and programs outside the simulation.
    pub undeclared_clients: BTreeMap<ClientRef, ClientHistory>,
    /// The pending sends of the undeclared clients, by process.
    undeclared_sends: BTreeMap<ProcessId, UndeclaredSends>,
    /// The clients of console tools, in the order in which they have started.
    pub tools: Vec<ToolClient>,
    /// The transactional ids whose producer has begun a transaction that the coordinator does not know of yet.
    pub begun_transactions: BTreeSet<String>,

    // Faults.
    /// How each process last went down.
    pub last_down_status: BTreeMap<ProcessId, ProcessStatus>,
    /// The isolations and cut links that are in effect. Each direction of a link has an entry of its own.
    network_faults: Vec<Fault>,
    /// The frames that a fault has delayed, the frames that a cut connection has lost, and all lost Produce requests.
    pub faulted_frames: BTreeSet<FrameId>,

    // Cluster metadata.
    /// The newest epoch of the metadata quorum.
    pub quorum_epoch: i32,
    pub quorum_leader: Option<i32>,
    /// How far each broker has applied the metadata log, by node id.
    metadata_offsets: BTreeMap<i32, i64>,
    /// The brokers that have reported the creation of each topic.
    topic_creation_reporters: BTreeMap<String, Vec<i32>>,
}

impl History {
    /// An empty history, for a run whose cluster takes `warm_up_events` events to start.
    pub(crate) fn new(warm_up_events: u64) -> History {
        History { warm_up_events, ..History::default() }
    }

    /// The groups of [`state::groups`], with the progress of share groups, which a group coordinator does not have.
    pub(crate) fn groups(&self, lab: &Lab) -> Vec<GroupView> {
        let mut groups = state::groups(lab);
        for share in &self.shares.partitions {
            let partition = share.partition.clone();
            let is_its_group = |group: &&mut GroupView| group.id == share.group && group.is_share_group();
            let Some(group) = groups.iter_mut().find(is_its_group) else { continue };

            let lag = latest_leader(lab, &partition.topic, partition.partition)
                .map(|(_, leader)| share.lag(leader.high_watermark));
            group.offsets.retain(|offset| offset.partition != partition);
            let index = group.offsets.partition_point(|offset| offset.partition < partition);
            group
                .offsets
                .insert(index, OffsetView { partition, committed: Some(share.start_offset), pending: None, lag });
            group.update_is_lag_partial();
        }

        groups
    }

    /// Adds the next event. `lab` has already executed the event, and perhaps later ones.
    pub(crate) fn add(&mut self, event: &Event, lab: &Lab, event_log: &EventLog) {
        self.event_count = event.id.ordinal + 1;
        let client = event.process().and_then(|process| client_of(lab, process));
        if let Some(client) = client {
            self.ensure_clients_up_to(lab, client);
        }

        match &event.what {
            EventKind::Fault(fault) => self.apply_fault(event, *fault, lab, event_log),
            EventKind::Lost { write, why, .. } => self.apply_lost_frame(*write, why),
            EventKind::Handled { process, .. } => {
                if let Some(client) = client {
                    self.shares.apply_heartbeats(*process, event);
                    self.apply_client_event(client, event, event_log);
                } else if let Some(node) = node_of(lab, *process) {
                    self.apply_server_event(node, event, event_log);
                } else {
                    self.shares.apply_heartbeats(*process, event);
                    self.apply_undeclared_event(*process, event);
                }
            }
            _ => {}
        }

        self.apply_program_reports(event.id.ordinal, lab, event_log);
    }

    /// Applies what programs have reported during an event: the records that they have processed, and the clients that
    /// they have created.
    fn apply_program_reports(&mut self, ordinal: u64, lab: &Lab, event_log: &EventLog) {
        for processed in event_log.processing(ordinal) {
            self.ensure_clients_up_to(lab, processed.client);
            self.add_processed(processed);
        }
        for JavaNote { note, .. } in event_log.java_notes(ordinal) {
            if let ProgramNote::Created { client, config } = note {
                self.ensure_clients_up_to(lab, *client);
                self.set_ids_from_config(*client, config);
            }
        }
    }

    /// Applies an event that the broker or controller `node` has handled. A node reports each change of its state in a
    /// [`Note`].
    fn apply_server_event(&mut self, node: i32, event: &Event, event_log: &EventLog) {
        if let Some(request) = received_frame(event, event_log) {
            self.sends.end_transit(request);
        }

        for effect in event.effects() {
            let EffectKind::Note(note) = &effect.kind else { continue };
            self.shares.apply_broker_note(node, note, event.at);
            match note {
                Note::Appended { .. } => self.apply_append(node, event, effect, event_log),
                Note::DuplicateBatch { partition, .. } | Note::Refused { partition, .. } => {
                    if let Some(partition) = self.partitions.get_mut(partition) {
                        partition.rejection = SequenceRejection::of(note, event, event_log).or(partition.rejection);
                    }
                }
                Note::QuorumLeader { leader, epoch } => self.update_quorum(node, *epoch, *leader),
                // The coordinator now knows of the begun transaction. `CompleteCommit` or `CompleteAbort` would not
                // show that, because the previous transaction may complete after the next one has begun.
                Note::TransactionStateChanged { transactional_id, state, .. }
                    if matches!(&**state, "Ongoing" | "Empty") =>
                {
                    self.begun_transactions.remove(transactional_id);
                }
                Note::MemberJoined { .. } | Note::MemberAssigned { .. } => self.apply_member_note(note),
                note => self.apply_partition_note(node, note),
            }
        }
    }

    /// Applies what a node reports about the leader of the metadata quorum. Every node reports what it knows. Within
    /// one epoch, only the leader's own report is used: that it is elected, or that it has resigned.
    fn update_quorum(&mut self, reporter: i32, epoch: i32, leader: Option<i32>) {
        let is_from_leader = self.quorum_leader == Some(reporter) || leader == Some(reporter);
        if epoch > self.quorum_epoch || (epoch == self.quorum_epoch && is_from_leader) {
            self.quorum_epoch = epoch;
            self.quorum_leader = leader;
        }
    }
}

/// The start of a key or value. It is a copy, so that it does not keep a whole frame in memory.
fn truncated_copy(bytes: &Option<Bytes>) -> Option<Bytes> {
    bytes
        .as_ref()
        .map(|bytes| Bytes::copy_from_slice(&bytes[..bytes.len().min(KEPT_BYTES_MAX)]))
}
