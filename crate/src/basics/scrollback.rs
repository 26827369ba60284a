//! The lines that have scrolled out of a terminal or of a program's output. They are kept so that the output that a
//! chapter expects can be compared with all that was printed.

use std::sync::Arc;

use serde::Serialize;

/// How much text is kept. Later lines are only counted.
const BYTES_MAX: usize = 4 << 20;
const LINES_PER_CHUNK: usize = 128;
/// What a line takes besides its text.
const BYTES_PER_LINE: usize = 24;

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct PrintedLine {
    pub text: String,
    pub is_error: bool,
}

/// The lines that have scrolled out, oldest first. A clone shares the chunks, which keeps keyframes small.
#[derive(Debug, Clone, Default)]
pub(crate) struct Scrollback {
    chunks: Arc<Vec<Arc<Vec<PrintedLine>>>>,
    bytes: usize,
    omitted: usize,
}

#[derive(Debug, Clone, Default, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct ScrolledLines {
    lines: Vec<PrintedLine>,
    /// How many lines are missing between these and the ones that are still shown.
    omitted: usize,
}

impl Scrollback {
    pub(crate) fn push(&mut self, text: &str, is_error: bool) {
        if self.bytes > BYTES_MAX {
            self.omitted += 1;
            return;
        }

        self.bytes += BYTES_PER_LINE + text.len();
        let line = PrintedLine { text: text.to_owned(), is_error };
        let chunks = Arc::make_mut(&mut self.chunks);
        match chunks.last_mut().filter(|chunk| chunk.len() < LINES_PER_CHUNK) {
            Some(chunk) => Arc::make_mut(chunk).push(line),
            None => chunks.push(Arc::new(vec![line])),
        }
    }

    pub(crate) fn lines(&self) -> ScrolledLines {
        let lines = self.chunks.iter().flat_map(|chunk| chunk.iter().cloned()).collect();
        ScrolledLines { lines, omitted: self.omitted }
    }
}
