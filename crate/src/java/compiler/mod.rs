//! Checks a program's types and compiles it, in one pass over each function.
//!
//! [`Symbols`] has the declarations, [`Inference`] the type arguments that are being inferred, [`Scope`] the function
//! that is being compiled, and [`Output`] the result. An error ends its function, and the others are still checked.

mod calls;
mod classes;
mod code;
mod completion;
mod conversions;
mod exceptions;
mod expressions;
mod foreign;
mod functions;
mod inference;
mod lambdas;
mod members;
mod names;
mod operators;
mod output;
mod overloads;
mod scope;
mod statements;
mod switches;
mod symbols;
mod types;
mod variables;

use self::code::{Code, code};
use self::inference::{CLASS_STEPS, Inference};
use self::output::Output;
use self::scope::{Scope, VariableState};
use self::symbols::{ClassId, FieldId, MethodId, Symbols};
use self::types::Type;
use super::bytecode::{Bytecode, Known, Op, Primitive};
use super::completion::Completion;
use super::syntax::tree::{Access, ClassDeclaration, Constant, Name, Position, Unit};
use super::{INTERNAL_PACKAGE, Source};
use crate::message::{Message, message};
use crate::ordered::BTreeMap;

/// The last of `units` are those of `files`. The first file's `main` starts the program, if it has one.
pub(super) fn compile(units: &[&Unit], files: &[Source]) -> Result<Option<Bytecode>, Vec<Error>> {
    let no_members = ClassDeclaration::default();
    let mut compiler = Compiler::new(units, files, &no_members)?;
    match compiler.program() {
        Ok(program) if compiler.errors.is_empty() => Ok(program),
        outcome => Err(compiler.errors.into_iter().chain(outcome.err()).collect()),
    }
}

/// What can stand where the code calls [`super::completion::CURSOR`].
pub(super) fn complete(units: &[&Unit], files: &[Source]) -> Result<Vec<Completion>, Vec<Error>> {
    let no_members = ClassDeclaration::default();
    let mut compiler = Compiler { completions: Some(Vec::new()), ..Compiler::new(units, files, &no_members)? };
    compiler.compile_reachable();
    Ok(compiler.completions.unwrap_or_default())
}

#[derive(Debug)]
pub(super) struct Error {
    pub unit: usize,
    pub at: Position,
    pub message: Message,
    /// For a call of a removed method: the call that replaces it, with `$1` for the first argument.
    pub replacement: Option<Name>,
}

type Checked<T> = Result<T, Error>;

impl Error {
    pub fn new(unit: usize, at: Position, message: Message) -> Error {
        Error { unit, at, message, replacement: None }
    }

    fn missing_in_library(name: &str) -> Error {
        Error::new(0, Position::default(), message!("java-unknown-class", name))
    }
}

struct Compiler<'a> {
    /// Each with its last visible line.
    files: Vec<(&'a Source, u32)>,
    errors: Vec<Error>,
    symbols: Symbols<'a>,
    inference: Inference,
    scope: Scope,
    output: Output,
    /// Every local variable so far.
    variables: Vec<VariableState>,
    /// The value of each `final` field that has been asked for, if it is a constant.
    constants: BTreeMap<FieldId, Option<Constant>>,
    /// Numbers the targets of jumps.
    targets: usize,
    /// Of the recursion, which a constant continues in the constants that it uses.
    depth: usize,
    /// The classes of the program that are still to be checked.
    unchecked: Vec<ClassId>,
    /// Present if it compiles only to find these.
    completions: Option<Vec<Completion>>,
}

impl<'a> Compiler<'a> {
    fn new(units: &'a [&Unit], files: &'a [Source], no_members: &'a ClassDeclaration) -> Result<Self, Vec<Error>> {
        let symbols = Symbols::new(units, units.len() - files.len(), no_members).map_err(|error| vec![error])?;
        // Without a program it checks the whole library.
        let is_checked = |class: &ClassId| files.is_empty() || !symbols.is_library_class(*class);
        Ok(Compiler {
            files: files.iter().map(|file| (file, file.last_line())).collect(),
            errors: Vec::new(),
            unchecked: (0..symbols.classes.len()).filter(is_checked).collect(),
            symbols,
            inference: Inference::default(),
            scope: Scope::default(),
            output: Output::default(),
            variables: Vec::new(),
            constants: BTreeMap::new(),
            targets: 0,
            depth: 0,
            completions: None,
        })
    }

    fn file(&self, unit: usize) -> Option<&(&'a Source, u32)> {
        self.files.get(unit.checked_sub(self.symbols.library_units)?)
    }

    fn program(&mut self) -> Checked<Option<Bytecode>> {
        let (known, start) = (self.known()?, self.start(self.symbols.library_units)?);
        self.compile_reachable();
        self.errors.extend(self.variables.iter().filter_map(VariableState::capture_error));
        // A function with an error has not been read to its end.
        if self.errors.is_empty() {
            self.check_final_fields()?;
        }
        Ok(start.map(|start| std::mem::take(&mut self.output).finish(&self.symbols, known, start)))
    }

