//! What only past events can tell: which send wrote which offset, what each client was told, how each process ended.

use bytes::Bytes;

use crate::experiment::Lab;
use crate::node::{
    CallId, Command, Effect, EffectKind, Input, Note, ProducerRecord, RawAnswer, RebalanceEvent, Reply, TopicPartition,
};
use crate::ordered::{BTreeMap, BTreeSet};
use crate::sim::{Event, EventKind, Fault, FrameAction, LostWhy, ProcessId, WriteId};
use crate::view::{Snapshot, Status};
use crate::wire::ErrorCode;

/// A fold over the events of a run.
#[derive(Debug, Clone, Default)]
pub(in crate::view) struct History {
    /// How many events are included.
    events: u64,
    /// The first event after the warm-up.
    pub first_event: u64,
    /// By send id.
    pub sends: Vec<Send>,
    /// Without the internal topics.
    pub partitions: BTreeMap<TopicPartition, PartitionHistory>,
    /// Parallel to the experiment's clients.
    pub clients: Vec<ClientHistory>,
    /// How each process last went down.
    pub went_down: BTreeMap<ProcessId, Status>,
    /// Each with its lower process id first.
    pub cut_links: Vec<(ProcessId, ProcessId)>,
    /// The newest epoch of the metadata quorum, and its leader.
    pub quorum: (i32, Option<i32>),
    /// Frames that were held or lost in the network.
    pub frame_faults: BTreeSet<WriteId>,
    /// The first send of each topic, key and value.
    originals: BTreeMap<(Option<Bytes>, Option<Bytes>, String), usize>,
    /// The batches of each Produce request.
    requests: BTreeMap<WriteId, Vec<ProducerBatch>>,
}

#[derive(Debug, Clone)]
pub(in crate::view) struct Send {
    pub client: usize,
    pub topic: String,
    pub key: Option<Bytes>,
    pub value: Option<Bytes>,
    /// The first send with the same topic, key and value. It differs if the application sent the record again.
    pub original: usize,
    pub acks_all: bool,
    pub state: SendState,
    /// Known once it is in a batch.
    pub partition: Option<TopicPartition>,
    /// Where a leader last appended it.
    pub offset: Option<i64>,
    /// The last request that carried it has neither arrived nor been lost.
    pub in_network: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::view) enum SendState {
    Buffered,
    InFlight,
    Acknowledged,
    Failed,
    /// The producer restarted before the callback ran.
    Abandoned,
}

#[derive(Debug, Clone)]
struct ProducerBatch {
    partition: TopicPartition,
    sends: Vec<usize>,
}

#[derive(Debug, Clone, Default)]
pub(in crate::view) struct PartitionHistory {
    /// The newest that a broker has applied.
    pub leadership: Option<Leadership>,
    pub last_leader: Option<LastLeader>,
    /// By node: its last log start offset and high watermark.
    pub replicas: BTreeMap<i32, (i64, i64)>,
    /// The batches that leaders appended for a producer, by leader epoch and base offset.
    appends: BTreeMap<(i32, i64), Append>,
}

#[derive(Debug, Clone, Default)]
pub(in crate::view) struct Leadership {
    pub leader: Option<i32>,
    pub leader_epoch: i32,
    pub partition_epoch: i32,
    pub isr: Vec<i32>,
    pub elr: Vec<i32>,
}

#[derive(Debug, Clone, Copy)]
pub(in crate::view) struct LastLeader {
    pub node: i32,
    pub epoch: i32,
    /// It has had a power cut or lost its disk since it became the leader.
    pub lost_data: bool,
}

#[derive(Debug, Clone)]
pub(in crate::view) struct Append {
    pub event: u64,
    /// In offset order.
    pub sends: Vec<usize>,
}

