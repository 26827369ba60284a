//! Request faults and the request log, for real clients. docs/reference/request-faults.md is the reference.
//!
//! In: the frames of the clients' connections, without their size prefix. Out: the action that the host must apply to
//! a request, and the logged requests. The embedded cluster and the native proxy are the hosts.

mod error_names;
mod fault;
mod fetch_sessions;
mod filter;
mod log;
mod logged_request;
mod pairs;
mod pending;
mod resources;

use std::cell::LazyCell;

use bytes::Bytes;

use crate::basics::message::{Message, message};
use crate::basics::ordered::BTreeMap;
use crate::basics::sorting::SharedSort;
use crate::kafka::network::error_injection::{Partitions, Scope};
use crate::protocol::wire::{ApiKey, ErrorCode, RequestFrame, Uuid};
use crate::simulator::sim::FrameAction;

use self::fetch_sessions::FetchSessions;
use self::log::{Entry, RequestLog, unshared};

pub use self::fault::RequestFault;
pub use self::filter::RequestFilter;
pub use self::logged_request::{LoggedRequest, RequestOutcome};
pub(crate) use self::pending::PendingRequests;
pub(crate) use self::resources::Resources;

/// Looks up the name of a topic by its id.
pub(crate) type TopicNames<'a> = &'a dyn Fn(Uuid) -> Option<String>;

/// An injected [`RequestFault`].
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct FaultStatus {
    /// The fault's id, counted from 1.
    pub id: u32,
    /// The fault in its text form.
    pub text: String,
    /// The number of requests that it has affected.
    pub hits: u32,
    /// Whether the fault is neither cancelled nor used up.
    pub active: bool,
}

/// What a host must do to a frame.
#[derive(Clone, serde::Serialize, serde::Deserialize)]
pub(crate) struct Action {
    pub kind: FrameAction,
    /// The partitions that an error affects. If there are none, it affects the whole request.
    pub failing: Partitions,
}

impl From<FrameAction> for Action {
    fn from(kind: FrameAction) -> Action {
        Action { kind, failing: Partitions::default() }
    }
}

struct InjectedFault {
    fault: RequestFault,
    /// How many matching requests have passed unaffected, towards the fault's `skip`.
    skipped: u32,
    status: FaultStatus,
}

#[derive(Default)]
struct Connection {
    pending: PendingRequests<Entry>,
    /// A fault is closing the connection, so later requests do not reach the broker.
    is_cut: bool,
}

#[derive(Default)]
pub(crate) struct Interceptor {
    faults: Vec<InjectedFault>,
    connections: BTreeMap<u64, Connection>,
    fetch_sessions: FetchSessions,
    log: RequestLog,
    request_count: u64,
    /// How many requests each API has had, including those that have left the log. The APIs are in the order of their
    /// first requests.
    pub counts_by_api: Vec<(ApiKey, u64)>,
}

impl Interceptor {
    /// Adds a fault, and returns its id. Fails if no request to one of `brokers` could match it.
    pub(crate) fn inject(&mut self, fault: RequestFault, brokers: &[i32]) -> Result<u32, Message> {
        fault.validate()?;
        if let Some(broker) = fault.filter.broker.filter(|broker| !brokers.contains(broker)) {
            let brokers: Vec<String> = brokers.iter().map(i32::to_string).collect();
            return Err(message!("intercept-unknown-broker", broker, brokers = brokers.join(", ")));
        }

        let id = self.faults.len() as u32 + 1;
        let status = FaultStatus { id, text: fault.to_string(), hits: 0, active: true };
        self.faults.push(InjectedFault { fault, skipped: 0, status });
        Ok(id)
    }

    /// Deactivates a fault. Does nothing to one that is no longer active.
    pub(crate) fn cancel(&mut self, id: u32) -> Result<(), Message> {
        let found = self.faults.iter_mut().find(|injected| injected.status.id == id);
        let injected = found.ok_or_else(|| message!("intercept-unknown-fault", id))?;
        injected.status.active = false;
        Ok(())
    }

    pub(crate) fn faults(&self) -> Vec<FaultStatus> {
        self.faults.iter().map(|injected| injected.status.clone()).collect()
    }

