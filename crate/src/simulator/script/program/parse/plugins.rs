//! Parses the blocks `partitioner:` and `interceptor Name:`, with the rules and hooks below them.

use super::{Parser, expect, separated};
use crate::basics::message::message;
use crate::simulator::script::ClientKind;
use crate::simulator::script::program::plugins::{
    Calls, Does, Hook, Interceptor, Key, PartitionTarget, PartitionerRules, When,
};
use crate::simulator::script::syntax::{Cursor, ParseError, is_bare, is_word};

/// The events of a producer's interceptor: the word after `on`, the event, and the placeholders that `print` can use.
const PRODUCER_EVENTS: [(&str, When, &[&str]); 5] = [
    ("configure", When::Configure, &[]),
    ("send", When::Send, &["topic", "key", "value"]),
    ("ack", When::Ack, &["metadata", "topic", "partition", "offset"]),
    ("error", When::Error, &["metadata", "topic", "partition", "offset", "class", "message"]),
    ("close", When::Close, &["sends", "acks", "errors"]),
];

/// The events of a consumer's interceptor.
const CONSUMER_EVENTS: [(&str, When, &[&str]); 3] =
    [("configure", When::Configure, &[]), ("consume", When::Consume, &["count"]), ("close", When::Close, &[])];

/// The kind of plugin whose block is being parsed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Plugin {
    Partitioner,
    Interceptor,
}

