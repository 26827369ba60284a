//! A producer or consumer that a tool drives. The client's replies are queued for the tool, and its other effects, such
//! as network writes, go to the tool's caller. This is unrelated to the top-level module `embedded`.
//!
//! It also emits *notes*, from which the page draws what the tool sends and receives.

use std::collections::VecDeque;

use crate::kafka::client::{Client, ConsumerConfig, ConsumerPlugins, ConsumerState, ProducerConfig, ProducerPlugins};
use crate::protocol::node::{
    At, CallId, Command, Duration, Effect, EffectKind, Input, Instant, Node, Note, Outbox, ProducerRecord, Reply,
    ToolNote,
};

/// How many records of one poll are noted. A view lists no more.
const NOTED_RECORDS_MAX: usize = 64;

#[derive(Debug, Clone)]
pub(crate) struct EmbeddedClient {
    pub(super) client: Client,
    /// The note about the client's creation. It is emitted with the first input.
    creation: Option<ToolNote>,
    /// How many records have been acknowledged.
    pub sent: u64,
    /// How many records have been polled, up to `received_max`.
    pub received: u64,
    /// How many records the tool uses in all. A poll may return more, which are neither counted nor noted.
    pub received_max: u64,
    /// How long the tool waits for a record before it ends, if it has such a limit and joins a classic group.
    pub classic_group_timeout: Option<Duration>,
    next_call: u64,
    commands: VecDeque<(CallId, Command)>,
    replies: VecDeque<(CallId, Reply)>,
}

impl EmbeddedClient {
    pub(crate) fn producer(name: &str, settings: ProducerConfig, seed: u64) -> EmbeddedClient {
        EmbeddedClient::new(Client::producer(name, settings, ProducerPlugins::default(), seed))
    }

    pub(crate) fn consumer(name: &str, settings: ConsumerConfig, seed: u64) -> EmbeddedClient {
        EmbeddedClient::new(Client::consumer(name, settings, ConsumerPlugins::default(), seed))
    }

    pub(crate) fn new(client: Client) -> EmbeddedClient {
        let consumer = client.any_consumer_state();
        let creation = match consumer {
            Some(ConsumerState { group, is_share, is_read_committed, .. }) => {
                Some(ToolNote::ConsumerCreated { group, is_share, is_read_committed })
            }
            None => client
                .producer_config()
                .map(|config| ToolNote::ProducerCreated { acks: config.acks }),
        };
        EmbeddedClient {
            client,
            creation,
            sent: 0,
            received: 0,
            received_max: u64::MAX,
            classic_group_timeout: None,
            next_call: 0,
            commands: VecDeque::new(),
            replies: VecDeque::new(),
        }
    }

    /// Records that the tool joins a group, and ends once it has had no record for `timeout`.
    pub(crate) fn set_group_timeout(&mut self, timeout: Option<Duration>) {
        let state = self.client.any_consumer_state();
        if state.is_some_and(|state| !state.uses_consumer_protocol) {
            self.classic_group_timeout = timeout;
        }
    }

    /// Queues a command for [`EmbeddedClient::next_reply`].
    pub(crate) fn call(&mut self, command: Command) -> CallId {
        self.next_call += 1;
        self.commands.push_back((CallId(self.next_call), command));
        CallId(self.next_call)
    }

    /// Passes an input to the client. Its replies are queued for [`EmbeddedClient::next_reply`], and its other effects
    /// stay in `out`.
    pub(crate) fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>) {
        if let Some(creation) = self.creation.take() {
            emit_note(creation, at, out);
        }
        if let Input::Command(call, Command::Send(record)) = &input {
            let ProducerRecord { topic, key, value, partition, .. } = ProducerRecord::clone(record);
            emit_note(ToolNote::Sent { call: *call, topic, key, value, partition }, at, out);
        }

        let first_new_effect = out.len();
        self.client.handle(at, input, out);
        self.take_replies(first_new_effect, at, out);
    }

    /// Moves the replies among `out[first_new_effect..]` to the tool's queue. It counts their records, and emits the
    /// notes about them.
    fn take_replies(&mut self, first_new_effect: usize, at: At, out: &mut Vec<Effect>) {
        let mut polled = 0;
        let mut notes = Vec::new();
        for effect in out.extract_if(first_new_effect.., |effect| matches!(effect.kind, EffectKind::Reply(..))) {
            let EffectKind::Reply(call, reply) = effect.kind else { continue };
            match &reply {
                Reply::Polled { records, .. } | Reply::Acquired { records, .. } if !records.is_empty() => {
                    let used_count = (self.received_max - self.received).min(records.len() as u64);
                    self.received += used_count;
                    polled += used_count as u32;

                    let used = &records[..used_count as usize];
                    let newest = &used[used.len().saturating_sub(NOTED_RECORDS_MAX)..];
                    notes.push(ToolNote::Polled(newest.to_vec()));
                }
                Reply::Failed(_) | Reply::Threw(_) if self.client.producer_config().is_some() => {
                    notes.push(ToolNote::SendFailed(call))
                }
                Reply::Acked(_) => self.sent += 1,
                _ => {}
            }
            self.replies.push_back((call, reply));
        }

        if polled > 0 {
            Outbox::new(at, out).emit(EffectKind::Note(Note::RecordsPolled { records: polled }));
        }
        for note in notes {
            emit_note(note, at, out);
        }
    }

    /// Runs queued commands until there is a reply.
    pub(crate) fn next_reply(&mut self, at: At, out: &mut Vec<Effect>) -> Option<(CallId, Reply)> {
        while self.replies.is_empty() {
            let (call, command) = self.commands.pop_front()?;
            self.handle(at, Input::Command(call, command), out);
        }
        self.replies.pop_front()
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        self.client.next_timeout()
    }
}

fn emit_note(note: ToolNote, at: At, out: &mut Vec<Effect>) {
    Outbox::new(at, out).note(Note::Tool(Box::new(note)));
}
