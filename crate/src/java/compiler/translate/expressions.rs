//! Compiles an expression to code that leaves its value on the stack.
//!
//! `wanted` is the type that the context requires of an expression, such as that of the variable which is assigned.

use super::Translator;
use super::calls::Call;
use super::lambdas::Functional;
use super::operators;
use super::statements::Statements;
use super::variables::{VariableAccess, Yields};
use crate::basics::message::message;
use crate::java::arithmetic::convert;
use crate::java::bytecode::{Op, Primitive, Value};
use crate::java::compiler::emitter::{Code, code};
use crate::java::compiler::resolver::{Instance, Local, with_unresolved_class};
use crate::java::compiler::symbols::{BOOLEAN, INT, Type};
use crate::java::compiler::typing::Operand;
use crate::java::compiler::{Checked, Role};
use crate::java::syntax::tree::{ExpressionKind as Kind, *};

/// A compiled expression.
#[derive(Clone)]
pub(crate) struct Typed {
    pub at: Position,
    pub code: Code,
    /// The expression's static type.
    pub ty: Type,
    pub constant: Option<Constant>,
    /// The type that the value is sure to have at run time, if that may be wider than `ty` because of a type variable.
    /// A use that needs a more specific type casts the value.
    pub erased: Option<Type>,
    /// What the JVM calls the value in the message of a NullPointerException, such as `"this.name"`.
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
pub(crate) struct Bindings {
    pub when_true: Vec<Local>,
    pub when_false: Vec<Local>,
}

impl Bindings {
    pub(crate) fn when(&self, outcome: bool) -> &[Local] {
        if outcome { &self.when_true } else { &self.when_false }
    }
}

impl Typed {
    pub(crate) fn new(at: Position, code: impl Into<Code>, ty: Type) -> Typed {
        Typed {
            at,
            code: code.into(),
            ty,
            constant: None,
            erased: None,
            described: None,
            bindings: Bindings::default(),
            is_poly: false,
            branches: Vec::new(),
        }
    }

    pub(crate) fn number(at: Position, ty: Primitive, value: Value) -> Typed {
        Typed { constant: Some(Constant::Number(ty, value)), ..Typed::new(at, Op::Push(value), Type::Primitive(ty)) }
    }

    pub(crate) fn operand(&self) -> Operand<'_> {
        Operand { ty: &self.ty, constant: self.constant.as_ref() }
    }

    /// The types of the branches, or else the expression's own type.
    pub(crate) fn alternatives(&self) -> Vec<Type> {
        if self.branches.is_empty() { vec![self.ty.clone()] } else { self.branches.clone() }
    }

    /// Converts the value from one primitive type to another.
    pub(crate) fn converted(self, to: Primitive) -> Typed {
        match self.constant {
            _ if self.ty.primitive() == Some(to) => self,
            // A constant is converted at compile time. The exception is the value of a `yield`: its `code` is empty
            // because it was emitted earlier, so it cannot be replaced.
            Some(Constant::Number(_, value)) if self.code.len() > 0 => Typed::number(self.at, to, convert(value, to)),
            _ => Typed::new(self.at, self.code.then(Op::Convert(to)), Type::Primitive(to)),
        }
    }
}

/// What stands before a dot.
pub(crate) enum Qualifier {
    Type(Type),
    Value(Typed),
    /// The instance, as its supertype.
    Super(Typed),
}

impl Qualifier {
    /// The type whose members follow the dot.
    pub(crate) fn ty(&self) -> &Type {
        let (Qualifier::Type(ty) | Qualifier::Value(Typed { ty, .. }) | Qualifier::Super(Typed { ty, .. })) = self;
        ty
    }
}

