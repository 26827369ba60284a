//! High-compression LZ4 blocks, used for every `compression.lz4.level` except the default, like lz4-java's high
//! compressor. It searches a hash chain of up to 2^(level−1) earlier positions, newest first, and matches lazily: a
//! match is deferred if the next byte starts a longer one.

/// The format's minimum match length. A match costs three bytes to encode.
const MATCH_BYTES_MIN: usize = 4;
/// The format requires the last 5 bytes to be literals, and the last match to start at least 12 bytes before the end.
const LAST_LITERALS: usize = 5;
const MATCH_START_MARGIN: usize = 12;
/// Offsets are 16 bits.
const OFFSET_MAX: usize = 65_535;
const HASH_BITS: u32 = 15;
/// Knuth's multiplicative hash: a prime near 2³² divided by the golden ratio.
const HASH_MULTIPLIER: u32 = 2_654_435_761;

/// A repetition: the `length` bytes at position `at` equal those that start `offset` bytes earlier.
#[derive(Clone, Copy)]
struct Match {
    at: usize,
    offset: usize,
    length: usize,
}

/// Hash chains that link each position to the previous position with the same hash.
struct Chains<'a> {
    input: &'a [u8],
    /// The newest position of each hash plus one, or 0 if there is none.
    newest: Vec<u32>,
    /// The link from each position to the previous one with the same hash, encoded as in `newest`.
    before: Vec<u32>,
    /// The most positions that one search compares.
    attempts: usize,
}

impl Chains<'_> {
    fn hash(&self, at: usize) -> Option<usize> {
        let four = self.input.get(at..at + MATCH_BYTES_MIN)?;
        let word = u32::from_le_bytes(four.try_into().ok()?);
        Some((word.wrapping_mul(HASH_MULTIPLIER) >> (32 - HASH_BITS)) as usize)
    }

    /// Inserts all positions before `end` into the chains.
    fn insert_up_to(&mut self, end: usize) {
        for at in self.before.len()..end {
            let newest = self.hash(at).and_then(|hash| self.newest.get_mut(hash));
            let before = newest.map_or(0, |newest| std::mem::replace(newest, at as u32 + 1));
            self.before.push(before);
        }
    }

    /// The longest match for the input at `at`. Ties go to the nearest.
    fn longest(&mut self, at: usize) -> Option<Match> {
        if at + MATCH_START_MARGIN > self.input.len() {
            return None;
        }

        self.insert_up_to(at);
        let wanted = self.input.get(at..self.input.len() - LAST_LITERALS)?;
        let mut best: Option<Match> = None;
        let mut candidate = *self.newest.get(self.hash(at)?)?;

        for _ in 0..self.attempts {
            // Positions are stored plus one, so 0 is the end of the chain.
            let Some(position) = (candidate as usize).checked_sub(1) else { break };
            if at - position > OFFSET_MAX {
                break;
            }

            let earlier = self.input.get(position..).unwrap_or_default();
            let length = wanted.iter().zip(earlier).take_while(|(a, b)| a == b).count();
            if length >= MATCH_BYTES_MIN && best.is_none_or(|best| length > best.length) {
                best = Some(Match { at, offset: at - position, length });
            }
            candidate = self.before.get(position).copied().unwrap_or_default();
        }
        best
    }
}

pub(crate) fn compress_block(input: &[u8], level: i32) -> Vec<u8> {
    let attempts = 1 << (level.clamp(1, 17) - 1);
    let newest = vec![0; 1 << HASH_BITS];
    let mut chains = Chains { input, newest, before: Vec::with_capacity(input.len()), attempts };
    let mut out = Vec::with_capacity(input.len());

    // The input from `anchor` to the next match is written as literals.
    let mut anchor = 0;
    let mut at = 0;
    while at + MATCH_START_MARGIN <= input.len() {
        let Some(mut best) = chains.longest(at) else {
            at += 1;
            continue;
        };
        // Lazy matching: give up this match for as long as the next byte starts a longer one.
        while let Some(next) = chains.longest(best.at + 1).filter(|next| next.length > best.length) {
            best = next;
        }

        let literals = input.get(anchor..best.at).unwrap_or_default();
        write_sequence(&mut out, literals, Some(best));
        at = best.at + best.length;
        anchor = at;
    }

    write_sequence(&mut out, input.get(anchor..).unwrap_or_default(), None);
    out
}

/// Writes one sequence: a token, the literals and a match. The last sequence has no match.
fn write_sequence(out: &mut Vec<u8>, literals: &[u8], found: Option<Match>) {
    // The token has the number of literals in its high four bits, and the match's length above the minimum in its low
    // four. A value of 15 means that further length bytes follow.
    let matched = found.map_or(0, |found| found.length - MATCH_BYTES_MIN);
    out.push((literals.len().min(15) as u8) << 4 | matched.min(15) as u8);
    extend_length(out, literals.len());

    out.extend_from_slice(literals);

    if let Some(found) = found {
        out.extend_from_slice(&(found.offset as u16).to_le_bytes());
        extend_length(out, matched);
    }
}

/// Writes the part of a length that does not fit in the token's four bits.
fn extend_length(out: &mut Vec<u8>, length: usize) {
    let Some(mut rest) = length.checked_sub(15) else { return };
    while rest >= 255 {
        out.push(255);
        rest -= 255;
    }
    out.push(rest as u8);
}
