//! The only module that knows wasm-bindgen: the engine of `www/src/engine.ts`, over [`crate::view`].
//!
//! What is drawn each frame goes out as one array of numbers, in the layout that `engine.ts` documents; control calls and
//! details go out as plain objects.

pub mod codecs;
mod meta;
mod panic;

use js_sys::{Float64Array, Uint8Array};
use serde::Serialize;
use wasm_bindgen::prelude::*;

use self::meta::Meta;
use crate::experiment::expression::Value;
use crate::experiment::program::Program;
use crate::experiment::{Client, Experiment, Judged, Setting};
use crate::sim::{FrameAction, ProcessState, TraceHash, WriteId};
use crate::view::link::frame_action;
use crate::view::{BranchShown, Deed, StepKind, Viewer};

/// A run of one experiment, standing at one position.
#[wasm_bindgen]
pub struct Lab {
    viewer: Viewer,
    experiment_hash: String,
}

fn failed(error: impl std::fmt::Display) -> JsError {
    JsError::new(&error.to_string())
}

fn to_js(value: &impl Serialize) -> Result<JsValue, JsError> {
    value.serialize(&serde_wasm_bindgen::Serializer::json_compatible()).map_err(failed)
}

#[wasm_bindgen]
impl Lab {
    /// Runs the compiled experiment to its end. Fails on bytes that another version compiled.
    #[wasm_bindgen(constructor)]
    pub fn new(experiment: &[u8], seed: Option<u64>) -> Result<Lab, JsError> {
        let mut hash = TraceHash::default();
        hash.bytes(experiment);
        let experiment = Experiment::from_bytes(experiment).map_err(failed)?;
        let viewer = Viewer::open(experiment, seed).map_err(failed)?;
        Ok(Lab { viewer, experiment_hash: hex(hash.value()) })
    }

    pub fn meta(&self) -> Result<JsValue, JsError> {
        to_js(&Meta::of(&self.viewer, &self.experiment_hash))
    }

    pub fn us(&self) -> f64 {
        self.viewer.at() as f64
    }

    pub fn seek(&mut self, us: f64) -> Result<(), JsError> {
        self.viewer.seek(us as i64).map_err(failed)
    }

    pub fn seek_event(&mut self, event: f64) -> Result<(), JsError> {
        self.viewer.seek_event(event as u64).map_err(failed)
    }

    pub fn step(&mut self, kind: &str, direction: i32, fold: bool) -> Result<(), JsError> {
        let kind = match kind {
            "event" => StepKind::Event,
            "frame" => StepKind::Frame,
            "line" => StepKind::Line,
            "moment" => StepKind::Moment,
            other => return Err(JsError::new(&format!("no step called {other}: event, frame, line or moment"))),
        };
        self.viewer.step(kind, direction > 0, fold).map_err(failed)
    }

    pub fn beats(&self, fold: bool) -> Float64Array {
        numbers(&self.viewer.story().beats(fold))
    }

    pub fn view(&self, from_us: f64, fold: bool) -> Float64Array {
        numbers(&view(&self.viewer, from_us as i64, fold))
    }

    pub fn state(&self) -> Result<JsValue, JsError> {
        to_js(&self.viewer.state())
    }

    pub fn facts(&self) -> Result<JsValue, JsError> {
        to_js(&facts_now(self.viewer.report().facts))
    }

    /// The bytes of a frame of `view()` and their fields.
    pub fn frame(&self, id: f64) -> Result<JsValue, JsError> {
        bytes(self.viewer.frame(id as usize))
    }

    pub fn segment(&self, partition: usize) -> Result<JsValue, JsError> {
        bytes(self.viewer.segment(partition))
    }

    pub fn why(&self, record: usize) -> Result<JsValue, JsError> {
        let links = self.viewer.why(record).into_iter().map(|link| WhyNow {
            event: link.event,
            us: link.at,
            lane: index_or_minus_one(link.lane),
            mark: link.kind.name(),
            a: link.a,
            b: link.b,
            frame: index_or_minus_one(link.frame),
        });
        to_js(&links.collect::<Vec<_>>())
    }

    /// Does something to a frame of `view()`; tells its id on the branch that this begins, or −1 if it cannot be done.
    pub fn act(&mut self, frame: f64, action: &str, span_us: f64) -> Result<f64, JsError> {
        let action = action_of(action, span_us)?;
        told(self.viewer.act(frame as usize, action))
    }

