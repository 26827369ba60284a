//! The function that is being compiled: its local variables, and what its statements can jump to or throw.

use super::Error;
use super::code::Code;
use super::symbols::{ClassId, Place, Symbols};
use super::types::Type;
use crate::java::bytecode::{Address, DebugVariable, Line, Op};
use crate::java::syntax::tree::{Constant, Name, Position};
use crate::message::message;

#[derive(Default)]
pub struct Scope {
    pub place: Place,
    /// For stack traces.
    pub method: Name,
    /// The slot of `this`, outside a static context.
    pub this: Option<u16>,
    /// `None` in an initializer, which cannot return.
    pub result: Option<Type>,
    /// Whether it has the user's lines.
    pub has_lines: bool,
    /// Later lines are set-up.
    pub last_line: u32,
    pub shown: Vec<DebugVariable>,
    /// Whether it may assign the `final` fields of its class.
    pub is_constructor: bool,
    pub locals: Vec<Local>,
    /// No slot is used twice.
    pub slots: usize,
    /// The enclosing statements, the innermost last.
    pub targets: Vec<Target>,
    /// The checked exceptions that nothing has caught so far.
    pub thrown: Vec<(Type, Position)>,
}

#[derive(Clone)]
pub struct Local {
    pub name: Name,
    pub of: Type,
    pub slot: u16,
    /// An index into the compiler's variables.
    pub variable: usize,
    /// Whether it is a lambda's copy.
    pub is_captured: bool,
    /// An index into [`Scope::shown`].
    pub shown: u16,
}

/// What is known about a local variable, in its function and in those that capture it.
#[derive(Default)]
pub struct VariableState {
    pub is_final: bool,
    /// Whether it was declared without a value.
    pub starts_unset: bool,
    pub constant: Option<Constant>,
    pub is_changed: bool,
    pub captured_at: Option<(usize, Position, Name)>,
    /// For a `catch` parameter: the checked exceptions that can reach it.
    pub caught: Option<Vec<Type>>,
}

impl VariableState {
    pub fn capture_error(&self) -> Option<Error> {
        let (unit, at, name) = self.captured_at.clone().filter(|_| self.is_changed)?;
        Some(Error::new(unit, at, message!("java-not-effectively-final", name = &*name)))
    }
}

pub enum Target {
    Loop {
        labels: Vec<Name>,
        on_break: usize,
        on_continue: usize,
    },
    Switch(usize),
    Label(Name, usize),
    /// No jump leaves it. Each `yield` has a target of its own, where its value is converted.
    SwitchExpression {
        wanted: Option<Type>,
        yields: Vec<(usize, super::expressions::Typed)>,
    },
}

impl Scope {
    /// The function is refused later if there are too many.
    pub fn slot(&mut self) -> u16 {
        self.slots += 1;
        (self.slots - 1) as u16
    }

    /// Gives it a slot, and brings it into scope.
    pub fn add_local(&mut self, name: Name, of: Type, variable: usize, is_captured: bool) -> Local {
        let (slot, shown) = (self.slot(), self.shown.len() as u16);
        let address = Address::Local { slot, previous: self.locals.last().map(|local| local.shown) };
        self.shown.push(DebugVariable { name: name.to_string(), primitive: of.primitive(), address });
        let local = Local { name, of, slot, variable, is_captured, shown };
        self.locals.push(local.clone());
        local
    }

    /// A debugger stops there if it `is_statement`.
    pub fn line(&self, at: Position, is_statement: bool) -> Option<Op> {
        let is_visible = at.column > 0 && at.line <= self.last_line;
        let variable = self.locals.last().map(|local| local.shown);
        self.has_lines.then_some(Op::Line(Line { number: at.line, is_visible, is_statement, variable }))
    }

    pub fn local(&self, name: &str) -> Option<&Local> {
        self.locals.iter().rev().find(|local| &*local.name == name)
    }

    /// The classes around the code, the innermost first, each with the code that loads its instance if there is one.
    pub fn enclosing(&self, symbols: &Symbols<'_>) -> Vec<(ClassId, Option<Code>)> {
        self.place.class.map_or_else(Vec::new, |class| enclosing(symbols, class, self.this.map(Op::Load)))
    }
}

/// A class and those around it, each with the code that loads its instance if there is one.
pub fn enclosing(symbols: &Symbols<'_>, class: ClassId, instance: Option<Op>) -> Vec<(ClassId, Option<Code>)> {
    let outer = |(class, instance): &(ClassId, Option<Code>)| {
        let class = &symbols.classes[*class];
        let through = instance.clone().zip(class.outer_field);
        Some((class.place.class?, through.map(|(code, field)| code.then(Op::GetField(symbols.slot(field))))))
    };
    std::iter::successors(Some((class, instance.map(Code::from))), outer).collect()
}
