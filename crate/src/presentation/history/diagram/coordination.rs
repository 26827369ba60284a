//! Marks for groups and transactions: what coordinators decide, and what programs call and process.
//!
//! The parent module defines a *lane* (the column of one process), a *mark* (an event on a lane) and *background*
//! (hidden by default). The [`Labeler`] decides which commands, notes and replies get a mark, and returns a [`Label`]
//! for each.

use super::{DiagramBuilder, MarkEvent, RecordSpan, ShareDelivery};
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::Lab;
use crate::presentation::history::event_log::ProcessedRecords;
use crate::protocol::node::{
    AcknowledgeType, CallId, Command, EffectKind, Note, OffsetAndMetadata, RecordState, RemovalReason, Reply, SeekTo,
    ShareTransition, SubscribeTo, TopicPartition, TransactionCommand, TransitionCause,
};

/// A mark before it has an event and a lane.
pub(super) struct Label {
    pub(super) what: MarkEvent,
    pub(super) background: bool,
}

impl Label {
    pub(super) fn shown(what: MarkEvent) -> Label {
        Label { what, background: false }
    }

    pub(super) fn hidden(what: MarkEvent) -> Label {
        Label { what, background: true }
    }
}

/// Which of a call's replies get a mark.
#[derive(Clone, Copy)]
struct MarkedReplies {
    /// Whether an exception from the call gets a mark.
    marks_failure: bool,
    /// The mark to make when the call gets `Reply::Done`. That reply does not say which command has completed.
    completion: Option<Completion>,
}

#[derive(Clone, Copy)]
enum Completion {
    Flushed,
    Closed,
}

/// Makes labels from the commands and effects of a run, given in order.
#[derive(Clone, Default)]
pub(super) struct Labeler {
    /// For each member id, the member's client id, or the name under which the page shows a real client.
    member_names: BTreeMap<String, String>,
    /// The offsets that each group has committed.
    committed: BTreeMap<String, BTreeMap<TopicPartition, i64>>,
    /// The replies to mark, by lane and call.
    calls: BTreeMap<(usize, CallId), MarkedReplies>,
}

impl Labeler {
    /// Remembers which replies to a call get a mark, and returns the label of the call itself, if it has one.
    /// `in_group` says whether the client has a `group.id`.
    pub(super) fn label_command(
        &mut self,
        lane: usize,
        call: CallId,
        command: &Command,
        in_group: bool,
    ) -> Option<Label> {
        let text = java_call(command);
        let completion = match command {
            Command::Flush => Some(Completion::Flushed),
            Command::Close { .. } => Some(Completion::Closed),
            _ => None,
        };
        let marks_failure = text.is_some() || matches!(command, Command::Poll { .. });
        self.calls
            .insert((lane, call), MarkedReplies { marks_failure, completion });

        // A consumer without a group usually seeks only because the script command `drain` begins with a seek.
        let background = matches!(command, Command::Seek { .. }) && !in_group;
        Some(Label { what: MarkEvent::Called { call: text? }, background })
    }

    pub(super) fn retain_calls(&mut self, is_kept: impl Fn(usize, CallId) -> bool) {
        self.calls.retain(|(lane, call), _| is_kept(*lane, *call));
    }

    /// The mark for a call that has completed, if it gets one.
    pub(super) fn completion(&mut self, lane: usize, call: CallId) -> Option<MarkEvent> {
        Some(match self.calls.get_mut(&(lane, call))?.completion.take()? {
            Completion::Flushed => MarkEvent::Flushed,
            Completion::Closed => MarkEvent::Closed,
        })
    }

    pub(super) fn label_effect(&mut self, lane: usize, effect: &EffectKind, lab: &Lab) -> Option<Label> {
        match effect {
            EffectKind::Note(note) => self.label_note(note, lab),
            EffectKind::Reply(call, reply) => reply_label(*self.calls.get(&(lane, *call))?, reply),
            _ => None,
        }
    }

