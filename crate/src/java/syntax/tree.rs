//! The syntax tree. The members that Java implies, such as a record's accessors, are already in it.

use std::rc::Rc;

use crate::java::bytecode::{Operator, Primitive, Value};

pub(crate) type Name = Rc<str>;

/// A line and a column, both counted from 1. Code that was generated around a fragment has column 0, and is called
/// supplied.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Position {
    pub line: u32,
    pub column: u32,
}

/// A file.
#[derive(Debug, Default)]
pub(crate) struct Unit {
    pub package: String,
    pub imports: Vec<Import>,
    pub classes: Vec<ClassDeclaration>,
    /// The text of the one library file that is not Java: the list of what the library lacks.
    pub absent: Option<String>,
}

#[derive(Debug)]
pub(crate) struct Import {
    /// The parts of the name, without the `*` of a wildcard.
    pub path: Vec<Name>,
    pub is_static: bool,
    pub is_wildcard: bool,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Modifiers {
    pub access: Access,
    pub is_static: bool,
    pub is_final: bool,
    pub is_abstract: bool,
    pub is_native: bool,
    pub is_synchronized: bool,
    /// Whether the member is implied, and so has no source lines.
    pub is_implied: bool,
    pub annotations: Vec<TypeName>,
    pub removal: Option<Removal>,
}

/// What `@steplog.Removed` says about a method of the library.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Removal {
    /// The call to write instead, with `$1` for the first argument.
    pub replacement: Name,
    /// Whether the method waited for the consumer's partitions beyond its timeout, which its replacement does not.
    pub waited_for_partitions: bool,
    /// Whether the replacement means something else, or has a name that only the author can supply.
    pub needs_edit: bool,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Access {
    Private,
    #[default]
    Package,
    Protected,
    Public,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum ClassKind {
    #[default]
    Class,
    Interface,
    Enum,
    Record,
}

#[derive(Debug, Default)]
pub(crate) struct ClassDeclaration {
    pub at: Position,
    /// The simple name, which is empty for an anonymous class.
    pub name: Name,
    /// The number of a local or anonymous class among those of its name in the class around it.
    pub number: usize,
    pub kind: ClassKind,
    pub modifiers: Modifiers,
    pub type_parameters: Vec<TypeParameter>,
    pub superclass: Option<TypeName>,
    pub interfaces: Vec<TypeName>,
    pub members: Vec<Member>,
    /// Every identifier in its body. A local class captures the variables with these names.
    pub mentioned: Vec<Name>,
}

#[derive(Debug)]
pub(crate) struct TypeParameter {
    pub name: Name,
    pub bounds: Vec<TypeName>,
}

#[derive(Debug)]
pub(crate) enum Member {
    Field(Variable),
    Method(MethodDeclaration),
    Class(ClassDeclaration),
    Initializer { is_static: bool, body: Statement },
}

/// A field, a local variable or a parameter.
#[derive(Debug)]
pub(crate) struct Variable {
    pub at: Position,
    pub modifiers: Modifiers,
    /// The declared type, which `var` and a lambda's untyped parameter lack.
    pub declared: Option<TypeName>,
    pub name: Name,
    pub value: Option<Expression>,
}

/// The name of every constructor, as in the JVM.
pub(crate) const CONSTRUCTOR: &str = "<init>";

#[derive(Debug, Default)]
pub(crate) struct MethodDeclaration {
    pub at: Position,
    pub modifiers: Modifiers,
    pub type_parameters: Vec<TypeParameter>,
    /// The result type, which a constructor lacks.
    pub result: Option<TypeName>,
    pub name: Name,
    pub parameters: Vec<Variable>,
    pub is_variadic: bool,
    pub throws: Vec<TypeName>,
    pub body: Option<Vec<Statement>>,
    /// The position of the closing brace or the semicolon.
    pub end: Position,
}

#[derive(Debug, Clone)]
pub(crate) enum TypeName {
    /// A class, a type variable, a primitive type or `void`. Empty `arguments` are the diamond.
    Named {
        at: Position,
        path: Vec<Name>,
        arguments: Option<Vec<TypeName>>,
    },
    Array(Box<TypeName>),
    Wildcard {
        bound: Option<Box<TypeName>>,
        /// Whether the wildcard is `? super T`.
        is_lower: bool,
    },
}

#[derive(Debug)]
pub(crate) struct Statement {
    pub at: Position,
    pub kind: StatementKind,
}

#[derive(Debug)]
pub(crate) enum StatementKind {
    Block(Vec<Statement>),
    Variables(Vec<Variable>),
    Class(Box<ClassDeclaration>),
    Expression(Expression),
    If {
        condition: Expression,
        then: Box<Statement>,
        otherwise: Option<Box<Statement>>,
    },
    /// `for (start; condition; steps) body`, and also `while` and `do`. Only a `do` loop does not test first.
    Loop {
        start: Vec<Statement>,
        condition: Option<Expression>,
        steps: Vec<Statement>,
        body: Box<Statement>,
        tests_first: bool,
    },
    ForEach {
        variable: Box<Variable>,
        iterable: Expression,
        body: Box<Statement>,
    },
    Switch(Switch),
    Labeled(Name, Box<Statement>),
    Break(Option<Name>),
    Continue(Option<Name>),
    Yield(Expression),
    Return(Option<Expression>),
    Throw(Expression),
    Try {
        resources: Vec<Variable>,
        body: Box<Statement>,
        catches: Vec<Catch>,
        finally: Option<Box<Statement>>,
    },
    Synchronized(Expression, Box<Statement>),
    /// An assertion's condition and message, which are checked and never run, as without `-ea`.
    Assert(Vec<Expression>),
}

#[derive(Debug)]
pub(crate) struct Catch {
    pub at: Position,
    pub types: Vec<TypeName>,
    pub name: Name,
    pub body: Statement,
}

#[derive(Debug)]
pub(crate) struct Switch {
    /// The value that is compared with the labels.
    pub selector: Box<Expression>,
    pub cases: Vec<Case>,
}

#[derive(Debug)]
pub(crate) struct Case {
    /// The labels, of which `default` has none.
    pub labels: Vec<Expression>,
    pub body: Vec<Statement>,
    /// Whether the case has a colon, and not an arrow.
    pub falls_through: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Constant {
    Number(Primitive, Value),
    /// A string, in UTF-16.
    Text(Vec<u16>),
}

#[derive(Debug)]
pub(crate) struct Expression {
    pub at: Position,
    pub kind: ExpressionKind,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Unary {
    Plus,
    Minus,
    Not,
    Complement,
}

#[derive(Debug)]
pub(crate) enum ExpressionKind {
    Constant(Constant),
    Null,
    Name(Name),
    /// `this`, or `Outer.this` with that class.
    This(Option<TypeName>),
    /// `super` or `Outer.super`, which stands only before a dot or `::`.
    Super(Option<TypeName>),
    /// A type before `::` that cannot be read as names, such as `int[]`.
    Type(TypeName),
    ClassLiteral(TypeName),
    Field(Box<Expression>, Name),
    Index(Box<Expression>, Box<Expression>),
    /// A call of a method. The name is `this` or `super` for a constructor's call of another.
    Call {
        receiver: Option<Box<Expression>>,
        type_arguments: Vec<TypeName>,
        name: Name,
        arguments: Vec<Expression>,
    },
    New(Box<Creation>),
    NewArray {
        ty: TypeName,
        lengths: Vec<Expression>,
    },
    /// `{ 1, 2 }`, with the type of a `new` before it.
    Elements {
        ty: Option<TypeName>,
        items: Vec<Expression>,
    },
    Unary(Unary, Box<Expression>),
    Binary(Operator, Box<Expression>, Box<Expression>),
    /// `||` or `&&`. `ends_with` is the value of the left side that decides the result: true for `||`.
    ShortCircuit {
        ends_with: bool,
        left: Box<Expression>,
        right: Box<Expression>,
    },
    /// An assignment, or `++` or `--`. `yields_old` is set for the postfix forms.
    Assign {
        operator: Option<Operator>,
        target: Box<Expression>,
        value: Box<Expression>,
        yields_old: bool,
    },
    /// The condition and the two branches of `a ? b : c`.
    Conditional(Box<[Expression; 3]>),
    Cast(TypeName, Box<Expression>),
    /// `value instanceof Type`, with the name of the variable if it is a pattern.
    InstanceOf(Box<Expression>, TypeName, Option<Name>),
    Lambda(Box<Lambda>),
    /// A method reference, such as `list::add`.
    Reference(Box<Expression>, Name),
    Switch(Switch),
}

/// A `new` expression for an object, or an enum's constant.
#[derive(Debug)]
pub(crate) struct Creation {
    /// The `outer` of `outer.new Inner()`.
    pub outer: Option<Expression>,
    pub class: TypeName,
    pub arguments: Vec<Expression>,
    pub body: Option<ClassDeclaration>,
    /// An enum constant's name and ordinal.
    pub constant: Option<(Name, i32)>,
}

#[derive(Debug)]
pub(crate) struct Lambda {
    pub parameters: Vec<Variable>,
    pub body: LambdaBody,
    /// Every identifier in its body. It captures the variables with these names.
    pub mentioned: Vec<Name>,
}

#[derive(Debug)]
pub(crate) enum LambdaBody {
    Expression(Expression),
    Block {
        statements: Vec<Statement>,
        /// Whether the block fits a function with a result: it returns a value, or never ends.
        has_result: bool,
        /// Whether the block fits a `void` function: it has no `return` with a value.
        is_void: bool,
    },
}

impl Position {
    /// Whether the code was generated around a fragment, and not written by the user.
    pub(crate) fn is_supplied(self) -> bool {
        self.column == 0
    }

    /// The end of a text that begins here.
    pub(crate) fn after(self, text: &str) -> Position {
        text.chars().fold(self, |at, c| match c {
            '\n' => Position { line: at.line + 1, column: 1 },
            _ => Position { column: at.column + 1, ..at },
        })
    }
}

impl TypeName {
    pub(crate) fn simple(at: Position, path: &[&str]) -> TypeName {
        TypeName::Named { at, path: path.iter().map(|part| Name::from(*part)).collect(), arguments: None }
    }

    pub(crate) fn position(&self) -> Position {
        match self {
            TypeName::Named { at, .. } => *at,
            TypeName::Array(inner) | TypeName::Wildcard { bound: Some(inner), .. } => inner.position(),
            TypeName::Wildcard { bound: None, .. } => Position::default(),
        }
    }

    /// Whether the type has this simple name.
    pub(crate) fn is(&self, name: &str) -> bool {
        matches!(self, TypeName::Named { path, .. } if path.last().is_some_and(|last| &**last == name))
    }
}

impl Expression {
    /// The parts of `a.b.c`.
    pub(crate) fn path(&self) -> Option<Vec<Name>> {
        match &self.kind {
            ExpressionKind::Name(name) => Some(vec![name.clone()]),
            ExpressionKind::Field(inner, name) => Some([inner.path()?, vec![name.clone()]].concat()),
            _ => None,
        }
    }

    /// Whether it can stand as a statement.
    pub(crate) fn has_effect(&self) -> bool {
        matches!(self.kind, ExpressionKind::Call { .. } | ExpressionKind::New(_) | ExpressionKind::Assign { .. })
    }
}

pub(crate) const PRIMITIVES: [(Primitive, &str); 8] = [
    (Primitive::Boolean, "boolean"),
    (Primitive::Byte, "byte"),
    (Primitive::Short, "short"),
    (Primitive::Char, "char"),
    (Primitive::Int, "int"),
    (Primitive::Long, "long"),
    (Primitive::Float, "float"),
    (Primitive::Double, "double"),
];

pub(crate) fn primitive_named(name: &str) -> Option<Primitive> {
    PRIMITIVES
        .iter()
        .find(|(_, known)| *known == name)
        .map(|(primitive, _)| *primitive)
}

pub(crate) struct BinaryOperator {
    pub operator: Operator,
    pub symbol: &'static str,
    /// The highest precedence binds tightest.
    pub precedence: u8,
}

/// The binary operators, apart from `||`, `&&` and `instanceof`.
pub(crate) static OPERATORS: [BinaryOperator; 17] = [
    BinaryOperator { operator: Operator::Or, symbol: "|", precedence: 3 },
    BinaryOperator { operator: Operator::Xor, symbol: "^", precedence: 4 },
    BinaryOperator { operator: Operator::And, symbol: "&", precedence: 5 },
    BinaryOperator { operator: Operator::Equal, symbol: "==", precedence: 6 },
    BinaryOperator { operator: Operator::NotEqual, symbol: "!=", precedence: 6 },
    BinaryOperator { operator: Operator::Less, symbol: "<", precedence: 7 },
    BinaryOperator { operator: Operator::LessOrEqual, symbol: "<=", precedence: 7 },
    BinaryOperator { operator: Operator::Greater, symbol: ">", precedence: 7 },
    BinaryOperator { operator: Operator::GreaterOrEqual, symbol: ">=", precedence: 7 },
    BinaryOperator { operator: Operator::ShiftLeft, symbol: "<<", precedence: 8 },
    BinaryOperator { operator: Operator::ShiftRight, symbol: ">>", precedence: 8 },
    BinaryOperator { operator: Operator::ShiftRightUnsigned, symbol: ">>>", precedence: 8 },
    BinaryOperator { operator: Operator::Add, symbol: "+", precedence: 9 },
    BinaryOperator { operator: Operator::Subtract, symbol: "-", precedence: 9 },
    BinaryOperator { operator: Operator::Multiply, symbol: "*", precedence: 10 },
    BinaryOperator { operator: Operator::Divide, symbol: "/", precedence: 10 },
    BinaryOperator { operator: Operator::Remainder, symbol: "%", precedence: 10 },
];
