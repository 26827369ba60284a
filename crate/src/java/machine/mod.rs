//! The virtual machine, which runs bytecode on green threads and a virtual clock.
//!
//! Each call of [`Machine::run`] executes one time slice of one thread. All state is plain data, so that the simulator
//! can clone the machine for a keyframe.
//!
//! The thread is chosen at random among those that are due. The library and static initializers are atomic: if a slice
//! ends in one and the thread has not parked, the same thread runs next. Only the search for data races, in `races`,
//! holds a thread inside the library.
//!
//! For a debugger, a slice can also end at a stop, which is a pause before a statement on a visible line. A line is
//! visible if it is in the listing, and not in the library or in hidden set-up.

mod debugger;
mod heap;
mod host;
mod interpreter;
mod natives;
mod races;
mod search;
mod text;

use std::sync::Arc;

pub(crate) use self::debugger::ThreadState;
pub(crate) use self::host::{Caller, Clock, Data, Host, Location, Stream};
pub(crate) use self::races::Race;

use self::heap::{HEAP_BYTES_MAX, Heap};
use self::interpreter::Slice;
use self::races::{Access, RaceSearch};
use super::bytecode::{Bytecode, Function, Line, Value};
use crate::basics::message::{Message, message};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::Rng;

/// The most instructions that a program may execute without ever waiting. They take a few seconds.
const BUSY_INSTRUCTIONS_MAX: u64 = 200_000_000;
/// After this many instructions without waiting, a notice says that the program is busy, since the page is slow to
/// reach the limit.
const BUSY_INSTRUCTIONS_NOTICED: u64 = 10_000_000;
const THREADS_MAX: usize = 1_000;
/// The most times that a thread stops at a line without waiting in between. Each stop is an event in the trace.
const STOPS_MAX: u32 = 1_000;
/// The longest random delay after a thread's first stop since it started or waited.
const WAKE_DELAY_US_MAX: u64 = 20_000;
/// The longest random delay after any other stop.
const LINE_DELAY_US_MAX: u64 = 2_000;
/// A line number that no line has.
const NO_LINE: u32 = 0;

