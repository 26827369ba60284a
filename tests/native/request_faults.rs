//! Request faults and the request log of `steplog::testing`.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::time::{Duration, Instant};

use bytes::Bytes;
use steplog::disk::Slice;
use steplog::node::Reply;
use steplog::record::{BatchBuilder, ProducerIdentity};
use steplog::testing::RequestOutcome::{Disconnected, Pending, Responded};
use steplog::testing::{Cluster, Error, RequestFault, RequestFilter, RequestOutcome};
use steplog::wire::messages::fetch::{FetchPartition, FetchRequest, FetchTopic};
use steplog::wire::messages::metadata::{MetadataRequest, MetadataResponse};
use steplog::wire::messages::produce::{PartitionProduceData, ProduceRequest, ProduceResponse, TopicProduceData};
use steplog::wire::{ApiKey, ErrorCode, decode_response};

use super::broker_process::{TIMEOUT, wait_until};
use super::clients::Producer;
use super::testing::values;
use crate::support::shell::{WALL_MS, frame};

/// The last version of Produce and Fetch that has topic names.
const BY_NAME: i16 = 12;

fn start() -> Cluster {
    Cluster::builder().topic("t", 1).start().unwrap()
}

fn outcomes(cluster: &Cluster) -> Vec<(RequestOutcome, Option<&'static str>)> {
    let requests = cluster
        .requests(RequestFilter::default().api(ApiKey::PRODUCE).topic("t"))
        .unwrap();
    requests
        .iter()
        .map(|request| (request.outcome, request.fault))
        .collect()
}

fn produce(value: &str, acks: i16) -> ProduceRequest {
    let mut builder = BatchBuilder::new();
    builder.append(WALL_MS, None, Some(value.as_bytes()), std::iter::empty());
    let records = Some(Slice::Bytes(builder.build(ProducerIdentity::NONE)));
    let partition_data = vec![PartitionProduceData { records, ..Default::default() }];
    let topic = TopicProduceData { name: "t".to_owned(), partition_data, ..Default::default() };
    ProduceRequest { acks, timeout_ms: 60_000, topic_data: vec![topic], ..Default::default() }
}

/// A request that the broker delays, and with it those behind it.
fn slow_fetch() -> Bytes {
    let partitions = vec![FetchPartition { partition_max_bytes: 1 << 20, ..Default::default() }];
    let topics = vec![FetchTopic { topic: "t".to_owned(), partitions, ..Default::default() }];
    frame(BY_NAME, 0, &FetchRequest { max_wait_ms: 200, min_bytes: 1 << 20, topics, ..Default::default() })
}

fn send(cluster: &Cluster, frames: &[Bytes]) -> TcpStream {
    let mut stream = TcpStream::connect(cluster.bootstrap_servers()).unwrap();
    stream.set_read_timeout(Some(TIMEOUT)).unwrap();
    stream.write_all(&frames.concat()).unwrap();
    stream
}

fn receive(stream: &mut TcpStream) -> Bytes {
    let mut size = [0; 4];
    stream.read_exact(&mut size).unwrap();
    let mut response = vec![0; u32::from_be_bytes(size) as usize];
    stream.read_exact(&mut response).unwrap();
    response.into()
}

#[test]
fn only_a_lost_response_without_idempotence_duplicates_a_record() -> Result<(), Error> {
    for (fault, kind, idempotence, expected) in [
        (RequestFault::cut_before(), "cut-before", "false", &["a", "b"][..]),
        (RequestFault::cut_after(), "cut-after", "false", &["a", "b", "b"]),
        (RequestFault::cut_after(), "cut-after", "true", &["a", "b"]),
    ] {
        let cluster = start();
        let fault = cluster.inject(fault.api(ApiKey::PRODUCE).topic("t").skip(1))?;
        let mut producer = Producer::start(&cluster.bootstrap_servers(), &[("enable.idempotence", idempotence)]);
        for value in [b"a", b"b"] {
            assert!(matches!(producer.send("t", value), Some(Reply::Acked(_))));
        }
        assert_eq!(values(&cluster, "t"), expected);
        assert_eq!((fault.hits(), fault.is_active()), (1, false));
        assert_eq!(outcomes(&cluster), [(Responded, None), (Disconnected, Some(kind)), (Responded, None)]);
    }
    Ok(())
}

#[test]
fn cut_after_delivers_a_request_that_waits_behind_another() -> Result<(), Error> {
    let cluster = start();
    cluster.inject(RequestFault::cut_after().api(ApiKey::PRODUCE))?;
    send(&cluster, &[slow_fetch(), frame(BY_NAME, 1, &produce("a", -1))])
        .read_to_end(&mut Vec::new())
        .unwrap();
    assert_eq!(cluster.consume_count("t", 1, TIMEOUT)?[0].value, Some("a".into()));
    Ok(())
}

