//! Bounds the memory of a *live* run: one without an end, as in the playground or when it serves real clients.
//!
//! From time to time the run saves a [`Checkpoint`], together with a keyframe (a clone of the simulation). It then
//! discards its oldest checkpoints and events, so that the reader can rewind only within a window of the newest ones.
//! The simulated disks cannot be discarded, so the run stops if they grow too large.

use super::Run;
use super::checkpoints::Checkpoint;
use super::retention::{CHECKPOINT_EVERY, KEYFRAME_BYTES_PER_FILE};
use crate::basics::message::{Message, message};

// --- the window ---

/// The most memory that is kept for rewinding.
const WINDOW_BYTES_MAX: usize = 96 << 20;
/// How many of the newest checkpoints are kept, even if they exceed the window.
const CHECKPOINTS_MIN: usize = 2;
/// The most bytes of the window that are set aside for the data of real clients.
const REAL_CLIENT_BYTES_MAX: u64 = 72 << 20;

// --- when a checkpoint is due ---

/// A checkpoint is due after this many bytes of events, even before [`CHECKPOINT_EVERY`] events. Large records thus
/// cause an earlier check of the limits.
const CHECKPOINT_BYTES_MAX: usize = 12 << 20;
/// A run that is catching up may postpone a checkpoint until it has this many bytes of events. The window must still
/// have room for several checkpoints.
const CATCH_UP_CHECKPOINT_BYTES_MAX: usize = WINDOW_BYTES_MAX / 3;

// --- estimates of a checkpoint's memory ---

/// A keyframe keeps its own copy of the last chunk of each log that grows, and of the indexes.
const KEYFRAME_BYTES_PER_REPLICA: usize = 16_000;
/// Each tracked send is copied with the producer, the history and the diagram.
const CHECKPOINT_BYTES_PER_SEND: usize = 300;

// --- the limits at which the run stops ---

const DISK_BYTES_MAX: u64 = 96 << 20;
/// The most files on all disks. A replica has about five.
const FILES_MAX: usize = 20_000;
/// The most sends that wait for their callback.
const PENDING_SENDS_MAX: usize = 50_000;

impl Run {
    pub(super) fn update_live_checkpoints(&mut self, event_count: u64) {
        let is_due = (event_count.is_multiple_of(CHECKPOINT_EVERY) && self.is_keyframe_worth_its_size())
            || self.bytes_since_keyframe > CHECKPOINT_BYTES_MAX;
        if !is_due || self.is_checkpoint_too_costly() {
            return;
        }
        // A checkpoint includes the sequence diagram, which must cover the same events as the keyframe. The diagram
        // lags behind the simulation right after the cluster's startup, and after a user's action has rewound it.
        if !self.is_diagram_current() {
            return;
        }

        if self.event_log.ensure_keyframe(event_count) {
            self.add_live_checkpoint();
            self.stop_reason = self.exceeded_limit();
            self.shrink_window();
        }
    }

    /// Whether a checkpoint would copy too much for the events since the last one. That concerns only real clients,
    /// which can have thousands of sends in flight, each of which a checkpoint copies.
    fn is_checkpoint_too_costly(&self) -> bool {
        if !self.latest_lab().serves_real_clients() {
            return false;
        }

        // A checkpoint waits until the new events are as large as the copy. A run that is catching up waits eight times
        // as long, so that it spends less time on copying. Both waits are capped, because only a checkpoint lets the
        // run discard old events.
        let copied_bytes = self.tracked_send_bytes();
        let event_bytes_min = if self.is_catching_up() {
            (8 * copied_bytes).min(CATCH_UP_CHECKPOINT_BYTES_MAX)
        } else {
            copied_bytes.min(CHECKPOINT_BYTES_MAX)
        };
        self.bytes_since_keyframe < event_bytes_min
    }

