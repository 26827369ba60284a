//! Compiles unary, binary and conditional operators, and evaluates them on constants.

use super::code::{Code, code};
use super::conversions::fits;
use super::expressions::Typed;
use super::types::{BOOLEAN, INT, Type};
use super::{Checked, Compiler};
use crate::java::arithmetic::apply;
use crate::java::bytecode::{Native, Op, Operator, Primitive, Value};
use crate::java::syntax::tree::*;
use crate::message::message;

/// A class file's limit. Constants could otherwise double in size with each line.
const CONSTANT_LENGTH_MAX: usize = 65_535;

impl<'a> Compiler<'a> {
    pub(super) fn unary(&mut self, at: Position, operator: Unary, operand: &'a Expression) -> Checked<Typed> {
        if operator == Unary::Not {
            let Typed { code, constant, bindings: [when_false, when_true], .. } = self.condition(operand)?;
            return Ok(match constant {
                Some(Constant::Number(of, value)) => {
                    self.constant(at, Constant::Number(of, (value == false.into()).into()))
                }
                _ => Typed { bindings: [when_true, when_false], ..Typed::new(at, code.then(Op::Not), BOOLEAN) },
            });
        }
        // Multiplying by -1 also negates a zero.
        let (operator, by) = match operator {
            Unary::Complement => (Operator::Xor, -1),
            _ => (Operator::Multiply, if operator == Unary::Minus { -1 } else { 1 }),
        };
        let (operand, by) =
            (self.value(operand, None)?, self.constant(at, Constant::Number(Primitive::Int, Value::Int(by))));
        if self.symbols.unboxed(&operand.of).is_none_or(|of| of == Primitive::Boolean) {
            return self
                .error(at, message!("java-incompatible", found = self.symbols.text(&operand.of), wanted = "int"));
        }
        self.binary(at, operator, operand, by)
    }

    pub(super) fn binary_expression(
        &mut self,
        at: Position,
        operator: Operator,
        left: &'a Expression,
        right: &'a Expression,
    ) -> Checked<Typed> {
        let (left, right) = (self.value(left, None)?, self.value(right, None)?);
        self.binary(at, operator, left, right)
    }

    pub(super) fn binary(&mut self, at: Position, operator: Operator, left: Typed, right: Typed) -> Checked<Typed> {
        use Operator::*;
        if operator == Add && [&left, &right].iter().any(|side| self.symbols.erasure(&side.of) == self.symbols.string())
        {
            return self.concatenation(at, left, right);
        }
        let is_equality = matches!(operator, Equal | NotEqual);
        if is_equality && left.of.is_reference() && right.of.is_reference() {
            self.check_castable(&left, &right.of)?;
            return Ok(Typed::new(at, code![left.code, right.code, Op::Binary(operator)], BOOLEAN));
        }
        let (one, other) = (self.symbols.unboxed(&left.of), self.symbols.unboxed(&right.of));
        let is_shift = matches!(operator, ShiftLeft | ShiftRight | ShiftRightUnsigned);
        let is_bitwise = matches!(operator, And | Or | Xor);
        let of = match (one, other) {
            (Some(Primitive::Boolean), Some(Primitive::Boolean)) if is_equality || is_bitwise => {
                Some(Primitive::Boolean)
            }
            (Some(one), Some(other))
                if one.min(other) > Primitive::Boolean
                    && (one.max(other) <= Primitive::Long || !(is_shift || is_bitwise)) =>
            {
                Some(one.max(if is_shift { one } else { other }).max(Primitive::Int))
            }
            _ => None,
        };
        let Some(of) = of else {
            let symbol = OPERATORS.iter().find(|(known, ..)| *known == operator).map_or("", |(_, symbol, _)| symbol);
            return self.error(
                at,
                message!(
                    "java-operand-types",
                    symbol,
                    left = self.symbols.text(&left.of),
                    right = self.symbols.text(&right.of)
                ),
            );
        };
        let [left, right] = [left, right].map(|side| {
            let side = self.unbox(side);
            self.converted(side, of)
        });
        let result = if is_equality || matches!(operator, Less | LessOrEqual | Greater | GreaterOrEqual) {
            Primitive::Boolean
        } else {
            of
        };
        if let (Some(Constant::Number(_, left)), Some(Constant::Number(_, right))) = (&left.constant, &right.constant)
            && let Some(value) = apply(operator, *left, *right)
        {
            return Ok(self.constant(at, Constant::Number(result, value)));
        }
        Ok(Typed::new(at, code![left.code, right.code, Op::Binary(operator)], Type::Primitive(result)))
    }

    fn concatenation(&mut self, at: Position, left: Typed, right: Typed) -> Checked<Typed> {
        let texts = constant_text(&left).zip(constant_text(&right)).map(|(left, right)| [left, right].concat());
        if let Some(text) = texts.filter(|text| text.len() <= CONSTANT_LENGTH_MAX) {
            return Ok(self.constant(at, Constant::Text(text)));
        }
        let code = code![self.as_text(left)?, self.as_text(right)?, Op::Native(Native::Concat)];
        Ok(Typed::new(at, code, self.symbols.string()))
    }

