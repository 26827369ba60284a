//! Compiles unary, binary and conditional operators, and evaluates them on constants.
//!
//! A [`Typed`] is a compiled expression. Its `bindings` are the variables of its patterns, such as the `s` of
//! `o instanceof String s`, by the outcome of the condition for which they are in scope.

use super::Translator;
use super::expressions::{Bindings, Typed};
use crate::basics::message::message;
use crate::java::arithmetic::apply;
use crate::java::bytecode::{Native, Op, Operator, Primitive, Value};
use crate::java::compiler::emitter::{Code, code};
use crate::java::compiler::symbols::{BOOLEAN, INT, Type};
use crate::java::compiler::{Checked, Role, typing};
use crate::java::syntax::tree::*;

/// A class file's limit for a string constant. Without it, constants could double in size with each line.
const CONSTANT_LENGTH_MAX: usize = 65_535;

pub(crate) fn unary<'a>(
    cx: &mut Translator<'_, 'a>,
    at: Position,
    operator: Unary,
    operand: &'a Expression,
) -> Checked<Typed> {
    if operator == Unary::Not {
        let Typed { code, constant, bindings, .. } = cx.condition(operand)?;
        let bindings = Bindings { when_true: bindings.when_false, when_false: bindings.when_true };
        if let Some(Constant::Number(ty, value)) = constant {
            let is_false = value == Value::from(false);
            return Ok(Typed::number(at, ty, Value::from(is_false)));
        }
        return Ok(Typed { bindings, ..Typed::new(at, code.then(Op::Not), BOOLEAN) });
    }

    // The other operators are compiled as binary ones: `~x` as `x ^ -1`, `-x` as `x * -1`, and `+x` as `x * 1`.
    // `0 - x` would be wrong for `-x`, because `-(0.0)` is negative zero (JLS 15.15.4).
    let (binary_operator, right_number) = match operator {
        Unary::Complement => (Operator::Xor, -1),
        Unary::Minus => (Operator::Multiply, -1),
        _ => (Operator::Multiply, 1),
    };
    let left = cx.value(operand, None)?;
    let is_number = cx
        .symbols
        .unboxed(&left.ty)
        .is_some_and(|ty| ty != Primitive::Boolean);
    if !is_number {
        return cx.error(at, message!("java-incompatible", found = cx.symbols.text(&left.ty), wanted = "int"));
    }

    let right = Typed::number(at, Primitive::Int, Value::Int(right_number));
    binary(cx, at, binary_operator, left, right)
}

pub(crate) fn binary_expression<'a>(
    cx: &mut Translator<'_, 'a>,
    at: Position,
    operator: Operator,
    left: &'a Expression,
    right: &'a Expression,
) -> Checked<Typed> {
    // If one side is a name that nothing declares, its error records that it should have the other side's type.
    let left = cx
        .value(left, None)
        .map_err(|error| cx.with_peer_type(error, left, right, Role::Value))?;
    let right = cx
        .value(right, None)
        .map_err(|error| cx.with_role(error, right, Role::Value, Some(&left.ty)))?;
    binary(cx, at, operator, left, right)
}

/// Applies an operator to operands that are compiled already.
pub(crate) fn binary(
    cx: &mut Translator<'_, '_>,
    at: Position,
    operator: Operator,
    left: Typed,
    right: Typed,
) -> Checked<Typed> {
    use Operator::*;
    let is_string = |side: &Typed| cx.symbols.erasure(&side.ty) == cx.symbols.string();
    if operator == Add && (is_string(&left) || is_string(&right)) {
        return concatenation(cx, at, left, right);
    }

    // Two boxes are compared by identity. One is unboxed only if the other side is primitive (JLS 15.21).
    if matches!(operator, Equal | NotEqual) && left.ty.is_reference() && right.ty.is_reference() {
        cx.check_castable(&left, &right.ty)?;
        return Ok(Typed::new(at, code![left.code, right.code, Op::Binary(operator)], BOOLEAN));
    }

    let operands = cx.symbols.unboxed(&left.ty).zip(cx.symbols.unboxed(&right.ty));
    let types = operands.and_then(|(left, right)| typing::operator_types(operator, left, right));
    let Some((promoted, result)) = types else {
        let symbol = OPERATORS
            .iter()
            .find(|known| known.operator == operator)
            .map_or("", |known| known.symbol);
        let left = cx.symbols.text(&left.ty);
        let right = cx.symbols.text(&right.ty);
        return cx.error(at, message!("java-operand-types", symbol, left, right));
    };

    let [left, right] = [left, right].map(|side| cx.unbox(side).converted(promoted));
    // `1 / 0` is no constant, and throws when it runs (JLS 15.29).
    if let (Some(Constant::Number(_, left)), Some(Constant::Number(_, right))) = (&left.constant, &right.constant)
        && let Some(value) = apply(operator, *left, *right)
    {
        return Ok(Typed::number(at, result, value));
    }
    Ok(Typed::new(at, code![left.code, right.code, Op::Binary(operator)], Type::Primitive(result)))
}

