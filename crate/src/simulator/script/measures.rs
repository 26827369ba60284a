//! What a run measured, in any run mode: each send and its outcome, the drained records, and when nodes were down.
//!
//! The runner fills in the measures, and expressions read them. Times are durations since t = 0.
//!
//! The drained records are those that a program has read back with the statement `drain`, which reads a topic from
//! start to end. A send has "landed" if its record is among them.

use std::sync::Arc;

use super::expression::{AnswerField, BatchField, Expr, Ids, SendState, Texts, Value};
use super::identity;
use super::question::{QueryResult, Question};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::protocol::node::{Duration, FetchedBatch, RawResponse};
use crate::protocol::record::{Batch, Record};

/// What the clients' programs have observed. Facts are evaluated on it.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Measures {
    /// Every send, by its id. Sends are numbered from 0 in the order of their calls.
    pub sends: Vec<Sent>,
    /// What `drain` read, in log order; `None` until one has finished.
    pub drained: Option<Drained>,
    /// Ids of the sends whose records a `poll` returned, in that order.
    pub polled: Vec<i64>,
    /// When a node's process first stopped.
    pub dead_at: BTreeMap<i32, Duration>,
    /// When a node first served again after that.
    pub serving_at: BTreeMap<i32, Duration>,
    /// When each fault started, by its index. For a frame fault, when it matched its frame.
    pub fault_at: BTreeMap<usize, Duration>,
    /// When a client's program ended.
    pub ended: BTreeMap<String, Duration>,
    pub counters: BTreeMap<String, i64>,
    /// Responses to raw requests, by the name that stores them.
    pub answers: BTreeMap<String, Vec<RawResponse>>,
    /// The results of queries and of `handle`, by name.
    pub kept: BTreeMap<String, QueryResult>,
    /// The latest result of each query of a `wait until`.
    pub asked: BTreeMap<Question, QueryResult>,
    /// When a program first reached a label.
    pub reached: BTreeMap<String, Duration>,
    /// The toy database: each table's rows, key and value.
    pub tables: BTreeMap<String, Vec<(String, String)>>,
    /// What programs, callbacks and interceptors printed, in the order of their prints.
    pub printed: Vec<Arc<str>>,
    /// The programs that failed. A run with a failure is not `ok`.
    pub failures: Vec<Failure>,
}

/// One call of `send()`, and its outcome.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sent {
    // The strings are shared, because each keyframe of a run copies every `Sent`.
    pub client: Arc<str>,
    pub topic: Arc<str>,
    pub value: Arc<str>,
    pub sent_at: Duration,
    /// When `send()` returned or threw.
    pub returned_at: Option<Duration>,
    /// Whether `send()` itself threw.
    pub threw: bool,
    pub outcome: Option<SendCompletion>,
}

impl Sent {
    pub(crate) fn acked(&self) -> Option<&Acked> {
        self.outcome.as_ref()?.result.as_ref().ok()
    }

    pub(crate) fn thrown(&self) -> Option<&Thrown> {
        self.outcome.as_ref()?.result.as_ref().err()
    }

    /// Whether the send is in one of the lists that depend only on its outcome. It is false for every other list.
    pub(crate) fn is_in(&self, ids: Ids) -> bool {
        match ids {
            Ids::Sent => true,
            Ids::Ok => self.acked().is_some(),
            Ids::Failed => self.thrown().is_some(),
            Ids::Thrown => self.threw,
            Ids::OffsetMinusOne => self.acked().is_some_and(|acked| acked.offset == -1),
            _ => false,
        }
    }

    pub(crate) fn has(&self, state: SendState) -> bool {
        self.is_in(match state {
            SendState::Sent => Ids::Sent,
            SendState::Acked => Ids::Ok,
            SendState::Failed => Ids::Failed,
        })
    }

    /// How long `send()` blocked.
    pub(crate) fn blocked(&self) -> Option<Duration> {
        Some(Duration(self.returned_at?.0.saturating_sub(self.sent_at.0)))
    }

    /// The time from the call of `send()` to its callback.
    pub(crate) fn waited(&self) -> Option<Duration> {
        Some(Duration(self.outcome.as_ref()?.at.0.saturating_sub(self.sent_at.0)))
    }
}

/// The result of a send, and when it completed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SendCompletion {
    pub at: Duration,
    pub result: Result<Acked, Thrown>,
}

/// The numeric fields of a `RecordMetadata`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Acked {
    pub partition: i32,
    /// −1 with acks=0.
    pub offset: i64,
    /// Milliseconds since the epoch.
    pub timestamp: i64,
}

