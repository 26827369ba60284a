//! Committed offsets that move back and stay there, so that the group's next consumer would repeat records.
//!
//! A lower commit alone proves nothing. An administrator resets the offsets of a group that is not consuming, and a
//! consumer that seeks back also fetches the records again.
//!
//! So a commit that moves back over fetched records is at first only a [`Suspect`]. The suspect is cleared if the group
//! fetches those records again, and is judged anew at the group's next commit. Otherwise it is reported after
//! [`CORRECTION_WITHIN`], or as soon as its consumer exits or its group becomes empty.

use super::aborted::Aborted;
use super::groups::Groups;
use super::reads::Reads;
use super::{ClientKey, Context, Finding, FindingKind, PendingCommit};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{Duration, GroupState, Instant, Note, Observation, TopicPartition};

/// How long a running consumer has to correct the offset. It is twice the commit interval of Kafka Streams.
const CORRECTION_WITHIN: Duration = Duration::from_ms(60_000);

#[derive(Default)]
pub(super) struct MovedBack {
    /// The state of each committed offset, by partition and group id.
    offsets: BTreeMap<TopicPartition, BTreeMap<String, GroupOffset>>,
    /// Each partition and group has at most one suspect.
    suspects: Vec<Suspect>,
}

#[derive(Default)]
struct GroupOffset {
    /// The client that fetched last. It is `None` if the group has not fetched since it was last empty.
    reader: Option<ClientKey>,
    /// The last commit that did not move back. A later commit below it is a suspect. It is `None` before the first
    /// commit, and after the group has begun to fetch records below it again.
    baseline: Option<i64>,
    pending: Option<PendingCommit>,
}

/// A commit that has moved back, and that nothing has corrected yet.
struct Suspect {
    finding: Finding,
    reader: ClientKey,
    /// When to report the finding, or `None` once it is reported.
    due: Option<Instant>,
}

impl Suspect {
    fn is_about(&self, group: &str, partition: &TopicPartition) -> bool {
        self.finding.group.as_deref() == Some(group) && self.finding.partition.as_ref() == Some(partition)
    }
}

/// An offset that has become a group's committed offset.
pub(super) struct Commit {
    group: String,
    partition: TopicPartition,
    offset: i64,
}

impl MovedBack {
    /// Returns the commits that take effect with this note, which the caller passes to [`MovedBack::check`].
    pub(crate) fn observe(&mut self, cx: &mut Context<'_>, note: &Note) -> Vec<Commit> {
        match note {
            Note::Observed(Observation::Fetched { client, group, partition, fetch_offset, .. }) => {
                if let Some(group) = group {
                    self.entry(group, partition).reader = Some((cx.process, *client));
                }
                self.accept_replay(cx, group.as_deref(), partition, *fetch_offset);
            }
            Note::OffsetCommitted { group, partition, offset, producer_id } => {
                // A plain commit also overrides the earlier commit of a transaction that ends later.
                self.entry(group, partition).pending =
                    producer_id.map(|producer_id| PendingCommit { producer_id, offset: *offset });
                if producer_id.is_none() {
                    return vec![Commit { group: group.clone(), partition: partition.clone(), offset: *offset }];
                }
            }
            // The coordinator has decided a transaction's outcome: the state is PrepareCommit or PrepareAbort.
            Note::TransactionStateChanged { state, producer_id, .. } if state.starts_with("Prepare") => {
                let commits = self.take_pending(*producer_id);
                if state == "PrepareCommit" {
                    return commits;
                }
            }
            Note::GroupStateChanged { group, state: GroupState::Empty, .. } => self.stop_reading(cx, group),
            Note::OffsetDeleted { group, partition } => {
                *self.entry(group, partition) = GroupOffset::default();
                self.suspects.retain(|suspect| !suspect.is_about(group, partition));
            }
            _ => {}
        }

        Vec::new()
    }

