//! The syntax tree and the values of expressions, such as `count(lost) == 0`.
//!
//! An experiment file uses expressions for three things: a fact is a result that the run reports, a condition controls
//! a program or a fault, and narration puts values into a lesson's text. They read the run's [`Measures`], which are
//! what its clients observed. Narration can also read the simulator.
//!
//! Many expressions are lists of send ids. A send is one call of `send()`, and its id is its number in the run, from 0.
//!
//! `parse` builds the tree and `evaluate` computes its value. `docs/reference/scripts.md` has the grammar, and
//! `docs/reference/narration.md` the further functions of narration.
//!
//! [`Measures`]: crate::simulator::script::Measures

use serde::{Deserialize, Serialize};

use super::question::{ClusterField, Question};

mod evaluate;
mod function;
mod observation;
mod parse;
pub(crate) mod placeholder;
mod record;
mod satisfiable;
mod types;

pub(crate) use evaluate::Context;
pub(crate) use function::{FUNCTIONS, Function};
pub(crate) use observation::{
    Argument, ClientObservation, FileObservation, GroupObservation, LogObservation, Observation, SendObservation,
    ShareObservation, TotalObservation, TransactionObservation,
};
pub(crate) use parse::{Scope, is_measured, parse_challenge, parse_condition_in, vocabulary};
pub use parse::{parse_condition, parse_fact, parse_narration, parse_node};
pub(crate) use record::{DELIVERY_COUNT, RecordField, no_delivery_count};
pub(crate) use satisfiable::opposite;
pub use types::Type;

/// The value of an expression.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Value {
    /// Times are whole milliseconds since t = 0.
    Int(i64),
    Bool(bool),
    /// Ids of sends, offsets, sizes.
    List(Vec<i64>),
    Text(String),
    Texts(Vec<String>),
}

/// A type-checked expression.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Expr {
    /// A constant.
    Value(Value),
    Ids(Ids),
    Texts(Texts),
    /// A field of each batch. If a topic is named, only its batches count.
    Batch(BatchField, Option<String>),
    /// The codec of each batch. If a topic is named, only its batches count.
    Codecs(Option<String>),
    /// A field of each response that a raw client has stored under this name.
    Answers(String, AnswerField),
    Counter(String),
    /// A field of the result that a program has stored under this name.
    Kept(String, ClusterField),
    /// A field of the latest result of a query that `wait until` repeats.
    Asked(Question, ClusterField),
    /// The number of rows in a table.
    Rows(String),
    /// Whether a client's n-th send, from 0, has reached this state, as in `acked(Producer, 3)`.
    Fate(SendState, String, u64),
    /// Whether a program has executed `reach` with this label.
    Reached(String),
    /// When a program first executed `reach` with this label.
    ReachedAt(String),
    /// When this node's process first stopped.
    DeadAt(Box<Expr>),
    /// When this node first served again after it stopped.
    ServingAt(Box<Expr>),
    /// When the fault with this index in the file began.
    FaultAt(usize),
    /// When a client's program ended.
    Ended(String),
    /// The function `said`: the sends of a list that failed with an exception whose text matches a pattern.
    Said(Box<Expr>, String),
    /// The sends of a list that a client made.
    By(Box<Expr>, String),
    Call(Function, Vec<Expr>),
    Not(Box<Expr>),
    Binary(Operator, Box<Expr>, Box<Expr>),
    /// The key of each row of a table.
    Keys(String),
    /// A value that is read from the simulator. Only narration, counters and bars have these.
    Observed(Observation, Vec<Argument>),
    /// A field of the current record of `for each record`.
    Record(RecordField),
    /// The literal `null`, which a record's key, value or header can be compared with.
    Null,
    /// A string with placeholders, as its texts and the fields of the current record. A null field is empty.
    Joined(Vec<Expr>),
}

