//! Compiles calls of methods and constructors.
//!
//! A call is compiled in two steps (JLS 18.5.1, 18.5.2). [`Call::begin`] selects the method. [`Call::complete`] infers
//! the type arguments and emits the code, once the wanted result type is known.
//!
//! The steps are apart because of calls such as `send(List.of())`. The inner call is begun, takes part in selecting the
//! outer method, and is completed with that method's parameter type. Its lambdas wait until then as well.

use super::Translator;
use super::classes::{allocate, declare_class};
use super::expressions::{Qualifier, Typed};
use super::lambdas::{Functional, is_functional};
use super::overloads::select;
use crate::java::bytecode::{Native, Op, Value};
use crate::java::compiler::Checked;
use crate::java::compiler::emitter::{Code, code};
use crate::java::compiler::resolver::Receiver;
use crate::java::compiler::symbols::{ClassId, Place, Type};
use crate::java::compiler::typing::{ArgumentType, Candidates, Selected};
use crate::java::completion::CURSOR;
use crate::java::syntax::tree::{ExpressionKind as Kind, *};
use crate::message::message;

/// The limit for the size of a call's result type. Each generic call can double that size.
const TYPE_PARTS_MAX: usize = 200;

pub enum Argument<'a> {
    Typed(Typed),
    /// A `switch` or conditional with numbers in its branches. It is compiled again once its parameter is known,
    /// because each branch is converted to the parameter's type separately.
    Choice(Typed, &'a Expression),
    Function(Functional<'a>),
    /// A generic call that has been begun, and whose result type depends on its parameter.
    Call(Box<Call<'a>>),
}

impl<'a> Argument<'a> {
    /// Compiles the arguments of a call. Each leaves one operand in the data flow.
    pub fn all(cx: &mut Translator<'_, 'a>, expressions: &'a [Expression]) -> Checked<Vec<Argument<'a>>> {
        let mut arguments = Vec::new();
        for expression in expressions {
            let mark = cx.findings.flow.mark();
            arguments.push(Argument::new(cx, expression)?);
            cx.findings.flow.merge(mark);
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
                call => call.complete(cx, None).map(Argument::Typed),
            };
        }

        let typed = cx.value(expression, None)?;
        let is_choice = typed
            .branches
            .iter()
            .any(|of| *of != typed.of && cx.symbols.unboxed(of).is_some());
        Ok(if is_choice { Argument::Choice(typed, expression) } else { Argument::Typed(typed) })
    }

    pub fn argument_type(&self) -> ArgumentType<'_> {
        match self {
            Argument::Typed(typed) | Argument::Choice(typed, _) => ArgumentType::Value(&typed.of, &typed.branches),
            Argument::Function(function) => ArgumentType::Function(function.shape()),
            Argument::Call(call) => ArgumentType::Call(&call.result),
        }
    }
}

pub struct Call<'a> {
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
    Constructor {
        creation: Option<&'a Creation>,
        /// The explicit enclosing instance, as in `outer.new Inner()`.
        outer: Option<Box<Typed>>,
    },
}

/// A pass of [`Call::compile_functions`].
#[derive(Clone, Copy, PartialEq, Eq)]
enum Pass {
    KnownTypes,
    Remaining,
}

fn candidates(
    cx: &Translator<'_, '_>,
    at: Position,
    of: &Type,
    name: &str,
    type_arguments: Vec<Type>,
) -> Checked<Candidates> {
    Ok(Candidates::new(cx.resolver.methods(cx.symbols, at, of, name)?, of.clone(), type_arguments))
}

