//! State accumulated from past events: the offset of each send, each client's results, and how each process ended.
//!
//! [`History::add`] folds one event into the state. It passes the event to the file for its process: `clients` for a
//! client of the experiment, `partitions` and `shares` for a server, and `terminals` for a console tool or a real
//! client.
//!
//! A *live* run is one without an end, as in the playground. A long live run is *summarized*: it keeps only its newest
//! records one by one, and the older ones as counts and offset sets.
//!
//! The *warm-up* is the start of the cluster, before the experiment's programs run. A *send* is one call of a
//! producer's `send`. A *real client* is a program outside the simulation, which connects through a *gateway* process.

mod append_times;
mod client_records;
mod clients;
mod meter;
mod offset_set;
mod partitions;
mod rejection;
mod replicas;
mod sends;
mod shares;
mod terminals;
mod tools;

pub(crate) use client_records::{MissedRange, OlderRecordCounts, Processed, ReceivedRecord};
pub(crate) use clients::{ClientHistory, acks};
pub(crate) use partitions::{Leadership, PartitionHistory, TAIL_OFFSETS};
pub(crate) use rejection::SequenceRejection;
pub(crate) use replicas::ReplicaHistory;
pub(crate) use sends::{Append, ClientRef, SendState, TrackedSend};
pub(crate) use tools::ToolClient;

use bytes::Bytes;

use self::client_records::OffsetsByPartition;
use self::sends::Sends;
use self::shares::Shares;
use self::terminals::TerminalHistory;
use super::event_log::{EventLog, JavaNote};
use super::fault::{Appearance, cuts_link_between, is_repair_of};
use super::state::{self, GroupView, OffsetView, client_of, latest_leader, node_of};
use super::status::ProcessStatus;
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::lab::simulation::Lab;
use crate::protocol::node::{EffectKind, Input, Note, TopicPartition};
use crate::simulator::runner::ProgramNote;
use crate::simulator::sim::{Event, EventKind, Fault, FrameAction, FrameId, FrameLossReason, ProcessId};

/// A live run is summarized once it has sent, appended and received more records than this in all.
const DETAILED_RECORDS_MAX: u64 = 2_000;

/// A summarized history forgets a lost or held frame after so many events.
const FRAME_FAULT_EVENTS: u64 = 20_000;

/// How much of a key or value is kept. It is more than a view shows.
pub(crate) const KEPT_BYTES_MAX: usize = 1_024;

/// What only past events can tell about a run, such as the result of each send.
///
/// Start with [`History::new`], and call [`History::add`] for every event in order. A history cannot go back, so a run
/// keeps clones at its checkpoints. A live run also calls [`History::summarize`] at each checkpoint, which bounds the
/// memory.
#[derive(Debug, Clone, Default)]
pub(crate) struct History {
    /// How many events have been added.
    pub event_count: u64,
    /// The first event after the warm-up.
    pub warm_up_events: u64,
    /// Whether older records are only counted.
    pub is_summarized: bool,
    pub sends: Sends,
    pub shares: Shares,
    /// The partitions of all topics but the internal ones.
    pub partitions: BTreeMap<TopicPartition, PartitionHistory>,
    /// The experiment's clients by index, up to the last one that has had an event.
    pub clients: Vec<ClientHistory>,
    /// The clients that the experiment does not declare: real clients, and those of console tools.
    pub undeclared_clients: BTreeMap<ClientRef, ClientHistory>,
    /// The clients of console tools, in the order in which they have started.
    pub tools: Vec<ToolClient>,
    /// How many records leaders have appended to user topics, without transaction markers.
    pub produced: u64,
    /// How many records polls have returned.
    pub consumed: u64,
    /// How each process last went down.
    pub went_down: BTreeMap<ProcessId, ProcessStatus>,
    /// The isolations and cut links that are in effect. Each direction of a link has an entry of its own.
    network_faults: Vec<Fault>,
    /// The newest epoch of the metadata quorum.
    pub quorum_epoch: i32,
    pub quorum_leader: Option<i32>,
    /// The frames that a fault has delayed, the frames that a cut connection has lost, and all lost Produce requests.
    pub faulted_frames: BTreeSet<FrameId>,
    /// The transactional ids whose producer has begun a transaction that the coordinator does not know of yet.
    pub begun_transactions: BTreeSet<String>,
    /// The pending sends of each console's process, and of each real client's gateway.
    terminals: BTreeMap<ProcessId, TerminalHistory>,
    /// The offsets that each group has processed.
    group_processed: BTreeMap<String, OffsetsByPartition>,
    /// The end offset of the metadata log that each node's broker has applied.
    metadata_ends: BTreeMap<i32, i64>,
    /// The brokers that have reported the creation of each topic.
    creations: BTreeMap<String, Vec<i32>>,
}

