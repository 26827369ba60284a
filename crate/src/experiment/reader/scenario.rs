//! The scenario of a file whose switches are resolved: cluster, topics, clients, faults and facts → [`Experiment`].

use std::collections::BTreeMap;

use toml::de::DeValue;

use super::knobs::{Choices, Condition, Knobs};
use super::section::{At, ONLY_KEY, Read, Section, Source, literal};
use crate::controller::SUPPORTED_FEATURES;
use crate::experiment::expression;
use crate::experiment::program;
use crate::experiment::syntax::did_you_mean;
use crate::experiment::{
    ADMIN, Ask, Book, Client, ClientKind, Cluster, Expected, Experiment, Fact, FactKind, Fault, Focus, LeftOut, Links,
    Names, Opening, Presentation, Role, RunMode, ServerNode, Source as Recorded, Text, Topic, Variant,
};
use crate::node::{Duration, Rule};
use crate::sim::LinkSpec;
use crate::wire::api;

const PLACES: [(&str, RunMode); 4] = [
    (RunMode::Page.name(), RunMode::Page),
    (RunMode::Run.name(), RunMode::Run),
    (RunMode::Real.name(), RunMode::Real),
    (RunMode::Bootstrap.name(), RunMode::Bootstrap),
];

const DEFAULT_SEED: u64 = 1;

/// The APIs in focus if the file names none: those that carry records, offsets, group membership and transaction results.
const DEFAULT_APIS: [&str; 10] = [
    "Produce",
    "Fetch",
    "JoinGroup",
    "SyncGroup",
    "LeaveGroup",
    "ConsumerGroupHeartbeat",
    "OffsetCommit",
    "TxnOffsetCommit",
    "EndTxn",
    "WriteTxnMarkers",
];

pub(super) struct Reader<'a> {
    pub(super) source: Source<'a>,
    knobs: &'a Knobs,
    choices: &'a Choices,
    clients: Vec<(Client, usize)>,
    /// Whose, and its text.
    programs: Vec<(usize, At<&'a str>)>,
}

