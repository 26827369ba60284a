//! Declares a boolean that a listing lacks. Its value follows from the loops that test it, and never from its name.

use super::{Candidate, Origin};
use crate::experiment::java::customary::running_flag;
use crate::java::{Item, ItemKind, Outline, Role, Unresolved};

/// The declaration of a name that the listing uses as a flag. `None` if it is no flag, or needs no value.
pub(super) fn flag(outline: &Outline<'_>, Unresolved { name, role, is_method, .. }: &Unresolved) -> Option<Candidate> {
    let uses = || outline.items.iter().filter(|item| item.name == name && !is_method);
    let tests = || uses().filter(|item| matches!(item.kind, ItemKind::Flag { .. }));
    let continues_with = |value| tests().any(|test| test.kind == ItemKind::Flag { continues_with: Some(value) });
    let follows_assignment = |test: &Item<'_>| {
        uses().any(|item| {
            let is_earlier_assignment = item.kind == ItemKind::Assignment && item.at < test.at;
            is_earlier_assignment
                && item.depth <= test.depth
                && outline.function_at(item.at) == outline.function_at(test.at)
        })
    };

    let is_atomic = outline.has(&[name, "."]);
    let is_set = matches!(role, Role::Receiver { method, arguments } if method == "set" && arguments == &["Boolean"]);
    let plain = if is_atomic {
        format!("static final AtomicBoolean {name} = new AtomicBoolean(true);")
    } else {
        format!("static boolean {name} = true;")
    };

    let (code, origin) = if tests().all(follows_assignment) {
        // No test reads the initial value. But a call of `set` needs an object.
        if !is_set {
            return None;
        }
        (plain, Origin::Invented)
    } else if continues_with(true) == continues_with(false) {
        // The loops do not tell which value keeps the program running.
        (plain, Origin::Placeholder)
    } else {
        (running_flag(name, is_atomic, continues_with(true)), Origin::Usual)
    };
    Some(Candidate { code, origin, is_certain: true })
}