/// A measured list of send ids.
///
/// "The log" is what a program has read back with the statement `drain`, which reads a topic from start to end. A send
/// has "landed" if its record is in that log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Ids {
    Sent,
    /// The sends that were acknowledged.
    Ok,
    Failed,
    /// The sends for which `send()` itself threw.
    Thrown,
    /// The sends that were acknowledged with the offset -1, as with acks=0.
    OffsetMinusOne,
    /// The sends in the log, each once.
    Landed,
    /// The send of each record in the log, including duplicates.
    Log,
    /// The sends that were acknowledged, but are not in the log.
    Lost,
    FailedButLanded,
    /// One entry for each duplicate in the log.
    LandedTwice,
    /// The sends whose records a `poll` returned.
    Polled,
}

/// Measured lists of texts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Texts {
    Printed,
    LandedKeys,
    LandedValues,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum BatchField {
    Size,
    BaseOffset,
    LastOffset,
    Count,
    BaseSequence,
    LastSequence,
    ProducerId,
    ProducerEpoch,
    LeaderEpoch,
    Attributes,
    Magic,
    Partition,
    Digest,
}

/// A field of the response to a raw client's Produce request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum AnswerField {
    ErrorCode,
    BaseOffset,
    RecordErrors,
    Closed,
}

/// The state of a send, as its program sees it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum SendState {
    /// `send()` was called.
    Sent,
    /// The callback reported success.
    Acked,
    /// The send failed with an exception.
    Failed,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Operator {
    Multiply,
    DivideDown,
    Add,
    Subtract,
    Equal,
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
    And,
    Or,
}