#[derive(Debug, Clone, Default)]
pub(in crate::view) struct ClientHistory {
    /// It has made a call since t = 0.
    pub is_active: bool,
    pub is_closed: bool,
    pub restarts: u32,
    /// The program line that crashed it.
    pub crash_line: Option<u32>,
    /// The class of the last exception or the name of the last retried error, until the next success.
    pub error: Option<&'static str>,
    pub received: Vec<Received>,
    /// The partitions of the last `assign()`.
    pub assigned: Vec<TopicPartition>,
    /// The partitions that its rebalance listener has given up, and that it has not been assigned again.
    pub revoked: Vec<TopicPartition>,
    /// Its member id since the last restart.
    pub member_id: Option<String>,
    pub positions: BTreeMap<TopicPartition, i64>,
    client_id: String,
    acks_all: bool,
    closing: Option<CallId>,
    /// Send ids by call.
    sends: BTreeMap<CallId, usize>,
    batches: BTreeMap<u64, ProducerBatch>,
}

/// A record that a poll returned.
#[derive(Debug, Clone)]
pub(in crate::view) struct Received {
    pub partition: TopicPartition,
    pub offset: i64,
    pub leader_epoch: i32,
    pub key: Option<Bytes>,
    pub value: Option<Bytes>,
    /// How often the client had restarted by then.
    pub restarts: u32,
}

impl PartitionHistory {
    /// The append that wrote this offset in this leader epoch, and the offset's index in it.
    pub fn append_at(&self, leader_epoch: i32, offset: i64) -> Option<(&Append, usize)> {
        let ((_, base), append) = self.appends.range((leader_epoch, 0)..=(leader_epoch, offset.max(0))).next_back()?;
        let index = usize::try_from(offset - base).ok()?;
        (index < append.sends.len()).then_some((append, index))
    }
}

/// `acks` as `0`, `1` or `all`.
pub(in crate::view) fn acks(config: &BTreeMap<String, String>) -> &str {
    config.get("acks").map(|acks| acks.trim()).filter(|acks| matches!(*acks, "0" | "1")).unwrap_or("all")
}

impl History {
    pub fn of(snapshot: &Snapshot<'_>) -> History {
        let mut history = History::default();
        history.advance(snapshot);
        history
    }

    /// Includes the events up to the snapshot, which must not be before the previous one.
    pub fn advance(&mut self, snapshot: &Snapshot<'_>) {
        for client in snapshot.lab.experiment().clients.iter().skip(self.clients.len()) {
            let client_id = client.config.get("client.id").unwrap_or(&client.name).clone();
            let acks_all = acks(&client.config) == "all";
            self.clients.push(ClientHistory { client_id, acks_all, ..ClientHistory::default() });
        }
        self.first_event = snapshot.first_event();
        for event in (self.events..snapshot.ordinal).filter_map(|ordinal| snapshot.event(ordinal)) {
            self.add(snapshot, event);
        }
        self.events = snapshot.ordinal;
    }

    /// The send that a leader of this epoch wrote at this offset.
    pub fn send_at(&self, partition: &TopicPartition, leader_epoch: i32, offset: i64) -> Option<usize> {
        let (append, index) = self.partitions.get(partition)?.append_at(leader_epoch, offset)?;
        append.sends.get(index).copied()
    }

    fn add(&mut self, snapshot: &Snapshot<'_>, event: &Event) {
        match &event.what {
            EventKind::Fault(fault) => self.fault(snapshot, event, *fault),
            EventKind::Lost { write, why, .. } => {
                let Some(write) = WriteId::of(*write) else { return };
                if *why == LostWhy::Cut || self.requests.contains_key(&write) {
                    self.frame_faults.insert(write);
                }
                self.left_network(write);
            }
            EventKind::Handled { process, input, effects } => match client_of(snapshot.lab, *process) {
                Some(client) => self.client_event(client, event, input, effects),
                None => self.server_event(snapshot, event, *process),
            },
            _ => {}
        }
    }

