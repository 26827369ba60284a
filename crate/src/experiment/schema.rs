//! The compiled form of an `experiment.toml`: plain values that serde turns into postcard bytes for the page.
//!
//! Everything that can be wrong in a file (keys, units, programs, expressions, names) is checked where the file is
//! read; a value of these types is sound.

use serde::{Deserialize, Serialize};

use super::expression::{Expr, Value};
use super::measures::Measures;
use super::program::{Program, StatementKind};
use crate::node::{Duration, Rule};
use crate::ordered::BTreeMap;
use crate::record::Codec;
use crate::sim::FrameAction;

/// A text in both of the book's languages.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct Text {
    pub en: String,
    pub zh: String,
}

/// One experiment. Every instant in it is a span since t = 0, the first `send()` after the warm-up.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Experiment {
    /// The folder's name, and what `steplog run` and `<step-lab experiment="…">` call it.
    pub name: String,
    pub title: Text,
    /// One paragraph: what is done to the cluster, and why it is worth watching.
    pub about: Text,
    pub seed: u64,
    pub focus: Focus,
    pub opening: Opening,
    pub cluster: Cluster,
    pub topics: Vec<Topic>,
    pub links: Links,
    /// Those of the file, in its order; then, if there are topics to create, the admin client of the warm-up.
    pub clients: Vec<Client>,
    /// At most one for each client.
    pub programs: Vec<Program>,
    pub faults: Vec<Fault>,
    pub facts: Vec<Fact>,
    pub places: Vec<RunMode>,
    pub left_out: Vec<LeftOut>,
}

impl Experiment {
    /// Whether records may be packed in it: whether a value of a configuration or a line of a program names a codec.
    pub fn names_codec(&self) -> bool {
        let nodes = self.cluster.nodes.iter().map(|node| &node.config);
        let topics = self.topics.iter().map(|topic| &topic.config);
        let clients = self.clients.iter().map(|client| &client.config);
        let values = nodes.chain(topics).chain(clients).flat_map(BTreeMap::values);
        let lines = self.programs.iter().flat_map(|program| &program.lines);
        values.chain(lines).any(|text| Codec::ALL.iter().any(|codec| text.contains(codec.name())))
    }
}

/// What the page shows first and what a *moment* is: the rest is folded until asked for.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Focus {
    pub nodes: Vec<i32>,
    pub topics: Vec<String>,
    /// Names of APIs as Kafka spells them, e.g. `Produce`.
    pub apis: Vec<String>,
}

