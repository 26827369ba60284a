//! `steplog java`: an experiment's client programs, or a fragment of Java, as whole source files.

use std::io;
use std::path::{Path, PathBuf};

use super::knobs::Knobs;
use super::run_java::is_java_file;
use super::{Outcome, print, remark};
use crate::basics::message::Language;
use crate::basics::ordered::BTreeMap;
use crate::basics::spelling::did_you_mean;
use crate::java::Source;
use crate::native::experiment::compile_java;
use crate::native::os::StopSignals;
use crate::native::{runtime, user_file};
use crate::simulator::experiment::Experiment;
use crate::simulator::experiment::java::{jvm_files, library_classes};
use crate::simulator::script::{Client, ClientKind};

/// The start of the last line of a written file.
const CHECKSUM: &str = "// Checksum, by which steplog detects edits: ";

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// An experiment's name (see `steplog list`), a path to an experiment.toml, or a fragment in a .java file.
    #[arg(required_unless_present = "classes", default_value = "", hide_default_value = true)]
    name: String,
    /// Only this client's program.
    client: Option<String>,
    #[command(flatten)]
    knobs: Knobs,
    /// Write one .java file per program into this directory, and print the paths.
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Print the classes that the interpreter has, as a Markdown table.
    #[arg(long, exclusive = true)]
    classes: bool,
}

pub(crate) fn execute(arguments: Arguments) -> Result<(), Outcome> {
    if arguments.classes {
        return print_classes();
    }

    let files =
        if is_java_file(&arguments.name) { completed_fragment(&arguments)? } else { client_programs(&arguments)? };
    if let Some(directory) = &arguments.out {
        return write(directory, &files);
    }
    print(&files.into_iter().map(|file| file.text).collect::<Vec<_>>().join("\n"));
    Ok(())
}

fn print_classes() -> Result<(), Outcome> {
    print("| Package | Classes |\n|---|---|\n");
    for (package, classes) in library_classes().map_err(Outcome::wrong)? {
        print(&format!("| `{package}` | {} |\n", Vec::from_iter(classes).join(", ")));
    }
    Ok(())
}

fn completed_fragment(arguments: &Arguments) -> Result<Vec<Source>, Outcome> {
    if arguments.client.is_some() || !arguments.knobs.is_empty() {
        return Err(Outcome::Wrong("a Java file has no clients or knobs: give only the file".to_owned()));
    }

    let compiled = compile_java(std::slice::from_ref(&arguments.name), &[]).map_err(Outcome::wrong)?;
    Ok(compiled
        .iter()
        .flat_map(|file| jvm_files(&file.sources, &BTreeMap::new(), Default::default()))
        .collect())
}

fn client_programs(arguments: &Arguments) -> Result<Vec<Source>, Outcome> {
    let experiment = arguments
        .knobs
        .variant_of(&arguments.name, Language::English)
        .map_err(Outcome::wrong)?
        .experiment;
    select(&experiment, arguments.client.as_deref()).map_err(Outcome::Wrong)
}

/// The Java files of a client: its program if that is written in Java, and otherwise the translation of its script.
fn files_of(experiment: &Experiment, client: &Client) -> Option<Vec<Source>> {
    experiment.jvm_files(&client.name).or_else(|| {
        let listing = experiment.java(&client.name)?;
        Some(vec![Source::new(format!("{}.java", listing.class_name), &listing.complete, "")])
    })
}

