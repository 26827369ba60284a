//! Reads the keys of a `[[client]]` whose program is Java, and compiles that program.
//!
//! [`read`] first reads all [`Keys`], whether or not the client has Java, and checks how they are combined. It then
//! compiles the program, and reports the compiler's errors at their positions in the experiment file.
//!
//! A program can call `handle(record)`, which adds the record to named *results* that the experiment's facts can check.
//! Those are the results that `handle_as` names, or else the default result.
//!
//! A [`Section`] is one TOML table. Its `given` reads an optional key, and returns `None` after reporting an error. An
//! [`At`] is a value with its position. [`Source`] is the experiment file, whereas [`java::Source`] is a Java file.

use std::sync::Arc;

use super::section::Section;
use super::source::{At, Source};
use crate::basics::message::message;
use crate::basics::ordered::BTreeMap;
use crate::java::{self, CompileError};
use crate::protocol::node::Duration;
use crate::simulator::experiment::java::{Compilation, executable};
use crate::simulator::script::Client;
use crate::simulator::script::program::{HANDLED, JavaProgram, Program};
use crate::simulator::script::syntax::{ParseError, is_result_name};
use crate::simulator::script::{Names, QueryKind};

/// The keys that only a client with a Java program can have.
const DEPENDENT_KEYS: [&str; 13] = [
    "args",
    "setup",
    "classes",
    "start_at",
    "stop_at",
    "endless",
    "restart_after",
    "processing",
    "handle_as",
    "min_poll",
    "tables",
    "fixed",
    "use",
];

/// The values of a client's keys for Java. A key that is absent or invalid has its default.
struct Keys<'a> {
    /// The strings of `java`, which together are the program.
    parts: Option<Vec<At<&'a str>>>,
    /// Hidden code that runs before the program.
    setup: Option<At<&'a str>>,
    arguments: Vec<At<&'a str>>,
    classes: Vec<At<&'a str>>,
    start_at: Duration,
    stop_at: Option<Duration>,
    min_poll: Duration,
    is_endless: bool,
    restart_after: Vec<Duration>,
    processing: Vec<Duration>,
    /// The names of the results to which `handle` adds records.
    handle_as: Vec<At<&'a str>>,
    tables: Vec<String>,
    /// The keys of the client's settings that apply even if the program has its own `props`.
    fixed: Vec<At<&'a str>>,
    /// The declared client that is the program's producer.
    producer: Option<String>,
}

impl<'a> Keys<'a> {
    fn read(section: &mut Section<'a>) -> Keys<'a> {
        Keys {
            parts: section.given("java", Section::text_or_texts),
            setup: section.given("setup", Section::text),
            arguments: section.given("args", Section::texts).unwrap_or_default(),
            classes: section.given("classes", Section::texts).unwrap_or_default(),
            start_at: optional_duration(section, "start_at").unwrap_or(Duration::ZERO),
            stop_at: optional_duration(section, "stop_at"),
            min_poll: optional_duration(section, "min_poll").unwrap_or(Duration::ZERO),
            is_endless: section
                .given("endless", |section, key| section.boolean(key, false))
                .unwrap_or_default(),
            restart_after: section
                .given("restart_after", Section::one_or_more_durations)
                .unwrap_or_default(),
            processing: section
                .given("processing", Section::one_or_more_durations)
                .unwrap_or_default(),
            handle_as: section.given("handle_as", Section::texts).unwrap_or_default(),
            tables: section
                .given("tables", Section::one_or_more_texts)
                .unwrap_or_default(),
            fixed: section.given("fixed", Section::texts).unwrap_or_default(),
            // A knob switches `use` off with the empty name.
            producer: section
                .given("use", Section::text)
                .filter(|name| !name.value.is_empty())
                .map(|name| name.value.to_owned()),
        }
    }

    /// Reports keys that contradict each other.
    fn check(&self, section: &Section<'_>, origin: JavaOrigin) {
        let source = section.source;
        if origin == JavaOrigin::None {
            for key in DEPENDENT_KEYS.into_iter().filter(|key| section.has(key)) {
                source.report_at(section.byte_of(key), message!("file-needs-java", key));
            }
        } else if section.has("program") {
            source.report_at(section.byte_of("java"), message!("file-java-and-program"));
        } else if self.stop_at.is_some_and(|stop_at| stop_at <= self.start_at) {
            source.report_at(section.byte_of("stop_at"), message!("file-java-stops-early"));
        }
    }
}

/// Where a client's Java comes from.
#[derive(Clone, Copy, PartialEq, Eq)]
enum JavaOrigin {
    /// The client has the key `java`.
    ExperimentFile,
    /// The client has no program yet. It gets one later, from a listing outside the experiment file.
    OutsideListing,
    /// The client has a script, or no program at all.
    None,
}

impl JavaOrigin {
    fn of(section: &Section<'_>, client: Option<&Client>) -> JavaOrigin {
        let has_outside_listing = client.is_some_and(|client| section.source.listed.contains(&client.name));
        if section.has("java") {
            JavaOrigin::ExperimentFile
        } else if has_outside_listing && !section.has("program") {
            JavaOrigin::OutsideListing
        } else {
            JavaOrigin::None
        }
    }
}

/// The Java texts of a client, with their positions in the file.
struct Listing<'a> {
    /// The strings of `java`, which together are the program.
    parts: Vec<At<&'a str>>,
    setup: Option<At<&'a str>>,
    classes: Vec<At<&'a str>>,
}