    /// Whether the run is far behind its horizon, the time up to which it is to be computed. "Far" is more than the
    /// simulated time since the last checkpoint.
    fn is_catching_up(&self) -> bool {
        let event_count = self.history.event_count;
        let Some(horizon) = self.horizon else { return false };
        let Some(at_checkpoint) = self.event(self.checkpoint_at(event_count).event_count()) else { return false };
        let Some(latest) = self.event(event_count - 1) else { return false };
        let since_checkpoint = latest.at.since(at_checkpoint.at);
        latest.at + since_checkpoint < self.instant_at(horizon.us)
    }

    fn add_live_checkpoint(&mut self) {
        self.history.summarize(self.event_log.latest_lab());
        self.builder.prune();

        let bytes = std::mem::take(&mut self.bytes_since_keyframe) + self.checkpoint_bytes();
        let diagram = Some(self.builder.checkpoint());
        self.checkpoints
            .push(Checkpoint { history: self.history.clone(), diagram, bytes });
    }

    /// The estimated memory of a checkpoint of the latest state, with its keyframe.
    fn checkpoint_bytes(&self) -> usize {
        let lab = self.latest_lab();
        let (file_count, _) = lab.disk_usage();
        let partitions = self.history.partitions.values();
        let replica_count: usize = partitions.map(|partition| partition.replicas.len()).sum();
        lab.programs().clone_bytes()
            + file_count * KEYFRAME_BYTES_PER_FILE
            + replica_count * KEYFRAME_BYTES_PER_REPLICA
            + self.tracked_send_bytes()
    }

    fn tracked_send_bytes(&self) -> usize {
        self.history.sends.retained().len() * CHECKPOINT_BYTES_PER_SEND
    }

    /// Why the run must stop, if it must.
    fn exceeded_limit(&self) -> Option<Message> {
        // The host of real clients has limits of its own.
        let lab = self.latest_lab();
        if lab.serves_real_clients() {
            return None;
        }

        let (file_count, disk_bytes) = lab.disk_usage();
        if disk_bytes > DISK_BYTES_MAX {
            Some(message!("run-logs-too-large", megabytes = DISK_BYTES_MAX >> 20))
        } else if file_count > FILES_MAX {
            Some(message!("run-too-many-files", limit = FILES_MAX))
        } else if self.history.sends.pending() > PENDING_SENDS_MAX {
            Some(message!("run-too-many-sends", limit = PENDING_SENDS_MAX))
        } else {
            None
        }
    }

    /// Discards the oldest checkpoints and their events until the rest fit into the window.
    fn shrink_window(&mut self) {
        let kept_count = self.checkpoints_in_window().max(CHECKPOINTS_MIN);
        let discarded_count = self.checkpoints.len().saturating_sub(kept_count);
        let (discarded, kept) = self.checkpoints.split_at(discarded_count);
        let Some(newest_discarded) = discarded.last() else { return };
        let Some(oldest_kept) = kept.first() else { return };
        let Some(diagram_checkpoint) = &oldest_kept.diagram else { return };

        // The reader can rewind as far as the oldest kept checkpoint. The events are kept from one checkpoint earlier,
        // because later events name them as their causes.
        let first_seekable_event = oldest_kept.event_count();
        let first_kept_event = newest_discarded.event_count();
        self.event_log.discard_before(first_seekable_event, first_kept_event);
        self.builder.diagram.discard_before(diagram_checkpoint);
        self.checkpoints.drain(..discarded_count);
        self.clear_caches();
    }

    /// How many of the newest checkpoints fit into [`WINDOW_BYTES_MAX`].
    fn checkpoints_in_window(&self) -> usize {
        let lab = self.latest_lab();
        let mut bytes = 0;
        if lab.serves_real_clients() {
            // Twice the size of the logs is set aside, to allow for the recording of the clients' requests, and for the
            // deleted segments that keyframes keep.
            let (_, disk_bytes) = lab.disk_usage();
            bytes = (2 * disk_bytes).min(REAL_CLIENT_BYTES_MAX) as usize;
        }

        for (count, checkpoint) in self.checkpoints.iter().rev().enumerate() {
            bytes += checkpoint.bytes;
            if bytes > WINDOW_BYTES_MAX {
                return count;
            }
        }
        self.checkpoints.len()
    }
}
