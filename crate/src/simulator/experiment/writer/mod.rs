//! Writes an [`Experiment`] as an `experiment.toml`, which compiles to the same value when it is read again.
//!
//! [`Experiment::to_labeled_toml`], at the end of this file, has the order of the tables. [`Writer`] has a method for
//! each kind of table, and the functions before it format single TOML values.

mod expression;

use std::fmt::{Display, Write};

pub(crate) use self::expression::{duration, expression as expression_text, quoted, word};
use self::expression::{expression, literal};
use super::{
    ADMIN, ConsoleSetup, Direction, Expected, Experiment, Fact, Fault, FaultKind, FrameFault, NodeSelector,
    Presentation, Source, Text, Until, When,
};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{Duration, Rule};
use crate::protocol::wire::ApiKey;
use crate::simulator::script::program::{HANDLED, JavaProgram, Program, ProgramSource};
use crate::simulator::script::{Client, Party, Topic};
use crate::simulator::sim::FrameAction;

#[derive(Clone, Copy, PartialEq)]
enum StringKind {
    SingleLine,
    Multiline,
}

/// The text between the quotes of a TOML string.
fn escaped(text: &str, kind: StringKind) -> String {
    let is_multiline = kind == StringKind::Multiline;
    let mut escaped = String::new();
    for c in text.chars() {
        match c {
            '\n' if is_multiline => escaped.push(c),
            // A multi-line string may contain a bare quote. A second one in a row is escaped, so that three never end
            // it.
            '"' if is_multiline && !escaped.ends_with('"') => escaped.push(c),
            '"' | '\\' => escaped.extend(['\\', c]),
            '\n' => escaped += "\\n",
            c if c.is_control() => escaped += &format!("\\u{:04x}", u32::from(c)),
            c => escaped.push(c),
        }
    }
    escaped
}

fn string(text: &str) -> String {
    format!("\"{}\"", escaped(text, StringKind::SingleLine))
}

fn multiline(text: &str) -> String {
    format!("\"\"\"\n{}\n\"\"\"", escaped(text, StringKind::Multiline))
}

fn list<T: Display>(items: impl IntoIterator<Item = T>) -> String {
    let items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    format!("[{}]", items.join(", "))
}

fn localized(Text { en, zh }: &Text) -> String {
    format!("{{ en = {}, zh = {} }}", string(en), string(zh))
}

fn source(Source { file, pointer }: &Source) -> String {
    string(&format!("{file}#{pointer}"))
}

fn party(party: &Party) -> String {
    match party {
        Party::Node(node) => node.to_string(),
        Party::Client(name) => string(name),
    }
}

impl ConsoleSetup {
    /// The `[console]` table, to be appended to a file. It is empty if there are no commands and no files.
    pub(crate) fn to_toml(&self) -> String {
        let mut writer = Writer::default();
        if !self.commands.is_empty() {
            writer.table("[console]");
            writer.value("commands", list(self.commands.iter().map(|command| string(command))));
        }
        if !self.files.is_empty() {
            writer.table("[console.files]");
            for (path, text) in &self.files {
                writer.text(&string(path), text);
            }
        }
        writer.toml
    }
}

#[derive(Default)]
struct Writer {
    /// The text that has been written so far.
    toml: String,
}

impl Writer {
    fn table(&mut self, header: &str) {
        self.toml += &format!("\n{header}\n");
    }

    /// Writes a key with a value that is already formatted as TOML.
    fn value(&mut self, key: &str, value: impl Display) {
        // Writing to a string cannot fail.
        let _ = writeln!(self.toml, "{key} = {value}");
    }

    fn text(&mut self, key: &str, text: &str) {
        self.value(key, string(text));
    }

    fn duration(&mut self, key: &str, value: Duration) {
        self.text(key, &duration(value));
    }

    fn config(&mut self, header: &str, config: &BTreeMap<String, String>) {
        if !config.is_empty() {
            self.table(header);
        }
        for (key, value) in config {
            // A boolean or an integer needs no quotes, if it is read back as the same text. `007` would not be.
            let is_bare = value.parse::<bool>().is_ok() || value.parse::<i64>().is_ok_and(|n| n.to_string() == *value);
            self.value(&string(key), if is_bare { value.clone() } else { string(value) });
        }
    }