impl Ids {
    pub const ALL: [(&'static str, Ids); 11] = [
        ("sent", Ids::Sent),
        ("ok", Ids::Ok),
        ("failed", Ids::Failed),
        ("thrown", Ids::Thrown),
        ("offset_minus_one", Ids::OffsetMinusOne),
        ("landed", Ids::Landed),
        ("log", Ids::Log),
        ("lost", Ids::Lost),
        ("failed_but_landed", Ids::FailedButLanded),
        ("landed_twice", Ids::LandedTwice),
        ("polled", Ids::Polled),
    ];
}

impl Texts {
    pub const ALL: [(&'static str, Texts); 3] =
        [("printed", Texts::Printed), ("landed_keys", Texts::LandedKeys), ("landed_values", Texts::LandedValues)];
}

impl BatchField {
    pub const ALL: [(&'static str, BatchField); 13] = [
        ("size", BatchField::Size),
        ("base_offset", BatchField::BaseOffset),
        ("last_offset", BatchField::LastOffset),
        ("count", BatchField::Count),
        ("base_sequence", BatchField::BaseSequence),
        ("last_sequence", BatchField::LastSequence),
        ("producer_id", BatchField::ProducerId),
        ("producer_epoch", BatchField::ProducerEpoch),
        ("leader_epoch", BatchField::LeaderEpoch),
        ("attributes", BatchField::Attributes),
        ("magic", BatchField::Magic),
        ("partition", BatchField::Partition),
        ("digest", BatchField::Digest),
    ];
}

impl SendState {
    pub const ALL: [(&'static str, SendState); 3] =
        [("sent", SendState::Sent), ("acked", SendState::Acked), ("failed", SendState::Failed)];
}

impl AnswerField {
    pub const ALL: [(&'static str, AnswerField); 4] = [
        ("error_code", AnswerField::ErrorCode),
        ("base_offset", AnswerField::BaseOffset),
        ("record_errors", AnswerField::RecordErrors),
        ("closed", AnswerField::Closed),
    ];
}

impl Expr {
    /// Whether the expression gives milliseconds.
    pub(crate) fn is_time(&self) -> bool {
        use Function::{At, Blocked, First, Last, Max, Min, SentAt, Sum, Tail, ToldAt, Waited};
        match self {
            Expr::DeadAt(_) | Expr::ServingAt(_) | Expr::FaultAt(_) | Expr::Ended(_) | Expr::ReachedAt(_) => true,
            Expr::Call(Blocked | Waited | SentAt | ToldAt, _) => true,
            Expr::Call(First | Last | At | Min | Max | Sum | Tail, arguments) => {
                arguments.first().is_some_and(Expr::is_time)
            }
            Expr::Binary(Operator::Add | Operator::Subtract, left, right) => left.is_time() || right.is_time(),
            _ => false,
        }
    }

    /// The operands of a chain of `and`, from left to right.
    pub(crate) fn conjuncts(&self) -> Vec<&Expr> {
        let Expr::Binary(Operator::And, left, right) = self else { return vec![self] };
        let mut conjuncts = left.conjuncts();
        conjuncts.push(right);
        conjuncts
    }

    /// Whether the expression uses a list of sends that only `drain` measures.
    pub(crate) fn needs_drain(&self) -> bool {
        self.uses(&[Ids::Log, Ids::Landed, Ids::LandedTwice, Ids::Lost, Ids::FailedButLanded])
    }

    /// The expression's operands and arguments.
    pub(crate) fn children(&self) -> Vec<&Expr> {
        match self {
            Expr::Said(inner, _) | Expr::By(inner, _) | Expr::Not(inner) => vec![inner],
            Expr::DeadAt(inner) | Expr::ServingAt(inner) => vec![inner],
            Expr::Call(_, parts) | Expr::Joined(parts) => parts.iter().collect(),
            Expr::Binary(_, a, b) => vec![a, b],
            Expr::Observed(_, arguments) => arguments.iter().filter_map(Argument::expression).collect(),
            _ => Vec::new(),
        }
    }

    /// Whether the expression uses one of these lists of sends.
    pub(crate) fn uses(&self, lists: &[Ids]) -> bool {
        matches!(self, Expr::Ids(ids) if lists.contains(ids)) || self.children().iter().any(|child| child.uses(lists))
    }

    /// Whether the expression calls one of these functions of narration.
    pub(crate) fn calls(&self, functions: &[Observation]) -> bool {
        matches!(self, Expr::Observed(function, _) if functions.contains(function))
            || self.children().iter().any(|child| child.calls(functions))
    }

    /// Collects the queries that evaluating this needs, in order of first use.
    pub fn questions(&self, found: &mut Vec<Question>) {
        match self {
            Expr::Asked(question, _) if !found.contains(question) => found.push(question.clone()),
            _ => self.children().iter().for_each(|child| child.questions(found)),
        }
    }
}

/// Lists up to this length are not shown as ranges: most are sets of replicas, which Kafka prints as `1, 2, 3`.
const WRITTEN_OUT_MAX: usize = 5;

impl Value {
    /// A list's items as texts. A long ascending list has ranges such as `0-141`, as in the recorded facts.
    pub(crate) fn items(&self) -> Option<Vec<String>> {
        let list = match self {
            Value::Int(_) | Value::Bool(_) | Value::Text(_) => return None,
            Value::Texts(texts) => return Some(texts.clone()),
            Value::List(list) => list,
        };

        // Ranges are used only for a strictly ascending list without negative numbers.
        let has_ranges = list.len() > WRITTEN_OUT_MAX && list.is_sorted_by(|a, b| 0 <= *a && a < b);
        if !has_ranges {
            return Some(list.iter().map(i64::to_string).collect());
        }

        let range = |consecutive: &[i64]| match consecutive {
            [first, .., last] => format!("{first}-{last}"),
            _ => consecutive[0].to_string(),
        };
        Some(list.chunk_by(|a, b| a + 1 == *b).map(range).collect())
    }
}

impl std::fmt::Display for Value {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Value::Int(int) => write!(f, "{int}"),
            Value::Bool(b) => write!(f, "{b}"),
            Value::Text(text) => f.write_str(text),
            Value::Texts(_) | Value::List(_) => write!(f, "[{}]", self.items().unwrap_or_default().join(", ")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_lists_read_as_ranges_and_sets_of_replicas_as_kafka_writes_them() {
        assert_eq!(Value::List(vec![1, 2, 3]).to_string(), "[1, 2, 3]");
        assert_eq!(Value::List(vec![0, 1, 2, 5, 7, 8]).to_string(), "[0-2, 5, 7-8]");
        assert_eq!(Value::List(vec![0, 0, 0, 1, 1, 1]).to_string(), "[0, 0, 0, 1, 1, 1]");
        assert_eq!(Value::List(vec![]).to_string(), "[]");
        assert_eq!(Value::List(vec![72, 72, 72]).to_string(), "[72, 72, 72]");
    }
}