    fn compile_reachable(&mut self) {
        while self.completions.as_ref().is_none_or(Vec::is_empty) {
            while let Some(class) = self.unchecked.pop() {
                self.check_class(class);
            }
            if self.output.pending.is_empty() {
                self.output.fill_method_tables(&self.symbols);
            }
            let Some((body, number)) = self.output.pending.pop() else { return };
            match self.function(body) {
                Ok(function) => self.output.functions[number as usize] = function,
                // Finding a suggestion takes long.
                Err(error) if !self.inference.spend(CLASS_STEPS) => self.errors.push(error),
                Err(Error { unit, at, .. }) => {
                    let (unit, at) = if self.symbols.is_library(unit) {
                        (self.symbols.library_units, Position { line: 1, column: 1 })
                    } else {
                        (unit, at)
                    };
                    return self.errors.push(Error::new(unit, at, message!("java-too-complex")));
                }
            }
        }
    }

    fn error<T>(&self, at: Position, message: Message) -> Checked<T> {
        Err(self.scope.place.error(at, message))
    }

    fn lang(&self, name: &str) -> Checked<Type> {
        self.symbols.required("java.lang", name).map(Type::raw)
    }

    /// A method of the library that compiled code relies on. `first` is the type of its first parameter, if it is overloaded.
    fn required_method(&self, of: &Type, name: &str, first: Option<&Type>) -> Checked<MethodId> {
        let is_meant = |method: &MethodId| {
            let parameters = &self.symbols.methods[*method].signature.parameters;
            first.is_none_or(|first| parameters.len() == 1 && parameters[0] == *first)
        };
        self.symbols
            .find_methods(of, name, &|_, _| true)
            .into_iter()
            .find(is_meant)
            .ok_or_else(|| Error::missing_in_library(name))
    }

    /// A function that calls a static method of the library's own package.
    fn internal(&mut self, class: &str, name: &str) -> Checked<u32> {
        let class = self.symbols.required(INTERNAL_PACKAGE, class)?;
        let method = self.required_method(&Type::raw(class), name, None)?;
        let count = self.symbols.methods[method].signature.parameters.len() as u16;
        let call = (0..count).map(Op::Load).fold(Code::default(), Code::then).then(self.invoke(method, false)?);
        Ok(self.output.add_glue(count, call))
    }

    /// Calls a method of `steplog.Runtime17`.
    fn runtime(&mut self, name: &str) -> Checked<Code> {
        let class = Type::raw(self.symbols.required(INTERNAL_PACKAGE, "Runtime17")?);
        self.invoke(self.required_method(&class, name, None)?, false)
    }

    fn known(&mut self) -> Checked<Known> {
        let mut class = |of: Type| match of.class() {
            Some(class) => self.output.instantiate(&self.symbols, class, None),
            None => self.output.class(&self.symbols, &of),
        };
        let (symbols, array) = (&self.symbols, |element: Type| Type::Array(element.into()));
        let [boolean, integer, long] = [Primitive::Boolean, Primitive::Int, Primitive::Long].map(Type::Primitive);
        // Arrays have its methods.
        class(symbols.object());
        Ok(Known {
            string: class(symbols.string()),
            boolean: class(symbols.boxed(&boolean)),
            long: class(symbols.boxed(&long)),
            integer: class(symbols.boxed(&integer)),
            byte_array: class(array(Type::Primitive(Primitive::Byte))),
            int_array: class(array(integer)),
            object_array: class(array(symbols.object())),
            string_array: class(array(symbols.string())),
            run_thread: self.internal("Launcher", "runThread")?,
            on_signal: self.internal("Launcher", "onSignal")?,
            thread_name: self.internal("Debugger", "threadName")?,
            object_text: self.internal("Debugger", "objectText")?,
            float_text: self.internal("Debugger", "floatText")?,
            double_text: self.internal("Debugger", "doubleText")?,
            null_pointer: self.internal("Runtime17", "nullPointer")?,
            division_by_zero: self.internal("Runtime17", "divisionByZero")?,
            index_out_of_bounds: self.internal("Runtime17", "indexOutOfBounds")?,
            negative_size: self.internal("Runtime17", "negativeSize")?,
            class_cast: self.internal("Runtime17", "classCast")?,
            array_store: self.internal("Runtime17", "arrayStore")?,
            stack_overflow: self.internal("Runtime17", "stackOverflow")?,
        })
    }

    /// The function that runs the first `main` of a file.
    fn start(&mut self, unit: usize) -> Checked<Option<u32>> {
        let arguments = [Type::Array(self.symbols.string().into())];
        let is_main = |method: &symbols::Method<'_>| {
            let (declaration, class) = (method.declaration, &self.symbols.classes[method.owner]);
            (&*declaration.name, declaration.modifiers.access, class.place.unit) == ("main", Access::Public, unit)
                && method.is_static()
                && method.signature.parameters == arguments
        };
        let Some(main) = self.symbols.methods.iter().position(is_main) else { return Ok(None) };
        let call = code![Op::Load(1), self.invoke(main, false)?];
        let (run, interface) = (self.output.add_glue(2, call), self.symbols.required(INTERNAL_PACKAGE, "Main")?);
        let object = self.new_lambda(Type::raw(interface), 0, run)?;
        let launch = Op::Call(self.internal("Launcher", "runMain")?);
        Ok(Some(self.output.add_glue(0, code![object, launch])))
    }
}
