//! Implements `steplog grade`, which checks students' Java answers to an exercise and prints the verdicts. The native
//! and the npm command both use it.
//!
//! An *answer* is one student's program, with the other files whose classes it uses (see `submissions`).
//!
//! The checker runs an answer on each of the exercise's *data sets*, and supplies names such as `handle` and `db`. A
//! student may have worked on a copy that was exported for a JVM. That copy declares those names itself, with
//! *stand-ins*. The unchanged stand-ins are removed before the check, so that the checker's own declarations apply.

use serde_json::{Value, json};

use super::output::{ExitStatus, Output, escape_controls};
use super::submissions::{Answer, SubmittedFile, answers};
use super::table;
use crate::basics::message::{Argument, Language, Message, message};
use crate::basics::sh::file_name;
use crate::java::{CompileError, ItemKind, Outline, Source};
use crate::presentation::checker::{CheckError, CheckFailure, Checker, Verdict, describe_coverage};
use crate::simulator::experiment::exercise::DataSet;
use crate::simulator::experiment::reader::{FileError, with_pasted_hint};
use crate::simulator::experiment::{Lesson, Variant};

fn output(stdout: String, has_passed: bool) -> Output {
    Output { stdout, stderr: String::new(), status: if has_passed { ExitStatus::Success } else { ExitStatus::Failed } }
}

/// A note for an answer that declares `handle` or `db` itself. `text` is the answer without its unchanged stand-ins, so
/// a remaining declaration is the student's own.
fn edited_stand_in(text: &str) -> Option<Message> {
    let edited = Outline::of_text(text).items.into_iter().find(|item| {
        matches!(
            (item.name, item.kind),
            ("handle", ItemKind::Method) | ("db", ItemKind::Variable { has_value: true, .. })
        )
    })?;
    Some(message!("grade-own-effect", line = edited.at.line, name = edited.name))
}

/// A path as a table cell, which must stay on one line.
fn path_cell(path: &str) -> String {
    escape_controls(path).replace('\n', "\\n").replace('\t', "\\t")
}

/// The text as `//` lines. Java takes `\u` for the start of a Unicode escape even in a comment, so those two characters
/// are separated.
fn as_java_comment(text: &str) -> String {
    text.lines()
        .map(|line| format!("// {}\n", line.replace("\\u", "\\ u")))
        .collect()
}

#[derive(Clone, Copy)]
pub(crate) struct GradeCommand<'a> {
    pub lesson: &'a Lesson,
    pub variant: &'a Variant,
    pub json: bool,
    pub language: Language,
}

/// The result for one answer among several.
struct Graded<'a> {
    path: &'a str,
    /// The paths of the other files whose classes the answer uses.
    used_paths: Vec<String>,
    /// The error says why there is no verdict.
    verdict: Result<Verdict, Message>,
}

impl Graded<'_> {
    fn has_passed(&self) -> bool {
        self.verdict.as_ref().is_ok_and(|verdict| verdict.failure.is_none())
    }
}

/// A file that is not graded.
struct Skipped<'a> {
    path: &'a str,
    why: Message,
}

