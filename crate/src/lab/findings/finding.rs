//! A finding, and how its repeats are merged.

use serde::{Deserialize, Serialize};

use crate::protocol::node::TopicPartition;

/// The limit is per kind, so that a frequent kind cannot hide a rare one.
const FINDINGS_PER_KIND_MAX: usize = 50;

/// Something that went wrong for a real client. Time and offset are those of its first occurrence.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Finding {
    pub kind: FindingKind,
    /// Microseconds since the cluster was ready.
    pub us: i64,
    /// The ordinal of the event.
    pub event: u64,
    /// The total over all occurrences. Each kind says what it counts.
    pub count: u32,
    /// The client's name, which starts with its `client.id`.
    pub client: Option<String>,
    pub transactional_id: Option<String>,
    pub group: Option<String>,
    pub partition: Option<TopicPartition>,
    pub offset: Option<i64>,
    pub cause: Option<FindingCause>,
    pub severity: Severity,
    /// The name of the broker's error.
    pub error: Option<String>,
    /// The committed offset before it moved back to `offset`.
    pub(crate) previous_offset: Option<i64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Severity {
    /// Records are lost, repeated or held up, or a running client was excluded.
    Harm,
    /// A correct application can cause it, as with a restart or a replay.
    Advice,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum FindingKind {
    /// Records that a new leader does not have, although they were acknowledged, or appended with `acks=0`.
    Lost,
    /// Records that a retry wrote again.
    Duplicate,
    /// Records that a retry wrote after later ones.
    Reordered,
    /// Offsets that a group committed without fetching them.
    Skipped,
    /// Records that a group fetched again.
    FetchedAgain,
    /// Members that the coordinator removed for a timeout.
    MemberTimedOut,
    /// Rebalances that the growth or shrinking of a group does not explain.
    RepeatedRebalances,
    /// Transactions that blocked a `read_committed` consumer.
    OpenTransaction,
    /// Responses that rejected a producer's epoch.
    ProducerFenced,
    /// Produce requests in quick succession with one record each.
    OneRecordPerRequest,
    /// Findings may be missing. The cause says why, and the count is 1.
    Incomplete,
    /// Records that a broker rejected, and that were not sent again.
    Rejected,
    /// Records of aborted transactions that a group fetched with `read_uncommitted`.
    AbortedFetched,
    /// A group has fetched records, and has never tried to commit an offset. The count is 1.
    NeverCommits,
    /// Records that are fetched and sent again without end.
    Republished,
    /// Records that a group had committed, before its committed offset moved back and stayed there.
    CommitMovedBack,
}

/// Distinguishes findings of one kind that need different fixes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum FindingCause {
    /// The records were sent with `acks=1`, so only the leader had to have them.
    AcksOne,
    /// An idempotent producer sent the records again with another partition, producer id or sequence number.
    NewSequence,
    SessionTimeout,
    RebalanceTimeout,
    CommitFailed,
    /// The member left after `max.poll.interval.ms`, and said so.
    PollTimeout,
    RecordingStopped,
    TooManyFindings,
    TooManyClients,
    /// A retry or an election concerns records that are no longer tracked.
    TooManyRecords,
    BatchTooLarge,
    /// The records were sent again with other headers.
    OtherHeaders,
    /// The producer did not wait for a response.
    AcksZero,
    /// One of several groups with the same `client.id` has caused harm, and the frames do not show which.
    SharedClientId,
}

impl Finding {
    /// One occurrence, without a subject.
    pub(super) fn new(kind: FindingKind, us: i64, event: u64, cause: Option<FindingCause>) -> Finding {
        use FindingKind::{FetchedAgain, Incomplete, OneRecordPerRequest, RepeatedRebalances};
        let is_advice = matches!(kind, FetchedAgain | RepeatedRebalances | OneRecordPerRequest | Incomplete);
        Finding {
            kind,
            severity: if is_advice { Severity::Advice } else { Severity::Harm },
            error: None,
            us,
            event,
            count: 1,
            client: None,
            transactional_id: None,
            group: None,
            partition: None,
            offset: None,
            previous_offset: None,
            cause,
        }
    }

    /// Whether both findings report the same problem of the same client, group and partition, and so are merged.
    fn has_subject_of(&self, other: &Finding) -> bool {
        (self.kind, self.cause, self.severity) == (other.kind, other.cause, other.severity)
            && (&self.client, &self.group, &self.partition) == (&other.client, &other.group, &other.partition)
            && self.error == other.error
    }

    /// Undoes [`Finding::merge_into`], because a later event has disproved it.
    pub(super) fn withdraw_from(&self, list: &mut Vec<Finding>) {
        for known in list.iter_mut().filter(|known| known.has_subject_of(self)) {
            known.count = known.count.saturating_sub(self.count);
        }
        list.retain(|known| known.count > 0);
    }

    /// Adds its count to the finding with the same subject, or appends it. A count of 0 is no finding.
    pub(super) fn merge_into(self, list: &mut Vec<Finding>) {
        if self.count == 0 {
            return;
        }

        if let Some(known) = list.iter_mut().find(|known| known.has_subject_of(&self)) {
            // The count of `Incomplete` is always 1.
            if self.kind != FindingKind::Incomplete {
                known.count = known.count.saturating_add(self.count);
            }
            return;
        }

        let of_kind = list.iter().filter(|known| known.kind == self.kind).count();
        if of_kind < FINDINGS_PER_KIND_MAX {
            list.push(self);
        } else {
            Finding::new(FindingKind::Incomplete, self.us, self.event, Some(FindingCause::TooManyFindings))
                .merge_into(list);
        }
    }
}
