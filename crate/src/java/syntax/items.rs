//! Items: the declarations and simple statements of a listing, at any depth.
//!
//! The parser records them for an outline. Each keeps its source text, so that it can be copied to another listing.

use super::Parser;
use super::tree::{Expression, ExpressionKind, Position};

#[derive(Debug, Clone, Copy)]
pub(crate) struct Item<'a> {
    pub name: &'a str,
    pub at: Position,
    pub kind: ItemKind<'a>,
    /// A variable from its name on, a method after its modifiers, or a statement without its semicolon.
    pub code: &'a str,
    /// 1 for what stands directly in the listing, and one more in each statement or method around it.
    pub depth: usize,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ItemKind<'a> {
    /// A field or local variable, with the text of its type. No parameter is an item.
    Variable {
        of: &'a str,
        has_value: bool,
    },
    /// A variable in the parentheses of a `for` or a `try`.
    HeaderVariable,
    Method,
    /// The statement `name.method(…)`.
    Call {
        method: &'a str,
    },
    /// The statement `name = …`.
    Assignment,
    /// A condition tests the variable itself, or its `get()`.
    Flag {
        /// The value with which a loop continues, if the condition decides that.
        continues_with: Option<bool>,
    },
}

impl Item<'_> {
    pub(crate) fn is_declaration(&self) -> bool {
        self.is_variable() || self.kind == ItemKind::Method
    }

    pub(crate) fn is_variable(&self) -> bool {
        matches!(self.kind, ItemKind::Variable { .. } | ItemKind::HeaderVariable)
    }
}

impl<'a> Parser<'a> {
    /// Records an item whose code runs from the token `first` to the last one that was read. `name` is a token's index.
    pub(super) fn add_item(&mut self, first: usize, name: usize, kind: ItemKind<'a>, depth: usize) {
        let code = &self.source[self.token(first).start..self.end()];
        let name = self.token(name);
        let item = Item { name: name.text, at: name.at, kind, code, depth };
        if let Some(items) = &mut self.items {
            items.push(item);
        }
    }

    /// Records an expression statement that began at the token `first`, if it calls or assigns a variable.
    pub(super) fn add_effect(&mut self, first: usize, expression: &Expression) {
        let (variable, kind) = match &expression.kind {
            ExpressionKind::Call { receiver: Some(receiver), .. } => {
                // The tokens are the variable, the dot and the method.
                (receiver, ItemKind::Call { method: self.token(first + 2).text })
            }
            ExpressionKind::Assign { operator: None, target, .. } => (target, ItemKind::Assignment),
            _ => return,
        };
        if let ExpressionKind::Name(_) = variable.kind {
            self.add_item(first, first, kind, self.depth);
        }
    }
}
