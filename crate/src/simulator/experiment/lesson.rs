//! A lesson: an experiment with knobs, which are choices that the reader can change. It is compiled into one variant
//! for each combination of knob values, and each variant says how the page presents it.
//!
//! A [`Lesson`] has its [`Knob`]s and [`Variant`]s. A variant has an [`Experiment`], which is what runs, and a
//! [`Presentation`], which is what the page shows. Most types in this file are parts of a presentation.
//!
//! The *lab* is the part of the page that shows a run. A *step* is one caption of the narration, with the event that it
//! describes. A *fact* is a claim about a run, with an expected value.
//!
//! `docs/reference/lessons.md` describes the file. The page fetches [`Lesson::to_bytes`].

use std::fmt;

use serde::{Deserialize, Serialize};

use super::exercise::Exercise;
use super::reader::FileError;
use super::{Direction, Experiment, Text};
use crate::basics::message::{Argument, Message, message};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::TopicPartition;
use crate::simulator::script::expression::{Expr, Value};
use crate::simulator::script::program::{ConsumerCall, StatementKind};
use crate::simulator::script::{Client, ClientKind, Party};

/// The first bytes of a compiled lesson. The format version follows as a big-endian `u16`.
const MAGIC: &[u8; 8] = b"STEPLOG\0";

/// Increase this whenever the serialized form of [`Lesson`], or of a type in it, changes after a release.
const FORMAT_VERSION: u16 = 7;

/// Everything in one `experiment.toml`. A file without knobs has one variant.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Lesson {
    pub name: String,
    pub title: Text,
    pub about: Text,
    /// The name of the large experiment of which this is a small version.
    pub full_size: Option<String>,
    pub knobs: Vec<Knob>,
    /// One for each combination of knob values.
    pub variants: Vec<Variant>,
    /// Mistakes in the file that do not keep it from running.
    pub warnings: Vec<FileError>,
}

/// A choice that the reader can change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Knob {
    pub name: String,
    /// The text beside the knob. Without one, the name is shown as code.
    pub label: Option<Text>,
    pub values: Vec<KnobValue>,
    pub default: String,
    /// The values that the last step offers, one after another.
    pub(crate) suggested: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct KnobValue {
    pub value: String,
    pub label: Option<Text>,
}

/// A lesson with every knob set.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Variant {
    /// The value of every knob, by name.
    pub choices: BTreeMap<String, String>,
    pub experiment: Experiment,
    /// The facts whose expected value does not apply to these choices.
    pub unjudged: Vec<String>,
    /// The indexes of the faults with `optional = true`. A run is complete without them.
    pub(crate) optional_faults: Vec<usize>,
    pub presentation: Presentation,
}

/// The parts of the lab that a lesson shows.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Details(pub Vec<Detail>);

impl Default for Details {
    fn default() -> Details {
        Details(vec![
            Detail::Elr,
            Detail::Positions,
            Detail::CommittedOffsets,
            Detail::HighWatermarks,
            Detail::Isr,
            Detail::Epochs,
            Detail::Program,
            Detail::Controls,
            Detail::Keys,
            Detail::PartitionNumbers,
        ])
    }
}

/// What the page shows of a run. None of it changes the run, as long as the reader takes no action.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Presentation {
    /// The opening tab.
    pub view: Tab,
    pub cells: CellText,
    /// The clients that are drawn.
    pub clients: Vec<String>,
    /// Client names and their labels. A client without a label is shown by its name.
    pub(crate) labels: Vec<(String, Text)>,
    /// The topics that are drawn. Empty means all.
    pub topics: Vec<String>,
    pub(crate) details: Details,
    pub counters: Vec<Counter>,
    pub bars: Vec<Bar>,
    pub steps: Vec<NarrationStep>,
    pub challenge: Option<Challenge>,
    pub(crate) exercise: Option<Exercise>,
    pub console: ConsoleSetup,
}

