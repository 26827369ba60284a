//! The compiled form of an `experiment.toml`: plain values that serde turns into postcard bytes for the page.
//!
//! The reader validates keys, units, programs, expressions and names, so a value of these types is valid.

use serde::{Deserialize, Serialize};

use super::fault::Fault;
use crate::basics::message::Language;
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{Duration, Rule};
use crate::protocol::record::Codec;
use crate::simulator::script::expression::{Expr, Value};
use crate::simulator::script::program::{Program, StatementKind};
use crate::simulator::script::{Client, Topic};

/// A text in both of the book's languages.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct Text {
    pub en: String,
    pub zh: String,
}

impl Language {
    pub(crate) fn of(self, text: &Text) -> &str {
        match self {
            Language::English => &text.en,
            Language::Chinese => &text.zh,
        }
    }
}

/// One experiment. Its times are measured from t = 0, the first `send()` after the warm-up.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Experiment {
    /// The directory's name, as used by `steplog run` and `<step-lab experiment="…">`.
    pub name: String,
    pub title: Text,
    /// One paragraph that describes the experiment.
    pub about: Text,
    pub seed: u64,
    pub focus: Focus,
    pub opening: Opening,
    pub cluster: Cluster,
    pub topics: Vec<Topic>,
    pub links: Links,
    /// The file's clients in order, then the warm-up's admin client if there are topics to create.
    pub clients: Vec<Client>,
    /// The clients' programs. A client has at most one.
    pub programs: Vec<Program>,
    pub faults: Vec<Fault>,
    pub facts: Vec<Fact>,
    /// The run modes in which the experiment runs. `places` is their key in the file.
    pub places: Vec<RunMode>,
    /// The other modes, each with its reason.
    pub left_out: Vec<LeftOut>,
}

impl Experiment {
    /// Whether the experiment may compress records: a configuration value or a program line names a codec.
    pub fn names_codec(&self) -> bool {
        let nodes = self.cluster.nodes.iter().map(|node| &node.config);
        let topics = self.topics.iter().map(|topic| &topic.config);
        let clients = self.clients.iter().map(|client| &client.config);
        let values = nodes.chain(topics).chain(clients).flat_map(BTreeMap::values);
        let lines = self.programs.iter().flat_map(|program| &program.lines);
        let names_codec = |text: &String| Codec::ALL.iter().any(|codec| text.contains(codec.name()));
        if values.chain(lines).any(names_codec) {
            return true;
        }

        let java = self.programs.iter().filter_map(|program| program.source().java());
        java.flat_map(|java| &java.files)
            .any(|file| file.texts().any(|text| may_name_codec(text)))
    }
}

/// Whether a command line or Java code may use a codec. Such a text can select one through an option or a constant,
/// without its name, so the word `compression` counts too.
pub(crate) fn may_name_codec(text: &str) -> bool {
    let text = text.to_ascii_lowercase();
    text.contains("compression") || Codec::ALL.iter().any(|codec| text.contains(codec.name()))
}

/// The nodes, topics and APIs that the page shows by default.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Focus {
    pub nodes: Vec<i32>,
    pub topics: Vec<String>,
    /// Names of APIs as Kafka spells them, e.g. `Produce`.
    pub apis: Vec<String>,
}

/// The position at which the page opens, and the question that it asks there.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Opening {
    pub at: Duration,
    pub question: Text,
    /// The values that the question asks for, each with an input field.
    pub asks: Vec<Ask>,
}

/// A value that the opening question asks the reader to predict.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ask {
    pub label: Text,
    /// The name of the fact that is the answer.
    pub fact: String,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cluster {
    pub nodes: Vec<ServerNode>,
    /// Feature levels to format with, where they differ from Kafka's defaults.
    pub features: BTreeMap<String, i16>,
    /// Disabled protocol rules. Only the simulator supports them.
    pub rules_off: Vec<Rule>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServerNode {
    pub id: i32,
    /// `process.roles`.
    pub roles: Vec<Role>,
    /// Broker keys: the cluster's, overridden by the node's.
    pub config: BTreeMap<String, String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Role {
    Broker,
    Controller,
}

impl Role {
    /// The role's name in `process.roles`.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Role::Broker => "broker",
            Role::Controller => "controller",
        }
    }
}

