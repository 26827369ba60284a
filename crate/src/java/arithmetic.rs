//! Java's operators and conversions on values, for the machine and for the compiler's constant expressions.

use super::bytecode::{Operator, Primitive, Value};

macro_rules! comparison {
    ($operator:expr, $a:expr, $b:expr) => {
        Value::from(match $operator {
            Operator::Equal => $a == $b,
            Operator::NotEqual => $a != $b,
            Operator::Less => $a < $b,
            Operator::LessOrEqual => $a <= $b,
            Operator::Greater => $a > $b,
            Operator::GreaterOrEqual => $a >= $b,
            _ => return None,
        })
    };
}

macro_rules! integer {
    ($variant:path, $unsigned:ty, $operator:expr, $a:expr, $b:expr) => {
        match $operator {
            Operator::Add => $variant($a.wrapping_add($b)),
            Operator::Subtract => $variant($a.wrapping_sub($b)),
            Operator::Multiply => $variant($a.wrapping_mul($b)),
            Operator::Divide | Operator::Remainder if $b == 0 => return None,
            // The smallest value divided by -1 overflows without an exception (JLS 15.17.2).
            Operator::Divide => $variant($a.wrapping_div($b)),
            Operator::Remainder => $variant($a.wrapping_rem($b)),
            Operator::And => $variant($a & $b),
            Operator::Or => $variant($a | $b),
            Operator::Xor => $variant($a ^ $b),
            // Only the low five or six bits of the distance count (JLS 15.19).
            Operator::ShiftLeft => $variant($a.wrapping_shl($b as u32)),
            Operator::ShiftRight => $variant($a.wrapping_shr($b as u32)),
            Operator::ShiftRightUnsigned => $variant(($a as $unsigned).wrapping_shr($b as u32) as _),
            other => comparison!(other, $a, $b),
        }
    };
}

macro_rules! floating {
    ($operator:expr, $a:expr, $b:expr) => {
        match $operator {
            Operator::Add => Value::from($a + $b),
            Operator::Subtract => Value::from($a - $b),
            Operator::Multiply => Value::from($a * $b),
            Operator::Divide => Value::from($a / $b),
            // It truncates like C's `fmod`, and is not the remainder of IEEE 754 (JLS 15.17.3).
            Operator::Remainder => Value::from($a % $b),
            other => comparison!(other, $a, $b),
        }
    };
}

/// Applies a binary operator. Both operands have the same type, also for a shift.
///
/// Returns `None` for an integer division by zero.
#[inline]
pub(super) fn apply(operator: Operator, left: Value, right: Value) -> Option<Value> {
    Some(match (left, right) {
        (Value::Int(a), Value::Int(b)) => integer!(Value::Int, u32, operator, a, b),
        (Value::Long(a), Value::Long(b)) => integer!(Value::Long, u64, operator, a, b),
        (Value::Float(a), Value::Float(b)) => floating!(operator, f32::from_bits(a), f32::from_bits(b)),
        (Value::Double(a), Value::Double(b)) => floating!(operator, f64::from_bits(a), f64::from_bits(b)),
        // References support only `==` and `!=`.
        _ if operator == Operator::Equal => Value::from(left == right),
        _ => Value::from(left != right),
    })
}

/// Casts a primitive value. Rust's `as` saturates and rounds as Java's casts do.
pub(super) fn convert(value: Value, to: Primitive) -> Value {
    macro_rules! cast {
        ($number:expr) => {
            match to {
                Primitive::Boolean | Primitive::Int => Value::Int($number as i32),
                // A floating-point number saturates to an `int` first, so `(byte) 1e20` is -1 (JLS 5.1.3).
                Primitive::Byte => Value::Int(($number as i32 as i8).into()),
                Primitive::Short => Value::Int(($number as i32 as i16).into()),
                Primitive::Char => Value::Int(($number as i32 as u16).into()),
                Primitive::Long => Value::Long($number as i64),
                Primitive::Float => Value::from($number as f32),
                Primitive::Double => Value::from($number as f64),
            }
        };
    }

    match value {
        Value::Int(number) => cast!(i64::from(number)),
        Value::Long(number) => cast!(number),
        Value::Float(bits) => cast!(f32::from_bits(bits)),
        Value::Double(bits) => cast!(f64::from_bits(bits)),
        Value::Unset | Value::Null | Value::Object(_) => value,
    }
}

#[cfg(test)]
mod tests {
    use super::Operator::*;
    use super::Value::{Int, Long};
    use super::*;

    #[test]
    fn integers_wrap_and_divide_toward_zero() {
        assert_eq!(apply(Add, Int(i32::MAX), Int(1)), Some(Int(i32::MIN)));
        assert_eq!(apply(Divide, Int(i32::MIN), Int(-1)), Some(Int(i32::MIN)));
        assert_eq!(apply(Remainder, Long(i64::MIN), Long(-1)), Some(Long(0)));
        assert_eq!(apply(Divide, Int(-7), Int(2)), Some(Int(-3)));
        assert_eq!(apply(Remainder, Int(-7), Int(2)), Some(Int(-1)));
        assert_eq!(apply(Remainder, Long(1), Long(0)), None);
    }

    #[test]
    fn a_shift_uses_the_low_bits_of_its_distance() {
        assert_eq!(apply(ShiftLeft, Int(1), Int(33)), Some(Int(2)));
        assert_eq!(apply(ShiftLeft, Long(1), Long(-1)), Some(Long(i64::MIN)));
        assert_eq!(apply(ShiftRight, Int(-8), Int(1)), Some(Int(-4)));
        assert_eq!(apply(ShiftRightUnsigned, Int(-8), Int(28)), Some(Int(15)));
    }

    #[test]
    fn floating_point_numbers_compare_by_value_and_have_one_nan() {
        let apply = |operator, left: f64, right: f64| apply(operator, left.into(), right.into()).unwrap();
        assert_eq!(apply(Equal, 0.0, -0.0), true.into());
        assert_eq!(apply(Equal, f64::NAN, f64::NAN), false.into());
        assert_eq!(apply(Remainder, -5.5, 2.0), (-1.5).into());
        assert_eq!(apply(Divide, 0.0, 0.0), Value::Double(0x7ff8_0000_0000_0000));
    }

    #[test]
    fn a_cast_saturates_a_floating_point_number_and_truncates_an_integer() {
        assert_eq!(convert(1e20.into(), Primitive::Int), Int(i32::MAX));
        assert_eq!(convert(1e20.into(), Primitive::Byte), Int(-1));
        assert_eq!(convert(f64::NAN.into(), Primitive::Long), Long(0));
        assert_eq!(convert(Long(4_294_967_297), Primitive::Int), Int(1));
        assert_eq!(convert(Int(-1), Primitive::Char), Int(65_535));
        assert_eq!(convert(Int(16_777_217), Primitive::Float), 16_777_216_f32.into());
    }
}
