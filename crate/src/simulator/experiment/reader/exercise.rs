//! Reads the `[exercise]` table of an experiment file into an [`Exercise`].
//!
//! An exercise names a client whose Java program the reader rewrites, the faults that the program must survive, and the
//! *requirements* that must hold afterwards. Most requirements are about *items*, which are strings such as the values
//! in a topic or the keys in a table of the program's database.
//!
//! A [`Section`] is one TOML table, and its `finish` reports the keys that nothing has read. An error that is returned
//! ends the reading of its table. After an error that goes to `source.report` or `source.recover`, reading continues.

use super::scenario::untranslated;
use super::section::{Section, translations, trimmed};
use super::source::{At, Read, Source};
use crate::basics::message::{Message, message};
use crate::java::CompileError;
use crate::simulator::experiment::exercise::{Condition, Exercise, ExerciseFault, ITEM, Items, Requirement};
use crate::simulator::experiment::{Experiment, Knob};
use crate::simulator::script::syntax::ParseError;

type ReadCondition = fn(&mut Section<'_>, &Experiment) -> Read<Condition>;

/// Each `kind` of requirement, with the reader of its keys.
const KINDS: [(&str, ReadCondition); 10] = [
    ("all-in", |section, experiment| {
        Ok(Condition::AllIn { items: items(section, "items", experiment)?, within: items(section, "in", experiment)? })
    }),
    ("none-in", |section, experiment| {
        Ok(Condition::NoneIn { items: items(section, "items", experiment)?, within: items(section, "in", experiment)? })
    }),
    ("no-duplicates", |section, experiment| items(section, "items", experiment).map(Condition::NoDuplicates)),
    ("in-order", |section, experiment| {
        let items = items(section, "items", experiment)?;
        Ok(Condition::InOrder { items, topic: topic(section, "topic", experiment)? })
    }),
    ("committed", |section, experiment| {
        let group = section.text("group")?.value.into();
        Ok(Condition::Committed { group, topic: topic(section, "topic", experiment)? })
    }),
    ("polls", |section, _| Ok(Condition::PollsWithin(section.duration("within", None)?.value))),
    ("unhandled", |section, _| Ok(Condition::UnhandledAtMost(section.int("max", None)?.value))),
    ("parallel", |section, _| Ok(Condition::ParallelAtLeast(section.int("min", None)?.value))),
    ("row", |section, experiment| {
        Ok(Condition::Row {
            table: declared_table(section.source, section.text("table")?, experiment)?,
            key: section.text("key")?.value.into(),
            value: section.text("value")?.value.into(),
        })
    }),
    ("copies", |section, experiment| {
        Ok(Condition::Copies { topic: topic(section, "topic", experiment)?, from: topic(section, "from", experiment)? })
    }),
];

pub(super) fn read(mut section: Section<'_>, experiment: &Experiment, knobs: &[Knob]) -> Read<Exercise> {
    let source = section.source;
    let client = java_client(source, section.text("client")?, experiment)?;

    let hints = section.optional("hints", |section, key| section.list(key, &message!("file-a-string-list")))?;
    let hint = |node| translations(source, message!("file-a-hint"), node).map(trimmed);

    let requirements = section.sections("requirement", "[[exercise.requirement]]");
    if requirements.is_empty() {
        source.report(section.error(message!("file-exercise-no-requirement")));
    }

    let faults = faults(&mut section, experiment)?;

    // With an endless loop in a script, the work that the exercise checks would never be finished.
    let endless = experiment
        .programs
        .iter()
        .find(|program| program.steps.iter().any(|step| step.what.is_endless()));
    if let Some(program) = endless {
        source.report(section.error(message!("file-exercise-endless", name = program.client)));
    }

    let solution = section.optional("solution", Section::text)?;
    if let Some(solution) = solution {
        check_compiles(source, solution, &client, experiment);
    }

    let exercise = Exercise {
        client,
        task: section.localized("task")?,
        hints: hints
            .iter()
            .flat_map(|hints| hints.value)
            .map(hint)
            .collect::<Read<_>>()?,
        solution: solution.map_or("", |text| text.value).to_owned(),
        explanation: section
            .optional("explanation", Section::localized)?
            .unwrap_or_else(|| untranslated("")),
        faults,
        data_sets: section.optional("data_sets", |section, key| declared_knob(source, section.text(key)?, knobs))?,
        requirements: requirements
            .into_iter()
            .filter_map(|section| source.recover(requirement(section, experiment)))
            .collect(),
    };
    section.finish();
    Ok(exercise)
}

/// Reads `faults`, and returns them in the order of [`ExerciseFault::ALL`].
fn faults(section: &mut Section<'_>, experiment: &Experiment) -> Read<Vec<ExerciseFault>> {
    let listed = section
        .optional("faults", |section, key| section.faults(key, &ExerciseFault::ALL))?
        .unwrap_or_default();
    let mut faults = ExerciseFault::ALL.map(|(_, fault)| fault).to_vec();
    faults.retain(|fault| listed.contains(fault));

    let is_replicated = experiment.topics.iter().any(|topic| topic.replication_factor > 1);
    if faults.contains(&ExerciseFault::Failover) && !is_replicated {
        section
            .source
            .report_at(section.byte_of("faults"), message!("file-exercise-failover"));
    }
    Ok(faults)
}

fn check_compiles(source: Source<'_>, solution: At<&str>, client: &str, experiment: &Experiment) {
    let Err(errors) = experiment.clone().replace_java(client, solution.value) else { return };
    for CompileError { line, column, message, .. } in errors {
        source.report(source.error_in_string(solution, &ParseError { line, column, message }));
    }
}

/// The first word in braces that is not [`ITEM`], with its braces.
fn unknown_placeholder(text: &str) -> Option<&str> {
    for (start, _) in text.match_indices('{') {
        let end = start + text[start..].find('}')?;
        let word = &text[start + 1..end];
        let placeholder = &text[start..=end];
        if placeholder != ITEM && !word.is_empty() && word.chars().all(char::is_alphabetic) {
            return Some(placeholder);
        }
    }
    None
}

fn requirement(mut section: Section<'_>, experiment: &Experiment) -> Read<Requirement> {
    let read_condition = section.word("kind", &KINDS)?;
    let condition = read_condition(&mut section, experiment)?;
    let text = section.localized("text")?;
    let unless_error = section.boolean("unless_error", false)?;
    let without_faults = without_faults(&mut section)?;

    if let Some(found) = unknown_placeholder(&text.en).or_else(|| unknown_placeholder(&text.zh)) {
        section
            .source
            .report_at(section.byte_of("text"), message!("file-exercise-placeholder", found, known = ITEM));
    }
    section.finish();
    Ok(Requirement { condition, text, without_faults, unless_error })
}

/// Reads `without_faults`, which is a list of faults or a boolean. `true` stands for all faults.
fn without_faults(section: &mut Section<'_>) -> Read<Vec<ExerciseFault>> {
    let Some(value) = section.value("without_faults") else { return Ok(Vec::new()) };
    match value.get_ref().as_bool() {
        Some(true) => Ok(ExerciseFault::ALL.map(|(_, fault)| fault).to_vec()),
        Some(false) => Ok(Vec::new()),
        None => section.faults("without_faults", &ExerciseFault::ALL),
    }
}

/// Reads a table of item sources, such as `{ topic = "orders" }`. It must name at least one source.
fn items(section: &mut Section<'_>, key: &'static str, experiment: &Experiment) -> Read<Items> {
    if section
        .value(key)
        .is_some_and(|value| value.get_ref().as_table().is_none())
    {
        return Err(section
            .source
            .error_at(section.byte_of(key), message!("file-exercise-no-items", key)));
    }

    let mut sources = section.section(key, &format!("`{key}`"))?;
    let file = sources.source;
    let items = Items {
        values: sources
            .optional("values", Section::one_or_more_texts)?
            .unwrap_or_default(),
        topics: names(&mut sources, "topic", |name| declared_topic(file, name, experiment))?,
        tables: names(&mut sources, "table", |name| declared_table(file, name, experiment))?,
        handled: sources.boolean("handled", false)?,
        acknowledged: sources.boolean("acknowledged", false)?,
    };

    if items == Items::default() {
        let error = sources.error(message!("file-exercise-no-items", key));
        sources.finish();
        return Err(error);
    }
    sources.finish();
    Ok(items)
}

/// Reads an optional key that has one name or a list of them, and checks each.
fn names(section: &mut Section<'_>, key: &'static str, check: impl Fn(At<&str>) -> Read<String>) -> Read<Vec<String>> {
    let names = section.optional(key, Section::text_or_texts)?.unwrap_or_default();
    names.into_iter().map(check).collect()
}

fn topic(section: &mut Section<'_>, key: &'static str, experiment: &Experiment) -> Read<String> {
    declared_topic(section.source, section.text(key)?, experiment)
}

fn java_client(source: Source<'_>, name: At<&str>, experiment: &Experiment) -> Read<String> {
    let programs = experiment
        .programs
        .iter()
        .filter(|program| program.source().java().is_some());
    let clients = programs.map(|program| program.client.as_str());
    one_of(source, name, clients, |name| message!("file-exercise-client", name))
}

fn declared_knob(source: Source<'_>, name: At<&str>, knobs: &[Knob]) -> Read<String> {
    let knobs = knobs.iter().map(|knob| knob.name.as_str());
    one_of(source, name, knobs, |name| message!("file-undeclared-knob", name))
}

fn declared_table(source: Source<'_>, name: At<&str>, experiment: &Experiment) -> Read<String> {
    let tables = experiment
        .programs
        .iter()
        .flat_map(|program| &program.tables)
        .map(String::as_str);
    one_of(source, name, tables, |name| message!("file-exercise-table", name))
}

fn declared_topic(source: Source<'_>, name: At<&str>, experiment: &Experiment) -> Read<String> {
    let topics = experiment.topics.iter().map(|topic| topic.name.as_str());
    one_of(source, name, topics, |name| message!("file-exercise-topic", name))
}

/// Accepts `name` if it is among `valid`. Otherwise the error is `unknown`, with a suggestion.
fn one_of<'n>(
    source: Source<'_>,
    name: At<&str>,
    valid: impl Iterator<Item = &'n str> + Clone,
    unknown: fn(&str) -> Message,
) -> Read<String> {
    if valid.clone().any(|known| known == name.value) {
        return Ok(name.value.to_owned());
    }
    Err(source.error_at(name.byte, unknown(name.value).suggesting(name.value, valid)))
}
