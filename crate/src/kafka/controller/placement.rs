//! Replica placement for new partitions (`org.apache.kafka.metadata.placement.StripedReplicaPlacer`). Goes round-robin
//! over racks and over the brokers of each rack, unfenced ones first, to spread leaders and followers evenly.
//!
//! For example, with three brokers in one rack and a replication factor of 2, the first three partitions may get the
//! replicas `[1, 2]`, `[2, 3]` and `[3, 1]`.
//!
//! Each partition starts one rack after the previous partition, and within each rack one broker later. The placer
//! numbers the partitions, so that a list of brokers can tell when a new one begins (Kafka calls that number an epoch).
//! A "turn" is a position in the order of the racks, which wraps around. Each turn yields at most one replica.

use crate::basics::ordered::BTreeMap;
use crate::basics::sorting::SharedSort;
use crate::kafka::metadata::MetadataImage;

/// A random number below a bound.
pub(crate) type Draw<'a> = &'a mut dyn FnMut(u64) -> u64;

/// A broker that could hold a replica.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct UsableBroker {
    pub id: i32,
    pub rack: Option<String>,
    pub fenced: bool,
}

/// The brokers that can take a new replica: not in controlled shutdown (unless fenced), and not fully cordoned.
pub(crate) fn usable_brokers(image: &MetadataImage) -> impl Iterator<Item = UsableBroker> {
    let brokers = image.brokers.values();
    let usable = brokers.filter(|broker| (broker.fenced || !broker.in_controlled_shutdown) && !broker.is_cordoned());
    usable.map(|broker| UsableBroker { id: broker.broker_id, rack: broker.rack.clone(), fenced: broker.fenced })
}

/// A round-robin list. A partition can take each broker once, and starts one position after the previous partition.
#[derive(Debug, Clone, Default)]
struct BrokerList {
    brokers: Vec<i32>,
    /// The number of the partition that last took a broker from this list.
    partition: usize,
    /// The position in `brokers` at which that partition started.
    start: usize,
    /// How many brokers that partition has taken.
    taken: usize,
}

impl BrokerList {
    /// Sorts the brokers, and chooses a random start.
    fn initialize(&mut self, draw: Draw<'_>) {
        self.brokers.shared_sort();
        if !self.brokers.is_empty() {
            self.start = draw(self.brokers.len() as u64) as usize;
        }
    }

    /// Takes the next broker for a partition. Returns `None` once that partition has taken every broker.
    fn next(&mut self, partition: usize) -> Option<i32> {
        if self.brokers.is_empty() {
            return None;
        }

        if self.partition != partition {
            self.partition = partition;
            self.taken = 0;
            self.start = (self.start + 1) % self.brokers.len();
        }

        if self.taken >= self.brokers.len() {
            return None;
        }
        let position = (self.start + self.taken) % self.brokers.len();
        self.taken += 1;
        self.brokers.get(position).copied()
    }
}

#[derive(Debug, Clone, Default)]
struct Rack {
    fenced: BrokerList,
    unfenced: BrokerList,
}

impl Rack {
    fn next(&mut self, partition: usize) -> Option<i32> {
        self.unfenced.next(partition).or_else(|| self.fenced.next(partition))
    }
}

/// Places the partitions of one topic.
#[derive(Debug, Clone)]
pub(crate) struct ReplicaPlacer {
    racks: Vec<Rack>,
    /// The order of the racks, as indexes into `racks`.
    rack_order: Vec<usize>,
    broker_count: usize,
    unfenced_count: usize,
    /// The number of the next partition, counted from the last shuffle.
    next_partition: usize,
    /// The position in `rack_order` at which the next partition starts.
    first_turn: usize,
}

impl ReplicaPlacer {
    pub(crate) fn new(brokers: impl Iterator<Item = UsableBroker>, draw: Draw<'_>) -> ReplicaPlacer {
        let mut broker_count = 0;
        let mut unfenced_count = 0;
        let mut racks: BTreeMap<Option<String>, Rack> = BTreeMap::new();
        for UsableBroker { id, rack, fenced } in brokers {
            let rack = racks.entry(rack).or_default();
            let list = if fenced { &mut rack.fenced } else { &mut rack.unfenced };
            list.brokers.push(id);
            broker_count += 1;
            if !fenced {
                unfenced_count += 1;
            }
        }

        let mut racks: Vec<Rack> = racks.into_values().collect();
        for rack in &mut racks {
            rack.fenced.initialize(draw);
            rack.unfenced.initialize(draw);
        }

        let first_turn = if racks.is_empty() { 0 } else { draw(racks.len() as u64) as usize };
        let rack_order = (0..racks.len()).collect();
        ReplicaPlacer { racks, rack_order, broker_count, unfenced_count, next_partition: 0, first_turn }
    }

