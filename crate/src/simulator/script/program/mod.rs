//! Client programs: their compiled form, their parser, and their translation to Java.
//!
//! A script is compiled to a flat list of [`Step`]s, one for each statement. A block has one step at its head and one
//! at its end, which hold each other's index:
//!
//! ```text
//! repeat 3:                 0  Repeat { times: 3, end: 2 }
//!   send(t, v{i})           1  Send, with one callback
//!     on ok: acked += 1
//!                           2  End { head: 0 }
//! ```
//!
//! Steps refer to counters, results and tables by their index in the lists of [`Program`]. The tables belong to the toy
//! database, an in-memory store that stands for an application's own database.
//!
//! `docs/reference/scripts.md` has the grammar. The enums here gain variants as it grows.

use serde::{Deserialize, Serialize};

use crate::basics::ordered::BTreeMap;
use crate::kafka::client::{ConsumerInterceptor, ConsumerPlugins, Partitioner, ProducerInterceptor, ProducerPlugins};
use crate::protocol::node::{Duration, RawField};
use crate::simulator::script::ClientKind;
use crate::simulator::script::expression::Expr;
use crate::simulator::script::question::{QueryKind, Question};

mod blocks;
mod java;
mod parse;
pub(crate) mod plugins;
mod source;
mod statement;
mod template;

pub use java::JavaListing;
pub(crate) use java::{Surroundings, string_literal};
pub(crate) use parse::{Declarations, HANDLED, STATEMENTS, parse_all};
use plugins::{Interceptor, PartitionerRules};
pub(crate) use source::{JavaProgram, ProgramSource};
pub(crate) use statement::{
    AdminCall, ConsumerCall, DatabaseCall, INTERVAL_MIN, Offsets, POLL_UNTIL_TIMEOUT, PollGoal, QUERY_INTERVAL, Query,
    TransactionCall, WorkersCall,
};
pub(crate) use template::Template;

/// A client's program: its lines as the reader sees them, and what they do.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Program {
    /// The name of the client that runs the program.
    pub client: String,
    pub lines: Vec<String>,
    pub steps: Vec<Step>,
    /// The counters that callbacks increment, in order of first use.
    pub counters: Vec<String>,
    /// The names that store responses to raw requests, in order of first use.
    pub answers: Vec<String>,
    /// The names that store the results of queries and of `handle`, in order of first use.
    pub kept: Vec<(String, QueryKind)>,
    /// The tables of the toy database, in order of first use.
    pub tables: Vec<String>,
    /// The plugins that the program defines for its client.
    pub partitioner: Option<PartitionerRules>,
    pub interceptors: Vec<Interceptor>,
}

impl Program {
    /// The producer that a consumer's program names with `use`.
    pub fn used_producer(&self) -> Option<&str> {
        match &self.steps.first()?.what {
            StatementKind::Use { client } => Some(client),
            _ => None,
        }
    }

    /// Whether the program processes records, itself or in its workers.
    pub(crate) fn handles_records(&self) -> bool {
        self.kept.iter().any(|(_, kind)| *kind == QueryKind::Records)
    }

    /// The time that a step spends on each record: a `wait` right before `handle`, or a worker's task.
    pub(crate) fn processing_time_at(&self, step: usize) -> Option<Duration> {
        match (&self.steps.get(step)?.what, self.steps.get(step + 1).map(|next| &next.what)) {
            (StatementKind::Wait(span), Some(StatementKind::Handle { all: false, .. })) => Some(*span),
            (StatementKind::Workers(WorkersCall::Submit { duration, .. }), _) => Some(*duration),
            _ => None,
        }
    }

    /// The time for each record, at the first step that has one.
    pub(crate) fn processing_time(&self) -> Duration {
        (0..self.steps.len())
            .find_map(|step| self.processing_time_at(step))
            .unwrap_or_default()
    }

    /// The topic of each statement that sends.
    pub(crate) fn written_topics(&self) -> impl Iterator<Item = &str> {
        self.steps.iter().filter_map(|step| match &step.what {
            StatementKind::Send(send) => Some(send.topic.as_str()),
            StatementKind::ProduceRaw(raw) => Some(raw.topic.as_str()),
            _ => None,
        })
    }

    pub(crate) fn table(&self, index: u32) -> &str {
        self.tables.get(index as usize).map_or("", String::as_str)
    }

    pub fn producer_plugins(&self) -> ProducerPlugins {
        let interceptor = |rules: &Interceptor| Box::new(rules.clone()) as Box<dyn ProducerInterceptor>;
        ProducerPlugins {
            partitioner: self.partitioner.as_ref().map(Partitioner::boxed),
            interceptors: self.interceptors.iter().map(interceptor).collect(),
        }
    }

    pub fn consumer_plugins(&self) -> ConsumerPlugins {
        let interceptor = |rules: &Interceptor| Box::new(rules.clone()) as Box<dyn ConsumerInterceptor>;
        ConsumerPlugins { interceptors: self.interceptors.iter().map(interceptor).collect() }
    }
}