impl<'a> Translator<'_, 'a> {
    pub(crate) fn condition(&mut self, condition: &'a Expression) -> Checked<Typed> {
        let typed = self.deciding_value(condition, Some(&BOOLEAN))?;
        self.coerce(typed, &BOOLEAN)
    }

    /// Compiles a value that selects a branch, such as a condition, and records that decision in the data flow.
    pub(crate) fn deciding_value(&mut self, expression: &'a Expression, wanted: Option<&Type>) -> Checked<Typed> {
        let first_operand = self.findings.flow.next_operand();
        let line = self.line_in_first_file(expression.at);
        let typed = self.value(expression, wanted);
        self.findings.flow.decide(first_operand, line);
        typed
    }

    /// Compiles an expression as the value of a variable of type `ty`.
    pub(crate) fn expression_as(&mut self, expression: &'a Expression, ty: &Type) -> Checked<Code> {
        let typed = self.value(expression, Some(ty))?;
        self.coerce_to_code(typed, ty)
    }

    /// Compiles an expression for its effect only, so it leaves nothing on the stack.
    pub(crate) fn effect(&mut self, expression: &'a Expression) -> Checked<Code> {
        match &expression.kind {
            Kind::Assign { operator, target, value, .. } => {
                Ok(VariableAccess::assignment(self, *operator, target, value, Yields::Nothing)?.code)
            }
            _ => match self.expression(expression, None) {
                Ok(typed) => Ok(typed.code.then(Op::Pop)),
                Err(error) => Err(self.with_role(error, expression, Role::Statement, None)),
            },
        }
    }

    /// Like [`Self::expression`], but it is an error if the expression is `void`.
    pub(crate) fn value(&mut self, expression: &'a Expression, wanted: Option<&Type>) -> Checked<Typed> {
        let typed = self.expression(expression, wanted)?;
        if typed.ty == Type::Void { self.error(typed.at, message!("java-void-value")) } else { Ok(typed) }
    }

    /// Compiles an expression, which may be `void`. `wanted` guides inference, and the result is not converted to it.
    pub(crate) fn expression(&mut self, expression: &'a Expression, wanted: Option<&Type>) -> Checked<Typed> {
        let first_operand = self.findings.flow.next_operand();
        match self.nested(expression.at, |this| this.expression_kind(expression, wanted)) {
            Ok(typed) => {
                self.record_value_flow(expression, &typed, first_operand);
                Ok(typed)
            }
            Err(error) => Err(self.with_role(error, expression, Role::Value, wanted)),
        }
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
            Kind::NewArray { ty, lengths } => self.new_array(at, ty, lengths),
            Kind::Elements { ty, items } => self.elements(at, ty.as_ref(), items, wanted),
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
            Kind::InstanceOf(operand, ty, name) => operators::instance_of(self, at, operand, ty, name.as_ref()),
            // Without a wanted type, `Null` takes the interface's place, and `compile` reports that it is none.
            Kind::Lambda(_) | Kind::Reference(..) => Functional::new(self, expression)
                .and_then(|function| function.compile(self, wanted.unwrap_or(&Type::Null))),
            Kind::Switch(switch) => Statements::switch_expression(self, at, switch, wanted),
        }
    }

    /// Compiles what stands before a dot or `::`.
    pub(crate) fn qualifier(&mut self, expression: &'a Expression) -> Checked<Qualifier> {
        let at = expression.at;
        let named_type = match (&expression.kind, expression.path()) {
            (Kind::Super(class), _) => {
                let (this, ty) = self.resolver.super_instance(self.symbols, at, class.as_ref())?;
                return Ok(Qualifier::Super(Typed { ty, ..self.instance(at, &this) }));
            }
            (Kind::Type(name), _) => Some(self.resolver.resolve_type(self.symbols, name)?),
            (_, Some(path)) => self.resolver.qualifying_type(self.symbols, at, &path)?,
            _ => None,
        };
        match named_type {
            Some(ty) => Ok(Qualifier::Type(ty)),
            None => self.value(expression, None).map(Qualifier::Value),
        }
    }

    pub(crate) fn constant(&mut self, at: Position, constant: Constant) -> Typed {
        let text = match &constant {
            Constant::Number(ty, value) => return Typed::number(at, *ty, *value),
            Constant::Text(text) => text,
        };
        // Long strings count against the limit on the compiler's work.
        self.inference.add_work(text.len() / 8);
        let op = Op::String(self.emitter.string(text));
        Typed { constant: Some(constant), ..Typed::new(at, op, self.symbols.string()) }
    }

    /// The value of `this`, or of an enclosing instance.
    pub(crate) fn instance(&self, at: Position, Instance { class, path }: &Instance) -> Typed {
        let typed = Typed::new(at, self.frame.load(self.symbols, path), self.symbols.own_type(*class));
        Typed { described: Some("\"this\"".into()), ..typed }
    }

    fn class_literal(&mut self, at: Position, name: &TypeName) -> Checked<Typed> {
        let ty = self
            .resolver
            .resolve_type(self.symbols, name)
            .map_err(|error| match name {
                TypeName::Named { path, .. } => with_unresolved_class(error, &path[0]),
                _ => error,
            })?;

        // `int.class` is a `Class<Integer>` (JLS 15.8.2).
        let argument = if ty == Type::Void { self.symbols.java_lang("Void")? } else { self.symbols.boxed(&ty) };
        Ok(Typed::new(
            at,
            self.class_object(&ty)?,
            Type::Class(self.symbols.required("java.lang", "Class")?, [argument].into()),
        ))
    }

    /// The code that gets the `java.lang.Class` of a type.
    pub(crate) fn class_object(&mut self, ty: &Type) -> Checked<Code> {
        let number = Value::Int(self.emitter.class_number(self.symbols, ty) as i32);
        let class = self.symbols.java_lang("Class")?;
        let method = self.symbols.required_method(&class, "of", None)?;
        Ok(code![Op::Push(number), self.invoke_direct(method)?])
    }

    fn new_array(&mut self, at: Position, ty: &TypeName, lengths: &'a [Expression]) -> Checked<Typed> {
        let ty = self.resolver.resolve_type(self.symbols, ty)?;
        let mut code = Code::default();
        for length in lengths {
            code.push(self.expression_as(length, &INT)?);
        }
        let op = Op::NewArray { class: self.emitter.class_number(self.symbols, &ty), dimensions: lengths.len() as u8 };
        Ok(Typed::new(at, code.then(op), ty))
    }

    /// Compiles an array initializer such as `{ 1, 2 }`. Without a `new` that names its type, it has the wanted type.
    fn elements(
        &mut self,
        at: Position,
        named_type: Option<&TypeName>,
        items: &'a [Expression],
        wanted: Option<&Type>,
    ) -> Checked<Typed> {
        let ty = match named_type {
            Some(name) => Some(self.resolver.resolve_type(self.symbols, name)?),
            None => wanted.cloned(),
        };
        let Some(Type::Array(element)) = ty else { return self.error(at, message!("java-not-an-array")) };
        let items = items
            .iter()
            .map(|item| self.expression_as(item, &element))
            .collect::<Checked<_>>()?;
        Ok(Typed::new(at, self.emitter.array_of(self.symbols, &element, items), Type::Array(element)))
    }
}
