//! The part of a client's *card*, its box in the cluster view, that comes from the client's history: the lists of the
//! records that it has sent, received and processed.
//!
//! This part is the same for the experiment's clients, for external Kafka clients and for console tools. Their modules
//! each complete [`CardBuilder::base_view`] with the state that only they know.

use super::record_lists::{self, ListLimits};
use super::selection::TopicFilter;
use super::types::{ClientView, RecordList, SceneOptions};
use crate::presentation::history::accumulated::{ClientHistory, ClientRef, OlderRecordCounts, SendState, TrackedSend};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::status::ProcessStatus;
use crate::simulator::script::ClientKind;

pub(super) struct CardBuilder<'a, 'b> {
    pub observer: &'a Observer<'b>,
    pub client_ref: ClientRef,
    pub history: &'a ClientHistory,
    /// The topics whose records are listed.
    pub topics: TopicFilter<'a>,
    pub options: &'a SceneOptions,
}

impl CardBuilder<'_, '_> {
    /// A card with the lists and counts from the client's history. The caller fills in the other fields.
    pub(super) fn base_view(&self, name: &str, kind: ClientKind) -> ClientView {
        let history = self.history;
        let older = self.older_counts();
        ClientView {
            name: name.to_owned(),
            role: kind.into(),
            status: ProcessStatus::Idle,
            was_left_open: false,
            restarts: history.restarts,
            line: None,
            blocked: false,
            owner: None,
            acks: None,
            group: None,
            is_member: false,
            gauges: Vec::new(),
            key_paths: Vec::new(),
            transactional_id: None,
            producer_id_and_epoch: None,
            read_committed: false,
            buffered: self.send_list(&[SendState::Buffered], /* older_count */ 0),
            in_flight: self.send_list(&[SendState::InFlight], /* older_count */ 0),
            acknowledged: self.send_list(&[SendState::Acknowledged], older.acknowledged),
            failed: self.send_list(&[SendState::Failed, SendState::Abandoned], older.failed),
            received: self.received_list(older.received),
            received_again: Some(history.records.received_again).filter(|count| *count > 0),
            abandoned: Some(history.records.abandoned).filter(|count| *count > 0),
            has_acks_zero: history.records.has_acks_zero,
            processed: None,
            threads: Vec::new(),
            assignment: Vec::new(),
            uncommitted_rows: Vec::new(),
            error: history.error,
            network: None,
            real: None,
        }
    }

    /// The records that a client's program has processed, or `None` if the program has no `handle` statement.
    pub(super) fn processed_list(&self, client: usize) -> Option<RecordList> {
        let mut records = self.observer.consumed(client)?;
        records.retain(|record| {
            // A program can also process the rows of its database, which are in no topic.
            let is_database_row = !self.observer.history.partitions.contains_key(record.partition());
            is_database_row || self.topics.includes(&record.partition().topic)
        });
        Some(record_lists::processed(self.observer, records, self.limits(self.older_counts().processed)))
    }

    fn send_list(&self, states: &[SendState], older_count: usize) -> RecordList {
        let is_listed = |send: &TrackedSend| {
            send.sender == Some(self.client_ref) && states.contains(&send.state) && self.topics.includes(&send.topic)
        };
        record_lists::sends(self.observer, &is_listed, self.limits(older_count))
    }

    fn received_list(&self, older_count: usize) -> RecordList {
        let received = self.history.records.received.iter();
        let listed = received.filter(|record| self.topics.includes(&record.partition.topic));
        record_lists::received(self.observer, self.client_ref, listed.collect(), self.limits(older_count))
    }

    /// A long run keeps only a client's recent records, and counts the older ones. This sums those counts over the
    /// listed topics.
    fn older_counts(&self) -> OlderRecordCounts {
        let mut sum = OlderRecordCounts::default();
        for (topic, counts) in &self.history.records.older_counts {
            if self.topics.includes(topic) {
                sum.acknowledged += counts.acknowledged;
                sum.failed += counts.failed;
                sum.received += counts.received;
                sum.processed += counts.processed;
                sum.repeated += counts.repeated;
            }
        }
        sum
    }

    fn limits(&self, older_count: usize) -> ListLimits {
        ListLimits { max_items: self.options.max_list_items, is_narrowable: self.options.is_narrowable, older_count }
    }
}

/// The `acks` of a Produce request as it is written in a configuration.
pub(super) fn acks_text(acks: i16) -> String {
    if acks < 0 { "all".to_owned() } else { acks.to_string() }
}
