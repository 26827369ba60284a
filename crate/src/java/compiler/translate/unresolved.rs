//! Adds to the error of an unresolved name what the code around it demands.
//!
//! Each function gets the error of a part of its construct, and changes it only if that part is the name itself.

use super::Translator;
use super::calls::Argument;
use super::overloads::constant;
use crate::java::compiler::symbols::{INT, Type};
use crate::java::compiler::typing::{ArgumentType, Candidates, Phase};
use crate::java::compiler::{Error, Role, Unresolved};
use crate::java::syntax::tree::{Expression, ExpressionKind as Kind, Variable};

fn about<'e>(error: &'e mut Error, expression: &Expression) -> Option<&'e mut Unresolved> {
    let is_name = matches!(expression.kind, Kind::Name(_) | Kind::Call { receiver: None, .. });
    error
        .unresolved
        .as_deref_mut()
        .filter(|it| is_name && it.role != Role::Class && error.at == expression.at)
}

impl<'a> Translator<'_, 'a> {
    pub(super) fn demand(&self, mut error: Error, name: &Expression, role: Role, wanted: Option<&Type>) -> Error {
        if let Some(unresolved) = about(&mut error, name) {
            unresolved.role = role;
            unresolved.wanted = Vec::from_iter(wanted.map(|wanted| self.symbols.text(wanted)));
        }
        error
    }

    /// It should have the type of the other operand. If that has an error too, both are probably numbers.
    pub(super) fn as_peer(&mut self, mut error: Error, name: &Expression, other: &'a Expression, role: Role) -> Error {
        let fallback = (role != Role::Assigned).then_some(INT);
        let other = about(&mut error, name)
            .and_then(|_| self.value(other, None).ok())
            .map(|other| other.of)
            .or(fallback);
        self.demand(error, name, role, other.as_ref().filter(|of| **of != Type::Null))
    }

    pub(super) fn as_iterable(&self, error: Error, name: &Expression, variable: &Variable) -> Error {
        let element = self.symbols.declared_type(variable, self.resolver.place()).ok();
        let parts = self.symbols.required("java.lang", "Iterable").ok().zip(element);
        let wanted = parts.map(|(class, element)| Type::Class(class, [self.symbols.boxed(&element)].into()));
        self.demand(error, name, Role::Value, wanted.as_ref())
    }

    pub(super) fn as_receiver(
        &mut self,
        mut error: Error,
        name: &Expression,
        method: &str,
        arguments: &'a [Expression],
    ) -> Error {
        if let Some(unresolved) = about(&mut error, name) {
            let type_of = |argument: &Option<Argument<'_>>| match argument.as_ref()?.argument_type() {
                ArgumentType::Value(of, _) => Some(of.clone()),
                _ => None,
            };
            let types: Option<Vec<Type>> = self
                .each_argument(arguments, unresolved)
                .iter()
                .map(type_of)
                .collect();
            let arguments = types
                .iter()
                .flatten()
                .map(|of| self.symbols.text(&self.symbols.boxed(of)))
                .collect();
            unresolved.role = Role::Receiver { method: method.into(), arguments };
        }
        error
    }

    /// It may have the type of its parameter in any overload that the other arguments fit.
    pub(super) fn as_argument(
        &mut self,
        mut error: Error,
        of: &Type,
        method: &str,
        arguments: &'a [Expression],
    ) -> Error {
        let Some(index) = arguments.iter().position(|it| about(&mut error, it).is_some()) else { return error };
        let Some(unresolved) = error.unresolved.as_deref_mut() else { return error };
        let compiled = self.each_argument(arguments, unresolved);
        let types = Vec::from_iter(
            compiled
                .iter()
                .map(|it| it.as_ref().map_or(ArgumentType::Invalid, Argument::argument_type)),
        );
        let candidates = Candidates::new(Vec::new(), of.clone(), Vec::new());
        let mut names = Vec::new();
        for id in self.resolver.accessible_methods(self.symbols, of, method) {
            let method = self.symbols.method(id);
            let mark = self.inference.mark();
            let phase = if method.declaration.is_variadic { Phase::Spread } else { Phase::Boxing };
            if let Some(selected) = candidates
                .apply(self.symbols, self.inference, id, &types, phase)
                .filter(|_| !method.is_removed())
            {
                unresolved.wanted.push(self.symbols.text(selected.parameter(index)));
                // Elsewhere, a parameter that is called `value` says nothing.
                if self.is_beyond_jdk(method.owner) {
                    names.extend(method.declaration.parameters.get(index).map(|it| it.name.to_string()));
                }
            }
            self.inference.undo(mark);
        }
        unresolved.role = Role::Argument(names);
        error
    }

    /// `None` for one that has an error.
    fn each_argument(&mut self, arguments: &'a [Expression], unresolved: &mut Unresolved) -> Vec<Option<Argument<'a>>> {
        let compiled = Vec::from_iter(arguments.chunks(1).map(|one| Argument::all(self, one).ok()?.pop()));
        unresolved.key = compiled.first().and_then(|first| constant(first.as_ref()?));
        compiled
    }
}