/// One statement. A block is one step at its head and one at its end.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    /// Index into [`Program::lines`].
    pub line: u32,
    pub what: StatementKind,
    /// The `on` lines below the statement.
    pub callbacks: Vec<Callback>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum StatementKind {
    /// A loop with a count. `end` is the index of its [`StatementKind::End`].
    Repeat {
        times: u64,
        every: Duration,
        end: u32,
    },
    /// A loop over the records of the last poll, drain or select.
    ForEachRecord {
        end: u32,
    },
    /// The end of a block. `head` is the index of the block's first step.
    End {
        head: u32,
    },
    Send(SendRecord),
    /// Waits for the callback of the last send.
    Await,
    Print(Template),
    /// Prints one of the client's own settings.
    PrintConfig {
        key: String,
    },
    /// Creates a client with these settings and closes it. A key without a value is not set.
    Construct {
        kind: ClientKind,
        config: BTreeMap<String, Option<String>>,
    },
    Flush,
    Close,
    Wait(Duration),
    WaitFor {
        client: String,
    },
    WaitUntil(Expr),
    /// Marks a label as reached, for the conditions of other programs and of faults.
    Reach {
        label: String,
    },
    Assign {
        topic: String,
        partition: i32,
        from: StartAt,
    },
    Seek {
        topic: String,
        partition: i32,
        to: StartAt,
    },
    Poll(Duration),
    Drain {
        topic: String,
    },
    ProduceRaw(RawSend),
    Row(Row),
    /// Runs a query that `wait until` could also repeat, such as `describe`, and stores its result.
    Ask {
        question: Question,
        /// Index into [`Program::kept`].
        kept: u32,
    },
    /// An admin client's call. Its topics are named as in the file, without the suffix that a run can add to names.
    Admin(AdminCall),
    RepeatUntil {
        condition: Expr,
        every: Duration,
        end: u32,
    },
    If {
        condition: Expr,
        end: u32,
    },
    /// The step after `end` is a [`StatementKind::Catch`].
    Try {
        end: u32,
    },
    Catch {
        end: u32,
    },
    /// Names the producer that receives this program's sends and transaction calls.
    Use {
        client: String,
    },
    Crash,
    /// Restarts the client with changed settings. A key without a value is removed from its config.
    Restart {
        config: BTreeMap<String, Option<String>>,
        after: Duration,
    },
    Consumer(ConsumerCall),
    Transaction(TransactionCall),
    Database(DatabaseCall),
    /// Processes the current record, or `all` records. `kept` is an index into [`Program::kept`].
    Handle {
        all: bool,
        kept: u32,
    },
    /// Runs any other query, and stores its result at the index `kept`. With `until`, it repeats until that holds.
    Query {
        query: Query,
        kept: u32,
        until: Option<Expr>,
    },
    /// `else`, or with a condition `else if`. It follows the end of an `If` or of another `Else`.
    Else {
        condition: Option<Expr>,
        end: u32,
    },
    Workers(WorkersCall),
    /// Never part of a script: it is the only step of a program that is written in Java.
    Java(JavaProgram),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SendRecord {
    pub topic: String,
    pub key: Option<Datum>,
    pub value: Option<Datum>,
    /// The partition is not validated, so it may not exist.
    pub partition: Option<i32>,
    /// Milliseconds since the epoch.
    pub timestamp: Option<i64>,
    /// Whether the loop's iteration is added to the timestamp: `timestamp 5 + {i}`.
    pub timestamp_counts: bool,
    pub headers: Vec<(String, Option<Datum>)>,
    /// Whether the program waits for the callback.
    pub awaited: bool,
}

/// A key, value or header.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Datum {
    pub text: Template,
    /// The size in bytes to pad it to, with dots.
    pub size: Option<u32>,
}

impl Datum {
    /// Pads `text` to the size.
    pub fn padded(&self, mut text: String) -> String {
        let size = self.size.map_or(0, |size| size as usize);
        text.push_str(&".".repeat(size.saturating_sub(text.len())));
        text
    }
}

/// An `on` line.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Callback {
    pub on: On,
    pub action: Action,
    pub line: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum On {
    Ok,
    Error,
    /// `send()` itself threw.
    Throw,
    Assigned,
    Revoked,
    Lost,
}

impl On {
    /// The methods of a rebalance listener.
    pub(crate) const REBALANCE: [On; 3] = [On::Assigned, On::Revoked, On::Lost];
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Action {
    /// Increments the counter with this index in [`Program::counters`].
    Count(u32),
    Print(Template),
    /// Commits the consumer's positions. It is allowed only in a rebalance listener.
    CommitSync,
    /// Seeks to the offsets saved in this table of [`Program::tables`]. It is allowed only in `on assigned`.
    SeekToSaved(u32),
}

/// A raw client's request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RawSend {
    /// A topic of the experiment.
    pub topic: String,
    pub partition: i32,
    /// A topic name to send instead of `topic`. It need not exist.
    pub instead: Option<String>,
    pub fields: Vec<(RawField, Number)>,
    /// Index into [`Program::answers`].
    pub answer: Option<u32>,
}

/// The value of a raw request's field.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Number {
    /// A constant.
    Is(i64),
    /// The loop's iteration, written as `{i}`.
    Turn,
}

/// A statement of the toy database.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    pub how: Insert,
    /// Index into [`Program::tables`].
    pub table: u32,
    pub key: Template,
    pub value: Template,
}

/// What an insert does if its key already exists.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Insert {
    /// Adds a second row: the table has no unique key.
    Always,
    /// Keeps the existing row.
    Once,
    /// Replaces the existing row.
    Upsert,
}

/// Where a consumer starts in a partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum StartAt {
    Beginning,
    End,
    Offset(i64),
}
