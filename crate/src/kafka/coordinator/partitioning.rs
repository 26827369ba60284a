//! Maps a group id or transactional id to a partition of its coordinator's topic.

/// Kafka's `Utils.abs(key.hashCode()) % partitions`, where the absolute value of `i32::MIN` is 0.
pub(crate) fn partition_for(key: &str, partitions: i32) -> i32 {
    let hash = key
        .encode_utf16()
        .fold(0, |hash: i32, unit| hash.wrapping_mul(31).wrapping_add(i32::from(unit)));
    hash.checked_abs()
        .and_then(|hash| hash.checked_rem(partitions))
        .unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_hashes_as_in_java() {
        // "Aa" and "BB" collide at 2112, and the last key hashes to `Integer.MIN_VALUE`.
        let keys = ["", "a", "Aa", "BB", "polygenelubricants"];
        assert_eq!(keys.map(|key| partition_for(key, 10_000)), [0, 97, 2112, 2112, 0]);
    }
}
