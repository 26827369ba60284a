//! A record that a consumer repeated or skipped: compares its deliveries with the commits of the consumer's group.
//!
//! - A record is *repeated* if two polls returned it. Between them is a seek, a reset of the group's offset, or a
//!   change of consumer without a commit.
//! - A record is *skipped* if its offset was committed, and its consumer stopped before it processed the record.
//!
//! A *stop* is a close or a crash of a client. A *step* is one event in the explanation, and the step that is blamed is
//! called the *fault*, even if it is only a seek or a rebalance. Events are given by their ordinals, which are their
//! numbers in the run. A `client` is an index into the experiment's clients.

use super::context::Context;
use super::{CausalEvent, CausalStep, Diagnosis, WhyQuery, WhyReason};
use crate::kafka::client::ConsumerConfig;
use crate::presentation::history::observer::consumption::Consumed;
use crate::presentation::history::state::client_of;
use crate::protocol::node::{Command, EffectKind, Input, Note, Observation, RemovalReason, Reply, TopicPartition};
use crate::protocol::record::payload::value_text;
use crate::simulator::runner::ProcessedRecord;
use crate::simulator::sim::{Event, EventKind, Fault, ProcessId};

/// An event in which a client polled or processed the record.
#[derive(Clone, Copy)]
struct Delivery<'a> {
    client: usize,
    process: ProcessId,
    event: &'a Event,
}

/// The record in question, and the consumer that has polled it.
struct PolledRecord<'b, 'a> {
    cx: &'b Context<'a>,
    client: usize,
    group: Option<String>,
    partition: &'b TopicPartition,
    offset: i64,
}

/// Explains a record that a client had twice, or that the client and another member of its group both had.
pub(super) fn repeated(cx: &Context<'_>, client: usize, query: &WhyQuery) -> Option<Diagnosis> {
    let polled_again = PolledRecord::new(cx, client, query).and_then(|record| record.polled_again());
    polled_again.or_else(|| processed_again(cx, client, query))
}

/// Explains a record that the query's real client, a program outside the simulation, fetched twice. Only its frames are
/// known, and they do not show why.
pub(super) fn fetched_again(cx: &Context<'_>, query: &WhyQuery) -> Option<Diagnosis> {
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
    Some(Diagnosis::new(latest, WhyReason::FetchedAgain, vec![previous]))
}

/// Explains a record that a client has skipped.
pub(super) fn skipped(cx: &Context<'_>, client: usize, query: &WhyQuery) -> Option<Diagnosis> {
    let record = PolledRecord::new(cx, client, query)?;
    let is_queried = |consumed: &Consumed<'_>| match consumed {
        Consumed::Skipped(skipped) => skipped.partition == *record.partition && skipped.offset == record.offset,
        Consumed::Processed(_) => false,
    };
    if !cx.observer.consumed(client)?.iter().any(is_queried) {
        return None;
    }

    // Find the client's last poll of the record, and the first commit beyond the record after that poll.
    let poll = record.polls().into_iter().rfind(|poll| poll.client == client)?;
    let polled_in = poll.event.id.ordinal;
    let mut commits = between(cx, polled_in, u64::MAX).filter_map(|event| record.commit_step(event));
    let commit = commits.find(|commit| record.is_covered_by(commit))?;

    // The commit is automatic if the program has made no call that could have caused it.
    let is_auto_commit_on = record.is_auto_commit_on(client);
    let is_automatic =
        is_auto_commit_on && !between(cx, polled_in, commit.event).any(|event| is_commit_call(cx, event, client));

    let steps = vec![cx.step(poll.event, CausalEvent::Polled), commit];
    let reason = WhyReason::CommittedEarly { is_automatic, is_auto_commit_on };
    Some(Diagnosis::new(first_close_or_crash(cx, poll, u64::MAX)?, reason, steps))
}

/// Whether, in this event, the program of the client `owner` makes a commit call or any transaction call. The call may
/// be to another client of that program, such as its transactional producer.
fn is_commit_call(cx: &Context<'_>, event: &Event, owner: usize) -> bool {
    let Some(client) = event.process().and_then(|process| client_of(cx.lab(), process)) else { return false };
    cx.lab().programs().owner_of(client) == owner
        && matches!(
            command(event),
            Some(Command::CommitSync { .. } | Command::CommitAsync { .. } | Command::Transaction(_))
        )
}

