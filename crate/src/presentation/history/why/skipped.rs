//! Explains a record that a consumer skipped: it polled the record, committed an offset past it, and then closed or
//! crashed before it had processed the record. The close or crash is blamed, and the early commit is the reason.

use super::close_or_crash::first_close_or_crash;
use super::context::{Context, command_of};
use super::polled_record::PolledRecord;
use super::{CausalEvent, Diagnosis, WhyQuery, WhyReason};
use crate::presentation::history::observer::consumption::Consumed;
use crate::presentation::history::state::client_of;
use crate::protocol::node::Command;
use crate::simulator::sim::Event;

/// Returns `None` unless `client`, an index into the experiment's clients, has skipped the queried record.
pub(super) fn explain(cx: &Context<'_>, client: usize, query: &WhyQuery) -> Option<Diagnosis> {
    let record = PolledRecord::new(cx, client, query)?;
    let is_skip_of_record = |consumed: &Consumed<'_>| match consumed {
        Consumed::Skipped(skipped) => skipped.partition == *record.partition && skipped.offset == record.offset,
        Consumed::Processed(_) => false,
    };
    if !cx.observer.consumed(client)?.iter().any(is_skip_of_record) {
        return None;
    }

    let last_poll = record.polls().into_iter().rfind(|poll| poll.client == client)?;
    let polled_in = last_poll.event.id.ordinal;
    let since_poll = polled_in..=u64::MAX;
    let mut commits = cx
        .events_in(since_poll.clone())
        .filter_map(|event| record.commit_in(event));
    let commit = commits.find(|commit| commit.is_past_record)?.step;
    let blamed = first_close_or_crash(cx, last_poll.process, since_poll)?;

    // The commit is automatic if the program has made no call that could have caused it.
    let is_auto_commit_on = record.is_auto_commit_on(client);
    let mut until_commit = cx.events_in(polled_in..=commit.event);
    let is_automatic = is_auto_commit_on && !until_commit.any(|event| is_commit_call(cx, event, client));

    let steps = vec![cx.step(last_poll.event, CausalEvent::Polled), commit];
    Some(Diagnosis::blaming(blamed, WhyReason::CommittedEarly { is_automatic, is_auto_commit_on }, steps))
}

/// Whether, in this event, the program of `consumer` makes a commit call or any transaction call. The call may be to
/// another client of that program, such as its transactional producer.
fn is_commit_call(cx: &Context<'_>, event: &Event, consumer: usize) -> bool {
    let Some(called) = event.process().and_then(|process| client_of(cx.lab(), process)) else { return false };
    cx.lab().programs().owner_of(called) == consumer
        && matches!(
            command_of(event),
            Some(Command::CommitSync { .. } | Command::CommitAsync { .. } | Command::Transaction(_))
        )
}
