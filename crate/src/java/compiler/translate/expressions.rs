//! Compiles an expression to code that leaves its value on the stack.

use super::Translator;
use super::calls::Call;
use super::lambdas::Functional;
use super::operators;
use super::statements::Statements;
use super::variables::{VariableAccess, Yields};
use crate::java::arithmetic::convert;
use crate::java::bytecode::{Op, Primitive, Value};
use crate::java::compiler::emitter::{Code, code};
use crate::java::compiler::resolver::{Instance, Local, as_own_class};
use crate::java::compiler::symbols::{BOOLEAN, INT, Type};
use crate::java::compiler::typing::Operand;
use crate::java::compiler::{Checked, Role};
use crate::java::syntax::tree::{ExpressionKind as Kind, *};
use crate::message::message;

/// A compiled expression.
#[derive(Clone)]
pub struct Typed {
    pub at: Position,
    pub code: Code,
    /// The expression's static type.
    pub of: Type,
    pub constant: Option<Constant>,
    /// The erased type of a value that came through a type variable. A use that needs a more specific type casts it.
    pub erased: Option<Type>,
    /// What the JVM calls the value in the message of a NullPointerException.
    pub described: Option<String>,
    pub bindings: Bindings,
    /// Whether this is a poly expression, whose type depends on its target (JLS 15.2). A conditional that has one as a
    /// branch is not a numeric conditional.
    pub is_poly: bool,
    /// The types of the branches, if this is a `switch` or conditional whose branches are converted one by one.
    pub branches: Vec<Type>,
}

/// The variables of the patterns in a condition, by the outcome for which they have a value (JLS 6.3.1).
#[derive(Clone, Default)]
pub struct Bindings {
    pub when_true: Vec<Local>,
    pub when_false: Vec<Local>,
}

impl Bindings {
    pub fn when(&self, outcome: bool) -> &[Local] {
        if outcome { &self.when_true } else { &self.when_false }
    }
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
            bindings: Bindings::default(),
            is_poly: false,
            branches: Vec::new(),
        }
    }

    pub fn number(at: Position, of: Primitive, value: Value) -> Typed {
        Typed { constant: Some(Constant::Number(of, value)), ..Typed::new(at, Op::Push(value), Type::Primitive(of)) }
    }

    pub fn operand(&self) -> Operand<'_> {
        Operand { of: &self.of, constant: self.constant.as_ref() }
    }

    /// The types of the branches, or else the expression's own type.
    pub fn alternatives(&self) -> Vec<Type> {
        if self.branches.is_empty() { vec![self.of.clone()] } else { self.branches.clone() }
    }

    /// Converts the value from one primitive type to another.
    pub fn converted(self, to: Primitive) -> Typed {
        match self.constant {
            _ if self.of.primitive() == Some(to) => self,
            // A constant is converted at compile time. The exception is the value of a `yield`: its `code` is empty
            // because it was emitted earlier, so it cannot be replaced.
            Some(Constant::Number(_, value)) if self.code.len() > 0 => Typed::number(self.at, to, convert(value, to)),
            _ => Typed::new(self.at, self.code.then(Op::Convert(to)), Type::Primitive(to)),
        }
    }
}

/// What stands before a dot.
pub enum Qualifier {
    Type(Type),
    Value(Typed),
    /// The instance, as its supertype.
    Super(Typed),
}

impl Qualifier {
    /// The type whose members follow the dot.
    pub fn of(&self) -> &Type {
        let (Qualifier::Type(of) | Qualifier::Value(Typed { of, .. }) | Qualifier::Super(Typed { of, .. })) = self;
        of
    }
}

