//! Calls that the reader makes on a client beside its program: sends, streams, transactions and admin requests, and
//! crashing, closing and restarting it.
//!
//! Each client makes these calls one at a time, like one application thread. An `action` is the number of the control
//! that asked for a call; a failure is recorded under that number.

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;

use super::lifecycle::CLOSE;
use super::running::{Running, State};
use super::{Order, Programs};
use crate::experiment::{ClientCommand, Experiment, Stream, Topic, TransactionControl};
use crate::node::{
    AdminCommand, CallId, Command, Duration, Instant, NewTopic, ProducerRecord, Reply, TransactionCommand,
};
use crate::ordered::BTreeMap;
use crate::script::program::StatementKind;

const US_PER_SECOND: u64 = 1_000_000;

#[derive(Debug, Clone, Default)]
pub(super) struct Direct {
    /// Each call with its action.
    queue: VecDeque<(usize, Command)>,
    /// The call at the front of the queue, once it has been made.
    current: Option<CallId>,
    /// The action of each single send whose callback has not fired.
    sends: BTreeMap<CallId, usize>,
    stream: Option<Streaming>,
    /// For each record that the program handles.
    pub(super) processing_time: Duration,
    /// The action that closes the client once its program is between two calls.
    closing: Option<usize>,
    /// The action that started the client last.
    started_by: Option<usize>,
    /// Whether it had a `transactional.id` when it last restarted.
    is_transactional: Option<bool>,
    process: ProcessStatus,
}

/// The client's state after the calls so far, including the program's.
#[derive(Debug, Clone, Copy, Default)]
struct ProcessStatus {
    /// The `Restart` call, until the client has booted.
    starting: Option<CallId>,
    is_closed: bool,
    has_initialized_transactions: bool,
    is_in_transaction: bool,
}

impl ProcessStatus {
    fn after(mut self, command: &Command) -> ProcessStatus {
        match command {
            Command::Close { .. } => self.is_closed = true,
            Command::Transaction(TransactionCommand::Init) => self.has_initialized_transactions = true,
            Command::Transaction(TransactionCommand::Begin) => self.is_in_transaction = true,
            Command::Transaction(TransactionCommand::Commit | TransactionCommand::Abort) => {
                self.is_in_transaction = false;
            }
            _ => {}
        }
        self
    }
}

#[derive(Debug, Clone)]
struct Streaming {
    stream: Stream,
    action: usize,
    /// Starts every value, so that no two streams send the same one.
    prefix: String,
    sent: u64,
    next_at: Instant,
}

impl Streaming {
    fn next_record(&mut self) -> ProducerRecord {
        let key = self.sent.checked_rem(self.stream.keys.into()).map(|key| Bytes::from(format!("k{key}")));
        let value = Some(Bytes::from(format!("{}{}", self.prefix, self.sent)));
        self.sent += 1;
        ProducerRecord { topic: self.stream.topic.clone(), key, value, ..ProducerRecord::default() }
    }
}

impl Stream {
    /// The time between two records.
    pub(crate) fn interval(&self) -> Duration {
        Duration(US_PER_SECOND / u64::from(self.per_second.max(1)))
    }

    /// What the values of a run's n-th stream start with: `a` to `z`, then `aa`.
    pub(crate) fn value_prefix(n: usize) -> String {
        let letter = char::from(b'a' + (n % 26) as u8);
        if n < 26 { letter.into() } else { format!("{}{letter}", Stream::value_prefix(n / 26 - 1)) }
    }
}

impl Direct {
    /// Follows every command that the client is given.
    pub(super) fn observe(&mut self, call: CallId, command: &Command) {
        match command {
            Command::Crash => {
                (self.current, self.closing, self.process) = (None, None, ProcessStatus::default());
                self.queue.clear();
                self.sends.clear();
            }
            Command::Restart => self.process.starting = Some(call),
            command => self.process = self.process.after(command),
        }
    }

    /// The status once the queued calls have been made.
    fn intended(&self) -> ProcessStatus {
        self.queue.iter().fold(self.process, |status, (_, command)| status.after(command))
    }
}

impl Programs {
    fn direct(&self, client: usize) -> Option<&Direct> {
        Some(&self.clients.get(client)?.direct)
    }

    fn direct_mut(&mut self, client: usize) -> Option<&mut Direct> {
        Some(&mut self.clients.get_mut(client)?.direct)
    }

    fn owner(&self, client: usize) -> Option<&Running> {
        self.clients.get(self.owner_of(client))
    }

    // --- what the reader can do ---

