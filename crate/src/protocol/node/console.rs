//! The standard streams and signals of a command-line tool.

use bytes::Bytes;

/// Input from the terminal to a tool.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[non_exhaustive]
pub enum ConsoleInput {
    /// A line of standard input, without its line terminator.
    Line(Bytes),
    /// Ctrl-D.
    EndOfInput,
    /// Ctrl-C. The tool closes its client first; a second interrupt ends it at once.
    Interrupt,
    /// Confirms that the oldest unconfirmed [`ConsoleOutput::Stdout`] was written. Only a tool with flow control needs
    /// it.
    OutputWritten,
    /// Tells a tool with flow control that its output could not be written, for example because the pipe is closed.
    OutputClosed,
}

/// Output from a tool to the terminal. Text includes its line terminators.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
#[non_exhaustive]
pub enum ConsoleOutput {
    Stdout(Bytes),
    Stderr(Bytes),
    /// The exit code. The tool has closed its connections and ignores further input.
    Exit(i32),
}
