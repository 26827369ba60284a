//! The KRaft consensus protocol for one node (`org.apache.kafka.raft.KafkaRaftClient`, KIP-595).
//!
//! Owns `__cluster_metadata-0` and `quorum-state`. Inputs are requests from voters, observers and tools, responses to
//! this node's requests, the controller's records while this node is leader, completed fsyncs, and time. Outputs are
//! requests, responses, and events for leader changes and committed records. The module does not manage connections or
//! act on the records.
//!
//! `roles` has the state transitions, `voting` the elections, `leading` and `following` the two sides of replication,
//! and `snapshots` the snapshot files. Input handling ends with `Quorum::poll`, which persists a new epoch or vote
//! before any other node can see it.

mod config;
mod describe;
mod directory_check;
mod election;
mod fetch_snapshot;
mod following;
mod leader;
mod leading;
mod links;
mod log;
mod messages;
mod roles;
mod snapshot_generator;
mod snapshots;
mod voter_records;
mod voter_state;
mod voting;

use std::collections::VecDeque;
use std::fmt;
use std::sync::Arc;

use bytes::Bytes;

use crate::kafka::log::{AppendError, LogError, ReadError};
use crate::kafka::metadata::{MetadataRecord, MetadataVersion};
use crate::protocol::disk::{Disk, DiskError};
use crate::protocol::node::{EventId, FlushToken, Instant, Now, Outbox, Rng, earliest};
use crate::protocol::wire::{ApiKey, RequestFrame};

use self::election::ElectionState;
use self::leading::{FetchOutcome, WaitingFetch};
use self::links::RequestManager;
use self::log::MetadataLog;
use self::roles::Role;

pub use config::{QuorumConfig, SnapshotConfig};
pub(crate) use directory_check::startup_error;
pub use links::QuorumSend;
pub use messages::QuorumRequest;
pub(crate) use snapshots::read_bootstrap_records;
pub(crate) use voter_state::VoterRole;

pub(crate) const METADATA_TOPIC: &str = "__cluster_metadata";
/// Set in the flush tokens of the metadata log, and clear in those of partitions.
pub(crate) const FLUSH_TOKEN_BIT: u64 = 1 << 63;

/// A fatal error in reading or writing the metadata log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum QuorumError {
    Disk(DiskError),
    Log(LogError),
    Append(AppendError),
    Read(ReadError),
    /// A batch or record is invalid.
    Corrupt {
        offset: i64,
        why: String,
    },
    /// `quorum-state` is malformed.
    State {
        path: &'static str,
    },
    /// The leader's log lacks committed records: a majority of the voters must have lost their disks.
    CommittedIsGone {
        diverging_at: i64,
        high_watermark: i64,
    },
}

impl fmt::Display for QuorumError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the metadata log: ")?;
        match self {
            QuorumError::Disk(error) => error.fmt(f),
            QuorumError::Log(error) => error.fmt(f),
            QuorumError::Append(error) => error.fmt(f),
            QuorumError::Read(error) => error.fmt(f),
            QuorumError::Corrupt { offset, why } => write!(f, "offset {offset}: {why}"),
            QuorumError::State { path } => {
                write!(f, "{path}: expected leaderEpoch, leaderId and votedId, each a number")
            }
            QuorumError::CommittedIsGone { diverging_at, high_watermark } => write!(
                f,
                "the leader's log diverges from the local log at offset {diverging_at}, below the high watermark \
                 {high_watermark}"
            ),
        }
    }
}

impl std::error::Error for QuorumError {}

macro_rules! from_error {
    ($($error:ty => $variant:ident),*) => {$(
        impl From<$error> for QuorumError {
            fn from(error: $error) -> QuorumError {
                QuorumError::$variant(error)
            }
        }
    )*};
}

from_error!(DiskError => Disk, LogError => Log, AppendError => Append, ReadError => Read);

fn corrupt(offset: i64, why: impl fmt::Display) -> QuorumError {
    QuorumError::Corrupt { offset, why: why.to_string() }
}

