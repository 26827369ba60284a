//! The slots, labels and debugging information of the function that is being compiled.
//!
//! A slot holds a parameter, a local variable or a temporary value. Only user code, which is the program's own source,
//! gets line numbers and the messages of NullPointerExceptions. The library and implied members get neither.

use super::{Code, Emitter, Label, Step};
use crate::java::INTERNAL_PACKAGE;
use crate::java::bytecode::{Address, DebugVariable, Function, Line, Op, Origin};
use crate::java::compiler::symbols::{ClassId, FieldId, Symbols, Type};
use crate::java::syntax::tree::{CONSTRUCTOR, Name, Position};

#[derive(Default)]
pub(crate) struct Frame {
    /// The method's name in stack traces.
    method: Name,
    /// The slot of `this`.
    this: Option<u16>,
    /// The last visible line of the function's file; later lines are hidden set-up. `None` if this is not user code.
    last_line: Option<u32>,
    /// The number of slots so far. No slot is used twice.
    slots: usize,
    /// The number of labels so far.
    labels: usize,
    /// The variables that a debugger shows.
    debug_variables: Vec<DebugVariable>,
}

impl Frame {
    pub(crate) fn new(method: &str, has_this: bool, last_line: Option<u32>) -> Frame {
        Frame {
            method: method.into(),
            this: has_this.then_some(0),
            last_line,
            slots: has_this.into(),
            ..Frame::default()
        }
    }

    /// The frame of a lambda in this function. Its slots begin with its own object, its parameters and a copy of
    /// `this`.
    pub(crate) fn lambda(&self, parameters: usize, has_this: bool) -> Frame {
        // In a stack trace, a lambda in `run` is `lambda$run`, however deeply it is nested.
        let enclosing_method = self.method.trim_start_matches("lambda$").replace(CONSTRUCTOR, "new");
        let method = format!("lambda${enclosing_method}");

        let mut frame = Frame { method: method.into(), last_line: self.last_line, ..Frame::default() };
        frame.slots = 1 + parameters;
        if has_this {
            frame.this = Some(frame.new_slot());
        }
        frame
    }

    /// The slot of `this`, outside a static context.
    pub(crate) fn this(&self) -> Option<u16> {
        self.this
    }

    /// Reads a chain of fields from `this`.
    pub(crate) fn load(&self, symbols: &Symbols<'_>, path: &[FieldId]) -> Code {
        debug_assert!(self.this.is_some(), "a static context has no instance");
        Code::from(self.this.map(Op::Load)).get_fields(symbols, path)
    }

    pub(crate) fn is_user_code(&self) -> bool {
        self.last_line.is_some()
    }

    /// Allocates a slot. If there are too many, [`Frame::finish`] refuses the function.
    pub(crate) fn new_slot(&mut self) -> u16 {
        self.slots += 1;
        (self.slots - 1) as u16
    }

    pub(crate) fn new_label(&mut self) -> Label {
        self.labels += 1;
        Label(self.labels)
    }

    /// Adds a local variable, and returns its slot and its index in `debug_variables`.
    ///
    /// `previous` is that index for the last variable in scope.
    pub(crate) fn add_variable(&mut self, name: &str, ty: &Type, previous: Option<u16>) -> (u16, u16) {
        let slot = self.new_slot();
        let debug_index = self.debug_variables.len() as u16;
        let address = Address::Local { slot, previous };
        self.debug_variables
            .push(DebugVariable { name: name.into(), primitive: ty.primitive(), address });
        (slot, debug_index)
    }

    /// The instruction that marks the start of code on a line. Returns `None` if this is not user code.
    pub(crate) fn line(&self, at: Position, is_statement: bool, variable: Option<u16>) -> Option<Op> {
        let last_line = self.last_line?;
        let is_visible = at.line <= last_line && !at.is_supplied();
        Some(Op::Line(Line { number: at.line, is_visible, is_statement, variable }))
    }

    /// The step with the message of a NullPointerException, in the JVM's form (JEP 358):
    /// `Cannot ACTION because DESCRIBED is null`. Returns `None` if this is not user code.
    pub(crate) fn because_null(&self, described: &Option<String>, action: impl FnOnce() -> String) -> Option<Step> {
        if !self.is_user_code() {
            return None;
        }

        let because = match described {
            Some(described) => format!(" because {described} is null"),
            None => String::new(),
        };
        Some(Step::NullMessage(format!("Cannot {}{because}", action())))
    }

    /// The function of `class` with this code. `None` if it has too many slots.
    pub(crate) fn finish(
        self,
        symbols: &Symbols<'_>,
        emitter: &mut Emitter,
        class: Option<ClassId>,
        parameters: usize,
        code: Code,
    ) -> Option<Function> {
        let locals = u16::try_from(self.slots).ok()?;
        let mut function = Function { parameters: parameters as u16, locals, ..Function::default() };
        code.assemble(&mut function);

        // A function of the program gets its origin, for stack traces. A library function that programs can call gets
        // its name, so that a debugger can show where a thread waits.
        let Some(class) = class else { return Some(function) };
        match emitter.file_of(symbols, class) {
            Some(file) if self.is_user_code() => {
                function.origin = Some(Origin {
                    source: file.source,
                    file: file.name.clone(),
                    class: emitter.class_number(symbols, &Type::raw(class)),
                    method: self.method.to_string(),
                    this: self.this,
                    variables: self.debug_variables,
                })
            }
            None if symbols.package_of(class) != INTERNAL_PACKAGE => {
                function.name = Some((symbols.text(&Type::raw(class)), self.method.to_string()))
            }
            _ => {}
        }
        Some(function)
    }
}
