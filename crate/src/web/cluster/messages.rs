//! The requests and events of an embedded cluster as JavaScript values. Offsets and timestamps are passed as floats,
//! because serializing an integer above 2^53 would throw.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use tsify::Tsify;

use crate::basics::ordered::BTreeMap;
use crate::basics::sorting::SharedSort;
use crate::lab::embedded::{Event, SocketEvent};
use crate::protocol::node::{
    AdminCommand, CloseReason, Command, ConsumerRecord, Duration, Exception, NewTopic, ProducerRecord, Reply, SeekTo,
    TopicPartition,
};

#[derive(Serialize, Deserialize, Tsify)]
pub struct RecordHeader {
    name: String,
    #[tsify(type = "Uint8Array | undefined")]
    value: Option<Bytes>,
}

#[derive(Serialize, Deserialize, Tsify)]
pub struct PartitionOffset {
    topic: String,
    partition: i32,
    offset: f64,
}

#[derive(Serialize, Tsify)]
pub struct ShareOffset {
    topic: String,
    partition: i32,
    offset: f64,
    lag: Option<f64>,
}

#[derive(Deserialize, Tsify)]
#[serde(tag = "type", rename_all = "camelCase")]
pub enum ClientRequest {
    #[serde(rename_all = "camelCase")]
    CreateTopic {
        name: String,
        partitions: i32,
        replication_factor: i16,
        #[tsify(type = "Record<string, string>")]
        config: BTreeMap<String, String>,
    },
    DeleteTopic {
        name: String,
    },
    Reassign {
        topic: String,
        partition: i32,
        replicas: Vec<i32>,
    },
    /// Elects the preferred replica.
    ElectLeader {
        topic: String,
        partition: i32,
    },
    GroupOffsets {
        group: String,
    },
    ShareOffsets {
        group: String,
    },
    DescribeTransaction {
        id: String,
    },
    Send {
        topic: String,
        partition: Option<i32>,
        timestamp: Option<f64>,
        #[tsify(type = "Uint8Array | undefined")]
        key: Option<Bytes>,
        #[tsify(type = "Uint8Array | undefined")]
        value: Option<Bytes>,
        headers: Vec<RecordHeader>,
    },
    EndOffsets {
        topic: String,
        partitions: Vec<i32>,
    },
    Assign {
        topic: String,
        partition: i32,
    },
    Seek {
        topic: String,
        partition: i32,
        offset: f64,
    },
    Position {
        topic: String,
        partition: i32,
    },
    #[serde(rename_all = "camelCase")]
    Poll {
        timeout_ms: u32,
    },
    Commit {
        offsets: Vec<PartitionOffset>,
    },
}

impl From<ClientRequest> for Command {
    fn from(request: ClientRequest) -> Command {
        match request {
            ClientRequest::CreateTopic { name, partitions, replication_factor, config } => {
                let configs = config.into_iter().collect();
                let topic = NewTopic { name, partitions, replication_factor, assignment: Vec::new(), configs };
                Command::Admin(AdminCommand::create_topics(vec![topic]))
            }
            ClientRequest::DeleteTopic { name } => Command::Admin(AdminCommand::DeleteTopics { topics: vec![name] }),
            ClientRequest::Reassign { topic, partition, replicas } => Command::Admin(AdminCommand::Reassign {
                partition: TopicPartition { topic, partition },
                replicas: Some(replicas),
            }),
            ClientRequest::ElectLeader { topic, partition } => Command::Admin(AdminCommand::ElectLeaders {
                partition: TopicPartition { topic, partition },
                unclean: false,
            }),
            ClientRequest::GroupOffsets { group } => Command::Admin(AdminCommand::list_group_offsets(group)),
            ClientRequest::ShareOffsets { group } => Command::Admin(AdminCommand::DescribeGroup { group }),
            ClientRequest::DescribeTransaction { id } => {
                Command::Admin(AdminCommand::DescribeTransaction { transactional_id: id })
            }
            ClientRequest::Send { topic, partition, timestamp, key, value, headers } => {
                let timestamp = timestamp.map(|ms| ms as i64);
                let headers = headers
                    .into_iter()
                    .map(|header| (header.name, header.value))
                    .collect();
                Command::Send(ProducerRecord { topic, partition, timestamp, key, value, headers })
            }
            ClientRequest::EndOffsets { topic, partitions } => {
                let named = partitions
                    .into_iter()
                    .map(|partition| TopicPartition { topic: topic.clone(), partition });
                Command::EndOffsets { partitions: named.collect() }
            }
            ClientRequest::Assign { topic, partition } => {
                Command::Assign { partitions: vec![TopicPartition { topic, partition }] }
            }
            ClientRequest::Seek { topic, partition, offset } => {
                Command::Seek { partition: TopicPartition { topic, partition }, to: SeekTo::Offset(offset as i64) }
            }
            ClientRequest::Position { topic, partition } => {
                Command::Position { partition: TopicPartition { topic, partition } }
            }
            ClientRequest::Poll { timeout_ms } => Command::Poll { timeout: Duration::from_ms(timeout_ms.into()) },
            ClientRequest::Commit { offsets } => {
                let pair = |PartitionOffset { topic, partition, offset }| {
                    (TopicPartition { topic, partition }, (offset as i64).into())
                };
                Command::CommitSync { offsets: Some(offsets.into_iter().map(pair).collect()) }
            }
        }
    }
}

