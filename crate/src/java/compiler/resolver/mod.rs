//! Finds what a name means inside a function. The result is a declaration or an error, and never code.
//!
//! A simple name is looked up in this order: the local variables, each enclosing class from the innermost outwards, and
//! the static imports.
//!
//! The compiler gives classes hidden fields. An inner class has one for its enclosing instance, and a local class has
//! one for each variable that it captures. A `path` of fields is the chain to read, from `this`, to reach such a value.
//!
//! If nothing declares a name, its error carries an [`Unresolved`], so that a declaration can be generated for it.

mod completion;

use std::ops::Range;

pub(crate) use self::completion::Members;

use super::symbols::{ClassId, FieldId, MethodId, Place, Symbols, Type, VariableId};
use super::{Checked, Error, Role, Unresolved};
use crate::basics::message::{Message, message};
use crate::basics::spelling::is_typo;
use crate::java::completion::CURSOR;
use crate::java::syntax::tree::{Access, ClassDeclaration, ClassKind, Member, Name, Position, TypeName};

/// Names that are taken for constants if they do not resolve. Any other name in capitals without an underscore, such as
/// `UUID`, is taken for a class.
const CONSTANTS: [&str; 3] = ["LOG", "LOGGER", "TOPIC"];

/// The names in scope in one function.
#[derive(Default)]
pub(crate) struct Resolver {
    /// The file and class that contain the function, and the types that the function has declared so far.
    place: Place,
    context: FunctionContext,
    locals: Vec<Local>,
}

/// What a function's code may refer to, apart from its local variables.
#[derive(Clone, Copy, Default)]
pub(crate) struct FunctionContext {
    /// Whether there is a `this`, which a static context lacks.
    pub has_instance: bool,
    /// Whether the user wrote the code. The library, and the members that Java implies, may use internal methods.
    pub is_user_code: bool,
}

#[derive(Clone)]
pub(crate) struct Local {
    pub name: Name,
    pub ty: Type,
    pub slot: u16,
    pub variable: VariableId,
    /// Whether this is a lambda's copy of the variable.
    pub is_captured: bool,
    /// The index among the variables that a debugger shows.
    pub debug_index: u16,
}

/// How many variables and types were declared when a scope began.
#[derive(Clone, Copy)]
pub(crate) struct ScopeStart {
    locals: usize,
    types: usize,
}

/// How to reach `this` or an enclosing instance such as `Outer.this`.
#[derive(Clone)]
pub(crate) struct Instance {
    pub class: ClassId,
    /// The hidden fields to read, starting from `this`. It is empty for `this` itself.
    pub path: Vec<FieldId>,
}

impl Instance {
    /// The path to a field of this instance.
    fn path_to(mut self, field: FieldId) -> Vec<FieldId> {
        self.path.push(field);
        self.path
    }
}

/// The variable that a simple name means.
pub(crate) enum Binding {
    Local(Local),
    /// A local class's copy of a local variable. Reading the fields of `path`, starting from `this`, gives its value.
    Captured {
        path: Vec<FieldId>,
        ty: Type,
        variable: VariableId,
    },
    Field(Instance, FieldId),
    Static(FieldId),
}

/// What a call without a qualifier is made on.
pub(crate) enum Receiver {
    Instance(Instance),
    Type(Type),
}

/// A class and its enclosing classes, the innermost first, each with its instance if the code can reach one.
pub(crate) fn enclosing(symbols: &Symbols<'_>, class: ClassId, has_instance: bool) -> Vec<(ClassId, Option<Instance>)> {
    let mut classes = Vec::new();
    let mut inner = class;
    let mut instance = has_instance.then_some(Instance { class, path: Vec::new() });
    loop {
        classes.push((inner, instance.clone()));
        let Some(outer) = symbols.class(inner).place.class else { return classes };

        instance = match (instance, symbols.class(inner).outer_field) {
            (Some(instance), Some(field)) => Some(Instance { class: outer, path: instance.path_to(field) }),
            _ => None,
        };
        inner = outer;
    }
}

/// The local variables that a new instance of a class needs: those that the class or one of its ancestors captures.
fn captured_by_class(symbols: &Symbols<'_>, class: ClassId) -> Vec<VariableId> {
    let mut variables = Vec::new();
    for ancestor in &symbols.class(class).ancestors {
        for (_, variable) in &symbols.class(*ancestor).captures {
            variables.push(*variable);
        }
    }
    variables
}

