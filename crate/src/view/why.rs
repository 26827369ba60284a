//! A record's chain of causes, with the names and lines that the page shows.

use serde::Serialize;

use crate::history::accumulated::Sender;
use crate::history::kinds::WhyKind;
use crate::history::run::Run;
use crate::history::story::real_member;
use crate::history::why::{Link, LinkEvent, WhyQuery, WhyReason, covers, explain, transitions};
use crate::sim::EventKind;

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct Why {
    /// Only for a record that is lost, duplicated, reordered, skipped, aborted, redelivered or archived.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<WhyCause>,
    /// Empty if nothing is known yet.
    pub steps: Vec<WhyStep>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct WhyCause {
    /// One of the steps: a fault, or without any what the application or the cluster did.
    pub fault: WhyStep,
    pub reason: WhyReason,
}

/// One link of a chain of causes. An effect comes before its causes.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct WhyStep {
    pub event: u64,
    pub us: i64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lane: Option<usize>,
    pub kind: WhyKind,
    pub(crate) what: LinkEvent,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub frame: Option<usize>,
    /// `orders-0`, for an append.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub partition: Option<String>,
    /// The name of a real client's card. Several cards can share a lane.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
    /// For a call of a Java program: the program's name, and the line from 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub java_line: Option<(String, u32)>,
}

/// The event of a line is the cause of its call.
fn java_line(run: &Run, event: u64) -> Option<(String, u32)> {
    let EventKind::Line { program, line } = run.event(run.event(event)?.cause?.event.ordinal)?.what else {
        return None;
    };
    let programs = run.frontier().programs();
    programs
        .is_started_by_program(program as usize)
        .then(|| (programs.program_name(program as usize).clone(), line + 1))
}

pub(crate) fn step(run: &Run, Link { event, at, lane, what, frame }: Link) -> WhyStep {
    let partition = match what {
        LinkEvent::Appended { partition_index, .. } => run.story().partitions.get(partition_index),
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

/// In a lane of real clients: the one that fetched or sent the record.
fn real_client(run: &Run, link: &Link, query: &WhyQuery) -> Option<String> {
    let process = run.story().lanes.get(link.lane?)?.process;
    let clients = run.lab().frame_observer(process)?.clients();
    if link.what == LinkEvent::Polled {
        return query.client.clone();
    }
    if let LinkEvent::Acquired { .. }
    | LinkEvent::Accepted { .. }
    | LinkEvent::Released { .. }
    | LinkEvent::Rejected { .. }
    | LinkEvent::LockExpired { .. }
    | LinkEvent::ShareSessionClosed { .. } = link.what
    {
        let partition = query.partition.as_ref()?;
        let offset = query.offset?;
        let mut own = transitions(run.event(link.event)?)
            .filter(|of| covers(of, query.group.as_ref().unwrap_or(&of.group), partition, offset));
        // One event can release a record and then give it to another member.
        let member_id = &own
            .find(|of| of.lock.is_some() == matches!(link.what, LinkEvent::Acquired { .. }))?
            .member_id;
        return real_member(run.lab(), member_id).cloned();
    }
    match run.snapshot().history.sends.get(query.record?)?.sender? {
        Sender::Real(gateway, client) if gateway == process => Some(clients.get(client)?.name.clone()),
        _ => None,
    }
}

impl Why {
    /// For one copy of a record, at the position.
    pub(crate) fn of(run: &Run, query: &WhyQuery) -> Why {
        let finding = explain(run, query);
        let named = |link| WhyStep { client: real_client(run, &link, query), ..step(run, link) };
        Why {
            cause: finding
                .cause
                .map(|(fault, reason)| WhyCause { fault: named(fault), reason }),
            steps: finding.links.into_iter().map(named).collect(),
        }
    }
}