    /// Does again what `branches()` told.
    pub fn act_at(
        &mut self,
        ordinal: f64,
        write: f64,
        effect: u32,
        action: &str,
        span_us: f64,
    ) -> Result<f64, JsError> {
        let (write, action) = (WriteId { ordinal: write as u64, effect }, action_of(action, span_us)?);
        told(self.viewer.act_at(ordinal as u64, write, action))
    }

    /// See [`Viewer::link_actions`].
    pub fn link_actions(&self) -> Vec<String> {
        self.viewer.link_actions()
    }

    /// See [`Viewer::apply_link`].
    pub fn apply_link(&mut self, actions: Vec<String>) -> usize {
        self.viewer.apply_link(&actions)
    }

    /// See [`Viewer::apply_version_1_link`].
    pub fn apply_version_1_link(&mut self, table: &str, hash: &str, actions: Vec<String>) -> usize {
        self.viewer.apply_version_1_link(table, hash, &actions)
    }

    /// Runs the experiment again with a client setting changed. Fails with Kafka's message if the value is invalid.
    pub fn rerun_with(&mut self, client: String, key: String, value: String) -> Result<(), JsError> {
        self.viewer.rerun_with(Setting { client, key, value }).map_err(failed)
    }

    /// Gives a client another setting from here on. Fails with Kafka's words if it refuses it.
    pub fn set(&mut self, client: String, key: String, value: String) -> Result<(), JsError> {
        self.viewer.set(Setting { client, key, value }).map_err(failed)
    }

    pub fn branch(&self) -> u32 {
        self.viewer.branch()
    }

    pub fn switch(&mut self, branch: u32) -> Result<(), JsError> {
        self.viewer.switch(branch).map_err(failed)
    }

    pub fn branches(&self) -> Result<JsValue, JsError> {
        let branch = |(number, branch)| BranchNow::new(branch, self.viewer.difference_text(number).unwrap_or_default());
        to_js(&(0..).zip(self.viewer.branches()).map(branch).collect::<Vec<_>>())
    }

    pub fn hash(&self) -> String {
        hex(self.viewer.lab().world().trace_hash().value())
    }
}

/// Whether the codecs have to be there before this experiment is run.
#[wasm_bindgen]
pub fn names_codec(experiment: &[u8]) -> Result<bool, JsError> {
    Ok(Experiment::from_bytes(experiment).map_err(failed)?.names_codec())
}

fn action_of(name: &str, span_us: f64) -> Result<FrameAction, JsError> {
    frame_action(name, span_us as u64).ok_or_else(|| JsError::new("no such action"))
}

fn told(frame: Result<Option<usize>, crate::sim::Astray>) -> Result<f64, JsError> {
    frame.map(|frame| index_or_minus_one(frame) as f64).map_err(failed)
}

fn hex(hash: u64) -> String {
    format!("{hash:016x}")
}

fn numbers(words: &[i64]) -> Float64Array {
    let array = Float64Array::new_with_length(words.len() as u32);
    for (index, word) in (0..).zip(words) {
        array.set_index(index, *word as f64);
    }
    array
}

fn index_or_minus_one(index: Option<usize>) -> i64 {
    index.map_or(-1, |index| index as i64)
}

