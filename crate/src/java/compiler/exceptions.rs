//! Compiles `throw`, `try` and `synchronized`, and finds checked exceptions that are neither caught nor declared.

use super::code::{Code, Exit, Step, code};
use super::scope::VariableState;
use super::statements::Flow;
use super::types::Type;
use super::{Checked, Compiler};
use crate::java::bytecode::{Op, Value};
use crate::java::syntax::tree::*;
use crate::message::message;

impl<'a> Compiler<'a> {
    pub(super) fn is_checked(&self, exception: &Type) -> bool {
        let is_a = |name| self.lang(name).is_ok_and(|of| self.symbols.is_erased_subtype(exception, &of));
        !is_a("RuntimeException") && !is_a("Error")
    }

    pub(super) fn add_thrown(&mut self, at: Position, exceptions: &[Type]) {
        let checked: Vec<_> =
            exceptions.iter().filter(|one| self.is_checked(one)).map(|one| (one.clone(), at)).collect();
        self.scope.thrown.extend(checked);
    }

    /// The library is not checked, so it can pass on what a program's code throws.
    pub(super) fn check_thrown(&self, declared: &[Type]) -> Checked<()> {
        let is_declared = |thrown: &Type| declared.iter().any(|one| self.symbols.is_erased_subtype(thrown, one));
        match self.scope.thrown.iter().find(|(thrown, _)| !is_declared(thrown)) {
            Some((thrown, at)) if !self.symbols.is_library(self.scope.place.unit) => {
                self.error(*at, message!("java-unreported", exception = self.symbols.text(thrown)))
            }
            _ => Ok(()),
        }
    }

    pub(super) fn throw(&mut self, exception: &'a Expression) -> Checked<Flow> {
        let value = self.value(exception, None)?;
        let local = if let ExpressionKind::Name(name) = &exception.kind { self.scope.local(name) } else { None };
        let state = local.map(|local| &self.variables[local.variable]).filter(|state| !state.is_changed);
        let thrown = state.and_then(|state| state.caught.clone()).unwrap_or_else(|| vec![value.of.clone()]);
        self.add_thrown(exception.at, &thrown);
        let message = self.because_null(&value, || "throw exception".into());
        Ok(Flow::abrupt(code![self.assign(value, &self.lang("Throwable")?)?, message, Op::Throw]))
    }

    pub(super) fn try_statement(
        &mut self,
        at: Position,
        resources: &'a [Variable],
        body: &'a Statement,
        catches: &'a [Catch],
        finally: Option<&'a Statement>,
    ) -> Checked<Flow> {
        let earlier = self.scope.thrown.len();
        let mut flow = self.scoped(|this| this.with_resources(resources, body))?;
        if !catches.is_empty() {
            let thrown = self.scope.thrown.split_off(earlier);
            flow = self.catches(flow, thrown, catches)?;
        }
        if let Some(finally) = finally {
            let pending = self.scope.thrown.len();
            let (Flow { code, completes }, slot) = (self.statement(finally)?, self.scope.slot());
            if !completes {
                self.scope.thrown.drain(earlier..pending);
            }
            let handler = code![Op::Store(slot), code.clone(), Op::Load(slot), Op::Throw];
            flow = Flow { code: flow.code.guarded(&code, handler, slot), completes: flow.completes && completes };
        }
        // A `finally` block is copied to each exit, so nested ones multiply.
        if self.inference.spend(flow.code.len() as usize) {
            self.error(at, message!("java-too-complex"))
        } else {
            Ok(flow)
        }
    }

