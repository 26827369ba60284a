//! Copies a declaration from an earlier listing, with the statements that only configure it.
//!
//! The *program* is the listing that lacks a name. If it lacks `config`, and an earlier listing has
//! `Properties config = new Properties(); config.put("acks", "all");`, the copy is:
//!
//! ```java
//! static Properties config = new Properties();
//! static {
//!     config.put("acks", "all");
//! }
//! ```
//!
//! An [`Item`] of a listing's outline is a declaration, an assignment or a call. The `code` of a variable's declaration
//! is without its type.

use super::{Candidate, NEAREST_LISTING, Origin};
use crate::java::{Item, ItemKind, Outline, Role, Unresolved};

/// The prefixes of methods that configure their receiver, as in `props.put(…)` and `props.setProperty(…)`.
const SETTERS: [&str; 4] = ["put", "set", "add", "remove"];
/// The [`Item::depth`] of a statement outside any block.
const TOP_LEVEL_DEPTH: usize = 1;

/// Copies the declaration of `name` from the first listing at or after `search_start` that has one.
///
/// `listings` are the earlier listings, the nearest first. Returns `None` if none of them declares the name, or if a
/// copy of the variable would not have the variable's value.
pub(super) fn declaration(listings: &[Outline<'_>], search_start: usize, name: &Unresolved) -> Option<Candidate> {
    let mut searched = listings.iter().enumerate().skip(search_start);
    let (listing_index, item_index) = searched.find_map(|(listing_index, listing)| {
        let item_index = listing.items.iter().rposition(|item| declares(item, name))?;
        Some((listing_index, item_index))
    })?;
    let (item, later_items) = listings[listing_index].items[item_index..].split_first()?;

    let code = match item.kind {
        ItemKind::Method => format!("static {}", item.code),
        // The program assigns the variable, so the copy has no value.
        ItemKind::Variable { of: type_name, .. } if name.role == Role::Assigned => {
            format!("static {type_name} {};", item.name)
        }
        ItemKind::Variable { of: type_name, has_value: true } => {
            // The rest of that listing, and the listings between it and the program, may go on configuring the
            // variable. Reversing the listings puts them in the order of the text.
            let mut statements = configuring_statements(item.name, later_items, item.depth)?;
            for listing in listings[search_start..listing_index].iter().rev() {
                statements += &configuring_statements(item.name, &listing.items, TOP_LEVEL_DEPTH)?;
            }
            configured_variable(type_name, item, &statements)
        }
        _ => return None,
    };

    let origin = Origin::Copied { search_start: listing_index, is_variable: !name.is_method };
    Some(Candidate { code, origin, is_certain: true })
}

/// The copy of a variable's declaration, followed by the indented `statements` that configure the variable.
///
/// The copy is a static field, so that it is also in scope in methods and classes. A field needs a type, so a variable
/// that is declared with `var` stays local.
fn configured_variable(type_name: &str, variable: &Item<'_>, statements: &str) -> String {
    if type_name == "var" {
        let unindented = statements.replace("\n    ", "\n");
        format!("var {};{unindented}", variable.code)
    } else if statements.is_empty() {
        format!("static {type_name} {};", variable.code)
    } else {
        format!("static {type_name} {};\nstatic {{{statements}\n}}", variable.code)
    }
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
