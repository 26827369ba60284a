//! Builds the *card*, which is the box in the cluster view, of a client that the experiment declares.
//!
//! [`CardBuilder`] supplies the lists of records. This file adds what only a simulated client reveals, such as its
//! configuration and the current line of its program. A lesson turns optional parts on by listing their [`Detail`]s.

use super::card::CardBuilder;
use super::network::latest_frame_fault;
use super::selection::TopicFilter;
use super::types::{ClientView, SceneOptions};
use super::{gauges, key_paths, record_lists};
use crate::presentation::history::accumulated::{ClientHistory, ClientRef, acks};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::state;
use crate::presentation::history::status::ProcessStatus;
use crate::simulator::experiment::{Detail, Presentation};
use crate::simulator::script::ClientKind;

/// The card of the experiment's client with this index. It lists the records of `topics`.
pub(super) fn declared_client_card(
    observer: &Observer<'_>,
    index: usize,
    presentation: &Presentation,
    topics: TopicFilter<'_>,
    options: &SceneOptions,
) -> Option<ClientView> {
    let lab = observer.snapshot.lab;
    let client = lab.experiment().clients.get(index)?;
    // A client that was just added has no history yet.
    let empty_history = ClientHistory::default();
    let history = observer.history.clients.get(index).unwrap_or(&empty_history);
    let builder = CardBuilder { observer, client_ref: ClientRef::Declared(index), history, topics, options };

    let config = observer.config(index);
    let acks = (client.kind == ClientKind::Producer).then(|| acks(&config));
    let transactional_id = config.get("transactional.id").cloned();
    let status = observer.client_status(index);
    let is_running = status == ProcessStatus::Running;

    // The lane is the client's column in the sequence diagram, which has its frames.
    let lanes = &observer.snapshot.diagram.lanes;
    let expects_no_response = acks == Some("0");
    let frame_fault = match lanes.iter().position(|lane| lane.client == Some(index)) {
        Some(lane) if is_running => latest_frame_fault(observer, lane, expects_no_response),
        _ => None,
    };

    Some(ClientView {
        producer_id_and_epoch: shown_producer_id(observer, index, presentation, transactional_id.is_some()),
        status,
        was_left_open: status == ProcessStatus::Crashed && observer.has_program_exited(index),
        line: current_line(observer, index, status, history),
        blocked: is_running && is_blocked(observer, index),
        owner: owner_name(observer, index),
        acks: acks.map(str::to_string),
        group: config.get("group.id").cloned(),
        is_member: is_group_member(observer, index, status, history),
        gauges: gauges::shown_gauges(observer, index, presentation),
        key_paths: if presentation.shows(Detail::Partitioner) {
            key_paths::key_paths(observer, index)
        } else {
            Vec::new()
        },
        transactional_id,
        read_committed: config
            .get("isolation.level")
            .is_some_and(|level| level == "read_committed"),
        processed: builder.processed_list(index),
        threads: record_lists::threads(observer, index),
        assignment: observer.assignment(index),
        uncommitted_rows: state::uncommitted_rows(lab, index),
        network: frame_fault,
        ..builder.base_view(&client.name, client.kind)
    })
}

/// The producer id and epoch, if the lesson shows them. `Detail::SequenceNumbers` shows them for every producer.
/// `Detail::Epochs` shows them only for a transactional producer, and not in a live run, such as the playground's.
fn shown_producer_id(
    observer: &Observer<'_>,
    client: usize,
    presentation: &Presentation,
    is_transactional: bool,
) -> Option<(i64, i16)> {
    let shows_epoch = presentation.shows(Detail::Epochs) && is_transactional && !observer.snapshot.is_live();
    if shows_epoch || presentation.shows(Detail::SequenceNumbers) {
        observer.snapshot.lab.running_client(client)?.producer_id_and_epoch()
    } else {
        None
    }
}

/// The name of the other client whose program drives this one. It is `None` for a client with its own program.
fn owner_name(observer: &Observer<'_>, client: usize) -> Option<String> {
    let lab = observer.snapshot.lab;
    let owner = lab.programs().owner_of(client);
    if owner == client {
        return None;
    }
    Some(lab.experiment().clients.get(owner)?.name.clone())
}

/// The line, from 0, that a client's program is executing, or at which it has crashed.
fn current_line(observer: &Observer<'_>, client: usize, status: ProcessStatus, history: &ClientHistory) -> Option<u32> {
    let programs = observer.snapshot.lab.programs();
    let has_own_program_crashed = status == ProcessStatus::Crashed && programs.owner_of(client) == client;
    if !has_own_program_crashed {
        return programs.line_of(client);
    }

    // The history has the line only if one of the program's own statements has caused the crash.
    history.crash_line.or_else(|| last_java_line(observer, client))
}

/// The line, from 0, that a client's Java program executed last before it ended. `None` for any other program.
fn last_java_line(observer: &Observer<'_>, client: usize) -> Option<u32> {
    let diagram = observer.snapshot.diagram;
    // A restarted program has ended several times. Its latest end is the one wanted here.
    let line_from_one = diagram.line_before_end(client, observer.snapshot.event_count, /* ends_to_skip */ 0)?;
    Some(line_from_one - 1)
}

fn is_group_member(observer: &Observer<'_>, client: usize, status: ProcessStatus, history: &ClientHistory) -> bool {
    match observer.group_of(client) {
        Some(_) => observer.member(client).is_some(),
        // The group is unknown while its coordinator is down, so the client's history decides.
        None => history.member_id.is_some() && status != ProcessStatus::Closed,
    }
}

/// Whether the last call of a client's program has not returned yet.
pub(super) fn is_blocked(observer: &Observer<'_>, client: usize) -> bool {
    let Some(calls) = observer.snapshot.diagram.calls.get(&client) else { return false };

    // The user may have rewound the run, so the list can also have calls that lie after the snapshot.
    let has_happened = |event: u64| event < observer.snapshot.event_count;
    let calls_so_far = &calls[..calls.partition_point(|call| has_happened(call.began_in))];
    calls_so_far
        .last()
        .is_some_and(|call| !call.returned_in.is_some_and(has_happened))
}
