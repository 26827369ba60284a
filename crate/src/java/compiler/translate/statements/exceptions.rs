//! Compiles `throw`, `try` and `synchronized`.

use super::{Flow, Statements};
use crate::java::bytecode::{Op, Value};
use crate::java::compiler::Checked;
use crate::java::compiler::emitter::{Code, Step, code};
use crate::java::compiler::translate::Translator;
use crate::java::syntax::tree::*;
use crate::message::message;

impl<'a> Statements<'_, '_, 'a> {
    pub(super) fn throw(&mut self, exception: &'a Expression) -> Checked<Flow> {
        let value = self.cx.value(exception, None)?;
        let local = if let ExpressionKind::Name(name) = &exception.kind { self.cx.resolver.local(name) } else { None };
        let thrown = local
            .and_then(|local| self.cx.variables.rethrown(local.variable))
            .unwrap_or_else(|| vec![value.of.clone()]);
        self.cx.thrown.add(self.cx.symbols, exception.at, &thrown);

        let message = self
            .cx
            .frame
            .because_null(&value.described, || "throw exception".into());
        Ok(Flow::abrupt(code![self.cx.assign(value, &self.cx.symbols.lang("Throwable")?)?, message, Op::Throw]))
    }

    pub(super) fn try_statement(
        &mut self,
        at: Position,
        resources: &'a [Variable],
        body: &'a Statement,
        catches: &'a [Catch],
        finally: Option<&'a Statement>,
    ) -> Checked<Flow> {
        let try_start = self.cx.thrown.mark();
        let mut flow = self.scoped(|this| this.with_resources(resources, body))?;
        if !catches.is_empty() {
            flow = self.catches(flow, try_start, catches)?;
        }

        if let Some(finally) = finally {
            let finally_start = self.cx.thrown.mark();
            let Flow { code, completes } = self.statement(finally)?;
            let slot = self.cx.frame.slot();
            // A `finally` that cannot complete discards every exception before it (JLS 11.2.2).
            if !completes {
                self.cx.thrown.discard(try_start..finally_start);
            }
            let handler = code![Op::Store(slot), code.clone(), Op::Load(slot), Op::Throw];
            flow = Flow { code: flow.code.guarded(&code, handler, slot), completes: flow.completes && completes };
        }

        // A `finally` block is copied to each exit, so nested ones can make the code grow exponentially.
        let is_over_limit = self.cx.inference.spend(flow.code.len() as usize);
        if is_over_limit {
            return self.cx.error(at, message!("java-too-complex"));
        }
        Ok(flow)
    }

    /// Compiles the resources and the body of a `try`.
    ///
    /// Resources are closed in reverse order and before any `catch`. If the body has thrown, an exception from `close`
    /// is added to that one as suppressed (JLS 14.20.3).
    fn with_resources(&mut self, resources: &'a [Variable], body: &'a Statement) -> Checked<Flow> {
        let Some((resource, others)) = resources.split_first() else { return self.statement(body) };
        let (open, local) = self.local_variable(resource)?;
        let symbols = &*self.cx.symbols;
        if !symbols.is_erased_subtype(&local.of, &symbols.lang("AutoCloseable")?) {
            let mistake = message!("java-incompatible", found = symbols.text(&local.of), wanted = "AutoCloseable");
            return self
                .cx
                .error(resource.at, symbols.newer_member(&local.of, "close").unwrap_or(mistake));
        }

        // The type may inherit several `close()` methods. The one that declares the fewest exceptions counts.
        let methods = symbols.find_methods(&local.of, "close", &|_, _| true);
        let signatures = methods.into_iter().map(|close| &symbols.method(close).signature);
        let throws = signatures
            .filter(|close| close.parameters.is_empty())
            .map(|close| close.throws.clone())
            .min_by_key(Vec::len);
        self.cx.thrown.add(symbols, resource.at, &throws.unwrap_or_default());

        let Flow { code, completes } = self.with_resources(others, body)?;
        let slot = self.cx.frame.slot();
        let call = self.cx.runtime("close")?;
        // The runtime's `close` takes the resource, and the exception of the body or null.
        let close = |primary: Op| code![Op::Load(local.slot), primary, call.clone(), Op::Pop];
        let handler = code![Op::Store(slot), close(Op::Load(slot)), Op::Load(slot), Op::Throw];
        Ok(Flow { code: open.then(code.guarded(&close(Op::Push(Value::Null)), handler, slot)), completes })
    }

    /// Adds `catch` clauses to `flow`. They catch what has been thrown since `mark`.
    ///
    /// One handler tests the exception against each clause in turn, and throws it again if none matches.
    fn catches(&mut self, mut flow: Flow, mark: usize, catches: &'a [Catch]) -> Checked<Flow> {
        let slot = self.cx.frame.slot();
        let end = self.cx.frame.label();
        let mut handler = code![Op::Store(slot)];
        let mut clauses = self.cx.thrown.begin_catches(mark);

        for Catch { at, types, name, body } in catches {
            let types = self.cx.symbols.resolve_all(types, self.cx.resolver.place())?;
            let mut test = Code::default();
            let mut caught = Vec::new();
            for (index, of) in types.iter().enumerate() {
                caught.extend(clauses.catch(self.cx.symbols, self.cx.resolver.place(), *at, of)?);
                let instance = code![Op::Load(slot), Op::InstanceOf(self.cx.emitter.class(self.cx.symbols, of))];
                // The types of `catch (A | B e)` are joined by `||`.
                if index > 0 {
                    test.push(Op::ShortCircuit(true, instance.len()));
                }
                test.push(instance);
            }

            let of = types
                .iter()
                .skip(1)
                .fold(types[0].clone(), |common, of| self.cx.symbols.common_type(&common, of));
            let body = self.scoped(|this| {
                let local = this.cx.declare(*at, name, of, &Modifiers::default())?;
                this.cx.variables.set_caught(local.variable, caught);
                this.statement(body)
                    .map(|body| Flow { code: code![Op::Load(slot), Op::Store(local.slot), body.code], ..body })
            })?;
            flow.completes |= body.completes;
            handler.push(code![test, Code::branch(body.code.then(Step::exit(end)), Code::default())]);
        }

        self.cx.thrown.end_catches(clauses);
        handler.push(code![Op::Load(slot), Op::Throw]);
        handler.link(end);
        Ok(Flow { code: flow.code.guarded(&Code::default(), handler, slot), ..flow })
    }
}

/// Wraps `body` so that it holds the monitor of `lock`, and releases the monitor however it ends.
pub fn synchronized(cx: &mut Translator<'_, '_>, lock: Code, body: Code) -> Checked<Code> {
    let object = cx.frame.slot();
    let slot = cx.frame.slot();
    let leave = code![Op::Load(object), cx.runtime("exit")?, Op::Pop];
    let enter = code![lock, Op::Store(object), Op::Load(object), cx.runtime("enter")?, Op::Pop];
    Ok(enter.then(body.guarded(&leave, code![leave.clone(), Op::Throw], slot)))
}
