//! Checks and compiles the Java files on the command line of `steplog run`. In: paths and texts. Out: a
//! [`CompiledFile`] for each, which `java_run` runs. Files that are given together with an experiment file go to
//! [`client_listings`] instead.
//!
//! A file may be a *fragment*: statements without a class, which can use names that it does not declare, such as
//! `producer`. steplog then *supplies* a sample declaration for each such name.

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
    pub sources: Vec<Source>,
    pub compilation: Arc<Compilation>,
    /// The notes to print about the file, such as the names that steplog supplied to it.
    pub notes: Vec<Message>,
    /// The first supplied name whose made-up value, such as a topic name, a client may send to the cluster.
    name_with_invented_data: Option<String>,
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
    let as_source =
        |(path, text): &(String, String)| Source::new(file_name(path).to_owned(), &normalize(text), no_setup);
    // The sources in the order of `files`.
    let all_sources: Vec<Source> = files.iter().map(as_source).collect();

    let mut compiled = Vec::new();
    let mut errors = Vec::new();
    for (index, (path, _)) in files.iter().enumerate() {
        let check = check_file(&all_sources, index, arguments);
        let notes = notes(&check, path);

        // The check's own sources begin with the compiled file, and its errors have an index into them.
        let sources = check.sources;
        for CompileError { source: source_index, line, column, message, .. } in check.errors {
            let is_in_compiled_file = source_index == 0;
            let file_index = if is_in_compiled_file {
                index
            } else {
                all_sources
                    .iter()
                    .position(|other| *other == sources[source_index])
                    .unwrap_or(index)
            };
            let (file, _) = &files[file_index];
            let error = FileError { file: file.clone(), line, column, message };
            // A file is compiled again with each file that uses it, but its errors are reported once.
            if !errors.contains(&error) {
                errors.push(error);
            }
        }

        if let Some(compilation) = check.compilation {
            let sample = check.supplied.into_iter().find(|supplied| supplied.is_invented_data);
            let name_with_invented_data = sample.map(|supplied| supplied.name);
            compiled.push(CompiledFile { path: path.clone(), sources, compilation, notes, name_with_invented_data });
        }
    }

    if errors.is_empty() { Ok(compiled) } else { Err(errors) }
}

/// Compiles the file at `index`, which may use the others.
fn check_file(all_sources: &[Source], index: usize, arguments: &[String]) -> JavaCheck {
    // Put the file to compile first, then the earlier files from the nearest one, then the later files. For the third
    // of A, B, C and D, that gives C, B, A, D.
    let mut ordered = all_sources.to_vec();
    ordered[..=index].reverse();
    ordered[0].arguments = arguments.to_vec();

    let earlier_count = index;
    JavaCheck::with_context(ordered, Some(earlier_count))
}

fn notes(check: &JavaCheck, file: &str) -> Vec<Message> {
    let mut notes = Vec::new();
    for supplied in &check.supplied {
        notes.push(message!("fragment-supplied", file, name = supplied.name, code = first_line(&supplied.code)));
    }
    for setting in &check.settings {
        notes.push(message!("fragment-setting", key = setting.key, value = setting.value, default = setting.default));
    }
    for note in check.notes.iter().chain(&check.mistakes) {
        notes.push(Message::verbatim(file).with_detail(note));
    }
    notes
}

/// Prepares Java files that are run together with an experiment file. Each runnable file becomes the program of the
/// client with the file's name, so `orders.java` replaces the program of `orders`. Also returns the files' notes.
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

/// Fails if a client can pass the sample of a supplied declaration on to the cluster. On an existing cluster, a made-up
/// name may be somebody else's topic or group, and a made-up offset or record would change real data.
pub(super) fn refuse_invented_data(files: &[CompiledFile]) -> Result<(), Message> {
    for file in files {
        if let Some(name) = &file.name_with_invented_data {
            return Err(message!("run-java-invented-data", path = file.path, name));
        }
    }
    Ok(())
}
