//! Queues the classes and functions that the machine itself uses. The compiler generates only what they reach.

use super::Translator;
use super::lambdas::new_lambda;
use crate::java::INTERNAL_PACKAGE;
use crate::java::bytecode::{Op, Primitive, WellKnown};
use crate::java::compiler::Checked;
use crate::java::compiler::emitter::{Code, code};
use crate::java::compiler::symbols::Type;

/// Queues the entry points. Returns what the machine uses, and the function that runs `main` if the program has one.
pub(crate) fn entry_points(cx: &mut Translator<'_, '_>, arguments: &[String]) -> Checked<(WellKnown, Option<u32>)> {
    cx.emitter.add_plugins(cx.symbols)?;
    Ok((well_known(cx)?, start(cx, arguments)?))
}

/// Queues the entry points of the code that all programs share.
pub(crate) fn common_entry_points(cx: &mut Translator<'_, '_>) -> Checked<()> {
    entry_points(cx, &[])?;
    internal(cx, "Common", "use").map(drop)
}

/// Generates the classes and functions that the machine needs to know by their numbers.
fn well_known(cx: &mut Translator<'_, '_>) -> Checked<WellKnown> {
    let mut class = |ty: Type| match ty.class() {
        Some(class) => cx.emitter.instantiate(cx.symbols, class, None),
        None => cx.emitter.class_number(cx.symbols, &ty),
    };
    let symbols = &*cx.symbols;
    let array = |element: Type| Type::Array(element.into());
    let [boolean, integer, long] = [Primitive::Boolean, Primitive::Int, Primitive::Long].map(Type::Primitive);
    // Arrays have the methods of `Object`, so it needs a method table.
    class(symbols.object());

    Ok(WellKnown {
        string: class(symbols.string()),
        boolean: class(symbols.boxed(&boolean)),
        long: class(symbols.boxed(&long)),
        integer: class(symbols.boxed(&integer)),
        byte_array: class(array(Type::Primitive(Primitive::Byte))),
        int_array: class(array(integer)),
        object_array: class(array(symbols.object())),
        string_array: class(array(symbols.string())),
        run_thread: internal(cx, "Launcher", "runThread")?,
        on_signal: internal(cx, "Launcher", "onSignal")?,
        thread_name: internal(cx, "Debugger", "threadName")?,
        object_text: internal(cx, "Debugger", "objectText")?,
        float_text: internal(cx, "Debugger", "floatText")?,
        double_text: internal(cx, "Debugger", "doubleText")?,
        null_pointer: internal(cx, "Runtime17", "nullPointer")?,
        division_by_zero: internal(cx, "Runtime17", "divisionByZero")?,
        index_out_of_bounds: internal(cx, "Runtime17", "indexOutOfBounds")?,
        negative_size: internal(cx, "Runtime17", "negativeSize")?,
        class_cast: internal(cx, "Runtime17", "classCast")?,
        array_store: internal(cx, "Runtime17", "arrayStore")?,
        stack_overflow: internal(cx, "Runtime17", "stackOverflow")?,
    })
}

/// Generates the function of the first thread, or returns `None` if the program has no `main`.
///
/// The function amounts to `Launcher.runMain(() -> main(arguments))`.
fn start(cx: &mut Translator<'_, '_>, arguments: &[String]) -> Checked<Option<u32>> {
    let Some(main) = cx.symbols.main_method() else { return Ok(None) };
    let load = |text: &String| Op::String(cx.emitter.string(&Vec::from_iter(text.encode_utf16()))).into();
    let arguments = arguments.iter().map(load).collect();
    let call = code![cx.emitter.array_of(cx.symbols, &cx.symbols.string(), arguments), cx.invoke_direct(main)?];

    // The lambda's function has one parameter, the lambda's object, and that object captures nothing.
    let run = cx.emitter.add_synthetic(1, call);
    let interface = cx.symbols.required(INTERNAL_PACKAGE, "Main")?;
    let captured_fields = 0;
    let object = new_lambda(cx, Type::raw(interface), captured_fields, run)?;
    let launch = Op::Call(internal(cx, "Launcher", "runMain")?);
    Ok(Some(cx.emitter.add_synthetic(0, code![object, launch])))
}

/// A function that calls a static method of the library's own package.
fn internal(cx: &mut Translator<'_, '_>, class: &str, name: &str) -> Checked<u32> {
    let method = cx.symbols.internal_method(class, name)?;
    let count = cx.symbols.method(method).signature.parameters.len() as u16;
    let call = (0..count)
        .map(Op::Load)
        .fold(Code::default(), Code::then)
        .then(cx.invoke_direct(method)?);
    Ok(cx.emitter.add_synthetic(count, call))
}
