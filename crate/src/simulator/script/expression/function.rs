//! The functions of expressions: their signatures and their evaluation.
//!
//! The first argument of each is a list. Some functions, such as `offsets(ok)`, take its numbers as ids of sends, and
//! look those sends up in the measures.

use serde::{Deserialize, Serialize};

use super::evaluate::{matches_pattern, whole_ms};
use super::{Context, Expr, Type, Value};
use crate::basics::ordered::BTreeSet;
use crate::basics::sorting::SharedSort;
use crate::protocol::node::Duration;
use crate::simulator::script::measures::{Acked, Measures, Sent};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Function {
    Count,
    First,
    Last,
    At,
    Min,
    Max,
    /// The items that are less than a number.
    Before,
    /// The last n items.
    Tail,
    AllButLast,
    /// The items of the first list that are not in the second.
    Minus,
    /// The items of the first list that are also in the second.
    Common,
    /// The number of positions at which two lists are equal.
    Agree,
    Sorted,
    /// The number of items that are less than the one before.
    Descents,
    Distinct,
    /// The length of each run of equal items.
    Runs,
    Offsets,
    Partitions,
    Timestamps,
    InPartition,
    /// The exception class of each failed send.
    Classes,
    Messages,
    /// How long each `send()` blocked.
    Blocked,
    /// The time from each `send()` to its callback.
    Waited,
    SentAt,
    /// When each send completed. A script calls it as `completed_at` or `told_at`.
    ToldAt,
    Matching,
    /// The texts that begin with a prefix, without that prefix.
    StartingWith,
    /// The positions at which two lists differ.
    Changed,
    Sum,
}

/// Name, function, parameter types and result type.
type Signature = (&'static str, Function, &'static [Type], Type);

/// A name may be overloaded on the type of its first argument.
#[rustfmt::skip]
pub(crate) const FUNCTIONS: [Signature; 35] = {
    use Type::*;
    [
        ("count", Function::Count, &[List], Number),
        ("count", Function::Count, &[Texts], Number),
        ("first", Function::First, &[List], Number),
        ("first", Function::First, &[Texts], Text),
        ("last", Function::Last, &[List], Number),
        ("last", Function::Last, &[Texts], Text),
        ("at", Function::At, &[List, Number], Number),
        ("at", Function::At, &[Texts, Number], Text),
        ("min", Function::Min, &[List], Number),
        ("max", Function::Max, &[List], Number),
        ("before", Function::Before, &[List, Number], List),
        ("tail", Function::Tail, &[List, Number], List),
        ("all_but_last", Function::AllButLast, &[List], List),
        ("minus", Function::Minus, &[List, List], List),
        ("common", Function::Common, &[List, List], List),
        ("agree", Function::Agree, &[List, List], Number),
        ("sorted", Function::Sorted, &[List], Truth),
        ("descents", Function::Descents, &[List], Number),
        ("distinct", Function::Distinct, &[List], List),
        ("runs", Function::Runs, &[List], List),
        ("offsets", Function::Offsets, &[List], List),
        ("partitions", Function::Partitions, &[List], List),
        ("timestamps", Function::Timestamps, &[List], List),
        ("in_partition", Function::InPartition, &[List, Number], List),
        ("classes", Function::Classes, &[List], Texts),
        ("messages", Function::Messages, &[List], Texts),
        ("blocked", Function::Blocked, &[List], List),
        ("waited", Function::Waited, &[List], List),
        ("sent_at", Function::SentAt, &[List], List),
        ("told_at", Function::ToldAt, &[List], List),
        ("completed_at", Function::ToldAt, &[List], List),
        ("matching", Function::Matching, &[Texts, Text], Texts),
        ("starting_with", Function::StartingWith, &[Texts, Text], Texts),
        ("changed", Function::Changed, &[List, List], List),
        ("sum", Function::Sum, &[List], Number),
    ]
};

/// Evaluates a call. Returns `None` if what the function needs was not measured.
pub(super) fn call(function: Function, arguments: &[Expr], context: &dyn Context) -> Option<Value> {
    if function == Function::Count
        && let Some(length) = context.known_length(arguments.first()?)
    {
        return i64::try_from(length).ok().map(Value::Int);
    }

    let argument = |n: usize| arguments.get(n).and_then(|argument| argument.evaluate(context));
    match argument(0)? {
        Value::List(list) => of_list(function, list, argument(1), context.measures()),
        Value::Texts(texts) => of_texts(function, texts, argument(1)),
        _ => None,
    }
}