/// The events from one ordinal to another, including both.
fn between<'a>(cx: &Context<'a>, from: u64, to: u64) -> impl DoubleEndedIterator<Item = &'a Event> {
    cx.events()
        .filter(move |event| (from..=to).contains(&event.id.ordinal))
}

fn command(event: &Event) -> Option<&Command> {
    match &event.what {
        EventKind::Handled { input: Input::Command(_, command), .. } => Some(command),
        _ => None,
    }
}

/// The first close or crash of a client from a delivery to event `to`.
fn first_close_or_crash(cx: &Context<'_>, delivery: Delivery<'_>, to: u64) -> Option<CausalStep> {
    first_close_or_crash_of(cx, delivery.process, delivery.event.id.ordinal, to)
}

/// The first close or crash of a process from event `from` to event `to`.
pub(super) fn first_close_or_crash_of(cx: &Context<'_>, process: ProcessId, from: u64, to: u64) -> Option<CausalStep> {
    let stop_of_client = |event: &Event| match (&event.what, command(event)) {
        _ if event.process() != Some(process) => None,
        (EventKind::Fault(Fault::Kill(_)), _) => cx.fault_step(event),
        (_, Some(Command::Close { .. })) => Some(cx.step(event, CausalEvent::Closed)),
        _ => None,
    };
    between(cx, from, to).find_map(|event| stop_of_client(event).or_else(|| cx.program_crash_step(process, event)))
}

/// Explains a second processing of a row of the program's database, or of a record that it polled once.
fn processed_again(cx: &Context<'_>, client: usize, query: &WhyQuery) -> Option<Diagnosis> {
    // The query gives either the record's partition and offset, or only its value.
    let is_queried = |record: &&ProcessedRecord| match query.partition.as_ref().zip(query.offset) {
        Some(position) => position == (&record.partition, record.offset),
        None => record.value.as_deref().map(value_text) == query.value,
    };

    let process = *cx.lab().clients().get(client)?;
    let mut latest_first = cx.events().rev().flat_map(|event| {
        let of_all_clients = cx.run.processing(event.id.ordinal).iter();
        let records = of_all_clients
            .filter(|processing| processing.client == client)
            .flat_map(|processing| &processing.records);
        records
            .filter(is_queried)
            .map(move |_| Delivery { client, process, event })
    });

    let second = latest_first.next()?;
    let first = latest_first.next()?;
    let first_step = cx.step_in_lane_of(process, first.event, CausalEvent::Processed);
    let second_step = cx.step_in_lane_of(process, second.event, CausalEvent::Processed);
    // Without a stop between the two, the second processing itself takes the place of the fault.
    let fault = first_close_or_crash(cx, first, second.event.id.ordinal).unwrap_or_else(|| second_step.clone());
    Some(Diagnosis::new(fault, WhyReason::ProcessedTwice, vec![second_step, first_step]))
}

impl<'b, 'a> PolledRecord<'b, 'a> {
    fn new(cx: &'b Context<'a>, client: usize, query: &'b WhyQuery) -> Option<Self> {
        let group = cx.observer.config(client).remove("group.id");
        Some(PolledRecord { cx, client, group, partition: query.partition.as_ref()?, offset: query.offset? })
    }

    /// A client's current setting, given or by default.
    fn setting(&self, client: usize, key: &str) -> Option<String> {
        let default = || {
            ConsumerConfig::known_keys()
                .into_iter()
                .find(|known| known.name == key)?
                .default
        };
        self.cx.observer.config(client).remove(key).or_else(default)
    }

    fn is_auto_commit_on(&self, client: usize) -> bool {
        self.setting(client, "enable.auto.commit")
            .is_some_and(|value| value.trim().eq_ignore_ascii_case("true"))
    }

    /// The polls of the consumer and its group that returned the record, oldest first.
    fn polls(&self) -> Vec<Delivery<'a>> {
        let has_record = |effect: &EffectKind| {
            let EffectKind::Reply(_, Reply::Polled { records, .. }) = effect else { return false };
            records
                .iter()
                .any(|record| record.offset == self.offset && record.partition == *self.partition)
        };

        let polls = self
            .cx
            .events()
            .filter(|event| event.effects().iter().any(|effect| has_record(&effect.kind)));
        let polls = polls.filter_map(|event| {
            let process = event.process()?;
            Some(Delivery { client: client_of(self.cx.lab(), process)?, process, event })
        });

