//! An experiment's file or a Java file: finding it, decoding it, and showing its errors with source excerpts.

use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};

use annotate_snippets::{AnnotationKind, Group, Level, Renderer, Snippet};

use super::{FindError, catalog};
use crate::basics::message::{Argument, Language, Message, message};
use crate::native::text;
use crate::simulator::experiment::reader::{Catalog, FileError, editor};

/// The largest file that is read. It is far above any real experiment, and keeps a data file or a device out of memory.
const SIZE_MAX_MIB: usize = 4;

pub(crate) struct File {
    /// The experiment's name. Empty for a Java file.
    pub name: String,
    pub path: String,
    pub text: String,
}

impl File {
    /// A built-in experiment by its name, or any other by the path of its file or directory.
    pub(crate) fn find(name: &str) -> Result<File, FindError> {
        if let Some((name, text)) = catalog::EXPERIMENTS.iter().find(|(known, _)| known == name) {
            return Ok(File { name: name.clone(), path: Catalog::file_of(name), text: text.clone() });
        }

        let file = file_at(name);
        let looks_like_path = name.contains(['/', '\\', '.']);
        if !looks_like_path && !file.exists() {
            return Err(FindError::Unknown(name.to_string()));
        }

        let path = file.display().to_string();
        let text = read(&file, message!("file-too-large", max = SIZE_MAX_MIB));
        let text = text.map_err(|why| FindError::Unreadable { path: path.clone(), why })?;
        let name = experiment_name(&file).unwrap_or_else(|| path.clone());
        Ok(File { name, path, text })
    }

    pub(crate) fn java(file: &Path) -> Result<File, FindError> {
        let path = file.display().to_string();
        let text = read(file, message!("run-java-too-large", max = SIZE_MAX_MIB));
        let text = text.map_err(|why| FindError::Unreadable { path: path.clone(), why })?;
        Ok(File { name: String::new(), path, text })
    }

    /// Each error as `file:line:column: message`, above its source line.
    pub(crate) fn render(&self, errors: &[FileError]) -> Message {
        let render = |error: &FileError, language| {
            let mut group = Group::with_title(
                Level::ERROR
                    .no_name()
                    .primary_title(error.to_message().text(language)),
            );
            if error.file == self.path {
                let annotation = AnnotationKind::Primary.span(editor::span(&self.text, error));
                group = group.element(Snippet::source(&self.text).annotation(annotation));
            }
            Renderer::plain().render(&[group])
        };

        let count = (errors.len() > 1).then(|| message!("file-error-count", count = errors.len(), path = self.path));
        let rendered = errors
            .iter()
            .map(|error| Message::translated(render(error, Language::English), render(error, Language::Chinese)));
        Message::joined(count.into_iter().chain(rendered).collect(), "\n\n")
    }
}

/// An experiment.toml is named after its directory, and any other file after itself.
fn experiment_name(file: &Path) -> Option<String> {
    if file.ends_with("experiment.toml") {
        let absolute = std::path::absolute(file).unwrap_or_else(|_| file.to_path_buf());
        if let Some(directory) = absolute.parent().and_then(Path::file_stem) {
            return Some(directory.to_string_lossy().into_owned());
        }
    }
    file.file_stem().map(|stem| stem.to_string_lossy().into_owned())
}

/// The experiment file that `path` means: the path itself, or the experiment.toml in it if it is a directory.
pub(crate) fn file_at(path: &str) -> PathBuf {
    let path = Path::new(path);
    if path.is_dir() { path.join("experiment.toml") } else { path.to_path_buf() }
}

pub(super) fn warn(warning: Message, language: Language) {
    // `eprintln!` would panic if the terminal is gone.
    let _ = writeln!(io::stderr(), "steplog: {}", message!("file-warning", warning).text(language));
}

/// Reads a whole file. Fails with `too_large` if it exceeds `SIZE_MAX_MIB`, which one extra byte is read to detect.
fn read(path: &Path, too_large: Message) -> io::Result<String> {
    let mut bytes = Vec::new();
    std::fs::File::open(path)?
        .take((SIZE_MAX_MIB << 20) as u64 + 1)
        .read_to_end(&mut bytes)?;
    if bytes.len() > SIZE_MAX_MIB << 20 {
        return Err(io::Error::new(io::ErrorKind::InvalidData, too_large));
    }
    text::decode(&bytes)
}