    /// Makes a commit a suspect if it has moved back over records that the group has fetched.
    pub(crate) fn check(
        &mut self,
        cx: &mut Context<'_>,
        commit: Commit,
        reads: &Reads,
        aborted: &Aborted,
        groups: &Groups,
    ) {
        let Commit { group, partition, offset } = commit;
        clear_suspect(&mut self.suspects, cx, &group, &partition);

        let state = self.entry(&group, &partition);
        let (Some(reader), Some(baseline)) = (state.reader, state.baseline) else {
            state.baseline = Some(offset);
            return;
        };

        // A consumer's position can be beyond its last record, because markers and aborted records have offsets too.
        let mut repeated = reads.fetched_records(&group, &partition, offset..baseline);
        aborted.remove_unreadable(&partition, &mut repeated);
        let repeats_nothing = offset < 0 || repeated.count() == 0;
        // A simulated member's fetches are not observed, so it may have replayed the records on purpose.
        if repeats_nothing || groups.has_had_simulated_member(&group) {
            state.baseline = Some(offset);
            return;
        }

        let finding = Finding {
            group: Some(group),
            partition: Some(partition),
            offset: Some(offset),
            previous_offset: Some(baseline),
            ..cx.finding(FindingKind::CommitMovedBack, None, repeated.count())
        };
        self.suspects
            .push(Suspect { finding, reader, due: Some(cx.event.at + CORRECTION_WITHIN) });
    }

    pub(crate) fn report_due(&mut self, cx: &mut Context<'_>) {
        for Suspect { finding, reader, due } in &mut self.suspects {
            if cx.take_if_due(due, *reader) {
                cx.report(finding.clone());
            }
        }
    }

    pub(crate) fn forget(&mut self, topic: &str) {
        self.offsets.retain(|partition, _| partition.topic != topic);
        self.suspects.retain(|suspect| {
            let partition = suspect.finding.partition.as_ref();
            partition.is_none_or(|partition| partition.topic != topic)
        });
    }

    fn entry(&mut self, group: &str, partition: &TopicPartition) -> &mut GroupOffset {
        self.offsets
            .entry(partition.clone())
            .or_default()
            .entry(group.to_owned())
            .or_default()
    }

    /// Handles a fetch at the offset `from`. If that is below the group's committed offset, the group is replaying
    /// records on purpose, so a lower commit is no longer suspect.
    ///
    /// `fetcher` is the group that fetches. If it is unknown, the fetch counts for every group.
    fn accept_replay(&mut self, cx: &mut Context<'_>, fetcher: Option<&str>, partition: &TopicPartition, from: i64) {
        for (group, state) in self.offsets.get_mut(partition).into_iter().flatten() {
            let is_fetcher = fetcher.is_none_or(|fetcher| fetcher == group);
            let is_replay = state.baseline.is_some_and(|baseline| from < baseline);
            if is_fetcher && is_replay {
                state.baseline = None;
                clear_suspect(&mut self.suspects, cx, group, partition);
            }
        }
    }

    fn take_pending(&mut self, producer_id: i64) -> Vec<Commit> {
        let mut commits = Vec::new();
        for (partition, groups) in &mut self.offsets {
            for (group, state) in groups {
                if let Some(pending) = state.pending.take_if(|pending| pending.producer_id == producer_id) {
                    commits.push(Commit { group: group.clone(), partition: partition.clone(), offset: pending.offset });
                }
            }
        }

        commits
    }

    /// Handles a group that has become empty. No member is left to correct an offset, so its suspects are due at once.
    /// Its next commit may be an administrator's reset, so that commit is not judged.
    fn stop_reading(&mut self, cx: &Context<'_>, group: &str) {
        for state in self.offsets.values_mut().filter_map(|groups| groups.get_mut(group)) {
            state.reader = None;
        }

        for suspect in &mut self.suspects {
            if suspect.finding.group.as_deref() == Some(group) && suspect.due.is_some() {
                suspect.due = Some(cx.event.at);
            }
        }
    }
}

fn clear_suspect(suspects: &mut Vec<Suspect>, cx: &mut Context<'_>, group: &str, partition: &TopicPartition) {
    let Some(index) = suspects.iter().position(|suspect| suspect.is_about(group, partition)) else { return };

    let suspect = suspects.remove(index);
    let was_reported = suspect.due.is_none();
    if was_reported {
        cx.withdraw(&suspect.finding);
    }
}
