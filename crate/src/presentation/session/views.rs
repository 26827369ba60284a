//! The methods of [`Session`] that return data for the page. None of them computes a new event.
//!
//! Each method passes the current run to the constructor of a view, which documents the result. A method that reads
//! the run describes the *position*, which is the point that the reader is viewing. Such a method fails with
//! [`SessionError::NotReady`] until the run is ready.

use super::actions::{ActionView, TakenActions};
use super::challenge::ChallengeView;
use super::checks::Checks;
#[cfg(target_arch = "wasm32")]
use super::consumers::{self, BlockConsumer, ConsumerOwner};
use super::controls::ControlsView;
use super::debugger::{FoundStop, StopQuery};
use super::exercise::ExerciseView;
use super::java::JavaProcess;
use super::lesson_info::{CodeView, LessonInfo};
use super::program_outcome::ProgramOutcome;
use super::series::Series;
use super::storyboard::{self, Shot};
use super::timeline::TimelineInfo;
use super::{Session, SessionError, compaction, export};
use crate::basics::scrollback::ScrolledLines;
use crate::java::Source;
use crate::lab::console::{LineOutcome, TerminalView};
use crate::lab::simulation::Lab;
use crate::presentation::checker::{CheckError, Checker};
use crate::presentation::history::diagram::{Diagram, ShownTraffic};
use crate::presentation::history::run::Run;
use crate::presentation::history::why::WhyQuery;
use crate::presentation::view::files::{Directory, ReplicaDirectory, replica};
use crate::presentation::view::flow::Flow;
use crate::presentation::view::inspect::{self, InspectedFrame};
use crate::presentation::view::record_table::{RecordQuery, RecordRow, RecordTable};
use crate::presentation::view::scene::{Scene, SceneOptions};
use crate::presentation::view::scope::Scope;
use crate::presentation::view::sequence::{MarkView, SequenceView, latest_marks, sequence};
use crate::presentation::view::why::Why;
use crate::protocol::node::TopicPartition;
use crate::simulator::experiment::Control;
use crate::simulator::script::expression::{Expr, Value};
use crate::simulator::sim::Event;

impl Session {
    // --- the lesson ---

    /// Describes the lesson. This works before the run is ready.
    pub fn lesson(&self) -> LessonInfo {
        let is_live = self.run().is_ok_and(Run::is_live);
        LessonInfo::new(&self.lesson, self.journal(), self.replay.experiment(), self.seed, is_live)
    }

    /// A client's program, with the settings that apply from the start. This works before the run is ready.
    pub fn code(&self, client: &str) -> Result<CodeView, SessionError> {
        CodeView::new(self.replay.experiment(), client)
    }

    /// The lesson's challenge with its state, or `None` if the lesson has none.
    pub fn challenge(&self) -> Result<Option<ChallengeView>, SessionError> {
        let Some(challenge) = &self.variant().presentation.challenge else { return Ok(None) };
        Ok(Some(ChallengeView::new(challenge, self.run()?, self.replay.solved_ordinal())))
    }

    pub fn exercise(&self) -> Option<ExerciseView> {
        ExerciseView::new(&self.lesson, self.variant())
    }

    /// A checker for this program. It uses the session's seed, so that the session can show the very run that failed.
    #[cfg_attr(not(target_arch = "wasm32"), allow(dead_code))]
    pub(crate) fn checker(&self, text: &str) -> Result<Checker, CheckError> {
        let mut data_sets = self.lesson.data_sets(self.variant());
        if let Some(seed) = self.seed {
            for data_set in &mut data_sets {
                data_set.experiment.seed = seed;
            }
        }
        Checker::new(data_sets, text)
    }

    // --- the run ---

    pub fn timeline(&self) -> Result<TimelineInfo, SessionError> {
        Ok(TimelineInfo::new(self.run()?, &self.replay, &self.variant().presentation))
    }

    /// The cluster view at the position.
    pub fn scene(&self, options: &SceneOptions) -> Result<Scene, SessionError> {
        Ok(self.run()?.snapshot().scene(&self.variant().presentation, options))
    }

    /// The animation that leads to a narration step from the step before it, as a list of scenes. The run must have
    /// reached the step, and the position moves there.
    pub fn shots(&mut self, step: usize) -> Result<Vec<Shot>, SessionError> {
        let steps = self.replay.steps();
        let previous = step.checked_sub(1).and_then(|previous| steps.get(previous)).cloned();
        let step = steps.get(step).cloned().ok_or(SessionError::NotReady)?;
        let presentation = self.variant().presentation.clone();
        Ok(storyboard::shots(self.run_mut()?, &presentation, previous.as_ref(), &step)?)
    }

