//! Records that circulate: a group fetches one, and it is sent again before that group commits it, time after time.
//!
//! An example is an error handler that sends a failed record back to the topic from which it came. Records with the
//! same key and value count as copies of each other, and form a [`Chain`]. The hash of a key and value is its
//! *payload*.
//!
//! A group *holds* a copy from when it fetches the copy until it commits past it. A *round* is a new copy that is sent
//! while a group holds the newest one, to a topic from which the chain has already been fetched. [`ROUNDS_MIN`] rounds
//! in a row are a finding. It is withdrawn when a new copy no longer qualifies, or when the group commits the newest.
//!
//! Some applications send equal records anyway, such as periodic "alive" messages. A chain's [`Source`] says whether
//! that seems to be so. If it does, a round needs more evidence: the group must also have released the copy before the
//! one that it holds.

use super::reads::Reads;
use super::writes::Writes;
use super::{ClientKey, Context, Finding, FindingKind};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{Note, Observation, TopicPartition};
use crate::simulator::sim::ProcessId;

/// How many rounds are a finding. It is twice the default number of attempts of Spring's error handler.
const ROUNDS_MIN: u32 = 20;
/// A copy is certain to be recognized if at most this many other records were sent since the previous copy.
const RECORDS_MAX: usize = 4_096;

/// The key of each map is a payload. The chains are kept in two generations, which limits their number.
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
    /// The copy before `newest`.
    previous: Option<SentCopy>,
    source: Source,
    /// The topics from which the record was fetched in its rounds.
    topics: Vec<String>,
    /// How often in a row the record has returned to one of `topics`.
    rounds: u32,
}

/// Whether a chain's record was produced once, or its application produces equal records anyway.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Source {
    /// The record was produced once, by this `client.id`. It is `None` if the set-up of a sweep produced it.
    Once(Option<ProcessId>),
    /// The first sender has sent another copy, or a copy was sent while the previous one had not been fetched.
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
        let (process, _) = self.client;
        let batch = writes.locate((process, self.batch))?;
        Some((batch.partition, batch.base_offset? + self.index))
    }

    /// Whether the copy is in a log, and the group does not hold it.
    fn is_released_by(self, group: &str, writes: &Writes, reads: &Reads) -> bool {
        self.locate(writes)
            .is_some_and(|(partition, offset)| reads.holders(partition, offset).all(|holder| holder != group))
    }

    fn is_committed_by(self, group: &str, writes: &Writes, reads: &Reads) -> bool {
        self.locate(writes)
            .is_some_and(|(partition, offset)| reads.committed(group, partition) > Some(offset))
    }
}

impl Republished {
    pub(crate) fn observe(&mut self, cx: &mut Context<'_>, note: &Note, writes: &Writes, reads: &Reads) {
        match note {
            Note::Observed(Observation::Batch { client, batch, partition, records, .. }) => {
                for (index, record) in (0..).zip(records) {
                    let copy = SentCopy { client: (cx.process, *client), batch: *batch, index };
                    let chain = match self.take_chain(record.payload) {
                        None => Chain::new(copy),
                        // A producer's retry is no new copy. It only takes the place of the earlier attempt.
                        Some(chain) if record.is_retry => Chain { newest: copy, ..chain },
                        Some(mut chain) => {
                            let finding = chain.extend(cx, copy, &partition.topic, writes, reads);
                            self.set_finding(cx, record.payload, finding);
                            chain
                        }
                    };
                    self.store_chain(record.payload, chain);
                }
            }
            Note::OffsetCommitted { group, .. } => self.withdraw_ended(cx, group, writes, reads),
            _ => {}
        }
    }

    fn take_chain(&mut self, payload: u64) -> Option<Chain> {
        self.recent.remove(&payload).or_else(|| self.older.remove(&payload))
    }

    fn store_chain(&mut self, payload: u64, chain: Chain) {
        if self.recent.len() == RECORDS_MAX {
            self.older = std::mem::take(&mut self.recent);
        }
        self.recent.insert(payload, chain);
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
        let (sender, _) = first.client;
        let source = Source::Once(Some(sender));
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
        // The last three copies are `before_last`, `last` and the new `copy`.
        let before_last = self.previous;
        let last = self.newest;
        self.previous = Some(last);
        self.newest = copy;

        let last_fetched = last
            .locate(writes)
            .filter(|(partition, offset)| reads.is_fetched(partition, *offset));
        let Some((last_partition, last_offset)) = last_fetched else {
            // Nobody has fetched the last copy, so the new one cannot result from it.
            self.source = Source::Repeating;
            self.rounds = 0;
            return None;
        };

        let (sender, _) = copy.client;
        let is_from_first_sender = self.source == Source::Once(Some(sender));
        if is_from_first_sender {
            self.source = Source::Repeating;
        }

        let mut holders = reads.holders(last_partition, last_offset);
        let republishing_group = match self.source {
            Source::Once(_) => holders.next(),
            // Periodic records also alternate with their fetches, but are not sent just between a fetch and its commit.
            // So the group must hold the last copy, and no longer the one before it.
            Source::Repeating => {
                holders.find(|group| before_last.is_some_and(|earlier| earlier.is_released_by(group, writes, reads)))
            }
        };
        let Some(group) = republishing_group else {
            // This is not a round. A record that was produced once keeps its count, because a periodic commit can
            // overtake the asynchronous send of its next copy.
            if self.source == Source::Repeating {
                self.rounds = 0;
            }
            return None;
        };

        self.count_round(&last_partition.topic, topic);
        if self.rounds < ROUNDS_MIN {
            return None;
        }
        Some(Finding {
            group: Some(group.into()),
            partition: Some(last_partition.clone()),
            offset: Some(last_offset),
            ..cx.finding(FindingKind::Republished, Some(copy.client), 1)
        })
    }

    /// Counts a round if the record returns to a topic from which it has been fetched. Otherwise the count restarts.
    fn count_round(&mut self, fetched_from: &str, sent_to: &str) {
        if !self.topics.iter().any(|known| known == fetched_from) {
            self.topics.push(fetched_from.to_owned());
        }

        let has_returned = self.topics.iter().any(|known| known == sent_to);
        self.rounds = if has_returned { self.rounds.saturating_add(1) } else { 0 };
    }
}
