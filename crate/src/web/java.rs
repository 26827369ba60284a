//! The exports for editors of Java: the compiler, completions, and a program's files for a JVM.

use serde::{Deserialize, Serialize};
use tsify::{Ts, Tsify};
use wasm_bindgen::prelude::*;

use super::{Result, to_js};
use crate::basics::ordered::BTreeMap;
use crate::java::Source;
use crate::presentation::view::java_editor::{JavaCheck, JavaCompletions};
use crate::simulator::experiment::java::{ClientListing, DividedSetup, jvm_files};
use crate::simulator::experiment::{Knob, Lesson};

/// Java sources. The first is the program, and the others have classes that it may use.
#[derive(Serialize, Deserialize, Tsify)]
pub struct JavaSources(pub(super) Vec<Source>);

/// Compiles a program, and reports its errors. Names that the program uses without declaring them are supplied.
///
/// `earlier` is how many of the other sources precede the program in its chapter. The program can use their
/// declarations. If `earlier` is absent, only the conventional names of Kafka's examples, such as `producer`, are
/// supplied.
#[wasm_bindgen(js_name = checkJava)]
pub fn check_java(sources: Ts<JavaSources>, earlier: Option<usize>) -> Result<Ts<JavaCheck>> {
    to_js(JavaCheck::with_context(sources.to_rust()?.0, earlier))
}

/// Moves what the hidden set-up of these sources does to the cluster into a program of its own. The sources are those
/// that `checkJava` has accepted. The result is undefined if nothing can move.
#[wasm_bindgen(js_name = divideSetup)]
pub fn divide_setup(sources: Ts<JavaSources>) -> Result<Option<Ts<DividedSetup>>> {
    DividedSetup::of(&sources.to_rust()?.0).map(to_js).transpose()
}

/// Converts sources that `checkJava` has accepted into files that javac accepts. If the program uses a consumer without
/// declaring it, the supplied consumer reads `topics`.
#[wasm_bindgen(js_name = jvmFiles)]
pub fn jvm_files_of(sources: Ts<JavaSources>, topics: Vec<String>) -> Result<Ts<JavaSources>> {
    to_js(JavaSources(jvm_files(&sources.to_rust()?.0, &BTreeMap::new(), topics.into_iter().collect())))
}

/// The completions at `offset`, which counts UTF-16 code units in the program's text.
#[wasm_bindgen(js_name = completeJava)]
pub fn complete_java(sources: Ts<JavaSources>, offset: usize) -> Result<Ts<JavaCompletions>> {
    to_js(JavaCompletions::at(sources.to_rust()?.0, offset))
}

#[derive(Deserialize, Tsify)]
pub struct ClientListings(Vec<ClientListing>);

/// A compiled lesson in which these clients have these programs.
#[wasm_bindgen(js_name = withListings)]
pub fn with_listings(compiled: &[u8], listings: Ts<ClientListings>) -> Result<Vec<u8>> {
    Ok(Lesson::from_bytes(compiled)?
        .with_listings(&listings.to_rust()?.0)?
        .to_bytes())
}

/// The knobs that change the program of one of these clients.
#[wasm_bindgen(js_name = programKnobs)]
pub fn program_knobs(compiled: &[u8], clients: Vec<String>) -> Result<Vec<String>> {
    let lesson = Lesson::from_bytes(compiled)?;
    let changes_a_program = |knob: &&Knob| {
        let default = program_lines(&lesson, knob, &knob.default, &clients);
        knob.values
            .iter()
            .any(|other| program_lines(&lesson, knob, &other.value, &clients) != default)
    };

    let knobs = lesson.knobs.iter().filter(changes_a_program);
    Ok(knobs.map(|knob| knob.name.clone()).collect())
}

/// The lines of each client's program when a knob has this value. It is `None` if the lesson has no such variant.
fn program_lines<'a>(
    lesson: &'a Lesson,
    knob: &Knob,
    value: &str,
    clients: &[String],
) -> Option<Vec<Option<&'a [String]>>> {
    let choice = BTreeMap::from([(knob.name.clone(), value.to_owned())]);
    let experiment = &lesson.variant(&choice).ok()?.experiment;
    let programs = clients
        .iter()
        .map(|client| experiment.program_of(client).map(|program| &program.lines[..]));
    Some(programs.collect())
}

/// Whether the class library must be loaded before this lesson is run.
#[wasm_bindgen(js_name = hasJava)]
pub fn has_java(compiled: &[u8]) -> Result<bool> {
    Ok(Lesson::from_bytes(compiled)?
        .variants
        .iter()
        .any(|variant| variant.experiment.has_java()))
}
