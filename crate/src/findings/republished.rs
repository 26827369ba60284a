//! Records that circulate: a group fetches one, and it is sent again before that group commits it, time after time.
//!
//! An example is an error handler that sends a failed record back to the topic from which it came. Records with the
//! same key and value count as copies of each other, and form a [`Chain`]. A round is one fetch of the newest copy,
//! followed by a new copy in a topic from which the chain has already been fetched.

use super::reads::Reads;
use super::writes::Writes;
use super::{ClientKey, Context, Finding, FindingKind};
use crate::node::{Note, Observation, TopicPartition};
use crate::ordered::BTreeMap;
use crate::sim::ProcessId;

/// How many rounds are a finding. It is twice the default number of attempts of Spring's error handler.
const ROUNDS_MIN: u32 = 20;
/// A copy is certain to be recognized if at most this many other records were sent since the previous copy.
const RECORDS_MAX: usize = 4_096;

/// The key of each map is the hash of a record's key and value.
#[derive(Default)]
pub(super) struct Republished {
    recent: BTreeMap<u64, Chain>,
    /// What `recent` had when it was last full.
    older: BTreeMap<u64, Chain>,
    reported: BTreeMap<u64, Finding>,
}

/// The records with one key and value.
struct Chain {
    newest: SentCopy,
    previous: Option<SentCopy>,
    source: Source,
    /// The topics from which the record was fetched in its rounds.
    topics: Vec<String>,
    /// How often in a row the record has returned to one of `topics`.
    rounds: u32,
}

/// Whether a chain's record was produced once, or its application produces equal records anyway, such as periodic
/// "alive" messages. The latter need more evidence, because their copies need not result from a fetch.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Source {
    /// The record was produced once, by this `client.id`. It is `None` if the set-up of a sweep produced it.
    Once(Option<ProcessId>),
    /// The first sender has sent another copy, or a copy was sent before the previous one was fetched.
    Repeating,
}

#[derive(Clone, Copy)]
struct SentCopy {
    client: ClientKey,
    batch: u64,
    /// The record's index in its batch.
    index: i64,
}

impl SentCopy {
    /// The partition and offset of the copy, if it is in a log.
    fn locate(self, writes: &Writes) -> Option<(&TopicPartition, i64)> {
        let (partition, base_offset) = writes.locate((self.client.0, self.batch))?;
        Some((partition, base_offset? + self.index))
    }

    fn is_committed_by(self, group: &str, writes: &Writes, reads: &Reads) -> bool {
        self.locate(writes)
            .is_some_and(|(partition, offset)| reads.committed(group, partition) > Some(offset))
    }
}

impl Republished {
    pub fn observe(&mut self, cx: &mut Context<'_>, note: &Note, writes: &Writes, reads: &Reads) {
        match note {
            Note::Observed(Observation::Batch { client, batch, partition, records, .. }) => {
                for (index, record) in (0..).zip(records) {
                    let copy = SentCopy { client: (cx.process, *client), batch: *batch, index };
                    let known = self
                        .recent
                        .remove(&record.payload)
                        .or_else(|| self.older.remove(&record.payload));
                    let is_new_copy = known.is_some() && !record.is_retry;

                    let mut chain = known.unwrap_or_else(|| Chain::new(copy));
                    if is_new_copy {
                        let finding = chain.extend(cx, copy, &partition.topic, writes, reads);
                        self.set_finding(cx, record.payload, finding);
                    }

                    if self.recent.len() == RECORDS_MAX {
                        self.older = std::mem::take(&mut self.recent);
                    }
                    self.recent.insert(record.payload, Chain { newest: copy, ..chain });
                }
            }
            Note::OffsetCommitted { group, .. } => self.withdraw_ended(cx, group, writes, reads),
            _ => {}
        }
    }

    /// Withdraws a group's findings whose newest copy it has committed, because that ends the circulation.
    fn withdraw_ended(&mut self, cx: &mut Context<'_>, group: &str, writes: &Writes, reads: &Reads) {
        let mut ended = Vec::new();
        for (payload, finding) in &self.reported {
            let Some(chain) = self.recent.get(payload).or_else(|| self.older.get(payload)) else { continue };
            if finding.group.as_deref() == Some(group) && chain.newest.is_committed_by(group, writes, reads) {
                ended.push(*payload);
            }
        }

        for payload in ended {
            self.set_finding(cx, payload, None);
        }
    }

    /// Forgets who sent each first copy, because later records come from another program, even under the same
    /// `client.id`.
    #[cfg(target_arch = "wasm32")]
    pub fn forget_senders(&mut self) {
        for chain in self.recent.values_mut().chain(self.older.values_mut()) {
            if let Source::Once(sender) = &mut chain.source {
                *sender = None;
            }
        }
    }

    /// Reports a chain's finding once, or withdraws the reported one if `finding` is `None`.
    fn set_finding(&mut self, cx: &mut Context<'_>, payload: u64, finding: Option<Finding>) {
        match finding {
            Some(_) if self.reported.contains_key(&payload) => {}
            Some(finding) => {
                cx.report(finding.clone());
                self.reported.insert(payload, finding);
            }
            None => {
                if let Some(reported) = self.reported.remove(&payload) {
                    cx.withdraw(&reported);
                }
            }
        }
    }
}

impl Chain {
    fn new(first: SentCopy) -> Chain {
        let source = Source::Once(Some(first.client.0));
        Chain { newest: first, previous: None, source, topics: Vec::new(), rounds: 0 }
    }

    /// Adds `copy`, which is being sent to `topic`. Returns the finding if the record is circulating.
    fn extend(
        &mut self,
        cx: &Context<'_>,
        copy: SentCopy,
        topic: &str,
        writes: &Writes,
        reads: &Reads,
    ) -> Option<Finding> {
        let copy_before_newest = self.previous.replace(self.newest);
        // Any return without a round resets the count, unless it restores it.
        let earlier_rounds = std::mem::take(&mut self.rounds);

        let fetched = self
            .newest
            .locate(writes)
            .filter(|(partition, offset)| reads.is_fetched(partition, *offset));
        let is_from_first_sender = self.source == Source::Once(Some(copy.client.0));
        if fetched.is_none() || is_from_first_sender {
            self.source = Source::Repeating;
        }

        let (partition, offset) = fetched?;

        // Periodic records also alternate with their fetches, but are not sent just between a fetch and its commit.
        // So with a repeating source, a round counts only if the group no longer holds the copy before the fetched one.
        let has_released_previous = |group: &&str| {
            let previous = copy_before_newest.and_then(|copy| copy.locate(writes));
            previous.is_some_and(|(partition, offset)| reads.holders(partition, offset).all(|other| other != *group))
        };
        let is_repeating = self.source == Source::Repeating;
        let mut holders = reads.holders(partition, offset);
        let Some(group) = holders.find(|group| !is_repeating || has_released_previous(group)) else {
            // This is not a round. A record that was produced once keeps its count, because a periodic commit can
            // overtake the asynchronous send of its next copy.
            self.rounds = if is_repeating { 0 } else { earlier_rounds };
            return None;
        };

        if !self.topics.contains(&partition.topic) {
            self.topics.push(partition.topic.clone());
        }
        let has_returned = self.topics.iter().any(|known| known == topic);
        self.rounds = if has_returned { earlier_rounds.saturating_add(1) } else { 0 };

        (self.rounds >= ROUNDS_MIN).then(|| Finding {
            group: Some(group.into()),
            partition: Some(partition.clone()),
            offset: Some(offset),
            ..cx.finding(FindingKind::Republished, Some(copy.client), 1)
        })
    }
}
