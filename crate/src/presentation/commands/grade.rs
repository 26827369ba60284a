//! Implements `steplog grade`, which checks students' Java answers to a lesson's exercise and prints the verdicts. It
//! can also print the exercise's starter code or its solution.
//!
//! `submissions` groups the given files into answers, `answer_check` gets the verdict on each answer, and
//! `grade_report` formats the verdicts.

use super::answer_check::{check_answer, no_exercise_error};
use super::grade_report::{GradeFormatter, GradedAnswer, SkippedFile};
use super::output::{ExitStatus, Output, escape_controls};
use super::submissions::{Answer, SubmittedFile, group_into_answers};
use crate::basics::message::{Language, Message, message};
use crate::presentation::checker::describe_coverage;
use crate::simulator::experiment::{Lesson, Variant};

/// The options of `steplog grade`.
#[derive(Clone, Copy)]
pub(crate) struct GradeCommand<'a> {
    pub lesson: &'a Lesson,
    /// The variant of the lesson that the `--knob` options select.
    pub variant: &'a Variant,
    pub json: bool,
    pub language: Language,
}

impl<'a> GradeCommand<'a> {
    /// Grades the answers. `arguments` has each path of the command line, with the files that were found there.
    ///
    /// A single file gets its full verdict. Otherwise the output is a table with a row for each file.
    pub(crate) fn check(self, arguments: Vec<(String, Vec<SubmittedFile>)>) -> Output {
        if self.variant.presentation.exercise.is_none() {
            return self.invalid(&no_exercise_error(self.variant));
        }
        for (path, files) in &arguments {
            if files.iter().all(|file| file.why_skipped().is_some()) {
                return Output::error(ExitStatus::Invalid, &message!("grade-no-files", path).text(self.language));
            }
        }

        let is_single_file = names_single_file(&arguments);
        let files: Vec<SubmittedFile> = arguments.into_iter().flat_map(|(_, files)| files).collect();
        let answers = group_into_answers(&files);
        match answers.as_slice() {
            [answer] if is_single_file => self.report_single(answer),
            _ => self.report_all(answers, &files),
        }
    }

    fn report_single(self, answer: &Answer<'_>) -> Output {
        let sources = match &answer.sources {
            Ok(sources) => sources,
            Err(why) => return Output::error(ExitStatus::Invalid, why),
        };
        let verdict = match check_answer(self.lesson, self.variant, sources) {
            Ok(verdict) => verdict,
            Err(why) => return self.invalid(&why),
        };

        let stdout = if self.json {
            format!("{:#}\n", self.formatter().verdict_json(&verdict))
        } else {
            self.formatter().verdict_text(&verdict, &sources.program)
        };
        graded_output(stdout, verdict.failure.is_none())
    }

    fn report_all(self, answers: Vec<Answer<'_>>, files: &[SubmittedFile]) -> Output {
        let graded: Vec<GradedAnswer<'_>> = answers.into_iter().map(|answer| self.grade_answer(answer)).collect();
        let skipped: Vec<SkippedFile<'_>> = files
            .iter()
            .filter_map(|file| Some(SkippedFile { path: &file.path, why: file.why_skipped()? }))
            .collect();

        let stdout = if self.json {
            self.formatter().summary_json(&graded, &skipped)
        } else {
            self.formatter().summary_table(&graded, &skipped)
        };
        graded_output(stdout, graded.iter().all(GradedAnswer::has_passed))
    }

    fn grade_answer(self, Answer { path, sources, .. }: Answer<'_>) -> GradedAnswer<'_> {
        match sources {
            Ok(sources) => {
                let verdict = check_answer(self.lesson, self.variant, &sources);
                let dependency_paths = sources.dependencies.into_iter().map(|source| source.name).collect();
                GradedAnswer { path, dependency_paths, verdict }
            }
            Err(why) => GradedAnswer { path, dependency_paths: Vec::new(), verdict: Err(Message::verbatim(why)) },
        }
    }

    /// Prints the solution below its explanation, or the starter code below the task.
    pub(crate) fn starter_or_solution(self, is_solution: bool) -> Output {
        let Some(exercise) = &self.variant.presentation.exercise else {
            return self.invalid(&no_exercise_error(self.variant));
        };
        if is_solution {
            let comment = as_java_comment(self.language.of(&exercise.explanation));
            return self.code_output(&comment, &exercise.solution);
        }

        // The task is followed by the faults and the data sets that an answer is checked with.
        let coverage = describe_coverage(&self.lesson.data_sets(self.variant)).text(self.language);
        let comment = as_java_comment(self.language.of(&exercise.task)) + &as_java_comment(&coverage);

        let program = self.variant.experiment.java_program(&exercise.client);
        let starter = program.and_then(|program| program.files.first());
        self.code_output(&comment, starter.map_or("", |file| &file.text))
    }

    fn code_output(self, comment: &str, code: &str) -> Output {
        if code.is_empty() {
            return self.invalid(&message!("check-no-solution", name = self.variant.experiment.name));
        }
        Output::success(escape_controls(&format!("{comment}{}\n", code.trim_end().replace('\t', "    "))))
    }

    /// The output for invalid input. With `--json`, the error is on stdout too.
    fn invalid(self, why: &Message) -> Output {
        let stdout = if self.json { format!("{:#}\n", self.formatter().error_json(why)) } else { String::new() };
        Output { stdout, ..Output::error(ExitStatus::Invalid, &why.text(self.language)) }
    }

    fn formatter(self) -> GradeFormatter<'a> {
        GradeFormatter { exercise_name: &self.variant.experiment.name, language: self.language }
    }
}

/// Whether the command line names exactly one file. A folder with one file in it does not count.
fn names_single_file(arguments: &[(String, Vec<SubmittedFile>)]) -> bool {
    let [(given_path, files)] = arguments else { return false };
    matches!(files.as_slice(), [file] if file.path == *given_path)
}

fn graded_output(stdout: String, has_passed: bool) -> Output {
    let status = if has_passed { ExitStatus::Success } else { ExitStatus::Failed };
    Output { stdout, stderr: String::new(), status }
}

/// The text as `//` lines. Java takes `\u` for the start of a Unicode escape even in a comment, so those two characters
/// are separated.
fn as_java_comment(text: &str) -> String {
    text.lines()
        .map(|line| format!("// {}\n", line.replace("\\u", "\\ u")))
        .collect()
}