/// A part of the lab that a lesson can show or hide.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Detail {
    Positions,
    CommittedOffsets,
    HighWatermarks,
    Isr,
    /// Leader epochs, and the generations of groups.
    Epochs,
    Program,
    /// The tabs, the knobs and the footer. If hidden, they appear at the last step.
    Controls,
    LagChart,
    SequenceNumbers,
    Quorum,
    /// Keys above the values in a log. They are off if the file sets `cells`.
    Keys,
    /// If they are hidden, a topic's only partition is labelled with the topic's name.
    PartitionNumbers,
    Partitioner,
    Batching,
    FetchWait,
    SizeLimits,
    BatchSizes,
    RepeatedText,
    FlushedOffsets,
    Assignor,
    AutoCommit,
    Elr,
}

/// What a playground's console starts with.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ConsoleSetup {
    /// The commands that are suggested to the reader. If there are none, the page makes some.
    pub commands: Vec<String>,
    /// The contents of the files that tools can read, by path.
    pub files: BTreeMap<String, String>,
}

/// A goal for the reader to reach in the playground.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Challenge {
    pub task: Text,
    /// May be empty.
    pub hint: Text,
    /// Shown once the challenge is solved. May be empty.
    pub explanation: Text,
    pub goal: Expr,
    /// While this holds, the goal does not count.
    pub failed: Option<Expr>,
    /// More conditions like `failed`, each with the text that tells the reader why.
    pub(crate) failures: Vec<(Expr, Text)>,
    /// The challenge fails if the reader acts too late, so it opens paused.
    pub timed: bool,
    /// Actions that reach the goal, as a share link holds them. May be empty.
    pub solution: Vec<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Tab {
    #[default]
    Cluster,
    Sequence,
    Code,
    Output,
    Chart,
    Files,
}

/// The part of a record that a log cell shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum CellText {
    #[default]
    Value,
    Key,
    Both,
}

/// A value that is shown beside the views and evaluated at the reader's position.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Counter {
    pub label: Text,
    /// The expression that gives the value. The field is named after its key in the file.
    pub is: Expr,
    /// Whether a value above zero is highlighted as a problem.
    pub alarm: bool,
}

/// A bar in the Chart tab.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Bar {
    pub label: Text,
    /// The expression that gives the bar's value.
    pub is: Expr,
    pub unit: String,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct NarrationStep {
    pub when: Anchor,
    /// What the text claims. Tests require it to hold at the step's event.
    pub check: Option<Expr>,
    pub text: Narration,
    /// If not empty, only these topics are drawn from this step on.
    pub topics: Vec<String>,
    /// The tab that this step opens on.
    pub view: Option<Tab>,
    pub files: Option<FilesFocus>,
    pub(crate) frame: Option<FrameFocus>,
    /// The numbers of the printed lines that the step is about, from 1.
    pub(crate) lines: Vec<u32>,
    pub question: Option<Prediction>,
}

/// The frame that the Sequence tab selects at a step: the latest that matches.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct FrameFocus {
    pub api_key: i16,
    pub direction: Direction,
    /// The endpoints that the frame must have. Each must be its sender or its receiver.
    pub ends: Vec<Party>,
    /// The names or dotted paths of the fields whose values are shown.
    pub fields: Vec<String>,
}

/// What the Files tab shows at a step. At most one of `file`, `batch`, `offset`, `timestamp` and `compaction` is set.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct FilesFocus {
    pub partition: TopicPartition,
    /// The broker whose files are shown. The default is the leader.
    pub broker: Option<i32>,
    /// Opens the file with this name.
    pub file: Option<String>,
    /// Opens the batch that holds this offset.
    pub batch: Option<i64>,
    /// Selects the first field with this name, in the file or batch.
    pub field: Option<String>,
    /// Looks up this offset.
    pub offset: Option<i64>,
    /// Looks up this timestamp.
    pub timestamp: Option<i64>,
    /// Shows only so many steps of the lookup.
    pub steps: Option<u8>,
    /// Shows the log before and after its last compaction.
    pub compaction: bool,
}

/// The event at which a step is shown.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Anchor {
    /// t = 0.
    Start,
    /// The first event after the previous step's at which the condition holds.
    When(Expr),
    /// The run's last event.
    End,
}