/// The layout stands in `engine.ts`, at `decodeView`.
fn view(viewer: &Viewer, from: i64, fold: bool) -> Vec<i64> {
    let (story, ordinal) = (viewer.story(), viewer.ordinal());
    let mut words = vec![viewer.at(), ordinal as i64 - 1, i64::from(viewer.at_end())];

    let programs = viewer.experiment().programs.iter();
    let clients = programs.map(|program| client_of(viewer.experiment(), program).map(|(index, _)| index));
    rows(&mut words, clients, |client| {
        let line = client.and_then(|client| viewer.lab().programs().line_of(client));
        // A program also waits for the producer that it drives with `use`.
        let driven = story.calls.iter().filter(|(of, _)| Some(viewer.lab().programs().owner_of(**of)) == client);
        let latest =
            driven.filter_map(|(_, calls)| calls[..calls.partition_point(|(begun, _)| *begun < ordinal)].last());
        let blocked = latest.max().is_some_and(|(_, answered)| answered.is_none_or(|answered| answered >= ordinal));
        [line.map_or(-1, i64::from), i64::from(blocked)]
    });
    let lane_of = |process| index_or_minus_one(story.lanes.iter().position(|lane| lane.process == process));
    rows(&mut words, 0..story.partitions.len(), |partition| {
        let decided = viewer.decided(partition);
        let (leader, epoch) = decided.map_or((-1, -1), |decided| (decided.leader, decided.leader_epoch));
        let [lane, log_start, high_watermark, log_end] = match viewer.leader(partition) {
            Some((ends, process)) => {
                [lane_of(process), ends.log_start_offset, ends.high_watermark, ends.log_end_offset]
            }
            None => [-1, 0, 0, 0],
        };
        [lane, log_start, high_watermark, log_end, leader.into(), epoch.into()]
    });
    let replicas = (0..story.partitions.len()).flat_map(|partition| {
        let nodes = viewer.decided(partition).filter(|decided| decided.replicas.len() > 1);
        nodes.into_iter().flat_map(move |decided| decided.replicas.iter().map(move |node| (partition, decided, *node)))
    });
    let replicas: Vec<_> = replicas.collect();
    rows(&mut words, replicas.iter(), |(partition, decided, node)| {
        let (ends, process) = viewer.replica(*partition, *node).unzip();
        let runs = process.is_some_and(|process| viewer.lab().world().state(process) == ProcessState::Running);
        let standing =
            i64::from(decided.isr.contains(node)) | i64::from(decided.elr.contains(node)) << 1 | i64::from(runs) << 2;
        [
            *partition as i64,
            (*node).into(),
            standing,
            ends.map_or(0, |ends| ends.log_start_offset),
            ends.map_or(0, |ends| ends.high_watermark),
            ends.map_or(0, |ends| ends.log_end_offset),
        ]
    });
    let epochs = replicas.iter().enumerate().flat_map(|(replica, (partition, _, node))| {
        let epochs = viewer.replica(*partition, *node).map_or(&[][..], |(ends, _)| ends.epochs);
        epochs.iter().map(move |entry| [replica as i64, entry.epoch.into(), entry.start_offset])
    });
    rows(&mut words, epochs, |row| row);
    let landings = viewer.records().flat_map(|(index, record)| {
        let replicated = replicas.iter().any(|(partition, ..)| Some(*partition) == record.partition);
        let landings = record.landings.iter().filter(move |landing| replicated && landing.event < ordinal);
        landings.map(move |landing| {
            [index as i64, index_or_minus_one(record.partition), landing.offset, landing.leader_epoch.into()]
        })
    });
    rows(&mut words, landings, |row| row);
    let frames = story.frames.iter().enumerate();
    let frames = frames.filter(|(_, frame)| frame.event < ordinal && frame.end >= from && !(fold && frame.background));
    rows(&mut words, frames, |(id, frame)| {
        [
            id as i64,
            frame.conn as i64,
            frame.from as i64,
            frame.to as i64,
            frame.sent,
            frame.end,
            i64::from(frame.outcome),
            frame.kind as i64,
            i64::from(frame.api_key),
            i64::from(frame.api_version),
            i64::from(frame.correlation_id),
            frame.size as i64,
            frame.records.0,
            frame.records.1,
            i64::from(frame.background),
        ]
    });
    let marks = story.marks.iter().filter(|mark| mark.event < ordinal && mark.at >= from);
    rows(&mut words, marks.filter(|mark| !(fold && mark.background)), |mark| {
        let background = i64::from(mark.background);
        [mark.event as i64, mark.at, mark.lane as i64, mark.kind as i64, mark.a, mark.b, background]
    });
    let records = viewer.records().filter_map(|(index, record)| Some((index, record, record.state(ordinal)?)));
    rows(&mut words, records, |(index, record, state)| {
        let told = record.ok.filter(|(event, _)| *event < ordinal).map_or(-1, |(_, offset)| offset);
        [index as i64, index_or_minus_one(record.partition), record.offset(ordinal), state as i64, told]
    });
    words
}

/// A count, then so many rows.
fn rows<T, const N: usize>(words: &mut Vec<i64>, items: impl Iterator<Item = T>, row: impl Fn(T) -> [i64; N]) {
    let count_at = words.len();
    words.push(0);
    let mut count = 0;
    for item in items {
        words.extend(row(item));
        count += 1;
    }
    if let Some(at) = words.get_mut(count_at) {
        *at = count;
    }
}

fn client_of<'e>(experiment: &'e Experiment, program: &Program) -> Option<(usize, &'e Client)> {
    experiment.clients.iter().enumerate().find(|(_, client)| client.name == program.client)
}