/// An exception as the program saw it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Thrown {
    pub class: String,
    pub message: String,
}

/// What `drain` has read from the log.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Drained {
    /// For each record that was read, the id of the first send with its topic and value. The `identity` module refines
    /// these ids where several sends have the same value.
    pub ids: Vec<i64>,
    /// The number of records that no program sent.
    pub strangers: u64,
    /// The batches as fetched: the bytes of the log.
    pub batches: Vec<FetchedBatch>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Failure {
    pub client: String,
    /// The program's line, from 0. `None` during the warm-up.
    pub line: Option<u32>,
    pub what: String,
}

/// A list of ids, divided into the first occurrence of each id and all later ones. Both keep the list's order.
#[derive(Default)]
struct Occurrences {
    first: Vec<i64>,
    repeated: Vec<i64>,
}

impl Occurrences {
    fn of(ids: Vec<i64>) -> Occurrences {
        let mut occurrences = Occurrences::default();
        let mut seen = BTreeSet::new();
        for id in ids {
            let is_first = seen.insert(id);
            if is_first {
                occurrences.first.push(id);
            } else {
                occurrences.repeated.push(id);
            }
        }
        occurrences
    }
}

impl Measures {
    /// The ids of the sends in a list. `None` if the list needs a `drain` that has not finished, or if it depends on
    /// sends that cannot be told apart.
    pub(crate) fn ids(&self, ids: Ids) -> Option<Vec<i64>> {
        Some(match ids {
            Ids::Sent | Ids::Ok | Ids::Failed | Ids::Thrown | Ids::OffsetMinusOne => {
                self.sends_where(|sent| sent.is_in(ids))
            }
            Ids::Polled => identity::polled(self).ok()?,
            Ids::Log => self.drained_ids()?.sends,
            Ids::Landed => Occurrences::of(self.drained_ids()?.sends).first,
            Ids::LandedTwice => Occurrences::of(self.drained_ids()?.originals).repeated,
            Ids::Lost => {
                let landed = self.landed_set()?;
                let mut acknowledged = self.ids(Ids::Ok)?;
                acknowledged.retain(|id| !landed.contains(id));
                acknowledged
            }
            Ids::FailedButLanded => {
                let landed = self.landed_set()?;
                let mut failed = self.ids(Ids::Failed)?;
                failed.retain(|id| landed.contains(id));
                failed
            }
        })
    }

    fn drained_ids(&self) -> Option<identity::DrainedIds> {
        identity::drained(&self.sends, self.drained.as_ref()?).ok()
    }

    fn landed_set(&self) -> Option<BTreeSet<i64>> {
        Some(self.drained_ids()?.sends.into_iter().collect())
    }

    /// If `expr` uses a list that has no value because equal sends cannot be told apart, returns the first such send.
    pub(crate) fn ambiguous_send(&self, expr: &Expr) -> Option<&Sent> {
        if expr.needs_drain()
            && let Some(drained) = &self.drained
            && let Err(ambiguous) = identity::drained(&self.sends, drained)
        {
            return self.sends.get(ambiguous.first_send);
        }
        if expr.uses(&[Ids::Polled])
            && let Err(ambiguous) = identity::polled(self)
        {
            return self.sends.get(ambiguous.first_send);
        }
        None
    }

    /// The length of a list that is stored in the measures, and so need not be built. `None` for any other list.
    pub(crate) fn known_length(&self, list: &Expr) -> Option<usize> {
        match list {
            Expr::Ids(Ids::Sent) => Some(self.sends.len()),
            Expr::Ids(Ids::Polled) => Some(self.polled.len()),
            Expr::Texts(Texts::Printed) => Some(self.printed.len()),
            Expr::Keys(table) => Some(self.tables.get(table)?.len()),
            Expr::Kept(name, field) => match self.kept.get(name)?.iter().find(|(known, _)| known == field)? {
                (_, Value::List(list)) => Some(list.len()),
                (_, Value::Texts(texts)) => Some(texts.len()),
                _ => None,
            },
            _ => None,
        }
    }

    fn sends_where(&self, fits: impl Fn(&Sent) -> bool) -> Vec<i64> {
        (0_i64..)
            .zip(&self.sends)
            .filter(|(_, sent)| fits(sent))
            .map(|(id, _)| id)
            .collect()
    }

    pub(crate) fn texts(&self, texts: Texts) -> Option<Vec<String>> {
        match texts {
            Texts::Printed => Some(self.printed.iter().map(|text| text.to_string()).collect()),
            Texts::LandedKeys => self.drained_records(|record| record.key),
            Texts::LandedValues => self.drained_records(|record| record.value),
        }
    }

