//! Emits widening, narrowing, boxing and casts.

use super::Translator;
use super::expressions::Typed;
use super::lambdas::is_functional;
use crate::java::bytecode::{Native, Op, Primitive};
use crate::java::compiler::Checked;
use crate::java::compiler::emitter::{Code, Step, code};
use crate::java::compiler::symbols::{MethodId, Type};
use crate::java::compiler::typing;
use crate::java::syntax::tree::*;

impl<'a> Translator<'_, 'a> {
    pub fn assign(&mut self, typed: Typed, to: &Type) -> Checked<Code> {
        self.assigned(typed, to).map(|typed| typed.code)
    }

    /// The conversion of an assignment (JLS 5.2).
    pub fn assigned(&mut self, mut typed: Typed, to: &Type) -> Checked<Typed> {
        let to = self.inference.current(to.without_wildcard());
        if let Some(narrow) = typing::narrowed_type(self.symbols, typed.operand(), &to) {
            typed = typed.converted(narrow);
        }

        if !self
            .inference
            .is_convertible_with_boxing(self.symbols, &typed.of, &to)
        {
            let wanted = self.inference.resolve(self.symbols, &to);
            return self.error(typed.at, self.symbols.incompatible(&typed.of, &wanted));
        }

        Ok(match (typed.of.primitive(), to.primitive()) {
            (_, Some(primitive)) => self.unbox(typed).converted(primitive),
            (Some(_), None) => self.boxed(typed)?,
            (None, None) => {
                let constant = if to == self.symbols.string() { typed.constant.take() } else { None };
                Typed { constant, ..Typed::new(typed.at, self.checked_as(typed, &to), to) }
            }
        })
    }

    /// Converts an argument that its method has accepted. Inference may since have lost a part of an intersection.
    pub fn pass(&mut self, typed: Typed, parameter: &Type) -> Checked<Code> {
        if !parameter.is_reference() {
            return self.assign(typed, parameter);
        }
        if !typed.of.is_reference() {
            return Ok(self.boxed(typed)?.code);
        }

        let parameter = parameter.without_wildcard();
        if self.symbols.is_erased_subtype(&typed.of, parameter) {
            Ok(self.checked_as(typed, parameter))
        } else {
            Ok(typed.code)
        }
    }

    /// The code of a value, with a cast to `of` if its erased type does not guarantee that.
    ///
    /// Erasure lets a `List<String>` hold anything. As in javac, the cast is made where a use needs the type.
    fn checked_as(&mut self, typed: Typed, of: &Type) -> Code {
        let is_unsure = typed
            .erased
            .is_some_and(|erased| !self.symbols.is_erased_subtype(&erased, of));
        if is_unsure { typed.code.then(Op::Cast(self.emitter.class(self.symbols, of))) } else { typed.code }
    }

    /// The code of a value whose members are used.
    pub fn reference(&mut self, typed: Typed) -> Code {
        let of = typed.of.clone();
        self.checked_as(typed, &of)
    }

    /// The code of an object that must not be null.
    pub fn non_null(&mut self, typed: Typed) -> Code {
        code![self.reference(typed), Op::Duplicate, Op::Native(Native::ClassOf), Op::Pop]
    }

    pub fn boxed(&mut self, typed: Typed) -> Checked<Typed> {
        if typed.of.is_reference() {
            return Ok(typed);
        }

        let class = self.symbols.boxed(&typed.of);
        // `valueOf` caches small values, whose boxes must be identical (JLS 5.1.7).
        let method = self
            .symbols
            .required_method(&class, "valueOf", Some(std::slice::from_ref(&typed.of)))?;
        let call = self.invoke_direct(method)?;
        Ok(Typed::new(typed.at, typed.code.then(call), class))
    }

    /// Unboxes a value, which a box has in its first field. Any other value stays as it is.
    pub fn unbox(&mut self, typed: Typed) -> Typed {
        if !typed.of.is_reference() {
            return typed;
        }
        let Some(primitive) = self.symbols.unboxed(&typed.of) else { return typed };

        let at = typed.at;
        let of = Type::Primitive(primitive);
        let message = self.frame.because_null(&typed.described, || {
            format!("invoke \"{}.{}Value()\"", self.symbols.jvm_text(&typed.of), self.symbols.text(&of))
        });
        Typed::new(at, code![self.reference(typed), message, Op::GetField(0)], of)
    }

    pub fn cast_expression(&mut self, to: &TypeName, operand: &'a Expression) -> Checked<Typed> {
        let to = self.resolver.resolve_type(self.symbols, to)?;
        let operand = self.value(operand, is_functional(operand).then_some(&to))?;
        self.cast(operand, &to)
    }

    pub fn cast(&mut self, typed: Typed, to: &Type) -> Checked<Typed> {
        let from = self.symbols.unboxed(&typed.of);
        match (from, to.primitive()) {
            // A box can only be widened: `(int) aLong` is an error (JLS 5.5).
            (Some(from), Some(primitive)) if typed.of.is_reference() && from != primitive => self.assigned(typed, to),
            (Some(from), Some(to)) if (from == Primitive::Boolean) == (to == Primitive::Boolean) => {
                Ok(self.unbox(typed).converted(to))
            }
            // `(int) object` is a cast to `Integer`.
            (_, Some(_)) => self
                .cast(typed, &self.symbols.boxed(to))
                .map(|boxed| self.unbox(boxed)),
            (_, None) => {
                let mut typed = self.boxed(typed)?;
                self.check_castable(&typed, to)?;
                typed.erased.get_or_insert_with(|| typed.of.clone());
                let constant = if *to == self.symbols.string() { typed.constant.take() } else { None };
                let described = typed.described.take();
                Ok(Typed { constant, described, ..Typed::new(typed.at, self.checked_as(typed, to), to.clone()) })
            }
        }
    }

    pub fn null_message(&self, receiver: &Typed, method: MethodId) -> Option<Step> {
        self.frame.because_null(&receiver.described, || {
            format!("invoke {}", self.symbols.jvm_method_text(&receiver.of, method))
        })
    }

    pub fn check_castable(&self, Typed { at, of, .. }: &Typed, to: &Type) -> Checked<()> {
        if typing::is_castable(self.symbols, of, to) {
            return Ok(());
        }
        self.error(*at, self.symbols.incompatible(of, to))
    }
}
