//! The output of `steplog list`. It has two layouts: a table with one line for each experiment, and paragraphs that fit
//! into the width of a terminal.
//!
//! A *knob* is a choice that a lesson offers, and each choice of knobs gives one experiment. A [`Summary`] has only a
//! lesson's texts and knobs, and is read without compiling the lesson.

use unicode_width::UnicodeWidthStr;

use super::output::{ExitStatus, Output, escape_controls};
use super::search::search;
use super::table;
use crate::basics::message::{Argument, Language, Message, message};
use crate::basics::ordered::BTreeMap;
use crate::basics::spelling::excerpt;
use crate::simulator::experiment::reader::Summary;
use crate::simulator::experiment::{Experiment, Knob, Lesson, RunMode};

const LINE_WIDTH: usize = 80;
/// The width of the column of names, chosen so that the longest title still fits in the line. The few names that are
/// longer get a line of their own.
const NAME_WIDTH: usize = 30;
/// The most matches that are shown. With more, the best match would scroll off the screen.
const MATCHES_MAX: usize = 12;
/// The most other matches that the note below a single experiment names.
const RELATED_MAX: usize = 3;

/// A lesson, and the experiment that it gives for one choice of knobs.
pub(crate) type Entry<'a> = (&'a Lesson, &'a Experiment);

/// Whether `query` is a path rather than words to search for. `exists` says whether there is an experiment at that
/// path. To contain a dot or a slash is not enough: `linger.ms` and `commit/abort` are words.
pub(crate) fn is_path(query: &str, exists: bool) -> bool {
    exists || query.ends_with(".toml") || query.starts_with(['.', '/'])
}

/// The inputs of `steplog list`.
pub(crate) struct ListCommand<'a> {
    /// The built-in experiments.
    pub summaries: Vec<Summary>,
    /// Compiles one of them by its name, which takes much longer than a search.
    pub compile: &'a dyn Fn(&str) -> Result<Lesson, Message>,
    /// The text of `book/search.toml`, which has the synonyms and keywords for the search.
    pub words_file: &'a str,
    pub language: Language,
}

