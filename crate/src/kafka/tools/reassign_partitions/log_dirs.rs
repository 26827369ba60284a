//! The part of a reassignment that moves replicas between the log directories of a broker (KIP-113).

use super::plan::{ANY_LOG_DIR, Assignment};
use super::{command_failed, fail, plural};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::client::topics::display;
use crate::kafka::tools::admin::{Admin, Attempt, Attempted, result, retry_if_possible};
use crate::kafka::tools::console::{Step, catch};
use crate::kafka::tools::table::join;
use crate::protocol::node::TopicPartition;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::administration::log_dirs::{
    AlterReplicaLogDir, AlterReplicaLogDirTopic, AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse,
};

const DEFAULT_TIMEOUT_MS: u64 = 10_000;

/// A replica, and the log directory of its broker in which it is to be.
#[derive(Debug)]
pub(crate) struct Move {
    broker: i32,
    partition: TopicPartition,
    log_dir: String,
}

impl Move {
    fn replica(&self) -> String {
        replica_name(&self.partition.topic, self.partition.partition, self.broker)
    }
}

/// A replica's name, as Kafka's TopicPartitionReplica prints it.
fn replica_name(topic: &str, partition: i32, broker: i32) -> String {
    format!("{topic}-{partition}-{broker}")
}

/// The replicas for which a plan names a directory. They are sorted by broker, and then by partition, as the plan is.
pub(crate) fn moves(plan: &[Assignment]) -> Vec<Move> {
    let mut moves: Vec<Move> = Vec::new();
    for Assignment { partition, replicas, log_dirs } in plan {
        for (&broker, log_dir) in replicas.iter().zip(log_dirs) {
            if log_dir == ANY_LOG_DIR {
                continue;
            }
            let index = moves.partition_point(|earlier| earlier.broker <= broker);
            moves.insert(index, Move { broker, partition: partition.clone(), log_dir: log_dir.clone() });
        }
    }
    moves
}

pub(crate) fn brokers(moves: &[Move]) -> BTreeSet<i32> {
    let mut brokers = BTreeSet::new();
    brokers.extend(moves.iter().map(|planned| planned.broker));
    brokers
}

/// Log directories by replica name.
#[derive(Debug, Default)]
pub(crate) struct Locations {
    current: BTreeMap<String, String>,
    /// The target directories of the replicas that are being moved.
    future: BTreeMap<String, String>,
}

impl Locations {
    pub(crate) fn describe(brokers: &BTreeSet<i32>, admin: &mut Admin<'_>) -> Step<Locations> {
        let mut locations = Locations::default();
        for &broker in brokers {
            for directory in &admin.describe_log_dirs(broker)? {
                for topic in &directory.topics {
                    for log in &topic.partitions {
                        let paths = if log.is_future_key { &mut locations.future } else { &mut locations.current };
                        paths.insert(replica_name(&topic.name, log.partition_index, broker), directory.log_dir.clone());
                    }
                }
            }
        }
        Ok(locations)
    }

    /// The line of `--verify`.
    pub(crate) fn status(&self, planned: &Move) -> String {
        let Move { broker, partition, log_dir } = planned;
        let replica = planned.replica();
        let partition = display(partition);
        match (self.current.get(&replica), self.future.get(&replica)) {
            (None, _) => format!(
                "Partition {partition} is not found in any live log dir on broker {broker}. There is likely an offline \
                 log directory on the broker."
            ),
            (Some(current), None) if current == log_dir => {
                format!("Reassignment of replica {replica} completed successfully.")
            }
            (Some(current), None) => {
                format!(
                    "Partition {partition} on broker {broker} is not being moved from log dir {current} to {log_dir}."
                )
            }
            (_, Some(future)) if future == log_dir => {
                format!("Reassignment of replica {replica} is still in progress.")
            }
            (_, Some(future)) => {
                format!(
                    "Partition {partition} on broker {broker} is being moved to log dir {future} instead of {log_dir}."
                )
            }
        }
    }

    /// Whether the replica exists and is not being moved.
    pub(crate) fn exists_and_is_not_moving(&self, planned: &Move) -> bool {
        self.current.contains_key(&planned.replica()) && !self.future.contains_key(&planned.replica())
    }

