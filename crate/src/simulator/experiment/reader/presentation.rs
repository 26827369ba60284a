//! Reads the tables that make up a [`Presentation`]: `[lesson]`, `[[counter]]`, `[[bar]]`, `[[step]]`, `[challenge]`,
//! `[exercise]` and `[console]`.
//!
//! A presentation is what the page shows of a run. Its *steps* are the captions of the narration, each with the event
//! that it describes. A *challenge* is a goal for the reader to reach.
//!
//! A [`Section`] is one TOML table, and its `finish` reports the keys that nothing has read. Its `optional` returns the
//! error of an optional key. Its `given` reports that error and returns `None`, as `source.recover` does for any
//! result, so that reading continues.

use std::ops::RangeInclusive;

use super::scenario::untranslated;
use super::section::{Node, Section, literal, must_be, quoted};
use super::source::{At, Read, Source};
use super::{console, exercise, fault, narration};
use crate::basics::message::{Message, message};
use crate::simulator::experiment::{
    Anchor, Bar, CellText, Challenge, Choice, Counter, Detail, Experiment, FilesFocus, FrameFocus, Knob, Narration,
    NarrationStep, Prediction, Presentation, Tab,
};
use crate::simulator::script::Names;
use crate::simulator::script::expression::{self, Expr, Type, Value};
use crate::simulator::script::syntax::Cursor;

/// The number of counters that fit in one row on a phone.
const COUNTERS_MAX: usize = 4;

/// How many steps a narration may have. Fewer explain too little, and more take longer than a reader stays.
const STEPS: RangeInclusive<usize> = 3..=7;

const TABS: [(&str, Tab); 6] = [
    ("cluster", Tab::Cluster),
    ("sequence", Tab::Sequence),
    ("code", Tab::Code),
    ("output", Tab::Output),
    ("chart", Tab::Chart),
    ("files", Tab::Files),
];

const CELLS: [(&str, CellText); 3] = [("value", CellText::Value), ("key", CellText::Key), ("both", CellText::Both)];

const DETAILS: [(&str, Detail); 21] = [
    ("positions", Detail::Positions),
    ("committed-offsets", Detail::CommittedOffsets),
    ("high-watermarks", Detail::HighWatermarks),
    ("isr", Detail::Isr),
    ("epochs", Detail::Epochs),
    ("program", Detail::Program),
    ("controls", Detail::Controls),
    ("lag-chart", Detail::LagChart),
    ("sequence-numbers", Detail::SequenceNumbers),
    ("quorum", Detail::Quorum),
    ("partition-numbers", Detail::PartitionNumbers),
    ("partitioner", Detail::Partitioner),
    ("batching", Detail::Batching),
    ("fetch-wait", Detail::FetchWait),
    ("size-limits", Detail::SizeLimits),
    ("batch-sizes", Detail::BatchSizes),
    ("repeated-text", Detail::RepeatedText),
    ("flushed-offsets", Detail::FlushedOffsets),
    ("assignor", Detail::Assignor),
    ("auto-commit", Detail::AutoCommit),
    ("elr", Detail::Elr),
];

/// The presentation of `experiment`, and the value of `full_size`, which names a large version of the experiment.
pub(super) fn read(
    mut root: Section<'_>,
    experiment: &Experiment,
    names: &Names<'_>,
    knobs: &[Knob],
) -> (Presentation, Option<At<String>>) {
    let has_bars = !root.sections("bar", "[[bar]]").is_empty();
    let reader =
        Reader { source: root.source, experiment, names, knobs, has_bars, has_challenge: root.has("challenge") };

    let mut presentation = Presentation::default_for(experiment);
    let mut full_size = None;
    if let Some(mut section) = root.given("lesson", |root, key| root.section(key, "[lesson]")) {
        reader.lesson(&mut section, &mut presentation);
        full_size = section
            .given("full_size", Section::text)
            .map(|name| At { value: name.value.to_string(), byte: name.byte });
        section.finish();
    }

    presentation.counters = reader.counters(root.sections("counter", "[[counter]]"));
    let bars = root.sections("bar", "[[bar]]").into_iter();
    presentation.bars = bars
        .filter_map(|bar| reader.source.recover(reader.bar(bar)))
        .collect();
    presentation.steps = reader.steps(root.sections("step", "[[step]]"));
    presentation.challenge = root.given("challenge", |root, key| reader.challenge(root.section(key, "[challenge]")?));
    presentation.exercise =
        root.given("exercise", |root, key| exercise::read(root.section(key, "[exercise]")?, experiment, knobs));
    let console = root.given("console", |root, key| console::read(root.section(key, "[console]")?));
    presentation.console = console.unwrap_or_default();
    (presentation, full_size)
}

