//! The commands of the page's console, in the spellings that tutorials print.

mod addresses;
mod classes;
mod launch;

pub(crate) use self::addresses::ArgumentRole;
pub(crate) use self::classes::MovedClass;
pub(crate) use self::launch::{ContainerInput, DUMP_LOG, EnvironmentChange, Launch};
#[doc(hidden)]
pub use crate::compat::command_line::{CommandLine, Program, parse};
pub(super) use crate::sh::base_name;

use super::ToolKind;
use crate::message::{Message, message};
use crate::sh::FILTERS;

/// Defines the help text as an English constant and as a translated message. A section has three parts: its English
/// heading, its translated heading, and its commands.
macro_rules! help {
    ($($english:literal, $heading:expr, $commands:literal;)*) => {
        pub const HELP: &str = concat!($($english, $commands, "\n"),*);

        /// [`HELP`] in every language.
        pub(crate) fn help() -> Message {
            Message::joined(vec![$($heading, Message::verbatim(concat!($commands, "\n"))),*], "")
        }
    };
}

help! {
    "Kafka's tools, each with `--help`", message!("tool-help-tools"), "
  `kafka-topics              kafka-console-producer`
  `kafka-configs             kafka-console-consumer`
  `kafka-consumer-groups     kafka-groups`
  `kafka-share-groups        kafka-console-share-consumer`
  `kafka-get-offsets         kafka-delete-records`
  `kafka-leader-election     kafka-reassign-partitions`
  `kafka-log-dirs            kafka-dump-log`
  `kafka-transactions        kafka-metadata-quorum`
  `kafka-features            kafka-cluster`
  `kafka-producer-perf-test  kafka-consumer-perf-test`
  `kafka-storage             kcat`";
    "Nodes", message!("tool-help-nodes"), "
  `docker ps  docker exec NAME COMMAND  jps  ps  kill`
  `docker kill|stop|start|restart|pause|unpause NAME`
  `kafka-server-stop --node-id=N`
  `kafka-server-start server-N.properties`";
    "Files and text", message!("tool-help-files"), "
  `ls cd pwd cat vi cp mv rm mkdir touch`
  `echo printf seq grep head tail wc sort uniq tee`";
    "Shell syntax", message!("tool-help-syntax"), "
  `| > >> < <<EOF 2>/dev/null ; && || $(…) $NAME`
  `export for sleep clear`";
}

const OTHER_COMMANDS: &str = "kafka-dump-log kafka-run-class kafka-server-start kafka-server-stop docker jps ps kill ls cd pwd vi cp \
                              mv rm mkdir touch echo printf seq tee export sleep clear help";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum DockerVerb {
    Kill,
    Stop,
    Start,
    Pause,
    Unpause,
}

impl DockerVerb {
    pub(crate) fn named(verb: &str) -> Option<DockerVerb> {
        Some(match verb {
            "kill" => DockerVerb::Kill,
            "stop" => DockerVerb::Stop,
            "start" => DockerVerb::Start,
            "pause" => DockerVerb::Pause,
            "unpause" => DockerVerb::Unpause,
            _ => return None,
        })
    }
}

/// The names of all commands that the console completes.
pub fn command_names() -> Vec<String> {
    let others = OTHER_COMMANDS
        .split(' ')
        .chain(FILTERS.map(|(name, ..)| name))
        .map(str::to_owned);
    ToolKind::KINDS
        .iter()
        .map(|kind| kind.script())
        .chain(others)
        .collect()
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_constant_is_the_english_help() {
        assert_eq!(super::help().to_string(), super::HELP);
    }
}
