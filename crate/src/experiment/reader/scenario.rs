//! Reads the scenario of a file into an [`Experiment`]: its cluster, topics, clients, faults and facts.
//!
//! The values that depend on knobs have already been resolved for one variant.

use super::fault::conditions_of;
use super::java;
use super::knobs::{Choices, Knobs};
use super::limits::{self, CLIENTS_MAX};
use super::references;
use super::section::{Section, without_positions};
use super::settings::Settings;
use super::source::{At, Read, Source};
use crate::experiment::{
    ADMIN, Ask, Client, ClientKind, Experiment, Fact, Fault, Focus, LeftOut, Links, Opening, Presentation, RunMode,
    ServerNode, Text, Topic, Variant,
};
use crate::message::{Language, message};
use crate::node::Duration;
use crate::ordered::BTreeMap;
use crate::script::Names;
use crate::script::expression::Expr;
use crate::script::program::{self, Program};
use crate::sim::LinkSpec;
use crate::wire::api;

const KINDS: [(&str, ClientKind); 5] = [
    (ClientKind::Producer.name(), ClientKind::Producer),
    (ClientKind::Consumer.name(), ClientKind::Consumer),
    (ClientKind::ShareConsumer.name(), ClientKind::ShareConsumer),
    (ClientKind::Admin.name(), ClientKind::Admin),
    (ClientKind::Raw.name(), ClientKind::Raw),
];

const RUN_MODES: [(&str, RunMode); 4] = [
    (RunMode::Page.name(), RunMode::Page),
    (RunMode::Run.name(), RunMode::Run),
    (RunMode::Real.name(), RunMode::Real),
    (RunMode::Bootstrap.name(), RunMode::Bootstrap),
];

pub(crate) const DEFAULT_SEED: u64 = 1;

/// The APIs in focus if the file names none: those that carry records, offsets, group membership and transaction
/// results.
pub(crate) const DEFAULT_APIS: [&str; 10] = [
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
    pub source: Source<'a>,
    pub knobs: &'a Knobs,
    pub choices: &'a Choices,
}

/// The clients of a file.
#[derive(Default)]
struct Clients<'a> {
    /// The clients with a valid name and kind.
    valid: Vec<Client>,
    /// The names of all clients, so that an error in a client does not make every use of its name an error.
    names: Vec<&'a str>,
    labels: Vec<(String, Text)>,
    scripts: Vec<Script<'a>>,
    java_programs: Vec<Program>,
    /// The names in the `handle_as` of the Java programs.
    java_results: Vec<At<&'a str>>,
    /// The producers that Java programs name in their `use`.
    used_producers: Vec<At<&'a str>>,
}

/// The `program` of a client.
struct Script<'a> {
    /// The client's name and kind, if both are valid.
    client: Option<(&'a str, ClientKind)>,
    text: At<&'a str>,
}

/// The same text in both languages.
pub(super) fn untranslated(text: &str) -> Text {
    Text { en: text.to_string(), zh: text.to_string() }
}

impl<'a> Clients<'a> {
    /// The names that a script can use, including those that any of the scripts declares.
    fn declared_names<'n>(&self, topics: &'n [Topic], nodes: &[ServerNode], faults: usize) -> Names<'n>
    where
        'a: 'n,
    {
        let topics = topics
            .iter()
            .map(|topic| (topic.name.as_str(), topic.partitions))
            .collect();
        let mut announced = program::Announced { topics, ..program::Announced::default() };
        for script in &self.scripts {
            announced.read(script.text.value);
        }

        let mut names = Names {
            clients: self.names.clone(),
            topics: announced.topics,
            nodes: nodes.iter().map(|node| node.id).collect(),
            faults,
            labels: announced.labels,
            ..Names::default()
        };
        for script in &self.scripts {
            names.declare(script.text.value);
        }
        names
    }
}