    fn member_name<'a>(&'a self, id: &'a String, lab: &'a Lab) -> &'a String {
        real_member_name(lab, id).or(self.member_names.get(id)).unwrap_or(id)
    }

    fn label_note(&mut self, note: &Note, lab: &Lab) -> Option<Label> {
        let member = |id: &String| self.member_name(id, lab).clone();
        let mut background = false;
        let what = match note {
            Note::GroupStateChanged { group, state, generation } => {
                MarkEvent::GroupState { group: group.clone(), state: *state, generation: *generation }
            }
            Note::MemberJoined { member_id, client_id, .. } => {
                let name = real_member_name(lab, member_id).unwrap_or(client_id);
                self.member_names.insert(member_id.clone(), name.clone());
                MarkEvent::MemberJoined { member: name.clone() }
            }
            Note::MemberRemoved { member_id, reason, .. } => removal(*reason, member(member_id)),
            Note::MemberAssigned { member_id, generation, partitions, .. } => MarkEvent::MemberAssigned {
                member: member(member_id),
                partitions: partition_names(partitions),
                generation: *generation,
            },
            Note::OffsetCommitted { partition, offset, producer_id: Some(_), .. } => {
                MarkEvent::OffsetPending { partition: partition_name(partition), committed_offset: *offset }
            }
            Note::OffsetCommitted { group, partition, offset, .. } => {
                // A commit of an unchanged offset, as auto-commit makes periodically, is background.
                let committed = self.committed.entry(group.clone()).or_default();
                let previous = committed.insert(partition.clone(), *offset);
                background = previous == Some(*offset);
                MarkEvent::OffsetCommitted { partition: partition_name(partition), committed_offset: *offset }
            }
            Note::OffsetDeleted { group, partition } => {
                self.committed.entry(group.clone()).or_default().remove(partition);
                MarkEvent::OffsetDeleted { partition: partition_name(partition) }
            }
            Note::ShareStartOffset { group, partition, offset } => {
                MarkEvent::StartOffset { group: group.clone(), partition: partition_name(partition), offset: *offset }
            }
            Note::TransactionStateChanged { transactional_id, state, producer_epoch, .. } => {
                MarkEvent::TransactionState {
                    transactional_id: transactional_id.clone(),
                    state: state.clone(),
                    producer_epoch: *producer_epoch,
                }
            }
            Note::TransactionTimedOut { transactional_id, timeout_ms } => {
                MarkEvent::TransactionTimedOut { transactional_id: transactional_id.clone(), ms: (*timeout_ms).into() }
            }
            Note::InternalTopicNotCreated { error, .. } | Note::CoordinatorLoadFailed { error, .. } => {
                MarkEvent::CoordinatorFailed { error: error.clone() }
            }
            _ => return None,
        };
        Some(Label { what, background })
    }
}

/// The name of the real client that uses this member id.
pub(crate) fn real_member_name<'a>(lab: &'a Lab, member_id: &str) -> Option<&'a String> {
    Some(&lab.real_member(member_id)?.name)
}

fn removal(reason: RemovalReason, member: String) -> MarkEvent {
    match reason {
        RemovalReason::Left => MarkEvent::MemberLeft { member },
        RemovalReason::SessionTimeout => MarkEvent::SessionTimedOut { member },
        RemovalReason::RebalanceTimeout => MarkEvent::RebalanceTimedOut { member },
        RemovalReason::Replaced => MarkEvent::MemberReplaced { member },
        RemovalReason::GroupFull => MarkEvent::GroupFull { member },
    }
}

