//! Registration, heartbeats and fencing of brokers (`ClusterControlManager`, `BrokerHeartbeatManager`).
//!
//! Takes broker requests and the time, and returns responses and records. State that is not in the log (each broker's
//! last heartbeat and metadata offset) is in [`BrokerSessions`], on the active controller only.
//!
//! A broker registers as fenced, which means that it can neither lead a partition nor join an ISR. It is unfenced once
//! it has replayed the metadata log up to its registration, and fenced again if its heartbeats stop. A broker that
//! wants to stop goes through controlled shutdown, in which its leaderships move to other brokers first.
//!
//! An incarnation is one run of a broker's process. Each incarnation that registers gets a new broker epoch. A session
//! belongs to one such registration, and expires after `broker.session.timeout.ms` without a heartbeat.

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::metadata::{
    BrokerRegistration, METADATA_VERSION, MetadataImage, MetadataRecord, MetadataVersion, directory,
};
use crate::protocol::node::{Duration, Instant};
use crate::protocol::wire::messages::broker_lifecycle::{
    BrokerHeartbeatRequest, BrokerHeartbeatResponse, BrokerRegistrationRequest, BrokerRegistrationResponse,
};
use crate::protocol::wire::messages::metadata_records::RegisterBrokerRecord;
use crate::protocol::wire::{ErrorCode, Uuid};

use super::replication::ReplicationControl;

/// Identifies one registration of a broker: its id and broker epoch. [`BrokerRegistration::life`] returns it.
pub(crate) type BrokerSession = (i32, i64);

/// A broker's state according to its heartbeats.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct BrokerProgress {
    /// The offset up to which the broker has replayed the metadata log, or [`UNKNOWN_OFFSET`].
    metadata_offset: i64,
    /// Set during controlled shutdown: the offset that all active brokers must reach before this one may stop.
    shutdown_offset: Option<i64>,
}

const UNKNOWN_OFFSET: i64 = -1;
const NO_PROGRESS: BrokerProgress = BrokerProgress { metadata_offset: UNKNOWN_OFFSET, shutdown_offset: None };

#[derive(Debug, Clone)]
pub(crate) struct BrokerSessions {
    timeout: Duration,
    /// The time of each session's last heartbeat.
    contacts: BTreeMap<BrokerSession, Instant>,
    /// How far each broker has got with the metadata log and with its shutdown, by broker id.
    progress: BTreeMap<i32, BrokerProgress>,
}

/// The time of a request, and the offset of the next record.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RequestContext {
    pub now: Instant,
    pub next_offset: i64,
}

impl BrokerSessions {
    pub(crate) fn new(timeout: Duration) -> BrokerSessions {
        BrokerSessions { timeout, contacts: BTreeMap::new(), progress: BTreeMap::new() }
    }

    /// Starts a full session for every unfenced broker, because a newly active controller has seen no heartbeats.
    /// `local_broker` is the broker of a sole voter: it stopped together with the controller and gets no session.
    pub(crate) fn activate(&mut self, image: &MetadataImage, now: Instant, local_broker: Option<i32>) {
        let unfenced = image
            .brokers
            .values()
            .filter(|broker| !broker.fenced && Some(broker.broker_id) != local_broker);
        self.contacts = unfenced.map(|broker| (broker.life(), now)).collect();
        self.progress.clear();
    }

    fn has_valid_session(&self, session: BrokerSession, now: Instant) -> bool {
        self.contacts
            .get(&session)
            .is_some_and(|contact| now <= *contact + self.timeout)
    }

    pub(super) fn last_contact(&self, session: BrokerSession) -> Option<Instant> {
        self.contacts.get(&session).copied()
    }

    /// The sessions that have timed out.
    pub(crate) fn expired(&self, now: Instant) -> impl Iterator<Item = BrokerSession> {
        self.contacts
            .keys()
            .copied()
            .filter(move |session| !self.has_valid_session(*session, now))
    }

    pub(crate) fn record_heartbeat(&mut self, session: BrokerSession, now: Instant) {
        self.contacts.insert(session, now);
    }

    /// The last instant at which all sessions are valid; `None` if there are none.
    pub(crate) fn valid_until(&self) -> Option<Instant> {
        self.contacts.values().min().map(|contact| *contact + self.timeout)
    }

    fn progress_of(&self, broker_id: i32) -> BrokerProgress {
        self.progress.get(&broker_id).copied().unwrap_or(NO_PROGRESS)
    }

