//! The iteration order of java.util.HashMap, where it shows in the results of Kafka's clients.

/// String.hashCode.
pub(crate) fn of_string(text: &str) -> u32 {
    text.encode_utf16()
        .fold(0, |hash: u32, unit| hash.wrapping_mul(31).wrapping_add(unit.into()))
}

/// TopicPartition.hashCode.
pub(crate) fn of_partition(topic: &str, partition: i32) -> u32 {
    31_u32
        .wrapping_add(partition as u32)
        .wrapping_mul(31)
        .wrapping_add(of_string(topic))
}

/// The bucket mask of a map with this many entries. A HashMap is at most three quarters full.
pub(crate) fn mask(entries: usize) -> u32 {
    let buckets = entries.next_power_of_two();
    let buckets = if entries > buckets / 4 * 3 { buckets * 2 } else { buckets };
    u32::try_from(buckets - 1).unwrap_or(u32::MAX)
}

pub(crate) fn bucket(hash: u32, mask: u32) -> u32 {
    (hash ^ (hash >> 16)) & mask
}
