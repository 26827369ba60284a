//! Generates the code of a program and of the library's functions that it reaches, one function at a time.
//!
//! Each program starts from a copy of the common code, which is the code that `steplog.Common` reaches. The copy is the
//! same whichever programs were compiled before. That keeps the numbers of a program's classes deterministic, which
//! matters because a trace depends on them.

use std::rc::Rc;

use super::{Checked, Compiler, Declarations, Error, Scope, translate};
use crate::java::Source;
use crate::java::bytecode::{Bytecode, WellKnown};
use crate::java::syntax::tree::Unit;

self_cell::self_cell!(
    /// The part of the library that most programs need.
    pub(in crate::java) struct CommonCode {
        owner: Rc<Declarations>,
        #[covariant]
        dependent: Compiler,
    }
);

impl CommonCode {
    pub(crate) fn of(library: &Rc<Declarations>) -> Checked<CommonCode> {
        CommonCode::try_new(Rc::clone(library), |library| {
            let mut compiler = Compiler::with_symbols(library.borrow_dependent().clone());
            translate::common_entry_points(&mut compiler.translator())?;
            Ok(compiler)
        })
    }

    /// Compiles one function. Returns false once nothing is left.
    pub(crate) fn advance(&mut self) -> bool {
        self.with_dependent_mut(|_, compiler| compiler.compile_next(Scope::WithLibrary))
    }
}

self_cell::self_cell!(
    /// A compiler together with the library and the syntax trees that it borrows.
    struct OwningCompiler {
        owner: (Rc<CommonCode>, Vec<Unit>),
        #[covariant]
        dependent: Compiler,
    }
);

/// A compilation in progress.
pub(crate) struct Generation {
    compiler: OwningCompiler,
    well_known: WellKnown,
    start: Option<u32>,
    is_complete: bool,
}

impl Generation {
    /// `units` are the syntax trees of `files`. The first file's `main` starts the program, if it has one.
    pub(in crate::java) fn new(common: Rc<CommonCode>, units: Vec<Unit>, files: &[Source]) -> Result<Self, Vec<Error>> {
        let mut compiler = OwningCompiler::try_new((common, units), |(common, units)| {
            common.borrow_dependent().fork().with_program(units, files)
        })?;

        let arguments = files.first().map_or(&[][..], |file| &file.arguments);
        let (well_known, start) = compiler
            .with_dependent_mut(|_, compiler| translate::entry_points(&mut compiler.translator(), arguments))
            .map_err(|error| vec![error])?;
        Ok(Generation { compiler, well_known, start, is_complete: false })
    }

    /// Compiles one function. Returns false once nothing is left.
    pub(crate) fn advance(&mut self) -> bool {
        if self.is_complete {
            return false;
        }

        let has_more = self
            .compiler
            .with_dependent_mut(|_, compiler| compiler.compile_next(Scope::WithLibrary));
        self.is_complete = !has_more;
        has_more
    }

    /// Compiles what is left. A program without `main` has no bytecode.
    pub(in crate::java) fn finish(mut self) -> Result<Option<Bytecode>, Vec<Error>> {
        while self.advance() {}
        self.compiler.with_dependent_mut(|_, compiler| {
            compiler.report()?;
            let emitter = std::mem::take(&mut compiler.emitter);
            Ok(self
                .start
                .map(|start| emitter.finish(&compiler.symbols, self.well_known, start)))
        })
    }
}