#[derive(Debug, Clone)]
pub(crate) struct Machine {
    code: Arc<Bytecode>,
    heap: Heap,
    statics: Vec<Value>,
    /// The object of each string literal, which is null until its first use.
    literals: Vec<Value>,
    interned: BTreeMap<Vec<u16>, Value>,
    /// The last search for a regular expression.
    search: Option<search::Search>,
    /// The state of each class's static initializer.
    initializations: Vec<Initialization>,
    /// The threads by number. The slot of a thread that has ended is used again.
    threads: Vec<Thread>,
    /// The thread that must run next, because its slice ended in the library or in a static initializer.
    pinned: Option<usize>,
    rng: Rng,
    /// The end of the last slice.
    busy_until_us: u64,
    /// The instructions since every thread was last waiting.
    busy_instructions: u64,
    exit: Option<Exit>,
    /// Whether slices end at stops.
    stops_at_lines: bool,
    /// The thread of the last stop, until that thread ends.
    last_stopped_thread: Option<usize>,
    /// Whether a thread other than `main` has been on a visible line.
    is_threaded: bool,
    /// Whether the program's own code has asked for the time.
    has_read_clock: bool,
    /// The search for data races, once it has been asked for.
    race_search: Option<Box<RaceSearch>>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Exit {
    Code(i32),
    /// The program has reached a limit, or something that is not supported.
    Stopped {
        why: Message,
        at: Option<Location>,
    },
    /// Two threads have been inside one collection at the same time.
    Raced(Race),
}

#[derive(Debug, Clone, Copy)]
enum Initialization {
    Pending,
    /// The initializer is running in the thread with this number.
    Running(u32),
    Done,
    Failed,
}

#[derive(Debug, Clone, Default)]
struct Thread {
    /// The call stack, which is empty once the thread has ended.
    frames: Vec<Frame>,
    /// The locals and operands of every frame.
    stack: Vec<Value>,
    handlers: Vec<Handler>,
    /// When the thread is next due, or `None` while it is parked without a timeout.
    runs_at_us: Option<u64>,
    /// Whether its next `park` returns at once.
    has_permit: bool,
    is_parked: bool,
    /// The access to a collection in the middle of which the thread is held, until `runs_at_us`.
    held_in: Option<Access>,
    /// Whether the thread runs at the speed of code that a JVM has compiled.
    is_hot: bool,
    /// How often the thread has stopped at a line since it last waited.
    stops: u32,
    /// Its `java.lang.Thread`.
    object: Option<Value>,
}

#[derive(Debug, Clone, Copy)]
struct Frame {
    function: u32,
    /// The index of the next instruction.
    next: u32,
    /// Where its locals begin in the stack.
    base: u32,
    line: Line,
    /// The line on which the frame last stopped, so that it does not stop there twice. It is `NO_LINE` before the first
    /// stop, and after each iteration of a loop.
    stopped_on: u32,
}

/// An open `try`.
#[derive(Debug, Clone, Copy)]
struct Handler {
    /// The number of frames when the `try` began.
    frames: u32,
    /// The height of the stack when the `try` began.
    stack: u32,
    /// The instruction to which an exception jumps.
    target: u32,
}

/// Why an instruction did not complete.
#[derive(Debug)]
enum Fault {
    /// Becomes a NullPointerException.
    Null,
    /// Calls the library's function with this number and these arguments, which throws an exception.
    Raise(u32, Vec<Value>),
    OutOfMemory,
    /// Ends the program, because of a limit or of something that is not supported.
    Abort(Message),
    /// The compiler has accepted code that misuses a value.
    Invalid,
}

type Outcome<T> = Result<T, Fault>;

trait OrInvalid<T> {
    fn or_invalid(self) -> Outcome<T>;
}

impl<T> OrInvalid<T> for Option<T> {
    // In a build for size, `ok_or` would construct and drop a `Fault` several times in each instruction.
    #[inline(always)]
    fn or_invalid(self) -> Outcome<T> {
        let Some(value) = self else { return Err(Fault::Invalid) };
        Ok(value)
    }
}

impl Thread {
    /// The innermost frame that is on a visible line, and its function.
    fn visible_frame<'a>(&self, code: &'a Bytecode) -> Option<(&Frame, &'a Function)> {
        let frame = self.frames.iter().rfind(|frame| frame.line.is_visible)?;
        Some((frame, code.functions.get(frame.function as usize)?))
    }

    fn location(&self, code: &Bytecode) -> Option<Location> {
        let (frame, function) = self.visible_frame(code)?;
        Some(Location { source: function.origin.as_ref()?.source, line: frame.line.number })
    }

    /// Whether the thread lets others run, wherever it is.
    fn is_suspended(&self) -> bool {
        self.is_parked || self.held_in.is_some()
    }

    /// Makes a parked thread due at once. Like `LockSupport.unpark`, it gives any other thread a permit.
    fn unpark(&mut self) {
        if self.is_parked {
            self.is_parked = false;
            self.runs_at_us = Some(0);
        } else {
            self.has_permit = true;
        }
    }

    /// Pushes a frame for a function whose arguments are on the stack.
    fn enter(&mut self, code: &Bytecode, function: u32) -> Outcome<()> {
        let entered = code.functions.get(function as usize).or_invalid()?;
        let base = self.stack.len().checked_sub(entered.parameters.into()).or_invalid()?;
        self.stack.resize(base + usize::from(entered.locals), Value::Unset);
        self.frames
            .push(Frame { function, next: 0, base: base as u32, line: Line::default(), stopped_on: NO_LINE });
        Ok(())
    }
}

