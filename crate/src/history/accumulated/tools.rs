//! The producers and consumers of console tools.
//!
//! A *terminal* is a console's process, in which one tool runs after another. The history keeps only the last producer
//! and the last consumer of each terminal. A tool reports what it does in [`ToolNote`]s.

use super::sends::SendOptions;
use super::{ClientHistory, History, SendState, Sender};
use crate::experiment::ClientKind;
use crate::node::{Input, Instant, Note, ProducerRecord, ToolNote};
use crate::sim::{Event, EventKind, ProcessId};
use crate::wire::ErrorCode;

#[derive(Debug, Clone)]
pub(crate) struct ToolClient {
    pub terminal: ProcessId,
    pub kind: ClientKind,
    pub started: Instant,
    /// Whether this client belongs to the tool that its terminal started last.
    pub is_latest: bool,
    pub acks: Option<i16>,
    pub group: Option<String>,
    pub is_read_committed: bool,
}

impl ToolClient {
    pub fn sender(&self) -> Sender {
        if self.kind.is_consumer() { Sender::ToolConsumer(self.terminal) } else { Sender::ToolProducer(self.terminal) }
    }
}

impl History {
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
        if let Some(producer) = self.undeclared.get_mut(&Sender::ToolProducer(terminal)) {
            producer.error = error;
        }
    }

    /// Adds a tool's client in place of its terminal's previous producer or consumer. The sends of a previous producer
    /// stay, as those of [`Sender::EarlierTool`].
    fn add_tool(&mut self, tool: ToolClient) {
        let sender = tool.sender();
        self.tools.retain(|earlier| earlier.sender() != sender);
        self.tools.push(tool);
        self.sends.replace_sender(sender, Sender::EarlierTool);
        self.undeclared.insert(sender, ClientHistory::default());
    }

    /// Applies a note of the tool in a terminal. `polled` is the number of records of its last poll.
    fn tool_note(&mut self, terminal: ProcessId, note: &ToolNote, at: Instant, polled: usize) {
        let new_tool = |kind| ToolClient {
            terminal,
            kind,
            started: at,
            is_latest: true,
            acks: None,
            group: None,
            is_read_committed: false,
        };
        let sends_by_call = &mut self.terminals.entry(terminal).or_default().sends;
        match note.clone() {
            ToolNote::ProducerCreated { acks } => {
                self.add_tool(ToolClient { acks: Some(acks), ..new_tool(ClientKind::Producer) });
            }
            ToolNote::ConsumerCreated { group, is_share, is_read_committed } => {
                let kind = if is_share { ClientKind::ShareConsumer } else { ClientKind::Consumer };
                self.add_tool(ToolClient { group, is_read_committed, ..new_tool(kind) });
            }
            ToolNote::Sent { call, topic, key, value, partition } => {
                let record = ProducerRecord { topic, key, value, partition, ..ProducerRecord::default() };
                let id = self
                    .sends
                    .add(Some(Sender::ToolProducer(terminal)), &record, SendOptions::default());
                sends_by_call.insert(call, id);
            }
            ToolNote::SendFailed(call) => {
                if let Some(id) = sends_by_call.get(&call) {
                    self.sends.set_pending_state(&[*id], SendState::Failed);
                }
            }
            ToolNote::Polled(newest) => {
                let sender = Sender::ToolConsumer(terminal);
                let tool = self.tools.iter().find(|tool| tool.sender() == sender);
                if let Some(group) = tool.and_then(|tool| tool.group.clone()) {
                    self.groups_read_by_tools.insert(group);
                }

                let Some((consumer, first)) = self.undeclared.get_mut(&sender).zip(newest.first()) else { return };
                consumer.receive_newest(&first.partition.topic, polled, &newest);
            }
        }
    }
}
