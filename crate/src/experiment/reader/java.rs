//! The keys of a client whose program is Java.

use super::section::Section;
use super::source::{At, Source};
use crate::experiment::Client;
use crate::experiment::java::{can_be_drawn_as, executable};
use crate::java::{self, CompileError};
use crate::message::message;
use crate::node::Duration;
use crate::script::program::{HANDLED, JavaProgram, Program};
use crate::script::syntax::{ParseError, is_result_name};
use crate::script::{Names, QueryKind};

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

/// `None` if the client has no `java`. `client` is absent if its name or kind is invalid. Adds the names in its
/// `handle_as` to `results`.
pub(super) fn read<'a>(
    source: Source<'a>,
    section: &mut Section<'a>,
    client: Option<&Client>,
    results: &mut Vec<At<&'a str>>,
) -> Option<Program> {
    let listing =
        section.given(
            "java",
            |section, key| if section.is_text(key) { Ok(vec![section.text(key)?]) } else { section.texts(key) },
        );
    let setup = section.given("setup", Section::text);
    let arguments = section.given("args", Section::texts).unwrap_or_default();
    let classes = section.given("classes", Section::texts).unwrap_or_default();
    let mut time = |key| {
        section
            .given(key, |section, key| section.duration(key, None))
            .map(|at| at.value)
    };
    let start_at = time("start_at").unwrap_or(Duration::ZERO);
    let stop_at = time("stop_at");
    let min_poll = time("min_poll").unwrap_or(Duration::ZERO);
    let is_endless = section
        .given("endless", |section, key| section.truth(key, false))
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
    // A knob switches it off with the empty name.
    let producer = producer.filter(|name| !name.is_empty());
    let awaits_listing =
        !section.has("java") && !section.has("program") && client.is_some_and(|it| source.listed.contains(&it.name));
    if !section.has("java") && !awaits_listing {
        for key in DEPENDENT_KEYS.into_iter().filter(|key| section.has(key)) {
            source.report_at(section.byte_of(key), message!("file-needs-java", key));
        }
    } else if section.has("program") {
        source.report_at(section.byte_of("java"), message!("file-java-and-program"));
    } else if stop_at.is_some_and(|stop_at| stop_at <= start_at) {
        source.report_at(section.byte_of("stop_at"), message!("file-java-stops-early"));
    }
    let parts = listing.or_else(|| awaits_listing.then(Vec::new))?;
    let client = client?;
    let file = |text: &str, setup| java::Source::new(format!("{}.java", client.name), text, setup);
    let mut files =
        vec![file(&parts.iter().map(|part| part.value).collect::<String>(), setup.map_or("", |setup| setup.value))];
    files[0].arguments = arguments.iter().map(|argument| argument.value.to_owned()).collect();
    files.extend(classes.iter().map(|class| file(class.value, "")));
    let setting = |key: At<&str>| {
        let value = client.config.get(key.value).cloned();
        if value.is_none() {
            source.report_at(key.byte, message!("file-java-fixed", key = key.value));
        }
        Some((key.value.to_owned(), value?))
    };
    let fixed = fixed.into_iter().filter_map(setting).collect();
    let records = |name: &str| (name.to_owned(), QueryKind::Records);
    let mut kept: Vec<_> = handle_as.iter().map(|name| records(name.value)).collect();
    match (!awaits_listing)
        .then(|| executable(&files, &client.config, &fixed))
        .transpose()
    {
        Ok(Some(code)) if !can_be_drawn_as(code.kind, client.kind) => {
            let message = message!("file-java-kind", kind = client.kind.name(), found = code.kind.name());
            source.report_at(section.byte_of("kind"), message);
        }
        Ok(code) if kept.is_empty() && code.as_ref().is_none_or(|code| code.calls_handle) => {
            kept.push(records(HANDLED))
        }
        Ok(_) => {}
        Err(errors) => {
            for CompileError { source: index, line, column, message, .. } in errors {
                let located = match index.checked_sub(1) {
                    Some(class) => classes.get(class).map(|class| (*class, line)),
                    None => setup
                        .zip(files[0].line_in_setup(line))
                        .or_else(|| part_with(&parts, line)),
                };
                let Some((text, line)) = located else {
                    source.report_at(section.byte_of("java"), message);
                    continue;
                };
                source.report(source.inside(text, &ParseError { line, column, message }));
            }
        }
    }
    Some(Program {
        kept,
        ..JavaProgram {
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
        }
        .into_program(&client.name)
    })
}

/// Reports a name in `handle_as` that an expression cannot read, or that a script's query would overwrite.
pub(super) fn check_result(source: Source<'_>, At { value: name, byte }: At<&str>, names: &Names<'_>) {
    if !is_result_name(name) {
        source.report_at(byte, message!("program-invalid-result-name", name));
    } else if names
        .kept
        .iter()
        .any(|other| other.0 == name && other.1 != QueryKind::Records)
    {
        source.report_at(byte, message!("program-result-conflict", name));
    }
}

/// The part of a listing in which a line ends, and the line's number there.
fn part_with<'a>(parts: &[At<&'a str>], mut line: u32) -> Option<(At<&'a str>, u32)> {
    let (last, earlier) = parts.split_last()?;
    for part in earlier {
        match line.checked_sub(part.value.matches('\n').count() as u32) {
            Some(rest @ 1..) => line = rest,
            _ => return Some((*part, line)),
        }
    }
    Some((*last, line))
}
