//! Finds the brokers' addresses among a tool's arguments, also if the tool would refuse those arguments.

use crate::kafka::tools::client_properties::PAIR_FLAGS;
use crate::kafka::tools::options::PAIRS;
use crate::kafka::tools::{ToolKind, kcat};

/// The beginnings of the client settings that have the brokers' addresses. The second is librdkafka's.
const ADDRESS_SETTINGS: [&str; 2] = ["bootstrap.servers=", "metadata.broker.list="];

/// What an argument is to the tool. Each `usize` is the byte of the argument at which its address begins.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ArgumentRole {
    /// The value of `--bootstrap-server` or of kcat's `-b`. It overrides every client setting and properties file.
    Bootstrap(usize),
    /// A client setting such as `bootstrap.servers=kafka:9092`.
    Setting(usize),
    /// The value of `--broker-list`, in a tool that now refuses that flag.
    BrokerList(usize),
    /// The value of `--zookeeper`, which every tool refuses.
    ZooKeeper,
    /// The value of another flag.
    Value,
    /// A flag, a subcommand or an operand.
    Other,
}

/// What the value of a flag is.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ValueKind {
    Bootstrap,
    Setting,
    /// Settings in all of the words up to the next flag.
    Settings,
    BrokerList,
    ZooKeeper,
    Other,
}

impl ValueKind {
    /// The role of an argument whose value begins at the byte `start`.
    fn role(self, argument: &str, start: usize) -> ArgumentRole {
        match self {
            ValueKind::Bootstrap => ArgumentRole::Bootstrap(start),
            ValueKind::BrokerList => ArgumentRole::BrokerList(start),
            ValueKind::ZooKeeper => ArgumentRole::ZooKeeper,
            ValueKind::Setting | ValueKind::Settings
                if let Some(key) = ADDRESS_SETTINGS
                    .iter()
                    .find(|key| argument[start..].starts_with(**key)) =>
            {
                ArgumentRole::Setting(start + key.len())
            }
            _ => ArgumentRole::Value,
        }
    }
}

impl ToolKind {
    /// The role of each argument.
    pub(crate) fn argument_roles(self, args: &[String]) -> Vec<ArgumentRole> {
        let mut roles = Vec::new();
        let mut args = args.iter().peekable();
        while let Some(arg) = args.next_if(|arg| *arg != "--") {
            let flag = if self == ToolKind::Kcat { kcat_flag(arg) } else { self.kafka_flag(arg) };
            let Some((kind, attached_at)) = flag else {
                roles.push(ArgumentRole::Other);
                continue;
            };

            if let Some(start) = attached_at {
                roles.push(kind.role(arg, start));
            } else {
                roles.push(ArgumentRole::Other);
                roles.extend(args.next().map(|value| kind.role(value, 0)));
            }
            while kind == ValueKind::Settings
                && let Some(pair) = args.next_if(|next| !next.starts_with('-'))
            {
                roles.push(kind.role(pair, 0));
            }
        }

        roles.extend(args.map(|_| ArgumentRole::Other));
        roles
    }

    /// For a flag that takes a value: the kind of that value, and where it begins if it is in the same argument.
    fn kafka_flag(self, argument: &str) -> Option<(ValueKind, Option<usize>)> {
        let word = argument.strip_prefix("--").or(argument.strip_prefix('-'))?;
        let name = word.split('=').next()?;

        let kind = match self.usage().find(name) {
            Ok(flag) if flag.name() == "bootstrap-server" => ValueKind::Bootstrap,
            Ok(flag) if flag.placeholder() == PAIRS => ValueKind::Settings,
            Ok(flag) if PAIR_FLAGS.contains(&flag.name()) => ValueKind::Setting,
            Ok(flag) if !flag.is_switch() && !flag.has_optional_value() => ValueKind::Other,
            Err(_) if name == "broker-list" => ValueKind::BrokerList,
            Err(_) if name == "zookeeper" => ValueKind::ZooKeeper,
            _ => return None,
        };
        Some((kind, argument.find('=').map(|equals_sign| equals_sign + 1)))
    }

    /// Whether a second address flag replaces the first, as with getopt and argparse4j. The other tools refuse it.
    pub(crate) fn takes_last_address(self) -> bool {
        matches!(self, ToolKind::Kcat | ToolKind::ProducerPerfTest) || !self.usage().subcommands.is_empty()
    }
}

/// The same as [`ToolKind::kafka_flag`], for kcat's options, which can be joined as in `-Cbkafka`.
fn kcat_flag(argument: &str) -> Option<(ValueKind, Option<usize>)> {
    let letters = argument.strip_prefix('-')?;
    let from_letter = letters.trim_start_matches(|letter| kcat::SWITCHES.contains(letter));
    let kind = match from_letter.chars().next()? {
        'b' => ValueKind::Bootstrap,
        'X' => ValueKind::Setting,
        letter if kcat::WITH_VALUE.contains(letter) => ValueKind::Other,
        _ => return None,
    };

    let start = argument.len() - from_letter.len() + 1;
    Some((kind, (start < argument.len()).then_some(start)))
}
