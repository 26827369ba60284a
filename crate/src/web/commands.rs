//! The exports for the npm package's `run`, `explain`, `grade`, `list` and `new`. They block until the command has
//! ended.
//!
//! Each export calls the same code in `commands` as the native binary does. The parameter `compiled` is always a lesson
//! in its compiled form, `knobs` selects one of the lesson's variants, and `lang` is `en` or `zh`.

use std::cell::LazyCell;

use js_sys::Function;
use serde::{Deserialize, Serialize};
use tsify::{Ts, Tsify};
use wasm_bindgen::prelude::*;

use super::{Knobs, Result, to_js};
use crate::basics::message::{Argument, Language, Message};
use crate::java::Stream;
use crate::lab::embedded::fixed_keys;
use crate::presentation::commands::cluster_command::{ClusterCommand, CommandParser};
use crate::presentation::commands::explanation::explain;
use crate::presentation::commands::grade::GradeCommand;
use crate::presentation::commands::input_kind::InputKind;
use crate::presentation::commands::java_files::{check_arguments, client_listings, compile_files, is_java_file};
use crate::presentation::commands::java_options::JavaOptions;
use crate::presentation::commands::java_run::{JavaRun, JavaRunOutcome};
use crate::presentation::commands::listing::{ListCommand, default_entry, is_path};
use crate::presentation::commands::new_lesson::NewLesson;
use crate::presentation::commands::output::{ExitStatus, Output};
use crate::presentation::commands::report::{self, RunOptions};
use crate::presentation::commands::submissions::SubmittedFile;
use crate::presentation::commands::topic_option::parse_topic;
use crate::protocol::node::Duration;
use crate::simulator::experiment::java::ClientListing;
use crate::simulator::experiment::reader::{Catalog, FileError};
use crate::simulator::experiment::{Lesson, Variant};
use crate::simulator::sim::Verb;

/// What the native command prints, and its exit code. Each text is empty, or ends with a line break.
#[derive(Serialize, Tsify)]
pub struct CommandOutput {
    stdout: String,
    stderr: String,
    status: u32,
}

/// Runs `steplog run` on a compiled lesson. The other arguments are that command's options.
#[wasm_bindgen(js_name = runCommand)]
#[allow(clippy::too_many_arguments, reason = "an object of options would need a deserializer")]
pub fn run_command(
    compiled: &[u8],
    knobs: Ts<Knobs>,
    seed: Option<u64>,
    until_us: Option<f64>,
    time_limit_us: f64,
    full: bool,
    json: bool,
    lang: &str,
) -> Result<Ts<CommandOutput>> {
    let language = language(lang);
    let duration = |us: f64| Duration::from_us(us as u64);
    let options =
        RunOptions { seed, until: until_us.map(duration), time_limit: duration(time_limit_us), full, json, language };

    let lesson = Lesson::from_bytes(compiled)?;
    output_to_js(match chosen_variant(&lesson, &knobs.to_rust()?, language) {
        Ok(variant) => report::simulate(variant, &options),
        Err(error) => error,
    })
}

/// The command line of `steplog run` with Java files.
#[derive(Deserialize, Tsify)]
#[serde(rename_all = "camelCase")]
pub struct JavaCommand {
    /// The path and the text of each file.
    files: Vec<(String, String)>,
    brokers: usize,
    topics: Vec<String>,
    args: Vec<String>,
    until_us: Option<f64>,
}

impl JavaCommand {
    fn prepare(&self, seed: Option<u64>, language: Language) -> std::result::Result<JavaRun, Message> {
        let invalid = |text: &String, why| Message::verbatim(format!("--topic {text}")).with_detail(&why);
        let topics = self
            .topics
            .iter()
            .map(|text| parse_topic(text).map_err(|why| invalid(text, why)));
        let topics = topics.collect::<std::result::Result<_, _>>()?;
        let until = self.until_us.map(|us| Duration::from_us(us as u64));
        let options = JavaOptions::simulated(self.brokers, topics, seed, until, language);
        JavaRun::new(compile_files(&self.files, &self.args).map_err(one_error_per_line)?, options)
    }
}

fn one_error_per_line(errors: Vec<FileError>) -> Message {
    Message::joined(errors.iter().map(Argument::to_message).collect(), "\n")
}

/// The path and the text of each Java file.
#[derive(Deserialize, Tsify)]
pub struct ListingFiles(Vec<(String, String)>);

#[derive(serde::Serialize, Tsify)]
pub struct FileListings {
    listings: Vec<ClientListing>,
    notes: Vec<Message>,
}

/// Compiles the Java files that follow an experiment on a command line.
#[wasm_bindgen(js_name = fileListings)]
pub fn file_listings(files: Ts<ListingFiles>) -> Result<Ts<FileListings>> {
    let (listings, notes) = client_listings(compile_files(&files.to_rust()?.0, &[]).map_err(one_error_per_line)?)?;
    to_js(FileListings { listings, notes })
}

