//! Fetches committed offsets, for `committed()` and for newly assigned partitions.
//!
//! Requests set `requireStable`, so they are retried while a transaction has offsets pending (KIP-447).

use super::{Context, GroupRequest};
use crate::basics::ordered::BTreeMap;
use crate::kafka::client::config::GroupProtocol;
use crate::kafka::client::consumer::subscription::{FetchState, Position, StartCause};
use crate::kafka::client::exceptions::timeout;
use crate::kafka::client::group_offsets::{self, LAST_VERSION_BY_NAME, Offsets};
use crate::kafka::client::logger::Logger;
use crate::kafka::client::network::{Completion, SendOptions};
use crate::kafka::client::outbox::Outbox;
use crate::kafka::client::topics;
use crate::protocol::node::{CallId, EventId, Exception, Note, Reply, TopicPartition};
use crate::protocol::wire::ErrorCode;

/// The errors that are thrown as they are, although they are not retriable.
const EXPECTED_ERRORS: [ErrorCode; 2] = [ErrorCode::TOPIC_AUTHORIZATION_FAILED, ErrorCode::UNSUPPORTED_VERSION];

/// A `committed()` that has not returned.
#[derive(Debug, Clone, Copy)]
pub(in crate::kafka::client::consumer) struct CommittedCall {
    pub call: CallId,
    pub timeout_ms: i64,
}

#[derive(Debug, Clone)]
struct OffsetFetch {
    /// The `committed()` that waits for the offsets, or `None` if they initialize positions.
    call: Option<CommittedCall>,
    partitions: Vec<TopicPartition>,
    in_flight: bool,
    not_before_ms: i64,
    deadline_ms: i64,
    called_by: EventId,
}

#[derive(Debug, Clone, Default)]
pub(super) struct OffsetFetches {
    pending: BTreeMap<u64, OffsetFetch>,
    next_id: u64,
}

impl OffsetFetches {
    pub(crate) fn add(&mut self, call: Option<CommittedCall>, partitions: Vec<TopicPartition>, cx: &Context<'_, '_>) {
        let deadline_ms = call.map_or(i64::MAX, |call| cx.after(call.timeout_ms));
        let called_by = cx.outbox.event();
        let fetch = OffsetFetch { call, partitions, in_flight: false, not_before_ms: i64::MIN, deadline_ms, called_by };
        self.pending.insert(self.next_id, fetch);
        self.next_id += 1;
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.pending.is_empty()
    }

    /// Returns whether the call was pending.
    pub(crate) fn cancel(&mut self, call: CallId) -> bool {
        let before = self.pending.len();
        self.pending
            .retain(|_, fetch| fetch.call.is_none_or(|pending| pending.call != call));
        self.pending.len() < before
    }

    /// Requests the offsets of the assigned partitions that have no position.
    pub(crate) fn initialize_positions(&mut self, cx: &Context<'_, '_>) {
        let partitions = cx.subscription.in_state(FetchState::Initializing);
        let is_initializing = self.pending.values().any(|fetch| fetch.call.is_none());
        if !partitions.is_empty() && !is_initializing {
            self.add(None, partitions, cx);
        }
    }

    /// Drops the requests for positions: their responses may predate the last commit of a partition's previous owner.
    pub(crate) fn on_assignment_changed(&mut self) {
        self.pending.retain(|_, fetch| fetch.call.is_some());
    }

    /// Fails the calls that have timed out, and sends the requests that are due.
    pub(crate) fn send(&mut self, cx: &mut Context<'_, '_>) {
        self.pending.retain(|id, fetch| {
            if let Some(CommittedCall { call, timeout_ms, .. }) = fetch.call
                && cx.reached(fetch.deadline_ms)
            {
                let message = format!(
                    "Timeout of {timeout_ms}ms expired before the last committed offset for partitions {} could be determined. \
                     Try tuning default.api.timeout.ms larger to relax the threshold.",
                    topics::display_all(&fetch.partitions)
                );
                cx.outbox.reply(&[fetch.called_by], call, Reply::Failed(timeout(message)));
                return false;
            }

            if !fetch.in_flight
                && let Some(node) = cx.ready_coordinator_not_before(fetch.not_before_ms)
            {
                fetch.in_flight = true;
                let group = &cx.config.group_id;
                let body = group_offsets::fetch_request(group, Some(&fetch.partitions), /* require_stable */ true);
                let options =
                    SendOptions { latest: LAST_VERSION_BY_NAME, earlier: &[fetch.called_by], ..SendOptions::to(node) };
                cx.send(options, GroupRequest::FetchOffsets(*id), body);
            }
            true
        });
    }

    /// Handles an OffsetFetch response. If it returns an error, the next `poll()` throws it.
    pub(crate) fn on_response(
        &mut self,
        id: u64,
        done: &Completion,
        cx: &mut Context<'_, '_>,
    ) -> Result<(), Exception> {
        let Some(fetch) = self.pending.remove(&id) else { return Ok(()) };

        let fatal_exception = |error| cx.fatal_exception(error, &EXPECTED_ERRORS, "in fetch offset response");
        match (group_offsets::fetch_result(done), fetch.call) {
            (Err(error), _) if error.is_retriable() => {
                cx.coordinator.on_error(done.node, error);
                self.pending
                    .insert(id, OffsetFetch { in_flight: false, not_before_ms: cx.retry_at_ms(), ..fetch });
            }
            (result, Some(CommittedCall { call, .. })) => {
                let reply = match result {
                    Ok(offsets) => Reply::CommittedOffsets(offsets.into_iter().collect()),
                    Err(error) => Reply::Failed(fatal_exception(error)),
                };
                cx.outbox.reply(&[fetch.called_by], call, reply);
            }
            (result, None) => set_positions(fetch.partitions, &result.map_err(fatal_exception)?, done.sent_by, cx),
        }
        Ok(())
    }

    pub(crate) fn fail_all(&mut self, failure: &Exception, outbox: &mut Outbox<'_>) {
        let pending = std::mem::take(&mut self.pending);
        for call in pending.into_values().filter_map(|fetch| fetch.call) {
            outbox.reply(&[], call.call, Reply::Failed(failure.clone()));
        }
    }
}

/// Sets each partition's position to its committed offset, or marks it as having none.
fn set_positions(partitions: Vec<TopicPartition>, committed: &Offsets, sent_by: EventId, cx: &mut Context<'_, '_>) {
    for partition in partitions {
        // A seek in the meantime takes precedence.
        let assigned = cx.subscription.get(&partition);
        if assigned.is_none_or(|assigned| assigned.state != FetchState::Initializing) {
            continue;
        }

        let position = committed.get(&partition).map(Position::from);
        let epoch = position.and_then(|position| position.offset_epoch);
        cx.network.metadata.observe_leader_epoch(&partition, epoch);

        let state = position.map_or(FetchState::NoCommittedOffset, FetchState::unvalidated);
        cx.subscription
            .start(&partition, state, StartCause::Commit, cx.outbox.event());
        let name = topics::display(&partition);
        if let Some(position) = position {
            let described = position.describe(&partition, &cx.network.metadata);
            Logger::CONSUMER_UTILS.info(
                cx.outbox,
                format_args!("Setting offset for partition {name} to the committed offset {described}"),
            );
            cx.outbox
                .note(&[sent_by], Note::PositionSet { partition, offset: position.offset });
        } else {
            let logger =
                if cx.config.protocol == GroupProtocol::Classic { Logger::COORDINATOR } else { Logger::COMMITS };
            logger.info(cx.outbox, format_args!("Found no committed offset for partition {name}"));
        }
    }
}