impl<'a> Call<'a> {
    pub fn begin(cx: &mut Translator<'_, 'a>, expression: &'a Expression) -> Checked<Call<'a>> {
        let at = expression.at;
        let mark = cx.findings.flow.mark();
        match &expression.kind {
            Kind::Call { name, .. } if matches!(&**name, "this" | "super") => {
                cx.error(at, message!("java-misplaced", word = format!("{name}(…)")))
            }
            // The editor's cursor: collect the completions. The error only ends the compilation of this statement.
            Kind::Call { receiver, name, .. } if &**name == CURSOR && cx.findings.completions.is_some() => {
                let receiver = receiver.as_ref().map(|receiver| cx.qualifier(receiver)).transpose()?;
                let members = receiver
                    .as_ref()
                    .map(|receiver| (receiver.of(), matches!(receiver, Qualifier::Type(_))));
                cx.findings.completions = Some(cx.resolver.names_at_cursor(cx.symbols, members));
                cx.error(at, message!("java-not-a-value"))
            }
            Kind::Call { receiver, type_arguments, name, arguments } => {
                let qualifier = match receiver {
                    Some(receiver) => cx
                        .qualifier(receiver)
                        .map_err(|error| cx.as_receiver(error, receiver, name, arguments))?,
                    None => match cx.resolver.implicit_receiver(cx.symbols, at, name)? {
                        Receiver::Instance(this) => {
                            Qualifier::Value(Typed { described: None, ..cx.instance(at, &this) })
                        }
                        Receiver::Type(of) => Qualifier::Type(of),
                    },
                };

                let type_arguments = cx.symbols.resolve_all(type_arguments, cx.resolver.place())?;
                cx.findings.flow.merge(mark);
                let arguments = Argument::all(cx, arguments)
                    .map_err(|error| cx.as_argument(error, qualifier.of(), name, arguments))?;
                let call = Call::of_method(cx, at, qualifier, name, type_arguments, arguments)?;

                if let Some(reference) = cx.last_reference(at)
                    && let Some(receiver) = receiver
                    && let Kind::Name(variable) = &receiver.kind
                {
                    reference.receiver = Some(variable.to_string());
                }
                Ok(call.with_flow(cx, mark))
            }
            Kind::New(creation) => Ok(Call::of_creation(cx, at, creation)?.with_flow(cx, mark)),
            _ => cx.error(at, message!("java-not-a-value")),
        }
    }

    /// Records the call in the data flow. The operands since `mark` are its receiver and each argument.
    pub fn with_flow(self, cx: &mut Translator<'_, 'a>, mark: usize) -> Call<'a> {
        let mut function_inputs = Vec::new();
        for argument in &self.arguments {
            if let Argument::Function(function) = argument {
                function_inputs.push(function.inputs);
            }
        }

        cx.flow_through(self.selected.method, mark, &function_inputs);
        self
    }

