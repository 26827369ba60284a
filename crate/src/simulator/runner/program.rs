//! The [`Program`] trait, through which the runner drives both scripts and Java programs, and the types that it
//! returns.

use std::fmt::Debug;
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::sync::Arc;

use super::context::Context;
use super::java::{Activity, ClientLogLine};
use super::recorder::ProgramNote;
use crate::basics::message::Message;
use crate::basics::scrollback::Scrollback;
use crate::java::{self, Location, Race, Source, ThreadState};
use crate::protocol::node::{CallId, Duration, Instant, Reply};
use crate::simulator::experiment::{Experiment, JavaFault, Stream};

/// A program's execution state, as plain data that a keyframe can clone. It acts only through its [`Context`].
///
/// The marker traits are required because the public [`super::Programs`] contains programs and must keep those traits.
pub(super) trait Program: Debug + Send + Sync + UnwindSafe + RefUnwindSafe {
    fn is_ready(&self, cx: &Context<'_>) -> bool;

    /// Runs one statement of a program that is ready. The runner checks the limits after each.
    fn resume(&mut self, cx: &mut Context<'_>);

    /// Receives every reply of the program's clients, also to calls that it did not make. Callbacks still arrive after
    /// the program has ended.
    fn reply(&mut self, client: usize, call: CallId, reply: &Reply, cx: &mut Context<'_>);

    fn next_timeout(&self) -> Option<Instant>;

    /// The time of [`Program::next_timeout`] has come.
    fn on_timeout(&mut self, cx: &mut Context<'_>);

    /// Prints the output of the program's finished worker tasks. Only the tasks of a Java program have output.
    fn print(&mut self, _text: &str, _cx: &mut Context<'_>) {}

    /// Handles Ctrl-C. Returns false if the program has nothing that would handle it.
    fn interrupt(&mut self, _cx: &mut Context<'_>) -> bool {
        false
    }

    fn inject(&mut self, _fault: JavaFault) {}

    /// Abandons the current statement. If the program is resumed again, it starts from its first line. Returns the
    /// notes that tell of this end, because no event does.
    fn stop(&mut self) -> Vec<ProgramNote>;

    /// Drops what the process had in memory, including its pending callbacks.
    fn on_killed(&mut self) {}

    /// The program's source in the experiment was replaced.
    fn on_edited(&mut self, _experiment: &Experiment) {}

    fn position(&self) -> Position;

    fn outline<'a>(&self, experiment: &'a Experiment) -> Outline<'a>;

    /// Whether this is a Java program that calls the predefined method `handle(record)`.
    fn calls_handle(&self) -> bool {
        false
    }

    fn lifecycle(&self) -> ProgramStatus<'_> {
        ProgramStatus::default()
    }

    /// Why it has ended, if that is a failure of its process.
    fn failure(&self) -> Option<Message> {
        None
    }

    /// What a debugger shows of the program. `None` if it has no files or output of its own.
    fn inspect(&self) -> Option<Inspection<'_>> {
        None
    }

    /// The program's threads, with their stacks and variables. They are costly, so `inspect` leaves them out.
    fn threads(&self) -> Vec<ThreadState> {
        Vec::new()
    }

    fn boxed(&self) -> Box<dyn Program>;

    /// An estimate of what [`Program::boxed`] allocates.
    fn clone_bytes(&self) -> usize;
}

impl Clone for Box<dyn Program> {
    fn clone(&self) -> Self {
        self.boxed()
    }
}

/// Where a program is in its loops and calls. It reports its line with [`Context::enter_line`].
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Position {
    /// It is in a loop that is meant to have no end.
    pub is_endless: bool,
    /// It has started an iteration of that loop and not finished it.
    pub is_in_iteration: bool,
    pub is_in_call: bool,
}

/// What the warm-up and the reader's controls need to know of a program's source.
#[derive(Debug, Default)]
pub(super) struct Outline<'a> {
    /// The topics that it sends to.
    pub topics: Vec<&'a str>,
    /// The time that it takes for each record that it handles.
    pub processing_time: Duration,
    /// Its stream and the time between the records, if it does nothing but send at a steady rate.
    pub stream: Option<(Stream, Duration)>,
}

/// The state of a Java program's process. A script has the default value.
#[derive(Default)]
pub(crate) struct ProgramStatus<'a> {
    pub is_running: bool,
    /// It is running its shutdown hooks.
    pub is_shutting_down: bool,
    /// It has run its own code in a thread other than `main`.
    pub is_threaded: bool,
    /// One of its threads is held inside a collection, in the search for data races.
    pub is_holding_thread: bool,
    /// The data race that has stopped it.
    pub race: Option<&'a Race>,
    /// `None` while it runs, or waits for its start.
    pub ending: Option<&'a ProcessExit>,
    /// Why it last exited with an error, even if it has restarted since.
    pub last_error: Option<&'a Message>,
    /// The notice for the reader, if the program is only computing.
    pub busy_notice: Option<Message>,
}

/// How a process has ended.
#[derive(Debug, Clone)]
pub(crate) enum ProcessExit {
    Exited {
        /// `None` if it was killed, because its shutdown hooks did not finish.
        code: Option<i32>,
        /// It got Ctrl-C at its `stop_at`.
        is_timed: bool,
    },
    /// The reader or a fault has killed it.
    Killed,
    /// It has reached a limit, or something that is not supported.
    Stopped { why: Message, at: Option<Location> },
}

/// What a debugger shows of a program.
pub(crate) struct Inspection<'a> {
    pub files: &'a [Source],
    /// The newest lines since its last start.
    pub output: Vec<(java::Stream, &'a str)>,
    /// The lines of each start that crashed right before the last one.
    pub earlier_output: Vec<Vec<(java::Stream, &'a str)>>,
    /// The newest lines of its clients' log.
    pub log: &'a [Arc<ClientLogLine>],
    pub scrollback: &'a Scrollback,
    pub activity: &'a Activity,
}
