//! Kafka's command-line tools as nodes without I/O, for the page's terminals and for `steplog topics` and its siblings.
//!
//! In: arguments, [`ConsoleInput`](crate::protocol::node::ConsoleInput)s and the brokers' bytes. Out: requests and
//! [`ConsoleOutput`](crate::protocol::node::ConsoleOutput)s, with the flags, text and exit codes of Apache Kafka 4.3.0.
//! The console producer and consumer and the performance tests drive a [`Client`](crate::kafka::client::Client). The other
//! tools are `admin` scripts. A name in parentheses in a comment, such as (TopicCommand), is Kafka's Java class for the
//! same job.

mod absent;
mod activity;
mod admin;
mod client_properties;
mod cluster;
pub(crate) mod command_line;
mod configs;
mod console;
mod console_consumer;
mod console_producer;
mod consumer_groups;
mod datetime;
mod delete_records;
pub(crate) mod dump_log;
mod embedded;
mod features;
mod get_offsets;
mod groups;
mod java;
mod kcat;
mod leader_election;
mod log_dirs;
mod metadata_quorum;
mod options;
mod partitions_json;
mod perf_test;
mod reassign_partitions;
mod record_types;
mod share_groups;
mod storage;
mod table;
mod tool;
mod topics;
mod transactions;

pub(crate) use self::absent::AbsentTool;
pub(crate) use self::activity::{RunningConsumer, ToolActivity};
pub(crate) use self::console::{INTERRUPTED, Remark, STDIN};
pub(crate) use self::console_producer::READER_PROPERTIES;
pub(crate) use self::options::is_inline_json;
pub(crate) use self::reassign_partitions::PROPOSED_HEADING;
pub use self::tool::Tool;

use self::options::{Options, Usage};
use crate::basics::message::{Message, message};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::Address;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum ToolKind {
    Topics,
    ConsoleProducer,
    ConsoleConsumer,
    ConsumerGroups,
    Configs,
    GetOffsets,
    Transactions,
    LeaderElection,
    DeleteRecords,
    MetadataQuorum,
    ReassignPartitions,
    Groups,
    LogDirs,
    Features,
    Cluster,
    Storage,
    ProducerPerfTest,
    ConsumerPerfTest,
    /// kcat is not one of Kafka's tools, and not a native subcommand.
    Kcat,
    ConsoleShareConsumer,
    ShareGroups,
}

impl ToolKind {
    pub const KINDS: &[ToolKind] = &[
        ToolKind::Topics,
        ToolKind::ConsoleProducer,
        ToolKind::ConsoleConsumer,
        ToolKind::ConsumerGroups,
        ToolKind::ConsoleShareConsumer,
        ToolKind::ShareGroups,
        ToolKind::Configs,
        ToolKind::GetOffsets,
        ToolKind::Transactions,
        ToolKind::LeaderElection,
        ToolKind::DeleteRecords,
        ToolKind::MetadataQuorum,
        ToolKind::ReassignPartitions,
        ToolKind::Groups,
        ToolKind::LogDirs,
        ToolKind::Features,
        ToolKind::Cluster,
        ToolKind::Storage,
        ToolKind::ProducerPerfTest,
        ToolKind::ConsumerPerfTest,
        ToolKind::Kcat,
    ];

