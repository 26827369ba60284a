//! Finds mistakes of a lesson's author that only a run reveals: a step's `check` expression that is false, or a step
//! that points to an output line that does not exist. Each function returns the message for the author, if any.

use super::condition::holds;
use crate::basics::message::{Message, message};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::run::RunSnapshot;
use crate::presentation::view::scene::OUTPUT_LINES_MAX;
use crate::simulator::experiment::writer::expression_text;
use crate::simulator::script::expression::Expr;

/// Describes the first false operand of a check such as `a == 1 and b > 2`, with the values that it compares.
pub(super) fn check_problem(check: &Expr, observer: &Observer<'_>) -> Option<Message> {
    let value = |side: &Expr| {
        side.evaluate(observer)
            .map_or_else(|| message!("narration-no-value"), Message::verbatim)
    };

    let conjuncts = check.conjuncts();
    let (index, failed) = conjuncts
        .iter()
        .enumerate()
        .find(|(_, part)| !holds(part, observer))?;

    let part = if conjuncts.len() > 1 {
        message!("narration-check-part", number = index + 1)
    } else {
        Message::verbatim("`check`")
    };
    Some(match failed {
        Expr::Binary(_, left, right) => {
            message!(
                "narration-comparison-false",
                part,
                left = value(left),
                right = value(right),
                text = expression_text(failed)
            )
        }
        other => message!("narration-check-false", part, value = value(other)),
    })
}

/// Describes the first of a step's `lines`, which count from 1, that the page does not show. The page has only the last
/// [`OUTPUT_LINES_MAX`] lines, so in a longer output every line number is a problem.
pub(super) fn lines_problem(lines: &[u32], snapshot: &RunSnapshot<'_>) -> Option<Message> {
    let count = snapshot.lab.programs().output().len();
    let is_shown = |line: u32| count <= OUTPUT_LINES_MAX && (1..=count).contains(&(line as usize));
    let line = lines.iter().find(|line| !is_shown(**line))?;
    Some(message!("narration-no-line", line, count, max = OUTPUT_LINES_MAX))
}
