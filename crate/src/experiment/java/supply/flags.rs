//! Declares a boolean that a listing lacks. Its value follows from the loops that test it, and never from its name.

use super::{Candidate, Origin};
use crate::experiment::java::customary::running_flag;
use crate::java::{Item, ItemKind, Outline, Role, Unresolved};

/// `None` unless the listing uses the name as a flag, and needs a value for it.
pub(super) fn flag(outline: &Outline<'_>, Unresolved { name, role, is_method, .. }: &Unresolved) -> Option<Candidate> {
    let uses = || outline.items.iter().filter(|item| item.name == name && !is_method);
    let tests = || uses().filter(|item| matches!(item.kind, ItemKind::Flag { .. }));
    let continues_with = |value| tests().any(|test| test.kind == ItemKind::Flag { continues_with: Some(value) });
    let follows_assignment = |test: &Item<'_>| {
        let mut earlier = uses().filter(|it| it.kind == ItemKind::Assignment && it.at < test.at);
        earlier.any(|it| it.depth <= test.depth && outline.function_at(it.at) == outline.function_at(test.at))
    };
    let is_atomic = outline.has(&[name, "."]);
    let is_set = matches!(role, Role::Receiver { method, arguments } if method == "set" && arguments == &["Boolean"]);
    let plain = match is_atomic {
        true => format!("static final AtomicBoolean {name} = new AtomicBoolean(true);"),
        false => format!("static boolean {name} = true;"),
    };
    let (code, origin) = if tests().all(follows_assignment) {
        is_set.then_some((plain, Origin::Invented))?
    } else if continues_with(true) == continues_with(false) {
        (plain, Origin::Placeholder)
    } else {
        (running_flag(name, is_atomic, continues_with(true)), Origin::Usual)
    };
    Some(Candidate { code, origin, is_certain: true })
}
