//! The engine behind `createCluster`. tests/package has the tests of the JavaScript API.

use steplog::internals::embedded::{BrokerState, Cluster, Event, Setup, SocketEvent, SocketInput};
use steplog::internals::experiment::NodeCommand;
use steplog::node::{Address, CallId, Duration, Instant, Reply};
use steplog::wire::decode_response;
use steplog::wire::messages::metadata::MetadataResponse;

fn started(brokers: u8) -> Cluster {
    let mut setup = Setup::default();
    setup.brokers = brokers;
    let mut cluster = Cluster::new(&setup).unwrap();
    advance(&mut cluster, 1_000);
    assert!(
        cluster
            .brokers()
            .iter()
            .all(|broker| broker.state == BrokerState::Running)
    );
    cluster
}

pub fn advance(cluster: &mut Cluster, ms: u64) -> Vec<Event> {
    cluster.wake_after(Duration::from_ms(ms), CallId(0));
    let mut events = Vec::new();
    while !events.contains(&Event::Reply(CallId(0), Reply::Done)) {
        events.extend(cluster.run(Instant(u64::MAX), 1_000));
    }
    events
}

/// The brokers in a Metadata v1 response that is requested through the gateway.
fn advertised(cluster: &mut Cluster, socket: u64, broker: i32) -> Vec<String> {
    let request: &[u8] = &[0, 0, 0, 14, 0, 3, 0, 1, 0, 0, 0, 1, 255, 255, 0, 0, 0, 0];
    cluster.socket_input(socket, SocketInput::Open { broker });
    cluster.socket_input(socket, SocketInput::Data(request.into()));
    let frame = advance(cluster, 10).into_iter().find_map(|event| match event {
        Event::Socket(_, SocketEvent::Data(bytes)) => Some(bytes),
        _ => None,
    });
    let (_, response) = decode_response::<MetadataResponse>(&frame.unwrap().slice(4..), 1).unwrap();
    response
        .brokers
        .iter()
        .map(|broker| format!("{}:{}", broker.host, broker.port))
        .collect()
}

#[test]
fn the_hosts_addresses_are_advertised_by_running_and_restarted_brokers() {
    let mut cluster = started(2);
    cluster.command_broker(2, NodeCommand::Kill).unwrap();
    advance(&mut cluster, 3_000);
    let address = |port| Address { host: "127.0.0.1".to_owned(), port };
    cluster.advertise([(1, address(7001)), (2, address(7002))].into());
    assert_eq!(advertised(&mut cluster, 1, 1), ["127.0.0.1:7001"]);
    cluster.command_broker(2, NodeCommand::Start).unwrap();
    advance(&mut cluster, 1_000);
    assert_eq!(advertised(&mut cluster, 2, 2), ["127.0.0.1:7001", "127.0.0.1:7002"]);
}

#[test]
fn the_metadata_log_of_an_idle_cluster_does_not_grow() {
    let mut cluster = started(1);
    let end_offset = cluster.metadata().unwrap().end_offset;
    advance(&mut cluster, 600_000);
    assert_eq!(cluster.metadata().unwrap().end_offset, end_offset);
}