/// A step's text in both languages.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Narration {
    pub en: Vec<Fragment>,
    pub zh: Vec<Fragment>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Fragment {
    /// May contain `**bold**` and `` `code` `` markup.
    Text(String),
    /// Evaluated at the step's event.
    Value(Expr),
}

/// A question that the reader answers before seeing the outcome.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Prediction {
    pub text: Text,
    pub choices: Vec<Choice>,
    /// Evaluated at the last step. It must equal one of the choices.
    pub answer: Expr,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Choice {
    pub value: Value,
    pub label: Option<Text>,
}

impl Lesson {
    /// The variant for these knob values. A knob that is not named has its default.
    pub fn variant(&self, choices: &BTreeMap<String, String>) -> Result<&Variant, UnknownChoice> {
        for (name, value) in choices {
            check_choice(&self.knobs, name, value)?;
        }

        let is_chosen = |variant: &Variant| {
            self.knobs.iter().all(|knob| {
                let chosen = choices.get(&knob.name).unwrap_or(&knob.default);
                variant.choices.get(&knob.name) == Some(chosen)
            })
        };
        self.variants
            .iter()
            .find(|variant| is_chosen(variant))
            .ok_or(UnknownChoice::Combination)
    }

    /// Whether any variant needs the compression codecs.
    pub fn names_codec(&self) -> bool {
        self.variants.iter().any(|variant| variant.experiment.names_codec())
    }

    pub(crate) fn is_narrated(&self) -> bool {
        self.variants
            .iter()
            .any(|variant| !variant.presentation.steps.is_empty())
    }

    /// Each warning as `file:line:column: message`.
    pub(crate) fn warning_messages(&self) -> Vec<Message> {
        self.warnings.iter().map(FileError::to_message).collect()
    }

    /// The compiled form: a magic number, the format version, and the lesson in postcard's encoding.
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = [MAGIC.as_slice(), &FORMAT_VERSION.to_be_bytes()].concat();
        // postcard fails only on sequences of unknown length, and no field is one.
        postcard::to_extend(self, &mut bytes).unwrap_or_default();
        bytes
    }

    pub fn from_bytes(bytes: &[u8]) -> Result<Lesson, DecodeLessonError> {
        let rest = bytes.strip_prefix(MAGIC).ok_or(DecodeLessonError::NotALesson)?;
        let (version, body) = rest.split_first_chunk().ok_or(DecodeLessonError::Corrupt)?;
        let version = u16::from_be_bytes(*version);
        if version != FORMAT_VERSION {
            return Err(DecodeLessonError::Version { found: version, supported: FORMAT_VERSION });
        }

        match postcard::take_from_bytes(body) {
            Ok((lesson, [])) => Ok(lesson),
            _ => Err(DecodeLessonError::Corrupt),
        }
    }
}

/// A lesson without knobs or narration.
impl From<Experiment> for Lesson {
    fn from(experiment: Experiment) -> Lesson {
        let presentation = Presentation::default_for(&experiment);
        Lesson {
            name: experiment.name.clone(),
            title: experiment.title.clone(),
            about: experiment.about.clone(),
            full_size: None,
            knobs: Vec::new(),
            variants: vec![Variant {
                choices: BTreeMap::new(),
                experiment,
                unjudged: Vec::new(),
                optional_faults: Vec::new(),
                presentation,
            }],
            warnings: Vec::new(),
        }
    }
}

impl Presentation {
    /// The presentation of a file that has no `[lesson]` section, counters, bars or steps.
    pub fn default_for(experiment: &Experiment) -> Presentation {
        let drawn = experiment
            .clients
            .iter()
            .filter(|client| !only_measures(experiment, client));
        Presentation {
            clients: drawn.map(|client| client.name.clone()).collect(),
            topics: experiment.focus.topics.clone(),
            ..Presentation::default()
        }
    }

    pub(crate) fn shows(&self, detail: Detail) -> bool {
        self.details.0.contains(&detail)
    }

    pub(crate) fn label(&self, client: &str) -> Option<&Text> {
        self.labels
            .iter()
            .find(|(name, _)| name == client)
            .map(|(_, label)| label)
    }
}

