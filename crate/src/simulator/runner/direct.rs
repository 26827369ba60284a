//! Calls that the reader (the person who uses the page) makes on a client directly, and not through its program: sends,
//! streams, transactions and admin requests, and crashing, closing and restarting it.
//!
//! Each client makes these calls one at a time, like one application thread. A call waits in the client's queue, is
//! made when it reaches the front, and leaves the queue when it returns. A `send` returns early, and gets its result in
//! a second reply.
//!
//! An `action` is the number of the control that asked for a call; a failure is recorded under that number. A *stream*
//! is a series of sends at a fixed rate.

use std::collections::VecDeque;
use std::sync::Arc;

use super::stream::Streaming;
use crate::basics::message::Message;
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{
    AdminCommand, CallId, Command, Duration, Exception, Instant, NewTopic, Reply, TransactionCommand,
};
use crate::simulator::experiment::{Stream, TransactionControl};

/// The state that is common to the reader's actions on all clients.
#[derive(Debug, Clone, Default)]
pub(super) struct Actions {
    /// The error of each action that has failed, by the action's number.
    errors: Arc<BTreeMap<usize, Message>>,
    streams_started: usize,
}

impl Actions {
    pub(crate) fn error(&self, action: usize) -> Option<&Message> {
        self.errors.get(&action)
    }

    /// Records that an action has failed. An action keeps its first error.
    pub(crate) fn fail(&mut self, action: usize, error: Message) {
        if !self.errors.contains_key(&action) {
            Arc::make_mut(&mut self.errors).insert(action, error);
        }
    }

    pub(crate) fn start_stream(&mut self, now: Instant, stream: Stream) -> Streaming {
        let stream_index = self.streams_started;
        self.streams_started += 1;
        Streaming::start(now, stream, stream_index)
    }
}

/// The reader's control of one client.
#[derive(Debug, Clone, Default)]
pub(super) struct DirectControl {
    /// The calls that have not returned yet.
    queue: VecDeque<QueuedCall>,
    /// The call at the front of the queue, once it has been made.
    current_call: Option<CallId>,
    /// The action of each single send whose callback has not fired.
    sends: BTreeMap<CallId, usize>,
    /// The stream of records that the reader has started.
    stream: Option<ReaderStream>,
    /// The processing time for each record that the program handles, in place of the program's own.
    processing_time: Option<Duration>,
    /// The action that closes the client once its program is between two calls.
    close_request: Option<usize>,
    /// The action that started the client last.
    started_by: Option<usize>,
    /// Whether the client had a `transactional.id` when it last started.
    is_transactional: bool,
    status: ClientStatus,
}

#[derive(Debug, Clone)]
struct ReaderStream {
    /// The action that has started the stream.
    action: usize,
    streaming: Streaming,
}

/// A call that the reader has requested.
#[derive(Debug, Clone)]
struct QueuedCall {
    action: usize,
    command: Command,
}

/// A reply that has an effect beyond the client's queue.
pub(super) enum Completion<'a> {
    Booted,
    /// The cluster has executed this command.
    Admin(AdminCommand),
    Failed {
        action: usize,
        exception: &'a Exception,
    },
}

/// The client's state after the calls so far, including the program's.
#[derive(Debug, Clone, Copy, Default)]
struct ClientStatus {
    /// The `Restart` call, until the client has booted.
    starting: Option<CallId>,
    is_closed: bool,
    /// The `Close` call, until it has returned.
    closing: Option<CallId>,
    has_initialized_transactions: bool,
    is_in_transaction: bool,
}

