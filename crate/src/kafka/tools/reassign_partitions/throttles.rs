//! Sets and clears the topic and broker configs that throttle a reassignment (KIP-73).

use super::log_dirs::{self, Move};
use super::plan::{self, Assignment};
use super::plural;
use crate::basics::ordered::BTreeSet;
use crate::kafka::metadata::{BROKER_RESOURCE, TOPIC_RESOURCE};
use crate::kafka::tools::admin::{Admin, ConfigChange, Reassignments};
use crate::kafka::tools::console::Step;
use crate::kafka::tools::java::java_hash_map_order;
use crate::kafka::tools::table::join;

const LEADER_RATE: &str = "leader.replication.throttled.rate";
const FOLLOWER_RATE: &str = "follower.replication.throttled.rate";
const LOG_DIR_RATE: &str = "replica.alter.log.dirs.io.max.bytes.per.second";
const LEADER_REPLICAS: &str = "leader.replication.throttled.replicas";
const FOLLOWER_REPLICAS: &str = "follower.replication.throttled.replicas";

/// A partition's data is copied from `sources` to the other `replicas`.
struct Transfer<'a> {
    topic: &'a str,
    partition: i32,
    sources: Vec<i32>,
    replicas: &'a [i32],
}

/// The transfers of the active reassignments, and then those of the plan's other partitions.
fn transfers<'a>(plan: &'a [Assignment], current: &[Assignment], active: &'a Reassignments) -> Vec<Transfer<'a>> {
    let mut transfers = Vec::new();
    // For an active reassignment, the plan may name new target replicas.
    for (partition, entry) in active {
        let mut sources = entry.replicas.clone();
        sources.retain(|id| !entry.adding.contains(id));
        let target = plan.iter().find(|target| target.partition == *partition);
        let replicas = target.map_or(&entry.replicas, |target| &target.replicas);
        transfers.push(Transfer { topic: &partition.topic, partition: partition.partition, sources, replicas });
    }

    // The partitions that only the plan moves.
    for (Assignment { partition, replicas, .. }, current) in plan.iter().zip(current) {
        if !active.contains_key(partition) {
            let sources = current.replicas.clone();
            transfers.push(Transfer { topic: &partition.topic, partition: partition.partition, sources, replicas });
        }
    }
    transfers
}

/// Throttles the plan together with the active reassignments. `current` has the plan's partitions, in its order.
pub(crate) fn set_between_brokers(
    rate: i64,
    plan: &[Assignment],
    current: &[Assignment],
    active: &Reassignments,
    admin: &mut Admin<'_>,
) -> Step<()> {
    let transfers = transfers(plan, current, active);

    // Each topic lists its throttled replicas as `PARTITION:BROKER`: the sources as leaders, and the new ones as
    // followers.
    let mut topics = plan::topics(plan);
    topics.extend(active.keys().map(|partition| partition.topic.clone()));
    let mut brokers = BTreeSet::new();
    for topic in &topics {
        let mut leaders = BTreeSet::new();
        let mut followers = BTreeSet::new();
        for transfer in transfers.iter().filter(|transfer| transfer.topic == topic) {
            for id in transfer.sources.iter().chain(transfer.replicas) {
                let side = if transfer.sources.contains(id) { &mut leaders } else { &mut followers };
                side.insert(format!("{}:{id}", transfer.partition));
                brokers.insert(*id);
            }
        }

        let leaders = join(&leaders, ",");
        let followers = join(&followers, ",");
        let changes = [(LEADER_REPLICAS, Some(&*leaders)), (FOLLOWER_REPLICAS, Some(&*followers))];
        admin.alter_configs(None, TOPIC_RESOURCE, topic, &changes)?;
    }

    let rate = rate.to_string();
    alter_brokers(&brokers, &[(LEADER_RATE, Some(&rate)), (FOLLOWER_RATE, Some(&rate))], admin)?;
    admin
        .console
        .println(format!("The inter-broker throttle limit was set to {rate} B/s"));
    Ok(())
}

pub(crate) fn set_between_log_dirs(rate: i64, moves: &[Move], admin: &mut Admin<'_>) -> Step<()> {
    alter_brokers(&log_dirs::brokers(moves), &[(LOG_DIR_RATE, Some(&rate.to_string()))], admin)?;
    admin
        .console
        .println(format!("The replica-alter-dir throttle limit was set to {rate} B/s"));
    Ok(())
}

pub(crate) fn clear(plan: &[Assignment], admin: &mut Admin<'_>) -> Step<()> {
    let mut brokers = BTreeSet::new();
    brokers.extend(admin.brokers()?.keys());
    brokers.extend(plan.iter().flat_map(|target| &target.replicas));
    let ending = plural(brokers.len());
    let ids = join(&brokers, ",");
    admin
        .console
        .println(format!("Clearing broker-level throttles on broker{ending} {ids}"));
    alter_brokers(&brokers, &[(LEADER_RATE, None), (FOLLOWER_RATE, None), (LOG_DIR_RATE, None)], admin)?;

    let topics = java_hash_map_order(plan::topics(plan), |topic| topic);
    let ending = plural(topics.len());
    let names = topics.join(",");
    admin
        .console
        .println(format!("Clearing topic-level throttles on topic{ending} {names}"));
    let changes = [(LEADER_REPLICAS, None), (FOLLOWER_REPLICAS, None)];
    topics
        .iter()
        .try_for_each(|topic| admin.alter_configs(None, TOPIC_RESOURCE, topic, &changes))
}

fn alter_brokers(brokers: &BTreeSet<i32>, changes: &[ConfigChange<'_>], admin: &mut Admin<'_>) -> Step<()> {
    brokers
        .iter()
        .try_for_each(|id| admin.alter_configs(Some(*id), BROKER_RESOURCE, &id.to_string(), changes))
}
