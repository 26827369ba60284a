//! `--generate`: proposes replicas as the controller places those of a new topic.

use super::plan::{self, Assignment, duplicates};
use super::{TOPICS_FLAG, command_failed, current_assignment, log_dirs};
use crate::basics::ordered::BTreeSet;
use crate::kafka::controller::{ReplicaPlacer, UsableBroker};
use crate::kafka::tools::admin::Admin;
use crate::kafka::tools::console::{Invocation, Step};
use crate::kafka::tools::java;
use crate::protocol::node::{Exception, Rng};

pub(crate) const PROPOSED_HEADING: &str = "Proposed partition reassignment configuration";

pub(crate) fn generate(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let options = &invocation.options;
    let mut ids = Vec::new();
    for id in options.required("broker-list")?.trim_end_matches(',').split(',') {
        ids.push(java::parse_int(id)?);
    }
    check_unique("Broker list", ids.iter().map(i32::to_string).collect())?;

    let names = plan::parse_topics(invocation.text_file(TOPICS_FLAG)?)?;
    check_unique("List of topics to reassign", names.clone())?;
    let mut topics = BTreeSet::new();
    topics.extend(names);

    let mut current = current_assignment(&topics, admin)?;
    log_dirs::set_current_log_dirs(&mut current, admin)?;
    let brokers = usable_brokers(&ids, !options.has("disable-rack-aware"), admin)?;

    let mut rng = Rng::new(invocation.environment.seed).fork("placement");
    let mut draw = |bound| rng.below(bound);
    let mut proposed = Vec::new();
    for partitions in current.chunk_by(|first, second| first.partition.topic == second.partition.topic) {
        let replication_factor = i16::try_from(partitions[0].replicas.len()).unwrap_or(i16::MAX);
        let mut placer = ReplicaPlacer::new(brokers.iter().cloned(), &mut draw);
        for Assignment { partition, .. } in partitions {
            let replicas = placer.place(replication_factor, &mut draw);
            let replicas = replicas.map_err(|message| Exception::new("InvalidReplicationFactorException", message))?;
            proposed.push(Assignment::new(partition.clone(), replicas));
        }
    }

    admin.console.println(format!(
        "Current partition replica assignment\n{}\n\n{PROPOSED_HEADING}\n{}",
        plan::to_json(&current),
        plan::to_json(&proposed)
    ));
    Ok(())
}

fn check_unique(what: &str, items: Vec<String>) -> Result<(), Exception> {
    let repeated = duplicates(items).join(", ");
    if !repeated.is_empty() {
        return Err(command_failed(format!("{what} contains duplicate entries: [{repeated}]")));
    }
    Ok(())
}

/// The brokers to place replicas on. Like Kafka's tool, this ignores ids that no running broker has.
fn usable_brokers(ids: &[i32], is_rack_aware: bool, admin: &mut Admin<'_>) -> Step<Vec<UsableBroker>> {
    let cluster = admin.describe_cluster(/* include_fenced_brokers */ false)?;
    let mut brokers = Vec::new();
    for broker in cluster
        .brokers
        .iter()
        .filter(|broker| ids.contains(&broker.broker_id))
    {
        let rack = if is_rack_aware { broker.rack.clone() } else { None };
        brokers.push(UsableBroker { id: broker.broker_id, rack, fenced: false });
    }

    if brokers.iter().any(|broker| broker.rack.is_some()) && brokers.iter().any(|broker| broker.rack.is_none()) {
        let message = "Not all brokers have rack information. Add --disable-rack-aware in command line to make replica \
                       assignment without rack information.";
        return Err(Exception::new("AdminOperationException", message.to_owned()).into());
    }
    Ok(brokers)
}