impl History {
    /// The history before the warm-up, which has `first_event` events.
    pub(crate) fn new(first_event: u64) -> History {
        History { warm_up_events: first_event, ..History::default() }
    }

    /// The groups of [`state::groups`], with the progress of share groups, which a group coordinator does not have.
    pub(crate) fn groups(&self, lab: &Lab) -> Vec<GroupView> {
        let mut groups = state::groups(lab);
        for share in &self.shares.partitions {
            let partition = share.partition.clone();
            let is_its_group = |group: &&mut GroupView| group.id == share.group && group.is_share_group();
            let Some(group) = groups.iter_mut().find(is_its_group) else { continue };

            let lag = latest_leader(lab, &partition.topic, partition.partition)
                .map(|(_, ends)| share.lag(ends.high_watermark));
            group.offsets.retain(|offset| offset.partition != partition);
            let index = group.offsets.partition_point(|offset| offset.partition < partition);
            group
                .offsets
                .insert(index, OffsetView { partition, committed: Some(share.start_offset), pending: None, lag });
            group.update_is_lag_partial();
        }

        groups
    }

    /// Whether the network between two processes is cut, in either direction.
    pub(crate) fn is_cut(&self, one: ProcessId, other: ProcessId) -> bool {
        self.network_faults
            .iter()
            .any(|fault| cuts_link_between(fault, one, other))
    }

    /// Adds the next event. `lab` is at or after it.
    pub(crate) fn add(&mut self, event: &Event, lab: &Lab, event_log: &EventLog) {
        self.event_count = event.id.ordinal + 1;
        let client = event.process().and_then(|process| client_of(lab, process));
        if let Some(client) = client {
            self.add_clients(lab, client);
        }

        match (&event.what, client) {
            (EventKind::Fault(fault), _) => self.apply_fault(event, *fault, lab, event_log),
            (EventKind::Lost { write, why, .. }, _) => self.apply_lost_frame(FrameId::of(*write), why),
            (EventKind::Handled { process, .. }, Some(client)) => {
                self.shares.client_event(*process, event);
                self.client_event(client, event, event_log);
            }
            (EventKind::Handled { process, .. }, None) => {
                if let Some(node) = node_of(lab, *process) {
                    self.server_event(node, event, event_log);
                } else {
                    self.shares.client_event(*process, event);
                    self.terminal_event(*process, event);
                }
            }
            _ => {}
        }

        for processing in event_log.processing(event.id.ordinal) {
            self.add_clients(lab, processing.client);
            self.add_processed(processing);
        }
        for JavaNote { note, .. } in event_log.java_notes(event.id.ordinal) {
            if let ProgramNote::Created { client, config } = note {
                self.add_clients(lab, *client);
                self.configure(*client, config);
            }
        }
    }

    /// Replaces the older records with counts, if there are many. `lab` is at the last event.
    pub(crate) fn summarize(&mut self, lab: &Lab) {
        self.is_summarized |= self.sends.count() as u64 + self.produced + self.consumed > DETAILED_RECORDS_MAX;
        if self.is_summarized {
            self.summarize_sends();
            self.summarize_clients(lab);
            self.shares.summarize();
            self.faulted_frames
                .retain(|write| write.ordinal + FRAME_FAULT_EVENTS >= self.event_count);
        }
    }

