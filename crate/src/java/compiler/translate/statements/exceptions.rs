//! Compiles `throw`, `try` and `synchronized`.
//!
//! `try` and `synchronized` are built on [`Code::guarded`]. That wraps a body with the code to run on each normal exit,
//! and with a handler, which starts with the exception on the stack.
//!
//! Meanwhile `cx.thrown` lists the checked exceptions that the function's code can throw, in the order of that code.

use super::{CompiledStatement, Statements};
use crate::java::bytecode::{Op, Value};
use crate::java::compiler::Checked;
use crate::java::compiler::emitter::{Code, Step, code};
use crate::java::compiler::translate::Translator;
use crate::java::syntax::tree::*;
use crate::message::message;

impl<'a> Statements<'_, '_, 'a> {
    pub(super) fn throw(&mut self, exception: &'a Expression) -> Checked<CompiledStatement> {
        let value = self.cx.value(exception, None)?;
        let local = if let ExpressionKind::Name(name) = &exception.kind { self.cx.resolver.local(name) } else { None };
        // Rethrowing a `catch` parameter throws only what its `try` block can throw (JLS 11.2.2).
        let thrown = local
            .and_then(|local| self.cx.variables.rethrown(local.variable))
            .unwrap_or_else(|| vec![value.ty.clone()]);
        self.cx.thrown.add(self.cx.symbols, exception.at, &thrown);

        let message = self
            .cx
            .frame
            .because_null(&value.described, || "throw exception".into());
        Ok(CompiledStatement::abrupt(code![
            self.cx
                .coerce_to_code(value, &self.cx.symbols.java_lang("Throwable")?)?,
            message,
            Op::Throw
        ]))
    }

    pub(super) fn try_statement(
        &mut self,
        at: Position,
        resources: &'a [Variable],
        body: &'a Statement,
        catches: &'a [Catch],
        finally: Option<&'a Statement>,
    ) -> Checked<CompiledStatement> {
        let first_thrown = self.cx.thrown.next_index();
        let mut compiled = self.scoped(|this| this.with_resources(resources, body))?;
        if !catches.is_empty() {
            compiled = self.catches(compiled, first_thrown, catches)?;
        }

        if let Some(finally) = finally {
            let first_thrown_in_finally = self.cx.thrown.next_index();
            let finally = self.statement(finally)?;
            // The slot holds the exception or the result while the `finally` block runs.
            let slot = self.cx.frame.new_slot();
            // A `finally` that cannot complete discards every exception before it (JLS 11.2.2).
            if !finally.completes {
                self.cx.thrown.discard(first_thrown..first_thrown_in_finally);
            }
            let handler = code![Op::Store(slot), finally.code.clone(), Op::Load(slot), Op::Throw];
            compiled.code = compiled.code.guarded(&finally.code, handler, slot);
            compiled.completes &= finally.completes;
        }

        // A `finally` block is copied to each exit, so nested ones can make the code grow exponentially.
        let is_over_limit = self.cx.inference.add_work(compiled.code.len() as usize);
        if is_over_limit {
            return self.cx.error(at, message!("java-too-complex"));
        }
        Ok(compiled)
    }

    /// Compiles the resources and the body of a `try`.
    ///
    /// Resources are closed in reverse order and before any `catch`. If the body has thrown, an exception from `close`
    /// is added to that one as suppressed (JLS 14.20.3).
    fn with_resources(&mut self, resources: &'a [Variable], body: &'a Statement) -> Checked<CompiledStatement> {
        let Some((resource, others)) = resources.split_first() else { return self.statement(body) };
        let (open, local) = self.local_variable(resource)?;
        let symbols = &*self.cx.symbols;
        if !symbols.is_erased_subtype(&local.ty, &symbols.java_lang("AutoCloseable")?) {
            // The class may be closeable only since a later release of Java, as `ExecutorService` is.
            let incompatible = message!("java-incompatible", found = symbols.text(&local.ty), wanted = "AutoCloseable");
            return self
                .cx
                .error(resource.at, symbols.newer_member(&local.ty, "close").unwrap_or(incompatible));
        }

        // The type may inherit several `close()` methods. The one that declares the fewest exceptions counts.
        let methods = symbols.all_methods(&local.ty, "close");
        let signatures = methods.into_iter().map(|close| &symbols.method(close).signature);
        let throws = signatures
            .filter(|close| close.parameters.is_empty())
            .map(|close| close.throws.clone())
            .min_by_key(Vec::len);
        self.cx.thrown.add(symbols, resource.at, &throws.unwrap_or_default());

        let CompiledStatement { code, completes } = self.with_resources(others, body)?;
        let slot = self.cx.frame.new_slot();
        let call = self.cx.call_runtime("close")?;
        // The runtime's `close` takes the resource, and the exception of the body or null.
        let close = |primary: Op| code![Op::Load(local.slot), primary, call.clone(), Op::Pop];
        let handler = code![Op::Store(slot), close(Op::Load(slot)), Op::Load(slot), Op::Throw];
        Ok(CompiledStatement { code: open.then(code.guarded(&close(Op::Push(Value::Null)), handler, slot)), completes })
    }

