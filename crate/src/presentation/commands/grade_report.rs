//! Formats the verdicts of `steplog grade`, as text or as JSON. A single answer gets its full verdict, with the causes
//! of a failure. Several answers get a summary with an entry for each file.

use serde_json::{Value, json};

use super::output::escape_controls;
use super::table;
use crate::basics::message::{Language, Message, message};
use crate::java::Source;
use crate::presentation::checker::{CheckFailure, Verdict};

/// The result for one student's answer among several.
pub(super) struct GradedAnswer<'a> {
    pub path: &'a str,
    /// The paths of the other files whose classes the answer uses.
    pub dependency_paths: Vec<String>,
    /// The error says why there is no verdict.
    pub verdict: Result<Verdict, Message>,
}

impl GradedAnswer<'_> {
    pub(super) fn has_passed(&self) -> bool {
        self.verdict.as_ref().is_ok_and(|verdict| verdict.failure.is_none())
    }
}

/// A file that is not graded, such as a hidden one.
pub(super) struct SkippedFile<'a> {
    pub path: &'a str,
    pub why: Message,
}

#[derive(Clone, Copy)]
pub(super) struct GradeFormatter<'a> {
    pub exercise_name: &'a str,
    pub language: Language,
}

impl GradeFormatter<'_> {
    /// The verdict's summary. After a failure, the details follow, and the line of `program` that is at fault.
    pub(super) fn verdict_text(self, verdict: &Verdict, program: &Source) -> String {
        let mut lines = vec![verdict.summary.text(self.language)];
        if let Some(failure) = &verdict.failure {
            let messages = std::iter::once(&failure.problem).chain(&failure.causes);
            lines.extend(messages.map(|message| message.text(self.language)));
            for sentence in &failure.history {
                lines.push(format!("  {}", sentence.text(self.language)));
            }
            if let Some(exception) = &failure.exception {
                lines.push(exception.text(self.language));
            }
            if let Some(line) = failure.line
                && let Some(code) = program.text.lines().nth(line as usize - 1)
            {
                lines.push(format!("{}:{line}: {}", program.name, code.trim()));
            }
        }
        escape_controls(&(lines.join("\n") + "\n"))
    }

    pub(super) fn verdict_json(self, Verdict { summary, runs, failure, .. }: &Verdict) -> Value {
        let text = |message: &Message| message.text(self.language);
        let mut run_counts =
            json!({ "total": runs.total(), "without-faults": runs.without_faults, "pairs": runs.pairs });
        for (fault, count) in &runs.single {
            run_counts[fault.name()] = json!(count);
        }

        let failure = failure.as_ref().map(|failure| {
            json!({
                "problem": text(&failure.problem),
                "causes": failure.causes.iter().map(text).collect::<Vec<_>>(),
                "history": failure.history.iter().map(text).collect::<Vec<_>>(),
                "faults": failure.faults.iter().map(|fault| fault.name()).collect::<Vec<_>>(),
                "line": failure.line,
                "exception": failure.exception.as_ref().map(text),
                "actions": failure.actions,
            })
        });

        json!({
            "exercise": self.exercise_name,
            "passed": failure.is_none(),
            "summary": text(summary),
            "runs": run_counts,
            "failure": failure,
        })
    }

    /// The JSON for an answer that has no verdict.
    pub(super) fn error_json(self, why: &Message) -> Value {
        json!({ "exercise": self.exercise_name, "passed": false, "error": why.text(self.language) })
    }

    /// A table with a row for each file, and a line with the totals.
    pub(super) fn summary_table(self, graded: &[GradedAnswer<'_>], skipped: &[SkippedFile<'_>]) -> String {
        let cell = |message: &Message| escape_controls(message.text(self.language).lines().next().unwrap_or_default());
        let headings = [message!("grade-file"), message!("grade-result"), message!("grade-reason")]
            .each_ref()
            .map(cell);
        let mut rows = table::new(&headings.each_ref().map(String::as_str));

        for GradedAnswer { path, dependency_paths, verdict } in graded {
            let (result, reason) = match verdict {
                Ok(Verdict { failure: None, .. }) => (message!("grade-passed"), String::new()),
                Ok(Verdict { failure: Some(CheckFailure { problem, causes, .. }), is_incomplete, .. }) => {
                    let reason: Vec<_> = std::iter::once(problem).chain(causes.first()).map(cell).collect();
                    let result = if *is_incomplete { message!("grade-incomplete") } else { message!("grade-failed") };
                    (result, reason.join(" "))
                }
                Err(why) => (message!("grade-invalid"), cell(why)),
            };

            rows.add_row([path_cell(path), cell(&result), reason]);
            for dependency_path in dependency_paths {
                rows.add_row([path_cell(dependency_path), String::new(), cell(&message!("grade-part", path))]);
            }
        }
        for SkippedFile { path, why } in skipped {
            rows.add_row([path_cell(path), cell(&message!("grade-skipped")), cell(why)]);
        }

        let count = graded.len();
        let passed = graded.iter().filter(|answer| answer.has_passed()).count();
        let total = match skipped.len() {
            0 => message!("grade-total", passed, count),
            skipped => message!("grade-total-skipped", passed, count, skipped),
        };
        format!("{}\n{}\n", table::text(&rows), cell(&total))
    }

    pub(super) fn summary_json(self, graded: &[GradedAnswer<'_>], skipped: &[SkippedFile<'_>]) -> String {
        let mut files = Vec::new();
        for GradedAnswer { path, dependency_paths, verdict } in graded {
            let mut file = match verdict {
                Ok(verdict) => self.verdict_json(verdict),
                Err(why) => self.error_json(why),
            };
            file["file"] = json!(path);
            file["uses"] = json!(dependency_paths);
            files.push(file);
        }

        let skipped: Vec<Value> = skipped
            .iter()
            .map(|SkippedFile { path, why }| json!({ "file": path, "reason": why.text(self.language) }))
            .collect();
        let have_all_passed = graded.iter().all(GradedAnswer::has_passed);
        let report = json!({
            "exercise": self.exercise_name,
            "passed": have_all_passed,
            "files": files,
            "skipped": skipped,
        });
        format!("{report:#}\n")
    }
}

/// A path as a table cell, which must stay on one line.
fn path_cell(path: &str) -> String {
    escape_controls(path).replace('\n', "\\n").replace('\t', "\\t")
}