#[wasm_bindgen(js_name = isJavaFile)]
pub fn is_java_argument(path: &str, is_directory: bool) -> bool {
    is_java_file(path, is_directory)
}

/// Throws if the path's extension is that of another kind of file. The error names the command that takes it.
#[wasm_bindgen(js_name = checkFileKind)]
pub fn check_file_kind(path: &str, expected: Ts<InputKind>) -> Result {
    Ok(expected.to_rust()?.check(path)?)
}

/// Says what kind of file the path is, and which command takes it. Undefined for an unknown extension.
#[wasm_bindgen(js_name = fileAdvice)]
pub fn file_advice(path: &str, lang: &str) -> Option<String> {
    Some(InputKind::of(path)?.advice(path).text(language(lang)))
}

/// Throws if the arguments are not valid for Java files. `others` are the given options that only experiments have.
#[wasm_bindgen(js_name = checkJavaArguments)]
pub fn check_java_arguments(paths: Vec<String>, others: Vec<String>) -> Result {
    Ok(check_arguments(&paths, &others.iter().map(String::as_str).collect::<Vec<_>>())?)
}

/// Runs `steplog run` on Java files. `print` gets the programs' output as they print it.
#[wasm_bindgen(js_name = runJavaCommand)]
pub fn run_java_command(
    command: Ts<JavaCommand>,
    seed: Option<u64>,
    lang: &str,
    #[wasm_bindgen(unchecked_param_type = "(text: string, isError: boolean) => void")] print: &Function,
) -> Result<Ts<CommandOutput>> {
    let language = language(lang);
    let mut print = |stream, text: &str| {
        let is_error = stream == Stream::Error;
        let _ = print.call2(&JsValue::NULL, &text.into(), &is_error.into());
    };

    let run = match command.to_rust()?.prepare(seed, language) {
        Ok(run) => run,
        Err(why) => return output_to_js(Output::error(ExitStatus::Invalid, &why.text(language))),
    };
    print(Stream::Error, &run.notes);

    match run.simulate(&mut print) {
        Ok(JavaRunOutcome { stderr, status }) => {
            to_js(CommandOutput { stdout: String::new(), stderr, status: status.into() })
        }
        Err(why) => output_to_js(Output::error(ExitStatus::Failed, &why.to_message().text(language))),
    }
}

/// Runs `steplog explain`. `name` is the lesson's name in the headings. With `all`, every variant is explained, and
/// `knobs` has no effect.
#[wasm_bindgen(js_name = explainCommand)]
pub fn explain_command(
    compiled: &[u8],
    knobs: Ts<Knobs>,
    name: &str,
    lang: &str,
    all: bool,
) -> Result<Ts<CommandOutput>> {
    let language = language(lang);
    let lesson = Lesson::from_bytes(compiled)?;
    let variants = if all {
        Ok(lesson.variants.as_slice())
    } else {
        chosen_variant(&lesson, &knobs.to_rust()?, language).map(std::slice::from_ref)
    };
    output_to_js(match variants {
        Ok(variants) => explain(name, variants, language),
        Err(error) => error,
    })
}

/// Each path of the command line, with its files.
#[derive(Deserialize, Tsify)]
pub struct GradedFiles(Vec<(String, Vec<SubmittedFile>)>);

/// Runs `steplog grade`. Without files or folders, it prints the starter or the solution.
#[wasm_bindgen(js_name = gradeCommand)]
pub fn grade_command(
    compiled: &[u8],
    knobs: Ts<Knobs>,
    files: Ts<GradedFiles>,
    is_solution: bool,
    json: bool,
    lang: &str,
) -> Result<Ts<CommandOutput>> {
    let lesson = Lesson::from_bytes(compiled)?;
    let language = language(lang);
    let knobs = knobs.to_rust()?;
    let GradedFiles(arguments) = files.to_rust()?;
    let variant = match chosen_variant(&lesson, &knobs, language) {
        Ok(variant) => variant,
        Err(error) => return output_to_js(error),
    };

    let grade = GradeCommand { lesson: &lesson, variant, json, language };
    output_to_js(if arguments.is_empty() { grade.starter_or_solution(is_solution) } else { grade.check(arguments) })
}

/// The name and text of each built-in experiment.
#[derive(Deserialize, Tsify)]
pub struct BuiltInSources(Vec<(String, String)>);

/// Whether the query of `list` names a file. `exists` says whether there is an experiment at that path.
#[wasm_bindgen(js_name = isPathQuery)]
pub fn is_path_query(query: &str, exists: bool) -> bool {
    is_path(query, exists)
}

/// The serialized summaries of the built-in experiments, which `list` searches. The package's build stores them,
/// because parsing the sources takes longer than the search.
#[wasm_bindgen]
pub fn summarize(sources: Ts<BuiltInSources>) -> Result<Vec<u8>> {
    let summaries = Catalog { experiments: &sources.to_rust()?.0 }.summaries()?;
    Ok(postcard::to_vec(&summaries).map_err(Message::verbatim)?)
}

