//! Compiles the bodies of methods, constructors and initializers.
//!
//! In a function with a `this`, that is in slot 0. Every function returns a value, which is null if it is `void`.
//!
//! Besides emitting code, this module records in the *data flow* where the values of parameters, results and fields
//! come from. The data flow has a stack of *operands*, onto which each expression pushes the values that it reads. So
//! the value of a [`Holder`], such as a field, is recorded in three steps:
//!
//! 1. `next_operand` gives the height of the stack, which is kept as `first_operand`.
//! 2. The code that computes the value is compiled, and pushes its operands.
//! 3. `define` takes the operands from `first_operand` on, and makes them the sources of the holder's value. It also
//!    takes the line of the definition, which is `None` outside the program's first file.

use super::calls::Call;
use super::classes::{allocate, initialized_before};
use super::expressions::Typed;
use super::statements::{Statements, synchronized};
use super::unreached::report_others;
use super::{Initializers, Translator};
use crate::java::bytecode::{Function, Op, Primitive, Value};
use crate::java::compiler::Checked;
use crate::java::compiler::data_flow::Holder;
use crate::java::compiler::emitter::{Body, Code, Frame, code};
use crate::java::compiler::resolver::Local;
use crate::java::compiler::symbols::{ClassId, FieldId, INT, MethodId, Place, Type};
use crate::java::syntax::tree::*;

/// The slot of `this`, in a function that has one.
const THIS_SLOT: u16 = 0;

/// Compiles one function. `outside` is a translator that is in no class.
pub(crate) fn function(outside: &mut Translator<'_, '_>, body: Body) -> Checked<Function> {
    match body {
        Body::Method(id) => method(outside, id),
        Body::Initializers { class, is_static: true } => static_initializers(outside, class),
        Body::Initializers { class, is_static: false } => instance_initializers(outside, class),
        Body::Factory(class) => factory(outside, class),
    }
}

/// Compiles a method or a constructor.
fn method(outside: &mut Translator<'_, '_>, id: MethodId) -> Checked<Function> {
    let method = outside.symbols.method(id);
    let owner = method.owner;
    let declaration = method.declaration;
    let signature = method.signature.clone();
    let MethodDeclaration { name, modifiers, .. } = declaration;

    // Inside the method, its own type parameters are in scope by their names.
    let type_parameter_names = declaration
        .type_parameters
        .iter()
        .map(|parameter| parameter.name.clone());
    let types = type_parameter_names.zip(method.type_parameters.clone()).collect();
    let place = Place { types, ..outside.symbols.inside(owner) };
    // An implied method, such as a record's accessor, has no source lines, like a method of the library.
    let file = if modifiers.is_implied { None } else { outside.emitter.file_of(outside.symbols, owner) };
    let has_this = !modifiers.is_static;
    let mut cx = outside.enter(place, Frame::new(name, has_this, file.map(|file| file.last_line)));

    let mut code = method_body(&mut cx, id, signature.parameters, &signature.result)?;
    if modifiers.is_synchronized {
        let lock = if has_this { Op::Load(THIS_SLOT).into() } else { cx.class_object(&Type::raw(owner))? };
        code = synchronized(&mut cx, lock, code)?;
    }

    let declared_count = declaration.parameters.len();
    let parameter_count = if has_this { declared_count + 1 } else { declared_count };
    cx.finish(declaration.at, parameter_count, code, &signature.throws)
}

/// Declares a method's parameters, compiles its body, and records its result in the data flow.
///
/// For a `main` of the program's first file, it also records whether the body reads the command-line arguments.
fn method_body(cx: &mut Translator<'_, '_>, id: MethodId, parameter_types: Vec<Type>, result: &Type) -> Checked<Code> {
    let owner = cx.symbols.method(id).owner;
    let declaration = cx.symbols.method(id).declaration;
    // The data flow identifies a method only by its name.
    let flow_name = cx.flow_name(id);
    let first_operand = cx.findings.flow.next_operand();
    let line = cx.line_in_first_file(declaration.at);

    declare_parameters(cx, &flow_name, &declaration.parameters, parameter_types)?;
    let first_parameter = cx
        .resolver
        .locals()
        .first()
        .map(|local| Holder::Variable(local.variable));

    let code = match &declaration.body {
        None => host_call(cx, declaration, result)?,
        // Only a constructor has no result type.
        Some(statements) if declaration.result.is_none() => constructor(cx, owner, declaration.at, statements)?,
        // Compilation stops at the first unresolved name, and `report_others` finds the remaining ones.
        Some(statements) => Statements::function_body(cx, result, statements, declaration.end)
            .map_err(|error| report_others(cx, statements, error))?,
    };

    // Each `return` has left its value among the operands.
    cx.findings
        .flow
        .define(Holder::Result(flow_name), first_operand, line);

    let is_in_first_file = line.is_some();
    let is_main = &*declaration.name == "main" && is_in_first_file;
    if is_main && first_parameter.is_some_and(|arguments| cx.findings.flow.is_read(&arguments)) {
        cx.findings.reads_arguments = true;
    }
    Ok(code)
}

