//! Executes one client's program: its current statement, what that waits for, and how a reply resumes it.

use std::sync::Arc;

use bytes::Bytes;

use super::cluster_query::ClusterQuery;
use super::config::construct;
use super::direct::Direct;
use super::drain::Drain;
use super::lifecycle::CLOSE;
use super::limits::{ITEM_BYTES, Usage};
use super::listener::Listener;
use super::workers::WorkerPool;
use super::{DatabaseWrite, Order, ProcessedRecord, Programs};
use crate::node::{
    AdminCommand, CallId, Command, ConfigResource, ConsumerRecord, Instant, ProducerRecord, RawField, RawProduce,
    Reply, SeekTo, TopicPartition,
};
use crate::ordered::BTreeMap;
use crate::script::Sent;
use crate::script::program::plugins::prefix_of;
use crate::script::program::{Datum, Number, On, Program, RawSend, SendRecord, StartAt, StatementKind};

/// The id of the sends in `repeat forever`, which would make the measures grow without limit.
const UNMEASURED: usize = usize::MAX;

#[derive(Debug, Clone, Default)]
pub(super) struct Running {
    /// Index into the experiment's programs.
    pub(super) program: Option<usize>,
    pub(super) next_step: usize,
    /// The current iteration of each enclosing loop, outermost first.
    pub(super) iterations: Vec<u64>,
    /// The index in `iterations` of the innermost `for each record`.
    pub(super) for_each: Option<usize>,
    /// The outermost `repeat forever` that it is in.
    pub(super) endless_loop: Option<EndlessLoop>,
    /// What the last poll or drain returned.
    pub(super) records: Arc<Vec<ConsumerRecord>>,
    /// Parallel to `records` if a share consumer has polled them, and otherwise empty.
    pub(super) delivery_counts: Vec<i16>,
    pub(super) state: State,
    calls: u64,
    /// Sends whose callback has not fired.
    pub(super) sends: BTreeMap<CallId, InFlight>,
    /// What `await` waits for.
    pub(super) last_send: Option<(CallId, InFlight)>,
    pub(super) line: Option<u32>,
    /// The client named by `use`.
    pub(super) producer: Option<usize>,
    /// The settings of the last `restart`.
    pub(super) overrides: BTreeMap<String, Option<String>>,
    pub(super) is_down: bool,
    pub(super) restarts: u32,
    /// The `subscribe` whose `on` lines are the rebalance listener.
    pub(super) subscribed_at: Location,
    /// The listener, while it waits for a commit.
    pub(super) listener: Option<(CallId, Listener)>,
    /// Commits whose callback has not run.
    pub(super) async_commits: BTreeMap<CallId, Location>,
    /// The template words of the last exception caught.
    pub(super) caught: Vec<(&'static str, String)>,
    pub(super) processed: Arc<Vec<ProcessedRecord>>,
    /// How many records have been dropped from the front of `processed`.
    pub(super) processed_forgotten: usize,
    /// `Some` during a database transaction.
    pub(super) uncommitted_writes: Option<Vec<DatabaseWrite>>,
    pub(super) workers: WorkerPool,
    pub(super) direct: Direct,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct EndlessLoop {
    /// Index of its first step.
    pub(super) head: usize,
    /// Index into [`Running::iterations`].
    pub(super) level: usize,
}

/// One execution of a statement.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Location {
    pub(super) step: usize,
    /// Of the innermost loop.
    pub(super) iteration: u64,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct InFlight {
    pub(super) id: usize,
    /// Index of its step.
    pub(super) step: usize,
    /// Of the innermost loop.
    pub(super) iteration: u64,
}

#[derive(Debug, Clone, Default)]
pub(super) enum State {
    #[default]
    NotBegun,
    Ready,
    Waiting {
        until: Instant,
    },
    WaitingFor {
        client: usize,
    },
    /// A send that has not returned.
    Sending {
        call: CallId,
        sent: InFlight,
        awaited: bool,
    },
    /// A send that has returned; its callback is awaited.
    Awaiting(CallId, InFlight),
    /// Any other call.
    Calling(CallId),
    /// An `assign`, whose seek comes next.
    Assigning {
        call: CallId,
        partition: TopicPartition,
        from: StartAt,
    },
    Draining(Drain),
    /// A `wait until` that does not query the cluster.
    WaitingUntil,
    Querying(ClusterQuery),
    /// A statement of several calls; see [`super::calls`].
    InSequence {
        call: CallId,
        replies: Vec<Reply>,
    },
    /// A `commit_async` that has not returned.
    CommittingAsync(CallId),
    /// A `close`, which closes the consumer next.
    ClosingProducer(CallId),
    /// A `restart` that has not started the client yet.
    Down {
        until: Instant,
    },
    /// The reader has started the client. Once it has booted, the program runs from its first line if it `reruns`.
    Starting {
        reruns: bool,
    },
    Ended,
}

impl Running {
    pub(super) fn new(program: Option<usize>, producer: Option<usize>) -> Running {
        Running { program, producer, ..Running::default() }
    }

    pub(super) fn current_step(&self) -> usize {
        self.next_step.saturating_sub(1)
    }

    pub(super) fn location(&self) -> Location {
        Location { step: self.current_step(), iteration: self.iterations.last().copied().unwrap_or(0) }
    }

    pub(super) fn clear_records(&mut self) {
        self.records = Arc::default();
        self.delivery_counts.clear();
    }

    /// The index in `records` of the current record of `for each record`.
    pub(super) fn record_index(&self) -> Option<usize> {
        usize::try_from(*self.iterations.get(self.for_each?)?).ok()
    }

    pub(super) fn new_call(&mut self) -> CallId {
        self.calls += 1;
        CallId(self.calls)
    }
}

impl Programs {
    /// Runs the programs until all are blocked. It loops because one program may unblock another.
    pub(super) fn run_all(&mut self, now: Instant, out: &mut Vec<Order>) {
        // Without an end, only what the programs do at one instant is limited.
        let start = if self.may_be_endless { self.usage } else { Usage::default() };
        for client in 0..self.clients.len() {
            self.finish_due_tasks(now, client);
        }
        loop {
            let before = self.lines_run;
            for client in 0..self.clients.len() {
                self.retry_query_if_due(now, client, out);
                self.start_if_due(now, client, out);
                while self.is_ready(client, now) && !self.close_if_due(client) {
                    self.run_line(now, client, out);
                    self.enforce_limits_since(start);
                }
            }
            if self.lines_run == before {
                break;
            }
        }
        self.run_direct_calls(now, out);
        self.timestamp_output(now);
    }

    fn is_ready(&self, client: usize, now: Instant) -> bool {
        match self.clients.get(client).map(|running| &running.state) {
            Some(State::Ready) => true,
            Some(State::Waiting { until }) => *until <= now,
            Some(State::WaitingFor { client }) => {
                self.clients.get(*client).is_none_or(|other| matches!(other.state, State::Ended))
            }
            Some(State::WaitingUntil) => self.is_wait_over(client),
            _ => false,
        }
    }

    fn run_line(&mut self, now: Instant, client: usize, out: &mut Vec<Order>) {
        self.lines_run += 1;
        self.usage.add_statement(client);
        let experiment = self.experiment.clone();
        let Some(running) = self.clients.get_mut(client) else { return };
        let program = running.program.and_then(|program| experiment.programs.get(program));
        let index = running.next_step;
        let Some((program, step)) = program.and_then(|program| Some((program, program.steps.get(index)?))) else {
            if let Some(until) = running.workers.last_finish() {
                running.state = State::Waiting { until };
                return;
            }
            running.line = None;
            running.state = State::Ended;
            return self.record_end(now, client);
        };
        running.line = Some(step.line);
        running.next_step += 1;
        running.state = State::Ready;
        let state = self.run_statement(now, client, program, index, out);
        self.set_state(client, state);
    }

    pub(super) fn record_end(&mut self, now: Instant, client: usize) {
        let name = self.experiment.clients.get(client).map_or_else(String::new, |client| client.name.clone());
        self.measures.ended.insert(name, self.since_begin(now));
    }

    fn run_statement(
        &mut self,
        now: Instant,
        client: usize,
        program: &Program,
        index: usize,
        out: &mut Vec<Order>,
    ) -> State {
        let (Some(running), Some(step)) = (self.clients.get(client), program.steps.get(index)) else {
            return State::Ended;
        };
        match &step.what {
            StatementKind::Repeat { .. }
            | StatementKind::ForEachRecord { .. }
            | StatementKind::RepeatUntil { .. }
            | StatementKind::If { .. }
            | StatementKind::Else { .. }
            | StatementKind::Try { .. }
            | StatementKind::Catch { .. } => self.enter_block(client, &step.what),
            StatementKind::End { head } => self.end_block(now, client, program, *head as usize),
            StatementKind::Use { .. } => State::Ready,
            StatementKind::Crash => self.crash(client, program, out),
            StatementKind::Restart { after, .. } => self.stop_until(now + *after, client, out),
            StatementKind::Consumer(call) => self.start_consumer_call(now, client, call, out),
            StatementKind::Transaction(_) | StatementKind::Query { .. } => self.run_calls(now, client, Vec::new(), out),
            StatementKind::Handle { all, .. } => self.handle(now, client, *all),
            StatementKind::Workers(call) => self.workers_call(now, client, call),
            StatementKind::Database(call) => self.database_call(client, call),
            StatementKind::Row(row) => self.insert_row(client, row),
            StatementKind::ProduceRaw(raw) => self.produce_raw(client, raw, out),
            StatementKind::Send(send) => self.send(now, client, index, send, out),
            StatementKind::Await => match running.last_send {
                Some((call, sent)) if running.sends.contains_key(&call) => State::Awaiting(call, sent),
                Some((_, sent)) => self.awaited(client, sent),
                None => State::Ready,
            },
            StatementKind::Print(text) => {
                let text = self.fill(client, text);
                self.print(text);
                State::Ready
            }
            StatementKind::PrintConfig { key } => {
                self.print_config(client, key);
                State::Ready
            }
            StatementKind::Construct { kind, config } => self.complete_call(client, construct(*kind, config)),
            StatementKind::Flush => State::Calling(self.order(client, Command::Flush, out)),
            StatementKind::Close => self.close(client, out),
            StatementKind::Wait(span) => State::Waiting { until: now + *span },
            StatementKind::WaitFor { client: name } => {
                match self.experiment.clients.iter().position(|other| other.name == *name) {
                    Some(other) => State::WaitingFor { client: self.owner_of(other) },
                    None => State::Ready,
                }
            }
            StatementKind::WaitUntil(condition) => {
                let mut questions = Vec::new();
                condition.questions(&mut questions);
                match questions.is_empty() {
                    true => State::WaitingUntil,
                    false => self.start_query(now, client, questions, out),
                }
            }
            StatementKind::Reach { label } => {
                let at = self.since_begin(now);
                self.measures.reached.entry(label.clone()).or_insert(at);
                State::Ready
            }
            StatementKind::Ask { question, .. } => self.start_query(now, client, vec![question.clone()], out),
            StatementKind::Admin(command) => {
                let command = self.for_cluster(command.clone());
                State::Calling(self.order(client, Command::Admin(command), out))
            }
            StatementKind::Assign { topic, partition, from } => {
                let partition = self.partition(topic, *partition);
                let partitions = vec![partition.clone()];
                let call = self.order(client, Command::Assign { partitions }, out);
                State::Assigning { call, partition, from: *from }
            }
            StatementKind::Seek { topic, partition, to } => {
                let partition = self.partition(topic, *partition);
                State::Calling(self.order(client, Command::Seek { partition, to: seek_to(*to) }, out))
            }
            StatementKind::Poll(timeout) => {
                self.set_records(client, Vec::new());
                State::Calling(self.order(client, Command::Poll { timeout: *timeout }, out))
            }
            StatementKind::Drain { topic } => {
                let on_cluster = self.suffix.topic(topic);
                let call = self.order(client, Command::PartitionsFor { topic: on_cluster.clone() }, out);
                State::Draining(Drain::new(topic, on_cluster, call))
            }
        }
    }

    pub(super) fn set_state(&mut self, client: usize, state: State) {
        if let Some(running) = self.clients.get_mut(client) {
            running.state = state;
        }
    }

    fn partition(&self, topic: &str, partition: i32) -> TopicPartition {
        TopicPartition { topic: self.suffix.topic(topic), partition }
    }

    /// Adds the run's suffix to the command's topics and groups.
    fn for_cluster(&self, mut command: AdminCommand) -> AdminCommand {
        match &mut command {
            AdminCommand::CreateTopics { topics } => {
                topics.iter_mut().for_each(|topic| topic.name = self.suffix.topic(&topic.name));
            }
            AdminCommand::DeleteTopics { topics } => {
                topics.iter_mut().for_each(|topic| *topic = self.suffix.topic(topic))
            }
            AdminCommand::AlterConfigs { resource: ConfigResource::Topic(topic), .. }
            | AdminCommand::CreatePartitions { topic, .. } => *topic = self.suffix.topic(topic),
            AdminCommand::AlterConfigs { resource: ConfigResource::Group(id), .. } => *id = self.suffix.id(id),
            AdminCommand::ElectLeaders { partition, .. }
            | AdminCommand::DeleteRecords { partition, .. }
            | AdminCommand::Reassign { partition, .. } => partition.topic = self.suffix.topic(&partition.topic),
            _ => {}
        }
        command
    }

    pub(super) fn current_statement(&self, client: usize) -> Option<&StatementKind> {
        let step = self.clients.get(client)?.next_step.checked_sub(1)?;
        self.program_of(client)?.steps.get(step).map(|step| &step.what)
    }

    fn send(&mut self, now: Instant, client: usize, step: usize, send: &SendRecord, out: &mut Vec<Order>) -> State {
        let iteration = self.turn_of(client).unwrap_or(0);
        let bytes = |datum: &Option<Datum>| {
            datum.as_ref().map(|datum| Bytes::from(datum.padded(self.fill(client, &datum.text))))
        };
        let record = ProducerRecord {
            topic: self.suffix.topic(&send.topic),
            partition: send.partition,
            timestamp: send.timestamp.map(|timestamp| match send.timestamp_counts {
                true => timestamp.saturating_add_unsigned(iteration),
                false => timestamp,
            }),
            key: bytes(&send.key),
            value: bytes(&send.value),
            headers: send.headers.iter().map(|(name, value)| (name.clone(), bytes(value))).collect(),
        };
        let parts = [&record.key, &record.value].into_iter().chain(record.headers.iter().map(|(_, value)| value));
        let size: usize = parts.flatten().map(Bytes::len).sum();
        let topic = self.experiment.topics.iter().find(|topic| topic.name == send.topic);
        let replicas = topic.map_or(1, |topic| usize::from(topic.replication_factor.unsigned_abs()));
        self.usage.add_bytes(size.saturating_mul(replicas).saturating_add(ITEM_BYTES));
        // A consumer will read the value with the interceptors' prefixes.
        let prefix = self.program_of(client).map_or_else(String::new, |program| prefix_of(&program.interceptors));
        let value = identifying_value(&prefix, record.key.as_deref(), record.value.as_deref());
        let call = self.order(client, Command::Send(record), out);
        let is_endless = self.clients.get(client).is_some_and(|running| running.endless_loop.is_some());
        let id = if is_endless { UNMEASURED } else { self.measure_send(now, client, &send.topic, value) };
        let sent = InFlight { id, step, iteration };
        if let Some(running) = self.clients.get_mut(client) {
            running.sends.insert(call, sent);
            running.last_send = Some((call, sent));
        }
        State::Sending { call, sent, awaited: send.awaited }
    }

    /// Returns the send's id.
    fn measure_send(&mut self, now: Instant, client: usize, topic: &str, value: String) -> usize {
        let id = self.measures.sends.len();
        self.usage.add_bytes(ITEM_BYTES + value.len());
        let (topic, value): (Arc<str>, Arc<str>) = (topic.into(), value.into());
        let sent_to = Arc::make_mut(&mut self.send_ids).entry(topic.clone()).or_default();
        sent_to.entry(value.clone()).or_insert(id);
        let name = self.experiment.clients.get(self.producer_of(client)).map_or("", |client| &client.name);
        self.tally.sent(name, id);
        self.measures.sends.push(Sent {
            client: name.into(),
            topic,
            value,
            sent_at: self.since_begin(now),
            returned_at: None,
            threw: false,
            outcome: None,
        });
        id
    }

    fn produce_raw(&mut self, client: usize, raw: &RawSend, out: &mut Vec<Order>) -> State {
        let iteration = self.turn_of(client).and_then(|iteration| i64::try_from(iteration).ok()).unwrap_or(0);
        let partition = self.partition(raw.instead.as_ref().unwrap_or(&raw.topic), raw.partition);
        let number = |number: &Number| match number {
            Number::Is(value) => *value,
            Number::Turn => iteration,
        };
        let fields = raw.fields.iter().map(|(field, value)| (*field, number(value))).collect();
        let size = raw.fields.iter().find(|(field, _)| *field == RawField::Size).map_or(0, |(_, size)| number(size));
        self.usage.add_bytes(ITEM_BYTES + usize::try_from(size).unwrap_or(0));
        State::Calling(self.order(client, Command::ProduceRaw(RawProduce { partition, fields }), out))
    }

    /// Stores the response to a raw request under the name that the statement assigns.
    fn store_raw_response(&mut self, client: usize, answer: crate::node::RawResponse) {
        let name = self.program_of(client).and_then(|program| {
            let StatementKind::ProduceRaw(raw) = self.current_statement(client)? else { return None };
            program.answers.get(raw.answer? as usize).cloned()
        });
        if let Some(name) = name {
            self.measures.answers.entry(name).or_default().push(answer);
        }
    }

    /// Resumes the current statement if it was waiting for this reply.
    pub(super) fn advance(&mut self, now: Instant, client: usize, call: CallId, reply: &Reply, out: &mut Vec<Order>) {
        let Some(running) = self.clients.get_mut(client) else { return };
        let is_complete = !running.sends.contains_key(&call);
        let state = match std::mem::replace(&mut running.state, State::Ready) {
            State::Sending { call: waited, sent, awaited }
                if waited == call && matches!(reply, Reply::Returned | Reply::Threw(_)) =>
            {
                let at = self.since_begin(now);
                if let Some(sent) = self.measures.sends.get_mut(sent.id) {
                    sent.returned_at = Some(at);
                }
                match reply {
                    Reply::Threw(exception) if !self.handles(client, sent.step, On::Throw) => {
                        self.throw(client, exception.clone())
                    }
                    Reply::Returned if awaited && is_complete => self.awaited(client, sent),
                    Reply::Returned if awaited => State::Awaiting(call, sent),
                    _ => State::Ready,
                }
            }
            State::Awaiting(waited, sent) if waited == call && is_complete => self.awaited(client, sent),
            State::Calling(waited) if waited == call => match reply {
                Reply::Failed(exception) => self.complete_call(client, Some(exception.clone())),
                Reply::Polled { .. } | Reply::Acquired { .. } => {
                    self.polled(client, reply);
                    self.complete_call(client, None)
                }
                Reply::Produced(answer) => {
                    self.store_raw_response(client, *answer);
                    State::Ready
                }
                _ => self.complete_call(client, None),
            },
            State::Assigning { call: waited, partition, from } if waited == call => match reply {
                Reply::Failed(exception) => self.throw(client, exception.clone()),
                _ => State::Calling(self.order(client, Command::Seek { partition, to: seek_to(from) }, out)),
            },
            State::Draining(drain) if drain.waits_for(call) => self.continue_drain(now, client, drain, reply, out),
            State::Querying(query) if query.waits_for(call) => self.handle_query_reply(now, client, query, reply, out),
            State::InSequence { call: waited, mut replies } if waited == call => {
                self.polled(client, reply);
                replies.push(reply.clone());
                self.run_calls(now, client, replies, out)
            }
            State::CommittingAsync(waited) if waited == call => match reply {
                Reply::Threw(exception) => self.throw(client, exception.clone()),
                _ => State::Ready,
            },
            State::ClosingProducer(waited) if waited == call => State::Calling(self.follow_up(client, CLOSE, out)),
            other => other,
        };
        self.set_state(client, state);
    }
}

/// What identifies a record when it is read back: its value without padding, or its key if the value is null.
pub(super) fn identifying_value(prefix: &str, key: Option<&[u8]>, value: Option<&[u8]>) -> String {
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    match value {
        Some(value) => prefix.to_string() + &text(value.get(..value.len() - padding_len(value)).unwrap_or(value)),
        None => format!("null of {}", key.map_or_else(String::new, text)),
    }
}

/// The number of trailing dots.
fn padding_len(value: &[u8]) -> usize {
    value.iter().rev().take_while(|byte| **byte == b'.').count()
}

fn seek_to(start: StartAt) -> SeekTo {
    match start {
        StartAt::Beginning => SeekTo::Beginning,
        StartAt::End => SeekTo::End,
        StartAt::Offset(offset) => SeekTo::Offset(offset),
    }
}
