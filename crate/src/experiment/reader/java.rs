//! Reads the keys of a `[[client]]` whose program is Java, and compiles that program.

use std::sync::Arc;

use super::section::Section;
use super::source::{At, Source};
use crate::experiment::Client;
use crate::experiment::java::{Compilation, can_be_drawn_as, executable};
use crate::java::{self, CompileError};
use crate::message::message;
use crate::node::Duration;
use crate::ordered::BTreeMap;
use crate::script::program::{HANDLED, JavaProgram, Program};
use crate::script::syntax::{ParseError, is_result_name};
use crate::script::{Names, QueryKind};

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

/// The Java texts of a client, with their positions in the file.
struct Listing<'a> {
    /// The strings of `java`, which together are the program.
    parts: Vec<At<&'a str>>,
    setup: Option<At<&'a str>>,
    classes: Vec<At<&'a str>>,
}

impl Listing<'_> {
    /// The program, followed by a file for each of the classes.
    fn files(&self, client: &str) -> Vec<java::Source> {
        let file = |text: &str, setup| java::Source::new(format!("{client}.java"), text, setup);
        let program: String = self.parts.iter().map(|part| part.value).collect();
        let mut files = vec![file(&program, self.setup.map_or("", |setup| setup.value))];
        files.extend(self.classes.iter().map(|class| file(class.value, "")));
        files
    }

    /// Reports a compiler's error at its position in the experiment file. `program` is the first of the files.
    fn report(&self, section: &Section<'_>, program: &java::Source, error: CompileError) {
        let CompileError { source: file, line, column, message, .. } = error;
        // File 0 is the program with its set-up, and the files of `classes` follow it.
        let located = if let Some(class_index) = file.checked_sub(1) {
            self.classes.get(class_index).map(|class| (*class, line))
        } else if let (Some(setup), Some(line)) = (self.setup, program.line_in_setup(line)) {
            Some((setup, line))
        } else {
            part_with(&self.parts, line)
        };

        let source = section.source;
        match located {
            Some((text, line)) => source.report(source.error_in_string(text, &ParseError { line, column, message })),
            None => source.report_at(section.byte_of("java"), message),
        }
    }
}

/// Reads a client's Java program, and adds the names in its `handle_as` to `results`.
///
/// Returns `None` if the client has no `java`. `client` is absent if its name or kind is invalid.
pub(super) fn read<'a>(
    source: Source<'a>,
    section: &mut Section<'a>,
    client: Option<&Client>,
    results: &mut Vec<At<&'a str>>,
) -> Option<Program> {
    let parts = section.given("java", Section::text_or_texts);
    let setup = section.given("setup", Section::text);
    let arguments = section.given("args", Section::texts).unwrap_or_default();
    let classes = section.given("classes", Section::texts).unwrap_or_default();
    let start_at = optional_duration(section, "start_at").unwrap_or(Duration::ZERO);
    let stop_at = optional_duration(section, "stop_at");
    let min_poll = optional_duration(section, "min_poll").unwrap_or(Duration::ZERO);
    let is_endless = section
        .given("endless", |section, key| section.boolean(key, false))
        .unwrap_or_default();
    let restart_after = section
        .given("restart_after", Section::one_or_more_durations)
        .unwrap_or_default();
    let processing = section
        .given("processing", Section::one_or_more_durations)
        .unwrap_or_default();
    let handle_as = section.given("handle_as", Section::texts).unwrap_or_default();
    results.extend(&handle_as);
    let tables = section
        .given("tables", Section::one_or_more_texts)
        .unwrap_or_default();
    let fixed = section.given("fixed", Section::texts).unwrap_or_default();
    let producer = section.given("use", Section::text).map(|name| name.value.to_owned());
    // A knob switches `use` off with the empty name.
    let producer = producer.filter(|name| !name.is_empty());

    // A client in `source.listed` may have no program in the file. It gets one later, from a listing outside the file.
    let has_java = section.has("java");
    let has_script = section.has("program");
    let is_listed = client.is_some_and(|client| source.listed.contains(&client.name));
    let awaits_listing = is_listed && !has_java && !has_script;
    let is_java_client = has_java || awaits_listing;
    if !is_java_client {
        for key in DEPENDENT_KEYS.into_iter().filter(|key| section.has(key)) {
            source.report_at(section.byte_of(key), message!("file-needs-java", key));
        }
    } else if has_script {
        source.report_at(section.byte_of("java"), message!("file-java-and-program"));
    } else if stop_at.is_some_and(|stop_at| stop_at <= start_at) {
        source.report_at(section.byte_of("stop_at"), message!("file-java-stops-early"));
    }

    let client = client?;
    let parts = if awaits_listing { Vec::new() } else { parts? };
    let listing = Listing { parts, setup, classes };
    let mut files = listing.files(&client.name);
    files[0].arguments = arguments.iter().map(|argument| argument.value.to_owned()).collect();
    let fixed = fixed_settings(source, &fixed, client);

    let may_call_handle = if awaits_listing {
        true
    } else {
        let code = compile(section, &listing, &files, client, &fixed);
        code.is_some_and(|code| code.calls_handle)
    };
    // `handle` adds its records to the results named in `handle_as`, or else to the default result.
    let records = |name: &str| (name.to_owned(), QueryKind::Records);
    let mut kept: Vec<_> = handle_as.iter().map(|name| records(name.value)).collect();
    if kept.is_empty() && may_call_handle {
        kept.push(records(HANDLED));
    }

    let java = JavaProgram {
        files,
        start_at,
        stop_at,
        is_endless,
        restart_after,
        processing,
        min_poll,
        producer,
        tables,
        fixed,
    };
    Some(Program { kept, ..java.into_program(&client.name) })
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
    match executable(files, &client.config, fixed) {
        Ok(code) if can_be_drawn_as(code.kind, client.kind) => return Some(code),
        Ok(code) => {
            let message = message!("file-java-kind", kind = client.kind.name(), found = code.kind.name());
            section.source.report_at(section.byte_of("kind"), message);
        }
        Err(errors) => {
            for error in errors {
                listing.report(section, &files[0], error);
            }
        }
    }
    None
}

/// Reports a name in `handle_as` that an expression cannot read, or that a script's query would overwrite.
pub(super) fn check_result(source: Source<'_>, At { value: name, byte }: At<&str>, names: &Names<'_>) {
    let conflicts = names
        .kept
        .iter()
        .any(|(other, kind)| *other == name && *kind != QueryKind::Records);
    if !is_result_name(name) {
        source.report_at(byte, message!("program-invalid-result-name", name));
    } else if conflicts {
        source.report_at(byte, message!("program-result-conflict", name));
    }
}

/// Converts a line number of the whole program to one of the strings that it was joined from.
///
/// Returns the string in which the line ends, and the line's number in that string.
fn part_with<'a>(parts: &[At<&'a str>], mut line: u32) -> Option<(At<&'a str>, u32)> {
    let (last, earlier) = parts.split_last()?;
    for part in earlier {
        let complete_lines = part.value.matches('\n').count() as u32;
        if line <= complete_lines {
            return Some((*part, line));
        }
        line -= complete_lines;
    }
    Some((*last, line))
}
