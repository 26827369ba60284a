//! The last lines that a program has printed and its clients have logged, for the page.

use std::collections::VecDeque;
use std::sync::Arc;

use super::kafka::ClientLogLine;
use crate::basics::scrollback::Scrollback;
use crate::java::Stream;

/// How many lines are shown, which is more than the frames of a StackOverflowError. Older ones go to the scrollback.
const LINES_MAX: usize = 2_000;
const LOG_LINES_MAX: usize = 200;
/// The length of the longest line. The rest of a longer one is dropped.
const LINE_BYTES_MAX: usize = 10_000;

/// The output of one start of a program. A clone shares the lines, which keeps keyframes small.
#[derive(Debug, Clone, Default)]
pub(super) struct Output {
    lines: Arc<VecDeque<(Stream, Arc<str>)>>,
    pub scrollback: Scrollback,
    /// The incomplete last line of each stream, indexed by [`Stream`].
    open: [String; 2],
    log: Arc<Vec<Arc<ClientLogLine>>>,
}

impl Output {
    /// Appends `text` to a stream, and calls `on_line` with each line that it completes.
    pub(super) fn write(&mut self, stream: Stream, text: &str, on_line: &mut dyn FnMut(&str)) {
        let open = &mut self.open[stream as usize];
        for piece in text.split_inclusive('\n') {
            let content = piece.strip_suffix('\n').unwrap_or(piece);
            let room = LINE_BYTES_MAX.saturating_sub(open.len());
            *open += &content[..content.floor_char_boundary(room)];
            if !piece.ends_with('\n') {
                continue;
            }

            on_line(open);
            let lines = Arc::make_mut(&mut self.lines);
            let surplus = (lines.len() + 1).saturating_sub(LINES_MAX);
            for (stream, text) in lines.drain(..surplus) {
                self.scrollback.push(&text, stream == Stream::Error);
            }
            lines.push_back((stream, std::mem::take(open).into()));
        }
    }

    pub(super) fn add_to_log(&mut self, line: ClientLogLine) {
        let log = Arc::make_mut(&mut self.log);
        log.drain(..(log.len() + 1).saturating_sub(LOG_LINES_MAX));
        log.push(Arc::new(line));
    }

    pub(crate) fn log(&self) -> &[Arc<ClientLogLine>] {
        &self.log
    }

    /// The lines of both streams, in order. Those that have no line break yet come last.
    pub(crate) fn lines(&self) -> impl DoubleEndedIterator<Item = (Stream, &str)> {
        let open = [Stream::Out, Stream::Error]
            .into_iter()
            .zip(&self.open)
            .filter(|(_, text)| !text.is_empty());
        let complete = self.lines.iter().map(|(stream, text)| (*stream, &**text));
        complete.chain(open.map(|(stream, text)| (stream, text.as_str())))
    }
}
