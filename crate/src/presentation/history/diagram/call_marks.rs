//! Adds marks (symbols on a client's lane of the sequence diagram) for what a program does with its client: its calls,
//! their results, and the records that it processes.
//!
//! In the simulator, a call such as `commitSync()` is a [`Command`] to the client, which answers with a [`Reply`].

use super::coordination::{partition_name, partition_names};
use super::marks::PendingMark;
use super::{DiagramBuilder, MarkEvent, RecordSpan};
use crate::presentation::history::event_log::ProcessedRecords;
use crate::protocol::node::{CallId, Command, OffsetAndMetadata, Reply, SeekTo, SubscribeTo, TransactionCommand};

/// Which replies to a call get a mark. That is decided at the call, because a reply does not name its command.
#[derive(Clone, Copy)]
pub(super) struct MarkedReplies {
    /// Whether an exception from the call gets a mark.
    marks_failure: bool,
    /// The mark to add when the call gets `Reply::Done`.
    completion: Option<Completion>,
}

#[derive(Clone, Copy)]
enum Completion {
    Flushed,
    Closed,
}

impl DiagramBuilder {
    /// Marks a call, and remembers which of its replies to mark. `in_group` says whether the client has a `group.id`.
    pub(super) fn mark_command(&mut self, lane: usize, call: CallId, command: &Command, in_group: bool) {
        let call_text = java_call(command);
        let marks_failure = call_text.is_some() || matches!(command, Command::Poll { .. });
        let completion = match command {
            Command::Flush => Some(Completion::Flushed),
            Command::Close { .. } => Some(Completion::Closed),
            _ => None,
        };
        self.marked_replies
            .insert((lane, call), MarkedReplies { marks_failure, completion });

        if let Some(call_text) = call_text {
            // A consumer without a group usually seeks only because the script command `drain` begins with a seek.
            let is_routine = matches!(command, Command::Seek { .. }) && !in_group;
            self.add_mark(lane, PendingMark::hidden_if(is_routine, MarkEvent::Called { call: call_text }));
        }

        match command {
            Command::Send(_) => {
                let record_id = self.call_tracker.record_id(lane, call);
                self.add_mark(lane, PendingMark::hidden(MarkEvent::SendCalled { record_id }));
            }
            Command::Configure { set, .. } => {
                self.add_mark(lane, PendingMark::shown(MarkEvent::Configured { setting: set.clone() }))
            }
            Command::Unread { returned, .. } => self.shorten_last_poll(lane, *returned),
            _ => {}
        }
    }

    /// Corrects the mark of a lane's last poll, after a deserializer has failed. Only the first `returned` of its
    /// records have reached the program.
    fn shorten_last_poll(&mut self, lane: usize, returned: usize) {
        for mark in self.diagram.marks.iter_mut().rev().filter(|mark| mark.lane == lane) {
            if let MarkEvent::Polled { records, .. } = &mut mark.what {
                *records = returned;
                mark.background |= returned == 0;
                return;
            }
        }
    }

    pub(super) fn mark_reply(&mut self, lane: usize, call: CallId, reply: &Reply) {
        let record_id = self.call_tracker.record_id(lane, call);
        let marked_replies = self.marked_replies.get(&(lane, call)).copied();
        match reply {
            Reply::Acked(metadata) => {
                let offset = (metadata.offset >= 0).then_some(metadata.offset);
                self.add_mark(lane, PendingMark::shown(MarkEvent::Ok { record_id, offset }));
            }
            Reply::Failed(exception) | Reply::Threw(exception) => {
                let class = exception.class;
                if marked_replies.is_some_and(|marked| marked.marks_failure) {
                    let what = MarkEvent::CallFailed { exception: class, message: exception.message.clone() };
                    self.add_mark(lane, PendingMark::shown(what));
                }
                if let Some(record_id) = record_id {
                    let what = MarkEvent::Failed { record_id, exception: class, message: exception.message.clone() };
                    self.add_mark(lane, PendingMark::shown(what));
                }
            }
            Reply::Polled { .. } | Reply::Acquired { .. } => {
                let records = reply.delivered_records();
                let offset = records.first().map(|record| record.offset);
                let what = MarkEvent::Polled { records: records.len(), offset };
                self.add_mark(lane, PendingMark::hidden_if(records.is_empty(), what));
            }
            Reply::Rebalance { event, partitions } if marked_replies.is_some() => {
                let what = MarkEvent::ListenerCalled { event: *event, partitions: partition_names(partitions) };
                self.add_mark(lane, PendingMark::shown(what));
            }
            Reply::Done => self.mark_completion(lane, call),
            _ => {}
        }
    }

