//! An embedded cluster's limits on buffered bytes, with small values. `npm test -- limits` has the full sizes.

use bytes::Bytes;
use steplog::internals::embedded::{Event, Setup, SocketEvent, SocketInput};
use steplog::wire::messages::fetch::FetchRequest;
use steplog::wire::{Uuid, WireErrorKind, tree};

use crate::embedded::advance;
use crate::recording::{open, scene_at};
use crate::request_faults::{Client, example};

/// `orders` has a record of 900 KB.
fn client_with(key: &str, value: &str) -> Client {
    let mut setup = Setup::default();
    setup.record = true;
    setup.config = [(key.into(), value.into())].into();
    let mut client = Client::with_setup(setup);
    client.send_record("orders", 1, &"x".repeat(900_000));
    client.receive();
    client
}

fn fetch_without_reading(client: &mut Client, requests: usize) {
    client.connect();
    client.cluster.socket_input(client.socket, SocketInput::Paused(true));
    (0..requests).for_each(|_| client.send(4, &FetchRequest { replica_id: -1, ..example(4, Uuid::ZERO) }));
}

fn closed(events: &[Event]) -> Vec<u64> {
    events
        .iter()
        .filter_map(|event| if let Event::Socket(id, SocketEvent::Closed(_)) = event { Some(*id) } else { None })
        .collect()
}

#[test]
fn a_client_that_does_not_read_gets_its_responses_later() {
    let client = &mut client_with("steplog.queued.max.response.bytes", "1");
    fetch_without_reading(client, 20);
    assert_eq!(client.receive().len(), 1);
    client.cluster.socket_input(client.socket, SocketInput::Paused(false));
    assert_eq!((client.receive().len(), client.is_closed), (19, false));
}

#[test]
fn unread_responses_beyond_the_limit_close_stalled_connections_first() {
    let client = &mut client_with("steplog.queued.max.response.bytes", "2000000");
    (0..5).for_each(|_| fetch_without_reading(client, 1));
    assert_eq!(closed(&advance(&mut client.cluster, 2_000)).len(), 3);
    fetch_without_reading(client, 1);
    assert!(matches!(closed(&advance(&mut client.cluster, 100))[..], [stalled] if stalled < client.socket));
    let mut session = open(client);
    scene_at(&mut session, i64::MAX);
    assert_eq!(session.hash().unwrap(), client.cluster.lab().world().trace_hash().value());
}

#[test]
fn a_large_request_waits_until_a_stalled_one_is_closed() {
    let Client { cluster, .. } = &mut client_with("queued.max.request.bytes", "150000000");
    for socket in [8, 9] {
        cluster.socket_input(socket, SocketInput::Open { broker: 1 });
        cluster.socket_input(socket, SocketInput::Data(100_000_000_i32.to_be_bytes().to_vec().into()));
    }
    let is_read = |events: &[Event], socket| events.contains(&Event::Socket(socket, SocketEvent::Forwarded(4)));
    let events = advance(cluster, 2_000);
    assert_eq!((is_read(&events, 8), is_read(&events, 9), closed(&events)), (true, false, vec![]));
    let events = advance(cluster, 2_000);
    assert_eq!((is_read(&events, 9), closed(&events)), (true, vec![8]));
}

#[test]
fn a_socket_without_a_request_is_closed_when_idle() {
    let Client { cluster, .. } = &mut client_with("connections.max.idle.ms", "5000");
    cluster.socket_input(9, SocketInput::Open { broker: 1 });
    assert_eq!([4_000, 2_000].map(|ms| closed(&advance(cluster, ms)).contains(&9)), [false, true]);
}

#[test]
fn the_field_tree_of_a_request_has_the_limit_on_elements() {
    let metadata = [&[0, 3, 0, 1, 0, 0, 0, 1, 0, 0][..], &500_001_i32.to_be_bytes(), &vec![0; 1_000_002]].concat();
    let (tree, error) = tree::request(&Bytes::from(metadata));
    assert!(tree.nodes.len() < 10 && matches!(error.unwrap().kind, WireErrorKind::CountTooLarge { .. }));
}
