//! All supported messages, one file per API family. Structs have Kafka's names, and fields have Kafka's names in snake
//! case. `Default` yields Kafka's defaults, so use `..Default::default()` for the remaining fields.

pub mod add_offsets_to_txn;
pub mod add_partitions_to_txn;
pub mod administration;
pub mod alter_partition;
pub mod api_versions;
pub mod assign_replicas_to_dirs;
pub mod broker_lifecycle;
pub mod configs;
pub mod consumer_group_describe;
pub mod consumer_group_heartbeat;
pub mod consumer_protocol;
pub mod control_records;
pub mod controller_registration;
pub mod create_partitions;
pub mod create_topics;
pub mod delete_groups;
pub mod delete_records;
pub mod delete_topics;
pub mod describe_cluster;
pub mod describe_groups;
pub mod describe_quorum;
pub mod describe_topic_partitions;
pub mod describe_transactions;
pub mod elect_leaders;
pub mod end_txn;
pub mod envelope;
pub mod fetch;
pub mod find_coordinator;
pub mod group_records;
pub mod heartbeat;
pub mod init_producer_id;
pub mod join_group;
pub mod leave_group;
pub mod list_groups;
pub mod list_offsets;
pub mod list_transactions;
pub mod metadata;
pub mod metadata_records;
pub mod offset_commit;
pub mod offset_delete;
pub mod offset_fetch;
pub mod offset_for_leader_epoch;
pub mod produce;
pub mod quorum;
pub mod reassignments;
pub mod share;
pub mod sync_group;
pub mod transaction_records;
pub mod txn_offset_commit;
pub mod write_txn_markers;

use super::schema::{Kind, Message, Schema};