impl GradeCommand<'_> {
    /// Checks one answer, whose first file is the program. The error says why there is no verdict.
    fn verdict(self, files: &[Source]) -> Result<Verdict, Message> {
        let program = &files[0];
        let mut data_sets = self.lesson.data_sets(self.variant);

        // Each data set has an experiment of its own, so the stand-ins of all of them are removed from the program.
        let mut program_text = program.text.clone();
        for DataSet { experiment, exercise, .. } in &data_sets {
            program_text = experiment.without_jvm_stand_ins(&exercise.client, &program_text);
        }

        // The checker takes only the program's text, so the answer's other files are added to each experiment.
        let no_setup = "";
        let other_files: Vec<Source> = files[1..]
            .iter()
            .map(|file| Source::new(file_name(&file.name).to_owned(), &file.text, no_setup))
            .collect();
        for DataSet { experiment, exercise, .. } in &mut data_sets {
            experiment.add_answer_files(&exercise.client, &program_text, &other_files);
        }

        let mut checker = Checker::new(data_sets, &program_text).map_err(|error| self.why_not_checked(error, files))?;
        let mut never_pause = || false;
        let mut verdict = loop {
            if let Some(verdict) = checker.work(&mut never_pause).map_err(|why| why.to_message())? {
                break verdict;
            }
        };

        // If the answer fails even without a fault, a changed stand-in is a likely cause.
        if let Some(failure) = &mut verdict.failure
            && failure.faults.is_empty()
        {
            failure.causes.extend(edited_stand_in(&program_text));
        }
        Ok(verdict)
    }

    /// Why the checker cannot start on the answer with these files.
    fn why_not_checked(self, error: CheckError, files: &[Source]) -> Message {
        let with_position = |CompileError { source: file_index, line, column, message, .. }| {
            let Source { name, text, .. } = files.get(file_index).unwrap_or(&files[0]);
            with_pasted_hint(FileError { file: name.clone(), line, column, message }, text).to_message()
        };
        match error {
            CheckError::NoExercise => self.no_exercise(),
            CheckError::Run(why) => why.to_message(),
            CheckError::Compile(errors) => Message::joined(errors.into_iter().map(with_position).collect(), "\n"),
        }
    }

    /// Grades the submissions. `arguments` has each path of the command line, with the files that were found there.
    ///
    /// A single file gets its full verdict. Otherwise the output is a table with a row for each file.
    pub(crate) fn check(self, arguments: Vec<(String, Vec<SubmittedFile>)>) -> Output {
        if self.variant.presentation.exercise.is_none() {
            return self.invalid(&self.no_exercise());
        }
        for (path, files) in &arguments {
            if files.iter().all(|file| file.why_skipped().is_some()) {
                return Output::error(ExitStatus::Invalid, &message!("grade-no-files", path).text(self.language));
            }
        }

        // The command line names exactly one file, and not a directory.
        if let [(given, files)] = &arguments[..]
            && let [SubmittedFile { path, .. }] = &files[..]
            && path == given
            && let [answer] = &answers(files)[..]
        {
            return match &answer.files {
                Ok(sources) => self.check_one(sources),
                Err(why) => Output::error(ExitStatus::Invalid, why),
            };
        }

        let submissions: Vec<SubmittedFile> = arguments.into_iter().flat_map(|(_, files)| files).collect();
        self.check_each(&submissions)
    }

    fn check_one(self, files: &[Source]) -> Output {
        match self.verdict(files) {
            Ok(verdict) if self.json => output(format!("{:#}\n", self.json_of(&verdict)), verdict.failure.is_none()),
            Ok(verdict) => output(self.text_of(&verdict, &files[0]), verdict.failure.is_none()),
            Err(why) => self.invalid(&why),
        }
    }

    fn check_each(self, submissions: &[SubmittedFile]) -> Output {
        let graded: Vec<Graded<'_>> = answers(submissions)
            .into_iter()
            .map(|answer| self.grade(answer))
            .collect();
        let skipped: Vec<Skipped<'_>> = submissions
            .iter()
            .filter_map(|submission| Some(Skipped { path: &submission.path, why: submission.why_skipped()? }))
            .collect();

        let stdout = if self.json { self.json_report(&graded, &skipped) } else { self.table_report(&graded, &skipped) };
        output(stdout, graded.iter().all(Graded::has_passed))
    }

    fn grade(self, Answer { path, files }: Answer<'_>) -> Graded<'_> {
        let verdict = match &files {
            Ok(sources) => self.verdict(sources),
            Err(why) => Err(Message::verbatim(why)),
        };

        // The first source is the answer itself.
        let used_sources = files.into_iter().flatten().skip(1);
        Graded { path, used_paths: used_sources.map(|source| source.name).collect(), verdict }
    }

    /// A table with a row for each file, and a line with the totals.
    fn table_report(self, graded: &[Graded<'_>], skipped: &[Skipped<'_>]) -> String {
        let cell = |message: &Message| escape_controls(message.text(self.language).lines().next().unwrap_or_default());
        let headings = [message!("grade-file"), message!("grade-result"), message!("grade-reason")]
            .each_ref()
            .map(cell);
        let mut rows = table::new(&headings.each_ref().map(String::as_str));

        for Graded { path, used_paths, verdict } in graded {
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
            for used_path in used_paths {
                rows.add_row([path_cell(used_path), String::new(), cell(&message!("grade-part", path))]);
            }
        }
        for Skipped { path, why } in skipped {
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

    fn json_report(self, graded: &[Graded<'_>], skipped: &[Skipped<'_>]) -> String {
        let mut files = Vec::new();
        for Graded { path, used_paths, verdict } in graded {
            let mut file = match verdict {
                Ok(verdict) => self.json_of(verdict),
                Err(why) => self.error_json(why),
            };
            file["file"] = json!(path);
            file["uses"] = json!(used_paths);
            files.push(file);
        }

        let skipped: Vec<Value> = skipped
            .iter()
            .map(|Skipped { path, why }| json!({ "file": path, "reason": why.text(self.language) }))
            .collect();
        let name = &self.variant.experiment.name;
        let have_all_passed = graded.iter().all(Graded::has_passed);
        let report = json!({ "exercise": name, "passed": have_all_passed, "files": files, "skipped": skipped });
        format!("{report:#}\n")
    }

    /// Prints the starter below its task, or the solution below its explanation. The prose becomes a Java comment.
    pub(crate) fn starter_or_solution(self, is_solution: bool) -> Output {
        let Variant { experiment, presentation, .. } = self.variant;
        let Some(exercise) = &presentation.exercise else { return self.invalid(&self.no_exercise()) };
        let starter = experiment
            .java_program(&exercise.client)
            .and_then(|program| program.files.first());

        let (about, code) = if is_solution {
            (&exercise.explanation, exercise.solution.as_str())
        } else {
            (&exercise.task, starter.map_or("", |file| &file.text))
        };
        if code.is_empty() {
            return self.invalid(&message!("check-no-solution", name = experiment.name));
        }

        let mut comment = as_java_comment(self.language.of(about));
        if !is_solution {
            // The task is followed by the faults and the data sets that an answer is checked with.
            let conditions = describe_coverage(&self.lesson.data_sets(self.variant));
            comment += &as_java_comment(&conditions.text(self.language));
        }

        let stdout = escape_controls(&format!("{comment}{}\n", code.trim_end().replace('\t', "    ")));
        Output { stdout, stderr: String::new(), status: ExitStatus::Success }
    }

    fn no_exercise(self) -> Message {
        message!("check-no-exercise", name = self.variant.experiment.name)
    }

    fn error_json(self, why: &Message) -> Value {
        json!({ "exercise": self.variant.experiment.name, "passed": false, "error": why.text(self.language) })
    }

    fn invalid(self, why: &Message) -> Output {
        let stdout = if self.json { format!("{:#}\n", self.error_json(why)) } else { String::new() };
        Output { stdout, ..Output::error(ExitStatus::Invalid, &why.text(self.language)) }
    }

    fn text_of(self, verdict: &Verdict, Source { name: path, text, .. }: &Source) -> String {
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
                && let Some(code) = text.lines().nth(line as usize - 1)
            {
                lines.push(format!("{path}:{line}: {}", code.trim()));
            }
        }
        escape_controls(&(lines.join("\n") + "\n"))
    }

    fn json_of(self, Verdict { summary, runs, failure, .. }: &Verdict) -> Value {
        let text = |message: &Message| message.text(self.language);
        let mut counts = json!({ "total": runs.total(), "without-faults": runs.without_faults, "pairs": runs.pairs });
        for (fault, count) in &runs.single {
            counts[fault.name()] = json!(count);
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

        let name = &self.variant.experiment.name;
        json!({ "exercise": name, "passed": failure.is_none(), "summary": text(summary), "runs": counts, "failure": failure })
    }
}
