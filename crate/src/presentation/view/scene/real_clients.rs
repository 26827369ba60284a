//! The cards of *real* clients, which are Kafka clients outside the simulator. A *card* is the box that shows a client.
//! A real client's state is not visible, so its card has only what its frames show.
//!
//! All clients with one `client.id` share a *lane*, which is a column of the sequence view. Each gets its own card.

use super::card::{CardBuilder, acks_text};
use super::network::latest_frame_fault;
use super::selection::TopicFilter;
use super::types::{ClientView, CommittedView, RealClientView, SceneOptions};
use crate::lab::gateway::real_client::RealClient;
use crate::presentation::history::accumulated::{ClientHistory, ClientRef};
use crate::presentation::history::diagram::Lane;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::status::ProcessStatus;
use crate::presentation::view::safe_integer::js_safe;
use crate::simulator::script::ClientKind;

/// How many disconnected clients get a card. They are the newest ones.
const DISCONNECTED_MAX: usize = 8;

pub(super) fn cards(observer: &Observer<'_>, topics: TopicFilter<'_>, options: &SceneOptions) -> Vec<ClientView> {
    let lab = observer.snapshot.lab;
    let empty_history = ClientHistory::default();
    let mut cards = Vec::new();
    let mut disconnected_count = 0;

    // The loop goes from the newest client to the oldest, so that `DISCONNECTED_MAX` leaves out the oldest ones.
    for (lane, &Lane { process, .. }) in observer.snapshot.diagram.lanes.iter().enumerate().rev() {
        // Only a lane of real clients has a frame observer, which infers the clients from their traffic.
        let Some(traffic) = lab.frame_observer(process) else { continue };
        // A `client.id` whose frames show no producer or consumer is drawn as an admin client.
        let admin = [RealClient::new(traffic.client_id().to_owned(), ClientKind::Admin)];
        let clients = if traffic.clients().is_empty() { &admin } else { traffic.clients() };
        for (index, client) in clients.iter().enumerate().rev() {
            if !options.has_card(&client.name) {
                continue;
            }

            // Some connections carry only requests that name no producer or member, and so belong to no particular
            // client. If the `client.id` has just one client, all its connections count.
            let is_connected = if clients.len() == 1 { traffic.is_connected() } else { !client.connections.is_empty() };
            if !is_connected {
                disconnected_count += 1;
                if disconnected_count > DISCONNECTED_MAX {
                    continue;
                }
            }

            let client_ref = ClientRef::Real(process, index);
            let history = observer
                .history
                .undeclared_clients
                .get(&client_ref)
                .unwrap_or(&empty_history);
            // Held and lost frames are found by lane, so they are shown only for a client that has the lane to itself.
            let has_own_lane = is_connected && clients.len() == 1;
            let frame_fault =
                if has_own_lane { latest_frame_fault(observer, lane, client.acks == Some(0)) } else { None };
            let builder = CardBuilder { observer, client_ref, history, topics, options };
            let view = card(&builder, client, traffic.client_id(), is_connected);
            cards.push(ClientView { network: frame_fault, ..view });
        }
    }

    cards.reverse();
    cards
}

fn card(builder: &CardBuilder<'_, '_>, client: &RealClient, client_id: &str, is_connected: bool) -> ClientView {
    ClientView {
        status: if is_connected { ProcessStatus::Running } else { ProcessStatus::Closed },
        acks: client.acks.map(acks_text),
        group: client.group.clone(),
        is_member: is_member(builder.observer, client, is_connected),
        transactional_id: client.transactional_id.clone(),
        read_committed: client.is_read_committed,
        assignment: if is_connected { client.assignment.iter().cloned().collect() } else { Vec::new() },
        error: client.error.map(|(_, error)| error.name()),
        real: Some(RealClientView {
            client_id: client_id.to_owned(),
            producer_id: client.producer_id.map(js_safe),
            member_id: client.member_id.clone().filter(|id| !id.is_empty()),
            committed: committed_views(client),
            retries: builder.history.retries,
        }),
        ..builder.base_view(&client.name, client.kind)
    }
}

/// Whether the client is a member of its group now.
fn is_member(observer: &Observer<'_>, client: &RealClient, is_connected: bool) -> bool {
    match client.group.as_ref().and_then(|id| observer.group(id)) {
        Some(group) => group
            .members
            .iter()
            .any(|member| client.member_id.as_ref() == Some(&member.id)),
        // The group is unknown while its coordinator is down, so the client's own frames decide.
        None => client.member_id.is_some() && is_connected,
    }
}

fn committed_views(client: &RealClient) -> Vec<CommittedView> {
    let views = client
        .committed
        .iter()
        .map(|(partition, offset)| CommittedView { partition: partition.clone(), offset: js_safe(*offset).max(-1) });
    views.collect()
}
