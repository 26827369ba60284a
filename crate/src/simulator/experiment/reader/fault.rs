//! Reads each `[[fault]]` of an experiment file into a [`Fault`].
//!
//! The key `kind` selects what the other keys mean. A fault has a target, a start, and often an end or a restart:
//!
//! ```toml
//! [[fault]]
//! kind = "kill"
//! node = 1                 # A node's id, or an expression that gives one.
//! at = "2 s"               # Or `when`, with a condition.
//! dying_ms = 300           # The node is paused this long before it is killed.
//! start_after = "5 s"      # Or `start_at`, or `start_when`.
//! ```
//!
//! A [`Section`] is one TOML table, whose `finish` reports the keys that nothing has asked for. [`Names`] has the
//! nodes, clients and topics that a fault may refer to. A [`Party`] is a node or a client.

use super::cluster::ROLES;
use super::scenario::Reader;
use super::section::Section;
use super::source::{At, Read, Source};
use crate::basics::message::message;
use crate::protocol::config::list;
use crate::protocol::node::Duration;
use crate::protocol::wire::api;
use crate::simulator::experiment::{
    Direction, Fault, FaultKind, FaultTransition, FrameFault, NodeSelector, Restart, Role, ServerNode, StopMode, Until,
    When,
};
use crate::simulator::script::expression::{self, Expr};
use crate::simulator::script::program::Program;
use crate::simulator::script::{Names, Party};
use crate::simulator::sim::{FrameAction, Verb};

