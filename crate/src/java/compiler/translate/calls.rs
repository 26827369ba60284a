//! Compiles calls of methods and constructors.
//!
//! A call is compiled in two steps (JLS 18.5.1, 18.5.2). [`Call::begin`] selects the method. [`Call::complete`] infers
//! the type arguments and emits the code, once the wanted result type is known.
//!
//! The steps are apart because of calls such as `send(List.of())`. The inner call is begun, takes part in selecting the
//! outer method, and is completed with that method's parameter type. Its lambdas wait until then as well.
//!
//! An unknown is a type argument that is still being inferred.
//!
//! Each call is also recorded in the data flow, which has a stack of operands. A call first puts one operand there for
//! its receiver, even if it has none, and one for each argument. [`Call::record_flow`] then takes them all off.

use super::Translator;
use super::classes::{allocate, declare_class};
use super::expressions::{Qualifier, Typed};
use super::lambdas::{Functional, is_functional};
use super::overloads::select;
use crate::basics::message::message;
use crate::java::bytecode::{Native, Op, Value};
use crate::java::compiler::Checked;
use crate::java::compiler::emitter::{Code, code};
use crate::java::compiler::resolver::{Members, Receiver};
use crate::java::compiler::symbols::{ClassId, Place, Type};
use crate::java::compiler::typing::{ArgumentType, Candidates, Selected};
use crate::java::completion::CURSOR;
use crate::java::syntax::tree::{ExpressionKind as Kind, *};

/// The limit for the size of a call's result type. Each generic call can double that size.
const TYPE_PARTS_MAX: usize = 200;

// The slots of the fields of `java.lang.Enum`.
const ENUM_NAME_SLOT: u16 = 0;
const ENUM_ORDINAL_SLOT: u16 = 1;

