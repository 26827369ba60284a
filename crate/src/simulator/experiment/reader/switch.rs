//! Resolves a TOML tree for one combination of knob values.
//!
//! A switch, such as `{ knob = "acks", all = 3, else = 1 }`, is replaced by the case for the knob's value. A list
//! element with a condition such as `only = { acks = "all" }` is dropped unless the condition holds. Values keep their
//! positions in the file.

use toml::Spanned;
use toml::de::{DeArray, DeTable, DeValue};

use super::knobs::{Choices, ELSE_KEY, Knobs, SWITCH_KEY, check_value, matches};
use super::section::{Node, ONLY_KEY};
use super::source::{Read, Source};
use crate::basics::message::message;

/// The deepest nesting that is resolved. The TOML parser allows thousands of levels, which would overflow the stack.
const DEPTH_MAX: u32 = 32;

/// The resolved top-level entries whose keys are `wanted`.
pub(super) fn resolve<'a>(
    source: Source<'a>,
    knobs: &'a Knobs,
    choices: &'a Choices,
    root: &DeTable<'a>,
    wanted: impl Fn(&str) -> bool,
) -> Read<DeTable<'a>> {
    let resolver = Resolver { source, knobs, choices, depth: 0 };
    let entries = root.iter().filter(|(key, _)| wanted(key.get_ref()));
    entries
        .map(|(key, node)| Ok((key.clone(), resolver.node(node)?)))
        .collect()
}

#[derive(Clone, Copy)]
struct Resolver<'a> {
    source: Source<'a>,
    knobs: &'a Knobs,
    choices: &'a Choices,
    depth: u32,
}

impl<'a> Resolver<'a> {
    fn node(mut self, node: &Node<'a>) -> Read<Node<'a>> {
        if self.depth == DEPTH_MAX {
            return Err(self
                .source
                .error_at(node.span().start, message!("file-nested-too-deeply", max = DEPTH_MAX)));
        }
        self.depth += 1;

        let value = match node.get_ref() {
            DeValue::Table(table) => match table.get(SWITCH_KEY) {
                Some(name) => return self.switch(node, table, name),
                None => {
                    let entries = table.iter().map(|(key, node)| Ok((key.clone(), self.node(node)?)));
                    DeValue::Table(entries.collect::<Read<_>>()?)
                }
            },
            DeValue::Array(array) => DeValue::Array(self.array(array)?),
            scalar => scalar.clone(),
        };
        Ok(Spanned::new(node.span(), value))
    }

    fn array(self, array: &DeArray<'a>) -> Read<DeArray<'a>> {
        let mut kept = DeArray::new();
        for element in array {
            // `only` is tested before the element is resolved, so its switches need no case for the excluded values.
            if !self.exists(element)? {
                continue;
            }
            let element = self.node(element)?;
            // The case of a switch can have its own `only`.
            if self.exists(&element)? {
                kept.push(element);
            }
        }
        Ok(kept)
    }

    fn exists(self, element: &Node<'a>) -> Read<bool> {
        let Some(only) = element.get_ref().get(ONLY_KEY) else { return Ok(true) };
        let condition = self.knobs.condition(self.source, ONLY_KEY, &self.node(only)?)?;
        Ok(matches(&condition, self.choices))
    }

    /// Resolves a switch, such as `{ knob = "acks", all = 3, else = 1 }`. `name` is the value of its `knob`.
    fn switch(self, node: &Node<'a>, table: &DeTable<'a>, name: &Node<'a>) -> Read<Node<'a>> {
        let byte = name.span().start;
        let Some(name) = name.get_ref().as_str() else {
            return Err(self.source.error_at(byte, message!("file-invalid-switch")));
        };
        let knob = self.knobs.named(self.source, name, byte)?;
        let chosen = self.choices.get(name).unwrap_or(&knob.default);

        // A switch without cases stands for the knob's value.
        if table.len() == 1 {
            return Ok(Spanned::new(node.span(), toml_value(chosen)));
        }

        for case in table
            .keys()
            .filter(|key| ![SWITCH_KEY, ELSE_KEY].contains(&key.get_ref().as_ref()))
        {
            check_value(self.source, knob, case.get_ref(), case.span().start)?;
        }

        let Some(case) = table.get(chosen.as_str()).or_else(|| table.get(ELSE_KEY)) else {
            // The message shows the case to add, in quotes if TOML needs them around that key.
            let key = if chosen.contains('.') || !chosen.is_ascii() { format!("\"{chosen}\"") } else { chosen.clone() };
            let message = message!("file-missing-case", name, key);
            return Err(self.source.error_at(node.span().start, message));
        };
        self.node(case)
    }
}

/// A knob's value as TOML: an integer or a boolean if it is written exactly like one, otherwise a string.
fn toml_value(text: &str) -> DeValue<'_> {
    let is_typed = text.parse::<bool>().is_ok() || text.parse::<i64>().is_ok_and(|int| int.to_string() == text);
    if is_typed && let Ok(value) = DeValue::parse(text) {
        return value.into_inner();
    }
    DeValue::String(text.into())
}
