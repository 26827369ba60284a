//! Maps Kafka's error codes to exception class names and default messages (from
//! org.apache.kafka.common.protocol.Errors, 4.3.0).

use crate::node::{Exception, TopicPartition};
use crate::wire::ErrorCode;

/// The exception for an error code, with its default message. As in Kafka's clients, an unknown code maps to
/// UNKNOWN_SERVER_ERROR.
pub(crate) fn exception(error: ErrorCode) -> Exception {
    exception_with(error, None)
}

/// The exception for an error code. `message` overrides the default message.
pub(crate) fn exception_with(error: ErrorCode, message: Option<&str>) -> Exception {
    let index = usize::try_from(error.0).ok().and_then(|code| code.checked_sub(1));
    let (class, default) = index.and_then(|index| CLASSES.get(index)).unwrap_or(&UNKNOWN_SERVER_ERROR);
    Exception::new(class, message.unwrap_or(default).to_owned())
}

/// An error code of a response as a `Result`.
pub(super) fn check(error_code: i16) -> Result<(), ErrorCode> {
    if error_code == 0 { Ok(()) } else { Err(ErrorCode(error_code)) }
}

pub(crate) fn illegal_argument(message: impl Into<String>) -> Exception {
    Exception::new("IllegalArgumentException", message.into())
}

pub(super) fn illegal_state(message: impl Into<String>) -> Exception {
    Exception::new("IllegalStateException", message.into())
}

pub(super) fn timeout(message: String) -> Exception {
    Exception::new("TimeoutException", message)
}

pub(super) fn topic_authorization(topic: &str) -> Exception {
    Exception::new("TopicAuthorizationException", format!("Not authorized to access topics: [{topic}]"))
}

/// What the constructor of OffsetAndMetadata checks.
pub(super) fn check_offsets(offsets: &[(TopicPartition, i64)]) -> Result<(), Exception> {
    if offsets.iter().any(|(_, offset)| *offset < 0) {
        Err(illegal_argument("Invalid negative offset"))
    } else {
        Ok(())
    }
}

/// Whether it is one of Kafka's RetriableExceptions.
pub(super) fn is_retriable(exception: &Exception) -> bool {
    (1..).zip(CLASSES).any(|(code, (class, _))| *class == exception.class && ErrorCode(code).is_retriable())
}

/// Whether it is one of Kafka's ApiExceptions, which a producer passes to the callback. `send()` throws the others.
pub(super) fn is_api_exception(exception: &Exception) -> bool {
    !matches!(exception.class, "IllegalArgumentException" | "IllegalStateException" | "KafkaException")
}

const UNKNOWN_SERVER_ERROR: (&str, &str) =
    ("UnknownServerException", "The server experienced an unexpected error when processing the request.");

