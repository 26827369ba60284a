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
            Operator::Divide => $variant($a.wrapping_div($b)),
            Operator::Remainder => $variant($a.wrapping_rem($b)),
            Operator::And => $variant($a & $b),
            Operator::Or => $variant($a | $b),
            Operator::Xor => $variant($a ^ $b),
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
            Operator::Remainder => Value::from($a % $b),
            other => comparison!(other, $a, $b),
        }
    };
}

/// Both operands have the same type, also for a shift. `None` for an integer division by zero.
#[inline]
pub(super) fn apply(operator: Operator, left: Value, right: Value) -> Option<Value> {
    Some(match (left, right) {
        (Value::Int(a), Value::Int(b)) => integer!(Value::Int, u32, operator, a, b),
        (Value::Long(a), Value::Long(b)) => integer!(Value::Long, u64, operator, a, b),
        (Value::Float(a), Value::Float(b)) => floating!(operator, f32::from_bits(a), f32::from_bits(b)),
        (Value::Double(a), Value::Double(b)) => floating!(operator, f64::from_bits(a), f64::from_bits(b)),
        _ => Value::from((left == right) == (operator == Operator::Equal)),
    })
}

/// Rust's `as` saturates and rounds as Java's casts do.
pub(super) fn convert(value: Value, to: Primitive) -> Value {
    macro_rules! cast {
        ($number:expr) => {
            match to {
                Primitive::Boolean | Primitive::Int => Value::Int($number as i32),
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
