//! The part of overload resolution that needs code: where the types leave a tie, it tries to compile the lambdas.
//!
//! For example, `executor.submit(() -> work())` fits both `submit(Callable)` and `submit(Runnable)` by its shape. If
//! `work` is `void`, the lambda compiles only as a `Runnable`.
//!
//! A *removed* method is one that only older releases have. The library declares it, so that a call of it gets a
//! helpful error, which may name a replacement.

use super::Translator;
use super::calls::Argument;
use super::expressions::Typed;
use super::operators::constant_text;
use crate::java::compiler::symbols::MethodId;
use crate::java::compiler::typing::{ArgumentType, Candidates, Phase, RankedMethod, Resolution, Selected, Tie};
use crate::java::compiler::{Checked, Error, ReferenceKind};
use crate::java::syntax::tree::Position;

/// Selects the overload for a call, and records the reference to it.
///
/// A lambda that had to be compiled for this is replaced by its code in `arguments`.
pub(crate) fn select<'a>(
    cx: &mut Translator<'_, 'a>,
    at: Position,
    candidates: &Candidates,
    arguments: &mut [Argument<'a>],
) -> Checked<Selected> {
    // A removed method must not make a valid call ambiguous, so it counts only if no other one fits.
    let selected = match candidates.without_removed(cx.symbols) {
        None => resolve(cx, at, candidates, arguments)?,
        Some(present) => match resolve(cx, at, &present, arguments) {
            Ok(selected) => selected,
            // If no removed method fits either, the first error is reported.
            Err(error) => resolve(cx, at, candidates, arguments).map_err(|_| error)?,
        },
    };

    check_callable(cx, at, candidates, &selected, arguments)?;
    record_reference(cx, at, &selected, arguments);
    Ok(selected)
}

/// Fails if the selected method cannot be called here.
///
/// The error for a removed method with a replacement is only recorded. Compilation then continues, so that one
/// correction can cover all calls of that method.
fn check_callable(
    cx: &mut Translator<'_, '_>,
    at: Position,
    candidates: &Candidates,
    selected: &Selected,
    arguments: &[Argument<'_>],
) -> Checked<()> {
    let place = cx.resolver.place();
    let Some(message) = candidates.refusal(cx.symbols, place, selected.method, &types(arguments)) else {
        return Ok(());
    };

    let removal = cx
        .symbols
        .method(selected.method)
        .declaration
        .modifiers
        .removal
        .clone();
    let error = Error { removal, ..place.error(at, message) };
    if error.removal.is_none() {
        return Err(error);
    }
    cx.findings.errors.push(error);
    Ok(())
}

/// Records the call among the program's references, with what is known about its arguments.
fn record_reference(cx: &mut Translator<'_, '_>, at: Position, selected: &Selected, arguments: &[Argument<'_>]) {
    let owner = cx.symbols.method(selected.method).owner;
    let declaration = cx.symbols.method(selected.method).declaration;
    cx.add_reference(at, ReferenceKind::Call, owner, &declaration.name, declaration.at);

    // Each argument has left one operand in the data flow.
    let inputs = cx.findings.flow.last_operands(arguments.len());
    if let Some(reference) = cx.last_reference(at) {
        reference.inputs = inputs;
        reference.arguments = arguments.iter().map(constant).collect();
    }
}

/// The text of an argument, if it is a constant.
pub(crate) fn constant(argument: &Argument<'_>) -> Option<String> {
    let Argument::Typed(typed) = argument else { return None };
    Some(String::from_utf16_lossy(&constant_text(typed)?))
}

fn types<'t>(arguments: &'t [Argument<'_>]) -> Vec<ArgumentType<'t>> {
    arguments.iter().map(Argument::argument_type).collect()
}

/// Selects among the candidates by the types of the arguments, or else by their lambdas.
fn resolve<'a>(
    cx: &mut Translator<'_, 'a>,
    at: Position,
    candidates: &Candidates,
    arguments: &mut [Argument<'a>],
) -> Checked<Selected> {
    let resolution = candidates.resolve(cx.symbols, cx.inference, &types(arguments));
    match resolution {
        Ok(Resolution::Selected(selected)) => Ok(selected),
        Ok(Resolution::Tie(tie)) => break_tie(cx, at, candidates, tie, arguments),
        Err(message) => cx.error(at, message),
    }
}

/// Takes the first of the tied methods for which the lambdas compile, and replaces the lambdas by their code.
///
/// The call is ambiguous if that method may not be the one that javac takes. If the lambdas compile for no method,
/// their first error is reported.
fn break_tie<'a>(
    cx: &mut Translator<'_, 'a>,
    at: Position,
    candidates: &Candidates,
    Tie { methods, phase, ambiguity }: Tie,
    arguments: &mut [Argument<'a>],
) -> Checked<Selected> {
    let argument_types = types(arguments);
    let mut first_error = None;
    for tied in &methods {
        // A rival is a method of the same rank that is declared later. If the lambdas also compile for a rival, Java
        // would decide by their result types (JLS 15.12.2.5), and that rule is not implemented.
        let is_rival = |other: &&RankedMethod| other.rank == tied.rank && other.method > tied.method;
        let compiles_for_rival = methods
            .iter()
            .filter(is_rival)
            .any(|rival| compiles_with(cx, candidates, rival.method, phase, arguments));

        let snapshot = cx.inference.snapshot();
        let Some(selected) = candidates.apply(cx.symbols, cx.inference, tied.method, &argument_types, phase) else {
            continue;
        };
        let compiled = match try_functions(cx, &selected, arguments) {
            Ok(compiled) => compiled,
            Err(error) => {
                first_error = first_error.or(Some(error));
                cx.inference.roll_back(snapshot);
                continue;
            }
        };

        // A guess is a method that applies only because a wildcard was leniently accepted.
        if compiles_for_rival || selected.is_guess {
            return cx.error(at, ambiguity);
        }
        for (index, typed) in compiled {
            arguments[index] = Argument::Typed(typed);
        }
        return Ok(selected);
    }

    match first_error {
        Some(error) => Err(error),
        None => cx.error(at, ambiguity),
    }
}

/// Whether `method` applies to the arguments, and their lambdas compile for it. What this infers is rolled back.
fn compiles_with<'a>(
    cx: &mut Translator<'_, 'a>,
    candidates: &Candidates,
    method: MethodId,
    phase: Phase,
    arguments: &[Argument<'a>],
) -> bool {
    let snapshot = cx.inference.snapshot();
    let applied = candidates.apply(cx.symbols, cx.inference, method, &types(arguments), phase);
    let compiles = applied.is_some_and(|applied| try_functions(cx, &applied, arguments).is_ok());
    cx.inference.roll_back(snapshot);
    compiles
}

/// Compiles each lambda as an argument of the selected method, and returns it with its index.
fn try_functions<'a>(
    cx: &mut Translator<'_, 'a>,
    selected: &Selected,
    arguments: &[Argument<'a>],
) -> Checked<Vec<(usize, Typed)>> {
    let mut compiled = Vec::new();
    for (index, argument) in arguments.iter().enumerate() {
        if let Argument::Function(function) = argument {
            let parameter = selected.parameter(index);
            compiled.push((index, function.compile(cx, parameter)?));
        }
    }
    Ok(compiled)
}