/// Indexed by error code minus 1.
#[rustfmt::skip]
const CLASSES: &[(&str, &str)] = &[
    ("OffsetOutOfRangeException", "The requested offset is not within the range of offsets maintained by the server."),
    ("CorruptRecordException", "This message has failed its CRC checksum, exceeds the valid size, has a null key for a compacted topic, or is otherwise corrupt."),
    ("UnknownTopicOrPartitionException", "This server does not host this topic-partition."),
    ("InvalidFetchSizeException", "The requested fetch size is invalid."),
    ("LeaderNotAvailableException", "There is no leader for this topic-partition as we are in the middle of a leadership election."),
    ("NotLeaderOrFollowerException", "For requests intended only for the leader, this error indicates that the broker is not the current leader. For requests intended for any replica, this error indicates that the broker is not a replica of the topic partition."),
    ("TimeoutException", "The request timed out."),
    ("BrokerNotAvailableException", "The broker is not available."),
    ("ReplicaNotAvailableException", "The replica is not available for the requested topic-partition. Produce/Fetch requests and other requests intended only for the leader or follower return NOT_LEADER_OR_FOLLOWER if the broker is not a replica of the topic-partition."),
    ("RecordTooLargeException", "The request included a message larger than the max message size the server will accept."),
    ("ControllerMovedException", "The controller moved to another broker."),
    ("OffsetMetadataTooLarge", "The metadata field of the offset request was too large."),
    ("NetworkException", "The server disconnected before a response was received."),
    ("CoordinatorLoadInProgressException", "The coordinator is loading and hence can't process requests."),
    ("CoordinatorNotAvailableException", "The coordinator is not available."),
    ("NotCoordinatorException", "This is not the correct coordinator."),
    ("InvalidTopicException", "The request attempted to perform an operation on an invalid topic."),
    ("RecordBatchTooLargeException", "The request included message batch larger than the configured segment size on the server."),
    ("NotEnoughReplicasException", "Messages are rejected since there are fewer in-sync replicas than required."),
    ("NotEnoughReplicasAfterAppendException", "Messages are written to the log, but to fewer in-sync replicas than required."),
    ("InvalidRequiredAcksException", "Produce request specified an invalid value for required acks."),
    ("IllegalGenerationException", "Specified group generation id is not valid."),
    ("InconsistentGroupProtocolException", "The group member's supported protocols are incompatible with those of existing members or first group member tried to join with empty protocol type or empty protocol list."),
    ("InvalidGroupIdException", "The group id is invalid."),
    ("UnknownMemberIdException", "The coordinator is not aware of this member."),
    ("InvalidSessionTimeoutException", "The session timeout is not within the range allowed by the broker (as configured by group.min.session.timeout.ms and group.max.session.timeout.ms)."),
    ("RebalanceInProgressException", "The group is rebalancing, so a rejoin is needed."),
    ("InvalidCommitOffsetSizeException", "The committing offset data size is not valid."),
    ("TopicAuthorizationException", "Topic authorization failed."),
    ("GroupAuthorizationException", "Group authorization failed."),
    ("ClusterAuthorizationException", "Cluster authorization failed."),
    ("InvalidTimestampException", "The timestamp of the message is out of acceptable range."),
    ("UnsupportedSaslMechanismException", "The broker does not support the requested SASL mechanism."),
    ("IllegalSaslStateException", "Request is not valid given the current SASL state."),
    ("UnsupportedVersionException", "The version of API is not supported."),
    ("TopicExistsException", "Topic with this name already exists."),
    ("InvalidPartitionsException", "Number of partitions is below 1."),
    ("InvalidReplicationFactorException", "Replication factor is below 1 or larger than the number of available brokers."),
    ("InvalidReplicaAssignmentException", "Replica assignment is invalid."),
    ("InvalidConfigurationException", "Configuration is invalid."),
    ("NotControllerException", "This is not the correct controller for this cluster."),
    ("InvalidRequestException", "This most likely occurs because of a request being malformed by the client library or the message was sent to an incompatible broker. See the broker logs for more details."),
    ("UnsupportedForMessageFormatException", "The message format version on the broker does not support the request."),
    ("PolicyViolationException", "Request parameters do not satisfy the configured policy."),
    ("OutOfOrderSequenceException", "The broker received an out of order sequence number."),
    ("DuplicateSequenceException", "The broker received a duplicate sequence number."),
    ("InvalidProducerEpochException", "Producer attempted to produce with an old epoch."),
    ("InvalidTxnStateException", "The producer attempted a transactional operation in an invalid state."),
    ("InvalidPidMappingException", "The producer attempted to use a producer id which is not currently assigned to its transactional id."),
    ("InvalidTxnTimeoutException", "The transaction timeout is larger than the maximum value allowed by the broker (as configured by transaction.max.timeout.ms)."),
    ("ConcurrentTransactionsException", "The producer attempted to update a transaction while another concurrent operation on the same transaction was ongoing."),
    ("TransactionCoordinatorFencedException", "Indicates that the transaction coordinator sending a WriteTxnMarker is no longer the current coordinator for a given producer."),
    ("TransactionalIdAuthorizationException", "Transactional Id authorization failed."),
    ("SecurityDisabledException", "Security features are disabled."),
    ("OperationNotAttemptedException", "The broker did not attempt to execute this operation. This may happen for batched RPCs where some operations in the batch failed, causing the broker to respond without trying the rest."),
    ("KafkaStorageException", "Disk error when trying to access log file on the disk."),
    ("LogDirNotFoundException", "The user-specified log directory is not found in the broker config."),
    ("SaslAuthenticationException", "SASL Authentication failed."),
    ("UnknownProducerIdException", "This exception is raised by the broker if it could not locate the producer metadata associated with the producerId in question. This could happen if, for instance, the producer's records were deleted because their retention time had elapsed. Once the last records of the producerId are removed, the producer's metadata is removed from the broker, and future appends by the producer will return this exception."),
    ("ReassignmentInProgressException", "A partition reassignment is in progress."),
    ("DelegationTokenDisabledException", "Delegation Token feature is not enabled."),
    ("DelegationTokenNotFoundException", "Delegation Token is not found on server."),
    ("DelegationTokenOwnerMismatchException", "Specified Principal is not valid Owner/Renewer."),
    ("UnsupportedByAuthenticationException", "Delegation Token requests are not allowed on PLAINTEXT/1-way SSL channels and on delegation token authenticated channels."),
    ("DelegationTokenAuthorizationException", "Delegation Token authorization failed."),
    ("DelegationTokenExpiredException", "Delegation Token is expired."),
    ("InvalidPrincipalTypeException", "Supplied principalType is not supported."),
    ("GroupNotEmptyException", "The group is not empty."),
    ("GroupIdNotFoundException", "The group id does not exist."),
    ("FetchSessionIdNotFoundException", "The fetch session ID was not found."),
    ("InvalidFetchSessionEpochException", "The fetch session epoch is invalid."),
    ("ListenerNotFoundException", "There is no listener on the leader broker that matches the listener on which metadata request was processed."),
    ("TopicDeletionDisabledException", "Topic deletion is disabled."),
    ("FencedLeaderEpochException", "The leader epoch in the request is older than the epoch on the broker."),
    ("UnknownLeaderEpochException", "The leader epoch in the request is newer than the epoch on the broker."),
    ("UnsupportedCompressionTypeException", "The requesting client does not support the compression type of given partition."),
    ("StaleBrokerEpochException", "Broker epoch has changed."),
    ("OffsetNotAvailableException", "The leader high watermark has not caught up from a recent leader election so the offsets cannot be guaranteed to be monotonically increasing."),
    ("MemberIdRequiredException", "The group member needs to have a valid member id before actually entering a consumer group."),
    ("PreferredLeaderNotAvailableException", "The preferred leader was not available."),
    ("GroupMaxSizeReachedException", "The group has reached its maximum size."),
    ("FencedInstanceIdException", "The broker rejected this static consumer since another consumer with the same group.instance.id has registered with a different member.id."),
    ("EligibleLeadersNotAvailableException", "Eligible topic partition leaders are not available."),
    ("ElectionNotNeededException", "Leader election not needed for topic partition."),
    ("NoReassignmentInProgressException", "No partition reassignment is in progress."),
    ("GroupSubscribedToTopicException", "Deleting offsets of a topic is forbidden while the consumer group is actively subscribed to it."),
    ("InvalidRecordException", "This record has failed the validation on broker and hence will be rejected."),
    ("UnstableOffsetCommitException", "There are unstable offsets that need to be cleared."),
    ("ThrottlingQuotaExceededException", "The throttling quota has been exceeded."),
    ("ProducerFencedException", "There is a newer producer with the same transactionalId which fences the current one."),
    ("ResourceNotFoundException", "A request illegally referred to a resource that does not exist."),
    ("DuplicateResourceException", "A request illegally referred to the same resource twice."),
    ("UnacceptableCredentialException", "Requested credential would not meet criteria for acceptability."),
    ("InconsistentVoterSetException", "Indicates that the either the sender or recipient of a voter-only request is not one of the expected voters."),
    ("InvalidUpdateVersionException", "The given update version was invalid."),
    ("FeatureUpdateFailedException", "Unable to update finalized features due to an unexpected server error."),
    ("PrincipalDeserializationException", "Request principal deserialization failed during forwarding. This indicates an internal error on the broker cluster security setup."),
    ("SnapshotNotFoundException", "Requested snapshot was not found."),
    ("PositionOutOfRangeException", "Requested position is not greater than or equal to zero, and less than the size of the snapshot."),
    ("UnknownTopicIdException", "This server does not host this topic ID."),
    ("DuplicateBrokerRegistrationException", "This broker ID is already in use."),
    ("BrokerIdNotRegisteredException", "The given broker ID was not registered."),
    ("InconsistentTopicIdException", "The log's topic ID did not match the topic ID in the request."),
    ("InconsistentClusterIdException", "The clusterId in the request does not match that found on the server."),
    ("TransactionalIdNotFoundException", "The transactionalId could not be found."),
    ("FetchSessionTopicIdException", "The fetch session encountered inconsistent topic ID usage."),
    ("IneligibleReplicaException", "The new ISR contains at least one ineligible replica."),
    ("NewLeaderElectedException", "The AlterPartition request successfully updated the partition state but the leader has changed."),
    ("OffsetMovedToTieredStorageException", "The requested offset is moved to tiered storage."),
    ("FencedMemberEpochException", "The member epoch is fenced by the group coordinator. The member must abandon all its partitions and rejoin."),
    ("UnreleasedInstanceIdException", "The instance ID is still used by another member in the consumer group. That member must leave first."),
    ("UnsupportedAssignorException", "The assignor or its version range is not supported by the consumer group."),
    ("StaleMemberEpochException", "The member epoch is stale. The member must retry after receiving its updated member epoch via the ConsumerGroupHeartbeat API."),
    ("MismatchedEndpointTypeException", "The request was sent to an endpoint of the wrong type."),
    ("UnsupportedEndpointTypeException", "This endpoint type is not supported yet."),
    ("UnknownControllerIdException", "This controller ID is not known."),
    ("UnknownSubscriptionIdException", "Client sent a push telemetry request with an invalid or outdated subscription ID."),
    ("TelemetryTooLargeException", "Client sent a push telemetry request larger than the maximum size the broker will accept."),
    ("InvalidRegistrationException", "The controller has considered the broker registration to be invalid."),
    ("TransactionAbortableException", "The server encountered an error with the transaction. The client can abort the transaction to continue using this transactional ID."),
    ("InvalidRecordStateException", "The record state is invalid. The acknowledgement of delivery could not be completed."),
    ("ShareSessionNotFoundException", "The share session was not found."),
    ("InvalidShareSessionEpochException", "The share session epoch is invalid."),
    ("FencedStateEpochException", "The share coordinator rejected the request because the share-group state epoch did not match."),
    ("InvalidVoterKeyException", "The voter key doesn't match the receiving replica's key."),
    ("DuplicateVoterException", "The voter is already part of the set of voters."),
    ("VoterNotFoundException", "The voter is not part of the set of voters."),
    ("InvalidRegularExpression", "The regular expression is not valid."),
    ("RebootstrapRequiredException", "Client metadata is stale. The client should rebootstrap to obtain new metadata."),
    ("StreamsInvalidTopologyException", "The supplied topology is invalid."),
    ("StreamsInvalidTopologyEpochException", "The supplied topology epoch is invalid."),
    ("StreamsTopologyFencedException", "The supplied topology epoch is outdated."),
    ("ShareSessionLimitReachedException", "The limit of share sessions has been reached."),
];