/// An event from the quorum. Events must be handled in order.
#[derive(Debug, Clone, PartialEq)]
pub enum QuorumEvent {
    /// The high watermark advanced. Has the newly committed records with their offsets, each delivered once per run.
    /// `records` is empty if only control records were committed.
    Committed {
        records: Vec<(i64, Arc<MetadataRecord>)>,
        /// The events in which a majority of the voters reached the high watermark.
        causes: Vec<EventId>,
    },
    /// A snapshot was loaded. It replaces everything replayed so far.
    Snapshot { end_offset: i64, records: Vec<Arc<MetadataRecord>> },
    /// This node is leader, and all records of earlier epochs are committed and delivered: the controller may activate.
    Active { epoch: i32 },
    /// This node is no longer leader. Its uncommitted records may be lost.
    Resigned,
    /// The leader or the epoch changed. `leader` is `None` if it is unknown.
    Leader { leader: Option<i32>, epoch: i32 },
}

#[derive(Debug, Clone)]
pub struct Quorum {
    config: QuorumConfig,
    rng: Rng,
    log: MetadataLog,
    election: ElectionState,
    /// The contents of `quorum-state`.
    stored: ElectionState,
    role: Role,
    /// The leader's high watermark as known here. A new leader has none until it commits a record of its epoch.
    high_watermark: Option<i64>,
    /// All records before this offset are committed and have been emitted as events.
    committed: i64,
    /// Whether [`QuorumEvent::Active`] was emitted in this epoch.
    is_active: bool,
    /// The leader and epoch of the last [`QuorumEvent::Leader`].
    notified_leader: (Option<i32>, i32),
    requests: RequestManager,
    /// The fetches that wait for records or a new high watermark.
    waiting: Vec<WaitingFetch>,
    /// The response frames that the caller has yet to collect, with the tokens of their requests.
    answers: VecDeque<(u64, Option<Bytes>)>,
    events: VecDeque<QuorumEvent>,
    snapshots: snapshot_generator::SnapshotGenerator,
}

impl Quorum {
    /// Opens the log and restores the role from the stored election state.
    pub fn open(disk: &mut dyn Disk, config: QuorumConfig, mut rng: Rng, now: Now) -> Result<Quorum, QuorumError> {
        let log = MetadataLog::open(disk, config.log.clone(), now.wall_ms)?;
        let stored = ElectionState::read(disk)?;
        let (role, election) = Role::after_restart(&config, &mut rng, stored, log.last_epoch(), now.mono);
        let mut quorum = Quorum {
            config,
            rng,
            log,
            election,
            stored,
            role,
            high_watermark: None,
            committed: 0,
            is_active: false,
            notified_leader: (None, 0),
            requests: RequestManager::default(),
            waiting: Vec::new(),
            answers: VecDeque::new(),
            events: VecDeque::new(),
            snapshots: snapshot_generator::SnapshotGenerator::new(now.mono),
        };

        if let Some(latest) = quorum.log.latest_snapshot() {
            let records = quorum.log.read_snapshot(disk, latest)?;
            quorum.load_snapshot(latest.end_offset, records);
        }
        Ok(quorum)
    }

    /// Emits a snapshot and advances the committed offset to its end: a snapshot has only committed records.
    fn load_snapshot(&mut self, end_offset: i64, records: Vec<Arc<MetadataRecord>>) {
        self.committed = end_offset;
        self.events.push_back(QuorumEvent::Snapshot { end_offset, records });
    }

    /// Starts to participate in the quorum. A sole voter is leader when this returns.
    pub fn start(&mut self, disk: &mut dyn Disk, out: &mut Outbox<'_>) -> Result<(), QuorumError> {
        let at = out.at();
        if self.config.is_only_voter() {
            let is_new = self.log.end_offset() == 0;
            self.become_prospective(disk, at.now)?;
            if is_new {
                // The leader change record is flushed together with the controller's bootstrap records.
                self.activate();
                return self.store_election(disk);
            }
            self.log.flush_now(disk)?;
            self.on_log_flushed(disk, at)?;
        } else if matches!(self.role, Role::Follower(_)) {
            self.notify_leader_change();
        }
        self.poll(disk, out)
    }

