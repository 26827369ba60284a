//! Records how an unresolved name is used, and which type it should have, so that a declaration can be supplied for it.
//!
//! For example, in `producer.send(record)` an unresolved `record` is an argument and should be a `ProducerRecord`. Each
//! `with_…` function receives the error of a subexpression, and that subexpression as `name`, or as one of `arguments`.
//! It adds to the error only if the subexpression is the unresolved name itself, and otherwise returns it unchanged.

use super::Translator;
use super::calls::Argument;
use super::overloads::constant;
use crate::java::compiler::symbols::{INT, Type};
use crate::java::compiler::typing::{ArgumentType, Candidates, Phase};
use crate::java::compiler::{Error, Role, Unresolved};
use crate::java::syntax::tree::{Expression, ExpressionKind as Kind, Variable};

/// The unresolved variable or method of `error`, if `expression` is that name itself.
fn unresolved_at<'e>(error: &'e mut Error, expression: &Expression) -> Option<&'e mut Unresolved> {
    let is_name = matches!(expression.kind, Kind::Name(_) | Kind::Call { receiver: None, .. });
    if !is_name || error.at != expression.at {
        return None;
    }

    error
        .unresolved
        .as_deref_mut()
        .filter(|unresolved| unresolved.role != Role::Class)
}

impl<'a> Translator<'_, 'a> {
    /// Records that `name` has this role, and the type that is wanted of it.
    pub(super) fn with_role(&self, mut error: Error, name: &Expression, role: Role, wanted: Option<&Type>) -> Error {
        if let Some(unresolved) = unresolved_at(&mut error, name) {
            unresolved.role = role;
            unresolved.wanted = Vec::from_iter(wanted.map(|wanted| self.symbols.text(wanted)));
        }
        error
    }

    /// Records that `name` should have the type of the other operand, unless that is `null`.
    ///
    /// If the other operand has an error too, `name` is taken to be an `int`, except in a plain assignment.
    pub(super) fn with_peer_type(
        &mut self,
        mut error: Error,
        name: &Expression,
        other: &'a Expression,
        role: Role,
    ) -> Error {
        if unresolved_at(&mut error, name).is_none() {
            return error;
        }

        let wanted = match self.value(other, None) {
            Ok(other) if other.ty == Type::Null => None,
            Ok(other) => Some(other.ty),
            Err(_) if role == Role::Assigned => None,
            Err(_) => Some(INT),
        };
        self.with_role(error, name, role, wanted.as_ref())
    }

    /// Records that `name` is what a for-each loop with this variable walks.
    pub(super) fn with_iterable_type(&self, error: Error, name: &Expression, variable: &Variable) -> Error {
        let element = self.symbols.declared_type(variable, self.resolver.place()).ok();
        let iterable_class = self.symbols.required("java.lang", "Iterable").ok();
        let wanted = match (iterable_class, element) {
            (Some(class), Some(element)) => Some(Type::Class(class, [self.symbols.boxed(&element)].into())),
            _ => None,
        };
        self.with_role(error, name, Role::Value, wanted.as_ref())
    }

    /// Records that `name` is the receiver of a call of `method`, along with the types of the call's arguments.
    pub(super) fn with_receiver_role(
        &mut self,
        mut error: Error,
        name: &Expression,
        method: &str,
        arguments: &'a [Expression],
    ) -> Error {
        let Some(unresolved) = unresolved_at(&mut error, name) else { return error };

        let compiled = self.each_argument(arguments);
        unresolved.key = first_constant(&compiled);
        let type_names = self.boxed_type_names(&compiled).unwrap_or_default();
        unresolved.role = Role::Receiver { method: method.into(), arguments: type_names };
        error
    }

    /// The names of the arguments' boxed types. `None` unless every argument is a value that compiles.
    fn boxed_type_names(&self, arguments: &[Option<Argument<'_>>]) -> Option<Vec<String>> {
        let mut names = Vec::new();
        for argument in arguments {
            let ArgumentType::Value { ty, .. } = argument.as_ref()?.argument_type() else { return None };
            names.push(self.symbols.text(&self.symbols.boxed(ty)));
        }
        Some(names)
    }

    /// Records the types that an unresolved argument may have: that of its parameter in each overload that the other
    /// arguments fit. The names of those parameters are recorded too.
    pub(super) fn with_argument_role(
        &mut self,
        mut error: Error,
        receiver_type: &Type,
        method_name: &str,
        arguments: &'a [Expression],
    ) -> Error {
        let index = arguments
            .iter()
            .position(|argument| unresolved_at(&mut error, argument).is_some());
        let Some(index) = index else { return error };
        let Some(unresolved) = error.unresolved.as_deref_mut() else { return error };

        let compiled = self.each_argument(arguments);
        unresolved.key = first_constant(&compiled);
        // An argument with an error, such as the unresolved one, fits any parameter.
        let types = Vec::from_iter(compiled.iter().map(|argument| {
            argument
                .as_ref()
                .map_or(ArgumentType::Invalid, Argument::argument_type)
        }));
        // The overloads are applied one by one below, so only the receiver of the candidates matters.
        let candidates = Candidates::new(Vec::new(), receiver_type.clone(), Vec::new());

        let mut parameter_names = Vec::new();
        for id in self
            .resolver
            .accessible_methods(self.symbols, receiver_type, method_name)
        {
            let method = self.symbols.method(id);
            let snapshot = self.inference.snapshot();
            let phase = if method.declaration.is_variadic { Phase::Spread } else { Phase::Boxing };
            if let Some(selected) = candidates.apply(self.symbols, self.inference, id, &types, phase)
                && !method.is_removed()
            {
                unresolved.wanted.push(self.symbols.text(selected.parameter(index)));
                // The JDK's names of parameters, such as `value`, say nothing about the argument.
                if self.is_beyond_jdk(method.owner)
                    && let Some(parameter) = method.declaration.parameters.get(index)
                {
                    parameter_names.push(parameter.name.to_string());
                }
            }
            self.inference.roll_back(snapshot);
        }
        unresolved.role = Role::Argument(parameter_names);
        error
    }

    /// Compiles each argument separately, with `None` for one that has an error.
    fn each_argument(&mut self, arguments: &'a [Expression]) -> Vec<Option<Argument<'a>>> {
        let compile = |argument| Argument::all(self, std::slice::from_ref(argument)).ok()?.pop();
        Vec::from_iter(arguments.iter().map(compile))
    }
}

/// The text of the first argument, if that is a constant, such as the key of `props.put("acks", acks)`.
fn first_constant(arguments: &[Option<Argument<'_>>]) -> Option<String> {
    constant(arguments.first()?.as_ref()?)
}
