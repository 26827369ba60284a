//! Finds checked exceptions that are neither caught nor declared, and `catch` clauses that none reaches (JLS 11.2).

use std::ops::Range;

use crate::basics::message::message;
use crate::java::compiler::Checked;
use crate::java::compiler::symbols::{Place, Symbols, Type};
use crate::java::syntax::tree::Position;

/// The checked exceptions of a function that nothing has caught so far, each with the position that throws it.
///
/// They are in the order of the code, so those of one block are a range of indexes.
#[derive(Default)]
pub(crate) struct Thrown(Vec<(Type, Position)>);

/// The checked exceptions of a `try` block, while its `catch` clauses are read.
pub(crate) struct Catches {
    all: Vec<(Type, Position)>,
    /// The exceptions that none of the clauses so far catches.
    uncaught: Vec<(Type, Position)>,
    /// The types of the clauses so far.
    earlier: Vec<Type>,
}

impl Thrown {
    pub(crate) fn add(&mut self, symbols: &Symbols<'_>, at: Position, exceptions: &[Type]) {
        self.0.extend(
            exceptions
                .iter()
                .filter(|exception| symbols.is_checked(exception))
                .map(|exception| (exception.clone(), at)),
        );
    }

    /// The index that the next exception will have.
    pub(crate) fn next_index(&self) -> usize {
        self.0.len()
    }

    /// Forgets the exceptions with these indexes.
    pub(crate) fn discard(&mut self, indexes: Range<usize>) {
        self.0.drain(indexes);
    }

    /// Takes the exceptions from the index `first` on. [`Thrown::end_catches`] gives back those that no clause catches.
    pub(crate) fn begin_catches(&mut self, first: usize) -> Catches {
        let all = self.0.split_off(first);
        Catches { uncaught: all.clone(), all, earlier: Vec::new() }
    }

    pub(crate) fn end_catches(&mut self, catches: Catches) {
        self.0.extend(catches.uncaught);
    }

    /// Checks that every remaining exception is declared.
    ///
    /// The library is not checked, so it can pass on what a program's code throws.
    pub(crate) fn check(&self, symbols: &Symbols<'_>, place: &Place, declared: &[Type]) -> Checked<()> {
        let is_declared = |thrown: &Type| declared.iter().any(|ty| symbols.is_erased_subtype(thrown, ty));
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
    pub(crate) fn catch(
        &mut self,
        symbols: &Symbols<'_>,
        place: &Place,
        at: Position,
        clause_type: &Type,
    ) -> Checked<Vec<Type>> {
        let is_subtype = |sub: &Type, sup: &Type| symbols.is_erased_subtype(sub, sup);
        let exception = symbols.text(clause_type);
        // `Exception` and `Throwable` include the unchecked exceptions, so they can always be caught (JLS 11.2.3).
        let may_be_thrown = !symbols.is_checked(clause_type)
            || is_subtype(&symbols.java_lang("Exception")?, clause_type)
            || self
                .all
                .iter()
                .any(|(thrown, _)| is_subtype(thrown, clause_type) || is_subtype(clause_type, thrown));

        if !is_subtype(clause_type, &symbols.java_lang("Throwable")?) {
            return Err(place.error(at, message!("java-incompatible", found = exception, wanted = "Throwable")));
        }
        if self.earlier.iter().any(|earlier| is_subtype(clause_type, earlier)) {
            return Err(place.error(at, message!("java-already-caught", exception)));
        }
        if !may_be_thrown && !symbols.is_library(place.unit) {
            return Err(place.error(at, message!("java-never-thrown", exception)));
        }

        self.earlier.push(clause_type.clone());
        let mut caught: Vec<Type> = self
            .uncaught
            .extract_if(.., |(thrown, _)| is_subtype(thrown, clause_type))
            .map(|(thrown, _)| thrown)
            .collect();
        // A thrown supertype may be this type at run time, and remains uncaught otherwise.
        if self
            .uncaught
            .iter()
            .any(|(thrown, _)| is_subtype(clause_type, thrown))
        {
            caught.push(clause_type.clone());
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
                let are_reachable = clauses.split(' ').all(|ty| {
                    catches
                        .catch(fixture.symbols, &place, at, &fixture.type_of(ty))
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