/// Adds an [`Unresolved`] to the error for the class `name` before a dot, if the program should have declared it.
///
/// That is the case for a plain "unknown class", which means that no library has this or a similar name. Any other
/// error already explains the name, for example by a missing import, and gets no `Unresolved`.
pub(crate) fn with_unresolved_class(error: Error, name: &str) -> Error {
    if error.message != message!("java-unknown-class", name) {
        return Error { unresolved: None, ..error };
    }

    let unresolved = Unresolved { name: name.into(), role: Role::Class, ..Unresolved::default() };
    Error { unresolved: Some(unresolved.into()), ..error }
}

/// Whether a name is that of a constant by convention, such as `MAX_POLLS`, or is one of the [`CONSTANTS`].
fn is_constant_name(name: &str) -> bool {
    !name.contains(char::is_lowercase) && (name.contains('_') || CONSTANTS.contains(&name))
}

/// What a name that has not resolved was used as.
#[derive(Clone, Copy, PartialEq, Eq)]
enum NameKind {
    Variable,
    Method,
}

impl Resolver {
    pub(crate) fn new(place: Place, context: FunctionContext) -> Resolver {
        Resolver { place, context, locals: Vec::new() }
    }

    pub(crate) fn place(&self) -> &Place {
        &self.place
    }

    // --- declarations in code ---

    pub(crate) fn begin_scope(&self) -> ScopeStart {
        ScopeStart { locals: self.locals.len(), types: self.place.types.len() }
    }

    /// Forgets the variables and types that were declared since `start`.
    pub(crate) fn end_scope(&mut self, start: ScopeStart) {
        debug_assert!(start.locals <= self.locals.len() && start.types <= self.place.types.len(), "scopes nest");
        self.locals.truncate(start.locals);
        self.place.types.truncate(start.types);
    }

    /// The local variables in scope, in the order of their declaration.
    pub(crate) fn locals(&self) -> &[Local] {
        &self.locals
    }

    pub(crate) fn add_locals(&mut self, locals: &[Local]) {
        self.locals.extend_from_slice(locals);
    }

    pub(crate) fn local(&self, name: &str) -> Option<&Local> {
        self.locals.iter().rev().find(|local| &*local.name == name)
    }

