//! The classes, fields and methods of the library and the program, with their declared types.
//!
//! The tables only grow: code adds its local classes and lambdas, and changes no earlier declaration. This file has the
//! tables and their accessors. [`declare`] fills them, and the other submodules search them.
//!
//! A unit is a parsed file, or its index. A hidden field is a field that the compiler adds, for an enclosing instance
//! or a captured variable.

mod absent;
mod declare;
mod foreign;
mod members;
mod newer;
mod type_names;
mod types;

use std::ops::Range;
use std::rc::Rc;

pub(crate) use self::absent::Passed;
pub(crate) use self::types::{BOOLEAN, INT, Signature, Type};

use super::{Checked, Error};
use crate::basics::message::Message;
use crate::basics::ordered::BTreeMap;
use crate::java::INTERNAL_PACKAGE;
use crate::java::syntax::tree::*;

pub(crate) type ClassId = usize;
pub(crate) type FieldId = usize;
pub(crate) type MethodId = usize;
/// Identifies a local variable in its function, and in the lambdas and classes that capture it.
pub(crate) type VariableId = usize;

#[derive(Clone)]
pub(crate) struct Symbols<'a> {
    /// The syntax trees of all files. Those of the library come first.
    units: Vec<&'a Unit>,
    /// How many of the units are the library's.
    library_units: usize,
    classes: Vec<Class<'a>>,
    fields: Vec<Field<'a>>,
    /// The methods are shared, because each program starts with a copy of the library's tables.
    methods: Vec<Rc<Method<'a>>>,
    type_variables: Vec<TypeVariable>,
    /// The top-level classes by simple name.
    top_level: BTreeMap<Name, Vec<ClassId>>,
    known: KnownClasses,
    /// An empty declaration, which serves as the declaration of every lambda's class.
    no_members: &'a ClassDeclaration,
}

#[derive(Clone, Default)]
struct KnownClasses {
    object: ClassId,
    string: ClassId,
    /// The box classes, indexed by primitive type.
    boxes: [ClassId; 8],
}

#[derive(Clone)]
pub(crate) struct Class<'a> {
    pub declaration: &'a ClassDeclaration,
    /// The name as `Class.getName` returns it.
    pub name: String,
    /// Where the class is declared.
    pub place: Place,
    /// Whether the class is declared in code, or is nested in such a class.
    pub is_local: bool,
    /// The member classes.
    pub nested: Vec<ClassId>,
    pub type_parameters: Vec<Type>,
    /// The direct supertypes. The superclass comes first, which for an interface is `Object`.
    pub supertypes: Vec<Type>,
    /// The class itself and all of its supertypes, each class before its own supertypes.
    pub ancestors: Vec<ClassId>,
    pub fields: Vec<FieldId>,
    pub methods: Vec<MethodId>,
    /// The hidden field with the enclosing instance.
    pub outer_field: Option<FieldId>,
    /// The hidden fields with copies of local variables.
    pub captures: Vec<(FieldId, VariableId)>,
}

/// A place in the source, as far as it decides what a type's name means and which members are accessible.
#[derive(Clone, Default)]
pub(crate) struct Place {
    pub unit: usize,
    /// The innermost class around the place.
    pub class: Option<ClassId>,
    /// The local classes and the method's type parameters that are in scope.
    pub types: Vec<(Name, Type)>,
}

#[derive(Clone)]
pub(crate) struct Field<'a> {
    pub owner: ClassId,
    pub name: Name,
    pub declared: Type,
    /// A hidden field has no declaration.
    pub declaration: Option<&'a Variable>,
}

pub(crate) struct Method<'a> {
    pub owner: ClassId,
    pub declaration: &'a MethodDeclaration,
    pub type_parameters: Vec<Type>,
    pub signature: Signature,
}

#[derive(Clone)]
pub(crate) struct TypeVariable {
    pub name: Name,
    /// The upper bounds, of which there is at least one.
    pub bounds: Vec<Type>,
}

impl Place {
    pub(crate) fn error(&self, at: Position, message: Message) -> Error {
        Error::new(self.unit, at, message)
    }
}

impl Class<'_> {
    pub(crate) fn is_interface(&self) -> bool {
        self.declaration.kind == ClassKind::Interface
    }

    pub(crate) fn is_abstract(&self) -> bool {
        self.is_interface() || self.declaration.modifiers.is_abstract
    }

    pub(crate) fn superclass(&self) -> Option<ClassId> {
        self.supertypes.first()?.class()
    }
}

