//! Registration, heartbeats and fencing of brokers (`ClusterControlManager`, `BrokerHeartbeatManager`).
//!
//! In: what brokers say, and the time. Out: answers and records. What no record holds (who was heard of when, and what
//! it has seen of the log) is kept in [`BrokerSessions`], by the active controller alone.

use crate::metadata::{BrokerRegistration, METADATA_VERSION, MetadataImage, MetadataRecord, directory};
use crate::node::{Duration, Instant};
use crate::ordered::{BTreeMap, BTreeSet};
use crate::wire::messages::broker_lifecycle::{
    BrokerHeartbeatRequest, BrokerHeartbeatResponse, BrokerRegistrationRequest, BrokerRegistrationResponse,
};
use crate::wire::messages::metadata_records::RegisterBrokerRecord;
use crate::wire::{ErrorCode, Uuid};

use super::replication::ReplicationControl;

/// One life of a broker: its id and its epoch.
pub type BrokerLife = (i32, i64);

/// What a broker has told of itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Heartbeat {
    /// How far it has the metadata; −1 if unknown.
    metadata_offset: i64,
    /// Set while it shuts down: others must have seen the log up to there before it may go.
    shuts_down_at: Option<i64>,
}

const NOTHING_HEARD: Heartbeat = Heartbeat { metadata_offset: -1, shuts_down_at: None };

#[derive(Debug, Clone)]
pub struct BrokerSessions {
    timeout: Duration,
    /// When each life was last heard of.
    contacts: BTreeMap<BrokerLife, Instant>,
    heartbeats: BTreeMap<i32, Heartbeat>,
}

/// The moment of a decision: the time, and the offset that the next record gets.
#[derive(Debug, Clone, Copy)]
pub struct Moment {
    pub now: Instant,
    pub next_offset: i64,
}

impl BrokerSessions {
    pub fn new(timeout: Duration) -> BrokerSessions {
        BrokerSessions { timeout, contacts: BTreeMap::new(), heartbeats: BTreeMap::new() }
    }

    /// A controller that has just become active has heard of nobody: unfenced brokers get a whole session to speak up.
    /// `alone` names the broker of a quorum of one, whose process died with the controller's: nobody waits for it.
    pub fn activate(&mut self, image: &MetadataImage, now: Instant, alone: Option<i32>) {
        let unfenced = image.brokers.values().filter(|broker| !broker.fenced && Some(broker.broker_id) != alone);
        self.contacts = unfenced.map(|broker| (broker.life(), now)).collect();
        self.heartbeats.clear();
    }

    fn has_valid_session(&self, life: BrokerLife, now: Instant) -> bool {
        self.contacts.get(&life).is_some_and(|contact| now <= *contact + self.timeout)
    }

    pub(super) fn last_contact(&self, life: BrokerLife) -> Option<Instant> {
        self.contacts.get(&life).copied()
    }

    /// Lives whose sessions are over.
    pub fn expired(&self, now: Instant) -> impl Iterator<Item = BrokerLife> {
        self.contacts.keys().copied().filter(move |life| !self.has_valid_session(*life, now))
    }

    pub fn hear_of(&mut self, life: BrokerLife, now: Instant) {
        self.contacts.insert(life, now);
    }

    /// The last instant at which all sessions are valid; `None` if there are none.
    pub fn valid_until(&self) -> Option<Instant> {
        self.contacts.values().min().map(|contact| *contact + self.timeout)
    }

    fn heartbeat(&self, broker_id: i32) -> Heartbeat {
        self.heartbeats.get(&broker_id).copied().unwrap_or(NOTHING_HEARD)
    }

