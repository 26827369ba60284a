//! `Session::checks` as it was released: each violation is a kind and two numbers, and each failure is English text.

use serde::Serialize;

use crate::experiment::RunVerdict;
use crate::history::story::numbers::{Numbers, UNUSED, named, optional};
use crate::session::{self as typed, FactView, Session, SessionError, ViolationEvent};

#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Checks {
    /// `None` until the run has ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub verdict: Option<RunVerdict>,
    pub facts: Vec<FactView>,
    /// The violations in the events computed so far.
    pub violations: Vec<Violation>,
    /// The programs that could not continue, or did not finish in time, in the events computed so far.
    pub failures: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Violation {
    pub event: u64,
    pub us: i64,
    pub kind: ViolationKind,
    pub partition: String,
    /// [`ViolationKind`] gives the meaning of `a`, `b` and `node`. An unused one is −1.
    pub a: i64,
    pub b: i64,
    quantities: Numbers,
    pub node: i32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum ViolationKind {
    /// a: the first offset, b: the number of records, node: the leader that lacks them.
    AcknowledgedLost,
    /// a: an offset below the high watermark, node: the replica that differs.
    LogsDiffer,
    /// a: the leader epoch, node: the second leader.
    TwoLeaders,
}

/// Converts a violation to its released form.
fn released(typed::Violation { event, us, partition, what, node }: typed::Violation) -> Violation {
    let (kind, numbers) = match what {
        ViolationEvent::AcknowledgedLost { offset, records } => {
            (ViolationKind::AcknowledgedLost, [optional("offset", offset), named("records", records)])
        }
        ViolationEvent::LogsDiffer { offset } => (ViolationKind::LogsDiffer, [optional("offset", offset), UNUSED]),
        ViolationEvent::TwoLeaders { leader_epoch } => {
            (ViolationKind::TwoLeaders, [named("leaderEpoch", leader_epoch), UNUSED])
        }
    };
    let quantities = Numbers(numbers);
    Violation { event, us, kind, partition, a: quantities.a(), b: quantities.b(), quantities, node }
}

impl Session {
    pub fn checks(&self) -> Result<Checks, SessionError> {
        let typed::Checks { verdict, facts, violations, failures } = self.check_results()?;
        Ok(Checks {
            verdict,
            facts,
            violations: violations.into_iter().map(released).collect(),
            failures: failures.iter().map(ToString::to_string).collect(),
        })
    }
}