    /// Whether the quorum handles this API.
    pub fn serves(key: ApiKey) -> bool {
        const SERVED: &[ApiKey] = &[
            ApiKey::VOTE,
            ApiKey::BEGIN_QUORUM_EPOCH,
            ApiKey::END_QUORUM_EPOCH,
            ApiKey::FETCH,
            ApiKey::UPDATE_RAFT_VOTER,
            ApiKey::FETCH_SNAPSHOT,
            ApiKey::DESCRIBE_QUORUM,
        ];
        SERVED.contains(&key)
    }

    /// Handles a request from a node or tool. [`Quorum::next_response`] returns the response with the same token; a
    /// Fetch response may be delayed.
    pub fn request(
        &mut self,
        disk: &mut dyn Disk,
        out: &mut Outbox<'_>,
        token: u64,
        request: &RequestFrame,
    ) -> Result<(), QuorumError> {
        let at = out.at();
        let frame = match request.api_key() {
            ApiKey::FETCH => match self.handle_fetch(disk, at, token, request)? {
                FetchOutcome::Respond(frame) => frame,
                FetchOutcome::Wait => return self.poll(disk, out),
            },
            ApiKey::VOTE => request.serve(|body| self.handle_vote(at.now.mono, body)),
            ApiKey::BEGIN_QUORUM_EPOCH => request.serve(|body| self.handle_begin_epoch(at.now.mono, body)),
            ApiKey::END_QUORUM_EPOCH => request.serve(|body| self.handle_end_epoch(at.now.mono, body)),
            ApiKey::UPDATE_RAFT_VOTER => request.serve(|body| self.handle_update_voter(at.now.mono, body)),
            ApiKey::FETCH_SNAPSHOT => self.handle_fetch_snapshot(disk, at.now.mono, request)?,
            ApiKey::DESCRIBE_QUORUM => request.serve(|body| self.describe(body, request.version(), at.now.wall_ms)),
            _ => None,
        };

        self.answers.push_back((token, frame));
        self.poll(disk, out)
    }

    /// The next response frame, without the size prefix. A frame of `None` means that the connection must be closed.
    pub fn next_response(&mut self) -> Option<(u64, Option<Bytes>)> {
        self.answers.pop_front()
    }

    /// The next outbound request. The caller must report its result to [`Quorum::handle_response`].
    pub fn next_send(&mut self) -> Option<QuorumSend> {
        self.requests.sends.pop_front()
    }

    /// Handles a response frame, without the size prefix; `None` means a connection failure or timeout.
    pub fn handle_response(
        &mut self,
        disk: &mut dyn Disk,
        out: &mut Outbox<'_>,
        number: u64,
        frame: Option<Bytes>,
    ) -> Result<(), QuorumError> {
        let now = out.at().now;
        if let Some((from, api_key)) = self.requests.complete(number) {
            let Some(frame) = frame else {
                self.requests.back_off_unreachable(from, now.mono);
                return self.poll(disk, out);
            };

            self.requests.forget_unreachable(from);
            let skip_backoff = match api_key {
                ApiKey::FETCH => self.handle_fetch_response(disk, now, &frame)?,
                ApiKey::FETCH_SNAPSHOT => self.handle_fetch_snapshot_response(disk, now, &frame)?,
                ApiKey::UPDATE_RAFT_VOTER => self.handle_update_voter_response(now.mono, &frame),
                _ => self.handle_election_response(disk, now, from, api_key, &frame)?,
            };
            if !skip_backoff && self.requests.is_ready(from, now.mono) {
                self.requests.back_off(from, now.mono + self.config.retry_backoff);
            }
        }
        self.poll(disk, out)
    }

    /// Appends records as one atomic batch and returns its base offset. [`Quorum::request_flush`] starts its
    /// replication. If this node is no longer leader, nothing is written, and the pending events report the change.
    pub fn append(
        &mut self,
        disk: &mut dyn Disk,
        records: &[Arc<MetadataRecord>],
        version: MetadataVersion,
        now_ms: i64,
    ) -> Result<i64, QuorumError> {
        match self.role {
            Role::Leader(_) => self.log.append(disk, self.election.epoch, records, version, now_ms),
            _ => Ok(self.log.end_offset()),
        }
    }

