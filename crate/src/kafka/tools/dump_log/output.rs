//! Buffers the text and passes it on in pieces, so that memory does not grow with the files.
//!
//! It also collects the *findings*, which are inconsistencies in the files, and prints them after the last file.

use std::fmt::{Arguments, Write};
use std::ops::ControlFlow;

use super::Failure;
use crate::basics::ordered::BTreeMap;

const STDOUT_BYTES_MAX: usize = 64 * 1024;
/// Kafka holds all findings until the end. A compacted segment has one for every gap, so here they are printed early
/// once a file has this many of one kind.
const FINDINGS_MAX: usize = 10_000;

/// Where a piece of text belongs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Stream {
    Stdout,
    Stderr,
}

/// Receives whole lines. `Break` ends the dump.
pub(crate) type Sink<'a> = dyn FnMut(Stream, &str) -> ControlFlow<()> + 'a;

/// An inconsistency that is listed after the last file, in this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Finding {
    IndexMismatch,
    TimestampMismatch,
    TimestampOutOfOrder,
    IndexedOffsetNotFound,
    NonConsecutiveOffsets,
}

impl Finding {
    fn heading(self) -> &'static str {
        match self {
            Finding::IndexMismatch => "Mismatches in :",
            Finding::TimestampMismatch => "Found timestamp mismatch in :",
            Finding::TimestampOutOfOrder => "Found out of order timestamp in :",
            Finding::IndexedOffsetNotFound => "The following indexed offsets are not found in :",
            Finding::NonConsecutiveOffsets => "Non-consecutive offsets in ",
        }
    }
}

pub(super) struct Output<'a, 'b> {
    sink: &'a mut Sink<'b>,
    /// Standard output that has not been passed on.
    pub text: String,
    /// The lines of each kind of finding, for each path.
    findings: BTreeMap<(Finding, String), Vec<String>>,
    /// Whether an error has been reported, which makes the exit code 1.
    pub has_failed: bool,
}

impl<'a, 'b> Output<'a, 'b> {
    pub(crate) fn new(sink: &'a mut Sink<'b>) -> Self {
        Output { sink, text: String::new(), findings: BTreeMap::new(), has_failed: false }
    }

    pub(crate) fn print(&mut self, text: Arguments<'_>) {
        // Writing to a String cannot fail.
        let _ = self.text.write_fmt(text);
    }

    pub(crate) fn end_line(&mut self) -> Result<(), Failure> {
        self.text.push('\n');
        if self.text.len() < STDOUT_BYTES_MAX { Ok(()) } else { self.flush() }
    }

    pub(crate) fn line(&mut self, text: Arguments<'_>) -> Result<(), Failure> {
        self.print(text);
        self.end_line()
    }

    /// Prints a line on standard error.
    pub(crate) fn warn(&mut self, text: impl std::fmt::Display) -> Result<(), Failure> {
        self.flush()?;
        send(self.sink, Stream::Stderr, &format!("{text}\n"))
    }

    /// Prints the error in `result`, if there is one, and remembers it for the exit code. The dump then continues.
    pub(crate) fn report(&mut self, result: Result<(), Failure>) -> Result<(), Failure> {
        let Err(Failure::Error(message)) = result else { return result };
        self.has_failed = true;
        self.warn(message)
    }

    /// Remembers a line of a finding in the file at `path`.
    pub(crate) fn note(&mut self, finding: Finding, path: &str, line: String) -> Result<(), Failure> {
        let lines = self.findings.entry((finding, path.to_owned())).or_default();
        lines.push(line);
        if lines.len() < FINDINGS_MAX { Ok(()) } else { self.print_findings() }
    }

    pub(crate) fn print_findings(&mut self) -> Result<(), Failure> {
        for ((finding, path), mut lines) in std::mem::take(&mut self.findings) {
            // Kafka's `DumpLogSegments.dumpIndex` collects these in a map that is sorted by descending offset.
            if finding == Finding::IndexMismatch {
                lines.reverse();
            }
            self.warn(format_args!("{}{path}\n{}", finding.heading(), lines.join("\n")))?;
        }
        Ok(())
    }

    pub(crate) fn flush(&mut self) -> Result<(), Failure> {
        if !self.text.is_empty() {
            send(self.sink, Stream::Stdout, &self.text)?;
            self.text.clear();
        }
        Ok(())
    }
}

fn send(sink: &mut Sink<'_>, stream: Stream, text: &str) -> Result<(), Failure> {
    if sink(stream, text).is_break() { Err(Failure::Stopped) } else { Ok(()) }
}
