//! A TOML table that is read key by key: what is asked for is known, and what is left over is an error that names the
//! nearest known key.

use std::collections::BTreeMap;

use toml::Spanned;
use toml::de::{DeTable, DeValue};

use crate::experiment::expression::Value;
use crate::experiment::syntax::{self, SyntaxError, did_you_mean};
use crate::experiment::{Party, Text};
use crate::node::Duration;

/// The key with which a table in a list exists only for some knob values.
pub const ONLY_KEY: &str = "only";

/// A TOML value with its position in the file.
pub type Node<'a> = Spanned<DeValue<'a>>;

/// What is wrong in a file, and where. Lines and columns count from 1.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FileError {
    pub file: String,
    pub line: u32,
    pub column: u32,
    pub message: String,
}

impl std::fmt::Display for FileError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let FileError { file, line, column, message } = self;
        write!(f, "{file}:{line}:{column}: {message}")
    }
}

impl std::error::Error for FileError {}

/// The file's name and text, which errors point into.
#[derive(Debug, Clone, Copy)]
pub struct Source<'a> {
    pub file: &'a str,
    pub text: &'a str,
}

impl Source<'_> {
    pub fn error_at(&self, byte: usize, message: impl Into<String>) -> FileError {
        let (line, column) = line_and_column(self.text, byte);
        FileError { file: self.file.to_string(), line, column, message: message.into() }
    }

    /// Where in the file an error inside a quoted text is. A text in three quotes begins on the line below them.
    pub fn inside(&self, text: At<&str>, error: &SyntaxError) -> FileError {
        let mut found = self.error_at(text.byte, error.message.clone());
        let after = self.text.get(text.byte..).unwrap_or("");
        let quotes = if after.starts_with("\"\"\"") || after.starts_with("'''") { 3 } else { 1 };
        let begins_below = quotes == 3 && after[3..].starts_with('\n');
        let below = error.line - 1 + u32::from(begins_below);
        found.column = if below > 0 { error.column } else { found.column + quotes + error.column - 1 };
        found.line += below;
        found
    }
}

/// Both count from 1.
pub fn line_and_column(text: &str, byte: usize) -> (u32, u32) {
    let before = text.get(..byte).unwrap_or(text);
    let line = before.matches('\n').count() as u32 + 1;
    (line, before.rsplit('\n').next().unwrap_or("").chars().count() as u32 + 1)
}

/// A value with the place where it stands.
#[derive(Debug, Clone, Copy)]
pub struct At<T> {
    pub value: T,
    pub byte: usize,
}

impl At<String> {
    pub fn as_deref(&self) -> At<&str> {
        At { value: &self.value, byte: self.byte }
    }
}

pub struct Section<'a> {
    pub source: Source<'a>,
    /// As a reader would look for it, e.g. `[[fault]]`.
    name: String,
    table: &'a DeTable<'a>,
    pub byte: usize,
    known: Vec<&'static str>,
    /// Whether it is in a list, where it may have `only`.
    is_element: bool,
}

pub type Read<T> = Result<T, FileError>;

