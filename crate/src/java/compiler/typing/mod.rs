//! Java's rules for types, overloads, assignments and checked exceptions. They take types and give types or errors,
//! and know neither the names in scope nor instructions.

mod conversions;
mod declarations;
mod exceptions;
mod inference;
mod overloads;
mod variables;

pub(crate) use self::conversions::{Operand, is_castable, joined_type, narrowed_type, operator_types};
pub(crate) use self::declarations::{check_annotations, check_class};
pub(crate) use self::exceptions::Thrown;
pub(crate) use self::inference::{CLASS_WORK, EXPRESSION_WORK, Inference};
pub(crate) use self::overloads::{ArgumentType, Candidates, Phase, RankedMethod, Resolution, Selected, Shape, Tie};
pub(crate) use self::variables::Variables;
