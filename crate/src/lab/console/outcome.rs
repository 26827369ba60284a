//! The result of a command that the shell runs by itself.

use super::commands::Call;
use super::effects::is_harmless;
use crate::basics::message::{Message, message};
use crate::protocol::node::Duration;

/// Bash's exit code for a command that does not exist.
pub(super) const NOT_FOUND: i32 = 127;

/// The result of a command. Its error is an outcome too, so that `?` can end the command.
pub(super) type CommandResult = Result<Outcome, Box<Outcome>>;

#[derive(Debug, Default)]
pub(super) struct Outcome {
    pub status: i32,
    pub stdout: String,
    pub stderr: String,
    /// The translations of `stderr`, if it is steplog's own text and not that of Kafka or bash.
    pub stderr_message: Option<Message>,
    /// The console's explanations. They always go to the terminal, and are never redirected.
    pub hints: Vec<Message>,
    pub offers: Vec<Offer>,
    /// The limitation of the console that made the command fail, unless one of the hints already names it.
    pub limit: Option<Message>,
    /// A line of `stderr` that says why the command has done nothing, although its status is 0.
    pub error: Option<String>,
    /// The console accepts the command, and does nothing for it.
    pub is_ignored: bool,
    /// How long the next command waits for this one's effect.
    pub pause: Option<Duration>,
}

/// A command line that the reader can run with a click.
#[derive(Debug)]
pub(super) enum Offer {
    /// A next step, such as `help`. The other kinds are corrections, which are tried before they are shown.
    Command(String),
    /// A line to run in place of the whole statement.
    Statement(String),
    /// The same statement with `program`, which includes its arguments, in place of the failed command. If
    /// `preparation` is not empty, it is a command to run before that.
    Corrected { preparation: String, program: String },
}

impl Outcome {
    pub(crate) fn text(stdout: String) -> Outcome {
        Outcome { stdout, ..Outcome::default() }
    }

    /// A success that has only a remark.
    pub(crate) fn remark(hint: Message) -> Outcome {
        Outcome::default().hint(hint)
    }

    pub(crate) fn ignored() -> Outcome {
        Outcome { is_ignored: true, ..Outcome::default() }
    }

    /// The result of a command that installs or prepares Kafka, which is not needed here.
    pub(crate) fn already_installed() -> Outcome {
        Outcome::ignored().hint(message!("console-installed"))
    }

    /// The result of a command that looks like a step of an installation, and may be more than that.
    pub(crate) fn installation_step(call: &Call<'_>) -> Outcome {
        if is_harmless(call.name, call.args) {
            return Outcome::already_installed();
        }
        Outcome::ignored().hint(message!("console-left-out"))
    }

    /// A failure because the console cannot do what the command asks.
    pub(crate) fn refusal(hint: Message) -> Outcome {
        Outcome { status: 1, ..Outcome::remark(hint) }
    }

    /// A failure that a real machine would report in the same words.
    pub(crate) fn error(message: String) -> Outcome {
        Outcome { status: 1, stderr: message + "\n", ..Outcome::default() }
    }

    /// A failure like [`Outcome::error`], but in our own words, which are translated.
    pub(crate) fn translated_error(message: Message) -> Outcome {
        Outcome { stderr_message: Some(message.clone()), ..Outcome::error(message.to_string()) }
    }

    pub(crate) fn hint(mut self, hint: Message) -> Outcome {
        self.hints.push(hint);
        self
    }

    /// Marks the failure as caused by a limitation of the console, if `limit` has a message.
    pub(crate) fn caused_by_limit(self, limit: impl Into<Option<Message>>) -> Outcome {
        Outcome { limit: limit.into(), ..self }
    }

    pub(crate) fn offer(mut self, command: impl Into<String>) -> Outcome {
        self.offers.push(Offer::Command(command.into()));
        self
    }

    /// Offers the statement again, with this program and its arguments.
    pub(crate) fn offer_correction(mut self, program: String) -> Outcome {
        self.offers
            .push(Offer::Corrected { preparation: String::new(), program });
        self
    }

    /// Offers another statement in place of this one.
    pub(crate) fn offer_statement(mut self, statement: impl Into<String>) -> Outcome {
        self.offers.push(Offer::Statement(statement.into()));
        self
    }
}

impl From<Message> for Box<Outcome> {
    fn from(hint: Message) -> Box<Outcome> {
        Box::new(Outcome::refusal(hint))
    }
}
