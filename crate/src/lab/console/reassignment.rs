//! Builds the `kafka-reassign-partitions` command for "Move replicas here", an item in a node's menu on the page.

use super::spelling::BOOTSTRAP;
use crate::basics::ordered::BTreeMap;
use crate::kafka::metadata::MetadataImage;

const PLAN: &str = "move.json";

/// Where the replicas of the user's topics are. It is read once for the menus of all nodes.
pub(crate) struct Reassignments<'a> {
    image: Option<&'a MetadataImage>,
    /// The partitions of the user's topics. There are none while a reassignment is in progress.
    partitions: Vec<Assignment<'a>>,
    /// The number of replicas on each broker that has any.
    counts: BTreeMap<i32, i32>,
}

struct Assignment<'a> {
    topic: &'a str,
    index: i32,
    replicas: &'a [i32],
}

impl<'a> Reassignments<'a> {
    pub(crate) fn new(image: Option<&'a MetadataImage>) -> Reassignments<'a> {
        let mut partitions = Vec::new();
        let mut counts = BTreeMap::new();

        let topics = image.into_iter().flat_map(MetadataImage::topics_by_name);
        for topic in topics.filter(|topic| !topic.name.starts_with("__")) {
            for (index, partition) in topic.partitions.iter() {
                if !partition.adding_replicas.is_empty() {
                    return Reassignments::new(None);
                }
                for replica in &partition.replicas {
                    *counts.entry(*replica).or_insert(0) += 1;
                }
                partitions.push(Assignment { topic: &topic.name, index: *index, replicas: &partition.replicas });
            }
        }
        Reassignments { image, partitions, counts }
    }

    /// The command that moves replicas from the fullest brokers to `node`. It moves enough for `node` to have at least
    /// one replica, and at most one fewer than they have. Returns `None` if there is nothing to move.
    pub(crate) fn command_for(&self, node: i32) -> Option<String> {
        let on_node = self.counts.get(&node).copied().unwrap_or(0);
        let has_share = on_node > 0 && self.counts.values().all(|count| *count <= on_node + 1);
        if has_share || !self.image?.is_active(node) {
            return None;
        }

        let mut counts = self.counts.clone();
        counts.insert(node, on_node);
        let mut moves = Vec::new();
        for Assignment { topic, index, replicas } in &self.partitions {
            if replicas.contains(&node) {
                continue;
            }
            let source = *replicas.iter().max_by_key(|replica| counts[replica])?;
            let is_balanced = counts[&node] > 0 && counts[&source] <= counts[&node] + 1;
            if is_balanced {
                continue;
            }

            counts.insert(source, counts[&source] - 1);
            counts.insert(node, counts[&node] + 1);
            let replicas: Vec<i32> = replicas
                .iter()
                .map(|id| if *id == source { node } else { *id })
                .collect();
            moves.push(format!(r#"  {{"topic": "{topic}", "partition": {index}, "replicas": {replicas:?}}}"#));
        }

        let plan = format!("{{\"version\": 1, \"partitions\": [\n{}\n]}}", moves.join(",\n"));
        let execute =
            format!("kafka-reassign-partitions.sh {} --reassignment-json-file {PLAN} --execute", BOOTSTRAP.join(" "));
        (!moves.is_empty()).then(|| format!("cat > {PLAN} <<EOF\n{plan}\nEOF\n{execute}"))
    }
}
