//! A TOML table that is read key by key. A key that nothing reads is an error that names the nearest valid key.
//!
//! Methods such as [`Section::text`] and [`Section::int`] read one type of value. They return a [`Read`], which has an
//! error if the key is missing or has another type. Three methods take such a method, and change that:
//!
//! | Method     | If the key is absent         | If the value is invalid      |
//! | ---------- | ---------------------------- | ---------------------------- |
//! | `optional` | `Ok(None)`                   | Returns the error            |
//! | `checked`  | Reports it, and gives `None` | Reports it, and gives `None` |
//! | `given`    | `None`                       | Reports it, and gives `None` |
//!
//! For example, `section.given("title", Section::text)` reads an optional title. A reported error is recorded in the
//! [`Source`], and reading continues. An [`At`] is a value with its `byte` position in the file.

use toml::Spanned;
use toml::de::{DeTable, DeValue};

use super::FileError;
use super::source::{At, Read, Source};
use crate::basics::message::{Argument, Message, message};
use crate::basics::ordered::BTreeMap;
use crate::basics::spelling::{excerpt, nearest};
use crate::protocol::node::Duration;
use crate::simulator::experiment::Text;
use crate::simulator::script::Party;
use crate::simulator::script::expression::Value;
use crate::simulator::script::syntax;
use crate::simulator::sim::Verb;

/// The key with which a table in a list exists only for some values of a knob, which is a choice of the reader.
pub(super) const ONLY_KEY: &str = "only";

/// A TOML value with its position in the file.
pub(super) type Node<'a> = Spanned<DeValue<'a>>;

/// Kafka settings, each with the position of its key.
pub(super) type Config = BTreeMap<String, At<String>>;

pub(super) fn without_positions(config: &Config) -> BTreeMap<String, String> {
    config
        .iter()
        .map(|(key, value)| (key.clone(), value.value.clone()))
        .collect()
}

pub(super) struct Section<'a> {
    pub source: Source<'a>,
    /// The table's name as a reader would look for it, such as `[[fault]]`.
    name: Message,
    table: &'a DeTable<'a>,
    /// The table's position in the file.
    pub byte: usize,
    /// The keys that have been asked for, whether or not the table has them. These are the valid keys.
    known: Vec<&'static str>,
    /// The positions of the keys that were reported as misspellings of a required key.
    misspelt: Vec<usize>,
    /// Whether the table is in a list, where it may have `only`.
    is_element: bool,
}

