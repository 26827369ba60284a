//! Reads the scenario of a file into an [`Experiment`]: its cluster, topics, clients, faults and facts.
//!
//! A file is read once for each *variant*, which is one combination of the values of its knobs. The TOML values that
//! depend on knobs have already been resolved. [`Reader::variant`] reads the tables in the order of their dependencies,
//! and collects in [`Names`] what later tables may refer to. The larger tables have modules of their own.
//!
//! A [`Section`] is one TOML table, and its `finish` reports the keys that nothing has read. Its `given` reads an
//! optional key. After an error it returns `None`, as `source.recover` does for any result, and reading continues.

use super::fault::conditions_of;
use super::java;
use super::knobs::{Choices, Knobs};
use super::references;
use super::section::Section;
use super::settings::Settings;
use super::source::{At, Read, Source};
use crate::basics::message::message;
use crate::basics::ordered::BTreeMap;
use crate::protocol::wire::api;
use crate::simulator::experiment::{
    ADMIN, Ask, Experiment, Fact, Fault, Focus, Links, Opening, Presentation, ServerNode, Text, Variant,
};
use crate::simulator::script::Names;
use crate::simulator::script::program::Program;
use crate::simulator::script::{Client, ClientKind, Topic};
use crate::simulator::sim::LinkSpec;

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
    /// The knob values of the variant that is read.
    pub choices: &'a Choices,
}

/// The same text in both languages.
pub(super) fn untranslated(text: &str) -> Text {
    Text { en: text.to_string(), zh: text.to_string() }
}

impl<'a> Reader<'a> {
    /// Reads the scenario. If errors are reported, the result is incomplete.
    ///
    /// `present` reads the presentation, whose expressions use the scenario's names.
    pub(crate) fn variant(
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

        // A client's program is a script or Java. The scripts come first in `programs`.
        let script_count = programs.len();
        programs.extend(clients.java_programs);
        add_program_outputs(&mut names, &programs, script_count);

        let (faults, optional_faults) = self.faults(fault_sections, &names, &cluster.nodes, &programs);
        let (facts, unjudged) = self.facts(&mut root, &names);

        let (places, left_out) = self.run_modes(&mut root, &cluster);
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

        // Every experiment with topics gets an admin client, which creates them.
        if !topics.is_empty() {
            let config = BTreeMap::new();
            experiment
                .clients
                .push(Client { name: ADMIN.to_string(), kind: ClientKind::Admin, config });
        }

        // These checks need the whole experiment.
        settings.check(self.source, &experiment);
        self.check_scripts(&experiment, &script_texts);
        for name in clients.used_producers {
            if let Some(why) = references::check_producer(&experiment, name.value) {
                self.source.report_at(name.byte, why);
            }
        }

        let presentation = Presentation { labels: clients.labels, ..present(&experiment, &names) };
        Variant { choices: self.choices.clone(), experiment, unjudged, optional_faults, presentation }
    }

    /// The valid faults, and the indexes of the optional ones. Warns of a condition that cannot become true.
    fn faults(
        &self,
        sections: Vec<Section<'a>>,
        names: &Names<'_>,
        nodes: &[ServerNode],
        programs: &[Program],
    ) -> (Vec<Fault>, Vec<usize>) {
        let mut faults = Vec::new();
        let mut optional = Vec::new();
        for mut section in sections {
            let byte = section.byte;
            let is_optional = self.source.recover(section.boolean("optional", false)) == Some(true);
            let Some(fault) = self.source.recover(self.fault(section, names, nodes, programs)) else { continue };
            if let Some(warning) = conditions_of(&fault).find_map(|condition| condition.never_holds(programs)) {
                self.source.warn(self.source.error_at(byte, warning));
            }
            if is_optional {
                optional.push(faults.len());
            }
            faults.push(fault);
        }
        (faults, optional)
    }

    /// Reads `[focus]`, which has the nodes, topics and APIs that the page shows by default.
    fn focus(&self, root: &mut Section<'a>, names: &Names<'_>, topics: &[Topic]) -> Focus {
        let mut focus = Focus { apis: DEFAULT_APIS.map(str::to_string).into(), ..Focus::default() };
        let Some(mut section) = root.given("focus", |root, key| root.section(key, "[focus]")) else { return focus };

        for id in section.given("nodes", Section::ints).unwrap_or_default() {
            match names.nodes.iter().find(|node| i64::from(**node) == id.value) {
                Some(node) => focus.nodes.push(*node),
                None => self
                    .source
                    .report_at(id.byte, message!("no-such-node", id = id.value)),
            }
        }

        let listed_topics = section.names("topics", topics.iter().map(|topic| topic.name.as_str()));
        focus.topics = self.source.recover(listed_topics).flatten().unwrap_or_default();
        let listed_apis = section.names("apis", api::all().iter().map(|api| api.name));
        focus.apis = self.source.recover(listed_apis).flatten().unwrap_or(focus.apis);
        section.finish();
        focus
    }

    /// Reads `[opening]`, which has the time at which the page opens, and the question that it asks there.
    fn opening(&self, root: &mut Section<'a>, facts: &[Fact]) -> Opening {
        let mut opening = Opening::default();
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

    /// Reads an `[[opening.ask]]`, which names a fact whose value the reader is asked to predict.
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
}

/// Adds what the programs produce to `names`, so that faults and facts can refer to it.
///
/// The first `script_count` programs are scripts. Their named results are in `names` already.
fn add_program_outputs<'n>(names: &mut Names<'n>, programs: &'n [Program], script_count: usize) {
    let java_programs = &programs[script_count..];
    for (name, kind) in java_programs.iter().flat_map(|program| &program.kept) {
        names.results.push((name, *kind));
    }

    names.answers = programs
        .iter()
        .flat_map(|program| &program.answers)
        .map(String::as_str)
        .collect();
    for program in programs {
        names.tables.extend(program.tables.iter().map(String::as_str));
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