/// The files of the client named `wanted`, or of all clients.
fn select(experiment: &Experiment, wanted: Option<&str>) -> Result<Vec<Source>, String> {
    let all = experiment
        .clients
        .iter()
        .filter_map(|client| Some((client.name.as_str(), files_of(experiment, client)?)));
    let (names, mut files): (Vec<&str>, Vec<Vec<Source>>) = all.unzip();
    if files.is_empty() {
        return Err(format!("{} has no program that kafka-clients can run", experiment.name));
    }

    let Some(wanted) = wanted else { return Ok(files.concat()) };
    if let Some(index) = names.iter().position(|name| *name == wanted) {
        return Ok(files.swap_remove(index));
    }

    let problem = match experiment.client(wanted) {
        None => format!("{} has no client `{wanted}`{}", experiment.name, did_you_mean(wanted, names.clone())),
        Some(client) if client.kind == ClientKind::Raw => {
            format!("`{wanted}` sends raw requests, which kafka-clients cannot")
        }
        Some(_) => format!("`{wanted}` has no program of its own"),
    };
    Err(format!("{problem}: choose one of {}", names.join(", ")))
}

fn write(directory: &Path, files: &[Source]) -> Result<(), Outcome> {
    let path_of = |file: &Source| directory.join(&file.name);
    if let Some(path) = files.iter().map(path_of).find(|path| is_foreign(path)) {
        return Err(Outcome::Wrong(format!(
            "{} was not written by `steplog java`, and would be overwritten. Move it, or choose another --out.",
            path.display()
        )));
    }

    // The command ends after these short writes, so Ctrl-C need not stop it in the middle of one.
    let _signals = runtime()
        .and_then(|runtime| runtime.block_on(async { StopSignals::install() }))
        .map_err(|error| Outcome::failed("cannot install signal handlers", error))?;

    for file in files {
        let path = path_of(file);
        let written = std::fs::create_dir_all(directory).and_then(|()| write_program(&path, &file.text));
        written.map_err(|error| Outcome::failed(&format!("cannot write {}", path.display()), error))?;
        print(&format!("{}\n", path.display()));
    }
    Ok(())
}

/// Writes `program` with a checksum. If that replaces a file that may have been edited, a backup is kept.
fn write_program(path: &Path, program: &str) -> io::Result<()> {
    let backup = copy_if_edited(path, program)
        .map_err(|error| io::Error::other(format!("cannot keep a copy of it: {error}. The file is unchanged.")))?;
    let result = user_file::write(path, with_checksum(program).as_bytes());

    match (backup, &result) {
        (Some(backup), Ok(())) => {
            remark(&format!("{} may have been edited, so it is kept as {}", path.display(), backup.display()));
        }
        // The write has failed, so the file still has the edits, and the backup is not needed.
        (Some(backup), Err(_)) => _ = std::fs::remove_file(backup),
        (None, _) => {}
    }
    result
}

fn with_checksum(program: &str) -> String {
    format!("{program}{CHECKSUM}{:08x}\n", crc32c::crc32c(program.as_bytes()))
}

/// Copies a file that `program` would replace, unless its checksum shows that nobody has edited it. Returns the copy.
fn copy_if_edited(path: &Path, program: &str) -> io::Result<Option<PathBuf>> {
    if !path.is_file() {
        return Ok(None);
    }

    let text = String::from_utf8_lossy(&std::fs::read(path)?).into_owned();
    let is_unedited = text
        .rsplit_once(CHECKSUM)
        .is_some_and(|(written, _)| with_checksum(written) == text);
    if text == program || is_unedited {
        return Ok(None);
    }

    let mut names = (1..=u32::MAX).map(|number| path.with_added_extension(format!("{number}.bak")));
    let backup = names
        .find(|name| name.symlink_metadata().is_err())
        .ok_or(io::ErrorKind::AlreadyExists)?;
    if let Err(error) = std::fs::copy(path, &backup) {
        let _ = std::fs::remove_file(&backup);
        return Err(error);
    }
    Ok(Some(backup))
}

/// Whether a file exists that `steplog java` has not written. An empty file does not count.
fn is_foreign(path: &Path) -> bool {
    let Ok(bytes) = std::fs::read(path) else { return false };
    let text = String::from_utf8_lossy(&bytes);
    let Some(first_line) = text.lines().next() else { return false };

    let has_generated_header =
        first_line.starts_with("// Client ") && first_line.contains(" of the steplog experiment ");
    !has_generated_header && !text.contains(CHECKSUM)
}
