//! CreatePartitions (key 37).

use crate::protocol::wire::schema::message;

message! {
    /// Increases the partition count of topics, or only validates the change.
    pub struct CreatePartitionsRequest: request 37, versions 0..=3, flexible 2.. {
        topics: Vec<CreatePartitionsTopic>,
        timeout_ms: i32,
        validate_only: bool,
    }

    /// A topic and its new total partition count.
    pub struct CreatePartitionsTopic {
        name: String,
        count: i32,
        assignments: Option<Vec<CreatePartitionsAssignment>>,
    }

    /// The replicas of one new partition, chosen by the client.
    pub struct CreatePartitionsAssignment {
        broker_ids: Vec<i32>,
    }

    /// The result for each topic.
    pub struct CreatePartitionsResponse: response 37, versions 0..=3, flexible 2.. {
        throttle_time_ms: i32,
        results: Vec<CreatePartitionsTopicResult>,
    }

    /// The result for one topic.
    pub struct CreatePartitionsTopicResult {
        name: String,
        error_code: i16,
        error_message: Option<String>,
    }
}
