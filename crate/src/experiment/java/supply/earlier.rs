//! Copies a declaration from an earlier listing, with the statements that only configure it.

use super::{Candidate, Origin};
use crate::java::{Item, ItemKind, Outline, Role, Unresolved};

/// How the names of the methods begin that configure their receiver.
const SETTERS: [&str; 4] = ["put", "set", "add", "remove"];

/// From the first listing at or after `nearest` that declares it. The nearest listing is first.
pub(super) fn declaration(listings: &[Outline<'_>], nearest: usize, name: &Unresolved) -> Option<Candidate> {
    let mut all = listings.iter().enumerate().skip(nearest);
    let (index, position) =
        all.find_map(|(index, it)| Some((index, it.items.iter().rposition(|item| declares(item, name))?)))?;
    let (item, later) = listings[index].items[position..].split_first()?;
    let origin = Origin::Earlier { index, is_variable: !name.is_method };
    let candidate = |code| Some(Candidate { code, origin, is_certain: true });
    let of = match item.kind {
        ItemKind::Method => return candidate(format!("static {}", item.code)),
        ItemKind::Variable { of, .. } if name.role == Role::Assigned => {
            return candidate(format!("static {of} {};", item.name));
        }
        ItemKind::Variable { of, has_value: true } => of,
        _ => return None,
    };
    // A text goes on configuring it in the listings that follow.
    let between = listings[nearest..index]
        .iter()
        .rev()
        .flat_map(|listing| &listing.items)
        .map(|it| (it, 1));
    let mut statements = String::new();
    for (other, depth) in later
        .iter()
        .map(|it| (it, item.depth))
        .chain(between)
        .filter(|(it, _)| it.name == item.name)
    {
        let is_setter =
            matches!(other.kind, ItemKind::Call { method } if SETTERS.iter().any(|it| method.starts_with(it)));
        if is_setter || other.kind == ItemKind::Assignment {
            // Without a change in a branch or loop, the copy would have another value.
            (other.depth == depth).then_some(())?;
            statements += &format!("\n    {};", other.code);
        }
    }
    // Only a field is in scope in methods and classes, but it needs a type.
    let code = match (of, statements.is_empty()) {
        ("var", _) => format!("var {};{}", item.code, statements.replace("\n    ", "\n")),
        (_, true) => format!("static {of} {};", item.code),
        (_, false) => format!("static {of} {};\nstatic {{{statements}\n}}", item.code),
    };
    candidate(code)
}

/// The copy among the `previous` declarations, for an editor that does not have the earlier listings.
pub(super) fn kept(previous: &[String], samples: &[Candidate], name: &Unresolved) -> Option<Candidate> {
    let code = previous
        .iter()
        .find(|code| Outline::of_text(code).top_level().any(|item| declares(item, name)))?;
    let origin = Origin::Earlier { index: 0, is_variable: !name.is_method };
    samples.iter().all(|sample| sample.code != *code).then(|| Candidate {
        code: code.clone(),
        origin,
        is_certain: true,
    })
}

fn declares(item: &Item<'_>, name: &Unresolved) -> bool {
    item.name == name.name && if name.is_method { item.kind == ItemKind::Method } else { item.is_variable() }
}