    /// Declares a local or anonymous class, and returns it and its member classes. `base` is the supertype of an
    /// anonymous class.
    pub(crate) fn add_class<'a>(
        &mut self,
        symbols: &mut Symbols<'a>,
        declaration: &'a ClassDeclaration,
        base: Option<Type>,
    ) -> Checked<Range<ClassId>> {
        // The scope of a local class includes its own declaration (JLS 6.3). So its name is added first, with the id
        // that the class is about to get.
        let id = symbols.class_ids().end;
        let is_anonymous = base.is_some();
        if !is_anonymous {
            self.place.types.push((declaration.name.clone(), Type::raw(id)));
        }
        let classes = symbols.add_local_class(declaration, base, self.place.clone(), self.context.has_instance)?;

        // Local records, enums and interfaces are static, and capture nothing (JLS 14.3).
        if declaration.kind == ClassKind::Class {
            for Local { name, ty, variable, .. } in self.captured_locals(symbols, &declaration.mentioned) {
                symbols.add_capture(id, name, ty, variable);
            }
        }

        Ok(classes)
    }

    /// The local variables that a lambda or local class captures, given the names that are `mentioned` in its body.
    ///
    /// These are the variables that it mentions, and those captured by any local class that it mentions. If the
    /// editor's cursor is in the body, all variables are captured, so that completion can offer them.
    pub(crate) fn captured_locals(&self, symbols: &Symbols<'_>, mentioned: &[Name]) -> Vec<Local> {
        let has_cursor = mentioned.iter().any(|name| &**name == CURSOR);
        let mut captured_by_classes = Vec::new();
        // `place.types` has the local classes that are in scope.
        for (name, ty) in &self.place.types {
            if mentioned.contains(name)
                && let Some(class) = ty.class()
            {
                captured_by_classes.extend(captured_by_class(symbols, class));
            }
        }

        self.locals
            .iter()
            .filter(|local| {
                has_cursor || mentioned.contains(&local.name) || captured_by_classes.contains(&local.variable)
            })
            .cloned()
            .collect()
    }

    /// The path to the copy of a local variable, in the innermost class that has captured it.
    pub(crate) fn path_to_captured(&self, symbols: &Symbols<'_>, variable: VariableId) -> Option<Vec<FieldId>> {
        self.enclosing(symbols).into_iter().find_map(|(class, instance)| {
            let (field, _) = symbols
                .class(class)
                .captures
                .iter()
                .find(|(_, captured)| *captured == variable)?;
            Some(instance?.path_to(*field))
        })
    }

    // --- types and instances ---

    pub(crate) fn resolve_type(&self, symbols: &Symbols<'_>, name: &TypeName) -> Checked<Type> {
        symbols.resolve(name, &self.place)
    }

    /// The type that the dotted `names` before a dot mean, or `None` if they are an expression.
    ///
    /// It is an error if they seem to name a class, but no such class exists.
    pub(crate) fn qualifying_type(&self, symbols: &Symbols<'_>, at: Position, names: &[Name]) -> Checked<Option<Type>> {
        // A variable obscures a type or a package of its name (JLS 6.4.2).
        if self.find_variable(symbols, at, &names[0])?.is_some() {
            return Ok(None);
        }

        let found = symbols.find_type(names, &self.place);
        if found.is_some() {
            return Ok(found);
        }

        // The names are no type. By convention, the first capitalized one is a class unless it looks like a constant.
        // If that class exists, the rest selects its fields, as in `System.out`. Otherwise the class is reported.
        let Some(class_index) = names.iter().position(|name| name.starts_with(char::is_uppercase)) else {
            return Ok(None);
        };
        let class = &names[..=class_index];
        let is_constant = matches!(class, [name] if is_constant_name(name));
        if symbols.find_type(class, &self.place).is_some() || is_constant {
            return Ok(None);
        }

        Err(with_unresolved_class(symbols.unknown_class(at, class, &self.place), &class[0]))
    }

    /// The current class and its enclosing classes, the innermost first, each with its instance if there is one.
    pub(crate) fn enclosing(&self, symbols: &Symbols<'_>) -> Vec<(ClassId, Option<Instance>)> {
        self.place
            .class
            .map_or_else(Vec::new, |class| enclosing(symbols, class, self.context.has_instance))
    }

    /// The instance that `this` or `Outer.this` means. `qualifier` is the `Outer`.
    pub(crate) fn this(&self, symbols: &Symbols<'_>, at: Position, qualifier: Option<&TypeName>) -> Checked<Instance> {
        let named = qualifier.map(|name| self.resolve_type(symbols, name)).transpose()?;
        // Without a qualifier, the innermost class is meant.
        let is_meant = |class: ClassId| named.as_ref().is_none_or(|named| named.class() == Some(class));
        let mut enclosing = self.enclosing(symbols).into_iter();
        enclosing
            .find(|(class, _)| is_meant(*class))
            .and_then(|(_, instance)| instance)
            .ok_or_else(|| self.place.error(at, message!("java-needs-instance", name = "this")))
    }

    /// The instance that `super` or `Qualifier.super` means, and the type whose members it selects.
    pub(crate) fn super_instance(
        &self,
        symbols: &Symbols<'_>,
        at: Position,
        qualifier: Option<&TypeName>,
    ) -> Checked<(Instance, Type)> {
        // `I.super` is `this` as the interface `I`, but `C.super` is `C.this` as its superclass (JLS 15.12.1).
        let named = qualifier.map(|name| self.resolve_type(symbols, name)).transpose()?;
        let interface = named
            .and_then(|named| named.class())
            .filter(|class| symbols.class(*class).is_interface());

        let outer_class = if interface.is_some() { None } else { qualifier };
        let this = self.this(symbols, at, outer_class)?;
        let supertype = interface.or_else(|| symbols.class(this.class).superclass());
        let ty = supertype.and_then(|class| symbols.as_ancestor(&symbols.own_type(this.class), class));
        Ok((this, ty.ok_or_else(|| self.place.error(at, message!("java-not-a-value")))?))
    }

    // --- variables ---

    pub(crate) fn variable(&self, symbols: &Symbols<'_>, at: Position, name: &Name) -> Checked<Binding> {
        self.find_variable(symbols, at, name)?.ok_or_else(|| {
            let known = self.locals.iter().map(|local| &*local.name);
            let message = message!("java-unknown-variable", name = &**name).suggesting(name, known);
            self.unresolved(symbols, at, name, NameKind::Variable, message)
        })
    }

    /// The error for a name that has not resolved. It has `message`, unless the name belongs to a real API that our
    /// library lacks.
    fn unresolved(&self, symbols: &Symbols<'_>, at: Position, name: &str, kind: NameKind, message: Message) -> Error {
        let absent_from_superclass = self
            .enclosing(symbols)
            .into_iter()
            .find_map(|(class, _)| symbols.absent_member(&Type::raw(class), name));
        if let Some(message) = absent_from_superclass.or_else(|| symbols.missing_library(name, &self.place)) {
            return self.place.error(at, message);
        }

        let similar = self.similar_names(symbols, name, kind);
        let is_method = kind == NameKind::Method;
        let unresolved = Unresolved { name: name.into(), is_method, similar, ..Unresolved::default() };
        Error { unresolved: Some(unresolved.into()), ..self.place.error(at, message) }
    }

    /// The variables or methods in scope of which `name` may be a typo.
    fn similar_names(&self, symbols: &Symbols<'_>, name: &str, kind: NameKind) -> Vec<String> {
        let mut known = Vec::new();
        if kind == NameKind::Variable {
            known.extend(self.locals.iter().map(|local| &local.name));
        }
        // The user has not written the members that were supplied to a fragment, so they are not suggested.
        for (class, _) in self.enclosing(symbols) {
            for member in &symbols.class(class).declaration.members {
                match (member, kind) {
                    (Member::Field(field), NameKind::Variable) if !field.at.is_supplied() => known.push(&field.name),
                    (Member::Method(method), NameKind::Method) if !method.at.is_supplied() => known.push(&method.name),
                    _ => {}
                }
            }
        }

        known
            .into_iter()
            .filter(|known| is_typo(name, known))
            .map(Name::to_string)
            .collect()
    }

    /// The variable that a simple name means, or `None` if nothing declares it.
    ///
    /// It is an error if the name means an instance field, but the code can reach no instance of that class.
    fn find_variable(&self, symbols: &Symbols<'_>, at: Position, name: &Name) -> Checked<Option<Binding>> {
        if let Some(local) = self.local(name) {
            return Ok(Some(Binding::Local(local.clone())));
        }

        for (class, instance) in self.enclosing(symbols) {
            // A local class's field, even an inherited one, shadows a variable of the code around it (JLS 6.4.1).
            let is_member = |access, owner| symbols.is_inherited(access, owner, class);
            if let Some(field) = symbols.find_field(&Type::raw(class), name, &is_member) {
                return self.bind_field(symbols, at, field, instance).map(Some);
            }

            // The hidden field with the copy of a captured variable has that variable's name.
            let captures = &symbols.class(class).captures;
            if let Some(instance) = instance
                && let Some(&(field, variable)) = captures
                    .iter()
                    .rfind(|(field, _)| symbols.field(*field).name == *name)
            {
                let ty = symbols.field(field).declared.clone();
                return Ok(Some(Binding::Captured { path: instance.path_to(field), ty, variable }));
            }
        }

        let is_accessible = |access, owner| symbols.is_accessible(access, owner, &self.place);
        for class in symbols.static_imports(name, &self.place) {
            if let Some(field) = symbols.find_field(&Type::raw(class), name, &is_accessible) {
                let no_instance = None;
                return self.bind_field(symbols, at, field, no_instance).map(Some);
            }
        }
        Ok(None)
    }

    /// The binding for a field of `instance`. Without an instance, it is an error unless the field is static.
    fn bind_field(
        &self,
        symbols: &Symbols<'_>,
        at: Position,
        field: FieldId,
        instance: Option<Instance>,
    ) -> Checked<Binding> {
        if let Some(instance) = instance
            && !symbols.field(field).is_static()
        {
            return Ok(Binding::Field(instance, field));
        }

        self.check_static(symbols, at, field)?;
        Ok(Binding::Static(field))
    }

    pub(crate) fn field(&self, symbols: &Symbols<'_>, at: Position, ty: &Type, name: &Name) -> Checked<FieldId> {
        let place = &self.place;
        let found = symbols.find_field(ty, name, &|access, owner| symbols.is_accessible(access, owner, place));
        found.ok_or_else(|| place.error(at, symbols.unknown_member(ty, name, place)))
    }

    pub(crate) fn static_field(&self, symbols: &Symbols<'_>, at: Position, ty: &Type, name: &Name) -> Checked<FieldId> {
        let field = self.field(symbols, at, ty, name)?;
        self.check_static(symbols, at, field).map(|()| field)
    }

    fn check_static(&self, symbols: &Symbols<'_>, at: Position, field: FieldId) -> Checked<()> {
        match symbols.field(field) {
            field if field.is_static() => Ok(()),
            field => Err(self
                .place
                .error(at, message!("java-needs-instance", name = &*field.name))),
        }
    }

    // --- methods ---

    /// The receiver of a call without a qualifier.
    ///
    /// It is the innermost class that has a method of this name, even if only the method of an outer class fits the
    /// arguments (JLS 15.12.1).
    pub(crate) fn implicit_receiver(&self, symbols: &Symbols<'_>, at: Position, name: &Name) -> Checked<Receiver> {
        let has_method = |class: ClassId, accepts: &dyn Fn(Access, ClassId) -> bool| {
            !symbols.find_methods(&Type::raw(class), name, accepts).is_empty()
        };
        for (class, instance) in self.enclosing(symbols) {
            let is_member =
                |access, owner| self.skips_access_check(access) || symbols.is_inherited(access, owner, class);
            if has_method(class, &is_member) {
                return Ok(instance.map_or_else(|| Receiver::Type(symbols.own_type(class)), Receiver::Instance));
            }
        }

        let place = &self.place;
        let is_accessible = |access, owner| symbols.is_accessible(access, owner, place);
        let imported = symbols
            .static_imports(name, place)
            .into_iter()
            .find(|class| has_method(*class, &is_accessible));
        if let Some(class) = imported {
            return Ok(Receiver::Type(Type::raw(class)));
        }

        let current_class = place.class.map_or_else(|| symbols.object(), Type::raw);
        let message = symbols.unknown_member(&current_class, name, place);
        Err(self.unresolved(symbols, at, name, NameKind::Method, message))
    }

    /// Whether this code is exempt from the access check. Code that the user did not write may call any method that is
    /// not private.
    fn skips_access_check(&self, access: Access) -> bool {
        !self.context.is_user_code && access > Access::Private
    }

    pub(crate) fn accessible_methods(&self, symbols: &Symbols<'_>, ty: &Type, name: &str) -> Vec<MethodId> {
        symbols.find_methods(ty, name, &|access, owner| {
            // A private method is no member of a subclass, even where it is accessible (JLS 8.2).
            let is_member = access > Access::Private || symbols.is_library_class(owner) || ty.class() == Some(owner);
            self.skips_access_check(access) || (is_member && symbols.is_accessible(access, owner, &self.place))
        })
    }

    /// The accessible methods of this name. It is an error if there are none.
    pub(crate) fn methods(&self, symbols: &Symbols<'_>, at: Position, ty: &Type, name: &str) -> Checked<Vec<MethodId>> {
        let methods = self.accessible_methods(symbols, ty, name);
        if !methods.is_empty() {
            return Ok(methods);
        }

        Err(self
            .place
            .error(at, symbols.unknown_member(ty, &name.into(), &self.place)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::java::compiler::fixture::with_members;

    const CLASSES: &str = "class Base { int inherited; private int hidden; void m(int a) {} }
        class Outer {
            int inherited, hidden, String;
            void m() {}
            class Inner extends Base {}
            static class Nested {}
        }";
    const AT: Position = Position { line: 1, column: 1 };
    const CONTEXT: FunctionContext = FunctionContext { has_instance: true, is_user_code: true };

    #[test]
    fn an_inherited_member_shadows_an_outer_one_unless_it_is_private() {
        with_members(CLASSES, |fixture| {
            let resolver = Resolver::new(fixture.inside("Outer.Inner"), CONTEXT);
            // The distance is the number of enclosing instances to pass, from `Inner` to the object with the field.
            for (name, owner, distance) in [("inherited", "Base", 0), ("hidden", "Outer", 1)] {
                let Ok(Binding::Field(instance, field)) = resolver.variable(fixture.symbols, AT, &name.into()) else {
                    panic!("{name}")
                };
                assert_eq!(Type::raw(fixture.symbols.field(field).owner), fixture.type_of(owner));
                assert_eq!(instance.path.len(), distance);
            }
            let receiver = resolver.implicit_receiver(fixture.symbols, AT, &"m".into());
            assert!(matches!(receiver, Ok(Receiver::Instance(instance)) if instance.path.is_empty()));
        });
    }

    #[test]
    fn a_static_class_has_no_outer_instance() {
        with_members(CLASSES, |fixture| {
            let found =
                Resolver::new(fixture.inside("Outer.Nested"), CONTEXT).variable(fixture.symbols, AT, &"hidden".into());
            assert_eq!(found.err().unwrap().message, message!("java-needs-instance", name = "hidden"));
        });
    }

    #[test]
    fn a_variable_obscures_a_type() {
        with_members(CLASSES, |fixture| {
            let named = |class| {
                Resolver::new(fixture.inside(class), CONTEXT).qualifying_type(fixture.symbols, AT, &["String".into()])
            };
            assert_eq!(named("Base").unwrap(), Some(fixture.type_of("String")));
            assert_eq!(named("Outer").unwrap(), None);
        });
    }
}
