//! The commands of the page's console, in the spellings that tutorials print.

mod addresses;
mod classes;
mod launch;

pub(crate) use self::addresses::ArgumentRole;
pub(crate) use self::classes::MovedClass;
pub(crate) use self::launch::{ContainerInput, DUMP_LOG, EnvironmentChange, Launch};
pub(super) use crate::basics::sh::base_name;

use super::ToolKind;
use crate::basics::message::{Message, message};
use crate::basics::sh::FILTERS;

/// The console's help. Each section has a heading, and then its commands.
pub(crate) fn help() -> Message {
    let parts = vec![
        message!("tool-help-tools"),
        Message::verbatim(
            "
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
  `kafka-storage             kcat`\n",
        ),
        message!("tool-help-nodes"),
        Message::verbatim(
            "
  `docker ps  docker exec NAME COMMAND  jps  ps  kill`
  `docker kill|stop|start|restart|pause|unpause NAME`
  `kafka-server-stop --node-id=N`
  `kafka-server-start server-N.properties`\n",
        ),
        message!("tool-help-files"),
        Message::verbatim(
            "
  `ls cd pwd cat vi cp mv rm mkdir touch`
  `echo printf seq grep head tail wc sort uniq tee`\n",
        ),
        message!("tool-help-syntax"),
        Message::verbatim(
            "
  `| > >> < <<EOF 2>/dev/null ; && || $(…) $NAME`
  `export for sleep clear`\n",
        ),
    ];
    Message::joined(parts, "")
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
pub(crate) fn command_names() -> Vec<String> {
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
