//! The types of expressions, and the parts of an expression that a type error can be about.

use std::fmt;

use crate::basics::message::{Argument, Message, message};

/// The type of an expression.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Type {
    Number,
    /// A boolean.
    Truth,
    /// A list of numbers.
    List,
    /// A string.
    Text,
    /// A list of strings.
    Texts,
}

impl Argument for Type {
    fn to_message(&self) -> Message {
        match self {
            Type::Number => message!("type-number"),
            Type::Truth => message!("type-boolean"),
            Type::List => message!("type-numbers"),
            Type::Text => message!("type-string"),
            Type::Texts => message!("type-strings"),
        }
    }
}

impl fmt::Display for Type {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.to_message())
    }
}

/// What must have a certain type. Operators are given by their spelling, and arguments count from 1.
#[derive(Debug, Clone, Copy)]
pub(super) enum Subject<'a> {
    Condition,
    Node,
    LeftOf(&'a str),
    RightOf(&'a str),
    After(&'a str),
    Argument { number: usize, function: &'a str },
}

impl Argument for Subject<'_> {
    fn to_message(&self) -> Message {
        match *self {
            Subject::Condition => message!("type-subject-condition"),
            Subject::Node => message!("type-subject-node"),
            Subject::LeftOf(operator) => message!("type-subject-left", operator),
            Subject::RightOf(operator) => message!("type-subject-right", operator),
            Subject::After(operator) => message!("type-subject-after", operator),
            Subject::Argument { number, function } => message!("type-subject-argument", number, function),
        }
    }
}