    fn fault(&mut self, snapshot: &Snapshot<'_>, event: &Event, fault: Fault) {
        let ordered = |(a, b): (ProcessId, ProcessId)| (a.min(b), a.max(b));
        let (process, status) = match fault {
            Fault::Kill(process) => (process, Status::Crashed),
            Fault::Shutdown(process) => (process, Status::ShutDown),
            Fault::PowerCut { process, .. } | Fault::TornWrite { process, .. } => (process, Status::PowerCut),
            Fault::LoseDisk(process) => (process, Status::DiskLost),
            Fault::Start { process, .. } => return self.start(snapshot.lab, process),
            Fault::CutLink { between, .. } => return self.cut_links.push(ordered(between)),
            Fault::MendLink { between, .. } => return self.cut_links.retain(|link| *link != ordered(between)),
            Fault::Frame { write, action: FrameAction::Hold(_) } => {
                self.frame_faults.insert(write);
                return;
            }
            Fault::Die { .. }
            | Fault::Stop(_)
            | Fault::Continue(_)
            | Fault::Frame { .. }
            | Fault::FailLogDir { .. } => return,
        };
        self.went_down.insert(process, status);
        if let Some(client) = client_of(snapshot.lab, process).and_then(|client| self.clients.get_mut(client)) {
            client.crash_line = match event.cause.and_then(|cause| snapshot.event(cause.event.ordinal)) {
                Some(Event { what: EventKind::Line { line, .. }, .. }) => Some(*line),
                _ => None,
            };
        }
        if matches!(status, Status::PowerCut | Status::DiskLost) {
            let node = node_of(snapshot.lab, process);
            for leader in self.partitions.values_mut().filter_map(|partition| partition.last_leader.as_mut()) {
                leader.lost_data |= Some(leader.node) == node;
            }
        }
    }

    fn start(&mut self, lab: &Lab, process: ProcessId) {
        let is_restart = self.went_down.contains_key(&process);
        let client = client_of(lab, process).and_then(|client| self.clients.get_mut(client));
        let Some(client) = client.filter(|_| is_restart) else { return };
        let old = std::mem::take(client);
        for id in old.sends.into_values() {
            set_pending_state(&mut self.sends, &[id], SendState::Abandoned);
        }
        let ClientHistory { restarts, received, client_id, acks_all, .. } = old;
        let restarts = restarts + 1;
        *client = ClientHistory { is_active: true, restarts, received, client_id, acks_all, ..Default::default() };
    }

    fn left_network(&mut self, request: WriteId) {
        for id in self.requests.get(&request).into_iter().flatten().flat_map(|batch| &batch.sends) {
            if let Some(send) = self.sends.get_mut(*id) {
                send.in_network = false;
            }
        }
    }

    fn client_event(&mut self, client: usize, event: &Event, input: &Input, effects: &[Effect]) {
        if let Input::Command(call, command) = input
            && event.id.ordinal >= self.first_event
        {
            self.command(client, *call, command);
        }
        for (index, effect) in (0..).zip(effects) {
            match &effect.kind {
                // A request's bytes are the effect after its note.
                EffectKind::Note(note) => {
                    self.client_note(client, note, WriteId { ordinal: event.id.ordinal, effect: index + 1 });
                }
                EffectKind::Reply(call, reply) => self.reply(client, *call, reply),
                _ => {}
            }
        }
    }

    fn command(&mut self, index: usize, call: CallId, command: &Command) {
        let Some(client) = self.clients.get_mut(index) else { return };
        client.is_active = true;
        match command {
            Command::Send(ProducerRecord { topic, key, value, .. }) => {
                let id = self.sends.len();
                client.sends.insert(call, id);
                self.sends.push(Send {
                    client: index,
                    topic: topic.clone(),
                    key: key.clone(),
                    value: value.clone(),
                    original: *self.originals.entry((value.clone(), key.clone(), topic.clone())).or_insert(id),
                    acks_all: client.acks_all,
                    state: SendState::Buffered,
                    partition: None,
                    offset: None,
                    in_network: false,
                });
            }
            Command::Close { .. } => client.closing = Some(call),
            Command::Assign { partitions } => client.assigned = partitions.clone(),
            Command::Subscribe { .. } | Command::Unsubscribe => client.assigned.clear(),
            Command::Configure { keys, .. } => client.acks_all = acks(keys) == "all",
            _ => {}
        }
    }