fn concatenation(cx: &mut Translator<'_, '_>, at: Position, left: Typed, right: Typed) -> Checked<Typed> {
    let texts = constant_text(&left)
        .zip(constant_text(&right))
        .map(|(left, right)| [left, right].concat());
    if let Some(text) = texts.filter(|text| text.len() <= CONSTANT_LENGTH_MAX) {
        return Ok(cx.constant(at, Constant::Text(text)));
    }

    let code = code![as_text(cx, left)?, as_text(cx, right)?, Op::Native(Native::Concat)];
    Ok(Typed::new(at, code, cx.symbols.string()))
}

/// The code of a value as an operand of a concatenation, which is a string and never null.
fn as_text(cx: &mut Translator<'_, '_>, typed: Typed) -> Checked<Code> {
    let string = cx.symbols.string();
    let object = cx.symbols.object();
    if matches!(typed.constant, Some(Constant::Text(_))) {
        return Ok(typed.code);
    }

    // The value is passed to the overload of `String.valueOf` with this parameter.
    let parameter = match typed.ty {
        Type::Primitive(Primitive::Byte | Primitive::Short) => INT,
        Type::Primitive(_) => typed.ty.clone(),
        _ => object.clone(),
    };
    let is_string = typed.ty == string;
    let value_of = cx
        .symbols
        .required_method(&string, "valueOf", Some(std::slice::from_ref(&parameter)))?;
    let call = cx.invoke_direct(value_of)?;

    // An object's `toString` may return null. A second `valueOf` turns that into "null" (JLS 5.1.11).
    let second_call = (parameter == object && !is_string).then(|| call.clone());
    Ok(code![if is_string { cx.object_code(typed) } else { typed.code }, call, second_call])
}

/// Compiles `&&` or `||`. `ends_with` is the value of the left side that decides the result: true for `||`.
pub(crate) fn short_circuit<'a>(
    cx: &mut Translator<'_, 'a>,
    at: Position,
    ends_with: bool,
    left: &'a Expression,
    right: &'a Expression,
) -> Checked<Typed> {
    let left = cx.condition(left)?;
    let continues_with = !ends_with;
    let right = cx.scoped(left.bindings.when(continues_with), |cx| cx.condition(right))?;

    // `false && x` is a constant only if `x` is one (JLS 15.29).
    if let (Some(Constant::Number(_, value)), Some(_)) = (&left.constant, &right.constant) {
        return Ok(if *value == ends_with.into() { left } else { right });
    }

    let mut typed =
        Typed::new(at, code![left.code, Op::ShortCircuit(ends_with, right.code.len()), right.code], BOOLEAN);
    // The whole has the value `continues_with` only if both sides have it, so then the patterns of both have matched.
    let locals = [left.bindings.when(continues_with), right.bindings.when(continues_with)].concat();
    if continues_with {
        typed.bindings.when_true = locals;
    } else {
        typed.bindings.when_false = locals;
    }
    Ok(typed)
}

