//! The result of a command that the shell runs by itself.

use crate::node::Duration;

/// The error is an outcome too, so that a check can end a command.
pub(super) type Done = Result<Outcome, Box<Outcome>>;

#[derive(Debug, Default)]
pub(super) struct Outcome {
    pub status: i32,
    pub stdout: String,
    pub stderr: String,
    /// Our own remarks. They are never redirected, and the page translates them.
    pub hints: Vec<String>,
    pub offers: Vec<Offer>,
    /// How long the next command waits for this one's effect.
    pub pause: Option<Duration>,
}

/// A command line that the reader can run with a click.
#[derive(Debug)]
pub(super) enum Offer {
    /// A next step, such as `help`. The other kinds are corrections, which are tried before they are shown.
    Command(String),
    /// In place of the whole statement.
    Statement(String),
    /// The statement again, with this program and these arguments, and after `first` if that is not empty.
    Corrected { first: String, program: String },
}

impl Outcome {
    pub fn text(stdout: String) -> Outcome {
        Outcome { stdout, ..Outcome::default() }
    }

    /// A success that has only a remark.
    pub fn remark(hint: impl Into<String>) -> Outcome {
        Outcome::default().hint(hint)
    }

    /// The console cannot do it.
    pub fn refusal(hint: impl Into<String>) -> Outcome {
        Outcome { status: 1, ..Outcome::remark(hint) }
    }

    /// It fails in the same way on a real machine.
    pub fn error(message: String) -> Outcome {
        Outcome { status: 1, stderr: message + "\n", ..Outcome::default() }
    }

    pub fn hint(mut self, hint: impl Into<String>) -> Outcome {
        self.hints.push(hint.into());
        self
    }

    pub fn offer(mut self, command: impl Into<String>) -> Outcome {
        self.offers.push(Offer::Command(command.into()));
        self
    }

    pub fn correct(mut self, program: String) -> Outcome {
        self.offers.push(Offer::Corrected { first: String::new(), program });
        self
    }

    pub fn instead(mut self, statement: impl Into<String>) -> Outcome {
        self.offers.push(Offer::Statement(statement.into()));
        self
    }
}

impl From<String> for Box<Outcome> {
    fn from(hint: String) -> Box<Outcome> {
        Box::new(Outcome::refusal(hint))
    }
}
