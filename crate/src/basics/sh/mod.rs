//! The subset of the POSIX shell that the page's console reads, and the commands of it that only work on text.
//!
//! The input is a command line as a tutorial prints it, with its prompt, typographic quotes and Windows paths. The
//! output is a [`Script`], which is a flat list of operations, so that a keyframe can hold a position in it. A
//! [`Repair`] notes where the line would have to change for a real shell.

mod braces;
mod escapes;
mod filter;
mod parser;
mod prompt;
mod repairs;
mod text;
mod word;

pub(crate) use self::escapes::Escapes;
pub(crate) use self::filter::{FILTERS, Filter};
pub(crate) use self::parser::{SyntaxError, parse};
pub(crate) use self::prompt::without_prompt;
pub(crate) use self::repairs::{Edit, Repair, with_edits};
pub(crate) use self::text::{echo, printf, seq};
pub(crate) use self::word::{Field, Scope, Word, is_name, quote, split_name};
use crate::basics::message::{Message, message};

/// The largest file, variable or argument, and the most text that a pipe or a filter holds.
pub(crate) const TEXT_BYTES_MAX: usize = 128 << 10;

pub(crate) fn check_length(bytes: usize) -> Result<(), Message> {
    if bytes > TEXT_BYTES_MAX {
        return Err(message!("sh-text-limit", max = TEXT_BYTES_MAX >> 10));
    }
    Ok(())
}

/// The refusal of syntax that bash has and the console lacks. It quotes only the start of a long text.
pub(crate) fn unsupported(syntax: &str, advice: Message) -> Message {
    const CHARS_MAX: usize = 60;

    let mut what: String = syntax.chars().take_while(|c| *c != '\n').take(CHARS_MAX).collect();
    if what.len() < syntax.len() {
        what.push('…');
    }
    message!("sh-unsupported", what, advice)
}

/// A parsed command line.
#[derive(Debug)]
pub(crate) struct Line {
    pub script: Script,
    pub repairs: Vec<Repair>,
    /// The edits that make those repairs.
    pub edits: Vec<Edit>,
    /// The edits that remove what a transcript has beside its commands, which is no mistake: the prompts of continued
    /// lines, and remarks after `//`.
    pub pasted: Vec<Edit>,
    /// The text with its repairs, and without its prompt.
    pub repaired: Option<String>,
}

pub(crate) type Script = Vec<Operation>;

/// One step of a script. Each `usize` is the index of another operation.
#[derive(Debug, Clone)]
pub(crate) enum Operation {
    Statement(Statement),
    Pipeline(Vec<Command>),
    /// Jumps to `to` if the last command has failed, for `&&`, or if it has succeeded, for `||`. `has_failed` is true in
    /// the first case.
    SkipIf {
        has_failed: bool,
        to: usize,
    },
    Jump(usize),
    /// Begins a subshell. It is the shell of everything whose [`Nesting`] has this operation's index.
    BeginSubshell {
        outer: Nesting,
        /// How the shell is started, if it is that of `bash -c SCRIPT`.
        inline: Option<InlineShell>,
    },
    /// Collects standard output until the matching `EndCapture`.
    Capture,
    /// Ends the `Capture` at this index, and keeps its output for the words that refer to it.
    EndCapture(usize),
    /// Expands the words of a `for` loop into its values.
    BeginLoop(Vec<Word>),
    /// Assigns the innermost loop's next value to `variable`. If there is none, it jumps to `end`.
    NextValue {
        variable: String,
        nesting: Nesting,
        end: usize,
    },
}

/// The constructs around a word or a command that may be subshells, each by the index of its first operation.
///
/// Whether one is a subshell can depend on later text, such as a `|` after a loop. It is one if that operation is
/// [`Operation::BeginSubshell`].
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Nesting(Vec<usize>);

impl Nesting {
    pub(crate) fn innermost_first(&self) -> impl Iterator<Item = usize> {
        self.0.iter().rev().copied()
    }
}

/// What precedes `bash` in `NAME=value sudo docker exec kafka bash -c SCRIPT`.
#[derive(Debug, Clone)]
pub(crate) struct InlineShell {
    pub assignments: Vec<(String, Word)>,
    /// The command that starts the shell, such as `sudo docker exec kafka`.
    pub launcher: Vec<Word>,
    /// The position in the line from the start of `launcher` to the name of the shell.
    pub launcher_range: Option<std::ops::Range<usize>>,
}

/// Marks the start of a top-level pipeline. It covers that pipeline, and those that `&&` or `||` join after it.
#[derive(Debug, Clone, Default)]
pub(crate) struct Statement {
    /// The command line that runs the statement again.
    pub text: String,
    /// Its position in the line without the prompt, up to the end of its here-documents.
    pub range: std::ops::Range<usize>,
}

impl Statement {
    /// The statement's text before and after `range`, which is a position in the whole line.
    pub(crate) fn split_around(&self, range: std::ops::Range<usize>) -> Option<(&str, &str)> {
        let start = range.start.checked_sub(self.range.start)?;
        let end = range.end - self.range.start;
        Some((self.text.get(..start)?, self.text.get(end..)?))
    }
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Command {
    /// The command as it was written.
    pub source: String,
    /// The position of `source` in the line without its prompt. It is unknown within a quoted script that has escapes.
    pub range: Option<std::ops::Range<usize>>,
    pub assignments: Vec<(String, Word)>,
    pub words: Vec<Word>,
    pub redirections: Vec<Redirection>,
    /// Whether the command is in `bash -c SCRIPT`, and gets its standard input from that script.
    pub has_input_in_script: bool,
    pub nesting: Nesting,
    /// Whether `&` follows the command.
    pub is_background: bool,
}

#[derive(Debug, Clone)]
pub(crate) enum Redirection {
    Input(Word),
    /// A here-document or here-string.
    Text(Word),
    /// The output of a loop, a group or an inline script, which the `Operation::Capture` at this index has collected.
    Captured(usize),
    /// `2>&1` and `>&2` have the paths `/dev/stdout` and `/dev/stderr`.
    Output {
        stream: Stream,
        path: Word,
        appends: bool,
    },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Stream {
    Stdout,
    Stderr,
    Both,
}

/// The last part of a Unix or Windows path.
pub(crate) fn file_name(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or(path)
}

/// A program's name without directory and extension: `kafka-topics` for `bin\windows\kafka-topics.bat`.
pub(crate) fn base_name(command: &str) -> &str {
    let name = file_name(command);
    [".sh", ".bat", ".cmd", ".exe"]
        .iter()
        .find_map(|extension| name.strip_suffix(extension))
        .unwrap_or(name)
}