impl ListCommand<'_> {
    /// The experiments that match, best first. An empty query matches all of them.
    fn find(&self, query: &str) -> Result<Vec<&Summary>, Message> {
        let all = &self.summaries;
        let found = if query.is_empty() { all.iter().collect() } else { search(all, query, self.words_file) };
        if found.is_empty() {
            let names = all.iter().map(|lesson| lesson.name.as_str());
            let message = message!("list-no-match", query = excerpt(query)).suggesting(query, names);
            return Err(message.with_detail(&message!("list-try-other-words")));
        }
        Ok(found)
    }

    /// Compiles every lesson that matches, which is slow.
    pub(crate) fn compile_matches(&self, query: &str) -> Result<Vec<Lesson>, Message> {
        self.find(query)?
            .iter()
            .map(|found| (self.compile)(&found.name))
            .collect()
    }

    /// Lists the experiments that match. In a pipe, the full list has one line for each experiment, however long.
    pub(crate) fn list_matches(&self, query: &str, is_terminal: bool) -> Output {
        let output = if query.is_empty() && !is_terminal { self.whole_table() } else { self.paragraphs(query) };
        output.unwrap_or_else(|error| Output::error(ExitStatus::Invalid, &error.text(self.language)))
    }

    fn whole_table(&self) -> Result<Output, Message> {
        let all_lessons = self.compile_matches("")?;
        let entries = default_entries(&all_lessons)?;
        Ok(self.output(&self.table(&entries), None))
    }

    fn paragraphs(&self, query: &str) -> Result<Output, Message> {
        let found = self.find(query)?;
        let shown = if query.is_empty() { found.len() } else { MATCHES_MAX };

        let text: String = found
            .iter()
            .take(shown)
            .map(|lesson| self.paragraph(lesson))
            .collect();

        let mut notes = Vec::new();
        if found.len() > shown {
            notes.push(message!("list-best-matches", shown, count = found.len()));
        }
        notes.push(message!("list-next-step"));
        Ok(self.output(&text, Some(Message::joined(notes, "\n"))))
    }

    /// Lists one experiment, which the query has named exactly. A name such as `rebalance` may have been meant as a
    /// word to search for, so a note names other matches.
    pub(crate) fn list_one(&self, entry: Entry<'_>) -> Output {
        let (lesson, _) = entry;
        let name = &lesson.name;
        let others = search(&self.summaries, name, self.words_file)
            .into_iter()
            .filter(|other| other.name != *name);
        let names: Vec<_> = others
            .take(RELATED_MAX)
            .map(|other| Message::verbatim(&other.name))
            .collect();

        let note = (!names.is_empty()).then(|| message!("list-see-also", names = Message::list(names)));
        self.output(&self.table(&[entry]), note)
    }

    fn output(&self, text: &str, note: Option<Message>) -> Output {
        let stderr = note
            .map(|note| format!("\n{}\n", note.text(self.language)))
            .unwrap_or_default();
        Output { stdout: escape_controls(text), stderr, status: ExitStatus::Success }
    }

    fn table(&self, entries: &[Entry<'_>]) -> String {
        let headings = [
            message!("list-name"),
            message!("list-title"),
            message!("list-run-modes"),
            message!("list-narrated"),
            message!("list-knobs"),
        ]
        .map(|heading| heading.text(self.language));

        let mut table = table::new(&headings.each_ref().map(String::as_str));
        for (lesson, experiment) in entries {
            let narrated = if lesson.is_narrated() { message!("list-yes") } else { message!("list-no") };
            table.add_row([
                experiment.name.clone(),
                self.language.of(&experiment.title).to_string(),
                run_modes(experiment).join(", "),
                narrated.text(self.language),
                lesson.knobs.iter().map(knob_text).collect::<Vec<_>>().join(" "),
            ]);
        }
        table::text(&table)
    }

    /// An experiment's name and title on one line. The lines below the title say whether it is narrated, and list its
    /// knobs.
    fn paragraph(&self, lesson: &Summary) -> String {
        let narrated = lesson
            .is_narrated()
            .then(|| format!("[{}]", message!("list-narrated").text(self.language)));

        let name = lesson.name.as_str();
        let title = self.language.of(&lesson.title);
        let heading = if name.len() > NAME_WIDTH {
            format!("{name}\n{:NAME_WIDTH$}  {title}", "")
        } else {
            format!("{name:NAME_WIDTH$}  {title}")
        };

        let mut lines = vec![heading];
        // A detail joins the last line of details if it fits. Otherwise it starts a line, which is indented to the
        // title, or less if the detail is too long for that.
        for detail in narrated.into_iter().chain(lesson.knobs.iter().map(knob_text)) {
            let detail = format!("  {detail}");
            if let [_heading, .., last_line] = lines.as_mut_slice()
                && last_line.width() + detail.width() <= LINE_WIDTH
            {
                last_line.push_str(&detail);
            } else {
                let indent = NAME_WIDTH.min(LINE_WIDTH.saturating_sub(detail.width()));
                lines.push(" ".repeat(indent) + &detail);
            }
        }
        lines.join("\n") + "\n"
    }
}

/// The lesson, with its experiment for the default value of every knob.
pub(crate) fn default_entry(lesson: &Lesson) -> Result<Entry<'_>, Message> {
    let variant = lesson.variant(&BTreeMap::new()).map_err(|error| error.to_message())?;
    Ok((lesson, &variant.experiment))
}

pub(crate) fn default_entries(lessons: &[Lesson]) -> Result<Vec<Entry<'_>>, Message> {
    lessons.iter().map(default_entry).collect()
}

/// The names of the run modes that the experiment supports, such as `run` and `real`.
pub(crate) fn run_modes(experiment: &Experiment) -> Vec<&'static str> {
    experiment.places.iter().copied().map(RunMode::name).collect()
}

/// A knob and its values, with the default first: `acks=1|0|all`.
fn knob_text(knob: &Knob) -> String {
    let others = knob.values.iter().filter(|known| known.value != knob.default);
    others.fold(format!("{}={}", knob.name, knob.default), |text, known| text + "|" + &known.value)
}
