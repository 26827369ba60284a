//! Widening, narrowing, boxing and casts.

use super::code::{Code, Step, code};
use super::expressions::Typed;
use super::lambdas::is_functional;
use super::symbols::MethodId;
use super::types::Type;
use super::{Checked, Compiler};
use crate::java::arithmetic::convert;
use crate::java::bytecode::{Native, Op, Primitive};
use crate::java::syntax::tree::*;
use crate::message::message;

/// Whether it is an `int` constant that the narrower type can hold.
pub fn fits(typed: &Typed, to: Primitive) -> bool {
    let is_narrow = |primitive| (Primitive::Byte..=Primitive::Int).contains(&primitive);
    matches!(typed.constant, Some(Constant::Number(from, value)) if is_narrow(from) && is_narrow(to) && convert(value, to) == value)
}

impl<'a> Compiler<'a> {
    pub(super) fn assign(&mut self, typed: Typed, to: &Type) -> Checked<Code> {
        self.assigned(typed, to).map(|typed| typed.code)
    }

    /// The conversion of an assignment.
    pub(super) fn assigned(&mut self, mut typed: Typed, to: &Type) -> Checked<Typed> {
        let to = self.inference.current(to.without_wildcard());
        if let Some(narrow) = self
            .symbols
            .unboxed(&to)
            .filter(|narrow| fits(&typed, *narrow) && (*narrow < Primitive::Int || !to.is_reference()))
        {
            typed = self.converted(typed, narrow);
        }
        if !self.is_convertible(&typed.of, &to, true) {
            let (found, wanted) = (self.symbols.text(&typed.of), self.inference.resolve(&self.symbols, &to));
            return self.error(typed.at, message!("java-incompatible", found, wanted = self.symbols.text(&wanted)));
        }
        Ok(match (typed.of.primitive(), to.primitive()) {
            (_, Some(primitive)) => {
                let unboxed = self.unbox(typed);
                self.converted(unboxed, primitive)
            }
            (Some(_), None) => self.boxed(typed)?,
            (None, None) => {
                let constant = typed.constant.take().filter(|_| to == self.symbols.string());
                Typed { constant, ..Typed::new(typed.at, self.checked_as(typed, &to), to) }
            }
        })
    }

    /// Converts an argument that its method has accepted. Inference may since have lost a part of an intersection.
    pub(super) fn pass(&mut self, typed: Typed, parameter: &Type) -> Checked<Code> {
        match (typed.of.is_reference(), parameter.is_reference()) {
            (true, true) if !self.symbols.is_erased_subtype(&typed.of, parameter.without_wildcard()) => Ok(typed.code),
            (true, true) => Ok(self.checked_as(typed, parameter.without_wildcard())),
            (false, true) => Ok(self.boxed(typed)?.code),
            _ => self.assign(typed, parameter),
        }
    }

    /// The conversion of an argument. It adds the bounds that it needs.
    pub(super) fn is_convertible(&mut self, from: &Type, to: &Type, may_box: bool) -> bool {
        let from = match (from.is_reference(), to.is_reference()) {
            _ if *from == Type::Void => return false,
            (false, true) if may_box => self.symbols.boxed(from),
            (true, false) if may_box => self.symbols.unboxed(from).map_or(Type::Null, Type::Primitive),
            _ => from.clone(),
        };
        self.inference.is_subtype(&self.symbols, &from, to)
    }

    fn checked_as(&mut self, typed: Typed, of: &Type) -> Code {
        let is_unsure = typed.erased.is_some_and(|erased| !self.symbols.is_erased_subtype(&erased, of));
        typed.code.then(is_unsure.then(|| Op::Cast(self.output.class(&self.symbols, of))))
    }

    /// The code of a value whose members are used.
    pub(super) fn reference(&mut self, typed: Typed) -> Code {
        let of = typed.of.clone();
        self.checked_as(typed, &of)
    }

    /// The code of an object that must not be null.
    pub(super) fn non_null(&mut self, typed: Typed) -> Code {
        code![self.reference(typed), Op::Duplicate, Op::Native(Native::ClassOf), Op::Pop]
    }

    pub(super) fn boxed(&mut self, typed: Typed) -> Checked<Typed> {
        if typed.of.is_reference() {
            return Ok(typed);
        }
        let class = self.symbols.boxed(&typed.of);
        let call = self.invoke(self.required_method(&class, "valueOf", Some(&typed.of))?, false)?;
        Ok(Typed::new(typed.at, typed.code.then(call), class))
    }