    /// Writes the top-level keys, and the small tables that describe the whole experiment.
    fn general(&mut self, experiment: &Experiment) {
        let Experiment { title, about, seed, focus, opening, links, .. } = experiment;
        self.value("title", localized(title));
        self.value("about", localized(about));
        self.value("seed", seed);
        self.value("places", list(experiment.places.iter().map(|mode| string(mode.name()))));

        for left_out in &experiment.left_out {
            self.table("[[left_out]]");
            self.text("place", left_out.place.name());
            self.value("reason", localized(&left_out.reason));
        }

        self.table("[focus]");
        if !focus.nodes.is_empty() {
            self.value("nodes", list(&focus.nodes));
        }
        if !focus.topics.is_empty() {
            self.value("topics", list(focus.topics.iter().map(|topic| string(topic))));
        }
        self.value("apis", list(focus.apis.iter().map(|api| string(api))));

        let has_question = !opening.question.en.is_empty() || !opening.question.zh.is_empty();
        if has_question || opening.at != Duration::ZERO || !opening.asks.is_empty() {
            self.table("[opening]");
            self.duration("at", opening.at);
            self.value("question", localized(&opening.question));
            for ask in &opening.asks {
                self.table("[[opening.ask]]");
                self.text("fact", &ask.fact);
                self.value("label", localized(&ask.label));
            }
        }

        self.table("[links]");
        self.duration("delay", links.delay);
        self.duration("jitter", links.jitter);
        self.value("bytes_per_second", links.bytes_per_second);
    }

    fn cluster(&mut self, experiment: &Experiment) {
        let cluster = &experiment.cluster;
        if !cluster.rules_off.is_empty() {
            self.table("[cluster]");
            let rules = cluster
                .rules_off
                .iter()
                .filter_map(|rule| Rule::ALL.iter().find(|text| text.rule == *rule));
            self.value("rules_off", list(rules.map(|text| string(text.name))));
        }

        let features = cluster
            .features
            .iter()
            .map(|(name, level)| (name.clone(), level.to_string()));
        self.config("[cluster.features]", &features.collect());

        // The settings that all nodes share are written once.
        let mut shared = cluster
            .nodes
            .first()
            .map(|node| node.config.clone())
            .unwrap_or_default();
        shared.retain(|key, value| cluster.nodes.iter().all(|node| node.config.get(key) == Some(&*value)));
        self.config("[cluster.config]", &shared);

        for node in &cluster.nodes {
            self.table("[[cluster.node]]");
            self.value("id", node.id);
            self.value("roles", list(node.roles.iter().map(|role| string(role.name()))));
            let mut overrides = node.config.clone();
            overrides.retain(|key, _| !shared.contains_key(key));
            self.config("[cluster.node.config]", &overrides);
        }
    }

    fn topic(&mut self, topic: &Topic) {
        self.table("[[topic]]");
        self.text("name", &topic.name);
        if topic.assignment.is_empty() {
            self.value("partitions", topic.partitions);
            self.value("replication_factor", topic.replication_factor);
        } else {
            self.value("assignment", list(topic.assignment.iter().map(list)));
        }
        self.config("[topic.config]", &topic.config);
    }

    fn client(&mut self, client: &Client, label: Option<&Text>, experiment: &Experiment) {
        self.table("[[client]]");
        self.text("name", &client.name);
        if let Some(label) = label {
            self.value("label", localized(label));
        }
        self.text("kind", client.kind.name());

        match experiment.program_of(&client.name).map(Program::source) {
            Some(ProgramSource::Java(program)) => {
                // `handle_as` names the results to which the program adds records. It is not needed for the default.
                let results = experiment.results_of(&client.name);
                if results.iter().any(|(name, _)| name != HANDLED) {
                    self.value("handle_as", list(results.iter().map(|(name, _)| string(name))));
                }
                self.java(program);
            }
            Some(ProgramSource::Script(script)) => self.value("program", multiline(&script.lines.join("\n"))),
            None => {}
        }

        self.config("[client.config]", &experiment.declared_config(client));
    }

    fn java(&mut self, program: &JavaProgram) {
        let JavaProgram {
            files,
            start_at,
            stop_at,
            is_endless,
            restart_after,
            processing,
            min_poll,
            producer,
            tables,
            fixed,
        } = program;
        let Some((main, classes)) = files.split_first() else { return };

        for (key, time) in [("start_at", start_at), ("min_poll", min_poll)] {
            if *time > Duration::ZERO {
                self.duration(key, *time);
            }
        }
        if let Some(stop_at) = stop_at {
            self.duration("stop_at", *stop_at);
        }
        if let Some(producer) = producer {
            self.text("use", producer);
        }
        if *is_endless {
            self.value("endless", true);
        }
        for (key, times) in [("restart_after", restart_after), ("processing", processing)] {
            if !times.is_empty() {
                self.value(key, list(times.iter().map(|time| string(&duration(*time)))));
            }
        }

        if !tables.is_empty() {
            self.value("tables", list(tables.iter().map(|table| string(table))));
        }
        if !fixed.is_empty() {
            self.value("fixed", list(fixed.keys().map(|key| string(key))));
        }
        if !main.arguments.is_empty() {
            self.value("args", list(main.arguments.iter().map(|argument| string(argument))));
        }

        // The file has no key for the declarations that steplog has supplied to the program. So they become part of
        // `setup`, which is hidden code before the program.
        let setup = String::from_iter(main.supplied.iter().flat_map(|code| [code, "\n"])) + &main.setup;
        if !setup.is_empty() {
            self.value("setup", multiline(setup.trim_end()));
        }
        self.value("java", multiline(main.text.trim_end()));
        if !classes.is_empty() {
            let texts = classes
                .iter()
                .map(|file| multiline(format!("{}\n{}", file.setup, file.text).trim()));
            self.value("classes", list(texts));
        }
    }

