//! Executes the instructions of one thread for one time slice.
//!
//! Time is virtual: each instruction counts as `INSTRUCTION_NS` of work. The library can mark a thread as hot, to model
//! code that a JVM has compiled. The same work then takes less elapsed time.
//!
//! A slice ends when its work is used up, when the thread parks or ends, when the program exits, or at a stop: a pause
//! for a debugger before a statement. To keep the loop fast, these conditions are not tested after each instruction.
//! An instruction that may have caused one calls [`Slice::request_check`].
//!
//! A Java exception is created by the library. To throw one, the machine calls a library function that does so.

use super::heap::{Content, HEAP_BYTES_MAX};
use super::{
    Clock, Fault, Frame, Handler, Host, Initialization, Machine, NO_LINE, OrInvalid, Outcome, STOPS_MAX, Thread,
};
use crate::basics::message::message;
use crate::java::arithmetic;
use crate::java::bytecode::{Bytecode, Class, Element, Line, Op, Value};

/// The virtual time that one instruction takes.
const INSTRUCTION_NS: u64 = 20;
/// How much faster a hot thread is.
const HOT_SPEEDUP: u64 = 40;
/// The length of a time slice, which is one millisecond.
const SLICE_INSTRUCTIONS: u64 = 50_000;
/// Work on an array or string counts as one instruction for this many bytes.
const BYTES_PER_INSTRUCTION: usize = 32;
/// How often a thread checks whether another has finished a static initializer.
const INITIALIZER_POLL_US: u64 = 1_000;
/// The limit for nested calls, which is about as deep as a JVM's default stack.
const FRAMES_MAX: usize = 20_000;

/// How far a slice has come, in nanoseconds.
#[derive(Clone, Copy)]
struct Progress {
    /// The time that the slice would have taken at normal speed.
    work_ns: u64,
    elapsed_ns: u64,
}

/// One thread's time slice, with the state that its instructions use.
pub(super) struct Slice<'a> {
    pub machine: &'a mut Machine,
    pub code: &'a Bytecode,
    pub thread: &'a mut Thread,
    pub thread_number: u32,
    pub host: &'a mut dyn Host,
    /// When the slice began.
    pub start: Clock,
    /// The number of instructions so far. Work on a long array or string counts as several.
    pub instructions: u64,
    /// Work that was added without executing instructions, such as a system call.
    added_work_ns: u64,
    /// The progress at the last change of speed.
    speed_changed_at: Progress,
    /// The instruction count at which [`Slice::may_continue`] is called next.
    next_check: u64,
    /// Whether the thread has reached a line at which the slice ends.
    pub is_at_stop: bool,
}

