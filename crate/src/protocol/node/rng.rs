//! One small seeded generator per node and per link.

/// SplitMix64's increment: 2^64 divided by the golden ratio.
const GOLDEN_GAMMA: u64 = 0x9e37_79b9_7f4a_7c15;

/// SplitMix64 (Steele, Lea, Flood 2014): 64 bits of state, good enough for jitter and ids, and cheap to fork.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Rng(u64);

impl Rng {
    pub fn new(seed: u64) -> Rng {
        Rng(seed)
    }

    /// Derives an independent generator for `name`, so that draws from one fork do not affect another.
    ///
    /// The fork depends on this generator's state, so a draw from the parent changes all later forks.
    pub fn fork(&self, name: &str) -> Rng {
        let mut state = self.0 ^ GOLDEN_GAMMA;
        for byte in name.bytes() {
            state = mix(state ^ u64::from(byte));
        }
        Rng(state)
    }

    pub fn next_u64(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(GOLDEN_GAMMA);
        mix(self.0)
    }

    /// A number in `0..bound`; 0 if `bound` is 0.
    pub fn below(&mut self, bound: u64) -> u64 {
        // The bias of a plain remainder is below 2^-32 for every bound that we use.
        if bound == 0 { 0 } else { self.next_u64() % bound }
    }

    pub fn bytes16(&mut self) -> [u8; 16] {
        let high = self.next_u64().to_be_bytes();
        let low = self.next_u64().to_be_bytes();
        std::array::from_fn(|i| if i < 8 { high[i] } else { low[i - 8] })
    }
}

/// SplitMix64's output function.
fn mix(mut z: u64) -> u64 {
    z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn draws_from_one_fork_do_not_affect_another() {
        let parent = Rng::new(7);
        let expected = parent.fork("link 2").next_u64();

        let other = parent.fork("link 1").next_u64();
        assert_ne!(other, expected);
        assert_eq!(parent.fork("link 2").next_u64(), expected);
    }
}