impl Field<'_> {
    pub(crate) fn is_static(&self) -> bool {
        self.declaration.is_some_and(|field| field.modifiers.is_static)
    }
}

impl Method<'_> {
    pub(crate) fn is_static(&self) -> bool {
        self.declaration.modifiers.is_static
    }

    pub(crate) fn is_abstract(&self) -> bool {
        self.declaration.modifiers.is_abstract
    }

    /// Whether Kafka has removed the method. The library still declares it, so that a call of it can be corrected.
    pub(crate) fn is_removed(&self) -> bool {
        self.declaration.modifiers.removal.is_some()
    }
}

impl<'a> Symbols<'a> {
    pub(crate) fn class(&self, id: ClassId) -> &Class<'a> {
        &self.classes[id]
    }

    pub(crate) fn field(&self, id: FieldId) -> &Field<'a> {
        &self.fields[id]
    }

    pub(crate) fn method(&self, id: MethodId) -> &Method<'a> {
        &self.methods[id]
    }

    pub(crate) fn type_variable(&self, index: usize) -> &TypeVariable {
        &self.type_variables[index]
    }

    pub(crate) fn class_ids(&self) -> Range<ClassId> {
        0..self.classes.len()
    }

    pub(crate) fn field_ids(&self) -> Range<FieldId> {
        0..self.fields.len()
    }

    /// The unit of the program's first file. The program's other files follow it.
    pub(crate) fn main_unit(&self) -> usize {
        self.library_units
    }

    fn top_level_class(&self, package: &str, name: &str) -> Option<ClassId> {
        self.top_level
            .get(name)?
            .iter()
            .copied()
            .find(|class| self.package_of(*class) == package)
    }

    /// A class that the compiler itself relies on.
    pub(crate) fn required(&self, package: &str, name: &str) -> Checked<ClassId> {
        self.top_level_class(package, name)
            .ok_or_else(|| Error::missing_in_library(name))
    }

    /// A required class of `java.lang`.
    pub(crate) fn java_lang(&self, name: &str) -> Checked<Type> {
        self.required("java.lang", name).map(Type::raw)
    }

    pub(crate) fn package_of(&self, class: ClassId) -> &'a str {
        &self.units[self.classes[class].place.unit].package
    }

    pub(crate) fn is_library(&self, unit: usize) -> bool {
        unit < self.library_units
    }

    pub(crate) fn is_library_class(&self, class: ClassId) -> bool {
        self.is_library(self.classes[class].place.unit)
    }

    /// The place directly inside a class's body.
    pub(crate) fn inside(&self, class: ClassId) -> Place {
        Place { unit: self.classes[class].place.unit, class: Some(class), types: Vec::new() }
    }

    /// The instance fields of a class, including inherited ones, in the order of their slots.
    pub(crate) fn instance_fields(&self, class: ClassId) -> impl Iterator<Item = FieldId> {
        let fields = self.classes[class]
            .ancestors
            .iter()
            .rev()
            .flat_map(|ancestor| &self.classes[*ancestor].fields);
        fields.copied().filter(|field| !self.fields[*field].is_static())
    }

    /// The index of an instance field among the fields of an object.
    pub(crate) fn field_slot(&self, field: FieldId) -> u16 {
        debug_assert!(!self.fields[field].is_static(), "a static field has no slot");
        self.instance_fields(self.fields[field].owner)
            .take_while(|other| *other != field)
            .count() as u16
    }

    /// The classes that a configuration can name: those that `steplog.Plugins` lists, and then the program's.
    pub(crate) fn plugins(&self) -> Checked<Vec<ClassId>> {
        let list = self.required(INTERNAL_PACKAGE, "Plugins")?;
        // `Plugins` lists them as class literals, in array fields such as `{ A.class, B.class }`.
        let mut plugins = Vec::new();
        for member in &self.classes[list].declaration.members {
            let Member::Field(Variable { value: Some(value), .. }) = member else { continue };
            let ExpressionKind::Elements { items, .. } = &value.kind else { continue };
            for item in items {
                let ExpressionKind::ClassLiteral(name) = &item.kind else { continue };
                plugins.extend(self.resolve(name, &self.inside(list))?.class());
            }
        }

        plugins.extend(
            self.class_ids()
                .filter(|id| !self.classes[*id].is_local && !self.is_library_class(*id)),
        );
        Ok(plugins)
    }
}
