//! Explains a record that a consumer, or its group, received twice.
//!
//! Usually two polls have returned the record, and the cause lies between them: a seek, a reset of the group's offset,
//! or a change of consumer without a commit. Events are identified by their ordinals, which are their numbers in the
//! run, and a `client` is an index into the experiment's clients.

use super::close_or_crash::first_close_or_crash;
use super::context::{Context, command_of};
use super::polled_record::{Commit, Poll, PolledRecord};
use super::{CausalEvent, CausalStep, Diagnosis, WhyQuery, WhyReason};
use crate::protocol::node::{Command, EffectKind, Note, Observation, RemovalReason, Reply};
use crate::protocol::record::payload::value_text;
use crate::simulator::runner::ProcessedRecord;
use crate::simulator::sim::{Event, EventKind};

/// Explains a record that a client had twice, or that the client and another member of its group both had.
pub(super) fn explain(cx: &Context<'_>, client: usize, query: &WhyQuery) -> Option<Diagnosis> {
    let polled_twice = PolledRecord::new(cx, client, query).and_then(|record| explain_second_poll(&record));
    polled_twice.or_else(|| explain_second_processing(cx, client, query))
}

fn explain_second_poll(record: &PolledRecord<'_, '_>) -> Option<Diagnosis> {
    let cx = record.cx;
    let [first, second] = two_successive_polls(record)?;
    let from = first.event.id.ordinal;
    let to = second.event.id.ordinal;
    let mut steps = vec![cx.step(second.event, CausalEvent::Polled), cx.step(first.event, CausalEvent::Polled)];
    let close_or_crash = first_close_or_crash(cx, first.process, from..=to);

    if let Some(seek) = last_seek(record, from, second) {
        steps.push(seek.clone());
        // A close or a crash before the seek is why the application had to seek.
        let blamed = close_or_crash.filter(|step| step.event < seek.event).unwrap_or(seek);
        return Some(Diagnosis::blaming(blamed, WhyReason::Sought, steps));
    }
    if let Some(reset) = last_offset_reset(record, from, to) {
        return Some(Diagnosis::blaming(reset, WhyReason::OffsetReset, steps));
    }

    // The first consumer has stopped, or was removed from its group, or else a rebalance moved its partition.
    let blamed = close_or_crash
        .or_else(|| removal_from_group(cx, first, to))
        .unwrap_or_else(|| cx.step(second.event, CausalEvent::Rebalanced));
    let last_commit = cx.events_in(0..=to).rev().find_map(|event| record.commit_in(event));
    let reason = reason_for_missing_commit(record, first, &blamed, last_commit.as_ref())?;
    steps.extend(last_commit.map(|commit| commit.step));
    Some(Diagnosis::blaming(blamed, reason, steps))
}

/// Two successive polls that returned the record, oldest first. One is the client's last such poll, and the other is by
/// any member of its group.
fn two_successive_polls<'run>(record: &PolledRecord<'_, 'run>) -> Option<[Poll<'run>; 2]> {
    let polls = record.polls();
    let last_of_client = polls.iter().rposition(|poll| poll.client == record.client)?;
    if last_of_client > 0 {
        return Some([polls[last_of_client - 1], polls[last_of_client]]);
    }

    // The client was the first to get the record. It can still be the one that repeats it: having lost its partition,
    // it may process the record after its successor has.
    Some([polls[0], *polls.get(1)?])
}

/// The polling consumer's last seek in the partition, from event `from` to `poll`. A seek before the consumer's last
/// start does not count.
fn last_seek(record: &PolledRecord<'_, '_>, from: u64, poll: Poll<'_>) -> Option<CausalStep> {
    let events = record.cx.events_in(from..=poll.event.id.ordinal);
    let of_consumer = events.filter(|event| event.process() == Some(poll.process));
    let mut since_start = of_consumer
        .rev()
        .take_while(|event| !matches!(event.what, EventKind::Booted { .. }));

    let is_seek = |event: &&Event| match command_of(event) {
        Some(Command::Seek { partition, .. }) => partition == record.partition,
        _ => false,
    };
    let seek = since_start.find(is_seek)?;
    Some(record.cx.step(seek, CausalEvent::Sought))
}