/// A line of one of the experiment file's strings.
struct LineInString<'a> {
    string: At<&'a str>,
    /// The line's number in that string, counted from 1.
    line: u32,
}

impl Listing<'_> {
    /// The program, followed by a file for each of the classes.
    fn files(&self, client: &str) -> Vec<java::Source> {
        let file = |text: &str, setup| java::Source::new(format!("{client}.java"), text, setup);
        let program: String = self.parts.iter().map(|part| part.value).collect();
        let no_setup = "";
        let mut files = vec![file(&program, self.setup.map_or(no_setup, |setup| setup.value))];
        files.extend(self.classes.iter().map(|class| file(class.value, no_setup)));
        files
    }

    /// Reports a compiler's error at its position in the experiment file. `program` is the first of the files.
    fn report(&self, section: &Section<'_>, program: &java::Source, error: CompileError) {
        let CompileError { source: file_index, line: line_in_file, column, message, .. } = error;
        let source = section.source;
        match self.locate(program, file_index, line_in_file) {
            Some(LineInString { string, line }) => {
                source.report(source.error_in_string(string, &ParseError { line, column, message }))
            }
            None => source.report_at(section.byte_of("java"), message),
        }
    }

    /// Finds a line of one of the [`Self::files`] in the experiment file.
    fn locate(&self, program: &java::Source, file_index: usize, line: u32) -> Option<LineInString<'_>> {
        // File 0 is the program with its set-up, and the files of `classes` follow it.
        if let Some(class_index) = file_index.checked_sub(1) {
            return Some(LineInString { string: *self.classes.get(class_index)?, line });
        }
        if let Some(setup) = self.setup
            && let Some(line_in_setup) = program.line_in_setup(line)
        {
            return Some(LineInString { string: setup, line: line_in_setup });
        }
        part_with(&self.parts, line)
    }
}

