//! The methods of `steplog.Vm`, apart from those on text. `steplog/Vm.java` documents each of them.
//!
//! The library refers to a class or a thread by its number, as an `int`.

use super::heap::Content;
use super::interpreter::Slice;
use super::{Exit, Fault, OrInvalid, Outcome, Stream};
use crate::basics::message::message;
use crate::java::bytecode::{Element, Native, Value};

/// What a call to the operating system takes. A loop that waits for the clock then needs few iterations.
const SYSTEM_CALL_NS: u64 = 10_000;
/// The limit for the frames in a stack trace, as in a JVM.
const TRACE_FRAMES_MAX: usize = 1_024;
/// The most arguments that any native method has.
const ARGUMENTS_MAX: usize = 5;
/// The number by which the library names standard output.
const STANDARD_OUT: i32 = 1;

impl Slice<'_> {
    /// Runs a native method whose arguments are on the stack.
    pub(super) fn native(&mut self, native: Native) -> Outcome<()> {
        let base = self.base_of(native.arguments())?;
        let mut arguments = [Value::Null; ARGUMENTS_MAX];
        arguments[..native.arguments()].copy_from_slice(&self.thread.stack[base..]);
        self.thread.stack.truncate(base);

        // `Instantiate` calls the class's factory, which pushes the result when it returns.
        if let (Native::Instantiate, [Value::Int(class), ..]) = (native, arguments) {
            return self.call(self.class(class as u32)?.factory.or_invalid()?);
        }

        let result = self.evaluate(native, arguments)?;
        self.thread.stack.push(result);
        Ok(())
    }

    /// Runs a native method, and returns its result, which is null for a `void` one. Unused `arguments` are null.
    fn evaluate(&mut self, native: Native, arguments: [Value; ARGUMENTS_MAX]) -> Outcome<Value> {
        use Value::{Double, Float, Int, Long};
        // The library expects -1 for "none".
        let number = |found: Option<u32>| Int(found.map_or(-1, |number| number as i32));
        Ok(match (native, arguments) {
            (Native::ClassOf, [object, ..]) => number(Some(self.machine.heap.get(object)?.class)),
            (Native::ClassName, [Int(class), ..]) => self.string(&self.class(class as u32)?.name),
            (Native::SimpleName, [Int(class), ..]) => self.string(&self.class(class as u32)?.simple_name),
            (Native::IsSubtype, [Int(class), Int(supertype), ..]) => {
                self.is_subtype(class as u32, supertype as u32)?.into()
            }
            (Native::Superclass, [Int(class), ..]) => number(self.class(class as u32)?.superclass),
            (Native::FindPlugin, [name, ..]) => {
                let name = self.machine.heap.text(name)?;
                let found = self
                    .code
                    .classes
                    .iter()
                    .position(|class| class.factory.is_some() && class.name == name);
                number(found.map(|class| class as u32))
            }
            (Native::IdentityHash, [object, ..]) => {
                let hash = &mut self.machine.heap.get_mut(object)?.hash;
                if *hash == 0 {
                    // The hash has 31 random bits, of which one is set so that it is never 0.
                    *hash = (self.machine.rng.next_u64() >> 33) as i32 | (1 << 28);
                }
                Int(*hash)
            }
            (Native::Copy, [object, ..]) => {
                let object = self.machine.heap.get(object)?;
                self.allocate(object.class, object.content.clone())
            }
            (Native::ArrayLength, [array, ..]) => {
                let array = self.machine.heap.get(array)?;
                // An object that is no array has no element type, and gives -1.
                number(self.class(array.class)?.element.map(|_| array.content.len() as u32))
            }
            (Native::NewArrayLike, [array, length, ..]) => {
                self.new_array(self.machine.heap.get(array)?.class, &[length])?
            }
            (Native::ArrayCopy, [from, Int(source_start), to, Int(target_start), Int(length)]) => self
                .copy_elements(from, source_start, to, target_start, length)?
                .into(),
            (Native::DoubleBits, [Double(bits), ..]) => Long(bits.cast_signed()),
            (Native::BitsDouble, [Long(bits), ..]) => Double(bits.cast_unsigned()),
            (Native::FloatBits, [Float(bits), ..]) => Int(bits.cast_signed()),
            (Native::BitsFloat, [Int(bits), ..]) => Float(bits.cast_unsigned()),
            (Native::Math, [Int(function), Double(x), Double(y), ..]) => {
                math(function, f64::from_bits(x), f64::from_bits(y))
                    .or_invalid()?
                    .into()
            }
            (Native::Print, [Int(stream), text, ..]) => {
                let text = self.machine.heap.text(text)?;
                let stream = if stream == STANDARD_OUT { Stream::Out } else { Stream::Error };
                self.host.print(stream, &text);
                self.charge(text.len());
                self.spend(SYSTEM_CALL_NS);
                Value::Null
            }
            (Native::NanoTime, _) => Long((self.start.us * 1_000 + self.read_clock()).cast_signed()),
            (Native::CurrentTimeMillis, _) => Long(self.start.epoch_ms + (self.read_clock() / 1_000_000).cast_signed()),
            (Native::Random, _) => Long(self.machine.rng.next_u64().cast_signed()),
            (Native::Spawn, [thread, ..]) => {
                let running = Some(self.thread_number as usize);
                Int(self
                    .machine
                    .spawn(self.code.well_known.run_thread, Some(thread), running)? as i32)
            }
            (Native::CurrentThread, _) => self.thread.object.unwrap_or(Value::Null),
            (Native::SetCurrentThread, [thread, ..]) => *self.thread.object.insert(thread),
            (Native::Park, [Long(nanos), ..]) => self.park(nanos),
            (Native::Unpark, [Int(thread), ..]) => {
                // The running thread is not in the machine's list during its slice.
                if thread as u32 == self.thread_number {
                    self.thread.unpark()
                } else {
                    self.machine.wake(thread as u32)
                }
                Value::Null
            }
            (Native::SetHot, [Int(is_hot), ..]) => self.set_hot(is_hot != 0).into(),
            (Native::Spend, [Int(ns), ..]) => {
                self.spend(ns.unsigned_abs().into());
                Value::Null
            }
            // A fast path of the library takes the time of the instructions that it has skipped.
            (Native::Skipped, [Int(ns), ..]) => {
                self.add_work(ns.unsigned_abs().into());
                Value::Null
            }
            (Native::Halt, [Int(code), ..]) => {
                self.machine.exit = Some(Exit::Code(code));
                self.request_check();
                Value::Null
            }
            (Native::StackTrace, _) => self.stack_trace()?,
            (Native::Unsupported, [what, ..]) => {
                return Err(Fault::Abort(message!("java-unsupported", what = self.machine.heap.text(what)?)));
            }
            _ => self.evaluate_on_text(native, arguments)?,
        })
    }

    /// Returns the time since the slice began, in nanoseconds, and records whether the program itself has asked for it.
    fn read_clock(&mut self) -> u64 {
        // The top frame is the library's method, such as `System.nanoTime`. The one below it is the caller.
        let caller = self
            .thread
            .frames
            .iter()
            .nth_back(1)
            .and_then(|frame| self.code.functions.get(frame.function as usize));
        self.machine.has_read_clock |= caller.is_some_and(|function| function.origin.is_some());
        self.spend(SYSTEM_CALL_NS);
        self.elapsed_ns()
    }

    /// Parks the thread for `nanos`, or without a timeout if that is negative. With 0 it only lets other threads run.
    fn park(&mut self, nanos: i64) -> Value {
        let waits = nanos != 0;
        // An earlier `unpark` has left a permit, which ends this wait at once.
        if waits && self.thread.has_permit {
            self.thread.has_permit = false;
            return Value::Null;
        }

        self.add_work(SYSTEM_CALL_NS);
        let timeout_us = u64::try_from(nanos).ok().map(|nanos| nanos.div_ceil(1_000));
        self.thread.runs_at_us = timeout_us.map(|us| self.end_us() + us);
        self.thread.is_parked = true;
        if waits {
            // The limit on a debugger's stops counts from the thread's last wait.
            self.thread.stops = 0;
        }
        Value::Null
    }

    /// Copies elements between arrays. Returns false, and copies nothing, if a range or a type does not fit.
    fn copy_elements(
        &mut self,
        from: Value,
        source_start: i32,
        to: Value,
        target_start: i32,
        length: i32,
    ) -> Outcome<bool> {
        let source = self.machine.heap.get(from)?;
        let target = self.machine.heap.get(to)?;
        let source_element = self.class(source.class)?.element;
        let target_element = self.class(target.class)?.element;
        let [Ok(source_start), Ok(target_start), Ok(length)] =
            [source_start, target_start, length].map(usize::try_from)
        else {
            return Ok(false);
        };
        let Some(elements) = source.content.slice(source_start..source_start + length) else { return Ok(false) };

        let is_assignable = match (source_element, target_element, &elements) {
            (Some(Element::Class(_)), Some(Element::Class(class)), Content::Values(values)) => values
                .iter()
                .all(|value| matches!(self.class_unless_assignable(*value, class), Ok(None))),
            _ => source_element.is_some() && source_element == target_element,
        };

        self.charge(elements.bytes());
        if !is_assignable {
            return Ok(false);
        }

        let copied = self
            .machine
            .heap
            .get_mut(to)?
            .content
            .overwrite(target_start, &elements);
        Ok(copied.is_some())
    }

    /// An array with the class, method, file and line of each of the program's frames, the innermost first.
    fn stack_trace(&mut self) -> Outcome<Value> {
        let code = self.code;
        let mut parts = Vec::new();
        for frame in self.thread.frames.clone().iter().rev().take(TRACE_FRAMES_MAX) {
            let function = code.functions.get(frame.function as usize);
            let Some(origin) = function.and_then(|function| function.origin.as_ref()) else { continue };
            let texts = [&self.class(origin.class)?.name, &origin.method, &origin.file, &frame.line.number.to_string()];
            parts.extend(texts.map(|text| self.string(text)));
        }
        Ok(self.allocate(code.well_known.string_array, Content::Values(parts)))
    }
}

/// Computes the function of `Math` with this number.
///
/// It uses `libm`, because the results of the standard library depend on the platform.
fn math(function: i32, x: f64, y: f64) -> Option<f64> {
    Some(match function {
        0 => libm::sqrt(x),
        1 => libm::floor(x),
        2 => libm::ceil(x),
        3 => libm::rint(x),
        4 => libm::pow(x, y),
        5 => libm::exp(x),
        6 => libm::log(x),
        7 => libm::log10(x),
        8 => libm::sin(x),
        9 => libm::cos(x),
        10 => libm::tan(x),
        11 => libm::atan2(x, y),
        12 => libm::cbrt(x),
        13 => libm::hypot(x, y),
        _ => return None,
    })
}
