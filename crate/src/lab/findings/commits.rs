//! Groups whose members fetch records, and never commit an offset.

use super::{ClientKey, Context, Finding, FindingKind};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::protocol::node::{Duration, GroupState, Instant, Note, Observation};

/// Twice the commit interval of Kafka Streams.
const FIRST_COMMIT_WITHIN: Duration = Duration::from_ms(60_000);

#[derive(Default)]
pub(super) struct Commits {
    /// The groups that have committed, or tried to.
    committing: BTreeSet<String>,
    /// The groups that have fetched a record, but have not tried to commit yet.
    uncommitted: BTreeMap<String, Uncommitted>,
}

struct Uncommitted {
    finding: Finding,
    /// The member that fetched first.
    reader: ClientKey,
    /// When to report the finding, or `None` once it is reported.
    due: Option<Instant>,
}

impl Commits {
    pub(crate) fn observe(&mut self, cx: &mut Context<'_>, note: &Note) -> Option<()> {
        match note {
            Note::Observed(Observation::Fetched { client, group: Some(group), records: 1.., .. })
                if !self.committing.contains(group) && !self.uncommitted.contains_key(group) =>
            {
                // A consumer that assigns partitions itself usually keeps its own offsets.
                cx.lab.real_client(cx.process, *client)?.member_id.as_ref()?;

                let reader = (cx.process, *client);
                let due = Some(cx.event.at + FIRST_COMMIT_WITHIN);
                let finding =
                    Finding { group: Some(group.clone()), ..cx.finding(FindingKind::NeverCommits, Some(reader), 1) };
                self.uncommitted
                    .insert(group.clone(), Uncommitted { finding, reader, due });
            }
            Note::OffsetCommitted { group, .. } | Note::Observed(Observation::CommitSent { group, .. })
                if !self.committing.contains(group) =>
            {
                self.committing.insert(group.clone());
                cx.withdraw(&self.uncommitted.remove(group)?.finding);
            }
            Note::GroupStateChanged { group, state: GroupState::Empty, .. } => {
                // No member is left that could still commit, so the finding is due at once.
                let due = self.uncommitted.get_mut(group)?.due.as_mut()?;
                *due = cx.event.at;
            }
            _ => {}
        }

        Some(())
    }

    /// Forgets that a group has fetched records, because they have turned out to be another group's.
    pub(crate) fn forget_fetches(&mut self, group: &str) {
        self.uncommitted.remove(group);
    }

    pub(crate) fn report_due(&mut self, cx: &mut Context<'_>) {
        for Uncommitted { finding, reader, due } in self.uncommitted.values_mut() {
            if cx.take_if_due(due, *reader) {
                cx.report(finding.clone());
            }
        }
    }
}
