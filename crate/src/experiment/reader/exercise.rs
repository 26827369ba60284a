//! `[exercise]` → [`Exercise`].

use super::scenario::both;
use super::section::{Section, translations, trimmed};
use super::source::{At, Read, Source};
use crate::experiment::exercise::{Condition, Exercise, ExerciseFault, ITEM, Items, Requirement};
use crate::experiment::{Experiment, Knob};
use crate::java::CompileError;
use crate::message::{Message, message};
use crate::script::syntax::ParseError;

type ReadCondition = fn(&mut Section<'_>, &Experiment) -> Read<Condition>;

const KINDS: [(&str, ReadCondition); 10] = [
    ("all-in", |of, run| Ok(Condition::AllIn { items: items(of, "items", run)?, within: items(of, "in", run)? })),
    ("none-in", |of, run| Ok(Condition::NoneIn { items: items(of, "items", run)?, within: items(of, "in", run)? })),
    ("no-duplicates", |of, run| items(of, "items", run).map(Condition::NoDuplicates)),
    ("in-order", |of, run| Ok(Condition::InOrder { items: items(of, "items", run)?, topic: topic(of, "topic", run)? })),
    ("committed", |of, run| {
        Ok(Condition::Committed { group: of.text("group")?.value.into(), topic: topic(of, "topic", run)? })
    }),
    ("polls", |of, _| Ok(Condition::PollsWithin(of.duration("within", None)?.value))),
    ("unhandled", |of, _| Ok(Condition::UnhandledAtMost(of.int("max", None)?.value))),
    ("parallel", |of, _| Ok(Condition::ParallelAtLeast(of.int("min", None)?.value))),
    ("row", |of, run| {
        Ok(Condition::Row {
            table: declared_table(of.source, of.text("table")?, run)?,
            key: of.text("key")?.value.into(),
            value: of.text("value")?.value.into(),
        })
    }),
    ("copies", |of, run| Ok(Condition::Copies { topic: topic(of, "topic", run)?, from: topic(of, "from", run)? })),
];

pub(super) fn read(mut section: Section<'_>, experiment: &Experiment, knobs: &[Knob]) -> Read<Exercise> {
    let source = section.source;
    let java = experiment
        .programs
        .iter()
        .filter(|program| program.source().java().is_some());
    let client = one_of(source, section.text("client")?, java.map(|program| program.client.as_str()), |name| {
        message!("file-exercise-client", name)
    })?;
    let hints = section.optional("hints", |section, key| section.list(key, &message!("file-a-string-list")))?;
    let hint = |node| translations(source, message!("file-a-hint"), node).map(trimmed);
    let requirements = section.sections("requirement", "[[exercise.requirement]]");
    if requirements.is_empty() {
        source.report(section.error(message!("file-exercise-no-requirement")));
    }
    let listed = section
        .optional("faults", |section, key| section.words(key, &ExerciseFault::ALL))?
        .unwrap_or_default();
    let faults: Vec<_> = ExerciseFault::ALL
        .into_iter()
        .map(|(_, fault)| fault)
        .filter(|it| listed.contains(it))
        .collect();
    let is_replicated = experiment.topics.iter().any(|topic| topic.replication_factor > 1);
    if faults.contains(&ExerciseFault::Failover) && !is_replicated {
        source.report_at(section.byte_of("faults"), message!("file-exercise-failover"));
    }
    let endless = experiment
        .programs
        .iter()
        .find(|program| program.steps.iter().any(|step| step.what.is_endless()));
    if let Some(program) = endless {
        source.report(section.error(message!("file-exercise-endless", name = program.client)));
    }
    let solution = section.optional("solution", Section::text)?;
    solution
        .into_iter()
        .for_each(|solution| check_compiles(source, solution, &client, experiment));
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
            .unwrap_or_else(|| both("")),
        faults,
        data_sets: section.optional("data_sets", |section, key| {
            one_of(source, section.text(key)?, knobs.iter().map(|knob| knob.name.as_str()), |name| {
                message!("file-undeclared-knob", name)
            })
        })?,
        requirements: requirements
            .into_iter()
            .filter_map(|one| source.recover(requirement(one, experiment)))
            .collect(),
    };
    section.finish();
    Ok(exercise)
}

