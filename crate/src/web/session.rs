//! The JavaScript class `Session`. Each method converts its arguments, calls the method of [`session::Session`] that
//! documents it, and converts the result.

use std::sync::Arc;

use js_sys::Float64Array;
use serde::{Deserialize, Serialize};
use tsify::{Ts, Tsify};
use wasm_bindgen::prelude::*;

use super::exercise::Checker;
use super::files::Directory;
use super::java::JavaSources;
use super::{Knobs, Result, ReturnedMessage, deadline_after, list_to_js, to_js};
use crate::basics::message::{Argument, Message, message};
use crate::basics::scrollback::ScrolledLines;
use crate::lab::console::{LineOutcome, TerminalView};
use crate::lab::simulation::real::RealInput;
use crate::presentation::checker::CheckError;
use crate::presentation::history::action::UserAction;
use crate::presentation::history::diagram::{ShownTraffic, StepDirection, StepKind, StepRequest};
use crate::presentation::history::why::WhyQuery;
use crate::presentation::session::{
    self, ActionView, BlockConsumer, BranchInfo, ChallengeView, Checks, CodeView, ConsumerOwner, ControlsView,
    ExerciseView, FoundStop, JavaProcess, LessonInfo, Position, ProgramOutcome, Progress, RealProgress, RecordingInfo,
    Series, SettingKey, SettingKind, Shot, StopQuery, TimelineInfo,
};
use crate::presentation::view::files::ReplicaDirectory;
use crate::presentation::view::flow::Flow;
use crate::presentation::view::inspect::{Field, InspectedFrame};
use crate::presentation::view::record_table::{RecordQuery, RecordRow, RecordTable};
use crate::presentation::view::scene::{Scene, SceneOptions};
use crate::presentation::view::scope::Scope;
use crate::presentation::view::sequence::{MarkView, SequenceView};
use crate::presentation::view::why::Why;
use crate::protocol::node::TopicPartition;
use crate::simulator::experiment::java::{generate_scheduled_bytecode, schedule_generation};
use crate::simulator::experiment::{Control, Lesson};

/// The bytes of a frame or a segment, with their fields.
#[derive(Serialize, Tsify)]
pub struct Bytes {
    #[tsify(type = "Uint8Array")]
    bytes: bytes::Bytes,
    /// The fields in the order of their bytes. A parent comes before its children.
    fields: Vec<Field>,
}

fn bytes_to_js(InspectedFrame { bytes, fields }: InspectedFrame) -> Result<Ts<Bytes>> {
    to_js(Bytes { bytes, fields })
}

#[derive(Deserialize, Tsify)]
pub struct RealInputs(Vec<(i32, RealInput)>);

