//! Maps keys to their latest offsets in bounded memory (`SkimpyOffsetMap`). As in Kafka, an entry is a 128-bit hash of
//! the key and an offset, so its size does not depend on the key's.

use xxhash_rust::xxh3::xxh3_128;

const SLOTS_MIN: usize = 64;

#[derive(Debug, Clone, Copy)]
struct Slot {
    hash: [u64; 2],
    /// Negative in a free slot.
    offset: i64,
}

const FREE: Slot = Slot { hash: [0; 2], offset: -1 };

impl Slot {
    fn is_free(&self) -> bool {
        self.offset < 0
    }
}

/// A hash table with linear probing that doubles up to a limit.
#[derive(Debug, Clone)]
pub(super) struct OffsetMap {
    slots: Vec<Slot>,
    slots_max: usize,
    len: usize,
}

impl OffsetMap {
    pub(crate) fn new(bytes_max: u64) -> OffsetMap {
        // `put` fills at most 90% of the slots, so two is the smallest table that can hold an entry.
        let slots_max = (bytes_max.min(i32::MAX as u64) as usize / size_of::<Slot>()).max(2);
        OffsetMap { slots: vec![FREE; SLOTS_MIN.min(slots_max)], slots_max, len: 0 }
    }

    pub(crate) fn get(&self, key: &[u8]) -> Option<i64> {
        let slot = self.slots[self.position(hash(key))];
        if slot.is_free() { None } else { Some(slot.offset) }
    }

    /// Stores the key's offset. Returns false if the key is new and the map is full, which it is at 90% of its largest
    /// size (Kafka's default load factor).
    pub(crate) fn put(&mut self, key: &[u8], offset: i64) -> bool {
        let is_half_full = self.len * 2 >= self.slots.len();
        if is_half_full && self.slots.len() < self.slots_max {
            self.grow();
        }

        let hash = hash(key);
        let position = self.position(hash);
        if self.slots[position].is_free() {
            if self.len >= self.slots_max * 9 / 10 {
                return false;
            }
            self.len += 1;
        }

        self.slots[position] = Slot { hash, offset };
        true
    }

    fn grow(&mut self) {
        let doubled = self.slots.len() * 2;
        // The old and the new table both exist while entries move. To bound that peak, the table jumps to its limit
        // from at most half of it.
        let slots = if doubled * 2 > self.slots_max { self.slots_max } else { doubled };
        for slot in std::mem::replace(&mut self.slots, vec![FREE; slots]) {
            if !slot.is_free() {
                let position = self.position(slot.hash);
                self.slots[position] = slot;
            }
        }
    }

    /// The slot with this hash, or the free one where it belongs. There is always a free slot.
    fn position(&self, hash: [u64; 2]) -> usize {
        // Scales the top 32 bits of the hash to the table's length, which need not be a power of two.
        let mut position = (((hash[0] >> 32) * self.slots.len() as u64) >> 32) as usize;
        while !self.slots[position].is_free() && self.slots[position].hash != hash {
            position = if position + 1 == self.slots.len() { 0 } else { position + 1 };
        }
        position
    }
}

fn hash(key: &[u8]) -> [u64; 2] {
    let hash = xxh3_128(key);
    [(hash >> 64) as u64, hash as u64]
}
