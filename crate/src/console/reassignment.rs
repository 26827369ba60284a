//! The commands behind "Move replicas here".

use super::spelling::BOOTSTRAP;
use crate::lab::Lab;
use crate::ordered::BTreeMap;

const PLAN: &str = "move.json";

impl Lab {
    /// Takes replicas of the user's topics from the fullest brokers until `node` has its share, and at least one.
    pub(crate) fn reassignment_to(&self, node: i32) -> Option<String> {
        let image = self.metadata().filter(|image| image.is_active(node))?;
        let topics = || image.topics_by_name().filter(|topic| !topic.name.starts_with("__"));
        let partitions = || topics().flat_map(|topic| topic.partitions.iter().map(move |entry| (topic, entry)));
        if partitions().any(|(_, (_, partition))| !partition.adding_replicas.is_empty()) {
            return None;
        }
        let mut counts = BTreeMap::from([(node, 0)]);
        for replica in partitions().flat_map(|(_, (_, partition))| &partition.replicas) {
            *counts.entry(*replica).or_default() += 1;
        }
        let mut moves = Vec::new();
        for (topic, (index, partition)) in
            partitions().filter(|(_, (_, partition))| !partition.replicas.contains(&node))
        {
            let source = *partition.replicas.iter().max_by_key(|replica| counts[replica])?;
            if counts[&node] > 0 && counts[&source] <= counts[&node] + 1 {
                continue;
            }
            counts.extend([(source, counts[&source] - 1), (node, counts[&node] + 1)]);
            let replicas: Vec<i32> =
                partition.replicas.iter().map(|id| if *id == source { node } else { *id }).collect();
            moves.push(format!(r#"  {{"topic": "{}", "partition": {index}, "replicas": {replicas:?}}}"#, topic.name));
        }
        let plan = format!("{{\"version\": 1, \"partitions\": [\n{}\n]}}", moves.join(",\n"));
        let execute =
            format!("kafka-reassign-partitions.sh {} --reassignment-json-file {PLAN} --execute", BOOTSTRAP.join(" "));
        (!moves.is_empty()).then(|| format!("cat > {PLAN} <<EOF\n{plan}\nEOF\n{execute}"))
    }
}
