//! What went wrong for the real clients of a cluster: a fold over its events.
//!
//! Each submodule is a rule that observes the events, and reports through a [`Context`]. Where a rule's method returns
//! `Option<()>`, that only lets it return early with `?`, and the result is ignored.
//!
//! `traffic` and `record_events` report nothing. They collect data for `steplog sweep`, which runs on the wasm build.
//!
//! docs/reference/findings.md states each rule and its threshold.

mod aborted;
mod batching;
mod burst;
mod commits;
mod fetchers;
mod finding;
mod groups;
mod moved_back;
mod ranges;
mod reads;
#[cfg(target_arch = "wasm32")]
pub(crate) mod record_events;
mod rejections;
mod republished;
#[cfg(target_arch = "wasm32")]
pub(crate) mod traffic;
mod transactions;
mod writes;

use std::borrow::Cow;

pub use finding::{Finding, FindingCause, FindingKind, Severity};

use self::aborted::Aborted;
use self::batching::Batching;
use self::commits::Commits;
use self::fetchers::Fetchers;
use self::groups::Groups;
use self::moved_back::MovedBack;
use self::reads::Reads;
use self::rejections::Rejections;
use self::republished::Republished;
use self::transactions::Transactions;
use self::writes::Writes;
use crate::basics::ordered::BTreeMap;
use crate::kafka::broker::replica::Partition;
use crate::lab::gateway::real_client::ObserverLimit;
use crate::lab::simulation::Lab;
use crate::protocol::node::{Instant, Note, Observation, TopicPartition};
use crate::protocol::wire::Uuid;
use crate::simulator::sim::{Event, ProcessId};

/// The findings of a run, and the state that the rules need.
#[derive(Default)]
pub(crate) struct Findings {
    list: Vec<Finding>,
    /// The time of the last event, in microseconds since the cluster was ready, and that event's ordinal.
    us: i64,
    ordinal: u64,
    topic_ids: BTreeMap<String, Uuid>,
    writes: Writes,
    batching: Batching,
    fetchers: Fetchers,
    reads: Reads,
    groups: Groups,
    transactions: Transactions,
    rejections: Rejections,
    aborted: Aborted,
    commits: Commits,
    moved_back: MovedBack,
    republished: Republished,
    #[cfg(target_arch = "wasm32")]
    consumers: traffic::Consumers,
    #[cfg(target_arch = "wasm32")]
    sent: traffic::SentBatches,
    /// The events from which `steplog sweep` describes a fault. They are recorded only after `reset_traffic`.
    #[cfg(target_arch = "wasm32")]
    pub record_events: Option<record_events::RecordEvents>,
}

impl Findings {
    /// Adds the next event. `lab` must be in the state right after that event.
    pub(crate) fn observe(&mut self, event: &Event, lab: &Lab) {
        let Some(process) = event.process() else { return };
        event.notes().for_each(|note| self.forget_recreated_topic(note, lab));
        self.us = event.at.since(lab.begun().unwrap_or_default()).0 as i64;
        self.ordinal = event.id.ordinal;

        if let Some(limit) = lab.frame_observer(process).and_then(|frames| frames.exceeded_limit()) {
            self.mark_incomplete(match limit {
                ObserverLimit::Clients => FindingCause::TooManyClients,
                ObserverLimit::Records => FindingCause::TooManyRecords,
                ObserverLimit::BatchSize => FindingCause::BatchTooLarge,
            });
        }

        let mut notes = Vec::new();
        for note in event.notes() {
            let attributed = self
                .fetchers
                .attribute(event, lab, note, &mut self.reads, &mut self.commits);
            notes.push(attributed.map_or(Cow::Borrowed(note), Cow::Owned));
        }

        let cx = &mut Context { event, us: self.us, process, lab, fetchers: &self.fetchers, list: &mut self.list };
        // These two rules look at the event as a whole. Other rules ask `writes` about its batches, so it comes first.
        self.writes.observe(cx);
        self.batching.observe(cx);

        for note in &notes {
            // `reads` comes before `groups`, because it needs the partitions of a member that this note removes.
            self.reads.observe(cx, note, &self.groups);
            self.groups.observe(cx, note);
            self.transactions.observe(cx, note);
            self.rejections.observe(cx, note);
            self.aborted.observe(cx, note, &self.writes);
            self.commits.observe(cx, note);
            for commit in self.moved_back.observe(cx, note) {
                self.moved_back
                    .check(cx, commit, &self.reads, &self.aborted, &self.groups);
            }
            self.republished.observe(cx, note, &self.writes, &self.reads);
            #[cfg(target_arch = "wasm32")]
            self.consumers.observe(note);
            #[cfg(target_arch = "wasm32")]
            self.sent.observe(process, note);
        }

        #[cfg(target_arch = "wasm32")]
        if let Some(events) = &mut self.record_events {
            events.observe(cx, &self.writes);
        }

        // These findings depend on time that has passed, so any event can make them due.
        self.rejections.report_due(cx);
        self.commits.report_due(cx);
        self.moved_back.report_due(cx);
        self.transactions.check_blocked_readers(cx, &self.writes);
    }