    /// The sequence view, up to the position.
    pub fn sequence(
        &self,
        scope: Option<&Scope>,
        span_us: std::ops::RangeInclusive<i64>,
        traffic: ShownTraffic,
    ) -> Result<SequenceView, SessionError> {
        Ok(sequence(self.run()?, self.replay.steps(), scope, span_us, traffic))
    }

    /// The distinct instants at which the sequence view draws something, ascending.
    pub fn beats(&self, traffic: ShownTraffic) -> Result<Vec<i64>, SessionError> {
        Ok(self.run()?.diagram().beats(traffic))
    }

    /// The sequence view's marks, such as "appended", for the latest event since t = 0 that has any. Marks of
    /// background traffic do not count.
    pub fn latest_marks(&self) -> Result<Vec<MarkView>, SessionError> {
        Ok(latest_marks(self.run()?))
    }

    /// The causes of the state of a record at the position.
    pub fn why(&self, query: &WhyQuery) -> Result<Why, SessionError> {
        Ok(Why::of(self.run()?, query))
    }

    /// The bytes of a frame of the sequence view, with their fields.
    pub fn frame(&self, id: usize) -> Result<InspectedFrame, SessionError> {
        inspect::inspect_frame_by_id(self.run()?, id).ok_or(SessionError::NoBytes)
    }

    /// The trace hash of the events up to the position.
    pub fn hash(&self) -> Result<u64, SessionError> {
        Ok(self.run()?.lab().world().trace_hash().value())
    }

    /// The run's measured and expected values, the invariants that it has violated, and the programs that have failed.
    pub fn checks(&self) -> Result<Checks, SessionError> {
        Ok(Checks::new(self.run()?, self.variant(), self.journal().is_scripted()))
    }

    /// Throughput and lag at `points` evenly spaced instants from `from_us` to `to_us`.
    pub fn series(&self, from_us: i64, to_us: i64, points: usize) -> Result<Series, SessionError> {
        Ok(Series::new(self.run()?, from_us, to_us, points))
    }

    // --- the playground ---

    /// The actions that have been taken in the current run, oldest first.
    pub fn actions(&self) -> Vec<ActionView> {
        self.taken_actions().views()
    }

    /// The nodes, clients and topics at the position, with the commands that apply to each.
    pub fn controls(&self) -> Result<ControlsView, SessionError> {
        Ok(ControlsView::new(self.run()?.lab(), self.taken_actions()))
    }

