//! Compiles blocks, declarations, conditions, loops and jumps.

use super::code::{Code, Exit, Step, code};
use super::expressions::Typed;
use super::scope::{Local, Target};
use super::types::{BOOLEAN, Type};
use super::{Checked, Compiler, Error};
use crate::java::bytecode::{Op, Operator, Value};
use crate::java::syntax::tree::{StatementKind as Kind, *};
use crate::message::message;

/// The code of a statement.
pub struct Flow {
    pub code: Code,
    /// Whether it can complete normally, as Java defines that.
    pub completes: bool,
}

impl Flow {
    fn plain(code: Code) -> Flow {
        Flow { code, completes: true }
    }

    pub fn abrupt(code: Code) -> Flow {
        Flow { code, completes: false }
    }
}

impl<'a> Compiler<'a> {
    /// What is declared within is forgotten afterwards.
    pub(super) fn scoped<T>(&mut self, compile: impl FnOnce(&mut Self) -> Checked<T>) -> Checked<T> {
        let (locals, types) = (self.scope.locals.len(), self.scope.place.types.len());
        let compiled = compile(self)?;
        self.scope.locals.truncate(locals);
        self.scope.place.types.truncate(types);
        Ok(compiled)
    }

    /// With the variables of patterns in scope.
    pub(super) fn with_bindings<T>(
        &mut self,
        bindings: &[Local],
        compile: impl FnOnce(&mut Self) -> Checked<T>,
    ) -> Checked<T> {
        self.scoped(|this| {
            this.scope.locals.extend_from_slice(bindings);
            compile(this)
        })
    }

    pub(super) fn new_target(&mut self) -> usize {
        self.targets += 1;
        self.targets
    }

    pub(super) fn block(&mut self, statements: &'a [Statement]) -> Checked<Flow> {
        self.scoped(|this| this.sequence(statements))
    }

    pub(super) fn sequence(&mut self, statements: &'a [Statement]) -> Checked<Flow> {
        let mut all = Flow::plain(Code::default());
        for statement in statements {
            if !all.completes {
                return self.error(statement.at, message!("java-unreachable"));
            }
            let Flow { code, completes } = match self.statement(statement) {
                // The cursor may be in a later statement.
                Err(_) if self.completions.is_some() => continue,
                flow => flow?,
            };
            all = Flow { code: all.code.then(code), completes };
        }
        Ok(all)
    }

    pub(super) fn statement(&mut self, statement: &'a Statement) -> Checked<Flow> {
        self.labeled(statement, Vec::new())
    }

    fn labeled(&mut self, Statement { at, kind }: &'a Statement, mut labels: Vec<Name>) -> Checked<Flow> {
        let (at, line) = (*at, self.scope.line(*at, true));
        let flow = match kind {
            Kind::Block(statements) => return self.block(statements),
            Kind::Variables(variables) => Flow::plain(
                variables.iter().try_fold(Code::default(), |code, one| Ok(code.then(self.local_variable(one)?.0)))?,
            ),
            Kind::Class(declaration) => {
                return self.declare_class(declaration, None).map(|_| Flow::plain(Code::default()));
            }
            Kind::Expression(expression) => Flow::plain(self.effect(expression)?),
            Kind::If { condition, then, otherwise } => self.if_statement(condition, then, otherwise.as_deref())?,
            Kind::Loop { start, condition, steps, body, tests_first } => {
                let (flow, bindings) =
                    self.scoped(|this| this.while_loop(labels, start, condition.as_ref(), steps, body, *tests_first))?;
                self.scope.locals.extend(bindings);
                flow
            }
            Kind::ForEach { variable, of, body } => self.scoped(|this| this.for_each(labels, variable, of, body))?,
            Kind::Switch(switch) => self.switch_statement(switch)?,
            Kind::Labeled(label, body) => {
                let target = self.new_target();
                labels.push(label.clone());
                self.scope.targets.push(Target::Label(label.clone(), target));
                let Flow { mut code, completes } = self.labeled(body, labels)?;
                self.scope.targets.pop();
                return Ok(Flow { completes: code.link(target, code.len()) || completes, code });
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
                let (lock, Flow { code, completes }) =
                    (self.expression_as(lock, &self.symbols.object())?, self.statement(body)?);
                Flow { code: self.synchronized(lock, code)?, completes }
            }
            Kind::Assert(parts) => {
                parts.iter().try_for_each(|part| self.value(part, None).map(drop))?;
                Flow::plain(Code::default())
            }
        };
        Ok(Flow { code: code![line, flow.code], ..flow })
    }