/// Where the reader starts, paused, and what is asked before the answer is shown.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Opening {
    pub at: Duration,
    pub question: Text,
    /// What the reader fills in, one box each.
    pub asks: Vec<Ask>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ask {
    pub label: Text,
    /// The name of the fact that answers.
    pub fact: String,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cluster {
    pub nodes: Vec<ServerNode>,
    /// Levels of features with which it is formatted, where they are not Kafka's own.
    pub features: BTreeMap<String, i16>,
    /// Rules of the protocol that do not hold; only in the simulator.
    pub rules_off: Vec<Rule>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServerNode {
    pub id: i32,
    /// `process.roles`.
    pub roles: Vec<Role>,
    /// Kafka's own keys: the cluster's and, over them, the node's.
    pub config: BTreeMap<String, String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Role {
    Broker,
    Controller,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Topic {
    pub name: String,
    pub partitions: i32,
    pub replication_factor: i16,
    /// Each partition's replicas, the preferred leader first. Empty: the cluster chooses.
    pub assignment: Vec<Vec<i32>>,
    pub config: BTreeMap<String, String>,
}

/// What every link of the simulated network is like.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Links {
    /// One way.
    pub delay: Duration,
    /// Up to this much more, drawn for each write.
    pub jitter: Duration,
    /// Bandwidth each way; 0 is unlimited.
    pub bytes_per_second: u64,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Client {
    /// Also its `client.id`, unless the config says otherwise.
    pub name: String,
    pub kind: ClientKind,
    /// Kafka's own keys; the run mode sets `bootstrap.servers`.
    pub config: BTreeMap<String, String>,
}

impl Client {
    /// This client with some settings replaced, or removed where the value is `None`.
    pub(crate) fn with_overrides(&self, overrides: &BTreeMap<String, Option<String>>) -> Client {
        let mut client = self.clone();
        for (key, value) in overrides {
            match value {
                Some(value) => client.config.insert(key.clone(), value.clone()),
                None => client.config.remove(key),
            };
        }
        client
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ClientKind {
    Producer,
    Consumer,
    Admin,
    /// Sends Produce requests as its program writes them.
    Raw,
}

/// The name of the client that creates the topics during the warm-up.
pub const ADMIN: &str = "admin";

/// Something that can happen to a real cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fault {
    pub begins: When,
    pub what: FaultKind,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FaultKind {
    /// A node goes down, and may come back.
    Down { node: NodeSelector, how: Death, restart: Option<Restart> },
    /// A node is stopped for a while (SIGSTOP, SIGCONT): bytes pile up, connects succeed, its clock runs on.
    Pause { node: NodeSelector, ends: Until },
    /// Nothing passes from the first to the second, nor back unless it is `one_way`. What was sent meanwhile arrives
    /// afterwards.
    CutLink { between: [Party; 2], one_way: bool, ends: Until },
    /// Affects one request or response.
    Frame(FrameFault),
    /// One of a node's log directories fails, counted from 0. It is mended before the node starts again.
    LogDir { node: NodeSelector, log_dir: u32 },
}

/// How a node goes down.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Death {
    /// The process dies (SIGKILL), after it was stopped for so long while its kernel still accepted bytes.
    Kill { dying: Duration },
    /// It is asked to end (SIGTERM): a controlled shutdown.
    Shutdown,
    /// The machine loses power: its peers hear nothing, and what was never flushed is gone. With a number only the last
    /// so many batches of each log are, for the kernel had written back the rest.
    PowerCut { batches: Option<u32> },
    /// The process dies, and its directory is empty afterwards.
    DiskLost,
    /// A power cut while the kernel writes back: each log keeps all but the last so many of its unflushed bytes.
    TornWrite { bytes: u32 },
}

/// Which node a fault affects.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum NodeSelector {
    Node(i32),
    /// Worked out when the fault begins.
    Told(Expr),
}

impl NodeSelector {
    pub fn node(&self, measures: &Measures) -> Option<i32> {
        match self {
            NodeSelector::Node(node) => Some(*node),
            NodeSelector::Told(expr) => expr.number(measures),
        }
    }
}

/// An end of a link.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Party {
    Node(i32),
    Client(String),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FrameFault {
    pub action: FrameAction,
    /// Who opened the connections that are meant.
    pub client: Party,
    pub node: i32,
    /// To which of the node's listeners.
    pub listener: Role,
    pub api_key: i16,
    pub direction: Direction,
    /// Which of such frames, from 1.
    pub nth: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Direction {
    Request,
    Response,
}

/// When a fault begins.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum When {
    At(Duration),
    /// As soon as this is so.
    Once(Expr),
}

/// When what a fault began is over.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Until {
    /// So long after it began.
    After(Duration),
    /// As soon as this is so.
    Once(Expr),
}

/// A new process over the kept disk.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Restart {
    pub when: Until,
    /// How long it is deaf after its start. A hook that starts a real Kafka takes what it takes.
    pub boot: Duration,
}

impl FaultKind {
    /// Whether its target is known before it begins. A frame fault starts counting frames when it begins.
    pub fn is_known_before(&self) -> bool {
        match self {
            FaultKind::Down { node, .. } | FaultKind::Pause { node, .. } | FaultKind::LogDir { node, .. } => {
                matches!(node, NodeSelector::Node(_))
            }
            FaultKind::CutLink { .. } => true,
            FaultKind::Frame(_) => false,
        }
    }

    /// When it is over, or the node comes back; absent if never, or if it has no length.
    pub fn ends(&self) -> Option<&Until> {
        match self {
            FaultKind::Down { restart, .. } => restart.as_ref().map(|restart| &restart.when),
            FaultKind::Pause { ends, .. } | FaultKind::CutLink { ends, .. } => Some(ends),
            FaultKind::Frame(_) | FaultKind::LogDir { .. } => None,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fact {
    pub name: String,
    /// What it says, for readers.
    pub text: Text,
    pub is: Expr,
    pub kind: FactKind,
    pub expected: Expected,
    /// Where `expected` was recorded.
    pub source: Source,
    /// A published figure for the same thing.
    pub book: Option<Book>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum FactKind {
    /// Must hold in every run mode.
    Structural,
    /// Depends on how fast machine and network were: printed with its range, never judged.
    Timing,
}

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

    /// As in `places = […]` and in a report.
    pub const fn name(self) -> &'static str {
        match self {
            RunMode::Page => "page",
            RunMode::Run => "run",
            RunMode::Real => "real",
            RunMode::Bootstrap => "bootstrap",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeftOut {
    pub place: RunMode,
    pub reason: Text,
}

/// Bytes that are no compiled experiment of this version.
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
        postcard::to_allocvec(self).unwrap_or_default()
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

    /// Every value of a client setting, in the clients' configs and in `restart` statements.
    pub(crate) fn client_values(&self, key: &str) -> Vec<&str> {
        let steps = self.programs.iter().flat_map(|program| &program.steps);
        let overrides = steps.filter_map(|step| match &step.what {
            StatementKind::Restart { config, .. } => config.get(key)?.as_ref(),
            _ => None,
        });
        self.clients.iter().filter_map(|client| client.config.get(key)).chain(overrides).map(String::as_str).collect()
    }

    pub fn fact(&self, name: &str) -> Option<&Fact> {
        self.facts.iter().find(|fact| fact.name == name)
    }
}
