//! Generates the code of a program and of the library's functions that it reaches, one function at a time.

use std::rc::Rc;

use super::emitter::Emitter;
use super::{Compiler, Declarations, Error, Scope, translate};
use crate::java::Source;
use crate::java::bytecode::{Bytecode, Known};
use crate::java::syntax::tree::Unit;

self_cell::self_cell!(
    struct OwningCompiler {
        owner: (Rc<Declarations>, Vec<Unit>),
        #[not_covariant]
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
    pub(in crate::java) fn new(
        library: &Rc<Declarations>,
        units: Vec<Unit>,
        files: &[Source],
    ) -> Result<Self, Vec<Error>> {
        let mut compiler = OwningCompiler::try_new((Rc::clone(library), units), |(library, units)| {
            Compiler::new(library, units, files)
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
            || !self.compiler.with_dependent_mut(|_, compiler| compiler.compile_next(Scope::WithLibrary));
        !self.is_complete
    }

    pub(in crate::java) fn finish(mut self) -> Result<Option<Bytecode>, Vec<Error>> {
        while self.advance() {}
        self.compiler.with_dependent_mut(|_, compiler| {
            compiler.report()?;
            let emitter = std::mem::replace(&mut compiler.emitter, Emitter::new(&[]));
            Ok(self.start.map(|start| emitter.finish(&compiler.symbols, self.known, start)))
        })
    }
}
