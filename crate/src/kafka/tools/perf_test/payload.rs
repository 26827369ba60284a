//! The values that kafka-producer-perf-test sends. They are the same bytes as Kafka's, so they compress equally well.

use bytes::Bytes;

use crate::kafka::tools::console::{Console, Invocation, Step, Stop};

const FLAGS: [&str; 3] = ["record-size", "payload-file", "payload-monotonic"];

#[derive(Debug, Clone)]
enum Source {
    /// This many random capital letters.
    Letters(usize),
    /// A random entry of a file. Never empty.
    File(Vec<Bytes>),
    /// The record's index.
    Monotonic,
}

#[derive(Debug, Clone)]
pub(crate) struct Payloads {
    source: Source,
    /// The state of `new SplittableRandom(0)`.
    seed: u64,
}

impl Payloads {
    pub(crate) fn new(invocation: &Invocation, console: &mut Console) -> Step<Payloads> {
        let options = &invocation.options;
        let source = match options.given_among(&FLAGS)[..] {
            [] => {
                return Err("one of the arguments --record-size --payload-file --payload-monotonic is required".into());
            }
            ["record-size"] => match options.required_number::<i32>("record-size")? {
                size @ 1.. => Source::Letters(size as usize),
                _ => return Err("--record-size should be greater than zero.".into()),
            },
            ["payload-file"] => Source::File(read_file(invocation, console)?),
            [_] => Source::Monotonic,
            [first, second, ..] => {
                return Err(format!("argument --{second}: not allowed with argument --{first}").into());
            }
        };
        Ok(Payloads { source, seed: 0 })
    }

    /// Shortens the values to `bytes_max`. Returns the length that the longest one had before it was shortened.
    pub(crate) fn truncate(&mut self, bytes_max: usize) -> usize {
        match &mut self.source {
            Source::Letters(size) => std::mem::replace(size, bytes_max.min(*size)),
            Source::File(entries) => {
                let longest = entries.iter().map(Bytes::len).max().unwrap_or(0);
                for entry in entries {
                    entry.truncate(bytes_max);
                }
                longest
            }
            // No index has more digits than this.
            Source::Monotonic => u64::MAX.ilog10() as usize + 1,
        }
    }

    pub(crate) fn next(&mut self, index: u64) -> Bytes {
        let seed = &mut self.seed;
        match &self.source {
            Source::Letters(size) => (0..*size)
                .map(|_| b'A' + next_int(seed, 26) as u8)
                .collect::<Vec<_>>()
                .into(),
            Source::File(entries) => entries[next_int(seed, entries.len() as u32) as usize].clone(),
            Source::Monotonic => index.to_string().into(),
        }
    }
}

fn read_file(invocation: &Invocation, console: &mut Console) -> Step<Vec<Bytes>> {
    let options = &invocation.options;
    console.println(format!("Reading payloads from: {}", options.required("payload-file")?));
    let text = invocation.text_file("payload-file")?;

    // Kafka's default is the pattern `\n`, written with a backslash, which matches a line break.
    let delimiter = options
        .value("payload-delimiter")
        .filter(|delimiter| *delimiter != "\\n")
        .unwrap_or("\n");
    let text = text.strip_prefix(delimiter).unwrap_or(text);
    if text.is_empty() {
        return Err(Stop::error("File does not exist or empty file provided.".to_owned()));
    }

    let entries = text.strip_suffix(delimiter).unwrap_or(text).split(delimiter);
    let entries: Vec<_> = entries
        .map(|entry| Bytes::copy_from_slice(entry.as_bytes()))
        .collect();
    console.println(format!("Number of records read: {}", entries.len()));
    Ok(entries)
}

/// SplitMix64 with a 32-bit result, as java.util.SplittableRandom.nextInt(bound).
fn next_int(seed: &mut u64, bound: u32) -> u32 {
    loop {
        *seed = seed.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (*seed ^ (*seed >> 33)).wrapping_mul(0x62a9_d9ed_7997_05f5);
        let bits = ((mixed ^ (mixed >> 28)).wrapping_mul(0xcb24_d0a5_c88c_35b3) >> 32) as u32;
        if bound.is_power_of_two() {
            return bits % bound;
        }
        // As in Java, draw again if the candidate is in the last, incomplete multiple of the bound, which would bias
        // the result.
        let candidate = bits >> 1;
        if candidate - candidate % bound + bound <= 1 << 31 {
            return candidate % bound;
        }
    }
}
