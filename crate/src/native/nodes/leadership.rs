//! Finds and moves the leader of a partition in a local cluster. Both block until every running broker agrees.

use std::collections::BTreeMap;
use std::time::Duration;

use super::wait::{TIMEOUT, poll};
use crate::native::client::NativeClient;
use crate::protocol::node::{AdminCommand, Command, Reply, TopicPartition};

/// Enough for a topic that a client has just created to reach the brokers.
const NEW_TOPIC_TIMEOUT: Duration = Duration::from_secs(5);

/// What one broker knows about a partition.
pub(crate) struct PartitionView {
    pub leader: i32,
    pub replicas: Vec<i32>,
    pub isr: Vec<i32>,
}

pub(crate) trait Brokers {
    /// The view of each running broker, by its id. `None` if it does not know the partition.
    fn views(&self, partition: &TopicPartition) -> BTreeMap<i32, Option<PartitionView>>;

    fn admin(&self) -> Result<NativeClient, String>;

    /// The error when the wait for `what` times out.
    fn timeout_message(&self, what: &str) -> String;
}

/// The leader's view of a partition. After a fault this waits for the failover.
pub(crate) fn leader(brokers: &impl Brokers, partition: &TopicPartition) -> Result<PartitionView, String> {
    let TopicPartition { topic, partition: index } = partition;
    if brokers.views(partition).is_empty() {
        return Err(format!("cannot find the leader of {topic}-{index}: no broker is running"));
    }
    let known_view = || brokers.views(partition).into_values().flatten().next();
    poll(NEW_TOPIC_TIMEOUT, known_view)
        .ok_or_else(|| format!("topic {topic:?} does not exist, or has no partition {index}"))?;
    wait_for(brokers, partition, &format!("a leader of {topic}-{index}"), |_| true)
}

/// Makes `broker` the preferred replica and elects it. If `broker` has no replica of the partition yet, it replaces the
/// current leader in the assignment.
pub(crate) fn move_leader(brokers: &impl Brokers, partition: &TopicPartition, broker: i32) -> Result<(), String> {
    let name = format!("{}-{}", partition.topic, partition.partition);
    let failed = |cause: String| format!("cannot move the leader of {name} to broker {broker}: {cause}");
    let before = leader(brokers, partition)?;
    let running = brokers.views(partition);
    if !running.contains_key(&broker) {
        let ids: Vec<String> = running.keys().map(i32::to_string).collect();
        return Err(failed(format!("the running brokers are {}", ids.join(", "))));
    }

    let mut admin = brokers.admin().map_err(failed)?;
    let mut call = |command| match admin.call(Command::Admin(command), TIMEOUT) {
        Some(Reply::Done) => Ok(()),
        Some(Reply::Failed(exception)) if exception.class == "ElectionNotNeededException" => Ok(()),
        Some(Reply::Failed(exception)) => Err(failed(exception.to_string())),
        _ => Err(brokers.timeout_message("the controller")),
    };

    // The preferred replica is the first in the assignment. With leader 1 and replicas [1, 2, 3], a move to broker 3
    // gives [3, 1, 2], and a move to broker 4 gives [4, 2, 3].
    let left_out = if before.replicas.contains(&broker) { broker } else { before.leader };
    let others = before.replicas.into_iter().filter(|id| *id != left_out);
    let replicas: Vec<i32> = [broker].into_iter().chain(others).collect();
    call(AdminCommand::Reassign { partition: partition.clone(), replicas: Some(replicas.clone()) })?;
    let is_reassigned = |view: &PartitionView| view.replicas == replicas && view.isr.contains(&broker);
    wait_for(brokers, partition, &format!("broker {broker} to join the ISR of {name}"), is_reassigned)?;

    call(AdminCommand::ElectLeaders { partition: partition.clone(), unclean: false })?;
    wait_for(brokers, partition, &format!("broker {broker} to lead {name}"), |view| view.leader == broker).map(drop)
}

/// Waits until all views meet the condition and name the same running leader. Returns the leader's view.
fn wait_for(
    brokers: &impl Brokers,
    partition: &TopicPartition,
    what: &str,
    condition: impl Fn(&PartitionView) -> bool,
) -> Result<PartitionView, String> {
    let agreed = poll(TIMEOUT, || {
        let mut views = brokers.views(partition);
        let leader = views.values().flatten().next()?.leader;
        let is_agreed = views.values().all(|view| {
            view.as_ref()
                .is_some_and(|view| view.leader == leader && condition(view))
        });
        if is_agreed { views.remove(&leader)? } else { None }
    });
    agreed.ok_or_else(|| brokers.timeout_message(what))
}
