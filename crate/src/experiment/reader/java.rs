//! The keys of a client whose program is Java.

use super::section::Section;
use super::source::{At, Source};
use crate::experiment::java::{executable, kind_of};
use crate::experiment::{Client, ClientKind};
use crate::java::{self, CompileError};
use crate::message::message;
use crate::node::Duration;
use crate::script::program::{JavaProgram, Program};
use crate::script::syntax::ParseError;

const DEPENDENT_KEYS: [&str; 4] = ["setup", "classes", "start_at", "stop_at"];

/// `None` if the client has no `java`. `client` is absent if its name or kind is invalid.
pub(super) fn read<'a>(source: Source<'a>, section: &mut Section<'a>, client: Option<&Client>) -> Option<Program> {
    let listing = section.given("java", Section::text);
    let setup = section.given("setup", Section::text);
    let classes = section.given("classes", Section::texts).unwrap_or_default();
    let mut instant = |key| section.given(key, |section, key| section.duration(key, None)).map(|at| at.value);
    let (start_at, stop_at) = (instant("start_at").unwrap_or(Duration::ZERO), instant("stop_at"));
    if !section.has("java") {
        for key in DEPENDENT_KEYS.into_iter().filter(|key| section.has(key)) {
            source.report_at(section.byte_of(key), message!("file-needs-java", key));
        }
    } else if section.has("program") {
        source.report_at(section.byte_of("java"), message!("file-java-and-program"));
    } else if stop_at.is_some_and(|stop_at| stop_at <= start_at) {
        source.report_at(section.byte_of("stop_at"), message!("file-java-stops-early"));
    }
    let (listing, client) = (listing?, client?);
    let file = |text: &At<&str>, setup| java::Source::new(format!("{}.java", client.name), text.value, setup);
    let mut files = vec![file(&listing, setup.map_or("", |setup| setup.value))];
    files.extend(classes.iter().map(|class| file(class, "")));
    match executable(&files, &client.config) {
        Ok(code) if !can_be_drawn_as(kind_of(&code), client.kind) => {
            let message = message!("file-java-kind", kind = client.kind.name(), found = kind_of(&code).name());
            source.report_at(section.byte_of("kind"), message);
        }
        Ok(_) => {}
        Err(errors) => {
            for CompileError { source: index, line, column, message, .. } in errors {
                let text = index.checked_sub(1).and_then(|index| classes.get(index)).copied().unwrap_or(listing);
                let (text, line) = match (setup, files[index].line_in_setup(line)) {
                    (Some(setup), Some(line)) => (setup, line),
                    _ => (text, line),
                };
                source.report(source.inside(text, &ParseError { line, column, message }));
            }
        }
    }
    Some(JavaProgram { files, start_at, stop_at }.into_program(&client.name))
}

/// A program that consumes and produces may be declared as either.
fn can_be_drawn_as(found: ClientKind, declared: ClientKind) -> bool {
    found == declared || (found.is_consumer() && declared == ClientKind::Producer)
}