#[test]
fn an_injected_error_arrives_in_request_order_and_has_no_effect() -> Result<(), Error> {
    let cluster = start();
    let error = ErrorCode::NOT_ENOUGH_REPLICAS;
    cluster.inject(RequestFault::error(error).api(ApiKey::PRODUCE).skip(1).times(2))?;
    let request = |id, value, acks| frame(BY_NAME, id, &produce(value, acks));
    let requests = [slow_fetch(), request(1, "a", 0), request(2, "b", 1), request(3, "c", 1), request(4, "d", 1)];
    let mut stream = send(&cluster, &requests);
    assert_eq!(receive(&mut stream)[..4], [0; 4]);
    for expected in [(2, error.0), (3, error.0), (4, 0)] {
        let (correlation_id, response) = decode_response::<ProduceResponse>(&receive(&mut stream), BY_NAME).unwrap();
        assert_eq!((correlation_id, response.responses[0].partition_responses[0].error_code), expected);
    }
    assert_eq!(values(&cluster, "t"), ["a", "d"]);
    let errors: Vec<_> = cluster
        .requests(RequestFilter::default())?
        .into_iter()
        .map(|request| request.errors)
        .collect();
    assert_eq!(errors, [vec![], vec![], vec![error], vec![error], vec![]]);
    Ok(())
}

#[test]
fn an_error_matches_a_topic_id_and_closes_the_connection_with_acks_0() -> Result<(), Error> {
    let cluster = start();
    cluster.inject(
        RequestFault::error(ErrorCode::NOT_LEADER_OR_FOLLOWER)
            .api(ApiKey::PRODUCE)
            .topic("t"),
    )?;
    let response =
        receive(&mut send(&cluster, &[frame(12, 0, &MetadataRequest { topics: None, ..Default::default() })]));
    let (_, metadata) = decode_response::<MetadataResponse>(&response, 12).unwrap();
    let mut request = produce("a", 0);
    request.topic_data[0].name.clear();
    request.topic_data[0].topic_id = metadata.topics[0].topic_id;
    assert_eq!(
        send(&cluster, &[frame(BY_NAME + 1, 1, &request)])
            .read_to_end(&mut Vec::new())
            .unwrap(),
        0
    );
    assert_eq!(outcomes(&cluster), [(Disconnected, Some("error"))]);
    assert_eq!(values(&cluster, "t"), [""; 0]);
    Ok(())
}

#[test]
fn a_hold_delays_only_its_connection_and_a_kill_disconnects_it() -> Result<(), Error> {
    let mut cluster = start();
    let long = cluster.inject(RequestFault::hold(Duration::from_secs(3600)))?;
    let mut held = send(&cluster, &[frame(BY_NAME, 0, &produce("a", 1))]);
    wait_until("the request is held", || long.hits() == 1);

    let delay = Duration::from_millis(200);
    let started = Instant::now();
    cluster.inject(RequestFault::hold(delay))?;
    receive(&mut send(&cluster, &[frame(BY_NAME, 0, &produce("b", 1))]));
    assert!(started.elapsed() >= delay);
    assert_eq!(values(&cluster, "t"), ["b"]);
    assert_eq!(outcomes(&cluster), [(Pending, Some("hold")), (Responded, Some("hold"))]);

    cluster.kill(1)?;
    assert_eq!(held.read_to_end(&mut Vec::new()).unwrap(), 0);
    assert_eq!(outcomes(&cluster)[0].0, Disconnected);
    Ok(())
}

#[test]
fn a_fault_affects_neither_replication_nor_the_clusters_methods_and_ends_when_cancelled() -> Result<(), Error> {
    let cluster = Cluster::builder()
        .brokers(2)
        .controllers(1)
        .set("min.insync.replicas", 2)
        .topic("t", 1)
        .start()?;
    let fault = cluster.inject(RequestFault::cut_before().until_cancelled())?;
    cluster.produce("t", 0, "a")?;
    assert_eq!(values(&cluster, "t"), ["a"]);
    assert_eq!((fault.hits(), cluster.requests(RequestFilter::default())?), (0, vec![]));

    let mut producer = Producer::start(&cluster.bootstrap_servers(), &[]);
    let sending = std::thread::spawn(move || producer.send("t", b"b"));
    wait_until("the producer has retried", || fault.hits() >= 2);
    fault.cancel();
    assert!(matches!(sending.join().unwrap(), Some(Reply::Acked(_))));
    Ok(())
}

#[test]
fn a_fault_or_filter_that_cannot_match_is_rejected() {
    let cluster = start();
    let error = cluster.inject(RequestFault::cut_after().broker(2)).unwrap_err();
    assert_eq!(error.to_string(), "cannot inject the fault: there is no broker 2; the brokers are 1");
    let error = cluster
        .requests(RequestFilter::default().api(ApiKey::FETCH).group("g"))
        .unwrap_err();
    assert!(
        error
            .to_string()
            .starts_with("cannot list requests: Fetch requests have no group"),
        "{error}"
    );
}

#[test]
fn dropping_a_cluster_stops_it_and_panics_for_a_fault_that_never_happened() {
    let cluster = start();
    let address = cluster.bootstrap_servers();
    let inject = |api| cluster.inject(RequestFault::cut_after().api(api)).unwrap();
    inject(ApiKey::PRODUCE);
    inject(ApiKey::FETCH).cancel();

    let panic = std::thread::spawn(|| drop(cluster)).join().unwrap_err();
    let expected = "steplog: The injected fault `cut-after api=Produce` never happened. Correct it, or cancel it.";
    assert_eq!(panic.downcast_ref::<String>().unwrap(), expected);
    assert!(TcpStream::connect(address).is_err());
}

#[test]
fn an_unused_fault_does_not_replace_the_panic_of_a_test() {
    let test = std::thread::spawn(|| {
        let cluster = start();
        cluster.inject(RequestFault::cut_after()).unwrap();
        panic!("the test's own failure");
    });
    assert_eq!(test.join().unwrap_err().downcast_ref(), Some(&"the test's own failure"));
}