    fn taken_actions(&self) -> TakenActions<'_> {
        TakenActions { journal: self.journal(), recording: self.recording.as_ref(), run: self.run().ok() }
    }

    /// A terminal of the console at the position.
    pub fn terminal(&self, terminal: usize) -> Result<TerminalView, SessionError> {
        let lab = self.run()?.lab();
        // Checking an empty line fails if the console has no such terminal.
        lab.check_control(&Control::Console { terminal, line: String::new() })?;
        Ok(lab.terminal(terminal))
    }

    /// The completions for the last word of a command line.
    pub fn complete(&self, line: &str) -> Result<Vec<String>, SessionError> {
        Ok(self.run()?.lab().complete(line))
    }

    /// An `experiment.toml` for the current run up to the position.
    pub fn export_toml(&self) -> Result<String, SessionError> {
        export::to_toml(&self.lesson, self.journal(), self.run()?)
    }

    // --- Java programs and the code blocks of a chapter ---

    /// The program with this name, if there is one. Threads are costly, and are left out unless `with_threads` is set.
    pub fn java_process(&self, name: &str, with_threads: bool) -> Result<Option<JavaProcess>, SessionError> {
        Ok(JavaProcess::new(self.run()?, self.journal(), name, with_threads))
    }

    /// The nearest event in which a Java program enters one of the query's lines, or ends.
    pub fn find_stop(&self, query: &StopQuery) -> Result<Option<FoundStop>, SessionError> {
        Ok(FoundStop::find(self.run()?, query))
    }

    /// The settings of a client that a Java program has created, at the position or else later in the run.
    #[cfg(target_arch = "wasm32")]
    pub(crate) fn created_config(&self, client: &str) -> Option<Vec<(String, String)>> {
        let run = self.run().ok()?;
        for lab in [run.lab(), run.latest_lab()] {
            let clients = &lab.experiment().clients;
            if let Some(index) = clients.iter().position(|known| known.name == client)
                && lab.programs().has_been_created(index)
            {
                return Some(lab.config_of(&clients[index]).into_iter().collect());
            }
        }
        None
    }

    /// A program at the position as files that javac accepts, with its client's settings.
    pub fn jvm_files(&self, name: &str) -> Vec<Source> {
        self.replay.experiment().jvm_files(name).unwrap_or_default()
    }

    /// The files of [`Session::jvm_files`] for another text of the program, which need not have run. There are none if
    /// that text does not compile.
    #[cfg(target_arch = "wasm32")]
    pub(crate) fn edited_jvm_files(&self, name: &str, text: &str) -> Vec<Source> {
        let mut experiment = self.variant().experiment.clone();
        if experiment.replace_java(name, text).is_err() {
            return Vec::new();
        }
        experiment.jvm_files(name).unwrap_or_default()
    }

    /// The consumers that a terminal or a program is running.
    #[cfg(target_arch = "wasm32")]
    pub(crate) fn consumers_of(&self, owner: &ConsumerOwner) -> Result<Vec<BlockConsumer>, SessionError> {
        Ok(consumers::running_consumers(self.run()?, owner))
    }

    pub fn program_outcome(&self, name: &str) -> Result<Option<ProgramOutcome>, SessionError> {
        Ok(ProgramOutcome::new(self.run()?.lab(), name))
    }

    /// The outcome of the last command line that was entered into a terminal.
    pub fn line_outcome(&self, terminal: usize) -> Result<LineOutcome, SessionError> {
        Ok(self.run()?.lab().line_outcome(terminal))
    }

    pub fn terminal_scrollback(&self, terminal: usize) -> Result<ScrolledLines, SessionError> {
        Ok(self.run()?.lab().console().scrolled_lines(terminal))
    }

    pub fn program_scrollback(&self, name: &str) -> Result<ScrolledLines, SessionError> {
        let lab = self.run()?.lab();
        let index = lab.experiment().clients.iter().position(|client| client.name == name);
        let java = index.and_then(|index| lab.programs().inspect_java(index));
        Ok(java.map(|java| java.scrollback.lines()).unwrap_or_default())
    }

    /// Whether a terminal's next line would fail while this group has members.
    pub fn needs_idle_group(&self, terminal: usize, line: &str, group: &str) -> Result<bool, SessionError> {
        Ok(self.run()?.lab().console().needs_idle_group(terminal, line, group))
    }

    /// Whether another client can be added without exceeding the limit on clients.
    pub fn has_room_for_client(&self) -> Result<bool, SessionError> {
        Ok(self.run()?.lab().has_room_for_client())
    }

    pub fn has_members(&self, group: &str) -> Result<bool, SessionError> {
        Ok(self.run()?.lab().has_members(group))
    }

    /// Whether each program has ended or reached its endless loop.
    pub fn have_programs_ended(&self) -> Result<bool, SessionError> {
        Ok(self.run()?.lab().programs().ended())
    }

    // --- files and records ---

    /// Every partition directory on every node.
    pub fn replica_directories(&self) -> Result<Vec<ReplicaDirectory>, SessionError> {
        Ok(replica::list(&self.run()?.snapshot()))
    }

    /// A copy of one of the [`Session::replica_directories`].
    pub fn directory(&self, node: i32, name: &str) -> Result<Directory, SessionError> {
        replica::read(self.run()?.lab(), node, name).ok_or(SessionError::NoBytes)
    }

    /// The directory before and after its last compaction up to the position, if the run can be rewound that far.
    pub fn last_compaction(&mut self, node: i32, name: &str) -> Result<Option<[Directory; 2]>, SessionError> {
        compaction::before_and_after(self.run_mut()?, node, name)
    }

    /// Which clients write and read each topic, how much and how fast.
    #[cfg_attr(not(target_arch = "wasm32"), allow(dead_code))]
    pub(crate) fn flow(&self) -> Result<Flow, SessionError> {
        Ok(self.run()?.snapshot().flow())
    }

    #[cfg_attr(not(target_arch = "wasm32"), allow(dead_code))]
    pub(crate) fn record_table(&self, query: &RecordQuery) -> Result<RecordTable, SessionError> {
        Ok(self.run()?.snapshot().record_table(query))
    }

    /// The record at this offset, or `None` unless the leader's log has it.
    #[cfg_attr(not(target_arch = "wasm32"), allow(dead_code))]
    pub(crate) fn record_row(
        &self,
        partition: &TopicPartition,
        offset: i64,
    ) -> Result<Option<RecordRow>, SessionError> {
        Ok(self.run()?.snapshot().record_row(partition, offset))
    }

    // --- for tests ---

    /// The rows of all computed events.
    pub fn diagram(&self) -> Result<&Diagram, SessionError> {
        Ok(self.run()?.diagram())
    }

    /// The state at the position.
    pub fn lab(&self) -> Result<&Lab, SessionError> {
        Ok(self.run()?.lab())
    }

    /// An event of the run, unless it has not been computed or has been discarded.
    pub fn event(&self, ordinal: u64) -> Option<&Event> {
        self.run().ok()?.event(ordinal)
    }

    /// The value of a narration expression at the position.
    pub fn evaluate(&self, expression: &Expr) -> Result<Option<Value>, SessionError> {
        Ok(self.run()?.snapshot().evaluate(expression))
    }
}
