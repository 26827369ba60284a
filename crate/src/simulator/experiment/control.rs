//! Direct control: what a reader can do to a running cluster and its clients, as data.
//!
//! [`crate::lab::simulation::Lab::check_control`] says whether a control applies, and [`crate::lab::simulation::Action::Control`] executes it.

use serde::{Deserialize, Serialize};

use crate::basics::message::{Argument, Message};
use crate::basics::ordered::BTreeMap;
use crate::java::Source;
use crate::simulator::sim::Verb;

/// The token of the wake-up event in which a control takes effect.
pub(crate) const CONTROL_TOKEN: u64 = u64::MAX;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(tag = "kind", rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Control {
    /// Starts a node with the next free id and only the broker role.
    AddBroker,
    #[serde(rename_all = "camelCase")]
    CreateTopic {
        name: String,
        partitions: i32,
        replication_factor: i16,
        #[cfg_attr(target_arch = "wasm32", tsify(type = "Record<string, string>"))]
        config: BTreeMap<String, String>,
    },
    /// `total` includes the existing partitions.
    AddPartitions {
        topic: String,
        total: i32,
    },
    AddProducer {
        name: String,
        #[cfg_attr(target_arch = "wasm32", tsify(type = "Record<string, string>"))]
        config: BTreeMap<String, String>,
    },
    /// Starts a consumer that polls, processes and commits until it is stopped.
    AddConsumer {
        name: String,
        topics: Vec<String>,
        group: String,
        #[cfg_attr(target_arch = "wasm32", tsify(type = "Record<string, string>"))]
        config: BTreeMap<String, String>,
    },
    Client {
        name: String,
        command: ClientCommand,
    },
    /// A record without a value is a tombstone.
    Send {
        client: String,
        topic: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        key: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        value: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        partition: Option<i32>,
    },
    /// Like `Send`, for a record that has headers or is not text.
    SendBytes {
        client: String,
        topic: String,
        partition: i32,
        key: Option<Vec<u8>>,
        value: Option<Vec<u8>>,
        headers: Vec<(String, Option<Vec<u8>>)>,
    },
    /// Replaces the producer's stream; 0 per second stops it. `keys` is the number of distinct keys, 0 for none.
    #[serde(rename_all = "camelCase")]
    Stream {
        client: String,
        topic: String,
        per_second: u32,
        keys: u32,
    },
    /// Sets how long a consumer takes for each record.
    ProcessingTime {
        client: String,
        ms: u32,
    },
    Transaction {
        client: String,
        command: TransactionControl,
    },
    Node {
        node: i32,
        command: NodeCommand,
    },
    /// Sets a key from now on. A static broker key applies at the node's next start.
    Configure {
        target: Target,
        key: String,
        value: String,
    },
    /// A command line, or a line of input if a tool is running in this terminal.
    Console {
        terminal: usize,
        line: String,
    },
    Signal {
        terminal: usize,
        signal: Signal,
    },
    /// Starts a share consumer that polls, processes and acknowledges until it is stopped.
    #[serde(rename_all = "camelCase")]
    AddShareConsumer {
        name: String,
        topics: Vec<String>,
        group: String,
        acknowledgement: Acknowledgement,
        processing_ms: u32,
        /// A group's keys, such as `share.auto.offset.reset`, are set on the group.
        #[cfg_attr(target_arch = "wasm32", tsify(type = "Record<string, string>"))]
        config: BTreeMap<String, String>,
    },
    /// Changes the type of an added share consumer's explicit acknowledgements.
    Acknowledge {
        client: String,
        acknowledgement: Acknowledgement,
    },
    /// Stops the programs before their next call, and cancels the faults that have not begun or ended. The cluster
    /// then keeps its state while commands query it.
    StopScenario,
    /// Starts a Java program. It replaces the one of that name, which is killed. The first file is the program, and the
    /// others have classes that it uses.
    RunJava {
        name: String,
        files: Vec<Source>,
    },
    /// Starts another process of a Java program, with the same settings.
    AddInstance {
        name: String,
        /// The name of the program that is copied.
        of: String,
    },
    /// Injects a fault into a Java program.
    Java {
        name: String,
        fault: JavaFault,
    },
    /// Like `Console`, but `docker kill` and `docker start` take no time. It replays the share links of older releases,
    /// in which they took none.
    ConsoleWithoutDelays {
        terminal: usize,
        line: String,
    },
    /// Cuts a producer's connection in place of the broker's next Produce response.
    LoseResponse {
        node: i32,
    },
}

/// Whose configuration a setting changes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(tag = "kind", rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Target {
    Client {
        name: String,
    },
    Topic {
        name: String,
    },
    /// Every node, including the controllers.
    Brokers,
    Node {
        id: i32,
    },
}