    /// Never null.
    fn as_text(&mut self, typed: Typed) -> Checked<Code> {
        let (string, object) = (self.symbols.string(), self.symbols.object());
        if matches!(typed.constant, Some(Constant::Text(_))) {
            return Ok(typed.code);
        }
        let parameter = match typed.of {
            Type::Primitive(Primitive::Byte | Primitive::Short) => INT,
            Type::Primitive(_) => typed.of.clone(),
            _ => object.clone(),
        };
        let is_string = typed.of == string;
        let call = self.invoke(self.required_method(&string, "valueOf", Some(&parameter))?, false)?;
        // `toString` may return null.
        let again = (parameter == object && !is_string).then(|| call.clone());
        Ok(code![if is_string { self.reference(typed) } else { typed.code }, call, again])
    }

    pub(super) fn short_circuit(
        &mut self,
        at: Position,
        ends_with: bool,
        left: &'a Expression,
        right: &'a Expression,
    ) -> Checked<Typed> {
        let (left, continues) = (self.condition(left)?, usize::from(!ends_with));
        let right = self.with_bindings(&left.bindings[continues], |this| this.condition(right))?;
        if let (Some(Constant::Number(_, value)), Some(_)) = (&left.constant, &right.constant) {
            return Ok(if *value == ends_with.into() { left } else { right });
        }
        let mut typed =
            Typed::new(at, code![left.code, Op::ShortCircuit(ends_with, right.code.len()), right.code], BOOLEAN);
        typed.bindings[continues] = [&left.bindings[continues][..], &right.bindings[continues]].concat();
        Ok(typed)
    }

    pub(super) fn conditional(
        &mut self,
        at: Position,
        parts @ [condition, then, otherwise]: &'a [Expression; 3],
        wanted: Option<&Type>,
    ) -> Checked<Typed> {
        let condition = self.condition(condition)?;
        let then = self.with_bindings(&condition.bindings[1], |this| this.value(then, wanted))?;
        let otherwise = self.with_bindings(&condition.bindings[0], |this| this.value(otherwise, wanted))?;
        let is_number = |side: &&Typed| {
            !side.is_poly
                && side.alternatives().iter().all(|of| *of == Type::Null || self.symbols.unboxed(of).is_some())
        };
        let sides = [&then, &otherwise];
        // A `switch` in a numeric conditional has no target.
        if sides.iter().all(is_number) && wanted.is_some() && sides.iter().any(|side| !side.branches.is_empty()) {
            return self.conditional(at, parts, None);
        }
        let joined = self.joined_type(&sides).unwrap_or(Type::Null);
        let is_poly = !sides.iter().all(is_number) || self.symbols.unboxed(&joined).is_none();
        let branches = sides.into_iter().filter(|_| is_poly).flat_map(Typed::alternatives).collect();
        let of = wanted
            .filter(|wanted| is_poly && !wanted.has_unknowns())
            .map_or(joined, |wanted| wanted.without_wildcard().clone());
        let (then, otherwise) = (self.assigned(then, &of)?, self.assigned(otherwise, &of)?);
        if let (Some(Constant::Number(_, value)), Some(_), Some(_)) =
            (&condition.constant, &then.constant, &otherwise.constant)
        {
            return Ok(if *value == true.into() { then } else { otherwise });
        }
        Ok(Typed {
            is_poly,
            branches,
            ..Typed::new(at, condition.code.then(Code::branch(then.code, otherwise.code)), of)
        })
    }

    /// The type of an expression with these alternatives.
    pub(super) fn joined_type(&self, values: &[&Typed]) -> Option<Type> {
        let first = &values.first()?.of;
        if values.iter().all(|value| value.of == *first) {
            return Some(first.clone());
        }
        let primitives: Option<Vec<Primitive>> = values.iter().map(|value| self.symbols.unboxed(&value.of)).collect();
        let Some(primitives) = primitives
            .filter(|all| all.iter().all(|one| (*one == Primitive::Boolean) == (all[0] == Primitive::Boolean)))
        else {
            return values
                .iter()
                .map(|value| self.symbols.boxed(&value.of))
                .reduce(|first, second| self.symbols.common_type(&first, &second));
        };
        // An `int` constant narrows to one other value's type, or in javac to that of several which are no constants.
        let others: Vec<_> = values.iter().zip(&primitives).filter(|(value, _)| value.of != INT).collect();
        let narrows =
            others.len() == 1 || others.iter().all(|(value, of)| value.constant.is_none() && *of == others[0].1);
        let holds_all = |to: &Primitive| {
            let holds = |(value, from): (&&Typed, &Primitive)| {
                self.symbols.is_erased_subtype(&Type::Primitive(*from), &Type::Primitive(*to))
                    || (narrows && value.of == INT && fits(value, *to))
            };
            values.iter().zip(&primitives).all(holds)
        };
        Some(Type::Primitive(primitives.iter().copied().filter(holds_all).min().unwrap_or(Primitive::Int)))
    }
}

/// The library prints floating-point numbers, so those are joined when the program runs.
fn constant_text(typed: &Typed) -> Option<Vec<u16>> {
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