        let is_in_group = |client| self.group.is_some() && self.setting(client, "group.id") == self.group;
        polls
            .filter(|poll| poll.client == self.client || is_in_group(poll.client))
            .collect()
    }

    /// The step for an event, if it commits an offset of the partition for the group, outside a transaction or in one.
    fn commit_step(&self, event: &Event) -> Option<CausalStep> {
        event.notes().find_map(|note| match note {
            Note::OffsetCommitted { group, partition, offset, .. } if self.is_queried(group, partition) => Some(
                self.cx
                    .step(event, CausalEvent::Committed { committed_offset: *offset }),
            ),
            _ => None,
        })
    }

    /// Whether a committed offset is beyond the record.
    fn is_covered_by(&self, commit: &CausalStep) -> bool {
        matches!(commit.what, CausalEvent::Committed { committed_offset } if committed_offset > self.offset)
    }

    /// Whether these are the consumer's group and the record's partition.
    fn is_queried(&self, group: &str, partition: &TopicPartition) -> bool {
        self.group.as_deref() == Some(group) && partition == self.partition
    }

    /// Two successive polls that returned the record, oldest first. Usually they are the client's last poll, and the
    /// poll before that by any member of its group.
    ///
    /// If the client's last poll is the group's first, it is paired with the poll after it. That client can still be
    /// the one that repeats the record: having lost its partition, it may process the record after its successor has.
    fn repeated_polls(&self) -> Option<[Delivery<'a>; 2]> {
        let polls = self.polls();
        let last_of_client = polls.iter().rposition(|poll| poll.client == self.client)?;
        let first_of_pair = last_of_client.saturating_sub(1);
        polls[first_of_pair..].first_chunk().copied()
    }

    /// Explains why two polls returned the record: a seek, a reset of the group's offset, or a missing commit.
    fn polled_again(&self) -> Option<Diagnosis> {
        let [first, second] = self.repeated_polls()?;

        let cx = self.cx;
        let from = first.event.id.ordinal;
        let to = second.event.id.ordinal;
        let mut steps = vec![cx.step(second.event, CausalEvent::Polled), cx.step(first.event, CausalEvent::Polled)];
        let stop = first_close_or_crash(cx, first, to);

        if let Some(seek) = self.last_seek(second, from) {
            steps.push(seek.clone());
            // A close or a crash before the seek is why the application had to seek.
            let fault = stop.filter(|stop| stop.event < seek.event).unwrap_or(seek);
            return Some(Diagnosis::new(fault, WhyReason::Sought, steps));
        }
        if let Some(reset) = self.last_reset(from, to) {
            return Some(Diagnosis::new(reset, WhyReason::OffsetReset, steps));
        }

        // The first consumer has stopped, or was removed from its group, or else a rebalance moved its partition.
        let fault = stop
            .or_else(|| self.removal(first, to))
            .unwrap_or_else(|| cx.step(second.event, CausalEvent::Rebalanced));
        let last_commit = between(cx, 0, to).rev().find_map(|event| self.commit_step(event));
        let reason = self.reason_for_missing_commit(first, &fault, last_commit.as_ref())?;
        steps.extend(last_commit);
        Some(Diagnosis::new(fault, reason, steps))
    }

    /// The last seek in the partition from event `from` to a poll, by the process that made that poll, since that
    /// process last started.
    fn last_seek(&self, poll: Delivery<'_>, from: u64) -> Option<CausalStep> {
        let events =
            between(self.cx, from, poll.event.id.ordinal).filter(|event| event.process() == Some(poll.process));
        let mut since_start = events
            .rev()
            .take_while(|event| !matches!(event.what, EventKind::Booted { .. }));
        let is_seek = |event: &&Event| match command(event) {
            Some(Command::Seek { partition, .. }) => partition == self.partition,
            _ => false,
        };
        let seek = since_start.find(is_seek)?;
        Some(self.cx.step(seek, CausalEvent::Sought))
    }

    /// The last event from `from` to `to` that reset the group's committed offset. Before a reset the offset is beyond
    /// the record. After it, the offset is not, or is deleted.
    fn last_reset(&self, from: u64, to: u64) -> Option<CausalStep> {
        let mut is_beyond = false;
        let mut reset = None;
        for event in between(self.cx, from, to) {
            for note in event.notes() {
                let offset = match note {
                    Note::OffsetCommitted { group, partition, offset, producer_id: None }
                        if self.is_queried(group, partition) =>
                    {
                        *offset
                    }
                    Note::OffsetDeleted { group, partition } if self.is_queried(group, partition) => -1,
                    _ => continue,
                };

                let was_beyond = is_beyond;
                is_beyond = offset > self.offset;
                if was_beyond && !is_beyond {
                    let what = CausalEvent::OffsetReset { offset: (offset >= 0).then_some(offset) };
                    reset = Some(self.cx.step(event, what));
                }
            }
        }
        reset
    }

    /// The group and member id with which a client last joined before an event.
    fn membership(&self, client: usize, before: u64) -> Option<(&'a str, &'a str)> {
        let configured_id = self.cx.observer.config(client).remove("client.id");
        let id = configured_id.as_deref().unwrap_or(self.cx.client_name(client));

        let mut notes = between(self.cx, 0, before).rev().flat_map(Event::notes);
        notes.find_map(|note| match note {
            Note::MemberJoined { group, member_id, client_id } if client_id == id => Some((&**group, &**member_id)),
            _ => None,
        })
    }

    /// How a running client lost its membership between a poll and event `to`.
    fn removal(&self, poll: Delivery<'_>, to: u64) -> Option<CausalStep> {
        let from = poll.event.id.ordinal;
        let (_, member) = self.membership(poll.client, from)?;
        between(self.cx, from, to).find_map(|event| {
            let kind = event.notes().find_map(|note| match note {
                Note::MemberRemoved { member_id, reason, .. } if member_id == member => Some(match reason {
                    RemovalReason::SessionTimeout => CausalEvent::SessionExpired,
                    _ => CausalEvent::LeftGroup,
                }),
                _ => None,
            })?;
            Some(self.cx.step_in_lane_of(poll.process, event, kind))
        })
    }

    /// Why the group had no commit beyond the record when the fault happened. `poll` is the first that returned the
    /// record.
    ///
    /// Returns `None` if a consumer without transactions did have such a commit, because that leaves the repeat
    /// unexplained.
    fn reason_for_missing_commit(
        &self,
        poll: Delivery<'_>,
        fault: &CausalStep,
        last_commit: Option<&CausalStep>,
    ) -> Option<WhyReason> {
        if self.group.is_none() || self.was_in_other_group(poll) {
            return Some(WhyReason::NoCommittedOffset);
        }
        if self.has_transactional_producer(poll.client) {
            return Some(WhyReason::TransactionNotCommitted);
        }

        let was_committed = last_commit.is_some_and(|commit| self.is_covered_by(commit) && commit.event < fault.event);
        if was_committed {
            return None;
        }

        // A consumer leaves its group if it has not polled for `max.poll.interval.ms`.
        let idle_ms = self.us_since_last_poll(poll, fault)? / 1000;
        let interval_ms: i64 = self
            .setting(poll.client, "max.poll.interval.ms")?
            .trim()
            .parse()
            .ok()?;
        if fault.what == CausalEvent::LeftGroup && idle_ms >= interval_ms {
            return Some(WhyReason::PollIntervalExceeded { interval_ms });
        }
        Some(WhyReason::NotCommitted { is_automatic: self.is_auto_commit_on(poll.client) })
    }

    /// Whether the client of `poll` was then a member of another group than the one that the consumer has now.
    fn was_in_other_group(&self, poll: Delivery<'_>) -> bool {
        self.membership(poll.client, poll.event.id.ordinal)
            .is_some_and(|(joined_group, _)| Some(joined_group) != self.group.as_deref())
    }

    /// Whether the program of the client `owner` has a client with a `transactional.id`.
    fn has_transactional_producer(&self, owner: usize) -> bool {
        let lab = self.cx.lab();
        (0..lab.clients().len()).any(|client| {
            lab.programs().owner_of(client) == owner && self.cx.observer.config(client).contains_key("transactional.id")
        })
    }

    /// For how long the process of `poll` had not returned from any poll when the fault happened.
    fn us_since_last_poll(&self, poll: Delivery<'_>, fault: &CausalStep) -> Option<i64> {
        let is_poll = |event: &&Event| {
            let polled = |effect: &EffectKind| matches!(effect, EffectKind::Reply(_, Reply::Polled { .. }));
            event.process() == Some(poll.process) && event.effects().iter().any(|effect| polled(&effect.kind))
        };
        let last_poll = between(self.cx, poll.event.id.ordinal, fault.event).rfind(is_poll)?;
        Some(fault.at - self.cx.at(last_poll))
    }
}
