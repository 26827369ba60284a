//! Estimates the memory of a stored event from its content, so that every build reaches a limit at the same event.

use super::{Event, EventKind};
use crate::disk::Slice;
use crate::node::{Command, Effect, EffectKind, Input, Reply};

/// The size of an event without its effects, including its rows in the story.
const EVENT_BYTES: usize = 400;
const EFFECT_BYTES: usize = 250;
const POLLED_RECORD_BYTES: usize = 400;

/// The buffer of a frame or a record has room to grow.
const BUFFER_BYTES_PER_BYTE: usize = 2;

impl Event {
    pub(crate) fn estimated_bytes(&self) -> usize {
        let effect_bytes = |effect: &Effect| match &effect.kind {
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
            .map(|effect| EFFECT_BYTES + effect_bytes(effect))
            .sum();

        EVENT_BYTES + BUFFER_BYTES_PER_BYTE * input_bytes + effects_bytes
    }
}
