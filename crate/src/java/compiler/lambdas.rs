//! Compiles lambdas and method references. Each becomes a class whose fields hold what it captures.

use super::calls::Argument;
use super::code::{Code, Step, code};
use super::expressions::Typed;
use super::inference::CLASS_STEPS;
use super::scope::{Local, Scope};
use super::symbols::MethodId;
use super::types::{INT, Signature, Type};
use super::variables::Qualifier;
use super::{Checked, Compiler};
use crate::java::bytecode::{Op, Value};
use crate::java::syntax::tree::{ExpressionKind as Kind, *};
use crate::message::message;

/// A lambda or method reference whose interface is not known yet.
pub struct Functional<'a> {
    at: Position,
    kind: Form<'a>,
}

enum Form<'a> {
    Lambda(&'a Lambda),
    Reference(Box<Qualifier>, &'a Name),
    /// A conditional with one in a branch.
    Choice(&'a Expression),
}

pub fn is_functional(expression: &Expression) -> bool {
    match &expression.kind {
        Kind::Conditional(parts) => parts[1..].iter().any(is_functional),
        kind => matches!(kind, Kind::Lambda(_) | Kind::Reference(..)),
    }
}

impl<'a> Compiler<'a> {
    pub(super) fn functional(&mut self, expression: &'a Expression, wanted: Option<&Type>) -> Checked<Typed> {
        let function = self.begin_functional(expression)?;
        self.function_object(&function, wanted.unwrap_or(&Type::Null))
    }

    pub(super) fn begin_functional(&mut self, expression: &'a Expression) -> Checked<Functional<'a>> {
        let kind = match &expression.kind {
            Kind::Lambda(lambda) => Form::Lambda(lambda),
            Kind::Reference(of, name) => Form::Reference(self.qualifier(of)?.into(), name),
            _ => Form::Choice(expression),
        };
        Ok(Functional { at: expression.at, kind })
    }

    fn signature_of(&self, interface: &Type) -> Option<Signature> {
        self.symbols.function_type(&self.inference.current(interface.without_wildcard()))
    }

    /// By its shape alone.
    pub(super) fn may_implement(&self, function: &Functional<'a>, interface: &Type) -> bool {
        let Some(Signature { parameters, result, .. }) = self.signature_of(interface) else {
            return matches!(interface, Type::Unknown(_));
        };
        match &function.kind {
            Form::Lambda(Lambda { parameters: own, body, .. }) => {
                own.len() == parameters.len()
                    && match body {
                        LambdaBody::Expression(body) => result != Type::Void || body.has_effect(),
                        LambdaBody::Block { has_result, is_void, .. } => {
                            *if result == Type::Void { is_void } else { has_result }
                        }
                    }
            }
            Form::Reference(of, name) => {
                let methods = self.referenced_methods(of, name);
                // An unknown name is reported when it is compiled.
                methods.is_empty()
                    || methods.iter().any(|(_, own, is_variadic)| own.len() == parameters.len() || *is_variadic)
            }
            Form::Choice(_) => true,
        }
    }

    /// Each with the parameters that an interface must have for it, and whether it is variadic.
    fn referenced_methods(&self, of: &Qualifier, name: &str) -> Vec<(MethodId, Vec<Type>, bool)> {
        let (Qualifier::Type(receiver)
        | Qualifier::Value(Typed { of: receiver, .. })
        | Qualifier::Super(Typed { of: receiver, .. })) = of;
        let methods = self
            .accessible_methods(receiver, name)
            .into_iter()
            .filter(|_| name != CONSTRUCTOR || *receiver != self.symbols.string());
        let with_parameters = |id: MethodId| {
            let method = &self.symbols.methods[id];
            let is_unbound = matches!(of, Qualifier::Type(_)) && !method.is_static() && name != CONSTRUCTOR;
            let parameters =
                is_unbound.then(|| receiver.clone()).into_iter().chain(self.symbols.signature(id, receiver).parameters);
            (id, parameters.collect(), method.declaration.is_variadic)
        };
        methods
            .filter(|id| !matches!(receiver, Type::Array(_)) && !self.symbols.methods[*id].is_removed())
            .map(with_parameters)
            .collect()
    }

    /// First adds what the function itself says about them: a lambda's declared types, or those of the only method.
    pub(super) fn has_parameter_types(&mut self, function: &Functional<'a>, interface: &Type) -> bool {
        let Some(Signature { parameters, .. }) = self.signature_of(interface) else { return false };
        let own: Vec<Option<Type>> = match &function.kind {
            Form::Lambda(lambda) => {
                lambda.parameters.iter().map(|one| self.symbols.declared_type(one, &self.scope.place).ok()).collect()
            }
            Form::Reference(of, name) => match &self.referenced_methods(of, name)[..] {
                [(method, own, false)] if self.symbols.methods[*method].type_parameters.is_empty() => {
                    own.iter().cloned().map(Some).collect()
                }
                _ => Vec::new(),
            },
            Form::Choice(_) => Vec::new(),
        };
        for (parameter, own) in parameters.iter().zip(own) {
            if let Some(own) = own.filter(|_| self.inference.is_open(parameter)) {
                self.inference.try_subtype(&self.symbols, parameter, &self.symbols.boxed(&own));
            }
        }
        !parameters.iter().any(|parameter| self.inference.is_open(parameter))
    }

    /// The type of the result fits any reference, since it has been checked here.
    pub(super) fn function_object(&mut self, function: &Functional<'a>, interface: &Type) -> Checked<Typed> {
        let (at, mut interface) = (function.at, self.inference.current(interface.without_wildcard()));
        if matches!(interface, Type::Unknown(_)) {
            interface = self.inference.resolve(&self.symbols, &interface);
        }
        let Some(mut signature) = self.signature_of(&interface).filter(|_| self.may_implement(function, &interface))
        else {
            return self.error(at, message!("java-not-functional", wanted = self.symbols.text(&interface)));
        };
        self.inference.spend(CLASS_STEPS);
        self.has_parameter_types(function, &interface);
        signature.parameters = signature
            .parameters
            .iter()
            .map(|of| self.inference.resolve(&self.symbols, of))
            .map(|of| self.symbols.readable(&of))
            .collect();
        let (this, locals, receiver) = match &function.kind {
            Form::Lambda(lambda) => (self.scope.this, self.captured_locals(&lambda.mentioned), None),
            Form::Reference(of, name) => match &**of {
                Qualifier::Value(object) | Qualifier::Super(object) => {
                    (None, Vec::new(), Some(self.non_null(object.clone())))
                }
                // An inner or local class needs what is around it.
                Qualifier::Type(Type::Class(class, _)) if &***name == CONSTRUCTOR => {
                    let name = self.symbols.classes[*class].declaration.name.clone();
                    (self.scope.this, self.captured_locals(&[name]), None)
                }
                Qualifier::Type(_) => (None, Vec::new(), None),
            },
            Form::Choice(choice) => return Ok(Typed::new(at, self.expression_as(choice, &interface)?, Type::Null)),
        };
        let loads = this.into_iter().chain(locals.iter().map(|local| local.slot)).map(|slot| Op::Load(slot).into());
        let captured: Vec<Code> = receiver.into_iter().chain(loads).collect();
        let scope = Scope {
            place: self.scope.place.clone(),
            method: format!("lambda${}", self.scope.method.trim_start_matches("lambda$").replace(CONSTRUCTOR, "new"))
                .into(),
            result: Some(signature.result.clone()),
            has_lines: self.scope.has_lines,
            last_line: self.scope.last_line,
            slots: 1 + signature.parameters.len(),
            ..Scope::default()
        };
        let outer = std::mem::replace(&mut self.scope, scope);
        let body = self.nested(at, |compiler| compiler.function_code(function, &signature, this.is_some(), &locals));
        let compiled =
            body.and_then(|code| self.finish_function(at, 1 + signature.parameters.len(), code, &signature.throws));
        self.scope = outer;
        let number = self.output.add_function(compiled?);
        let mut code = self.new_lambda(self.symbols.erasure(&interface), captured.len(), number)?;
        for Local { slot, variable, .. } in locals.iter().filter(|local| !local.is_captured) {
            let state = &self.variables[*variable];
            code.push(
                state
                    .captured_at
                    .clone()
                    .filter(|_| state.starts_unset)
                    .map(|(_, at, name)| Step::Use(*slot, at, name)),
            );
        }
        for (slot, value) in (0..).zip(captured) {
            code.push(code![Op::Duplicate, value, Op::PutField(slot)]);
        }
        Ok(Typed::new(at, code, Type::Null))
    }

    pub(super) fn new_lambda(&mut self, interface: Type, fields: usize, function: u32) -> Checked<Code> {
        let class = self.symbols.add_lambda(self.scope.place.clone(), interface, fields)?;
        Ok(code![self.initialize(class), Op::New(self.output.instantiate(&self.symbols, class, Some(function)))])
    }

    /// Slot 0 is the lambda's object. The code begins by copying its fields to locals.
    fn function_code(
        &mut self,
        function: &Functional<'a>,
        signature: &Signature,
        has_this: bool,
        locals: &[Local],
    ) -> Checked<Code> {
        let (at, mut code) = (function.at, Code::default());
        for (slot, of) in (1..).zip(&signature.parameters) {
            if of.is_reference() && self.symbols.erasure(of) != self.symbols.object() {
                code.push(code![Op::Load(slot), Op::Cast(self.output.class(&self.symbols, of)), Op::Pop]);
            }
        }
        let first = self.scope.slots as u16;
        self.scope.this = has_this.then(|| self.scope.slot());
        for Local { name, of, variable, .. } in locals.iter().cloned() {
            self.scope.add_local(name, of, variable, true);
        }
        for slot in first..self.scope.slots as u16 {
            code.push(code![Op::Load(0), Op::GetField(slot - first), Op::Store(slot)]);
        }
        let body = match &function.kind {
            Form::Reference(of, name) => self.referenced_call(at, of, name, signature)?,
            Form::Choice(_) => return self.error(at, message!("java-not-a-value")),
            Form::Lambda(Lambda { parameters, body, .. }) => {
                for ((slot, parameter), of) in (1..).zip(parameters).zip(&signature.parameters) {
                    let declared = parameter
                        .declared
                        .as_ref()
                        .map_or(Ok(of.clone()), |name| self.symbols.resolve(name, &self.scope.place))?;
                    let value = self.cast(Typed::new(parameter.at, Op::Load(slot), of.clone()), &declared)?.code;
                    code.push(code![value, Op::Store(self.declare_variable(parameter, declared)?.slot)]);
                }
                match body {
                    LambdaBody::Block { statements, .. } => return Ok(code.then(self.function_body(statements, at)?)),
                    LambdaBody::Expression(body) if signature.result == Type::Void => {
                        Typed::new(at, code![self.effect(body)?, Op::Push(Value::Null)], Type::Void)
                    }
                    LambdaBody::Expression(body) => self.expression(body, Some(&signature.result))?,
                }
            }
        };
        let line = self.scope.line(body.at, matches!(function.kind, Form::Lambda(_)));
        Ok(code![
            code,
            line,
            if signature.result == Type::Void { body.code } else { self.assign(body, &signature.result)? },
            Op::Return
        ])
    }

    fn referenced_call(&mut self, at: Position, of: &Qualifier, name: &Name, signature: &Signature) -> Checked<Typed> {
        let values: Vec<Typed> =
            (1..).zip(&signature.parameters).map(|(slot, of)| Typed::new(at, Op::Load(slot), of.clone())).collect();
        let arguments = |skipped: usize| values.iter().skip(skipped).cloned().map(Argument::Typed).collect();
        let bound = |object: &Typed| Typed::new(at, code![Op::Load(0), Op::GetField(0)], object.of.clone());
        let call = match (of, values.first()) {
            (Qualifier::Value(object), _) => {
                self.begin_method(at, Qualifier::Value(bound(object)), name, Vec::new(), arguments(0))?
            }
            (Qualifier::Super(object), _) => {
                self.begin_method(at, Qualifier::Super(bound(object)), name, Vec::new(), arguments(0))?
            }
            (Qualifier::Type(array @ Type::Array(_)), Some(length)) if &**name == CONSTRUCTOR => {
                let create = Op::NewArray { class: self.output.class(&self.symbols, array), dimensions: 1 };
                return Ok(Typed::new(at, self.assign(length.clone(), &INT)?.then(create), array.clone()));
            }
            (Qualifier::Type(class), _) if &**name == CONSTRUCTOR => {
                self.begin_constructor(at, class.clone(), class.parts().is_empty(), None, None, arguments(0))?
            }
            (Qualifier::Type(class), first) => {
                let mark = self.inference.mark();
                match (self.begin_method(at, Qualifier::Type(class.clone()), name, Vec::new(), arguments(0)), first) {
                    (Err(_), Some(first)) if self.is_convertible(&first.of, &self.symbols.erasure(class), true) => {
                        self.inference.undo(mark);
                        let receiver = self.boxed(first.clone())?;
                        let of = class
                            .class()
                            .and_then(|class| self.symbols.as_ancestor(&receiver.of, class))
                            .unwrap_or_else(|| class.clone());
                        self.begin_method(
                            at,
                            Qualifier::Value(Typed { of, ..receiver }),
                            name,
                            Vec::new(),
                            arguments(1),
                        )?
                    }
                    (call, _) => call?,
                }
            }
        };
        self.complete(call, Some(&signature.result).filter(|result| **result != Type::Void))
    }
}
