//! Keys and values as text: strings, control records, and the records of Kafka's internal topics as JSON.

use std::borrow::Cow;

use base64::prelude::{BASE64_STANDARD, Engine};
use bytes::Bytes;

use super::input::field;
use crate::kafka::metadata::MetadataRecord;
use crate::kafka::tools::record_types::{Coordinator, GROUP_METADATA, VERSION_BYTES, versioned};
use crate::protocol::record::{ControlRecordType, Record};
use crate::protocol::wire::json::to_json;
use crate::protocol::wire::messages::consumer_protocol::{ConsumerProtocolAssignment, ConsumerProtocolSubscription};
use crate::protocol::wire::messages::control_records::{
    KRaftVersionRecord, LeaderChangeMessage, SnapshotFooterRecord, SnapshotHeaderRecord, VotersRecord,
};
use crate::protocol::wire::messages::group_records::GroupMetadataValue;
use crate::protocol::wire::prefixed::read_prefix;
use crate::protocol::wire::{WireError, decode, record_type};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Decoder {
    String,
    ClusterMetadata,
    Coordinator(Coordinator),
}

/// Appends ` key: … payload: …`, with `prefix` in place of the first space.
pub(super) fn print_contents(decoder: Decoder, record: &Record<'_>, mut prefix: &str, out: &mut String) {
    let (key, payload) = match decoder {
        Decoder::String => (record.key.map(utf8), record.value.map(utf8)),
        Decoder::Coordinator(coordinator) => {
            let (key, payload) = coordinator_record(coordinator, record);
            (Some(Cow::Owned(key)), payload.map(Cow::Owned))
        }
        Decoder::ClusterMetadata => {
            let skipped = |error| format!("Error at {}, skipping. {error}", record.offset);
            let payload = metadata_record(&bytes(record.value)).unwrap_or_else(skipped);
            (None, Some(Cow::Owned(payload)))
        }
    };

    for (label, text) in [("key: ", key), ("payload: ", payload)] {
        if let Some(text) = text {
            out.extend([prefix, label, &text]);
            prefix = " ";
        }
    }
}

/// Converts bytes to text. Validating is several times faster than the lossy conversion, and most text is valid.
fn utf8(bytes: &[u8]) -> Cow<'_, str> {
    str::from_utf8(bytes).map_or_else(|_| String::from_utf8_lossy(bytes), Cow::Borrowed)
}

fn bytes(slice: Option<&[u8]>) -> Bytes {
    Bytes::copy_from_slice(slice.unwrap_or_default())
}

pub(super) fn control_record(record: &Record<'_>) -> String {
    let value = bytes(record.value);
    // The value of a transaction marker is a version of two bytes, and then the coordinator's epoch.
    let marker = |end| format!("endTxnMarker: {end} coordinatorEpoch: {}", i32::from_be_bytes(field(&value, 2)));
    // These messages have their version as their first field, so there is no prefix to skip.
    const NO_PREFIX: usize = 0;
    let (label, json) = match ControlRecordType::of(record) {
        Some(ControlRecordType::Abort) => return marker("ABORT"),
        Some(ControlRecordType::Commit) => return marker("COMMIT"),
        Some(ControlRecordType::LeaderChange) => ("LeaderChange:", versioned::<LeaderChangeMessage>(&value, NO_PREFIX)),
        Some(ControlRecordType::SnapshotHeader) => {
            ("SnapshotHeader", versioned::<SnapshotHeaderRecord>(&value, NO_PREFIX))
        }
        Some(ControlRecordType::SnapshotFooter) => {
            ("SnapshotFooter", versioned::<SnapshotFooterRecord>(&value, NO_PREFIX))
        }
        Some(ControlRecordType::KraftVersion) => ("KRaftVersion", versioned::<KRaftVersionRecord>(&value, NO_PREFIX)),
        Some(ControlRecordType::KraftVoters) => ("KRaftVoters", versioned::<VotersRecord>(&value, NO_PREFIX)),
        None => {
            // The key is a version of two bytes, and then the type.
            let id = i16::from_be_bytes(field(record.key.unwrap_or_default(), 2));
            return format!("controlType: UNKNOWN({id})");
        }
    };
    format!("{label} {}", json.unwrap_or_else(|error| format!("Error at offset {}, skipping. {error}", record.offset)))
}

fn metadata_record(value: &Bytes) -> Result<String, WireError> {
    let (_, version, _) = record_type(value)?;
    let (name, data) = MetadataRecord::decode(value)?.name_and_json(version);

    // Kafka prints `TopicRecord` as `TOPIC_RECORD`.
    let mut constant = String::new();
    for character in name.chars() {
        if character.is_ascii_uppercase() && !constant.is_empty() {
            constant.push('_');
        }
        constant.push(character.to_ascii_uppercase());
    }
    Ok(format!(r#"{{"type":"{constant}","version":{version},"data":{data}}}"#))
}

/// The record's key and payload as JSON. As in Kafka, an error takes the place of the key.
fn coordinator_record(coordinator: Coordinator, record: &Record<'_>) -> (String, Option<String>) {
    decode_coordinator_record(coordinator, record)
        .unwrap_or_else(|error| (format!("Error at offset {}, skipping. {error}", record.offset), None))
}

fn decode_coordinator_record(
    coordinator: Coordinator,
    record: &Record<'_>,
) -> Result<(String, Option<String>), WireError> {
    let key = bytes(record.key);
    let id = read_prefix(&key)?;
    // A record type has the functions that convert its key and its value to JSON.
    let Some(mut record_type) = coordinator.record_type(id) else {
        return Ok((format!("Unknown record type {id} at offset {}, skipping.", record.offset), None));
    };
    if (coordinator, id) == (Coordinator::Group, GROUP_METADATA) {
        record_type.value = group_metadata;
    }

    let key = format!(r#"{{"type":"{id}","data":{}}}"#, (record_type.key)(&key)?);
    let payload = match record.value.map(Bytes::copy_from_slice) {
        Some(value) => {
            format!(r#"{{"version":"{}","data":{}}}"#, read_prefix(&value)?, (record_type.value)(&value)?)
        }
        None => "<DELETE>".to_owned(),
    };
    Ok((key, Some(payload)))
}

/// A classic group, with the subscriptions and assignments of consumers decoded in place of their base64.
fn group_metadata(value: &Bytes) -> Result<String, WireError> {
    let version = read_prefix(value)?;
    let group: GroupMetadataValue = decode(value, VERSION_BYTES, version)?;
    let json = to_json(&group, version);
    if group.protocol_type != "consumer" {
        return Ok(json);
    }

    // Go through the JSON text once, and replace each member's two fields. `rest` is the text that is still to come.
    let mut decoded = String::new();
    let mut rest = json.as_str();
    for member in &group.members {
        let subscription = versioned::<ConsumerProtocolSubscription>(&member.subscription, VERSION_BYTES);
        let assignment = versioned::<ConsumerProtocolAssignment>(&member.assignment, VERSION_BYTES);
        for (name, raw, object) in
            [("subscription", &member.subscription, subscription), ("assignment", &member.assignment, assignment)]
        {
            // Quotes inside JSON strings are escaped, so this can only match the field itself.
            let as_base64 = format!(r#""{name}":"{}""#, BASE64_STANDARD.encode(raw));
            if let (Ok(object), Some((before, after))) = (object, rest.split_once(&as_base64)) {
                decoded += &format!(r#"{before}"{name}":{object}"#);
                rest = after;
            }
        }
    }
    Ok(decoded + rest)
}
