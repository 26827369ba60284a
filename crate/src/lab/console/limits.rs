//! Distinguishes the console's own limitations from mistakes in a command.
//!
//! Throughout the console, a "limit" is a message which says that the console does not support something.

use crate::basics::message::{Id, Message, ids};

/// The messages that name a limit of the console. The command may well work on its author's machine.
const LIMITS: &[Id] = ids![
    "console-binary-file",
    "console-docker-usage",
    "console-file-limit",
    "console-line-limit",
    "console-no-command",
    "console-no-filter",
    "console-no-process-viewer",
    "console-no-programs",
    "console-no-script-files",
    "console-no-server-log",
    "console-not-on-brokers",
    "console-process-ids",
    "console-read-only",
    "console-several-nodes",
    "console-sleep-limit",
    "console-tail-follow",
    "control-partition-limit",
    "correction-no-security",
    "kcat-no-option",
    "kcat-no-property-list",
    "kcat-only-common-properties",
    "sh-group-input",
    "sh-nesting-limit",
    "sh-only",
    "sh-printf-conversions",
    "sh-text-limit",
    "sh-unsupported",
    "tool-absent-connect",
    "tool-absent-kraft",
    "tool-absent-no-authentication",
    "tool-absent-no-authorizer",
    "tool-absent-no-metrics",
    "tool-absent-not-implemented",
    "tool-absent-streams",
    "tool-absent-test-tool",
    "tool-deserializer-property",
    "tool-unsupported-decoder",
    "tool-unsupported-deserializer",
    "tool-unsupported-entity-type",
    "tool-unsupported-formatter",
    "tool-unsupported-info",
    "tool-unsupported-offline",
    "tool-unsupported-option",
    "tool-unsupported-subcommand",
    "tool-unsupported-unregister",
];

/// The messages which say that the console has accepted a command, but has left out what it would do to a cluster.
const LEFT_OUT: &[Id] = ids!["console-data-kept", "console-file-not-read", "console-left-out", "console-override"];

pub(super) fn says_left_out(message: &Message) -> bool {
    message.has_any(LEFT_OUT)
}

/// Whether the message says that the console has read a file in place of one that does not exist.
pub(super) fn says_file_guessed(message: &Message) -> bool {
    message.has_any(ids!["console-other-file-read"])
}

/// The message, if it names a limit.
pub(super) fn as_limit(message: &Message) -> Option<Message> {
    message.has_any(LIMITS).then(|| message.clone())
}
