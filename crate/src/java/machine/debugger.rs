//! Describes the threads and their variables. Java code such as `toString` runs on a clone of the machine, so that it
//! cannot change the program.
//!
//! A visible line is one of the listing, and not of the library or of hidden set-up. A stop is a pause before a
//! statement on such a line.

use serde::Serialize;

use super::heap::Content;
use super::interpreter::Slice;
use super::{Caller, Clock, Data, Host, Location, Machine, STOPS_MAX, Stream, Thread};
use crate::java::bytecode::{Address, DebugVariable, Element, Line, Origin, Primitive, Value};

const VALUE_CHARS_MAX: usize = 200;
/// How deeply nested arrays and fields are shown.
const DEPTH_MAX: usize = 3;
/// The limit for one call of a `toString`.
const CALL_INSTRUCTIONS_MAX: u64 = 150_000;
/// The limit for all calls of `toString` together.
const INSTRUCTIONS_MAX: u64 = 1_500_000;
const ELLIPSIS: &str = "…";

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct ThreadState {
    /// The thread's number, as in [`Caller::thread`].
    pub number: u32,
    pub name: String,
    /// The innermost visible line.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub line: Option<Location>,
    /// Whether the last stop was in this thread.
    pub is_current: bool,
    /// Whether the thread has made `STOPS_MAX` stops, so that it does not stop at lines until it next waits.
    pub skips_lines: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wait: Option<BlockedCall>,
    /// The variables in the frame of `line`: the locals, newest first, and then the fields.
    pub variables: Vec<Variable>,
}

/// The library method in which a thread is parked. For a monitor it is `Object` and `synchronized`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct BlockedCall {
    pub class: String,
    pub method: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until_us: Option<u64>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct Variable {
    pub name: String,
    pub value: String,
}

/// A host that ignores output and calls, so that inspecting a program has no effect.
struct NoHost;

impl Host for NoHost {
    fn print(&mut self, _: Stream, _: &str) {}

    fn call(&mut self, _: &str, _: Vec<Data>, _: Caller) -> Data {
        Data::Null
    }
}

/// Formats the values of variables.
struct Inspector<'a> {
    machine: &'a Machine,
    /// The clone on which Java code runs.
    clone: Machine,
    /// The thread on whose behalf that code runs, so that it can enter the thread's monitors.
    thread_number: usize,
    /// The number of instructions that have run on the clone so far.
    instructions: u64,
}

/// An element of an array, or a field of an object, that is to be shown.
struct Item {
    /// The text before the value, such as `name=`.
    prefix: String,
    /// The index in the object's content.
    index: usize,
    primitive: Option<Primitive>,
}

impl Machine {
    /// The live threads, `main` first.
    pub(crate) fn threads(&self) -> Vec<ThreadState> {
        if self.exit.is_some() {
            return Vec::new();
        }

        let clone = Machine { stops_at_lines: false, race_search: None, ..self.clone() };
        let mut inspector = Inspector { machine: self, clone, thread_number: 0, instructions: 0 };

        let mut states = Vec::new();
        for (number, thread) in self.threads.iter().enumerate() {
            if thread.frames.is_empty() {
                continue;
            }

            inspector.thread_number = number;
            let Some(name) = inspector.thread_name(thread) else { continue };
            states.push(ThreadState {
                number: number as u32,
                name,
                line: thread.location(&self.code),
                is_current: self.last_stopped_thread == Some(number),
                skips_lines: thread.stops == STOPS_MAX,
                wait: thread.is_parked.then(|| self.blocked_call(thread)),
                variables: inspector.variables(thread).unwrap_or_default(),
            });
        }
        states
    }

    /// The call in which a parked thread waits: the library method that the program's own code has called.
    ///
    /// If the program has called none, the thread waits to enter a monitor.
    fn blocked_call(&self, thread: &Thread) -> BlockedCall {
        let functions = thread
            .frames
            .iter()
            .rev()
            .filter_map(|frame| self.code.functions.get(frame.function as usize));
        // The library's functions have no origin. They are on top of the stack, and the program called the outermost.
        let called = functions
            .take_while(|function| function.origin.is_none())
            .filter_map(|function| function.name.as_ref())
            .last();
        let (class, method) = called
            .cloned()
            .unwrap_or_else(|| ("Object".into(), "synchronized".into()));
        BlockedCall { class, method, until_us: thread.runs_at_us }
    }
}

