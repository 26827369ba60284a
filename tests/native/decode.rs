//! `steplog decode`.

use std::io::Write;
use std::process::{Command, Stdio};

use serde_json::{Value, json};

use super::broker_process::{stderr, steplog};
use crate::support::binary;

/// Recorded between a real client and Apache Kafka 4.3.0: ApiVersions 0 by an aiokafka producer.
const API_VERSIONS_REQUEST: &str = "0012000000000001001361696f6b61666b612d70726f64756365722d31";
/// Recorded: an AllocateProducerIds v0 response with an error.
const ALLOCATE_PRODUCER_IDS_RESPONSE: &str = "000001a10000000000004d00000000000000000000000000";

fn stdout(arguments: &[&str]) -> String {
    let output = steplog(arguments);
    assert_eq!(output.status.code(), Some(0), "{arguments:?}: {}", stderr(&output));
    String::from_utf8(output.stdout).unwrap()
}

/// The stderr of an invalid command, which must exit with 2 and print nothing to stdout.
fn usage_error(arguments: &[&str]) -> String {
    let output = steplog(arguments);
    assert_eq!((output.status.code(), output.stdout.as_slice()), (Some(2), [].as_slice()), "{arguments:?}");
    stderr(&output)
}

#[test]
fn a_request_is_identified_by_its_header() {
    let expected = json!({
        "header": {
            "requestApiKey": 18,
            "requestApiVersion": 0,
            "correlationId": 1,
            "clientId": "aiokafka-producer-1",
        },
        "body": {},
    });
    for arguments in [vec!["decode", API_VERSIONS_REQUEST], vec!["decode", "--request", API_VERSIONS_REQUEST]] {
        let read: Value = serde_json::from_str(&stdout(&arguments)).unwrap();
        assert_eq!(read, expected);
    }
}

#[test]
fn a_response_is_read_by_name_or_key_of_its_api() {
    let expected = json!({
        "header": { "correlationId": 417 },
        "body": { "throttleTimeMs": 0, "errorCode": 77, "producerIdStart": 0, "producerIdLen": 0 },
    });
    for key in ["67", "AllocateProducerIds", "allocateproducerids"] {
        let text = stdout(&["decode", "--response", key, "0", ALLOCATE_PRODUCER_IDS_RESPONSE]);
        assert_eq!(serde_json::from_str::<Value>(&text).unwrap(), expected);
    }
}