impl Parser<'_> {
    /// Parses the line if it begins a plugin's block or belongs to one, and returns whether it does.
    pub(super) fn plugin(&mut self, cursor: &mut Cursor<'_>, line: u32, depth: usize) -> Result<bool, ParseError> {
        if depth > 0 {
            match self.plugin {
                Some(Plugin::Partitioner) => self.rule(cursor)?,
                Some(Plugin::Interceptor) => self.hook(cursor, line)?,
                None => return Ok(false),
            }
            return Ok(true);
        }

        let place = cursor.place();
        let plugin = if cursor.take_word("partitioner") {
            self.add_partitioner(cursor, place, line)?;
            Plugin::Partitioner
        } else if cursor.take_word("interceptor") {
            self.add_interceptor(cursor, line)?;
            Plugin::Interceptor
        } else {
            self.plugin = None;
            return Ok(false);
        };

        if !self.program.steps.is_empty() {
            return Err(cursor.parse_error_at(place, message!("program-plugin-not-first")));
        }
        self.plugin = Some(plugin);
        // Only a producer can have a partitioner, so a share consumer gets here only with an interceptor.
        self.reject_if_share(cursor, place, Some(message!("program-share-interceptor")))?;
        expect(cursor, ":")?;
        Ok(true)
    }

    /// Adds a partitioner without rules. Only a producer can have one, and only one.
    fn add_partitioner(&mut self, cursor: &Cursor<'_>, place: usize, line: u32) -> Result<(), ParseError> {
        if self.program.partitioner.is_some() || self.kind != ClientKind::Producer {
            return Err(cursor.parse_error_at(place, message!("program-misplaced-partitioner")));
        }
        self.program.partitioner = Some(PartitionerRules { rules: Vec::new(), line });
        Ok(())
    }

    /// Reads an interceptor's name, and adds the interceptor without hooks.
    fn add_interceptor(&mut self, cursor: &mut Cursor<'_>, line: u32) -> Result<(), ParseError> {
        let place = cursor.place();
        let name = cursor.run(is_word).to_string();
        if name.is_empty() || self.program.interceptors.iter().any(|other| other.name == name) {
            return Err(cursor.parse_error_at(place, message!("program-interceptor-name")));
        }

        let interceptor = Interceptor { name, line, hooks: Vec::new(), calls: Calls::default() };
        self.program.interceptors.push(interceptor);
        Ok(())
    }

    /// Reads a partitioner's rule, such as `key vip: 0` or `others: hash 1, 2`.
    fn rule(&mut self, cursor: &mut Cursor<'_>) -> Result<(), ParseError> {
        let place = cursor.place();
        let rules = self
            .program
            .partitioner
            .as_ref()
            .map_or(&[][..], |partitioner| &partitioner.rules);
        if rules.iter().any(|(key, _)| *key == Key::Any) {
            return Err(cursor.parse_error_at(place, message!("program-rule-after-others")));
        }

        let key = match cursor.run(is_word) {
            "others" => Key::Any,
            "key" => match cursor.run(is_bare) {
                "null" => Key::Null,
                start if cursor.take("*") => Key::BeginsWith(start.to_string()),
                key => Key::Is(key.to_string()),
            },
            _ => {
                let message = message!("syntax-expected-either", first = "key …:", second = "others:");
                return Err(cursor.parse_error_at(place, message));
            }
        };

        expect(cursor, ":")?;
        let to = if cursor.take_word("hash") {
            PartitionTarget::Hash(separated(cursor, partition)?)
        } else {
            PartitionTarget::Partition(partition(cursor)?)
        };
        if let Some(partitioner) = &mut self.program.partitioner {
            partitioner.rules.push((key, to));
        }
        Ok(())
    }

    /// Reads an interceptor's hook, such as `on send: prefix "x-"`.
    fn hook(&mut self, cursor: &mut Cursor<'_>, line: u32) -> Result<(), ParseError> {
        let place = cursor.place();
        let events: &[(&str, When, &[&str])] = match self.kind {
            ClientKind::Consumer | ClientKind::ShareConsumer => &CONSUMER_EVENTS,
            _ => &PRODUCER_EVENTS,
        };
        let event_names = || events.iter().map(|(name, ..)| *name);

        cursor.take_word("on");
        let word = cursor.run(is_word);
        let Some((_, when, placeholders)) = events.iter().find(|(name, ..)| *name == word) else {
            let expected = message!("program-expected-callback", words = event_names().collect::<Vec<_>>().join(", "));
            return Err(cursor.parse_error_at(place, expected.suggesting(word, event_names())));
        };

        expect(cursor, ":")?;
        let place = cursor.place();
        let does = match (cursor.run(is_word), when) {
            ("print", _) => Does::Print(self.text_with(cursor, placeholders)?),
            ("throw", When::Send | When::Ack | When::Error | When::Consume) => Does::Throw(self.plain_text(cursor)?),
            ("prefix", When::Send) => Does::Prefix(self.plain_text(cursor)?),
            ("header", When::Send) => {
                let name = cursor.run(is_bare).to_string();
                expect(cursor, "=")?;
                Does::Header(name, cursor.constant_or_word()?)
            }
            _ => {
                let message = message!("program-expected-hook");
                return Err(cursor.parse_error_at(place, message));
            }
        };

        if let Some(interceptor) = self.program.interceptors.last_mut() {
            interceptor.hooks.push(Hook { when: *when, does, line });
        }
        Ok(())
    }

    /// Reads a string in quotes that may have no placeholders.
    fn plain_text(&self, cursor: &mut Cursor<'_>) -> Result<String, ParseError> {
        let template = self.text_with(cursor, &[])?;
        // There is nothing to replace, so `fill` only restores the literal braces.
        Ok(template.fill(0, &[]))
    }

    /// Checks that a partitioner ends with `others:`, so that every key has a partition.
    pub(super) fn check_partitioner(&self) -> Result<(), ParseError> {
        let Some(partitioner) = &self.program.partitioner else { return Ok(()) };
        if partitioner.rules.last().is_some_and(|(key, _)| *key == Key::Any) {
            return Ok(());
        }
        let message = message!("program-partitioner-needs-others");
        Err(ParseError { line: partitioner.line + 1, column: 1, message })
    }
}

fn partition(cursor: &mut Cursor<'_>) -> Result<i32, ParseError> {
    let place = cursor.place();
    let number = cursor.run(|c| c == '-' || c.is_ascii_digit()).parse();
    number.map_err(|_| cursor.parse_error_at(place, message!("program-expected-partition")))
}
