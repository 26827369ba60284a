//! Compiles lambdas and method references. Each becomes a class whose fields hold what it captures.
//!
//! [`Functional::new`] notes only the function's shape, which is enough to select an overload: how many parameters it
//! can take, and whether it can have a result. [`Functional::compile`] follows once the interface is known.
//!
//! The body is a function of its own. In it, slot 0 is the lambda's object, and the arguments are in the slots from 1
//! on. For `x -> x + offset` in an instance method, the object has two fields, with copies of `this` and of `offset`.
//!
//! A method reference is bound if an object stands before the `::`, as in `list::add`. That object is then the only
//! field. In the unbound `String::length`, the first argument is the receiver.
//!
//! In the data flow, a function has one vertex for all of its inputs and one for its result. The data flow's *operands*
//! are the vertices that were read by the code compiled since `first_operand` was noted.

use super::calls::{Argument, Call, Construction};
use super::expressions::{Qualifier, Typed};
use super::statements::Statements;
use super::{LocalKind, Translator};
use crate::basics::message::message;
use crate::java::bytecode::{Op, Primitive, Value};
use crate::java::compiler::Checked;
use crate::java::compiler::data_flow::{Holder, VertexId};
use crate::java::compiler::emitter::{Code, Step, code};
use crate::java::compiler::resolver::Local;
use crate::java::compiler::symbols::{INT, MethodId, Signature, Type};
use crate::java::compiler::typing::{CLASS_WORK, Shape};
use crate::java::syntax::tree::{ExpressionKind as Kind, *};

/// The slot of the lambda's object in the lambda's function.
const OBJECT_SLOT: u16 = 0;
const FIRST_ARGUMENT_SLOT: u16 = 1;

/// A lambda or method reference whose interface is not known yet.
pub(crate) struct Functional<'a> {
    at: Position,
    kind: Form<'a>,
    shape: Shape,
    /// The vertex of its arguments in the data flow.
    pub inputs: VertexId,
    /// The vertex of its result in the data flow.
    result: VertexId,
}