/// Whether the client only takes measurements, and so is not drawn by default. That is an admin client, or a consumer
/// that reads only with the script statement `drain`.
fn only_measures(experiment: &Experiment, client: &Client) -> bool {
    let statements = experiment
        .program_of(&client.name)
        .map_or(&[][..], |program| &program.steps);
    let drains = statements
        .iter()
        .any(|statement| matches!(statement.what, StatementKind::Drain { .. }));
    let polls = statements.iter().any(|statement| {
        matches!(statement.what, StatementKind::Poll(_) | StatementKind::Consumer(ConsumerCall::PollUntil(_)))
    });
    client.kind == ClientKind::Admin || (drains && !polls)
}

/// Checks that one of `knobs` has this name and value.
pub(super) fn check_choice(knobs: &[Knob], name: &str, value: &str) -> Result<(), UnknownChoice> {
    let Some(knob) = knobs.iter().find(|knob| knob.name == name) else {
        let knobs = knobs.iter().map(|knob| knob.name.clone()).collect();
        return Err(UnknownChoice::Knob { name: name.to_string(), knobs });
    };
    if knob.values.iter().any(|known| known.value == value) {
        return Ok(());
    }
    let values = knob.values.iter().map(|known| known.value.clone()).collect();
    Err(UnknownChoice::Value { knob: name.to_string(), value: value.to_string(), values })
}

/// A knob or a value that the lesson does not have.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum UnknownChoice {
    Knob {
        name: String,
        knobs: Vec<String>,
    },
    Value {
        knob: String,
        value: String,
        values: Vec<String>,
    },
    /// The values are valid, but the lesson has no variant for them. A lesson read from a file always has one.
    Combination,
}

impl Argument for UnknownChoice {
    fn to_message(&self) -> Message {
        match self {
            UnknownChoice::Knob { name, knobs } if knobs.is_empty() => {
                message!("file-no-knobs", name)
            }
            UnknownChoice::Knob { name, knobs } => {
                let unknown = message!("file-unknown-knob", name).suggesting(name, knobs.iter().map(String::as_str));
                unknown.with_detail(&message!("file-its-knobs", knobs = knobs.join(", ")))
            }
            UnknownChoice::Value { knob, value, values } => {
                message!("file-unknown-knob-value", knob, value, values = values.join(", "))
            }
            UnknownChoice::Combination => message!("file-unknown-combination"),
        }
    }
}

impl fmt::Display for UnknownChoice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_message().fmt(f)
    }
}

impl std::error::Error for UnknownChoice {}

/// Why bytes could not be read as a compiled lesson.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum DecodeLessonError {
    /// The magic number is missing.
    NotALesson,
    Version {
        found: u16,
        supported: u16,
    },
    Corrupt,
}

impl Argument for DecodeLessonError {
    fn to_message(&self) -> Message {
        match self {
            DecodeLessonError::NotALesson => message!("file-not-compiled", version = FORMAT_VERSION),
            DecodeLessonError::Version { found, supported } => message!("file-compiled-version", found, supported),
            DecodeLessonError::Corrupt => message!("file-compiled-corrupt"),
        }
    }
}

impl fmt::Display for DecodeLessonError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_message().fmt(f)
    }
}

impl std::error::Error for DecodeLessonError {}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::basics::message::Language;
    use crate::simulator::experiment::reader::read_lesson;

    fn lesson_with_warning() -> Lesson {
        read_lesson("a", "a.toml", "[[fault]]\nkind = 'kill'\nnode = 1\nwhen = 'count(ok) == 3'", None).unwrap()
    }

    #[test]
    fn a_compiled_lesson_keeps_its_warnings_in_both_languages() {
        let lesson = lesson_with_warning();
        let decoded = Lesson::from_bytes(&lesson.to_bytes()).unwrap();
        assert_eq!(decoded, lesson);
        let warning = &decoded.warning_messages()[0];
        assert_eq!(warning.text(Language::English), lesson.warnings[0].to_string());
        assert_ne!(warning.text(Language::Chinese), warning.text(Language::English));
        assert_eq!(Lesson::from_bytes(&[lesson.to_bytes(), vec![0]].concat()), Err(DecodeLessonError::Corrupt));
    }
}