impl Inspector<'_> {
    /// The name of a thread. Only the main thread has a name without a `java.lang.Thread`.
    fn thread_name(&mut self, thread: &Thread) -> Option<String> {
        match thread.object {
            Some(object) => self.call(self.machine.code.well_known.thread_name, object),
            None if self.thread_number == 0 => Some("main".to_string()),
            None => None,
        }
    }

    /// The locals, newest first, and then the fields.
    fn variables(&mut self, thread: &Thread) -> Option<Vec<Variable>> {
        let Machine { code, heap, statics, .. } = self.machine;
        let (frame, function) = thread.visible_frame(code)?;
        let origin = function.origin.as_ref()?;

        let mut declared = locals_in_scope(origin, frame.line);
        let local_count = declared.len();
        declared.extend(&code.classes.get(origin.class as usize)?.variables);

        let slot_value = |slot: u16| thread.stack.get(frame.base as usize + usize::from(slot)).copied();
        let value_at = |address: Address| match address {
            Address::Local { slot, .. } => slot_value(slot),
            Address::Field(slot) => heap.get(slot_value(origin.this?)?).ok()?.content.get(slot.into()),
            Address::Static(index) => {
                // While a static initializer runs, a field that still has its default value has probably not been
                // initialized yet, so it is not shown.
                let value = statics.get(index as usize)?;
                let is_uninitialized =
                    function.initializes.is_some() && code.statics.get(index as usize) == Some(value);
                if is_uninitialized { None } else { Some(*value) }
            }
        };

        let mut variables = Vec::new();
        for (index, DebugVariable { name, primitive, address }) in declared.iter().enumerate() {
            let Some(value) = value_at(*address) else { continue };
            // A variable without a name is the compiler's own.
            if value == Value::Unset || name.is_empty() {
                continue;
            }

            let is_field = index >= local_count;
            let is_shadowed = is_field && declared[..local_count].iter().any(|local| local.name == *name);
            variables.push(Variable {
                name: if is_shadowed { format!("this.{name}") } else { name.clone() },
                value: shortened(self.show(value, *primitive, 0)),
            });
        }
        Some(variables)
    }

    /// The text of a value. `primitive` is its declared type, which tells a `boolean` or `char` from an `int`. `depth`
    /// is the number of arrays and objects around it.
    fn show(&mut self, value: Value, primitive: Option<Primitive>, depth: usize) -> String {
        let well_known = &self.machine.code.well_known;
        let text = match (value, primitive) {
            (Value::Int(number), Some(Primitive::Boolean)) => Some((number != 0).to_string()),
            (Value::Int(unit), Some(Primitive::Char)) => Some(quoted('\'', &[unit as u16])),
            (Value::Int(number), _) => Some(number.to_string()),
            (Value::Long(number), _) => Some(number.to_string()),
            (Value::Null | Value::Unset, _) => Some("null".into()),
            // Only the library can format a floating-point number as Java does.
            (Value::Float(_), _) => self.call(well_known.float_text, value),
            (Value::Double(_), _) => self.call(well_known.double_text, value),
            (Value::Object(_), _) => self.show_object(value, depth),
        };
        text.unwrap_or_else(|| ELLIPSIS.into())
    }

    /// The text of an object: `"a string"`, `[1, 2]`, the result of its own `toString`, or `Point{x=1, y=2}`.
    fn show_object(&mut self, value: Value, depth: usize) -> Option<String> {
        let Machine { code, heap, .. } = self.machine;
        let object = heap.get(value).ok()?;
        let class = code.classes.get(object.class as usize)?;
        if object.class == code.well_known.string {
            return Some(quoted('"', heap.chars(value).ok()?));
        }

        let mut items = Vec::new();
        if let Some(element) = class.element {
            let primitive = if let Element::Primitive(primitive) = element { Some(primitive) } else { None };
            for index in 0..object.content.len().min(VALUE_CHARS_MAX) {
                items.push(Item { prefix: String::new(), index, primitive });
            }
            return Some(self.append_items("[".into(), &object.content, items, depth)? + "]");
        }

        // A class without a label has a `toString` of its own.
        let Some(label) = &class.label else { return self.call(code.well_known.object_text, value) };
        for DebugVariable { name, primitive, address } in &class.variables {
            if let Address::Field(slot) = address {
                items.push(Item { prefix: format!("{name}="), index: usize::from(*slot), primitive: *primitive });
            }
        }
        if items.is_empty() {
            return Some(label.clone());
        }
        Some(self.append_items(format!("{label}{{"), &object.content, items, depth)? + "}")
    }

    /// Appends `items` of an object's `content` to `text`, with commas. Past a limit, an ellipsis replaces the rest.
    fn append_items(&mut self, mut text: String, content: &Content, items: Vec<Item>, depth: usize) -> Option<String> {
        for (position, Item { prefix, index, primitive }) in items.into_iter().enumerate() {
            if position > 0 {
                text += ", ";
            }
            if depth == DEPTH_MAX || text.len() > VALUE_CHARS_MAX {
                text += ELLIPSIS;
                break;
            }
            text.extend([prefix, self.show(content.get(index)?, primitive, depth + 1)]);
        }
        Some(text)
    }

    /// Calls a function of `steplog.Debugger` on the clone, and returns the string that it returns.
    ///
    /// Returns `None` if the function returns null, blocks, throws or runs for too long.
    fn call(&mut self, function: u32, argument: Value) -> Option<String> {
        let code = &self.machine.code;
        let object = self.machine.threads.get(self.thread_number)?.object;
        let mut thread = Thread { stack: vec![argument], object, ..Thread::default() };
        thread.enter(code, function).ok()?;

        let limit = INSTRUCTIONS_MAX.min(self.instructions + CALL_INSTRUCTIONS_MAX);
        // An earlier call may have dropped the last reference to an object that is still to be shown.
        self.clone.heap.keep_garbage();

        while !thread.frames.is_empty() {
            if thread.is_parked {
                return None;
            }

            // The exit is cleared, so that later calls can still run on the clone.
            let has_exited = self.clone.exit.take().is_some();
            // Only `object_text` is limited, since it runs the program's `toString` methods.
            let is_over_limit = self.instructions >= limit && function == code.well_known.object_text;
            if has_exited || is_over_limit {
                return None;
            }

            let now = Clock { us: self.machine.busy_until_us, epoch_ms: 0 };
            let mut host = NoHost;
            let mut slice = Slice::new(&mut self.clone, code, &mut thread, self.thread_number as u32, now, &mut host);
            let outcome = slice.run();
            self.instructions += slice.instructions;
            outcome.ok()?;
        }

        self.clone.heap.text(thread.stack.pop()?).ok()
    }
}