/// Compiles `condition ? then : otherwise` (JLS 15.25).
///
/// If both branches are numbers or booleans, they are promoted to a common type, whatever type is wanted. Otherwise the
/// conditional is a poly expression: each branch is converted to the wanted type separately.
pub(crate) fn conditional<'a>(
    cx: &mut Translator<'_, 'a>,
    at: Position,
    parts: &'a [Expression; 3],
    wanted: Option<&Type>,
) -> Checked<Typed> {
    let [condition, then, otherwise] = parts;
    let condition = cx.condition(condition)?;
    let then = cx.scoped(&condition.bindings.when_true, |cx| cx.value(then, wanted))?;
    let otherwise = cx.scoped(&condition.bindings.when_false, |cx| cx.value(otherwise, wanted))?;

    let sides = [&then, &otherwise];
    let are_numbers_or_booleans = sides.iter().all(|side| is_number_or_boolean(cx, side));
    // The branches of a numeric conditional have no target type. A nested `switch` has already used `wanted` for its
    // results, so everything is compiled again without it.
    let has_nested_branches = sides.iter().any(|side| !side.branches.is_empty());
    if are_numbers_or_booleans && has_nested_branches && wanted.is_some() {
        return conditional(cx, at, parts, None);
    }

    let joined = typing::joined_type(cx.symbols, &sides.map(Typed::operand)).unwrap_or(Type::Null);
    // Numbers are promoted whatever the target: `Object o = c ? 1 : 2.0` is always a `Double` (JLS 15.25.2).
    let is_poly = !are_numbers_or_booleans || cx.symbols.unboxed(&joined).is_none();
    let branches = if is_poly { sides.into_iter().flat_map(Typed::alternatives).collect() } else { Vec::new() };
    let ty = match wanted {
        Some(wanted) if is_poly && !wanted.has_unknowns() => wanted.without_wildcard().clone(),
        _ => joined,
    };

    let then = cx.coerce(then, &ty)?;
    let otherwise = cx.coerce(otherwise, &ty)?;
    // If all three parts are constants, so is the whole (JLS 15.29).
    if let (Some(Constant::Number(_, value)), Some(_), Some(_)) =
        (&condition.constant, &then.constant, &otherwise.constant)
    {
        return Ok(if *value == true.into() { then } else { otherwise });
    }
    Ok(Typed { is_poly, branches, ..Typed::new(at, condition.code.then(Code::branch(then.code, otherwise.code)), ty) })
}

/// Whether a branch of a conditional has a type of its own, which is primitive, a box or that of `null`.
fn is_number_or_boolean(cx: &Translator<'_, '_>, branch: &Typed) -> bool {
    let is_primitive_or_box = |ty: &Type| *ty == Type::Null || cx.symbols.unboxed(ty).is_some();
    !branch.is_poly && branch.alternatives().iter().all(is_primitive_or_box)
}

/// The text of a constant in a string concatenation.
///
/// Returns `None` for a floating-point number. Only the library can format one, so it is joined at run time.
pub(crate) fn constant_text(typed: &Typed) -> Option<Vec<u16>> {
    let text = match typed.constant.as_ref()? {
        Constant::Text(text) => return Some(text.clone()),
        Constant::Number(Primitive::Char, Value::Int(unit)) => return Some(vec![*unit as u16]),
        Constant::Number(Primitive::Boolean, value) => (*value == true.into()).to_string(),
        Constant::Number(_, Value::Int(number)) => number.to_string(),
        Constant::Number(_, Value::Long(number)) => number.to_string(),
        Constant::Number(..) => return None,
    };
    Some(text.encode_utf16().collect())
}

/// Compiles `operand instanceof ty`, or the pattern `operand instanceof ty name`.
pub(crate) fn instance_of<'a>(
    cx: &mut Translator<'_, 'a>,
    at: Position,
    operand: &'a Expression,
    ty: &TypeName,
    name: Option<&Name>,
) -> Checked<Typed> {
    let operand = cx.value(operand, None)?;
    let ty = cx.resolver.resolve_type(cx.symbols, ty)?;
    cx.check_castable(&operand, &ty)?;

    // The pattern's variable gets a slot, but its scope ends at once. The code that uses `bindings` opens it again.
    let binding = name
        .map(|name| cx.scoped(&[], |cx| cx.declare(at, name, ty.clone(), &Modifiers::default())))
        .transpose()?;
    let bind = binding
        .as_ref()
        .map(|local| code![Op::Duplicate, Op::Store(local.slot)]);
    let code = code![operand.code, bind, Op::InstanceOf(cx.emitter.class_number(cx.symbols, &ty))];
    let bindings = Bindings { when_true: Vec::from_iter(binding), when_false: Vec::new() };
    Ok(Typed { bindings, ..Typed::new(at, code, BOOLEAN) })
}