/// Evaluates a function whose first argument is a list of numbers. `second` is the second argument, if it has one.
fn of_list(function: Function, list: Vec<i64>, second: Option<Value>, measures: &Measures) -> Option<Value> {
    let second_number = || match second {
        Some(Value::Int(number)) => Some(number),
        _ => None,
    };

    Some(match function {
        Function::Count => Value::Int(i64::try_from(list.len()).ok()?),
        Function::First => Value::Int(*list.first()?),
        Function::Last => Value::Int(*list.last()?),
        Function::At => Value::Int(*list.get(usize::try_from(second_number()?).ok()?)?),
        Function::Min => Value::Int(*list.iter().min()?),
        Function::Max => Value::Int(*list.iter().max()?),
        Function::Sorted => Value::Bool(list.is_sorted()),
        Function::Descents => {
            let descents = list.windows(2).filter(|pair| pair[0] > pair[1]).count();
            Value::Int(i64::try_from(descents).ok()?)
        }
        Function::Before => {
            let limit = second_number()?;
            Value::List(list.into_iter().filter(|id| *id < limit).collect())
        }
        Function::Tail => {
            let n = usize::try_from(second_number()?).unwrap_or(0);
            Value::List(list.get(list.len().saturating_sub(n)..)?.to_vec())
        }
        Function::AllButLast => Value::List(list.split_last().map_or_else(Vec::new, |(_, rest)| rest.to_vec())),
        Function::Minus | Function::Common => {
            let Some(Value::List(mut second)) = second else { return None };
            second.shared_sort();
            let keeps_common = function == Function::Common;
            let is_kept = |id: &i64| second.binary_search(id).is_ok() == keeps_common;
            Value::List(list.into_iter().filter(is_kept).collect())
        }
        Function::Agree => {
            let Some(Value::List(second)) = second else { return None };
            Value::Int(list.iter().zip(&second).filter(|(a, b)| a == b).count() as i64)
        }
        Function::Distinct => Value::List(list.into_iter().collect::<BTreeSet<i64>>().into_iter().collect()),
        Function::Runs => Value::List(list.chunk_by(|a, b| a == b).map(|run| run.len() as i64).collect()),
        Function::Changed => {
            let Some(Value::List(second)) = second else { return None };
            let indexes = (0..list.len().max(second.len())).filter(|index| list.get(*index) != second.get(*index));
            Value::List(indexes.map(|index| index as i64).collect())
        }
        Function::Sum => Value::Int(list.into_iter().try_fold(0, i64::checked_add)?),
        _ => return of_sends(function, &list, second_number(), measures),
    })
}

/// Evaluates a function whose first argument is a list of send ids. `second` is the second argument, if it is a number.
///
/// A send that lacks the wanted value adds no item. For example, `offsets` skips the sends that failed.
fn of_sends(function: Function, ids: &[i64], second: Option<i64>, measures: &Measures) -> Option<Value> {
    let sends = || {
        ids.iter()
            .filter_map(|id| measures.sends.get(usize::try_from(*id).ok()?))
    };
    let acked_field = |field: fn(&Acked) -> i64| Value::List(sends().filter_map(Sent::acked).map(field).collect());
    let exceptions = || sends().filter_map(Sent::thrown);
    let times = |time: fn(&Sent) -> Option<Duration>| Value::List(sends().filter_map(time).map(whole_ms).collect());

    Some(match function {
        Function::Offsets => acked_field(|acked| acked.offset),
        Function::Partitions => acked_field(|acked| acked.partition.into()),
        Function::Timestamps => acked_field(|acked| acked.timestamp),
        Function::InPartition => {
            let partition = second?;
            let is_in_partition = |id: &i64| {
                measures
                    .acked(*id)
                    .is_some_and(|acked| i64::from(acked.partition) == partition)
            };
            Value::List(ids.iter().copied().filter(is_in_partition).collect())
        }
        Function::Classes => Value::Texts(exceptions().map(|thrown| thrown.class.clone()).collect()),
        Function::Messages => Value::Texts(exceptions().map(|thrown| thrown.message.clone()).collect()),
        Function::Blocked => times(Sent::blocked),
        Function::Waited => times(Sent::waited),
        Function::SentAt => times(|sent| Some(sent.sent_at)),
        Function::ToldAt => times(|sent| Some(sent.outcome.as_ref()?.at)),
        _ => return None,
    })
}

/// Evaluates a function whose first argument is a list of texts.
fn of_texts(function: Function, texts: Vec<String>, second: Option<Value>) -> Option<Value> {
    Some(match (function, second) {
        (Function::Count, _) => Value::Int(i64::try_from(texts.len()).ok()?),
        (Function::First, _) => Value::Text(texts.into_iter().next()?),
        (Function::Last, _) => Value::Text(texts.into_iter().next_back()?),
        (Function::At, Some(Value::Int(n))) => Value::Text(texts.into_iter().nth(usize::try_from(n).ok()?)?),
        (Function::StartingWith, Some(Value::Text(prefix))) => {
            let rests = texts.iter().filter_map(|text| text.strip_prefix(&prefix));
            Value::Texts(rests.map(str::to_string).collect())
        }
        (Function::Matching, Some(Value::Text(pattern))) => {
            let matching = texts.into_iter().filter(|text| matches_pattern(text, &pattern));
            Value::Texts(matching.collect())
        }
        _ => return None,
    })
}