    fn usage(self) -> &'static Usage {
        self.usage_and_class().0
    }

    fn usage_and_class(self) -> (&'static Usage, Option<&'static str>) {
        match self {
            ToolKind::Topics => (&topics::USAGE, Some("TopicCommand")),
            ToolKind::ConsoleProducer => (&console_producer::USAGE, Some("ConsoleProducer")),
            ToolKind::ConsoleConsumer => (&console_consumer::USAGE, Some("ConsoleConsumer")),
            ToolKind::ConsumerGroups => (&consumer_groups::USAGE, Some("ConsumerGroupCommand")),
            ToolKind::ConsoleShareConsumer => (&console_consumer::share::USAGE, Some("ConsoleShareConsumer")),
            ToolKind::ShareGroups => (&share_groups::USAGE, Some("ShareGroupCommand")),
            ToolKind::Configs => (&configs::USAGE, Some("ConfigCommand")),
            ToolKind::GetOffsets => (&get_offsets::USAGE, Some("GetOffsetShell")),
            ToolKind::Transactions => (&transactions::USAGE, Some("TransactionsCommand")),
            ToolKind::LeaderElection => (&leader_election::USAGE, Some("LeaderElectionCommand")),
            ToolKind::DeleteRecords => (&delete_records::USAGE, Some("DeleteRecordsCommand")),
            ToolKind::MetadataQuorum => (&metadata_quorum::USAGE, Some("MetadataQuorumCommand")),
            ToolKind::ReassignPartitions => (&reassign_partitions::USAGE, Some("ReassignPartitionsCommand")),
            ToolKind::Groups => (&groups::USAGE, Some("GroupsCommand")),
            ToolKind::LogDirs => (&log_dirs::USAGE, Some("LogDirsCommand")),
            ToolKind::Features => (&features::USAGE, Some("FeatureCommand")),
            ToolKind::Cluster => (&cluster::USAGE, Some("ClusterTool")),
            ToolKind::Storage => (&storage::USAGE, Some("StorageTool")),
            ToolKind::ProducerPerfTest => (&perf_test::producer::USAGE, Some("ProducerPerformance")),
            ToolKind::ConsumerPerfTest => (&perf_test::consumer::USAGE, Some("ConsumerPerformance")),
            ToolKind::Kcat => (&kcat::USAGE, None),
        }
    }

    /// The name without `kafka-`, such as `topics`.
    pub fn name(self) -> &'static str {
        self.usage().name
    }

    /// The simple name of Kafka's Java class.
    pub(crate) fn class(self) -> Option<&'static str> {
        self.usage_and_class().1
    }

    /// One sentence on what the tool does.
    pub fn about(self) -> &'static str {
        self.usage().about
    }

    /// Accepts any spelling of the command, such as `bin/kafka-topics.sh`.
    pub fn from_name(command: &str) -> Option<ToolKind> {
        let name = if script_name(command) == "kafkacat" { "kcat" } else { script_name(command) };
        ToolKind::KINDS.iter().copied().find(|kind| kind.name() == name)
    }

    /// Subcommands and flags, for completion.
    pub fn flags(self) -> Vec<String> {
        if self == ToolKind::Kcat { kcat::flags() } else { self.usage().words() }
    }

    /// Whether this is one of its flags, and takes no value.
    pub(crate) fn is_switch(self, name: &str) -> bool {
        self.usage()
            .flags
            .iter()
            .any(|flag| flag.name() == name && flag.placeholder().is_empty())
    }

    /// The files that these arguments name. The caller reads them into the [`Environment`].
    pub fn files(self, args: &[String]) -> Vec<(FileKind, String)> {
        if self == ToolKind::Kcat {
            return kcat::files(args);
        }
        Options::parse(self.usage(), args)
            .map(|options| options.files())
            .unwrap_or_default()
    }
}

/// A tool's name in any spelling of its command: `topics` for `bin/kafka-topics.sh`.
pub(crate) fn script_name(command: &str) -> &str {
    let name = command_line::base_name(command);
    name.strip_prefix("kafka-").unwrap_or(name)
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum FileKind {
    Text,
    Properties,
}

/// What a tool needs besides its arguments.
#[derive(Debug, Clone, Default)]
#[non_exhaustive]
pub struct Environment {
    pub seed: u64,
    /// Replaces the value of `--bootstrap-server`.
    pub bootstrap: Option<String>,
    /// Contents by path. kcat reads redirected standard input as `/dev/stdin`.
    pub text_files: BTreeMap<String, String>,
    pub property_files: BTreeMap<String, BTreeMap<String, String>>,
    /// The terminal confirms each write to stdout, and the console consumer waits for that before it polls again.
    pub flow_control: bool,
    /// The tool runs in a simulated cluster, which limits the size of a performance test.
    pub(crate) is_simulated: bool,
}

impl Environment {
    pub fn new(seed: u64) -> Environment {
        Environment { seed, ..Environment::default() }
    }

    /// The `bootstrap.servers` of a tool whose arguments give this list. Addresses that could not reach Kafka must not
    /// reach the cluster that replaces them.
    pub(crate) fn bootstrap_servers(&self, given: &str) -> Result<String, Message> {
        if self.is_simulated {
            Address::check_brokers(given)?;
        }
        Ok(self.bootstrap.as_deref().unwrap_or(given).to_owned())
    }

    /// Adds one of [`ToolKind::files`]. The error names a malformed properties file.
    pub(crate) fn add_file(&mut self, kind: FileKind, path: String, text: &str) -> Result<(), Message> {
        if kind == FileKind::Properties {
            let entries = crate::protocol::config::properties::parse(text)
                .map_err(|error| message!("tool-malformed-escape", path, line = error.line))?;
            self.property_files
                .insert(path, entries.into_iter().map(|entry| (entry.key, entry.value)).collect());
        } else {
            self.text_files.insert(path, text.to_owned());
        }
        Ok(())
    }
}
