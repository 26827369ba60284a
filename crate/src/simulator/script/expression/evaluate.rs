//! Evaluates an expression against a [`Context`].
//!
//! Evaluation returns `None` for something that was not measured, such as the log before a `drain` has read it. That
//! `None` spreads to the whole expression. The exceptions are the fields of a record that can be null.

use super::{Argument, Expr, Ids, Observation, Operator, RecordField, Texts, Value, function};
use crate::protocol::node::{ConsumerRecord, Duration, FetchedBatch};
use crate::simulator::script::measures::{Measures, Sent, batch_fields, codecs};
use crate::simulator::script::question::ClusterField;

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

    /// Evaluates a function that reads the simulator. Only the context of narration can do that.
    fn observe(&self, _: Observation, _: &[Argument]) -> Option<Value> {
        None
    }

    /// The length of a list, if it is known without building the list. That saves time, because conditions are
    /// evaluated after every event.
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
    /// Whether the expression can be null. Null evaluates to `None`, but `==` and `!=` compare it like any value.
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
            Expr::Fate(state, client, n) => {
                let sent = usize::try_from(*n).ok().and_then(|n| context.nth_send(client, n));
                Some(Value::Bool(sent.is_some_and(|sent| sent.has(*state))))
            }
            Expr::Reached(label) => Some(Value::Bool(measures.reached.contains_key(label))),
            Expr::ReachedAt(label) => measures.reached.get(label).map(|at| time_value(*at)),
            Expr::DeadAt(node) => measures
                .dead_at
                .get(&node.node_id(context)?)
                .map(|at| time_value(*at)),
            Expr::ServingAt(node) => measures
                .serving_at
                .get(&node.node_id(context)?)
                .map(|at| time_value(*at)),
            Expr::FaultAt(fault) => measures.fault_at.get(fault).map(|at| time_value(*at)),
            Expr::Ended(client) => measures.ended.get(client).map(|at| time_value(*at)),
            Expr::Said(ids, pattern) => {
                let mut ids = into_list(ids.evaluate(context)?)?;
                ids.retain(|id| {
                    measures
                        .exception_of(*id)
                        .is_some_and(|error| matches_pattern(&error, pattern))
                });
                Some(Value::List(ids))
            }
            Expr::By(ids, client) => {
                let mut ids = into_list(ids.evaluate(context)?)?;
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
}

fn field_of(result: &[(ClusterField, Value)], wanted: ClusterField) -> Option<Value> {
    result
        .iter()
        .find(|(field, _)| *field == wanted)
        .map(|(_, value)| value.clone())
}

pub(super) fn whole_ms(span: Duration) -> i64 {
    i64::try_from(span.as_ms()).unwrap_or(i64::MAX)
}

fn time_value(at: Duration) -> Value {
    Value::Int(whole_ms(at))
}

fn into_list(value: Value) -> Option<Vec<i64>> {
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
            let remainder = a.checked_rem(b)?;
            // Rust's division rounds towards zero, which is up for a negative result.
            let was_rounded_up = remainder != 0 && (remainder < 0) != (b < 0);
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
pub(super) fn matches_pattern(text: &str, pattern: &str) -> bool {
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::simulator::script::Names;
    use crate::simulator::script::expression::parse_fact;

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
        use crate::simulator::script::{Acked, SendCompletion, Sent, Thrown};
        let sent = |result| Sent {
            client: "P".into(),
            topic: "t".into(),
            value: "v".into(),
            sent_at: Duration::from_ms(5),
            returned_at: Some(Duration::from_ms(6)),
            threw: false,
            outcome: Some(SendCompletion { at: Duration::from_ms(8), result }),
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
}