/// An argument of a call whose method is not selected yet.
pub(crate) enum Argument<'a> {
    /// A value that is compiled completely.
    Typed(Typed),
    /// A `switch` or conditional with numbers in its branches. It is compiled again once its parameter is known,
    /// because each branch is converted to the parameter's type separately.
    Choice(Typed, &'a Expression),
    /// A lambda or method reference.
    Function(Functional<'a>),
    /// A generic call that has been begun, and whose result type depends on its parameter.
    Call(Box<Call<'a>>),
}

impl<'a> Argument<'a> {
    /// Compiles the arguments of a call. Each leaves one operand in the data flow.
    pub(crate) fn all(cx: &mut Translator<'_, 'a>, expressions: &'a [Expression]) -> Checked<Vec<Argument<'a>>> {
        let mut arguments = Vec::new();
        for expression in expressions {
            let first_operand = cx.findings.flow.next_operand();
            arguments.push(Argument::new(cx, expression)?);
            cx.findings.flow.merge(first_operand);
        }
        Ok(arguments)
    }

    fn new(cx: &mut Translator<'_, 'a>, expression: &'a Expression) -> Checked<Argument<'a>> {
        if is_functional(expression) {
            return Functional::new(cx, expression).map(Argument::Function);
        }

        if matches!(expression.kind, Kind::Call { .. } | Kind::New(_)) {
            return match cx.nested(expression.at, |cx| Call::begin(cx, expression))? {
                call if call.result.has_unknowns() => Ok(Argument::Call(call.into())),
                call if call.result == Type::Void => cx.error(call.at, message!("java-void-value")),
                // The result does not depend on the parameter, so the call need not wait for it.
                call => call.complete(cx, None).map(Argument::Typed),
            };
        }

        let typed = cx.value(expression, None)?;
        let is_choice = typed
            .branches
            .iter()
            .any(|branch| *branch != typed.ty && cx.symbols.unboxed(branch).is_some());
        Ok(if is_choice { Argument::Choice(typed, expression) } else { Argument::Typed(typed) })
    }

    pub(crate) fn argument_type(&self) -> ArgumentType<'_> {
        match self {
            Argument::Typed(typed) | Argument::Choice(typed, _) => {
                ArgumentType::Value { ty: &typed.ty, branches: &typed.branches }
            }
            Argument::Function(function) => ArgumentType::Function(function.shape()),
            Argument::Call(call) => ArgumentType::Call(&call.result),
        }
    }
}

/// A call that has been begun. Its method is selected, but its types may still have unknowns.
pub(crate) struct Call<'a> {
    at: Position,
    callee: Callee<'a>,
    selected: Selected,
    arguments: Vec<Argument<'a>>,
    result: Type,
}

enum Callee<'a> {
    Method {
        /// The code before the arguments, which evaluates the receiver.
        before: Code,
        /// The code after the arguments, which makes the call.
        after: Code,
        /// The type through which the method is called.
        receiver: Type,
    },
    Constructor(Construction<'a>),
}

/// How an object is created, apart from its class and arguments.
#[derive(Default)]
pub(crate) struct Construction<'a> {
    /// The `new` expression, which a constructor reference such as `ArrayList::new` lacks.
    creation: Option<&'a Creation>,
    /// The explicit enclosing instance, as in `outer.new Inner()`.
    outer: Option<Box<Typed>>,
}

/// A pass of [`Call::compile_functions`].
#[derive(Clone, Copy, PartialEq, Eq)]
enum Pass {
    KnownTypes,
    Remaining,
}

/// The accessible methods of this name. It is an error if there are none.
fn candidates(
    cx: &Translator<'_, '_>,
    at: Position,
    ty: &Type,
    name: &str,
    type_arguments: Vec<Type>,
) -> Checked<Candidates> {
    Ok(Candidates::new(cx.resolver.methods(cx.symbols, at, ty, name)?, ty.clone(), type_arguments))
}

impl<'a> Call<'a> {
    /// Compiles the receiver and the arguments of a call or a `new` expression, and selects its method.
    pub(crate) fn begin(cx: &mut Translator<'_, 'a>, expression: &'a Expression) -> Checked<Call<'a>> {
        let at = expression.at;
        let first_operand = cx.findings.flow.next_operand();
        let call = match &expression.kind {
            // A constructor's first statement goes to `Call::delegate`, and no other may be such a call.
            Kind::Call { name, .. } if matches!(&**name, "this" | "super") => {
                return cx.error(at, message!("java-misplaced", word = format!("{name}(…)")));
            }
            Kind::Call { receiver, name, .. } if &**name == CURSOR && cx.findings.completions.is_some() => {
                collect_completions(cx, receiver.as_deref())?;
                // The cursor is no real call. The error only ends the compilation of this statement.
                return cx.error(at, message!("java-not-a-value"));
            }
            Kind::Call { receiver, type_arguments, name, arguments } => {
                Call::of_invocation(cx, at, receiver.as_deref(), type_arguments, name, arguments)?
            }
            Kind::New(creation) => Call::of_creation(cx, at, creation)?,
            _ => return cx.error(at, message!("java-not-a-value")),
        };

        call.record_flow(cx, first_operand);
        Ok(call)
    }

    /// Begins `receiver.<type_arguments>name(arguments)`.
    fn of_invocation(
        cx: &mut Translator<'_, 'a>,
        at: Position,
        receiver: Option<&'a Expression>,
        type_arguments: &[TypeName],
        name: &Name,
        arguments: &'a [Expression],
    ) -> Checked<Call<'a>> {
        let first_operand = cx.findings.flow.next_operand();
        let qualifier = match receiver {
            Some(receiver) => cx
                .qualifier(receiver)
                .map_err(|error| cx.with_receiver_role(error, receiver, name, arguments))?,
            None => match cx.resolver.implicit_receiver(cx.symbols, at, name)? {
                Receiver::Instance(this) => Qualifier::Value(Typed { described: None, ..cx.instance(at, &this) }),
                Receiver::Type(ty) => Qualifier::Type(ty),
            },
        };

        let type_arguments = cx.symbols.resolve_all(type_arguments, cx.resolver.place())?;
        cx.findings.flow.merge(first_operand);
        let compiled_arguments = Argument::all(cx, arguments)
            .map_err(|error| cx.with_argument_role(error, qualifier.ty(), name, arguments))?;
        let call = Call::of_method(cx, at, qualifier, name, type_arguments, compiled_arguments)?;

        // Selecting the method has recorded a reference to it, which still lacks the variable before the dot.
        if let Some(reference) = cx.last_reference(at)
            && let Some(receiver) = receiver
            && let Kind::Name(variable) = &receiver.kind
        {
            reference.receiver = Some(variable.to_string());
        }
        Ok(call)
    }

    /// Records the call in the data flow. The operands from `first_operand` on are its receiver and each argument.
    pub(crate) fn record_flow(&self, cx: &mut Translator<'_, 'a>, first_operand: usize) {
        let mut function_inputs = Vec::new();
        for argument in &self.arguments {
            if let Argument::Function(function) = argument {
                function_inputs.push(function.inputs);
            }
        }

        cx.record_call_flow(self.selected.method, first_operand, &function_inputs);
    }

    /// Begins a call of a method, whose receiver and arguments are compiled already.
    pub(crate) fn of_method(
        cx: &mut Translator<'_, 'a>,
        at: Position,
        receiver: Qualifier,
        name: &Name,
        type_arguments: Vec<Type>,
        mut arguments: Vec<Argument<'a>>,
    ) -> Checked<Call<'a>> {
        let receiver_type = receiver.ty().clone();
        let is_virtual = !matches!(receiver, Qualifier::Super(_));
        // An array's `clone` is public and throws nothing (JLS 10.7), unlike that of `Object`. So `hashCode`, which is
        // both, is checked in its place. The result type and the code are replaced below.
        let is_array_clone = matches!(receiver_type, Type::Array(_)) && &**name == "clone" && arguments.is_empty();
        let checked_name: &str = if is_array_clone { "hashCode" } else { name };
        let candidates = candidates(cx, at, &receiver_type, checked_name, type_arguments)?;
        let selected = select(cx, at, &candidates, &mut arguments)?;

        let method = cx.symbols.method(selected.method);
        if method.is_abstract() && !is_virtual {
            return cx.error(at, message!("java-abstract", name = &**name));
        }

        let is_static = method.is_static();
        let mut result = selected.signature.result.clone();
        let (before, after) = match receiver {
            Qualifier::Type(_) if !is_static => return cx.error(at, message!("java-needs-instance", name = &**name)),
            Qualifier::Type(_) => (Code::default(), cx.invoke_direct(selected.method)?),
            Qualifier::Value(array) if is_array_clone => {
                result = receiver_type.clone();
                (cx.object_code(array), Op::Native(Native::Copy).into())
            }
            Qualifier::Value(object) | Qualifier::Super(object) => {
                // An object before a static method is evaluated, and may be null (JLS 15.12.4.1).
                let message = if is_static { None } else { cx.null_message(&object, selected.method) };
                let before = code![cx.object_code(object), is_static.then_some(Op::Pop)];
                let after = code![message, cx.invoke(selected.method, is_virtual)?];
                (before, after)
            }
        };
        Ok(Call { at, callee: Callee::Method { before, after, receiver: receiver_type }, selected, arguments, result })
    }

    /// Begins a `new` expression.
    fn of_creation(cx: &mut Translator<'_, 'a>, at: Position, creation: &'a Creation) -> Checked<Call<'a>> {
        let first_operand = cx.findings.flow.next_operand();
        let outer = creation
            .outer
            .as_ref()
            .map(|outer| cx.value(outer, None))
            .transpose()?;
        cx.findings.flow.merge(first_operand);

        // In `outer.new Inner()`, the name is that of a member of the class of `outer` (JLS 15.9.1).
        let class = outer.as_ref().and_then(|outer| outer.ty.class());
        let place = Place { class: class.or(cx.resolver.place().class), ..cx.resolver.place().clone() };
        let ty = cx.symbols.resolve(&creation.class, &place)?;
        let is_diamond =
            matches!(&creation.class, TypeName::Named { arguments: Some(arguments), .. } if arguments.is_empty());

        let arguments = Argument::all(cx, &creation.arguments)
            .map_err(|error| cx.with_argument_role(error, &ty, CONSTRUCTOR, &creation.arguments))?;
        let construction = Construction { creation: Some(creation), outer: outer.map(Box::new) };
        Call::of_constructor(cx, at, ty, is_diamond, construction, arguments)
    }

    /// Begins a call of a constructor of `ty`. With `is_diamond`, the class's type arguments are inferred.
    pub(crate) fn of_constructor(
        cx: &mut Translator<'_, 'a>,
        at: Position,
        mut ty: Type,
        is_diamond: bool,
        construction: Construction<'a>,
        mut arguments: Vec<Argument<'a>>,
    ) -> Checked<Call<'a>> {
        if ty == cx.symbols.string() {
            // A string has no fields to initialize, so static methods stand for its constructors.
            let methods = cx.symbols.all_methods(&ty, "create");
            let selected = select(cx, at, &Candidates::new(methods, ty.clone(), Vec::new()), &mut arguments)?;
            let after = cx.invoke_direct(selected.method)?;
            let callee = Callee::Method { before: Code::default(), after, receiver: ty.clone() };
            return Ok(Call { at, callee, selected, arguments, result: ty });
        }

        let Some(id) = ty.class().filter(|id| can_create(cx, *id, construction.creation)) else {
            return cx.error(at, message!("java-abstract", name = cx.symbols.text(&ty)));
        };

        let class = cx.symbols.class(id);
        if is_diamond {
            let unknowns = cx
                .inference
                .unknowns_for(cx.symbols, &class.type_parameters, &Type::clone);
            ty = Type::Class(id, unknowns.into());
        }

        // An anonymous class that implements an interface calls the constructor of `Object`.
        let constructed = if class.is_interface() { cx.symbols.object() } else { ty.clone() };
        let selected = select(cx, at, &candidates(cx, at, &constructed, CONSTRUCTOR, Vec::new())?, &mut arguments)?;
        Ok(Call { at, callee: Callee::Constructor(construction), selected, arguments, result: ty })
    }

    /// Compiles `this(…)` or `super(…)`, which calls a constructor of `to`.
    pub(crate) fn delegate(
        cx: &mut Translator<'_, 'a>,
        at: Position,
        to: Type,
        arguments: &'a [Expression],
    ) -> Checked<Code> {
        let first_operand = cx.findings.flow.next_operand();
        // This adds an empty operand in the place of the receiver.
        cx.findings.flow.merge(first_operand);
        let mut arguments = Argument::all(cx, arguments)?;
        let selected = select(cx, at, &candidates(cx, at, &to, CONSTRUCTOR, Vec::new())?, &mut arguments)?;

        let after = cx.invoke_direct(selected.method)?;
        let callee = Callee::Method { before: Op::Load(0).into(), after, receiver: to };
        let call = Call { at, callee, selected, arguments, result: Type::Void };
        call.record_flow(cx, first_operand);
        Ok(call.complete(cx, None)?.code)
    }

    /// Completes the call for the type that is `wanted` of it.
    ///
    /// If `wanted` cannot be met it is ignored here, and the caller's conversion reports it.
    pub(crate) fn complete(mut self, cx: &mut Translator<'_, 'a>, wanted: Option<&Type>) -> Checked<Typed> {
        // Nothing guides the inference of the result's type arguments. The last step below allows for that.
        let is_inferred_without_target = wanted.is_none() && self.result.has_unknowns();

        // `wanted` matters only if the result type still has type arguments to infer.
        let wanted = if self.result.has_unknowns() { wanted } else { None };
        if let Some(wanted) = wanted.filter(|wanted| wanted.is_reference()) {
            cx.inference.try_subtype(cx.symbols, &self.result, wanted);
        }

        self.compile_functions(cx)?;
        let mut typed = self.finish(cx, wanted)?;

        // The call may be a branch of a conditional that is an argument, as in `f(c ? List.of() : list)`. The parameter
        // may then need other type arguments than those inferred here, so the branch is described by its raw type.
        typed.branches = if is_inferred_without_target { vec![cx.symbols.erasure(&typed.ty)] } else { Vec::new() };
        Ok(typed)
    }

    /// Compiles the lambdas and method references among the arguments.
    ///
    /// The first pass compiles those whose parameter types are known, since their results may determine the parameter
    /// types of the others (JLS 18.5.2.2). The second pass compiles the rest, and guesses the types that are still
    /// undetermined.
    ///
    /// An argument that is itself a call gets both passes during this call's first pass. [`pass_arguments`] therefore
    /// only has to finish it.
    fn compile_functions(&mut self, cx: &mut Translator<'_, 'a>) -> Checked<()> {
        for pass in [Pass::KnownTypes, Pass::Remaining] {
            for (index, argument) in self.arguments.iter_mut().enumerate() {
                let parameter = self.selected.parameter(index);
                match argument {
                    Argument::Call(inner) if pass == Pass::KnownTypes => inner.compile_functions(cx)?,
                    Argument::Function(function) => {
                        if pass == Pass::KnownTypes {
                            let are_types_known = function.infer_parameter_types(cx, parameter);
                            if !are_types_known {
                                continue;
                            }
                        }
                        *argument = Argument::Typed(function.compile(cx, parameter)?);
                    }
                    _ => {}
                }
            }
        }
        Ok(())
    }

    /// Emits the call. Every call ends here, with its method and all of its types known.
    fn finish(self, cx: &mut Translator<'_, 'a>, wanted: Option<&Type>) -> Checked<Typed> {
        let Call { at, callee, mut selected, arguments, result } = self;
        // If a primitive is wanted and nothing else determines the result type, the result is inferred as its box.
        if let Some(primitive) =
            wanted.filter(|wanted| !wanted.is_reference() && cx.inference.is_unconstrained(&result))
        {
            cx.inference
                .try_subtype(cx.symbols, &result, &cx.symbols.boxed(primitive));
        }

        let method = selected.method;
        // A thrown type variable without lower bounds is inferred as an unchecked exception, so it is dropped.
        selected
            .signature
            .throws
            .retain(|thrown| !cx.inference.is_bounded_only_above(thrown));
        selected.signature = selected.signature.map(&mut |ty| cx.inference.resolve(cx.symbols, ty));
        let result = cx.inference.resolve(cx.symbols, &result);

        if is_too_large(&result) {
            return cx.error(at, message!("java-too-complex"));
        }

        let values = pass_arguments(cx, &selected, arguments)?;
        cx.thrown.add(cx.symbols, at, &selected.signature.throws);

        let declared = cx.symbols.method(method);
        match callee {
            Callee::Method { before, after, receiver } => {
                let declared_result = &declared.signature.result;
                let mut typed = Typed::new(at, code![before, values, after], cx.symbols.readable(&result));
                // The declared result may be a type variable, so a use of the value may need a cast.
                typed.erased = Some(declared_result.clone()).filter(Type::is_reference);
                typed.is_poly = declared.type_parameters.contains(declared_result);
                if cx.frame.is_user_code() {
                    let method_text = cx.symbols.jvm_method_text(&receiver, method);
                    typed.described = Some(format!("the return value of {method_text}"));
                }
                Ok(typed)
            }
            Callee::Constructor(construction) => {
                let call = code![values, cx.invoke_direct(method)?];
                construct(cx, at, result, construction, call)
            }
        }
    }
}