    /// One field of every drained record, as text.
    fn drained_records(&self, field: for<'r> fn(&Record<'r>) -> Option<&'r [u8]>) -> Option<Vec<String>> {
        let mut texts = Vec::new();
        for fetched in &self.drained.as_ref()?.batches {
            let batch = Batch::new(&fetched.bytes).ok()?;
            // No size limit is needed: the consumer has already decompressed this batch.
            let decompressed = batch.decompressed_records(i32::MAX as usize).ok()?;
            for record in batch.records_in(&decompressed) {
                let bytes = field(&record.ok()?);
                texts.push(bytes.map_or_else(|| "null".to_string(), |b| String::from_utf8_lossy(b).into_owned()));
            }
        }
        Some(texts)
    }

    fn send(&self, id: i64) -> Option<&Sent> {
        self.sends.get(usize::try_from(id).ok()?)
    }

    pub(crate) fn acked(&self, id: i64) -> Option<&Acked> {
        self.send(id)?.acked()
    }

    /// `Class: message` of a send that failed.
    pub fn exception_of(&self, id: i64) -> Option<String> {
        let thrown = self.send(id)?.thrown()?;
        Some(format!("{}: {}", thrown.class, thrown.message))
    }

    pub(crate) fn is_by(&self, id: i64, client: &str) -> bool {
        self.send(id).is_some_and(|sent| sent.client.as_ref() == client)
    }

    /// One field of each response that is stored under this name.
    pub(crate) fn answers(&self, name: &str, field: AnswerField) -> Option<Vec<i64>> {
        let field_of = |answer: &RawResponse| match (field, *answer) {
            (AnswerField::ErrorCode, RawResponse::Answered { error_code, .. }) => Some(error_code.into()),
            (AnswerField::BaseOffset, RawResponse::Answered { base_offset, .. }) => Some(base_offset),
            (AnswerField::RecordErrors, RawResponse::Answered { record_errors, .. }) => Some(record_errors.into()),
            (AnswerField::Closed, answer) => Some((answer == RawResponse::Closed).into()),
            _ => None,
        };
        Some(self.answers.get(name)?.iter().filter_map(field_of).collect())
    }
}

/// One field of every batch, or of those of one topic.
pub(crate) fn batch_fields(batches: &[FetchedBatch], field: BatchField, topic: Option<&str>) -> Option<Vec<i64>> {
    of_topic(batches, topic)
        .map(|batch| batch_field(batch, field))
        .collect()
}

/// The name of each batch's compression codec.
pub(crate) fn codecs(batches: &[FetchedBatch], topic: Option<&str>) -> Option<Vec<String>> {
    let name = |batch: &FetchedBatch| Some(Batch::new(&batch.bytes).ok()?.compression_type().name().to_owned());
    of_topic(batches, topic).map(name).collect()
}

fn of_topic<'a>(batches: &'a [FetchedBatch], topic: Option<&str>) -> impl Iterator<Item = &'a FetchedBatch> {
    batches
        .iter()
        .filter(move |batch| topic.is_none_or(|topic| batch.partition.topic == topic))
}

/// The header bytes that a batch's digest leaves out, because they differ between runs for the same records: the CRC,
/// both timestamps, and the producer id.
const DIFFERS_BY_RUN: [std::ops::Range<usize>; 3] = [17..21, 27..43, 43..51];

/// `None` if the bytes are not a valid batch.
fn batch_field(fetched: &FetchedBatch, field: BatchField) -> Option<i64> {
    let batch = Batch::new(&fetched.bytes).ok()?;
    Some(match field {
        BatchField::Size => i64::try_from(batch.size_in_bytes()).ok()?,
        BatchField::BaseOffset => batch.base_offset(),
        BatchField::LastOffset => batch.last_offset(),
        BatchField::Count => batch.record_count().into(),
        BatchField::BaseSequence => batch.base_sequence().into(),
        BatchField::LastSequence => batch.last_sequence().into(),
        BatchField::ProducerId => batch.producer_id(),
        BatchField::ProducerEpoch => batch.producer_epoch().into(),
        BatchField::LeaderEpoch => batch.partition_leader_epoch().into(),
        BatchField::Attributes => batch.attributes().into(),
        BatchField::Magic => batch.magic().into(),
        BatchField::Partition => fetched.partition.partition.into(),
        BatchField::Digest => {
            let mut comparable = fetched.bytes.to_vec();
            for range in DIFFERS_BY_RUN {
                comparable.get_mut(range)?.fill(0);
            }
            crc32c::crc32c(&comparable).into()
        }
    })
}
