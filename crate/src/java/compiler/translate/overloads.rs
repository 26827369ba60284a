//! The part of overload resolution that needs code: where the types leave a tie, it tries to compile the lambdas.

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
pub fn select<'a>(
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

    let replacement = cx
        .symbols
        .method(selected.method)
        .declaration
        .modifiers
        .replacement
        .clone();
    let error = Error { replacement, ..place.error(at, message) };
    if error.replacement.is_none() {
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
pub fn constant(argument: &Argument<'_>) -> Option<String> {
    let Argument::Typed(typed) = argument else { return None };
    Some(String::from_utf16_lossy(&constant_text(typed)?))
}

fn types<'t>(arguments: &'t [Argument<'_>]) -> Vec<ArgumentType<'t>> {
    arguments.iter().map(Argument::argument_type).collect()
}

/// Selects among the candidates. If their types leave a tie, it takes the first method for which the lambdas compile.
fn resolve<'a>(
    cx: &mut Translator<'_, 'a>,
    at: Position,
    candidates: &Candidates,
    arguments: &mut [Argument<'a>],
) -> Checked<Selected> {
    let types = types(arguments);
    let mut first_error = None;
    let Tie { methods, phase, ambiguity } = match candidates.resolve(cx.symbols, cx.inference, &types) {
        Ok(Resolution::Selected(selected)) => return Ok(selected),
        Ok(Resolution::Tie(tie)) => tie,
        Err(message) => return cx.error(at, message),
    };

    for candidate in &methods {
        // If the lambdas also compile for a later method of the same rank, Java would decide by their result types
        // (JLS 15.12.2.5). That rule is not implemented, so the call is then reported as ambiguous.
        let is_rival = |other: &&RankedMethod| other.rank == candidate.rank && other.method > candidate.method;
        let has_rival = methods
            .iter()
            .filter(is_rival)
            .any(|rival| compiles_with(cx, candidates, rival.method, phase, arguments));

        let snapshot = cx.inference.snapshot();
        let Some(selected) = candidates.apply(cx.symbols, cx.inference, candidate.method, &types, phase) else {
            continue;
        };
        match try_functions(cx, &selected, arguments) {
            // A method that applies only because a wildcard was leniently accepted may not be the one that javac takes.
            Ok(_) if has_rival || selected.is_guess => return cx.error(at, ambiguity),
            Ok(compiled) => {
                for (index, typed) in compiled {
                    arguments[index] = Argument::Typed(typed);
                }
                return Ok(selected);
            }
            Err(error) => first_error = first_error.or(Some(error)),
        }
        cx.inference.roll_back(snapshot);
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
