//! Chooses between the ways to read pasted text as a frame.
//!
//! Up to three *layers* may surround the frame: the offset column of a dump, a packet's headers, and the length prefix.
//! Each possible combination is decoded as one [`Reading`]. The best reading is used, and remarks tell the user what
//! was skipped, and which other readings are valid.

use bytes::Bytes;

use super::{hex, packet};
use crate::protocol::wire::frame::FrameSplitter;
use crate::protocol::wire::tree::{self, Tree};
use crate::protocol::wire::{ApiKey, WireError};

/// Every frame has at least a correlation id.
const FRAME_BYTES_MIN: usize = 4;

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum LengthPrefix {
    Auto,
    Yes,
    No,
}

/// One interpretation of the input.
pub(super) struct Reading {
    /// The frame without its length prefix.
    pub frame: Bytes,
    pub tree: Tree,
    pub error: Option<WireError>,
    /// Whether the first column was read as the offsets of a dump, and not as data.
    has_offsets: bool,
    /// How many bytes were skipped as link, IP and TCP headers.
    packet_header_bytes: usize,
    /// Whether the first 4 bytes were read as the length prefix.
    has_prefix: bool,
    /// How many more frames follow this one in the input.
    later_frames: usize,
}

/// How well a reading decodes, from best to worst.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Fit {
    Exact,
    TrailingBytes,
    Invalid,
}

impl Reading {
    /// The bytes of the frame after its last field.
    fn trailing_bytes(&self) -> usize {
        let end = self
            .tree
            .nodes
            .iter()
            .map(|node| node.end as usize)
            .max()
            .unwrap_or_default();
        self.frame.len().saturating_sub(end)
    }

    fn fit(&self) -> Fit {
        if self.error.is_some() {
            Fit::Invalid
        } else if self.trailing_bytes() > 0 {
            Fit::TrailingBytes
        } else {
            Fit::Exact
        }
    }

    /// The sort key of a reading; lower is better. Among valid readings, the one that skips the fewest layers wins.
    /// Among invalid readings, the one that skips the most wins, because it has the most useful error.
    fn rank(&self) -> (Fit, isize) {
        let layers = [self.has_offsets, self.packet_header_bytes > 0, self.has_prefix];
        let skipped_layers = layers.into_iter().filter(|is_skipped| *is_skipped).count() as isize;
        match self.fit() {
            Fit::Invalid => (Fit::Invalid, -skipped_layers),
            fit => (fit, skipped_layers),
        }
    }

    /// What the user should know about this choice, given the other valid readings.
    fn remarks(&self, others: &[Reading]) -> Vec<String> {
        let mut remarks = Vec::new();
        if others.iter().any(|other| other.has_offsets != self.has_offsets) {
            let (used, other) = if self.has_offsets { ("offsets", "data") } else { ("data", "offsets") };
            remarks.push(format!("read the first column as {used}; the input also parses with it as {other}"));
        }
        if self.packet_header_bytes > 0 {
            remarks.push(format!("skipped {} bytes of packet headers", self.packet_header_bytes));
        }

        let is_ambiguous = others.iter().any(|other| other.has_prefix != self.has_prefix);
        let prefix = match (self.has_prefix, is_ambiguous) {
            (true, true) => Some("skipped the 4-byte length prefix; the input also parses with --length-prefix no"),
            (true, false) => Some("skipped the 4-byte length prefix"),
            (false, true) => Some("assumed no length prefix; the input also parses with --length-prefix yes"),
            (false, false) => None,
        };
        remarks.extend(prefix.map(str::to_owned));

        if self.later_frames > 0 {
            remarks.push(format!("decoded the first of {} frames", self.later_frames + 1));
        }
        if self.fit() == Fit::TrailingBytes {
            let left = self.trailing_bytes();
            let end = self.frame.len() - left;
            remarks
                .push(format!("the body ends at byte {end}; {left} bytes after it are ignored, as Kafka ignores them"));
        }
        remarks
    }
}