/// The text of a command as a Java call, such as `commitSync()`. The other commands have marks of their own, such as a
/// send or a poll, or get no mark.
fn java_call(command: &Command) -> Option<String> {
    Some(match command {
        Command::Subscribe { to: SubscribeTo::Topics(topics), .. } => format!("subscribe({})", topics.join(", ")),
        Command::Subscribe { to: SubscribeTo::Pattern(pattern) | SubscribeTo::ClientPattern(pattern), .. } => {
            // steplog supplies this pattern to a listing that does not subscribe, whose reader has never seen it.
            if pattern == ".*" { "subscribe()".into() } else { format!("subscribe({pattern})") }
        }
        Command::Unsubscribe => "unsubscribe()".into(),
        Command::CommitSync { .. } => "commitSync()".into(),
        Command::CommitAsync { .. } => "commitAsync()".into(),
        Command::Acknowledge { partition, offset, kind } => {
            format!(
                "acknowledge({} @{offset}, {})",
                partition_name(partition),
                format!("{kind:?}").to_ascii_uppercase()
            )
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

fn reply_label(marked: MarkedReplies, reply: &Reply) -> Option<Label> {
    let what = match reply {
        Reply::Rebalance { event, partitions } => {
            MarkEvent::ListenerCalled { event: *event, partitions: partition_names(partitions) }
        }
        Reply::Failed(exception) | Reply::Threw(exception) if marked.marks_failure => {
            MarkEvent::CallFailed { exception: exception.class, message: exception.message.clone() }
        }
        _ => return None,
    };
    Some(Label::shown(what))
}

impl DiagramBuilder {
    /// Adds the mark of a change of records' state in a share group.
    pub(super) fn mark_transition(&mut self, lane: usize, transition: &ShareTransition, lab: &Lab) {
        let event_of = match transition.cause {
            TransitionCause::Fetched => MarkEvent::Acquired,
            TransitionCause::Acknowledged(AcknowledgeType::Accept) => MarkEvent::Accepted,
            TransitionCause::Acknowledged(AcknowledgeType::Release) => MarkEvent::Released,
            TransitionCause::Acknowledged(AcknowledgeType::Reject) => MarkEvent::Rejected,
            TransitionCause::Acknowledged(AcknowledgeType::Renew) => MarkEvent::LockRenewed,
            TransitionCause::LockExpired => MarkEvent::LockExpired,
            TransitionCause::SessionClosed => MarkEvent::ShareSessionClosed,
            TransitionCause::Loaded | TransitionCause::Gap => return,
        };

        let ShareTransition { partition, first_offset, last_offset, delivery_count, member_id, .. } = transition;
        let delivery = ShareDelivery {
            member: self.labeler.member_name(member_id, lab).clone(),
            range: RecordSpan { partition: partition_name(partition), first: *first_offset, last: *last_offset },
            delivery_count: *delivery_count,
        };
        self.mark(lane, Label::shown(event_of(delivery.clone())));

        // A record that is archived without being rejected has reached the delivery limit, and gets a second mark.
        let is_rejected = transition.cause == TransitionCause::Acknowledged(AcknowledgeType::Reject);
        if transition.state == RecordState::Archived && !is_rejected {
            self.mark(lane, Label::shown(MarkEvent::Archived(delivery)));
        }
    }

    /// Adds a mark for each range of consecutive offsets that a program processes in the latest event.
    pub(super) fn mark_processed(&mut self, processing: &[ProcessedRecords]) {
        for ProcessedRecords { client, records, .. } in processing {
            let Some(lane) = self
                .diagram
                .lanes
                .iter()
                .position(|lane| lane.client == Some(*client))
            else {
                continue;
            };
            for consecutive in records.chunk_by(|a, b| a.partition == b.partition && a.offset + 1 == b.offset) {
                let first = consecutive[0].offset;
                let last = consecutive[consecutive.len() - 1].offset;
                let range = RecordSpan { partition: partition_name(&consecutive[0].partition), first, last };
                self.mark(lane, Label::shown(MarkEvent::Processed { range }));
            }
        }
    }
}

fn partition_name(partition: &TopicPartition) -> String {
    format!("{}-{}", partition.topic, partition.partition)
}

fn partition_names(partitions: &[TopicPartition]) -> Vec<String> {
    partitions.iter().map(partition_name).collect()
}
