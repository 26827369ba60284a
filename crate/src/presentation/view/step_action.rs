//! Finds the action with which a step of a lesson begins: a fault, a send or a join. The page offers that action to
//! the user, who then causes the step instead of only watching it.
//!
//! The action is read from the sequence diagram. There each process has a column, its *lane*, with a *mark* for each of
//! its notable events, such as a `send()` call or a crash.

use std::ops::Range;

use serde::Serialize;

use super::scene::RecordView;
use crate::basics::ordered::BTreeSet;
use crate::presentation::history::diagram::{MarkEvent, MarkRow};
use crate::presentation::history::fault::FaultEvent;
use crate::presentation::history::run::RunSnapshot;
use crate::presentation::history::state::node_of;
use crate::simulator::experiment::{Fault, FaultKind, Presentation, Role};
use crate::simulator::script::MarkKind;
use crate::simulator::sim::Verb;

/// How many of a step's sends are listed. Further ones are only counted.
const RECORDS_MAX: usize = 3;

/// An action. Its `cards` name the boxes of the cluster view that it concerns, each by a client's name or a node id.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub(crate) enum StepAction {
    /// A client sends records. They are all its sends in the step.
    Send {
        cards: Vec<String>,
        records: Vec<RecordView>,
        /// The number of sends, of which `records` has only the first few.
        count: usize,
    },
    Fault {
        cards: Vec<String>,
        /// The kind of fault, such as a kill or a power cut.
        verb: Verb,
    },
    /// Consumers join a group for the first time.
    Join { cards: Vec<String> },
}

/// The action of the step that has the events from `first_event` to the snapshot. It is the first of these that exists:
///
/// 1. A fault anywhere in the step.
/// 2. A send at the very beginning of the step.
/// 3. A consumer's first join of a group, anywhere in the step.
pub(crate) fn find_action(
    snapshot: &RunSnapshot<'_>,
    presentation: &Presentation,
    first_event: u64,
) -> Option<StepAction> {
    let first_mark_from = |event| snapshot.diagram.marks.partition_point(|mark| mark.event < event);
    let step = Step {
        snapshot,
        presentation,
        mark_indices: first_mark_from(first_event)..first_mark_from(snapshot.event_count),
    };
    step.fault_action()
        .or_else(|| step.send_action())
        .or_else(|| step.join_action())
}

struct Step<'a, 'b> {
    snapshot: &'a RunSnapshot<'b>,
    presentation: &'a Presentation,
    /// The indices of the step's marks among those of the whole run.
    mark_indices: Range<usize>,
}

impl Step<'_, '_> {
    /// The marks of this step.
    fn marks(&self) -> &[MarkRow] {
        &self.snapshot.diagram.marks[self.mark_indices.clone()]
    }

    /// All marks of the run before the one with this index.
    fn marks_before(&self, index: usize) -> &[MarkRow] {
        &self.snapshot.diagram.marks[..index]
    }

    /// The name of the broker or client in a mark's lane, if the cluster view draws it.
    fn card_name(&self, mark: &MarkRow) -> Option<String> {
        let lab = self.snapshot.lab;
        let lane = self.snapshot.diagram.lanes.get(mark.lane)?;
        let nodes = &lab.experiment().cluster.nodes;
        let is_drawn = match node_of(lab, lane.process) {
            Some(id) => nodes
                .iter()
                .any(|node| node.id == id && node.roles.contains(&Role::Broker)),
            None => self.presentation.clients.contains(&lane.name),
        };
        is_drawn.then(|| lane.name.clone())
    }

    /// Whether the fault mark at `index` is an injected fault. The simulator also uses kills and restarts to end and
    /// start the clients of a program, and those are not.
    fn is_injected_fault(&self, index: usize, mark: &MarkRow, verb: Verb) -> bool {
        let earlier_in_lane = self
            .marks_before(index)
            .iter()
            .filter(|earlier| earlier.lane == mark.lane);
        let mut earlier_kinds = earlier_in_lane.map(|earlier| earlier.what.kind());
        match verb {
            Verb::Kill if self.is_program_exit(mark) => false,
            // A program's `restart` statement kills its client even if that is already closed.
            Verb::Kill => {
                let last_start_or_close =
                    earlier_kinds.rfind(|kind| matches!(kind, MarkKind::Closed | MarkKind::Started));
                last_start_or_close != Some(MarkKind::Closed)
            }
            // If a restart is the lane's first mark, a Java program is only creating its client.
            Verb::Restart => earlier_kinds.next().is_some(),
            _ => true,
        }
    }

