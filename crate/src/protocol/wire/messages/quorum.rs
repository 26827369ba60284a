//! The KRaft quorum APIs other than Fetch: Vote (52), BeginQuorumEpoch (53), EndQuorumEpoch (54), FetchSnapshot (59)
//! and UpdateRaftVoter (82).
//!
//! Unlike in Kafka's schemas, the leader endpoints are marked ignorable. Kafka omits them explicitly in versions that
//! lack the field.

use crate::protocol::wire::schema::message;
use crate::protocol::wire::{Records, Uuid};

use super::fetch::SnapshotId;

message! {
    /// Requests a vote or a pre-vote (KIP-996).
    pub struct VoteRequest: request 52, versions 0..=2, flexible 0.. {
        cluster_id: Option<String>,
        voter_id: i32 [1.., ignorable] = -1,
        topics: Vec<VoteTopic>,
    }

    /// The log whose leader is to be elected.
    pub struct VoteTopic {
        topic_name: String,
        partitions: Vec<VotePartition>,
    }

    /// The candidate, its epoch, and the end of its log.
    pub struct VotePartition {
        partition_index: i32,
        replica_epoch: i32,
        replica_id: i32,
        replica_directory_id: Uuid [1.., ignorable],
        voter_directory_id: Uuid [1.., ignorable],
        last_offset_epoch: i32,
        last_offset: i64,
        pre_vote: bool [2..],
    }

    /// The vote, and the leader known to the voter.
    pub struct VoteResponse: response 52, versions 0..=2, flexible 0.. {
        error_code: i16,
        topics: Vec<VotedTopic>,
        node_endpoints: Vec<LeaderNode> [1.., tag 0, ignorable],
    }

    /// The results for one topic.
    pub struct VotedTopic {
        topic_name: String,
        partitions: Vec<VotedPartition>,
    }

    /// One partition's vote.
    pub struct VotedPartition {
        partition_index: i32,
        error_code: i16,
        leader_id: i32,
        leader_epoch: i32,
        vote_granted: bool,
    }

    /// Where the leader can be reached.
    pub struct LeaderNode {
        node_id: i32 [1..],
        host: String [1..],
        port: u16 [1..],
    }

    /// Announces that the sender is the leader of a new epoch.
    pub struct BeginQuorumEpochRequest: request 53, versions 0..=1, flexible 1.. {
        cluster_id: Option<String>,
        voter_id: i32 [1.., ignorable] = -1,
        topics: Vec<BegunTopic>,
        leader_endpoints: Vec<LeaderEndpoint> [1.., ignorable],
    }

    /// The log that has a new leader.
    pub struct BegunTopic {
        topic_name: String,
        partitions: Vec<BegunPartition>,
    }

    /// Its leader and epoch.
    pub struct BegunPartition {
        partition_index: i32,
        voter_directory_id: Uuid [1.., ignorable],
        leader_id: i32,
        leader_epoch: i32,
    }

    /// A listener of the leader.
    pub struct LeaderEndpoint {
        name: String [1..],
        host: String [1..],
        port: u16 [1..],
    }

    /// The leader known to the voter.
    pub struct BeginQuorumEpochResponse: response 53, versions 0..=1, flexible 1.. {
        error_code: i16,
        topics: Vec<LedTopic>,
        node_endpoints: Vec<LeaderNode> [1.., tag 0, ignorable],
    }

    /// One topic's leaders.
    pub struct LedTopic {
        topic_name: String,
        partitions: Vec<LedPartition>,
    }

    /// One partition's leader.
    pub struct LedPartition {
        partition_index: i32,
        error_code: i16,
        leader_id: i32,
        leader_epoch: i32,
    }

    /// Announces that the leader resigns, and names its preferred successors.
    pub struct EndQuorumEpochRequest: request 54, versions 0..=1, flexible 1.. {
        cluster_id: Option<String>,
        topics: Vec<EndedTopic>,
        leader_endpoints: Vec<LeaderEndpoint> [1.., ignorable],
    }

    /// The log that loses its leader.
    pub struct EndedTopic {
        topic_name: String,
        partitions: Vec<EndedPartition>,
    }

    /// The preferred successors, ordered by log end offset, highest first.
    pub struct EndedPartition {
        partition_index: i32,
        leader_id: i32,
        leader_epoch: i32,
        preferred_successors: Vec<i32> [..=0, ignorable],
        preferred_candidates: Vec<Candidate> [1.., ignorable],
    }

    /// A preferred successor.
    pub struct Candidate {
        candidate_id: i32 [1..],
        candidate_directory_id: Uuid [1..],
    }

    /// The leader known to the voter.
    pub struct EndQuorumEpochResponse: response 54, versions 0..=1, flexible 1.. {
        error_code: i16,
        topics: Vec<LedTopic>,
        node_endpoints: Vec<LeaderNode> [1.., tag 0, ignorable],
    }

    /// Reads a chunk of a snapshot (KIP-630).
    pub struct FetchSnapshotRequest: request 59, versions 0..=1, flexible 0.. {
        cluster_id: Option<String> [tag 0],
        replica_id: i32 = -1,
        max_bytes: i32 = 0x7fff_ffff,
        topics: Vec<AskedSnapshots>,
    }

    /// The topic whose snapshot is requested.
    pub struct AskedSnapshots {
        name: String,
        partitions: Vec<AskedSnapshot>,
    }

    /// The snapshot id and the byte position to read from.
    pub struct AskedSnapshot {
        partition: i32,
        current_leader_epoch: i32,
        snapshot_id: SnapshotId,
        position: i64,
        replica_directory_id: Uuid [1.., tag 0, ignorable],
    }

    /// Bytes of a snapshot, which may begin and end within a batch.
    pub struct FetchSnapshotResponse: response 59, versions 0..=1, flexible 0.. {
        throttle_time_ms: i32 [ignorable],
        error_code: i16,
        topics: Vec<TopicSnapshots>,
        node_endpoints: Vec<LeaderNode> [1.., tag 0, ignorable],
    }

    /// One topic's snapshots.
    pub struct TopicSnapshots {
        name: String,
        partitions: Vec<PartitionSnapshot>,
    }

    /// A chunk of one partition's snapshot.
    pub struct PartitionSnapshot {
        index: i32,
        error_code: i16,
        snapshot_id: SnapshotId,
        current_leader: SnapshotLeader [tag 0],
        size: i64,
        position: i64,
        unaligned_records: Records,
    }

    /// The leader known to the sender.
    pub struct SnapshotLeader {
        leader_id: i32,
        leader_epoch: i32,
    }

    /// Sent by a voter to update its listeners and supported protocol versions on the leader (KIP-853).
    pub struct UpdateRaftVoterRequest: request 82, versions 0..=0, flexible 0.. {
        cluster_id: Option<String>,
        current_leader_epoch: i32,
        voter_id: i32,
        voter_directory_id: Uuid,
        listeners: Vec<VoterListener>,
        k_raft_version_feature: KRaftVersionRange,
    }

    /// A listener of the voter.
    pub struct VoterListener {
        name: String,
        host: String,
        port: u16,
    }

    /// The quorum protocol versions that the voter supports.
    pub struct KRaftVersionRange {
        min_supported_version: i16,
        max_supported_version: i16,
    }

    /// The result of the update, and the current leader.
    pub struct UpdateRaftVoterResponse: response 82, versions 0..=0, flexible 0.. {
        throttle_time_ms: i32,
        error_code: i16,
        current_leader: CurrentLeader [tag 0],
    }

    /// The leader and where it can be reached.
    pub struct CurrentLeader {
        leader_id: i32 = -1,
        leader_epoch: i32 = -1,
        host: String,
        port: i32,
    }
}