/// The keys and values of a client that a program has created.
#[derive(Serialize, Tsify)]
pub struct CreatedConfig(Vec<(String, String)>);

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
        if let UserAction::Control(Control::RunJava { name, files }) = &action.to_rust()? {
            schedule_generation(files, &self.0.run()?.lab().experiment().java_config(name));
        }

        let mut is_late = deadline_after(budget_ms);
        while generate_scheduled_bytecode() {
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
        let request = StepRequest { kind: kind.to_rust()?, direction, traffic: traffic.to_rust()? };
        Ok(self.0.step(request)?)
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

    // --- the playground ---

    /// Removes the last action at or before the position, and those after it. Call `work` until the run is ready.
    pub fn undo(&mut self) -> Result<bool> {
        Ok(self.0.undo()?)
    }

    /// Why the first of `Progress.unapplied` could not be applied.
    #[wasm_bindgen(js_name = linkError)]
    pub fn link_error(&self) -> Result<Option<Ts<ReturnedMessage>>> {
        let Some(message) = self.0.link_error() else { return Ok(None) };
        Ok(Some(to_js(ReturnedMessage(message.clone()))?))
    }

    pub fn journal(&self) -> Result<Vec<Ts<ActionView>>> {
        list_to_js(self.0.actions())
    }

    pub fn controls(&self) -> Result<Ts<ControlsView>> {
        to_js(self.0.controls()?)
    }

    pub fn terminal(&self, id: usize) -> Result<Ts<TerminalView>> {
        to_js(self.0.terminal(id)?)
    }

    /// An `experiment.toml` for the current branch up to the position.
    #[wasm_bindgen(js_name = exportToml)]
    pub fn export_toml(&self) -> Result<String> {
        Ok(self.0.export_toml()?)
    }

    pub fn complete(&self, line: &str) -> Result<Vec<String>> {
        Ok(self.0.complete(line)?)
    }

    // --- Java programs ---

    /// The program with this name. Its `threads` are left empty, because they are costly.
    #[wasm_bindgen(js_name = javaProcess)]
    pub fn java_process(&self, name: &str) -> Result<Option<Ts<JavaProcess>>> {
        self.0
            .java_process(name, /* with_threads */ false)?
            .map(to_js)
            .transpose()
    }

    #[wasm_bindgen(js_name = javaProcessWithThreads)]
    pub fn java_process_with_threads(&self, name: &str) -> Result<Option<Ts<JavaProcess>>> {
        self.0
            .java_process(name, /* with_threads */ true)?
            .map(to_js)
            .transpose()
    }

    #[wasm_bindgen(js_name = createdConfig)]
    pub fn created_config(&self, client: &str) -> Result<Option<Ts<CreatedConfig>>> {
        let config = self.0.created_config(client).map(CreatedConfig);
        config.map(to_js).transpose()
    }

    #[wasm_bindgen(js_name = jvmFiles)]
    pub fn jvm_files(&self, name: &str, text: Option<String>) -> Result<Ts<JavaSources>> {
        let files = match text {
            Some(text) => self.0.edited_jvm_files(name, &text),
            None => self.0.jvm_files(name),
        };
        to_js(JavaSources(files))
    }

    #[wasm_bindgen(js_name = findStop)]
    pub fn find_stop(&self, query: Ts<StopQuery>) -> Result<Option<Ts<FoundStop>>> {
        self.0.find_stop(&query.to_rust()?)?.map(to_js).transpose()
    }

    // --- the code blocks of a chapter ---

    #[wasm_bindgen(js_name = lineOutcome)]
    pub fn line_outcome(&self, terminal: usize) -> Result<Ts<LineOutcome>> {
        to_js(self.0.line_outcome(terminal)?)
    }

    #[wasm_bindgen(js_name = programOutcome)]
    pub fn program_outcome(&self, name: &str) -> Result<Option<Ts<ProgramOutcome>>> {
        self.0.program_outcome(name)?.map(to_js).transpose()
    }

    #[wasm_bindgen(js_name = consumersOf)]
    pub fn consumers_of(&self, owner: Ts<ConsumerOwner>) -> Result<Vec<Ts<BlockConsumer>>> {
        list_to_js(self.0.consumers_of(&owner.to_rust()?)?)
    }

    #[wasm_bindgen(js_name = terminalScrollback)]
    pub fn terminal_scrollback(&self, terminal: usize) -> Result<Ts<ScrolledLines>> {
        to_js(self.0.terminal_scrollback(terminal)?)
    }

    #[wasm_bindgen(js_name = programScrollback)]
    pub fn program_scrollback(&self, name: &str) -> Result<Ts<ScrolledLines>> {
        to_js(self.0.program_scrollback(name)?)
    }

    #[wasm_bindgen(js_name = needsIdleGroup)]
    pub fn needs_idle_group(&self, terminal: usize, line: &str, group: &str) -> Result<bool> {
        Ok(self.0.needs_idle_group(terminal, line, group)?)
    }

    #[wasm_bindgen(js_name = hasRoomForClient)]
    pub fn has_room_for_client(&self) -> Result<bool> {
        Ok(self.0.has_room_for_client()?)
    }

    #[wasm_bindgen(js_name = hasMembers)]
    pub fn has_members(&self, group: &str) -> Result<bool> {
        Ok(self.0.has_members(group)?)
    }

    #[wasm_bindgen(js_name = haveProgramsEnded)]
    pub fn have_programs_ended(&self) -> Result<bool> {
        Ok(self.0.have_programs_ended()?)
    }

    // --- exercises ---

    pub fn exercise(&self) -> Result<Option<Ts<ExerciseView>>> {
        self.0.exercise().map(to_js).transpose()
    }

    /// The actions of a share link that runs a program's new text from the start.
    #[wasm_bindgen(js_name = programActions)]
    pub fn program_actions(&self, client: String, text: String) -> Vec<String> {
        self.0.program_actions(client, text)
    }

    /// The kinds of fault that the actions of a link stand for.
    #[wasm_bindgen(js_name = faultKindsInLink)]
    pub fn fault_kinds_in_link(&self, actions: Vec<String>) -> Vec<String> {
        self.0
            .fault_kinds_in_link(&actions)
            .into_iter()
            .map(str::to_owned)
            .collect()
    }

    /// A checker for this text of the program. Throws if the text does not compile.
    pub fn checker(&self, text: &str) -> Result<Checker> {
        let checker = self.0.checker(text).map_err(|error| match error {
            CheckError::NoExercise => message!("check-no-exercise", name = self.0.lesson().name),
            CheckError::Compile(errors) => {
                Message::joined(errors.into_iter().map(|error| error.message).collect(), "\n")
            }
            CheckError::Run(error) => error.to_message(),
        })?;
        Ok(Checker(checker))
    }

    // --- files and records ---

    #[wasm_bindgen(js_name = replicaDirectories)]
    pub fn replica_directories(&self) -> Result<Vec<Ts<ReplicaDirectory>>> {
        list_to_js(self.0.replica_directories()?)
    }

    pub fn directory(&self, node: i32, name: &str) -> Result<Directory> {
        Ok(Directory(self.0.directory(node, name)?))
    }

    /// The directory before and after its last compaction, or an empty list.
    #[wasm_bindgen(js_name = lastCompaction)]
    pub fn last_compaction(&mut self, node: i32, name: &str) -> Result<Vec<Directory>> {
        let Some([before, after]) = self.0.last_compaction(node, name)? else { return Ok(Vec::new()) };
        Ok(vec![Directory(before), Directory(after)])
    }

    pub fn flow(&self) -> Result<Ts<Flow>> {
        to_js(self.0.flow()?)
    }

    #[wasm_bindgen(js_name = recordTable)]
    pub fn record_table(&self, query: Ts<RecordQuery>) -> Result<Ts<RecordTable>> {
        to_js(self.0.record_table(&query.to_rust()?)?)
    }

    /// The record at this offset, or `undefined` unless the leader's log has it.
    #[wasm_bindgen(js_name = recordRow)]
    pub fn record_row(&self, topic: String, partition: i32, offset: f64) -> Result<Option<Ts<RecordRow>>> {
        let row = self
            .0
            .record_row(&TopicPartition { topic, partition }, offset as i64)?;
        row.map(to_js).transpose()
    }

    // --- native nodes ---

    #[wasm_bindgen(js_name = whyNotNative)]
    pub fn why_not_native(&self) -> Result<Option<Ts<ReturnedMessage>>> {
        self.0.why_not_native().map(ReturnedMessage).map(to_js).transpose()
    }

    /// `changed_files` reports its own errors, and must not throw.
    #[wasm_bindgen(js_name = useRealNodes)]
    pub fn use_real_nodes(
        &mut self,
        epoch_ms: f64,
        #[wasm_bindgen(unchecked_param_type = "() => ChangedFile[]")] changed_files: js_sys::Function,
    ) -> Result<Vec<String>> {
        let read = move || serde_wasm_bindgen::from_value(changed_files.call0(&JsValue::UNDEFINED).ok()?).ok();
        let read_or_empty = Arc::new(move || read().unwrap_or_default());
        Ok(self.0.use_real_nodes(epoch_ms as i64, read_or_empty)?)
    }

    #[wasm_bindgen(js_name = advanceReal)]
    pub fn advance_real(&mut self, span_us: f64, inputs: Ts<RealInputs>) -> Result<Ts<RealProgress>> {
        to_js(self.0.advance_real(span_us as u64, inputs.to_rust()?.0)?)
    }

    #[wasm_bindgen(js_name = isRealGroupRebalancing)]
    pub fn is_real_group_rebalancing(&self, group: &str) -> Result<bool> {
        Ok(self.0.is_real_group_rebalancing(group)?)
    }

    // --- recordings, whose journal is compressed, so the codecs must be loaded first ---

    /// Starts to replay a host's journal, of which `bytes` are the start.
    #[wasm_bindgen(js_name = ofRecording)]
    pub fn of_recording(bytes: &[u8]) -> Result<Session> {
        Ok(Session(session::Session::of_recording(bytes)?))
    }

    #[wasm_bindgen(js_name = appendRecording)]
    pub fn append_recording(&mut self, bytes: &[u8]) -> Result {
        Ok(self.0.append_recording(bytes)?)
    }

    pub fn recording(&self) -> Result<Ts<RecordingInfo>> {
        to_js(self.0.recording()?.clone())
    }

    /// Some of the journal's bytes, starting at byte `from`. There are none at the journal's end.
    #[wasm_bindgen(js_name = recordingBytes)]
    pub fn recording_bytes(&self, from: usize) -> Result<Vec<u8>> {
        Ok(self.0.recording_bytes(from)?.into())
    }
}

/// The keys that a reader can change, for completion.
#[wasm_bindgen(js_name = settingKeys)]
pub fn setting_keys(kind: Ts<SettingKind>) -> Result<Vec<Ts<SettingKey>>> {
    list_to_js(session::setting_keys(kind.to_rust()?))
}
