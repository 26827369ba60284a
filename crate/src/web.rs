//! The wasm-bindgen interface: a thin layer over [`crate::presentation::session`]. `tsify` generates the TypeScript types.
//!
//! Times, ordinals and indices are JavaScript numbers. Every error is thrown as an `Error`.

mod actions;
mod application;
mod catalog;
mod cluster;
pub mod codecs;
mod commands;
mod error;
mod exercise;
mod files;
mod java;
pub(crate) mod java_library;
mod outcomes;
mod panic;
mod plan;
mod reader;
mod real;
mod recording;

use js_sys::Float64Array;
use serde::{Deserialize, Serialize};
use tsify::{Ts, Tsify};
use wasm_bindgen::prelude::*;
use web_sys::Performance;

use crate::basics::message::Message;
use crate::basics::ordered::BTreeMap;
use crate::presentation::history::action::UserAction;
use crate::presentation::history::story::{ShownTraffic, StepDirection, StepKind, Stride};
use crate::presentation::history::why::WhyQuery;
use crate::presentation::session::{
    self, BranchInfo, ChallengeView, Checks, CodeView, LessonInfo, Position, Progress, Series, SettingKey, SettingKind,
    Shot, TimelineInfo,
};
use crate::presentation::view::inspect::{Field, Inspected};
use crate::presentation::view::scene::{Scene, SceneOptions};
use crate::presentation::view::scope::Scope;
use crate::presentation::view::sequence::{MarkView, SequenceView};
use crate::presentation::view::why::Why;
use crate::protocol::disk::wasm_memory;
use crate::simulator::experiment::Lesson;

type Result<T = ()> = std::result::Result<T, error::Thrown>;

#[wasm_bindgen]
extern "C" {
    /// The global `performance`, which windows, workers and Node all have.
    #[wasm_bindgen(thread_local_v2, js_name = performance)]
    static PERFORMANCE: Performance;
}

