//! Keeps the uncaught exceptions of a Java program under test, so that the checker's report can quote them.

use crate::basics::message::Message;

/// How many lines of a stack trace a report quotes.
const QUOTED_LINES_MAX: usize = 6;

/// A program that is restarted can throw many times, so only two exceptions are kept.
#[derive(Debug, Clone, Default)]
pub(super) struct UncaughtExceptions {
    first: Option<UncaughtException>,
    /// The latest exception whose stack trace differs from the first one's.
    latest: Option<UncaughtException>,
}

#[derive(Debug, Clone)]
struct UncaughtException {
    thread: String,
    stack_trace: String,
}

impl UncaughtExceptions {
    pub(crate) fn add(&mut self, thread: &str, stack_trace: &str) {
        if self.iter().any(|known| known.stack_trace == stack_trace) {
            return;
        }

        let exception = UncaughtException { thread: thread.to_owned(), stack_trace: stack_trace.to_owned() };
        if self.first.is_none() {
            self.first = Some(exception);
        } else {
            self.latest = Some(exception);
        }
    }

    /// Quotes the exceptions as a JVM prints them. Returns `None` if there are none.
    pub(crate) fn describe(&self) -> Option<Message> {
        let quotes = Vec::from_iter(self.iter().map(quote));
        (!quotes.is_empty()).then(|| Message::joined(quotes, "\n"))
    }

    fn iter(&self) -> impl Iterator<Item = &UncaughtException> {
        self.first.iter().chain(&self.latest)
    }
}

fn quote(UncaughtException { thread, stack_trace }: &UncaughtException) -> Message {
    let lines: Vec<&str> = stack_trace.lines().take(QUOTED_LINES_MAX).collect();
    Message::verbatim(format!("Exception in thread \"{thread}\" {}", lines.join("\n").replace('\t', "  ")))
}