    /// The replicas of the topic's next partition, the leader first. The error is Kafka's text.
    pub(crate) fn place(&mut self, replication_factor: i16, draw: Draw<'_>) -> Result<Vec<i32>, String> {
        let Some(factor) = usize::try_from(replication_factor).ok().filter(|factor| *factor > 0) else {
            return Err(format!(
                "Invalid replication factor {replication_factor}: the replication factor must be positive."
            ));
        };
        if self.unfenced_count == 0 {
            return Err("All brokers are currently fenced, or have all their log directories cordoned.".to_string());
        }
        if factor > self.broker_count {
            return Err(format!(
                "The target replication factor of {factor} cannot be reached because only {} broker(s) are registered \
                 or some brokers have all their log directories cordoned.",
                self.broker_count
            ));
        }

        // After one partition for each unfenced broker, a shuffle keeps the same brokers from being paired again.
        if self.next_partition == self.unfenced_count && self.unfenced_count > 1 {
            self.shuffle_racks_and_brokers(draw);
            self.next_partition = 0;
        }
        if self.first_turn == self.racks.len() {
            self.first_turn = 0;
        }

        let replicas = self.next_replicas(factor);
        self.next_partition += 1;
        self.first_turn += 1;
        Ok(replicas)
    }

    fn shuffle_racks_and_brokers(&mut self, draw: Draw<'_>) {
        shuffle(&mut self.rack_order, draw);
        for rack in &mut self.racks {
            shuffle(&mut rack.fenced.brokers, draw);
            shuffle(&mut rack.unfenced.brokers, draw);
        }
    }

    /// The rack whose turn it is.
    fn rack(&mut self, turn: usize) -> Option<&mut Rack> {
        let index = *self.rack_order.get(turn % self.rack_order.len())?;
        self.racks.get_mut(index)
    }

    fn next_replicas(&mut self, factor: usize) -> Vec<i32> {
        let partition = self.next_partition;
        let rack_count = self.racks.len();
        let first = self.first_turn;
        let mut replicas = Vec::with_capacity(factor);

        // The leader: from the first rack in turn that has an unfenced broker left.
        let mut leader_turn = None;
        for turn in first..first + rack_count {
            if let Some(leader) = self.rack(turn).and_then(|rack| rack.unfenced.next(partition)) {
                replicas.push(leader);
                leader_turn = Some(turn);
                break;
            }
        }

        // The followers: round-robin over the racks, skipping the turn that gave the leader. A rack that has run out of
        // brokers gives no replica, so the loop may need as many rounds over the racks as there are brokers.
        for turn in first..first + rack_count.saturating_mul(self.broker_count + 1) {
            if replicas.len() == factor {
                break;
            }
            if leader_turn == Some(turn) {
                continue;
            }
            replicas.extend(self.rack(turn).and_then(|rack| rack.next(partition)));
        }
        replicas
    }
}

/// The Fisher-Yates shuffle.
fn shuffle<T>(list: &mut [T], draw: Draw<'_>) {
    for last in (1..list.len()).rev() {
        list.swap(last, draw(last as u64 + 1) as usize);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::node::Rng;

    fn brokers(count: i32) -> impl Iterator<Item = UsableBroker> {
        (1..=count).map(|id| UsableBroker { id, rack: None, fenced: false })
    }

    #[test]
    fn leaders_and_followers_spread_evenly() {
        let mut rng = Rng::new(1);
        let mut draw = |bound| rng.below(bound);
        let mut placer = ReplicaPlacer::new(brokers(3), &mut draw);
        let mut leads = BTreeMap::new();
        for _ in 0..12 {
            let replicas = placer.place(2, &mut draw).expect("enough brokers");
            assert_ne!(replicas[0], replicas[1]);
            *leads.entry(replicas[0]).or_insert(0) += 1;
        }
        assert_eq!(leads.into_values().collect::<Vec<_>>(), [4, 4, 4]);
    }

    #[test]
    fn more_replicas_than_brokers_fails_with_kafkas_message() {
        let mut rng = Rng::new(1);
        let mut draw = |bound| rng.below(bound);
        let error = ReplicaPlacer::new(brokers(1), &mut draw)
            .place(5, &mut draw)
            .expect_err("one broker");
        assert_eq!(
            error,
            "The target replication factor of 5 cannot be reached because only 1 broker(s) are registered or some \
             brokers have all their log directories cordoned."
        );
    }

    #[test]
    fn one_broker_holds_every_partition_of_a_topic() {
        let mut rng = Rng::new(1);
        let mut draw = |bound| rng.below(bound);
        let mut placer = ReplicaPlacer::new(brokers(1), &mut draw);
        for _ in 0..5 {
            assert_eq!(placer.place(1, &mut draw), Ok(vec![1]));
        }
    }
}