/// Declares an enum of words, each spelled as in links, messages and the page.
macro_rules! words {
    ($(#[$doc:meta])* $name:ident { $($(#[$variant_doc:meta])* $variant:ident = $word:literal,)* }) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
        #[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
        #[serde(rename_all = "kebab-case")]
        #[non_exhaustive]
        pub enum $name {
            $($(#[$variant_doc])* $variant,)*
        }

        impl $name {
            pub const ALL: &[$name] = &[$($name::$variant,)*];

            pub fn name(self) -> &'static str {
                match self {
                    $($name::$variant => $word,)*
                }
            }

            /// The variant with this name. A fault may have any of its names, such as `kill` or `crash`.
            pub fn named(name: &str) -> Option<$name> {
                Self::ALL.iter().copied().find(|known| Verb::are_synonyms(known.name(), name))
            }
        }
    };
}

words! {
    ClientCommand {
        Crash = "crash",
        /// A consumer first finishes the records of its last poll. A Java program gets Ctrl-C.
        Close = "close",
        /// Runs the program again from its first line. A producer's program that has finished is not run again.
        Restart = "restart",
    }
}

words! {
    JavaFault {
        /// SIGSTOP: its threads and its clients are paused.
        Pause = "pause",
        Resume = "resume",
        /// The program's next call of `handle`, or its next write or commit of `db`, throws an exception. Retries of
        /// that call also throw, for a while.
        Throw = "throw",
        ThrowOnce = "throw-once",
        /// From now on, also after a restart, its threads wait for random times between lines, as on a busy machine.
        Jitter = "jitter",
        /// From now on, also after a restart, a consumer's automatic commit is due after each poll that returns
        /// records. With `group.protocol=consumer`, that commit includes those records.
        AutoCommit = "auto-commit",
        /// The clients of a paused program resume, as if their background threads ran before its own.
        ResumeClients = "resume-clients",
        /// From now on, also after a restart, its threads are held inside the collections without a lock that they
        /// share. The program stops at a data race.
        FindRaces = "find-races",
    }
}

words! {
    TransactionControl {
        /// Calls `initTransactions` first, if the producer has not.
        Begin = "begin",
        Commit = "commit",
        Abort = "abort",
    }
}

words! {
    NodeCommand {
        Kill = "kill",
        ShutDown = "shut-down",
        Pause = "pause",
        Resume = "resume",
        CutPower = "cut-power",
        /// Cuts the links to every other process.
        Isolate = "isolate",
        Reconnect = "reconnect",
        Start = "start",
    }
}

words! {
    Signal {
        /// Ctrl-C.
        Interrupt = "interrupt",
        /// Ctrl-D.
        EndOfInput = "end-of-input",
    }
}

words! {
    /// What a share consumer does with each record that it has processed.
    Acknowledgement {
        Accept = "accept",
        Release = "release",
        Reject = "reject",
        /// The consumer acknowledges nothing itself. Its next poll accepts all records of the previous one.
        Implicit = "implicit",
    }
}

/// A steady stream of records.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Stream {
    pub topic: String,
    pub per_second: u32,
    /// The number of distinct keys, 0 for none.
    pub keys: u32,
}

/// Why a control does not apply.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ControlError(pub Message);

impl Argument for ControlError {
    fn to_message(&self) -> Message {
        self.0.clone()
    }
}

impl std::fmt::Display for ControlError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.fmt(f)
    }
}

impl std::error::Error for ControlError {}

impl From<Message> for ControlError {
    fn from(text: Message) -> ControlError {
        ControlError(text)
    }
}
