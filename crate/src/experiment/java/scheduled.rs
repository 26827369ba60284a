//! The programs that are about to run and have no code yet. Generating it at their start would block a page.
//!
//! The sessions of a thread share their compilations, and so this queue.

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
pub(crate) fn generate_scheduled() -> bool {
    let Some((scheduled, begun)) = SCHEDULED.with_borrow_mut(Vec::pop) else { return false };
    let Some(program) = without_code(&scheduled) else { return true };

    if begun.is_none() && with_library(Library::generate_common) == Ok(true) {
        SCHEDULED.with_borrow_mut(|all| all.push((scheduled, None)));
        return true;
    }

    let mut generation = begun.map_or_else(|| program.generate(), Ok);
    if generation.as_mut().is_ok_and(Generation::advance) {
        SCHEDULED.with_borrow_mut(|all| all.push((scheduled, generation.ok())));
    } else {
        program.code.get_or_init(|| finish(generation?));
    }
    true
}
