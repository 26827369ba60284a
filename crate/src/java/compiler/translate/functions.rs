//! Compiles the bodies of methods, constructors and initializers.

use super::Translator;
use super::calls::Call;
use super::classes::{allocate, initialized_before};
use super::expressions::Typed;
use super::statements::{Statements, synchronized};
use super::unreached::report_others;
use crate::java::bytecode::{Function, Op, Primitive, Value};
use crate::java::compiler::Checked;
use crate::java::compiler::data_flow::Holder;
use crate::java::compiler::emitter::{Body, Code, Frame, code};
use crate::java::compiler::resolver::Local;
use crate::java::compiler::symbols::{ClassId, INT, MethodId, Place, Type};
use crate::java::syntax::tree::*;

/// `outside` is in no class.
pub fn function(outside: &mut Translator<'_, '_>, body: Body) -> Checked<Function> {
    match body {
        Body::Method(id) => method(outside, id),
        Body::Initializers { class, is_static } => initializers(outside, class, is_static),
        Body::Factory(class) => factory(outside, class),
    }
}

fn method(outside: &mut Translator<'_, '_>, id: MethodId) -> Checked<Function> {
    let method = outside.symbols.method(id);
    let owner = method.owner;
    let declaration = method.declaration;
    let signature = method.signature.clone();
    let MethodDeclaration { name, modifiers, .. } = declaration;
    let names = declaration.type_parameters.iter().map(|one| one.name.clone());
    let place = Place { types: names.zip(method.type_parameters.clone()).collect(), ..outside.symbols.inside(owner) };
    let file = outside
        .emitter
        .file_of(outside.symbols, owner)
        .filter(|_| !modifiers.is_implied);
    let mut cx = outside.enter(place, Frame::new(name, !modifiers.is_static, file.map(|file| file.last_line)));
    let flow_name = cx.flow_name(id);
    let mark = cx.findings.flow.mark();
    let line = cx.main_line(declaration.at);
    for (index, (parameter, of)) in declaration.parameters.iter().zip(signature.parameters).enumerate() {
        let is_immutable = cx.is_immutable(&of);
        let variable = Holder::Variable(cx.declare_variable(parameter, of)?.variable);
        cx.findings
            .flow
            .read(Holder::Parameter(flow_name.clone(), index), is_immutable);
        cx.findings.flow.define(variable, mark, None);
    }
    let first = cx
        .resolver
        .locals()
        .first()
        .map(|local| Holder::Variable(local.variable));
    let parameters = usize::from(!modifiers.is_static) + declaration.parameters.len();
    let mut code = match &declaration.body {
        None => host_call(&mut cx, declaration, &signature.result)?,
        Some(statements) if declaration.result.is_none() => constructor(&mut cx, owner, declaration.at, statements)?,
        Some(statements) => Statements::function_body(&mut cx, &signature.result, statements, declaration.end)
            .map_err(|error| report_others(&mut cx, statements, error))?,
    };
    cx.findings.flow.define(Holder::Result(flow_name), mark, line);
    cx.findings.reads_arguments |=
        &**name == "main" && line.is_some() && first.is_some_and(|first| cx.findings.flow.is_read(&first));
    if modifiers.is_synchronized {
        let lock = if modifiers.is_static { cx.class_object(&Type::raw(owner))? } else { Op::Load(0).into() };
        code = synchronized(&mut cx, lock, code)?;
    }
    cx.finish(declaration.at, parameters, code, &signature.throws)
}

fn host_call(cx: &mut Translator<'_, '_>, declaration: &MethodDeclaration, result: &Type) -> Checked<Code> {
    let mut code = Code::default();
    let at = declaration.at;
    for Local { slot, of, .. } in cx.resolver.locals().to_vec() {
        let is_narrow = matches!(of, Type::Primitive(Primitive::Byte | Primitive::Short | Primitive::Char));
        let argument = Typed::new(at, Op::Load(slot), if is_narrow { INT } else { of });
        code.push(cx.assign(argument, &cx.symbols.object())?);
    }
    let call =
        Op::Host { method: cx.emitter.host_method(&declaration.name), arguments: declaration.parameters.len() as u16 };
    // A box has its value in its first field.
    Ok(code![code, call, result.primitive().map(|_| Op::GetField(0)), Op::Return])
}

