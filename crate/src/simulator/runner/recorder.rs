//! Fills a run's [`Measures`], and keeps the indexes and totals that are derived from them.
//!
//! The *measures* are the results of the run as its programs see them: their sends, their output, and the times at
//! which things happened. The experiment's facts and conditions are expressions over them. Three of their fields hold
//! what scripts have learned from the cluster:
//!
//! | Field     | Contents                                                                                    |
//! |-----------|---------------------------------------------------------------------------------------------|
//! | `kept`    | Named results: of a query such as `x = describe(t-0)`, or the *list* of processed records   |
//! | `asked`   | The latest result of each query inside a condition, such as `leader(t-0)`                   |
//! | `answers` | The responses to `produce_raw`                                                              |
//!
//! The recorder also counts the memory that all this takes, for the run's limits.

use std::sync::Arc;

use super::Operation;
use super::limits::{ITEM_BYTES, LINE_BYTES, surplus};
use super::processed::{add_record, no_records};
use super::tally::Tally;
use crate::basics::message::Message;
use crate::basics::ordered::BTreeMap;
use crate::java::{Location, Stream};
use crate::protocol::node::{ConsumerRecord, Duration, Instant, RawResponse};
use crate::simulator::experiment::Experiment;
use crate::simulator::script::expression::{Expr, Function, Texts, Value};
use crate::simulator::script::identity::identifying_value;
use crate::simulator::script::suffix::Suffix;
use crate::simulator::script::{
    Acked, Drained, Failure, Measures, QueryKind, QueryResult, Question, SendCompletion, Sent, Thrown,
};

/// Send ids by topic and value.
type SendIds = BTreeMap<Arc<str>, BTreeMap<Arc<str>, usize>>;

/// What a Java program has done that no event shows.
#[derive(Debug, Clone)]
pub(crate) enum ProgramNote {
    /// A thread is about to execute this line. `None` at the program's end.
    Stopped(Option<Location>),
    /// The program was killed while it ran.
    Killed,
    /// The program has created this client with these settings.
    Created { client: usize, config: BTreeMap<String, String> },
    /// The program has done something that the checker follows. `line` counts from 1 in its own file.
    Operation { operation: Operation, line: Option<u32> },
}

#[derive(Debug, Clone, Default)]
pub(super) struct Recorder {
    /// The notes of the Java programs, each with its program's client, until the caller clears them.
    pub notes: Vec<(usize, ProgramNote)>,
    /// The run's measures. Every change to them increases `revision`.
    measures: Measures,
    revision: u64,
    begun: Option<Instant>,
    /// The time of each line of [`Measures::printed`].
    printed_at: Vec<Duration>,
    /// The exact output of the Java programs, until the caller takes it.
    written: Vec<(Stream, String)>,
    /// The message of each of [`Measures::failures`].
    failure_messages: Vec<Message>,
    /// The lists that have lost their oldest items.
    shortened: Vec<Expr>,
    /// The id of the first send of each topic and value, by which a consumed record is matched with its send.
    send_ids: Arc<SendIds>,
    /// Running totals of the sends, so that a condition on their number is cheap to evaluate.
    tally: Tally,
    /// The size of all that the programs have sent, printed or kept.
    bytes: u64,
}

impl Recorder {
    /// Creates a recorder in which every list, counter, response and table that the programs name exists and is empty.
    pub(crate) fn new(experiment: &Experiment) -> Recorder {
        let mut recorder = Recorder::default();
        for list in record_lists(experiment) {
            recorder.declare_list(list, experiment);
        }

        let measures = recorder.edit();
        for program in &experiment.programs {
            for counter in &program.counters {
                measures.counters.insert(counter.clone(), 0);
            }
            for answer in &program.answers {
                measures.answers.insert(answer.clone(), Vec::new());
            }
            for table in &program.tables {
                measures.tables.insert(table.clone(), Vec::new());
            }
        }
        recorder
    }

    pub(crate) fn measures(&self) -> &Measures {
        &self.measures
    }

    /// The measures, for a change. This increases the revision.
    fn edit(&mut self) -> &mut Measures {
        self.revision += 1;
        &mut self.measures
    }

    /// The number of changes to the measures. While it stays the same, so does the value of every expression.
    pub(crate) fn revision(&self) -> u64 {
        self.revision
    }

    /// Whether a condition is true now. `record` is a program's current record with its delivery count.
    pub(crate) fn holds(&self, condition: &Expr, record: Option<(&ConsumerRecord, i16)>) -> bool {
        self.tally.holds(condition, &self.measures, record)
    }

    // --- times ---

    pub(crate) fn begin(&mut self, now: Instant) {
        self.begun = Some(now);
    }

    pub(crate) fn begun(&self) -> Option<Instant> {
        self.begun
    }

    pub(crate) fn since_begin(&self, now: Instant) -> Duration {
        self.begun.map_or(Duration::ZERO, |begun| now.since(begun))
    }