    fn client_note(&mut self, client: usize, note: &Note, next_effect: WriteId) {
        let Some(client) = self.clients.get_mut(client) else { return };
        match note {
            Note::BatchCreated { batch, partition } => {
                client.batches.insert(*batch, ProducerBatch { partition: partition.clone(), sends: Vec::new() });
            }
            Note::RecordBatched { call, batch } => {
                let (Some(id), Some(batch)) = (client.sends.get(call), client.batches.get_mut(batch)) else { return };
                batch.sends.push(*id);
                if let Some(send) = self.sends.get_mut(*id) {
                    (send.partition, send.state) = (Some(batch.partition.clone()), SendState::Buffered);
                }
            }
            Note::RequestSent { batches, .. } if !batches.is_empty() => {
                let batches: Vec<_> = batches.iter().filter_map(|batch| client.batches.get(batch)).cloned().collect();
                for id in batches.iter().flat_map(|batch| &batch.sends) {
                    if let Some(send) = self.sends.get_mut(*id) {
                        (send.state, send.in_network) = (SendState::InFlight, true);
                    }
                }
                self.requests.insert(next_effect, batches);
            }
            Note::BatchRetried { batch, error_code, .. } => {
                client.error = Some(ErrorCode(*error_code).name());
                if let Some(batch) = client.batches.get(batch) {
                    set_pending_state(&mut self.sends, &batch.sends, SendState::Buffered);
                }
            }
            Note::PositionSet { partition, offset } => _ = client.positions.insert(partition.clone(), *offset),
            _ => {}
        }
    }

    fn reply(&mut self, client: usize, call: CallId, reply: &Reply) {
        let Some(client) = self.clients.get_mut(client) else { return };
        let send = client.sends.get(&call).map_or(&[][..], std::slice::from_ref);
        match reply {
            Reply::Acked(_) => {
                client.error = None;
                set_pending_state(&mut self.sends, send, SendState::Acknowledged);
            }
            Reply::Failed(exception) | Reply::Threw(exception) => {
                client.error = Some(exception.class);
                set_pending_state(&mut self.sends, send, SendState::Failed);
            }
            Reply::Produced(RawAnswer::Answered { error_code, .. }) => {
                client.error = Some(ErrorCode(*error_code)).filter(|code| code.is_error()).map(ErrorCode::name);
            }
            Reply::Polled { records, .. } => {
                for record in records {
                    client.error = None;
                    client.positions.insert(record.partition.clone(), record.offset.saturating_add(1));
                    client.received.push(Received {
                        partition: record.partition.clone(),
                        offset: record.offset,
                        leader_epoch: record.leader_epoch,
                        key: record.key.clone(),
                        value: record.value.clone(),
                        restarts: client.restarts,
                    });
                }
            }
            Reply::Rebalance { event: RebalanceEvent::Revoked | RebalanceEvent::Lost, partitions } => {
                client.revoked.extend_from_slice(partitions);
            }
            Reply::Rebalance { partitions, .. } => client.revoked.retain(|revoked| !partitions.contains(revoked)),
            Reply::Offsets(_) => client.error = None,
            Reply::Done => client.is_closed |= client.closing == Some(call),
            _ => {}
        }
    }

    fn server_event(&mut self, snapshot: &Snapshot<'_>, event: &Event, process: ProcessId) {
        if let Some(request) = frame_read(snapshot, event) {
            self.left_network(request);
        }
        let Some(node) = node_of(snapshot.lab, process) else { return };
        for effect in event.effects() {
            let EffectKind::Note(note) = &effect.kind else { continue };
            match note {
                Note::Appended { partition, base_offset, last_offset, leader_epoch, .. } if is_shown(partition) => {
                    // The request was read in this event, or in an earlier one if the append had to wait.
                    let earlier = effect.because.earlier.iter().filter_map(|id| snapshot.event(id.ordinal));
                    let requests =
                        std::iter::once(event).chain(earlier).filter_map(|event| frame_read(snapshot, event));
                    let mut batches = requests.filter_map(|request| self.requests.get(&request)).flatten();
                    let count = last_offset - base_offset + 1;
                    let batch =
                        batches.find(|batch| batch.partition == *partition && batch.sends.len() as i64 == count);
                    let Some(sends) = batch.map(|batch| batch.sends.clone()) else { continue };
                    self.appended(partition, *leader_epoch, *base_offset, Append { event: event.id.ordinal, sends });
                }
                Note::QuorumLeader { leader, epoch } => {
                    let has_resigned = self.quorum == (*epoch, Some(node));
                    if *epoch > self.quorum.0 || has_resigned || (*epoch == self.quorum.0 && *leader == Some(node)) {
                        self.quorum = (*epoch, *leader);
                    }
                }
                Note::MemberJoined { member_id, client_id, .. } => {
                    for client in self.clients.iter_mut().filter(|client| client.client_id == *client_id) {
                        client.member_id = Some(member_id.clone());
                    }
                }
                Note::MemberAssigned { member_id, partitions, .. } => {
                    for client in self.clients.iter_mut().filter(|client| client.member_id.as_ref() == Some(member_id))
                    {
                        client.revoked.retain(|revoked| !partitions.contains(revoked));
                    }
                }
                note => _ = self.partition_note(node, note),
            }
        }
    }