fn bytes(inspected: Option<crate::view::Inspected>) -> Result<JsValue, JsError> {
    let inspected = inspected.ok_or_else(|| JsError::new("there are no bytes to show"))?;
    let object = js_sys::Object::new();
    let fields: Vec<FieldNow> = inspected.fields.into_iter().map(FieldNow::from).collect();
    let set = |name: &str, value: &JsValue| js_sys::Reflect::set(&object, &name.into(), value).map(|_| ());
    set("bytes", &Uint8Array::from(inspected.bytes.as_ref())).map_err(|_| JsError::new("cannot set a property"))?;
    set("fields", &to_js(&fields)?).map_err(|_| JsError::new("cannot set a property"))?;
    Ok(object.into())
}

/// A fact's value as the page shows it: a number, a word, or ids as ranges.
#[derive(Serialize)]
#[serde(untagged)]
enum Shown {
    Number(i64),
    Bool(bool),
    Text(String),
}

fn shown(value: Option<Value>) -> Option<Shown> {
    value.map(|value| match value {
        Value::Int(int) => Shown::Number(int),
        Value::Bool(bool) => Shown::Bool(bool),
        Value::Text(text) => Shown::Text(text),
        list @ (Value::List(_) | Value::Texts(_)) => Shown::Text(list.to_string()),
    })
}

#[derive(Serialize)]
struct BranchNow {
    parent: i64,
    acted: Option<ActedNow>,
    differs: Option<DifferenceNow>,
    ends: Vec<FactNow>,
    fates: Vec<i64>,
}

/// What the reader did to a frame or, with `set` as its action, to a client.
#[derive(Serialize, Default)]
#[serde(rename_all = "camelCase")]
struct ActedNow {
    us: i64,
    ordinal: u64,
    action: &'static str,
    write: u64,
    effect: u32,
    span_us: u64,
    api_key: i16,
    kind: u8,
    first_record: i64,
    last_record: i64,
    client: String,
    key: String,
    value: String,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct DifferenceNow {
    here: bool,
    other_us: Option<i64>,
    event: u64,
    us: i64,
    lane: usize,
    kind: u8,
    a: i64,
    b: i64,
    detail: String,
}

impl BranchNow {
    fn new(branch: BranchShown, difference_text: &str) -> BranchNow {
        let acted = branch.acted.map(|acted| {
            let when = ActedNow { us: acted.at, ordinal: acted.ordinal, ..ActedNow::default() };
            match acted.deed {
                Deed::Frame { write, action, frame } => ActedNow {
                    action: action.name(),
                    write: write.ordinal,
                    effect: write.effect,
                    span_us: action.span().0,
                    api_key: frame.api_key,
                    kind: frame.kind as u8,
                    first_record: frame.records.0,
                    last_record: frame.records.1,
                    ..when
                },
                Deed::Set(Setting { client, key, value }) => ActedNow { action: "set", client, key, value, ..when },
            }
        });
        let differs = branch.differs.map(|differs| DifferenceNow {
            here: differs.here,
            other_us: differs.other_at,
            event: differs.mark.event,
            us: differs.mark.at,
            lane: differs.mark.lane,
            kind: differs.mark.kind as u8,
            a: differs.mark.a,
            b: differs.mark.b,
            detail: difference_text.to_owned(),
        });
        let ends = branch.ends.map_or_else(Vec::new, |report| facts_now(report.facts));
        let fates = branch.fates.into_iter().map(|state| state.map_or(-1, |state| state as i64)).collect();
        BranchNow { parent: branch.parent.map_or(-1, i64::from), acted, differs, ends, fates }
    }
}

fn facts_now(facts: Vec<Judged>) -> Vec<FactNow> {
    let now = |fact: Judged| FactNow { value: shown(fact.value), holds: fact.holds, name: fact.name };
    facts.into_iter().map(now).collect()
}

#[derive(Serialize)]
struct FactNow {
    name: String,
    value: Option<Shown>,
    holds: Option<bool>,
}

#[derive(Serialize)]
struct WhyNow {
    event: u64,
    us: i64,
    lane: i64,
    mark: &'static str,
    a: i64,
    b: i64,
    frame: i64,
}

#[derive(Serialize)]
struct FieldNow {
    name: String,
    value: String,
    start: usize,
    end: usize,
    depth: u8,
}

impl From<crate::view::Field> for FieldNow {
    fn from(field: crate::view::Field) -> FieldNow {
        FieldNow { name: field.name, value: field.value, start: field.start, end: field.end, depth: field.depth }
    }
}
