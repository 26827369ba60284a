//! Which nodes a local cluster has, and the keys that connect them.

use std::collections::BTreeMap;
use std::path::Path;

use super::Ports;
use crate::simulator::experiment::Role;

const FIRST_CONTROLLER: i32 = 100;

/// Keys that are set per node, or must be the same on all nodes.
pub(crate) const MANAGED_KEYS: &[&str] = &[
    "node.id",
    "broker.id",
    "process.roles",
    "listeners",
    "advertised.listeners",
    "controller.listener.names",
    "controller.quorum.voters",
    "controller.quorum.bootstrap.servers",
    "log.dir",
    "log.dirs",
    "metadata.log.dir",
];

/// Timeouts with which a failover takes 2 to 4 s. The documentation of `testing` explains each.
pub(crate) const FAST_FAILOVER: [(&str, u32); 5] = [
    ("broker.session.timeout.ms", 2000),
    ("broker.heartbeat.interval.ms", 200),
    ("controller.quorum.fetch.timeout.ms", 1000),
    ("controller.quorum.election.timeout.ms", 500),
    ("replica.fetch.backoff.ms", 100),
];

/// The roles of each node, by id.
pub(crate) type Roles = BTreeMap<i32, Vec<Role>>;

/// Brokers 1, 2, … and dedicated controllers. If `controllers` is `None`, every broker is also a controller.
pub(crate) fn roles(brokers: u16, controllers: Option<u16>) -> Roles {
    let broker_roles = if controllers.is_some() { vec![Role::Broker] } else { vec![Role::Broker, Role::Controller] };
    let brokers = (1..).take(brokers.into()).map(|id| (id, broker_roles.clone()));
    let controllers = (FIRST_CONTROLLER..).take(controllers.unwrap_or(0).into());
    brokers
        .chain(controllers.map(|id| (id, vec![Role::Controller])))
        .collect()
}

/// The ids of the nodes that have `role`.
pub(crate) fn with_role(roles: &Roles, role: Role) -> impl Iterator<Item = i32> {
    roles
        .iter()
        .filter(move |(_, node_roles)| node_roles.contains(&role))
        .map(|(id, _)| *id)
}

/// Every listener, the brokers' first.
pub(crate) fn listeners(roles: &Roles) -> Vec<(i32, Role)> {
    let of = |role| with_role(roles, role).map(move |id| (id, role));
    of(Role::Broker).chain(of(Role::Controller)).collect()
}

/// The keys of one node, whose data is in a subdirectory of `directory`.
pub(crate) fn keys(roles: &Roles, ports: &Ports, id: i32, directory: &Path) -> BTreeMap<String, String> {
    let address = |id, role| ports.direct_address(id, role);
    let endpoints = roles.get(&id).into_iter().flatten().map(|role| match role {
        Role::Broker => ("broker", format!("PLAINTEXT://{}", address(id, Role::Broker))),
        Role::Controller => ("controller", format!("CONTROLLER://{}", address(id, Role::Controller))),
    });
    let (role_names, listeners): (Vec<&str>, Vec<String>) = endpoints.unzip();

    let voters = with_role(roles, Role::Controller).map(|id| format!("{id}@{}", address(id, Role::Controller)));
    let mut keys = vec![
        ("node.id", id.to_string()),
        ("process.roles", role_names.join(",")),
        ("listeners", listeners.join(",")),
        ("log.dirs", directory.join(format!("node-{id}")).display().to_string()),
        ("controller.listener.names", "CONTROLLER".to_owned()),
        ("controller.quorum.voters", voters.collect::<Vec<_>>().join(",")),
        ("group.initial.rebalance.delay.ms", "0".to_owned()),
    ];

    let advertised = ports.address(id, Role::Broker);
    if advertised != address(id, Role::Broker) {
        keys.push(("advertised.listeners", format!("PLAINTEXT://{advertised}")));
    }

    // By default the internal topics need three replicas, two of them in sync. A smaller cluster gets a replica on each
    // broker, and accepts writes with one in sync.
    let brokers = with_role(roles, Role::Broker).count();
    if brokers < 3 {
        keys.extend([
            ("offsets.topic.replication.factor", brokers.to_string()),
            ("share.coordinator.state.topic.replication.factor", brokers.to_string()),
            ("share.coordinator.state.topic.min.isr", "1".to_owned()),
            ("transaction.state.log.replication.factor", brokers.to_string()),
            ("transaction.state.log.min.isr", "1".to_owned()),
        ]);
    }

    keys.into_iter().map(|(key, value)| (key.to_owned(), value)).collect()
}
