//! `[[knob]]`: the knobs of a file, their combinations, and conditions on them such as `only = { acks = "all" }`.
//!
//! A *knob* is a choice that the reader can change, such as `acks` with the values `0`, `1` and `all`. The file is
//! compiled into one *variant* for each combination of values, which is a [`Choices`].
//!
//! A [`Section`] is one TOML table, and a [`Node`] is one TOML value. A `byte` is a position in the file, at which an
//! error is reported.

use toml::de::{DeTable, DeValue};

use super::section::{Node, Section, must_be, quoted, scalar_text, translations, trimmed};
use super::source::{At, Read, Source};
use crate::basics::message::{Argument, message};
use crate::basics::ordered::BTreeMap;
use crate::simulator::experiment::lesson::check_choice;
use crate::simulator::experiment::{Knob, KnobValue, UnknownChoice, Variant};
use crate::simulator::script::syntax::is_bare;

/// The number of knobs that fit beside the views on one screen.
const KNOBS_MAX: usize = 3;

/// The most combinations of knob values. Each is compiled, downloaded with the lesson and tested.
const COMBINATIONS_MAX: usize = 27;

/// A switch is a value that depends on a knob, such as `{ knob = "acks", all = 3, else = 1 }`. These are its two keys
/// that are not knob values.
pub(super) const SWITCH_KEY: &str = "knob";
pub(super) const ELSE_KEY: &str = "else";

/// The value of every knob, by name.
pub(super) type Choices = BTreeMap<String, String>;

/// Formats choices as in `acks=all, linger=5`.
pub(super) fn describe(choices: &Choices) -> String {
    choices
        .iter()
        .map(|(name, value)| format!("{name}={value}"))
        .collect::<Vec<_>>()
        .join(", ")
}

#[derive(Default)]
pub(super) struct Knobs {
    pub all: Vec<Knob>,
    /// The position in the file at which each knob of `all` is declared.
    bytes: Vec<usize>,
    /// At most one knob can select twins.
    twins: Option<Twins>,
}

/// The `experiments` of a knob. A twin is another experiment, whose scenario runs when the knob has a certain value.
struct Twins {
    knob: String,
    /// The name of the twin for each value that has one.
    by_value: BTreeMap<String, At<String>>,
}

/// A condition on knobs: for each knob that it names, the values that satisfy it.
pub(super) type Condition = BTreeMap<String, Vec<String>>;

impl Knobs {
    pub(crate) fn read(root: &mut Section<'_>) -> Read<Knobs> {
        let mut knobs = Knobs::default();
        for mut section in root.sections("knob", "[[knob]]") {
            if knobs.all.len() == KNOBS_MAX {
                return Err(section.error(message!("file-too-many-knobs", max = KNOBS_MAX)));
            }
            if section.has("only") {
                return Err(section.error(message!("file-knob-with-only")));
            }
            knobs.add(&mut section)?;
            let combinations: usize = knobs.all.iter().map(|knob| knob.values.len()).product();
            if combinations > COMBINATIONS_MAX {
                let message = message!("file-too-many-combinations", combinations, max = COMBINATIONS_MAX);
                return Err(section.error(message));
            }
            section.finish();
        }
        Ok(knobs)
    }

    fn add(&mut self, section: &mut Section<'_>) -> Read<()> {
        let source = section.source;
        let At { value: name, byte } = section.text("name")?;
        if name.is_empty() || !name.chars().all(is_bare) {
            return Err(source.error_at(byte, message!("file-invalid-knob-name")));
        }
        if self.all.iter().any(|knob| knob.name == name) {
            return Err(source.error_at(byte, message!("file-duplicate-knob", name)));
        }

        let label = section.optional("label", Section::localized)?;
        let values = read_values(section)?;
        let default = values.first().map(|first| first.value.clone()).unwrap_or_default();
        let mut knob = Knob { name: name.to_string(), label, values, default, suggested: Vec::new() };

        if let Some(node) = section.value("default") {
            knob.default = read_known_value(source, &knob, node)?;
        }
        if let Some(suggested) = section.value("suggest") {
            knob.suggested = read_known_values(source, &knob, one_or_more(suggested))?;
        }

        for (value, node) in by_value(section, "labels", &knob)? {
            let label = trimmed(translations(source, message!("file-a-label"), node)?);
            if let Some(known) = knob.values.iter_mut().find(|known| known.value == value) {
                known.label = Some(label);
            }
        }

        self.read_twins(section, &knob)?;
        self.all.push(knob);
        self.bytes.push(section.byte);
        Ok(())
    }

