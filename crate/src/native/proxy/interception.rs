//! A cluster's request faults and request log, shared between the proxy's thread and the user's.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use bytes::Bytes;

use super::connection::Hooks;
use crate::native::shell::Clock;
use crate::protocol::wire::messages::metadata::MetadataResponse;
use crate::protocol::wire::{ApiKey, RequestFrame, Uuid, decode_response};
use crate::simulator::experiment::Direction;
use crate::simulator::intercept::{
    Action, FaultStatus, Interceptor, LoggedRequest, PendingRequests, RequestFault, RequestFilter,
};

/// A shared handle to the faults and the request log.
#[derive(Clone)]
pub(crate) struct Interception(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    interceptor: Interceptor,
    brokers: Vec<i32>,
    /// The topics' names by id. They come from Metadata responses, which is where the clients get the ids too.
    topic_names: BTreeMap<Uuid, String>,
    /// The number of the latest connection. Connections are numbered from 1.
    last_conn: u64,
}

impl Interception {
    pub(super) fn new(brokers: Vec<i32>) -> Interception {
        Interception(Arc::new(Mutex::new(State { brokers, ..State::default() })))
    }

    /// Adds a fault, and returns its id.
    pub(crate) fn inject(&self, fault: RequestFault) -> Result<u32, String> {
        let State { interceptor, brokers, .. } = &mut *self.lock();
        interceptor.inject(fault, brokers).map_err(|error| error.to_string())
    }

    pub(crate) fn cancel(&self, id: u32) -> Result<(), String> {
        self.lock().interceptor.cancel(id).map_err(|error| error.to_string())
    }

    pub(crate) fn faults(&self) -> Vec<FaultStatus> {
        self.lock().interceptor.faults()
    }

    pub(crate) fn requests(&self, filter: &RequestFilter) -> Vec<LoggedRequest> {
        let state = self.lock();
        state
            .interceptor
            .requests(filter, &|id| state.topic_names.get(&id).cloned())
    }

    /// The hooks of a new connection to a broker.
    pub(super) fn connection(&self, broker: i32) -> ClientHooks {
        let mut state = self.lock();
        state.last_conn += 1;
        ClientHooks {
            interception: self.clone(),
            conn: state.last_conn,
            broker,
            clock: Clock::starting_now(),
            metadata_versions: RefCell::default(),
        }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl fmt::Debug for Interception {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Interception").finish_non_exhaustive()
    }
}

pub(super) struct ClientHooks {
    interception: Interception,
    conn: u64,
    broker: i32,
    clock: Clock,
    /// The versions of the Metadata requests in flight.
    metadata_versions: RefCell<PendingRequests<i16>>,
}

impl ClientHooks {
    fn metadata_response(&self, frame: &Bytes) -> Option<MetadataResponse> {
        let version = self.metadata_versions.borrow_mut().complete(frame)?;
        decode_response(frame, version).ok().map(|(_, response)| response)
    }
}

impl Hooks for ClientHooks {
    fn on_frame(&self, direction: Direction, frame: &Bytes) -> Option<Action> {
        let State { interceptor, topic_names, .. } = &mut *self.interception.lock();
        if direction == Direction::Response {
            // No fault starts at a response. Only learn the topics' names, and pass the response to the interceptor.
            let topics = self.metadata_response(frame).map(|response| response.topics);
            for topic in topics.unwrap_or_default() {
                if topic.error_code == 0
                    && topic.topic_id != Uuid::default()
                    && let Some(name) = topic.name
                {
                    topic_names.insert(topic.topic_id, name);
                }
            }
            interceptor.on_response(self.conn, frame);
            return None;
        }

        if let Ok(request) = RequestFrame::new(frame.clone())
            && request.api_key() == ApiKey::METADATA
        {
            self.metadata_versions
                .borrow_mut()
                .push(request.correlation_id(), request.version());
        }

        let time_ms = self.clock.now().wall_ms;
        interceptor.on_request(self.conn, self.broker, time_ms, frame, &|id| topic_names.get(&id).cloned())
    }

    fn on_close(&self) {
        self.interception.lock().interceptor.on_close(self.conn);
    }
}