/// The bytes that the text stands for, in one way to parse it.
struct Input {
    bytes: Bytes,
    /// Whether the first column was read as the offsets of a dump, and not as data.
    has_offsets: bool,
}

impl Input {
    fn plain(bytes: Vec<u8>) -> Input {
        Input { bytes: bytes.into(), has_offsets: false }
    }

    fn dump(bytes: Vec<u8>) -> Input {
        Input { bytes: bytes.into(), has_offsets: true }
    }
}

/// The best reading of `text`, with remarks for stderr. `response` is the API and version of a response.
pub(super) fn choose(
    text: &str,
    response: Option<(ApiKey, i16)>,
    prefix: LengthPrefix,
) -> Result<(Reading, Vec<String>), String> {
    let inputs = match (hex::parse_plain(text), hex::parse_dump(text)) {
        (Ok(plain), Some(Ok(dump))) => vec![Input::plain(plain), Input::dump(dump)],
        (_, Some(Ok(dump))) => vec![Input::dump(dump)],
        (Ok(plain), None) => vec![Input::plain(plain)],
        // The text looks like a damaged dump, whose offsets must not be misread as data. It is accepted as plain
        // digits only if these decode exactly. Otherwise the dump's error is reported.
        (Ok(plain), Some(Err(error))) => {
            let exact = readings(Input::plain(plain), response, prefix)
                .into_iter()
                .find(|reading| reading.fit() == Fit::Exact);
            let reading = exact.ok_or(error)?;
            let remarks = reading.remarks(&[]);
            return Ok((reading, remarks));
        }
        (Err(_), Some(Err(error))) | (Err(error), None) => return Err(error),
    };
    if inputs.iter().all(|input| input.bytes.is_empty()) {
        return Err("the input contains no bytes".to_owned());
    }

    let mut candidates = Vec::new();
    for input in inputs {
        candidates.extend(readings(input, response, prefix));
    }
    // Unless a prefix is required, each input has at least the reading without one.
    if candidates.is_empty() {
        return Err("--length-prefix yes: the first 4 bytes do not match the length of the rest".to_owned());
    }

    candidates.sort_by_key(Reading::rank);
    let best = candidates.remove(0);
    candidates.retain(|other| other.error.is_none());
    let remarks = best.remarks(&candidates);
    Ok((best, remarks))
}

/// Decodes the bytes with and without packet headers, and with and without a length prefix as far as `prefix` allows.
fn readings(input: Input, response: Option<(ApiKey, i16)>, prefix: LengthPrefix) -> Vec<Reading> {
    let Input { bytes, has_offsets } = input;
    let whole_input = 0..bytes.len();
    let payload_ranges = std::iter::once(whole_input).chain(packet::tcp_payload(&bytes));

    let mut readings = Vec::new();
    for range in payload_ranges {
        let packet_header_bytes = range.start;
        let payload = bytes.slice(range);
        let without_prefix = |frame: Bytes| {
            let (tree, error) = match response {
                Some((key, version)) => tree::response(&frame, key, version),
                None => tree::request(&frame),
            };
            Reading { frame, tree, error, has_offsets, packet_header_bytes, has_prefix: false, later_frames: 0 }
        };

        if prefix != LengthPrefix::Yes {
            readings.push(without_prefix(payload.clone()));
        }
        if prefix != LengthPrefix::No
            && let Some((frame, later_frames)) = split_frames(&payload)
        {
            readings.push(Reading { has_prefix: true, later_frames, ..without_prefix(frame) });
        }
    }
    readings
}

/// The first frame and the number of later ones, if the bytes are whole frames with length prefixes.
fn split_frames(bytes: &Bytes) -> Option<(Bytes, usize)> {
    let mut splitter = FrameSplitter::new(i32::MAX);
    splitter.push(bytes.clone());

    let mut frames = Vec::new();
    while let Ok(Some(frame)) = splitter.next_frame() {
        if frame.len() < FRAME_BYTES_MIN {
            return None;
        }
        frames.push(frame);
    }
    if splitter.buffered() > 0 {
        return None;
    }

    let (first, later) = frames.split_first()?;
    Some((first.clone(), later.len()))
}