    fn read_twins(&mut self, section: &mut Section<'_>, knob: &Knob) -> Read<()> {
        for (value, node) in by_value(section, "experiments", knob)? {
            let byte = node.span().start;
            let error = |message| section.source.error_at(byte, message);
            let name = node
                .get_ref()
                .as_str()
                .ok_or_else(|| error(message!("file-expected-twin")))?;
            if value == knob.default {
                return Err(error(message!("file-twin-for-default")));
            }

            let twins = self
                .twins
                .get_or_insert_with(|| Twins { knob: knob.name.clone(), by_value: BTreeMap::new() });
            if twins.knob != knob.name {
                return Err(error(message!("file-several-twin-knobs")));
            }
            twins.by_value.insert(value, At { value: name.to_string(), byte });
        }
        Ok(())
    }

    /// Checks that a knob has this name and this value.
    pub(crate) fn check(&self, name: &str, value: &str) -> Result<(), UnknownChoice> {
        check_choice(&self.all, name, value)
    }

    /// The knob that the file names at `byte`.
    pub(crate) fn named(&self, source: Source<'_>, name: &str, byte: usize) -> Read<&Knob> {
        if let Some(knob) = self.all.iter().find(|knob| knob.name == name) {
            return Ok(knob);
        }

        let knobs: Vec<String> = self.all.iter().map(|knob| knob.name.clone()).collect();
        let message = if knobs.is_empty() {
            message!("file-undeclared-knob", name)
        } else {
            UnknownChoice::Knob { name: name.to_string(), knobs }.to_message()
        };
        Err(source.error_at(byte, message))
    }

    pub(crate) fn defaults(&self) -> Choices {
        self.all
            .iter()
            .map(|knob| (knob.name.clone(), knob.default.clone()))
            .collect()
    }

    /// All combinations of values, in the order of the file. The last knob changes fastest.
    pub(crate) fn combinations(&self) -> Vec<Choices> {
        let mut combinations = vec![Choices::new()];
        for knob in &self.all {
            let mut longer = Vec::new();
            for choices in &combinations {
                for KnobValue { value, .. } in &knob.values {
                    let mut choices = choices.clone();
                    choices.insert(knob.name.clone(), value.clone());
                    longer.push(choices);
                }
            }
            combinations = longer;
        }
        combinations
    }

    pub(crate) fn selects_twins(&self, knob: &str) -> bool {
        self.twins.as_ref().is_some_and(|twins| twins.knob == knob)
    }

    pub(crate) fn names_twin(&self, name: &str) -> bool {
        self.twins
            .as_ref()
            .is_some_and(|twins| twins.by_value.values().any(|twin| twin.value == name))
    }

    /// The twin whose scenario these choices run.
    pub(crate) fn twin(&self, choices: &Choices) -> Option<At<&str>> {
        let twins = self.twins.as_ref()?;
        twins.by_value.get(choices.get(&twins.knob)?).map(At::as_deref)
    }

    /// Reads the value of `key` as a condition, such as `{ acks = ["0", "1"], commit = "before" }`.
    pub(crate) fn condition(&self, source: Source<'_>, key: &str, node: &Node<'_>) -> Read<Condition> {
        let DeValue::Table(table) = node.get_ref() else {
            let message = message!("file-invalid-knob-condition", key);
            return Err(source.error_at(node.span().start, message));
        };

        let mut condition = Condition::new();
        for (name, listed) in table {
            let knob = self.named(source, name.get_ref(), name.span().start)?;
            let nodes = one_or_more(listed);
            if nodes.is_empty() {
                let message = message!("file-empty-knob-condition", knob = knob.name);
                return Err(source.error_at(listed.span().start, message));
            }
            condition.insert(knob.name.clone(), read_known_values(source, knob, nodes)?);
        }
        Ok(condition)
    }

