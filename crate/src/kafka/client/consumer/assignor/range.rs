//! Kafka's RangeAssignor: each topic is cut into consecutive ranges, and the first members get one partition more.
//!
//! With 7 partitions and 3 members, the ranges are 0-2, 3-4 and 5-6. If racks matter, a first pass gives members the
//! partitions that have a replica in their rack. A member is identified by its index in `members`.

use super::{Member, Owners, Partitions, Racks, is_rack_aware, static_members_first};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::TopicPartition;

/// The assignment of one topic in progress.
struct Topic<'a> {
    /// The members that subscribe to the topic, in the order in which they get their ranges.
    subscribers: Vec<usize>,
    partitions: Vec<(&'a TopicPartition, &'a Racks)>,
    rack_aware: bool,
    owners: Owners<'a>,
    /// The number of partitions that each member has so far.
    counts: Vec<usize>,
    /// The number of partitions that every subscriber gets at least.
    quota: usize,
    /// How many more members may exceed the quota by one.
    extras: usize,
}

pub(super) fn assign<'a>(members: &[Member], partitions: &'a Partitions) -> Owners<'a> {
    let order = static_members_first(members);
    let partitions: Vec<_> = partitions.iter().collect();

    // Topics with the same subscribers and partition count form a group. They are co-partitioned: a member gets the
    // same partition numbers of each.
    let mut groups: BTreeMap<(Vec<usize>, usize), Vec<Topic<'a>>> = BTreeMap::new();
    for of_topic in partitions.chunk_by(|(a, _), (b, _)| a.topic == b.topic) {
        let topic = Topic::new(of_topic, &order, members);
        groups
            .entry((topic.subscribers.clone(), of_topic.len()))
            .or_default()
            .push(topic);
    }

    let any_topic_is_rack_aware = groups.values().flatten().any(|topic| topic.rack_aware);
    let mut owners = Owners::new();
    for ((subscribers, partition_count), mut topics) in groups {
        // Kafka runs the rack pass for co-partitioned topics if racks matter for any topic at all. For a topic that is
        // alone in its group, racks must matter for that topic.
        let is_co_partitioned = topics.len() > 1;
        let needs_rack_pass = if is_co_partitioned { any_topic_is_rack_aware } else { topics[0].rack_aware };
        if needs_rack_pass {
            assign_by_rack(&mut topics, &subscribers, partition_count, members);
        }
        for mut topic in topics {
            topic.assign_ranges(|_, _| true);
            owners.extend(topic.owners);
        }
    }
    owners
}

/// Assigns the partitions that have a replica in a subscriber's rack. Co-partitioned topics are assigned together:
/// one member gets the partition with the same index in all of them.
fn assign_by_rack(topics: &mut [Topic<'_>], subscribers: &[usize], partition_count: usize, members: &[Member]) {
    if let [topic] = topics {
        return topic.assign_ranges(|member, racks| members[member].matches(racks));
    }

    for index in 0..partition_count {
        let fits = |member: &usize| {
            topics
                .iter()
                .all(|topic| topic.has_room(*member) && members[*member].matches(topic.partitions[index].1))
        };
        if let Some(member) = subscribers.iter().copied().find(fits) {
            topics.iter_mut().for_each(|topic| topic.assign(index, member));
        }
    }
}

impl<'a> Topic<'a> {
    fn new(partitions: &[(&'a TopicPartition, &'a Racks)], order: &[usize], members: &[Member]) -> Topic<'a> {
        let (first_partition, _) = partitions[0];
        let name = &first_partition.topic;
        let subscribers: Vec<usize> = order
            .iter()
            .copied()
            .filter(|member| members[*member].topics.contains(name))
            .collect();

        let racks = partitions.iter().map(|(_, racks)| *racks);
        Topic {
            rack_aware: is_rack_aware(subscribers.iter().map(|member| &members[*member]), racks),
            quota: partitions.len() / subscribers.len().max(1),
            extras: partitions.len() % subscribers.len().max(1),
            partitions: partitions.to_vec(),
            owners: Owners::new(),
            counts: vec![0; members.len()],
            subscribers,
        }
    }

    fn has_room(&self, member: usize) -> bool {
        let limit = if self.extras > 0 { self.quota + 1 } else { self.quota };
        self.counts[member] < limit
    }

    fn assign(&mut self, index: usize, member: usize) {
        self.owners.insert(self.partitions[index].0, member);
        self.counts[member] += 1;
        if self.counts[member] > self.quota {
            self.extras -= 1;
        }
    }

    /// Gives each subscriber in turn the lowest unassigned partitions that it is `allowed` to take, up to its quota.
    fn assign_ranges(&mut self, allowed: impl Fn(usize, &Racks) -> bool) {
        for member in self.subscribers.clone() {
            for index in 0..self.partitions.len() {
                let (partition, racks) = self.partitions[index];
                if self.has_room(member) && !self.owners.contains_key(&partition) && allowed(member, racks) {
                    self.assign(index, member);
                }
            }
        }
    }
}
