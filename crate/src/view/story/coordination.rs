//! Marks for groups and transactions: what coordinators decide, and what programs call and process.
//!
//! Each carries a text that is the same in every language: a name, a Kafka state or a Java call.

use super::{MarkKind, StoryBuilder};
use crate::lab::Lab;
use crate::node::{
    AcknowledgeType, CallId, Command, EffectKind, Note, RecordState, RemovalReason, Reply, SeekTo, ShareTransition,
    SubscribeTo, TopicPartition, TransactionCommand, TransitionCause,
};
use crate::ordered::BTreeMap;
use crate::view::run::Processing;

/// A mark before it has an event and a lane.
pub(super) struct Label {
    pub(super) kind: MarkKind,
    pub(super) number: i64,
    pub(super) text: String,
    pub(super) background: bool,
}

impl Label {
    fn new(kind: MarkKind, number: impl Into<i64>, text: impl Into<String>) -> Label {
        Label { kind, number: number.into(), text: text.into(), background: false }
    }
}

/// Which of a call's replies get a mark.
#[derive(Clone, Copy)]
struct MarkedReplies {
    failure: bool,
    /// The mark for `Reply::Done`, which does not identify the command.
    completion: Option<MarkKind>,
}

/// Makes labels from the commands and effects of a run, given in order.
#[derive(Clone, Default)]
pub(super) struct Labeler {
    /// By member id: its client id, or the name of a real client's card.
    member_names: BTreeMap<String, String>,
    /// By group.
    committed: BTreeMap<String, BTreeMap<TopicPartition, i64>>,
    /// By lane.
    calls: BTreeMap<(usize, CallId), MarkedReplies>,
}

impl Labeler {
    pub(super) fn command(&mut self, lane: usize, call: CallId, command: &Command, in_group: bool) -> Option<Label> {
        let text = java_call(command);
        let completion = match command {
            Command::Flush => Some(MarkKind::Flushed),
            Command::Close { .. } => Some(MarkKind::Closed),
            _ => None,
        };
        let failure = text.is_some() || matches!(command, Command::Poll { .. });
        self.calls.insert((lane, call), MarkedReplies { failure, completion });
        // Without a group, a seek is usually how `drain` starts reading.
        let background = matches!(command, Command::Seek { .. }) && !in_group;
        Some(Label { background, ..Label::new(MarkKind::Called, -1, text?) })
    }

    pub(super) fn retain_calls(&mut self, is_kept: impl Fn(usize, CallId) -> bool) {
        self.calls.retain(|(lane, call), _| is_kept(*lane, *call));
    }

    /// The mark for a call that has completed, if it gets one.
    pub(super) fn completion(&mut self, lane: usize, call: CallId) -> Option<MarkKind> {
        self.calls.get_mut(&(lane, call))?.completion.take()
    }

    pub(super) fn effect(&mut self, lane: usize, effect: &EffectKind, lab: &Lab) -> Option<Label> {
        match effect {
            EffectKind::Note(note) => self.note(note, lab),
            EffectKind::Reply(call, reply) => reply_label(*self.calls.get(&(lane, *call))?, reply),
            _ => None,
        }
    }

