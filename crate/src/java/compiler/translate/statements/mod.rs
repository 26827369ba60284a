//! Compiles blocks, declarations, conditions, loops and jumps.

mod exceptions;
mod switches;

pub use self::exceptions::synchronized;

use super::Translator;
use super::classes::declare_class;
use super::expressions::Typed;
use crate::java::bytecode::{Op, Operator, Value};
use crate::java::compiler::data_flow::Holder;
use crate::java::compiler::emitter::{Code, Label, Step, code};
use crate::java::compiler::resolver::Local;
use crate::java::compiler::symbols::Type;
use crate::java::compiler::{Checked, Error};
use crate::java::syntax::tree::{StatementKind as Kind, *};
use crate::message::message;

/// Compiles the statements of one function, initializer or `switch` expression. No jump leaves those (JLS 14.15).
pub struct Statements<'t, 'c, 'a> {
    cx: &'t mut Translator<'c, 'a>,
    owner: Owner<'t>,
    /// The enclosing statements, the innermost last.
    targets: Vec<Target>,
}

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

enum Target {
    Loop { labels: Vec<Name>, on_break: Label, on_continue: Label },
    Switch(Label),
    Label(Name, Label),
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

    /// It returns at its end, if it may.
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

    /// What is declared within is forgotten afterwards.
    fn scoped<T>(&mut self, compile: impl FnOnce(&mut Self) -> Checked<T>) -> Checked<T> {
        let mark = self.cx.resolver.mark();
        compile(self).inspect(|_| self.cx.resolver.restore(mark))
    }

    /// The target ends after an error too, since completion continues with the next statement.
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
                // The cursor may be in a later statement.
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

