//! Compiles an expression to code that leaves its value on the stack.

use super::code::{Code, code};
use super::inference::EXPRESSION_STEPS;
use super::scope::{Local, VariableState};
use super::types::{BOOLEAN, INT, Type};
use super::{Checked, Compiler};
use crate::java::bytecode::{Op, Value};
use crate::java::syntax::tree::{ExpressionKind as Kind, *};
use crate::message::message;

/// The parser's limit, with room for constants that use other constants.
const DEPTH_MAX: usize = 200;

/// A compiled expression.
#[derive(Clone)]
pub struct Typed {
    pub at: Position,
    pub code: Code,
    pub of: Type,
    pub constant: Option<Constant>,
    /// All that is known about a value that came through a type variable. A use that needs more checks it.
    pub erased: Option<Type>,
    /// What the JVM calls it when it is null.
    pub described: Option<String>,
    /// The variables of patterns that have a value when it is false, and when it is true.
    pub bindings: [Vec<Local>; 2],
    /// Whether its type depends on its target, so that a conditional around it is not numeric.
    pub is_poly: bool,
    /// The types of the branches of a `switch` or conditional, if a target converts each by itself.
    pub branches: Vec<Type>,
}

impl Typed {
    pub fn new(at: Position, code: impl Into<Code>, of: Type) -> Typed {
        Typed {
            at,
            code: code.into(),
            of,
            constant: None,
            erased: None,
            described: None,
            bindings: Default::default(),
            is_poly: false,
            branches: Vec::new(),
        }
    }

    pub fn alternatives(&self) -> Vec<Type> {
        if self.branches.is_empty() { vec![self.of.clone()] } else { self.branches.clone() }
    }
}

impl<'a> Compiler<'a> {
    /// As the value of a variable of that type.
    pub(super) fn expression_as(&mut self, expression: &'a Expression, of: &Type) -> Checked<Code> {
        let typed = self.value(expression, Some(of))?;
        self.assign(typed, of)
    }

    /// For its effect only.
    pub(super) fn effect(&mut self, expression: &'a Expression) -> Checked<Code> {
        match &expression.kind {
            Kind::Assign { operator, target, value, .. } => Ok(self.assignment(*operator, target, value, None)?.code),
            _ => Ok(self.expression(expression, None)?.code.then(Op::Pop)),
        }
    }

    pub(super) fn value(&mut self, expression: &'a Expression, wanted: Option<&Type>) -> Checked<Typed> {
        let typed = self.expression(expression, wanted)?;
        if typed.of == Type::Void { self.error(typed.at, message!("java-void-value")) } else { Ok(typed) }
    }

    /// `wanted` guides inference. The result is not converted to it.
    pub(super) fn expression(&mut self, expression: &'a Expression, wanted: Option<&Type>) -> Checked<Typed> {
        self.nested(expression.at, |this| this.expression_kind(expression, wanted))
    }

    pub(super) fn nested<T>(&mut self, at: Position, compile: impl FnOnce(&mut Self) -> Checked<T>) -> Checked<T> {
        if self.depth > DEPTH_MAX || self.inference.spend(EXPRESSION_STEPS) {
            return self.error(at, message!("java-too-complex"));
        }
        self.depth += 1;
        let compiled = compile(self);
        self.depth -= 1;
        compiled
    }

    fn expression_kind(&mut self, expression: &'a Expression, wanted: Option<&Type>) -> Checked<Typed> {
        let at = expression.at;
        match &expression.kind {
            Kind::Constant(constant) => Ok(self.constant(at, constant.clone())),
            Kind::Null => Ok(Typed::new(at, Op::Push(Value::Null), Type::Null)),
            Kind::Name(_) | Kind::Field(..) | Kind::Index(..) => {
                self.variable(expression).map(|variable| self.read(variable))
            }
            Kind::This(class) => self.this(at, class.as_ref()),
            Kind::Super(_) | Kind::Type(_) => self.error(at, message!("java-not-a-value")),
            Kind::ClassLiteral(name) => self.class_literal(at, name),
            Kind::Call { .. } | Kind::New(_) => {
                self.begin_call(expression).and_then(|call| self.complete(call, wanted))
            }
            Kind::NewArray { of, lengths } => self.new_array(at, of, lengths),
            Kind::Elements { of, items } => self.elements(at, of.as_ref(), items, wanted),
            Kind::Unary(operator, operand) => self.unary(at, *operator, operand),
            Kind::Binary(operator, left, right) => self.binary_expression(at, *operator, left, right),
            Kind::ShortCircuit { ends_with, left, right } => self.short_circuit(at, *ends_with, left, right),
            Kind::Assign { operator, target, value, yields_old } => {
                self.assignment(*operator, target, value, Some(*yields_old))
            }
            Kind::Conditional(parts) => self.conditional(at, parts, wanted),
            Kind::Cast(to, operand) => self.cast_expression(to, operand),
            Kind::InstanceOf(operand, of, name) => self.instance_of(at, operand, of, name.as_ref()),
            Kind::Lambda(_) | Kind::Reference(..) => self.functional(expression, wanted),
            Kind::Switch(switch) => self.switch_expression(at, switch, wanted),
        }
    }