    fn with_resources(&mut self, resources: &'a [Variable], body: &'a Statement) -> Checked<Flow> {
        let Some((resource, others)) = resources.split_first() else { return self.statement(body) };
        let (open, local) = self.local_variable(resource)?;
        if !self.symbols.is_erased_subtype(&local.of, &self.lang("AutoCloseable")?) {
            return self.error(
                resource.at,
                message!("java-incompatible", found = self.symbols.text(&local.of), wanted = "AutoCloseable"),
            );
        }
        let methods = self
            .symbols
            .find_methods(&local.of, "close", &|_, _| true)
            .into_iter()
            .map(|close| &self.symbols.methods[close].signature);
        let throws =
            methods.filter(|close| close.parameters.is_empty()).map(|close| close.throws.clone()).min_by_key(Vec::len);
        self.add_thrown(resource.at, &throws.unwrap_or_default());
        let (Flow { code, completes }, slot, call) =
            (self.with_resources(others, body)?, self.scope.slot(), self.runtime("close")?);
        let close = |primary: Op| code![Op::Load(local.slot), primary, call.clone(), Op::Pop];
        let handler = code![Op::Store(slot), close(Op::Load(slot)), Op::Load(slot), Op::Throw];
        Ok(Flow { code: open.then(code.guarded(&close(Op::Push(Value::Null)), handler, slot)), completes })
    }

    fn catches(&mut self, mut flow: Flow, mut thrown: Vec<(Type, Position)>, catches: &'a [Catch]) -> Checked<Flow> {
        let (slot, end, all) = (self.scope.slot(), self.new_target(), thrown.clone());
        let (mut handler, mut earlier) = (code![Op::Store(slot)], Vec::new());
        for Catch { at, types, name, body } in catches {
            let (types, mut test, mut caught) =
                (self.symbols.resolve_all(types, &self.scope.place)?, Code::default(), Vec::new());
            for (index, of) in types.iter().enumerate() {
                self.check_catchable(*at, of, &earlier, &all)?;
                earlier.push(of.clone());
                caught.extend(
                    thrown.extract_if(.., |(one, _)| self.symbols.is_erased_subtype(one, of)).map(|(one, _)| one),
                );
                caught
                    .extend(thrown.iter().any(|(one, _)| self.symbols.is_erased_subtype(of, one)).then(|| of.clone()));
                let instance = code![Op::Load(slot), Op::InstanceOf(self.output.class(&self.symbols, of))];
                test.push(code![(index > 0).then_some(Op::ShortCircuit(true, instance.len())), instance]);
            }
            let of = types.iter().skip(1).fold(types[0].clone(), |common, of| self.symbols.common_type(&common, of));
            let body = self.scoped(|this| {
                let local =
                    this.declare(*at, name, of, VariableState { caught: Some(caught), ..VariableState::default() })?;
                this.statement(body)
                    .map(|body| Flow { code: code![Op::Load(slot), Op::Store(local.slot), body.code], ..body })
            })?;
            flow.completes |= body.completes;
            let done = Step::Exit(Exit { target: end, has_value: false });
            handler.push(code![test, Code::branch(body.code.then(done), Code::default())]);
        }
        self.scope.thrown.extend(thrown);
        handler.push(code![Op::Load(slot), Op::Throw]);
        handler.link(end, handler.len());
        Ok(Flow { code: flow.code.guarded(&Code::default(), handler, slot), ..flow })
    }

    fn check_catchable(&self, at: Position, of: &Type, earlier: &[Type], thrown: &[(Type, Position)]) -> Checked<()> {
        let (is_subtype, exception) = (|sub, of| self.symbols.is_erased_subtype(sub, of), self.symbols.text(of));
        let (throwable, general) = (self.lang("Throwable")?, self.lang("Exception")?);
        let may_come = !self.is_checked(of)
            || is_subtype(&general, of)
            || thrown.iter().any(|(one, _)| is_subtype(one, of) || is_subtype(of, one));
        if !is_subtype(of, &throwable) {
            self.error(at, message!("java-incompatible", found = exception, wanted = "Throwable"))
        } else if earlier.iter().any(|one| is_subtype(of, one)) {
            self.error(at, message!("java-already-caught", exception))
        } else if may_come || self.symbols.is_library(self.scope.place.unit) {
            Ok(())
        } else {
            self.error(at, message!("java-never-thrown", exception))
        }
    }

    pub(super) fn synchronized(&mut self, lock: Code, body: Code) -> Checked<Code> {
        let (object, slot) = (self.scope.slot(), self.scope.slot());
        let leave = code![Op::Load(object), self.runtime("exit")?, Op::Pop];
        let enter = code![lock, Op::Store(object), Op::Load(object), self.runtime("enter")?, Op::Pop];
        Ok(enter.then(body.guarded(&leave, code![leave.clone(), Op::Throw], slot)))
    }
}
