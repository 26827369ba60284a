//! Runs an experiment's client programs, without I/O.
//!
//! In: the time, client replies, and node crashes and restarts. Out: commands for clients, and the next timeout. All
//! four run modes use this state machine, and it sees only what a client sees, never a simulator note, so a program
//! behaves the same in each.
//!
//! The caller invokes [`Programs::warm_up`] once the cluster is ready, passes in replies until [`Programs::is_warm`],
//! and then calls [`Programs::begin`], which is t = 0.

use std::sync::Arc;

use crate::experiment::{ADMIN, Client, ClientKind, Experiment, When};
use crate::node::{AdminCommand, CallId, Command, ConsumerRecord, Duration, Exception, Instant, NewTopic, Reply};
use crate::ordered::{BTreeMap, BTreeSet};
use crate::script::expression::Expr;
use crate::script::program::{Program, StatementKind};
use crate::script::suffix::{ID_KEYS, Suffix};
use crate::script::{Failure, Measures, QueryKind};

mod callbacks;
mod calls;
mod cluster_query;
mod config;
mod consumer;
mod control;
mod database;
mod direct;
mod drain;
mod faults;
pub(crate) mod identity;
mod lifecycle;
mod limits;
mod listener;
mod query;
mod records;
mod running;
mod tally;
#[cfg(test)]
mod tests;
pub(crate) mod unfinished;
mod workers;

use crate::experiment::FaultTransition;
pub use database::DatabaseWrite;
pub(crate) use faults::{FaultStep, FaultStepKind, ProcessIds};
pub use records::ProcessedRecord;
use running::{Running, State};
pub(crate) use unfinished::Unfinished;

/// A command for one of the experiment's clients.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Order {
    /// Index into [`Experiment::clients`].
    pub client: usize,
    pub call: CallId,
    pub command: Command,
    /// The program line that issued it; `None` during the warm-up, and for follow-up commands of the same line.
    pub line: Option<u32>,
}

/// Send ids by topic and value.
type SendIds = BTreeMap<Arc<str>, BTreeMap<Arc<str>, usize>>;

/// The execution state of an experiment's programs.
#[derive(Debug, Clone)]
pub struct Programs {
    experiment: Arc<Experiment>,
    suffix: Suffix,
    begun: Option<Instant>,
    /// Pending calls of the warm-up; `None` before it starts.
    warming: Option<BTreeSet<(usize, CallId)>>,
    /// Parallel to [`Experiment::clients`].
    clients: Vec<Running>,
    measures: Measures,
    /// Parallel to [`Measures::printed`].
    printed_at: Vec<Duration>,
    /// The lists that have lost their oldest items.
    shortened: Vec<Expr>,
    send_ids: Arc<SendIds>,
    tally: tally::Tally,
    lines_run: u64,
    /// The indexes of the faults whose start or end waits for a condition.
    waiting_faults: Vec<(usize, FaultTransition)>,
    /// By fault index, the node that its selector expression resolved to.
    fault_targets: BTreeMap<usize, i32>,
    /// By the number of the reader's control.
    action_errors: Arc<BTreeMap<usize, String>>,
    streams_started: usize,
    usage: limits::Usage,
    /// A program has entered a `repeat forever`, so the run may be meant to have no end.
    may_be_endless: bool,
    /// The run has exceeded a limit.
    is_stopped: bool,
}

impl Programs {
    pub fn new(experiment: Arc<Experiment>) -> Programs {
        let running = |client: &Client| {
            let program = experiment.programs.iter().position(|program| program.client == client.name);
            let producer = experiment.program_of(&client.name).and_then(Program::used_producer);
            Running::new(program, experiment.clients.iter().position(|other| Some(other.name.as_str()) == producer))
        };
        let results = experiment.programs.iter().flat_map(|program| &program.kept);
        let handled = results.filter(|(_, asks)| *asks == QueryKind::Records);
        let kept = handled.map(|(name, _)| (name.clone(), records::no_records(&experiment))).collect();
        let counters = experiment.programs.iter().flat_map(|program| &program.counters);
        let counters = counters.map(|counter| (counter.clone(), 0)).collect();
        let answers = experiment.programs.iter().flat_map(|program| &program.answers);
        let answers = answers.map(|answer| (answer.clone(), Vec::new())).collect();
        let tables = experiment.programs.iter().flat_map(|program| &program.tables);
        let tables = tables.map(|table| (table.clone(), Vec::new())).collect();
        Programs {
            clients: experiment.clients.iter().map(running).collect(),
            measures: Measures { counters, answers, kept, tables, ..Measures::default() },
            suffix: Suffix::default(),
            begun: None,
            warming: None,
            printed_at: Vec::new(),
            shortened: Vec::new(),
            send_ids: Arc::default(),
            tally: tally::Tally::default(),
            lines_run: 0,
            waiting_faults: Vec::new(),
            fault_targets: BTreeMap::new(),
            action_errors: Arc::default(),
            streams_started: 0,
            usage: limits::Usage::default(),
            may_be_endless: false,
            is_stopped: false,
            experiment,
        }
    }