    pub(super) fn local_variable(&mut self, variable: &'a Variable) -> Checked<(Code, Local)> {
        let declared =
            variable.declared.as_ref().map(|_| self.symbols.declared_type(variable, &self.scope.place)).transpose()?;
        let value = variable.value.as_ref().map(|value| self.value(value, declared.as_ref())).transpose()?;
        let Some(of) = declared.or_else(|| Some(value.as_ref()?.of.clone()).filter(|of| *of != Type::Null)) else {
            return self.error(variable.at, message!("java-needs-type", name = &*variable.name));
        };
        let value = value.map(|value| self.assigned(value, &of)).transpose()?;
        let local = self.declare_variable(variable, of)?;
        let state = &mut self.variables[local.variable];
        state.starts_unset = value.is_none();
        state.constant = value.as_ref().and_then(|value| value.constant.clone()).filter(|_| state.is_final);
        Ok((value.map_or_else(|| Op::Unset(local.slot).into(), |value| value.code.then(Op::Store(local.slot))), local))
    }

    pub(super) fn condition(&mut self, condition: &'a Expression) -> Checked<Typed> {
        let typed = self.value(condition, Some(&BOOLEAN))?;
        self.assigned(typed, &BOOLEAN)
    }

    fn if_statement(
        &mut self,
        condition: &'a Expression,
        then: &'a Statement,
        otherwise: Option<&'a Statement>,
    ) -> Checked<Flow> {
        let Typed { code, bindings: [when_false, when_true], .. } = self.condition(condition)?;
        let then = self.with_bindings(&when_true, |this| this.statement(then))?;
        let otherwise = self.with_bindings(&when_false, |this| {
            otherwise.map_or(Ok(Flow::plain(Code::default())), |one| this.statement(one))
        })?;
        if then.completes != otherwise.completes {
            self.scope.locals.extend(if then.completes { when_true } else { when_false });
        }
        Ok(Flow {
            completes: then.completes || otherwise.completes,
            code: code.then(Code::branch(then.code, otherwise.code)),
        })
    }

