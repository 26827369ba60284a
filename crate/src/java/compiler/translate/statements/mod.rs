//! Compiles blocks, declarations, conditions, loops and jumps.

mod exceptions;
mod switches;

pub use self::exceptions::synchronized;

use super::Translator;
use super::classes::declare_class;
use super::expressions::{Bindings, Typed};
use crate::java::bytecode::{Op, Operator, Value};
use crate::java::compiler::Checked;
use crate::java::compiler::data_flow::Holder;
use crate::java::compiler::emitter::{Code, Label, Step, code};
use crate::java::compiler::resolver::Local;
use crate::java::compiler::symbols::Type;
use crate::java::syntax::tree::{StatementKind as Kind, *};
use crate::message::message;

/// Compiles the statements of one function, initializer or `switch` expression. A `break` or `continue` cannot leave
/// any of these (JLS 14.15).
pub struct Statements<'t, 'c, 'a> {
    cx: &'t mut Translator<'c, 'a>,
    owner: Owner<'t>,
    /// The enclosing statements, the innermost last.
    targets: Vec<Target>,
}

/// The construct that the statements belong to.
enum Owner<'t> {
    Function {
        result: &'t Type,
    },
    Initializer,
    /// Each `yield` has a label of its own, where its value is converted.
    SwitchExpression {
        wanted: Option<&'t Type>,
        yields: &'t mut Vec<(Label, Typed)>,
    },
}

