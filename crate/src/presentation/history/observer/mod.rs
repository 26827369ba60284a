//! The observable state at one position of a run, which is a point between two events. The page's pictures and the
//! expressions in a lesson's text both read it here, so they agree.
//!
//! | file | contents |
//! |---|---|
//! | `logs` | the replicas' logs, and which records are lost, duplicated, reordered or aborted |
//! | `consumption` | which records are processed, repeated or skipped |
//! | `idle` | why a consumer has nothing to read |
//! | `stalled` | why a producer cannot send |
//! | `unavailable` | which fault keeps a client from a broker |
//!
//! A *reason* is a sentence that tells why a client makes no progress. It names one cause, which the state proves.
//! Where the state proves none, it says only what the client waits for.

pub(crate) mod consumption;
pub(crate) mod idle;
pub(crate) mod logs;
mod stalled;
mod unavailable;

use std::cell::OnceCell;

use self::logs::Logs;
use super::accumulated::{ClientHistory, ClientRef, History, MissedRange};
use super::run::{RunSnapshot, StallStatus};
use super::state::GroupView;
use super::status::ProcessStatus;
use crate::basics::message::{Message, ids, message};
use crate::basics::ordered::BTreeMap;
use crate::kafka::client::Client;
use crate::kafka::tools::Tool;
use crate::protocol::node::{FetchedBatch, Instant, TopicPartition};
use crate::simulator::runner::ProcessExit;
use crate::simulator::sim::ProcessState;

/// The queries about one snapshot of a run. An observer is cheap to create. It reads the logs and groups on first use,
/// and caches them.
pub(crate) struct Observer<'a> {
    pub snapshot: RunSnapshot<'a>,
    pub history: &'a History,
    /// An offset that the reader has opened. Its log is read from there even if the history is *summarized*, as in a
    /// long run. Otherwise only the end of each log is read then.
    pub opened_gap: Option<(TopicPartition, i64)>,
    logs: OnceCell<Logs<'a>>,
    groups: OnceCell<Vec<GroupView>>,
    batches: OnceCell<Vec<FetchedBatch>>,
    /// The offsets that each client has missed.
    missed: OnceCell<Vec<Vec<MissedRange>>>,
}

/// Why a client makes no progress at this instant. A run without an end samples these reasons, so that it can still
/// show the last one after the client has ended.
pub(crate) fn current_reason(snapshot: RunSnapshot<'_>, client_ref: ClientRef, now: Instant) -> StallStatus {
    let observer = Observer::new(snapshot);
    if !observer.is_active(client_ref) {
        return StallStatus::Inactive;
    }

    let why_unexpectedly_idle = || Some(observer.why_unexpectedly_idle(client_ref)?.why);
    StallStatus::Active(observer.why_stalled(client_ref, now).or_else(why_unexpectedly_idle))
}

impl<'a> Observer<'a> {
    pub(crate) fn new(snapshot: RunSnapshot<'a>) -> Observer<'a> {
        Observer {
            snapshot,
            history: snapshot.history,
            opened_gap: None,
            logs: OnceCell::new(),
            groups: OnceCell::new(),
            batches: OnceCell::new(),
            missed: OnceCell::new(),
        }
    }

    pub(crate) fn logs(&self) -> &Logs<'a> {
        self.logs
            .get_or_init(|| Logs::read(self.snapshot.lab, self.history, self.opened_gap.as_ref()))
    }