/// Brings a method's parameters into scope. In the data flow, each gets the arguments of all calls of `flow_name`.
fn declare_parameters(
    cx: &mut Translator<'_, '_>,
    flow_name: &Name,
    parameters: &[Variable],
    types: Vec<Type>,
) -> Checked<()> {
    let first_operand = cx.findings.flow.next_operand();
    for (index, (parameter, ty)) in parameters.iter().zip(types).enumerate() {
        let is_immutable = cx.is_immutable(&ty);
        let variable = Holder::Variable(cx.declare_variable(parameter, ty)?.variable);
        // `read` pushes the arguments as one operand, and `define` takes it off again.
        let arguments = Holder::Parameter(flow_name.clone(), index);
        cx.findings.flow.read(arguments, is_immutable);
        let no_line = None;
        cx.findings.flow.define(variable, first_operand, no_line);
    }
    Ok(())
}

/// The body of a native method that the host implements. It passes the arguments as objects, and unboxes the result.
fn host_call(cx: &mut Translator<'_, '_>, declaration: &MethodDeclaration, result: &Type) -> Checked<Code> {
    let mut code = Code::default();
    let at = declaration.at;
    for Local { slot, ty, .. } in cx.resolver.locals().to_vec() {
        // The host knows no boxes for types that are narrower than `int`.
        let is_narrow = matches!(ty, Type::Primitive(Primitive::Byte | Primitive::Short | Primitive::Char));
        let argument = Typed::new(at, Op::Load(slot), if is_narrow { INT } else { ty });
        code.push(cx.coerce_to_code(argument, &cx.symbols.object())?);
    }

    let call =
        Op::Host { method: cx.emitter.host_method(&declaration.name), arguments: declaration.parameters.len() as u16 };
    // A box has its value in its first field.
    let unbox = result.primitive().map(|_| Op::GetField(0));
    Ok(code![code, call, unbox, Op::Return])
}

/// The call of `this(…)` or `super(…)` with which a constructor begins.
struct Delegation<'a> {
    at: Position,
    /// Either `this` or `super`.
    keyword: &'a str,
    arguments: &'a [Expression],
}

fn explicit_delegation(statement: &Statement) -> Option<Delegation<'_>> {
    let StatementKind::Expression(expression) = &statement.kind else { return None };
    let ExpressionKind::Call { name, arguments, .. } = &expression.kind else { return None };
    let is_delegation = matches!(&**name, "this" | "super");
    is_delegation.then_some(Delegation { at: statement.at, keyword: name, arguments })
}

/// The body of a constructor: its delegation, the initializers of the fields, and then its other statements.
fn constructor<'a>(
    cx: &mut Translator<'_, 'a>,
    class: ClassId,
    declared_at: Position,
    statements: &'a [Statement],
) -> Checked<Code> {
    // From here on, the code may assign the class's `final` fields.
    cx.initializes = Some(class);

    // A constructor that does not begin with a delegation calls `super()`.
    let explicit = statements.first().and_then(explicit_delegation);
    let is_explicit = explicit.is_some();
    let rest = if is_explicit { &statements[1..] } else { statements };
    let delegation = explicit.unwrap_or(Delegation { at: declared_at, keyword: "super", arguments: &[] });

    let called_type = if delegation.keyword == "this" {
        Some(cx.symbols.own_type(class))
    } else {
        // The constructor of `Object` is not called.
        let superclass = cx.symbols.class(class).supertypes.first();
        superclass
            .filter(|superclass| **superclass != cx.symbols.object())
            .cloned()
    };
    // A debugger stops at the delegation only if the source has it.
    let mut code = code![cx.line(delegation.at, is_explicit)];
    if let Some(called_type) = called_type {
        code.push(code![Call::delegate(cx, delegation.at, called_type, delegation.arguments)?, Op::Pop]);
    }

    // Fields are initialized after the superclass's constructor, and not again after `this(…)` (JLS 12.5).
    if delegation.keyword == "super" {
        code.push(cx.initialize_fields(class, Op::Load(THIS_SLOT)));
    }

    // This position is for the error of a missing `return`, which a `void` body cannot have.
    let unused_end = delegation.at;
    let body =
        Statements::function_body(cx, &Type::Void, rest, unused_end).map_err(|error| report_others(cx, rest, error))?;
    Ok(code.then(body))
}

/// The function that runs a class's static initializers, after those of its supertypes.
fn static_initializers(outside: &mut Translator<'_, '_>, class: ClassId) -> Checked<Function> {
    let mut code = Code::default();
    // This uses `outside`, because from inside the class its superclasses would count as initialized already.
    for other in initialized_before(outside.symbols, class) {
        code.push(outside.initialize(other));
    }

    let mut cx = outside.enter_class(class, Initializers::Static);
    code.push(member_initializers(&mut cx, class, Initializers::Static)?);

    // The handler wraps an exception in an ExceptionInInitializerError (JLS 12.4.2).
    let handler = code![cx.call_runtime("initializerFailed")?, Op::Throw];
    // An initializer has no `return`, so no result is ever saved.
    let unused_result_slot = 0;
    let code = code.guarded(&Code::default(), handler, unused_result_slot);

    let at = cx.symbols.class(class).declaration.at;
    let parameters = 0;
    let function = cx.finish(at, parameters, code![code, Op::Push(Value::Null), Op::Return], &[])?;
    let initializes = Some(outside.emitter.class_number(outside.symbols, &Type::raw(class)));
    Ok(Function { initializes, ..function })
}

