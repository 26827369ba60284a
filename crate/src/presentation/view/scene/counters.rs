//! The numbers beside the cluster view: a lesson's counters, the bars of its chart, and each group's lag over time.
//!
//! A lesson defines a counter or a bar by a label and an expression, which is its `is` key, as in `is = "count(lost)"`.

use super::selection::presented_clients;
use super::types::{CounterView, LagChart, ReadingValue, RunSummary};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::state::GroupView;
use crate::presentation::view::format::{format_member_labels, format_value};
use crate::simulator::experiment::{Presentation, Text};
use crate::simulator::script::expression::{Expr, Value};

/// How many samples a lag chart has, which is half a minute of them.
const LAG_POINTS_MAX: usize = 60;

impl Observer<'_> {
    /// The lesson's counters, and the record totals of its clients.
    pub(crate) fn outcome(&self, presentation: &Presentation) -> RunSummary {
        let counters = presentation.counters.iter().map(|counter| {
            let view = counter_view(self, presentation, &counter.label, &counter.is);
            let alarm = counter.alarm && matches!(view.value, Some(ReadingValue::Number(1..)));
            CounterView { alarm, ..view }
        });
        RunSummary { counters: counters.collect(), totals: self.totals(&presented_clients(self, presentation)) }
    }
}

pub(super) fn bars(observer: &Observer<'_>, presentation: &Presentation) -> Vec<CounterView> {
    let bars = presentation.bars.iter().map(|bar| CounterView {
        unit: bar.unit.to_string(),
        ..counter_view(observer, presentation, &bar.label, &bar.is)
    });
    bars.collect()
}

/// Evaluates a counter or a bar. The result has no unit and no alarm.
fn counter_view(observer: &Observer<'_>, presentation: &Presentation, label: &Text, expression: &Expr) -> CounterView {
    let value = expression.evaluate(observer);
    let labeled = value
        .as_ref()
        .and_then(|value| format_member_labels(expression, value, presentation));
    CounterView { label: label.clone(), value: value.map(counter_value), labeled, unit: String::new(), alarm: false }
}

fn counter_value(value: Value) -> ReadingValue {
    match value {
        Value::Int(number) => ReadingValue::Number(number),
        // A counter's value is not translated, so an empty list is a dash instead of a word.
        Value::List(list) if list.is_empty() => ReadingValue::Text("–".to_string()),
        Value::Texts(list) if list.is_empty() => ReadingValue::Text("–".to_string()),
        other => ReadingValue::Text(format_value(&other).en),
    }
}

pub(super) fn lag_charts(observer: &Observer<'_>) -> Vec<LagChart> {
    let chart = |group: &GroupView| {
        let mut points: Vec<_> = observer
            .snapshot
            .lag_samples(&group.id)
            .rev()
            .take(LAG_POINTS_MAX)
            .collect();
        points.reverse();
        LagChart { group: group.id.clone(), points }
    };
    observer.groups().iter().map(chart).collect()
}
