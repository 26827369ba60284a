//! The observable state at one position of a run. Scenes and narration expressions both read it here, so they agree.
//!
//! | file | contents |
//! |---|---|
//! | `logs` | the replicas' logs, and which records are lost, duplicated, reordered or aborted |
//! | `consumption` | which records are processed, repeated or skipped |
//! | `idle` | why a consumer has nothing to read |
//! | `stalled` | why a producer cannot send |
//! | `outage` | which fault keeps a client from a broker |
//!
//! A reason names one cause, which the state proves. Where the state proves none, it says only what the client waits
//! for.

pub(crate) mod consumption;
pub(crate) mod idle;
pub(crate) mod logs;
mod outage;
mod stalled;

use std::cell::OnceCell;

use self::logs::Logs;
use super::accumulated::{ClientHistory, History, Missed, Sender};
use super::run::{CurrentReason, Snapshot};
use super::state::GroupView;
use super::status::Status;
use crate::basics::message::{Message, ids, message};
use crate::basics::ordered::BTreeMap;
use crate::kafka::client::Client;
use crate::kafka::tools::Tool;
use crate::protocol::node::{FetchedBatch, Instant, TopicPartition};
use crate::simulator::runner::Ending;
use crate::simulator::sim::ProcessState;

/// Answers questions about a snapshot. It reads the logs and groups on first use, and caches them.
pub(crate) struct Observer<'a> {
    pub snapshot: Snapshot<'a>,
    pub history: &'a History,
    /// An offset from which a log is read even if the history is summarized.
    pub opened: Option<(TopicPartition, i64)>,
    logs: OnceCell<Logs<'a>>,
    groups: OnceCell<Vec<GroupView>>,
    batches: OnceCell<Vec<FetchedBatch>>,
    /// The offsets that each client has missed.
    missed: OnceCell<Vec<Vec<Missed>>>,
}

/// Why a client makes no progress at this instant. A live run keeps these reasons for the time after the client's end.
pub(crate) fn current_reason(snapshot: Snapshot<'_>, sender: Sender, now: Instant) -> CurrentReason {
    let observer = Observer::new(snapshot);
    if !observer.is_at_work(sender) {
        return CurrentReason::NotAtWork;
    }

    let why_idle = || Some(observer.why_idle(sender)?.why);
    CurrentReason::AtWork(observer.why_stalled(sender, now).or_else(why_idle))
}

impl<'a> Observer<'a> {
    pub(crate) fn new(snapshot: Snapshot<'a>) -> Observer<'a> {
        Observer {
            snapshot,
            history: snapshot.history,
            opened: None,
            logs: OnceCell::new(),
            groups: OnceCell::new(),
            batches: OnceCell::new(),
            missed: OnceCell::new(),
        }
    }

    pub(crate) fn logs(&self) -> &Logs<'a> {
        self.logs
            .get_or_init(|| Logs::read(self.snapshot.lab, self.history, self.opened.as_ref()))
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
                let batches = log.reference().batches.iter();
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

    pub(crate) fn history_of(&self, sender: Sender) -> Option<&'a ClientHistory> {
        match sender {
            Sender::Client(client) => self.history.clients.get(client),
            _ => self.history.undeclared.get(&sender),
        }
    }

    /// The state machine of a client, if that client is running.
    pub(crate) fn running(&self, sender: Sender) -> Option<&'a Client> {
        let lab = self.snapshot.lab;
        if let Sender::Client(client) = sender {
            if self.client_status(client) != Status::Running {
                return None;
            }
            return lab.running_client(client);
        }