/// Records the names that can stand at the editor's cursor, which follows `receiver` and a dot if there is a receiver.
fn collect_completions<'a>(cx: &mut Translator<'_, 'a>, receiver: Option<&'a Expression>) -> Checked<()> {
    let qualifier = receiver.map(|receiver| cx.qualifier(receiver)).transpose()?;
    let members = qualifier.as_ref().map(|qualifier| match qualifier {
        Qualifier::Type(ty) => (ty, Members::Static),
        Qualifier::Value(object) | Qualifier::Super(object) => (&object.ty, Members::Instance),
    });
    cx.findings.completions = Some(cx.resolver.names_at_cursor(cx.symbols, members));
    Ok(())
}

/// Whether `creation`, or else a constructor reference, may create an instance of the class.
fn can_create(cx: &Translator<'_, '_>, id: ClassId, creation: Option<&Creation>) -> bool {
    let class = cx.symbols.class(id);
    // Only an enum's constants create instances of it, and they create nothing else.
    let is_enum = class.declaration.kind == ClassKind::Enum;
    let is_enum_constant = creation.is_some_and(|creation| creation.constant.is_some());
    if is_enum != is_enum_constant {
        return false;
    }

    let is_anonymous_subclass = creation.is_some_and(|creation| creation.body.is_some());
    if is_anonymous_subclass { !class.declaration.modifiers.is_final } else { !class.is_abstract() }
}

