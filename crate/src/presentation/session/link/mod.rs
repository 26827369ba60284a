//! A reader's actions as the text of a share link, and back.
//!
//! An action names its frame by content and its position by time, never by an event's number in the run, so a link
//! still applies after a release has added or reordered events. A position is `US_EVENTS`: microseconds since t = 0,
//! and how many events of that microsecond have happened. For example, `do.2000000_3.node/1/kill` kills node 1 after
//! the third event at 2 s.
//!
//! | text | action |
//! |---|---|
//! | `knob.NAME=VALUE` | the value of a knob, which is a choice that the lesson offers |
//! | `rerun.CLIENT.KEY=VALUE` | a client setting from the start |
//! | `topic.TOPIC.KEY=VALUE` | a topic setting from the start |
//! | `brokers.KEY=VALUE` | a setting of every node from the start |
//! | `node.ID.KEY=VALUE` | a setting of one node from the start |
//! | `java.CLIENT.=TEXT` | the text of a Java program from the start |
//! | `do.POSITION.CONTROL` | a command to the running cluster; see [`control`] |
//! | `set.POSITION.CLIENT.KEY=VALUE` | a client setting from that position on |
//! | `error.CODE.POSITION.FRAME` | an injected error |
//! | `FAULT.SPAN_US.POSITION.FRAME` | `hold`, `cut-before`, `cut-after` or `send-again` |

mod control;
mod version_1;

pub(crate) use version_1::Translation;

use std::fmt;

use crate::lab::simulation::Setting;
use crate::presentation::history::action::{ActionEntry, FrameFaultKind, Target, TimePosition, UserAction};
use crate::simulator::experiment::Experiment;

impl fmt::Display for ActionEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let TimePosition { us, events } = self.position;
        match &self.action {
            UserAction::Knob { name, value } => write!(f, "knob.{name}={value}"),
            UserAction::Setting { target, key, value } => match target {
                Target::Client { name } => write!(f, "rerun.{name}.{key}={value}"),
                Target::Topic { name } => write!(f, "topic.{name}.{key}={value}"),
                Target::Brokers => write!(f, "brokers.{key}={value}"),
                Target::Node { id } => write!(f, "node.{id}.{key}={value}"),
            },
            UserAction::Program { client, text } => write!(f, "java.{client}.={text}"),
            UserAction::FrameError { frame, code } => write!(f, "error.{code}.{us}_{events}.{frame}"),
            UserAction::Control(action) => write!(f, "do.{us}_{events}.{}", control::to_text(action)),
            UserAction::Reconfigure { client, key, value } => write!(f, "set.{us}_{events}.{client}.{key}={value}"),
            UserAction::FrameFault { frame, fault, span_us } => {
                write!(f, "{}.{span_us}.{us}_{events}.{frame}", fault.verb().name())
            }
        }
    }
}

impl ActionEntry {
    /// Reads an action of a link. It is `None` if the text is malformed, or names a client or topic that the experiment
    /// does not have.
    pub(crate) fn parse(text: &str, experiment: &Experiment) -> Option<ActionEntry> {
        let (kind, rest) = text.split_once('.')?;
        let setting = |target, text| {
            let (key, value) = parse_assignment(text)?;
            Some(ActionEntry::from_start(UserAction::Setting { target, key, value }))
        };

        match kind {
            "knob" => {
                parse_assignment(rest).map(|(name, value)| ActionEntry::from_start(UserAction::Knob { name, value }))
            }
            "rerun" => {
                Some(ActionEntry::from_start(UserAction::client_setting(parse_client_setting(rest, experiment)?)))
            }
            "topic" => {
                let (name, rest) = strip_name(rest, &mut experiment.topics.iter().map(|topic| &topic.name))?;
                setting(Target::Topic { name }, rest)
            }
            "brokers" => setting(Target::Brokers, rest),
            "node" => {
                let (id, rest) = rest.split_once('.')?;
                setting(Target::Node { id: id.parse().ok()? }, rest)
            }
            "java" => {
                // `java.CLIENT.=TEXT` has the form of a client setting with an empty key.
                let Setting { client, key, value: text } = parse_client_setting(rest, experiment)?;
                if !key.is_empty() {
                    return None;
                }
                Some(ActionEntry::from_start(UserAction::Program { client, text }))
            }
            "do" => {
                let (position, rest) = strip_position(rest)?;
                Some(ActionEntry { position, action: UserAction::Control(control::parse(rest)?) })
            }
            "set" => {
                let (position, rest) = strip_position(rest)?;
                let Setting { client, key, value } = parse_client_setting(rest, experiment)?;
                Some(ActionEntry { position, action: UserAction::Reconfigure { client, key, value } })
            }
            "error" => {
                let (code, rest) = rest.split_once('.')?;
                let (position, frame) = strip_position(rest)?;
                Some(ActionEntry {
                    position,
                    action: UserAction::FrameError { frame: frame.to_owned(), code: code.parse().ok()? },
                })
            }
            _ => {
                let fault = FrameFaultKind::named(kind)?;
                let (span, rest) = rest.split_once('.')?;
                let (position, frame) = strip_position(rest)?;
                let action = UserAction::FrameFault { frame: frame.to_owned(), fault, span_us: span.parse().ok()? };
                Some(ActionEntry { position, action })
            }
        }
    }
}

/// Parses `KEY=VALUE`.
fn parse_assignment(text: &str) -> Option<(String, String)> {
    text.split_once('=')
        .map(|(key, value)| (key.to_owned(), value.to_owned()))
}

/// Splits `POSITION.REST`.
fn strip_position(text: &str) -> Option<(TimePosition, &str)> {
    let (position, rest) = text.split_once('.')?;
    let (us, events) = position.split_once('_')?;
    Some((TimePosition { us: us.parse().ok()?, events: events.parse().ok()? }, rest))
}

/// Splits `NAME.REST`, where `NAME` is one of `names`. Both parts may contain dots, so the longest matching name is
/// taken: with the names `a` and `a.b`, `a.b.acks=1` gives `a.b` and `acks=1`.
fn strip_name<'a>(text: &'a str, names: &mut dyn Iterator<Item = &String>) -> Option<(String, &'a str)> {
    let splits = names.filter_map(|name| Some((name.clone(), text.strip_prefix(name)?.strip_prefix('.')?)));
    splits.max_by_key(|(name, _)| name.len())
}

/// Parses `CLIENT.KEY=VALUE`.
fn parse_client_setting(text: &str, experiment: &Experiment) -> Option<Setting> {
    let (client, rest) = strip_name(text, &mut experiment.clients.iter().map(|client| &client.name))?;
    parse_assignment(rest).map(|(key, value)| Setting { client, key, value })
}
