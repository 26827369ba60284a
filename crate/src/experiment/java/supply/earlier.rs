//! Copies a declaration from an earlier listing, with the statements that only configure it.

use super::{Candidate, NEAREST_LISTING, Origin};
use crate::java::{Item, ItemKind, Outline, Role, Unresolved};

/// The prefixes of methods that configure their receiver, as in `props.put(…)` and `props.setProperty(…)`.
const SETTERS: [&str; 4] = ["put", "set", "add", "remove"];
/// The [`Item::depth`] of a statement outside any block.
const TOP_LEVEL_DEPTH: usize = 1;

/// Copies the declaration of `name` from the first listing at or after `search_start` that has one.
///
/// `listings` are the earlier listings, the nearest first.
pub(super) fn declaration(listings: &[Outline<'_>], search_start: usize, name: &Unresolved) -> Option<Candidate> {
    let mut all = listings.iter().enumerate().skip(search_start);
    let (index, position) = all.find_map(|(index, listing)| {
        let position = listing.items.iter().rposition(|item| declares(item, name))?;
        Some((index, position))
    })?;
    // `later` are the items that follow the declaration in its listing.
    let (item, later) = listings[index].items[position..].split_first()?;

    let origin = Origin::Copied { search_start: index, is_variable: !name.is_method };
    let candidate = |code| Some(Candidate { code, origin, is_certain: true });
    let type_name = match item.kind {
        ItemKind::Method => return candidate(format!("static {}", item.code)),
        // The program assigns the variable, so the copy has no value.
        ItemKind::Variable { of, .. } if name.role == Role::Assigned => {
            return candidate(format!("static {of} {};", item.name));
        }
        ItemKind::Variable { of, has_value: true } => of,
        _ => return None,
    };

    // The rest of that listing, and the listings between it and the program, may go on configuring the variable.
    let mut statements = configuring_statements(item.name, later, item.depth)?;
    for listing in listings[search_start..index].iter().rev() {
        statements += &configuring_statements(item.name, &listing.items, TOP_LEVEL_DEPTH)?;
    }

    // The copy is a static field, so that it is also in scope in methods and classes. A field needs a type, so a
    // variable that is declared with `var` stays local.
    let code = if type_name == "var" {
        format!("var {};{}", item.code, statements.replace("\n    ", "\n"))
    } else if statements.is_empty() {
        format!("static {type_name} {};", item.code)
    } else {
        format!("static {type_name} {};\nstatic {{{statements}\n}}", item.code)
    };
    candidate(code)
}

/// The code of the items that assign the variable or call a setter on it, each on a new line.
///
/// Returns `None` if one of them is not at `depth`. It is then in a branch or loop, and a copy without it would have
/// another value.
fn configuring_statements(variable: &str, items: &[Item<'_>], depth: usize) -> Option<String> {
    let mut statements = String::new();
    for item in items.iter().filter(|item| item.name == variable) {
        let configures = match item.kind {
            ItemKind::Call { method } => SETTERS.iter().any(|prefix| method.starts_with(prefix)),
            ItemKind::Assignment => true,
            _ => false,
        };
        if !configures {
            continue;
        }
        if item.depth != depth {
            return None;
        }
        statements += &format!("\n    {};", item.code);
    }
    Some(statements)
}

/// Finds the copy that an earlier check made, among its `previous` declarations. This serves an editor that does not
/// have the earlier listings. A previous declaration that equals one of the `samples` is not a copy.
pub(super) fn kept(previous: &[String], samples: &[Candidate], name: &Unresolved) -> Option<Candidate> {
    let code = previous
        .iter()
        .find(|code| Outline::of_text(code).top_level().any(|item| declares(item, name)))?;
    if samples.iter().any(|sample| sample.code == *code) {
        return None;
    }

    let origin = Origin::Copied { search_start: NEAREST_LISTING, is_variable: !name.is_method };
    Some(Candidate { code: code.clone(), origin, is_certain: true })
}

fn declares(item: &Item<'_>, name: &Unresolved) -> bool {
    let is_same_kind = if name.is_method { item.kind == ItemKind::Method } else { item.is_variable() };
    item.name == name.name && is_same_kind
}