impl Machine {
    pub(crate) fn new(code: Arc<Bytecode>, seed: u64, stops_at_lines: bool) -> Machine {
        let mut machine = Machine {
            heap: Heap::default(),
            statics: code.statics.clone(),
            literals: vec![Value::Null; code.strings.len()],
            interned: BTreeMap::new(),
            initializations: vec![Initialization::Pending; code.classes.len()],
            threads: Vec::new(),
            search: None,
            pinned: None,
            rng: Rng::new(seed),
            busy_until_us: 0,
            busy_instructions: 0,
            exit: None,
            stops_at_lines,
            last_stopped_thread: None,
            is_threaded: false,
            has_read_clock: false,
            race_search: None,
            code,
        };
        machine.start(machine.code.start);
        machine
    }

    /// When [`Machine::run`] has something to do. `None` if every thread waits for the host, or it has exited.
    pub(crate) fn next_run_us(&self) -> Option<u64> {
        if self.exit.is_some() {
            return None;
        }

        let first = self.threads.iter().filter_map(|thread| thread.runs_at_us).min()?;
        Some(first.max(self.busy_until_us))
    }

    /// Runs one thread, chosen by the seed, until it waits or its time slice ends.
    ///
    /// With `stops_at_lines` it also ends before a statement on a visible line, and returns that line. It does so once
    /// for each line entered, and again in each iteration of a loop.
    pub(crate) fn run(&mut self, now: Clock, host: &mut dyn Host) -> Option<Location> {
        let number = self.next_thread(now.us)?;
        let code = Arc::clone(&self.code);
        // The thread is taken out of the machine, so that the slice can borrow both.
        let mut thread = std::mem::take(&mut self.threads[number]);
        debug_assert!(!thread.frames.is_empty(), "a thread that has ended is scheduled");
        debug_assert!(thread.runs_at_us.is_some_and(|us| us <= now.us), "a thread runs before it is due");
        thread.is_parked = false;
        thread.held_in = None;

        let mut slice = Slice::new(self, &code, &mut thread, number as u32, now, host);
        let mut outcome = slice.run();
        let instructions = slice.instructions;
        let end_us = slice.end_us();
        let is_atomic = slice.is_atomic();
        let stop_line = if slice.is_at_stop { thread.location(&code) } else { None };

        if stop_line.is_some() {
            self.last_stopped_thread = Some(number);
        } else if thread.frames.is_empty() && self.last_stopped_thread == Some(number) {
            self.last_stopped_thread = None;
        }
        // Thread 0 is `main`.
        self.is_threaded |= number > 0 && thread.location(&code).is_some();
        self.pinned = if is_atomic && !thread.is_suspended() { Some(number) } else { None };
        self.busy_until_us = end_us;
        self.busy_instructions += instructions;

        if self.busy_instructions > BUSY_INSTRUCTIONS_MAX {
            outcome = Err(Fault::Abort(message!("java-busy-loop", millions = BUSY_INSTRUCTIONS_MAX / 1_000_000)));
        }
        if let Err(fault) = outcome {
            self.abort(fault, thread.location(&code));
        }

        // A thread that has ended leaves its slot empty, so that it is never due.
        self.threads[number] = if thread.frames.is_empty() { Thread::default() } else { thread };
        let is_waiting = |thread: &Thread| thread.runs_at_us.is_none_or(|us| us > end_us);
        if self.threads.iter().all(is_waiting) {
            self.busy_instructions = 0;
        }
        stop_line
    }

    /// Keeps the thread that has just stopped at a line from running for a random time.
    pub(crate) fn delay_current_thread(&mut self) {
        let Some(thread) = self
            .last_stopped_thread
            .and_then(|number| self.threads.get_mut(number))
        else {
            return;
        };
        // `stops` is reset when a thread waits, so 1 means the first stop since it started or woke up.
        let delay_us_max = if thread.stops == 1 { WAKE_DELAY_US_MAX } else { LINE_DELAY_US_MAX };
        thread.runs_at_us = Some(self.busy_until_us + self.rng.below(delay_us_max));
    }

    /// Whether a thread other than `main` has been on a line of the program.
    pub(crate) fn is_threaded(&self) -> bool {
        self.is_threaded
    }

    /// Whether the program's own code has asked for the time.
    pub(crate) fn has_read_clock(&self) -> bool {
        self.has_read_clock
    }