    /// Marks the end of a `flush` or a `close`, at most once for each call.
    fn mark_completion(&mut self, lane: usize, call: CallId) {
        let Some(marked_replies) = self.marked_replies.get_mut(&(lane, call)) else { return };
        let what = match marked_replies.completion.take() {
            Some(Completion::Flushed) => MarkEvent::Flushed,
            Some(Completion::Closed) => MarkEvent::Closed,
            None => return,
        };
        self.add_mark(lane, PendingMark::shown(what));
    }

    /// Adds a mark for each range of consecutive offsets that a program processes in the latest event.
    pub(super) fn mark_processed(&mut self, processed: &[ProcessedRecords]) {
        for ProcessedRecords { client, records, .. } in processed {
            let mut lanes = self.diagram.lanes.iter();
            let Some(lane) = lanes.position(|lane| lane.client == Some(*client)) else { continue };
            for consecutive in records.chunk_by(|a, b| a.partition == b.partition && a.offset + 1 == b.offset) {
                let first = consecutive[0].offset;
                let last = consecutive[consecutive.len() - 1].offset;
                let range = RecordSpan { partition: partition_name(&consecutive[0].partition), first, last };
                self.add_mark(lane, PendingMark::shown(MarkEvent::Processed { range }));
            }
        }
    }
}

/// The text of a command as a Java call, such as `commitSync()`. The other commands have marks of their own, such as a
/// send or a poll, or get no mark.
fn java_call(command: &Command) -> Option<String> {
    Some(match command {
        Command::Subscribe { to: SubscribeTo::Topics(topics), .. } => format!("subscribe({})", topics.join(", ")),
        Command::Subscribe { to: SubscribeTo::Pattern(pattern) | SubscribeTo::ClientPattern(pattern), .. } => {
            // steplog subscribes to `.*` when example code has no `subscribe` call, so that pattern is not shown.
            if pattern == ".*" { "subscribe()".into() } else { format!("subscribe({pattern})") }
        }
        Command::Unsubscribe => "unsubscribe()".into(),
        Command::CommitSync { .. } => "commitSync()".into(),
        Command::CommitAsync { .. } => "commitAsync()".into(),
        Command::Acknowledge { partition, offset, kind } => {
            let acknowledge_type = format!("{kind:?}").to_ascii_uppercase();
            format!("acknowledge({} @{offset}, {acknowledge_type})", partition_name(partition))
        }
        Command::OffsetsForTimes { .. } => "offsetsForTimes()".into(),
        Command::Seek {
            partition,
            to: SeekTo::Offset(offset) | SeekTo::Committed(OffsetAndMetadata { offset, .. }),
        } => {
            format!("seek({}, {offset})", partition_name(partition))
        }
        Command::Seek { to: SeekTo::Beginning, .. } => "seekToBeginning()".into(),
        Command::Seek { to: SeekTo::End, .. } => "seekToEnd()".into(),
        Command::Transaction(TransactionCommand::Init) => "initTransactions()".into(),
        Command::Transaction(TransactionCommand::Begin) => "beginTransaction()".into(),
        Command::Transaction(TransactionCommand::SendOffsets { .. }) => "sendOffsetsToTransaction()".into(),
        Command::Transaction(TransactionCommand::Commit) => "commitTransaction()".into(),
        Command::Transaction(TransactionCommand::Abort) => "abortTransaction()".into(),
        _ => return None,
    })
}