#[derive(Serialize, Tsify)]
pub struct JavaException {
    name: &'static str,
    message: String,
    cause: Option<Box<JavaException>>,
}

impl From<Exception> for JavaException {
    fn from(Exception { class, message, cause }: Exception) -> JavaException {
        JavaException { name: class, message, cause: cause.map(|cause| Box::new((*cause).into())) }
    }
}

#[derive(Serialize, Tsify)]
pub struct FetchedRecord {
    partition: i32,
    offset: f64,
    timestamp: f64,
    #[tsify(type = "Uint8Array | undefined")]
    key: Option<Bytes>,
    #[tsify(type = "Uint8Array | undefined")]
    value: Option<Bytes>,
    headers: Vec<RecordHeader>,
}

impl From<ConsumerRecord> for FetchedRecord {
    fn from(record: ConsumerRecord) -> FetchedRecord {
        FetchedRecord {
            partition: record.partition.partition,
            offset: record.offset as f64,
            timestamp: record.timestamp as f64,
            key: record.key,
            value: record.value,
            headers: record
                .headers
                .into_iter()
                .map(|(name, value)| RecordHeader { name, value })
                .collect(),
        }
    }
}

#[derive(Serialize, Tsify)]
#[serde(tag = "type", rename_all = "camelCase")]
pub enum ClientReply {
    Failed {
        exception: JavaException,
    },
    Acked {
        partition: i32,
        offset: f64,
        timestamp: f64,
    },
    Records {
        records: Vec<FetchedRecord>,
    },
    Offsets {
        offsets: Vec<PartitionOffset>,
    },
    Offset {
        offset: f64,
    },
    ShareOffsets {
        offsets: Vec<ShareOffset>,
    },
    /// Any other success.
    Done,
}

impl From<Reply> for ClientReply {
    fn from(reply: Reply) -> ClientReply {
        match reply {
            Reply::Failed(exception) | Reply::Threw(exception) => ClientReply::Failed { exception: exception.into() },
            Reply::Acked(acked) => ClientReply::Acked {
                partition: acked.partition.partition,
                offset: acked.offset as f64,
                timestamp: acked.timestamp as f64,
            },
            Reply::Polled { records, .. } => {
                ClientReply::Records { records: records.into_iter().map(FetchedRecord::from).collect() }
            }
            Reply::Offsets(mut offsets) => {
                offsets.shared_sort();
                let to_offset = |(TopicPartition { topic, partition }, offset): (TopicPartition, i64)| {
                    PartitionOffset { topic, partition, offset: offset as f64 }
                };
                ClientReply::Offsets { offsets: offsets.into_iter().map(to_offset).collect() }
            }
            Reply::CommittedOffsets(offsets) => {
                let offsets = offsets
                    .into_iter()
                    .map(|(partition, committed)| (partition, committed.offset));
                Reply::Offsets(offsets.collect()).into()
            }
            Reply::Offset(offset) => ClientReply::Offset { offset: offset as f64 },
            Reply::Group(group) => {
                let mut offsets = Vec::new();
                for (TopicPartition { topic, partition }, offset, lag) in group.share_offsets {
                    let lag = (lag >= 0).then_some(lag as f64);
                    offsets.push(ShareOffset { topic, partition, offset: offset as f64, lag });
                }
                ClientReply::ShareOffsets { offsets }
            }
            _ => ClientReply::Done,
        }
    }
}

#[derive(Serialize, Tsify)]
#[serde(tag = "type", rename_all = "camelCase")]
pub enum ClusterEvent {
    Reply {
        call: u64,
        reply: ClientReply,
    },
    BrokersChanged,
    Data {
        socket: u64,
        #[tsify(type = "Uint8Array")]
        bytes: Bytes,
    },
    Forwarded {
        socket: u64,
        total: u64,
    },
    Closed {
        socket: u64,
        reset: bool,
    },
    Warning {
        reason: String,
    },
    MemoryFull {
        reason: String,
    },
    #[serde(rename_all = "camelCase")]
    OldRecords {
        topic: String,
        age_ms: f64,
        retention_ms: f64,
    },
}

impl From<Event> for ClusterEvent {
    fn from(event: Event) -> ClusterEvent {
        match event {
            Event::Reply(call, reply) => ClusterEvent::Reply { call: call.0, reply: reply.into() },
            Event::BrokersChanged => ClusterEvent::BrokersChanged,
            Event::RecordingStopped(reason) => ClusterEvent::Warning { reason },
            Event::LimitReached(reason) => ClusterEvent::Warning { reason: reason.to_owned() },
            Event::MemoryFull(reason) => ClusterEvent::MemoryFull { reason },
            Event::OldRecords { topic, age_ms, retention_ms } => {
                ClusterEvent::OldRecords { topic, age_ms: age_ms as f64, retention_ms: retention_ms as f64 }
            }
            Event::Socket(socket, SocketEvent::Data(bytes)) => ClusterEvent::Data { socket, bytes },
            Event::Socket(socket, SocketEvent::Forwarded(total)) => ClusterEvent::Forwarded { socket, total },
            Event::Socket(socket, SocketEvent::Closed(why)) => {
                ClusterEvent::Closed { socket, reset: why != CloseReason::Finished }
            }
        }
    }
}