    /// Sends the appended records to waiting fetches and requests an fsync.
    pub fn request_flush(&mut self, disk: &mut dyn Disk, out: &mut Outbox<'_>) -> Result<(), QuorumError> {
        let end_offset = self.log.end_offset();
        self.complete_fetches(disk, out.at(), |fetch| fetch.offset() < end_offset)?;
        self.log.request_flush(out);
        Ok(())
    }

    /// Handles a completed fsync.
    pub fn flushed(&mut self, disk: &mut dyn Disk, out: &mut Outbox<'_>, token: FlushToken) -> Result<(), QuorumError> {
        if self.log.flushed(token) {
            self.on_log_flushed(disk, out.at())?;
        }
        self.poll(disk, out)
    }

    pub fn tick(&mut self, disk: &mut dyn Disk, out: &mut Outbox<'_>) -> Result<(), QuorumError> {
        self.poll(disk, out)
    }

    pub fn next_timeout(&self) -> Option<Instant> {
        let next_fetch = self.waiting.iter().map(|fetch| fetch.due).min();
        earliest(&[self.role.next_timeout(&self.config), self.requests.next_backoff_end(), next_fetch])
    }

    pub fn next_event(&mut self) -> Option<QuorumEvent> {
        self.events.pop_front()
    }

    /// The current leader, if known. `None` after this node has resigned.
    pub fn leader(&self) -> Option<i32> {
        match self.role {
            Role::Resigned { .. } => None,
            _ => self.election.leader,
        }
    }

    /// The local log end offset, including uncommitted records.
    pub fn end_offset(&self) -> i64 {
        self.log.end_offset()
    }

    /// All records before this offset are committed, and are in delivered or pending events.
    pub fn high_watermark(&self) -> i64 {
        self.committed
    }

    /// Whether this node has committed up to the leader's high watermark. From then on, a starting broker knows which
    /// topics exist.
    pub fn is_caught_up(&self) -> bool {
        self.high_watermark.is_some_and(|known| self.committed >= known)
    }

    /// Begins a graceful shutdown. A leader sends EndQuorumEpoch, so that the voters need not wait for a fetch timeout.
    pub fn resign(&mut self, disk: &mut dyn Disk, out: &mut Outbox<'_>) -> Result<(), QuorumError> {
        if !matches!(self.role, Role::Leader(_)) || self.config.is_only_voter() {
            return Ok(());
        }
        self.become_resigned(out.at().now.mono);
        self.poll(disk, out)
    }

    /// Flushes and closes the files.
    pub fn close(self, disk: &mut dyn Disk) -> Result<(), QuorumError> {
        self.log.close(disk)
    }

    /// Handles timeouts, queues requests and persists the election state. Runs after an input and before the caller
    /// collects any output.
    fn poll(&mut self, disk: &mut dyn Disk, out: &mut Outbox<'_>) -> Result<(), QuorumError> {
        let now = out.at().now;
        self.expire_fetches(now.mono);
        self.requests.expire_backoffs(now.mono);
        // One transition can make the next one due at once.
        while self.poll_role(disk, now)? {}

        self.send_due(now.mono);
        self.store_election(disk)?;
        // A voter's log counts towards the high watermark only once it is flushed.
        if self.config.is_voter() {
            self.log.request_flush(out);
        }
        self.maybe_generate_snapshot(disk, out)?;
        Ok(())
    }

    fn store_election(&mut self, disk: &mut dyn Disk) -> Result<(), QuorumError> {
        debug_assert!(self.election.epoch >= self.stored.epoch, "the stored epoch never decreases");
        if self.election != self.stored {
            self.election.write(disk, &self.config)?;
            self.stored = self.election;
        }
        Ok(())
    }

    /// Advances the committed offset and emits the newly committed records.
    fn commit(&mut self, high_watermark: i64, causes: Vec<EventId>) {
        if high_watermark > self.committed {
            self.committed = high_watermark;
            let records = self.log.take_committed(high_watermark);
            self.events.push_back(QuorumEvent::Committed { records, causes });
        }
    }
}