    pub(crate) fn is_down(&self, client: usize) -> bool {
        self.owner(client).is_none_or(|owner| owner.is_down)
    }

    /// Whether the client is running, and is not closed or about to be.
    pub(crate) fn is_open(&self, client: usize) -> bool {
        !self.is_down(client)
            && self.owner(client).is_some_and(|owner| owner.direct.closing.is_none())
            && self.direct(client).is_some_and(|direct| !direct.intended().is_closed)
    }

    pub(crate) fn client_commands(&self, client: usize) -> Vec<ClientCommand> {
        match self.direct(client) {
            _ if self.is_open(client) => ClientCommand::ALL.to_vec(),
            Some(direct) if !self.is_down(client) && !direct.process.is_closed => {
                vec![ClientCommand::Crash, ClientCommand::Restart]
            }
            _ => vec![ClientCommand::Restart],
        }
    }

    pub(crate) fn is_in_transaction(&self, client: usize) -> bool {
        self.direct(client).is_some_and(|direct| direct.intended().is_in_transaction)
    }

    pub(crate) fn is_transactional(&self, client: usize) -> bool {
        let from_file = || Some(self.experiment.clients.get(client)?.config.contains_key("transactional.id"));
        self.direct(client).and_then(|direct| direct.is_transactional).or_else(from_file) == Some(true)
    }

    /// Whether a program may still make calls on the client.
    pub(crate) fn is_scripted(&self, client: usize) -> bool {
        self.owner(client).is_some_and(|owner| match owner.state {
            State::Ended => false,
            State::Starting { reruns } => reruns,
            _ => true,
        })
    }

    /// The reader's stream, or a `repeat forever` around one send.
    pub(crate) fn stream_of(&self, client: usize) -> Option<Stream> {
        let streaming = self.direct(client)?.stream.as_ref();
        streaming.map(|streaming| streaming.stream.clone()).or_else(|| self.scripted_stream(client))
    }

    fn scripted_stream(&self, client: usize) -> Option<Stream> {
        let head = self.clients.get(client)?.endless_loop?.head;
        let steps = self.program_of(client)?.steps.get(head..head + 3)?;
        let (StatementKind::RepeatUntil { every, .. }, StatementKind::Send(send), StatementKind::End { .. }) =
            (&steps[0].what, &steps[1].what, &steps[2].what)
        else {
            return None;
        };
        let modulus = |text: &str| text.split_once("{i % ")?.1.split_once('}')?.0.parse().ok();
        Some(Stream {
            topic: send.topic.clone(),
            per_second: US_PER_SECOND.div_ceil(every.0.max(1)) as u32,
            keys: send.key.as_ref().map_or(0, |key| modulus(&key.text.0).unwrap_or(1)),
        })
    }

    /// `None` if the client's program handles no records.
    pub(crate) fn processing_time(&self, client: usize) -> Option<Duration> {
        self.program_of(client)?.handles_records().then_some(self.direct(client)?.processing_time)
    }

    /// The topics that the reader has asked for and the cluster has not created yet.
    pub(crate) fn pending_topics(&self) -> Vec<&NewTopic> {
        let calls = self.clients.iter().flat_map(|running| &running.direct.queue);
        let topics = calls.flat_map(|(_, command)| match command {
            Command::Admin(AdminCommand::CreateTopics { topics }) => topics.as_slice(),
            _ => &[],
        });
        topics.collect()
    }

    /// Why the n-th control failed after it was accepted.
    pub(crate) fn action_error(&self, action: usize) -> Option<&str> {
        self.action_errors.get(&action).map(String::as_str)
    }

    // --- acting: each takes effect at the next `tick` ---

    pub(crate) fn fail_action(&mut self, action: usize, message: String) {
        if !self.action_errors.contains_key(&action) {
            Arc::make_mut(&mut self.action_errors).insert(action, message);
        }
    }

    /// Existing nodes, topics, clients and programs must keep their indices.
    pub(crate) fn experiment_mut(&mut self) -> &mut Experiment {
        Arc::make_mut(&mut self.experiment)
    }

    /// Starts the client that was appended to the experiment last.
    pub(crate) fn start_new_client(&mut self, action: usize, out: &mut Vec<Order>) {
        let client = self.clients.len();
        let name = self.experiment.clients.get(client).map(|client| &client.name);
        let program = self.experiment.programs.iter().position(|program| Some(&program.client) == name);
        self.clients.push(Running::new(program, None));
        self.start(client, action, out);
    }

