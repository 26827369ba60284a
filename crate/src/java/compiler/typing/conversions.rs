//! Which casts and narrowings are allowed, and which types operators have.

use crate::java::arithmetic::convert;
use crate::java::bytecode::{Operator, Primitive};
use crate::java::compiler::symbols::{INT, Symbols, Type};
use crate::java::syntax::tree::Constant;

/// All that these rules need of an expression.
#[derive(Clone, Copy)]
pub(crate) struct Operand<'t> {
    pub ty: &'t Type,
    pub constant: Option<&'t Constant>,
}

/// Whether the operand is a constant of type `int` or narrower, which the type `to` can hold.
fn fits(operand: Operand<'_>, to: Primitive) -> bool {
    let is_narrow = |primitive| (Primitive::Byte..=Primitive::Int).contains(&primitive);
    let Some(&Constant::Number(from, value)) = operand.constant else { return false };
    is_narrow(from) && is_narrow(to) && convert(value, to) == value
}

/// The type that a constant takes when it is assigned: `Byte b = 1` is valid, but `Integer i = 'a'` is not (JLS 5.2).
pub(crate) fn narrowed_type(symbols: &Symbols<'_>, operand: Operand<'_>, to: &Type) -> Option<Primitive> {
    let primitive = symbols.unboxed(to)?;
    // Only `Byte`, `Short` and `Character` take a constant of another type.
    let is_wide_box = to.is_reference() && primitive >= Primitive::Int;
    (fits(operand, primitive) && !is_wide_box).then_some(primitive)
}

/// Whether references of the two types can be the same object (JLS 5.1.6.1).
pub(crate) fn is_castable(symbols: &Symbols<'_>, from: &Type, to: &Type) -> bool {
    if !from.is_reference() || !to.is_reference() {
        return false;
    }

    // A class that is not final may have a subclass that implements the interface.
    let class_of = |ty: &Type| symbols.erasure(ty).class().map(|class| symbols.class(class));
    let may_implement = |other: &Type, interface: &Type| {
        class_of(interface).is_some_and(|class| class.is_interface())
            && class_of(other).is_some_and(|class| !class.declaration.modifiers.is_final)
    };

    let is_subtype_or_supertype = symbols.is_erased_subtype(from, to) || symbols.is_erased_subtype(to, from);
    let are_arrays = matches!((from, to), (Type::Array(_), Type::Array(_)));
    is_subtype_or_supertype || are_arrays || may_implement(to, from) || may_implement(from, to)
}

/// The type to which both operands are promoted (JLS 5.6), and the type of the result.
///
/// Returns `None` if the operator does not accept these operands.
pub(crate) fn operator_types(operator: Operator, left: Primitive, right: Primitive) -> Option<(Primitive, Primitive)> {
    use Operator::*;
    let is_equality = matches!(operator, Equal | NotEqual);
    let is_shift = matches!(operator, ShiftLeft | ShiftRight | ShiftRightUnsigned);
    let is_bitwise = matches!(operator, And | Or | Xor);
    let promoted = match (left, right) {
        (Primitive::Boolean, Primitive::Boolean) if is_equality || is_bitwise => Primitive::Boolean,
        (Primitive::Boolean, _) | (_, Primitive::Boolean) => return None,
        _ if (is_shift || is_bitwise) && left.max(right) > Primitive::Long => return None,
        // The distance does not widen a shift: `1 << 2L` is an `int` (JLS 15.19).
        _ if is_shift => left.max(Primitive::Int),
        _ => left.max(right).max(Primitive::Int),
    };
    let compares = is_equality || matches!(operator, Less | LessOrEqual | Greater | GreaterOrEqual);
    Some((promoted, if compares { Primitive::Boolean } else { promoted }))
}

/// The type of a conditional or a `switch` with these alternatives, if it has no target (JLS 15.25, 15.28.1).
pub(crate) fn joined_type(symbols: &Symbols<'_>, values: &[Operand<'_>]) -> Option<Type> {
    let first = values.first()?.ty;
    if values.iter().all(|value| value.ty == first) {
        return Some(first.clone());
    }

    let primitives: Option<Vec<Primitive>> = values.iter().map(|value| symbols.unboxed(value.ty)).collect();
    if let Some(primitives) = primitives {
        let are_booleans = primitives.iter().all(|primitive| *primitive == Primitive::Boolean);
        let are_numbers = !primitives.contains(&Primitive::Boolean);
        if are_booleans || are_numbers {
            return Some(Type::Primitive(joined_primitive(symbols, values, &primitives)));
        }
    }

    // Any other mix of values is boxed, and their common supertype is the result.
    values
        .iter()
        .map(|value| symbols.boxed(value.ty))
        .reduce(|first, second| symbols.common_type(&first, &second))
}