    pub fn of_method(
        cx: &mut Translator<'_, 'a>,
        at: Position,
        receiver: Qualifier,
        name: &Name,
        type_arguments: Vec<Type>,
        mut arguments: Vec<Argument<'a>>,
    ) -> Checked<Call<'a>> {
        let of = receiver.of().clone();
        let is_virtual = !matches!(receiver, Qualifier::Super(_));
        // An array's `clone` is public and throws nothing (JLS 10.7), so it is checked like `hashCode`.
        let is_array_clone = matches!(of, Type::Array(_)) && &**name == "clone" && arguments.is_empty();
        let candidates = candidates(cx, at, &of, if is_array_clone { "hashCode" } else { name }, type_arguments)?;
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
                result = of.clone();
                (cx.reference(array), Op::Native(Native::Copy).into())
            }
            Qualifier::Value(object) | Qualifier::Super(object) => {
                // An object before a static method is evaluated, and may be null (JLS 15.12.4.1).
                let message = if is_static { None } else { cx.null_message(&object, selected.method) };
                let before = code![cx.reference(object), is_static.then_some(Op::Pop)];
                let after = code![message, cx.invoke(selected.method, is_virtual)?];
                (before, after)
            }
        };
        Ok(Call { at, callee: Callee::Method { before, after, receiver: of }, selected, arguments, result })
    }

    fn of_creation(cx: &mut Translator<'_, 'a>, at: Position, creation: &'a Creation) -> Checked<Call<'a>> {
        let mark = cx.findings.flow.mark();
        let outer = creation
            .outer
            .as_ref()
            .map(|outer| cx.value(outer, None))
            .transpose()?;
        cx.findings.flow.merge(mark);

        // In `outer.new Inner()`, the name is that of a member of the class of `outer` (JLS 15.9.1).
        let class = outer.as_ref().and_then(|outer| outer.of.class());
        let place = Place { class: class.or(cx.resolver.place().class), ..cx.resolver.place().clone() };
        let of = cx.symbols.resolve(&creation.class, &place)?;
        let is_diamond =
            matches!(&creation.class, TypeName::Named { arguments: Some(arguments), .. } if arguments.is_empty());

        let arguments = Argument::all(cx, &creation.arguments)
            .map_err(|error| cx.as_argument(error, &of, CONSTRUCTOR, &creation.arguments))?;
        Call::of_constructor(cx, at, of, is_diamond, Some(creation), outer, arguments)
    }

    pub fn of_constructor(
        cx: &mut Translator<'_, 'a>,
        at: Position,
        mut of: Type,
        is_diamond: bool,
        creation: Option<&'a Creation>,
        outer: Option<Typed>,
        mut arguments: Vec<Argument<'a>>,
    ) -> Checked<Call<'a>> {
        if of == cx.symbols.string() {
            // A string has no fields to initialize, so static methods stand for its constructors.
            let methods = cx.symbols.find_methods(&of, "create", &|_, _| true);
            let selected = select(cx, at, &Candidates::new(methods, of.clone(), Vec::new()), &mut arguments)?;
            let after = cx.invoke_direct(selected.method)?;
            let callee = Callee::Method { before: Code::default(), after, receiver: of.clone() };
            return Ok(Call { at, callee, selected, arguments, result: of });
        }

        let has_body = creation.is_some_and(|creation| creation.body.is_some());
        let is_constant = creation.is_some_and(|creation| creation.constant.is_some());
        let can_create = |id: &ClassId| {
            let class = cx.symbols.class(*id);
            // Only an enum's constants create instances of it, and they create nothing else.
            let is_enum = class.declaration.kind == ClassKind::Enum;
            if is_enum != is_constant {
                return false;
            }
            if has_body { !class.declaration.modifiers.is_final } else { !class.is_abstract() }
        };
        let Some(id) = of.class().filter(can_create) else {
            return cx.error(at, message!("java-abstract", name = cx.symbols.text(&of)));
        };

        let class = cx.symbols.class(id);
        if is_diamond {
            let unknowns = cx
                .inference
                .unknowns_for(cx.symbols, &class.type_parameters, &Type::clone);
            of = Type::Class(id, unknowns.into());
        }

        // An anonymous class that implements an interface calls the constructor of `Object`.
        let constructed = if class.is_interface() { cx.symbols.object() } else { of.clone() };
        let selected = select(cx, at, &candidates(cx, at, &constructed, CONSTRUCTOR, Vec::new())?, &mut arguments)?;
        let callee = Callee::Constructor { creation, outer: outer.map(Box::new) };
        Ok(Call { at, callee, selected, arguments, result: of })
    }

    /// Compiles `this(…)` or `super(…)`.
    pub fn delegate(cx: &mut Translator<'_, 'a>, at: Position, to: Type, arguments: &'a [Expression]) -> Checked<Code> {
        let mark = cx.findings.flow.mark();
        // This adds an empty operand in the place of the receiver.
        cx.findings.flow.merge(mark);
        let mut arguments = Argument::all(cx, arguments)?;
        let selected = select(cx, at, &candidates(cx, at, &to, CONSTRUCTOR, Vec::new())?, &mut arguments)?;

        let after = cx.invoke_direct(selected.method)?;
        let callee = Callee::Method { before: Op::Load(0).into(), after, receiver: to };
        let call = Call { at, callee, selected, arguments, result: Type::Void }.with_flow(cx, mark);
        Ok(call.complete(cx, None)?.code)
    }

    /// Completes the call for the type that is `wanted` of it.
    ///
    /// If `wanted` cannot be met it is ignored here, and the caller's conversion reports it.
    pub fn complete(mut self, cx: &mut Translator<'_, 'a>, wanted: Option<&Type>) -> Checked<Typed> {
        // `wanted` matters only if the result type still has type arguments to infer.
        let is_inferred_without_target = wanted.is_none() && self.result.has_unknowns();
        let wanted = if self.result.has_unknowns() { wanted } else { None };
        if let Some(wanted) = wanted.filter(|wanted| wanted.is_reference()) {
            cx.inference.try_subtype(cx.symbols, &self.result, wanted);
        }

        self.compile_functions(cx)?;
        let mut typed = self.finish(cx, wanted)?;

        // The call may be a branch of a conditional that is an argument, as in `f(c ? List.of() : list)`. The parameter
        // may then need other type arguments than those inferred here, so the branch is described by its raw type.
        typed.branches = if is_inferred_without_target { vec![cx.symbols.erasure(&typed.of)] } else { Vec::new() };
        Ok(typed)
    }

    /// Compiles the lambdas and method references among the arguments.
    ///
    /// The first pass compiles those whose parameter types are known, since their results may determine the parameter
    /// types of the others (JLS 18.5.2.2). The second pass compiles the rest, and guesses the types that are still
    /// open.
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
        if let Some(primitive) = wanted.filter(|wanted| !wanted.is_reference() && cx.inference.is_open(&result)) {
            cx.inference
                .try_subtype(cx.symbols, &result, &cx.symbols.boxed(primitive));
        }

        let method = selected.method;
        // A thrown type variable without lower bounds is inferred as an unchecked exception, so it is dropped.
        selected
            .signature
            .throws
            .retain(|thrown| !cx.inference.is_bounded_only_above(thrown));
        selected.signature = selected.signature.map(&mut |of| cx.inference.resolve(cx.symbols, of));
        let result = cx.inference.resolve(cx.symbols, &result);

        if is_too_large(&result) {
            return cx.error(at, message!("java-too-complex"));
        }

        let mut values = Vec::new();
        for (index, argument) in arguments.into_iter().enumerate() {
            let parameter = selected.parameter(index);
            let typed = match argument {
                Argument::Choice(_, choice) => cx.value(choice, Some(parameter))?,
                Argument::Typed(typed) => typed,
                Argument::Call(inner) => inner.finish(cx, Some(parameter))?,
                Argument::Function(function) => function.compile(cx, parameter)?,
            };
            values.push(cx.pass(typed, parameter)?);
        }

        // The variadic arguments are collected into an array.
        if selected.is_spread {
            let last = selected.signature.parameters.len() - 1;
            let rest = values.split_off(last);
            values.push(cx.emitter.array_of(cx.symbols, selected.parameter(last), rest));
        }

        cx.thrown.add(cx.symbols, at, &selected.signature.throws);
        let values = values.into_iter().fold(Code::default(), Code::then);
        let declared = cx.symbols.method(method);
        match callee {
            Callee::Method { before, after, receiver } => Ok(Typed {
                erased: Some(declared.signature.result.clone()).filter(Type::is_reference),
                is_poly: declared.type_parameters.contains(&declared.signature.result),
                described: cx
                    .frame
                    .has_lines()
                    .then(|| format!("the return value of {}", cx.symbols.jvm_method_text(&receiver, method))),
                ..Typed::new(at, code![before, values, after], cx.symbols.readable(&result))
            }),
            Callee::Constructor { creation, outer } => {
                let call = code![values, cx.invoke_direct(method)?];
                construct(cx, at, result, creation, outer.map(|outer| *outer), call)
            }
        }
    }
}