    pub(crate) fn node_stopped(&mut self, now: Instant, node: i32) {
        if let Some(begun) = self.begun {
            self.edit().dead_at.entry(node).or_insert(now.since(begun));
        }
    }

    pub(crate) fn node_serving(&mut self, now: Instant, node: i32) {
        if self.measures.dead_at.contains_key(&node) {
            let at = self.since_begin(now);
            self.edit().serving_at.entry(node).or_insert(at);
        }
    }

    /// Records the start of a fault. Returns false before t = 0, and if the fault had begun before.
    pub(crate) fn fault_began(&mut self, now: Instant, index: usize) -> bool {
        let Some(begun) = self.begun else { return false };
        if self.measures.fault_at.contains_key(&index) {
            return false;
        }

        self.edit().fault_at.insert(index, now.since(begun));
        true
    }

    /// Records when a script first executed `reach` with this label.
    pub(crate) fn reach(&mut self, now: Instant, label: &str) {
        let at = self.since_begin(now);
        self.edit().reached.entry(label.to_string()).or_insert(at);
    }

    pub(crate) fn program_ended(&mut self, now: Instant, client: &str) {
        let at = self.since_begin(now);
        self.edit().ended.insert(client.to_string(), at);
    }

    // --- output and failures ---

    pub(crate) fn print(&mut self, now: Instant, text: String) {
        self.add_bytes(LINE_BYTES + text.len());
        self.printed_at.push(self.since_begin(now));
        self.edit().printed.push(text.into());
    }

    pub(crate) fn output(&self) -> impl ExactSizeIterator<Item = (Duration, &str)> {
        self.printed_at
            .iter()
            .zip(&self.measures.printed)
            .map(|(at, text)| (*at, &**text))
    }

    /// Appends a Java program's exact output, for [`Recorder::take_written`].
    pub(crate) fn write(&mut self, stream: Stream, text: &str) {
        match self.written.last_mut() {
            Some((last, written)) if *last == stream => written.push_str(text),
            _ => self.written.push((stream, text.to_owned())),
        }
    }

    pub(crate) fn take_written(&mut self) -> Vec<(Stream, String)> {
        std::mem::take(&mut self.written)
    }

    pub(crate) fn fail(&mut self, client: &str, line: Option<u32>, what: Message) {
        self.edit()
            .failures
            .push(Failure { client: client.to_string(), line, what: what.to_string() });
        self.failure_messages.push(what);
    }

    pub(crate) fn failure_messages(&self) -> &[Message] {
        &self.failure_messages
    }

    // --- records ---

    /// Records a send, and returns its id. `value` is its [`identifying_value`].
    pub(crate) fn add_send(&mut self, now: Instant, client: &str, topic: &str, value: String) -> usize {
        let id = self.measures.sends.len();
        let sent_at = self.since_begin(now);
        self.add_bytes(ITEM_BYTES + value.len());

        let topic: Arc<str> = topic.into();
        let value: Arc<str> = value.into();
        let sent_to = Arc::make_mut(&mut self.send_ids).entry(topic.clone()).or_default();
        sent_to.entry(value.clone()).or_insert(id);
        self.tally.sent(client, id);

        let client = client.into();
        self.edit()
            .sends
            .push(Sent { client, topic, value, sent_at, returned_at: None, threw: false, outcome: None });
        id
    }

    pub(crate) fn send_returned(&mut self, now: Instant, id: usize) {
        let at = self.since_begin(now);
        self.edit().sends[id].returned_at = Some(at);
    }

    /// Records the result of a send. `threw` says that `send` itself has thrown the error, instead of its callback
    /// getting it.
    pub(crate) fn complete_send(&mut self, now: Instant, id: usize, result: Result<Acked, Thrown>, threw: bool) {
        let at = self.since_begin(now);
        let sent = &mut self.edit().sends[id];
        sent.threw = threw;
        sent.outcome = Some(SendCompletion { at, result });
        self.tally.completed(&self.measures.sends[id]);
    }

    /// The id of the first send with this record's topic and value.
    pub(crate) fn id_of(&self, record: &ConsumerRecord, suffix: &Suffix) -> Option<i64> {
        let value = identifying_value("", record.key.as_deref(), record.value.as_deref());
        let sent_to_topic = self.send_ids.get(suffix.strip(&record.partition.topic))?;
        let id = sent_to_topic.get(value.as_str())?;
        i64::try_from(*id).ok()
    }

    pub(crate) fn add_polled(&mut self, records: &[ConsumerRecord], suffix: &Suffix) {
        let ids: Vec<i64> = records
            .iter()
            .filter_map(|record| self.id_of(record, suffix))
            .collect();
        self.add_bytes(size_of_val(&ids[..]));
        if !ids.is_empty() {
            self.edit().polled.extend(ids);
        }
    }

