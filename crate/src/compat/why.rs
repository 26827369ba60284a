//! The released form of "why did this happen to my record": a chain of causes, in which each link is a kind, two
//! numbers (`a` and `b`) and a text. This file converts the current typed events (`typed`) to that form.

use serde::Serialize;

use crate::history::kinds::WhyKind;
use crate::history::run::Run;
use crate::history::story::numbers::{Numbers, UNUSED, fault_parameter, named, optional, record};
use crate::history::why::{Link, LinkEvent, WhyQuery, WhyReason, explain};
use crate::session::{Session, SessionError};
use crate::sim::Verb;
use crate::view::why as typed;

/// One link of a chain of causes, which lists an effect before its causes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WhyLink {
    pub event: u64,
    pub at: i64,
    pub lane: Option<usize>,
    pub kind: WhyKind,
    /// `a` and `b` mean what [`WhyKind`] says, or else what they do in the `MarkKind` of the same name.
    /// An unused one is −1.
    pub a: i64,
    pub b: i64,
    /// Index into the story's frames.
    pub frame: Option<usize>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Why {
    /// The cause of the record's anomaly, if it is lost, duplicated, reordered, skipped, aborted, redelivered or
    /// archived.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<WhyCause>,
    /// The chain of causes, which is empty if nothing is known yet.
    pub steps: Vec<WhyStep>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[non_exhaustive]
pub struct WhyCause {
    /// The step that is the cause: a fault, or if there is none, what the application or the cluster did.
    pub fault: WhyStep,
    pub reason: WhyReason,
}

/// One link of a chain of causes. An effect comes before its causes.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct WhyStep {
    pub event: u64,
    pub us: i64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lane: Option<usize>,
    pub kind: WhyKind,
    /// `a` and `b` mean what [`WhyKind`] says, or else what they do in the `MarkKind` of the same name.
    pub a: i64,
    pub b: i64,
    quantities: Numbers,
    /// The fault's verb, for a step about a fault.
    #[serde(skip_serializing_if = "Option::is_none")]
    verb: Option<Verb>,
    /// The exception of a failed send, or the error of a failed request.
    pub detail: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub frame: Option<usize>,
    /// `orders-0`, for an append.
    #[serde(skip_serializing_if = "Option::is_none")]
    partition: Option<String>,
    /// The name of a real client's card. Several cards can share a lane.
    #[serde(skip_serializing_if = "Option::is_none")]
    client: Option<String>,
    /// The program's name and the line, from 1, for a call of a Java program.
    #[serde(skip_serializing_if = "Option::is_none")]
    java_line: Option<(String, u32)>,
}

pub(super) fn links(run: &Run, record: usize) -> Vec<Link> {
    explain(run, &WhyQuery { record: Some(record), ..WhyQuery::default() }).links
}

impl WhyLink {
    pub(super) fn of(&Link { event, at, lane, ref what, frame }: &Link) -> WhyLink {
        let numbers = what.numbers();
        WhyLink { event, at, lane, kind: what.kind(), a: numbers.a(), b: numbers.b(), frame }
    }
}

/// Converts a step to its released form.
fn released(step: typed::WhyStep) -> WhyStep {
    let typed::WhyStep { event, us, lane, kind, what, frame, partition, client, java_line } = step;
    let verb = if let LinkEvent::Fault { fault, .. } = &what { Some(fault.verb) } else { None };
    let quantities = what.numbers();
    let a = quantities.a();
    let b = quantities.b();
    let detail = what.detail().to_owned();
    WhyStep { event, us, lane, kind, a, b, quantities, verb, detail, frame, partition, client, java_line }
}

impl Session {
    /// The causes of a record's state at the position. Empty if nothing is known yet.
    pub fn why(&self, record: usize) -> Result<Vec<WhyStep>, SessionError> {
        let run = self.run()?;
        Ok(links(run, record)
            .into_iter()
            .map(|link| released(typed::step(run, link)))
            .collect())
    }

    /// The causes of the state of one copy of a record, as in [`Session::why`], and the cause of its anomaly.
    #[doc(hidden)]
    pub fn explain(&self, query: &WhyQuery) -> Result<Why, SessionError> {
        let typed::Why { cause, steps } = typed::Why::of(self.run()?, query);
        Ok(Why {
            cause: cause.map(|cause| WhyCause { fault: released(cause.fault), reason: cause.reason }),
            steps: steps.into_iter().map(released).collect(),
        })
    }
}

impl LinkEvent {
    /// The event's `a` and `b` in the released form. Each is a pair of its name in `quantities`, if it has one, and its
    /// value.
    fn numbers(&self) -> Numbers {
        Numbers(match *self {
            Self::Fault { ref fault, .. } => [fault_parameter(fault), UNUSED],
            Self::SendCalled { record_id } => [record(record_id), UNUSED],
            Self::WaitingForMetadata { record_id } => [record(Some(record_id)), UNUSED],
            Self::Ok { record_id, offset } => [record(Some(record_id)), optional("offset", offset.unwrap_or(-1))],
            Self::Failed { record_id, text_id, .. } => [record(Some(record_id)), (None, text_id as i64)],
            Self::Timeout { records, ms } => [named("records", records), named("ms", ms)],
            Self::RequestFailed { error } => [named("errorCode", error.0), UNUSED],
            Self::Appended { offset, partition_index } => [optional("offset", offset), (None, partition_index as i64)],
            Self::AbortMarker { offset } | Self::StartOffsetReset { offset } | Self::PositionReset { offset } => {
                [optional("offset", offset), UNUSED]
            }
            Self::Deleted { log_start_offset } => [optional("offset", log_start_offset), UNUSED],
            Self::OffsetReset { offset } => [optional("offset", offset.unwrap_or(-1)), UNUSED],
            Self::Committed { committed_offset } => [named("committedOffset", committed_offset), UNUSED],
            Self::Recovered { log_end_offset, bytes } => {
                [named("logEndOffset", log_end_offset), named("bytes", bytes as i64)]
            }
            Self::Truncated { log_end_offset } | Self::WillTruncate { log_end_offset } => {
                [named("logEndOffset", log_end_offset), UNUSED]
            }
            Self::NewLeader { leader_epoch } => [named("leaderEpoch", leader_epoch), UNUSED],
            Self::IsrShrank { replicas } => [named("replicas", replicas as i64), UNUSED],
            Self::Acquired { delivery_count } => [named("deliveryCount", delivery_count), UNUSED],
            Self::Accepted { delivery_count }
            | Self::Released { delivery_count }
            | Self::Rejected { delivery_count }
            | Self::LockExpired { delivery_count }
            | Self::ShareSessionClosed { delivery_count } => [(None, delivery_count.into()), UNUSED],
            Self::Written
            | Self::FrameSent
            | Self::FrameDelivered
            | Self::FrameLost
            | Self::FrameCut
            | Self::Disconnected
            | Self::LeaderMoved
            | Self::SentByApplication
            | Self::Polled
            | Self::Processed
            | Self::Sought
            | Self::Closed
            | Self::LeftGroup
            | Self::SessionExpired
            | Self::Rebalanced
            | Self::ShareStateLoaded => [UNUSED, UNUSED],
        })
    }

    /// The exception of a failed send, or the error of a failed request.
    fn detail(&self) -> &str {
        match self {
            Self::Failed { exception, .. } => exception,
            Self::RequestFailed { error } => error.name(),
            Self::Fault { fault, .. } => fault.error.map_or("", |error| error.name()),
            _ => "",
        }
    }
}