/// A statement that a `break` or `continue` can refer to.
enum Target {
    Loop { labels: Vec<Name>, on_break: Label, on_continue: Label },
    Switch(Label),
    Label(Name, Label),
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Jump {
    Break,
    Continue,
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

/// The code of a loop.
struct CompiledLoop {
    code: Code,
    has_break: bool,
    /// Whether the loop has a test after its body, and the body can reach it.
    reaches_test_after: bool,
}

/// The code of a statement.
struct Flow {
    code: Code,
    /// Whether it can complete normally (JLS 14.22).
    completes: bool,
}

impl Flow {
    fn plain(code: Code) -> Flow {
        Flow { code, completes: true }
    }

    fn abrupt(code: Code) -> Flow {
        Flow { code, completes: false }
    }
}

impl<'t, 'c, 'a> Statements<'t, 'c, 'a> {
    fn new(cx: &'t mut Translator<'c, 'a>, owner: Owner<'t>) -> Self {
        Statements { cx, owner, targets: Vec::new() }
    }

    /// Compiles the body of a function. A `void` function returns at its end.
    pub fn function_body(
        cx: &mut Translator<'c, 'a>,
        result: &Type,
        statements: &'a [Statement],
        end: Position,
    ) -> Checked<Code> {
        let body = Statements::new(cx, Owner::Function { result }).block(statements)?;
        match result {
            Type::Void => Ok(code![body.code, Op::Push(Value::Null), Op::Return]),
            _ if body.completes => cx.error(end, message!("java-missing-return")),
            _ => Ok(body.code),
        }
    }

    pub fn initializer(cx: &mut Translator<'c, 'a>, body: &'a Statement) -> Checked<Code> {
        Ok(Statements::new(cx, Owner::Initializer).statement(body)?.code)
    }

    /// Runs `compile` in a scope of its own, so what it declares is forgotten afterwards.
    fn scoped<T>(&mut self, compile: impl FnOnce(&mut Self) -> Checked<T>) -> Checked<T> {
        let mark = self.cx.resolver.mark();
        compile(self).inspect(|_| self.cx.resolver.restore(mark))
    }

    /// Runs `compile` with one more target for jumps.
    ///
    /// The target is removed after an error too, because code completion continues with the next statement.
    fn within<T>(&mut self, target: Target, compile: impl FnOnce(&mut Self) -> Checked<T>) -> Checked<T> {
        self.targets.push(target);
        let compiled = compile(self);
        self.targets.pop();
        compiled
    }

    fn block(&mut self, statements: &'a [Statement]) -> Checked<Flow> {
        self.scoped(|this| this.sequence(statements))
    }

    fn sequence(&mut self, statements: &'a [Statement]) -> Checked<Flow> {
        let mut all = Flow::plain(Code::default());
        for statement in statements {
            if !all.completes {
                return self.cx.error(statement.at, message!("java-unreachable"));
            }

            let Flow { code, completes } = match self.statement(statement) {
                // During code completion errors are ignored, since the cursor may be in a later statement.
                Err(_) if self.cx.findings.completions.is_some() => continue,
                flow => flow?,
            };
            all = Flow { code: all.code.then(code), completes };
        }
        Ok(all)
    }

    fn statement(&mut self, statement: &'a Statement) -> Checked<Flow> {
        self.labeled(statement, Vec::new())
    }

    /// Compiles a statement that has these labels before it.
    fn labeled(&mut self, statement: &'a Statement, mut labels: Vec<Name>) -> Checked<Flow> {
        let at = statement.at;
        let line = self.cx.statement_line(at);
        let flow = match &statement.kind {
            Kind::Block(statements) => return self.block(statements),
            Kind::Variables(variables) => {
                let mut code = Code::default();
                for variable in variables {
                    let (declaration, _) = self.local_variable(variable)?;
                    code.push(declaration);
                }
                Flow::plain(code)
            }
            Kind::Class(declaration) => {
                return declare_class(self.cx, declaration, None).map(|_| Flow::plain(Code::default()));
            }
            Kind::Expression(expression) => {
                let mark = self.cx.findings.flow.mark();
                let code = self.cx.effect(expression)?;
                self.cx.findings.flow.take(mark);
                Flow::plain(code)
            }
            Kind::If { condition, then, otherwise } => self.if_statement(condition, then, otherwise.as_deref())?,
            Kind::Loop { start, condition, steps, body, tests_first } => {
                let (flow, bindings) =
                    self.scoped(|this| this.while_loop(labels, start, condition.as_ref(), steps, body, *tests_first))?;
                self.cx.resolver.add_locals(&bindings);
                flow
            }
            Kind::ForEach { variable, of, body } => self.scoped(|this| this.for_each(labels, variable, of, body))?,
            Kind::Switch(switch) => self.switch_statement(switch)?,
            Kind::Labeled(label, body) => {
                let target = self.cx.frame.label();
                labels.push(label.clone());
                let Flow { mut code, completes } =
                    self.within(Target::Label(label.clone(), target), |this| this.labeled(body, labels))?;
                let has_break = code.link(target);
                return Ok(Flow { code, completes: completes || has_break });
            }
            Kind::Break(label) => self.jump(at, label.as_ref(), Jump::Break)?,
            Kind::Continue(label) => self.jump(at, label.as_ref(), Jump::Continue)?,
            Kind::Yield(value) => self.yield_value(at, value)?,
            Kind::Return(value) => self.return_value(at, value.as_ref())?,
            Kind::Throw(exception) => self.throw(exception)?,
            Kind::Try { resources, body, catches, finally } => {
                self.try_statement(at, resources, body, catches, finally.as_deref())?
            }
            Kind::Synchronized(lock, body) => {
                let lock = self.cx.expression_as(lock, &self.cx.symbols.object())?;
                let Flow { code, completes } = self.statement(body)?;
                Flow { code: synchronized(self.cx, lock, code)?, completes }
            }
            Kind::Assert(parts) => {
                // An assertion is checked for errors, and never runs.
                for part in parts {
                    self.cx.value(part, None)?;
                }
                Flow::plain(Code::default())
            }
        };

        Ok(Flow { code: code![line, flow.code], ..flow })
    }

    fn local_variable(&mut self, variable: &'a Variable) -> Checked<(Code, Local)> {
        let declared = match variable.declared {
            Some(_) => Some(self.cx.symbols.declared_type(variable, self.cx.resolver.place())?),
            None => None,
        };

        let mark = self.cx.findings.flow.mark();
        let value = variable
            .value
            .as_ref()
            .map(|value| self.cx.value(value, declared.as_ref()))
            .transpose()?;
        let of = match (declared, &value) {
            (Some(declared), _) => declared,
            // `var` takes the type of the value.
            (None, Some(value)) if value.of != Type::Null => value.of.clone(),
            _ => {
                return self
                    .cx
                    .error(variable.at, message!("java-needs-type", name = &*variable.name));
            }
        };

        let value = value.map(|value| self.cx.assigned(value, &of)).transpose()?;
        let local = self.cx.declare_variable(variable, of)?;
        let Some(Typed { code, constant, .. }) = value else {
            self.cx.variables.leave_unset(local.variable);
            return Ok((Op::Unset(local.slot).into(), local));
        };

        self.cx
            .findings
            .flow
            .define(Holder::Variable(local.variable), mark, None);
        self.cx.variables.initialize(local.variable, constant);
        Ok((code.then(Op::Store(local.slot)), local))
    }

    fn if_statement(
        &mut self,
        condition: &'a Expression,
        then: &'a Statement,
        otherwise: Option<&'a Statement>,
    ) -> Checked<Flow> {
        let Typed { code, bindings: Bindings { when_true, when_false }, .. } = self.cx.condition(condition)?;

        // Unlike in a loop, a constant condition makes nothing unreachable (JLS 14.22).
        let mut branch = |bindings: &[Local], body: Option<&'a Statement>| {
            self.scoped(|this| {
                this.cx.resolver.add_locals(bindings);
                body.map_or(Ok(Flow::plain(Code::default())), |body| this.statement(body))
            })
        };
        let then = branch(&when_true, Some(then))?;
        let otherwise = branch(&when_false, otherwise)?;

        // After `if (!(o instanceof String s)) return;`, `s` is in scope (JLS 6.3.2.2).
        if then.completes != otherwise.completes {
            self.cx
                .resolver
                .add_locals(if then.completes { &when_true } else { &when_false });
        }

        Ok(Flow {
            completes: then.completes || otherwise.completes,
            code: code.then(Code::branch(then.code, otherwise.code)),
        })
    }

    /// Compiles a `while`, `do` or `for` loop.
    ///
    /// It also returns the variables of patterns that have a value after the loop (JLS 6.3.2.3).
    fn while_loop(
        &mut self,
        labels: Vec<Name>,
        start: &'a [Statement],
        condition: Option<&'a Expression>,
        steps: &'a [Statement],
        body: &'a Statement,
        tests_first: bool,
    ) -> Checked<(Flow, Vec<Local>)> {
        let start = self.sequence(start)?.code;
        let first_reference = self.cx.findings.references.len();
        let has_comparison = condition.is_some_and(|condition| matches!(condition.kind, ExpressionKind::Binary(..)));
        // A loop such as `for (…; i < n; i++)` is taken to run a given number of times.
        let is_counting = has_comparison && !steps.is_empty();

        let mut test = None;
        let mut bindings_after = Vec::new();
        if let Some(condition) = condition {
            let Typed { at, code, constant, bindings, .. } = self.cx.condition(condition)?;
            bindings_after = bindings.when_false;
            // A loop whose condition is the constant `true` has no test, and completes only by a `break` (JLS 14.22).
            let is_always_true = matches!(constant, Some(Constant::Number(_, Value::Int(1))));
            if !is_always_true {
                test = Some(code![self.cx.statement_line(at), code]);
                if tests_first {
                    self.cx.resolver.add_locals(&bindings.when_true);
                }
            }
        }
        let may_skip_body = test.is_some() && tests_first;

        let steps = self.sequence(steps)?.code;
        let (test_before, test_after) = if tests_first { (test, None) } else { (None, test) };
        let parts = LoopParts { test_before, enter: Code::default(), steps, test_after };
        let CompiledLoop { code, has_break, reaches_test_after } = self.loop_body(labels, body, parts)?;

        for reference in &mut self.cx.findings.references[first_reference..] {
            reference.is_in_open_loop |= !is_counting || has_break;
            reference.is_in_endless_loop |= !has_comparison && !has_break;
        }

        // A `break` leaves the loop without the condition being false.
        if has_break {
            bindings_after.clear();
        }
        let completes = has_break || reaches_test_after || may_skip_body;
        Ok((Flow { code: start.then(code), completes }, bindings_after))
    }

    /// Compiles a loop's body together with its `parts`.
    fn loop_body(&mut self, labels: Vec<Name>, body: &'a Statement, parts: LoopParts) -> Checked<CompiledLoop> {
        let LoopParts { test_before, enter, steps, test_after } = parts;
        let on_break = self.cx.frame.label();
        let on_continue = self.cx.frame.label();
        let on_end = self.cx.frame.label();
        let Flow { code: mut body, completes } =
            self.within(Target::Loop { labels, on_break, on_continue }, |this| this.statement(body))?;
        let has_continue = body.link(on_continue);
        let reaches_end_of_body = completes || has_continue;
        let reaches_test_after = reaches_end_of_body && test_after.is_some();

        // If the test is true, it jumps over the exit.
        let test = |test: Option<Code>| test.map(|test| code![test, Op::JumpIf(true, 1), Step::exit(on_end)]);
        let end_iteration = self.cx.frame.has_lines().then_some(Op::EndIteration);
        let mut code = code![test(test_before), enter, body, end_iteration, steps, test(test_after)];
        // Jump back to the start: over all the code, and over this jump itself.
        code.push(Op::Jump(-code.len() - 1));
        code.link(on_end);
        let has_break = code.link(on_break);
        Ok(CompiledLoop { code, has_break, reaches_test_after })
    }

    fn for_each(
        &mut self,
        labels: Vec<Name>,
        variable: &'a Variable,
        of: &'a Expression,
        body: &'a Statement,
    ) -> Checked<Flow> {
        let mark = self.cx.findings.flow.mark();
        let of = self
            .cx
            .value(of, None)
            .map_err(|error| self.cx.as_iterable(error, of, variable))?;
        let at = variable.at;
        let Iteration { start, has_next, next, step } = self.iteration(at, of)?;

        let declared = if variable.declared.is_some() {
            self.cx.symbols.declared_type(variable, self.cx.resolver.place())?
        } else {
            next.of.clone()
        };
        let test = code![self.cx.statement_line(at), has_next];
        let next = self.cx.assign(next, &declared)?;
        let local = self.cx.declare_variable(variable, declared)?;
        self.cx
            .findings
            .flow
            .define(Holder::Variable(local.variable), mark, None);

        let enter = code![next, Op::Store(local.slot)];
        let parts = LoopParts { test_before: Some(test), enter, steps: step, test_after: None };
        let compiled = self.loop_body(labels, body, parts)?;
        Ok(Flow::plain(start.then(compiled.code)))
    }

    /// The code that walks the value `of`, which must be an array or an `Iterable`.
    fn iteration(&mut self, at: Position, of: Typed) -> Checked<Iteration> {
        let cx = &mut *self.cx;
        // This slot holds the array or the iterator.
        let source = cx.frame.slot();
        let iterable = cx.symbols.required("java.lang", "Iterable")?;

        if let Type::Array(element) = &of.of {
            let index = cx.frame.slot();
            let element = cx.symbols.readable(element);
            return Ok(Iteration {
                start: code![cx.reference(of), Op::Store(source), Op::Push(Value::Int(0)), Op::Store(index)],
                has_next: code![Op::Load(index), Op::Load(source), Op::ArrayLength, Op::Binary(Operator::Less)],
                next: Typed::new(at, code![Op::Load(source), Op::Load(index), Op::GetElement], element),
                step: code![Op::Load(index), Op::Push(Value::Int(1)), Op::Binary(Operator::Add), Op::Store(index)],
            });
        }

        let not_iterable = || cx.error(of.at, message!("java-not-iterable", found = cx.symbols.text(&of.of)));
        let Some(as_iterable) = cx.symbols.as_ancestor(&of.of, iterable) else { return not_iterable() };
        let begin = cx.symbols.required_method(&of.of, "iterator", Some(&[]))?;
        if cx.symbols.method(begin).is_static() {
            return not_iterable();
        }

        let iterator = Type::raw(cx.symbols.required("java.util", "Iterator")?);
        let message = cx.null_message(&of, begin);
        let start = code![cx.reference(of), message, cx.invoke_virtual(begin)?, Op::Store(source)];
        let mut call = |name| -> Checked<Code> {
            let method = cx.symbols.required_method(&iterator, name, None)?;
            Ok(code![Op::Load(source), cx.invoke_virtual(method)?])
        };
        let has_next = call("hasNext")?;
        let next = call("next")?;

        let element = match as_iterable.parts().first() {
            Some(element) => cx.symbols.readable(element),
            None => cx.symbols.object(),
        };
        let next = Typed { erased: Some(cx.symbols.object()), ..Typed::new(at, next, element) };
        Ok(Iteration { start, has_next, next, step: Code::default() })
    }

    fn jump(&mut self, at: Position, label: Option<&Name>, jump: Jump) -> Checked<Flow> {
        let found = self
            .targets
            .iter()
            .rev()
            .find_map(|target| match (jump, target, label) {
                (Jump::Break, Target::Loop { on_break, .. } | Target::Switch(on_break), None) => Some(*on_break),
                (Jump::Break, Target::Label(name, on_break), Some(label)) if name == label => Some(*on_break),
                (Jump::Continue, Target::Loop { on_continue, .. }, None) => Some(*on_continue),
                (Jump::Continue, Target::Loop { labels, on_continue, .. }, Some(label)) if labels.contains(label) => {
                    Some(*on_continue)
                }
                _ => None,
            });

        let Some(target) = found else {
            let word = if jump == Jump::Break { "break" } else { "continue" };
            return self.cx.error(at, message!("java-misplaced", word));
        };
        Ok(Flow::abrupt(Step::exit(target).into()))
    }

    fn return_value(&mut self, at: Position, value: Option<&'a Expression>) -> Checked<Flow> {
        let Owner::Function { result } = self.owner else {
            return self.cx.error(at, message!("java-misplaced", word = "return"));
        };
        let value = match (result, value) {
            (Type::Void, None) => Op::Push(Value::Null).into(),
            (Type::Void, Some(value)) => return self.cx.error(value.at, message!("java-unexpected-result")),
            (_, None) => {
                return self
                    .cx
                    .error(at, message!("java-missing-result", wanted = self.cx.symbols.text(result)));
            }
            (_, Some(value)) => self.cx.expression_as(value, result)?,
        };
        Ok(Flow::abrupt(value.then(Op::Return)))
    }
}