    /// Adds `catch` clauses to a compiled `try` block, whose checked exceptions begin at the index `first_thrown`.
    ///
    /// One handler tests the exception against each clause in turn, and throws it again if none matches.
    fn catches(
        &mut self,
        block: CompiledStatement,
        first_thrown: usize,
        catches: &'a [Catch],
    ) -> Checked<CompiledStatement> {
        let exception_slot = self.cx.frame.new_slot();
        let end = self.cx.frame.new_label();
        let mut handler = code![Op::Store(exception_slot)];
        let mut completes = block.completes;
        let mut thrown_in_block = self.cx.thrown.begin_catches(first_thrown);

        for Catch { at, types, name, body } in catches {
            let types = self.cx.symbols.resolve_all(types, self.cx.resolver.place())?;
            let mut test = Code::default();
            // The checked exceptions that reach this clause.
            let mut caught = Vec::new();
            for (index, ty) in types.iter().enumerate() {
                caught.extend(thrown_in_block.catch(self.cx.symbols, self.cx.resolver.place(), *at, ty)?);
                let class = self.cx.emitter.class_number(self.cx.symbols, ty);
                let is_instance = code![Op::Load(exception_slot), Op::InstanceOf(class)];
                // The types of `catch (A | B e)` are joined by `||`.
                if index > 0 {
                    test.push(Op::ShortCircuit(true, is_instance.len()));
                }
                test.push(is_instance);
            }

            let parameter_type = types
                .iter()
                .skip(1)
                .fold(types[0].clone(), |common, ty| self.cx.symbols.common_type(&common, ty));
            let clause = self.scoped(|this| {
                let parameter = this.cx.declare(*at, name, parameter_type, &Modifiers::default())?;
                this.cx.variables.set_caught(parameter.variable, caught);
                let CompiledStatement { code, completes } = this.statement(body)?;
                Ok(CompiledStatement {
                    code: code![Op::Load(exception_slot), Op::Store(parameter.slot), code],
                    completes,
                })
            })?;
            completes |= clause.completes;
            handler.push(code![test, Code::branch(clause.code.then(Step::exit(end)), Code::default())]);
        }

        self.cx.thrown.end_catches(thrown_in_block);
        handler.push(code![Op::Load(exception_slot), Op::Throw]);
        handler.bind(end);
        // A result and an exception never occur together, so they share a slot.
        Ok(CompiledStatement { code: block.code.guarded(&Code::default(), handler, exception_slot), completes })
    }
}

/// Wraps `body` so that it holds the monitor of `lock`, and releases the monitor however it ends.
pub fn synchronized(cx: &mut Translator<'_, '_>, lock: Code, body: Code) -> Checked<Code> {
    let lock_slot = cx.frame.new_slot();
    let result_slot = cx.frame.new_slot();
    let leave = code![Op::Load(lock_slot), cx.call_runtime("exit")?, Op::Pop];
    let enter = code![lock, Op::Store(lock_slot), Op::Load(lock_slot), cx.call_runtime("enter")?, Op::Pop];
    Ok(enter.then(body.guarded(&leave, code![leave.clone(), Op::Throw], result_slot)))
}