    /// The logs, unless the history is summarized and only their ends are read.
    pub(crate) fn whole_logs(&self) -> Option<&Logs<'a>> {
        (!self.history.is_summarized).then(|| self.logs())
    }

    /// The batches of every partition's leader, unless only the logs' ends are read.
    pub(crate) fn leader_batches(&self) -> Option<&[FetchedBatch]> {
        let logs = self.whole_logs()?;
        Some(self.batches.get_or_init(|| {
            let all = logs.partitions.iter().flat_map(|(partition, log)| {
                let batches = log.reference_replica().batches.iter();
                batches.map(|batch| FetchedBatch { partition: partition.clone(), bytes: batch.bytes().clone() })
            });
            all.collect()
        }))
    }

    pub(crate) fn groups(&self) -> &[GroupView] {
        self.groups.get_or_init(|| self.history.groups(self.snapshot.lab))
    }

    pub(crate) fn group(&self, id: &str) -> Option<&GroupView> {
        self.groups().iter().find(|group| group.id == id)
    }

    /// A client's current settings.
    pub(crate) fn config(&self, client: usize) -> BTreeMap<String, String> {
        let lab = self.snapshot.lab;
        lab.experiment()
            .clients
            .get(client)
            .map(|client| lab.config_of(client))
            .unwrap_or_default()
    }

    pub(crate) fn history_of(&self, client_ref: ClientRef) -> Option<&'a ClientHistory> {
        match client_ref {
            ClientRef::Declared(client) => self.history.clients.get(client),
            _ => self.history.undeclared_clients.get(&client_ref),
        }
    }

    /// The state machine of a client, if that client is running.
    pub(crate) fn running_client(&self, client_ref: ClientRef) -> Option<&'a Client> {
        let lab = self.snapshot.lab;
        if let ClientRef::Declared(client) = client_ref {
            if self.client_status(client) != ProcessStatus::Running {
                return None;
            }
            return lab.running_client(client);
        }

        self.running_tool(client_ref)?.client()
    }

    pub(crate) fn running_tool(&self, client_ref: ClientRef) -> Option<&'a Tool> {
        let tool = self
            .history
            .tools
            .iter()
            .find(|tool| tool.is_latest && tool.client_ref() == client_ref)?;
        self.snapshot.lab.world().machine(tool.terminal)?.as_tool()
    }

    /// Whether a client is at work. A producer must only be running. A consumer must also be subscribed, must have
    /// polled, and must not be leaving its group.
    fn is_active(&self, client_ref: ClientRef) -> bool {
        let Some(client) = self.running_client(client_ref) else { return false };
        let consumer = client.any_consumer_state();
        consumer.is_none_or(|consumer| consumer.has_polled && consumer.is_subscribed() && !consumer.is_leaving)
    }

    /// The reason that a client had before it ended or began to close. Returns `None` while the client still runs, and
    /// if a fault has crashed it.
    pub(crate) fn last_reason_if_ended(&self, client_ref: ClientRef) -> Option<Message> {
        let why = self.snapshot.last_reason(client_ref)?;
        let is_leaving = |client: &Client| client.consumer_state().is_some_and(|consumer| consumer.is_leaving);
        let has_ended = self.running_client(client_ref).is_none_or(is_leaving);
        if !has_ended || self.is_killed(client_ref) {
            return None;
        }

        // These reasons are about the client's start, so they stay true.
        let is_lasting = why.has_any(ids!["idle-latest", "idle-tool-latest", "idle-tool-at-end", "idle-share-start"]);
        Some(if is_lasting { why.clone() } else { message!("reason-ended", why) })
    }

    /// Whether a client has crashed, other than by the exit of a Java program that has not closed it.
    fn is_killed(&self, client_ref: ClientRef) -> bool {
        let ClientRef::Declared(client) = client_ref else { return false };
        let programs = self.snapshot.lab.programs();
        let ending = programs.lifecycle(programs.owner_of(client)).ending;
        self.client_status(client) == ProcessStatus::Crashed
            && !matches!(ending, Some(ProcessExit::Exited { code: Some(_), .. }))
    }

    pub(crate) fn node_status(&self, node: i32) -> Option<ProcessStatus> {
        let world = self.snapshot.lab.world();
        let process = *self.snapshot.lab.servers().get(&node)?;
        let last_run = world.runs(process).last();
        Some(match world.state(process) {
            ProcessState::Running if last_run.is_some_and(|last_run| last_run.serving_at.is_some()) => {
                ProcessStatus::Running
            }
            ProcessState::Running | ProcessState::Booting => ProcessStatus::Starting,
            ProcessState::Paused => ProcessStatus::Paused,
            // The process exited with an error.
            ProcessState::Down if last_run.is_some_and(|last_run| last_run.exit_code.is_some_and(|code| code != 0)) => {
                ProcessStatus::Crashed
            }
            ProcessState::Down => self
                .history
                .went_down
                .get(&process)
                .copied()
                .unwrap_or(ProcessStatus::Crashed),
        })
    }

    /// How a node last went down, if it has served again since.
    pub(crate) fn recovered_from(&self, node: i32) -> Option<ProcessStatus> {
        let process = self.snapshot.lab.servers().get(&node)?;
        let has_restarted = self.snapshot.lab.world().runs(*process).len() > 1;
        let serves = matches!(self.node_status(node)?, ProcessStatus::Running | ProcessStatus::Paused);
        if !has_restarted || !serves {
            return None;
        }
        self.history.went_down.get(process).copied()
    }

    pub(crate) fn client_status(&self, client: usize) -> ProcessStatus {
        let lab = self.snapshot.lab;
        let process = lab.clients().get(client);
        let has_run = process.is_some_and(|process| !lab.world().runs(*process).is_empty());
        if !has_run && lab.programs().is_started_by_program(client) {
            return ProcessStatus::Idle;
        }

        let is_process_down = process.is_some_and(|process| lab.world().state(*process) == ProcessState::Down);
        // When a program crashes, its client's process is killed only in a later event. The program's own state counts
        // wherever the reader can look in between: in a run that ends with the crash, in a live run that is stepped
        // event by event, and in a Java program, whose crash is drawn before the kill.
        let programs = lab.programs();
        let is_java = programs.is_started_by_program(client);
        let may_stop_before_kill = programs.ended() || self.snapshot.is_live() || is_java;
        let is_down = is_process_down || (may_stop_before_kill && programs.is_down(client));
        let is_java_running = is_java && programs.lifecycle(programs.owner_of(client)).is_running;

        match self.history.clients.get(client) {
            Some(history) if history.is_closed => ProcessStatus::Closed,
            // The program has started again, and has not yet created this client.
            _ if is_down && is_java_running => ProcessStatus::Idle,
            _ if is_down => ProcessStatus::Crashed,
            Some(history) if history.is_active => ProcessStatus::Running,
            _ => ProcessStatus::Idle,
        }
    }

    /// The leader of the metadata quorum, unless it is down.
    pub(crate) fn active_controller(&self) -> Option<i32> {
        self.history.quorum_leader.filter(|node| self.is_up(*node))
    }

    pub(crate) fn is_up(&self, node: i32) -> bool {
        let lab = self.snapshot.lab;
        let state = lab.servers().get(&node).map(|process| lab.world().state(*process));
        matches!(state, Some(ProcessState::Running | ProcessState::Paused))
    }
}