/// Knob values by name.
#[derive(Deserialize, Tsify)]
pub struct Knobs(#[tsify(type = "Record<string, string>")] BTreeMap<String, String>);

/// The bytes of a frame or a segment, with their fields.
#[derive(Serialize, Tsify)]
pub struct Bytes {
    #[tsify(type = "Uint8Array")]
    bytes: bytes::Bytes,
    /// The fields in the order of their bytes. A parent comes before its children.
    fields: Vec<Field>,
}

/// A [`Message`] as a return value.
#[derive(Serialize, Tsify)]
pub struct ReturnedMessage(Message);

/// Converts a value for JavaScript. Maps become plain objects, and `None` becomes `undefined`.
fn to_js<T: Tsify + Serialize>(value: T) -> Result<Ts<T>> {
    const SERIALIZER: serde_wasm_bindgen::Serializer =
        serde_wasm_bindgen::Serializer::new().serialize_maps_as_objects(true);
    Ok(Ts::new_unchecked(value.serialize(&SERIALIZER)?))
}

/// Begins a slice of work. The returned function says whether the slice's time is spent.
fn deadline_after(budget_ms: f64) -> impl FnMut() -> bool {
    wasm_memory::grow_ahead();
    let now = || PERFORMANCE.with(Performance::now);
    let deadline = now() + budget_ms;
    // A budget of NaN counts as spent, because the comparison alone would never be true.
    move || deadline.is_nan() || now() >= deadline
}

fn list_to_js<T: Tsify + Serialize>(values: Vec<T>) -> Result<Vec<Ts<T>>> {
    values.into_iter().map(to_js).collect()
}

fn bytes_to_js(Inspected { bytes, fields }: Inspected) -> Result<Ts<Bytes>> {
    to_js(Bytes { bytes, fields })
}

/// One lesson and its live run. Only `work` simulates, so no call blocks for long. Methods that read the run or move in
/// it throw until `work` reports `ready`.
#[wasm_bindgen]
pub struct Session(session::Session);

#[wasm_bindgen]
impl Session {
    /// `seed` replaces the experiment's seed. Throws if the bytes are not a compiled lesson, or a knob is unknown.
    #[wasm_bindgen(constructor)]
    pub fn new(compiled: &[u8], seed: Option<u64>, knobs: Ts<Knobs>) -> Result<Session> {
        let session = session::Session::new(Lesson::from_bytes(compiled)?, seed, &knobs.to_rust()?.0);
        Ok(Session(session?))
    }

    /// Simulates for about `budget_ms`. If an action keeps the cluster from starting, this throws and returns to the
    /// previous branch, which the next call replays.
    pub fn work(&mut self, budget_ms: f64) -> Result<Ts<Progress>> {
        let progress = self.0.work(&mut deadline_after(budget_ms))?;
        to_js(progress)
    }

    /// Makes the session live: its runs never end, and `work` computes up to `us` and no further. An action, an undo, a
    /// link or a branch switch moves that horizon back to the last action.
    #[wasm_bindgen(js_name = runUntil)]
    pub fn run_until(&mut self, us: f64) {
        self.0.run_until(us as i64);
    }

    pub fn series(&self, from_us: f64, to_us: f64, points: usize) -> Result<Ts<Series>> {
        to_js(self.0.series(from_us as i64, to_us as i64, points)?)
    }

    /// The experiment's challenge, with its state at the position.
    pub fn challenge(&self) -> Result<Option<Ts<ChallengeView>>> {
        self.0.challenge()?.map(to_js).transpose()
    }

    pub fn lesson(&self) -> Result<Ts<LessonInfo>> {
        to_js(self.0.lesson())
    }

    pub fn timeline(&self) -> Result<Ts<TimelineInfo>> {
        to_js(self.0.timeline()?)
    }

    /// Generates the code of the Java program that this action would start, for about `budget_ms`, so that `apply` need
    /// not do that. Returns whether all the code has been generated.
    pub fn prepare(&self, action: Ts<UserAction>, budget_ms: f64) -> Result<bool> {
        self.0.schedule_code(&action.to_rust()?)?;
        let mut is_late = deadline_after(budget_ms);
        while crate::simulator::experiment::java::generate_scheduled() {
            if is_late() {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Starts a branch. If the action is refused, this throws Kafka's message and changes nothing.
    pub fn apply(&mut self, action: Ts<UserAction>) -> Result {
        Ok(self.0.apply(action.to_rust()?)?)
    }

    pub fn branches(&self) -> Result<Vec<Ts<BranchInfo>>> {
        list_to_js(self.0.branches())
    }

    /// Starts to replay a branch, given by its id from `branches`.
    #[wasm_bindgen(js_name = switchTo)]
    pub fn switch_to(&mut self, branch: u32) -> Result {
        Ok(self.0.switch_to(branch)?)
    }

    #[wasm_bindgen(js_name = linkActions)]
    pub fn link_actions(&self) -> Vec<String> {
        self.0.link_actions()
    }

    #[wasm_bindgen(js_name = openLink)]
    pub fn open_link(&mut self, actions: Vec<String>) -> Result {
        Ok(self.0.open_link(&actions)?)
    }

    #[wasm_bindgen(js_name = openVersion1Link)]
    pub fn open_version_1_link(&mut self, table: &str, hash: &str, actions: Vec<String>) {
        self.0.open_version_1_link(table, hash, &actions);
    }

    pub fn position(&self) -> Result<Ts<Position>> {
        to_js(self.0.position()?)
    }

    pub fn seek(&mut self, us: f64) -> Result {
        Ok(self.0.seek(us as i64)?)
    }

    #[wasm_bindgen(js_name = seekEvent)]
    pub fn seek_event(&mut self, event: f64) -> Result {
        Ok(self.0.seek_event(event as u64)?)
    }

    #[wasm_bindgen(js_name = seekStep)]
    pub fn seek_step(&mut self, step: f64) -> Result {
        Ok(self.0.seek_step(step as usize)?)
    }

    /// Moves to the last computed event.
    #[wasm_bindgen(js_name = seekEnd)]
    pub fn seek_end(&mut self) -> Result {
        Ok(self.0.seek_event(u64::MAX)?)
    }

    /// Moves to the next event of this kind if `direction` is positive, and otherwise to the previous one.
    pub fn step(&mut self, kind: Ts<StepKind>, direction: i32, traffic: Ts<ShownTraffic>) -> Result {
        let direction = if direction > 0 { StepDirection::Forward } else { StepDirection::Back };
        let stride = Stride { kind: kind.to_rust()?, direction, traffic: traffic.to_rust()? };
        Ok(self.0.step(stride)?)
    }

    pub fn scene(&self, options: Ts<SceneOptions>) -> Result<Ts<Scene>> {
        to_js(self.0.scene(&options.to_rust()?)?)
    }

    /// The scenes that lead to a step that has been reached. It moves to the step.
    pub fn shots(&mut self, step: usize) -> Result<Vec<Ts<Shot>>> {
        list_to_js(self.0.shots(step)?)
    }

    pub fn sequence(
        &self,
        from_us: f64,
        traffic: Ts<ShownTraffic>,
        scope: Option<Ts<Scope>>,
        until_us: Option<f64>,
    ) -> Result<Ts<SequenceView>> {
        let span_us = from_us as i64..=until_us.map_or(i64::MAX, |us| us as i64);
        let scope = scope.map(|scope| scope.to_rust()).transpose()?;
        to_js(self.0.sequence(scope.as_ref(), span_us, traffic.to_rust()?)?)
    }

    pub fn beats(&self, traffic: Ts<ShownTraffic>) -> Result<Float64Array> {
        let beats = self.0.beats(traffic.to_rust()?)?;
        let array = Float64Array::new_with_length(beats.len() as u32);
        for (index, us) in (0..).zip(beats) {
            array.set_index(index, us as f64);
        }
        Ok(array)
    }

    #[wasm_bindgen(js_name = latestMarks)]
    pub fn latest_marks(&self) -> Result<Vec<Ts<MarkView>>> {
        list_to_js(self.0.latest_marks()?)
    }

    pub fn code(&self, client: &str) -> Result<Ts<CodeView>> {
        to_js(self.0.code(client)?)
    }

    pub fn checks(&self) -> Result<Ts<Checks>> {
        to_js(self.0.checks()?)
    }

    pub fn frame(&self, id: usize) -> Result<Ts<Bytes>> {
        bytes_to_js(self.0.frame(id)?)
    }

    pub fn why(&self, query: Ts<WhyQuery>) -> Result<Ts<Why>> {
        to_js(self.0.why(&query.to_rust()?)?)
    }

    /// The trace hash at the position. At the end it is the one that `steplog run --json` prints.
    pub fn hash(&self) -> Result<String> {
        Ok(format!("{:016x}", self.0.hash()?))
    }
}

/// Whether the codecs must be loaded before this lesson is run.
#[wasm_bindgen(js_name = namesCodec)]
pub fn names_codec(compiled: &[u8]) -> Result<bool> {
    Ok(Lesson::from_bytes(compiled)?.names_codec())
}

/// The keys that a reader can change, for completion.
#[wasm_bindgen(js_name = settingKeys)]
pub fn setting_keys(kind: Ts<SettingKind>) -> Result<Vec<Ts<SettingKey>>> {
    list_to_js(session::setting_keys(kind.to_rust()?))
}
