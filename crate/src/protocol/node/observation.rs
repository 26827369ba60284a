//! Facts about a real client (a user's own program, connected to the cluster), derived from its requests and responses.

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::{ConsumerRecord, TopicPartition};

/// A fact about a real client. `client` numbers the producers and consumers that share one `client.id`, from 0.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Observation {
    /// A batch of the Produce request that this event sends. Each attempt is a batch of its own.
    Batch {
        client: usize,
        batch: u64,
        partition: TopicPartition,
        acks: i16,
        /// The batch's producer id, or −1 without idempotence.
        producer_id: i64,
        is_transactional: bool,
        records: Vec<ObservedRecord>,
    },
    /// One partition of a Fetch response, without an error.
    Fetched {
        client: usize,
        /// The group for which the consumer fetches, if the frames show it.
        group: Option<String>,
        partition: TopicPartition,
        fetch_offset: i64,
        /// The offset after the last complete batch, or `fetch_offset` if there is none.
        next_offset: i64,
        /// The number of records, without transaction markers, and without those before `fetch_offset`.
        records: u32,
        /// The last of those records, each with the first bytes of its key and value.
        newest: Vec<ConsumerRecord>,
        high_watermark: i64,
        last_stable_offset: i64,
        is_read_committed: bool,
    },
    /// The first error in a response.
    Error { client: usize, api_key: i16, error_code: i16 },
    /// The acquired records of one partition in a ShareFetch response. The fields are those of `Fetched`.
    Acquired { client: usize, partition: TopicPartition, records: u32, newest: Vec<ConsumerRecord> },
    /// One partition of an OffsetCommit response, with an error.
    #[non_exhaustive]
    CommitFailed { client: usize, group: String, partition: TopicPartition, offset: i64, error_code: i16 },
    /// One partition of a Produce response, with an error.
    #[non_exhaustive]
    Rejected {
        client: usize,
        partition: TopicPartition,
        error_code: i16,
        /// Whether a producer normally retries this error by itself.
        is_retriable: bool,
        /// A hash of each record's key and value.
        #[serde(skip)]
        payloads: Vec<u64>,
    },
    /// One partition of the OffsetCommit request that this event sends.
    #[non_exhaustive]
    CommitSent { group: String, partition: TopicPartition, offset: i64 },
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ObservedRecord {
    /// Records of one `client.id` are numbered in the order of their first attempts. A retry keeps the number, even if
    /// it goes to another partition.
    pub id: u64,
    pub is_retry: bool,
    /// Whether it is a retry whose first attempt had other headers.
    pub(crate) has_other_headers: bool,
    /// A hash of its key and value.
    #[serde(skip)]
    pub(crate) payload: u64,
    pub(crate) timestamp: i64,
    /// The first bytes of the key.
    pub key: Option<Bytes>,
    /// The first bytes of the value.
    pub value: Option<Bytes>,
}
