//! Arguments and results of the client calls for consumer groups and transactions.

use serde::{Deserialize, Serialize};

use super::{AdminCommand, TopicPartition};

/// What a consumer subscribes to.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum SubscribeTo {
    Topics(Vec<String>),
    /// A regular expression that must match the whole topic name. The consumer evaluates it with
    /// `group.protocol=classic`, the coordinator with `group.protocol=consumer`.
    Pattern(String),
    /// A regular expression that the consumer evaluates with either protocol, as Kafka's does a
    /// `java.util.regex.Pattern`.
    ClientPattern(String),
}

/// A method of Kafka's ConsumerRebalanceListener.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[non_exhaustive]
pub enum RebalanceEvent {
    Assigned,
    Revoked,
    /// The partitions may already belong to another member, so a commit would fail.
    Lost,
}

/// A consumer's identity in its group (Kafka's ConsumerGroupMetadata).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct GroupMetadata {
    pub group_id: String,
    /// The member epoch with `group.protocol=consumer`; −1 before the consumer has joined.
    pub generation_id: i32,
    /// Empty before the consumer has joined.
    pub member_id: String,
    pub group_instance_id: Option<String>,
}

impl GroupMetadata {
    /// Metadata without a member, which the coordinator cannot use for fencing.
    pub fn new(group_id: String) -> GroupMetadata {
        GroupMetadata { group_id, generation_id: -1, member_id: String::new(), group_instance_id: None }
    }
}

/// Kafka's ConsumerGroupDescription or ShareGroupDescription.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
#[non_exhaustive]
pub struct GroupDescription {
    pub coordinator: i32,
    /// `classic`, `consumer` or `share`.
    pub protocol: String,
    /// The group's state, such as `Stable`, `Empty`, `PreparingRebalance` or `Reconciling`.
    pub state: String,
    pub assignor: String,
    /// The group epoch. `None` for a classic group, which does not report its generation.
    pub group_epoch: Option<i32>,
    pub members: Vec<MemberDescription>,
    /// Each partition of a share group that has a start offset, with that offset and its lag.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) share_offsets: Vec<(TopicPartition, i64, i64)>,
    /// Whether it is a classic group that only stores offsets.
    #[serde(skip)]
    pub(crate) is_simple: bool,
    #[serde(skip)]
    pub(crate) target_assignment_epoch: Option<i32>,
}

impl GroupDescription {
    /// The group's offset in each partition, with its lag if the broker reports that. A share group's description
    /// already has both. For any other group, `call` is used to list the committed offsets.
    pub(crate) fn offsets<E>(
        &self,
        group: &str,
        call: impl FnOnce(AdminCommand) -> Result<Vec<(TopicPartition, super::OffsetAndMetadata)>, E>,
    ) -> Result<Vec<(TopicPartition, i64, Option<i64>)>, E> {
        if self.protocol == "share" {
            let offsets = self.share_offsets.iter();
            return Ok(offsets
                .map(|(partition, offset, lag)| (partition.clone(), *offset, Some(*lag)))
                .collect());
        }

        let committed = call(AdminCommand::list_group_offsets(group.to_owned()))?;
        Ok(committed
            .into_iter()
            .map(|(partition, committed)| (partition, committed.offset, None))
            .collect())
    }
}

/// Kafka's MemberDescription.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
#[non_exhaustive]
pub struct MemberDescription {
    pub member_id: String,
    pub group_instance_id: Option<String>,
    pub client_id: String,
    pub assignment: Vec<TopicPartition>,
    #[serde(skip)]
    pub(crate) details: MemberDetails,
}

/// The details of a member that only Java programs read. A member of a classic group has only a host.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct MemberDetails {
    pub host: String,
    pub rack: Option<String>,
    pub target_assignment: Option<Vec<TopicPartition>>,
    pub epoch: Option<i32>,
    /// Whether it uses the consumer protocol.
    pub is_upgraded: Option<bool>,
}

/// Kafka's TransactionDescription.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
#[non_exhaustive]
pub struct TransactionDescription {
    pub coordinator: i32,
    /// The transaction's state, such as `Ongoing`, `PrepareCommit` or `CompleteAbort`.
    pub state: String,
    pub producer_id: i64,
    pub producer_epoch: i16,
    pub timeout_ms: i32,
    pub partitions: Vec<TopicPartition>,
    /// When its latest transaction began. It is not part of the trace hash.
    #[serde(skip)]
    pub start_time_ms: Option<i64>,
}