/// The last event from `from` to `to` that lowered or deleted a committed offset which was past the record.
fn last_offset_reset(record: &PolledRecord<'_, '_>, from: u64, to: u64) -> Option<CausalStep> {
    let mut was_past_record = false;
    let mut reset = None;
    for event in record.cx.events_in(from..=to) {
        for note in event.notes() {
            let committed = match note {
                Note::OffsetCommitted { group, partition, offset, producer_id: None }
                    if record.is_own_group_and_partition(group, partition) =>
                {
                    // A negative offset means that there is none.
                    (*offset >= 0).then_some(*offset)
                }
                Note::OffsetDeleted { group, partition } if record.is_own_group_and_partition(group, partition) => None,
                _ => continue,
            };

            let is_past_record = committed.is_some_and(|offset| offset > record.offset);
            if was_past_record && !is_past_record {
                reset = Some(record.cx.step(event, CausalEvent::OffsetReset { offset: committed }));
            }
            was_past_record = is_past_record;
        }
    }
    reset
}

struct Membership<'run> {
    group: &'run str,
    member_id: &'run str,
}

/// The group that the polling client had last joined before `poll`.
fn membership_at<'run>(cx: &Context<'run>, poll: Poll<'_>) -> Option<Membership<'run>> {
    let configured_id = cx.client_setting(poll.client, "client.id");
    let id = configured_id.as_deref().unwrap_or(cx.client_name(poll.client));

    let mut notes = cx.events_in(0..=poll.event.id.ordinal).rev().flat_map(Event::notes);
    notes.find_map(|note| match note {
        Note::MemberJoined { group, member_id, client_id } if client_id == id => Some(Membership { group, member_id }),
        _ => None,
    })
}

/// The coordinator's removal of the polling client from its group, between `poll` and event `to`.
fn removal_from_group(cx: &Context<'_>, poll: Poll<'_>, to: u64) -> Option<CausalStep> {
    let membership = membership_at(cx, poll)?;
    cx.events_in(poll.event.id.ordinal..=to).find_map(|event| {
        let what = event.notes().find_map(|note| match note {
            Note::MemberRemoved { member_id, reason, .. } if member_id == membership.member_id => Some(match reason {
                RemovalReason::SessionTimeout => CausalEvent::SessionExpired,
                _ => CausalEvent::LeftGroup,
            }),
            _ => None,
        })?;
        Some(cx.step_in_lane_of(poll.process, event, what))
    })
}

/// Why the group had no commit past the record at the `blamed` event.
///
/// Returns `None` if a consumer without transactions did have such a commit, because that leaves the repeat
/// unexplained.
fn reason_for_missing_commit(
    record: &PolledRecord<'_, '_>,
    first_poll: Poll<'_>,
    blamed: &CausalStep,
    last_commit: Option<&Commit>,
) -> Option<WhyReason> {
    let cx = record.cx;
    let Some(group) = &record.group else { return Some(WhyReason::NoCommittedOffset) };
    let has_changed_group = membership_at(cx, first_poll).is_some_and(|membership| membership.group != group);
    if has_changed_group {
        return Some(WhyReason::NoCommittedOffset);
    }
    if has_transactional_producer(cx, first_poll.client) {
        return Some(WhyReason::TransactionNotCommitted);
    }

    let was_committed = last_commit.is_some_and(|commit| commit.is_past_record && commit.step.event < blamed.event);
    if was_committed {
        return None;
    }

    // A consumer leaves its group if it has not polled for `max.poll.interval.ms`.
    let idle_ms = us_since_last_poll(cx, first_poll, blamed)? / 1000;
    let interval = record.setting_or_default(first_poll.client, "max.poll.interval.ms")?;
    let interval_ms: i64 = interval.trim().parse().ok()?;
    if blamed.what == CausalEvent::LeftGroup && idle_ms >= interval_ms {
        return Some(WhyReason::PollIntervalExceeded { interval_ms });
    }
    Some(WhyReason::NotCommitted { is_automatic: record.is_auto_commit_on(first_poll.client) })
}

