//! Adds declarations to the tables: those of the library and the program, and later local classes and lambdas.
//!
//! Classes can refer to each other in any order, so a group of them is added in passes:
//!
//! 1. [`Symbols::enter`] gives each class its id and name, so that the name can be resolved.
//! 2. [`Symbols::complete`] resolves the direct supertypes of all the classes, then lists all their ancestors, and then
//!    adds their fields and methods.
//!
//! A hidden field is a field that the compiler adds, for an enclosing instance or a captured variable.

use std::ops::Range;
use std::rc::Rc;

use super::{
    Class, ClassId, Field, FieldId, KnownClasses, Method, Place, Signature, Symbols, Type, TypeVariable, VariableId,
};
use crate::basics::message::message;
use crate::basics::ordered::BTreeMap;
use crate::java::compiler::Checked;
use crate::java::syntax::tree::*;

/// The limit for a chain of supertypes. It also catches a class that extends itself.
const INHERITANCE_DEPTH_MAX: usize = 64;

impl<'a> Symbols<'a> {
    /// The tables of the library. `no_members` is an empty declaration, which the classes of lambdas borrow.
    pub(crate) fn of_library(units: &'a [Unit], no_members: &'a ClassDeclaration) -> Checked<Symbols<'a>> {
        let mut symbols = Symbols {
            units: Vec::new(),
            library_units: units.len(),
            classes: Vec::new(),
            fields: Vec::new(),
            methods: Vec::new(),
            type_variables: Vec::new(),
            top_level: BTreeMap::new(),
            known: KnownClasses::default(),
            no_members,
        };
        symbols.enter_units(units)?;

        // These are in the order of the variants of `Primitive`.
        let boxes = ["Boolean", "Byte", "Short", "Character", "Integer", "Long", "Float", "Double"];
        for (index, name) in boxes.into_iter().enumerate() {
            symbols.known.boxes[index] = symbols.required("java.lang", name)?;
        }
        symbols.known.object = symbols.required("java.lang", "Object")?;
        symbols.known.string = symbols.required("java.lang", "String")?;

