//! The metadata log and who may write it: KRaft as one node sees it (`org.apache.kafka.raft.KafkaRaftClient`, KIP-595).
//!
//! Owns `__cluster_metadata-0` and `quorum-state`. In go requests of other voters, of observers and tools, answers to
//! what it asked itself, records of the controller while this node leads, finished fsyncs, and time. Out come requests,
//! answers, and events: who leads, and the records that are committed. It knows neither connections nor what the
//! records mean.
//!
//! `roles` says how a node becomes what it is, `voting` who may lead, `leading` what a leader does for those who
//! fetch, `following` what they do with it, `snapshots` how a log may begin. Whatever happened, [`Quorum::settle`] comes last: nobody hears of an epoch
//! or a vote that is not on stable storage.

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
mod voting;

use std::collections::VecDeque;
use std::fmt;
use std::sync::Arc;

use bytes::Bytes;

use crate::disk::{Disk, DiskError};
use crate::log::{AppendError, LogError, ReadError};
use crate::metadata::MetadataRecord;
use crate::node::{EventId, FlushToken, Instant, Now, Outbox, Rng};
use crate::wire::{ApiKey, RequestFrame};

use self::election::ElectionState;
use self::leading::WaitingFetch;
use self::links::Links;
use self::log::MetadataLog;
use self::roles::Role;

pub use config::{QuorumConfig, SnapshotConfig};
pub(crate) use directory_check::refusal;
pub use links::QuorumSend;
pub use messages::QuorumRequest;
pub use snapshot_generator::SNAPSHOT_TURN;
pub(crate) use snapshots::read_bootstrap_records;

pub const METADATA_TOPIC: &str = "__cluster_metadata";
/// Flush tokens of the metadata log have this bit, those of partitions do not.
pub const FLUSH_TOKEN_BIT: u64 = 1 << 63;

/// Why the metadata log cannot be read or written; the node cannot go on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum QuorumError {
    Disk(DiskError),
    Log(LogError),
    Append(AppendError),
    Read(ReadError),
    /// A batch or record of the log is not as a controller writes it.
    Corrupt {
        offset: i64,
        why: String,
    },
    /// `quorum-state` is not as Kafka writes it.
    State {
        path: &'static str,
    },
    /// The leader's log lacks what was committed: a majority of the voters must have lost their disks.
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
                "the leader's log parts from ours at offset {diverging_at}, which is below the high watermark \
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

/// What a node learns from its quorum, in the order in which it counts.
#[derive(Debug, Clone, PartialEq)]
pub enum QuorumEvent {
    /// The high watermark has moved. The records below it with their offsets, each once in this life; none if the quorum
    /// has only written records of its own.
    Committed {
        records: Vec<(i64, Arc<MetadataRecord>)>,
        /// The events that a commit waits for: those in which a majority got there.
        causes: Vec<EventId>,
    },
    /// The log no longer reaches back: this replaces everything replayed so far.
    Snapshot { end_offset: i64, records: Vec<Arc<MetadataRecord>> },
    /// This node leads, and everything before its epoch is committed and was told: the controller may decide.
    Active { epoch: i32 },
    /// It leads no longer: what was appended and not committed may be gone.
    Resigned,
    /// Who leads now, if anyone is known to.
    Leader { leader: Option<i32>, epoch: i32 },
}

#[derive(Debug, Clone)]
pub struct Quorum {
    config: QuorumConfig,
    rng: Rng,
    log: MetadataLog,
    election: ElectionState,
    /// What `quorum-state` holds.
    stored: ElectionState,
    role: Role,
    /// Of the leader, as this node knows it. A new leader has none until something of its epoch is committed.
    high_watermark: Option<i64>,
    /// Everything before it is committed and was told.
    committed: i64,
    /// The controller was told that it may decide, in this epoch.
    is_active: bool,
    told_leader: (Option<i32>, i32),
    links: Links,
    waiting: Vec<WaitingFetch>,
    answers: VecDeque<(u64, Option<Bytes>)>,
    events: VecDeque<QuorumEvent>,
    snapshots: snapshot_generator::SnapshotGenerator,
}

