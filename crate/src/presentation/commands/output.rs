//! What a command prints, as data. The native command and the npm package each write it to their own streams.

use std::fmt::Display;

/// The discriminants are the exit codes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ExitStatus {
    Success = 0,
    /// The experiment ran and failed.
    Failed = 1,
    /// The command line or the experiment is invalid.
    Invalid = 2,
    /// The experiment does not support the run mode.
    Unsupported = 3,
}

/// A command's output. Each text is empty, or ends with a line break.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Output {
    pub stdout: String,
    pub stderr: String,
    pub status: ExitStatus,
}

impl Output {
    pub(super) fn success(stdout: String) -> Output {
        Output { stdout, stderr: String::new(), status: ExitStatus::Success }
    }

    pub(crate) fn error(status: ExitStatus, error: &dyn Display) -> Output {
        Output { stdout: String::new(), stderr: escape_controls(&format!("steplog: {error}\n")), status }
    }
}

/// Escapes the control characters that a terminal would interpret, except line breaks and tabs.
pub(crate) fn escape_controls(text: &str) -> String {
    let mut escaped = String::new();
    for c in text.chars() {
        if c.is_control() && !matches!(c, '\n' | '\t') {
            escaped.extend(c.escape_default());
        } else {
            escaped.push(c);
        }
    }
    escaped
}
