//! Checks a program's types and compiles it, in one pass over each function.
//!
//! | Module | Owns | Uses |
//! |---|---|---|
//! | [`symbols`] | the declared classes and members, and their types | |
//! | [`resolver`] | the names in scope in a function | `symbols` |
//! | [`typing`] | inferred type arguments, assignments and checked exceptions | `symbols` |
//! | [`emitter`] | the bytecode's tables, and a function's slots and labels | `symbols` |
//! | [`data_flow`] | where values come from | |
//! | [`translate`] | the walk over a function's syntax tree | all of them |
//!
//! [`Compiler`] holds the state that is shared between functions. An error ends the compilation of its function, and
//! the other functions are still checked.
//!
//! A unit is a parsed file. Units are numbered, with those of the library first and those of the program after them.
//!
//! The compiler counts its own work, so that no input makes it run for long. Past a limit, a program is refused as too
//! complex.

mod data_flow;
mod emitter;
#[cfg(test)]
mod fixture;
mod generation;
mod resolver;
mod symbols;
mod translate;
mod typing;
mod usage;

pub(crate) use self::data_flow::Constants;
pub(super) use self::generation::CommonCode;
pub(crate) use self::generation::Generation;
pub(crate) use self::usage::{DeclaredClass, Reference, ReferenceKind, Role, Unresolved, Usage};

use self::data_flow::DataFlow;
use self::emitter::Emitter;
use self::symbols::Symbols;
use self::translate::{Findings, Translator};
use self::typing::{CLASS_WORK, Inference, Variables};
use super::Source;
use super::completion::Completion;
use super::syntax::tree::{ClassDeclaration, Position, Removal, Unit};
use crate::basics::message::{Message, message};
use crate::basics::sorting::SharedSort;

self_cell::self_cell!(
    /// The library's syntax trees and its symbols, which every compilation starts from.
    pub(super) struct Declarations {
        owner: (Vec<Unit>, ClassDeclaration),
        #[covariant]
        dependent: Symbols,
    }
);

impl Declarations {
    pub(crate) fn of(units: Vec<Unit>) -> Checked<Declarations> {
        Declarations::try_new((units, ClassDeclaration::default()), |(units, no_members)| {
            Symbols::of_library(units, no_members)
        })
    }

    pub(crate) fn units(&self) -> &[Unit] {
        &self.borrow_owner().0
    }
}

/// Finds a program's errors. It is much faster than a [`Generation`], because it compiles no function of the library.
pub(super) fn check(
    library: &Declarations,
    units: &[Unit],
    files: &[Source],
    usage: &mut Usage,
) -> Result<(), Vec<Error>> {
    let mut compiler = Compiler::new(library, units, files)?;
    compiler.findings.flow = DataFlow::recording();
    compiler.compile_program_only();

    let symbols = &compiler.symbols;
    let mut references = std::mem::take(&mut compiler.findings.references);
    // A lambda is compiled once for each overload that might take it, so its references can be duplicated.
    references.shared_sort_by_key(|reference| (reference.source, reference.at));
    references.dedup_by_key(|reference| (reference.source, reference.at, reference.kind));

    *usage = Usage {
        has_main: symbols.main_method().is_some(),
        reads_arguments: compiler.findings.reads_arguments,
        flow: std::mem::take(&mut compiler.findings.flow),
        references,
        classes: DeclaredClass::all(symbols),
    };
    compiler.report()
}

/// The names that can stand at the editor's cursor, which is a call of [`super::completion::CURSOR`] in the code.
pub(super) fn complete(
    library: &Declarations,
    units: &[Unit],
    files: &[Source],
) -> Result<Vec<Completion>, Vec<Error>> {
    let mut compiler = Compiler::new(library, units, files)?;
    compiler.findings.completions = Some(Vec::new());
    compiler.compile_program_only();
    Ok(compiler.findings.completions.unwrap_or_default())
}

#[derive(Debug, Clone)]
pub(super) struct Error {
    pub unit: usize,
    pub at: Position,
    pub message: Message,
    /// What the library says about the method, if the error is about a call of a removed one.
    pub removal: Option<Removal>,
    /// How the name is used, if the error is about a name that nothing declares.
    pub unresolved: Option<Box<Unresolved>>,
}

type Checked<T> = Result<T, Error>;

impl Error {
    pub(crate) fn new(unit: usize, at: Position, message: Message) -> Error {
        Error { unit, at, message, removal: None, unresolved: None }
    }

    fn missing_in_library(name: &str) -> Error {
        Error::new(0, Position::default(), message!("java-unknown-class", name))
    }
}

