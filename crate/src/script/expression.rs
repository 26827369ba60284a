//! Typed expressions over the measures of a run: facts, conditions and narration.
//!
//! `docs/reference/scripts.md` has the grammar, and `docs/reference/narration.md` the further functions of narration.
//! Something that was not measured has no value, and neither has anything computed from it.

use serde::{Deserialize, Serialize};

use super::measures::{Measures, Sent, batch_fields, codecs};
use super::question::{Field, Question};
use crate::node::{ConsumerRecord, FetchedBatch};

mod function;
mod observation;
mod parse;
pub(crate) mod placeholder;
mod record;
mod satisfiable;
mod types;

pub(crate) use function::FUNCTIONS;
pub use function::Function;
pub use observation::{
    Argument, ClientObservation, FileObservation, GroupObservation, LogObservation, Observation, SendObservation,
    ShareObservation, TotalObservation, TransactionObservation,
};
pub use parse::is_measured;
pub(crate) use parse::{
    Scope, parse_challenge, parse_condition, parse_condition_in, parse_fact, parse_narration, parse_node, vocabulary,
};
pub use record::RecordField;
pub(crate) use record::{DELIVERY_COUNT, no_delivery_count};
pub(crate) use satisfiable::opposite;
pub use types::Type;

#[doc(hidden)]
pub use self::SendState as Fate;
#[doc(hidden)]
pub use crate::compat::script::{condition, condition_in, node, observation, parse};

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
    Kept(String, Field),
    /// A field of the latest result of a query that `wait until` repeats.
    Asked(Question, Field),
    /// The number of rows in a table.
    Rows(String),
    /// Whether a client's n-th send, from 0, has reached this state. The variant is named after the send's fate.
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

/// A measured list of send ids. A send has "landed" if `drain` has read its record from the log.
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

/// What an expression is evaluated against: the [`Measures`] for a fact, or the simulator for narration.
pub(crate) trait Context {
    fn measures(&self) -> &Measures;

    fn ids(&self, ids: Ids) -> Option<Vec<i64>> {
        Measures::ids(self.measures(), ids)
    }

    fn texts(&self, texts: Texts) -> Option<Vec<String>> {
        Measures::texts(self.measures(), texts)
    }

    fn batches(&self) -> Option<&[FetchedBatch]> {
        Some(&self.measures().drained.as_ref()?.batches)
    }

    fn observe(&self, _: Observation, _: &[Argument]) -> Option<Value> {
        None
    }

    /// The length of a list, if it is known without building the list. Conditions are evaluated after every event.
    fn known_length(&self, list: &Expr) -> Option<usize> {
        self.measures().known_length(list)
    }

    /// The current record of the program that evaluates the expression.
    fn record(&self) -> Option<&ConsumerRecord> {
        None
    }

    /// The delivery count of the current record, or 0 if no share consumer has polled it.
    fn delivery_count(&self) -> i16 {
        0
    }

    /// A client's own n-th send.
    fn nth_send(&self, client: &str, n: usize) -> Option<&Sent> {
        self.measures()
            .sends
            .iter()
            .filter(|sent| *sent.client == *client)
            .nth(n)
    }
}

impl Context for Measures {
    fn measures(&self) -> &Measures {
        self
    }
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

    /// Whether the expression can be null. If it has no value, it is then compared as null, instead of making the whole
    /// comparison have no value.
    pub(crate) fn is_nullable(&self) -> bool {
        matches!(self, Expr::Null | Expr::Record(RecordField::Key | RecordField::Value | RecordField::Header(_)))
    }

    /// Evaluates the expression. Returns `None` if a part has no value, such as the first item of an empty list.
    pub fn value(&self, measures: &Measures) -> Option<Value> {
        self.evaluate(measures)
    }

