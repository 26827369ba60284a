//! Declares a boolean flag that a listing lacks. Its value follows from the loops that test it, never from its name.
//!
//! For `while (!stopped)`, the flag starts as `false`, and Ctrl-C sets it to `true`.

use super::{Candidate, Origin};
use crate::java::{Item, ItemKind, Outline, Role, Unresolved};
use crate::simulator::experiment::java::customary::running_flag;

/// The declaration of a name that the listing uses as a flag. `None` if it is no flag, or needs no value.
pub(super) fn flag(outline: &Outline<'_>, Unresolved { name, role, is_method, .. }: &Unresolved) -> Option<Candidate> {
    let uses = || outline.items.iter().filter(|item| item.name == name && !is_method);
    let tests = || uses().filter(|item| matches!(item.kind, ItemKind::Flag { .. }));
    // Whether some loop continues while the flag has this value.
    let continues_with = |value| tests().any(|test| test.kind == ItemKind::Flag { continues_with: Some(value) });
    // Whether the same function assigns the flag before the test, and no deeper in blocks than the test.
    let follows_assignment = |test: &Item<'_>| {
        uses().any(|item| {
            let is_earlier_assignment = item.kind == ItemKind::Assignment && item.at < test.at;
            is_earlier_assignment
                && item.depth <= test.depth
                && outline.function_at(item.at) == outline.function_at(test.at)
        })
    };

    let is_atomic = outline.has(&[name, "."]);
    let is_set_by_call =
        matches!(role, Role::Receiver { method, arguments } if method == "set" && arguments == &["Boolean"]);
    let plain = if is_atomic {
        format!("static final AtomicBoolean {name} = new AtomicBoolean(true);")
    } else {
        format!("static boolean {name} = true;")
    };

    let (code, origin) = if tests().all(follows_assignment) {
        // No test reads the initial value, so no flag needs to be supplied. The exception is `flag.set(…)`, which needs
        // an object to be called on.
        if !is_set_by_call {
            return None;
        }
        (plain, Origin::Invented)
    } else if continues_with(true) == continues_with(false) {
        // Loops continue with both values or with neither, so it is unknown which value keeps the program running.
        (plain, Origin::Placeholder)
    } else {
        (running_flag(name, is_atomic, continues_with(true)), Origin::Usual)
    };
    Some(Candidate { code, origin, is_certain: true })
}