    /// Keeps a program in its loop after the loop's last statement was added or removed.
    pub(crate) fn program_replaced(&mut self, client: usize) {
        let last = self.program_of(client).map_or(0, |program| program.steps.len().saturating_sub(1));
        if let Some(running) = self.clients.get_mut(client) {
            running.next_step = running.next_step.min(last);
        }
    }

    pub(crate) fn enqueue(&mut self, client: usize, action: usize, command: Command) {
        if let Some(direct) = self.direct_mut(client) {
            direct.queue.push_back((action, command));
        }
    }

    pub(crate) fn transact(&mut self, client: usize, action: usize, control: TransactionControl) {
        if self.direct(client).is_some_and(|direct| !direct.intended().has_initialized_transactions) {
            self.enqueue(client, action, Command::Transaction(TransactionCommand::Init));
        }
        let command = match control {
            TransactionControl::Begin => TransactionCommand::Begin,
            TransactionControl::Commit => TransactionCommand::Commit,
            TransactionControl::Abort => TransactionCommand::Abort,
        };
        self.enqueue(client, action, Command::Transaction(command));
    }

    pub(crate) fn set_stream(&mut self, now: Instant, client: usize, action: usize, stream: Stream) {
        if self.scripted_stream(client).is_some() {
            self.stop_program(client);
            self.record_end(now, client);
        }
        let prefix = Stream::value_prefix(self.streams_started);
        let streaming = (stream.per_second > 0).then_some(Streaming { stream, action, prefix, sent: 0, next_at: now });
        self.streams_started += usize::from(streaming.is_some());
        if let Some(direct) = self.direct_mut(client) {
            direct.stream = streaming;
        }
    }

    pub(crate) fn set_transactional(&mut self, client: usize, is_transactional: bool) {
        if let Some(direct) = self.direct_mut(client) {
            direct.is_transactional = Some(is_transactional);
        }
    }

    pub(crate) fn set_processing_time(&mut self, client: usize, time: Duration) {
        if let Some(direct) = self.direct_mut(client) {
            direct.processing_time = time;
        }
    }

    /// A producer named by `use` is in the same process as its consumer, so a command affects both.
    pub(crate) fn command_client(
        &mut self,
        client: usize,
        action: usize,
        command: ClientCommand,
        out: &mut Vec<Order>,
    ) {
        let client = self.owner_of(client);
        if command == ClientCommand::Close {
            if let Some(direct) = self.direct_mut(client) {
                direct.closing = Some(action);
            }
            return;
        }
        self.stop_program(client);
        self.kill(client, out);
        if let (ClientCommand::Restart, Some(running)) = (command, self.clients.get_mut(client)) {
            running.restarts += 1;
            self.start(client, action, out);
        }
    }

    fn stop_program(&mut self, client: usize) {
        let Some(running) = self.clients.get_mut(client) else { return };
        (running.state, running.line, running.next_step) = (State::Ended, None, 0);
        (running.for_each, running.endless_loop) = (None, None);
        running.iterations.clear();
    }

    fn start(&mut self, client: usize, action: usize, out: &mut Vec<Order>) {
        let reruns = self
            .experiment
            .clients
            .get(client)
            .is_some_and(|client| client.kind.is_consumer() || !self.measures.ended.contains_key(&client.name));
        self.order_all(client, Command::Restart, out);
        let Some(running) = self.clients.get_mut(client) else { return };
        (running.is_down, running.direct.started_by) = (false, Some(action));
        running.state = State::Starting { reruns: reruns && running.program.is_some() };
    }

    // --- running ---

    /// Stops the program and closes its clients, if the reader has asked for that and no call is in progress.
    pub(super) fn close_if_due(&mut self, client: usize) -> bool {
        let Some(running) = self.clients.get_mut(client) else { return false };
        let is_between_calls = matches!(
            running.state,
            State::Ready | State::Waiting { .. } | State::WaitingFor { .. } | State::WaitingUntil | State::Ended
        );
        let is_between_iterations = running.endless_loop.is_none_or(|endless| running.next_step == endless.head + 1);
        let Some(action) = running.direct.closing.take_if(|_| is_between_calls && is_between_iterations) else {
            return false;
        };
        self.stop_program(client);
        if self.producer_of(client) != client {
            self.enqueue(self.producer_of(client), action, CLOSE);
        }
        self.enqueue(client, action, CLOSE);
        true
    }