    /// Also returns the variables of patterns that have a value after it.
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
        let test = condition.map(|condition| self.condition(condition)).transpose()?;
        let bindings = test.as_ref().map(|test| test.bindings[0].clone());
        let is_true = |test: &Typed| matches!(test.constant, Some(Constant::Number(_, Value::Int(1))));
        let test = test.filter(|test| !is_true(test)).map(|test| {
            let line = self.scope.line(test.at, true);
            self.scope.locals.extend(test.bindings[1].iter().filter(|_| tests_first).cloned());
            code![line, test.code]
        });
        let may_skip = test.is_some() && tests_first;
        let steps = self.sequence(steps)?.code;
        let (before, after) = if tests_first { (test, None) } else { (None, test) };
        let (flow, has_break) = self.loop_body(labels, before, Code::default(), body, steps, after)?;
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
        let (on_break, on_continue, on_end) = (self.new_target(), self.new_target(), self.new_target());
        self.scope.targets.push(Target::Loop { labels, on_break, on_continue });
        let Flow { code: mut body, completes } = self.statement(body)?;
        self.scope.targets.pop();
        let tests_after = (body.link(on_continue, body.len()) || completes) && after.is_some();
        let test = |test: Option<Code>| {
            test.map(|test| code![test, Op::JumpIf(true, 1), Step::Exit(Exit { target: on_end, has_value: false })])
        };
        let mut code =
            code![test(before), enter, body, self.scope.has_lines.then_some(Op::EndIteration), steps, test(after)];
        code.push(Op::Jump(-code.len() - 1));
        code.link(on_end, code.len());
        let has_break = code.link(on_break, code.len());
        Ok((Flow { code, completes: has_break || tests_after }, has_break))
    }

    fn for_each(
        &mut self,
        labels: Vec<Name>,
        variable: &'a Variable,
        of: &'a Expression,
        body: &'a Statement,
    ) -> Checked<Flow> {
        let (of, at, source) = (self.value(of, None)?, variable.at, self.scope.slot());
        let iterable = self.symbols.required("java.lang", "Iterable")?;
        let (start, test, next, step);
        if let Type::Array(element) = &of.of {
            let (index, element) = (self.scope.slot(), self.symbols.readable(element));
            start = code![self.reference(of), Op::Store(source), Op::Push(Value::Int(0)), Op::Store(index)];
            test = code![Op::Load(index), Op::Load(source), Op::ArrayLength, Op::Binary(Operator::Less)];
            next = Typed::new(at, code![Op::Load(source), Op::Load(index), Op::GetElement], element);
            step = code![Op::Load(index), Op::Push(Value::Int(1)), Op::Binary(Operator::Add), Op::Store(index)];
        } else if let Some(seen) = self.symbols.as_ancestor(&of.of, iterable) {
            let iterator = Type::raw(self.symbols.required("java.util", "Iterator")?);
            let begin = self.required_method(&of.of, "iterator", None)?;
            let message = self.null_message(&of, begin);
            start = code![self.reference(of), message, self.invoke(begin, true)?, Op::Store(source)];
            let mut call = |name| {
                Ok::<_, Error>(code![
                    Op::Load(source),
                    self.invoke(self.required_method(&iterator, name, None)?, true)?
                ])
            };
            let (has_next, get) = (call("hasNext")?, call("next")?);
            let element =
                seen.parts().first().map_or_else(|| self.symbols.object(), |element| self.symbols.readable(element));
            (test, step, next) = (
                has_next,
                Code::default(),
                Typed { erased: Some(self.symbols.object()), ..Typed::new(at, get, element) },
            );
        } else {
            return self.error(of.at, message!("java-not-iterable", found = self.symbols.text(&of.of)));
        }
        let declared = if variable.declared.is_some() {
            self.symbols.declared_type(variable, &self.scope.place)?
        } else {
            next.of.clone()
        };
        let test = code![self.scope.line(at, true), test];
        let enter = code![self.assign(next, &declared)?, Op::Store(self.declare_variable(variable, declared)?.slot)];
        let (flow, _) = self.loop_body(labels, Some(test), enter, body, step, None)?;
        Ok(Flow::plain(start.then(flow.code)))
    }

    fn jump(&mut self, at: Position, label: Option<&Name>, is_break: bool) -> Checked<Flow> {
        let mut reachable =
            self.scope.targets.iter().rev().take_while(|target| !matches!(target, Target::SwitchExpression { .. }));
        let found = reachable.find_map(|target| match (target, label) {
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
            return self.error(at, message!("java-misplaced", word = if is_break { "break" } else { "continue" }));
        };
        Ok(Flow::abrupt(Step::Exit(Exit { target, has_value: false }).into()))
    }

    fn return_value(&mut self, at: Position, value: Option<&'a Expression>) -> Checked<Flow> {
        let in_switch = self.scope.targets.iter().any(|target| matches!(target, Target::SwitchExpression { .. }));
        let value = match (self.scope.result.clone().filter(|_| !in_switch), value) {
            (None, _) => return self.error(at, message!("java-misplaced", word = "return")),
            (Some(Type::Void), None) => Op::Push(Value::Null).into(),
            (Some(Type::Void), Some(value)) => return self.error(value.at, message!("java-unexpected-result")),
            (Some(result), None) => {
                return self.error(at, message!("java-missing-result", wanted = self.symbols.text(&result)));
            }
            (Some(result), Some(value)) => self.expression_as(value, &result)?,
        };
        Ok(Flow::abrupt(value.then(Op::Return)))
    }
}
