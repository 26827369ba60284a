//! Reproduces the iteration order of java.util.HashMap, which some results of Kafka's clients depend on. A HashMap
//! iterates by bucket, so sorting keys by `bucket(hash, mask(len))` gives its order.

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

/// The number of buckets, minus 1, of a map with this many entries. The number of buckets is a power of two, and at
/// most three quarters of them are used: 6 entries get 8 buckets, and 7 entries get 16.
pub(crate) fn mask(entries: usize) -> u32 {
    let buckets = entries.next_power_of_two();
    let buckets = if entries > buckets / 4 * 3 { buckets * 2 } else { buckets };
    u32::try_from(buckets - 1).unwrap_or(u32::MAX)
}

/// The index of the bucket for a hash code (HashMap.hash, then the mask).
pub(crate) fn bucket(hash: u32, mask: u32) -> u32 {
    (hash ^ (hash >> 16)) & mask
}