    /// Applies the loss of a frame. It joins `frame_faults` if it is a Produce request, or if its connection was cut.
    fn apply_lost_frame(&mut self, write: Option<FrameId>, why: &FrameLossReason) {
        let Some(write) = write else { return };
        let is_produce = self.sends.leave_network(write);
        if is_produce || *why == FrameLossReason::Cut {
            self.faulted_frames.insert(write);
        }
    }

    fn apply_fault(&mut self, event: &Event, fault: Fault, lab: &Lab, event_log: &EventLog) {
        match fault {
            Fault::Start { process, .. } => {
                // A client that has been down before is restarting.
                if let Some(client) = client_of(lab, process)
                    && self.went_down.contains_key(&process)
                {
                    self.restart(client);
                }
            }
            Fault::CutLink { between: (from, to), one_way: false } => {
                let directions = [(from, to), (to, from)].map(|between| Fault::CutLink { between, one_way: true });
                self.network_faults.extend(directions);
            }
            Fault::CutLink { .. } | Fault::Isolate(_) => self.network_faults.push(fault),
            Fault::HealLink { .. } | Fault::Reconnect(_) => {
                self.network_faults.retain(|cut| !is_repair_of(&fault, cut))
            }
            Fault::Frame { write, action: FrameAction::Hold(_) } => _ = self.faulted_frames.insert(write),
            _ => {}
        }

        // A fault that has a status, such as a kill, takes its process down.
        if let Some(process) = fault.process()
            && let Some(status) = Appearance::of(&fault).status
        {
            self.went_down.insert(process, status);
            self.set_crash_line(process, event, lab, event_log);
            if fault.disk_loss().is_some() {
                self.mark_data_lost(node_of(lab, process));
            }
        }
    }

    /// Stores the program line that has caused `event`, in which a process went down, if that process is a client.
    fn set_crash_line(&mut self, process: ProcessId, event: &Event, lab: &Lab, event_log: &EventLog) {
        if let Some(client) = client_of(lab, process).and_then(|client| self.clients.get_mut(client)) {
            client.crash_line = match event.cause.and_then(|cause| event_log.event(cause.event.ordinal)) {
                Some(Event { what: EventKind::Line { line, .. }, .. }) => Some(*line),
                _ => None,
            };
        }
    }

    /// Marks each partition whose last leader is on the node that has lost data.
    fn mark_data_lost(&mut self, node: Option<i32>) {
        for partition in self.partitions.values_mut() {
            if let Some(leader) = &mut partition.last_leader
                && Some(leader.node) == node
            {
                leader.lost_data = true;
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

    /// Adds an event that the broker or controller `node` has handled.
    fn server_event(&mut self, node: i32, event: &Event, event_log: &EventLog) {
        if let Some(request) = frame_read(event, event_log) {
            self.sends.leave_network(request);
        }

        for effect in event.effects() {
            let EffectKind::Note(note) = &effect.kind else { continue };
            self.shares.server_note(node, note, event.at);
            match note {
                Note::Appended { .. } => self.append(node, event, effect, event_log),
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
                Note::MemberJoined { .. } | Note::MemberAssigned { .. } => self.member_note(note),
                note => _ = self.partition_note(node, note),
            }
        }
    }
}

/// The start of a key or value. It is a copy, so that it does not keep a whole frame in memory.
fn kept_prefix(bytes: &Option<Bytes>) -> Option<Bytes> {
    bytes
        .as_ref()
        .map(|bytes| Bytes::copy_from_slice(&bytes[..bytes.len().min(KEPT_BYTES_MAX)]))
}

/// The frame that a process reads in this event. If a fault has resent the frame, this returns the original one.
fn frame_read(event: &Event, event_log: &EventLog) -> Option<FrameId> {
    let EventKind::Handled { input: Input::Bytes { .. }, .. } = event.what else { return None };
    let cause = event.cause?;
    FrameId::of(cause).or_else(|| match event_log.event(cause.event.ordinal)?.what {
        EventKind::Fault(Fault::Frame { write, .. }) => Some(write),
        _ => None,
    })
}
