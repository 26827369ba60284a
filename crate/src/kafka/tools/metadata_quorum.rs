//! kafka-metadata-quorum (MetadataQuorumCommand).

use super::admin::{Admin, check, requests};
use super::console::{Invocation, Step, Stop};
use super::options::{BOOTSTRAP_SERVER, COMMAND_CONFIG, Flag, Subcommand, Usage};
use super::table::{join, row, tabbed};
use crate::protocol::wire::messages::describe_quorum::{DescribeQuorumResponse, Node, PartitionData, ReplicaState};

pub(crate) const USAGE: Usage = Usage {
    name: "metadata-quorum",
    about: "Describe the KRaft metadata quorum.",
    subcommands: &[Subcommand {
        name: "describe",
        flags: &["status", "replication", "human-readable"],
        help: "Describe the quorum.",
    }],
    flags: &[
        BOOTSTRAP_SERVER,
        Flag("status", "", "Show the leader, voters and observers."),
        Flag("replication", "", "Show each replica's offset and lag."),
        Flag("human-readable", "", "With --replication: show ages instead of timestamps."),
        COMMAND_CONFIG,
    ],
    unsupported: &["bootstrap-controller", "add-controller", "remove-controller"],
};

pub(crate) fn main(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let options = &invocation.options;
    options.subcommand.ok_or("Missing command: describe")?;
    let shows_status = options.has("status");
    let shows_replication = options.has("replication");
    if !shows_status && !shows_replication {
        return Err("One of --status or --replication must be specified with describe sub-command".into());
    }
    if shows_status && shows_replication {
        return Err("Only one of --status or --replication should be specified with describe sub-command".into());
    }
    if shows_status && options.has("human-readable") {
        return Err("The option --human-readable is only supported along with --replication".into());
    }

    let (cluster_id, response) = admin.call("describeMetadataQuorum", |attempt| {
        // The cluster id is in the Metadata response, for which no topics are requested.
        let no_topics = Some(Default::default());
        let cluster_id = attempt.metadata(no_topics)?.cluster_id.unwrap_or_default();
        let response: DescribeQuorumResponse = attempt.send(None, requests::describe_quorum())?;
        check(response.error_code, response.error_message.as_deref())?;
        for partition in response.topics.iter().flat_map(|topic| &topic.partitions) {
            check(partition.error_code, partition.error_message.as_deref())?;
        }
        Ok((cluster_id, response))
    })?;

    let quorum = response.topics.first().and_then(|topic| topic.partitions.first());
    let leader = quorum.and_then(|quorum| {
        quorum
            .current_voters
            .iter()
            .find(|voter| voter.replica_id == quorum.leader_id)
    });
    let (quorum, leader) = quorum
        .zip(leader)
        .ok_or_else(|| Stop::error("The quorum has no leader.".to_owned()))?;

    let text = if shows_status {
        status(&cluster_id, quorum, leader, &response.nodes)
    } else {
        replication(quorum, leader, options.has("human-readable").then_some(admin.console.wall_ms))
    };
    admin.console.println(text);
    Ok(())
}

fn status(cluster_id: &str, quorum: &PartitionData, leader: &ReplicaState, nodes: &[Node]) -> String {
    let slowest = quorum
        .current_voters
        .iter()
        .min_by_key(|voter| voter.log_end_offset)
        .unwrap_or(leader);
    let lag = leader.log_end_offset.saturating_sub(slowest.log_end_offset);
    let lag_ms = lag_ms(leader, slowest);

    let replicas = |replicas: &[ReplicaState]| {
        format!("[{}]", join(replicas.iter().map(|replica| replica_json(replica, nodes)), ", "))
    };
    let lines = [
        ("ClusterId:", cluster_id.to_owned()),
        ("LeaderId:", quorum.leader_id.to_string()),
        ("LeaderEpoch:", quorum.leader_epoch.to_string()),
        ("HighWatermark:", quorum.high_watermark.to_string()),
        ("MaxFollowerLag:", lag.to_string()),
        ("MaxFollowerLagTimeMs:", lag_ms.to_string()),
        ("CurrentVoters:", replicas(&quorum.current_voters)),
        ("CurrentObservers:", replicas(&quorum.observers)),
    ];
    join(lines.map(|(label, value)| format!("{label:24}{value}")), "\n")
}

/// How much longer ago the voter was last caught up than the leader was.
fn lag_ms(leader: &ReplicaState, voter: &ReplicaState) -> i64 {
    const UNKNOWN: i64 = -1;

    if voter.replica_id == leader.replica_id {
        0
    } else if leader.last_caught_up_timestamp == UNKNOWN || voter.last_caught_up_timestamp == UNKNOWN {
        UNKNOWN
    } else {
        leader
            .last_caught_up_timestamp
            .saturating_sub(voter.last_caught_up_timestamp)
    }
}

fn replica_json(replica: &ReplicaState, nodes: &[Node]) -> String {
    let mut fields = vec![format!("\"id\": {}", replica.replica_id)];
    if !replica.replica_directory_id.is_zero() {
        fields.push(format!("\"directoryId\": \"{}\"", replica.replica_directory_id));
    }

    let listeners = nodes
        .iter()
        .filter(|node| node.node_id == replica.replica_id)
        .flat_map(|node| &node.listeners);
    let endpoints =
        join(listeners.map(|listener| format!("\"{}://{}:{}\"", listener.name, listener.host, listener.port)), ", ");
    if !endpoints.is_empty() {
        fields.push(format!("\"endpoints\": [{endpoints}]"));
    }
    format!("{{{}}}", fields.join(", "))
}

/// The table of `--replication`. With `now_ms`, timestamps are shown as ages.
fn replication(quorum: &PartitionData, leader: &ReplicaState, now_ms: Option<i64>) -> String {
    let time = |timestamp: i64| match now_ms {
        Some(now_ms) if timestamp >= 0 => format!("{} ms ago", now_ms - timestamp),
        _ => timestamp.to_string(),
    };

    let row_of = |replica: &ReplicaState, status: &str| {
        let ReplicaState { replica_id, replica_directory_id, log_end_offset, .. } = replica;
        let lag = leader.log_end_offset.saturating_sub(*log_end_offset);
        let fetched = time(replica.last_fetch_timestamp);
        let caught_up = time(replica.last_caught_up_timestamp);
        row![replica_id, replica_directory_id, log_end_offset, lag, fetched, caught_up, status]
    };

    let followers = quorum
        .current_voters
        .iter()
        .filter(|voter| voter.replica_id != leader.replica_id);
    let mut rows = vec![row_of(leader, "Leader")];
    rows.extend(followers.map(|voter| row_of(voter, "Follower")));
    rows.extend(quorum.observers.iter().map(|observer| row_of(observer, "Observer")));

    let headers =
        ["NodeId", "DirectoryId", "LogEndOffset", "Lag", "LastFetchTimestamp", "LastCaughtUpTimestamp", "Status"];
    tabbed(&headers, rows)
}