    /// Logs a request, and returns the action to apply to it. Ignores a frame without a valid header.
    pub(crate) fn on_request(
        &mut self,
        conn: u64,
        broker: i32,
        time_ms: i64,
        frame: &Bytes,
        topic_names: TopicNames<'_>,
    ) -> Option<Action> {
        let request = RequestFrame::new(unshared(frame)).ok()?;
        let expects_response = request.expects_response();
        self.count_request(request.api_key());

        let mut entry = Entry::new(self.request_count, time_ms, broker, request);
        let connection = self.connections.entry(conn).or_default();
        entry.session_partitions = self.fetch_sessions.on_request(&entry);
        let action = if connection.is_cut { None } else { apply_faults(&mut self.faults, &entry, topic_names) };
        let kind = action.as_ref().map(|action| action.kind);
        entry.fault = kind.map(FrameAction::verb);

        // Decide whether the request never reaches the broker.
        let is_dropped = match kind {
            Some(FrameAction::CutBefore(_)) => true,
            // Without a response to carry the error, as with `acks=0`, the connection is closed instead.
            Some(FrameAction::Error(_)) => !expects_response,
            _ => connection.is_cut,
        };
        connection.is_cut = is_dropped || matches!(kind, Some(FrameAction::CutAfter(_)));

        if is_dropped {
            self.log.push(entry, RequestOutcome::Disconnected);
        } else if expects_response {
            connection.pending.push(entry.request.correlation_id(), entry);
        } else {
            self.log.push(entry, RequestOutcome::NoResponse);
        }
        action
    }

    fn count_request(&mut self, api: ApiKey) {
        self.request_count += 1;
        match self.counts_by_api.iter_mut().find(|(known, _)| *known == api) {
            Some((_, count)) => *count += 1,
            None => self.counts_by_api.push((api, 1)),
        }
    }

    /// Logs a response that reaches the client.
    pub(crate) fn on_response(&mut self, conn: u64, frame: &Bytes) {
        let Some(Connection { pending, .. }) = self.connections.get_mut(&conn) else { return };
        let Some(mut entry) = pending.complete(frame) else { return };
        entry.response = Some(unshared(frame));
        self.fetch_sessions.on_response(&entry);
        self.log.push(entry, RequestOutcome::Responded);
    }

    pub(crate) fn has_pending_request(&self, conn: u64) -> bool {
        self.connections
            .get(&conn)
            .is_some_and(|connection| !connection.pending.is_empty())
    }

    pub(crate) fn on_close(&mut self, conn: u64) {
        let Some(connection) = self.connections.remove(&conn) else { return };
        for entry in connection.pending.into_requests() {
            self.log.push(entry, RequestOutcome::Disconnected);
        }
    }

    /// The matching requests, oldest first.
    pub(crate) fn requests(&self, filter: &RequestFilter, topic_names: TopicNames<'_>) -> Vec<LoggedRequest> {
        let pending = self
            .connections
            .values()
            .flat_map(|connection| connection.pending.iter());
        let mut entries: Vec<&Entry> = self
            .log
            .entries()
            .chain(pending)
            .filter(|entry| filter.matches_header(entry))
            .collect();
        entries.shared_sort_by_key(|entry| entry.ordinal);

        let mut requests = Vec::new();
        for entry in entries {
            let resources = Resources::of(entry);
            if filter.select(&resources, topic_names).is_some() {
                requests.push(LoggedRequest::of(entry, resources, topic_names));
            }
        }
        requests
    }
}

/// The action of the fault that affects this request, if any.
///
/// Every matching fault counts the request towards its `skip`. Of the faults that have skipped enough requests, only
/// the oldest affects this one. A fault that injects an error is not used up by a request whose response has no field
/// for that error.
fn apply_faults(faults: &mut [InjectedFault], entry: &Entry, topic_names: TopicNames<'_>) -> Option<Action> {
    let resources = LazyCell::new(|| Resources::of(entry));
    let mut action = None;
    for InjectedFault { fault, skipped, status } in faults {
        if !(status.active && fault.filter.matches_header(entry)) {
            continue;
        }
        let Some(selected) = fault.filter.select(&resources, topic_names) else { continue };
        let scope = match fault.action {
            FrameAction::Error(code) => Scope::of(entry.request.api_key(), ErrorCode(code)),
            _ => Scope::Request,
        };

        if *skipped < fault.skip {
            *skipped += 1;
        } else if action.is_none()
            && let Some(failing) = scope.failing(&entry.request, selected)
        {
            action = Some(Action { kind: fault.action, failing });
            status.hits = status.hits.saturating_add(1);
            // The fault is used up once it has affected `times` requests.
            status.active = fault.times != Some(status.hits);
        }
    }
    action
}