    /// Whether a kill only means that a Java program has exited: the client belongs to such a program, and no fault of
    /// the experiment kills it.
    fn is_program_exit(&self, kill: &MarkRow) -> bool {
        let experiment = self.snapshot.lab.experiment();
        let name = &self.snapshot.diagram.lanes[kill.lane].name;
        let kills_client =
            |fault: &Fault| matches!(&fault.what, FaultKind::KillClient { client, .. } if client == name);
        experiment.is_created_by_program(name) && !experiment.faults.iter().any(kills_client)
    }

    /// The step's first fault that ends a process, or else its first fault. The action has every card that a fault with
    /// the same verb affects in this step.
    fn fault_action(&self) -> Option<StepAction> {
        let mut faults = Vec::new();
        for (index, mark) in self.mark_indices.clone().zip(self.marks()) {
            // A fault with a duration (`ms`) or an error code affects a single frame, and is not offered as an action.
            let MarkEvent::Fault { fault: FaultEvent { verb, ms: None, error: None, .. }, .. } = &mark.what else {
                continue;
            };
            if self.is_injected_fault(index, mark, *verb)
                && let Some(card) = self.card_name(mark)
            {
                faults.push((*verb, card));
            }
        }

        let ends_process = |verb: Verb| matches!(verb, Verb::Kill | Verb::PowerCut | Verb::DiskLost);
        let first_fatal = faults.iter().find(|(verb, _)| ends_process(*verb));
        let &(chosen_verb, _) = first_fatal.or(faults.first())?;

        let same_faults = faults.into_iter().filter(|(verb, _)| *verb == chosen_verb);
        let cards = distinct(same_faults.map(|(_, card)| card));
        Some(StepAction::Fault { cards, verb: chosen_verb })
    }

    /// The sends with which the step begins. Returns `None` if the step first shows a result of something earlier, such
    /// as an append or a poll.
    fn send_action(&self) -> Option<StepAction> {
        let is_send = |mark: &MarkRow| matches!(mark.what, MarkEvent::SendCalled { .. });
        let first = self
            .marks()
            .iter()
            .find(|mark| is_send(mark) || self.is_visible_result(mark))?;
        if !is_send(first) {
            return None;
        }

        let send_of_same_client = |mark: &MarkRow| match mark.what {
            MarkEvent::SendCalled { record_id } if mark.lane == first.lane => {
                self.snapshot.history.sends.get(record_id?)
            }
            _ => None,
        };
        let sends: Vec<_> = self.marks().iter().filter_map(send_of_same_client).collect();
        let listed = sends.iter().take(RECORDS_MAX);
        let records = listed.map(|send| RecordView::with_payload(send.key.as_deref(), send.value.as_deref()));
        Some(StepAction::Send { cards: vec![self.card_name(first)?], records: records.collect(), count: sends.len() })
    }

    /// Whether a mark is a result that the user sees in the cluster view.
    fn is_visible_result(&self, mark: &MarkRow) -> bool {
        let is_result = matches!(
            mark.what,
            MarkEvent::Polled { records: 1.., .. }
                | MarkEvent::Processed { .. }
                | MarkEvent::Appended { .. }
                | MarkEvent::Ok { .. }
                | MarkEvent::Failed { .. }
                | MarkEvent::SessionTimedOut { .. }
        );
        is_result && !mark.background && self.card_name(mark).is_some()
    }

    /// The drawn consumers that join a group in this step, and have never joined one before.
    fn join_action(&self) -> Option<StepAction> {
        let earlier_marks = self.marks_before(self.mark_indices.start);
        let has_joined_before = |member| {
            earlier_marks
                .iter()
                .any(|mark| self.joining_member(mark) == Some(member))
        };

        let joining = self.marks().iter().filter_map(|mark| self.joining_member(mark));
        let cards = distinct(joining.filter(|member| !has_joined_before(*member)).cloned());
        (!cards.is_empty()).then_some(StepAction::Join { cards })
    }

    /// The name of the drawn consumer that joins a group in this mark, if any.
    fn joining_member<'m>(&self, mark: &'m MarkRow) -> Option<&'m String> {
        match &mark.what {
            MarkEvent::MemberJoined { member } if self.presentation.clients.contains(member) => Some(member),
            _ => None,
        }
    }
}

fn distinct(cards: impl Iterator<Item = String>) -> Vec<String> {
    cards.collect::<BTreeSet<_>>().into_iter().collect()
}
