//! Generates the code of a program and of the library's functions that it reaches, one function at a time.
//!
//! Each program starts from a copy of the code that `steplog.Common` reaches. That does not depend on the programs before
//! it, so neither do its numbers of classes, on which a trace depends.

use std::rc::Rc;

use super::{Checked, Compiler, Declarations, Error, Scope, translate};
use crate::java::Source;
use crate::java::bytecode::{Bytecode, Known};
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
    pub fn of(library: &Rc<Declarations>) -> Checked<CommonCode> {
        CommonCode::try_new(Rc::clone(library), |library| {
            let mut compiler = Compiler::with_symbols(library.borrow_dependent().clone());
            translate::common_entry_points(&mut compiler.translator())?;
            Ok(compiler)
        })
    }

    /// False once nothing is left.
    pub fn advance(&mut self) -> bool {
        self.with_dependent_mut(|_, compiler| compiler.compile_next(Scope::WithLibrary))
    }
}

self_cell::self_cell!(
    struct OwningCompiler {
        owner: (Rc<CommonCode>, Vec<Unit>),
        #[covariant]
        dependent: Compiler,
    }
);

pub(crate) struct Generation {
    compiler: OwningCompiler,
    known: Known,
    start: Option<u32>,
    is_complete: bool,
}

impl Generation {
    /// `units` are those of `files`. The first file's `main` starts the program, if it has one.
    pub(in crate::java) fn new(common: Rc<CommonCode>, units: Vec<Unit>, files: &[Source]) -> Result<Self, Vec<Error>> {
        let mut compiler = OwningCompiler::try_new((common, units), |(common, units)| {
            common.borrow_dependent().fork().with_program(units, files)
        })?;
        let arguments = files.first().map_or(&[][..], |file| &file.arguments);
        let (known, start) = compiler
            .with_dependent_mut(|_, compiler| translate::entry_points(&mut compiler.translator(), arguments))
            .map_err(|error| vec![error])?;
        Ok(Generation { compiler, known, start, is_complete: false })
    }

    /// False once nothing is left.
    pub fn advance(&mut self) -> bool {
        self.is_complete = self.is_complete
            || !self
                .compiler
                .with_dependent_mut(|_, compiler| compiler.compile_next(Scope::WithLibrary));
        !self.is_complete
    }

    pub(in crate::java) fn finish(mut self) -> Result<Option<Bytecode>, Vec<Error>> {
        while self.advance() {}
        self.compiler.with_dependent_mut(|_, compiler| {
            compiler.report()?;
            let emitter = std::mem::take(&mut compiler.emitter);
            Ok(self
                .start
                .map(|start| emitter.finish(&compiler.symbols, self.known, start)))
        })
    }
}