/// The code that evaluates the arguments, and converts each to its parameter of the selected method.
fn pass_arguments<'a>(cx: &mut Translator<'_, 'a>, selected: &Selected, arguments: Vec<Argument<'a>>) -> Checked<Code> {
    let mut values = Vec::new();
    for (index, argument) in arguments.into_iter().enumerate() {
        let parameter = selected.parameter(index);
        let typed = match argument {
            Argument::Choice(_, choice) => cx.value(choice, Some(parameter))?,
            Argument::Typed(typed) => typed,
            Argument::Call(inner) => inner.finish(cx, Some(parameter))?,
            Argument::Function(function) => function.compile(cx, parameter)?,
        };
        values.push(cx.argument_code(typed, parameter)?);
    }

    // The variadic arguments are collected into an array.
    if selected.is_spread {
        let last = selected.signature.parameters.len() - 1;
        let rest = values.split_off(last);
        values.push(cx.emitter.array_of(cx.symbols, selected.parameter(last), rest));
    }
    Ok(values.into_iter().fold(Code::default(), Code::then))
}

fn is_too_large(ty: &Type) -> bool {
    let mut parts = 0;
    ty.contains(&mut |_| {
        parts += 1;
        parts > TYPE_PARTS_MAX
    })
}

/// Creates an object, and runs `call` on it, which evaluates the arguments and calls the constructor.
///
/// The object is created before the arguments are evaluated (JLS 15.9.4).
fn construct<'a>(
    cx: &mut Translator<'_, 'a>,
    at: Position,
    constructed: Type,
    Construction { creation, outer }: Construction<'a>,
    call: Code,
) -> Checked<Typed> {
    // With a class body, the object is of an anonymous subclass.
    let anonymous = creation
        .and_then(|creation| creation.body.as_ref())
        .map(|body| declare_class(cx, body, Some(constructed.clone())))
        .transpose()?;
    let ty = anonymous.map_or(constructed, Type::raw);
    let mut code = allocate(cx, at, ty.class().unwrap_or(cx.symbols.object_class()), outer.map(|outer| *outer))?;

    if let Some((name, ordinal)) = creation.and_then(|creation| creation.constant.as_ref()) {
        let name = Op::String(cx.emitter.string(&name.encode_utf16().collect::<Vec<_>>()));
        code.push(code![Op::Duplicate, name, Op::PutField(ENUM_NAME_SLOT)]);
        code.push(code![Op::Duplicate, Op::Push(Value::Int(*ordinal)), Op::PutField(ENUM_ORDINAL_SLOT)]);
    }

    // An anonymous class has no constructor of its own to run its field initializers.
    let fields = anonymous.and_then(|class| cx.initialize_fields(class, Op::Duplicate));
    Ok(Typed::new(at, code![code, Op::Duplicate, call, Op::Pop, fields], ty))
}