/// Runs `steplog list`. `words_file` is the text of book/search.toml. If `query` is a path, `compiled` is its lesson.
/// `prepare_compiler` loads the built-in experiments' sources. It is called only if one of them must be compiled.
#[wasm_bindgen(js_name = listCommand)]
pub fn list_command(
    summaries: &[u8],
    #[wasm_bindgen(unchecked_param_type = "() => BuiltInSources")] prepare_compiler: &Function,
    words_file: &str,
    query: &str,
    compiled: Option<Vec<u8>>,
    lang: &str,
    is_terminal: bool,
) -> Result<Ts<CommandOutput>> {
    let sources = LazyCell::new(|| -> std::result::Result<BuiltInSources, Message> {
        let sources = prepare_compiler
            .call0(&JsValue::NULL)
            .map_err(thrown_message)
            .map_err(Message::verbatim)?;
        Ts::new_unchecked(sources).to_rust().map_err(Message::verbatim)
    });

    let compile = &|name: &str| {
        let BuiltInSources(experiments) = sources.as_ref().map_err(Message::clone)?;
        Catalog { experiments }.lesson(name)
    };

    let summaries = postcard::from_bytes(summaries).map_err(Message::verbatim)?;
    let listing = ListCommand { summaries, compile, words_file, language: language(lang) };
    let is_built_in = listing.summaries.iter().any(|known| known.name == query);
    let built_in = if is_built_in { Some(compile(query)?) } else { None };
    let from_file = compiled.as_deref().map(Lesson::from_bytes).transpose()?;

    output_to_js(match built_in.or(from_file) {
        Some(lesson) => listing.list_one(default_entry(&lesson)?),
        None => listing.list_matches(query, is_terminal),
    })
}

/// Runs `steplog new`. `create` writes a new file, and returns `undefined`. If the file already exists, it returns that
/// file's text instead. If it fails, it throws an `Error`.
#[wasm_bindgen(js_name = newCommand)]
pub fn new_command(
    sources: Ts<BuiltInSources>,
    name: &str,
    from: Option<String>,
    lang: &str,
    template: &str,
    schema: &str,
    #[wasm_bindgen(unchecked_param_type = "(path: string, text: string) => string | undefined")] create: &Function,
) -> Result<Ts<CommandOutput>> {
    let BuiltInSources(experiments) = sources.to_rust()?;
    let catalog = Catalog { experiments: &experiments };
    let from = from.as_deref();
    let language = language(lang);
    let lesson = NewLesson { name, from, language, template, schema, catalog };

    output_to_js(lesson.write(&|path, text| {
        let existing = create.call2(&JsValue::NULL, &JsValue::from(path), &JsValue::from(text));
        existing.map(|text| text.as_string()).map_err(thrown_message)
    }))
}

fn thrown_message(error: JsValue) -> String {
    error.unchecked_into::<js_sys::Error>().message().into()
}

fn language(tag: &str) -> Language {
    if tag == "zh" { Language::Chinese } else { Language::English }
}

/// The variant that the knobs select. The error is what the command prints if there is no such variant.
fn chosen_variant<'a>(
    lesson: &'a Lesson,
    knobs: &Knobs,
    language: Language,
) -> std::result::Result<&'a Variant, Output> {
    lesson.variant(&knobs.0).map_err(|error| {
        let error = Message::verbatim(&lesson.name).with_detail(&error.to_message());
        Output::error(ExitStatus::Invalid, &error.text(language))
    })
}

fn output_to_js(Output { stdout, stderr, status }: Output) -> Result<Ts<CommandOutput>> {
    to_js(CommandOutput { stdout, stderr, status: status as u32 })
}

/// Whether a simulated cluster sets this key of server.properties itself.
#[wasm_bindgen(js_name = isFixedKey)]
pub fn is_fixed_key(key: &str) -> bool {
    fixed_keys().any(|fixed| fixed == key)
}

/// Whether two words are equal, or are names of one fault.
#[wasm_bindgen(js_name = areFaultSynonyms)]
pub fn are_fault_synonyms(one: &str, other: &str) -> bool {
    Verb::are_synonyms(one, other)
}

/// Parses a line on the standard input of `steplog broker`. `help` is the list of its commands.
#[wasm_bindgen(js_name = parseClusterCommand)]
pub fn parse_cluster_command(line: &str, nodes: &[i32], help: &str) -> Result<Ts<ClusterCommand>> {
    let parser = CommandParser { nodes, heals_links: false, help };
    to_js(parser.parse(line).map_err(Message::verbatim)?)
}

/// A duration such as `90s`, in microseconds. `undefined` if the text is none.
#[wasm_bindgen(js_name = parseDuration)]
pub fn parse_duration(text: &str) -> Option<f64> {
    crate::simulator::script::syntax::duration(text).map(|duration| duration.0 as f64)
}