    /// A notice for the reader, while the program has computed for long without waiting.
    pub(crate) fn busy_notice(&self) -> Option<Message> {
        let millions = BUSY_INSTRUCTIONS_MAX / 1_000_000;
        (self.busy_instructions > BUSY_INSTRUCTIONS_NOTICED).then(|| message!("java-busy", millions))
    }

    fn next_thread(&mut self, now_us: u64) -> Option<usize> {
        if self.next_run_us()? > now_us {
            return None;
        }
        if self.pinned.is_some() {
            return self.pinned;
        }

        let is_due = |number: &usize| self.threads[*number].runs_at_us.is_some_and(|us| us <= now_us);
        let due: Vec<usize> = (0..self.threads.len()).filter(is_due).collect();
        due.get(self.rng.below(due.len() as u64) as usize).copied()
    }

    pub(crate) fn wake(&mut self, thread: u32) {
        if let Some(thread) = self.threads.get_mut(thread as usize) {
            thread.unpark();
        }
    }

    /// Ctrl-C: runs the shutdown hooks, and then exits with 130.
    pub(crate) fn signal(&mut self) {
        self.start(self.code.well_known.on_signal);
    }

    pub(crate) fn exit(&self) -> Option<&Exit> {
        self.exit.as_ref()
    }

    /// An estimate of what a clone allocates.
    pub(crate) fn clone_bytes(&self) -> usize {
        let values: usize = self
            .threads
            .iter()
            .map(|thread| thread.stack.len() + thread.frames.len())
            .sum();
        self.heap.bytes() + (values + self.statics.len() + self.literals.len()) * size_of::<Value>()
    }

    /// Starts a thread that has no `java.lang.Thread`, or ends the program if that fails.
    fn start(&mut self, function: u32) {
        if let Err(fault) = self.spawn(function, None, None) {
            self.abort(fault, None);
        }
    }

    /// Starts a thread, and returns its number. `object` is its `java.lang.Thread`, and the argument of `function`.
    ///
    /// `running` is the thread whose slice is in progress. Its slot is empty meanwhile, but must not be reused.
    fn spawn(&mut self, function: u32, object: Option<Value>, running: Option<usize>) -> Outcome<usize> {
        let mut thread =
            Thread { runs_at_us: Some(0), stack: object.into_iter().collect(), object, ..Thread::default() };
        thread.enter(&self.code, function)?;

        let is_free = |number: &usize| self.threads[*number].frames.is_empty() && Some(*number) != running;
        let number = (0..self.threads.len()).find(is_free).unwrap_or(self.threads.len());
        if number >= THREADS_MAX {
            return Err(Fault::Abort(message!("java-too-many-threads", limit = THREADS_MAX)));
        }

        self.threads
            .resize_with(self.threads.len().max(number + 1), Thread::default);
        self.threads[number] = thread;
        Ok(number)
    }

    /// Ends the program because of a fault, unless it has already exited.
    fn abort(&mut self, fault: Fault, at: Option<Location>) {
        let why = match fault {
            Fault::Abort(why) => why,
            Fault::OutOfMemory => message!("java-out-of-memory", mebibytes = HEAP_BYTES_MAX >> 20),
            Fault::Null | Fault::Raise(..) | Fault::Invalid => message!("java-invalid-code"),
        };
        self.exit.get_or_insert(Exit::Stopped { why, at });
    }

    /// Collects garbage during a slice. `running` is that slice's thread, which is not in `threads` meanwhile.
    fn collect_garbage(&mut self, running: &Thread) -> Outcome<()> {
        let of_threads = self
            .threads
            .iter()
            .chain([running])
            .flat_map(|thread| thread.stack.iter().chain(&thread.object));
        let searched = self.search.as_ref().map(|search| &search.string);
        // The literals need no root of their own, since each is interned.
        let roots = of_threads
            .chain(&self.statics)
            .chain(self.interned.values())
            .chain(searched);
        self.heap.collect(roots.copied().collect())?;

        if let Some(search) = &mut self.race_search {
            search.forget_freed(&self.heap);
        }
        Ok(())
    }
}