        self.running_tool(sender)?.client()
    }

    pub(crate) fn running_tool(&self, sender: Sender) -> Option<&'a Tool> {
        let tool = self
            .history
            .tools
            .iter()
            .find(|tool| tool.is_latest && tool.sender() == sender)?;
        self.snapshot.lab.world().machine(tool.terminal)?.as_tool()
    }

    /// Whether a client is running, and is not a consumer that has yet to poll, or that is leaving or has left.
    fn is_at_work(&self, sender: Sender) -> bool {
        let Some(client) = self.running(sender) else { return false };
        let consumer = client.any_consumer_state();
        consumer.is_none_or(|consumer| consumer.has_polled && consumer.is_subscribed() && !consumer.is_leaving)
    }

    /// The reason that a client had before it ended or began to close. One that a fault has crashed keeps none.
    pub(crate) fn why_before_end(&self, sender: Sender) -> Option<Message> {
        let why = self.snapshot.last_reason(sender)?;
        let is_leaving = |client: &Client| client.consumer_state().is_some_and(|consumer| consumer.is_leaving);
        let has_ended = self.running(sender).is_none_or(is_leaving);
        if !has_ended || self.is_killed(sender) {
            return None;
        }

        // These reasons are about the client's start, so they stay true.
        let is_lasting = why.has_any(ids!["idle-latest", "idle-tool-latest", "idle-tool-at-end", "idle-share-start"]);
        Some(if is_lasting { why.clone() } else { message!("reason-ended", why) })
    }

    /// Whether a client has crashed, other than by the exit of a Java program that has not closed it.
    fn is_killed(&self, sender: Sender) -> bool {
        let Sender::Client(client) = sender else { return false };
        let programs = self.snapshot.lab.programs();
        let ending = programs.lifecycle(programs.owner_of(client)).ending;
        self.client_status(client) == Status::Crashed && !matches!(ending, Some(Ending::Exited { code: Some(_), .. }))
    }

    pub(crate) fn node_status(&self, node: i32) -> Option<Status> {
        let world = self.snapshot.lab.world();
        let process = *self.snapshot.lab.servers().get(&node)?;
        let last_run = world.runs(process).last();
        Some(match world.state(process) {
            ProcessState::Running if last_run.is_some_and(|last_run| last_run.serving_at.is_some()) => Status::Running,
            ProcessState::Running | ProcessState::Booting => Status::Starting,
            ProcessState::Paused => Status::Paused,
            // The process exited with an error.
            ProcessState::Down if last_run.is_some_and(|last_run| last_run.exit_code.is_some_and(|code| code != 0)) => {
                Status::Crashed
            }
            ProcessState::Down => self
                .history
                .went_down
                .get(&process)
                .copied()
                .unwrap_or(Status::Crashed),
        })
    }

    /// How a node last went down, if it has served again since.
    pub(crate) fn recovered_from(&self, node: i32) -> Option<Status> {
        let process = self.snapshot.lab.servers().get(&node)?;
        let has_restarted = self.snapshot.lab.world().runs(*process).len() > 1;
        let serves = matches!(self.node_status(node)?, Status::Running | Status::Paused);
        if !has_restarted || !serves {
            return None;
        }
        self.history.went_down.get(process).copied()
    }

    pub(crate) fn client_status(&self, client: usize) -> Status {
        let lab = self.snapshot.lab;
        let process = lab.clients().get(client);
        let has_run = process.is_some_and(|process| !lab.world().runs(*process).is_empty());
        if !has_run && lab.programs().is_started_by_program(client) {
            return Status::Idle;
        }

        let is_process_down = process.is_some_and(|process| lab.world().state(*process) == ProcessState::Down);
        // A program's `crash` takes effect in a later event, which kills its process. A run that ends with that `crash`
        // never reaches the kill, and a live run may be stepped to just before it. The program's own state counts then.
        // The mark of a Java program's crash comes before that event too.
        let programs = lab.programs();
        let is_java = programs.is_started_by_program(client);
        let may_stop_before_kill = programs.ended() || self.snapshot.is_live() || is_java;
        let is_down = is_process_down || (may_stop_before_kill && programs.is_down(client));
        let is_java_running = is_java && programs.lifecycle(programs.owner_of(client)).is_running;

        match self.history.clients.get(client) {
            Some(history) if history.is_closed => Status::Closed,
            // The program has started again, and has not yet created this client.
            _ if is_down && is_java_running => Status::Idle,
            _ if is_down => Status::Crashed,
            Some(history) if history.is_active => Status::Running,
            _ => Status::Idle,
        }
    }

    /// The leader of the metadata quorum, unless it is down.
    pub(crate) fn active_controller(&self) -> Option<i32> {
        let (_epoch, leader) = self.history.quorum;
        leader.filter(|node| self.is_up(*node))
    }

    pub(crate) fn is_up(&self, node: i32) -> bool {
        let lab = self.snapshot.lab;
        let state = lab.servers().get(&node).map(|process| lab.world().state(*process));
        matches!(state, Some(ProcessState::Running | ProcessState::Paused))
    }
}
