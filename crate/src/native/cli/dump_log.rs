//! `steplog dump-log`: runs [`crate::kafka::tools::dump_log`] on real files. It takes no lock and opens nothing for writing, so
//! it works on the directory of a running broker.

use std::fs::File;
use std::io::{self, ErrorKind, Write};
use std::ops::ControlFlow;
use std::sync::Arc;

use super::Outcome;
use crate::kafka::tools::dump_log::{self, Files, Stream};
use crate::native::os::FileExt;
use crate::protocol::disk::{DiskError, FileRange, RangeSource, Slice};

#[derive(Debug, clap::Args)]
#[command(disable_help_flag = true)]
pub(crate) struct Arguments {
    /// Kafka's flags and the files; `steplog dump-log --help` lists them.
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    arguments: Vec<String>,
}

pub(crate) fn execute(arguments: Arguments) -> Result<(), Outcome> {
    let mut write_error = None;
    let code = dump_log::run(&arguments.arguments, &mut FileSystem, &mut |stream, text| {
        let written = match stream {
            Stream::Stdout => io::stdout().write_all(text.as_bytes()),
            Stream::Stderr => io::stderr().write_all(text.as_bytes()),
        };
        write_error = written.err();
        if write_error.is_some() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    });

    // The reader may close the pipe early, as `head` does. That is no error.
    match write_error.filter(|error| error.kind() != ErrorKind::BrokenPipe) {
        Some(error) => Err(Outcome::failed("cannot write the output", error)),
        None if code == 0 => Ok(()),
        None => Err(Outcome::Failed(String::new())),
    }
}

struct FileSystem;

impl Files for FileSystem {
    fn contents(&mut self, path: &str) -> Result<Slice, DiskError> {
        let file = File::open(path).map_err(|error| disk_error(path, &error))?;
        let len = file.metadata().map_err(|error| disk_error(path, &error))?.len();
        Ok(Slice::File(FileRange { source: Arc::new(ReadOnlyFile { file, path: path.to_owned() }), position: 0, len }))
    }
}

#[derive(Debug)]
struct ReadOnlyFile {
    file: File,
    path: String,
}

impl RangeSource for ReadOnlyFile {
    fn read_at(&self, position: u64, into: &mut [u8]) -> Result<(), DiskError> {
        self.file
            .read_exact_at(into, position)
            .map_err(|error| disk_error(&self.path, &error))
    }
}

fn disk_error(path: &str, error: &io::Error) -> DiskError {
    DiskError::Io { path: path.to_owned(), message: error.to_string() }
}