/// The local variables that are in scope on a line, newest first. Each links to the one declared before it.
fn locals_in_scope(origin: &Origin, line: Line) -> Vec<&DebugVariable> {
    let mut locals = Vec::new();
    let mut next = line.variable;
    while let Some(local) = next.and_then(|index| origin.variables.get(usize::from(index))) {
        next = if let Address::Local { previous, .. } = local.address { previous } else { None };
        locals.push(local);
    }
    locals
}

/// UTF-16 text as a Java literal. Text that is too long to be shown anyway is left out.
fn quoted(quote: char, units: &[u16]) -> String {
    let mut text = String::from(quote);
    // A character has at most two units.
    for c in char::decode_utf16(units.iter().copied().take(2 * VALUE_CHARS_MAX)) {
        match c.unwrap_or(char::REPLACEMENT_CHARACTER) {
            '\n' => text += "\\n",
            '\t' => text += "\\t",
            c if c == quote || c == '\\' => text.extend(['\\', c]),
            c if c < ' ' => text += &format!("\\u{:04x}", c as u32),
            c => text.push(c),
        }
    }
    text.push(quote);
    text
}

fn shortened(text: String) -> String {
    match text.chars().nth(VALUE_CHARS_MAX) {
        Some(_) => text.chars().take(VALUE_CHARS_MAX - 1).collect::<String>() + ELLIPSIS,
        None => text,
    }
}
