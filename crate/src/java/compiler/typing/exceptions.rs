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
                .filter(|exception| symbols.is_checked(exception))
                .map(|exception| (exception.clone(), at)),
        );
    }

    pub fn mark(&self) -> usize {
        self.0.len()
    }

    /// Forgets the exceptions between two marks.
    pub fn discard(&mut self, marks: Range<usize>) {
        self.0.drain(marks);
    }

    /// Takes the exceptions since `mark`. [`Thrown::end_catches`] gives back those that no clause catches.
    pub fn begin_catches(&mut self, mark: usize) -> Catches {
        let all = self.0.split_off(mark);
        Catches { uncaught: all.clone(), all, earlier: Vec::new() }
    }

    pub fn end_catches(&mut self, catches: Catches) {
        self.0.extend(catches.uncaught);
    }

    /// Checks that every remaining exception is declared.
    ///
    /// The library is not checked, so it can pass on what a program's code throws.
    pub fn check(&self, symbols: &Symbols<'_>, place: &Place, declared: &[Type]) -> Checked<()> {
        let is_declared = |thrown: &Type| declared.iter().any(|of| symbols.is_erased_subtype(thrown, of));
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
        let may_be_thrown = !symbols.is_checked(of)
            || is_subtype(&symbols.lang("Exception")?, of)
            || self
                .all
                .iter()
                .any(|(thrown, _)| is_subtype(thrown, of) || is_subtype(of, thrown));

        if !is_subtype(of, &symbols.lang("Throwable")?) {
            return Err(place.error(at, message!("java-incompatible", found = exception, wanted = "Throwable")));
        }
        if self.earlier.iter().any(|earlier| is_subtype(of, earlier)) {
            return Err(place.error(at, message!("java-already-caught", exception)));
        }
        if !may_be_thrown && !symbols.is_library(place.unit) {
            return Err(place.error(at, message!("java-never-thrown", exception)));
        }

        self.earlier.push(of.clone());
        let mut caught: Vec<Type> = self
            .uncaught
            .extract_if(.., |(thrown, _)| is_subtype(thrown, of))
            .map(|(thrown, _)| thrown)
            .collect();
        // A thrown supertype may be this type at run time, and remains uncaught otherwise.
        if self.uncaught.iter().any(|(thrown, _)| is_subtype(of, thrown)) {
            caught.push(of.clone());
        }
        Ok(caught)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::java::compiler::fixture::with_members;

    #[test]
    fn clauses_must_catch_every_checked_exception_and_be_reachable() {
        with_members("class Base extends Exception {} class Sub extends Base {}", |fixture| {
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
                let place = fixture.inside("Test");
                thrown.add(fixture.symbols, at, &[fixture.type_of(exception)]);
                let mut catches = thrown.begin_catches(0);
                let are_reachable = clauses.split(' ').all(|of| {
                    catches
                        .catch(fixture.symbols, &place, at, &fixture.type_of(of))
                        .is_ok()
                });
                thrown.end_catches(catches);
                assert_eq!(
                    are_reachable && thrown.check(fixture.symbols, &place, &[]).is_ok(),
                    is_valid,
                    "{exception}: {clauses}"
                );
            }
        });
    }
}