    /// The moves that cancel those of `moves` that are in progress.
    pub(crate) fn reversals(&self, moves: &[Move]) -> Vec<Move> {
        let mut reversals = Vec::new();
        for planned in moves {
            let replica = planned.replica();
            if self.future.contains_key(&replica)
                && let Some(log_dir) = self.current.get(&replica).cloned()
            {
                reversals.push(Move { broker: planned.broker, partition: planned.partition.clone(), log_dir });
            }
        }
        reversals
    }
}

/// Sets the `log_dirs` of these assignments to where the replicas are now. A replica whose broker is down keeps its
/// entry.
pub(crate) fn set_current_log_dirs(current: &mut [Assignment], admin: &mut Admin<'_>) -> Step<()> {
    let running = admin.brokers()?;
    let mut brokers = BTreeSet::new();
    let replicas = current.iter().flat_map(|entry| &entry.replicas);
    brokers.extend(replicas.filter(|id| running.contains_key(id)));

    let locations = Locations::describe(&brokers, admin)?;
    for Assignment { partition, replicas, log_dirs } in current {
        for (broker, log_dir) in replicas.iter().zip(log_dirs) {
            let replica = replica_name(&partition.topic, partition.partition, *broker);
            if let Some(path) = locations.current.get(&replica) {
                log_dir.clone_from(path);
            }
        }
    }
    Ok(())
}

/// Starts the moves, one broker at a time. A broker rejects a move until it has the replica, so the request is retried
/// until the timeout.
pub(crate) fn start(moves: &[Move], timeout_ms: Option<u64>, admin: &mut Admin<'_>) -> Step<()> {
    admin.timeout_ms = timeout_ms.or(Some(DEFAULT_TIMEOUT_MS));

    let mut pending = moves;
    for of_broker in moves.chunk_by(|first, second| first.broker == second.broker) {
        match catch(admin.call("alterReplicaLogDirs", |attempt| alter_log_dirs(of_broker, attempt)))? {
            Ok(()) => pending = &pending[of_broker.len()..],
            Err(exception) if exception.class == "TimeoutException" => {
                let ending = plural(pending.len());
                let replicas = join(pending.iter().map(Move::replica), ",");
                let message = format!("Timed out before log directory move{ending} could be started for: {replicas}");
                return Err(fail(message, admin));
            }
            Err(exception) => return Err(exception.into()),
        }

        for Move { broker, partition, log_dir } in of_broker {
            admin.console.println(format!(
                "Successfully started moving log directory to {log_dir} for replica {} with broker {broker} ",
                display(partition)
            ));
        }
    }

    admin.timeout_ms = None;
    Ok(())
}

/// The request for the moves, grouped by directory and then by topic. The moves must be sorted by partition.
fn alter_request(moves: &[Move]) -> AlterReplicaLogDirsRequest {
    let mut request = AlterReplicaLogDirsRequest::default();
    for Move { partition, log_dir, .. } in moves {
        let index = match request.dirs.iter().position(|dir| dir.path == *log_dir) {
            Some(index) => index,
            None => {
                request
                    .dirs
                    .push(AlterReplicaLogDir { path: log_dir.clone(), ..Default::default() });
                request.dirs.len() - 1
            }
        };

        let dir = &mut request.dirs[index];
        match dir.topics.last_mut() {
            Some(topic) if topic.name == partition.topic => topic.partitions.push(partition.partition),
            _ => dir.topics.push(AlterReplicaLogDirTopic {
                name: partition.topic.clone(),
                partitions: vec![partition.partition],
                ..Default::default()
            }),
        }
    }
    request
}

/// Requests the moves, which all belong to one broker.
fn alter_log_dirs(moves: &[Move], attempt: &mut Attempt<'_>) -> Attempted<()> {
    let broker = attempt.broker(moves[0].broker)?;
    let response: AlterReplicaLogDirsResponse = attempt.send(Some(&broker), alter_request(moves))?;

    for topic in &response.results {
        for entry in &topic.partitions {
            // The broker does not have the replica yet. No other error is retried.
            if ErrorCode(entry.error_code) == ErrorCode::REPLICA_NOT_AVAILABLE {
                retry_if_possible(entry.error_code)?;
            }
            result(entry.error_code, None).map_err(|cause| {
                let replica = replica_name(&topic.topic_name, entry.partition_index, broker.id);
                command_failed(format!("Failed to alter dir for {replica}")).caused_by(cause)
            })?;
        }
    }
    Ok(())
}