#[test]
fn hexadecimal_may_have_spaces_and_come_from_a_pipe() {
    let mut child = Command::new(binary())
        .args(["decode", "-"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("the binary can be started");
    let lines = API_VERSIONS_REQUEST.replace("0001", " 00 01\n");
    child
        .stdin
        .take()
        .expect("a pipe")
        .write_all(lines.as_bytes())
        .unwrap();
    let output = child.wait_with_output().unwrap();
    assert_eq!(String::from_utf8(output.stdout).unwrap(), stdout(&["decode", API_VERSIONS_REQUEST]));
}

#[test]
fn the_tree_gives_every_field_its_bytes() {
    let expected = " 0–4                              header
 0–3   00 00 01 a1                  correlation_id     417
 4     00                           tagged_fields
 5–23                             body
 5–8   00 00 00 00                  throttle_time_ms   0
 9–10  00 4d                        error_code         77 STALE_BROKER_EPOCH
11–18  00 00 00 00 00 00 00 00      producer_id_start  0
19–22  00 00 00 00                  producer_id_len    0
23     00                           tagged_fields
";
    let arguments = ["decode", "--response", "67", "0", "--tree", ALLOCATE_PRODUCER_IDS_RESPONSE];
    assert_eq!(stdout(&arguments), expected);
    let fields: Value = serde_json::from_str(&stdout(&[&arguments[..], &["--json"]].concat())).unwrap();
    let field = json!({ "name": "error_code", "value": "77", "start": 9, "end": 11, "depth": 1 });
    assert_eq!(fields[5], field);
}

#[test]
fn an_error_gives_the_byte_position_and_a_hint() {
    let texts = [
        (vec!["0g"], "byte 0: `g` is not a hexadecimal digit"),
        (vec!["00123"], "byte 2 has one hexadecimal digit, but needs two"),
        (
            vec!["13880000"],
            "byte 0: unknown API key 5000. A request starts with its API key and version, 2 bytes each. For a response, \
             use --response KEY VERSION",
        ),
        (
            vec!["0000002000120000000000010000"],
            "the length prefix of this ApiVersions request says 32 bytes, but 10 follow",
        ),
        (vec![""], "the input contains no bytes"),
        (vec!["[0, 18, 0, 0]"], "byte 0 has one hexadecimal digit, but needs two"),
        (vec!["0000: 0012 0000\n0010: 0000 0001"], "line 2: the offset 0010 does not match the bytes before it"),
        (vec!["0000: 0012\n0000: 0012"], "line 2: a second packet starts here; decode one at a time"),
        (vec!["0000: 0012 00g0"], "line 1: expected hexadecimal bytes after the offset"),
        (vec!["0003006300000001ffff00"], "byte 2: Metadata has versions 0 to 13, not 99"),
        (
            vec!["000300000000"],
            "byte 4 of 6 (Metadata request, correlation_id): 4 bytes are needed and 2 are left; for a response, \
             use --response KEY VERSION",
        ),
        (
            vec!["--response", "3", "0", "000000010000000500000000"],
            "byte 4 of 12 (Metadata response, brokers): 5 elements are announced and 4 bytes are left; check the API \
             and version of the request",
        ),
        (vec!["--response", "3", "14", "00"], "--response: Metadata has versions 0 to 13, not `14`"),
        (
            vec!["--response", "Metdata", "0", "00"],
            "--response: `Metdata` is not the name or key of a Kafka 4.3.0 API (did you mean `Metadata`?)",
        ),
    ];
    for (arguments, text) in texts {
        assert_eq!(usage_error(&[&["decode"], &arguments[..]].concat()), format!("steplog: {text}\n"));
    }
}

#[test]
fn a_truncated_frame_shows_a_partial_tree() {
    let output = steplog(&["decode", "--tree", "000300000000"]);
    assert_eq!(output.status.code(), Some(2));
    assert_eq!(
        String::from_utf8(output.stdout)
            .unwrap()
            .lines()
            .nth(1)
            .map(str::trim_end),
        Some("0–1  00 03                        request_api_key      3 Metadata")
    );
}

#[test]
fn trailing_bytes_are_reported_and_ignored() {
    let output = steplog(&["decode", &format!("{API_VERSIONS_REQUEST}0000")]);
    assert_eq!(output.status.code(), Some(0));
    let text = "steplog: the body ends at byte 29; 2 bytes after it are ignored, as Kafka ignores them\n";
    assert_eq!(stderr(&output), text);
}

const INPUTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/inputs");

fn decode_file(path: impl AsRef<std::path::Path>, arguments: &[&str]) -> Value {
    let path = std::path::Path::new(INPUTS).join(path);
    let file = std::fs::File::open(&path).unwrap();
    let output = Command::new(binary())
        .arg("decode")
        .args(arguments)
        .arg("-")
        .stdin(file)
        .output()
        .unwrap();
    assert!(output.status.success() && !stderr(&output).contains("ignored"), "{path:?}: {}", stderr(&output));
    serde_json::from_slice(&output.stdout).unwrap()
}

fn api_versions(client_id: &str) -> Value {
    let header = json!({ "requestApiKey": 18, "requestApiVersion": 0, "correlationId": 1, "clientId": client_id });
    json!({ "header": header, "body": {} })
}

#[test]
fn every_dump_format_gives_the_same_request() {
    for file in ["wireshark.hex", "with-0x.hex"] {
        assert_eq!(decode_file(file, &[]), api_versions("me"), "{file}");
    }
    // Long enough for `*` lines, with the formats' delimiters, and with a text column that looks like hexadecimal.
    let client_id = format!("a|b */ \"c\" {}cafe01f", "x".repeat(53));
    let files: Vec<_> = std::fs::read_dir(format!("{INPUTS}/dumps"))
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .collect();
    assert_eq!(files.len(), 20);
    for file in files {
        assert_eq!(decode_file(&file, &[]), api_versions(&client_id), "{file:?}");
    }
}

#[test]
fn a_length_prefix_is_recognized() {
    let response = decode_file("response-with-size.hex", &["--response", "InitProducerId", "0"]);
    assert_eq!((&response["header"]["correlationId"], &response["body"]["producerId"]), (&json!(7), &json!(1000)));
    let output = steplog(&["decode", &"0000000a00120000000000010000".repeat(2)]);
    assert_eq!(stderr(&output), "steplog: skipped the 4-byte length prefix\nsteplog: decoded the first of 2 frames\n");
}

#[test]
fn input_that_parses_both_ways_says_which_was_used() {
    // A ListGroups v0 response: correlation id 10 with one group, or a prefix, correlation id 0 and error code 1.
    let arguments = ["decode", "--response", "ListGroups", "0", "0000000a", "00000000", "0001", "00000000"];
    let output = steplog(&arguments);
    assert_eq!(stderr(&output), "steplog: assumed no length prefix; the input also parses with --length-prefix yes\n");
    let correlation_id = |text: &str| serde_json::from_str::<Value>(text).unwrap()["header"]["correlationId"].clone();
    assert_eq!(correlation_id(&stdout(&arguments)), 10);
    assert_eq!(correlation_id(&stdout(&[&arguments[..], &["--length-prefix", "yes"]].concat())), 0);
}

#[test]
fn a_truncated_string_is_not_shown_as_null() {
    let output = steplog(&["decode", "--tree", "000300010000000700026d650000000200066f72"]);
    assert!(String::from_utf8_lossy(&output.stdout).ends_with("(unreadable)\n"), "{output:?}");
}

#[test]
fn an_api_and_its_version_can_be_spelled_as_in_kafkas_logs() {
    let decode = |api, version| stdout(&["decode", "--response", api, version, "00000001000000000000"]);
    assert_eq!(decode("API_VERSIONS", "v0"), decode("ApiVersions", "0"));
}