fn constructor<'a>(
    cx: &mut Translator<'_, 'a>,
    class: ClassId,
    at: Position,
    statements: &'a [Statement],
) -> Checked<Code> {
    cx.initializes = Some(class);
    let (name, arguments, rest, at) = match statements {
        [
            Statement {
                kind: StatementKind::Expression(Expression { kind: ExpressionKind::Call { name, arguments, .. }, .. }),
                at,
            },
            rest @ ..,
        ] if matches!(&**name, "this" | "super") => (&**name, &arguments[..], rest, *at),
        _ => ("super", &[][..], statements, at),
    };
    let called = if name == "this" {
        Some(cx.symbols.own_type(class))
    } else {
        cx.symbols.class(class).supertypes.first().cloned()
    };
    let mut code = code![cx.line(at, rest.len() < statements.len())];
    if let Some(called) = called.filter(|called| name == "this" || *called != cx.symbols.object()) {
        code.push(code![Call::delegate(cx, at, called, arguments)?, Op::Pop]);
    }
    // Fields are initialized after the superclass's constructor, and not again after `this(…)` (JLS 12.5).
    if name == "super" {
        code.push(cx.initialize_fields(class, Op::Load(0)));
    }
    Ok(code.then(Statements::function_body(cx, &Type::Void, rest, at).map_err(|error| report_others(cx, rest, error))?))
}

fn initializers(outside: &mut Translator<'_, '_>, class: ClassId, is_static: bool) -> Checked<Function> {
    // From inside the class, its superclasses would count as initialized already.
    let before = initialized_before(outside.symbols, class)
        .into_iter()
        .filter(|_| is_static);
    let mut code = before.fold(Code::default(), |code, other| code.then(outside.initialize(other)));
    let mut cx = outside.enter_class(class, if is_static { "<clinit>" } else { CONSTRUCTOR }, is_static);
    cx.initializes = Some(class);
    let declaration = cx.symbols.class(class).declaration;
    let parameters = usize::from(!is_static);
    let mut fields = cx.symbols.class(class).fields.clone().into_iter();
    for member in &declaration.members {
        match member {
            Member::Initializer { is_static: own, body } if *own == is_static => {
                code.push(Statements::initializer(&mut cx, body)?)
            }
            Member::Field(Variable { value, modifiers, at, .. }) => {
                let Some((field, value)) = fields
                    .next()
                    .zip(value.as_ref())
                    .filter(|_| modifiers.is_static == is_static)
                else {
                    continue;
                };
                let mark = cx.findings.flow.mark();
                let line = cx.main_line(*at);
                let value = cx.expression_as(value, &cx.symbols.field(field).declared.clone())?;
                cx.findings.flow.define(Holder::Field(field), mark, line);
                let store = if is_static {
                    Op::PutStatic(cx.emitter.static_field(field))
                } else {
                    Op::PutField(cx.symbols.slot(field))
                };
                code.push(code![cx.line(*at, true), cx.frame.this().map(Op::Load), value, store]);
            }
            _ => {}
        }
    }
    if is_static {
        // It wraps an exception in an ExceptionInInitializerError (JLS 12.4.2).
        let handler = code![cx.runtime("initializerFailed")?, Op::Throw];
        code = code.guarded(&Code::default(), handler, 0);
    }
    // An initializer may throw what every constructor declares (JLS 11.2.3). Only the first is checked.
    let constructors = cx
        .symbols
        .find_methods(&Type::raw(class), CONSTRUCTOR, &|_, _| !is_static);
    let throws = constructors
        .first()
        .map(|first| cx.symbols.method(*first).signature.throws.clone())
        .unwrap_or_default();
    let function = cx.finish(declaration.at, parameters, code![code, Op::Push(Value::Null), Op::Return], &throws)?;
    let initializes = is_static.then(|| outside.emitter.class(outside.symbols, &Type::raw(class)));
    Ok(Function { initializes, ..function })
}

/// As Kafka's `Utils.newInstance`, it needs a public class with a public constructor that has no parameters.
fn factory(outside: &mut Translator<'_, '_>, class: ClassId) -> Checked<Function> {
    let mut cx = outside.enter(Place::default(), Frame::default());
    let declared = cx.symbols.class(class);
    let can_create = !declared.is_abstract() && declared.declaration.modifiers.access == Access::Public;
    // The constructors of the other classes have hidden parameters.
    let is_plain = declared.outer_field.is_none() && declared.declaration.kind != ClassKind::Enum;
    let constructors = cx
        .symbols
        .find_methods(&Type::raw(class), CONSTRUCTOR, &|_, _| is_plain);
    let code = match constructors
        .into_iter()
        .find(|one| cx.symbols.method(*one).signature.parameters.is_empty())
    {
        Some(id) if can_create && cx.symbols.method(id).declaration.modifiers.access == Access::Public => {
            let object = allocate(&mut cx, Position::default(), class, None)?;
            code![object, Op::Duplicate, cx.invoke(id, false)?, Op::Pop]
        }
        Some(_) => cx.runtime("notInstantiable")?,
        None => Op::Push(Value::Null).into(),
    };
    cx.finish(Position::default(), 0, code.then(Op::Return), &[])
}