impl<'a> Reader<'a> {
    /// Reads the scenario. If errors are reported, the result is incomplete.
    ///
    /// `present` reads the presentation, whose expressions use the scenario's names.
    pub fn variant(
        self,
        name: &str,
        mut root: Section<'a>,
        present: impl FnOnce(&Experiment, &Names<'_>) -> Presentation,
    ) -> Variant {
        let (title, about) = title_and_about(name, &mut root);
        let seed = root
            .given("seed", |root, key| root.int(key, None))
            .map_or(DEFAULT_SEED, |seed| seed.value);

        let mut settings = Settings::default();
        let cluster = self.cluster(&mut root, &mut settings);
        let topics = self.topics(&mut root, &cluster.nodes, &mut settings);
        let clients = self.clients(&mut root, &mut settings);

        let fault_sections = root.sections("fault", "[[fault]]");
        let mut names = clients.declared_names(&topics, &cluster.nodes, fault_sections.len());
        let (mut programs, script_texts) = self.parse_scripts(&clients, &names);
        for name in &clients.java_results {
            java::check_result(self.source, *name, &names);
        }

        // Faults and facts can also name what the programs produce. The scripts' results are in `names` already, so
        // only those of the Java programs are added.
        let script_count = programs.len();
        programs.extend(clients.java_programs);
        for (name, kind) in programs[script_count..].iter().flat_map(|program| &program.kept) {
            names.kept.push((name, *kind));
        }
        names.answers = programs
            .iter()
            .flat_map(|program| &program.answers)
            .map(String::as_str)
            .collect();
        for program in &programs {
            names.tables.extend(program.tables.iter().map(String::as_str));
        }

        let faults = self.faults(fault_sections, &names, &cluster.nodes, &programs);
        let (facts, unjudged) = self.facts(&mut root, &names);

        let disables_rules = !cluster.rules_off.is_empty();
        let (places, left_out) = self.run_modes(&mut root, disables_rules);
        let mut experiment = Experiment {
            name: name.to_string(),
            title,
            about,
            seed,
            focus: self.focus(&mut root, &names, &topics),
            opening: self.opening(&mut root, &facts),
            cluster,
            topics: topics.clone(),
            links: links(&mut root),
            clients: clients.valid,
            programs: programs.clone(),
            faults,
            facts,
            places,
            left_out,
        };
        root.finish();

        // This client creates the topics.
        if !topics.is_empty() {
            let config = BTreeMap::new();
            experiment
                .clients
                .push(Client { name: ADMIN.to_string(), kind: ClientKind::Admin, config });
        }

        settings.check(self.source, &experiment);
        self.check_scripts(&experiment, &script_texts);
        for name in clients.used_producers {
            if let Some(why) = references::check_producer(&experiment, name.value) {
                self.source.report_at(name.byte, why);
            }
        }

        let presentation = Presentation { labels: clients.labels, ..present(&experiment, &names) };
        Variant { choices: self.choices.clone(), experiment, unjudged, presentation }
    }

    /// The valid faults. Warns of a condition that cannot become true.
    fn faults(
        &self,
        sections: Vec<Section<'a>>,
        names: &Names<'_>,
        nodes: &[ServerNode],
        programs: &[Program],
    ) -> Vec<Fault> {
        let mut faults = Vec::new();
        for section in sections {
            let byte = section.byte;
            let Some(fault) = self.source.recover(self.fault(section, names, nodes, programs)) else { continue };
            if let Some(warning) = conditions_of(&fault).find_map(|condition| condition.never_holds(programs)) {
                self.source.warn(self.source.error_at(byte, warning));
            }
            faults.push(fault);
        }
        faults
    }

    fn clients(&self, root: &mut Section<'a>, settings: &mut Settings) -> Clients<'a> {
        let sections = root.sections("client", "[[client]]");
        if let Some(extra) = sections.get(CLIENTS_MAX) {
            let message = message!("file-too-many-clients", count = sections.len(), max = CLIENTS_MAX);
            self.source.report(extra.error(message));
        }

        let mut clients = Clients::default();
        for section in sections.into_iter().take(CLIENTS_MAX) {
            self.add_client(section, &mut clients, settings);
        }
        clients
    }

    fn add_client(&self, mut section: Section<'a>, clients: &mut Clients<'a>, settings: &mut Settings) {
        let name = section.checked("name", Section::text).map(|name| name.value);
        let problem = match name {
            Some("") => Some(message!("file-empty-client-name")),
            Some(ADMIN) => Some(message!("file-reserved-client-name", name = ADMIN)),
            Some(name) if clients.names.contains(&name) => Some(message!("file-duplicate-client", name)),
            _ => None,
        };
        if let Some(problem) = problem {
            self.source.report_at(section.byte_of("name"), problem);
        }
        clients.names.extend(name);

        let label = section.given("label", Section::localized);
        if let (Some(name), Some(label)) = (name, label) {
            if label.en.is_empty() || label.zh.is_empty() {
                self.source
                    .report_at(section.byte_of("label"), message!("file-empty-client-label"));
            }
            clients.labels.push((name.to_string(), label));
        }

        let kind = section.checked("kind", |section, key| section.word(key, &KINDS));
        let config = section.config("config");
        if let Some(setting) = config.get("bootstrap.servers") {
            self.source
                .report_at(setting.byte, message!("file-sets-bootstrap-servers"));
        }

        let name_and_kind = name.zip(kind);
        if let Some(text) = section.given("program", Section::text) {
            clients.scripts.push(Script { client: name_and_kind, text });
        }
        let client =
            name_and_kind.map(|(name, kind)| Client { name: name.into(), kind, config: without_positions(&config) });
        if let Some(program) = java::read(self.source, &mut section, client.as_ref(), &mut clients.java_results) {
            clients.java_programs.push(program);
        }
        if let Ok(Some(producer)) = section.optional("use", Section::text)
            && !producer.value.is_empty()
        {
            clients.used_producers.push(producer);
        }

        if let Some(client) = client {
            clients.valid.push(client);
            settings.clients.push(At { value: config, byte: section.byte });
        }
        section.finish();
    }

    /// Parses the scripts. Returns the programs of the valid clients, and the text of each.
    fn parse_scripts(&self, clients: &Clients<'a>, names: &Names<'_>) -> (Vec<Program>, Vec<At<&'a str>>) {
        let mut programs = Vec::new();
        let mut texts = Vec::new();
        for &Script { client, text } in &clients.scripts {
            let Some((client, kind)) = client else {
                // The client's name or kind is invalid. To still report the script's own errors, it is parsed for each
                // kind of client, and the kind with the fewest errors is assumed.
                let errors = KINDS.map(|(_, kind)| program::parse_all("", kind, text.value.trim_end(), names).errors);
                for error in &errors.into_iter().min_by_key(Vec::len).unwrap_or_default() {
                    self.source.report(self.source.error_in_string(text, error));
                }
                continue;
            };

            let parsed = program::parse_all(client, kind, text.value.trim_end(), names);
            for warning in &parsed.warnings {
                self.source.warn(self.source.error_in_string(text, warning));
            }
            for error in &parsed.errors {
                self.source.report(self.source.error_in_string(text, error));
            }
            programs.push(parsed.program);
            texts.push(text);
        }
        (programs, texts)
    }

    /// Makes the checks of the scripts that need the whole experiment. The scripts are the first of its programs.
    fn check_scripts(&self, experiment: &Experiment, texts: &[At<&str>]) {
        let programs = || experiment.programs.iter().zip(texts);
        for (program, text) in programs() {
            for error in references::check(experiment, program) {
                self.source.report(self.source.error_in_string(*text, &error));
            }
            for step in &program.steps {
                let Some(condition) = step.what.condition() else { continue };
                // A constant condition, as in `repeat until false`, is intentional, and gets no warning.
                if matches!(condition, Expr::Value(_)) {
                    continue;
                }
                if let Some(warning) = condition.never_holds(&experiment.programs) {
                    self.source
                        .warn(self.source.error_in_string(*text, &program.error_at(step, warning)));
                }
            }
        }

        // The limit on data is for all scripts together. Only the first script that exceeds it is reported.
        let mut bytes = 0;
        for (program, text) in programs() {
            if let Err(error) = limits::add_data(experiment, program, &mut bytes) {
                self.source.report(self.source.error_in_string(*text, &error));
                break;
            }
        }
    }

    fn focus(&self, root: &mut Section<'a>, names: &Names<'_>, topics: &[Topic]) -> Focus {
        let mut focus = Focus { apis: DEFAULT_APIS.map(str::to_string).into(), ..Focus::default() };
        let Some(mut section) = root.given("focus", |root, key| root.section(key, "[focus]")) else { return focus };

        for at in section.given("nodes", Section::ints).unwrap_or_default() {
            match names.nodes.iter().find(|node| i64::from(**node) == at.value) {
                Some(node) => focus.nodes.push(*node),
                None => self
                    .source
                    .report_at(at.byte, message!("no-such-node", id = at.value)),
            }
        }

        let topics = section.names("topics", topics.iter().map(|topic| topic.name.as_str()));
        focus.topics = self.source.recover(topics).flatten().unwrap_or_default();
        let apis = section.names("apis", api::all().iter().map(|api| api.name));
        focus.apis = self.source.recover(apis).flatten().unwrap_or(focus.apis);
        section.finish();
        focus
    }

    fn opening(&self, root: &mut Section<'a>, facts: &[Fact]) -> Opening {
        let mut opening = Opening { at: Duration::ZERO, question: untranslated(""), asks: Vec::new() };
        let Some(mut section) = root.given("opening", |root, key| root.section(key, "[opening]")) else {
            return opening;
        };

        opening.at = section
            .given("at", |section, key| section.duration(key, None))
            .map_or(opening.at, |at| at.value);
        opening.question = section
            .given("question", Section::localized)
            .unwrap_or(opening.question);
        let asks = section.sections("ask", "[[opening.ask]]").into_iter();
        opening.asks = asks
            .filter_map(|ask| self.source.recover(self.ask(ask, facts)))
            .collect();
        section.finish();
        opening
    }

    fn ask(&self, mut section: Section<'a>, facts: &[Fact]) -> Read<Ask> {
        let At { value: name, byte } = section.text("fact")?;
        let Some(fact) = facts.iter().find(|fact| fact.name == name) else {
            let known = facts.iter().map(|fact| fact.name.as_str());
            return Err(self
                .source
                .error_at(byte, message!("file-unknown-fact", name).suggesting(name, known)));
        };
        let label = section
            .given("label", Section::localized)
            .unwrap_or_else(|| fact.text.clone());
        section.finish();
        Ok(Ask { label, fact: name.to_string() })
    }

    /// Reads `places` and `[[left_out]]`. Returns the modes in which the experiment runs, and each remaining mode with
    /// the reason that it is left out.
    fn run_modes(&self, root: &mut Section<'a>, disables_rules: bool) -> (Vec<RunMode>, Vec<LeftOut>) {
        let listed = root.given("places", |root, key| root.words(key, &RUN_MODES));
        let mut left_out: Vec<LeftOut> = Vec::new();
        for mut section in root.sections("left_out", "[[left_out]]") {
            let mode = section.checked("place", |section, key| section.word(key, &RUN_MODES));
            let reason = section.checked("reason", Section::localized);
            if let (Some(place), Some(reason)) = (mode, reason) {
                let is_listed = listed.as_ref().is_some_and(|listed| listed.contains(&place));
                if is_listed || left_out.iter().any(|earlier| earlier.place == place) {
                    let message = message!("file-duplicate-run-mode", mode = place.name());
                    self.source.report_at(section.byte_of("place"), message);
                }
                left_out.push(LeftOut { place, reason });
            }
            section.finish();
        }

        // Only the simulator can disable protocol rules.
        let is_possible = |mode: &RunMode| !disables_rules || matches!(mode, RunMode::Page | RunMode::Run);
        if !listed.iter().flatten().all(is_possible) {
            let message = message!("file-rules-off-on-real-nodes");
            self.source.report_at(root.byte_of("places"), message);
        }

        // Without `places`, the experiment runs in every possible mode that is not left out. A mode that then neither
        // runs nor has a reason in the file gets a standard reason.
        let not_left_out: Vec<RunMode> = RunMode::ALL
            .into_iter()
            .filter(|mode| left_out.iter().all(|left| left.place != *mode))
            .collect();
        let modes = listed.unwrap_or_else(|| not_left_out.iter().copied().filter(is_possible).collect());
        for place in not_left_out.into_iter().filter(|mode| !modes.contains(mode)) {
            let reason = if is_possible(&place) {
                message!("file-run-mode-unlisted")
            } else {
                message!("file-run-mode-keeps-rules")
            };
            let reason = Text { en: reason.text(Language::English), zh: reason.text(Language::Chinese) };
            left_out.push(LeftOut { place, reason });
        }
        (modes, left_out)
    }
}

/// Reads `[links]`. The default is the network of one rack.
fn links(root: &mut Section<'_>) -> Links {
    let LinkSpec { delay, jitter, bytes_per_second, .. } = LinkSpec::default();
    let mut links = Links { delay, jitter, bytes_per_second };
    let Some(mut section) = root.given("links", |root, key| root.section(key, "[links]")) else { return links };

    let mut duration = |key| {
        section
            .given(key, |section, key| section.duration(key, None))
            .map(|at| at.value)
    };
    links.delay = duration("delay").unwrap_or(delay);
    links.jitter = duration("jitter").unwrap_or(jitter);
    let bandwidth = section.given("bytes_per_second", |section, key| section.int(key, None));
    links.bytes_per_second = bandwidth.map_or(bytes_per_second, |at| at.value);
    section.finish();
    links
}

pub(super) fn title_and_about(name: &str, root: &mut Section<'_>) -> (Text, Text) {
    let mut text = |key, default| {
        root.given(key, Section::localized)
            .unwrap_or_else(|| untranslated(default))
    };
    (text("title", name), text("about", ""))
}
