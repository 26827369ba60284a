//! Emits widening, narrowing, boxing and casts.
//!
//! Each conversion takes a [`Typed`], which is a compiled expression: its code, its static type and any constant value.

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
    /// Like [`Self::coerce`], for a caller that needs only the code.
    pub(crate) fn coerce_to_code(&mut self, typed: Typed, to: &Type) -> Checked<Code> {
        self.coerce(typed, to).map(|typed| typed.code)
    }

    /// Converts a value as an assignment to a variable of type `to` does, or fails if that is not allowed (JLS 5.2).
    pub(crate) fn coerce(&mut self, mut typed: Typed, to: &Type) -> Checked<Typed> {
        let to = self.inference.current(to.without_wildcard());
        // An `int` constant is narrowed if its value fits, as in `byte b = 1`.
        if let Some(narrow) = typing::narrowed_type(self.symbols, typed.operand(), &to) {
            typed = typed.converted(narrow);
        }

        if !self
            .inference
            .is_convertible_with_boxing(self.symbols, &typed.ty, &to)
        {
            let wanted = self.inference.resolve(self.symbols, &to);
            return self.error(typed.at, self.symbols.incompatible(&typed.ty, &wanted));
        }

        Ok(match (typed.ty.primitive(), to.primitive()) {
            (_, Some(primitive)) => self.unbox(typed).converted(primitive),
            (Some(_), None) => self.boxed(typed)?,
            (None, None) => {
                let constant = self.take_string_constant(&mut typed, &to);
                Typed { constant, ..Typed::new(typed.at, self.cast_if_erased(typed, &to), to) }
            }
        })
    }

    /// Takes the value's constant if `to` is `String`. No other reference type has constants (JLS 15.29).
    fn take_string_constant(&self, typed: &mut Typed, to: &Type) -> Option<Constant> {
        if *to == self.symbols.string() { typed.constant.take() } else { None }
    }

    /// Converts an argument to its parameter's type. Overload resolution has already accepted the argument.
    pub(crate) fn argument_code(&mut self, typed: Typed, parameter: &Type) -> Checked<Code> {
        if !parameter.is_reference() {
            return self.coerce_to_code(typed, parameter);
        }
        if !typed.ty.is_reference() {
            return Ok(self.boxed(typed)?.code);
        }

        // Inference can reduce an intersection such as `A & B` to one of its parts, so the argument's type may no
        // longer be a subtype of the parameter's. The argument was accepted, so it is then passed without a cast.
        let parameter = parameter.without_wildcard();
        if !self.symbols.is_erased_subtype(&typed.ty, parameter) {
            return Ok(typed.code);
        }
        Ok(self.cast_if_erased(typed, parameter))
    }

    /// The code of a value, followed by a run-time cast to `needed` if the value's erased type does not guarantee that.
    ///
    /// For example, `get` of a `List<String>` has the type `String`, but the erased type `Object`: at run time the list
    /// can hold anything. As in javac, the cast is made only where a use needs the more specific type.
    fn cast_if_erased(&mut self, typed: Typed, needed: &Type) -> Code {
        let needs_cast = typed
            .erased
            .is_some_and(|erased| !self.symbols.is_erased_subtype(&erased, needed));
        if needs_cast {
            typed
                .code
                .then(Op::Cast(self.emitter.class_number(self.symbols, needed)))
        } else {
            typed.code
        }
    }

    /// The code of an object whose members are used. It is cast to its static type if the erased type is wider.
    pub(crate) fn object_code(&mut self, typed: Typed) -> Code {
        let ty = typed.ty.clone();
        self.cast_if_erased(typed, &ty)
    }

    /// The code of an object, followed by a check that throws a NullPointerException if it is null.
    pub(crate) fn non_null(&mut self, typed: Typed) -> Code {
        // Getting the class of a copy is the null check. The class itself is dropped.
        code![self.object_code(typed), Op::Duplicate, Op::Native(Native::ClassOf), Op::Pop]
    }

    pub(crate) fn boxed(&mut self, typed: Typed) -> Checked<Typed> {
        if typed.ty.is_reference() {
            return Ok(typed);
        }

        let class = self.symbols.boxed(&typed.ty);
        // `valueOf` caches small values, whose boxes must be identical (JLS 5.1.7).
        let method = self
            .symbols
            .required_method(&class, "valueOf", Some(std::slice::from_ref(&typed.ty)))?;
        let call = self.invoke_direct(method)?;
        Ok(Typed::new(typed.at, typed.code.then(call), class))
    }

    /// Unboxes an `Integer` or another box, by reading its first field. Any other value stays as it is.
    pub(crate) fn unbox(&mut self, typed: Typed) -> Typed {
        if !typed.ty.is_reference() {
            return typed;
        }
        let Some(primitive) = self.symbols.unboxed(&typed.ty) else { return typed };

        let at = typed.at;
        let ty = Type::Primitive(primitive);
        let message = self.frame.because_null(&typed.described, || {
            format!("invoke \"{}.{}Value()\"", self.symbols.jvm_text(&typed.ty), self.symbols.text(&ty))
        });
        Typed::new(at, code![self.object_code(typed), message, Op::GetField(0)], ty)
    }

    pub(crate) fn cast_expression(&mut self, to: &TypeName, operand: &'a Expression) -> Checked<Typed> {
        let to = self.resolver.resolve_type(self.symbols, to)?;
        // Only a lambda or method reference takes its type from the cast.
        let wanted = if is_functional(operand) { Some(&to) } else { None };
        let operand = self.value(operand, wanted)?;
        self.cast(operand, &to)
    }

    /// Converts a value as the cast `(to) value` does (JLS 5.5).
    pub(crate) fn cast(&mut self, typed: Typed, to: &Type) -> Checked<Typed> {
        let Some(to_primitive) = to.primitive() else { return self.cast_to_reference(typed, to) };

        if let Some(from_primitive) = self.symbols.unboxed(&typed.ty) {
            // A box can only be widened, as in an assignment: `(int) aLong` is an error.
            let is_box = typed.ty.is_reference();
            if is_box && from_primitive != to_primitive {
                return self.coerce(typed, to);
            }

            // All numeric types convert to each other, but none converts to or from `boolean`.
            let is_from_boolean = from_primitive == Primitive::Boolean;
            let is_to_boolean = to_primitive == Primitive::Boolean;
            if is_from_boolean == is_to_boolean {
                return Ok(self.unbox(typed).converted(to_primitive));
            }
        }

        // `(int) object` is a cast to `Integer`, followed by unboxing. That cast also rejects `(int) true`.
        let boxed = self.cast_to_reference(typed, &self.symbols.boxed(to))?;
        Ok(self.unbox(boxed))
    }

    fn cast_to_reference(&mut self, typed: Typed, to: &Type) -> Checked<Typed> {
        let mut typed = self.boxed(typed)?;
        self.check_castable(&typed, to)?;

        // `cast_if_erased` emits a cast only for a value with an erased type, so any other value gets its static type.
        typed.erased.get_or_insert_with(|| typed.ty.clone());
        let constant = self.take_string_constant(&mut typed, to);
        let described = typed.described.take();
        Ok(Typed { constant, described, ..Typed::new(typed.at, self.cast_if_erased(typed, to), to.clone()) })
    }

    /// The step that records the message of the NullPointerException for a call of `method` on a null `receiver`.
    pub(crate) fn null_message(&self, receiver: &Typed, method: MethodId) -> Option<Step> {
        self.frame.because_null(&receiver.described, || {
            format!("invoke {}", self.symbols.jvm_method_text(&receiver.ty, method))
        })
    }

    pub(crate) fn check_castable(&self, Typed { at, ty, .. }: &Typed, to: &Type) -> Checked<()> {
        if typing::is_castable(self.symbols, ty, to) {
            return Ok(());
        }
        self.error(*at, self.symbols.incompatible(ty, to))
    }
}
