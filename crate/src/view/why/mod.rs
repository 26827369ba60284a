//! Why a record is in its state: a chain of events, and for an anomaly the fault and the setting that caused it.

mod cause;
mod deliveries;
mod link;
mod loss;
mod past;
mod requests;
mod walk;

pub use cause::{Anomaly, WhyQuery, WhyReason};
pub use link::{WhyKind, WhyLink};

use self::past::Past;
use super::observer::logs::Presence;
use super::run::Run;

/// What is known about the state of a record.
#[derive(Default)]
pub(super) struct Finding {
    /// The fault, which is also one of the links, and what let it affect the record.
    pub cause: Option<(WhyLink, WhyReason)>,
    /// An effect comes before its causes.
    pub links: Vec<WhyLink>,
}

impl Finding {
    fn new(fault: WhyLink, reason: WhyReason, mut links: Vec<WhyLink>) -> Finding {
        links.push(fault.clone());
        Finding { cause: Some((fault, reason)), links }
    }
}

/// Explains a record at the run's position.
pub(super) fn explain(run: &Run, query: &WhyQuery) -> Finding {
    let past = Past::new(run);
    let Finding { cause, links: found } = diagnose(&past, query).unwrap_or_default();
    let mut links = query.record.map(|record| walk::of_record(&past, record)).unwrap_or_default();
    if let Some((WhyLink { kind: WhyKind::SentByApplication, event, .. }, _)) = cause {
        links.retain(|link| (link.kind, link.event) != (WhyKind::SendCalled, event));
    }
    // A lost request and the callback have separate causes. Any other chain goes back in time.
    let is_lost_request = matches!(links.first(), Some(WhyLink { kind: WhyKind::FrameLost | WhyKind::FrameCut, .. }));
    for link in found {
        if !links.contains(&link) {
            links.push(link);
        }
    }
    if !is_lost_request {
        links.sort_by_key(|link| std::cmp::Reverse(link.event));
    }
    Finding { cause, links }
}

fn diagnose(past: &Past<'_>, query: &WhyQuery) -> Option<Finding> {
    let send = query.record.and_then(|record| past.observer.history.sends.get(record));
    let consumers = 0..past.lab().clients().len();
    let is_named = |client: &usize| query.client.as_ref().is_none_or(|name| past.client_name(*client) == name);
    match query.anomaly {
        Some(Anomaly::Duplicate) => {
            let in_log = || requests::duplicate(past, send?, query.offset?);
            let repeated = || {
                consumers
                    .filter(is_named)
                    .find_map(|client| deliveries::repeated(past, client, query))
                    .or_else(|| deliveries::fetched_again(past, query))
            };
            if query.client.is_some() { repeated().or_else(in_log) } else { in_log().or_else(repeated) }
        }
        Some(Anomaly::Reordered) => requests::reordered(past, send?, query.offset?),
        Some(Anomaly::Skipped) => {
            consumers.filter(is_named).find_map(|client| deliveries::skipped(past, client, query))
        }
        Some(Anomaly::Lost) | None => {
            let send = send?;
            match past.observer.logs().presence(send.id)? {
                Presence::Lost if send.appends.is_empty() => requests::never_appended(past, send),
                Presence::Lost => loss::explain(past, send),
                Presence::Absent => loss::explain(past, send).map(|finding| Finding { cause: None, ..finding }),
                Presence::InLog(_) | Presence::Deleted => None,
            }
        }
    }
}
