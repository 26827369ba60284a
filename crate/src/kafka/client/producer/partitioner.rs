//! The default partitioner: by key hash, or sticky and adaptive for records without a key (KIP-480, KIP-794;
//! org.apache.kafka.clients.producer.internals.BuiltInPartitioner).

use crate::kafka::client::metadata::TopicMetadata;
use crate::protocol::node::Rng;

/// The state of the newest batch of the sticky partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LastBatch {
    HasRoom,
    FullOrDrained,
}

/// The partition for a key. Partitions without a leader count too.
pub fn partition_for_key(key: &[u8], partition_count: i32) -> i32 {
    key_hash(key) % partition_count.max(1)
}

pub(crate) fn key_hash(key: &[u8]) -> i32 {
    to_positive(murmur2(key))
}

pub(super) fn to_positive(number: i32) -> i32 {
    number & 0x7fff_ffff
}

/// Kafka's 32-bit MurmurHash2 with its own seed (org.apache.kafka.common.utils.Utils.murmur2).
pub fn murmur2(data: &[u8]) -> i32 {
    const SEED: u32 = 0x9747_b28c;
    const M: u32 = 0x5bd1_e995;
    const R: u32 = 24;

    let mut h = SEED ^ data.len() as u32;
    let (blocks, tail) = data.as_chunks::<4>();
    for block in blocks {
        let mut k = u32::from_le_bytes(*block).wrapping_mul(M);
        k ^= k >> R;
        h = h.wrapping_mul(M) ^ k.wrapping_mul(M);
    }
    if !tail.is_empty() {
        for (i, byte) in tail.iter().enumerate() {
            h ^= u32::from(*byte) << (8 * i);
        }
        h = h.wrapping_mul(M);
    }
    h ^= h >> 13;
    h = h.wrapping_mul(M);
    h ^= h >> 15;
    h as i32
}

/// The number of batches that are queued for a partition.
pub(super) struct QueueLength {
    pub partition: i32,
    pub batches: u64,
}

/// A partition, and the sum of its weight and the weights of the partitions before it.
#[derive(Debug, Clone, PartialEq)]
struct CumulativeWeight {
    partition: i32,
    sum: u64,
}

/// Partitions one topic's keyless records. Switches partition after about batch.size bytes.
#[derive(Debug, Clone, Default)]
pub(super) struct StickyPartitioner {
    current: Option<i32>,
    produced_bytes: u64,
    /// The cumulative weight of each partition. `None` if the choice is uniform.
    load: Option<Vec<CumulativeWeight>>,
}

impl StickyPartitioner {
    /// Returns the current partition, choosing one if there is none.
    pub(crate) fn peek(&mut self, topic: &TopicMetadata, rng: &mut Rng) -> i32 {
        match self.current {
            Some(partition) => partition,
            None => self.switch(topic, rng),
        }
    }

    /// The current partition, and the bytes that were appended since it was chosen.
    pub(crate) fn progress(&self) -> Option<(i32, u64)> {
        Some((self.current?, self.produced_bytes))
    }

    fn switch(&mut self, topic: &TopicMetadata, rng: &mut Rng) -> i32 {
        let partition = self.next(topic, rng);
        self.current = Some(partition);
        self.produced_bytes = 0;
        partition
    }

    /// Draws a partition: by weight if there are weights, and otherwise uniformly among the partitions with a leader.
    /// If none has a leader, all partitions are candidates.
    fn next(&self, topic: &TopicMetadata, rng: &mut Rng) -> i32 {
        if let Some(load) = &self.load {
            let random = rng.below(load.last().map_or(0, |weight| weight.sum));
            return load
                .iter()
                .find(|weight| random < weight.sum)
                .map_or(0, |weight| weight.partition);
        }

        let available: Vec<i32> = topic
            .partitions
            .iter()
            .filter(|(_, p)| p.leader.is_some())
            .map(|(index, _)| *index)
            .collect();
        let choice = if available.is_empty() { topic.partitions.keys().copied().collect() } else { available };
        choice
            .get(rng.below(choice.len() as u64) as usize)
            .copied()
            .unwrap_or(0)
    }