impl<'a> Slice<'a> {
    pub(crate) fn new(
        machine: &'a mut Machine,
        code: &'a Bytecode,
        thread: &'a mut Thread,
        thread_number: u32,
        start: Clock,
        host: &'a mut dyn Host,
    ) -> Slice<'a> {
        Slice {
            machine,
            code,
            thread,
            thread_number,
            host,
            start,
            instructions: 0,
            added_work_ns: 0,
            speed_changed_at: Progress { work_ns: 0, elapsed_ns: 0 },
            next_check: 0,
            is_at_stop: false,
        }
    }

    /// Makes the slice check whether it may continue, right after the current instruction.
    #[inline(always)]
    pub(crate) fn request_check(&mut self) {
        self.next_check = 0;
    }

    /// The time that the slice would have taken at normal speed.
    fn work_ns(&self) -> u64 {
        self.instructions * INSTRUCTION_NS + self.added_work_ns
    }

    pub(crate) fn elapsed_ns(&self) -> u64 {
        let Progress { work_ns, elapsed_ns } = self.speed_changed_at;
        let speedup = if self.thread.is_hot { HOT_SPEEDUP } else { 1 };
        elapsed_ns + (self.work_ns() - work_ns) / speedup
    }

    /// Changes the thread's speed, and returns whether it was hot before.
    pub(crate) fn set_hot(&mut self, is_hot: bool) -> bool {
        self.speed_changed_at = Progress { work_ns: self.work_ns(), elapsed_ns: self.elapsed_ns() };
        std::mem::replace(&mut self.thread.is_hot, is_hot)
    }

    /// Lets `ns` pass, whatever the thread's speed.
    pub(crate) fn spend(&mut self, ns: u64) {
        let was_hot = self.set_hot(false);
        self.add_work(ns);
        self.set_hot(was_hot);
    }

    /// Adds work that takes `ns` at normal speed, and less in a hot thread.
    pub(crate) fn add_work(&mut self, ns: u64) {
        self.added_work_ns += ns;
        self.request_check();
    }

    pub(crate) fn end_us(&self) -> u64 {
        self.start.us + self.elapsed_ns().div_ceil(1_000)
    }

    /// Whether no other thread may run before this one continues: it is in the library, or in a static initializer.
    pub(crate) fn is_atomic(&self) -> bool {
        let mut functions = self
            .thread
            .frames
            .iter()
            .filter_map(|frame| self.code.functions.get(frame.function as usize));
        // Only the program's functions have an origin.
        let is_in_library = functions.clone().next_back().is_some_and(|top| top.origin.is_none());
        is_in_library || functions.any(|function| function.initializes.is_some())
    }

    /// Executes instructions until the slice ends. An error is a fault that ends the program.
    pub(crate) fn run(&mut self) -> Outcome<()> {
        while self.instructions < self.next_check || self.may_continue()? {
            self.instructions += 1;
            match self.step() {
                Ok(()) => {}
                Err(Fault::Null) => {
                    let message = self
                        .null_message()
                        .map_or(Value::Null, |message| self.string(message));
                    self.raise(self.code.well_known.null_pointer, &[message])?;
                }
                Err(Fault::Raise(function, arguments)) => self.raise(function, &arguments)?,
                Err(fault) => return Err(fault),
            }
        }
        Ok(())
    }

    /// Whether the slice continues.
    ///
    /// Between two instructions every reference is in a root of the collector, so garbage is collected here too.
    fn may_continue(&mut self) -> Outcome<bool> {
        if self.machine.heap.needs_collection() {
            self.machine.collect_garbage(self.thread)?;
        }

        if self.is_at_stop || self.thread.is_suspended() || self.thread.frames.is_empty() || self.machine.exit.is_some()
        {
            return Ok(false);
        }

        // The next check is due when the slice's work is used up. After that, there is one after every instruction.
        let used = self.work_ns() / INSTRUCTION_NS;
        self.next_check = self.instructions + SLICE_INSTRUCTIONS.saturating_sub(used);

        // Inside the library a slice may run twice as long, in order to end in the program's code. If a slice ends in
        // the library, its thread must run again next, so a loop that is mostly there would starve the other threads.
        let function = self
            .code
            .functions
            .get(self.frame()?.function as usize)
            .or_invalid()?;
        let is_in_library = function.origin.is_none();
        Ok(used < SLICE_INSTRUCTIONS || (is_in_library && used < 2 * SLICE_INSTRUCTIONS))
    }

    /// The NullPointerException message of the instruction that has just run, which is the one before `next`.
    fn null_message(&self) -> Option<&'a str> {
        let Frame { function, next, .. } = *self.thread.frames.last()?;
        let messages = &self.code.functions.get(function as usize)?.null_messages;
        messages
            .iter()
            .find(|(index, _)| index + 1 == next)
            .map(|(_, message)| message.as_str())
    }

    /// Calls a function of the library that throws an exception.
    fn raise(&mut self, function: u32, arguments: &[Value]) -> Outcome<()> {
        self.thread.stack.extend(arguments);
        self.thread.enter(self.code, function)
    }

    /// Executes one instruction. An arm either gives the value to push, or returns.
    #[inline(always)]
    fn step(&mut self) -> Outcome<()> {
        let code = self.code;
        let well_known = &self.code.well_known;
        let frame = self.frame()?;
        let function = frame.function;
        let op_index = frame.next;
        let base = frame.base as usize;
        frame.next += 1;

        let op = code
            .functions
            .get(function as usize)
            .and_then(|function| function.code.get(op_index as usize));

        let result = match *op.or_invalid()? {
            Op::Push(value) => value,
            Op::String(index) => self.literal(index as usize)?,
            Op::Load(slot) => *self.thread.stack.get(base + usize::from(slot)).or_invalid()?,
            Op::Store(slot) => {
                *self.thread.stack.get_mut(base + usize::from(slot)).or_invalid()? = self.pop()?;
                return Ok(());
            }
            Op::Unset(slot) => {
                *self.thread.stack.get_mut(base + usize::from(slot)).or_invalid()? = Value::Unset;
                return Ok(());
            }
            Op::Pop => return self.pop().map(drop),
            Op::Duplicate => self.peek(1)?,
            Op::GetField(slot) => {
                let object = self.pop()?;
                if self.machine.race_search.is_some() {
                    self.watch_field(object, None);
                }
                self.machine.heap.get(object)?.content.get(slot.into()).or_invalid()?
            }
            Op::PutField(slot) => {
                let value = self.pop()?;
                let object = self.pop()?;
                if self.machine.race_search.is_some() {
                    self.watch_field(object, Some(slot));
                }
                return self
                    .machine
                    .heap
                    .get_mut(object)?
                    .content
                    .set(slot.into(), value)
                    .or_invalid();
            }
            Op::GetStatic(index) => *self.machine.statics.get(index as usize).or_invalid()?,
            Op::PutStatic(index) => {
                *self.machine.statics.get_mut(index as usize).or_invalid()? = self.pop()?;
                return Ok(());
            }
            Op::Initialize(class) => return self.initialize(class),
            Op::New(number) => {
                let class = self.class(number)?;
                let object = self.allocate(number, Content::Values(class.fields.clone()));
                if self.machine.race_search.is_some() {
                    self.watch_if_collection(object, class);
                }
                object
            }
            Op::NewArray { class, dimensions } => {
                let lengths = self.thread.stack.split_off(self.base_of(dimensions.into())?);
                self.new_array(class, &lengths)?
            }
            Op::ArrayLength => {
                let array = self.pop()?;
                Value::Int(self.machine.heap.get(array)?.content.len() as i32)
            }
            Op::GetElement => {
                let index = self.pop()?;
                let array = self.pop()?;
                let index = self.checked_index(array, index)?;
                self.machine.heap.get(array)?.content.get(index).or_invalid()?
            }
            Op::PutElement => return self.put_element(),
            Op::Binary(operator) => {
                let right = self.pop()?;
                let left = self.pop()?;
                arithmetic::apply(operator, left, right)
                    .ok_or_else(|| Fault::Raise(well_known.division_by_zero, Vec::new()))?
            }
            Op::Not => Value::from(self.pop()? == false.into()),
            Op::Convert(to) => arithmetic::convert(self.pop()?, to),
            Op::InstanceOf(class) => {
                let value = self.pop()?;
                Value::from(value != Value::Null && self.is_subtype(self.machine.heap.get(value)?.class, class)?)
            }
            Op::Cast(class) => {
                let Some(actual) = self.class_unless_assignable(self.peek(1)?, class)? else { return Ok(()) };
                return Err(Fault::Raise(well_known.class_cast, vec![actual, Value::Int(class as i32)]));
            }
            Op::Call(function) => return self.call(function),
            Op::CallOn(function) => {
                let parameters = code.functions.get(function as usize).or_invalid()?.parameters;
                // Looking the receiver up is the null check.
                self.machine.heap.get(self.peek(parameters.into())?)?;
                return self.call(function);
            }
            Op::Invoke { selector, arguments } => {
                let receiver = self.machine.heap.get(self.peek(arguments.into())?)?;
                let methods = &self.class(receiver.class)?.methods;
                let found = methods
                    .binary_search_by_key(&selector, |(other, _)| *other)
                    .map_err(|_| Fault::Invalid)?;
                let (_, method) = methods[found];
                return self.call(method);
            }
            Op::Native(native) => return self.native(native),
            Op::Host { method, arguments } => self.call_host(method, arguments)?,
            Op::Return => return self.leave(),
            Op::Throw => return self.throw(),
            Op::Try(offset) => {
                let frames = self.thread.frames.len() as u32;
                let stack = self.thread.stack.len() as u32;
                self.thread.handlers.push(Handler {
                    frames,
                    stack,
                    target: (op_index + 1).wrapping_add_signed(offset),
                });
                return Ok(());
            }
            Op::EndTry => return self.thread.handlers.pop().map(drop).or_invalid(),
            Op::Jump(offset) => return self.jump(offset),
            Op::JumpIf(when, offset) => return if self.pop()? == when.into() { self.jump(offset) } else { Ok(()) },
            Op::ShortCircuit(when, offset) => {
                return if self.peek(1)? == when.into() { self.jump(offset) } else { self.pop().map(drop) };
            }
            Op::Line(line) => return self.enter_line(line),
            Op::EndIteration => {
                self.frame()?.stopped_on = NO_LINE;
                return Ok(());
            }
        };

        self.thread.stack.push(result);
        Ok(())
    }

    /// Records the current line, and ends the slice if a debugger should stop before this statement.
    fn enter_line(&mut self, line: Line) -> Outcome<()> {
        let may_stop = self.machine.stops_at_lines && self.thread.stops < STOPS_MAX && line.is_visible;
        let frame = self.frame()?;
        frame.line = line;
        if !line.is_statement || frame.stopped_on == line.number {
            return Ok(());
        }

        frame.stopped_on = line.number;
        if may_stop {
            self.thread.stops += 1;
            self.is_at_stop = true;
            self.request_check();
        }
        Ok(())
    }

    // --- frames and the stack ---

    #[inline(always)]
    fn frame(&mut self) -> Outcome<&mut Frame> {
        self.thread.frames.last_mut().or_invalid()
    }

    #[inline(always)]
    fn pop(&mut self) -> Outcome<Value> {
        self.thread.stack.pop().or_invalid()
    }

    /// Where the last `count` values of the stack begin.
    pub(crate) fn base_of(&self, count: usize) -> Outcome<usize> {
        self.thread.stack.len().checked_sub(count).or_invalid()
    }

    /// The value at `depth` in the stack, where the top has depth 1.
    fn peek(&self, depth: usize) -> Outcome<Value> {
        self.thread.stack.get(self.base_of(depth)?).copied().or_invalid()
    }

    fn jump(&mut self, offset: i32) -> Outcome<()> {
        let frame = self.frame()?;
        frame.next = frame.next.wrapping_add_signed(offset);
        Ok(())
    }

    /// Enters a function whose arguments are on the stack.
    pub(crate) fn call(&mut self, function: u32) -> Outcome<()> {
        // This tests for equality, because the code that creates the StackOverflowError runs above the limit.
        if self.thread.frames.len() == FRAMES_MAX {
            return Err(Fault::Raise(self.code.well_known.stack_overflow, Vec::new()));
        }
        if self.thread.stack.len() > HEAP_BYTES_MAX / size_of::<Value>() {
            return Err(Fault::OutOfMemory);
        }

        self.thread.enter(self.code, function)
    }

    /// Returns from the current function, with the value on top of the stack.
    fn leave(&mut self) -> Outcome<()> {
        let result = self.pop()?;
        let frame = self.thread.frames.pop().or_invalid()?;
        debug_assert_eq!(
            self.thread.stack.len(),
            frame.base as usize + usize::from(self.code.functions[frame.function as usize].locals),
            "an instruction's effect on the stack is not the one that was verified"
        );
        debug_assert!(
            self.thread
                .handlers
                .last()
                .is_none_or(|handler| handler.frames as usize <= self.thread.frames.len()),
            "a handler outlasts its frame"
        );

        self.thread.stack.truncate(frame.base as usize);
        // A static initializer is not called by an expression, so it leaves no result.
        let was_initializer = self.end_initializer(frame, Initialization::Done);
        if !was_initializer {
            self.thread.stack.push(result);
        }
        if self.thread.frames.is_empty() {
            self.request_check();
        }
        Ok(())
    }

    /// Unwinds to the innermost handler. There always is one, since the library catches whatever a thread does not.
    fn throw(&mut self) -> Outcome<()> {
        let exception = self.pop()?;
        // Throwing null throws a NullPointerException.
        self.machine.heap.get(exception)?;

        let Handler { frames, stack, target } = self.thread.handlers.pop().or_invalid()?;
        let kept = self.thread.frames.len().min(frames as usize);
        for frame in self.thread.frames.split_off(kept) {
            self.end_initializer(frame, Initialization::Failed);
        }

        debug_assert!(stack as usize <= self.thread.stack.len(), "operands from before a `try` are gone");
        self.thread.stack.truncate(stack as usize);
        self.thread.stack.push(exception);
        self.frame()?.next = target;
        Ok(())
    }

    // --- classes and objects ---

    /// Starts a class's static initializer, the first time.
    ///
    /// Other threads wait for the initializer, but its own thread sees the class as it is so far (JLS 12.4.2).
    fn initialize(&mut self, class: u32) -> Outcome<()> {
        match *self.machine.initializations.get(class as usize).or_invalid()? {
            Initialization::Pending => {
                self.call(self.class(class)?.initializer.or_invalid()?)?;
                self.machine.initializations[class as usize] = Initialization::Running(self.thread_number);
            }
            Initialization::Running(thread) if thread != self.thread_number => {
                // The thread repeats this instruction when it wakes.
                self.frame()?.next -= 1;
                self.thread.runs_at_us = Some(self.end_us() + INITIALIZER_POLL_US);
                self.thread.is_parked = true;
                self.request_check();
            }
            Initialization::Failed => {
                return Err(Fault::Abort(message!("java-failed-class", name = self.class(class)?.name)));
            }
            Initialization::Running(_) | Initialization::Done => {}
        }
        Ok(())
    }

    /// If `frame` belongs to a static initializer, records its outcome and returns true.
    fn end_initializer(&mut self, frame: Frame, outcome: Initialization) -> bool {
        let class = self
            .code
            .functions
            .get(frame.function as usize)
            .and_then(|function| function.initializes);
        let Some(state) = class.and_then(|class| self.machine.initializations.get_mut(class as usize)) else {
            return false;
        };

        debug_assert!(
            matches!(*state, Initialization::Running(thread) if thread == self.thread_number),
            "a class is initialized once"
        );
        *state = outcome;
        true
    }

    pub(crate) fn class(&self, class: u32) -> Outcome<&'a Class> {
        self.code.classes.get(class as usize).or_invalid()
    }

    pub(crate) fn is_subtype(&self, class: u32, supertype: u32) -> Outcome<bool> {
        Ok(self.class(class)?.supertypes.binary_search(&supertype).is_ok())
    }

    /// Checks that a value can be assigned to the class `to`. If it cannot, returns the number of its actual class as
    /// an `int`, which is the argument of the library function that throws.
    pub(crate) fn class_unless_assignable(&self, value: Value, to: u32) -> Outcome<Option<Value>> {
        let Value::Object(_) = value else { return Ok(None) };
        let class = self.machine.heap.get(value)?.class;
        if self.is_subtype(class, to)? { Ok(None) } else { Ok(Some(Value::Int(class as i32))) }
    }

    /// Counts work on this many bytes as instructions.
    pub(crate) fn charge(&mut self, bytes: usize) {
        self.instructions += (bytes / BYTES_PER_INSTRUCTION) as u64;
    }

    pub(crate) fn allocate(&mut self, class: u32, content: Content) -> Value {
        self.charge(content.bytes());
        let object = self.machine.heap.allocate(class, content);
        if self.machine.heap.needs_collection() {
            self.request_check();
        }
        object
    }

    /// The object of a string literal. Equal literals share the object that `intern` returns (JLS 3.10.5).
    fn literal(&mut self, index: usize) -> Outcome<Value> {
        if self.machine.literals.get(index) == Some(&Value::Null) {
            let string = self.string_of(self.code.strings.get(index).or_invalid()?.clone());
            self.machine.literals[index] = self.intern(string)?;
        }
        self.machine.literals.get(index).copied().or_invalid()
    }

    /// Creates an array of the array type `class`, with one length for each dimension that is allocated.
    pub(crate) fn new_array(&mut self, class: u32, lengths: &[Value]) -> Outcome<Value> {
        // Every length is checked first, so `new int[0][-1]` throws (JLS 15.10.2).
        if let Some(negative) = lengths.iter().find(|length| matches!(length, Value::Int(..0))) {
            return Err(Fault::Raise(self.code.well_known.negative_size, vec![*negative]));
        }

        let (Some(element), [Value::Int(length), row_lengths @ ..]) = (self.class(class)?.element, lengths) else {
            return Err(Fault::Invalid);
        };
        let mut content = Content::array(element, *length as usize)?;
        // An array of several dimensions gets a new array for each row.
        if !row_lengths.is_empty()
            && let Content::Values(rows) = &mut content
            && let Element::Class(row_class) = element
        {
            for row in rows {
                *row = self.new_array(row_class, row_lengths)?;
                // No collection can run within an instruction, so the heap may still hold garbage. The limit leaves
                // room for that.
                if self.machine.heap.bytes() > 3 * HEAP_BYTES_MAX {
                    return Err(Fault::OutOfMemory);
                }
            }
        }
        Ok(self.allocate(class, content))
    }

    fn checked_index(&self, array: Value, index: Value) -> Outcome<usize> {
        let length = self.machine.heap.get(array)?.content.len();
        let Value::Int(at) = index else { return Err(Fault::Invalid) };
        let outside = || Fault::Raise(self.code.well_known.index_out_of_bounds, vec![index, Value::Int(length as i32)]);
        usize::try_from(at).ok().filter(|at| *at < length).ok_or_else(outside)
    }

    fn put_element(&mut self) -> Outcome<()> {
        let value = self.pop()?;
        let index = self.pop()?;
        let array = self.pop()?;
        let index = self.checked_index(array, index)?;

        // An `Object[]` may be a `String[]`, so a store is checked when it runs (JLS 10.5).
        if let Some(Element::Class(element)) = self.class(self.machine.heap.get(array)?.class)?.element
            && let Some(actual) = self.class_unless_assignable(value, element)?
        {
            return Err(Fault::Raise(self.code.well_known.array_store, vec![actual]));
        }

        self.machine
            .heap
            .get_mut(array)?
            .content
            .set(index, value)
            .or_invalid()
    }
}
