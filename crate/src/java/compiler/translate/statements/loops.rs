//! Compiles `while`, `do`, `for` and for-each loops.
//!
//! All of them get the same layout, in which each kind leaves out some parts:
//!
//! ```text
//! start
//! top:         test_before, enter, body
//! on_continue: steps, test_after, jump to top
//! on_break:
//! ```
//!
//! A test that fails jumps to the end, as a `break` does. `names` are the labels that the source has before a loop.
//!
//! A loop also marks the *references* inside it, which are the recorded uses of fields and methods. From those marks,
//! a later analysis guesses how often a call such as `poll` or `send` runs.

use super::{CompiledStatement, Statements, Target};
use crate::basics::message::message;
use crate::java::bytecode::{Op, Operator, Value};
use crate::java::compiler::Checked;
use crate::java::compiler::data_flow::Holder;
use crate::java::compiler::emitter::{Code, Step, code};
use crate::java::compiler::resolver::Local;
use crate::java::compiler::symbols::{ClassId, Type};
use crate::java::compiler::translate::Translator;
use crate::java::compiler::translate::expressions::Typed;
use crate::java::syntax::tree::*;

/// The syntax of a `while`, `do` or `for` loop.
pub(super) struct ConditionalLoop<'a> {
    pub start: &'a [Statement],
    pub condition: Option<&'a Expression>,
    pub steps: &'a [Statement],
    pub body: &'a Statement,
    /// Whether the condition comes before the body, which it does except in a `do` loop.
    pub tests_first: bool,
}

/// The code around a loop's body, in the order in which one iteration runs it.
struct LoopParts {
    test_before: Option<Code>,
    /// Assigns the variable of a for-each loop.
    enter: Code,
    steps: Code,
    test_after: Option<Code>,
}

/// The code with which a for-each loop walks an array or an `Iterable`.
struct Iteration {
    start: Code,
    has_next: Code,
    next: Typed,
    step: Code,
}

/// The code of a loop, without its `start`.
struct CompiledLoop {
    code: Code,
    has_break: bool,
    /// Whether the loop has a test after its body, and the body can reach it.
    reaches_test_after: bool,
}

/// The compiled condition of a `while`, `do` or `for` loop.
#[derive(Default)]
struct LoopCondition {
    /// `None` if the loop has no condition, or the constant `true`. It then completes only by a `break` (JLS 14.22).
    test: Option<Code>,
    /// The variables of the condition's patterns that have a value when the condition is false.
    bindings_when_false: Vec<Local>,
}

impl<'a> Statements<'_, '_, 'a> {
    /// Compiles a `while`, `do` or `for` loop.
    ///
    /// It also returns the variables of patterns that have a value after the loop, such as the `s` of
    /// `while (!(o instanceof String s))` (JLS 6.3.2.3).
    pub(super) fn conditional_loop(
        &mut self,
        names: Vec<Name>,
        ConditionalLoop { start, condition, steps, body, tests_first }: ConditionalLoop<'a>,
    ) -> Checked<(CompiledStatement, Vec<Local>)> {
        let start_code = self.sequence(start)?.code;
        let first_reference = self.cx.findings.references.len();

        let LoopCondition { test, bindings_when_false } = match condition {
            Some(condition) => self.loop_condition(condition, tests_first)?,
            None => LoopCondition::default(),
        };
        let may_skip_body = test.is_some() && tests_first;

        let steps_code = self.sequence(steps)?.code;
        let (test_before, test_after) = if tests_first { (test, None) } else { (None, test) };
        let parts = LoopParts { test_before, enter: Code::default(), steps: steps_code, test_after };
        let CompiledLoop { code, has_break, reaches_test_after } = self.loop_body(names, body, parts)?;

        // A loop such as `for (…; i < n; i++)` is taken to run a given number of times. Any other loop is *open*: it
        // runs until something happens. One such as `while (true)` or `while (running)` is even taken to be *endless*.
        let has_comparison = condition.is_some_and(|condition| matches!(condition.kind, ExpressionKind::Binary(..)));
        let is_counting = has_comparison && !steps.is_empty();
        let is_open = !is_counting || has_break;
        let is_endless = !has_comparison && !has_break;
        for reference in &mut self.cx.findings.references[first_reference..] {
            reference.is_in_open_loop |= is_open;
            reference.is_in_endless_loop |= is_endless;
        }

        // A `break` leaves the loop without the condition being false.
        let bindings_after = if has_break { Vec::new() } else { bindings_when_false };
        let completes = has_break || reaches_test_after || may_skip_body;
        Ok((CompiledStatement { code: start_code.then(code), completes }, bindings_after))
    }

    /// Compiles a loop's condition. If it is tested before the body, it brings its pattern variables into scope.
    fn loop_condition(&mut self, condition: &'a Expression, tests_first: bool) -> Checked<LoopCondition> {
        let Typed { at, code, constant, bindings, .. } = self.cx.condition(condition)?;
        let is_always_true = matches!(constant, Some(Constant::Number(_, value)) if value == Value::from(true));
        if is_always_true {
            return Ok(LoopCondition { test: None, bindings_when_false: bindings.when_false });
        }

        let test = code![self.cx.statement_line(at), code];
        if tests_first {
            self.cx.resolver.add_locals(&bindings.when_true);
        }
        Ok(LoopCondition { test: Some(test), bindings_when_false: bindings.when_false })
    }