    /// Adds what a `drain` statement has read from the log.
    pub(crate) fn add_drained(&mut self, read: Drained) {
        let drained = self.edit().drained.get_or_insert_default();
        drained.ids.extend(read.ids);
        drained.strangers += read.strangers;
        drained.batches.extend(read.batches);
    }

    /// Creates a result that counts processed records, unless it exists.
    pub(crate) fn declare_list(&mut self, list: &str, experiment: &Experiment) {
        if !self.measures.kept.contains_key(list) {
            self.keep(list, no_records(experiment));
        }
    }

    pub(crate) fn add_processed(&mut self, list: &str, record: &ConsumerRecord, delivery_count: i16) {
        self.add_bytes_of(record);
        if let Some(result) = self.edit().kept.get_mut(list) {
            add_record(result, record, delivery_count);
        }
    }

    // --- named results ---

    pub(crate) fn increment(&mut self, counter: &str) {
        if let Some(count) = self.edit().counters.get_mut(counter) {
            *count += 1;
        }
    }

    /// Stores the result of a query under the name that the script has given it.
    pub(crate) fn keep(&mut self, name: &str, result: QueryResult) {
        self.edit().kept.insert(name.to_string(), result);
    }

    /// Replaces the latest result of a query that a condition refers to. `None` means that the query has failed.
    pub(crate) fn set_asked(&mut self, question: &Question, result: Option<QueryResult>) {
        match result {
            Some(result) => self.edit().asked.insert(question.clone(), result),
            None => self.edit().asked.remove(question),
        };
    }

    pub(crate) fn add_raw_response(&mut self, name: &str, response: RawResponse) {
        self.edit()
            .answers
            .entry(name.to_string())
            .or_default()
            .push(response);
    }

    pub(crate) fn table_mut(&mut self, table: String) -> &mut Vec<(String, String)> {
        self.edit().tables.entry(table).or_default()
    }

    // --- memory ---

    pub(crate) fn bytes(&self) -> u64 {
        self.bytes
    }

    pub(crate) fn add_bytes(&mut self, bytes: usize) {
        self.bytes += bytes as u64;
    }

    pub(crate) fn add_bytes_of(&mut self, record: &ConsumerRecord) {
        let key_bytes = record.key.as_ref().map_or(0, |key| key.len());
        let value_bytes = record.value.as_ref().map_or(0, |value| value.len());
        self.add_bytes(ITEM_BYTES + key_bytes + value_bytes);
    }

    /// An estimate of what a clone allocates.
    pub(crate) fn clone_bytes(&self) -> usize {
        /// The estimate for a printed line, whose text is shared, and for the id of a polled record.
        const SMALL_ITEM_BYTES: usize = 24;

        let measures = &self.measures;
        let rows: usize = measures.tables.values().map(Vec::len).sum();
        ITEM_BYTES * (measures.sends.len() + rows) + SMALL_ITEM_BYTES * (measures.printed.len() + measures.polled.len())
    }

    /// Drops the oldest processed records and printed lines, and remembers in `shortened` which lists have lost items.
    /// A list is cut only once it has grown long; see [`surplus`].
    pub(crate) fn forget_old(&mut self, experiment: &Experiment) {
        let mut newly_shortened = Vec::new();
        for name in record_lists(experiment) {
            let Some(result) = self.measures.kept.get_mut(name) else { continue };
            for (field, value) in result {
                let dropped = match value {
                    Value::List(items) => items.drain(..surplus(items.len())).len(),
                    Value::Texts(items) => items.drain(..surplus(items.len())).len(),
                    _ => 0,
                };
                if dropped > 0 {
                    self.revision += 1;
                    newly_shortened.push(Expr::Kept(name.clone(), *field));
                }
            }
        }

        let dropped = surplus(self.printed_at.len());
        if dropped > 0 {
            self.printed_at.drain(..dropped);
            self.edit().printed.drain(..dropped);
            newly_shortened.push(Expr::Texts(Texts::Printed));
        }

        newly_shortened.retain(|list| !self.shortened.contains(list));
        self.shortened.append(&mut newly_shortened);
    }

    /// Whether the expression needs items that [`Recorder::forget_old`] has dropped.
    pub(crate) fn lacks_items_for(&self, expr: &Expr) -> bool {
        match expr {
            // The last item of a list is never dropped.
            Expr::Call(Function::Last, arguments) if arguments.iter().all(|list| self.shortened.contains(list)) => {
                false
            }
            _ => self.shortened.contains(expr) || expr.children().into_iter().any(|child| self.lacks_items_for(child)),
        }
    }
}

/// The names of the results that count processed records.
fn record_lists(experiment: &Experiment) -> impl Iterator<Item = &String> {
    let results = experiment.programs.iter().flat_map(|program| &program.kept);
    results
        .filter(|(_, kind)| *kind == QueryKind::Records)
        .map(|(name, _)| name)
}
