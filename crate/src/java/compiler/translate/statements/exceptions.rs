//! Compiles `throw`, `try` and `synchronized`.
//!
//! `try` and `synchronized` are built on `body.guarded(on_exit, handler, result_slot)`. That runs `on_exit` whenever
//! the body ends without an exception, also by a jump or a `return`, whose value waits in `result_slot` meanwhile.
//! After an exception it runs `handler` instead, which starts with the exception on the stack.
//!
//! `cx.thrown` lists the checked exceptions that the function's code can throw, in source order. To find the exceptions
//! of one block, take `next_index()` before compiling the block. Every entry from that index on is then the block's.

use super::{CompiledStatement, Statements};
use crate::basics::message::message;
use crate::java::bytecode::{Op, Value};
use crate::java::compiler::Checked;
use crate::java::compiler::emitter::{Code, Step, code};
use crate::java::compiler::symbols::{Symbols, Type};
use crate::java::compiler::translate::Translator;
use crate::java::syntax::tree::*;

impl<'a> Statements<'_, '_, 'a> {
    pub(super) fn throw(&mut self, exception: &'a Expression) -> Checked<CompiledStatement> {
        let value = self.cx.value(exception, None)?;
        let local = if let ExpressionKind::Name(name) = &exception.kind { self.cx.resolver.local(name) } else { None };
        // Rethrowing a `catch` parameter throws only what its `try` block can throw (JLS 11.2.2).
        let thrown = local
            .and_then(|local| self.cx.variables.rethrown(local.variable))
            .unwrap_or_else(|| vec![value.ty.clone()]);
        self.cx.thrown.add(self.cx.symbols, exception.at, &thrown);

        let null_message = self
            .cx
            .frame
            .because_null(&value.described, || "throw exception".into());
        let throwable = self.cx.symbols.java_lang("Throwable")?;
        let value_code = self.cx.coerce_to_code(value, &throwable)?;
        Ok(CompiledStatement::abrupt(code![value_code, null_message, Op::Throw]))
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

        self.cx
            .thrown
            .add(symbols, resource.at, &thrown_by_close(symbols, &local.ty));

        let inner = self.with_resources(others, body)?;
        // The slot holds the exception or the result while the resource is closed.
        let slot = self.cx.frame.new_slot();
        // The runtime's `close` takes the resource, and the exception of the body or null.
        let call = self.cx.call_runtime("close")?;
        let close = |push_exception: Op| code![Op::Load(local.slot), push_exception, call.clone(), Op::Pop];
        let handler = code![Op::Store(slot), close(Op::Load(slot)), Op::Load(slot), Op::Throw];
        let on_exit = close(Op::Push(Value::Null));
        let code = open.then(inner.code.guarded(&on_exit, handler, slot));
        Ok(CompiledStatement { code, completes: inner.completes })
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
        // The block's exceptions leave the list here. Each clause takes those that it catches, and `end_catches` puts
        // the others back.
        let mut thrown_in_block = self.cx.thrown.begin_catches(first_thrown);

        for catch in catches {
            let types = self.cx.symbols.resolve_all(&catch.types, self.cx.resolver.place())?;
            let mut test = Code::default();
            // The checked exceptions that reach this clause.
            let mut caught = Vec::new();
            for (index, ty) in types.iter().enumerate() {
                caught.extend(thrown_in_block.catch(self.cx.symbols, self.cx.resolver.place(), catch.at, ty)?);
                let class = self.cx.emitter.class_number(self.cx.symbols, ty);
                let is_instance = code![Op::Load(exception_slot), Op::InstanceOf(class)];
                // The types of `catch (A | B e)` are joined by `||`.
                if index > 0 {
                    test.push(Op::ShortCircuit(true, is_instance.len()));
                }
                test.push(is_instance);
            }

            let clause = self.catch_body(catch, &types, caught, exception_slot)?;
            completes |= clause.completes;
            let if_matched = clause.code.then(Step::exit(end));
            handler.push(code![test, Code::branch(if_matched, Code::default())]);
        }

        self.cx.thrown.end_catches(thrown_in_block);
        handler.push(code![Op::Load(exception_slot), Op::Throw]);
        handler.bind(end);
        // A result and an exception never occur together, so they share a slot.
        Ok(CompiledStatement { code: block.code.guarded(&Code::default(), handler, exception_slot), completes })
    }

    /// Compiles the body of a `catch` clause for `types`, which first copies the exception to the clause's parameter.
    ///
    /// `caught` are the checked exceptions that reach the clause, and so those that rethrowing the parameter throws.
    fn catch_body(
        &mut self,
        catch: &'a Catch,
        types: &[Type],
        caught: Vec<Type>,
        exception_slot: u16,
    ) -> Checked<CompiledStatement> {
        let mut parameter_type = types[0].clone();
        for alternative in &types[1..] {
            parameter_type = self.cx.symbols.common_type(&parameter_type, alternative);
        }

        self.scoped(|this| {
            let parameter = this
                .cx
                .declare(catch.at, &catch.name, parameter_type, &Modifiers::default())?;
            this.cx.variables.set_caught(parameter.variable, caught);
            let CompiledStatement { code, completes } = this.statement(&catch.body)?;
            Ok(CompiledStatement { code: code![Op::Load(exception_slot), Op::Store(parameter.slot), code], completes })
        })
    }
}

/// The exceptions that `close()` of a resource declares.
///
/// The type may inherit several `close()` methods. The one that declares the fewest exceptions counts.
fn thrown_by_close(symbols: &Symbols<'_>, resource: &Type) -> Vec<Type> {
    let methods = symbols.all_methods(resource, "close");
    let signatures = methods.into_iter().map(|close| &symbols.method(close).signature);
    signatures
        .filter(|close| close.parameters.is_empty())
        .map(|close| close.throws.clone())
        .min_by_key(Vec::len)
        .unwrap_or_default()
}

/// Wraps `body` so that it holds the monitor of `lock`, and releases the monitor however it ends.
pub(crate) fn synchronized(cx: &mut Translator<'_, '_>, lock: Code, body: Code) -> Checked<Code> {
    let lock_slot = cx.frame.new_slot();
    let result_slot = cx.frame.new_slot();
    let leave = code![Op::Load(lock_slot), cx.call_runtime("exit")?, Op::Pop];
    let enter = code![lock, Op::Store(lock_slot), Op::Load(lock_slot), cx.call_runtime("enter")?, Op::Pop];
    Ok(enter.then(body.guarded(&leave, code![leave.clone(), Op::Throw], result_slot)))
}
