//! Marks for groups and transactions: what coordinators decide, and what programs call and process.
//!
//! Each carries a text that is the same in every language: a name, a Kafka state or a Java call.

use super::{Mark, MarkKind, Story};
use crate::experiment::{Lab, ProcessedRecord};
use crate::node::{
    CallId, Command, EffectKind, Note, RemovalReason, Reply, SeekTo, SubscribeTo, TopicPartition, TransactionCommand,
};
use crate::ordered::BTreeMap;

/// A mark before it has an event and a lane.
pub(super) struct Label {
    kind: MarkKind,
    number: i64,
    text: String,
    background: bool,
}

impl Label {
    fn new(kind: MarkKind, number: impl Into<i64>, text: impl Into<String>) -> Label {
        Label { kind, number: number.into(), text: text.into(), background: false }
    }

    /// Stores the text and calls `mark` with the kind, `a`, `b` and whether it is background.
    pub(super) fn emit(self, strings: &mut Vec<String>, mark: impl FnOnce(MarkKind, i64, i64, bool)) {
        mark(self.kind, self.number, strings.len() as i64, self.background);
        strings.push(self.text);
    }
}

/// Makes labels from the commands and effects of a run, given in order.
#[derive(Default)]
pub(super) struct Labeler<'a> {
    /// By member id.
    client_ids: BTreeMap<&'a str, &'a str>,
    /// By group and partition.
    committed: BTreeMap<(&'a str, &'a TopicPartition), i64>,
    /// By lane and call.
    commands: BTreeMap<(usize, CallId), &'a Command>,
}

impl<'a> Labeler<'a> {
    pub(super) fn command(&mut self, lane: usize, call: CallId, command: &'a Command, in_group: bool) -> Option<Label> {
        self.commands.insert((lane, call), command);
        // Without a group, a seek is usually how `drain` starts reading.
        let background = matches!(command, Command::Seek { .. }) && !in_group;
        Some(Label { background, ..Label::new(MarkKind::Called, -1, java_call(command)?) })
    }

    pub(super) fn effect(&mut self, lane: usize, effect: &'a EffectKind) -> Option<Label> {
        match effect {
            EffectKind::Note(note) => self.note(note),
            EffectKind::Reply(call, reply) => reply_label(self.commands.get(&(lane, *call))?, reply),
            _ => None,
        }
    }

    fn note(&mut self, note: &'a Note) -> Option<Label> {
        let client_id = |member_id: &'a str| self.client_ids.get(member_id).copied().unwrap_or(member_id);
        Some(match note {
            Note::GroupStateChanged { group, state, generation } => {
                Label::new(MarkKind::GroupState, *generation, format!("{group}: {state}"))
            }
            Note::MemberJoined { member_id, client_id, .. } => {
                self.client_ids.insert(member_id, client_id);
                Label::new(MarkKind::MemberJoined, -1, client_id)
            }
            Note::MemberRemoved { member_id, reason, .. } => Label::new(removal(*reason), -1, client_id(member_id)),
            Note::MemberAssigned { member_id, generation, partitions, .. } => {
                let text = format!("{} ← [{}]", client_id(member_id), names(partitions));
                Label::new(MarkKind::MemberAssigned, *generation, text)
            }
            Note::OffsetCommitted { partition, offset, producer_id: Some(_), .. } => {
                Label::new(MarkKind::OffsetPending, *offset, name(partition))
            }
            Note::OffsetCommitted { group, partition, offset, .. } => {
                // Auto-commit repeats an unchanged offset.
                let background = self.committed.insert((group, partition), *offset) == Some(*offset);
                Label { background, ..Label::new(MarkKind::OffsetCommitted, *offset, name(partition)) }
            }
            Note::OffsetDeleted { group, partition } => {
                self.committed.remove(&(group.as_str(), partition));
                Label::new(MarkKind::OffsetDeleted, -1, name(partition))
            }
            Note::TransactionStateChanged { transactional_id, state, producer_epoch, .. } => {
                Label::new(MarkKind::TransactionState, *producer_epoch, format!("{transactional_id}: {state}"))
            }
            Note::TransactionTimedOut { transactional_id, timeout_ms } => {
                Label::new(MarkKind::TransactionTimedOut, *timeout_ms, transactional_id)
            }
            Note::InternalTopicNotCreated { error, .. } | Note::CoordinatorLoadFailed { error, .. } => {
                Label::new(MarkKind::CoordinatorFailed, -1, error)
            }
            _ => return None,
        })
    }
}

fn removal(reason: RemovalReason) -> MarkKind {
    match reason {
        RemovalReason::Left => MarkKind::MemberLeft,
        RemovalReason::SessionTimeout => MarkKind::SessionTimedOut,
        RemovalReason::RebalanceTimeout => MarkKind::RebalanceTimedOut,
        RemovalReason::Replaced => MarkKind::MemberReplaced,
        RemovalReason::GroupFull => MarkKind::GroupFull,
    }
}

/// `None` for commands that have their own marks or only read state.
fn java_call(command: &Command) -> Option<String> {
    Some(match command {
        Command::Subscribe { to: SubscribeTo::Topics(topics), .. } => format!("subscribe({})", topics.join(", ")),
        Command::Subscribe { to: SubscribeTo::Pattern(pattern), .. } => format!("subscribe({pattern})"),
        Command::Unsubscribe => "unsubscribe()".into(),
        Command::CommitSync { .. } => "commitSync()".into(),
        Command::CommitAsync { .. } => "commitAsync()".into(),
        Command::OffsetsForTimes { .. } => "offsetsForTimes()".into(),
        Command::Seek { partition, to: SeekTo::Offset(offset) } => format!("seek({}, {offset})", name(partition)),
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

fn reply_label(command: &Command, reply: &Reply) -> Option<Label> {
    match reply {
        Reply::Rebalance { event, partitions } => {
            Some(Label::new(MarkKind::Called, -1, format!("onPartitions{event:?} [{}]", names(partitions))))
        }
        Reply::Failed(exception) | Reply::Threw(exception)
            if matches!(command, Command::Poll { .. }) || java_call(command).is_some() =>
        {
            Some(Label::new(MarkKind::CallFailed, -1, exception.to_string()))
        }
        _ => None,
    }
}

/// One mark for the consecutive offsets that a program processes in one event.
pub(super) fn add_processed(lab: &Lab, story: &mut Story) {
    for (client, events) in story.processed_in.clone().into_iter().enumerate() {
        let Some(lane) = story.lanes.iter().position(|lane| lane.client == Some(client)) else { continue };
        let records: Vec<(u64, &ProcessedRecord)> = events.into_iter().zip(lab.programs().processed(client)).collect();
        for range in
            records.chunk_by(|a, b| a.0 == b.0 && a.1.partition == b.1.partition && a.1.offset + 1 == b.1.offset)
        {
            let ((event, first), count) = (range[0], range.len() as i64);
            let last = if count > 1 { format!("–{}", first.offset + count - 1) } else { String::new() };
            let text = format!("{} @{}{last}", name(&first.partition), first.offset);
            Label::new(MarkKind::Processed, count, text).emit(&mut story.strings, |kind, a, b, background| {
                story.marks.push(Mark { event, at: first.at.0 as i64, lane, kind, a, b, background });
            });
        }
    }
    story.marks.sort_by_key(|mark| mark.event);
}

fn name(partition: &TopicPartition) -> String {
    format!("{}-{}", partition.topic, partition.partition)
}

fn names(partitions: &[TopicPartition]) -> String {
    partitions.iter().map(name).collect::<Vec<_>>().join(", ")
}