impl<'a> Section<'a> {
    pub fn new(source: Source<'a>, name: &str, table: &'a DeTable<'a>, byte: usize) -> Section<'a> {
        Section { source, name: name.to_string(), table, byte, known: Vec::new(), is_element: false }
    }

    pub fn root(source: Source<'a>, table: &'a DeTable<'a>) -> Section<'a> {
        Section::new(source, "an experiment", table, 0)
    }

    /// A value that must be a table.
    pub fn of(source: Source<'a>, name: &str, node: &'a Node<'a>) -> Read<Section<'a>> {
        match node.get_ref() {
            DeValue::Table(table) => Ok(Section::new(source, name, table, node.span().start)),
            _ => Err(source.error_at(node.span().start, format!("{name} must be a table"))),
        }
    }

    /// A table in a list.
    pub fn element(source: Source<'a>, name: &str, node: &'a Node<'a>) -> Read<Section<'a>> {
        Ok(Section { is_element: true, ..Section::of(source, name, node)? })
    }

    /// Accepts keys that are read elsewhere.
    pub fn allow(&mut self, keys: &[&'static str]) {
        self.known.extend(keys);
    }

    /// Every key that nobody asked for is one too many.
    pub fn finish(self) -> Read<()> {
        let valid = || self.known.iter().copied().chain(self.is_element.then_some(ONLY_KEY));
        let unknown = self.table.keys().find(|key| !valid().any(|known| known == key.get_ref()));
        let Some(key) = unknown else { return Ok(()) };
        let near = did_you_mean(key.get_ref(), valid());
        let known = if near.is_empty() { format!(": it has {}", self.known.join(", ")) } else { near };
        let message = format!("{} has no key `{}`{known}", self.name, key.get_ref());
        Err(self.source.error_at(key.span().start, message))
    }

    pub fn error(&self, message: impl Into<String>) -> FileError {
        self.source.error_at(self.byte, message)
    }

    pub fn has(&self, key: &str) -> bool {
        self.table.contains_key(key)
    }

    pub fn value(&mut self, key: &'static str) -> Option<&'a Node<'a>> {
        if !self.known.contains(&key) {
            self.known.push(key);
        }
        self.table.get(key)
    }

    /// What `read` makes of `key`, if the table has it.
    pub fn optional<T>(
        &mut self,
        key: &'static str,
        read: impl FnOnce(&mut Self, &'static str) -> Read<T>,
    ) -> Read<Option<T>> {
        self.value(key).map(|_| read(self, key)).transpose()
    }

    pub fn needed(&mut self, key: &'static str, what: &str) -> Read<&'a Node<'a>> {
        if let Some(value) = self.value(key) {
            return Ok(value);
        }
        // A key that is missing was often only misspelt.
        let misspelt = self.table.keys().find(|found| {
            let found: &str = found.get_ref();
            !self.known.contains(&found) && syntax::nearest(found, [key]).is_some()
        });
        Err(match misspelt {
            Some(found) => {
                let message = format!("{} has no key `{}` (did you mean `{key}`?)", self.name, found.get_ref());
                self.source.error_at(found.span().start, message)
            }
            None => self.error(format!("{} needs `{key}`: {what}", self.name)),
        })
    }

    fn wrong(&self, key: &str, value: &Node<'a>, what: &str) -> FileError {
        self.source.error_at(value.span().start, format!("`{key}` must be {what}"))
    }

    pub fn text(&mut self, key: &'static str) -> Read<At<&'a str>> {
        let value = self.needed(key, "a text")?;
        match value.get_ref() {
            DeValue::String(text) => Ok(At { value: text.as_ref(), byte: value.span().start }),
            _ => Err(self.wrong(key, value, "a text")),
        }
    }

    pub fn is_text(&self, key: &str) -> bool {
        matches!(self.table.get(key).map(Spanned::get_ref), Some(DeValue::String(_)))
    }

    pub fn truth(&mut self, key: &'static str, default: bool) -> Read<bool> {
        match self.value(key) {
            None => Ok(default),
            Some(value) => match value.get_ref() {
                DeValue::Boolean(truth) => Ok(*truth),
                _ => Err(self.wrong(key, value, "true or false")),
            },
        }
    }

    /// A node by its id or a client by its name.
    pub fn party(&mut self, key: &'static str) -> Read<At<Party>> {
        let what = "a node's id or a client's name";
        let value = self.needed(key, what)?;
        party_of(value).ok_or_else(|| self.wrong(key, value, what))
    }

    /// Several of them, and where their list begins.
    pub fn parties(&mut self, key: &'static str) -> Read<(Vec<At<Party>>, usize)> {
        let what = "a list of nodes' ids and clients' names";
        let value = self.needed(key, what)?;
        let parties = value.get_ref().as_array().and_then(|array| array.iter().map(party_of).collect());
        parties.map(|parties| (parties, value.span().start)).ok_or_else(|| self.wrong(key, value, what))
    }

    /// `[[1, 2], [2, 3]]`.
    pub fn int_lists(&mut self, key: &'static str) -> Read<At<Vec<Vec<i32>>>> {
        let what = "a list of lists of nodes, e.g. [[1, 2], [2, 3]]";
        let value = self.needed(key, what)?;
        let list =
            |item: &Node<'a>| item.get_ref().as_array()?.iter().map(|item| i32::try_from(int_of(item)?).ok()).collect();
        let lists = value.get_ref().as_array().and_then(|array| array.iter().map(list).collect());
        lists
            .map(|value_of| At { value: value_of, byte: value.span().start })
            .ok_or_else(|| self.wrong(key, value, what))
    }

    /// One of these words.
    pub fn word<T: Copy>(&mut self, key: &'static str, words: &[(&str, T)]) -> Read<T> {
        let At { value, byte } = self.text(key)?;
        one_of(self.source, value, byte, words)
    }

    pub fn words<T: Copy>(&mut self, key: &'static str, words: &[(&str, T)]) -> Read<Vec<T>> {
        let texts = self.texts(key)?;
        texts.into_iter().map(|text| one_of(self.source, text.value, text.byte, words)).collect()
    }

    /// An optional list whose items must be among `valid`.
    pub fn names<'n>(&mut self, key: &'static str, valid: impl Iterator<Item = &'n str>) -> Read<Option<Vec<String>>> {
        let valid: Vec<(&str, &str)> = valid.map(|name| (name, name)).collect();
        self.optional(key, |section, key| Ok(section.words(key, &valid)?.into_iter().map(str::to_string).collect()))
    }

    pub fn list(&mut self, key: &'static str, what: &str) -> Read<At<&'a [Node<'a>]>> {
        let value = self.needed(key, what)?;
        let DeValue::Array(array) = value.get_ref() else { return Err(self.wrong(key, value, what)) };
        Ok(At { value: array, byte: value.span().start })
    }

    fn texts(&mut self, key: &'static str) -> Read<Vec<At<&'a str>>> {
        let value = self.needed(key, "a list of texts")?;
        let DeValue::Array(array) = value.get_ref() else { return Err(self.wrong(key, value, "a list of texts")) };
        let text = |item: &'a Node<'a>| match item.get_ref() {
            DeValue::String(text) => Ok(At { value: text.as_ref(), byte: item.span().start }),
            _ => Err(self.wrong(key, item, "a list of texts")),
        };
        array.iter().map(text).collect()
    }

    pub fn ints(&mut self, key: &'static str) -> Read<Vec<At<i64>>> {
        let value = self.needed(key, "a list of whole numbers")?;
        let wrong = |value| self.wrong(key, value, "a list of whole numbers");
        let DeValue::Array(array) = value.get_ref() else { return Err(wrong(value)) };
        let int = |item| int_of(item).map(|int| At { value: int, byte: item.span().start }).ok_or_else(|| wrong(item));
        array.iter().map(int).collect()
    }

    pub fn int<T: TryFrom<i64>>(&mut self, key: &'static str, default: Option<T>) -> Read<At<T>> {
        let what = "a whole number";
        let (value, byte) = match (self.table.contains_key(key), default) {
            (false, Some(default)) => {
                self.known.push(key);
                return Ok(At { value: default, byte: self.byte });
            }
            _ => {
                let value = self.needed(key, what)?;
                (value, value.span().start)
            }
        };
        let number = int_of(value).and_then(|int| T::try_from(int).ok());
        number.map(|value| At { value, byte }).ok_or_else(|| self.wrong(key, value, what))
    }

    /// `"20 ms"`, `"6.5 s"`.
    pub fn duration(&mut self, key: &'static str, default: Option<Duration>) -> Read<At<Duration>> {
        if let (false, Some(value)) = (self.has(key), default) {
            self.known.push(key);
            return Ok(At { value, byte: self.byte });
        }
        let what = "a duration, e.g. \"20 ms\" or \"6.5 s\"";
        let value = self.needed(key, what)?;
        let duration = match value.get_ref() {
            DeValue::String(text) => syntax::duration(text),
            _ => None,
        };
        let byte = value.span().start;
        duration.map(|value| At { value, byte }).ok_or_else(|| self.wrong(key, value, what))
    }

    pub fn section(&mut self, key: &'static str, name: &str) -> Read<Section<'a>> {
        let byte = self.needed(key, "a table")?.span().start;
        Ok(Section::new(self.source, name, self.table(key)?, byte))
    }

    pub fn table(&mut self, key: &'static str) -> Read<&'a DeTable<'a>> {
        let value = self.needed(key, "a table")?;
        value.get_ref().as_table().ok_or_else(|| self.wrong(key, value, "a table"))
    }

    /// `[[key]]`, none of them being fine.
    pub fn sections(&mut self, key: &'static str, name: &str) -> Read<Vec<Section<'a>>> {
        let Some(value) = self.value(key) else { return Ok(Vec::new()) };
        let DeValue::Array(array) = value.get_ref() else { return Err(self.wrong(key, value, "a list of tables")) };
        let table = |item: &'a Node<'a>| match item.get_ref() {
            DeValue::Table(_) => Section::element(self.source, name, item),
            _ => Err(self.wrong(key, item, "a list of tables")),
        };
        array.iter().map(table).collect()
    }

    /// `{ en = …, zh = … }`.
    pub fn localized(&mut self, key: &'static str) -> Read<Text> {
        self.translations(key).map(trimmed)
    }

    pub fn into_localized(self) -> Read<Text> {
        self.into_translations().map(trimmed)
    }

    /// The English and the Chinese text. A plain text, or a table with one language, serves for both.
    pub fn translations(&mut self, key: &'static str) -> Read<[At<&'a str>; 2]> {
        if self.is_text(key) {
            return self.text(key).map(|text| [text; 2]);
        }
        self.section(key, &format!("`{key}`"))?.into_translations()
    }

    fn into_translations(mut self) -> Read<[At<&'a str>; 2]> {
        let zh = self.optional("zh", Section::text)?;
        let en = match zh {
            Some(zh) => self.optional("en", Section::text)?.unwrap_or(zh),
            None => self.text("en")?,
        };
        self.finish()?;
        Ok([en, zh.unwrap_or(en)])
    }

    /// Kafka's own keys: any name, a text, number or truth each.
    pub fn config(&mut self, key: &'static str) -> Read<BTreeMap<String, String>> {
        let Some(value) = self.value(key) else { return Ok(BTreeMap::new()) };
        let DeValue::Table(table) = value.get_ref() else { return Err(self.wrong(key, value, "a table")) };
        let mut config = BTreeMap::new();
        for (name, value) in table {
            let text = match (scalar_text(value), value.get_ref()) {
                (Some(text), _) => text,
                (_, DeValue::Integer(_)) => return Err(self.wrong(name.get_ref(), value, "a number of 64 bits")),
                (_, DeValue::Table(_)) => {
                    let message = format!("write \"{}.…\" in quotes: Kafka's keys contain dots", name.get_ref());
                    return Err(self.source.error_at(name.span().start, message));
                }
                _ => return Err(self.wrong(name.get_ref(), value, "a text, a whole number, true or false")),
            };
            config.insert(name.get_ref().to_string(), text);
        }
        Ok(config)
    }
}

fn trimmed([en, zh]: [At<&str>; 2]) -> Text {
    Text { en: en.value.trim().to_string(), zh: zh.value.trim().to_string() }
}

fn party_of(value: &Node<'_>) -> Option<At<Party>> {
    let party = match value.get_ref() {
        DeValue::String(name) => Party::Client(name.to_string()),
        _ => Party::Node(int_of(value).and_then(|int| i32::try_from(int).ok())?),
    };
    Some(At { value: party, byte: value.span().start })
}

/// A string, integer or boolean as text.
pub fn scalar_text(node: &Node<'_>) -> Option<String> {
    match node.get_ref() {
        DeValue::String(text) => Some(text.to_string()),
        DeValue::Boolean(truth) => Some(truth.to_string()),
        _ => int_of(node).map(|int| int.to_string()),
    }
}

/// A value that an expression can be compared with.
pub fn literal(source: Source<'_>, node: &Node<'_>) -> Read<Value> {
    let wrong = || {
        let wanted = "expected a whole number, true, false, a text, or a list of numbers or of texts";
        source.error_at(node.span().start, wanted)
    };
    match node.get_ref() {
        DeValue::Boolean(truth) => Ok(Value::Bool(*truth)),
        DeValue::String(text) => Ok(Value::Text(text.to_string())),
        DeValue::Array(array) => {
            let texts = array.iter().map(|value| value.get_ref().as_str().map(str::to_string));
            let numbers = array.iter().map(int_of).collect::<Option<Vec<i64>>>().map(Value::List);
            numbers.or_else(|| texts.collect::<Option<Vec<String>>>().map(Value::Texts)).ok_or_else(wrong)
        }
        _ => int_of(node).map(Value::Int).ok_or_else(wrong),
    }
}

fn int_of(value: &Node<'_>) -> Option<i64> {
    match value.get_ref() {
        DeValue::Integer(int) => i64::from_str_radix(int.as_str(), int.radix()).ok(),
        _ => None,
    }
}

fn one_of<T: Copy>(source: Source<'_>, word: &str, byte: usize, words: &[(&str, T)]) -> Read<T> {
    let found = words.iter().find(|(spelt, _)| *spelt == word);
    found.map(|(_, value)| *value).ok_or_else(|| {
        let near = did_you_mean(word, words.iter().map(|(spelt, _)| *spelt));
        let all: Vec<&str> = words.iter().map(|(spelt, _)| *spelt).collect();
        let right = if near.is_empty() { format!(": there are {}", all.join(", ")) } else { near };
        source.error_at(byte, format!("there is no `{word}` here{right}"))
    })
}