        symbols.complete_top_level(0)?;
        Ok(symbols)
    }

    pub(crate) fn add_program(&mut self, units: &'a [Unit]) -> Checked<()> {
        let first = self.classes.len();
        self.enter_units(units)?;
        self.complete_top_level(first)
    }

    /// Adds a local or anonymous class at `place`, and returns it and its member classes. `base` is the supertype of
    /// an anonymous class.
    pub(crate) fn add_local_class(
        &mut self,
        declaration: &'a ClassDeclaration,
        base: Option<Type>,
        place: Place,
        has_instance: bool,
    ) -> Checked<Range<ClassId>> {
        // `Outer$1` or `Outer$1Local` (JLS 13.1).
        let outer = place.class.map_or("", |outer| &self.classes[outer].name);
        let id = self.enter(declaration, format!("{outer}${}{}", declaration.number, declaration.name), place);
        self.classes[id..].iter_mut().for_each(|class| class.is_local = true);

        if let Some(base) = base {
            let is_interface = base.class().is_some_and(|base| self.classes[base].is_interface());
            self.classes[id].supertypes = if is_interface { vec![self.object(), base] } else { vec![base] };
        }

        self.complete(id, has_instance).map(|()| id..self.classes.len())
    }

    /// Gives a local class a hidden field for its copy of a local variable.
    pub(crate) fn add_capture(&mut self, class: ClassId, name: Name, ty: Type, variable: VariableId) {
        debug_assert!(self.classes[class].is_local, "only a class in code can capture a variable");
        let field = self.add_field(class, name, ty, None);
        self.classes[class].captures.push((field, variable));
    }

    /// Adds the class of a lambda, which has `fields` hidden fields.
    pub(crate) fn add_lambda(&mut self, place: Place, interface: Type, fields: usize) -> Checked<ClassId> {
        let outer = place.class.map_or("", |class| &self.classes[class].name);
        let class = self.enter(self.no_members, format!("{outer}$$Lambda${}", self.classes.len()), place);
        self.classes[class].is_local = true;
        self.classes[class].supertypes = vec![self.object(), interface];
        for _ in 0..fields {
            self.add_field(class, Name::default(), self.object(), None);
        }
        self.list_ancestors(class, 0).map(|()| class)
    }

    /// Enters the classes of these files.
    fn enter_units(&mut self, units: &'a [Unit]) -> Checked<()> {
        let first = self.units.len();
        self.units.extend(units);
        for (unit, Unit { package, classes, .. }) in (first..).zip(units) {
            for declaration in classes {
                let name = if package.is_empty() {
                    declaration.name.to_string()
                } else {
                    format!("{package}.{}", declaration.name)
                };
                let place = Place { unit, ..Place::default() };
                if self.top_level_class(package, &declaration.name).is_some() {
                    return Err(place.error(declaration.at, message!("java-duplicate", name)));
                }

                let class = self.enter(declaration, name, place);
                self.top_level
                    .entry(declaration.name.clone())
                    .or_default()
                    .push(class);
            }
        }
        Ok(())
    }

    /// Adds a class and its member classes, still without supertypes, fields and methods.
    fn enter(&mut self, declaration: &'a ClassDeclaration, name: String, place: Place) -> ClassId {
        let class = self.classes.len();
        self.classes.push(Class {
            declaration,
            name,
            place,
            is_local: false,
            nested: Vec::new(),
            type_parameters: Vec::new(),
            supertypes: Vec::new(),
            ancestors: Vec::new(),
            fields: Vec::new(),
            methods: Vec::new(),
            outer_field: None,
            captures: Vec::new(),
        });
        self.classes[class].type_parameters = self.add_type_variables(&declaration.type_parameters);

        for member in &declaration.members {
            let Member::Class(inner) = member else { continue };
            let nested = self.enter(inner, format!("{}${}", self.classes[class].name, inner.name), self.inside(class));
            self.classes[class].nested.push(nested);
        }
        class
    }

    /// Completes the classes of whole files, from `first` on.
    fn complete_top_level(&mut self, first: ClassId) -> Checked<()> {
        // The flag matters only for a local class.
        self.complete(first, /* has_instance */ true)
    }

    /// Resolves the supertypes and members of the classes from `first` on.
    ///
    /// If `first` is a local class, `has_instance` tells whether the code that declares it has a `this`. Only then does
    /// the class get an enclosing instance.
    fn complete(&mut self, first: ClassId, has_instance: bool) -> Checked<()> {
        let classes = first..self.classes.len();
        self.resolve_all_supertypes(classes.clone())?;
        for class in classes.clone() {
            self.list_ancestors(class, 0)?;
        }

        for class in classes {
            self.add_members(class)?;

            // An inner class gets a hidden field called `this` for its enclosing instance.
            let Class { declaration, place, .. } = &self.classes[class];
            // Nested interfaces, enums and records are implicitly static (JLS 8.1.3).
            let is_static = declaration.kind != ClassKind::Class || declaration.modifiers.is_static;
            let is_in_static_code = class == first && !has_instance;
            let is_inner = !is_static && !is_in_static_code;
            if is_inner && let Some(outer) = place.class {
                self.classes[class].outer_field =
                    Some(self.add_field(class, "this".into(), self.own_type(outer), None));
            }
        }
        Ok(())
    }

    /// Resolves the supertypes of these classes.
    ///
    /// A supertype may be named through a class whose own supertypes are not resolved yet. So the classes that fail are
    /// tried again, as long as each round resolves some.
    fn resolve_all_supertypes(&mut self, classes: Range<ClassId>) -> Checked<()> {
        let mut waiting: Vec<ClassId> = classes.collect();
        while !waiting.is_empty() {
            let mut failed = Vec::new();
            for &class in &waiting {
                if self.resolve_supertypes(class).is_err() {
                    failed.push(class);
                }
            }

            if failed.len() == waiting.len() {
                // No class made progress, so the error of the first one is real.
                return self.resolve_supertypes(waiting[0]);
            }
            waiting = failed;
        }
        Ok(())
    }

    /// Adds a type variable for each parameter. Its bound is `Object` until `resolve_bounds` sets the declared ones.
    fn add_type_variables(&mut self, parameters: &[TypeParameter]) -> Vec<Type> {
        let first = self.type_variables.len();
        let bounds = vec![self.object()];
        self.type_variables.extend(
            parameters
                .iter()
                .map(|parameter| TypeVariable { name: parameter.name.clone(), bounds: bounds.clone() }),
        );
        (first..self.type_variables.len()).map(Type::Variable).collect()
    }

    /// Whether following the first bounds from `bound` leads back to `variable`, or does not end.
    fn is_cyclic_bound(&self, bound: &Type, variable: &Type) -> bool {
        let mut current = bound;
        for _ in 0..INHERITANCE_DEPTH_MAX {
            if current == variable {
                return true;
            }
            let Type::Variable(index) = current else { return false };
            let Some(next) = self.type_variables[*index].bounds.first() else { return false };
            current = next;
        }
        true
    }

    /// Sets the bounds of the type `variables` that were added for `parameters`.
    fn resolve_bounds(&mut self, parameters: &[TypeParameter], variables: &[Type], place: &Place) -> Checked<()> {
        for (TypeParameter { bounds, name }, variable) in parameters.iter().zip(variables) {
            let Type::Variable(index) = *variable else { continue };
            let mut resolved = self.resolve_all(bounds, place)?;

            // A bound is a class or an interface. A type variable is allowed only as the sole bound.
            let is_invalid = |bound: &Type| match bound {
                Type::Variable(_) => resolved.len() > 1 || self.is_cyclic_bound(bound, variable),
                _ => bound.class().is_none(),
            };
            if resolved.iter().any(is_invalid) {
                return Err(place.error(bounds[0].position(), message!("java-invalid-supertype", name = &**name)));
            }

            if bounds.is_empty() {
                resolved.push(self.object());
            }
            self.type_variables[index].bounds = resolved;
        }
        Ok(())
    }

    /// Resolves the bounds of a class's type parameters, and its direct supertypes.
    fn resolve_supertypes(&mut self, class: ClassId) -> Checked<()> {
        let declaration = self.classes[class].declaration;
        let place = self.inside(class);
        self.resolve_bounds(&declaration.type_parameters, &self.classes[class].type_parameters.clone(), &place)?;

        // `Object` has no supertypes, and those of an anonymous class are set already.
        if class == self.known.object || !self.classes[class].supertypes.is_empty() {
            return Ok(());
        }

        let mut supertypes = Vec::new();
        if declaration.superclass.is_none() {
            supertypes.push(self.object());
        }
        for name in declaration.superclass.iter().chain(&declaration.interfaces) {
            let supertype = self.resolve(name, &place)?;
            // The first supertype is the superclass, and all others are interfaces.
            let must_be_interface = !supertypes.is_empty();
            let fits =
                |other: &Class<'_>| other.is_interface() == must_be_interface && !other.declaration.modifiers.is_final;
            if !supertype.class().is_some_and(|other| fits(&self.classes[other])) {
                return Err(place.error(name.position(), message!("java-invalid-supertype", name = &*declaration.name)));
            }
            supertypes.push(supertype);
        }

        self.classes[class].supertypes = supertypes;
        Ok(())
    }

    /// Fills in [`Class::ancestors`] of a class and of its supertypes. `depth` is the depth of the recursion.
    fn list_ancestors(&mut self, class: ClassId, depth: usize) -> Checked<()> {
        let Class { declaration, place, supertypes, ancestors, .. } = &self.classes[class];
        if !ancestors.is_empty() {
            return Ok(());
        }

        let invalid = place.error(declaration.at, message!("java-invalid-supertype", name = &*declaration.name));
        let mut all = vec![class];
        for direct in supertypes.iter().filter_map(Type::class).collect::<Vec<_>>() {
            if depth < INHERITANCE_DEPTH_MAX {
                self.list_ancestors(direct, depth + 1)?;
            }
            let inherited = &self.classes[direct].ancestors;
            // The list is still empty if the recursion was cut off, which happens when a class extends itself.
            if inherited.is_empty() || inherited.len() >= INHERITANCE_DEPTH_MAX {
                return Err(invalid);
            }
            // An ancestor that is reached twice moves to the end, so that each class stays before its supertypes.
            all.retain(|known| !inherited.contains(known));
            all.extend(inherited);
        }

        self.classes[class].ancestors = all;
        Ok(())
    }

    fn add_members(&mut self, owner: ClassId) -> Checked<()> {
        for member in &self.classes[owner].declaration.members {
            match member {
                Member::Field(field) => {
                    let declared = self.declared_type(field, &self.inside(owner))?;
                    self.add_field(owner, field.name.clone(), declared, Some(field));
                }
                Member::Method(declaration) => self.add_method(owner, declaration)?,
                Member::Class(_) | Member::Initializer { .. } => {}
            }
        }
        Ok(())
    }

    fn add_method(&mut self, owner: ClassId, declaration: &'a MethodDeclaration) -> Checked<()> {
        let type_parameters = self.add_type_variables(&declaration.type_parameters);
        let names = declaration
            .type_parameters
            .iter()
            .map(|parameter| parameter.name.clone());
        let place = Place { types: names.zip(type_parameters.clone()).collect(), ..self.inside(owner) };
        self.resolve_bounds(&declaration.type_parameters, &type_parameters, &place)?;

        let parameters = declaration
            .parameters
            .iter()
            .map(|parameter| self.declared_type(parameter, &place));
        let signature = Signature {
            parameters: parameters.collect::<Checked<_>>()?,
            result: match &declaration.result {
                Some(result) => self.resolve(result, &place)?,
                None => Type::Void,
            },
            throws: self.resolve_all(&declaration.throws, &place)?,
        };

        self.classes[owner].methods.push(self.methods.len());
        self.methods
            .push(Rc::new(Method { owner, declaration, type_parameters, signature }));
        Ok(())
    }

    fn add_field(&mut self, owner: ClassId, name: Name, declared: Type, declaration: Option<&'a Variable>) -> FieldId {
        self.classes[owner].fields.push(self.fields.len());
        self.fields.push(Field { owner, name, declared, declaration });
        self.fields.len() - 1
    }
}