    /// How far all brokers that may lead have the metadata.
    fn lowest_active_offset(&self, image: &MetadataImage) -> i64 {
        let unfenced = image.brokers.values().filter(|broker| !broker.fenced);
        let heartbeats = unfenced.map(|broker| self.heartbeat(broker.broker_id));
        let active = heartbeats.filter(|heartbeat| heartbeat.shuts_down_at.is_none());
        active.map(|heartbeat| heartbeat.metadata_offset).min().unwrap_or(i64::MAX)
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
    pub fn register_broker(
        &self,
        request: &BrokerRegistrationRequest,
        cluster_id: &str,
        sessions: &mut BrokerSessions,
        moment: Moment,
        records: &mut Vec<MetadataRecord>,
    ) -> BrokerRegistrationResponse {
        let existing = self.image.brokers.get(&request.broker_id);
        let another = existing.filter(|broker| broker.incarnation_id != request.incarnation_id);
        let checked = if request.cluster_id != cluster_id {
            Err(ErrorCode::INCONSISTENT_CLUSTER_ID)
        } else if another.is_some_and(|broker| sessions.has_valid_session(broker.life(), moment.now)) {
            Err(ErrorCode::DUPLICATE_BROKER_REGISTRATION)
        } else {
            check_registration(request, self.image)
        };
        if let Err(error) = checked {
            return BrokerRegistrationResponse { error_code: error.0, ..Default::default() };
        }
        let mut record = registration_record(request, moment.next_offset);
        match existing {
            Some(same) if another.is_none() => {
                record.fenced = same.fenced;
                record.in_controlled_shutdown = same.in_controlled_shutdown;
                record.broker_epoch = same.broker_epoch;
            }
            _ => {
                // The file of a clean shutdown names the life that ended so.
                let clean = existing.is_some_and(|broker| broker.broker_epoch == request.previous_broker_epoch);
                self.end_incarnation(request.broker_id, clean, records);
            }
        }
        sessions.heartbeats.insert(request.broker_id, NOTHING_HEARD);
        let broker_epoch = record.broker_epoch;
        records.push(record.into());
        BrokerRegistrationResponse { broker_epoch, ..Default::default() }
    }

    pub fn heartbeat(
        &self,
        request: &BrokerHeartbeatRequest,
        sessions: &mut BrokerSessions,
        moment: Moment,
        records: &mut Vec<MetadataRecord>,
    ) -> BrokerHeartbeatResponse {
        let life = (request.broker_id, request.broker_epoch);
        sessions.hear_of(life, moment.now);
        let Some(broker) = self.image.brokers.get(&request.broker_id).filter(|broker| broker.life() == life) else {
            return BrokerHeartbeatResponse { error_code: ErrorCode::STALE_BROKER_EPOCH.0, ..Default::default() };
        };
        let is_caught_up = request.current_metadata_offset >= broker.registered_at;
        let mut shuts_down_at = sessions.heartbeat(broker.broker_id).shuts_down_at;
        let current = match shuts_down_at {
            Some(_) => BrokerControlState::ControlledShutdown,
            None if broker.fenced => BrokerControlState::Fenced,
            None => BrokerControlState::Unfenced,
        };
        let next = self.next_state(broker, request, is_caught_up, sessions);
        if next != current {
            match next {
                BrokerControlState::Fenced | BrokerControlState::ShutdownNow => self.fence(broker, records),
                BrokerControlState::Unfenced => self.unfence(broker, records),
                BrokerControlState::ControlledShutdown => self.begin_controlled_shutdown(broker, records),
            }
        }
        self.update_directories(broker, request, records);
        let is_fenced = matches!(next, BrokerControlState::Fenced | BrokerControlState::ShutdownNow);
        if next == BrokerControlState::ControlledShutdown {
            shuts_down_at.get_or_insert(moment.next_offset + records.len() as i64 - 1);
        } else {
            shuts_down_at = None;
        }
        // Kafka forgets the offset with each change of the registration, until the next heartbeat.
        let changed = records.iter().any(|record| matches!(record, MetadataRecord::BrokerRegistrationChange(_)));
        let metadata_offset = if changed { -1 } else { request.current_metadata_offset };
        sessions.heartbeats.insert(broker.broker_id, Heartbeat { metadata_offset, shuts_down_at });
        BrokerHeartbeatResponse {
            is_caught_up,
            is_fenced,
            should_shut_down: next == BrokerControlState::ShutdownNow,
            ..Default::default()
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
        let leads_something = || self.leads_something(broker.broker_id);
        match sessions.heartbeat(broker.broker_id).shuts_down_at {
            Some(_) if leads_something() => ControlledShutdown,
            Some(offset) if offset <= sessions.lowest_active_offset(self.image) => ShutdownNow,
            Some(_) => ControlledShutdown,
            None if request.want_shut_down && (broker.fenced || request.want_fence) => ShutdownNow,
            None if request.want_shut_down && leads_something() => ControlledShutdown,
            None if request.want_shut_down => ShutdownNow,
            None if request.want_fence || (broker.fenced && !is_caught_up) => Fenced,
            None => Unfenced,
        }
    }

    /// A session is over: its broker is fenced, if it has not begun another life since.
    pub fn end_session(&self, life: BrokerLife, sessions: &mut BrokerSessions, records: &mut Vec<MetadataRecord>) {
        sessions.contacts.remove(&life);
        if let Some(broker) = self.image.brokers.get(&life.0).filter(|broker| broker.life() == life) {
            sessions.heartbeats.remove(&broker.broker_id);
            self.fence(broker, records);
        }
    }
}

impl BrokerRegistration {
    pub fn life(&self) -> BrokerLife {
        (self.broker_id, self.broker_epoch)
    }
}

fn check_registration(request: &BrokerRegistrationRequest, image: &MetadataImage) -> Result<(), ErrorCode> {
    if request.is_migrating_zk_broker {
        return Err(ErrorCode::BROKER_ID_NOT_REGISTERED);
    }
    let log_dirs: BTreeSet<Uuid> = request.log_dirs.iter().copied().collect();
    let is_anothers = |log_dir: &Uuid| {
        let mut others = image.brokers.values().filter(|broker| broker.broker_id != request.broker_id);
        others.any(|broker| broker.log_dirs.contains(log_dir))
    };
    if log_dirs.is_empty()
        || log_dirs.len() < request.log_dirs.len()
        || log_dirs.iter().any(|log_dir| directory::is_reserved(*log_dir) || is_anothers(log_dir))
    {
        return Err(ErrorCode::INVALID_REGISTRATION);
    }
    for feature in &request.features {
        let level = image.feature_level(&feature.name);
        if !(feature.min_supported_version..=feature.max_supported_version).contains(&level) {
            return Err(ErrorCode::UNSUPPORTED_VERSION);
        }
    }
    let names = |name: &str| request.features.iter().any(|feature| feature.name == name);
    if !names(METADATA_VERSION) {
        return Err(ErrorCode::INVALID_REGISTRATION);
    }
    if image.features.keys().all(|name| names(name)) { Ok(()) } else { Err(ErrorCode::UNSUPPORTED_VERSION) }
}

/// A new life starts fenced and gets its record's offset as epoch.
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