    pub(crate) fn evaluate(&self, context: &dyn Context) -> Option<Value> {
        let measures = context.measures();
        match self {
            Expr::Value(value) => Some(value.clone()),
            Expr::Ids(ids) => context.ids(*ids).map(Value::List),
            Expr::Texts(texts) => context.texts(*texts).map(Value::Texts),
            Expr::Batch(field, topic) => batch_fields(context.batches()?, *field, topic.as_deref()).map(Value::List),
            Expr::Codecs(topic) => codecs(context.batches()?, topic.as_deref()).map(Value::Texts),
            Expr::Answers(name, field) => measures.answers(name, *field).map(Value::List),
            Expr::Rows(table) => Some(Value::Int(i64::try_from(measures.tables.get(table)?.len()).ok()?)),
            Expr::Keys(table) => {
                let rows = measures.tables.get(table)?;
                Some(Value::Texts(rows.iter().map(|(key, _)| key.clone()).collect()))
            }
            Expr::Counter(name) => measures.counters.get(name).map(|n| Value::Int(*n)),
            Expr::Kept(name, field) => field_of(measures.kept.get(name)?, *field),
            Expr::Asked(question, field) => field_of(measures.asked.get(question)?, *field),
            Expr::Fate(fate, client, n) => {
                let sent = usize::try_from(*n).ok().and_then(|n| context.nth_send(client, n));
                Some(Value::Bool(sent.is_some_and(|sent| sent.has(*fate))))
            }
            Expr::Reached(label) => Some(Value::Bool(measures.reached.contains_key(label))),
            Expr::ReachedAt(label) => measures.reached.get(label).map(|at| ms(*at)),
            Expr::DeadAt(node) => measures.dead_at.get(&node.node_id(context)?).map(|at| ms(*at)),
            Expr::ServingAt(node) => measures.serving_at.get(&node.node_id(context)?).map(|at| ms(*at)),
            Expr::FaultAt(fault) => measures.fault_at.get(fault).map(|at| ms(*at)),
            Expr::Ended(client) => measures.ended.get(client).map(|at| ms(*at)),
            Expr::Said(ids, pattern) => {
                let mut ids = list(ids.evaluate(context)?)?;
                ids.retain(|id| {
                    measures
                        .exception_of(*id)
                        .is_some_and(|error| matches_pattern(&error, pattern))
                });
                Some(Value::List(ids))
            }
            Expr::By(ids, client) => {
                let mut ids = list(ids.evaluate(context)?)?;
                ids.retain(|id| measures.is_by(*id, client));
                Some(Value::List(ids))
            }
            Expr::Call(function, arguments) => function::call(*function, arguments, context),
            Expr::Observed(observation, arguments) => context.observe(*observation, arguments),
            Expr::Record(field) => field.of(context.record()?, context.delivery_count()),
            Expr::Null => None,
            Expr::Joined(parts) => {
                let values = parts.iter().filter_map(|part| part.evaluate(context));
                Some(Value::Text(values.map(|value| value.to_string()).collect()))
            }
            Expr::Binary(operator @ (Operator::Equal | Operator::NotEqual), a, b)
                if a.is_nullable() || b.is_nullable() =>
            {
                let are_equal = a.evaluate(context) == b.evaluate(context);
                Some(Value::Bool(if *operator == Operator::Equal { are_equal } else { !are_equal }))
            }
            Expr::Not(operand) => match operand.evaluate(context)? {
                Value::Bool(b) => Some(Value::Bool(!b)),
                _ => None,
            },
            Expr::Binary(operator, a, b) => binary(*operator, a.evaluate(context)?, b.evaluate(context)?),
        }
    }

    /// Whether a condition is true. It is false if it needs something that has not been measured yet.
    pub fn holds(&self, measures: &Measures) -> bool {
        self.value(measures) == Some(Value::Bool(true))
    }

    /// Evaluates the expression as the id of a node.
    pub fn number(&self, measures: &Measures) -> Option<i32> {
        self.node_id(measures)
    }

