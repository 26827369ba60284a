//! Parses the commands on the standard input of `steplog cluster`, and of the npm package's `steplog broker`.
//!
//! `steplog cluster` runs its nodes as processes, whereas `steplog broker` simulates them, so each has a few commands
//! that the other lacks. The parser accepts all commands, and its caller refuses those that it cannot run.

use serde::Serialize;

use crate::simulator::sim::Verb;

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(tag = "name", rename_all = "kebab-case")]
pub(crate) enum ClusterCommand {
    Help,
    Nodes,
    /// A fault of one node, or the end of one.
    OnNode {
        verb: Verb,
        node: i32,
    },
    /// `cut` or `heal`, for the link between two nodes.
    OnLink {
        verb: Verb,
        one: i32,
        other: i32,
    },
    /// Prints a partition's leader.
    Leader {
        topic: String,
        partition: i32,
    },
    MoveLeader {
        topic: String,
        partition: i32,
        broker: i32,
    },
    /// Adds a rule that applies a fault to requests, such as `cut-after api=Produce`.
    Inject {
        fault: String,
    },
    /// Removes the injected fault with this id.
    Cancel {
        id: u32,
    },
    /// Lists the injected faults.
    Faults,
    /// Lists the clients' requests that match the filter.
    Requests {
        filter: String,
    },
    /// Lists the problems that the clients' traffic proves, such as duplicate records.
    Findings,
    /// Saves the run as an HTML file.
    SaveReport {
        file: String,
    },
}

/// Parses commands for a cluster with these nodes.
pub(crate) struct CommandParser<'a> {
    pub nodes: &'a [i32],
    /// Whether `heal` names the two ends of a link. Otherwise it names an isolated node.
    pub heals_links: bool,
    /// The list of commands, for the response to an unknown one.
    pub help: &'a str,
}

impl CommandParser<'_> {
    /// Parses a line such as `kill 1` or `leader orders 0`. The error is the text to print in response.
    pub(crate) fn parse(&self, line: &str) -> Result<ClusterCommand, String> {
        let line = line.trim();
        let (name, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
        let rest = rest.trim_start();
        let words: Vec<&str> = rest.split_whitespace().collect();

        match name {
            "help" | "nodes" | "faults" if !rest.is_empty() => Err(format!("{name} takes no arguments")),
            "help" => Ok(ClusterCommand::Help),
            "nodes" => Ok(ClusterCommand::Nodes),
            "faults" => Ok(ClusterCommand::Faults),
            "findings" => Ok(ClusterCommand::Findings),
            "requests" => Ok(ClusterCommand::Requests { filter: rest.to_owned() }),
            "inject" if rest.is_empty() => Err(usage(name, "a fault", "cut-after api=Produce")),
            "inject" => Ok(ClusterCommand::Inject { fault: rest.to_owned() }),
            "cancel" => match rest.parse() {
                Ok(id) => Ok(ClusterCommand::Cancel { id }),
                Err(_) => Err(usage(name, "the id of a fault", "1")),
            },
            "leader" => parse_leader(&words).ok_or_else(|| usage(name, "a topic and a partition", "orders 0")),
            "move-leader" => {
                parse_move_leader(&words).ok_or_else(|| usage(name, "a topic, a partition and a broker", "orders 0 2"))
            }
            "save-report" => parse_save_report(rest).ok_or_else(|| usage(name, "a file", "failure.html")),
            _ => match parse_fault_verb(name) {
                Some(verb) => self.parse_fault(verb, name, &words),
                None => Err(format!("unknown command {line:?}. Commands: {}", self.help)),
            },
        }
    }

    /// Parses the arguments of a fault on a node or a link. `name` is the verb as it was typed.
    fn parse_fault(&self, verb: Verb, name: &str, words: &[&str]) -> Result<ClusterCommand, String> {
        let is_on_link = verb == Verb::CutLink || (verb == Verb::Heal && self.heals_links);
        match words {
            [one, other] if is_on_link => {
                Ok(ClusterCommand::OnLink { verb, one: self.parse_node(one)?, other: self.parse_node(other)? })
            }
            _ if is_on_link => Err(usage(name, "two nodes", "1 2")),
            [node] => Ok(ClusterCommand::OnNode { verb, node: self.parse_node(node)? }),
            _ => Err(usage(name, "one node", "1")),
        }
    }

    fn parse_node(&self, word: &str) -> Result<i32, String> {
        if let Ok(id) = word.parse()
            && self.nodes.contains(&id)
        {
            return Ok(id);
        }

        let ids: Vec<String> = self.nodes.iter().map(i32::to_string).collect();
        Err(format!("unknown node {word}; the nodes are {}", ids.join(", ")))
    }
}

fn parse_fault_verb(name: &str) -> Option<Verb> {
    const FAULT_VERBS: [Verb; 9] = [
        Verb::Kill,
        Verb::Shutdown,
        Verb::PowerCut,
        Verb::Restart,
        Verb::Pause,
        Verb::Resume,
        Verb::Isolate,
        Verb::CutLink,
        Verb::Heal,
    ];

    // `stop` means `shutdown`, as in `docker stop`.
    if name == "stop" {
        return Some(Verb::Shutdown);
    }
    Verb::named(name).filter(|verb| FAULT_VERBS.contains(verb))
}

fn parse_leader(words: &[&str]) -> Option<ClusterCommand> {
    let [topic, partition] = *words else { return None };
    Some(ClusterCommand::Leader { topic: topic.to_owned(), partition: partition.parse().ok()? })
}

fn parse_move_leader(words: &[&str]) -> Option<ClusterCommand> {
    let [topic, partition, broker] = *words else { return None };
    Some(ClusterCommand::MoveLeader {
        topic: topic.to_owned(),
        partition: partition.parse().ok()?,
        broker: broker.parse().ok()?,
    })
}

/// The file's name is the rest of the line, with or without double quotes.
fn parse_save_report(rest: &str) -> Option<ClusterCommand> {
    let unquoted = rest.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
    match unquoted.unwrap_or(rest) {
        "" => None,
        file => Some(ClusterCommand::SaveReport { file: file.to_owned() }),
    }
}

fn usage(name: &str, needs: &str, example: &str) -> String {
    format!("{name} needs {needs}, e.g. `{name} {example}`")
}
