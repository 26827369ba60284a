//! Java files: reads and compiles them, and shows their errors as those of an experiment's file.

use std::path::Path;

use super::file::File;
use crate::basics::message::{Argument, Message};
use crate::presentation::commands::java_files::{CompiledFile, compile_files};
use crate::simulator::experiment::reader::FileError;

/// Reads and compiles Java files. The error has all compile errors, each with its source line.
pub(crate) fn compile_java(paths: &[String], arguments: &[String]) -> Result<Vec<CompiledFile>, Message> {
    let files: Result<Vec<File>, _> = paths.iter().map(|path| File::java(Path::new(path))).collect();
    let files = files.map_err(|error| error.to_message())?;

    let texts: Vec<_> = files
        .iter()
        .map(|file| (file.path.clone(), file.text.clone()))
        .collect();
    compile_files(&texts, arguments).map_err(|errors| {
        let render = |file: &File| {
            let in_file: Vec<FileError> = errors
                .iter()
                .filter(|error| error.file == file.path)
                .cloned()
                .collect();
            (!in_file.is_empty()).then(|| file.render(&in_file))
        };
        Message::joined(files.iter().filter_map(render).collect(), "\n\n")
    })
}
