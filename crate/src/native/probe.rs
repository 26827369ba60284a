//! Single requests about a cluster, each on a connection of its own: its brokers, topics, leaders and features.

use std::collections::BTreeMap;
use std::io;

use bytes::Bytes;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

use crate::basics::message::{Argument, message};
use crate::kafka::client::admin::requests;
use crate::protocol::disk::Slice;
use crate::protocol::node::{Address, TopicPartition};
use crate::protocol::wire::messages::api_versions::{ApiVersionsRequest, ApiVersionsResponse};
use crate::protocol::wire::messages::list_offsets::ListOffsetsResponse;
use crate::protocol::wire::messages::metadata::{
    MetadataRequest, MetadataRequestTopic, MetadataResponse, MetadataResponsePartition, MetadataResponseTopic,
};
use crate::protocol::wire::{ErrorCode, Message, RequestHeader, decode_response, encode_request};

// Every Kafka from 2.4 on serves these two versions.
const METADATA_VERSION: i16 = 9;
const LIST_OFFSETS_VERSION: i16 = 5;
/// The first version that includes features.
const API_VERSIONS_VERSION: i16 = 3;

/// Enough for the metadata of a million partitions. A peer that claims more does not speak Kafka.
const RESPONSE_BYTES_MAX: u32 = 64 * 1024 * 1024;

const REQUEST_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(5);

/// The pause between two probes that wait for the same thing.
pub(crate) const INTERVAL: std::time::Duration = std::time::Duration::from_millis(50);

/// The addresses of the registered, unfenced brokers, by id.
pub(crate) async fn brokers(bootstrap: &str) -> io::Result<BTreeMap<i32, Address>> {
    let brokers = metadata(bootstrap, Some(Vec::new())).await?.brokers.into_iter();
    let address = |host: String, port: i32| Address { host, port: u16::try_from(port).unwrap_or(0) };
    Ok(brokers
        .map(|broker| (broker.node_id, address(broker.host, broker.port)))
        .collect())
}

pub(crate) async fn topics(bootstrap: &str) -> io::Result<Vec<String>> {
    Ok(metadata(bootstrap, None)
        .await?
        .topics
        .into_iter()
        .filter_map(|topic| topic.name)
        .collect())
}

/// What one broker knows about a partition.
pub(crate) async fn partition(
    broker: &str,
    partition: &TopicPartition,
) -> io::Result<Option<MetadataResponsePartition>> {
    let topic = MetadataRequestTopic { name: Some(partition.topic.clone()), ..Default::default() };
    let topics = metadata(broker, Some(vec![topic])).await?.topics.into_iter();
    Ok(topics
        .flat_map(|topic| topic.partitions)
        .find(|found| found.partition_index == partition.partition))
}

/// Whether the topics' leaders accept requests for their partitions. Kafka lists the leader of a new partition before
/// that broker has created the log.
pub(crate) async fn leaders_serve(bootstrap: &str, topics: &[String]) -> io::Result<bool> {
    let is_pending = |error_code| ErrorCode(error_code).is_retriable();
    let wanted = topics
        .iter()
        .map(|name| MetadataRequestTopic { name: Some(name.clone()), ..Default::default() });
    let MetadataResponse { brokers, topics, .. } = metadata(bootstrap, Some(wanted.collect())).await?;
    if topics.iter().any(|topic| is_pending(topic.error_code)) {
        return Ok(false);
    }

    for broker in brokers {
        let partitions = partitions_led_by(broker.node_id, &topics);
        if partitions.is_empty() {
            continue;
        }

        let request = requests::list_offsets(&partitions, requests::EARLIEST, 0);
        let address = format!("{}:{}", broker.host, broker.port);
        let response: ListOffsetsResponse = send_request(&address, LIST_OFFSETS_VERSION, &request).await?;
        let mut results = response.topics.iter().flat_map(|topic| &topic.partitions);
        if results.any(|result| is_pending(result.error_code)) {
            return Ok(false);
        }
    }
    Ok(true)
}

fn partitions_led_by(broker: i32, topics: &[MetadataResponseTopic]) -> Vec<TopicPartition> {
    let mut partitions = Vec::new();
    for topic in topics {
        for led in topic
            .partitions
            .iter()
            .filter(|partition| partition.leader_id == broker)
        {
            let topic = topic.name.clone().unwrap_or_default();
            partitions.push(TopicPartition { topic, partition: led.partition_index });
        }
    }
    partitions
}

/// Requests the metadata of `topics`. `None` means all topics, and an empty list means only the brokers.
async fn metadata(bootstrap: &str, topics: Option<Vec<MetadataRequestTopic>>) -> io::Result<MetadataResponse> {
    let request = MetadataRequest { topics, allow_auto_topic_creation: false, ..MetadataRequest::default() };
    send_request(bootstrap, METADATA_VERSION, &request).await
}

/// The finalized feature levels. A missing feature is at level 0.
pub(crate) async fn features(bootstrap: &str) -> io::Result<BTreeMap<String, i16>> {
    let request = ApiVersionsRequest {
        client_software_name: "steplog".to_owned(),
        client_software_version: env!("CARGO_PKG_VERSION").to_owned(),
        ..Default::default()
    };
    let response: ApiVersionsResponse = send_request(bootstrap, API_VERSIONS_VERSION, &request).await?;
    Ok(response
        .finalized_features
        .into_iter()
        .map(|feature| (feature.name, feature.max_version_level))
        .collect())
}

pub(crate) async fn send_request<Q: Message, R: Message>(bootstrap: &str, version: i16, request: &Q) -> io::Result<R> {
    let exchange = async {
        let mut stream = connect(bootstrap).await?;
        stream.write_all(&frame(version, request)?).await?;

        let size = stream.read_u32().await?;
        if size > RESPONSE_BYTES_MAX {
            return Err(not_kafka(message!("probe-invalid-size")));
        }

        let mut frame = vec![0; size as usize];
        stream.read_exact(&mut frame).await?;
        let decoded = decode_response(&Bytes::from(frame), version);
        decoded
            .map(|(_, response)| response)
            .map_err(|error| not_kafka(format!("{error:?}")))
    };

    let result = tokio::time::timeout(REQUEST_TIMEOUT, exchange).await;
    result.map_err(|_| {
        io::Error::new(io::ErrorKind::TimedOut, message!("probe-no-response", seconds = REQUEST_TIMEOUT.as_secs()))
    })?
}

/// Connects to the first reachable address of a `bootstrap.servers` list.
async fn connect(bootstrap: &str) -> io::Result<TcpStream> {
    let mut last_error = io::Error::new(io::ErrorKind::InvalidInput, "no address");
    for address in bootstrap.split(',') {
        match TcpStream::connect(address.trim()).await {
            Ok(stream) => return Ok(stream),
            Err(error) => last_error = error,
        }
    }
    Err(last_error)
}

fn frame<Q: Message>(version: i16, request: &Q) -> io::Result<Vec<u8>> {
    let header = RequestHeader::new(Q::SCHEMA.kind.key(), version, 0, "steplog".to_owned());
    let slices = encode_request(&header, request).map_err(|error| not_kafka(format!("{error:?}")))?;
    let bytes = slices.iter().filter_map(|slice| match slice {
        Slice::Bytes(bytes) => Some(bytes.as_ref()),
        // Only records are sent from files, and these requests have none.
        Slice::File(_) => None,
    });
    Ok(bytes.collect::<Vec<&[u8]>>().concat())
}

fn not_kafka(why: impl Argument) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, message!("probe-not-kafka", why))
}