/// The narrowest of the values' types that can hold them all, or else `int`, as for `byte` and `char`.
///
/// `primitives` has the unboxed type of each value.
fn joined_primitive(symbols: &Symbols<'_>, values: &[Operand<'_>], primitives: &[Primitive]) -> Primitive {
    // An `int` constant may be narrowed to the type of the other values: `c ? aByte : 1` is a `byte`. If there are
    // several other values, javac does this only if they have the same type and none is a constant.
    let non_ints: Vec<_> = values
        .iter()
        .zip(primitives)
        .filter(|(value, _)| *value.ty != INT)
        .collect();
    let may_narrow_ints = match &non_ints[..] {
        [] | [_] => true,
        [(_, first_type), ..] => non_ints
            .iter()
            .all(|(value, ty)| value.constant.is_none() && ty == first_type),
    };

    let holds_all = |to: &Primitive| {
        values.iter().zip(primitives).all(|(value, from)| {
            let can_widen = symbols.is_erased_subtype(&Type::Primitive(*from), &Type::Primitive(*to));
            let can_narrow = may_narrow_ints && *value.ty == INT && fits(*value, *to);
            can_widen || can_narrow
        })
    };
    primitives
        .iter()
        .copied()
        .filter(holds_all)
        .min()
        .unwrap_or(Primitive::Int)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::java::bytecode::Value;
    use crate::java::compiler::fixture::with_members;

    #[test]
    fn a_constant_narrows_if_it_fits() {
        with_members("", |fixture| {
            for (number, to, expected) in
                [(127, "Byte", true), (128, "byte", false), (-1, "char", false), (1, "Long", false)]
            {
                let operand =
                    Operand { ty: &INT, constant: Some(&Constant::Number(Primitive::Int, Value::Int(number))) };
                assert_eq!(
                    narrowed_type(fixture.symbols, operand, &fixture.type_of(to)).is_some(),
                    expected,
                    "{number} to {to}"
                );
            }
        });
    }

    #[test]
    fn a_cast_needs_a_possible_common_subclass() {
        with_members("", |fixture| {
            for (from, to, expected) in [
                ("Number", "Long", true),
                ("Integer", "Long", false),
                ("Number", "List", true),
                ("String", "List", false),
                ("Object", "int[]", true),
            ] {
                assert_eq!(
                    is_castable(fixture.symbols, &fixture.type_of(from), &fixture.type_of(to)),
                    expected,
                    "{from} to {to}"
                );
            }
        });
    }

    #[test]
    fn operands_are_promoted_to_int_or_wider() {
        use Primitive::*;
        assert_eq!(operator_types(Operator::Add, Byte, Char), Some((Int, Int)));
        assert_eq!(operator_types(Operator::Less, Long, Float), Some((Float, Boolean)));
        assert_eq!(operator_types(Operator::ShiftLeft, Short, Long), Some((Int, Int)));
        assert_eq!(operator_types(Operator::Xor, Boolean, Boolean), Some((Boolean, Boolean)));
        assert_eq!(operator_types(Operator::And, Int, Double), None);
        assert_eq!(operator_types(Operator::Equal, Boolean, Int), None);
    }

    #[test]
    fn a_conditional_has_the_type_that_javac_gives_it() {
        with_members("", |fixture| {
            for (first, second, expected) in [
                ("byte", "short", "short"),
                ("byte", "char", "int"),
                ("Integer", "Double", "double"),
                ("Integer", "Integer", "Integer"),
                ("int", "Number", "Number"),
                ("RuntimeException", "Error", "Throwable"),
            ] {
                let types = [first, second].map(|name| fixture.type_of(name));
                let joined = joined_type(fixture.symbols, &types.each_ref().map(|ty| Operand { ty, constant: None }));
                assert_eq!(joined, Some(fixture.type_of(expected)), "{first} and {second}");
            }
        });
    }
}