    pub(super) fn constant(&mut self, at: Position, constant: Constant) -> Typed {
        let (op, of) = match &constant {
            Constant::Number(primitive, value) => (Op::Push(*value), Type::Primitive(*primitive)),
            Constant::Text(text) => {
                self.inference.spend(text.len() / 8);
                (Op::String(self.output.string(text)), self.symbols.string())
            }
        };
        Typed { constant: Some(constant), ..Typed::new(at, op, of) }
    }

    pub(super) fn this(&mut self, at: Position, class: Option<&TypeName>) -> Checked<Typed> {
        let named = class.map(|class| self.symbols.resolve(class, &self.scope.place)).transpose()?;
        let mut enclosing = self.scope.enclosing(&self.symbols).into_iter();
        match enclosing.find(|(class, _)| named.as_ref().is_none_or(|named| named.class() == Some(*class))) {
            Some((class, Some(code))) => {
                Ok(Typed { described: Some("\"this\"".into()), ..Typed::new(at, code, self.symbols.own_type(class)) })
            }
            _ => self.error(at, message!("java-needs-instance", name = "this")),
        }
    }

    fn class_literal(&mut self, at: Position, name: &TypeName) -> Checked<Typed> {
        let of = self.symbols.resolve(name, &self.scope.place)?;
        let argument = if of == Type::Void { self.lang("Void")? } else { self.symbols.boxed(&of) };
        Ok(Typed::new(
            at,
            self.class_object(&of)?,
            Type::Class(self.symbols.required("java.lang", "Class")?, [argument].into()),
        ))
    }

    pub(super) fn class_object(&mut self, of: &Type) -> Checked<Code> {
        let number = Value::Int(self.output.class(&self.symbols, of) as i32);
        Ok(code![Op::Push(number), self.invoke(self.required_method(&self.lang("Class")?, "of", None)?, false)?])
    }

    fn new_array(&mut self, at: Position, of: &TypeName, lengths: &'a [Expression]) -> Checked<Typed> {
        let (of, mut code) = (self.symbols.resolve(of, &self.scope.place)?, Code::default());
        for length in lengths {
            code.push(self.expression_as(length, &INT)?);
        }
        let op = Op::NewArray { class: self.output.class(&self.symbols, &of), dimensions: lengths.len() as u8 };
        Ok(Typed::new(at, code.then(op), of))
    }

    fn elements(
        &mut self,
        at: Position,
        of: Option<&TypeName>,
        items: &'a [Expression],
        wanted: Option<&Type>,
    ) -> Checked<Typed> {
        let of = of.map(|of| self.symbols.resolve(of, &self.scope.place)).transpose()?.or_else(|| wanted.cloned());
        let Some(Type::Array(element)) = of else { return self.error(at, message!("java-not-an-array")) };
        let items = items.iter().map(|item| self.expression_as(item, &element)).collect::<Checked<_>>()?;
        Ok(Typed::new(at, self.array_of(&element, items), Type::Array(element)))
    }

    pub(super) fn array_of(&mut self, element: &Type, items: Vec<Code>) -> Code {
        let class = self.output.class(&self.symbols, &Type::Array(element.clone().into()));
        let mut code = code![Op::Push(Value::Int(items.len() as i32)), Op::NewArray { class, dimensions: 1 }];
        for (index, item) in (0..).zip(items) {
            code.push(code![Op::Duplicate, Op::Push(Value::Int(index)), item, Op::PutElement]);
        }
        code
    }

    fn instance_of(
        &mut self,
        at: Position,
        operand: &'a Expression,
        of: &TypeName,
        name: Option<&Name>,
    ) -> Checked<Typed> {
        let (operand, of) = (self.value(operand, None)?, self.symbols.resolve(of, &self.scope.place)?);
        self.check_castable(&operand, &of)?;
        let binding = name
            .map(|name| self.scoped(|this| this.declare(at, name, of.clone(), VariableState::default())))
            .transpose()?;
        let bind = binding.as_ref().map(|local| code![Op::Duplicate, Op::Store(local.slot)]);
        let code = code![operand.code, bind, Op::InstanceOf(self.output.class(&self.symbols, &of))];
        Ok(Typed { bindings: [Vec::new(), Vec::from_iter(binding)], ..Typed::new(at, code, BOOLEAN) })
    }
}
