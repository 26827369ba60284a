//! Why a record is in its state at the position.

use serde::Serialize;

use super::{Session, SessionError};
use crate::sim::{EventKind, Verb};
use crate::view::WhyKind;
use crate::view::observer::history::Sender;
use crate::view::released::Numbers;
use crate::view::run::Run;
use crate::view::story::real_member;
pub use crate::view::why::{Anomaly, WhyQuery, WhyReason};
use crate::view::why::{Link, LinkEvent, covers, explain, transitions};

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct Why {
    /// Only for a record that is lost, duplicated, reordered, skipped, aborted, redelivered or archived.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<WhyCause>,
    /// Empty if nothing is known yet.
    pub steps: Vec<WhyStep>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct WhyCause {
    /// One of the steps: a fault, or without any what the application or the cluster did.
    pub fault: WhyStep,
    pub reason: WhyReason,
}

/// One link of a chain of causes. An effect comes before its causes.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct WhyStep {
    pub event: u64,
    pub us: i64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lane: Option<usize>,
    pub kind: WhyKind,
    /// As for the mark of the same name; likewise `b`.
    #[cfg_attr(target_arch = "wasm32", serde(skip))]
    pub a: i64,
    #[cfg_attr(target_arch = "wasm32", serde(skip))]
    pub b: i64,
    #[cfg_attr(target_arch = "wasm32", serde(skip))]
    quantities: Numbers,
    #[cfg_attr(not(target_arch = "wasm32"), serde(skip))]
    what: LinkEvent,
    /// For a fault.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(target_arch = "wasm32", serde(skip))]
    verb: Option<Verb>,
    /// The exception of a failed send, or the error of a failed request.
    #[cfg_attr(target_arch = "wasm32", serde(skip))]
    pub detail: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub frame: Option<usize>,
    /// `orders-0`, for an append.
    #[serde(skip_serializing_if = "Option::is_none")]
    partition: Option<String>,
    /// The name of a real client's card. Several cards can share a lane.
    #[serde(skip_serializing_if = "Option::is_none")]
    client: Option<String>,
    /// For a call of a Java program: the program's name, and the line from 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    java_line: Option<(String, u32)>,
}

/// The event of a line is the cause of its call.
fn java_line(run: &Run, event: u64) -> Option<(String, u32)> {
    let EventKind::Line { program, line } = run.event(run.event(event)?.cause?.event.ordinal)?.what else {
        return None;
    };
    let programs = run.frontier().programs();
    programs.java(program as usize).map(|_| (programs.program_name(program as usize).clone(), line + 1))
}

fn step(run: &Run, Link { event, at, lane, what, frame }: Link) -> WhyStep {
    let (kind, quantities) = what.released();
    let partition = match what {
        LinkEvent::Appended { partition_index, .. } => run.story().partitions.get(partition_index),
        _ => None,
    };
    WhyStep {
        event,
        us: at,
        lane,
        kind,
        a: quantities.a(),
        b: quantities.b(),
        quantities,
        verb: if let LinkEvent::Fault { fault, .. } = &what { Some(fault.verb) } else { None },
        detail: what.released_detail().to_owned(),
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
        let (partition, offset) = (query.partition.as_ref()?, query.offset?);
        let mut own = transitions(run.event(link.event)?)
            .filter(|of| covers(of, query.group.as_ref().unwrap_or(&of.group), partition, offset));
        // One event can release a record and then give it to another member.
        let member_id = &own.find(|of| of.lock.is_some() == matches!(link.what, LinkEvent::Acquired { .. }))?.member_id;
        return real_member(run.lab(), member_id).cloned();
    }
    match run.snapshot().history.sends.get(query.record?)?.sender? {
        Sender::Real(gateway, client) if gateway == process => Some(clients.get(client)?.name.clone()),
        _ => None,
    }
}

impl Session {
    /// The causes of a record's state at the position. Empty if nothing is known yet.
    pub fn why(&self, record: usize) -> Result<Vec<WhyStep>, SessionError> {
        let run = self.run()?;
        Ok(run.why(record).into_iter().map(|link| step(run, link)).collect())
    }

    /// As [`Session::why`] for one copy of a record, and with the cause of its anomaly.
    #[doc(hidden)]
    pub fn explain(&self, query: &WhyQuery) -> Result<Why, SessionError> {
        let run = self.run()?;
        let finding = explain(run, query);
        let named = |link| WhyStep { client: real_client(run, &link, query), ..step(run, link) };
        Ok(Why {
            cause: finding.cause.map(|(fault, reason)| WhyCause { fault: named(fault), reason }),
            steps: finding.links.into_iter().map(named).collect(),
        })
    }
}