    /// Counts bytes appended to the current partition. Switches after `batch_size` bytes unless the partition's last
    /// batch has room, and always after twice as many. Returns true if it switched.
    pub(crate) fn produced(
        &mut self,
        bytes: u64,
        batch_size: u64,
        last_batch: LastBatch,
        topic: &TopicMetadata,
        rng: &mut Rng,
    ) -> bool {
        self.produced_bytes += bytes;
        let is_due = last_batch == LastBatch::FullOrDrained && self.produced_bytes >= batch_size;
        let is_overdue = self.produced_bytes >= batch_size.saturating_mul(2);
        let switches = is_due || is_overdue;
        if switches {
            self.switch(topic, rng);
        }
        switches
    }

    /// Updates the weights from the queue length of each partition with a leader: shorter queues are chosen more often.
    /// The choice is uniform if `queues` is `None` or all `partition_count` queues are equally long.
    pub(crate) fn update_load(&mut self, queues: Option<&[QueueLength]>, partition_count: usize) {
        self.load = queues.and_then(|queues| cumulative_weights(queues, partition_count));
    }
}

/// The running sum of the weights, each with its partition, or `None` if the choice is uniform. The longest queue has
/// the weight 1, and a queue that is n batches shorter has n + 1.
fn cumulative_weights(queues: &[QueueLength], partition_count: usize) -> Option<Vec<CumulativeWeight>> {
    let longest = queues.iter().map(|queue| queue.batches).max()?;
    let is_even = queues.len() == partition_count && queues.iter().all(|queue| queue.batches == longest);
    if partition_count < 2 || is_even {
        return None;
    }

    let mut sum = 0;
    let mut weights = Vec::with_capacity(queues.len());
    for queue in queues {
        sum += longest + 1 - queue.batches;
        weights.push(CumulativeWeight { partition: queue.partition, sum });
    }
    Some(weights)
}

#[cfg(test)]
mod tests {
    use crate::basics::ordered::BTreeMap;

    use super::*;
    use crate::kafka::client::metadata::PartitionMetadata;

    fn topic(leaders: &[Option<i32>]) -> TopicMetadata {
        let partition =
            |(i, leader): (i32, &Option<i32>)| (i, PartitionMetadata { leader: *leader, leader_epoch: None });
        TopicMetadata {
            partitions: (0..).zip(leaders).map(partition).collect::<BTreeMap<_, _>>(),
            ..TopicMetadata::unknown()
        }
    }

    #[test]
    fn sticky_partition_has_a_leader_and_switches_after_a_full_batch() {
        let topic = topic(&[None, Some(1), None]);
        let mut rng = Rng::new(3);
        let mut sticky = StickyPartitioner::default();
        for _ in 0..20 {
            assert_eq!(sticky.peek(&topic, &mut rng), 1);
            assert!(!sticky.produced(99, 100, LastBatch::FullOrDrained, &topic, &mut rng));
            assert!(!sticky.produced(50, 100, LastBatch::HasRoom, &topic, &mut rng), "the last batch has room");
            assert!(
                sticky.produced(51, 100, LastBatch::HasRoom, &topic, &mut rng),
                "twice the size switches in any case"
            );
        }
    }

    #[test]
    fn a_longer_queue_is_chosen_less_often() {
        let topic = topic(&[Some(1), Some(2)]);
        let mut sticky = StickyPartitioner::default();
        let uneven = [QueueLength { partition: 0, batches: 3 }, QueueLength { partition: 1, batches: 0 }];
        sticky.update_load(Some(&uneven), topic.partitions.len());
        let mut rng = Rng::new(5);
        let mut chosen = [0, 0];
        for _ in 0..500 {
            let partition = sticky.next(&topic, &mut rng);
            chosen[partition as usize] += 1;
        }
        // Weights 1 and 4.
        assert!((60..140).contains(&chosen[0]), "{chosen:?}");

        let even = [QueueLength { partition: 0, batches: 2 }, QueueLength { partition: 1, batches: 2 }];
        sticky.update_load(Some(&even), topic.partitions.len());
        assert_eq!(sticky.load, None);
    }
}
