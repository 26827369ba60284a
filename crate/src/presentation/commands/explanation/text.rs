//! What `steplog explain` prints: a lesson's narration, and the mistakes in it.

use super::Explanation;
use super::picture::draw_scene;
use crate::basics::message::{Argument, Language, Message, message};
use crate::presentation::commands::output::{ExitStatus, Output, escape_controls};
use crate::presentation::view::scene::SceneOptions;
use crate::simulator::experiment::Variant;

/// The most columns that are drawn for a partition's log, which is about as many as the page shows.
const LOG_COLUMNS_MAX: usize = 12;
/// The most records that are drawn for a list, such as a producer's buffer.
const LIST_ITEMS_MAX: usize = 10;

/// Plays each variant, which is the lesson for one choice of its knobs. `name` is the lesson's name or path on the
/// command line.
pub(crate) fn explain(name: &str, variants: &[Variant], language: Language) -> Output {
    let mut stdout = String::new();
    let mut problems = Vec::new();
    for variant in variants {
        let choices = variant
            .choices
            .iter()
            .map(|(knob, value)| format!(" --knob {knob}={value}"));
        let heading = format!("{name}{}", choices.collect::<String>());
        stdout += &format!("== {heading}: {}\n\n", language.of(&variant.experiment.title));

        let options = SceneOptions::new(LOG_COLUMNS_MAX, LIST_ITEMS_MAX);
        let variant_problems = match Explanation::play(variant, None, &options) {
            Ok(explanation) => {
                stdout += &format_steps(variant, &explanation, language);
                explanation.problems
            }
            Err(error) => vec![error.to_message()],
        };
        problems.extend(
            variant_problems
                .iter()
                .map(|problem| Message::verbatim(&heading).with_detail(problem)),
        );
    }

    let stdout = escape_controls(&stdout);
    if problems.is_empty() {
        return Output::success(stdout);
    }

    problems.insert(0, message!("explain-problems", count = problems.len()));
    let error = Message::joined(problems, "\n  ").text(language);
    Output { stdout, ..Output::error(ExitStatus::Failed, &error) }
}

/// Each step's caption, followed by a text picture of the cluster at that step.
fn format_steps(variant: &Variant, explanation: &Explanation, language: Language) -> String {
    let draw = |scene| draw_scene(scene, variant.presentation.cells, language);
    let count = variant.presentation.steps.len();
    let mut text = String::new();
    for (number, (step, scene)) in (1..).zip(&explanation.steps) {
        let seconds = step.us / 1_000_000;
        let ms = step.us / 1000 % 1000;
        text += &format!("Step {number} of {count}, at {seconds}.{ms:03} s (event {})\n", step.event);
        text += &format!("  {}\n", language.of(&step.text));

        if let Some(frame) = &step.frame {
            text += &format!("  {}\n", frame.summary);
            for (name, value) in &frame.fields {
                text += &format!("    {name} = {value}\n");
            }
        }

        if let Some(question) = &step.question {
            let choices: Vec<&str> = question.choices.iter().map(|choice| language.of(choice)).collect();
            let answer = explanation
                .answer
                .and_then(|answer| choices.get(answer))
                .unwrap_or(&"?");
            text += &format!("  {} [{}] Answer: {answer}\n", language.of(&question.text), choices.join(" | "));
        }

        text += &format!("\n{}\n", draw(scene));
    }

    // No step shows the end if the lesson has no steps, or if the run did not reach them all.
    if count == 0 || explanation.steps.len() < count {
        text += &format!("At the end of the run\n\n{}\n", draw(&explanation.end));
    }
    text
}