/// Which of the reachable functions are compiled.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Scope {
    Program,
    WithLibrary,
}

struct Compiler<'a> {
    symbols: Symbols<'a>,
    inference: Inference,
    variables: Variables,
    emitter: Emitter,
    findings: Findings,
}

impl<'a> Compiler<'a> {
    fn new(library: &'a Declarations, units: &'a [Unit], files: &[Source]) -> Result<Self, Vec<Error>> {
        Compiler::with_symbols(library.borrow_dependent().clone()).with_program(units, files)
    }

    fn with_symbols(symbols: Symbols<'a>) -> Self {
        Compiler {
            symbols,
            inference: Inference::default(),
            variables: Variables::default(),
            emitter: Emitter::default(),
            findings: Findings::default(),
        }
    }

    /// A copy that continues from the functions compiled so far.
    fn fork(&self) -> Self {
        Compiler {
            symbols: self.symbols.clone(),
            inference: self.inference.fork(),
            variables: self.variables.clone(),
            emitter: self.emitter.clone(),
            findings: Findings { errors: self.findings.errors.clone(), ..Findings::default() },
        }
    }

    fn with_program(mut self, units: &'a [Unit], files: &[Source]) -> Result<Self, Vec<Error>> {
        self.symbols.add_program(units).map_err(|error| vec![error])?;

        // A local class is checked once the code that declares it is compiled. The library's classes are checked only
        // if there are no files, which is how a test checks the whole library.
        let mut unchecked = Vec::new();
        for class in self.symbols.class_ids() {
            let is_in_scope = files.is_empty() || !self.symbols.is_library_class(class);
            if is_in_scope && !self.symbols.class(class).is_local {
                unchecked.push(class);
            }
        }
        self.findings.unchecked = unchecked;

        self.emitter.set_files(files);
        Ok(self)
    }

    fn translator(&mut self) -> Translator<'_, 'a> {
        let Compiler { symbols, inference, variables, emitter, findings } = self;
        Translator::new(symbols, inference, variables, emitter, findings)
    }

    fn report(&mut self) -> Result<(), Vec<Error>> {
        let mut errors = std::mem::take(&mut self.findings.errors);
        errors.extend(self.variables.capture_errors());

        // A function with an error has not been read to its end, so an assignment to a field may have been missed.
        if errors.is_empty() {
            errors.extend(self.variables.check_final_fields(&self.symbols).err());
        }

        if errors.is_empty() { Ok(()) } else { Err(errors) }
    }

    fn compile_program_only(&mut self) {
        while self.compile_next(Scope::Program) {}
    }

    /// Checks any new classes, and then compiles one reachable function. Returns whether to continue.
    fn compile_next(&mut self, scope: Scope) -> bool {
        while let Some(class) = self.findings.unchecked.pop() {
            self.findings.errors.extend(typing::check_class(&self.symbols, class));
            translate::include_class(&mut self.translator(), class);
        }

        let Some((body, number)) = self.emitter.next_pending(&self.symbols) else { return false };
        if scope == Scope::Program && self.symbols.is_library_class(body.class(&self.symbols)) {
            return true;
        }

        match translate::function(&mut self.translator(), body) {
            Ok(function) => self.emitter.define(number, function),
            Err(error) => {
                // An error counts against the limit on work, because finding a suggestion for it takes long.
                let is_over_limit = self.inference.add_work(CLASS_WORK);
                if is_over_limit {
                    self.report_too_complex(&error);
                    return false;
                }
                self.findings.errors.push(error);
            }
        }

        // The search for completions ends as soon as it has found some.
        self.findings.completions.as_ref().is_none_or(Vec::is_empty)
    }

    /// Reports that the limit on work is reached, at the position of `error`, or at the program's start if that
    /// position is in the library.
    fn report_too_complex(&mut self, error: &Error) {
        let (unit, at) = if self.symbols.is_library(error.unit) {
            (self.symbols.main_unit(), Position { line: 1, column: 1 })
        } else {
            (error.unit, error.at)
        };
        self.findings
            .errors
            .push(Error::new(unit, at, message!("java-too-complex")));
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    #[test]
    fn resolution_typing_and_emission_use_only_the_symbols() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("crate/src/java/compiler");
        for module in ["symbols", "resolver", "typing", "emitter"] {
            for file in root
                .join(module)
                .read_dir()
                .unwrap()
                .map(|entry| entry.unwrap().path())
            {
                let text = std::fs::read_to_string(&file).unwrap();
                for other in ["resolver", "typing", "emitter", "translate"] {
                    assert!(other == module || !text.contains(&format!("{other}::")), "{file:?} uses {other}");
                }
            }
        }
    }
}