fn check_compiles(source: Source<'_>, solution: At<&str>, client: &str, experiment: &Experiment) {
    let errors = experiment
        .clone()
        .replace_java(client, solution.value)
        .err()
        .unwrap_or_default();
    for CompileError { line, column, message, .. } in errors {
        source.report(source.inside(solution, &ParseError { line, column, message }));
    }
}

/// A word in braces that is not [`ITEM`].
fn unknown_placeholder(text: &str) -> Option<&str> {
    let mut braced = text
        .match_indices('{')
        .filter_map(|(start, _)| Some(&text[start..=start + text[start..].find('}')?]));
    braced.find(|it| *it != ITEM && it.len() > 2 && it[1..it.len() - 1].chars().all(char::is_alphabetic))
}

fn requirement(mut section: Section<'_>, experiment: &Experiment) -> Read<Requirement> {
    let condition = section.word("kind", &KINDS)?(&mut section, experiment)?;
    let text = section.localized("text")?;
    let unless_error = section.truth("unless_error", false)?;
    let without_faults = match section.value("without_faults").map(|value| value.get_ref().as_bool()) {
        None | Some(Some(false)) => Vec::new(),
        Some(Some(true)) => ExerciseFault::ALL.map(|(_, fault)| fault).to_vec(),
        Some(None) => section.words("without_faults", &ExerciseFault::ALL)?,
    };
    if let Some(found) = unknown_placeholder(&text.en).or_else(|| unknown_placeholder(&text.zh)) {
        section
            .source
            .report_at(section.byte_of("text"), message!("file-exercise-placeholder", found, known = ITEM));
    }
    section.finish();
    Ok(Requirement { condition, text, without_faults, unless_error })
}

fn items(section: &mut Section<'_>, key: &'static str, experiment: &Experiment) -> Read<Items> {
    if section
        .value(key)
        .is_some_and(|value| value.get_ref().as_table().is_none())
    {
        return Err(section
            .source
            .error_at(section.byte_of(key), message!("file-exercise-no-items", key)));
    }
    let mut section = section.section(key, &format!("`{key}`"))?;
    let source = section.source;
    let items = Items {
        values: section
            .optional("values", Section::one_or_more_texts)?
            .unwrap_or_default(),
        topics: names(&mut section, "topic", |name| declared_topic(source, name, experiment))?,
        tables: names(&mut section, "table", |name| declared_table(source, name, experiment))?,
        handled: section.truth("handled", false)?,
        acknowledged: section.truth("acknowledged", false)?,
    };
    let error = (items == Items::default()).then(|| section.error(message!("file-exercise-no-items", key)));
    section.finish();
    error.map_or(Ok(items), Err)
}

/// Of an optional key that has one name or a list of them.
fn names(section: &mut Section<'_>, key: &'static str, check: impl Fn(At<&str>) -> Read<String>) -> Read<Vec<String>> {
    section
        .optional(key, Section::text_or_texts)?
        .into_iter()
        .flatten()
        .map(check)
        .collect()
}

fn topic(section: &mut Section<'_>, key: &'static str, experiment: &Experiment) -> Read<String> {
    declared_topic(section.source, section.text(key)?, experiment)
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

fn one_of<'n>(
    source: Source<'_>,
    name: At<&str>,
    valid: impl Iterator<Item = &'n str> + Clone,
    unknown: fn(&str) -> Message,
) -> Read<String> {
    match valid.clone().any(|known| known == name.value) {
        true => Ok(name.value.to_owned()),
        false => Err(source.error_at(name.byte, unknown(name.value).suggesting(name.value, valid))),
    }
}
