//! The brokers and controllers of the cluster view, and the network links that a fault has cut.

use super::types::{ExpiringSession, NodeView};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::state::{self, client_of, node_of};
use crate::presentation::history::status::ProcessStatus;
use crate::protocol::config::broker_key;
use crate::protocol::node::Duration;
use crate::simulator::experiment::Role;

/// A broker's heartbeat is overdue once its interval and this much more time have passed.
const HEARTBEAT_DELAY_MAX: Duration = Duration::from_ms(500);

pub(super) fn node_views(observer: &Observer<'_>) -> Vec<NodeView> {
    let lab = observer.snapshot.lab;
    let nodes = lab.experiment().cluster.nodes.iter().filter_map(|node| {
        let process = *lab.servers().get(&node.id)?;
        let responses_to_lose = lab.world().responses_to_lose(process);
        Some(NodeView {
            id: node.id,
            broker: node.roles.contains(&Role::Broker),
            controller: node.roles.contains(&Role::Controller),
            active_controller: observer.active_controller() == Some(node.id),
            status: observer.node_status(node.id)?,
            is_shutting_down: lab.world().is_shutting_down(process),
            responses_to_lose: (responses_to_lose > 0).then_some(responses_to_lose),
            recovered_from: observer.recovered_from(node.id),
            expiring_session: if observer.snapshot.is_live() { expiring_session(observer, node.id) } else { None },
        })
    });
    nodes.collect()
}

/// When the controller will fence a broker that is not running, or whose heartbeat is overdue.
fn expiring_session(observer: &Observer<'_>, broker: i32) -> Option<ExpiringSession> {
    let lab = observer.snapshot.lab;
    let (_, controller) = state::servers(lab).find(|(id, _)| observer.active_controller() == Some(*id))?;
    let last_heartbeat = controller.last_heartbeat_of(broker)?;

    let timeout = controller
        .config()
        .get(broker_key!("broker.session.timeout.ms" as Duration));
    let interval = controller
        .config()
        .get(broker_key!("broker.heartbeat.interval.ms" as Duration));

    let is_overdue = lab.world().now() > last_heartbeat + interval + HEARTBEAT_DELAY_MAX;
    let until_us = (last_heartbeat + timeout).since(lab.begun()?).0;
    let is_expiring = is_overdue || observer.node_status(broker)? != ProcessStatus::Running;
    is_expiring.then_some(ExpiringSession { until_us, timeout_ms: timeout.as_ms() })
}

/// The pairs of processes whose network link is cut, each process by its client's name or its node id.
pub(super) fn cut_links(observer: &Observer<'_>) -> Vec<(String, String)> {
    let lab = observer.snapshot.lab;
    let name = |process| match client_of(lab, process) {
        Some(client) => Some(lab.experiment().clients.get(client)?.name.clone()),
        None => Some(node_of(lab, process)?.to_string()),
    };
    let processes: Vec<_> = lab.servers().values().chain(lab.clients()).copied().collect();

    let mut links = Vec::new();
    for &one in &processes {
        for &other in &processes {
            if one < other && observer.history.is_cut(one, other) {
                links.extend(name(one).zip(name(other)));
            }
        }
    }
    links
}