    fn labeled(&mut self, Statement { at, kind }: &'a Statement, mut labels: Vec<Name>) -> Checked<Flow> {
        let (at, line) = (*at, self.cx.line(*at, true));
        let flow = match kind {
            Kind::Block(statements) => return self.block(statements),
            Kind::Variables(variables) => Flow::plain(
                variables
                    .iter()
                    .try_fold(Code::default(), |code, one| Ok(code.then(self.local_variable(one)?.0)))?,
            ),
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
                return Ok(Flow { completes: code.link(target) || completes, code });
            }
            Kind::Break(label) => self.jump(at, label.as_ref(), true)?,
            Kind::Continue(label) => self.jump(at, label.as_ref(), false)?,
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
                parts
                    .iter()
                    .try_for_each(|part| self.cx.value(part, None).map(drop))?;
                Flow::plain(Code::default())
            }
        };
        Ok(Flow { code: code![line, flow.code], ..flow })
    }

    fn local_variable(&mut self, variable: &'a Variable) -> Checked<(Code, Local)> {
        let declared = variable
            .declared
            .as_ref()
            .map(|_| self.cx.symbols.declared_type(variable, self.cx.resolver.place()))
            .transpose()?;
        let mark = self.cx.findings.flow.mark();
        let value = variable
            .value
            .as_ref()
            .map(|value| self.cx.value(value, declared.as_ref()))
            .transpose()?;
        let Some(of) = declared.or_else(|| Some(value.as_ref()?.of.clone()).filter(|of| *of != Type::Null)) else {
            return self
                .cx
                .error(variable.at, message!("java-needs-type", name = &*variable.name));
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
        let Typed { code, bindings: [when_false, when_true], .. } = self.cx.condition(condition)?;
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

    /// Also returns the variables of patterns that have a value after it (JLS 6.3.2.3).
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
        let compares = condition.is_some_and(|it| matches!(it.kind, ExpressionKind::Binary(..)));
        let counts = compares && !steps.is_empty();
        let test = condition.map(|condition| self.cx.condition(condition)).transpose()?;
        let bindings = test.as_ref().map(|test| test.bindings[0].clone());
        // A loop whose condition is the constant `true` completes only by a `break` (JLS 14.22).
        let is_true = |test: &Typed| matches!(test.constant, Some(Constant::Number(_, Value::Int(1))));
        let test = test.filter(|test| !is_true(test)).map(|test| {
            let line = self.cx.line(test.at, true);
            if tests_first {
                self.cx.resolver.add_locals(&test.bindings[1]);
            }
            code![line, test.code]
        });
        let may_skip = test.is_some() && tests_first;
        let steps = self.sequence(steps)?.code;
        let (before, after) = if tests_first { (test, None) } else { (None, test) };
        let (flow, has_break) = self.loop_body(labels, before, Code::default(), body, steps, after)?;
        for reference in &mut self.cx.findings.references[first_reference..] {
            reference.is_in_open_loop |= !counts || has_break;
            reference.is_in_endless_loop |= !compares && !has_break;
        }
        let flow = Flow { code: start.then(flow.code), completes: flow.completes || may_skip };
        Ok((flow, bindings.filter(|_| !has_break).unwrap_or_default()))
    }

    /// Each round tests `before`, runs `enter`, the body and `steps`, and tests `after`. It completes by `after` or by a
    /// `break`. Also returns whether it has one.
    fn loop_body(
        &mut self,
        labels: Vec<Name>,
        before: Option<Code>,
        enter: Code,
        body: &'a Statement,
        steps: Code,
        after: Option<Code>,
    ) -> Checked<(Flow, bool)> {
        let on_break = self.cx.frame.label();
        let on_continue = self.cx.frame.label();
        let on_end = self.cx.frame.label();
        let Flow { code: mut body, completes } =
            self.within(Target::Loop { labels, on_break, on_continue }, |this| this.statement(body))?;
        let tests_after = (body.link(on_continue) || completes) && after.is_some();
        let test = |test: Option<Code>| test.map(|test| code![test, Op::JumpIf(true, 1), Step::exit(on_end)]);
        let mut code =
            code![test(before), enter, body, self.cx.frame.has_lines().then_some(Op::EndIteration), steps, test(after)];
        code.push(Op::Jump(-code.len() - 1));
        code.link(on_end);
        let has_break = code.link(on_break);
        Ok((Flow { code, completes: has_break || tests_after }, has_break))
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
        let source = self.cx.frame.slot();
        let iterable = self.cx.symbols.required("java.lang", "Iterable")?;
        let (start, test, next, step);
        if let Type::Array(element) = &of.of {
            let index = self.cx.frame.slot();
            let element = self.cx.symbols.readable(element);
            start = code![self.cx.reference(of), Op::Store(source), Op::Push(Value::Int(0)), Op::Store(index)];
            test = code![Op::Load(index), Op::Load(source), Op::ArrayLength, Op::Binary(Operator::Less)];
            next = Typed::new(at, code![Op::Load(source), Op::Load(index), Op::GetElement], element);
            step = code![Op::Load(index), Op::Push(Value::Int(1)), Op::Binary(Operator::Add), Op::Store(index)];
        } else if let Some(seen) = self.cx.symbols.as_ancestor(&of.of, iterable)
            && let begin = self.cx.symbols.required_method(&of.of, "iterator", Some(&[]))?
            && !self.cx.symbols.method(begin).is_static()
        {
            let iterator = Type::raw(self.cx.symbols.required("java.util", "Iterator")?);
            let message = self.cx.null_message(&of, begin);
            start = code![self.cx.reference(of), message, self.cx.invoke(begin, true)?, Op::Store(source)];
            let mut call = |name| {
                Ok::<_, Error>(code![
                    Op::Load(source),
                    self.cx
                        .invoke(self.cx.symbols.required_method(&iterator, name, None)?, true)?
                ])
            };
            let has_next = call("hasNext")?;
            let get = call("next")?;
            let element = seen
                .parts()
                .first()
                .map_or_else(|| self.cx.symbols.object(), |element| self.cx.symbols.readable(element));
            test = has_next;
            step = Code::default();
            next = Typed { erased: Some(self.cx.symbols.object()), ..Typed::new(at, get, element) };
        } else {
            return self
                .cx
                .error(of.at, message!("java-not-iterable", found = self.cx.symbols.text(&of.of)));
        }
        let declared = if variable.declared.is_some() {
            self.cx.symbols.declared_type(variable, self.cx.resolver.place())?
        } else {
            next.of.clone()
        };
        let test = code![self.cx.line(at, true), test];
        let next = self.cx.assign(next, &declared)?;
        let local = self.cx.declare_variable(variable, declared)?;
        self.cx
            .findings
            .flow
            .define(Holder::Variable(local.variable), mark, None);
        let enter = code![next, Op::Store(local.slot)];
        let (flow, _) = self.loop_body(labels, Some(test), enter, body, step, None)?;
        Ok(Flow::plain(start.then(flow.code)))
    }

    fn jump(&mut self, at: Position, label: Option<&Name>, is_break: bool) -> Checked<Flow> {
        let found = self.targets.iter().rev().find_map(|target| match (target, label) {
            (Target::Loop { on_break: target, .. } | Target::Switch(target), None) if is_break => Some(*target),
            (Target::Label(name, target), Some(label)) if is_break && name == label => Some(*target),
            (Target::Loop { labels, on_continue, .. }, _)
                if !is_break && label.is_none_or(|label| labels.contains(label)) =>
            {
                Some(*on_continue)
            }
            _ => None,
        });
        let Some(target) = found else {
            return self
                .cx
                .error(at, message!("java-misplaced", word = if is_break { "break" } else { "continue" }));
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