/// Reads a client's Java program, and adds the names in its `handle_as` to `results`.
///
/// Returns `None` if the client has no Java, or if `client` is absent, which means that its name or kind is invalid.
/// A program with compile errors is still returned, after they have been reported.
pub(super) fn read<'a>(
    source: Source<'a>,
    section: &mut Section<'a>,
    client: Option<&Client>,
    results: &mut Vec<At<&'a str>>,
) -> Option<Program> {
    let keys = Keys::read(section);
    results.extend(&keys.handle_as);
    let origin = JavaOrigin::of(section, client);
    keys.check(section, origin);

    let client = client?;
    let parts = match origin {
        JavaOrigin::ExperimentFile => keys.parts?,
        JavaOrigin::OutsideListing => Vec::new(),
        JavaOrigin::None => return None,
    };
    let listing = Listing { parts, setup: keys.setup, classes: keys.classes };
    let mut files = listing.files(&client.name);
    // The first file is the program, whose `main` gets the arguments.
    files[0].arguments = Vec::from_iter(keys.arguments.iter().map(|argument| argument.value.to_owned()));
    let fixed = fixed_settings(source, &keys.fixed, client);

    let may_call_handle = if origin == JavaOrigin::OutsideListing {
        // There is no code to compile yet, so the listing that comes later is assumed to call it.
        true
    } else {
        let compilation = compile(section, &listing, &files, client, &fixed);
        compilation.is_some_and(|compilation| compilation.calls_handle)
    };
    let kept_results = handled_results(&keys.handle_as, may_call_handle);

    let java = JavaProgram {
        files,
        start_at: keys.start_at,
        stop_at: keys.stop_at,
        is_endless: keys.is_endless,
        restart_after: keys.restart_after,
        processing: keys.processing,
        min_poll: keys.min_poll,
        producer: keys.producer,
        tables: keys.tables,
        fixed,
    };
    Some(Program { kept: kept_results, ..java.into_program(&client.name) })
}

/// The results to which `handle` adds its records: those named in `handle_as`, or else the default one if it is needed.
fn handled_results(handle_as: &[At<&str>], may_call_handle: bool) -> Vec<(String, QueryKind)> {
    let records = |name: &str| (name.to_owned(), QueryKind::Records);
    if handle_as.is_empty() && may_call_handle {
        return vec![records(HANDLED)];
    }
    handle_as.iter().map(|name| records(name.value)).collect()
}

fn optional_duration(section: &mut Section<'_>, key: &'static str) -> Option<Duration> {
    let duration = section.given(key, |section, key| section.duration(key, None))?;
    Some(duration.value)
}

/// The client's settings with these keys. Reports a key that the client does not set.
fn fixed_settings(source: Source<'_>, keys: &[At<&str>], client: &Client) -> BTreeMap<String, String> {
    let mut settings = BTreeMap::new();
    for key in keys {
        if let Some(value) = client.config.get(key.value) {
            settings.insert(key.value.to_owned(), value.clone());
        } else {
            source.report_at(key.byte, message!("file-java-fixed", key = key.value));
        }
    }
    settings
}

/// Compiles a client's program. Reports its errors, or that it is another kind of client, and then returns `None`.
fn compile(
    section: &Section<'_>,
    listing: &Listing<'_>,
    files: &[java::Source],
    client: &Client,
    fixed: &BTreeMap<String, String>,
) -> Option<Arc<Compilation>> {
    let compilation = match executable(files, &client.config, fixed) {
        Ok(compilation) => compilation,
        Err(errors) => {
            for error in errors {
                listing.report(section, &files[0], error);
            }
            return None;
        }
    };

    // A program must suit the declared kind, because the views draw it as that kind of client.
    if !compilation.can_be_drawn_as(client.kind) {
        let message = message!("file-java-kind", kind = client.kind.name(), found = compilation.kind.name());
        section.source.report_at(section.byte_of("kind"), message);
        return None;
    }
    Some(compilation)
}

/// Reports a name in `handle_as` that an expression cannot read, or that a script's query would overwrite.
pub(super) fn check_result(source: Source<'_>, At { value: name, byte }: At<&str>, names: &Names<'_>) {
    let conflicts = names
        .results
        .iter()
        .any(|(other, kind)| *other == name && *kind != QueryKind::Records);
    if !is_result_name(name) {
        source.report_at(byte, message!("program-invalid-result-name", name));
    } else if conflicts {
        source.report_at(byte, message!("program-result-conflict", name));
    }
}

/// Finds a line of the whole program in the `parts` that it was joined from. A line that spans several parts belongs
/// to the one in which it ends.
fn part_with<'a>(parts: &[At<&'a str>], mut line: u32) -> Option<LineInString<'a>> {
    let (last, earlier) = parts.split_last()?;
    for part in earlier {
        let complete_lines = part.value.matches('\n').count() as u32;
        if line <= complete_lines {
            return Some(LineInString { string: *part, line });
        }
        line -= complete_lines;
    }
    Some(LineInString { string: *last, line })
}
