//! Finds flags, which are the variables that conditions test, and which value of a flag keeps a loop running.
//!
//! For example, `while (!closed.get())` has the flag `closed`, and continues while that is false.

use super::tree::{Constant, Expression, ExpressionKind, Statement, StatementKind, Unary};
use super::{Item, ItemKind, Parser};
use crate::java::bytecode::{Operator, Primitive};

fn statements_of(body: &Statement) -> &[Statement] {
    if let StatementKind::Block(all) = &body.kind { all } else { std::slice::from_ref(body) }
}

fn leaves_loop(branch: &Statement) -> bool {
    statements_of(branch)
        .last()
        .is_some_and(|last| matches!(last.kind, StatementKind::Break(_) | StatementKind::Return(_)))
}

impl Parser<'_> {
    /// Adds an item for each variable that the condition of an `if` or a loop tests.
    pub(super) fn add_flags(&mut self, statement: &StatementKind) {
        if self.items.is_none() {
            return;
        }

        match statement {
            StatementKind::If { condition, .. } => self.add_flags_of(condition, None),
            StatementKind::Loop { condition, body, .. } => {
                if let Some(condition) = condition {
                    self.add_flags_of(condition, Some(true));
                }
                // `if (condition) break;` in the body continues the loop when its condition is false.
                for inner in statements_of(body) {
                    if let StatementKind::If { condition, then, .. } = &inner.kind
                        && leaves_loop(then)
                    {
                        self.add_flags_of(condition, Some(false));
                    }
                }
            }
            _ => {}
        }
    }

    /// Adds an item for each flag in a condition.
    ///
    /// `continues_with` is the value of `condition` that keeps a loop running, or `None` if it controls no loop.
    fn add_flags_of(&mut self, condition: &Expression, continues_with: Option<bool>) {
        // `!x` keeps a loop running with the opposite value of `x`.
        let negated = continues_with.map(|value| !value);
        match &condition.kind {
            ExpressionKind::Name(_) => {
                let name = self
                    .token(self.tokens.partition_point(|token| token.at < condition.at))
                    .text;
                let kind = ItemKind::Flag { continues_with };
                let item = Item { name, at: condition.at, kind, code: name, depth: self.depth + 1 };
                if let Some(items) = &mut self.items {
                    items.push(item);
                }
            }
            ExpressionKind::Call { receiver: Some(receiver), name, arguments, .. }
                if &**name == "get" && arguments.is_empty() =>
            {
                self.add_flags_of(receiver, continues_with)
            }
            ExpressionKind::Unary(Unary::Not, inner) => self.add_flags_of(inner, negated),
            ExpressionKind::ShortCircuit { left, right, .. } => {
                self.add_flags_of(left, continues_with);
                self.add_flags_of(right, continues_with);
            }
            ExpressionKind::Binary(operator @ (Operator::Equal | Operator::NotEqual), left, right) => {
                if let ExpressionKind::Constant(Constant::Number(Primitive::Boolean, constant)) = &right.kind {
                    // `x == false` and `x != true` both mean `!x`.
                    let is_equality = *operator == Operator::Equal;
                    let is_false = *constant == false.into();
                    let negates = if is_equality { is_false } else { !is_false };
                    self.add_flags_of(left, if negates { negated } else { continues_with });
                }
            }
            _ => {}
        }
    }
}