/// The properties of every simulated link.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Links {
    /// The delay in one direction.
    pub delay: Duration,
    /// The maximum random delay that is added to each write.
    pub jitter: Duration,
    /// Bandwidth each way; 0 is unlimited.
    pub bytes_per_second: u64,
}

/// The name of the client that creates the topics during the warm-up.
pub const ADMIN: &str = "admin";

/// A claim about a run: an expression, and the value that it must have at the end.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fact {
    pub name: String,
    /// The fact's description for readers.
    pub text: Text,
    /// The expression that gives the fact's value. The field is named after its key in the file.
    pub is: Expr,
    pub kind: FactKind,
    pub expected: Expected,
    /// Where `expected` was recorded.
    pub source: Source,
    /// A published figure for the same thing.
    pub book: Option<Book>,
}

/// Whether a fact is checked.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum FactKind {
    /// Must hold in every run mode.
    Structural,
    /// Depends on the speed of the machine and the network. It is printed, but not checked.
    Timing,
}

/// The value or range that a fact must have.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Expected {
    Value(Value),
    /// Both ends included; an absent end is open.
    Range {
        min: Option<i64>,
        max: Option<i64>,
    },
}

/// A position in a recorded file: a JSON pointer, in which `*` stands for every element.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Source {
    /// Relative to the repository.
    pub file: String,
    pub pointer: String,
}

/// A figure that the book publishes, and where it was recorded.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Book {
    pub value: Value,
    pub source: Source,
}

/// Where an experiment runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum RunMode {
    /// The simulator, in a web page.
    Page,
    /// The simulator, from the command line.
    Run,
    /// Our nodes as processes, over real sockets and files.
    Real,
    /// Our clients against any Kafka cluster.
    Bootstrap,
}

impl RunMode {
    pub const ALL: [RunMode; 4] = [RunMode::Page, RunMode::Run, RunMode::Real, RunMode::Bootstrap];

    /// The mode's name in `places = […]` and in a report.
    pub const fn name(self) -> &'static str {
        match self {
            RunMode::Page => "page",
            RunMode::Run => "run",
            RunMode::Real => "real",
            RunMode::Bootstrap => "bootstrap",
        }
    }
}

/// A run mode in which an experiment does not run, and why.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeftOut {
    pub place: RunMode,
    pub reason: Text,
}

/// The bytes are not an experiment compiled by this version.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NotAnExperiment;

impl std::fmt::Display for NotAnExperiment {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("these bytes are not an experiment compiled by this version: build the page's data again")
    }
}

impl std::error::Error for NotAnExperiment {}

impl Experiment {
    /// The compiled form, which the page fetches.
    pub fn to_bytes(&self) -> Vec<u8> {
        // postcard fails only on sequences of unknown length, and no field is one.
        postcard::to_vec(self).unwrap_or_default()
    }

    pub fn from_bytes(bytes: &[u8]) -> Result<Experiment, NotAnExperiment> {
        postcard::from_bytes(bytes).map_err(|_| NotAnExperiment)
    }

    pub fn client(&self, name: &str) -> Option<&Client> {
        self.clients.iter().find(|client| client.name == name)
    }

    pub fn program_of(&self, client: &str) -> Option<&Program> {
        self.programs.iter().find(|program| program.client == client)
    }

    /// Whether the client's own program creates it.
    pub(crate) fn is_created_by_program(&self, client: &str) -> bool {
        self.program_of(client).is_some_and(Program::creates_clients)
    }

    /// Every value of a client setting, in the clients' configs and in `restart` statements.
    pub(crate) fn client_values(&self, key: &str) -> Vec<&str> {
        let steps = self.programs.iter().flat_map(|program| &program.steps);
        let overrides = steps.filter_map(|step| match &step.what {
            StatementKind::Restart { config, .. } => config.get(key)?.as_ref(),
            _ => None,
        });
        self.clients
            .iter()
            .filter_map(|client| client.config.get(key))
            .chain(overrides)
            .map(String::as_str)
            .collect()
    }

    pub fn fact(&self, name: &str) -> Option<&Fact> {
        self.facts.iter().find(|fact| fact.name == name)
    }
}
