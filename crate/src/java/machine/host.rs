//! What a machine needs from the code that drives it, and the values that pass between them.

use serde::{Deserialize, Serialize};

use super::heap::Content;
use super::interpreter::Slice;
use super::{OrInvalid, Outcome};
use crate::java::bytecode::{Element, Value};

/// The limit for nested arrays in an argument, since an array can contain itself.
const DATA_DEPTH_MAX: usize = 16;

pub(crate) trait Host {
    /// Receives exactly what was printed, which need not be whole lines.
    fn print(&mut self, stream: Stream, text: &str);

    /// Runs a `static native` method of the library outside `Vm`. It must not block.
    fn call(&mut self, method: &str, arguments: Vec<Data>, caller: Caller) -> Data;
}

/// A value that passes to or from the host: a primitive or its box, a string, a `byte[]`, or an array of references.
/// Any other object becomes `Null`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Data {
    Null,
    Bool(bool),
    Int(i32),
    Long(i64),
    Text(String),
    Bytes(Vec<u8>),
    List(Vec<Data>),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Stream {
    Out,
    Error,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Caller {
    pub thread: u32,
    /// The innermost visible line.
    pub line: Option<Location>,
}

/// A line of a Java program.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct Location {
    /// An index into the program's sources.
    pub source: usize,
    /// The line, counted from 1.
    pub line: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Clock {
    /// The monotonic time in microseconds.
    pub us: u64,
    pub epoch_ms: i64,
}

impl Slice<'_> {
    pub(super) fn call_host(&mut self, method: u32, count: u16) -> Outcome<Value> {
        let values = self.thread.stack.split_off(self.base_of(count.into())?);
        let arguments = values
            .into_iter()
            .map(|value| self.export(value, 0))
            .collect::<Outcome<_>>()?;

        let caller = Caller { thread: self.thread_number, line: self.thread.location(self.code) };
        let method = self.code.host_methods.get(method as usize).or_invalid()?;
        let result = self.host.call(method, arguments, caller);
        Ok(self.import(result))
    }

    /// Copies a value out of the heap, for the host.
    fn export(&mut self, value: Value, depth: usize) -> Outcome<Data> {
        let object = match value {
            Value::Int(number) => return Ok(Data::Int(number)),
            Value::Long(number) => return Ok(Data::Long(number)),
            Value::Object(_) if depth < DATA_DEPTH_MAX => self.machine.heap.get(value)?,
            _ => return Ok(Data::Null),
        };

        let well_known = &self.code.well_known;
        let class = object.class;
        let object_bytes = object.content.bytes();
        // A box has its value in its first field.
        let data = match (&object.content, object.content.get(0)) {
            _ if class == well_known.string => Data::Text(self.machine.heap.text(value)?),
            (Content::Bytes(bytes), _) => Data::Bytes(bytes.clone()),
            (_, Some(inner)) if class == well_known.boolean => Data::Bool(inner != Value::Int(0)),
            (_, Some(inner)) if class == well_known.integer || class == well_known.long => self.export(inner, depth)?,
            (Content::Values(items), _) if matches!(self.class(class)?.element, Some(Element::Class(_))) => Data::List(
                items
                    .clone()
                    .into_iter()
                    .map(|item| self.export(item, depth + 1))
                    .collect::<Outcome<_>>()?,
            ),
            _ => Data::Null,
        };

        self.charge(object_bytes);
        Ok(data)
    }

    /// Copies the host's data into the heap.
    fn import(&mut self, data: Data) -> Value {
        let well_known = &self.code.well_known;
        let (class, value) = match data {
            Data::Null => return Value::Null,
            Data::Bool(value) => (well_known.boolean, value.into()),
            Data::Int(value) => (well_known.integer, Value::Int(value)),
            Data::Long(value) => (well_known.long, Value::Long(value)),
            Data::Text(text) => return self.string(&text),
            Data::Bytes(bytes) => return self.allocate(well_known.byte_array, Content::Bytes(bytes)),
            Data::List(items) => {
                let items = items.into_iter().map(|item| self.import(item)).collect();
                return self.allocate(well_known.object_array, Content::Values(items));
            }
        };
        self.allocate(class, Content::Values(vec![value]))
    }
}