impl<'a> Reader<'a> {
    pub fn new(source: Source<'a>, knobs: &'a Knobs, choices: &'a Choices) -> Reader<'a> {
        Reader { source, knobs, choices, clients: Vec::new(), programs: Vec::new() }
    }

    /// `present` reads the presentation, whose expressions use the scenario's names.
    pub fn variant(
        mut self,
        name: &str,
        mut root: Section<'a>,
        present: impl FnOnce(&Experiment, &Names<'_>) -> Read<Presentation>,
    ) -> Read<Variant> {
        let title = root.localized("title")?;
        let about = root.localized("about")?;
        let seed = root.int("seed", Some(DEFAULT_SEED))?.value;
        let mut cluster = root.section("cluster", "[cluster]")?;
        let nodes = self.nodes(&mut cluster)?;
        let features = self.features(&mut cluster)?;
        let rules_off = self.rules_off(&mut cluster)?;
        cluster.finish()?;
        let topics = self.topics(&mut root, &nodes)?;
        for client in root.sections("client", "[[client]]")? {
            self.client(client)?;
        }
        let faults = root.sections("fault", "[[fault]]")?;
        let mut announced = program::Announced {
            topics: topics.iter().map(|(topic, _)| (topic.name.as_str(), topic.partitions)).collect(),
            ..program::Announced::default()
        };
        self.programs.iter().for_each(|(_, text)| announced.read(text.value));
        let mut names = Names {
            clients: self.clients.iter().map(|(client, _)| client.name.as_str()).collect(),
            topics: announced.topics,
            nodes: nodes.iter().map(|(node, _)| node.id).collect(),
            faults: faults.len(),
            labels: announced.labels,
            ..Names::default()
        };
        self.programs.iter().for_each(|(_, text)| names.declare(text.value));
        let programs = self.programs(&names)?;
        let of_all =
            |of: fn(&program::Program) -> &Vec<String>| programs.iter().flat_map(of).map(String::as_str).collect();
        names.counters = of_all(|program| &program.counters);
        names.answers = of_all(|program| &program.answers);
        names.tables = of_all(|program| &program.tables);
        names.kept =
            programs.iter().flat_map(|program| &program.kept).map(|(name, asks)| (name.as_str(), *asks)).collect();
        let servers: Vec<ServerNode> = nodes.iter().map(|(node, _)| node.clone()).collect();
        let faults =
            faults.into_iter().map(|fault| self.fault(fault, &names, &servers)).collect::<Read<Vec<Fault>>>()?;
        let (facts, unjudged) = self.facts(&mut root, &names)?;
        let focus = self.focus(&mut root, &names, &topics)?;
        let opening = self.opening(&mut root, &facts)?;
        let links = self.links(&mut root)?;
        let (places, left_out) = self.places(&mut root)?;
        if !rules_off.is_empty() && places.iter().any(|place| !matches!(place, RunMode::Page | RunMode::Run)) {
            return Err(
                root.error("with `rules_off` an experiment runs in `page` and `run` only: real nodes keep every rule")
            );
        }
        root.finish()?;
        let mut experiment = Experiment {
            name: name.to_string(),
            title,
            about,
            seed,
            focus,
            opening,
            cluster: Cluster { nodes: servers, features, rules_off },
            topics: topics.iter().map(|(topic, _)| topic.clone()).collect(),
            links,
            clients: self.clients.iter().map(|(client, _)| client.clone()).collect(),
            programs: programs.clone(),
            faults,
            facts,
            places,
            left_out,
        };
        if !experiment.topics.is_empty() {
            let config = BTreeMap::new();
            experiment.clients.push(Client { name: ADMIN.to_string(), kind: ClientKind::Admin, config });
        }
        experiment.check_configs().map_err(|bad| {
            let node = nodes.iter().find(|(node, _)| format!("node {}", node.id) == bad.of).map(|(_, byte)| *byte);
            let client = self.clients.iter().find(|(client, _)| client.name == bad.of).map(|(_, byte)| *byte);
            self.source.error_at(node.or(client).unwrap_or(0), bad.to_string())
        })?;
        for (program, (_, text)) in experiment.programs.iter().zip(&self.programs) {
            super::references::check(&experiment, program).map_err(|error| self.source.inside(*text, &error))?;
        }
        let presentation = present(&experiment, &names)?;
        Ok(Variant { choices: self.choices.clone(), experiment, unjudged, presentation })
    }

    /// Each with its place in the file.
    fn nodes(&self, cluster: &mut Section<'a>) -> Read<Vec<(ServerNode, usize)>> {
        let shared = cluster.config("config")?;
        let roles = [("broker", Role::Broker), ("controller", Role::Controller)];
        let mut nodes: Vec<(ServerNode, usize)> = Vec::new();
        for mut section in cluster.sections("node", "[[cluster.node]]")? {
            let mut config = shared.clone();
            let id = section.int::<i32>("id", None)?;
            let roles = section.words("roles", &roles)?;
            config.extend(section.config("config")?);
            let byte = section.byte;
            section.finish()?;
            if id.value < 0 || nodes.iter().any(|(node, _)| node.id == id.value) {
                return Err(self.source.error_at(id.byte, "each node needs an `id` of its own, not below 0"));
            }
            if roles.is_empty() {
                return Err(self.source.error_at(byte, "a node is a broker, a controller or both"));
            }
            nodes.push((ServerNode { id: id.value, roles, config }, byte));
        }
        if !nodes.iter().any(|(node, _)| node.roles.contains(&Role::Controller)) {
            return Err(cluster.error("a cluster needs at least one [[cluster.node]] with the role controller"));
        }
        Ok(nodes)
    }

    fn rules_off(&self, cluster: &mut Section<'a>) -> Read<Vec<Rule>> {
        if cluster.value("rules_off").is_none() {
            return Ok(Vec::new());
        }
        let names: Vec<(&str, Rule)> = Rule::ALL.iter().map(|text| (text.name, text.rule)).collect();
        cluster.words("rules_off", &names)
    }

    /// `{ "eligible.leader.replicas.version" = 0 }`.
    fn features(&self, cluster: &mut Section<'a>) -> Read<BTreeMap<String, i16>> {
        let mut features = BTreeMap::new();
        for (name, level) in cluster.config("features")? {
            let Some(feature) = SUPPORTED_FEATURES.iter().find(|feature| feature.name == name) else {
                let near = did_you_mean(&name, SUPPORTED_FEATURES.iter().map(|feature| feature.name));
                return Err(cluster.error(format!("there is no feature `{name}`{near}")));
            };
            let level = level.parse().ok().filter(|level| (feature.min..=feature.max).contains(level));
            let wrong = || cluster.error(format!("`{name}` has a level from {} to {}", feature.min, feature.max));
            features.insert(name.clone(), level.ok_or_else(wrong)?);
        }
        Ok(features)
    }

    fn topics(&self, root: &mut Section<'a>, nodes: &[(ServerNode, usize)]) -> Read<Vec<(Topic, usize)>> {
        let read = |mut section: Section<'a>| {
            let name = section.text("name")?.value.to_string();
            let assignment = match section.value("assignment") {
                Some(_) => self.assignment(&mut section, nodes)?,
                None => Vec::new(),
            };
            let (partitions, replication_factor) = match assignment.first() {
                Some(replicas) => (assignment.len() as i32, replicas.len() as i16),
                None => (section.int("partitions", None)?.value, section.int("replication_factor", None)?.value),
            };
            let config = section.config("config")?;
            let topic = Topic { name, partitions, replication_factor, assignment, config };
            if topic.partitions < 1 || topic.replication_factor < 1 {
                return Err(section.error("a topic has at least one partition and one replica"));
            }
            let byte = section.byte;
            section.finish().map(|()| (topic, byte))
        };
        root.sections("topic", "[[topic]]")?.into_iter().map(read).collect()
    }

    /// Each partition's replicas.
    fn assignment(&self, section: &mut Section<'a>, nodes: &[(ServerNode, usize)]) -> Read<Vec<Vec<i32>>> {
        let At { value: assignment, byte } = section.int_lists("assignment")?;
        let is_broker = |id: &i32| nodes.iter().any(|(node, _)| node.id == *id && node.roles.contains(&Role::Broker));
        if let Some(stranger) = assignment.iter().flatten().find(|id| !is_broker(id)) {
            return Err(self.source.error_at(byte, format!("there is no broker {stranger}")));
        }
        let replicas = assignment.first().map_or(0, Vec::len);
        if replicas == 0 || assignment.iter().any(|list| list.len() != replicas) {
            let message = "`assignment` lists for each partition equally many replicas, e.g. [[1, 2], [2, 3]]";
            return Err(self.source.error_at(byte, message));
        }
        Ok(assignment)
    }

    fn client(&mut self, mut section: Section<'a>) -> Read<()> {
        let name = section.text("name")?;
        let kinds = [
            ("producer", ClientKind::Producer),
            ("consumer", ClientKind::Consumer),
            ("admin", ClientKind::Admin),
            ("raw", ClientKind::Raw),
        ];
        let kind = section.word("kind", &kinds)?;
        let config = section.config("config")?;
        let program = section.optional("program", Section::text)?;
        let taken = self.clients.iter().any(|(client, _)| client.name == name.value);
        if taken || name.value == ADMIN || name.value.is_empty() {
            let message = format!("each client needs a name of its own, and `{ADMIN}` is the one that creates topics");
            return Err(self.source.error_at(name.byte, message));
        }
        if config.contains_key("bootstrap.servers") {
            return Err(section.error("`bootstrap.servers` is given by the place where the experiment runs"));
        }
        if let Some(text) = program {
            self.programs.push((self.clients.len(), text));
        }
        self.clients.push((Client { name: name.value.to_string(), kind, config }, section.byte));
        section.finish()
    }

    fn programs(&self, names: &Names<'_>) -> Read<Vec<program::Program>> {
        let read = |(client, text): &(usize, At<&'a str>)| {
            let client = self.clients.get(*client).map(|(client, _)| (client.name.as_str(), client.kind));
            let (client, kind) = client.unwrap_or(("", ClientKind::Producer));
            let trimmed = text.value.trim_end();
            program::parse(client, kind, trimmed, names).map_err(|error| self.source.inside(*text, &error))
        };
        self.programs.iter().map(read).collect()
    }

    /// All facts, and the names of those that are not judged for the chosen knob values.
    fn facts(&self, root: &mut Section<'a>, names: &Names<'_>) -> Read<(Vec<Fact>, Vec<String>)> {
        let (mut facts, mut unjudged) = (Vec::<Fact>::new(), Vec::new());
        for mut section in root.sections("fact", "[[fact]]")? {
            // `only` also declares knob values. Otherwise a fact that exists only for other values than the defaults
            // would never be judged.
            let mut condition = Condition::new();
            for key in [ONLY_KEY, "knobs"] {
                if let Some(node) = section.value(key) {
                    condition.extend(self.knobs.condition(self.source, key, node)?);
                }
            }
            let byte = section.byte;
            let fact = self.fact(section, names)?;
            if facts.iter().any(|other| other.name == fact.name) {
                return Err(self.source.error_at(byte, format!("there is a fact `{}` already", fact.name)));
            }
            if !self.knobs.judges(&condition, self.choices) {
                unjudged.push(fact.name.clone());
            }
            facts.push(fact);
        }
        Ok((facts, unjudged))
    }

    fn fact(&self, mut section: Section<'a>, names: &Names<'_>) -> Read<Fact> {
        let name = section.text("name")?.value.to_string();
        let text = section.localized("text")?;
        let is = section.text("is")?;
        let expr = expression::parse(is.value, names).map_err(|error| self.source.inside(is, &error))?;
        let kinds = [("structural", FactKind::Structural), ("timing", FactKind::Timing)];
        let kind = section.word("kind", &kinds)?;
        let expected = self.expected(&mut section)?;
        let recorded = section.text("source")?;
        let book = section.optional("book", |section, key| self.book(section.section(key, "`book`")?))?;
        section.finish()?;
        Ok(Fact { name, text, is: expr, kind, expected, source: self.recorded(recorded)?, book })
    }

    fn expected(&self, section: &mut Section<'a>) -> Read<Expected> {
        let Some(value) = section.value("expected") else {
            return Err(section.error("a fact needs `expected`: a value, or a range { min = …, max = … }"));
        };
        let DeValue::Table(table) = value.get_ref() else { return Ok(Expected::Value(literal(self.source, value)?)) };
        let mut range = Section::new(self.source, "a range", table, value.span().start);
        let mut end = |key| range.optional(key, |range, key| Ok(range.int(key, None)?.value));
        let (min, max) = (end("min")?, end("max")?);
        range.finish()?;
        Ok(Expected::Range { min, max })
    }

    fn book(&self, mut section: Section<'a>) -> Read<Book> {
        let Some(value) = section.value("value") else { return Err(section.error("`book` needs a `value`")) };
        let value = literal(self.source, value)?;
        let recorded = section.text("source")?;
        section.finish()?;
        Ok(Book { value, source: self.recorded(recorded)? })
    }

    /// `tests/oracle/facts/acks0.json#/stable/sent`.
    fn recorded(&self, text: At<&str>) -> Read<Recorded> {
        match text.value.split_once('#') {
            Some((file, pointer)) if pointer.starts_with('/') => {
                Ok(Recorded { file: file.to_string(), pointer: pointer.to_string() })
            }
            _ => {
                let message =
                    "`source` must be a file and a pointer into it, e.g. tests/oracle/facts/acks0.json#/stable/sent";
                Err(self.source.error_at(text.byte, message))
            }
        }
    }

    fn focus(&self, root: &mut Section<'a>, names: &Names<'_>, topics: &[(Topic, usize)]) -> Read<Focus> {
        let mut focus = Focus { apis: DEFAULT_APIS.map(str::to_string).into(), ..Focus::default() };
        let Some(mut section) = root.optional("focus", |root, key| root.section(key, "[focus]"))? else {
            return Ok(focus);
        };
        for at in section.optional("nodes", Section::ints)?.unwrap_or_default() {
            let known = names.nodes.iter().find(|node| i64::from(**node) == at.value);
            focus
                .nodes
                .push(*known.ok_or_else(|| self.source.error_at(at.byte, format!("there is no node {}", at.value)))?);
        }
        focus.topics =
            section.names("topics", topics.iter().map(|(topic, _)| topic.name.as_str()))?.unwrap_or_default();
        focus.apis = section.names("apis", api::all().iter().map(|api| api.name))?.unwrap_or(focus.apis);
        section.finish()?;
        Ok(focus)
    }

    fn opening(&self, root: &mut Section<'a>, facts: &[Fact]) -> Read<Opening> {
        let Some(mut section) = root.optional("opening", |root, key| root.section(key, "[opening]"))? else {
            let question = Text { en: String::new(), zh: String::new() };
            return Ok(Opening { at: Duration::ZERO, question, asks: Vec::new() });
        };
        let at = section.duration("at", None)?.value;
        let question = section.localized("question")?;
        let mut asks = Vec::new();
        for mut ask in section.sections("ask", "[[opening.ask]]")? {
            let fact = ask.text("fact")?;
            if !facts.iter().any(|known| known.name == fact.value) {
                let near = did_you_mean(fact.value, facts.iter().map(|fact| fact.name.as_str()));
                let message = format!("there is no fact `{}`{near}", fact.value);
                return Err(self.source.error_at(fact.byte, message));
            }
            asks.push(Ask { label: ask.localized("label")?, fact: fact.value.to_string() });
            ask.finish()?;
        }
        section.finish()?;
        Ok(Opening { at, question, asks })
    }

    /// A rack, unless the file says otherwise.
    fn links(&self, root: &mut Section<'a>) -> Read<Links> {
        let usual = LinkSpec::default();
        if !root.has("links") {
            root.value("links");
            let LinkSpec { delay, jitter, bytes_per_second, .. } = usual;
            return Ok(Links { delay, jitter, bytes_per_second });
        }
        let mut section = root.section("links", "[links]")?;
        let links = Links {
            delay: section.duration("delay", Some(usual.delay))?.value,
            jitter: section.duration("jitter", Some(usual.jitter))?.value,
            bytes_per_second: section.int("bytes_per_second", Some(usual.bytes_per_second))?.value,
        };
        section.finish()?;
        Ok(links)
    }

    /// Every run mode is either in `places` or left out with a reason.
    fn places(&self, root: &mut Section<'a>) -> Read<(Vec<RunMode>, Vec<LeftOut>)> {
        let places = root.optional("places", |root, key| root.words(key, &PLACES))?;
        let mut left_out = Vec::new();
        for mut section in root.sections("left_out", "[[left_out]]")? {
            left_out.push(LeftOut { place: section.word("place", &PLACES)?, reason: section.localized("reason")? });
            section.finish()?;
        }
        let is_left_out = |place: &RunMode| left_out.iter().any(|left| left.place == *place);
        let places = places.unwrap_or_else(|| RunMode::ALL.into_iter().filter(|place| !is_left_out(place)).collect());
        for (name, place) in PLACES {
            let reasons = left_out.iter().filter(|left| left.place == place).count();
            if usize::from(places.contains(&place)) + reasons != 1 {
                let message = format!("`{name}` must stand either in `places` or, with its reason, in [[left_out]]");
                return Err(root.error(message));
            }
        }
        Ok((places, left_out))
    }
}