impl<'a> Translator<'_, 'a> {
    pub fn condition(&mut self, condition: &'a Expression) -> Checked<Typed> {
        let typed = self.deciding_value(condition, Some(&BOOLEAN))?;
        self.assigned(typed, &BOOLEAN)
    }

    /// Compiles a value that selects a branch, such as a condition, and records that decision in the data flow.
    pub fn deciding_value(&mut self, expression: &'a Expression, wanted: Option<&Type>) -> Checked<Typed> {
        let mark = self.findings.flow.mark();
        let line = self.main_line(expression.at);
        let typed = self.value(expression, wanted);
        self.findings.flow.decide(mark, line);
        typed
    }

    /// Compiles an expression as the value of a variable of type `of`.
    pub fn expression_as(&mut self, expression: &'a Expression, of: &Type) -> Checked<Code> {
        let typed = self.value(expression, Some(of))?;
        self.assign(typed, of)
    }

    /// Compiles an expression for its effect only, so it leaves nothing on the stack.
    pub fn effect(&mut self, expression: &'a Expression) -> Checked<Code> {
        match &expression.kind {
            Kind::Assign { operator, target, value, .. } => {
                Ok(VariableAccess::assignment(self, *operator, target, value, Yields::Nothing)?.code)
            }
            _ => match self.expression(expression, None) {
                Ok(typed) => Ok(typed.code.then(Op::Pop)),
                Err(error) => Err(self.demand(error, expression, Role::Statement, None)),
            },
        }
    }

    pub fn value(&mut self, expression: &'a Expression, wanted: Option<&Type>) -> Checked<Typed> {
        let typed = self.expression(expression, wanted)?;
        if typed.of == Type::Void { self.error(typed.at, message!("java-void-value")) } else { Ok(typed) }
    }

    /// Compiles an expression, which may be `void`. `wanted` guides inference, and the result is not converted to it.
    pub fn expression(&mut self, expression: &'a Expression, wanted: Option<&Type>) -> Checked<Typed> {
        let mark = self.findings.flow.mark();
        self.nested(expression.at, |this| this.expression_kind(expression, wanted))
            .inspect(|typed| self.flow_value(expression, typed, mark))
            .map_err(|error| self.demand(error, expression, Role::Value, wanted))
    }

    fn expression_kind(&mut self, expression: &'a Expression, wanted: Option<&Type>) -> Checked<Typed> {
        let at = expression.at;
        match &expression.kind {
            Kind::Constant(constant) => Ok(self.constant(at, constant.clone())),
            Kind::Null => Ok(Typed::new(at, Op::Push(Value::Null), Type::Null)),
            Kind::Name(_) | Kind::Field(..) | Kind::Index(..) => {
                VariableAccess::new(self, expression).map(|variable| variable.read(self))
            }
            Kind::This(class) => self
                .resolver
                .this(self.symbols, at, class.as_ref())
                .map(|this| self.instance(at, &this)),
            Kind::Super(_) | Kind::Type(_) => self.error(at, message!("java-not-a-value")),
            Kind::ClassLiteral(name) => self.class_literal(at, name),
            Kind::Call { .. } | Kind::New(_) => {
                Call::begin(self, expression).and_then(|call| call.complete(self, wanted))
            }
            Kind::NewArray { of, lengths } => self.new_array(at, of, lengths),
            Kind::Elements { of, items } => self.elements(at, of.as_ref(), items, wanted),
            Kind::Unary(operator, operand) => operators::unary(self, at, *operator, operand),
            Kind::Binary(operator, left, right) => operators::binary_expression(self, at, *operator, left, right),
            Kind::ShortCircuit { ends_with, left, right } => {
                operators::short_circuit(self, at, *ends_with, left, right)
            }
            Kind::Assign { operator, target, value, yields_old } => {
                let yields = if *yields_old { Yields::OldValue } else { Yields::NewValue };
                VariableAccess::assignment(self, *operator, target, value, yields)
            }
            Kind::Conditional(parts) => operators::conditional(self, at, parts, wanted),
            Kind::Cast(to, operand) => self.cast_expression(to, operand),
            Kind::InstanceOf(operand, of, name) => operators::instance_of(self, at, operand, of, name.as_ref()),
            Kind::Lambda(_) | Kind::Reference(..) => Functional::new(self, expression)
                .and_then(|function| function.compile(self, wanted.unwrap_or(&Type::Null))),
            Kind::Switch(switch) => Statements::switch_expression(self, at, switch, wanted),
        }
    }

    pub fn qualifier(&mut self, expression: &'a Expression) -> Checked<Qualifier> {
        let at = expression.at;
        let named = match (&expression.kind, expression.path()) {
            (Kind::Super(class), _) => {
                let (this, of) = self.resolver.super_instance(self.symbols, at, class.as_ref())?;
                return Ok(Qualifier::Super(Typed { of, ..self.instance(at, &this) }));
            }
            (Kind::Type(name), _) => Some(self.resolver.resolve_type(self.symbols, name)?),
            (_, Some(path)) => self.resolver.qualifying_type(self.symbols, at, &path)?,
            _ => None,
        };
        match named {
            Some(of) => Ok(Qualifier::Type(of)),
            None => self.value(expression, None).map(Qualifier::Value),
        }
    }

    pub fn constant(&mut self, at: Position, constant: Constant) -> Typed {
        let text = match &constant {
            Constant::Number(of, value) => return Typed::number(at, *of, *value),
            Constant::Text(text) => text,
        };
        // Long strings count against the limit on the compiler's work.
        self.inference.spend(text.len() / 8);
        let op = Op::String(self.emitter.string(text));
        Typed { constant: Some(constant), ..Typed::new(at, op, self.symbols.string()) }
    }

    pub fn instance(&self, at: Position, Instance { class, path }: &Instance) -> Typed {
        let typed = Typed::new(at, self.frame.load(self.symbols, path), self.symbols.own_type(*class));
        Typed { described: Some("\"this\"".into()), ..typed }
    }

    fn class_literal(&mut self, at: Position, name: &TypeName) -> Checked<Typed> {
        let of = self
            .resolver
            .resolve_type(self.symbols, name)
            .map_err(|error| match name {
                TypeName::Named { path, .. } => as_own_class(error, &path[0]),
                _ => error,
            })?;

        // `int.class` is a `Class<Integer>` (JLS 15.8.2).
        let argument = if of == Type::Void { self.symbols.lang("Void")? } else { self.symbols.boxed(&of) };
        Ok(Typed::new(
            at,
            self.class_object(&of)?,
            Type::Class(self.symbols.required("java.lang", "Class")?, [argument].into()),
        ))
    }

    pub fn class_object(&mut self, of: &Type) -> Checked<Code> {
        let number = Value::Int(self.emitter.class(self.symbols, of) as i32);
        let class = self.symbols.lang("Class")?;
        let method = self.symbols.required_method(&class, "of", None)?;
        Ok(code![Op::Push(number), self.invoke_direct(method)?])
    }

    fn new_array(&mut self, at: Position, of: &TypeName, lengths: &'a [Expression]) -> Checked<Typed> {
        let of = self.resolver.resolve_type(self.symbols, of)?;
        let mut code = Code::default();
        for length in lengths {
            code.push(self.expression_as(length, &INT)?);
        }
        let op = Op::NewArray { class: self.emitter.class(self.symbols, &of), dimensions: lengths.len() as u8 };
        Ok(Typed::new(at, code.then(op), of))
    }

    fn elements(
        &mut self,
        at: Position,
        of: Option<&TypeName>,
        items: &'a [Expression],
        wanted: Option<&Type>,
    ) -> Checked<Typed> {
        let of = match of {
            Some(of) => Some(self.resolver.resolve_type(self.symbols, of)?),
            None => wanted.cloned(),
        };
        let Some(Type::Array(element)) = of else { return self.error(at, message!("java-not-an-array")) };
        let items = items
            .iter()
            .map(|item| self.expression_as(item, &element))
            .collect::<Checked<_>>()?;
        Ok(Typed::new(at, self.emitter.array_of(self.symbols, &element, items), Type::Array(element)))
    }
}
