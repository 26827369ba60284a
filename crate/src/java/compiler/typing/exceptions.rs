//! Finds checked exceptions that are neither caught nor declared, and `catch` clauses that none reaches (JLS 11.2).

use std::ops::Range;

use crate::java::compiler::Checked;
use crate::java::compiler::symbols::{Place, Symbols, Type};
use crate::java::syntax::tree::Position;
use crate::message::message;

/// The checked exceptions of a function that nothing has caught so far.
#[derive(Default)]
pub struct Thrown(Vec<(Type, Position)>);

/// The checked exceptions of a `try` block, while its `catch` clauses are read.
pub struct Catches {
    all: Vec<(Type, Position)>,
    uncaught: Vec<(Type, Position)>,
    /// The types of the clauses so far.
    earlier: Vec<Type>,
}

impl Thrown {
    pub fn add(&mut self, symbols: &Symbols<'_>, at: Position, exceptions: &[Type]) {
        self.0.extend(
            exceptions
                .iter()
                .filter(|one| symbols.is_checked(one))
                .map(|one| (one.clone(), at)),
        );
    }

    pub fn mark(&self) -> usize {
        self.0.len()
    }

    /// Forgets those between two marks.
    pub fn discard(&mut self, marks: Range<usize>) {
        self.0.drain(marks);
    }

    /// Takes those since the mark. [`Thrown::end_catches`] gives back the ones that no clause catches.
    pub fn begin_catches(&mut self, mark: usize) -> Catches {
        let all = self.0.split_off(mark);
        Catches { uncaught: all.clone(), all, earlier: Vec::new() }
    }

    pub fn end_catches(&mut self, catches: Catches) {
        self.0.extend(catches.uncaught);
    }

    /// The library is not checked, so it can pass on what a program's code throws.
    pub fn check(&self, symbols: &Symbols<'_>, place: &Place, declared: &[Type]) -> Checked<()> {
        let is_declared = |thrown: &Type| declared.iter().any(|one| symbols.is_erased_subtype(thrown, one));
        match self.0.iter().find(|(thrown, _)| !is_declared(thrown)) {
            Some((thrown, at)) if !symbols.is_library(place.unit) => {
                Err(place.error(*at, message!("java-unreported", exception = symbols.text(thrown))))
            }
            _ => Ok(()),
        }
    }
}

impl Catches {
    /// Adds the next type of a clause, and returns the checked exceptions that reach it.
    pub fn catch(&mut self, symbols: &Symbols<'_>, place: &Place, at: Position, of: &Type) -> Checked<Vec<Type>> {
        let is_subtype = |sub: &Type, of: &Type| symbols.is_erased_subtype(sub, of);
        let exception = symbols.text(of);
        // `Exception` and `Throwable` include the unchecked exceptions, so they can always be caught (JLS 11.2.3).
        let may_come = !symbols.is_checked(of)
            || is_subtype(&symbols.lang("Exception")?, of)
            || self
                .all
                .iter()
                .any(|(one, _)| is_subtype(one, of) || is_subtype(of, one));
        if !is_subtype(of, &symbols.lang("Throwable")?) {
            return Err(place.error(at, message!("java-incompatible", found = exception, wanted = "Throwable")));
        } else if self.earlier.iter().any(|one| is_subtype(of, one)) {
            return Err(place.error(at, message!("java-already-caught", exception)));
        } else if !may_come && !symbols.is_library(place.unit) {
            return Err(place.error(at, message!("java-never-thrown", exception)));
        }
        self.earlier.push(of.clone());
        let mut caught: Vec<Type> = self
            .uncaught
            .extract_if(.., |(one, _)| is_subtype(one, of))
            .map(|(one, _)| one)
            .collect();
        // A thrown supertype may be this type at run time, and remains uncaught otherwise.
        caught.extend(
            self.uncaught
                .iter()
                .any(|(one, _)| is_subtype(of, one))
                .then(|| of.clone()),
        );
        Ok(caught)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::java::compiler::fixture::with_members;

    #[test]
    fn clauses_must_catch_every_checked_exception_and_be_reachable() {
        with_members("class Base extends Exception {} class Sub extends Base {}", |it| {
            for (exception, clauses, is_valid) in [
                ("Sub", "Base", true),
                ("Base", "Sub", false),
                ("Base", "Sub Base", true),
                ("Base", "Base Sub", false),
                ("Error", "Base", false),
                ("Error", "Exception", true),
            ] {
                let mut thrown = Thrown::default();
                let at = Position::default();
                let place = it.inside("Test");
                thrown.add(it.symbols, at, &[it.type_of(exception)]);
                let mut catches = thrown.begin_catches(0);
                let are_reachable = clauses
                    .split(' ')
                    .all(|of| catches.catch(it.symbols, &place, at, &it.type_of(of)).is_ok());
                thrown.end_catches(catches);
                assert_eq!(
                    are_reachable && thrown.check(it.symbols, &place, &[]).is_ok(),
                    is_valid,
                    "{exception}: {clauses}"
                );
            }
        });
    }
}
