//! Compiles the Java files on the command line of `steplog run`. `java_run` then runs them on a cluster of their own,
//! or [`client_listings`] turns them into the clients of an experiment.
//!
//! A file may be a fragment: statements without a class, as in a book. A fragment can use names that it does not
//! declare, such as `producer` or `topic`, and steplog supplies a sample declaration for each.

use std::sync::Arc;

use super::input_kind::InputKind;
use crate::basics::message::{Message, message};
use crate::basics::sh::file_name;
use crate::java::{CompileError, Source};
use crate::simulator::experiment::java::{ClientListing, Compilation, JavaCheck, first_line};
use crate::simulator::experiment::reader::{FileError, normalize};

/// A file of the command line, compiled with the others whose classes it uses.
pub(crate) struct CompiledFile {
    pub path: String,
    /// The file itself, followed by the files whose classes it uses.
    pub sources: Vec<Source>,
    pub compilation: Arc<Compilation>,
    /// The notes to print about the file, such as the names that steplog supplied to it.
    pub notes: Vec<Message>,
    /// The first supplied name whose sample value, such as a topic name, could be sent to the cluster.
    name_with_sample_data: Option<String>,
}

/// Checks a command line that has at least one Java file. `experiment_options` are the given options that apply only to
/// experiment files, and so are errors here.
pub(crate) fn check_arguments(paths: &[String], experiment_options: &[&str]) -> Result<(), Message> {
    match experiment_options.first() {
        Some(&"--time-limit") => return Err(message!("run-java-time-limit")),
        Some(option) => return Err(message!("run-java-option-for-experiments", option)),
        None => {}
    }

    for (index, path) in paths.iter().enumerate() {
        if InputKind::of(path) != Some(InputKind::Java) {
            return Err(message!("run-java-other-file", path));
        } else if paths[..index].contains(path) {
            return Err(message!("run-java-file-twice", path));
        }
    }

    Ok(())
}

/// Whether `path` is a Java file. A directory whose name ends in `.java` holds an experiment.
pub(crate) fn is_java_file(path: &str, is_directory: bool) -> bool {
    InputKind::of(path) == Some(InputKind::Java) && !is_directory
}

/// Compiles each file, given as a path and a text. A fragment can use the declarations of the files before it. Each
/// `main` gets the `arguments`.
pub(crate) fn compile_files(
    files: &[(String, String)],
    arguments: &[String],
) -> Result<Vec<CompiledFile>, Vec<FileError>> {
    let no_setup = "";
    let inputs: Vec<InputFile<'_>> = files
        .iter()
        .map(|(path, text)| {
            let source = Source::new(file_name(path).to_owned(), &normalize(text), no_setup);
            InputFile { path, source }
        })
        .collect();

    let mut compiled = Vec::new();
    let mut errors = Vec::new();
    for (index, input) in inputs.iter().enumerate() {
        let result = compile_file(&inputs, index, arguments);

        // A file is compiled again with each file that uses it, but its errors are reported once.
        for error in &result.errors {
            let file = path_of_dependency(error, &result, &inputs)
                .unwrap_or(input.path)
                .to_owned();
            let error = FileError { file, line: error.line, column: error.column, message: error.message.clone() };
            if !errors.contains(&error) {
                errors.push(error);
            }
        }

        compiled.extend(into_compiled_file(result, input.path));
    }

    if errors.is_empty() { Ok(compiled) } else { Err(errors) }
}

struct InputFile<'a> {
    path: &'a str,
    source: Source,
}

/// Compiles the file at `index`, which may use the others.
fn compile_file(inputs: &[InputFile<'_>], index: usize, arguments: &[String]) -> JavaCheck {
    // The compiler's list begins with this file. The earlier files follow, nearest first, and then the later ones. For
    // the third of A, B, C and D, the list is C, B, A, D.
    let mut sources: Vec<Source> = inputs.iter().map(|input| input.source.clone()).collect();
    sources[..=index].reverse();
    sources[0].arguments = arguments.to_vec();

    let earlier_count = index;
    JavaCheck::with_context(sources, Some(earlier_count))
}

/// The path of the dependency that has the error, or `None` if the error is in the file that was being compiled.
fn path_of_dependency<'a>(error: &CompileError, result: &JavaCheck, inputs: &[InputFile<'a>]) -> Option<&'a str> {
    // `error.source` is an index into `result.sources`, which begins with the file that was being compiled.
    if error.source == 0 {
        return None;
    }
    let dependency = &result.sources[error.source];
    let input = inputs.iter().find(|input| input.source == *dependency)?;
    Some(input.path)
}

/// Returns `None` if the file did not compile.
fn into_compiled_file(result: JavaCheck, path: &str) -> Option<CompiledFile> {
    let notes = collect_notes(&result, path);
    let sample = result.supplied.into_iter().find(|supplied| supplied.is_invented_data);
    Some(CompiledFile {
        path: path.to_owned(),
        sources: result.sources,
        compilation: result.compilation?,
        notes,
        name_with_sample_data: sample.map(|supplied| supplied.name),
    })
}

/// A note for each declaration that steplog has supplied, for each client setting that it has found, and for each
/// remark of the compiler.
fn collect_notes(result: &JavaCheck, file: &str) -> Vec<Message> {
    let mut notes = Vec::new();
    for supplied in &result.supplied {
        notes.push(message!("fragment-supplied", file, name = supplied.name, code = first_line(&supplied.code)));
    }
    for setting in &result.settings {
        notes.push(message!("fragment-setting", key = setting.key, value = setting.value, default = setting.default));
    }

    let invalid_settings = &result.mistakes;
    for remark in result.notes.iter().chain(invalid_settings) {
        notes.push(Message::verbatim(file).with_detail(remark));
    }
    notes
}

/// Prepares Java files that are run together with an experiment file. Each runnable file becomes the code (the
/// "listing") of the client with the file's name, so `orders.java` replaces the program of the client `orders`.
///
/// Returns the listings, and the notes to print about their files.
pub(crate) fn client_listings(files: Vec<CompiledFile>) -> Result<(Vec<ClientListing>, Vec<Message>), Message> {
    let mut listings = Vec::<ClientListing>::new();
    let mut notes = Vec::new();
    for file in files.into_iter().filter(|file| file.compilation.can_run) {
        let client = file_stem(&file.path).to_owned();
        if listings.iter().any(|other| other.client == client) {
            return Err(message!("run-java-file-twice", path = file_name(&file.path)));
        }
        listings.push(ClientListing { client, files: file.sources });
        notes.extend(file.notes);
    }
    if listings.is_empty() { Err(message!("listing-none")) } else { Ok((listings, notes)) }
}

fn file_stem(path: &str) -> &str {
    let name = file_name(path);
    name.rsplit_once('.').map_or(name, |(stem, _)| stem)
}

/// Fails if a program could send a sample value to the cluster. On an existing cluster, a sample name may be somebody
/// else's topic or group, and a sample offset or record would change real data.
pub(super) fn refuse_sample_data(files: &[CompiledFile]) -> Result<(), Message> {
    for file in files {
        if let Some(name) = &file.name_with_sample_data {
            return Err(message!("run-java-invented-data", path = file.path, name));
        }
    }
    Ok(())
}
