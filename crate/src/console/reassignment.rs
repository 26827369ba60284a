//! The commands behind "Move replicas here".

use super::spelling::BOOTSTRAP;
use crate::metadata::MetadataImage;
use crate::ordered::BTreeMap;

const PLAN: &str = "move.json";

/// Where the replicas of the user's topics are. It is read once for the menus of all nodes.
pub(crate) struct Reassignments<'a> {
    image: Option<&'a MetadataImage>,
    /// Topic, index and replicas. Empty while a reassignment is in progress.
    partitions: Vec<(&'a str, i32, &'a [i32])>,
    /// The number of replicas on each broker that has any.
    counts: BTreeMap<i32, i32>,
}

impl<'a> Reassignments<'a> {
    pub fn new(image: Option<&'a MetadataImage>) -> Reassignments<'a> {
        let mut partitions = Vec::new();
        let mut counts = BTreeMap::new();
        for topic in image
            .into_iter()
            .flat_map(MetadataImage::topics_by_name)
            .filter(|topic| !topic.name.starts_with("__"))
        {
            for (index, partition) in topic.partitions.iter() {
                if !partition.adding_replicas.is_empty() {
                    return Reassignments::new(None);
                }
                partition
                    .replicas
                    .iter()
                    .for_each(|replica| *counts.entry(*replica).or_insert(0) += 1);
                partitions.push((topic.name.as_str(), *index, &partition.replicas[..]));
            }
        }
        Reassignments { image, partitions, counts }
    }

    /// Takes replicas from the fullest brokers until `node` has its share, and at least one.
    pub fn command_for(&self, node: i32) -> Option<String> {
        let own = self.counts.get(&node).copied().unwrap_or(0);
        let has_share = own > 0 && self.counts.values().all(|count| *count <= own + 1);
        if has_share || !self.image?.is_active(node) {
            return None;
        }
        let mut counts = self.counts.clone();
        let mut moves = Vec::new();
        counts.insert(node, own);
        for (topic, index, replicas) in self
            .partitions
            .iter()
            .filter(|(.., replicas)| !replicas.contains(&node))
        {
            let source = *replicas.iter().max_by_key(|replica| counts[replica])?;
            if counts[&node] > 0 && counts[&source] <= counts[&node] + 1 {
                continue;
            }
            counts.extend([(source, counts[&source] - 1), (node, counts[&node] + 1)]);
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
