//! Malformed requests. The expected outcomes were recorded from Apache Kafka 4.3.0 (`edge-replies.json`).

use std::io::{ErrorKind, Read, Write};
use std::net::TcpStream;
use std::time::Duration;

use super::broker_process::{Broker, TIMEOUT, uninterrupted};

/// The state of a connection after a request.
#[derive(Debug, PartialEq, Eq)]
enum Outcome {
    Closed,
    /// Still open, with no response before the timeout.
    Waiting,
    Response(Vec<u8>),
}

fn bytes(hex: &str) -> Vec<u8> {
    (0..hex.len())
        .step_by(2)
        .map(|at| u8::from_str_radix(&hex[at..at + 2], 16).expect("hex"))
        .collect()
}

fn send(address: &str, request: &[u8]) -> Outcome {
    let mut stream = TcpStream::connect(address).expect("the broker accepts");
    stream.write_all(request).expect("the request can be written");
    receive(&mut stream, TIMEOUT)
}

fn receive(stream: &mut TcpStream, timeout: Duration) -> Outcome {
    stream.set_read_timeout(Some(timeout)).expect("a timeout can be set");
    let mut buffer = vec![0; 64 * 1024];
    match uninterrupted(|| stream.read(&mut buffer)) {
        Ok(0) => Outcome::Closed,
        Ok(read) => Outcome::Response(buffer[..read].to_vec()),
        Err(error) if matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut) => Outcome::Waiting,
        Err(error) if matches!(error.kind(), ErrorKind::ConnectionReset | ErrorKind::BrokenPipe) => Outcome::Closed,
        Err(error) => panic!("{error}"),
    }
}

const API_VERSIONS: &str = "0000000e0012000000000066000465646765";

#[test]
fn a_malformed_request_closes_only_its_own_connection() {
    let broker = Broker::start(&["--memory"]);
    let mut other = TcpStream::connect(&broker.address).unwrap();
    let closed = [
        ("unknown api key 999", "0000000e03e7000000000001000465646765"),
        ("api key -1", "0000000effff000000000001000465646765"),
        ("removed api key 4", "0000000f000400000000000100046564676500"),
        ("Vote on a broker listener", "00000012003400000000000100046564676500000000"),
        ("Produce v2, listed and not served", "0000001800000002000000010004656467650001000003e800000000"),
        ("Fetch v3", "0000001f00010003000000010004656467650000000000000000000000000000000000"),
        ("Metadata v14", "000000130003000e000000010004656467650001000000"),
        ("frame length -1", "ffffffff"),
        ("frame length -2147483648", "80000000"),
        ("frame length 0", "00000000"),
        ("frame length 4", "0000000400120000"),
        ("frame length 104857601", "06400001"),
        ("HTTP", "474554202f20485454502f312e310d0a0d0a"),
    ];
    for (case, request) in closed {
        assert_eq!(send(&broker.address, &bytes(request)), Outcome::Closed, "{case}");
        other.write_all(&bytes(API_VERSIONS)).unwrap();
        assert!(matches!(receive(&mut other, TIMEOUT), Outcome::Response(_)), "the other connection, after {case}");
    }
}

#[test]
fn an_incomplete_frame_keeps_the_connection_open() {
    let broker = Broker::start(&["--memory"]);
    let mut largest = TcpStream::connect(&broker.address).unwrap();
    largest.write_all(&bytes("06400000")).unwrap();
    assert_eq!(receive(&mut largest, Duration::from_millis(200)), Outcome::Waiting, "the largest size, no data");
    drop(largest);
    let request = bytes(API_VERSIONS);
    let mut stream = TcpStream::connect(&broker.address).unwrap();
    for piece in request[..request.len() - 1].chunks(3) {
        stream.write_all(piece).unwrap();
    }
    assert_eq!(receive(&mut stream, Duration::from_millis(200)), Outcome::Waiting);
    stream.write_all(&request[request.len() - 1..]).unwrap();
    assert!(matches!(receive(&mut stream, TIMEOUT), Outcome::Response(_)));
}

#[test]
fn an_unsupported_api_versions_request_gets_the_supported_range() {
    let broker = Broker::start(&["--memory"]);
    let request = bytes("000000170012006300000007000465646765000565646765023100");
    let expected = bytes("0000001000000007002300000001001200000004");
    assert_eq!(send(&broker.address, &request), Outcome::Response(expected));
}

#[test]
fn the_broker_keeps_serving_after_random_bytes() {
    let broker = Broker::start(&["--memory"]);
    let mut state = 0x2545_f491_4f6c_dd1d_u64;
    for _ in 0..300 {
        let noise: Vec<u8> = (0..200)
            .map(|_| {
                state ^= state << 13;
                state ^= state >> 7;
                state ^= state << 17;
                (state >> 32) as u8
            })
            .collect();
        let mut stream = TcpStream::connect(&broker.address).unwrap();
        // A valid size and API key let the random bytes pass the size check.
        let _ = stream.write_all(&[0, 0, 0, 200, 0, noise[0] % 68, 0, noise[1] % 14]);
        let _ = stream.write_all(&noise);
    }
    assert!(matches!(send(&broker.address, &bytes(API_VERSIONS)), Outcome::Response(_)));
}

#[test]
fn pipelined_requests_get_responses_in_order() {
    let broker = Broker::start(&["--memory"]);
    let mut stream = TcpStream::connect(&broker.address).unwrap();
    let mut all = Vec::new();
    for correlation_id in 0..50u8 {
        let mut request = bytes(API_VERSIONS);
        request[11] = correlation_id;
        all.extend(request);
    }
    stream.write_all(&all).unwrap();
    stream.set_read_timeout(Some(TIMEOUT)).unwrap();
    for expected in 0..50u8 {
        let mut size = [0; 4];
        stream.read_exact(&mut size).unwrap();
        let mut body = vec![0; u32::from_be_bytes(size) as usize];
        stream.read_exact(&mut body).unwrap();
        assert_eq!(body[..4], [0, 0, 0, expected]);
    }
}