impl ClientStatus {
    /// The status once this command has been given, assuming that it succeeds.
    fn after(mut self, command: &Command) -> ClientStatus {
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

impl DirectControl {
    /// Updates the client's status. It must see every command that the client is given, including the program's.
    pub(crate) fn observe(&mut self, call: CallId, command: &Command) {
        match command {
            Command::Crash => {
                self.current_call = None;
                self.close_request = None;
                self.status = ClientStatus::default();
                self.queue.clear();
                self.sends.clear();
            }
            Command::Restart => self.status.starting = Some(call),
            Command::Close { .. } => {
                self.status = self.status.after(command);
                self.status.closing = Some(call);
            }
            command => self.status = self.status.after(command),
        }
    }

    /// The status once the queued calls have been made.
    fn status_after_queue(&self) -> ClientStatus {
        self.queue
            .iter()
            .fold(self.status, |status, queued| status.after(&queued.command))
    }

    // --- starting and closing ---

    pub(crate) fn started_by(&self) -> Option<usize> {
        self.started_by
    }

    pub(crate) fn set_started_by(&mut self, action: usize) {
        self.started_by = Some(action);
    }

    pub(crate) fn request_close(&mut self, action: usize) {
        self.close_request = Some(action);
    }

    pub(crate) fn is_close_requested(&self) -> bool {
        self.close_request.is_some()
    }

    pub(crate) fn take_close_request(&mut self) -> Option<usize> {
        self.close_request.take()
    }

    pub(crate) fn will_be_closed(&self) -> bool {
        self.status_after_queue().is_closed
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.status.is_closed
    }

    pub(crate) fn has_finished_closing(&self) -> bool {
        self.status.is_closed && self.status.closing.is_none()
    }

    // --- transactions ---

    pub(crate) fn is_transactional(&self) -> bool {
        self.is_transactional
    }

    pub(crate) fn set_transactional(&mut self, is_transactional: bool) {
        self.is_transactional = is_transactional;
    }

    pub(crate) fn is_in_transaction(&self) -> bool {
        self.status_after_queue().is_in_transaction
    }

    pub(crate) fn transact(&mut self, action: usize, control: TransactionControl) {
        if !self.status_after_queue().has_initialized_transactions {
            self.enqueue(action, Command::Transaction(TransactionCommand::Init));
        }

        let command = match control {
            TransactionControl::Begin => TransactionCommand::Begin,
            TransactionControl::Commit => TransactionCommand::Commit,
            TransactionControl::Abort => TransactionCommand::Abort,
        };

        self.enqueue(action, Command::Transaction(command));
    }

    // --- rates ---

    pub(crate) fn processing_time(&self) -> Option<Duration> {
        self.processing_time
    }

    pub(crate) fn set_processing_time(&mut self, time: Duration) {
        self.processing_time = Some(time);
    }

    pub(crate) fn stream(&self) -> Option<&Stream> {
        self.stream.as_ref().map(|stream| stream.streaming.stream())
    }

    pub(crate) fn set_stream(&mut self, action: usize, streaming: Option<Streaming>) {
        self.stream = streaming.map(|streaming| ReaderStream { action, streaming });
    }

    /// When the stream's next record is due. The stream of a transactional producer pauses while no transaction is
    /// open.
    pub(crate) fn stream_timeout(&self) -> Option<Instant> {
        let ReaderStream { streaming, .. } = self.stream.as_ref()?;
        if self.is_transactional && !self.is_in_transaction() {
            return None;
        }
        Some(streaming.next_at())
    }

    /// Queues the stream's next record, and returns whether it did. A record that is due while another call blocks is
    /// skipped.
    pub(crate) fn queue_record(&mut self, now: Instant) -> bool {
        let Some(ReaderStream { action, streaming }) = &mut self.stream else { return false };
        streaming.start_interval(now);
        if !self.queue.is_empty() {
            return false;
        }

        let command = Command::Send(streaming.next_record());
        self.queue.push_back(QueuedCall { action: *action, command });
        true
    }

    // --- calls ---

    pub(crate) fn enqueue(&mut self, action: usize, command: Command) {
        self.queue.push_back(QueuedCall { action, command });
    }

    pub(crate) fn pending_topics(&self) -> impl Iterator<Item = &NewTopic> {
        self.queue.iter().flat_map(|queued| match &queued.command {
            Command::Admin(AdminCommand::CreateTopics { topics, .. }) => topics.as_slice(),
            _ => &[],
        })
    }

    /// The last control whose admin request has no response yet.
    pub(crate) fn pending_admin_action(&self) -> Option<usize> {
        self.queue
            .iter()
            .rfind(|queued| matches!(queued.command, Command::Admin(_)))
            .map(|queued| queued.action)
    }

    /// The queued command to give to the client next. `None` while the client boots or is in a call.
    pub(crate) fn next_command(&self) -> Option<Command> {
        let queued = self.queue.front()?;
        let is_busy = self.current_call.is_some() || self.status.starting.is_some();
        if is_busy { None } else { Some(queued.command.clone()) }
    }

    /// Records that the client was given [`DirectControl::next_command`] as `call`. `is_streamed` says that the command
    /// sends a record of the stream, whose callback is not tracked.
    pub(crate) fn on_called(&mut self, call: CallId, is_streamed: bool) {
        self.current_call = Some(call);
        if !is_streamed && let Some(QueuedCall { action, command: Command::Send(_) }) = self.queue.front() {
            self.sends.insert(call, *action);
        }
    }

    /// Handles a reply of the client, and returns what the caller must do about it.
    pub(crate) fn reply<'a>(&mut self, call: CallId, reply: &'a Reply) -> Option<Completion<'a>> {
        if self.status.starting == Some(call) {
            self.status.starting = None;
            return Some(Completion::Booted);
        }

        let error = match reply {
            // A rebalance event is no call's result.
            Reply::Rebalance { .. } => return None,
            Reply::Failed(exception) | Reply::Threw(exception) => Some(exception),
            _ => None,
        };

        if self.status.closing == Some(call) {
            self.status.closing = None;
        }

        // A send gets `Returned` first and its result later, so it keeps its action until then.
        let mut send_action = None;
        if !matches!(reply, Reply::Returned) {
            send_action = self.sends.remove(&call);
        }

        let Some(QueuedCall { action, command }) = self.end_call(call) else {
            // The reply is the late result of a send, or it is for the program. Only the reader's sends are reported.
            return Some(Completion::Failed { action: send_action?, exception: error? });
        };

        if let Some(exception) = error {
            self.undo_transaction_status(command);
            return Some(Completion::Failed { action, exception });
        }
        match command {
            Command::Admin(admin) => Some(Completion::Admin(admin)),
            _ => None,
        }
    }

    /// If `call` is the current call, removes it from the queue and returns it.
    fn end_call(&mut self, call: CallId) -> Option<QueuedCall> {
        if self.current_call != Some(call) {
            return None;
        }

        self.current_call = None;
        self.queue.pop_front()
    }

    /// Corrects the status after a command has failed. [`DirectControl::observe`] has assumed that it would succeed.
    fn undo_transaction_status(&mut self, failed: Command) {
        match failed {
            Command::Transaction(TransactionCommand::Init) => self.status.has_initialized_transactions = false,
            Command::Transaction(TransactionCommand::Begin) => self.status.is_in_transaction = false,
            // After a failed commit or abort, the transaction is still open.
            Command::Transaction(_) => self.status.is_in_transaction = true,
            _ => {}
        }
    }
}