    /// Whether a fact is judged, which is to compare it with its expected value. For that, each knob that `condition`
    /// names must have one of the listed values in `choices`, and every other knob must have its default.
    pub(crate) fn judges(&self, condition: &Condition, choices: &Choices) -> bool {
        let mut unnamed = self.all.iter().filter(|knob| !condition.contains_key(&knob.name));
        matches(condition, choices) && unnamed.all(|knob| choices.get(&knob.name) == Some(&knob.default))
    }

    /// Refuses a knob that changes nothing. Declaring a knob does not by itself set the Kafka setting of that name.
    pub(crate) fn check_effects(&self, source: Source<'_>, variants: &[Variant]) -> Read<()> {
        for (Knob { name, .. }, byte) in self.all.iter().zip(&self.bytes) {
            // A knob has an effect if two variants differ although all the other knobs have the same values.
            let shows_effect = |a: &Variant, b: &Variant| {
                let other_knobs_agree = a
                    .choices
                    .iter()
                    .all(|(knob, value)| knob == name || b.choices.get(knob) == Some(value));
                other_knobs_agree && (a.experiment != b.experiment || a.presentation != b.presentation)
            };
            if !variants.iter().any(|a| variants.iter().any(|b| shows_effect(a, b))) {
                let message = message!("file-unused-knob", name);
                return Err(source.error_at(*byte, message));
            }
        }
        Ok(())
    }
}

/// Whether each knob in `condition` has one of its values.
pub(super) fn matches(condition: &Condition, choices: &Choices) -> bool {
    condition
        .iter()
        .all(|(knob, values)| choices.get(knob).is_some_and(|value| values.contains(value)))
}

pub(super) fn check_value(source: Source<'_>, knob: &Knob, value: &str, byte: usize) -> Read<()> {
    check_choice(std::slice::from_ref(knob), &knob.name, value)
        .map_err(|error| source.error_at(byte, error.to_message()))
}

fn read_value(source: Source<'_>, node: &Node<'_>) -> Read<String> {
    scalar_text(node).ok_or_else(|| source.error_at(node.span().start, message!("file-knob-value-type")))
}

/// Reads a value that `knob` must have.
fn read_known_value(source: Source<'_>, knob: &Knob, node: &Node<'_>) -> Read<String> {
    let value = read_value(source, node)?;
    check_value(source, knob, &value, node.span().start)?;
    Ok(value)
}

fn read_known_values(source: Source<'_>, knob: &Knob, nodes: &[Node<'_>]) -> Read<Vec<String>> {
    nodes
        .iter()
        .map(|node| read_known_value(source, knob, node))
        .collect()
}

/// The elements of an array, or else the node alone.
fn one_or_more<'n, 'a>(node: &'n Node<'a>) -> &'n [Node<'a>] {
    match node.get_ref().as_array() {
        Some(array) => array,
        None => std::slice::from_ref(node),
    }
}

/// Reads a knob's `values`.
fn read_values(section: &mut Section<'_>) -> Read<Vec<KnobValue>> {
    let what = message!("file-a-value-list");
    let At { value: nodes, byte } = section.list("values", &what)?;
    let mut values: Vec<KnobValue> = Vec::new();
    for node in nodes {
        let value = read_value(section.source, node)?;
        let error = |message| section.source.error_at(node.span().start, message);
        if value.is_empty() || !value.chars().all(is_bare) {
            return Err(error(message!("file-invalid-knob-value")));
        }
        if [SWITCH_KEY, ELSE_KEY].contains(&value.as_str()) {
            return Err(error(message!("file-reserved-knob-value")));
        }
        if values.iter().any(|known| known.value == value) {
            return Err(error(message!("file-duplicate-knob-value")));
        }
        values.push(KnobValue { value, label: None });
    }

    if values.len() < 2 {
        return Err(section.source.error_at(byte, must_be(&quoted("values"), &what)));
    }
    Ok(values)
}

/// The entries of an optional table whose keys are values of `knob`.
fn by_value<'a>(section: &mut Section<'a>, key: &'static str, knob: &Knob) -> Read<Vec<(String, &'a Node<'a>)>> {
    let table: Option<&DeTable<'_>> = section.optional(key, Section::table)?;
    let mut entries = Vec::new();
    for (value, node) in table.into_iter().flatten() {
        check_value(section.source, knob, value.get_ref(), value.span().start)?;
        entries.push((value.get_ref().to_string(), node));
    }
    Ok(entries)
}