    /// Adds `suffix` to every topic, group id and transactional id on the cluster. Measures keep the plain names.
    pub fn with_topic_suffix(mut self, suffix: &str) -> Programs {
        self.suffix = Suffix(suffix.to_string());
        self
    }

    pub fn experiment(&self) -> &Arc<Experiment> {
        &self.experiment
    }

    pub fn measures(&self) -> &Measures {
        &self.measures
    }

    /// Every printed line, with its time since t = 0.
    pub(crate) fn output(&self) -> impl ExactSizeIterator<Item = (Duration, &str)> {
        self.printed_at.iter().zip(&self.measures.printed).map(|(at, text)| (*at, &**text))
    }

    fn timestamp_output(&mut self, now: Instant) {
        self.printed_at.resize(self.measures.printed.len(), self.since_begin(now));
    }

    /// t = 0 on the caller's clock.
    pub fn begun(&self) -> Option<Instant> {
        self.begun
    }

    /// The line that a client's program is at, from 0; `None` before its first and after its last.
    pub fn line_of(&self, client: usize) -> Option<u32> {
        self.clients.get(client).and_then(|running| running.line)
    }

    /// The iteration of the innermost loop that a client's program is in.
    pub fn turn_of(&self, client: usize) -> Option<u64> {
        self.clients.get(client).and_then(|running| running.iterations.last().copied())
    }

    /// The number of lines run so far. Stepping by program line stops when it increases.
    pub fn lines_run(&self) -> u64 {
        self.lines_run
    }

    /// Every program has ended or is in `repeat forever`, or one of them has failed.
    pub fn ended(&self) -> bool {
        let is_done = |running: &Running| matches!(running.state, State::Ended) || running.endless_loop.is_some();
        (self.begun.is_some() && self.clients.iter().all(is_done)) || !self.measures.failures.is_empty()
    }

    pub(crate) fn has_endless_loop(&self) -> bool {
        self.clients.iter().any(|running| running.endless_loop.is_some())
    }

    /// Creates the topics, then makes every producer fetch the metadata of those that it sends to.
    pub fn warm_up(&mut self, out: &mut Vec<Order>) {
        self.warming = Some(BTreeSet::new());
        let Some(admin) = self.experiment.clients.iter().position(|client| client.name == ADMIN) else {
            return self.fetch_metadata(out);
        };
        let topics = self.experiment.topics.iter().map(|topic| NewTopic {
            name: self.suffix.topic(&topic.name),
            partitions: topic.partitions,
            replication_factor: topic.replication_factor,
            assignment: topic.assignment.clone(),
            configs: topic.config.iter().map(|(key, value)| (key.clone(), value.clone())).collect(),
        });
        let topics = topics.collect();
        self.order_warm_up(admin, Command::Admin(AdminCommand::CreateTopics { topics }), out);
    }

    /// Whether the warm-up is complete, so that the first send does not wait for metadata.
    pub fn is_warm(&self) -> bool {
        self.warming.as_ref().is_some_and(BTreeSet::is_empty)
    }

    fn fetch_metadata(&mut self, out: &mut Vec<Order>) {
        for client in 0..self.clients.len() {
            let Some(program) = self.program_of(client) else { continue };
            let sent_to = program.steps.iter().filter_map(|step| match &step.what {
                StatementKind::Send(send) => Some(self.suffix.topic(&send.topic)),
                StatementKind::ProduceRaw(raw) => Some(self.suffix.topic(&raw.topic)),
                _ => None,
            });
            for topic in sent_to.collect::<BTreeSet<String>>() {
                self.order_warm_up(self.producer_of(client), Command::PartitionsFor { topic }, out);
            }
        }
    }

    fn order_warm_up(&mut self, client: usize, command: Command, out: &mut Vec<Order>) {
        let call = self.order_to(client, command, out);
        self.warming.get_or_insert_default().insert((client, call));
    }

    fn handle_warm_up_reply(&mut self, client: usize, call: CallId, reply: &Reply, out: &mut Vec<Order>) {
        if !self.warming.get_or_insert_default().remove(&(client, call)) {
            return;
        }
        match reply {
            // Topic names are unique to this run, so an earlier attempt of this request created them.
            Reply::Failed(exception) if exception.class == "TopicExistsException" => self.fetch_metadata(out),
            Reply::Failed(exception) => {
                let what = format!("the warm-up failed: {}: {}", exception.class, self.text_of(exception));
                self.fail(client, what);
            }
            _ if self.experiment.clients.get(client).is_some_and(|client| client.kind == ClientKind::Admin) => {
                self.fetch_metadata(out);
            }
            _ => {}
        }
    }

    /// t = 0: every program starts.
    pub fn begin(&mut self, now: Instant, out: &mut Vec<Order>) {
        self.begun = Some(now);
        let faults = self.experiment.faults.iter().enumerate();
        let waiting = faults.filter(|(_, fault)| matches!(fault.begins, When::Once(_)));
        self.waiting_faults = waiting.map(|(index, _)| (index, FaultTransition::Begins)).collect();
        for running in &mut self.clients {
            running.state = if running.program.is_some() { State::Ready } else { State::Ended };
        }
        self.run_all(now, out);
    }