    pub(crate) fn node_id(&self, context: &dyn Context) -> Option<i32> {
        match self.evaluate(context)? {
            Value::Int(int) => i32::try_from(int).ok(),
            _ => None,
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

fn field_of(answer: &[(Field, Value)], wanted: Field) -> Option<Value> {
    answer
        .iter()
        .find(|(field, _)| *field == wanted)
        .map(|(_, value)| value.clone())
}

fn whole_ms(span: crate::node::Duration) -> i64 {
    i64::try_from(span.as_ms()).unwrap_or(i64::MAX)
}

fn ms(at: crate::node::Duration) -> Value {
    Value::Int(whole_ms(at))
}

fn list(value: Value) -> Option<Vec<i64>> {
    match value {
        Value::List(list) => Some(list),
        _ => None,
    }
}

fn binary(operator: Operator, a: Value, b: Value) -> Option<Value> {
    use Operator::*;
    Some(match (operator, a, b) {
        (Equal, a, b) => Value::Bool(a == b),
        (NotEqual, a, b) => Value::Bool(a != b),
        (And, Value::Bool(a), Value::Bool(b)) => Value::Bool(a && b),
        (Or, Value::Bool(a), Value::Bool(b)) => Value::Bool(a || b),
        (Multiply, Value::Int(a), Value::Int(b)) => Value::Int(a.checked_mul(b)?),
        (DivideDown, Value::Int(a), Value::Int(b)) => {
            let quotient = a.checked_div(b)?;
            let rest = a.checked_rem(b)?;
            // Rust's division rounds towards zero, which is up for a negative result.
            let was_rounded_up = rest != 0 && (rest < 0) != (b < 0);
            Value::Int(if was_rounded_up { quotient - 1 } else { quotient })
        }
        (Add, Value::Int(a), Value::Int(b)) => Value::Int(a.checked_add(b)?),
        (Subtract, Value::Int(a), Value::Int(b)) => Value::Int(a.checked_sub(b)?),
        (Less, Value::Int(a), Value::Int(b)) => Value::Bool(a < b),
        (LessOrEqual, Value::Int(a), Value::Int(b)) => Value::Bool(a <= b),
        (Greater, Value::Int(a), Value::Int(b)) => Value::Bool(a > b),
        (GreaterOrEqual, Value::Int(a), Value::Int(b)) => Value::Bool(a >= b),
        _ => return None,
    })
}

/// Whether `text` matches `pattern`, in which `{n}` is any number.
fn matches_pattern(text: &str, pattern: &str) -> bool {
    let mut rest = text;
    for (index, literal) in pattern.split("{n}").enumerate() {
        // A `{n}` precedes every literal part but the first. It needs at least one digit.
        if index > 0 {
            let after_digits = rest.trim_start_matches(|c: char| c.is_ascii_digit());
            if after_digits.len() == rest.len() {
                return false;
            }
            rest = after_digits;
        }
        match rest.strip_prefix(literal) {
            Some(after) => rest = after,
            None => return false,
        }
    }
    rest.is_empty()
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
    use crate::script::Names;

    #[test]
    fn a_placeholder_in_a_pattern_matches_only_a_number() {
        let pattern = "Expiring {n} record(s) for t-0:{n} ms has passed";
        assert!(matches_pattern("Expiring 14 record(s) for t-0:8003 ms has passed", pattern));
        assert!(!matches_pattern("Expiring record(s) for t-0:8003 ms has passed", pattern));
        assert!(!matches_pattern("Expiring 14 record(s) for t-0:8003 ms has passed.", pattern));
        assert!(matches_pattern("t 7", "t {n}"));
    }

    #[test]
    fn send_outcomes_can_be_counted_by_partition_and_read_as_text() {
        use crate::node::Duration;
        use crate::script::{Acked, Outcome, Sent, Thrown};
        let sent = |result| Sent {
            client: "P".into(),
            topic: "t".into(),
            value: "v".into(),
            sent_at: Duration::from_ms(5),
            returned_at: Some(Duration::from_ms(6)),
            threw: false,
            outcome: Some(Outcome { at: Duration::from_ms(8), result }),
        };
        let acked = |partition| Ok(Acked { partition, offset: 9, timestamp: 7 });
        let thrown = Thrown { class: "TimeoutException".to_string(), message: "after 5 ms".to_string() };
        let measures = Measures {
            sends: [acked(2), acked(2), acked(0), Err(thrown)]
                .into_iter()
                .map(sent)
                .collect(),
            printed: vec!["sent 0".into(), "ok".into(), "sent 1".into()],
            ..Measures::default()
        };

        let names = Names::default();
        for text in [
            "partitions(ok) == [2, 2, 0] and runs(partitions(ok)) == [2, 1]",
            "count(in_partition(ok, 2)) == 2 and in_partition(sent, 0) == [2]",
            "min(all_but_last(runs(partitions(ok)))) == 2 and max(offsets(ok)) == 9",
            "agree(partitions(ok), [2, 0, 0]) == 2 and last(sent_at(ok)) == 5",
            "waited(ok) == [3, 3, 3] and blocked(failed) == [1] and first(told_at(ok)) == 8 ms",
            "classes(failed) == [\"TimeoutException\"] and first(messages(failed)) == \"after 5 ms\"",
            "matching(printed, \"sent {n}\") == [\"sent 0\", \"sent 1\"] and at(printed, 1) == \"ok\"",
            "count(printed) == 3 and count(thrown) == 0",
        ] {
            assert_eq!(parse_fact(text, &names).unwrap().0.value(&measures), Some(Value::Bool(true)), "{text}");
        }
    }

    #[test]
    fn division_rounds_down_as_the_floor_in_a_formula_does() {
        let divide = |a, b| binary(Operator::DivideDown, Value::Int(a), Value::Int(b));
        assert_eq!(divide(17_200, 5_100), Some(Value::Int(3)));
        assert_eq!(divide(-1, 5_100), Some(Value::Int(-1)));
        assert_eq!(divide(1, 0), None);
    }

    #[test]
    fn long_lists_read_as_ranges_and_sets_of_replicas_as_kafka_writes_them() {
        assert_eq!(Value::List(vec![1, 2, 3]).to_string(), "[1, 2, 3]");
        assert_eq!(Value::List(vec![0, 1, 2, 5, 7, 8]).to_string(), "[0-2, 5, 7-8]");
        assert_eq!(Value::List(vec![0, 0, 0, 1, 1, 1]).to_string(), "[0, 0, 0, 1, 1, 1]");
        assert_eq!(Value::List(vec![]).to_string(), "[]");
        assert_eq!(Value::List(vec![72, 72, 72]).to_string(), "[72, 72, 72]");
    }
}
