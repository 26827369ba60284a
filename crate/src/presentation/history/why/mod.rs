//! Explains why a record is in its state, as a chain of events, each of which is a [`Link`]. For an anomaly, such as a
//! lost or duplicated record, it also finds the fault and the setting that caused it.
//!
//! [`explain`] merges two sets of links. `walk` follows the simulator's causes from the record's append or callback
//! back to its `send`. The other links come from the file for the anomaly:
//!
//! | file | explains a record that |
//! |---|---|
//! | `requests` | was never appended, or was appended twice or out of order |
//! | `loss` | was appended, and then lost |
//! | `deliveries` | a consumer repeated or skipped |
//! | `missed` | was deleted before a consumer read it |
//! | `shares` | a share group delivered again or archived |

mod cause;
mod deliveries;
mod link;
mod loss;
mod missed;
mod past;
mod requests;
mod shares;
mod walk;

pub use cause::{Anomaly, WhyQuery, WhyReason};
pub(crate) use link::Link;
pub use link::LinkEvent;
pub(crate) use shares::{covers, transitions};

use self::past::Past;
use super::accumulated::Send;
use super::observer::logs::Presence;
use super::run::Run;
use super::status::RecordMark;
use crate::basics::sorting::SharedSort;
use crate::protocol::node::Note;

/// What is known about the state of a record.
#[derive(Default)]
pub(crate) struct Finding {
    /// The fault, which is also one of the links, and what let it affect the record.
    pub cause: Option<(Link, WhyReason)>,
    /// The chain of events, in which an effect comes before its causes.
    pub links: Vec<Link>,
}

impl Finding {
    fn new(fault: Link, reason: WhyReason, mut links: Vec<Link>) -> Finding {
        links.push(fault.clone());
        Finding { cause: Some((fault, reason)), links }
    }
}

/// Explains a record at the run's position.
pub(crate) fn explain(run: &Run, query: &WhyQuery) -> Finding {
    let past = Past::new(run);
    let Finding { cause, links: anomaly_links } = find_cause(&past, query);

    let mut links = query
        .record
        .map(|record| walk::of_record(&past, record))
        .unwrap_or_default();
    // If the cause is that the application sent the record again, it replaces the plain link of that `send` call.
    if let Some((Link { what: LinkEvent::SentByApplication, event, .. }, _)) = cause {
        let is_replaced = |link: &Link| link.event == event && matches!(link.what, LinkEvent::SendCalled { .. });
        links.retain(|link| !is_replaced(link));
    }

    // The links are sorted newest first, unless the record's request was lost. That loss and the callback have separate
    // chains of causes, which sorting would interleave. `walk` begins with the loss, so it is the first link.
    let is_lost_request = matches!(links.first(), Some(Link { what: LinkEvent::FrameLost | LinkEvent::FrameCut, .. }));
    for link in anomaly_links {
        if !links.contains(&link) {
            links.push(link);
        }
    }
    if !is_lost_request {
        links.shared_sort_by_key(|link| std::cmp::Reverse(link.event));
    }

    Finding { cause, links }
}

/// The cause of the record's state, and the links that show it. The cause of the query's anomaly takes precedence over
/// that in a share group, and both take precedence over an aborted transaction.
fn find_cause(past: &Past<'_>, query: &WhyQuery) -> Finding {
    // If a share group has delivered the record twice, that explains its duplicate, and the rules of consumer groups
    // do not apply.
    let in_share_group = shares::explain(past, query).unwrap_or_default();
    let is_share_duplicate =
        in_share_group.cause.is_some() && query.group.is_some() && query.anomaly == Some(Anomaly::Duplicate);
    let diagnosis = if is_share_duplicate { Finding::default() } else { diagnose(past, query).unwrap_or_default() };

    let mut cause = diagnosis.cause.or(in_share_group.cause);
    let mut links = diagnosis.links;
    links.extend(in_share_group.links);

    if let Some(marker) = abort_marker(past, query) {
        links.push(marker.clone());
        cause.get_or_insert((marker, WhyReason::Aborted));
    }
    Finding { cause, links }
}

/// The leader's append of the marker that aborted the record's transaction.
fn abort_marker(past: &Past<'_>, query: &WhyQuery) -> Option<Link> {
    let queried = query.partition.as_ref()?;
    let offset = query.offset?;
    let log = past.observer.logs().partitions.get(queried)?;
    let entry = log.entry_at(offset)?;
    if entry.mark != Some(RecordMark::Aborted) || entry.send != query.record {
        return None;
    }

    let producer_id = log.reference().batch_at(offset)?.producer_id();
    let mut later = log
        .reference()
        .batches
        .iter()
        .filter(|batch| batch.base_offset() > offset);
    let marker = later.find(|batch| batch.is_control_batch() && batch.producer_id() == producer_id)?;

    let appends_marker = |note: &Note| {
        let Note::Appended { partition, base_offset, leader_epoch, .. } = note else { return false };
        partition == queried && *base_offset == marker.base_offset() && *leader_epoch == marker.partition_leader_epoch()
    };
    let event = past.events().find(|event| event.notes().any(appends_marker))?;
    Some(past.link(event, LinkEvent::AbortMarker { offset: marker.base_offset() }))
}

/// Finds the cause of the query's anomaly. Without an anomaly, it tells what has become of the record.
fn diagnose(past: &Past<'_>, query: &WhyQuery) -> Option<Finding> {
    let send = query
        .record
        .and_then(|record| past.observer.history.sends.get(record));

    // A query without a client is about any of them.
    let is_queried = |client: &usize| {
        query
            .client
            .as_ref()
            .is_none_or(|name| past.client_name(*client) == name)
    };
    let mut consumers = (0..past.lab().clients().len()).filter(is_queried);

    match query.anomaly {
        Some(Anomaly::Duplicate) => {
            let appended_twice = || requests::duplicate(past, send?, query.offset?);
            let mut delivered_twice = || {
                let polled_again = consumers.find_map(|client| deliveries::repeated(past, client, query));
                polled_again.or_else(|| deliveries::fetched_again(past, query))
            };
            // A query that names a client is first about that client's copy.
            if query.client.is_some() {
                delivered_twice().or_else(appended_twice)
            } else {
                appended_twice().or_else(delivered_twice)
            }
        }
        Some(Anomaly::Reordered) => requests::reordered(past, send?, query.offset?),
        Some(Anomaly::Skipped) => consumers.find_map(|client| deliveries::skipped(past, client, query)),
        Some(Anomaly::Missed) => consumers.find_map(|client| missed::explain(past, client, query)),
        Some(Anomaly::Lost) | None => explain_absence(past, send?),
    }
}

/// Explains why a send's record is not in its log. Returns `None` if the record is there.
fn explain_absence(past: &Past<'_>, send: &Send) -> Option<Finding> {
    match past.observer.logs().presence(send.id)? {
        Presence::Lost if send.appends.is_empty() => requests::never_appended(past, send),
        Presence::Lost => loss::explain(past, send),
        // The record was not acknowledged, or is still in the network. It is not lost, so no fault is blamed.
        Presence::Absent => loss::explain(past, send).map(|finding| Finding { cause: None, ..finding }),
        Presence::Deleted => {
            let (_, deleted) = missed::deletion(past, send.partition.as_ref()?, send.appends.last()?.offset)?;
            Some(Finding { cause: None, links: vec![deleted] })
        }
        Presence::InLog(_) => None,
    }
}