    fn member_name<'a>(&'a self, id: &'a String, lab: &'a Lab) -> &'a String {
        real_member(lab, id).or(self.member_names.get(id)).unwrap_or(id)
    }

    fn note(&mut self, note: &Note, lab: &Lab) -> Option<Label> {
        let member = |id: &String| self.member_name(id, lab).clone();
        Some(match note {
            Note::GroupStateChanged { group, state, generation } => {
                Label::new(MarkKind::GroupState, *generation, format!("{group}: {state}"))
            }
            Note::MemberJoined { member_id, client_id, .. } => {
                let name = real_member(lab, member_id).unwrap_or(client_id);
                self.member_names.insert(member_id.clone(), name.clone());
                Label::new(MarkKind::MemberJoined, -1, name)
            }
            Note::MemberRemoved { member_id, reason, .. } => Label::new(removal(*reason), -1, member(member_id)),
            Note::MemberAssigned { member_id, generation, partitions, .. } => {
                let text = format!("{} ← [{}]", member(member_id), names(partitions));
                Label::new(MarkKind::MemberAssigned, *generation, text)
            }
            Note::OffsetCommitted { partition, offset, producer_id: Some(_), .. } => {
                Label::new(MarkKind::OffsetPending, *offset, name(partition))
            }
            Note::OffsetCommitted { group, partition, offset, .. } => {
                // Auto-commit repeats an unchanged offset.
                let committed = self.committed.entry(group.clone()).or_default();
                let background = committed.insert(partition.clone(), *offset) == Some(*offset);
                Label { background, ..Label::new(MarkKind::OffsetCommitted, *offset, name(partition)) }
            }
            Note::OffsetDeleted { group, partition } => {
                self.committed.entry(group.clone()).or_default().remove(partition);
                Label::new(MarkKind::OffsetDeleted, -1, name(partition))
            }
            Note::ShareStartOffset { group, partition, offset } => {
                Label::new(MarkKind::StartOffset, *offset, format!("{group}: {}", name(partition)))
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

/// The name of the real client that uses this member id.
pub(in crate::view) fn real_member<'a>(lab: &'a Lab, member_id: &str) -> Option<&'a String> {
    lab.world().process_ids().find_map(|process| {
        let mut clients = lab.frame_observer(process)?.clients().iter();
        Some(&clients.find(|client| client.member_id.as_deref() == Some(member_id))?.name)
    })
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
        Command::Acknowledge { partition, offset, kind } => {
            format!(
                "acknowledge({}, {})",
                range_name(partition, *offset, *offset),
                format!("{kind:?}").to_ascii_uppercase()
            )
        }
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

fn reply_label(marked: MarkedReplies, reply: &Reply) -> Option<Label> {
    match reply {
        Reply::Rebalance { event, partitions } => {
            Some(Label::new(MarkKind::Called, -1, format!("onPartitions{event:?} [{}]", names(partitions))))
        }
        Reply::Failed(exception) | Reply::Threw(exception) if marked.failure => {
            Some(Label::new(MarkKind::CallFailed, -1, exception.to_string()))
        }
        _ => None,
    }
}

impl StoryBuilder {
    pub(super) fn mark_transition(&mut self, lane: usize, transition: &ShareTransition, lab: &Lab) {
        let kind = match transition.cause {
            TransitionCause::Fetched => MarkKind::Acquired,
            TransitionCause::Acknowledged(AcknowledgeType::Accept) => MarkKind::Accepted,
            TransitionCause::Acknowledged(AcknowledgeType::Release) => MarkKind::Released,
            TransitionCause::Acknowledged(AcknowledgeType::Reject) => MarkKind::Rejected,
            TransitionCause::Acknowledged(AcknowledgeType::Renew) => MarkKind::LockRenewed,
            TransitionCause::LockExpired => MarkKind::LockExpired,
            TransitionCause::SessionClosed => MarkKind::ShareSessionClosed,
            TransitionCause::Loaded | TransitionCause::Gap => return,
        };
        let ShareTransition { partition, first_offset, last_offset, delivery_count, member_id, .. } = transition;
        let text = format!(
            "{} ← [{}]",
            self.labeler.member_name(member_id, lab),
            range_name(partition, *first_offset, *last_offset)
        );
        self.mark_label(lane, Label::new(kind, *delivery_count, text.clone()));
        if transition.state == RecordState::Archived && kind != MarkKind::Rejected {
            self.mark_label(lane, Label::new(MarkKind::Archived, *delivery_count, text));
        }
    }

    /// One mark for each range of consecutive offsets that a program processes in the latest event.
    pub(super) fn mark_processed(&mut self, processing: &[Processing]) {
        for Processing { client, records, .. } in processing {
            for range in records.chunk_by(|a, b| a.partition == b.partition && a.offset + 1 == b.offset) {
                let Some(lane) = self.story.lanes.iter().position(|lane| lane.client == Some(*client)) else { break };
                let (first, count) = (&range[0], range.len() as i64);
                let text = range_name(&first.partition, first.offset, first.offset + count - 1);
                self.mark_label(lane, Label::new(MarkKind::Processed, count, text));
            }
        }
    }
}

fn name(partition: &TopicPartition) -> String {
    format!("{}-{}", partition.topic, partition.partition)
}

/// `orders-0 @3–5`.
fn range_name(partition: &TopicPartition, first: i64, last: i64) -> String {
    let last = if last > first { format!("–{last}") } else { String::new() };
    format!("{} @{first}{last}", name(partition))
}

fn names(partitions: &[TopicPartition]) -> String {
    partitions.iter().map(name).collect::<Vec<_>>().join(", ")
}