    fn appended(&mut self, partition: &TopicPartition, leader_epoch: i32, base_offset: i64, append: Append) {
        for (offset, id) in (base_offset..).zip(&append.sends) {
            if let Some(send) = self.sends.get_mut(*id) {
                send.offset = Some(offset);
            }
        }
        if let Some(partition) = self.partition(partition) {
            partition.appends.insert((leader_epoch, base_offset), append);
        }
    }

    fn partition_note(&mut self, node: i32, note: &Note) -> Option<()> {
        match note {
            Note::PartitionChanged {
                partition,
                leader,
                leader_epoch,
                partition_epoch,
                in_sync_replicas,
                eligible_leader_replicas,
            } => {
                let known = &mut self.partition(partition)?.leadership;
                if known.as_ref().is_none_or(|known| known.partition_epoch < *partition_epoch) {
                    *known = Some(Leadership {
                        leader: (*leader >= 0).then_some(*leader),
                        leader_epoch: *leader_epoch,
                        partition_epoch: *partition_epoch,
                        isr: in_sync_replicas.clone(),
                        elr: eligible_leader_replicas.clone(),
                    });
                }
            }
            Note::BecameLeader { partition, leader_epoch, .. } => {
                let partition = self.partition(partition)?;
                partition.replicas.entry(node).or_default();
                if partition.last_leader.is_none_or(|last| last.epoch < *leader_epoch) {
                    partition.last_leader = Some(LastLeader { node, epoch: *leader_epoch, lost_data: false });
                }
            }
            Note::BecameFollower { partition, .. } => _ = self.partition(partition)?.replicas.entry(node).or_default(),
            Note::LogStart { partition, offset } | Note::LogLoaded { partition, log_start: offset, .. } => {
                self.partition(partition)?.replicas.entry(node).or_default().0 = *offset;
            }
            Note::HighWatermark { partition, offset } => {
                self.partition(partition)?.replicas.entry(node).or_default().1 = *offset;
            }
            _ => {}
        }
        Some(())
    }

    /// `None` for an internal topic.
    fn partition(&mut self, partition: &TopicPartition) -> Option<&mut PartitionHistory> {
        is_shown(partition).then(|| self.partitions.entry(partition.clone()).or_default())
    }
}

fn is_shown(partition: &TopicPartition) -> bool {
    !partition.topic.starts_with("__")
}

/// Changes the state of those sends whose callback has not run.
fn set_pending_state(sends: &mut [Send], ids: &[usize], state: SendState) {
    for id in ids {
        if let Some(send) = sends.get_mut(*id)
            && matches!(send.state, SendState::Buffered | SendState::InFlight)
        {
            send.state = state;
        }
    }
}

/// The frame that a process reads in this event. For a copy made by the network, the original.
fn frame_read(snapshot: &Snapshot<'_>, event: &Event) -> Option<WriteId> {
    let EventKind::Handled { input: Input::Bytes { .. }, .. } = event.what else { return None };
    let cause = event.cause?;
    WriteId::of(cause).or_else(|| match snapshot.event(cause.event.ordinal)?.what {
        EventKind::Fault(Fault::Frame { write, .. }) => Some(write),
        _ => None,
    })
}

pub(in crate::view) fn client_of(lab: &Lab, process: ProcessId) -> Option<usize> {
    lab.clients().iter().position(|client| *client == process)
}

pub(in crate::view) fn node_of(lab: &Lab, process: ProcessId) -> Option<i32> {
    lab.servers().iter().find(|(_, server)| **server == process).map(|(node, _)| *node)
}