impl Quorum {
    /// Opens the log and takes up the role that the last life left.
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
            told_leader: (None, 0),
            links: Links::default(),
            waiting: Vec::new(),
            answers: VecDeque::new(),
            events: VecDeque::new(),
            snapshots: snapshot_generator::SnapshotGenerator::new(now.mono),
        };
        if let Some(latest) = quorum.log.latest_snapshot() {
            let records = quorum.log.read_snapshot(disk, latest)?;
            quorum.begin_with(latest.end_offset, records);
        }
        Ok(quorum)
    }

    /// A snapshot holds only what is committed.
    fn begin_with(&mut self, end_offset: i64, records: Vec<Arc<MetadataRecord>>) {
        self.committed = end_offset;
        self.events.push_back(QuorumEvent::Snapshot { end_offset, records });
    }

    /// Begins to take part. A voter that is alone leads when this returns: nobody else has a say.
    pub fn start(&mut self, disk: &mut dyn Disk, out: &mut Outbox<'_>) -> Result<(), QuorumError> {
        let at = out.at();
        if self.config.is_only_voter() {
            let is_new = self.log.end_offset() == 0;
            self.stand(disk, at.now)?;
            if is_new {
                // Its first records go to stable storage together with the controller's.
                self.activate();
                return self.store_election(disk);
            }
            self.log.flush_now(disk)?;
            self.own_log_is_flushed(disk, at)?;
        } else if matches!(self.role, Role::Follower(_)) {
            self.tell_leader();
        }
        self.settle(disk, out)
    }

    /// Whether requests of this API are the quorum's.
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

    /// Takes a request of another node or of a tool. The answer comes out of [`Quorum::next_answer`] with this token; a
    /// Fetch may wait for it.
    pub fn request(
        &mut self,
        disk: &mut dyn Disk,
        out: &mut Outbox<'_>,
        token: u64,
        request: &RequestFrame,
    ) -> Result<(), QuorumError> {
        let at = out.at();
        let answer = match request.api_key() {
            ApiKey::FETCH => self.take_fetch(disk, at, token, request)?,
            ApiKey::VOTE => Some(request.serve(|body| self.take_vote(at.now.mono, body))),
            ApiKey::BEGIN_QUORUM_EPOCH => Some(request.serve(|body| self.take_begin_epoch(at.now.mono, body))),
            ApiKey::END_QUORUM_EPOCH => Some(request.serve(|body| self.take_end_epoch(at.now.mono, body))),
            ApiKey::UPDATE_RAFT_VOTER => Some(request.serve(|body| self.take_update_voter(at.now.mono, body))),
            ApiKey::FETCH_SNAPSHOT => Some(self.take_fetch_snapshot(disk, at.now.mono, request)?),
            ApiKey::DESCRIBE_QUORUM => {
                Some(request.serve(|body| self.describe(body, request.version(), at.now.wall_ms)))
            }
            _ => Some(None),
        };
        self.answers.extend(answer.map(|frame| (token, frame)));
        self.settle(disk, out)
    }

    /// The frame of an answer, without its size; `None` if there is none but to close the connection.
    pub fn next_answer(&mut self) -> Option<(u64, Option<Bytes>)> {
        self.answers.pop_front()
    }

    /// What this node has to say to another. It wants to hear by [`Quorum::answered`] what became of it.
    pub fn next_send(&mut self) -> Option<QuorumSend> {
        self.links.sends.pop_front()
    }

    /// The response's frame without its size; `None` if connection or time ran out.
    pub fn answered(
        &mut self,
        disk: &mut dyn Disk,
        out: &mut Outbox<'_>,
        number: u64,
        frame: Option<Bytes>,
    ) -> Result<(), QuorumError> {
        let now = out.at().now;
        if let Some((from, api_key)) = self.links.answered(number) {
            let Some(frame) = frame else {
                self.links.unreachable(from, now.mono);
                return self.settle(disk, out);
            };
            self.links.reached(from);
            let is_good = match api_key {
                ApiKey::FETCH => self.fetched(disk, now, &frame)?,
                ApiKey::FETCH_SNAPSHOT => self.snapshot_fetched(disk, now, &frame)?,
                ApiKey::UPDATE_RAFT_VOTER => self.voter_updated(now.mono, &frame),
                _ => self.voter_answered(disk, now, from, api_key, &frame)?,
            };
            if !is_good && self.links.is_free(from, now.mono) {
                self.links.back_off(from, now.mono + self.config.retry_backoff);
            }
        }
        self.settle(disk, out)
    }

    /// Appends records as one batch, all or nothing, and gives the first one's offset; [`Quorum::request_flush`] sends it
    /// on its way. Nothing is written if this node no longer leads, as the next events tell.
    pub fn append(
        &mut self,
        disk: &mut dyn Disk,
        records: &[Arc<MetadataRecord>],
        now_ms: i64,
    ) -> Result<i64, QuorumError> {
        match self.role {
            Role::Leader(_) => self.log.append(disk, self.election.epoch, records, now_ms),
            _ => Ok(self.log.end_offset()),
        }
    }

    /// Gives what was appended to those who wait for it, and asks for its fsync.
    pub fn request_flush(&mut self, disk: &mut dyn Disk, out: &mut Outbox<'_>) -> Result<(), QuorumError> {
        let end_offset = self.log.end_offset();
        self.answer_fetches(disk, out.at(), |fetch| fetch.offset() < end_offset)?;
        self.log.request_flush(out);
        Ok(())
    }

    /// An fsync has come to its end.
    pub fn flushed(&mut self, disk: &mut dyn Disk, out: &mut Outbox<'_>, token: FlushToken) -> Result<(), QuorumError> {
        if self.log.flushed(token) {
            self.own_log_is_flushed(disk, out.at())?;
        }
        self.settle(disk, out)
    }

    pub fn tick(&mut self, disk: &mut dyn Disk, out: &mut Outbox<'_>) -> Result<(), QuorumError> {
        self.settle(disk, out)
    }

    pub fn next_timeout(&self) -> Option<Instant> {
        let fetches = self.waiting.iter().map(|fetch| fetch.due);
        let ours = [self.role.next_timeout(&self.config), self.links.next_free()];
        ours.into_iter().flatten().chain(fetches).min()
    }

    pub fn next_event(&mut self) -> Option<QuorumEvent> {
        self.events.pop_front()
    }

    /// Who leads, as far as this node knows. None while it has just given up the lead itself.
    pub fn leader(&self) -> Option<i32> {
        match self.role {
            Role::Resigned { .. } => None,
            _ => self.election.leader,
        }
    }

    /// Where the log ends here, committed or not.
    pub fn end_offset(&self) -> i64 {
        self.log.end_offset()
    }

    /// Everything before it is committed, and was or will be told by the next events.
    pub fn high_watermark(&self) -> i64 {
        self.committed
    }

    /// Whether everything that the leader has told to be committed was told here: a broker that starts knows by then
    /// which topics there are.
    pub fn is_caught_up(&self) -> bool {
        self.high_watermark.is_some_and(|known| self.committed >= known)
    }

    /// A graceful stop begins: a leader tells the others, so that they need not find out.
    pub fn resign(&mut self, disk: &mut dyn Disk, out: &mut Outbox<'_>) -> Result<(), QuorumError> {
        if !matches!(self.role, Role::Leader(_)) || self.config.is_only_voter() {
            return Ok(());
        }
        self.become_resigned(out.at().now.mono);
        self.settle(disk, out)
    }

    /// Flushes and closes the files.
    pub fn close(self, disk: &mut dyn Disk) -> Result<(), QuorumError> {
        self.log.close(disk)
    }

    /// Does what is due. Comes after everything that happens, and before anybody hears of it.
    fn settle(&mut self, disk: &mut dyn Disk, out: &mut Outbox<'_>) -> Result<(), QuorumError> {
        let now = out.at().now;
        self.end_fetches(now.mono);
        self.links.end_pauses(now.mono);
        while self.change_role_in_time(disk, now)? {}
        self.send_due(now.mono);
        self.store_election(disk)?;
        // Whoever can be elected vouches for what it has.
        if self.config.is_voter() {
            self.log.request_flush(out);
        }
        self.make_snapshot(disk, out)?;
        Ok(())
    }

    fn store_election(&mut self, disk: &mut dyn Disk) -> Result<(), QuorumError> {
        if self.election != self.stored {
            self.election.write(disk, &self.config)?;
            self.stored = self.election;
        }
        Ok(())
    }

    /// Tells what is committed up to there.
    fn commit(&mut self, high_watermark: i64, causes: Vec<EventId>) {
        if high_watermark > self.committed {
            self.committed = high_watermark;
            let records = self.log.take_committed(high_watermark);
            self.events.push_back(QuorumEvent::Committed { records, causes });
        }
    }
}