    pub(super) fn for_each(
        &mut self,
        names: Vec<Name>,
        variable: &'a Variable,
        iterable: &'a Expression,
        body: &'a Statement,
    ) -> Checked<CompiledStatement> {
        let first_operand = self.cx.findings.flow.next_operand();
        let walked = self
            .cx
            .value(iterable, None)
            .map_err(|error| self.cx.with_iterable_type(error, iterable, variable))?;
        let at = variable.at;
        let Iteration { start, has_next, next, step } = iteration(self.cx, at, walked)?;

        // `var` takes the type of the elements.
        let declared = if variable.declared.is_some() {
            self.cx.symbols.declared_type(variable, self.cx.resolver.place())?
        } else {
            next.ty.clone()
        };
        let test = code![self.cx.statement_line(at), has_next];
        let next_code = self.cx.coerce_to_code(next, &declared)?;
        let local = self.cx.declare_variable(variable, declared)?;
        // In the data flow, the variable's value comes from all that `iterable` has read since `first_operand`.
        let no_line = None;
        self.cx
            .findings
            .flow
            .define(Holder::Variable(local.variable), first_operand, no_line);

        let enter = code![next_code, Op::Store(local.slot)];
        let parts = LoopParts { test_before: Some(test), enter, steps: step, test_after: None };
        let compiled = self.loop_body(names, body, parts)?;
        Ok(CompiledStatement::normal(start.then(compiled.code)))
    }

    /// Compiles a loop's body, and lays it out together with the other `parts`.
    fn loop_body(&mut self, names: Vec<Name>, body: &'a Statement, parts: LoopParts) -> Checked<CompiledLoop> {
        let LoopParts { test_before, enter, steps, test_after } = parts;
        let on_break = self.cx.frame.new_label();
        let on_continue = self.cx.frame.new_label();
        // This is bound where `on_break` is. It is a separate label, so that a failed test does not count as a `break`.
        let on_failed_test = self.cx.frame.new_label();

        let CompiledStatement { code: mut body, completes } =
            self.within(Target::Loop { names, on_break, on_continue }, |this| this.statement(body))?;
        // `bind` puts a label at the current end of the code, and returns whether anything jumps to it.
        let has_continue = body.bind(on_continue);
        let reaches_end_of_body = completes || has_continue;
        let reaches_test_after = reaches_end_of_body && test_after.is_some();

        // If the test is true, it jumps over the exit.
        let exit_unless =
            |test: Option<Code>| test.map(|test| code![test, Op::JumpIf(true, 1), Step::exit(on_failed_test)]);
        let end_iteration = self.cx.frame.is_user_code().then_some(Op::EndIteration);
        let mut code = code![exit_unless(test_before), enter, body, end_iteration, steps, exit_unless(test_after)];
        // Jump back to the top: over all the code, and over this jump itself.
        code.push(Op::Jump(-code.len() - 1));
        code.bind(on_failed_test);
        let has_break = code.bind(on_break);
        Ok(CompiledLoop { code, has_break, reaches_test_after })
    }
}

/// The code that walks a value, which must be an array or an `Iterable`.
fn iteration(cx: &mut Translator<'_, '_>, at: Position, walked: Typed) -> Checked<Iteration> {
    // This slot holds the array or the iterator.
    let slot = cx.frame.new_slot();
    let iterable_class = cx.symbols.required("java.lang", "Iterable")?;
    let Type::Array(element) = &walked.ty else { return by_iterator(cx, at, walked, iterable_class, slot) };

    let index = cx.frame.new_slot();
    let element = cx.symbols.readable(element);
    Ok(Iteration {
        start: code![cx.object_code(walked), Op::Store(slot), Op::Push(Value::Int(0)), Op::Store(index)],
        has_next: code![Op::Load(index), Op::Load(slot), Op::ArrayLength, Op::Binary(Operator::Less)],
        next: Typed::new(at, code![Op::Load(slot), Op::Load(index), Op::GetElement], element),
        step: code![Op::Load(index), Op::Push(Value::Int(1)), Op::Binary(Operator::Add), Op::Store(index)],
    })
}

/// The code that walks an `Iterable`, and keeps its iterator in `slot`.
fn by_iterator(
    cx: &mut Translator<'_, '_>,
    at: Position,
    walked: Typed,
    iterable_class: ClassId,
    slot: u16,
) -> Checked<Iteration> {
    let not_iterable = || cx.error(walked.at, message!("java-not-iterable", found = cx.symbols.text(&walked.ty)));
    let Some(as_iterable) = cx.symbols.as_ancestor(&walked.ty, iterable_class) else { return not_iterable() };
    let iterator_method = cx.symbols.required_method(&walked.ty, "iterator", Some(&[]))?;
    if cx.symbols.method(iterator_method).is_static() {
        return not_iterable();
    }

    let iterator_type = Type::raw(cx.symbols.required("java.util", "Iterator")?);
    let null_message = cx.null_message(&walked, iterator_method);
    let start = code![cx.object_code(walked), null_message, cx.invoke_virtual(iterator_method)?, Op::Store(slot)];
    let mut call = |name| -> Checked<Code> {
        let method = cx.symbols.required_method(&iterator_type, name, None)?;
        Ok(code![Op::Load(slot), cx.invoke_virtual(method)?])
    };
    let has_next = call("hasNext")?;
    let next_code = call("next")?;

    // A raw `Iterable` has no type argument.
    let element = match as_iterable.parts().first() {
        Some(element) => cx.symbols.readable(element),
        None => cx.symbols.object(),
    };
    // At run time `next` may return any object, so a use of the element casts it.
    let next = Typed { erased: Some(cx.symbols.object()), ..Typed::new(at, next_code, element) };
    Ok(Iteration { start, has_next, next, step: Code::default() })
}