    /// An exception that leaves `repeat forever` ends the process, as it would end `main`.
    fn exit_if_failed(&mut self, client: usize, out: &mut Vec<Order>) {
        let Some(running) = self.clients.get(client) else { return };
        if running.endless_loop.is_none() || !matches!(running.state, State::Ended) {
            return;
        }
        if let (Some(action), Some(failure)) = (running.direct.started_by, self.measures.failures.last()) {
            self.fail_action(action, failure.what.clone());
        }
        self.stop_program(client);
        self.kill(client, out);
    }

    /// Makes the next call of every client that is not in one.
    pub(super) fn run_direct_calls(&mut self, now: Instant, out: &mut Vec<Order>) {
        for client in 0..self.clients.len() {
            self.close_if_due(client);
            self.exit_if_failed(client, out);
        }
        for client in 0..self.clients.len() {
            let is_streamed = self.stream_timeout(client).is_some_and(|at| at <= now) && self.queue_record(now, client);
            let Some(direct) = self.direct(client) else { continue };
            let is_free = direct.current.is_none() && direct.process.starting.is_none();
            let Some((action, command)) = direct.queue.front().filter(|_| is_free).cloned() else { continue };
            let is_single_send = !is_streamed && matches!(command, Command::Send(_));
            let call = self.order_to(client, command, out);
            if let (Some(order), Some(direct)) = (out.last_mut(), self.direct_mut(client)) {
                (order.line, direct.current) = (None, Some(call));
                direct.sends.extend(is_single_send.then_some((call, action)));
            }
        }
    }

    /// Queues the stream's next record. A record that is due while another call blocks is skipped.
    fn queue_record(&mut self, now: Instant, client: usize) -> bool {
        let Some(Direct { stream: Some(streaming), queue, .. }) = self.direct_mut(client) else { return false };
        streaming.next_at = now + streaming.stream.interval();
        let is_free = queue.is_empty();
        if is_free {
            queue.push_back((streaming.action, Command::Send(streaming.next_record())));
        }
        is_free
    }

    /// When the stream's next record is due. It pauses while the producer cannot send.
    pub(super) fn stream_timeout(&self, client: usize) -> Option<Instant> {
        let next_at = self.direct(client)?.stream.as_ref()?.next_at;
        (self.is_open(client) && (self.is_in_transaction(client) || !self.is_transactional(client))).then_some(next_at)
    }

    pub(super) fn complete_direct_call(&mut self, client: usize, call: CallId, reply: &Reply) {
        let Some(Running { direct, state, .. }) = self.clients.get_mut(client) else { return };
        if direct.process.starting.take_if(|starting| *starting == call).is_some() {
            if let State::Starting { reruns } = *state {
                *state = if reruns { State::Ready } else { State::Ended };
            }
            return;
        }
        let error = match reply {
            Reply::Rebalance { .. } => return,
            Reply::Failed(exception) | Reply::Threw(exception) => Some(exception),
            _ => None,
        };
        let mut action = if matches!(reply, Reply::Returned) { None } else { direct.sends.remove(&call) };
        if direct.current.take_if(|current| *current == call).is_some()
            && let Some((of, command)) = direct.queue.pop_front()
        {
            action = Some(of);
            match (command, error) {
                (Command::Transaction(TransactionCommand::Init), Some(_)) => {
                    direct.process.has_initialized_transactions = false;
                }
                // A transaction that could not be ended is still open.
                (Command::Transaction(command), Some(_)) => {
                    direct.process.is_in_transaction = command != TransactionCommand::Begin;
                }
                (Command::Admin(command), None) => self.declare_topics(command),
                _ => {}
            }
        }
        if let (Some(action), Some(error)) = (action, error) {
            let causes: Vec<String> = error.chain().map(ToString::to_string).collect();
            self.fail_action(action, causes.join(" Caused by: "));
        }
    }

    /// Adds the topics and partitions that the cluster has created to the experiment.
    fn declare_topics(&mut self, command: AdminCommand) {
        match command {
            AdminCommand::CreateTopics { topics } => {
                for NewTopic { name, partitions, replication_factor, assignment, configs } in topics {
                    let config = configs.into_iter().collect();
                    let topic = Topic { name, partitions, replication_factor, assignment, config };
                    let declared = &mut self.experiment_mut().topics;
                    match declared.iter_mut().find(|deleted| deleted.name == topic.name) {
                        Some(deleted) => *deleted = topic,
                        None => declared.push(topic),
                    }
                }
            }
            AdminCommand::CreatePartitions { topic, total } => {
                if let Some(topic) = self.experiment_mut().topics.iter_mut().find(|known| known.name == topic) {
                    topic.partitions = total;
                }
            }
            _ => {}
        }
    }
}