/// The function that initializes the instance fields that a class declares. Its constructors call it.
fn instance_initializers(outside: &mut Translator<'_, '_>, class: ClassId) -> Checked<Function> {
    let mut cx = outside.enter_class(class, Initializers::Instance);
    let code = member_initializers(&mut cx, class, Initializers::Instance)?;

    let at = cx.symbols.class(class).declaration.at;
    let throws = constructor_exceptions(&cx, class);
    // The only parameter is `this`.
    let parameters = 1;
    cx.finish(at, parameters, code![code, Op::Push(Value::Null), Op::Return], &throws)
}

/// The code of a class's initializer blocks and field values, either static or not, in the order of the source.
fn member_initializers(cx: &mut Translator<'_, '_>, class: ClassId, which: Initializers) -> Checked<Code> {
    let is_static = which == Initializers::Static;

    // From here on, the code may assign the class's `final` fields.
    cx.initializes = Some(class);
    let declaration = cx.symbols.class(class).declaration;
    let mut fields = cx.symbols.class(class).fields.clone().into_iter();

    let mut code = Code::default();
    for member in &declaration.members {
        match member {
            Member::Initializer { is_static: is_static_block, body } if *is_static_block == is_static => {
                code.push(Statements::initializer(cx, body)?)
            }
            Member::Field(Variable { value, modifiers, at, .. }) => {
                // `fields` is in the order of the declarations. It must advance for each, also for one that is skipped.
                let field = fields.next();
                let (Some(field), Some(value)) = (field, value) else { continue };
                if modifiers.is_static == is_static {
                    code.push(field_initializer(cx, field, *at, value, is_static)?);
                }
            }
            _ => {}
        }
    }
    Ok(code)
}

/// The code that stores `value` in a field, which is declared at `at`.
fn field_initializer<'a>(
    cx: &mut Translator<'_, 'a>,
    field: FieldId,
    at: Position,
    value: &'a Expression,
    is_static: bool,
) -> Checked<Code> {
    let first_operand = cx.findings.flow.next_operand();
    let line = cx.line_in_first_file(at);
    let value_code = cx.expression_as(value, &cx.symbols.field(field).declared.clone())?;
    cx.findings.flow.define(Holder::Field(field), first_operand, line);

    let store = if is_static {
        Op::PutStatic(cx.emitter.static_field(field))
    } else {
        Op::PutField(cx.symbols.field_slot(field))
    };
    // A static initializer has no `this`, and so loads nothing.
    let load_this = cx.frame.this().map(Op::Load);
    Ok(code![cx.statement_line(at), load_this, value_code, store])
}

/// The checked exceptions that an instance initializer may throw: those that every constructor declares (JLS 11.2.3).
/// As a simplification, only the first constructor is consulted.
fn constructor_exceptions(cx: &Translator<'_, '_>, class: ClassId) -> Vec<Type> {
    let constructors = cx.symbols.all_methods(&Type::raw(class), CONSTRUCTOR);
    match constructors.first() {
        Some(first) => cx.symbols.method(*first).signature.throws.clone(),
        None => Vec::new(),
    }
}

/// A function that creates an instance of `class`.
///
/// Like Kafka's `Utils.newInstance`, it needs a public class with a public constructor that has no parameters. It
/// returns null if there is no constructor without parameters, and throws if that constructor cannot be used.
fn factory(outside: &mut Translator<'_, '_>, class: ClassId) -> Checked<Function> {
    let mut cx = outside.enter(Place::default(), Frame::default());
    let declared = cx.symbols.class(class);
    let can_create = !declared.is_abstract() && declared.declaration.modifiers.access == Access::Public;
    // The constructors of inner classes and enums have hidden parameters.
    let has_hidden_parameters = declared.outer_field.is_some() || declared.declaration.kind == ClassKind::Enum;
    let constructors =
        if has_hidden_parameters { Vec::new() } else { cx.symbols.all_methods(&Type::raw(class), CONSTRUCTOR) };

    let without_parameters = constructors
        .into_iter()
        .find(|id| cx.symbols.method(*id).signature.parameters.is_empty());
    let code = match without_parameters {
        Some(id) if can_create && cx.symbols.method(id).declaration.modifiers.access == Access::Public => {
            let explicit_outer = None;
            let object = allocate(&mut cx, Position::default(), class, explicit_outer)?;
            code![object, Op::Duplicate, cx.invoke_direct(id)?, Op::Pop]
        }
        Some(_) => cx.call_runtime("notInstantiable")?,
        None => Op::Push(Value::Null).into(),
    };
    let parameters = 0;
    cx.finish(Position::default(), parameters, code.then(Op::Return), &[])
}