    /// The lowest metadata offset of the brokers that are neither fenced nor shutting down.
    fn lowest_active_offset(&self, image: &MetadataImage) -> i64 {
        image
            .brokers
            .values()
            .filter(|broker| !broker.fenced)
            .map(|broker| self.progress_of(broker.broker_id))
            .filter(|progress| progress.shutdown_offset.is_none())
            .map(|progress| progress.metadata_offset)
            .min()
            .unwrap_or(i64::MAX)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum BrokerControlState {
    Fenced,
    Unfenced,
    ControlledShutdown,
    ShutdownNow,
}

impl ReplicationControl<'_> {
    pub(crate) fn register_broker(
        &self,
        request: &BrokerRegistrationRequest,
        cluster_id: &str,
        sessions: &mut BrokerSessions,
        context: RequestContext,
        records: &mut Vec<MetadataRecord>,
    ) -> BrokerRegistrationResponse {
        let existing = self.image.brokers.get(&request.broker_id);
        // A new incarnation may register only after the session of the previous one has ended.
        let other_incarnation = existing.filter(|broker| broker.incarnation_id != request.incarnation_id);
        let checked = if request.cluster_id != cluster_id {
            Err(ErrorCode::INCONSISTENT_CLUSTER_ID)
        } else if other_incarnation.is_some_and(|broker| sessions.has_valid_session(broker.life(), context.now)) {
            Err(ErrorCode::DUPLICATE_BROKER_REGISTRATION)
        } else {
            check_registration(request, self.image)
        };

        if let Err(error) = checked {
            return BrokerRegistrationResponse { error_code: error.0, ..Default::default() };
        }

        let mut record = registration_record(request, context.next_offset);
        let same_incarnation = existing.filter(|broker| broker.incarnation_id == request.incarnation_id);
        if let Some(registered) = same_incarnation {
            // The broker is retrying its registration, and keeps its epoch and state.
            record.fenced = registered.fenced;
            record.in_controlled_shutdown = registered.in_controlled_shutdown;
            record.broker_epoch = registered.broker_epoch;
        } else {
            // After a clean shutdown, the broker sends the epoch stored in its clean shutdown file (KIP-966).
            let was_shutdown_clean =
                existing.is_some_and(|broker| broker.broker_epoch == request.previous_broker_epoch);
            self.end_incarnation(request.broker_id, was_shutdown_clean, records);
        }

        sessions.progress.insert(request.broker_id, NO_PROGRESS);
        let broker_epoch = record.broker_epoch;
        records.push(record.into());
        BrokerRegistrationResponse { broker_epoch, ..Default::default() }
    }

    /// Renews the broker's session, and moves the broker to the state that [`Self::next_state`] chooses.
    /// Also records the log directories that the heartbeat reports, and the broker's progress.
    pub(crate) fn heartbeat(
        &self,
        request: &BrokerHeartbeatRequest,
        sessions: &mut BrokerSessions,
        context: RequestContext,
        records: &mut Vec<MetadataRecord>,
    ) -> BrokerHeartbeatResponse {
        let session = (request.broker_id, request.broker_epoch);
        // A stale epoch gets a session too. `end_session` removes it when it expires, without fencing the broker.
        sessions.record_heartbeat(session, context.now);
        let broker = self.image.brokers.get(&request.broker_id);
        let Some(broker) = broker.filter(|broker| broker.life() == session) else {
            return BrokerHeartbeatResponse { error_code: ErrorCode::STALE_BROKER_EPOCH.0, ..Default::default() };
        };

        let is_caught_up = request.current_metadata_offset >= broker.registered_at;
        let previous_shutdown_offset = sessions.progress_of(broker.broker_id).shutdown_offset;
        let current = match previous_shutdown_offset {
            Some(_) => BrokerControlState::ControlledShutdown,
            None if broker.fenced => BrokerControlState::Fenced,
            None => BrokerControlState::Unfenced,
        };

        let next = self.next_state(broker, request, is_caught_up, sessions);
        if next != current {
            self.enter_state(broker, next, records);
        }
        self.update_directories(broker, request, records);

        let shutdown_offset = if next == BrokerControlState::ControlledShutdown {
            // The offset is fixed when the shutdown begins. It covers the records that move the broker's leaderships.
            let last_record_offset = context.next_offset + records.len() as i64 - 1;
            Some(previous_shutdown_offset.unwrap_or(last_record_offset))
        } else {
            None
        };

        // Kafka resets the metadata offset on every registration change, until the next heartbeat.
        let has_registration_changed = records
            .iter()
            .any(|record| matches!(record, MetadataRecord::BrokerRegistrationChange(_)));
        let metadata_offset = if has_registration_changed { UNKNOWN_OFFSET } else { request.current_metadata_offset };
        sessions
            .progress
            .insert(broker.broker_id, BrokerProgress { metadata_offset, shutdown_offset });

        BrokerHeartbeatResponse {
            is_caught_up,
            is_fenced: matches!(next, BrokerControlState::Fenced | BrokerControlState::ShutdownNow),
            should_shut_down: next == BrokerControlState::ShutdownNow,
            ..Default::default()
        }
    }

    /// Adds the records that move a broker into `state`.
    fn enter_state(&self, broker: &BrokerRegistration, state: BrokerControlState, records: &mut Vec<MetadataRecord>) {
        match state {
            BrokerControlState::Fenced | BrokerControlState::ShutdownNow => self.fence(broker, records),
            BrokerControlState::Unfenced => self.unfence(broker, records),
            BrokerControlState::ControlledShutdown => self.begin_controlled_shutdown(broker, records),
        }
    }

    /// The state that a heartbeat leads to (`BrokerHeartbeatManager.calculateNextBrokerState`).
    fn next_state(
        &self,
        broker: &BrokerRegistration,
        request: &BrokerHeartbeatRequest,
        is_caught_up: bool,
        sessions: &BrokerSessions,
    ) -> BrokerControlState {
        use BrokerControlState::{ControlledShutdown, Fenced, ShutdownNow, Unfenced};
        let has_leaderships = || self.has_leaderships(broker.broker_id);

        // The broker is already in controlled shutdown. It may stop once it leads nothing and every active broker knows
        // the new leaders, so that no broker directs clients to it.
        if let Some(shutdown_offset) = sessions.progress_of(broker.broker_id).shutdown_offset {
            let may_stop = !has_leaderships() && shutdown_offset <= sessions.lowest_active_offset(self.image);
            return if may_stop { ShutdownNow } else { ControlledShutdown };
        }

        // Only an unfenced leader needs a controlled shutdown.
        if request.want_shut_down {
            let stays_unfenced = !broker.fenced && !request.want_fence;
            return if stays_unfenced && has_leaderships() { ControlledShutdown } else { ShutdownNow };
        }

        let is_still_catching_up = broker.fenced && !is_caught_up;
        if request.want_fence || is_still_catching_up { Fenced } else { Unfenced }
    }

    /// Removes an expired session and fences its broker, unless the broker has since registered with a new epoch.
    pub(crate) fn end_session(
        &self,
        session: BrokerSession,
        sessions: &mut BrokerSessions,
        records: &mut Vec<MetadataRecord>,
    ) {
        sessions.contacts.remove(&session);

        let (broker_id, _) = session;
        if let Some(broker) = self.image.brokers.get(&broker_id)
            && broker.life() == session
        {
            sessions.progress.remove(&broker.broker_id);
            self.fence(broker, records);
        }
    }
}

impl BrokerRegistration {
    /// The broker id and epoch, which identify this registration.
    pub fn life(&self) -> BrokerSession {
        (self.broker_id, self.broker_epoch)
    }
}

fn check_registration(request: &BrokerRegistrationRequest, image: &MetadataImage) -> Result<(), ErrorCode> {
    if request.is_migrating_zk_broker {
        return Err(ErrorCode::BROKER_ID_NOT_REGISTERED);
    }
    if image.metadata_version() >= MetadataVersion::DIRECTORY_ASSIGNMENT {
        check_log_dirs(request, image)?;
    }
    check_features(request, image)
}

/// A broker needs at least one log directory, and each directory needs an id of its own.
fn check_log_dirs(request: &BrokerRegistrationRequest, image: &MetadataImage) -> Result<(), ErrorCode> {
    let log_dirs: BTreeSet<Uuid> = request.log_dirs.iter().copied().collect();
    let belongs_to_other_broker = |log_dir: &Uuid| {
        let mut others = image
            .brokers
            .values()
            .filter(|broker| broker.broker_id != request.broker_id);
        others.any(|broker| broker.log_dirs.contains(log_dir))
    };
    let has_duplicates = log_dirs.len() < request.log_dirs.len();
    let is_taken = |log_dir: &Uuid| directory::is_reserved(*log_dir) || belongs_to_other_broker(log_dir);
    if log_dirs.is_empty() || has_duplicates || log_dirs.iter().any(is_taken) {
        return Err(ErrorCode::INVALID_REGISTRATION);
    }
    Ok(())
}

/// A broker must support the current level of each feature that it lists, and must list every finalized feature.
fn check_features(request: &BrokerRegistrationRequest, image: &MetadataImage) -> Result<(), ErrorCode> {
    for feature in &request.features {
        let level = image.feature_level(&feature.name);
        if !(feature.min_supported_version..=feature.max_supported_version).contains(&level) {
            return Err(ErrorCode::UNSUPPORTED_VERSION);
        }
    }

    let supports = |name: &str| request.features.iter().any(|feature| feature.name == name);
    if !supports(METADATA_VERSION) {
        return Err(ErrorCode::INVALID_REGISTRATION);
    }
    if image.features.keys().all(|name| supports(name)) { Ok(()) } else { Err(ErrorCode::UNSUPPORTED_VERSION) }
}

/// A new registration starts fenced. Its broker epoch is the offset of the first record that the request writes.
fn registration_record(request: &BrokerRegistrationRequest, broker_epoch: i64) -> RegisterBrokerRecord {
    RegisterBrokerRecord {
        broker_id: request.broker_id,
        incarnation_id: request.incarnation_id,
        broker_epoch,
        end_points: request.listeners.clone(),
        features: request.features.clone(),
        rack: request.rack.clone(),
        fenced: true,
        log_dirs: request.log_dirs.clone(),
        ..Default::default()
    }
}
