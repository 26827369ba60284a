//! Finds conditions that no run can make true, such as `count(ok) < 0`, so that the author gets a warning.
//!
//! It compares the ranges of values that the operands can have. It therefore misses some impossible conditions, but
//! never reports a possible one.

use std::ops::RangeInclusive;

use super::{
    Argument, Expr, Function, GroupObservation, Ids, Observation, Operator, RecordField, TransactionObservation, Value,
};
use crate::basics::message::{Message, message};
use crate::basics::spelling::excerpt;
use crate::simulator::script::ClusterField;
use crate::simulator::script::program::{Program, StatementKind};

const ANY: RangeInclusive<i64> = i64::MIN..=i64::MAX;
const NOT_NEGATIVE: RangeInclusive<i64> = 0..=i64::MAX;

/// The lists that have only the measured sends: those of programs, outside `repeat forever`. Without such a send, these
/// lists stay empty.
const SCRIPTED: [Ids; 5] = [Ids::Sent, Ids::Ok, Ids::Failed, Ids::Thrown, Ids::OffsetMinusOne];

// The values that `status`, `group_state` and `transaction_state` can return.
const STATUSES: &[&str] =
    &["idle", "starting", "running", "paused", "crashed", "power-cut", "disk-lost", "shut-down", "closed"];
const GROUP_STATES: &[&str] =
    &["Empty", "PreparingRebalance", "CompletingRebalance", "Assigning", "Reconciling", "Stable", "Dead"];
const TRANSACTION_STATES: &[&str] =
    &["Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort"];

impl Expr {
    /// A warning, if this condition cannot become true in an experiment with these programs.
    pub(crate) fn never_holds(&self, programs: &[Program]) -> Option<Message> {
        // The first analysis assumes that there are sends, so it finds only flaws of the condition itself.
        if let Some(reason) = (Analysis { has_sends: true }).why_impossible(self, /* wanted */ true) {
            return Some(message!("never-true", reason));
        }

        // A condition that sends could make true is still impossible if no program sends.
        let has_sends = programs.iter().any(Program::has_measured_send);
        let needs_sends = Analysis { has_sends }
            .why_impossible(self, /* wanted */ true)
            .is_some();
        needs_sends.then(|| message!("never-true", reason = message!("never-any-sends")))
    }
}

impl Program {
    /// Whether the program may send outside `repeat forever`. Any Java program may.
    fn has_measured_send(&self) -> bool {
        if self.source().java().is_some() {
            return true;
        }

        let repeats_forever = |index| self.blocks_around(index).any(|(_, head)| head.is_endless());
        self.steps
            .iter()
            .enumerate()
            .any(|(index, step)| matches!(step.what, StatementKind::Send(_)) && !repeats_forever(index))
    }
}

#[derive(Clone, Copy)]
struct Analysis {
    /// Whether the lists of [`SCRIPTED`] can have an item.
    has_sends: bool,
}

impl Analysis {
    /// The reason why `condition` can never evaluate to `wanted`, or `None` if it may.
    fn why_impossible(self, condition: &Expr, wanted: bool) -> Option<Message> {
        match condition {
            Expr::Value(Value::Bool(constant)) => (*constant != wanted).then(|| message!("never-constant")),
            Expr::Not(operand) => self.why_impossible(operand, !wanted),
            // Without sends, a test of one send's state, such as `acked(Producer, 0)`, is always false.
            Expr::Fate(..) => (wanted && !self.has_sends).then(|| message!("never-any-sends")),
            Expr::Binary(operator @ (Operator::And | Operator::Or), a, b) => {
                let reason_a = self.why_impossible(a, wanted);
                let reason_b = self.why_impossible(b, wanted);
                // A true `and`, or a false `or`, needs both operands to be `wanted`, so one impossible operand rules it
                // out. In the other two cases, both operands must be impossible.
                let needs_both = (*operator == Operator::And) == wanted;
                if needs_both || (reason_a.is_some() && reason_b.is_some()) { reason_a.or(reason_b) } else { None }
            }
            Expr::Binary(operator, a, b) => {
                let operator = if wanted { *operator } else { opposite(*operator) };
                if operator == Operator::Equal
                    && let Some(reason) = unknown_text(a, b).or_else(|| unknown_text(b, a))
                {
                    return Some(reason);
                }
                self.out_of_range(operator, a, b)
            }
            _ => None,
        }
    }