    fn fault(&mut self, Fault { begins, what }: &Fault) {
        self.table("[[fault]]");
        let (verb, parameter) = what.spelling();
        self.text("kind", if what.is_on_frames() { "frame" } else { verb.name() });

        match what.node() {
            Some(NodeSelector::Node(id)) => self.value("node", id),
            Some(NodeSelector::Expression(expr)) => self.text("node", &expression(expr)),
            None => {}
        }
        if let Some((key, value)) = parameter {
            self.value(key, value);
        }

        match what {
            FaultKind::CutLink { between, one_way, .. } => {
                self.value("between", list(between.iter().map(party)));
                if *one_way {
                    self.value("one_way", true);
                }
            }
            FaultKind::Frame(fault) => self.frame_fault(fault),
            FaultKind::KillClient { client, delay, .. } => {
                self.text("client", client);
                if *delay > Duration::ZERO {
                    self.duration("delay", *delay);
                }
            }
            FaultKind::Down { .. } | FaultKind::Pause { .. } | FaultKind::LogDir { .. } => {}
        }

        match what {
            FaultKind::Down { restart: Some(restart), .. } => {
                self.until("start_after", "start_when", &restart.when);
                if restart.boot != Duration::ZERO {
                    self.value("boot_ms", restart.boot.as_ms());
                }
            }
            FaultKind::KillClient { restart: Some(restart), .. } => self.until("start_after", "start_when", restart),
            FaultKind::Pause { ends, .. } | FaultKind::CutLink { ends, .. } => self.until("lasts", "until", ends),
            // The other faults never end.
            _ => {}
        }

        match begins {
            When::At(at) => self.duration("at", *at),
            When::Once(condition) => self.text("when", &expression(condition)),
        }
    }

    /// Writes the end of a fault, under the first key if it is a duration, and under the second if it is a condition.
    fn until(&mut self, duration_key: &str, condition_key: &str, until: &Until) {
        match until {
            Until::After(after) => self.duration(duration_key, *after),
            Until::Once(condition) => self.text(condition_key, &expression(condition)),
        }
    }

    fn frame_fault(&mut self, fault: &FrameFault) {
        self.text("action", fault.action.name());
        if fault.action != FrameAction::SendAgain {
            self.duration("for", fault.action.span());
        }
        self.value("client", party(&fault.client));
        self.value("node", fault.node);
        self.text("listener", fault.listener.name());
        self.text("api", ApiKey(fault.api_key).name());
        self.text("direction", if fault.direction == Direction::Request { "request" } else { "response" });
        self.value("nth", fault.nth);
    }

    fn fact(&mut self, fact: &Fact) {
        self.table("[[fact]]");
        self.text("name", &fact.name);
        self.value("text", localized(&fact.text));
        self.text("is", &expression(&fact.is));
        self.text("kind", fact.kind.name());

        match &fact.expected {
            Expected::Value(value) => self.value("expected", literal(value, string)),
            Expected::Range { min: None, max: None } => {}
            Expected::Range { min, max } => {
                let mut ends = Vec::new();
                if let Some(min) = min {
                    ends.push(format!("min = {min}"));
                }
                if let Some(max) = max {
                    ends.push(format!("max = {max}"));
                }
                self.value("expected", format_args!("{{ {} }}", ends.join(", ")));
            }
        }

        if !fact.source.file.is_empty() {
            self.value("source", source(&fact.source));
        }
        if let Some(book) = &fact.book {
            let value = literal(&book.value, string);
            self.value("book", format_args!("{{ value = {value}, source = {} }}", source(&book.source)));
        }
    }
}

impl Experiment {
    /// The text of an `experiment.toml` for this experiment.
    pub fn to_toml(&self) -> String {
        self.to_labeled_toml(&Presentation::default())
    }

    /// Like [`Experiment::to_toml`], with the labels that `presentation` gives the clients.
    pub(crate) fn to_labeled_toml(&self, presentation: &Presentation) -> String {
        let mut writer = Writer::default();
        writer.general(self);
        writer.cluster(self);
        for topic in &self.topics {
            writer.topic(topic);
        }
        // The admin client that creates the topics is left out, because reading the file adds it again.
        for client in self.clients.iter().filter(|client| client.name != ADMIN) {
            writer.client(client, presentation.label(&client.name), self);
        }
        for fault in &self.faults {
            writer.fault(fault);
        }
        for fact in &self.facts {
            writer.fact(fact);
        }
        writer.toml
    }
}
