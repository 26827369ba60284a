//! The producers and consumers of console tools, such as `kafka-console-consumer`.
//!
//! Tools run one after another in a terminal, which is one simulated process, and report what they do in [`ToolNote`]s.
//! The history keeps each terminal's last producer, and its last few consumers.

use super::{ClientHistory, ClientRef, History, SendState};
use crate::protocol::node::{Input, Instant, Note, ProducerRecord, ToolNote};
use crate::protocol::wire::ErrorCode;
use crate::simulator::script::ClientKind;
use crate::simulator::sim::{Event, EventKind, ProcessId};

/// How many of a terminal's earlier consumers are kept. A shell loop over many groups would otherwise fill the page.
const EARLIER_CONSUMERS_MAX: usize = 3;

/// The producer or consumer that one run of a tool has created.
#[derive(Debug, Clone)]
pub(crate) struct ToolClient {
    /// The tools' clients are numbered from 1, in the order in which they have started.
    pub number: u64,
    pub terminal: ProcessId,
    pub kind: ClientKind,
    pub started: Instant,
    /// Whether no other tool has started in the terminal since.
    pub is_latest: bool,
    /// Whether this is a consumer, and another consumer has started in the terminal since. For example, a consumer that
    /// was followed only by `kafka-topics` is neither the latest nor replaced.
    pub is_replaced: bool,
    pub acks: Option<i16>,
    pub group: Option<String>,
    pub is_read_committed: bool,
}

impl ToolClient {
    /// The client's key in [`History::undeclared_clients`]. A consumer's key changes when the consumer is replaced.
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
    /// Applies an event that the tool in `terminal` has handled.
    pub(super) fn apply_tool_event(&mut self, terminal: ProcessId, event: &Event) {
        if matches!(event.what, EventKind::Handled { input: Input::Started, .. }) {
            for tool in self.tools.iter_mut().filter(|tool| tool.terminal == terminal) {
                tool.is_latest = false;
            }
        }

        // `RecordsPolled` has the size of a poll. The `ToolNote::Polled` that follows it has only the newest records.
        let mut poll_size = 0;
        for note in event.notes() {
            match note {
                Note::RecordsPolled { records } => {
                    self.consumed += u64::from(*records);
                    poll_size = *records as usize;
                }
                Note::Tool(note) => self.apply_tool_note(terminal, note, event.at, poll_size),
                Note::BatchRetried { error_code, .. } => {
                    self.set_producer_error(terminal, Some(ErrorCode(*error_code).name()))
                }
                Note::BatchCompleted { .. } => self.set_producer_error(terminal, None),
                _ => {}
            }
        }
    }

    fn set_producer_error(&mut self, terminal: ProcessId, error: Option<&'static str>) {
        if let Some(producer) = self.undeclared_clients.get_mut(&ClientRef::ToolProducer(terminal)) {
            producer.error = error;
        }
    }

    /// Adds a producer in place of its terminal's previous one, whose sends pass to [`ClientRef::EarlierProducer`].
    fn add_producer(&mut self, tool: ToolClient) {
        let client_ref = tool.client_ref();
        self.tools.retain(|earlier| earlier.client_ref() != client_ref);
        self.tools.push(tool);
        self.sends.replace_sender(client_ref, ClientRef::EarlierProducer);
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
        if let Some(previous) = previous
            && let Some(history) = previous_history
        {
            previous.is_replaced = true;
            self.undeclared_clients
                .insert(ClientRef::EarlierConsumer(previous.number), history);
        }

        self.limit_earlier_consumers(tool.terminal);
        self.tools.push(tool);
    }

    /// Forgets a terminal's oldest replaced consumer, if it has more than [`EARLIER_CONSUMERS_MAX`].
    fn limit_earlier_consumers(&mut self, terminal: ProcessId) {
        let is_earlier = |tool: &ToolClient| tool.is_replaced && tool.terminal == terminal;
        if self.tools.iter().filter(|tool| is_earlier(tool)).count() > EARLIER_CONSUMERS_MAX
            && let Some(index) = self.tools.iter().position(is_earlier)
        {
            let oldest = self.tools.remove(index);
            self.undeclared_clients.remove(&oldest.client_ref());
        }
    }

    /// Applies a note of the tool in a terminal. `poll_size` is the number of records of its last poll.
    fn apply_tool_note(&mut self, terminal: ProcessId, note: &ToolNote, at: Instant, poll_size: usize) {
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
                let send_id = self.sends.add(Some(ClientRef::ToolProducer(terminal)), &record);
                let undeclared = self.undeclared_sends.entry(terminal).or_default();
                undeclared.send_id_by_call.insert(call, send_id);
            }
            ToolNote::SendFailed(call) => {
                let undeclared = self.undeclared_sends.entry(terminal).or_default();
                if let Some(send_id) = undeclared.send_id_by_call.get(&call) {
                    self.sends.set_state_if_pending(&[*send_id], SendState::Failed);
                }
            }
            ToolNote::Polled(newest) => {
                if let Some(consumer) = self.undeclared_clients.get_mut(&ClientRef::ToolConsumer(terminal))
                    && let Some(first) = newest.first()
                {
                    consumer.receive_newest(&first.partition.topic, poll_size, &newest);
                }
            }
        }
    }
}
