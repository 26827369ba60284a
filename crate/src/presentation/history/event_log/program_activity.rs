//! Records what the experiment's programs did that the simulator's events do not show: the records that they processed,
//! and the notes of Java programs, such as the line that a thread has reached.
//!
//! This is read from the simulation (the [`Lab`]) after each event, and stored under that event's number.

use crate::lab::simulation::Lab;
use crate::simulator::runner::{ProcessedRecord, ProgramNote};
use crate::simulator::sim::Replayable;

/// The records that a client's program processed during an event.
#[derive(Debug, Clone)]
pub(crate) struct ProcessedRecords {
    pub event: u64,
    /// Index into the experiment's clients.
    pub client: usize,
    pub group: Option<String>,
    pub records: Vec<ProcessedRecord>,
}

/// What a Java program did during an event.
#[derive(Debug, Clone)]
pub(crate) struct JavaNote {
    pub event: u64,
    /// The program, given by the index of its client in the experiment.
    pub client: usize,
    pub note: ProgramNote,
}

/// Both lists are in the order of their events.
#[derive(Clone, Default)]
pub(super) struct ProgramActivity {
    processed: Vec<ProcessedRecords>,
    java_notes: Vec<JavaNote>,
    /// How many records each client's program has processed up to the last recorded event.
    processed_counts: Vec<usize>,
}

impl ProgramActivity {
    pub(super) fn processed_in(&self, event: u64) -> &[ProcessedRecords] {
        let start = self.processed.partition_point(|processed| processed.event < event);
        let rest = &self.processed[start..];
        &rest[..rest.partition_point(|processed| processed.event == event)]
    }

    pub(super) fn java_notes_in(&self, event: u64) -> &[JavaNote] {
        let start = self.java_notes.partition_point(|note| note.event < event);
        let rest = &self.java_notes[start..];
        &rest[..rest.partition_point(|note| note.event == event)]
    }

    pub(super) fn has_java_notes(&self) -> bool {
        !self.java_notes.is_empty()
    }

    /// Stores the notes that the Java programs made during the lab's last event.
    pub(super) fn record_java_notes(&mut self, lab: &Lab) {
        let event = lab.next_ordinal().saturating_sub(1);
        for (client, note) in lab.programs().notes() {
            // Operations hold whole records, and only the checker of exercises needs them. They are dropped to save
            // memory.
            if !matches!(note, ProgramNote::Operation { .. }) {
                self.java_notes
                    .push(JavaNote { event, client: *client, note: note.clone() });
            }
        }
    }

    /// Stores the records that each program processed during the lab's last event.
    pub(super) fn record_processed(&mut self, lab: &Lab) {
        let event = lab.next_ordinal() - 1;
        self.processed_counts.resize(lab.clients().len(), 0);
        for (client, known_count) in self.processed_counts.iter_mut().enumerate() {
            let total = lab.programs().processed_count(client);
            let new_count = total.saturating_sub(*known_count);
            *known_count = total;

            if new_count > 0 {
                let recent = lab.programs().processed(client);
                let records = recent[recent.len().saturating_sub(new_count)..].to_vec();
                self.processed
                    .push(ProcessedRecords { event, client, group: group_id(lab, client), records });
            }
        }
    }

    /// Keeps the activity of the first `event_count` events. `lab` is the simulation after those.
    pub(super) fn truncate(&mut self, event_count: u64, lab: &Lab) {
        self.processed.retain(|processed| processed.event < event_count);
        self.java_notes.retain(|note| note.event < event_count);
        self.processed_counts = (0..lab.clients().len())
            .map(|client| lab.programs().processed_count(client))
            .collect();
    }

    pub(super) fn discard_before(&mut self, first_kept_event: u64) {
        self.processed.retain(|processed| processed.event >= first_kept_event);
        self.java_notes.retain(|note| note.event >= first_kept_event);
    }
}

fn group_id(lab: &Lab, client: usize) -> Option<String> {
    let mut config_copy = lab.config_of(lab.experiment().clients.get(client)?);
    config_copy.remove("group.id")
}
