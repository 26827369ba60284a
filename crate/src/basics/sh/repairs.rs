//! Repairs: the differences between a line that the console accepts and the line that bash would need.
//!
//! The parser records the kind of each difference and, where it can, an edit that removes it.

use std::ops::Range;

use serde::Serialize;

use crate::basics::sorting::SharedSort;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) enum Repair {
    /// A command continues on the next line without a backslash.
    MissingBackslash,
    /// A backslash that should continue the line is not its last character.
    TextAfterBackslash,
    /// `^` or a backtick at the end of a line, in a command that runs no `.bat` file.
    WindowsContinuation,
    /// A typographic dash in place of a hyphen.
    Dash,
    /// Typographic quotes.
    Quotes,
    /// A space outside of ASCII, such as a no-break space.
    Space,
    /// A comment that begins with `//`.
    Comment,
    /// White space around the line that ends a here-document.
    EndMarker,
    // The following kinds have no edit that corrects them.
    /// A backslash at the end of a line, in a command that runs a `.bat` file.
    PosixContinuation,
    Parenthesis,
    Placeholder,
    UnsetVariable,
    InlineJson,
    /// Braces around JSON or a template, which bash would expand.
    Braces,
    /// `docker exec` without `-i`, for a tool that reads standard input.
    ContainerWithoutInput,
    /// `docker exec -it` with input from a pipe or a file.
    ContainerNeedsTerminal,
}

/// A span of a line, and its replacement. The positions count the bytes of the line without its prompt.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct Edit {
    pub start: usize,
    pub end: usize,
    pub text: String,
    /// The repair that it makes. An upgrade to Kafka 4 has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub repair: Option<Repair>,
    /// Whether the replacement is a broker's address, which the line does not tell. `text` is then empty.
    pub needs_address: bool,
}

impl Edit {
    pub(crate) fn new(range: Range<usize>, text: &str) -> Edit {
        Edit { start: range.start, end: range.end, text: text.to_owned(), repair: None, needs_address: false }
    }
}

#[derive(Debug, Default)]
pub(crate) struct Repairs {
    /// The kinds of repair in the line, each once.
    pub kinds: Vec<Repair>,
    /// The edits, sorted by start.
    pub edits: Vec<Edit>,
}

impl Repairs {
    pub(super) fn add(&mut self, kind: Repair) {
        if !self.kinds.contains(&kind) {
            self.kinds.push(kind);
        }
    }

    pub(super) fn edit(&mut self, kind: Repair, range: Range<usize>, replacement: &str) {
        let edit = Edit { repair: Some(kind), ..Edit::new(range, replacement) };
        let index = self.edits.partition_point(|earlier| earlier.start <= edit.start);
        self.edits.insert(index, edit);
    }
}

/// The line with its edits. An edit within an earlier one is left out.
pub(crate) fn with_edits(line: &str, mut edits: Vec<Edit>) -> String {
    edits.shared_sort_by_key(|edit| edit.start);

    let mut edited = String::new();
    let mut end = 0;
    for edit in &edits {
        if let Some(kept) = line.get(end..edit.start) {
            edited += kept;
            edited += &edit.text;
            end = edit.end;
        }
    }
    edited + line.get(end..).unwrap_or_default()
}
