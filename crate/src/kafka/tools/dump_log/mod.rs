//! `kafka-dump-log.sh`: prints the files of a partition directory as text (`org.apache.kafka.tools.DumpLogSegments`).
//!
//! In: Kafka's arguments and read-only [`Files`]. Out: Kafka's text, passed to a [`Sink`] in pieces, and an exit code.

mod batches;
mod decoders;
mod indexes;
mod input;
mod options;
mod output;

use std::fmt::Display;

use self::indexes::Index;
use self::input::Input;
use self::options::Options;
use self::output::Output;
use crate::basics::message::Message;
use crate::protocol::disk::DiskError;

pub(crate) use batches::BatchLine;
pub(crate) use input::Files;
pub(crate) use options::{check_arguments, flags};
pub(crate) use output::Sink;
pub use output::Stream;

/// The extensions of the files that `dump_file` reads.
const EXTENSIONS: [&str; 6] = ["log", "checkpoint", "index", "timeindex", "txnindex", "snapshot"];

/// Why a file was not dumped to its end.
#[derive(Debug)]
enum Failure {
    Error(String),
    /// The sink wants no more text.
    Stopped,
}

impl Failure {
    fn describe(path: &str, position: u64, why: impl Display) -> String {
        format!("{path}: position {position}: {why}")
    }

    fn at(path: &str, position: u64, why: impl Display) -> Failure {
        Failure::Error(Failure::describe(path, position, why))
    }
}

impl From<DiskError> for Failure {
    fn from(error: DiskError) -> Failure {
        Failure::Error(error.to_string())
    }
}

/// Runs the tool. As in Kafka, the exit code is 1 after an error, and 0 if damage did not prevent reading on.
pub fn run(arguments: &[String], files: &mut dyn Files, sink: &mut Sink<'_>) -> i32 {
    try_run(arguments, files, sink).unwrap_or_else(|error| {
        let _ = sink(Stream::Stderr, &format!("{error}\n"));
        1
    })
}

/// Runs the tool like [`run`], but returns an error in the arguments instead of printing it.
pub(crate) fn try_run(arguments: &[String], files: &mut dyn Files, sink: &mut Sink<'_>) -> Result<i32, Message> {
    let given = options::parse(arguments)?;

    let mut out = Output::new(sink);
    // Errors have been reported by now. The result can only say that the sink wants no more text.
    let _ = if given.has("help") {
        out.text += &options::USAGE.help();
        out.flush()
    } else if given.has("version") {
        out.line(format_args!("4.3.0 (steplog {})", env!("CARGO_PKG_VERSION")))
            .and_then(|()| out.flush())
    } else {
        dump_all(&Options::of(&given)?, files, &mut out)
    };
    Ok(if out.has_failed { 1 } else { 0 })
}

/// Whether the tool reads a file of this name. It ignores any other.
pub(crate) fn is_dumped(path: &str) -> bool {
    path.rsplit_once('.')
        .is_some_and(|(_, extension)| EXTENSIONS.contains(&extension))
}

fn dump_all(options: &Options, files: &mut dyn Files, out: &mut Output<'_, '_>) -> Result<(), Failure> {
    for path in &options.files {
        let dumped = dump_file(path, options, files, out);
        out.report(dumped)?;
    }
    out.print_findings()?;
    out.flush()
}

fn dump_file(path: &str, options: &Options, files: &mut dyn Files, out: &mut Output<'_, '_>) -> Result<(), Failure> {
    out.line(format_args!("Dumping {path}"))?;
    let (stem, extension) = path.rsplit_once('.').unwrap_or((path, ""));
    let name = file_name(stem);
    let base_offset = name.split('.').next().and_then(|digits| digits.parse::<i64>().ok());

    let open_index = |files: &mut dyn Files| {
        let misnamed =
            || Failure::Error(format!("{path}: an index must be named after the base offset of its segment"));
        let file = Input::open(files, path)?;
        let base_offset = base_offset.ok_or_else(misnamed)?;
        Ok::<_, Failure>(Index { file, log: Input::open(files, &format!("{stem}.log"))?, base_offset })
    };

    match extension {
        "log" => {
            let file = Input::open(files, path)?;
            // Kafka fails on a renamed file. Its batches are still readable.
            if let Some(offset) = base_offset {
                out.line(format_args!("Log starting offset: {offset}"))?;
            }
            batches::dump(file, options, out)
        }
        "checkpoint" => {
            let file = Input::open(files, path)?;
            if let Some((offset, epoch)) = snapshot_id(name) {
                out.line(format_args!("Snapshot end offset: {offset}, epoch: {epoch}"))?;
            } else if name == "bootstrap" {
                out.line(format_args!("KRaft bootstrap snapshot"))?;
            }
            batches::dump(file, options, out)
        }
        "index" => open_index(files)?.dump_offsets(options, out),
        "timeindex" => open_index(files)?.dump_timestamps(options, out),
        "txnindex" => indexes::dump_aborted_transactions(Input::open(files, path)?, out),
        "snapshot" => indexes::dump_producer_snapshot(Input::open(files, path)?, out),
        "deleted" | "cleaned" | "swap" => {
            out.warn(format_args!("Ignoring unknown file {path}\nTo dump it, copy it to a name without .{extension}"))
        }
        _ => out.warn(format_args!(
            "Ignoring unknown file {path}\nExpected a .log, .index, .timeindex, .txnindex, .snapshot or .checkpoint \
             file. For a partition directory, pass DIR/*.log"
        )),
    }
}

/// The end offset and the epoch in the name of a metadata snapshot.
fn snapshot_id(name: &str) -> Option<(i64, i32)> {
    let (offset, epoch) = name.split_once('-')?;
    Some((offset.parse().ok()?, epoch.parse().ok()?))
}

fn file_name(path: &str) -> &str {
    path.rsplit(std::path::is_separator).next().unwrap_or(path)
}