struct Reader<'a> {
    source: Source<'a>,
    experiment: &'a Experiment,
    /// The nodes, topics, clients and results that an expression may name.
    names: &'a Names<'a>,
    knobs: &'a [Knob],
    /// Whether the Chart tab has anything to show.
    has_bars: bool,
    /// With a challenge, all expressions are parsed by the rules for challenges.
    has_challenge: bool,
}

impl Reader<'_> {
    /// Applies the keys of `[lesson]` that say what is drawn.
    fn lesson(&self, section: &mut Section<'_>, presentation: &mut Presentation) {
        if let Some(view) = self.source.recover(self.view(section)).flatten() {
            presentation.view = view;
        }
        if let Some(cells) = section.given("cells", |section, key| section.word(key, &CELLS)) {
            // Setting `cells` hides the keys that are otherwise drawn above the values.
            presentation.cells = cells;
            presentation.details.0.retain(|detail| *detail != Detail::Keys);
        }

        let declared_clients = self.experiment.clients.iter().map(|client| client.name.as_str());
        let listed_clients = section.names("clients", declared_clients);
        if let Some(clients) = self.source.recover(listed_clients).flatten() {
            presentation.clients = clients;
        }
        if let Some(topics) = self.source.recover(self.topics(section)).flatten() {
            presentation.topics = topics;
        }

        let mut details = |key| {
            section
                .given(key, |section, key| section.words(key, &DETAILS))
                .unwrap_or_default()
        };
        let shown = details("show");
        let hidden = details("hide");
        presentation.details.0.extend(shown);
        presentation.details.0.retain(|detail| !hidden.contains(detail));
    }

    fn view(&self, section: &mut Section<'_>) -> Read<Option<Tab>> {
        let view = section.optional("view", |section, key| section.word(key, &TABS))?;
        if view == Some(Tab::Chart) && !self.has_bars {
            let byte = section.text("view")?.byte;
            return Err(self.source.error_at(byte, message!("file-empty-chart")));
        }
        Ok(view)
    }

    fn topics(&self, section: &mut Section<'_>) -> Read<Option<Vec<String>>> {
        section.names("topics", self.names.topics.iter().map(|(name, _)| *name))
    }

    fn expression(&self, text: At<&str>) -> Read<(Expr, Type)> {
        let parse = if self.has_challenge { expression::parse_challenge } else { expression::parse_narration };
        parse(text.value, self.names).map_err(|error| self.source.error_in_string(text, &error))
    }

    /// The expression under `key`, which must have the type `wanted`. `subject` is what an error calls it.
    fn typed(&self, section: &mut Section<'_>, key: &'static str, wanted: Type, subject: Message) -> Read<Expr> {
        let text = section.text(key)?;
        let (expr, found) = self.expression(text)?;
        if found != wanted {
            let message = message!("type-mismatch", found, subject, wanted);
            let message = match (found, wanted) {
                (Type::List | Type::Texts, Type::Number) => message.with_detail(&message!("file-use-count")),
                (_, Type::Truth) => message.with_detail(&message!("file-use-comparison")),
                _ => message,
            };
            return Err(self.source.error_at(text.byte, message));
        }
        Ok(expr)
    }

    /// The condition under `key`, with a warning if it cannot become true.
    fn condition(&self, section: &mut Section<'_>, key: &'static str) -> Read<Expr> {
        let condition = self.typed(section, key, Type::Truth, quoted(key))?;
        if let Some(warning) = condition.never_holds(&self.experiment.programs) {
            self.source.warn(self.source.error_at(section.byte_of(key), warning));
        }
        Ok(condition)
    }

    fn counters(&self, sections: Vec<Section<'_>>) -> Vec<Counter> {
        if let Some(extra) = sections.get(COUNTERS_MAX) {
            let message = message!("file-too-many-counters", count = sections.len(), max = COUNTERS_MAX);
            self.source.report(extra.error(message));
        }
        sections
            .into_iter()
            .filter_map(|section| self.source.recover(self.counter(section)))
            .collect()
    }

    fn counter(&self, mut section: Section<'_>) -> Read<Counter> {
        let label = section.localized("label")?;
        let alarm = section.boolean("alarm", false)?;
        // An alarm highlights a value above zero, so it needs a number. Any other counter can show any type.
        let is = if alarm {
            self.typed(&mut section, "is", Type::Number, message!("file-an-alarm-counter"))?
        } else {
            let (expr, _) = self.expression(section.text("is")?)?;
            expr
        };
        section.finish();
        Ok(Counter { label, is, alarm })
    }

    fn bar(&self, mut section: Section<'_>) -> Read<Bar> {
        let label = section.localized("label")?;
        let is = self.typed(&mut section, "is", Type::Number, message!("file-a-bar"))?;
        let unit = section
            .optional("unit", Section::text)?
            .map_or("", |unit| unit.value)
            .to_string();
        section.finish();
        Ok(Bar { label, is, unit })
    }

    fn challenge(&self, mut section: Section<'_>) -> Read<Challenge> {
        let failure = |mut section: Section<'_>| {
            let failure = (self.condition(&mut section, "when")?, section.localized("text")?);
            section.finish();
            Ok(failure)
        };
        let challenge = Challenge {
            task: section.localized("task")?,
            hint: section
                .optional("hint", Section::localized)?
                .unwrap_or_else(|| untranslated("")),
            explanation: section
                .optional("explanation", Section::localized)?
                .unwrap_or_else(|| untranslated("")),
            goal: self.condition(&mut section, "goal")?,
            failed: section.optional("failed", |section, key| self.condition(section, key))?,
            failures: section
                .sections("failure", "[[challenge.failure]]")
                .into_iter()
                .map(failure)
                .collect::<Read<_>>()?,
            timed: section.boolean("timed", false)?,
            solution: section
                .optional("solution", Section::one_or_more_texts)?
                .unwrap_or_default(),
        };
        section.finish();
        Ok(challenge)
    }

    /// Reports a narration with too many steps at the first extra step, and one with too few at its last step. A file
    /// without any step is valid.
    fn check_step_count(&self, sections: &[Section<'_>]) {
        let count = sections.len();
        if STEPS.contains(&count) {
            return;
        }

        let (min, max) = STEPS.into_inner();
        let Some(section) = sections.get(max).or(sections.last()) else { return };
        let fix = if count < min { message!("file-add-step") } else { message!("file-remove-step") };
        self.source
            .report(section.error(message!("file-step-count", min, max, count, fix)));
    }

    fn steps(&self, sections: Vec<Section<'_>>) -> Vec<NarrationStep> {
        self.check_step_count(&sections);

        let count = sections.len();
        let mut steps: Vec<NarrationStep> = Vec::new();
        for (index, section) in sections.into_iter().enumerate() {
            let byte = section.byte;
            let is_last = index + 1 == count;
            let Some(step) = self.source.recover(self.step(section)) else { continue };

            let has_earlier_question = steps.iter().any(|step| step.question.is_some());
            let problem = match (&step.when, &step.question) {
                (Anchor::Start, _) if index > 0 => Some(message!("file-start-not-first")),
                (Anchor::End, _) if !is_last => Some(message!("file-end-not-last")),
                (_, Some(_)) if is_last => Some(message!("file-question-in-last-step")),
                (_, Some(_)) if has_earlier_question => Some(message!("file-several-questions")),
                _ => None,
            };
            match problem {
                Some(problem) => self.source.report_at(byte, problem),
                None => steps.push(step),
            }
        }
        steps
    }

    fn step(&self, mut section: Section<'_>) -> Read<NarrationStep> {
        let when = match section.text("when")?.value.trim() {
            "start" => Anchor::Start,
            "end" => Anchor::End,
            _ => Anchor::When(self.condition(&mut section, "when")?),
        };

        let files = section.optional("files", |section, key| self.files(section.section(key, "`files`")?))?;
        let frame = section.optional("frame", |section, key| self.frame(section.section(key, "`frame`")?))?;
        let lines = section.optional("lines", Section::ints)?.unwrap_or_default();
        // Lines count from 1, so a negative or huge number becomes 0, which is a line that does not exist either.
        let lines: Vec<u32> = lines.iter().map(|line| line.value.try_into().unwrap_or(0)).collect();

        let implied_view = if files.is_some() {
            Some(Tab::Files)
        } else if frame.is_some() {
            Some(Tab::Sequence)
        } else if !lines.is_empty() {
            Some(Tab::Output)
        } else {
            None
        };

        let step = NarrationStep {
            when,
            check: section.optional("check", |section, key| self.condition(section, key))?,
            text: self.narration(section.translations("text")?)?,
            topics: self.topics(&mut section)?.unwrap_or_default(),
            view: self.view(&mut section)?.or(implied_view),
            files,
            frame,
            lines,
            question: section
                .optional("question", |section, key| self.question(section.section(key, "`question`")?))?,
        };
        section.finish();
        Ok(step)
    }

    /// Reads what the Files tab shows at a step.
    fn files(&self, mut section: Section<'_>) -> Read<FilesFocus> {
        let name = section.text("partition")?;
        let partition = self.names.parse_partition(&mut Cursor::new(1, name.value));
        let text = |section: &mut Section<'_>, key| Ok(section.text(key)?.value.to_string());
        let number = |section: &mut Section<'_>, key| Ok(section.int::<i64>(key, None)?.value);

        let focus = FilesFocus {
            partition: partition.map_err(|error| self.source.error_in_string(name, &error))?,
            broker: section.optional("broker", |section, key| Ok(section.int(key, None)?.value))?,
            file: section.optional("file", text)?,
            batch: section.optional("batch", number)?,
            field: section.optional("field", text)?,
            offset: section.optional("offset", number)?,
            timestamp: section.optional("timestamp", number)?,
            steps: section.optional("steps", |section, key| Ok(section.int(key, None)?.value))?,
            compaction: section.boolean("compaction", false)?,
        };

        let count = |keys: &[&str]| keys.iter().filter(|key| section.has(key)).count();
        if count(&["file", "batch", "offset", "timestamp", "compaction"]) > 1 {
            return Err(section.error(message!("file-several-file-targets")));
        }
        if section.has("field") && count(&["file", "batch"]) == 0 {
            return Err(section.error(message!("file-field-without-file")));
        }
        if section.has("steps") && count(&["offset", "timestamp"]) == 0 {
            return Err(section.error(message!("file-steps-without-lookup")));
        }
        if focus.broker.is_some_and(|broker| !self.names.nodes.contains(&broker)) {
            return Err(section.error(message!("file-invalid-broker")));
        }

        section.finish();
        Ok(focus)
    }

    /// Reads which frame the Sequence tab selects at a step.
    fn frame(&self, mut section: Section<'_>) -> Read<FrameFocus> {
        let api_key = fault::api_key(&mut section)?;
        let direction = fault::direction(&mut section)?;
        let mut ends = Vec::new();
        for key in ["client", "node"] {
            if let Some(end) = section.optional(key, Section::party)? {
                fault::check_exists(self.source, &end.value, end.byte, self.names)?;
                ends.push(end.value);
            }
        }
        let fields = section
            .optional("fields", Section::one_or_more_texts)?
            .unwrap_or_default();
        section.finish();
        Ok(FrameFocus { api_key, direction, ends, fields })
    }

    fn narration(&self, [en, zh]: [At<&str>; 2]) -> Read<Narration> {
        let fragments = |text: At<&str>| {
            narration::parse(text.value, self.names, self.knobs)
                .map_err(|error| self.source.error_in_string(text, &error))
        };
        Ok(Narration { en: fragments(en)?, zh: fragments(zh)? })
    }

    fn question(&self, mut section: Section<'_>) -> Read<Prediction> {
        let text = section.localized("text")?;
        let (answer, answer_type) = self.expression(section.text("answer")?)?;

        let what = message!("file-a-choice-list");
        let At { value: nodes, byte } = section.list("choices", &what)?;
        let mut choices: Vec<Choice> = Vec::new();
        for node in nodes {
            let mut choice = self.choice(node)?;
            // `[]` is read as a list of numbers, but also serves as an empty list of strings.
            if answer_type == Type::Texts && choice.value == Value::List(Vec::new()) {
                choice.value = Value::Texts(Vec::new());
            }
            let error = |message| self.source.error_at(node.span().start, message);
            let found = type_of(&choice.value);
            if found != answer_type {
                return Err(error(message!("file-choice-type", found, answer_type)));
            }
            if choices.iter().any(|other| other.value == choice.value) {
                return Err(error(message!("file-duplicate-choice", choice = choice.value.to_string())));
            }
            choices.push(choice);
        }

        if choices.len() < 2 {
            return Err(self.source.error_at(byte, must_be(&quoted("choices"), &what)));
        }
        section.finish();
        Ok(Prediction { text, choices, answer })
    }

    /// Reads a choice, which is a value or `{ value, label }`.
    fn choice(&self, node: &Node<'_>) -> Read<Choice> {
        if !node.get_ref().is_table() {
            return Ok(Choice { value: literal(self.source, node)?, label: None });
        }
        let mut section = Section::element(self.source, message!("file-a-choice"), node)?;
        let value = literal(self.source, section.required("value", &message!("file-choice-value"))?)?;
        let label = section.optional("label", Section::localized)?;
        section.finish();
        Ok(Choice { value, label })
    }
}

pub(super) fn type_of(value: &Value) -> Type {
    match value {
        Value::Int(_) => Type::Number,
        Value::Bool(_) => Type::Truth,
        Value::List(_) => Type::List,
        Value::Text(_) => Type::Text,
        Value::Texts(_) => Type::Texts,
    }
}
