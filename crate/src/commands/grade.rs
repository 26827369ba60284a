//! The output of `steplog grade`, for both the native and the npm command.

use serde_json::{Value, json};

use super::output::{ExitStatus, Output, escape_controls};
use crate::checker::{CheckError, Checker, Verdict};
use crate::experiment::Variant;
use crate::experiment::reader::{ReadError, normalize, with_pasted_hint};
use crate::java::CompileError;
use crate::message::{Argument, Language, Message, message};

#[derive(Clone, Copy)]
pub(crate) struct Grade<'a> {
    pub variant: &'a Variant,
    pub json: bool,
    pub language: Language,
}

impl Grade<'_> {
    pub fn check(self, path: &str, text: &str) -> Output {
        let text = normalize(text);
        let verdict = Checker::new(self.variant, &text).and_then(|mut checker| {
            loop {
                if let Some(verdict) = checker.work(&mut || false).map_err(CheckError::Run)? {
                    return Ok(verdict);
                }
            }
        });
        match verdict {
            Ok(verdict) => Output {
                stdout: if self.json {
                    format!("{:#}\n", self.json_of(&verdict))
                } else {
                    self.text_of(&verdict, path, &text)
                },
                stderr: String::new(),
                status: if verdict.failure.is_some() { ExitStatus::Failed } else { ExitStatus::Success },
            },
            Err(CheckError::NoExercise) => self.invalid(&self.no_exercise()),
            Err(CheckError::Run(why)) => self.invalid(&why.to_message()),
            Err(CheckError::Compile(errors)) => {
                let locate = |CompileError { line, column, message, .. }| {
                    with_pasted_hint(ReadError { file: path.to_owned(), line, column, message }, &text).to_message()
                };
                self.invalid(&Message::joined(errors.into_iter().map(locate).collect(), "\n"))
            }
        }
    }

    /// The task as a comment, and the starter or the solution.
    pub fn listing(self, is_solution: bool) -> Output {
        let Variant { experiment, presentation, .. } = self.variant;
        let Some(exercise) = &presentation.exercise else { return self.invalid(&self.no_exercise()) };
        let starter = experiment.java_program(&exercise.client).and_then(|program| program.files.first());
        let (about, code) = match is_solution {
            true => (&exercise.explanation, exercise.solution.as_str()),
            false => (&exercise.task, starter.map_or("", |file| &file.text)),
        };
        if code.is_empty() {
            return self.invalid(&message!("check-no-solution", name = experiment.name));
        }
        let about = self.language.of(about);
        // Java reads a Unicode escape in a comment too.
        let comment: String = about.lines().map(|line| format!("// {}\n", line.replace("\\u", "\\ u"))).collect();
        let stdout = escape_controls(&format!("{comment}{}\n", code.trim_end().replace('\t', "    ")));
        Output { stdout, stderr: String::new(), status: ExitStatus::Success }
    }

    fn no_exercise(self) -> Message {
        message!("check-no-exercise", name = self.variant.experiment.name)
    }

    fn invalid(self, why: &Message) -> Output {
        let error =
            json!({ "exercise": self.variant.experiment.name, "passed": false, "error": why.text(self.language) });
        let stdout = if self.json { format!("{error:#}\n") } else { String::new() };
        Output { stdout, ..Output::error(ExitStatus::Invalid, &why.text(self.language)) }
    }

    fn text_of(self, verdict: &Verdict, path: &str, text: &str) -> String {
        let mut lines = vec![verdict.summary.text(self.language)];
        if let Some(failure) = &verdict.failure {
            let messages = std::iter::once(&failure.problem).chain(&failure.causes).chain(&failure.exception);
            lines.extend(messages.map(|message| message.text(self.language)));
            let code = failure.line.and_then(|line| Some((line, text.lines().nth(line as usize - 1)?)));
            lines.extend(code.map(|(line, code)| format!("{path}:{line}: {}", code.trim())));
        }
        escape_controls(&(lines.join("\n") + "\n"))
    }

    fn json_of(self, Verdict { summary, runs, failure }: &Verdict) -> Value {
        let text = |message: &Message| message.text(self.language);
        let mut counts = json!({ "total": runs.total(), "without-faults": runs.without_faults, "pairs": runs.pairs });
        runs.single.iter().for_each(|(fault, count)| counts[fault.name()] = json!(count));
        let failure = failure.as_ref().map(|failure| {
            json!({
                "problem": text(&failure.problem),
                "causes": failure.causes.iter().map(text).collect::<Vec<_>>(),
                "faults": failure.faults.iter().map(|fault| fault.name()).collect::<Vec<_>>(),
                "line": failure.line,
                "exception": failure.exception.as_ref().map(text),
                "actions": failure.actions,
            })
        });
        let name = &self.variant.experiment.name;
        json!({ "exercise": name, "passed": failure.is_none(), "summary": text(summary), "runs": counts, "failure": failure })
    }
}
