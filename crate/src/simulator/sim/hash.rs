//! A 64-bit hash over every event of a trace, including its bytes, effects and notes. It is the same on every platform,
//! and changes if one byte of the trace does.

use std::fmt;

use serde::Serialize;

use super::trace::{Cause, Event, EventKind};
use crate::protocol::disk::{DiskError, Slice};
use crate::protocol::node::{Causes, Effect, EffectKind, EventId, ExitReason, Input, Instant, Note, OpenedBy};

/// A running hash. Numbers are hashed as `u64`, and bytes as little-endian 8-byte words, so the result does not depend
/// on the platform's word size or byte order.
///
/// Each step is a bijection of the state for a given word, and of the word for a given state. Two inputs that differ in
/// exactly one word therefore always have different hashes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct TraceHash(u64);

impl Default for TraceHash {
    fn default() -> TraceHash {
        TraceHash(0xcbf2_9ce4_8422_2325)
    }
}

impl fmt::Display for TraceHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

impl TraceHash {
    pub fn value(self) -> u64 {
        self.0
    }

    /// Mixes in one word: a multiplication by an odd constant, and a shift that carries the high bits down.
    pub fn word(&mut self, word: u64) {
        let state = (self.0 ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        self.0 = state ^ (state >> 29);
    }

    pub fn bytes(&mut self, bytes: &[u8]) {
        self.word(bytes.len() as u64);
        let (words, tail) = bytes.as_chunks::<8>();
        for word in words {
            self.word(u64::from_le_bytes(*word));
        }
        if !tail.is_empty() {
            let mut last = [0; 8];
            last[..tail.len()].copy_from_slice(tail);
            self.word(u64::from_le_bytes(last));
        }
    }

    /// Hashes a recorded event exactly as the world does while it executes the event.
    pub fn event(&mut self, event: &Event) {
        self.begin(event.at, event.cause, &event.earlier);
        self.event_kind(&event.what);
    }

    /// Hashes what every event has: its time and its causes.
    pub(super) fn begin(&mut self, at: Instant, cause: Option<Cause>, earlier: &[EventId]) {
        self.word(at.0);
        // Branch numbers are omitted, so that the same actions give the same hash on any branch.
        match cause {
            None => self.word(u64::MAX),
            Some(cause) => {
                self.word(cause.event.ordinal);
                self.word(cause.effect.map_or(u64::MAX, u64::from));
            }
        }
        self.ordinals(earlier);
    }

    // The small numbers below are the tags of the variants. Changing one changes every trace's hash.

    /// Hashes the first part of an `EventKind::Handled`, before the node consumes the input. `effects` hashes the rest.
    pub(super) fn handled(&mut self, process: u32, input: &Input) {
        // One word holds the process and, in its lowest byte, the tag of `Handled`.
        const HANDLED_TAG: u64 = 0;
        self.word((u64::from(process) << 8) | HANDLED_TAG);
        self.input(input);
    }

    pub(super) fn effects(&mut self, effects: &[Effect]) {
        self.word(effects.len() as u64);
        for effect in effects {
            let Causes { now, earlier } = &effect.because;
            self.word(now.ordinal);
            self.ordinals(earlier);
            self.effect(&effect.kind);
        }
    }

    pub(super) fn event_kind(&mut self, what: &EventKind) {
        match what {
            EventKind::Handled { process, input, effects } => {
                self.handled(process.0, input);
                self.effects(effects);
            }
            EventKind::Fault(fault) => {
                self.word(1);
                self.serialized(fault);
            }
            EventKind::Booted { process } => self.words(&[2, u64::from(process.0)]),
            EventKind::Buffered { conn, write, len } => {
                self.words(&[3, conn.0, write.event.ordinal, write.effect.map_or(u64::MAX, u64::from), *len]);
            }
            EventKind::ConnectRefused { process, by } => self.words(&[4, u64::from(process.0), u64::from(by.0)]),
            EventKind::Lost { conn, write, len, place, why } => {
                self.words(&[5, conn.0, write.event.ordinal, write.effect.map_or(u64::MAX, u64::from), *len]);
                self.serialized(&(place, why));
            }
            EventKind::Woke { token } => self.words(&[6, *token]),
            EventKind::Line { program, line } => self.words(&[7, u64::from(*program), u64::from(*line)]),
            EventKind::CommandLost { process, call } => self.words(&[8, u64::from(process.0), call.0]),
        }
    }

    fn words(&mut self, words: &[u64]) {
        for word in words {
            self.word(*word);
        }
    }

    fn ordinals(&mut self, ids: &[EventId]) {
        self.word(ids.len() as u64);
        for id in ids {
            self.word(id.ordinal);
        }
    }

    fn texts(&mut self, tag: u64, texts: &[&String]) {
        self.word(tag);
        for text in texts {
            self.bytes(text.as_bytes());
        }
    }

    /// Hashes the postcard encoding of a value, which is platform-independent.
    fn serialized<T: Serialize>(&mut self, value: &T) {
        // This cannot fail: the flavor is infallible and the types are plain data.
        if let Err(error) = postcard::serialize_with_flavor(value, HashFlavor(self)) {
            debug_assert!(false, "{error}");
        }
    }

    fn input(&mut self, input: &Input) {
        match input {
            Input::Started => self.word(1),
            Input::Listening { listener, address } => {
                self.word(2);
                self.serialized(&(listener, address));
            }
            Input::Opened { conn, by, peer } => {
                let (opener_tag, opener_id) = match by {
                    OpenedBy::Listener(listener) => (0, u64::from(listener.0)),
                    OpenedBy::Connect(token) => (1, token.0),
                };
                self.words(&[3, conn.0, opener_tag, opener_id]);
                self.serialized(peer);
            }
            Input::ConnectFailed { token, why } => {
                self.words(&[4, token.0]);
                self.serialized(why);
            }
            Input::Bytes { conn, bytes } => {
                self.words(&[5, conn.0]);
                self.bytes(bytes);
            }
            Input::Written { conn, up_to } => self.words(&[6, conn.0, *up_to]),
            Input::Closed { conn, why } => {
                self.words(&[7, conn.0]);
                self.serialized(why);
            }
            Input::Flushed { token, result } => {
                self.words(&[8, token.0]);
                match result {
                    Ok(()) => self.word(0),
                    Err(DiskError::Full { path }) => self.texts(1, &[path]),
                    Err(DiskError::NotFound { path }) => self.texts(2, &[path]),
                    Err(DiskError::Locked { path }) => self.texts(3, &[path]),
                    Err(DiskError::Io { path, message }) => self.texts(4, &[path, message]),
                }
            }
            Input::Slice(token) => self.words(&[9, token.0]),
            Input::Tick => self.word(10),
            Input::Command(call, command) => {
                self.words(&[11, call.0]);
                self.serialized(command);
            }
        }
    }

    fn effect(&mut self, effect: &EffectKind) {
        match effect {
            EffectKind::Listen { listener, address } => {
                self.word(1);
                self.serialized(&(listener, address));
            }
            EffectKind::Connect { token, address } => {
                self.word(2);
                self.serialized(&(token, address));
            }
            EffectKind::Send { conn, chunks } => {
                self.words(&[3, conn.0, chunks.len() as u64]);
                for chunk in chunks {
                    self.chunk(chunk);
                }
            }
            EffectKind::PauseReads(conn) => self.words(&[4, conn.0]),
            EffectKind::ResumeReads(conn) => self.words(&[5, conn.0]),
            EffectKind::Close(conn) => self.words(&[6, conn.0]),
            EffectKind::Flush { file, token } => self.words(&[7, u64::from(file.0), token.0]),
            EffectKind::Slice(token) => self.words(&[8, token.0]),
            EffectKind::Reply(call, reply) => {
                self.words(&[9, call.0]);
                self.serialized(reply);
            }
            EffectKind::Exit { code, why } => {
                self.words(&[10, i64::from(*code).cast_unsigned()]);
                match why {
                    ExitReason::Shutdown => self.word(1),
                    ExitReason::BadDirectory(text) => self.texts(2, &[text]),
                    ExitReason::StorageFailed(text) => self.texts(3, &[text]),
                }
            }
            // This note has an event id, whose branch number must be omitted.
            EffectKind::Note(Note::FollowsFrom { event }) => self.words(&[12, event.ordinal]),
            EffectKind::Note(note) => {
                self.word(11);
                self.serialized(note);
            }
        }
    }

    /// Hashes the content of a chunk, so that a file range and in-memory bytes give the same result.
    fn chunk(&mut self, chunk: &Slice) {
        match chunk {
            Slice::Bytes(bytes) => self.bytes(bytes),
            Slice::File(range) => {
                let mut bytes = vec![0; usize::try_from(range.len).unwrap_or(0)];
                match range.source.read_at(range.position, &mut bytes) {
                    Ok(()) => self.bytes(&bytes),
                    Err(_) => self.word(u64::MAX),
                }
            }
        }
    }
}

/// Feeds postcard's output into the hash instead of a buffer.
struct HashFlavor<'h>(&'h mut TraceHash);

impl postcard::ser_flavors::Flavor for HashFlavor<'_> {
    type Output = ();
    type PushError = !;
    type FinalizeError = !;

    fn try_push(&mut self, byte: u8) -> Result<(), !> {
        self.0.word(u64::from(byte));
        Ok(())
    }

    fn try_extend(&mut self, bytes: &[u8]) -> Result<(), !> {
        self.0.bytes(bytes);
        Ok(())
    }

    fn finalize(self) -> Result<(), !> {
        Ok(())
    }
}
