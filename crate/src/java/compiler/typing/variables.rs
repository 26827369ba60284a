//! Which variables are constant, final or effectively final (JLS 4.12.4).
//!
//! Deciding that needs the whole program: a variable may change after the lambda that captures it, and the methods of a
//! local class are compiled after the function that declares it.

use crate::basics::message::message;
use crate::basics::ordered::BTreeMap;
use crate::java::compiler::symbols::{ClassId, Field, FieldId, Place, Symbols, Type, VariableId};
use crate::java::compiler::{Checked, Error};
use crate::java::syntax::tree::{Constant, Name, Position, Variable};

#[derive(Clone, Default)]
pub(crate) struct Variables {
    locals: Vec<LocalState>,
    /// Whether any code so far assigns each field. The list ends with the last field that is assigned.
    assigned_fields: Vec<bool>,
    field_constants: BTreeMap<FieldId, Option<Constant>>,
}

#[derive(Clone, Default)]
struct LocalState {
    is_final: bool,
    /// Whether the variable was declared without a value.
    starts_unset: bool,
    constant: Option<Constant>,
    /// Whether the variable gets a new value after its first, so that it is not effectively final.
    is_changed: bool,
    /// The variable's first use in a lambda or local class.
    first_capture: Option<Capture>,
    /// The checked exceptions that can reach the variable, if it is a `catch` parameter.
    caught: Option<Vec<Type>>,
}

#[derive(Clone)]
struct Capture {
    unit: usize,
    at: Position,
    name: Name,
}

impl Variables {
    pub(crate) fn declare(&mut self, is_final: bool) -> VariableId {
        self.locals.push(LocalState { is_final, ..LocalState::default() });
        self.locals.len() - 1
    }

    /// Records the initial value of a variable, if that is a constant.
    pub(crate) fn initialize(&mut self, id: VariableId, constant: Option<Constant>) {
        // Only a variable that is declared `final` is a constant. Being effectively final is not enough.
        let state = &mut self.locals[id];
        state.constant = if state.is_final { constant } else { None };
    }

    pub(crate) fn constant(&self, id: VariableId) -> Option<Constant> {
        self.locals[id].constant.clone()
    }

    pub(crate) fn is_final(&self, id: VariableId) -> bool {
        self.locals[id].is_final
    }

    pub(crate) fn leave_unset(&mut self, id: VariableId) {
        self.locals[id].starts_unset = true;
    }

    /// Whether the variable can be in scope without a value.
    pub(crate) fn starts_unset(&self, id: VariableId) -> bool {
        self.locals[id].starts_unset
    }

    /// Records an assignment, and returns whether it is allowed.
    ///
    /// A plain assignment to a variable that starts unset counts as its first, and not as a change.
    pub(crate) fn assign(&mut self, id: VariableId, is_compound: bool) -> bool {
        let state = &mut self.locals[id];
        if is_compound || !state.starts_unset {
            state.is_changed = true;
        }
        !state.is_final || !state.is_changed
    }

    /// Records that a lambda or local class uses the variable. Only the first such use is kept.
    pub(crate) fn capture(&mut self, id: VariableId, place: &Place, at: Position, name: Name) {
        self.locals[id]
            .first_capture
            .get_or_insert(Capture { unit: place.unit, at, name });
    }

    pub(crate) fn captured_at(&self, id: VariableId) -> Option<Position> {
        self.locals[id].first_capture.as_ref().map(|capture| capture.at)
    }

    /// An error for each captured variable that is not effectively final.
    pub(crate) fn capture_errors(&self) -> impl Iterator<Item = Error> {
        let changed = self
            .locals
            .iter()
            .filter(|state| state.is_changed)
            .flat_map(|state| &state.first_capture);
        changed.map(|Capture { unit, at, name }| {
            Error::new(*unit, *at, message!("java-not-effectively-final", name = &**name))
        })
    }

    pub(crate) fn set_caught(&mut self, id: VariableId, exceptions: Vec<Type>) {
        self.locals[id].caught = Some(exceptions);
    }

    /// The checked exceptions that `throw e` throws, if the variable `e` is a `catch` parameter that is never assigned.
    ///
    /// They are only those that the `try` block can throw, even if `e` is declared as `Exception` (JLS 11.2.2).
    pub(crate) fn rethrown(&self, id: VariableId) -> Option<Vec<Type>> {
        let state = &self.locals[id];
        if state.is_changed { None } else { state.caught.clone() }
    }

    /// Records an assignment to a field, and returns whether it is allowed.
    ///
    /// `initializes` is the class whose constructor or initializer contains the assignment, if it is in one.
    pub(crate) fn assign_field(&mut self, symbols: &Symbols<'_>, id: FieldId, initializes: Option<ClassId>) -> bool {
        self.assigned_fields
            .resize(self.assigned_fields.len().max(id + 1), false);
        self.assigned_fields[id] = true;

        let Field { owner, declaration, .. } = symbols.field(id);
        let Some(field) = declaration else { return true };
        let is_initialization = field.value.is_none() && initializes == Some(*owner);
        !field.modifiers.is_final || is_initialization
    }

    /// Checks that each `final` field of the program has a value.
    ///
    /// One assignment anywhere is enough, whereas javac needs one in each constructor (JLS 8.3.1.2).
    pub(crate) fn check_final_fields(&self, symbols: &Symbols<'_>) -> Checked<()> {
        for id in symbols
            .field_ids()
            .filter(|id| self.assigned_fields.get(*id) != Some(&true))
        {
            let Field { owner, declaration, .. } = symbols.field(id);
            if let Some(Variable { at, name, value: None, modifiers, .. }) = declaration
                && modifiers.is_final
                && !symbols.is_library_class(*owner)
            {
                return Err(symbols
                    .inside(*owner)
                    .error(*at, message!("java-unassigned-field", name = &**name)));
            }
        }
        Ok(())
    }

    /// What has been recorded about a field's constant value: `None` if nothing, and `Some(None)` if it has none.
    pub(crate) fn field_constant(&self, id: FieldId) -> Option<&Option<Constant>> {
        self.field_constants.get(&id)
    }

    pub(crate) fn set_field_constant(&mut self, id: FieldId, constant: Option<Constant>) {
        self.field_constants.insert(id, constant);
    }
}
