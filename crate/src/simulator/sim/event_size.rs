//! Estimates how much memory a stored event uses. The estimate depends only on the event's content, not on the
//! platform, so that every build reaches a memory limit at the same event.

use super::{Event, EventKind};
use crate::protocol::disk::Slice;
use crate::protocol::node::{Command, Effect, EffectKind, Input, Reply};

/// The size of an event without its effects, including the rows that describe it on the page (the story).
const EVENT_BYTES: usize = 400;
const EFFECT_BYTES: usize = 250;
const POLLED_RECORD_BYTES: usize = 400;

/// Each byte of a frame or a record counts this many times, because its buffer has spare capacity.
const BUFFER_BYTES_PER_BYTE: usize = 2;

impl Event {
    pub(crate) fn estimated_bytes(&self) -> usize {
        let payload_bytes = |effect: &Effect| match &effect.kind {
            EffectKind::Send { chunks, .. } => BUFFER_BYTES_PER_BYTE * Slice::total_size(chunks) as usize,
            EffectKind::Reply(_, Reply::Polled { records, .. } | Reply::Acquired { records, .. }) => {
                records.len() * POLLED_RECORD_BYTES
            }
            _ => 0,
        };
        let input_bytes = match &self.what {
            EventKind::Handled { input: Input::Bytes { bytes, .. }, .. } => bytes.len(),
            EventKind::Handled { input: Input::Command(_, Command::Send(record)), .. } => {
                record.key.iter().chain(&record.value).map(|bytes| bytes.len()).sum()
            }
            _ => 0,
        };
        let effects_bytes: usize = self
            .effects()
            .iter()
            .map(|effect| EFFECT_BYTES + payload_bytes(effect))
            .sum();

        EVENT_BYTES + BUFFER_BYTES_PER_BYTE * input_bytes + effects_bytes
    }
}
