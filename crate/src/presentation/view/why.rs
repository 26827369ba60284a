//! Prepares the page's answer to a question about a record, such as "Why was it lost?".
//!
//! `history::why` finds the chain of causes, for example a truncation, caused by an election, caused by a crash. This
//! file turns each step of that chain into a [`WhyStep`], by adding the names that the page shows: the partition, the
//! client, and the line of Java.

use serde::Serialize;

use crate::presentation::history::accumulated::ClientRef;
use crate::presentation::history::diagram::real_member_name;
use crate::presentation::history::run::Run;
use crate::presentation::history::why::{
    CausalEvent, CausalStep, RootCause, WhyQuery, WhyReason, explain, share_transitions, transition_covers,
};
use crate::presentation::history::why_kind::WhyKind;
use crate::simulator::sim::EventKind;

/// The explanation of what has happened to one record.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct Why {
    /// The cause, for a record that is lost, duplicated, reordered, skipped, aborted, redelivered or archived.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<WhyCause>,
    /// The chain of causes, which is empty if nothing is known yet.
    pub steps: Vec<WhyStep>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct WhyCause {
    /// The step that is to blame. It is a fault or, if there was none, an action of the application or the cluster.
    pub fault: WhyStep,
    pub reason: WhyReason,
}

/// One step of a chain of causes. An effect comes before its causes.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct WhyStep {
    /// The number of the simulator's event.
    pub event: u64,
    /// The time in microseconds since t = 0.
    pub us: i64,
    /// The column of the sequence diagram, and so the process, in which the step has happened.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lane: Option<usize>,
    pub kind: WhyKind,
    /// The details of what has happened.
    pub what: CausalEvent,
    /// The id of the step's request or response in the sequence view.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub frame: Option<usize>,
    /// The partition of an append, such as `orders-0`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub partition: Option<String>,
    /// The name of the client that has acted, if it is a *real* one, which is a Kafka client outside the simulator.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
    /// The program's name and the line from 1, for a call of a Java program.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub java_line: Option<(String, u32)>,
}

impl Why {
    /// Explains one copy of a record as of the event that the user is viewing.
    pub(crate) fn of(run: &Run, query: &WhyQuery) -> Why {
        let diagnosis = explain(run, query);
        let step_view = |step| WhyStep { client: real_client_name(run, &step, query), ..why_step(run, step) };
        Why {
            cause: diagnosis
                .cause
                .map(|RootCause { step, reason }| WhyCause { fault: step_view(step), reason }),
            steps: diagnosis.steps.into_iter().map(step_view).collect(),
        }
    }
}

/// The page's form of a step, without the name of a real client.
fn why_step(run: &Run, CausalStep { event, at, lane, what, frame }: CausalStep) -> WhyStep {
    let partition = match what {
        CausalEvent::Appended { partition_index, .. } => run.diagram().partitions.get(partition_index),
        _ => None,
    };
    WhyStep {
        event,
        us: at,
        lane,
        kind: what.kind(),
        what,
        frame,
        partition: partition.map(|shown| format!("{}-{}", shown.topic, shown.partition)),
        client: None,
        java_line: java_line(run, event),
    }
}

/// The program and line of the Java call in an event.
fn java_line(run: &Run, event: u64) -> Option<(String, u32)> {
    // A call is caused by the event in which the program reached its line.
    let cause = run.event(event)?.cause?;
    let EventKind::Line { program, line } = run.event(cause.event.ordinal)?.what else { return None };

    let programs = run.latest_lab().programs();
    // A program is identified by a client's index, and only a Java program starts its own clients.
    let client = program as usize;
    let is_java = programs.is_started_by_program(client);
    is_java.then(|| (programs.program_name(client).clone(), line + 1))
}

/// The name of the real client that has fetched or sent the record in this step. The step's lane does not tell it,
/// because all real clients with the same `client.id` share one lane.
fn real_client_name(run: &Run, step: &CausalStep, query: &WhyQuery) -> Option<String> {
    let process = run.diagram().lanes.get(step.lane?)?.process;
    // Only a lane of real clients has a frame observer, which tells them apart by their requests.
    let clients = run.lab().frame_observer(process)?.clients();
    match step.what {
        CausalEvent::Polled => query.client.clone(),
        CausalEvent::Acquired { .. }
        | CausalEvent::Accepted { .. }
        | CausalEvent::Released { .. }
        | CausalEvent::Rejected { .. }
        | CausalEvent::LockExpired { .. }
        | CausalEvent::ShareSessionClosed { .. } => share_member_name(run, step, query),
        // Any other step is attributed to the record's producer, if that is in this lane.
        _ => match run.snapshot().history.sends.get(query.record?)?.sender? {
            ClientRef::Real(sender_process, index) if sender_process == process => {
                Some(clients.get(index)?.name.clone())
            }
            _ => None,
        },
    }
}

/// The name of the real share consumer whose delivery of the record a step is about.
fn share_member_name(run: &Run, step: &CausalStep, query: &WhyQuery) -> Option<String> {
    let partition = query.partition.as_ref()?;
    let offset = query.offset?;
    // A transition is a change of the delivery state of some records in a share group.
    let mut record_transitions = share_transitions(run.event(step.event)?).filter(|transition| {
        let group = query.group.as_ref().unwrap_or(&transition.group);
        transition_covers(transition, group, partition, offset)
    });

    // One event can release a record and then give it to another member. Only the acquisition has a lock.
    let is_acquisition = matches!(step.what, CausalEvent::Acquired { .. });
    let transition = record_transitions.find(|transition| transition.lock.is_some() == is_acquisition)?;
    real_member_name(run.lab(), &transition.member_id).cloned()
}