    pub(crate) fn mark_incomplete(&mut self, cause: FindingCause) {
        Finding::new(FindingKind::Incomplete, self.us, self.ordinal, Some(cause)).merge_into(&mut self.list);
    }

    /// The findings, in the order of their first occurrences.
    pub(crate) fn all(&self) -> &[Finding] {
        &self.list
    }

    /// A topic that is deleted and created again has a new id, and its offsets restart.
    fn forget_recreated_topic(&mut self, note: &Note, lab: &Lab) {
        let (Note::BecameLeader { partition, .. }
        | Note::Observed(Observation::Batch { partition, .. } | Observation::Fetched { partition, .. })) = note
        else {
            return;
        };

        let Some(topic) = lab.metadata().and_then(|image| image.topic(&partition.topic)) else { return };
        if self.topic_ids.get(&topic.name) == Some(&topic.id) {
            return;
        }

        let previous_id = self.topic_ids.insert(topic.name.clone(), topic.id);
        if previous_id.is_some() {
            self.writes.forget(&topic.name);
            self.reads.forget(&topic.name);
            self.transactions.forget(&topic.name);
            self.aborted.forget(&topic.name);
            self.moved_back.forget(&topic.name);
        }
    }
}

/// A real client: the process of its `client.id`, and its number among those that share the id.
type ClientKey = (ProcessId, usize);

/// An offset that a transaction has committed, and that takes effect only if the transaction commits.
struct PendingCommit {
    producer_id: i64,
    offset: i64,
}

/// The event that a rule looks at, and where it reports.
struct Context<'a> {
    event: &'a Event,
    /// The time of the event, in microseconds since the cluster was ready.
    us: i64,
    /// The process in which the event happens.
    process: ProcessId,
    lab: &'a Lab,
    fetchers: &'a Fetchers,
    list: &'a mut Vec<Finding>,
}

impl<'a> Context<'a> {
    /// A finding at this event, for the rule to complete.
    fn finding(&self, kind: FindingKind, client: Option<ClientKey>, count: i64) -> Finding {
        let client = client.and_then(|(process, client)| self.lab.real_client(process, client));
        Finding {
            count: u32::try_from(count).unwrap_or(u32::MAX),
            client: client.map(|client| client.name.clone()),
            transactional_id: client.and_then(|client| client.transactional_id.clone()),
            ..Finding::new(kind, self.us, self.event.id.ordinal, None)
        }
    }

    /// Whether a deadline is due, which it also is as soon as the client has exited. A due deadline is cleared.
    fn take_if_due(&self, deadline: &mut Option<Instant>, (process, client): ClientKey) -> bool {
        let has_exited = || {
            self.lab
                .real_client(process, client)
                .is_some_and(|client| client.has_exited)
        };
        deadline
            .take_if(|deadline| *deadline <= self.event.at || has_exited())
            .is_some()
    }

    fn report(&mut self, finding: Finding) {
        finding.merge_into(self.list);
    }

    /// Reports a finding about what a group has fetched. If another group may have made those fetches, harm makes the
    /// findings incomplete instead, and advice is left out.
    fn report_of_fetches(&mut self, group: &str, partition: &TopicPartition, finding: Finding) {
        if !self.fetchers.is_guessed(group, partition) {
            self.report(Finding { group: Some(group.into()), partition: Some(partition.clone()), ..finding });
        } else if finding.severity == Severity::Harm && finding.count > 0 {
            let cause = Some(FindingCause::SharedClientId);
            self.report(Finding { cause, ..self.finding(FindingKind::Incomplete, None, 1) });
        }
    }

    fn withdraw(&mut self, finding: &Finding) {
        finding.withdraw_from(self.list);
    }

    /// Reports that the event concerns records that are no longer tracked.
    fn report_incomplete(&mut self) {
        let cause = Some(FindingCause::TooManyRecords);
        self.report(Finding { cause, ..self.finding(FindingKind::Incomplete, None, 1) });
    }

    /// The partition's replica in `process`, if that process is a broker that leads the partition.
    fn led_by(&self, process: ProcessId, partition: &TopicPartition) -> Option<&'a Partition> {
        self.lab
            .world()
            .machine(process)?
            .as_server()?
            .led_partition(&partition.topic, partition.partition)
    }
}