/// Whether the program of `consumer` has a client with a `transactional.id`.
fn has_transactional_producer(cx: &Context<'_>, consumer: usize) -> bool {
    let lab = cx.lab();
    (0..lab.clients().len()).any(|client| {
        lab.programs().owner_of(client) == consumer && cx.client_setting(client, "transactional.id").is_some()
    })
}

/// For how long the consumer of `poll` had not returned from any poll at the `blamed` event.
fn us_since_last_poll(cx: &Context<'_>, poll: Poll<'_>, blamed: &CausalStep) -> Option<i64> {
    let is_poll = |event: &&Event| {
        let polled = |effect: &EffectKind| matches!(effect, EffectKind::Reply(_, Reply::Polled { .. }));
        event.process() == Some(poll.process) && event.effects().iter().any(|effect| polled(&effect.kind))
    };
    let last_poll = cx.events_in(poll.event.id.ordinal..=blamed.event).rfind(is_poll)?;
    Some(blamed.at - cx.time_us(last_poll))
}

/// Explains a second processing of a record that was polled only once, or of a row of the program's database.
fn explain_second_processing(cx: &Context<'_>, client: usize, query: &WhyQuery) -> Option<Diagnosis> {
    // The query gives either the record's partition and offset, or only its value.
    let is_queried = |record: &&ProcessedRecord| match query.partition.as_ref().zip(query.offset) {
        Some(position) => position == (&record.partition, record.offset),
        None => record.value.as_deref().map(value_text) == query.value,
    };

    // An event is listed once for each time that the client has processed the record in it.
    let mut latest_first = cx.events().rev().flat_map(|event| {
        let of_client = cx
            .run
            .processing(event.id.ordinal)
            .iter()
            .filter(|processed| processed.client == client);
        let records = of_client.flat_map(|processed| &processed.records);
        records.filter(is_queried).map(move |_| event)
    });
    let process = *cx.lab().clients().get(client)?;
    let second = cx.step_in_lane_of(process, latest_first.next()?, CausalEvent::Processed);
    let first = cx.step_in_lane_of(process, latest_first.next()?, CausalEvent::Processed);

    // Without a close or a crash between the two, the second processing itself is blamed.
    let blamed = first_close_or_crash(cx, process, first.event..=second.event).unwrap_or_else(|| second.clone());
    Some(Diagnosis::blaming(blamed, WhyReason::ProcessedTwice, vec![second, first]))
}

/// Explains a record that a real client, which is a program outside the simulator, fetched twice. Only its requests
/// are known, and they do not show why.
pub(super) fn explain_for_real_client(cx: &Context<'_>, query: &WhyQuery) -> Option<Diagnosis> {
    let name = query.client.as_ref()?;
    let queried = query.partition.as_ref()?;
    let offset = query.offset?;

    let fetches_record = |event: &&Event| {
        event.notes().any(|note| {
            let Note::Observed(Observation::Fetched { client, partition, fetch_offset, next_offset, .. }) = note else {
                return false;
            };
            let fetcher = event
                .process()
                .and_then(|process| cx.lab().real_client(process, *client));
            partition == queried
                && (*fetch_offset..*next_offset).contains(&offset)
                && fetcher.is_some_and(|fetcher| fetcher.name == *name)
        })
    };
    let mut fetches = cx
        .events()
        .rev()
        .filter(fetches_record)
        .map(|event| cx.step(event, CausalEvent::Polled));
    let latest = fetches.next()?;
    let previous = fetches.next()?;
    Some(Diagnosis::blaming(latest, WhyReason::FetchedAgain, vec![previous]))
}