    /// A reason, if no values in the ranges of `a` and `b` make the comparison true.
    fn out_of_range(self, operator: Operator, a: &Expr, b: &Expr) -> Option<Message> {
        let a = self.range(a);
        let b = self.range(b);
        let is_possible = match operator {
            Operator::Equal => a.start() <= b.end() && b.start() <= a.end(),
            // Two operands are always equal only if both have the same single value.
            Operator::NotEqual => a != b || a.start() != a.end(),
            Operator::Less => a.start() < b.end(),
            Operator::LessOrEqual => a.start() <= b.end(),
            Operator::Greater => a.end() > b.start(),
            // The remaining comparison is `>=`.
            _ => a.end() >= b.start(),
        };
        (!is_possible).then(|| message!("never-in-range"))
    }

    /// A range that contains every value that `number` can have.
    fn range(self, number: &Expr) -> RangeInclusive<i64> {
        match number {
            Expr::Value(Value::Int(constant)) => *constant..=*constant,
            Expr::Call(Function::Count, list) if !self.has_sends && list.iter().all(is_scripted) => 0..=0,
            Expr::Call(Function::Count, _)
            | Expr::Counter(_)
            | Expr::Rows(_)
            | Expr::Kept(_, ClusterField::Count)
            | Expr::Record(RecordField::Offset | RecordField::Partition | RecordField::DeliveryCount)
            | Expr::Observed(Observation::Total(_) | Observation::Now, _) => NOT_NEGATIVE,
            Expr::Binary(Operator::Add, a, b) => {
                let a = self.range(a);
                let b = self.range(b);
                a.start().saturating_add(*b.start())..=a.end().saturating_add(*b.end())
            }
            Expr::Binary(Operator::Subtract, a, b) => {
                let a = self.range(a);
                let b = self.range(b);
                a.start().saturating_sub(*b.end())..=a.end().saturating_sub(*b.start())
            }
            _ => ANY,
        }
    }
}

/// Whether `list` is one of [`SCRIPTED`], or is derived from one and so is empty whenever that one is.
fn is_scripted(list: &Expr) -> bool {
    match list {
        Expr::Ids(ids) => SCRIPTED.contains(ids),
        Expr::By(inner, _) | Expr::Said(inner, _) => is_scripted(inner),
        Expr::Observed(Observation::Sends(_), arguments) => arguments
            .iter()
            .any(|argument| matches!(argument, Argument::Value(inner) if is_scripted(inner))),
        _ => false,
    }
}

/// The comparison that is true exactly when this one is false.
pub(crate) fn opposite(comparison: Operator) -> Operator {
    match comparison {
        Operator::Equal => Operator::NotEqual,
        Operator::NotEqual => Operator::Equal,
        Operator::Less => Operator::GreaterOrEqual,
        Operator::LessOrEqual => Operator::Greater,
        Operator::Greater => Operator::LessOrEqual,
        // The remaining comparison is `>=`.
        _ => Operator::Less,
    }
}

/// If a state function is compared with a text that is not one of its states, as in `status(1) == "runing"`, returns
/// the reason why they are never equal.
fn unknown_text(state: &Expr, text: &Expr) -> Option<Message> {
    let (Expr::Observed(observation, _), Expr::Value(Value::Text(text))) = (state, text) else { return None };
    let (function, known) = match observation {
        Observation::Status => ("status", STATUSES),
        Observation::Group(GroupObservation::State) => ("group_state", GROUP_STATES),
        Observation::Transaction(TransactionObservation::State) => ("transaction_state", TRANSACTION_STATES),
        _ => return None,
    };
    if known.contains(&text.as_str()) {
        return None;
    }

    let message = message!("never-this-state", function, text = excerpt(text)).suggesting(text, known.iter().copied());
    Some(message.with_detail(&message!("never-known-states", values = known.join(", "))))
}
