//! Walks a function's syntax tree. For each construct it resolves the names, checks the types and emits the code.
//!
//! A [`Translator`] lasts for one function, and compiles its expressions. A construct that needs state of its own has a
//! separate type, which takes the translator as a parameter or field called `cx`: [`statements::Statements`],
//! [`calls::Call`], [`lambdas::Functional`] and [`variables::VariableAccess`]. They call each other recursively.
//!
//! User code is the program's own source, as opposed to the library and to the members that Java implies. Supplied code
//! is what was generated around a fragment to make it a file.

mod calls;
mod classes;
mod conversions;
mod entry_points;
mod expressions;
mod flows;
mod functions;
mod lambdas;
mod operators;
mod overloads;
mod statements;
mod unreached;
mod unresolved;
mod variables;

pub(crate) use self::classes::include_class;
pub(crate) use self::entry_points::{common_entry_points, entry_points};
pub(crate) use self::functions::function;

use super::data_flow::DataFlow;
use super::emitter::{Code, Emitter, Frame, code};
use super::resolver::{FunctionContext, Local, Resolver};
use super::symbols::{ClassId, Place, Symbols, Type, VariableId};
use super::typing;
use super::typing::{EXPRESSION_WORK, Inference, Thrown, Variables};
use super::{Checked, Error, Reference, ReferenceKind};
use crate::basics::message::{Message, message};
use crate::java::bytecode::{Function, Op};
use crate::java::completion::Completion;
use crate::java::syntax::tree::{CONSTRUCTOR, Modifiers, Name, Position, Variable};

/// The limit for nested constructs: that of the parser, with room for constants that use other constants.
const DEPTH_MAX: usize = 200;

/// What compiling the functions has produced so far, apart from their code.
#[derive(Default)]
pub(crate) struct Findings {
    pub errors: Vec<Error>,
    /// The uses of fields and methods in the program.
    pub references: Vec<Reference>,
    pub flow: DataFlow,
    /// Whether a `main` of the program's first file reads its parameter.
    pub reads_arguments: bool,
    /// The classes of the program that are still to be checked.
    pub unchecked: Vec<ClassId>,
    /// The names that fit at the cursor. This is `Some` if the program is compiled only to find them.
    pub completions: Option<Vec<Completion>>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum LocalKind {
    Declared,
    /// A lambda's copy of a variable of the function around it.
    Captured,
}

/// The state of the function that is being compiled, with the compiler's tables.
///
/// `'c` is the borrow of those tables, and `'a` is the lifetime of the syntax trees.
pub(crate) struct Translator<'c, 'a> {
    symbols: &'c mut Symbols<'a>,
    inference: &'c mut Inference,
    variables: &'c mut Variables,
    emitter: &'c mut Emitter,
    findings: &'c mut Findings,
    resolver: Resolver,
    frame: Frame,
    thrown: Thrown,
    /// The class whose `final` fields this function may assign, in a constructor or an initializer.
    initializes: Option<ClassId>,
    /// The depth of the recursion, which continues in lambdas and in the constants that a constant uses.
    depth: usize,
}

impl<'c, 'a> Translator<'c, 'a> {
    /// A translator for code outside any class.
    pub(crate) fn new(
        symbols: &'c mut Symbols<'a>,
        inference: &'c mut Inference,
        variables: &'c mut Variables,
        emitter: &'c mut Emitter,
        findings: &'c mut Findings,
    ) -> Self {
        Translator {
            symbols,
            inference,
            variables,
            emitter,
            findings,
            resolver: Resolver::default(),
            frame: Frame::default(),
            thrown: Thrown::default(),
            initializes: None,
            depth: 0,
        }
    }

    /// A translator for another function, which shares no local state with this one.
    fn enter(&mut self, place: Place, frame: Frame) -> Translator<'_, 'a> {
        let context = FunctionContext { has_instance: frame.this().is_some(), is_user_code: frame.is_user_code() };
        let resolver = Resolver::new(place, context);
        let outside = Translator::new(self.symbols, self.inference, self.variables, self.emitter, self.findings);
        Translator { resolver, frame, depth: self.depth, ..outside }
    }

    /// A translator for the initializers of a class.
    fn enter_class(&mut self, class: ClassId, initializers: Initializers) -> Translator<'_, 'a> {
        let has_this = initializers == Initializers::Instance;
        let method = if has_this { CONSTRUCTOR } else { "<clinit>" };
        let last_line = self.emitter.file_of(self.symbols, class).map(|file| file.last_line);
        self.enter(self.symbols.inside(class), Frame::new(method, has_this, last_line))
    }