/// The schemas of all requests, responses and metadata records, for code that decodes without the structs.
static SCHEMAS: &[&Schema] = &[
    produce::ProduceRequest::SCHEMA,
    produce::ProduceResponse::SCHEMA,
    fetch::FetchRequest::SCHEMA,
    fetch::FetchResponse::SCHEMA,
    list_offsets::ListOffsetsRequest::SCHEMA,
    list_offsets::ListOffsetsResponse::SCHEMA,
    metadata::MetadataRequest::SCHEMA,
    metadata::MetadataResponse::SCHEMA,
    api_versions::ApiVersionsRequest::SCHEMA,
    api_versions::ApiVersionsResponse::SCHEMA,
    create_topics::CreateTopicsRequest::SCHEMA,
    create_topics::CreateTopicsResponse::SCHEMA,
    delete_topics::DeleteTopicsRequest::SCHEMA,
    delete_topics::DeleteTopicsResponse::SCHEMA,
    create_partitions::CreatePartitionsRequest::SCHEMA,
    create_partitions::CreatePartitionsResponse::SCHEMA,
    configs::DescribeConfigsRequest::SCHEMA,
    configs::DescribeConfigsResponse::SCHEMA,
    configs::AlterConfigsRequest::SCHEMA,
    configs::AlterConfigsResponse::SCHEMA,
    configs::IncrementalAlterConfigsRequest::SCHEMA,
    configs::IncrementalAlterConfigsResponse::SCHEMA,
    configs::ListConfigResourcesRequest::SCHEMA,
    configs::ListConfigResourcesResponse::SCHEMA,
    delete_records::DeleteRecordsRequest::SCHEMA,
    delete_records::DeleteRecordsResponse::SCHEMA,
    describe_cluster::DescribeClusterRequest::SCHEMA,
    describe_cluster::DescribeClusterResponse::SCHEMA,
    describe_quorum::DescribeQuorumRequest::SCHEMA,
    describe_quorum::DescribeQuorumResponse::SCHEMA,
    describe_topic_partitions::DescribeTopicPartitionsRequest::SCHEMA,
    describe_topic_partitions::DescribeTopicPartitionsResponse::SCHEMA,
    elect_leaders::ElectLeadersRequest::SCHEMA,
    elect_leaders::ElectLeadersResponse::SCHEMA,
    reassignments::AlterPartitionReassignmentsRequest::SCHEMA,
    reassignments::AlterPartitionReassignmentsResponse::SCHEMA,
    reassignments::ListPartitionReassignmentsRequest::SCHEMA,
    reassignments::ListPartitionReassignmentsResponse::SCHEMA,
    init_producer_id::InitProducerIdRequest::SCHEMA,
    init_producer_id::InitProducerIdResponse::SCHEMA,
    offset_for_leader_epoch::OffsetForLeaderEpochRequest::SCHEMA,
    offset_for_leader_epoch::OffsetForLeaderEpochResponse::SCHEMA,
    find_coordinator::FindCoordinatorRequest::SCHEMA,
    find_coordinator::FindCoordinatorResponse::SCHEMA,
    offset_commit::OffsetCommitRequest::SCHEMA,
    offset_commit::OffsetCommitResponse::SCHEMA,
    offset_fetch::OffsetFetchRequest::SCHEMA,
    offset_fetch::OffsetFetchResponse::SCHEMA,
    join_group::JoinGroupRequest::SCHEMA,
    join_group::JoinGroupResponse::SCHEMA,
    heartbeat::HeartbeatRequest::SCHEMA,
    heartbeat::HeartbeatResponse::SCHEMA,
    leave_group::LeaveGroupRequest::SCHEMA,
    leave_group::LeaveGroupResponse::SCHEMA,
    sync_group::SyncGroupRequest::SCHEMA,
    sync_group::SyncGroupResponse::SCHEMA,
    describe_groups::DescribeGroupsRequest::SCHEMA,
    describe_groups::DescribeGroupsResponse::SCHEMA,
    list_groups::ListGroupsRequest::SCHEMA,
    list_groups::ListGroupsResponse::SCHEMA,
    delete_groups::DeleteGroupsRequest::SCHEMA,
    delete_groups::DeleteGroupsResponse::SCHEMA,
    offset_delete::OffsetDeleteRequest::SCHEMA,
    offset_delete::OffsetDeleteResponse::SCHEMA,
    consumer_group_heartbeat::ConsumerGroupHeartbeatRequest::SCHEMA,
    consumer_group_heartbeat::ConsumerGroupHeartbeatResponse::SCHEMA,
    consumer_group_describe::ConsumerGroupDescribeRequest::SCHEMA,
    consumer_group_describe::ConsumerGroupDescribeResponse::SCHEMA,
    add_partitions_to_txn::AddPartitionsToTxnRequest::SCHEMA,
    add_partitions_to_txn::AddPartitionsToTxnResponse::SCHEMA,
    add_offsets_to_txn::AddOffsetsToTxnRequest::SCHEMA,
    add_offsets_to_txn::AddOffsetsToTxnResponse::SCHEMA,
    end_txn::EndTxnRequest::SCHEMA,
    end_txn::EndTxnResponse::SCHEMA,
    write_txn_markers::WriteTxnMarkersRequest::SCHEMA,
    write_txn_markers::WriteTxnMarkersResponse::SCHEMA,
    txn_offset_commit::TxnOffsetCommitRequest::SCHEMA,
    txn_offset_commit::TxnOffsetCommitResponse::SCHEMA,
    describe_transactions::DescribeTransactionsRequest::SCHEMA,
    describe_transactions::DescribeTransactionsResponse::SCHEMA,
    list_transactions::ListTransactionsRequest::SCHEMA,
    list_transactions::ListTransactionsResponse::SCHEMA,
    broker_lifecycle::BrokerRegistrationRequest::SCHEMA,
    broker_lifecycle::BrokerRegistrationResponse::SCHEMA,
    broker_lifecycle::BrokerHeartbeatRequest::SCHEMA,
    broker_lifecycle::BrokerHeartbeatResponse::SCHEMA,
    broker_lifecycle::AllocateProducerIdsRequest::SCHEMA,
    broker_lifecycle::AllocateProducerIdsResponse::SCHEMA,
    envelope::EnvelopeRequest::SCHEMA,
    envelope::EnvelopeResponse::SCHEMA,
    alter_partition::AlterPartitionRequest::SCHEMA,
    alter_partition::AlterPartitionResponse::SCHEMA,
    assign_replicas_to_dirs::AssignReplicasToDirsRequest::SCHEMA,
    assign_replicas_to_dirs::AssignReplicasToDirsResponse::SCHEMA,
    quorum::VoteRequest::SCHEMA,
    quorum::VoteResponse::SCHEMA,
    quorum::BeginQuorumEpochRequest::SCHEMA,
    quorum::BeginQuorumEpochResponse::SCHEMA,
    quorum::EndQuorumEpochRequest::SCHEMA,
    quorum::EndQuorumEpochResponse::SCHEMA,
    quorum::FetchSnapshotRequest::SCHEMA,
    quorum::FetchSnapshotResponse::SCHEMA,
    quorum::UpdateRaftVoterRequest::SCHEMA,
    quorum::UpdateRaftVoterResponse::SCHEMA,
    controller_registration::ControllerRegistrationRequest::SCHEMA,
    controller_registration::ControllerRegistrationResponse::SCHEMA,
    metadata_records::RegisterBrokerRecord::SCHEMA,
    metadata_records::UnregisterBrokerRecord::SCHEMA,
    metadata_records::TopicRecord::SCHEMA,
    metadata_records::PartitionRecord::SCHEMA,
    metadata_records::ConfigRecord::SCHEMA,
    metadata_records::PartitionChangeRecord::SCHEMA,
    metadata_records::FenceBrokerRecord::SCHEMA,
    metadata_records::UnfenceBrokerRecord::SCHEMA,
    metadata_records::RemoveTopicRecord::SCHEMA,
    metadata_records::FeatureLevelRecord::SCHEMA,
    metadata_records::ProducerIdsRecord::SCHEMA,
    metadata_records::BrokerRegistrationChangeRecord::SCHEMA,
    metadata_records::NoOpRecord::SCHEMA,
    metadata_records::BeginTransactionRecord::SCHEMA,
    metadata_records::EndTransactionRecord::SCHEMA,
    metadata_records::AbortTransactionRecord::SCHEMA,
    metadata_records::RegisterControllerRecord::SCHEMA,
    metadata_records::ClearElrRecord::SCHEMA,
    metadata_records::UserScramCredentialRecord::SCHEMA,
    metadata_records::ClientQuotaRecord::SCHEMA,
    metadata_records::RemoveUserScramCredentialRecord::SCHEMA,
    metadata_records::DelegationTokenRecord::SCHEMA,
    metadata_records::RemoveDelegationTokenRecord::SCHEMA,
    metadata_records::AccessControlEntryRecord::SCHEMA,
    metadata_records::RemoveAccessControlEntryRecord::SCHEMA,
    metadata_records::ZkMigrationStateRecord::SCHEMA,
];

/// The schema of a request, a response or a metadata record.
pub fn schema(kind: Kind) -> Option<&'static Schema> {
    SCHEMAS
        .iter()
        .chain(administration::SCHEMAS)
        .chain(share::SCHEMAS)
        .copied()
        .find(|schema| schema.kind == kind)
}