fn is_too_large(of: &Type) -> bool {
    let mut parts = 0;
    of.contains(&mut |_| {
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
    mut of: Type,
    creation: Option<&'a Creation>,
    outer: Option<Typed>,
    call: Code,
) -> Checked<Typed> {
    let anonymous = creation
        .and_then(|creation| creation.body.as_ref())
        .map(|body| declare_class(cx, body, Some(of.clone())))
        .transpose()?;
    of = anonymous.map_or(of, Type::raw);
    let mut code = allocate(cx, at, of.class().unwrap_or(cx.symbols.object_class()), outer)?;

    // `Enum` has a constant's name and ordinal in its first two fields.
    if let Some((name, ordinal)) = creation.and_then(|creation| creation.constant.as_ref()) {
        let name = Op::String(cx.emitter.string(&name.encode_utf16().collect::<Vec<_>>()));
        code.push(code![
            Op::Duplicate,
            name,
            Op::PutField(0),
            Op::Duplicate,
            Op::Push(Value::Int(*ordinal)),
            Op::PutField(1)
        ]);
    }

    let fields = anonymous.and_then(|class| cx.initialize_fields(class, Op::Duplicate));
    Ok(Typed::new(at, code![code, Op::Duplicate, call, Op::Pop, fields], of))
}