    /// Handles a client's reply.
    pub fn reply(&mut self, now: Instant, client: usize, call: CallId, reply: &Reply, out: &mut Vec<Order>) {
        if let Reply::Printed(line) = reply {
            self.print(self.plain(line.clone()));
            return self.timestamp_output(now);
        }
        if self.begun.is_none() {
            return self.handle_warm_up_reply(client, call, reply, out);
        }
        self.complete_direct_call(client, call, reply);
        let client = self.owner_of(client);
        if let Reply::Rebalance { event, partitions } = reply {
            self.start_listener(client, *event, partitions, out);
        } else {
            self.complete_send(now, client, call, reply);
            self.complete_async_commit(client, call, reply);
            self.resume_listener(client, call, out);
            self.advance(now, client, call, reply, out);
        }
        self.run_all(now, out);
    }

    /// Resumes the programs whose timers have expired.
    pub fn tick(&mut self, now: Instant, out: &mut Vec<Order>) {
        self.run_all(now, out);
    }

    /// When to call [`Programs::tick`] next.
    pub fn next_timeout(&self) -> Option<Instant> {
        let untils = self.clients.iter().filter_map(|running| match &running.state {
            State::Waiting { until } | State::Down { until } => Some(*until),
            State::Querying(query) => Some(query.until),
            _ => None,
        });
        let streams = (0..self.clients.len()).filter_map(|client| self.stream_timeout(client));
        let tasks = self.clients.iter().filter_map(|running| running.workers.next_finish());
        untils.chain(streams).chain(tasks).min()
    }

    /// Records that a node's process has stopped.
    pub fn on_node_stopped(&mut self, now: Instant, node: i32) {
        if let Some(begun) = self.begun {
            self.measures.dead_at.entry(node).or_insert(now.since(begun));
        }
    }

    /// Records that a node is serving again. Ignored unless it had stopped.
    pub fn on_node_serving(&mut self, now: Instant, node: i32) {
        if let Some(begun) = self.begun
            && self.measures.dead_at.contains_key(&node)
        {
            self.measures.serving_at.entry(node).or_insert(now.since(begun));
        }
    }

    fn program_of(&self, client: usize) -> Option<&Program> {
        self.experiment.programs.get(self.clients.get(client)?.program?)
    }

    /// An exception's message without the run's suffix.
    fn text_of(&self, exception: &Exception) -> String {
        self.plain(exception.message.clone())
    }

    /// Removes the run's suffix from the topics and ids in a text.
    fn plain(&self, mut text: String) -> String {
        if !self.suffix.0.is_empty() && text.contains(&self.suffix.0) {
            for id in ID_KEYS.iter().flat_map(|key| self.experiment.client_values(key)) {
                text = text.replace(&self.suffix.id(id), id);
            }
            for topic in &self.experiment.topics {
                text = text.replace(&self.suffix.topic(&topic.name), &topic.name);
            }
        }
        text
    }

    fn since_begin(&self, now: Instant) -> Duration {
        self.begun.map_or(Duration::ZERO, |begun| now.since(begun))
    }

    /// The id of the first send with this record's topic and value.
    fn id_of(&self, record: &ConsumerRecord) -> Option<i64> {
        let topic = self.suffix.strip(&record.partition.topic);
        let value = running::identifying_value("", record.key.as_deref(), record.value.as_deref());
        i64::try_from(*self.send_ids.get(topic)?.get(value.as_str())?).ok()
    }

    pub(crate) fn fail(&mut self, client: usize, what: String) {
        let name = self.experiment.clients.get(client).map_or_else(String::new, |client| client.name.clone());
        self.measures.failures.push(Failure { client: name, line: self.line_of(client), what });
    }

    /// Gives a command from the program of `client` to the client that implements it.
    fn order(&mut self, client: usize, command: Command, out: &mut Vec<Order>) -> CallId {
        let is_for_producer = matches!(command, Command::Send(_) | Command::Flush | Command::Transaction(_));
        self.order_to(if is_for_producer { self.producer_of(client) } else { client }, command, out)
    }

    fn order_to(&mut self, client: usize, command: Command, out: &mut Vec<Order>) -> CallId {
        let owner = self.owner_of(client);
        let call = self.clients.get_mut(owner).map_or(CallId(0), Running::new_call);
        if let Some(running) = self.clients.get_mut(client) {
            running.direct.observe(call, &command);
        }
        out.push(Order { client, call, command, line: self.line_of(owner) });
        call
    }

    /// A further command of the current statement, which does not count as a new line.
    fn follow_up(&mut self, client: usize, command: Command, out: &mut Vec<Order>) -> CallId {
        let call = self.order(client, command, out);
        if let Some(order) = out.last_mut() {
            order.line = None;
        }
        call
    }
}