    /// Checks the function's exceptions and definite assignments, and assembles its code. `throws` are the exceptions
    /// that it declares.
    fn finish(self, at: Position, parameters: usize, code: Code, throws: &[Type]) -> Checked<Function> {
        let place = self.resolver.place();
        let too_complex = || place.error(at, message!("java-too-complex"));
        self.thrown.check(self.symbols, place, throws)?;

        let is_over_limit = self.inference.add_work(code.analysis_work());
        if is_over_limit {
            return Err(too_complex());
        }
        if let Some((at, name)) = code.unassigned_use() {
            return self.error(at, message!("java-unassigned", name = &*name));
        }
        if let Some((at, name)) = code.final_reassignment() {
            return self.error(at, message!("java-final-twice", name = &*name));
        }

        let code = code![self.line(at, /* is_statement */ false), code];
        self.frame
            .finish(self.symbols, self.emitter, place.class, parameters, code)
            .ok_or_else(too_complex)
    }

    fn error<T>(&self, at: Position, message: Message) -> Checked<T> {
        Err(self.resolver.place().error(at, message))
    }

    /// Records a use of a member, unless the use is in the library or in supplied code.
    fn add_reference(&mut self, at: Position, kind: ReferenceKind, owner: ClassId, name: &str, declared_at: Position) {
        let unit = self.resolver.place().unit;
        if self.symbols.is_library(unit) || at.is_supplied() {
            return;
        }

        let source = unit - self.symbols.main_unit();
        let owner = self.symbols.class(owner);

        self.findings.references.push(Reference {
            source,
            at,
            owner: owner.name.clone(),
            name: name.into(),
            declared_at: (owner.place.unit == unit).then_some(declared_at),
            is_to_library: self.symbols.is_library(owner.place.unit),
            kind,
            receiver: None,
            arguments: Vec::new(),
            inputs: Vec::new(),
            is_in_open_loop: false,
            is_in_endless_loop: false,
        });
    }

    /// Whether `class` is in the library but not in the JDK, as Kafka's clients are.
    fn is_beyond_jdk(&self, class: ClassId) -> bool {
        self.symbols.is_library_class(class) && !self.symbols.package_of(class).starts_with("java.")
    }

    /// The reference that was recorded last, if it is that of the call at `at`.
    fn last_reference(&mut self, at: Position) -> Option<&mut Reference> {
        self.findings
            .references
            .last_mut()
            .filter(|reference| reference.at == at)
    }

    /// Runs `compile` one level deeper, and fails at the limits on depth and work.
    fn nested<T>(&mut self, at: Position, compile: impl FnOnce(&mut Self) -> Checked<T>) -> Checked<T> {
        if self.depth > DEPTH_MAX || self.inference.add_work(EXPRESSION_WORK) {
            return self.error(at, message!("java-too-complex"));
        }

        self.depth += 1;
        let compiled = compile(self);
        self.depth -= 1;
        compiled
    }

    /// The instruction that marks the start of a statement, where a debugger stops.
    fn statement_line(&self, at: Position) -> Option<Op> {
        self.line(at, /* is_statement */ true)
    }

    /// The instruction that marks the start of some code on a line. A debugger stops there if it `is_statement`.
    fn line(&self, at: Position, is_statement: bool) -> Option<Op> {
        self.frame.line(at, is_statement, self.last_debug_variable())
    }

    /// The debugger's index of the newest local variable in scope.
    fn last_debug_variable(&self) -> Option<u16> {
        self.resolver.locals().last().map(|local| local.debug_index)
    }

    /// Gives a variable a slot, and brings it into scope.
    fn add_local(&mut self, name: Name, ty: Type, variable: VariableId, kind: LocalKind) -> Local {
        let is_captured = kind == LocalKind::Captured;
        let previous = self.last_debug_variable();
        let (slot, debug_index) = self.frame.add_variable(&name, &ty, previous);
        let local = Local { name, ty, slot, variable, is_captured, debug_index };
        self.resolver.add_locals(std::slice::from_ref(&local));
        local
    }

    fn declare(&mut self, at: Position, name: &Name, ty: Type, modifiers: &Modifiers) -> Checked<Local> {
        // A local variable may shadow a field, but no other local variable (JLS 6.4). A variable without a name holds
        // the resource of `try (existing)`, and there can be several.
        if !name.is_empty() && self.resolver.local(name).is_some() {
            return self.error(at, message!("java-duplicate", name = &**name));
        }
        let variable = self.variables.declare(modifiers.is_final);
        Ok(self.add_local(name.clone(), ty, variable, LocalKind::Declared))
    }

    fn declare_variable(&mut self, variable: &Variable, ty: Type) -> Checked<Local> {
        typing::check_annotations(self.symbols, &variable.modifiers, self.resolver.place())?;
        self.declare(variable.at, &variable.name, ty, &variable.modifiers)
    }

    /// Runs `compile` in a new scope that has the pattern variables `bindings`, such as the `s` of
    /// `o instanceof String s`.
    ///
    /// The scope ends afterwards, unless `compile` fails.
    fn scoped<T>(&mut self, bindings: &[Local], compile: impl FnOnce(&mut Self) -> Checked<T>) -> Checked<T> {
        let scope = self.resolver.begin_scope();
        self.resolver.add_locals(bindings);
        let compiled = compile(self)?;
        self.resolver.end_scope(scope);
        Ok(compiled)
    }
}

/// The two groups of a class's initializer blocks and field values. Each is compiled into one function.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Initializers {
    Static,
    Instance,
}