/// Reads the keys that say how a node stops.
type ReadStopMode = fn(&mut Section<'_>) -> Read<StopMode>;

/// The value of `kind`, which decides what other keys a fault has.
#[derive(Clone, Copy)]
enum Kind {
    /// A node stops.
    Down(ReadStopMode),
    Pause,
    CutLink,
    LogDir,
    Frame,
}

const KINDS: [(&str, Kind); 8] = [
    (Verb::Kill.name(), Kind::Down(kill)),
    (Verb::Shutdown.name(), Kind::Down(|_| Ok(StopMode::Shutdown))),
    (Verb::PowerCut.name(), Kind::Down(power_cut)),
    (Verb::DiskLost.name(), Kind::Down(|_| Ok(StopMode::DiskLost))),
    (Verb::Pause.name(), Kind::Pause),
    (Verb::CutLink.name(), Kind::CutLink),
    (Verb::LogDirFails.name(), Kind::LogDir),
    ("frame", Kind::Frame),
];

/// The verbs of a frame fault's `action`.
const ACTIONS: [Verb; 4] = [Verb::Hold, Verb::CutBefore, Verb::CutAfter, Verb::SendAgain];

impl<'a> Reader<'a> {
    pub(super) fn fault(
        &self,
        mut section: Section<'a>,
        names: &Names<'_>,
        nodes: &[ServerNode],
        programs: &[Program],
    ) -> Read<Fault> {
        let (begins, what) = match section.fault("kind", &KINDS)? {
            Kind::Down(_) if section.has("client") && !section.has("node") => {
                self.client_fault(&mut section, names, programs)?
            }
            Kind::Frame => self.frame_fault(&mut section, names, nodes)?,
            Kind::CutLink => {
                let between = self.link(&mut section, names)?;
                let one_way = section.boolean("one_way", false)?;
                let begins = self.begins(&mut section, None, names)?;
                (begins, FaultKind::CutLink { between, one_way, ends: self.ends(&mut section, names)? })
            }
            Kind::Pause => {
                let node = self.node_selector(&mut section, names)?;
                let begins = self.begins(&mut section, None, names)?;
                (begins, FaultKind::Pause { node, ends: self.ends(&mut section, names)? })
            }
            Kind::LogDir => {
                let node = self.node_selector(&mut section, names)?;
                let log_dir = self.log_dir(&mut section, &node, nodes)?;
                (self.begins(&mut section, None, names)?, FaultKind::LogDir { node, log_dir })
            }
            Kind::Down(read_stop_mode) => self.stopping_fault(&mut section, read_stop_mode, names)?,
        };
        section.finish();
        Ok(Fault { begins, what })
    }

    /// Reads a fault that stops a node, and may restart it.
    fn stopping_fault(
        &self,
        section: &mut Section<'a>,
        read_stop_mode: ReadStopMode,
        names: &Names<'_>,
    ) -> Read<(When, FaultKind)> {
        let node = self.node_selector(section, names)?;
        let begins = match self.begins(section, None, names) {
            Ok(begins) => begins,
            Err(error) => {
                // The restart is still read, with placeholder times, so that an error in its keys is reported too.
                let restart = self.restart(section, &When::At(Duration::ZERO), Duration::ZERO, names);
                self.source.recover(restart);
                return Err(error);
            }
        };

        let how = read_stop_mode(section)?;
        let time_to_stop = if let StopMode::Kill { dying } = how { dying } else { Duration::ZERO };
        let restart = self.restart(section, &begins, time_to_stop, names)?;
        Ok((begins, FaultKind::Down { node, how, restart }))
    }

    /// Reads a fault that names a client. It can only kill a Java program.
    fn client_fault(
        &self,
        section: &mut Section<'a>,
        names: &Names<'_>,
        programs: &[Program],
    ) -> Read<(When, FaultKind)> {
        let kind = section.text("kind")?;
        let client = section.text("client")?;
        check_exists(self.source, &Party::Client(client.value.to_owned()), client.byte, names)?;
        let is_java = programs
            .iter()
            .any(|program| program.client == client.value && program.creates_clients());
        if !is_java {
            return Err(self.source.error_at(client.byte, message!("file-client-fault")));
        }
        if Verb::named(kind.value) != Some(Verb::Kill) {
            return Err(self.source.error_at(kind.byte, message!("file-client-fault")));
        }

        let begins = self.begins(section, None, names)?;
        let delay = section.duration("delay", Some(Duration::ZERO))?.value;
        if section.has("boot_ms") {
            return Err(self
                .source
                .error_at(section.byte_of("boot_ms"), message!("file-client-fault-boot")));
        }

        // A restart is timed from the kill, which comes `delay` after the fault's start. `restart` needs that time only
        // for `start_at`, which is not allowed if the fault starts on a condition.
        let killed = match begins {
            When::At(at) => &When::At(at + delay),
            When::Once(_) => &begins,
        };
        let time_to_stop = Duration::ZERO;
        let restart = self
            .restart(section, killed, time_to_stop, names)?
            .map(|restart| restart.when);
        Ok((begins, FaultKind::KillClient { client: client.value.to_owned(), delay, restart }))
    }

    /// A node's id, or an expression that gives one.
    fn node_selector(&self, section: &mut Section<'a>, names: &Names<'_>) -> Read<NodeSelector> {
        if !section.is_text("node") {
            return self.node(section, names).map(NodeSelector::Node);
        }
        let text = section.text("node")?;
        let expr =
            expression::parse_node(text.value, names).map_err(|error| self.source.error_in_string(text, &error))?;
        Ok(NodeSelector::Expression(expr))
    }

    fn node(&self, section: &mut Section<'a>, names: &Names<'_>) -> Read<i32> {
        let node = section.int::<i32>("node", None)?;
        check_exists(self.source, &Party::Node(node.value), node.byte, names)?;
        Ok(node.value)
    }

    /// The index of a log directory. If an expression selects the node, every broker must have that directory.
    fn log_dir(&self, section: &mut Section<'a>, selector: &NodeSelector, nodes: &[ServerNode]) -> Read<u32> {
        let log_dir = section.int::<u32>("log_dir", None)?;
        let may_affect = |node: &&ServerNode| match selector {
            NodeSelector::Node(id) => node.id == *id,
            NodeSelector::Expression(_) => node.roles.contains(&Role::Broker),
        };
        for node in nodes.iter().filter(may_affect) {
            let log_dirs = node.config.get("log.dirs").or(node.config.get("log.dir"));
            let count = log_dirs.map_or(1, |log_dirs| list(log_dirs).len());
            if log_dir.value as usize >= count {
                let message = message!("file-unknown-log-dir", node = node.id, count);
                return Err(self.source.error_at(log_dir.byte, message));
            }
        }
        Ok(log_dir.value)
    }

    /// Reads the two ends of a link, as in `between = [1, "producer"]`.
    fn link(&self, section: &mut Section<'a>, names: &Names<'_>) -> Read<[Party; 2]> {
        let (parties, byte) = section.parties("between")?;
        for party in &parties {
            check_exists(self.source, &party.value, party.byte, names)?;
        }

        let mut parties = parties.into_iter().map(|party| party.value);
        match (parties.next(), parties.next(), parties.next()) {
            (Some(one), Some(other), None) if one != other => Ok([one, other]),
            _ => {
                let message = message!("file-invalid-link");
                Err(self.source.error_at(byte, message))
            }
        }
    }

    /// Reads when a fault ends, from `until` or `lasts`.
    fn ends(&self, section: &mut Section<'a>, names: &Names<'_>) -> Read<Until> {
        if section.value("until").is_some() {
            return self.condition(section, "until", names).map(Until::Once);
        }
        Ok(Until::After(section.duration("lasts", None)?.value))
    }

    /// Reads when the node restarts, if it does. At most one of `start_at`, `start_after` and `start_when` may be set.
    ///
    /// The node is down `time_to_stop` after the fault `begins`, and cannot restart before that.
    fn restart(
        &self,
        section: &mut Section<'a>,
        begins: &When,
        time_to_stop: Duration,
        names: &Names<'_>,
    ) -> Read<Option<Restart>> {
        let boot = section.milliseconds("boot_ms")?;

        // Reads a time, and returns how long after `from` it is.
        let mut read_delay = |key, from: Duration| {
            if section.value(key).is_none() {
                return Ok(None);
            }
            let start = section.duration(key, None)?;
            let after = Duration(start.value.0.saturating_sub(from.0));
            if after <= time_to_stop {
                return Err(self
                    .source
                    .error_at(start.byte, message!("file-restart-too-early", key)));
            }
            Ok(Some(Until::After(after)))
        };

        // `start_at` is converted to a delay after the fault's start, so it is valid only if that start is a fixed
        // time. Otherwise the key is not asked for, and `finish` reports it.
        let start_at = if let When::At(at) = begins { read_delay("start_at", *at)? } else { None };
        let start_after = read_delay("start_after", Duration::ZERO)?;
        let start_when = section
            .optional("start_when", |section, key| self.condition(section, key, names))?
            .map(Until::Once);

        let mut starts = [start_at, start_after, start_when].into_iter().flatten();
        match (starts.next(), starts.next()) {
            (Some(when), None) => Ok(Some(Restart { when, boot: boot.value })),
            (Some(_), Some(_)) => Err(section.error(message!("file-several-restarts"))),
            (None, _) if section.has("boot_ms") => {
                let message = message!("file-boot-without-restart");
                Err(self.source.error_at(boot.byte, message))
            }
            (None, _) => Ok(None),
        }
    }

    /// Reads a fault on the `nth` request or response of one API between a `client` and a `node`.
    fn frame_fault(
        &self,
        section: &mut Section<'a>,
        names: &Names<'_>,
        nodes: &[ServerNode],
    ) -> Read<(When, FaultKind)> {
        let node = self.node(section, names)?;
        let client = section.party("client")?;
        check_exists(self.source, &client.value, client.byte, names)?;
        let api_key = api_key(section)?;

        let listener = section.optional("listener", |section, key| section.word(key, &ROLES))?;
        let is_broker = nodes
            .iter()
            .any(|server| server.id == node && server.roles.contains(&Role::Broker));
        let listener = listener.unwrap_or(if is_broker { Role::Broker } else { Role::Controller });

        let direction = direction(section)?;
        let nth = section.int::<u64>("nth", Some(1))?;
        if nth.value == 0 {
            return Err(self.source.error_at(nth.byte, message!("file-nth-is-zero")));
        }

        let begins = self.begins(section, Some(Duration::ZERO), names)?;
        let action = self.frame_action(section, direction)?;
        let fault = FrameFault { action, client: client.value, node, listener, api_key, direction, nth: nth.value };
        Ok((begins, FaultKind::Frame(fault)))
    }

    fn frame_action(&self, section: &mut Section<'a>, direction: Direction) -> Read<FrameAction> {
        let At { value: action, byte: action_byte } = section.text("action")?;
        let verb = match (action, direction) {
            // This name describes an effect, which needs a cut after the request but before the response.
            ("lost-response", Direction::Response) => Verb::CutBefore,
            _ => section.fault("action", &ACTIONS.map(|verb| (verb.name(), verb)))?,
        };

        let span = match verb {
            Verb::SendAgain if direction == Direction::Response => {
                let message = message!("file-duplicate-response");
                return Err(self.source.error_at(action_byte, message));
            }
            Verb::SendAgain => return Ok(FrameAction::SendAgain),
            // Only a hold must say for how long.
            Verb::Hold => section.duration("for", None)?.value,
            _ => section.duration("for", Some(Duration::ZERO))?.value,
        };
        verb.on_frame(span)
            .ok_or_else(|| self.source.error_at(action_byte, message!("file-not-a-frame-action")))
    }

    /// Reads when a fault starts, from `when` or `at`. If it has neither, it starts at `default`, or else is an error.
    fn begins(&self, section: &mut Section<'a>, default: Option<Duration>, names: &Names<'_>) -> Read<When> {
        if section.has("when") {
            return self.condition(section, "when", names).map(When::Once);
        }
        // Asking for `when` registers it as a valid key, so that it is suggested if the file has misspelt it.
        section.value("when");
        section.duration("at", default).map(|at| When::At(at.value))
    }

    fn condition(&self, section: &mut Section<'a>, key: &'static str, names: &Names<'_>) -> Read<Expr> {
        let condition = section.text(key)?;
        expression::parse_condition(condition.value, names)
            .map_err(|error| self.source.error_in_string(condition, &error))
    }
}

fn kill(section: &mut Section<'_>) -> Read<StopMode> {
    Ok(StopMode::Kill { dying: section.milliseconds("dying_ms")?.value })
}

/// Reads a power cut, which loses either whole `batches` or, as a torn write, some `bytes`.
fn power_cut(section: &mut Section<'_>) -> Read<StopMode> {
    if section.value("bytes").is_none() {
        let batches = section.optional("batches", |section, key| section.int(key, None))?;
        return Ok(StopMode::PowerCut { batches: batches.map(|at| at.value) });
    }
    if section.has("batches") {
        return Err(section.error(message!("file-batches-and-bytes")));
    }
    Ok(StopMode::TornWrite { bytes: section.int("bytes", None)?.value })
}

/// The conditions on which a fault begins and ends.
pub(super) fn conditions_of(fault: &Fault) -> impl Iterator<Item = &Expr> {
    [FaultTransition::Begins, FaultTransition::Ends]
        .into_iter()
        .filter_map(|transition| fault.condition(transition))
}

pub(super) fn check_exists(source: Source<'_>, party: &Party, byte: usize, names: &Names<'_>) -> Read<()> {
    let message = match party {
        Party::Node(node) if !names.nodes.contains(node) => message!("no-such-node", id = node),
        Party::Client(name) if !names.clients.contains(&name.as_str()) => {
            message!("no-such-client", name).suggesting(name, names.clients.iter().copied())
        }
        _ => return Ok(()),
    };
    Err(source.error_at(byte, message))
}

pub(super) fn api_key(section: &mut Section<'_>) -> Read<i16> {
    let apis: Vec<(&str, i16)> = api::all().iter().map(|api| (api.name, api.key.0)).collect();
    section.word("api", &apis)
}

pub(super) fn direction(section: &mut Section<'_>) -> Read<Direction> {
    let directions = [("request", Direction::Request), ("response", Direction::Response)];
    Ok(section
        .optional("direction", |section, key| section.word(key, &directions))?
        .unwrap_or(Direction::Request))
}