enum Form<'a> {
    Lambda(&'a Lambda),
    Reference(Box<Qualifier>, &'a Name),
    /// A conditional with a lambda or method reference in a branch.
    Choice(&'a Expression),
}

/// A method that a method reference may mean.
struct ReferencedMethod {
    id: MethodId,
    /// The parameters that an interface must have for it, which include an unbound receiver.
    parameters: Vec<Type>,
    is_variadic: bool,
}

/// What the object of a lambda or method reference holds in its fields.
#[derive(Default)]
struct Captures {
    /// The code of a method reference's bound receiver.
    receiver: Option<Code>,
    /// The slot of `this`.
    this: Option<u16>,
    locals: Vec<Local>,
}

/// Whether the expression is a lambda or method reference, or a conditional with one in a branch.
pub(crate) fn is_functional(expression: &Expression) -> bool {
    match &expression.kind {
        // The first part is the condition, and the others are the branches.
        Kind::Conditional(parts) => parts[1..].iter().any(is_functional),
        kind => matches!(kind, Kind::Lambda(_) | Kind::Reference(..)),
    }
}

impl<'a> Functional<'a> {
    pub(crate) fn new(cx: &mut Translator<'_, 'a>, expression: &'a Expression) -> Checked<Functional<'a>> {
        let mut shape = Shape { arities: Vec::new(), may_be_void: true, may_have_result: true };
        let first_operand = cx.findings.flow.next_operand();
        let kind = match &expression.kind {
            Kind::Lambda(lambda) => {
                shape.arities.push(lambda.parameters.len());
                (shape.may_be_void, shape.may_have_result) = match &lambda.body {
                    // `() -> list.add(x)` fits `Runnable` too, and its value is dropped (JLS 15.27.3).
                    LambdaBody::Expression(body) => (body.has_effect(), true),
                    LambdaBody::Block { is_void, has_result, .. } => (*is_void, *has_result),
                };
                Form::Lambda(lambda)
            }
            Kind::Reference(qualifier, name) => {
                let qualifier = cx.qualifier(qualifier)?;
                // Empty `arities` fit any interface. That is the result for a variadic method, and for an unknown name,
                // which is reported later.
                let methods = referenced_methods(cx, &qualifier, name);
                if !methods.iter().any(|method| method.is_variadic) {
                    shape
                        .arities
                        .extend(methods.iter().map(|method| method.parameters.len()));
                }
                Form::Reference(qualifier.into(), name)
            }
            _ => Form::Choice(expression),
        };

        // A bound receiver has left its operands in the data flow, and they count as inputs.
        let inputs = cx.findings.flow.merge(first_operand);
        let result = cx.findings.flow.add_vertex();
        cx.findings.flow.push(result);
        Ok(Functional { at: expression.at, kind, shape, inputs, result })
    }

    pub(crate) fn shape(&self) -> &Shape {
        &self.shape
    }

    /// Infers the parameter types of `interface` from this function, and returns whether all of them are now known.
    ///
    /// A lambda contributes its declared parameter types. A method reference contributes those of its method, if it can
    /// mean only one.
    pub(crate) fn infer_parameter_types(&self, cx: &mut Translator<'_, 'a>, interface: &Type) -> bool {
        let Some(Signature { parameters, .. }) = cx.inference.function_type(cx.symbols, interface) else {
            return false;
        };

        let declared_types: Vec<Option<Type>> = match &self.kind {
            Form::Lambda(lambda) => lambda
                .parameters
                .iter()
                .map(|parameter| cx.symbols.declared_type(parameter, cx.resolver.place()).ok())
                .collect(),
            Form::Reference(qualifier, name) => match &referenced_methods(cx, qualifier, name)[..] {
                [method] if !method.is_variadic && cx.symbols.method(method.id).type_parameters.is_empty() => {
                    method.parameters.iter().cloned().map(Some).collect()
                }
                _ => Vec::new(),
            },
            Form::Choice(_) => Vec::new(),
        };
        for (parameter, declared) in parameters.iter().zip(declared_types) {
            if let Some(declared) = declared
                && cx.inference.is_unconstrained(parameter)
            {
                cx.inference
                    .try_subtype(cx.symbols, parameter, &cx.symbols.boxed(&declared));
            }
        }

        !parameters
            .iter()
            .any(|parameter| cx.inference.is_unconstrained(parameter))
    }

    /// Compiles the function as an instance of `interface`.
    ///
    /// The result has the type of `null`, which fits any reference, since the function has been checked here.
    pub(crate) fn compile(&self, cx: &mut Translator<'_, 'a>, interface: &Type) -> Checked<Typed> {
        let at = self.at;
        let mut interface = cx.inference.current(interface.without_wildcard());
        if matches!(interface, Type::Unknown(_)) {
            interface = cx.inference.resolve(cx.symbols, &interface);
        }
        let signature = cx.inference.function_type(cx.symbols, &interface);
        let Some(mut signature) = signature.filter(|signature| self.shape.fits(signature)) else {
            return cx.error(at, message!("java-not-functional", wanted = cx.symbols.text(&interface)));
        };

        cx.inference.add_work(CLASS_WORK);
        // A type that is still unknown afterwards is resolved from its bounds.
        self.infer_parameter_types(cx, &interface);
        for parameter in &mut signature.parameters {
            let resolved = cx.inference.resolve(cx.symbols, parameter);
            *parameter = cx.symbols.readable(&resolved);
        }

        let captures = match &self.kind {
            Form::Lambda(lambda) => Captures::of_names(cx, &lambda.mentioned),
            Form::Reference(qualifier, name) => Captures::of_reference(cx, qualifier, name),
            // Each branch is compiled as a function of its own.
            Form::Choice(choice) => return Ok(Typed::new(at, cx.expression_as(choice, &interface)?, Type::Null)),
        };

        let function = self.add_function(cx, &signature, &captures)?;
        let code = captures.into_object(cx, &interface, function)?;
        Ok(Typed::new(at, code, Type::Null))
    }

    /// Compiles the body as a function of its own, and returns that function's number.
    fn add_function(&self, cx: &mut Translator<'_, 'a>, signature: &Signature, captures: &Captures) -> Checked<u32> {
        let at = self.at;
        let parameters = signature.parameters.len();
        let mut inner = cx.enter(cx.resolver.place().clone(), cx.frame.lambda(parameters, captures.this.is_some()));
        let first_operand = inner.findings.flow.next_operand();
        let line = inner.line_in_first_file(at);
        let body = inner.nested(at, |inner| self.body(inner, signature, &captures.locals))?;

        match signature.result {
            // A predicate counts as a decision here, because the code that branches on it is often in the library, as
            // for `filter`.
            Type::Primitive(Primitive::Boolean) => inner.findings.flow.decide(first_operand, line),
            Type::Void => inner.findings.flow.discard(first_operand),
            _ => inner.findings.flow.move_to(first_operand, self.result),
        }

        // The lambda's object is an additional parameter.
        let function = inner.finish(at, 1 + parameters, body, &signature.throws)?;
        Ok(cx.emitter.add_function(function))
    }

    /// The code of the function. `captured` are the local variables that the lambda captures.
    fn body(&self, cx: &mut Translator<'_, 'a>, signature: &Signature, captured: &[Local]) -> Checked<Code> {
        let at = self.at;
        let mut code = check_arguments(cx, signature);
        code.push(copy_captures(cx, captured));

        let value = match &self.kind {
            Form::Reference(qualifier, name) => referenced_call(cx, at, qualifier, name, signature, self.inputs)?,
            // `compile` has returned earlier for a conditional.
            Form::Choice(_) => return cx.error(at, message!("java-not-a-value")),
            Form::Lambda(Lambda { parameters, body, .. }) => {
                code.push(self.declare_parameters(cx, parameters, signature)?);
                match body {
                    LambdaBody::Block { statements, .. } => {
                        return Ok(code.then(Statements::function_body(cx, &signature.result, statements, at)?));
                    }
                    LambdaBody::Expression(body) if signature.result == Type::Void => {
                        Typed::new(at, code![cx.effect(body)?, Op::Push(Value::Null)], Type::Void)
                    }
                    LambdaBody::Expression(body) => cx.expression(body, Some(&signature.result))?,
                }
            }
        };

        // A debugger stops in a lambda, but not in a method reference.
        let is_statement = matches!(self.kind, Form::Lambda(_));
        let line = cx.line(value.at, is_statement);
        let result =
            if signature.result == Type::Void { value.code } else { cx.coerce_to_code(value, &signature.result)? };
        Ok(code![code, line, result, Op::Return])
    }

    /// Declares a lambda's parameters, and returns the code that copies its arguments to them.
    fn declare_parameters(
        &self,
        cx: &mut Translator<'_, 'a>,
        parameters: &[Variable],
        signature: &Signature,
    ) -> Checked<Code> {
        let mut code = Code::default();
        for ((slot, parameter), ty) in (FIRST_ARGUMENT_SLOT..).zip(parameters).zip(&signature.parameters) {
            let declared = match &parameter.declared {
                Some(name) => cx.resolver.resolve_type(cx.symbols, name)?,
                None => ty.clone(),
            };
            let argument = Typed::new(parameter.at, Op::Load(slot), ty.clone());
            let value = cx.cast(argument, &declared)?.code;

            let local = cx.declare_variable(parameter, declared)?;
            cx.findings.flow.assign(Holder::Variable(local.variable), self.inputs);
            code.push(code![value, Op::Store(local.slot)]);
        }
        Ok(code)
    }
}

/// The code that casts each argument of a lambda's function to check it, because the caller knows only erased types.
fn check_arguments(cx: &mut Translator<'_, '_>, signature: &Signature) -> Code {
    let mut code = Code::default();
    for (slot, ty) in (FIRST_ARGUMENT_SLOT..).zip(&signature.parameters) {
        if ty.is_reference() && cx.symbols.erasure(ty) != cx.symbols.object() {
            code.push(code![Op::Load(slot), Op::Cast(cx.emitter.class_number(cx.symbols, ty)), Op::Pop]);
        }
    }
    code
}

/// Declares the `captured` variables in a lambda's function, and returns the code that copies the fields of the
/// lambda's object to their slots. The fields are `this`, if it is captured, and then the variables.
fn copy_captures(cx: &mut Translator<'_, '_>, captured: &[Local]) -> Code {
    let mut slots = Vec::from_iter(cx.frame.this());
    for Local { name, ty, variable, .. } in captured.iter().cloned() {
        slots.push(cx.add_local(name, ty, variable, LocalKind::Captured).slot);
    }

    let mut code = Code::default();
    for (field, slot) in (0..).zip(slots) {
        code.push(code![Op::Load(OBJECT_SLOT), Op::GetField(field), Op::Store(slot)]);
    }
    code
}

impl Captures {
    /// `this`, and the local variables that code with these names needs.
    fn of_names(cx: &Translator<'_, '_>, mentioned: &[Name]) -> Captures {
        Captures { receiver: None, this: cx.frame.this(), locals: cx.resolver.captured_locals(cx.symbols, mentioned) }
    }

    fn of_reference(cx: &mut Translator<'_, '_>, qualifier: &Qualifier, name: &str) -> Captures {
        match qualifier {
            // Unlike in a lambda, the receiver is evaluated and checked for null at once (JLS 15.13.3).
            Qualifier::Value(object) | Qualifier::Super(object) => {
                Captures { receiver: Some(cx.non_null(object.clone())), ..Captures::default() }
            }
            // For `Local::new`, the new object needs the enclosing instance and the variables that its class captures.
            Qualifier::Type(Type::Class(class, _)) if name == CONSTRUCTOR => {
                Captures::of_names(cx, std::slice::from_ref(&cx.symbols.class(*class).declaration.name))
            }
            Qualifier::Type(_) => Captures::default(),
        }
    }

    /// The code that creates an object which implements `interface` by `function`, and stores the captures in it.
    fn into_object(self, cx: &mut Translator<'_, '_>, interface: &Type, function: u32) -> Checked<Code> {
        let Captures { receiver, this, locals } = self;
        let slots = this.into_iter().chain(locals.iter().map(|local| local.slot));
        let mut field_values = Vec::from_iter(receiver);
        field_values.extend(slots.map(|slot| Code::from(Op::Load(slot))));

        let mut code = new_lambda(cx, cx.symbols.erasure(interface), field_values.len(), function)?;
        // What a lambda uses must be assigned before the lambda, not only before its call (JLS 15.27.2).
        for Local { name, slot, variable, .. } in locals.iter().filter(|local| !local.is_captured) {
            if let Some(at) = cx.variables.captured_at(*variable)
                && cx.variables.starts_unset(*variable)
            {
                code.push(Step::Use { slot: *slot, at, name: name.clone() });
            }
        }

        for (field, value) in (0..).zip(field_values) {
            code.push(code![Op::Duplicate, value, Op::PutField(field)]);
        }
        Ok(code)
    }
}

/// The code that creates the object of a lambda: it implements `interface` by `function`, and has `fields` fields.
pub(crate) fn new_lambda(cx: &mut Translator<'_, '_>, interface: Type, fields: usize, function: u32) -> Checked<Code> {
    let class = cx
        .symbols
        .add_lambda(cx.resolver.place().clone(), interface, fields)?;
    Ok(code![cx.initialize(class), Op::New(cx.emitter.instantiate(cx.symbols, class, Some(function)))])
}

/// The methods that the method reference `qualifier::name` may mean.
fn referenced_methods(cx: &Translator<'_, '_>, qualifier: &Qualifier, name: &str) -> Vec<ReferencedMethod> {
    let receiver = qualifier.ty();
    // The constructors of strings and arrays are no declared methods, so nothing is known about them in advance.
    let is_string_constructor = name == CONSTRUCTOR && *receiver == cx.symbols.string();
    if is_string_constructor || matches!(receiver, Type::Array(_)) {
        return Vec::new();
    }

    let mut methods = Vec::new();
    for id in cx.resolver.accessible_methods(cx.symbols, receiver, name) {
        let method = cx.symbols.method(id);
        if method.is_removed() {
            continue;
        }

        let mut parameters = cx.symbols.signature(id, receiver).parameters;
        let is_unbound = matches!(qualifier, Qualifier::Type(_)) && !method.is_static() && name != CONSTRUCTOR;
        if is_unbound {
            parameters.insert(0, receiver.clone());
        }
        methods.push(ReferencedMethod { id, parameters, is_variadic: method.declaration.is_variadic });
    }
    methods
}

/// The call in the function of the method reference `qualifier::name`.
fn referenced_call(
    cx: &mut Translator<'_, '_>,
    at: Position,
    qualifier: &Qualifier,
    name: &Name,
    signature: &Signature,
    inputs: VertexId,
) -> Checked<Typed> {
    let values: Vec<Typed> = (FIRST_ARGUMENT_SLOT..)
        .zip(&signature.parameters)
        .map(|(slot, ty)| Typed::new(at, Op::Load(slot), ty.clone()))
        .collect();
    let arguments = as_arguments(&values);
    // A bound receiver is in the first field of the function's object.
    let bound = |object: &Typed| Typed::new(at, code![Op::Load(OBJECT_SLOT), Op::GetField(0)], object.ty.clone());

    let call = match (qualifier, values.first()) {
        (Qualifier::Value(object), _) => {
            Call::of_method(cx, at, Qualifier::Value(bound(object)), name, Vec::new(), arguments)?
        }
        (Qualifier::Super(object), _) => {
            Call::of_method(cx, at, Qualifier::Super(bound(object)), name, Vec::new(), arguments)?
        }
        // `int[]::new` creates an array of the given length, and calls nothing.
        (Qualifier::Type(array @ Type::Array(_)), Some(length)) if &**name == CONSTRUCTOR => {
            let create = Op::NewArray { class: cx.emitter.class_number(cx.symbols, array), dimensions: 1 };
            return Ok(Typed::new(at, cx.coerce_to_code(length.clone(), &INT)?.then(create), array.clone()));
        }
        (Qualifier::Type(class), _) if &**name == CONSTRUCTOR => {
            // `ArrayList::new`, without type arguments, infers them as `new ArrayList<>()` does.
            let is_diamond = class.parts().is_empty();
            Call::of_constructor(cx, at, class.clone(), is_diamond, Construction::default(), arguments)?
        }
        (Qualifier::Type(class), _) => unbound_call(cx, at, class, name, &values)?,
    };

    let first_operand = cx.findings.flow.next_operand();
    // A call expects one operand for its receiver, and one for each argument. All come from the function's inputs.
    let operand_count = 1 + values.len();
    for _ in 0..operand_count {
        cx.findings.flow.push(inputs);
    }
    call.record_flow(cx, first_operand);

    let wanted = if signature.result == Type::Void { None } else { Some(&signature.result) };
    call.complete(cx, wanted)
}

/// The call for `C::m`, whose arguments are `values` (JLS 15.13.1).
///
/// It is the static call `C.m(a, b)` if that compiles, as for `Integer::sum`. Otherwise it is `a.m(b)`, as for
/// `String::concat`.
fn unbound_call<'a>(
    cx: &mut Translator<'_, 'a>,
    at: Position,
    class: &Type,
    name: &Name,
    values: &[Typed],
) -> Checked<Call<'a>> {
    let snapshot = cx.inference.snapshot();
    let static_call = Call::of_method(cx, at, Qualifier::Type(class.clone()), name, Vec::new(), as_arguments(values));
    if static_call.is_ok() {
        return static_call;
    }

    // If no call on the first argument is possible either, the error of the static call is reported.
    let Some((first, others)) = values.split_first() else { return static_call };
    let can_be_receiver = cx
        .inference
        .is_convertible_with_boxing(cx.symbols, &first.ty, &cx.symbols.erasure(class));
    if !can_be_receiver {
        return static_call;
    }

    cx.inference.roll_back(snapshot);
    let receiver = cx.boxed(first.clone())?;
    // The receiver is viewed as a `C`, with the type arguments that its own type gives to `C`.
    let as_class = class.class().and_then(|id| cx.symbols.as_ancestor(&receiver.ty, id));
    let receiver = Typed { ty: as_class.unwrap_or_else(|| class.clone()), ..receiver };
    Call::of_method(cx, at, Qualifier::Value(receiver), name, Vec::new(), as_arguments(others))
}

fn as_arguments<'a>(values: &[Typed]) -> Vec<Argument<'a>> {
    values.iter().cloned().map(Argument::Typed).collect()
}