    /// A box has its value in its first field. Anything else stays as it is.
    pub(super) fn unbox(&mut self, typed: Typed) -> Typed {
        let Some(primitive) = self.symbols.unboxed(&typed.of).filter(|_| typed.of.is_reference()) else { return typed };
        let (at, of) = (typed.at, Type::Primitive(primitive));
        let message = self.because_null(&typed, || {
            format!("invoke \"{}.{}Value()\"", self.symbols.jvm_text(&typed.of), self.symbols.text(&of))
        });
        Typed::new(at, code![self.reference(typed), message, Op::GetField(0)], of)
    }

    /// From one primitive type to another.
    pub(super) fn converted(&mut self, typed: Typed, to: Primitive) -> Typed {
        match typed.constant {
            _ if typed.of.primitive() == Some(to) => typed,
            // The value of a `yield` has its code elsewhere.
            Some(Constant::Number(_, value)) if typed.code.len() > 0 => {
                self.constant(typed.at, Constant::Number(to, convert(value, to)))
            }
            _ => Typed::new(typed.at, typed.code.then(Op::Convert(to)), Type::Primitive(to)),
        }
    }

    pub(super) fn cast_expression(&mut self, to: &TypeName, operand: &'a Expression) -> Checked<Typed> {
        let to = self.symbols.resolve(to, &self.scope.place)?;
        let operand = self.value(operand, is_functional(operand).then_some(&to))?;
        self.cast(operand, &to)
    }

    pub(super) fn cast(&mut self, typed: Typed, to: &Type) -> Checked<Typed> {
        let from = self.symbols.unboxed(&typed.of);
        match (from, to.primitive()) {
            (Some(from), Some(primitive)) if typed.of.is_reference() && from != primitive => self.assigned(typed, to),
            (Some(from), Some(to)) if (from == Primitive::Boolean) == (to == Primitive::Boolean) => {
                let unboxed = self.unbox(typed);
                Ok(self.converted(unboxed, to))
            }
            (_, Some(_)) => self.cast(typed, &self.symbols.boxed(to)).map(|boxed| self.unbox(boxed)),
            (_, None) => {
                let mut typed = self.boxed(typed)?;
                self.check_castable(&typed, to)?;
                typed.erased.get_or_insert_with(|| typed.of.clone());
                let (constant, described) =
                    (typed.constant.take().filter(|_| *to == self.symbols.string()), typed.described.take());
                Ok(Typed { constant, described, ..Typed::new(typed.at, self.checked_as(typed, to), to.clone()) })
            }
        }
    }

    /// Refuses references that can never be the same object.
    pub(super) fn check_castable(&self, typed: &Typed, to: &Type) -> Checked<()> {
        let (symbols, from) = (&self.symbols, &typed.of);
        let is_open = |of: &Type, other: &Type| {
            let class = |of: &Type| symbols.erasure(of).class().map(|class| &symbols.classes[class]);
            class(of).is_some_and(|class| class.is_interface())
                && class(other).is_some_and(|class| !class.declaration.modifiers.is_final)
        };
        let is_related = symbols.is_erased_subtype(from, to)
            || symbols.is_erased_subtype(to, from)
            || is_open(from, to)
            || is_open(to, from);
        if from.is_reference()
            && to.is_reference()
            && (is_related || matches!((from, to), (Type::Array(_), Type::Array(_))))
        {
            return Ok(());
        }
        self.error(typed.at, message!("java-incompatible", found = symbols.text(from), wanted = symbols.text(to)))
    }

    /// `Cannot ACTION because "x" is null`, as a JVM says it for code with the names of its variables.
    pub(super) fn because_null(&self, value: &Typed, action: impl FnOnce() -> String) -> Option<Step> {
        let because =
            value.described.as_ref().map(|described| format!(" because {described} is null")).unwrap_or_default();
        self.scope.has_lines.then(|| Step::NullMessage(format!("Cannot {}{because}", action())))
    }

    pub(super) fn null_message(&self, receiver: &Typed, method: MethodId) -> Option<Step> {
        self.because_null(receiver, || format!("invoke {}", self.jvm_method_text(&receiver.of, method)))
    }

    pub(super) fn jvm_method_text(&self, receiver: &Type, method: MethodId) -> String {
        let (symbols, method) = (&self.symbols, &self.symbols.methods[method]);
        let parameters: Vec<String> =
            method.signature.parameters.iter().map(|parameter| symbols.jvm_text(parameter)).collect();
        let class =
            symbols.jvm_text(&if method.owner == symbols.known.object { symbols.object() } else { receiver.clone() });
        format!("\"{class}.{}({})\"", method.declaration.name, parameters.join(", "))
    }
}