impl<'a> Section<'a> {
    pub(crate) fn new(source: Source<'a>, name: Message, table: &'a DeTable<'a>, byte: usize) -> Section<'a> {
        Section { source, name, table, byte, known: Vec::new(), misspelt: Vec::new(), is_element: false }
    }

    pub(crate) fn root(source: Source<'a>, table: &'a DeTable<'a>) -> Section<'a> {
        Section::new(source, message!("file-an-experiment"), table, 0)
    }

    /// A value that must be a table.
    pub(crate) fn of(source: Source<'a>, name: Message, node: &'a Node<'a>) -> Read<Section<'a>> {
        match node.get_ref() {
            DeValue::Table(table) => Ok(Section::new(source, name, table, node.span().start)),
            _ => Err(source.error_at(node.span().start, must_be(&name, &message!("file-a-table")))),
        }
    }

    /// A table in a list.
    pub(crate) fn element(source: Source<'a>, name: Message, node: &'a Node<'a>) -> Read<Section<'a>> {
        Ok(Section { is_element: true, ..Section::of(source, name, node)? })
    }

    /// Accepts keys that are read elsewhere.
    pub(crate) fn allow(&mut self, keys: &[&'static str]) {
        self.known.extend(keys);
    }

    /// Reports every key that was not read.
    pub(crate) fn finish(self) {
        let element_keys: &[&str] = if self.is_element { &[ONLY_KEY] } else { &[] };
        let valid = || self.known.iter().chain(element_keys).copied();

        for key in self.table.keys() {
            let is_valid = valid().any(|known| known == key.get_ref());
            if is_valid || self.misspelt.contains(&key.span().start) {
                continue;
            }

            let unknown = message!("file-unknown-key", table = self.name, key = excerpt(key.get_ref()));
            let with_advice = match nearest(key.get_ref(), valid()) {
                Some(nearest) => message!("did-you-mean", message = unknown, nearest),
                None => unknown.with_detail(&message!("file-its-keys", keys = self.known.join(", "))),
            };
            self.source.report_at(key.span().start, with_advice);
        }
    }

    /// Reads `key` with `read`. An error is reported, and reading continues.
    pub(crate) fn checked<T>(
        &mut self,
        key: &'static str,
        read: impl FnOnce(&mut Self, &'static str) -> Read<T>,
    ) -> Option<T> {
        let result = read(self, key);
        self.source.recover(result)
    }

    /// Like [`Section::checked`], for a key that may be absent.
    pub(crate) fn given<T>(
        &mut self,
        key: &'static str,
        read: impl FnOnce(&mut Self, &'static str) -> Read<T>,
    ) -> Option<T> {
        let result = self.optional(key, read);
        self.source.recover(result).flatten()
    }

    /// The position of a key's value, or of this table if it lacks the key.
    pub(crate) fn byte_of(&self, key: &str) -> usize {
        self.table.get(key).map_or(self.byte, |value| value.span().start)
    }

    pub(crate) fn error(&self, message: Message) -> FileError {
        self.source.error_at(self.byte, message)
    }

    pub(crate) fn has(&self, key: &str) -> bool {
        self.table.contains_key(key)
    }

    /// The value of `key`, if the table has it. Asking for a key makes it valid.
    pub(crate) fn value(&mut self, key: &'static str) -> Option<&'a Node<'a>> {
        if !self.known.contains(&key) {
            self.known.push(key);
        }
        self.table.get(key)
    }

    /// Reads `key` with `read`, if the table has it.
    pub(crate) fn optional<T>(
        &mut self,
        key: &'static str,
        read: impl FnOnce(&mut Self, &'static str) -> Read<T>,
    ) -> Read<Option<T>> {
        match self.value(key) {
            Some(_) => read(self, key).map(Some),
            None => Ok(None),
        }
    }

    /// The value of a required key. `what` describes the value, for the error if the key is missing.
    pub(crate) fn required(&mut self, key: &'static str, what: &Message) -> Read<&'a Node<'a>> {
        if let Some(value) = self.value(key) {
            return Ok(value);
        }

        // A key that is missing was often only misspelt.
        let misspelt = self.table.keys().find(|found| {
            let found: &str = found.get_ref();
            !self.known.contains(&found) && nearest(found, [key]).is_some()
        });

        let Some(found) = misspelt else {
            return Err(self.error(message!("file-missing-key", table = self.name, key, what)));
        };

        self.misspelt.push(found.span().start);
        let message = message!("file-unknown-key", table = self.name, key = found.get_ref().to_string());
        Err(self
            .source
            .error_at(found.span().start, message!("did-you-mean", message, nearest = key)))
    }

    /// The error that the value of `key` must be `what`.
    fn type_error(&self, key: &str, value: &Node<'a>, what: &Message) -> FileError {
        self.source.error_at(value.span().start, must_be(&quoted(key), what))
    }

    pub(crate) fn text(&mut self, key: &'static str) -> Read<At<&'a str>> {
        let value = self.required(key, &message!("file-a-string"))?;
        let text = value
            .get_ref()
            .as_str()
            .ok_or_else(|| self.type_error(key, value, &message!("file-a-string")))?;
        Ok(At { value: text, byte: value.span().start })
    }

    pub(crate) fn is_text(&self, key: &str) -> bool {
        matches!(self.table.get(key).map(Spanned::get_ref), Some(DeValue::String(_)))
    }

    pub(crate) fn boolean(&mut self, key: &'static str, default: bool) -> Read<bool> {
        let Some(value) = self.value(key) else { return Ok(default) };
        value
            .get_ref()
            .as_bool()
            .ok_or_else(|| self.type_error(key, value, &message!("file-a-boolean")))
    }

    /// A node by its id or a client by its name.
    pub(crate) fn party(&mut self, key: &'static str) -> Read<At<Party>> {
        let what = &message!("file-a-party");
        let value = self.required(key, what)?;
        party_of(value).ok_or_else(|| self.type_error(key, value, what))
    }

    /// A list of node ids and client names, and its position.
    pub(crate) fn parties(&mut self, key: &'static str) -> Read<(Vec<At<Party>>, usize)> {
        let what = &message!("file-a-party-list");
        let value = self.required(key, what)?;
        let parties = value
            .get_ref()
            .as_array()
            .and_then(|array| array.iter().map(party_of).collect());
        let parties = parties.ok_or_else(|| self.type_error(key, value, what))?;
        Ok((parties, value.span().start))
    }

    /// A list of lists of node ids, such as `[[1, 2], [2, 3]]`.
    pub(crate) fn int_lists(&mut self, key: &'static str) -> Read<At<Vec<Vec<i32>>>> {
        let what = &message!("file-a-list-of-node-lists");
        let value = self.required(key, what)?;
        let lists = value
            .get_ref()
            .as_array()
            .and_then(|array| array.iter().map(int_list_of).collect());
        let lists = lists.ok_or_else(|| self.type_error(key, value, what))?;
        Ok(At { value: lists, byte: value.span().start })
    }

    /// Reads one of `words`, and returns the value that it stands for.
    pub(crate) fn word<T: Copy>(&mut self, key: &'static str, words: &[(&str, T)]) -> Read<T> {
        let At { value, byte } = self.text(key)?;
        one_of(self.source, value, byte, words)
    }

    pub(crate) fn words<T: Copy>(&mut self, key: &'static str, words: &[(&str, T)]) -> Read<Vec<T>> {
        let texts = self.texts(key)?;
        texts
            .into_iter()
            .map(|text| one_of(self.source, text.value, text.byte, words))
            .collect()
    }

    /// Reads one of `faults`, under any of its names.
    pub(crate) fn fault<T: Copy>(&mut self, key: &'static str, faults: &[(&str, T)]) -> Read<T> {
        let text = self.text(key)?;
        one_of_faults(self.source, text, faults)
    }

    pub(crate) fn faults<T: Copy>(&mut self, key: &'static str, faults: &[(&str, T)]) -> Read<Vec<T>> {
        let texts = self.texts(key)?;
        texts
            .into_iter()
            .map(|text| one_of_faults(self.source, text, faults))
            .collect()
    }

    /// An optional list whose items must be among `valid`.
    pub(crate) fn names<'n>(
        &mut self,
        key: &'static str,
        valid: impl Iterator<Item = &'n str>,
    ) -> Read<Option<Vec<String>>> {
        let valid: Vec<(&str, &str)> = valid.map(|name| (name, name)).collect();
        self.optional(key, |section, key| Ok(section.words(key, &valid)?.into_iter().map(str::to_string).collect()))
    }

    /// A required array. `what` describes it in an error.
    pub(crate) fn list(&mut self, key: &'static str, what: &Message) -> Read<At<&'a [Node<'a>]>> {
        let value = self.required(key, what)?;
        let DeValue::Array(array) = value.get_ref() else { return Err(self.type_error(key, value, what)) };
        Ok(At { value: array, byte: value.span().start })
    }

    pub(crate) fn texts(&mut self, key: &'static str) -> Read<Vec<At<&'a str>>> {
        let what = &message!("file-a-string-list");
        let array = self.list(key, what)?.value;
        let text = |item: &'a Node<'a>| match item.get_ref() {
            DeValue::String(text) => Ok(At { value: text.as_ref(), byte: item.span().start }),
            _ => Err(self.type_error(key, item, what)),
        };
        array.iter().map(text).collect()
    }

    /// A list of strings, or a single string.
    pub(crate) fn text_or_texts(&mut self, key: &'static str) -> Read<Vec<At<&'a str>>> {
        if self.is_text(key) { Ok(vec![self.text(key)?]) } else { self.texts(key) }
    }

    /// Like [`Section::text_or_texts`], without the positions.
    pub(crate) fn one_or_more_texts(&mut self, key: &'static str) -> Read<Vec<String>> {
        Ok(self
            .text_or_texts(key)?
            .into_iter()
            .map(|text| text.value.to_string())
            .collect())
    }

    pub(crate) fn ints(&mut self, key: &'static str) -> Read<Vec<At<i64>>> {
        let what = &message!("file-an-integer-list");
        let array = self.list(key, what)?.value;
        let int = |item| match int_of(item) {
            Some(value) => Ok(At { value, byte: item.span().start }),
            None => Err(self.type_error(key, item, what)),
        };
        array.iter().map(int).collect()
    }

    /// An integer. Without a `default`, the key is required.
    pub(crate) fn int<T: TryFrom<i64>>(&mut self, key: &'static str, default: Option<T>) -> Read<At<T>> {
        let is_absent = self.value(key).is_none();
        if is_absent && let Some(value) = default {
            return Ok(At { value, byte: self.byte });
        }

        let what = &message!("file-an-integer");
        let value = self.required(key, what)?;
        let number = int_of(value).and_then(|int| T::try_from(int).ok());
        let number = number.ok_or_else(|| self.type_error(key, value, what))?;
        Ok(At { value: number, byte: value.span().start })
    }

    /// A duration such as `"20 ms"` or `"6.5 s"`. Without a `default`, the key is required.
    pub(crate) fn duration(&mut self, key: &'static str, default: Option<Duration>) -> Read<At<Duration>> {
        let is_absent = self.value(key).is_none();
        if is_absent && let Some(value) = default {
            return Ok(At { value, byte: self.byte });
        }

        let what = message!("file-a-string-with", content = message!("duration-example"));
        let value = self.required(key, &what)?;
        let duration = duration_of(value).ok_or_else(|| self.type_error(key, value, &what))?;
        Ok(At { value: duration, byte: value.span().start })
    }

    /// A list of durations, or a single duration.
    pub(crate) fn one_or_more_durations(&mut self, key: &'static str) -> Read<Vec<Duration>> {
        if self.is_text(key) {
            return Ok(vec![self.duration(key, None)?.value]);
        }

        let what = message!("file-a-string-with", content = message!("duration-example"));
        let nodes = self.list(key, &what)?.value.iter();
        nodes
            .map(|node| duration_of(node).ok_or_else(|| self.type_error(key, node, &what)))
            .collect()
    }

    /// A number of milliseconds or a duration; zero if absent.
    pub(crate) fn milliseconds(&mut self, key: &'static str) -> Read<At<Duration>> {
        const MICROSECONDS_PER_MS: u64 = 1000;

        if self.is_text(key) {
            return self.duration(key, None);
        }
        self.int::<u64>(key, Some(0))
            .map(|ms| At { value: Duration(ms.value.saturating_mul(MICROSECONDS_PER_MS)), byte: ms.byte })
    }

    /// The table under `key`, to be read key by key. `name` is what errors call it.
    pub(crate) fn section(&mut self, key: &'static str, name: &str) -> Read<Section<'a>> {
        let byte = self.required(key, &message!("file-a-table"))?.span().start;
        Ok(Section::new(self.source, name.to_message(), self.table(key)?, byte))
    }

    pub(crate) fn table(&mut self, key: &'static str) -> Read<&'a DeTable<'a>> {
        let value = self.required(key, &message!("file-a-table"))?;
        value
            .get_ref()
            .as_table()
            .ok_or_else(|| self.type_error(key, value, &message!("file-a-table")))
    }

    /// Every `[[key]]`; there may be none.
    pub(crate) fn sections(&mut self, key: &'static str, name: &str) -> Vec<Section<'a>> {
        let Some(value) = self.value(key) else { return Vec::new() };
        let DeValue::Array(array) = value.get_ref() else {
            self.source
                .report(self.type_error(key, value, &message!("file-a-table-list", name)));
            // A single table is still read, so that its names are declared.
            return Section::element(self.source, name.to_message(), value)
                .into_iter()
                .collect();
        };

        array
            .iter()
            .filter_map(|item| {
                self.source
                    .recover(Section::element(self.source, name.to_message(), item))
            })
            .collect()
    }

    /// A string, or `{ en = …, zh = … }`.
    pub(crate) fn localized(&mut self, key: &'static str) -> Read<Text> {
        self.translations(key).map(trimmed)
    }

    /// Like [`Section::localized`], but the English and the Chinese text keep their positions and their whitespace.
    pub(crate) fn translations(&mut self, key: &'static str) -> Read<[At<&'a str>; 2]> {
        translations(self.source, quoted(key), self.required(key, &message!("file-a-localized-string"))?)
    }

    /// Kafka settings. `linger.ms = 0`, which TOML reads as nested tables, is the same as `"linger.ms" = 0`.
    pub(crate) fn config(&mut self, key: &'static str) -> Config {
        let mut config = Config::new();
        if let Some(table) = self.given(key, Section::table) {
            self.add_settings("", table, &mut config);
        }
        config
    }

    /// Adds the settings of a table to `config`. `prefix` is the table's dotted path, such as `linger.`.
    fn add_settings(&self, prefix: &str, table: &DeTable<'a>, config: &mut Config) {
        for (part, value) in table {
            let name = format!("{prefix}{}", part.get_ref());
            // A nested table continues the key.
            if let DeValue::Table(inner) = value.get_ref()
                && !inner.is_empty()
            {
                self.add_settings(&format!("{name}."), inner, config);
                continue;
            }

            let Some(text) = setting_text(value) else {
                self.source
                    .report(self.type_error(&name, value, &message!("file-a-setting-value")));
                continue;
            };

            let byte = self.start_of_dotted_key(prefix, part.span().start);
            if config.contains_key(&name) {
                self.source.report_at(byte, message!("file-set-twice", name));
                continue;
            }
            config.insert(name, At { value: text, byte });
        }
    }

    /// Where a key such as `linger.ms` begins, given its `prefix` and the position of its last part.
    ///
    /// In the parsed tree, `linger.ms` and `linger.x` share one position for `linger`, and only the last part has a
    /// position of its own. So this steps back over the prefix, if that is written right before the last part.
    fn start_of_dotted_key(&self, prefix: &str, last_part: usize) -> usize {
        match last_part.checked_sub(prefix.len()) {
            Some(start) if self.source.text.get(start..last_part) == Some(prefix) => start,
            _ => last_part,
        }
    }
}

/// The value of a Kafka setting as text. A list becomes its items with commas between, as Kafka reads it.
fn setting_text(value: &Node<'_>) -> Option<String> {
    match value.get_ref() {
        DeValue::Float(float) => Some(float.as_str().to_string()),
        DeValue::Array(items) if !items.is_empty() => {
            let items: Vec<String> = items.iter().map(scalar_text).collect::<Option<_>>()?;
            Some(items.join(","))
        }
        _ => scalar_text(value),
    }
}

/// A key as the subject of a message.
pub(super) fn quoted(key: &str) -> Message {
    Message::verbatim(format!("`{key}`"))
}

pub(super) fn must_be(subject: &Message, what: &Message) -> Message {
    message!("file-must-be", subject, what)
}

/// The English and the Chinese text. A plain string, or a table with one language, serves for both.
pub(super) fn translations<'a>(source: Source<'a>, name: Message, node: &'a Node<'a>) -> Read<[At<&'a str>; 2]> {
    let byte = node.span().start;
    if let Some(value) = node.get_ref().as_str() {
        return Ok([At { value, byte }; 2]);
    }

    let Ok(mut section) = Section::of(source, name.clone(), node) else {
        return Err(source.error_at(byte, must_be(&name, &message!("file-a-localized-string"))));
    };

    let zh = section.optional("zh", Section::text)?;
    let en = match zh {
        Some(zh) => section.optional("en", Section::text)?.unwrap_or(zh),
        None => section.text("en")?,
    };
    section.finish();
    Ok([en, zh.unwrap_or(en)])
}

pub(super) fn trimmed([en, zh]: [At<&str>; 2]) -> Text {
    Text { en: en.value.trim().to_string(), zh: zh.value.trim().to_string() }
}

fn party_of(value: &Node<'_>) -> Option<At<Party>> {
    let party = match value.get_ref() {
        DeValue::String(name) => Party::Client(name.to_string()),
        _ => Party::Node(int_of(value).and_then(|int| i32::try_from(int).ok())?),
    };
    Some(At { value: party, byte: value.span().start })
}

fn int_list_of(node: &Node<'_>) -> Option<Vec<i32>> {
    let items = node.get_ref().as_array()?;
    items.iter().map(|item| i32::try_from(int_of(item)?).ok()).collect()
}

fn duration_of(node: &Node<'_>) -> Option<Duration> {
    syntax::duration(node.get_ref().as_str()?)
}

/// A string, integer or boolean as text.
pub(super) fn scalar_text(node: &Node<'_>) -> Option<String> {
    match node.get_ref() {
        DeValue::String(text) => Some(text.to_string()),
        DeValue::Boolean(truth) => Some(truth.to_string()),
        _ => int_of(node).map(|int| int.to_string()),
    }
}

/// A value that an expression can be compared with.
pub(super) fn literal(source: Source<'_>, node: &Node<'_>) -> Read<Value> {
    let wrong = || source.error_at(node.span().start, message!("file-expected-literal"));
    match node.get_ref() {
        DeValue::Boolean(truth) => Ok(Value::Bool(*truth)),
        DeValue::String(text) => Ok(Value::Text(text.to_string())),
        DeValue::Array(array) => {
            if let Some(numbers) = array.iter().map(int_of).collect() {
                return Ok(Value::List(numbers));
            }
            let texts: Option<Vec<String>> = array
                .iter()
                .map(|value| value.get_ref().as_str().map(str::to_string))
                .collect();
            texts.map(Value::Texts).ok_or_else(wrong)
        }
        _ => int_of(node).map(Value::Int).ok_or_else(wrong),
    }
}

pub(super) fn int_of(value: &Node<'_>) -> Option<i64> {
    let int = value.get_ref().as_integer()?;
    i64::from_str_radix(int.as_str(), int.radix()).ok()
}

fn one_of<T: Copy>(source: Source<'_>, word: &str, byte: usize, words: &[(&str, T)]) -> Read<T> {
    if let Some((_, value)) = words.iter().find(|(spelt, _)| *spelt == word) {
        return Ok(*value);
    }
    let all: Vec<&str> = words.iter().map(|(spelt, _)| *spelt).collect();
    Err(source.error_at(byte, invalid_value(word, &all)))
}

/// Like [`one_of`], but accepts a fault's aliases too. The error lists only the names in `faults`.
fn one_of_faults<T: Copy>(source: Source<'_>, text: At<&str>, faults: &[(&str, T)]) -> Read<T> {
    let synonym = faults.iter().find(|(name, _)| Verb::are_synonyms(name, text.value));
    one_of(source, synonym.map_or(text.value, |(name, _)| name), text.byte, faults)
}

fn invalid_value(word: &str, valid: &[&str]) -> Message {
    let message = message!("file-invalid-value", value = excerpt(word));
    match nearest(word, valid.iter().copied()) {
        Some(nearest) => message!("did-you-mean", message, nearest),
        None => message.with_detail(&message!("file-expected-one-of", values = valid.join(", "))),
    }
}
