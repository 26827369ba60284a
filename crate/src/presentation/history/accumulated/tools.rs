//! The producers and consumers of console tools.
//!
//! A *terminal* is a console's process, in which one tool runs after another. The history keeps each terminal's last
//! producer, and its last few consumers. A tool reports what it does in [`ToolNote`]s.

use super::sends::SendOptions;
use super::{ClientHistory, ClientRef, History, SendState};
use crate::protocol::node::{Input, Instant, Note, ProducerRecord, ToolNote};
use crate::protocol::wire::ErrorCode;
use crate::simulator::script::ClientKind;
use crate::simulator::sim::{Event, EventKind, ProcessId};

/// How many of a terminal's earlier consumers are kept. A shell loop over many groups would otherwise fill the page.
const EARLIER_CONSUMERS_MAX: usize = 3;

#[derive(Debug, Clone)]
pub(crate) struct ToolClient {
    /// The tools' clients are numbered from 1, in the order in which they have started.
    pub number: u64,
    pub terminal: ProcessId,
    pub kind: ClientKind,
    pub started: Instant,
    /// Whether this client belongs to the tool that its terminal started last.
    pub is_latest: bool,
    /// Whether this is a consumer, and a later consumer has started in its terminal. A later producer or admin tool
    /// clears `is_latest`, but does not replace a consumer.
    pub is_replaced: bool,
    pub acks: Option<i16>,
    pub group: Option<String>,
    pub is_read_committed: bool,
}

impl ToolClient {
    pub(crate) fn client_ref(&self) -> ClientRef {
        if self.is_replaced {
            return ClientRef::EarlierConsumer(self.number);
        }
        if self.kind.is_consumer() {
            ClientRef::ToolConsumer(self.terminal)
        } else {
            ClientRef::ToolProducer(self.terminal)
        }
    }
}

impl History {
    /// Adds an event that the tool in `terminal` has handled.
    pub(super) fn tool_event(&mut self, terminal: ProcessId, event: &Event) {
        if matches!(event.what, EventKind::Handled { input: Input::Started, .. }) {
            for tool in self.tools.iter_mut().filter(|tool| tool.terminal == terminal) {
                tool.is_latest = false;
            }
        }

        // `RecordsPolled` has the size of a poll. The `ToolNote::Polled` that follows it has only the newest records.
        let mut polled = 0;
        for note in event.notes() {
            match note {
                Note::RecordsPolled { records } => polled = *records as usize,
                Note::Tool(note) => self.tool_note(terminal, note, event.at, polled),
                Note::BatchRetried { error_code, .. } => {
                    self.set_tool_error(terminal, Some(ErrorCode(*error_code).name()))
                }
                Note::BatchCompleted { .. } => self.set_tool_error(terminal, None),
                _ => {}
            }
        }
    }

    fn set_tool_error(&mut self, terminal: ProcessId, error: Option<&'static str>) {
        if let Some(producer) = self.undeclared_clients.get_mut(&ClientRef::ToolProducer(terminal)) {
            producer.error = error;
        }
    }

    /// Adds a producer in place of its terminal's previous one, whose sends stay as those of
    /// [`ClientRef::EarlierTool`].
    fn add_producer(&mut self, tool: ToolClient) {
        let client_ref = tool.client_ref();
        self.tools.retain(|earlier| earlier.client_ref() != client_ref);
        self.tools.push(tool);
        self.sends.replace_sender(client_ref, ClientRef::EarlierTool);
        self.undeclared_clients.insert(client_ref, ClientHistory::default());
    }

    /// Adds a consumer. Its terminal's previous one keeps its records, as a [`ClientRef::EarlierConsumer`].
    fn add_consumer(&mut self, tool: ToolClient) {
        let client_ref = tool.client_ref();
        let previous_history = self.undeclared_clients.insert(client_ref, ClientHistory::default());
        let previous = self
            .tools
            .iter_mut()
            .find(|earlier| earlier.client_ref() == client_ref);
        if let Some((previous, history)) = previous.zip(previous_history) {
            previous.is_replaced = true;
            self.undeclared_clients.insert(previous.client_ref(), history);
        }

        let is_earlier = |other: &ToolClient| other.is_replaced && other.terminal == tool.terminal;
        if self.tools.iter().filter(|other| is_earlier(other)).count() > EARLIER_CONSUMERS_MAX
            && let Some(oldest) = self.tools.iter().position(is_earlier)
        {
            self.undeclared_clients
                .remove(&self.tools.remove(oldest).client_ref());
        }
        self.tools.push(tool);
    }

    /// Applies a note of the tool in a terminal. `polled` is the number of records of its last poll.
    fn tool_note(&mut self, terminal: ProcessId, note: &ToolNote, at: Instant, polled: usize) {
        let number = self.tools.last().map_or(1, |newest| newest.number + 1);
        let new_tool = |kind| ToolClient {
            number,
            terminal,
            kind,
            started: at,
            is_latest: true,
            is_replaced: false,
            acks: None,
            group: None,
            is_read_committed: false,
        };
        let sends_by_call = &mut self.terminals.entry(terminal).or_default().sends;
        match note.clone() {
            ToolNote::ProducerCreated { acks } => {
                self.add_producer(ToolClient { acks: Some(acks), ..new_tool(ClientKind::Producer) });
            }
            ToolNote::ConsumerCreated { group, is_share, is_read_committed } => {
                let kind = if is_share { ClientKind::ShareConsumer } else { ClientKind::Consumer };
                self.add_consumer(ToolClient { group, is_read_committed, ..new_tool(kind) });
            }
            ToolNote::Sent { call, topic, key, value, partition } => {
                let record = ProducerRecord { topic, key, value, partition, ..ProducerRecord::default() };
                let id = self
                    .sends
                    .add(Some(ClientRef::ToolProducer(terminal)), &record, SendOptions::default());
                sends_by_call.insert(call, id);
            }
            ToolNote::SendFailed(call) => {
                if let Some(id) = sends_by_call.get(&call) {
                    self.sends.set_pending_state(&[*id], SendState::Failed);
                }
            }
            ToolNote::Polled(newest) => {
                let client_ref = ClientRef::ToolConsumer(terminal);
                let Some((consumer, first)) = self.undeclared_clients.get_mut(&client_ref).zip(newest.first()) else {
                    return;
                };
                consumer.receive_newest(&first.partition.topic, polled, &newest);
            }
        }
    }
}
