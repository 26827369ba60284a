//! The cards of *real* clients, which are Kafka clients outside the simulator. A *card* is the box that shows a client.
//! A real client's state is not visible, so its card has only what its frames show.
//!
//! All clients with one `client.id` share a *lane*, which is a column of the sequence view. Each gets its own card.

use super::TopicFilter;
use super::clients::{Card, acks_text};
use super::network::network;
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

pub(super) fn cards(observer: &Observer<'_>, is_drawn: TopicFilter<'_>, options: &SceneOptions) -> Vec<ClientView> {
    let lab = observer.snapshot.lab;
    let empty = ClientHistory::default();
    let mut cards = Vec::new();
    let mut disconnected = 0;

    // The loop goes from the newest client to the oldest, so that `DISCONNECTED_MAX` leaves out the oldest ones.
    for (lane, &Lane { process, .. }) in observer.snapshot.diagram.lanes.iter().enumerate().rev() {
        // Only a lane of real clients has a frame observer, which infers the clients from their traffic.
        let Some(frames) = lab.frame_observer(process) else { continue };
        // A `client.id` whose frames show no producer or consumer is drawn as an admin client.
        let admin = [RealClient::new(frames.client_id().to_owned(), ClientKind::Admin)];
        let clients = if frames.clients().is_empty() { &admin } else { frames.clients() };
        for (index, client) in clients.iter().enumerate().rev() {
            if !options.has_card(&client.name) {
                continue;
            }

            // Some connections carry only requests that name no producer or member, and so belong to no particular
            // client. If the `client.id` has just one client, all its connections count.
            let is_connected = if clients.len() == 1 { frames.is_connected() } else { !client.connections.is_empty() };
            if !is_connected {
                disconnected += 1;
                if disconnected > DISCONNECTED_MAX {
                    continue;
                }
            }

            let client_ref = ClientRef::Real(process, index);
            let history = observer.history.undeclared_clients.get(&client_ref).unwrap_or(&empty);
            // The network state is that of a whole lane, so it is shown only for a client that has the lane to itself.
            let has_own_lane = is_connected && clients.len() == 1;

            cards.push(ClientView {
                status: if is_connected { ProcessStatus::Running } else { ProcessStatus::Closed },
                acks: client.acks.map(acks_text),
                group: client.group.clone(),
                is_member: is_member(observer, client, is_connected),
                transactional_id: client.transactional_id.clone(),
                read_committed: client.is_read_committed,
                assignment: if is_connected { client.assignment.iter().cloned().collect() } else { Vec::new() },
                error: client.error.map(|(_, error)| error.name()),
                network: if has_own_lane { network(observer, lane, client.acks == Some(0)) } else { None },
                real: Some(RealClientView {
                    client_id: frames.client_id().to_owned(),
                    producer_id: client.producer_id.map(js_safe),
                    member_id: client.member_id.clone().filter(|id| !id.is_empty()),
                    committed: committed_views(client),
                    retries: history.retries,
                }),
                ..Card { observer, client_ref, history, is_drawn, options }.records(&client.name, client.kind)
            });
        }
    }

    cards.reverse();
    cards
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
