//! Generates bytecode in short steps for programs that are about to run. Generating all of it when a program starts
//! would block the page.
//!
//! The sessions of a thread share their compilations, so they share this queue too.

use std::cell::RefCell;
use std::sync::{Arc, Weak};

use super::Config;
use super::compiler::{Compilation, compile, finish};
use super::library::with_library;
use crate::java::{Generation, Library, Source};

thread_local! {
/// Each program, with its generation if that has begun. The last is the next to advance.
    static SCHEDULED: RefCell<Vec<(Weak<Compilation>, Option<Generation>)>> = const { RefCell::new(Vec::new()) };
}

/// The program, if it still exists and still needs its bytecode.
fn without_code(program: &Weak<Compilation>) -> Option<Arc<Compilation>> {
    program.upgrade().filter(|program| program.code.get().is_none())
}

pub(crate) fn schedule_generation(files: &[Source], config: &Config) {
    let Ok(program) = compile(files, config) else { return };
    SCHEDULED.with_borrow_mut(|scheduled| {
        scheduled.insert(0, (Arc::downgrade(&program), None));
        scheduled.retain(|(program, _)| without_code(program).is_some());
    });
}

/// Does one short step of the scheduled work. Returns false if nothing is scheduled.
pub(crate) fn generate_scheduled_bytecode() -> bool {
    let Some((scheduled, begun)) = SCHEDULED.with_borrow_mut(Vec::pop) else { return false };
    let Some(program) = without_code(&scheduled) else { return true };

    // Before a program begins, the library generates its common code, one step in each call.
    if begun.is_none() && with_library(Library::generate_common) == Ok(true) {
        SCHEDULED.with_borrow_mut(|all| all.push((scheduled, None)));
        return true;
    }

    let mut generation = match begun {
        Some(generation) => Ok(generation),
        None => program.generate(),
    };
    let has_more_steps = generation.as_mut().is_ok_and(Generation::advance);
    if has_more_steps {
        SCHEDULED.with_borrow_mut(|all| all.push((scheduled, generation.ok())));
    } else {
        program.code.get_or_init(|| finish(generation?));
    }
    true
}
