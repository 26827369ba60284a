//! Finds the places where a file creates one of Kafka's clients, so that their settings can be replaced.

use super::Parser;
use crate::basics::sorting::SharedSort;

const CONSTRUCTED: [&str; 3] = ["KafkaProducer", "KafkaConsumer", "KafkaShareConsumer"];
/// The classes that have the static method `create`.
const ADMINS: [&str; 3] = ["Admin", "AdminClient", "KafkaAdminClient"];

/// Passes the settings of each client through `method`: `Admin.create(props)` becomes `Admin.create(method(props))`.
///
/// Returns `None` if the file can create a client in another way: by a subclass, a method reference, a static import or
/// reflection.
pub(crate) fn with_client_settings_through(source: &str, method: &str) -> Option<String> {
    let mut parser = Parser::new(source, 1).ok()?;
    let opening = format!("{method}(");
    let mut insertions = Vec::new();

    for index in 0..parser.tokens.len() {
        let Creation::Call { first_argument } = parser.creation_at(index)? else { continue };
        parser.next = first_argument;
        // A class of the listing's own may have a client's name, and a constructor without arguments.
        if parser.peek(0) != ")" {
            let start = parser.token(first_argument).start;
            parser.expression().ok()?;
            insertions.extend([(start, opening.as_str()), (parser.end(), ")")]);
        }
    }

    let mut text = source.to_owned();
    insertions.shared_sort_by_key(|(at, _)| *at);
    for (at, inserted) in insertions.into_iter().rev() {
        text.insert_str(at, inserted);
    }
    Some(text)
}

enum Creation {
    Nothing,
    /// `first_argument` is the index of the token after the parenthesis.
    Call {
        first_argument: usize,
    },
}

impl Parser<'_> {
    /// Whether the token at `index` names a client that is created there. `None` if one may be created elsewhere.
    fn creation_at(&self, index: usize) -> Option<Creation> {
        let text = |index: usize| self.token(index).text;
        let is_admin = ADMINS.contains(&text(index));
        if !is_admin && !CONSTRUCTED.contains(&text(index)) {
            return (text(index) != "newInstance").then_some(Creation::Nothing);
        }

        // The class may be named with its package.
        let mut first = index;
        while first > 2 && text(first - 1) == "." {
            first -= 2;
        }
        let before = text(first.saturating_sub(1));
        let after = if is_admin { index + 1 } else { self.after_type(first).unwrap_or(index + 1) };

        match (before, text(after), text(after + 1), text(after + 2)) {
            ("new", "(", ..) if !is_admin => Some(Creation::Call { first_argument: after + 1 }),
            (_, ".", "create", "(") if is_admin => Some(Creation::Call { first_argument: after + 3 }),
            ("extends", ..) | (_, "::", "new" | "create", _) | (_, ".", "create" | "*" | "<", _) => None,
            ("new", "<", ..) => None,
            _ => Some(Creation::Nothing),
        }
    }
}
