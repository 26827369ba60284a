//! Shows in the cluster view how each of a producer's keys selects a partition. A [`KeyPath`] is one line of that: a
//! key, the partitioner's rule for it, and the result, such as "alice", hash modulo 3, `orders-1`.

use serde::Serialize;

use crate::kafka::client::{key_hash, partition_for_key};
use crate::presentation::history::accumulated::{ClientRef, KEPT_BYTES_MAX, TrackedSend};
use crate::presentation::history::observer::Observer;
use crate::protocol::node::TopicPartition;
use crate::protocol::record::payload::display_text;
use crate::simulator::script::program::plugins::PartitionTarget;

/// How many keys fit in the producer's box. The first keys are shown, so that the lines never change places.
const KEYS_MAX: usize = 4;

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct KeyPath {
    key: String,
    rule: KeyRule,
    partition: TopicPartition,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub(crate) enum KeyRule {
    /// Kafka's default: the key's hash modulo `count`, which is the number of partitions that the producer knows now.
    Hash {
        hash: i32,
        count: i32,
    },
    /// The partitioner in the experiment's script names the partition.
    Fixed,
    /// The partitioner in the experiment's script hashes the key over these partitions.
    HashOver {
        partitions: Vec<i32>,
    },
    RoundRobin,
    /// The record or a Java partitioner has named the partition.
    Program,
}

/// The path of each of a producer's first keys, taken from that key's latest send.
pub(super) fn key_paths(observer: &Observer<'_>, client: usize) -> Vec<KeyPath> {
    let mut latest: Vec<&TrackedSend> = Vec::new();
    for send in observer.history.sends.retained() {
        if send.sender != Some(ClientRef::Declared(client)) || send.key.is_none() || send.partition.is_none() {
            continue;
        }
        let index = latest
            .iter()
            .position(|known| known.topic == send.topic && known.key == send.key);
        match index {
            Some(index) => latest[index] = send,
            None if latest.len() < KEYS_MAX => latest.push(send),
            None => {}
        }
    }

    latest
        .into_iter()
        .filter_map(|send| key_path(observer, client, send))
        .collect()
}

fn key_path(observer: &Observer<'_>, client: usize, send: &TrackedSend) -> Option<KeyPath> {
    let lab = observer.snapshot.lab;
    // The history keeps only the start of a very long key, whose hash would be wrong, so such a key has no path.
    let key = send.key.as_deref().filter(|key| key.len() < KEPT_BYTES_MAX)?;
    let producer = lab
        .running_client(client)?
        .producer_state(&send.topic, lab.world().now())?;
    let script = lab
        .experiment()
        .program_of(&lab.experiment().clients.get(client)?.name);

    let mut partition = send.partition.clone()?;
    if send.has_explicit_partition {
        return Some(KeyPath { key: display_text(key), rule: KeyRule::Program, partition });
    }

    let script_rule = script.and_then(|script| script.partitioner.as_ref()?.rule_for(Some(key)));
    let rule = match script_rule {
        Some((_, PartitionTarget::Partition(_))) => KeyRule::Fixed,
        Some((_, PartitionTarget::Hash(partitions))) => KeyRule::HashOver { partitions: partitions.clone() },
        None if producer.config.round_robin => KeyRule::RoundRobin,
        None if producer.config.ignore_keys => return None,
        None => {
            // The path shows where the key goes now. That differs from its last send if partitions have been added.
            let count = producer.partition_count?;
            partition.partition = partition_for_key(key, count);
            KeyRule::Hash { hash: key_hash(key), count }
        }
    };
    Some(KeyPath { key: display_text(key), rule, partition })
}
