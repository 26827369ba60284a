//! Finds the type that a name means, and explains a name that means none.
//!
//! A [`Place`] is where the name stands: its file, the class around it, and the types that its method has declared. A
//! `path` is a dotted name, split at its dots. A `unit` is a file.

use super::foreign::foreign_name;
use super::newer::newer_class;
use super::{ClassId, Place, Symbols, Type};
use crate::basics::message::{Message, message};
use crate::basics::spelling::{is_typo, nearest_within};
use crate::java::INTERNAL_PACKAGE;
use crate::java::compiler::{Checked, Error};
use crate::java::syntax::tree::*;

/// The length of a class name above which any close name is suggested, and not only a likely typo.
const LONG_NAME_LENGTH: usize = 12;

impl Symbols<'_> {
    /// The type with which a variable is declared. It is an error if that is `var` or `void`.
    pub(crate) fn declared_type(&self, variable: &Variable, place: &Place) -> Checked<Type> {
        let declared = variable
            .declared
            .as_ref()
            .map(|declared| self.resolve(declared, place))
            .transpose()?;
        match declared {
            None | Some(Type::Void) => {
                Err(place.error(variable.at, message!("java-needs-type", name = &*variable.name)))
            }
            Some(declared) => Ok(declared),
        }
    }

    pub(crate) fn resolve_all(&self, names: &[TypeName], place: &Place) -> Checked<Vec<Type>> {
        names.iter().map(|name| self.resolve(name, place)).collect()
    }

    /// The type that a name means at `place`. A name with the diamond, `<>`, gives the raw type.
    pub(crate) fn resolve(&self, name: &TypeName, place: &Place) -> Checked<Type> {
        match name {
            TypeName::Array(element) => Ok(Type::Array(self.resolve(element, place)?.into())),
            TypeName::Wildcard { bound: None, .. } => Ok(self.unbounded_wildcard()),
            TypeName::Wildcard { bound: Some(bound), is_lower } => {
                Ok(Type::Wildcard { bound: self.resolve(bound, place)?.into(), is_lower: *is_lower })
            }
            TypeName::Named { at, path, arguments } => {
                let named = self
                    .find_type(path, place)
                    .ok_or_else(|| self.unknown_class(*at, path, place))?;
                match arguments.as_deref() {
                    None | Some([]) => Ok(named),
                    Some(arguments) => self.parameterized(&named, arguments, *at, place),
                }
            }
        }
    }

    /// The type `generic<argument_names>`. The arguments must be reference types that suit the class's type parameters.
    fn parameterized(&self, generic: &Type, argument_names: &[TypeName], at: Position, place: &Place) -> Checked<Type> {
        let arguments = self.resolve_all(argument_names, place)?;
        let is_primitive = |argument: &&Type| !argument.without_wildcard().is_reference();
        if let Some(primitive) = arguments.iter().find(is_primitive) {
            let found = self.text(primitive);
            let boxed = self.text(&self.boxed(primitive));
            return Err(place.error(at, message!("java-primitive-type-argument", found, boxed)));
        }

        let expected_count = generic
            .class()
            .map_or(0, |class| self.classes[class].type_parameters.len());
        if let Some(class) = generic.class()
            && arguments.len() == expected_count
        {
            let resolved = Type::Class(class, arguments.into());
            self.check_bounds(&resolved, at, place)?;
            return Ok(resolved);
        }

        let message = message!("java-type-argument-count", name = self.text(generic), count = expected_count);
        Err(place.error(at, message))
    }

    /// Checks that the type arguments of `ty` are within their bounds. The library is not checked.
    pub(crate) fn check_bounds(&self, ty: &Type, at: Position, place: &Place) -> Checked<()> {
        if self.is_library(place.unit) {
            return Ok(());
        }

        let Some(class) = ty.class() else { return Ok(()) };
        match self.violated_bound(&self.classes[class].type_parameters, ty.parts()) {
            Some((found, wanted)) => {
                Err(place
                    .error(at, message!("java-incompatible", found = self.text(found), wanted = self.text(wanted))))
            }
            None => Ok(()),
        }
    }

    /// The first class among the type arguments that does not inherit a bound of its variable, and that bound.
    ///
    /// An argument is accepted if its class is still being declared, so that its ancestors are not listed yet. It is
    /// also accepted if the real class has the supertype, and only ours lacks it.
    pub(crate) fn violated_bound<'t>(
        &'t self,
        variables: &[Type],
        arguments: &'t [Type],
    ) -> Option<(&'t Type, &'t Type)> {
        for (variable, argument) in variables.iter().zip(arguments) {
            let Type::Variable(variable) = variable else { continue };
            let Some(class) = argument.class() else { continue };
            if self.classes[class].ancestors.is_empty() {
                continue;
            }

            let is_violated = |bound: ClassId| {
                !self.is_erased_subtype(argument, &Type::raw(bound))
                    && !self.is_real_subtype(argument, &self.classes[bound].declaration.name)
            };
            let bounds = &self.type_variables[*variable].bounds;
            if let Some(bound) = bounds.iter().find(|bound| bound.class().is_some_and(is_violated)) {
                return Some((argument, bound));
            }
        }
        None
    }

    /// The type that `path` means. Its first name is a type in scope, or else the start of a package's name.
    pub(crate) fn find_type(&self, path: &[Name], place: &Place) -> Option<Type> {
        let (first, members) = path.split_first()?;
        match self.find_simple(first, place) {
            Some(found) if members.is_empty() => Some(found),
            Some(found) => self.descend(found.class()?, members, place).map(Type::raw),
            None => self.find_qualified(path, place).map(Type::raw),
        }
    }

    /// The nested class that the names in `members` lead to from `class`.
    fn descend(&self, class: ClassId, members: &[Name], place: &Place) -> Option<ClassId> {
        members
            .iter()
            .try_fold(class, |class, name| self.member_class(class, name, place))
    }

    /// The class with this fully qualified name: a package, a top-level class, and any nested classes.
    fn find_qualified(&self, path: &[Name], place: &Place) -> Option<ClassId> {
        // Try each name as that of the top-level class. The names before it are then the package.
        (0..path.len()).find_map(|index| {
            if !self.top_level.contains_key(&path[index]) {
                return None;
            }
            let class = self
                .top_level_class(&path[..index].join("."), &path[index])
                .filter(|class| self.is_visible(*class, place))?;
            self.descend(class, &path[index + 1..], place)
        })
    }

    /// Whether code at `place` can name the class. A program sees only the library's API, and the library sees no class
    /// of the program.
    fn is_visible(&self, class: ClassId, place: &Place) -> bool {
        let is_library_code = self.is_library(place.unit);
        if !self.is_library_class(class) {
            return !is_library_code;
        }

        let is_api = self.classes[class].declaration.modifiers.access >= Access::Protected
            && self.package_of(class) != INTERNAL_PACKAGE;
        is_library_code || is_api
    }

    /// The nested class of this name that `class` declares or inherits.
    ///
    /// This also runs while supertypes are still being resolved, when they may be cyclic, so it cannot use `ancestors`.
    fn member_class(&self, class: ClassId, name: &str, place: &Place) -> Option<ClassId> {
        // This is a breadth-first search, which starts with `class` itself.
        let mut owners = vec![class];
        let mut next = 0;
        while let Some(owner) = owners.get(next).map(|owner| &self.classes[*owner]) {
            let is_inherited = next > 0;
            let is_meant = |nested: &ClassId| {
                let declaration = self.classes[*nested].declaration;
                let is_member = !is_inherited || declaration.modifiers.access > Access::Private;
                &*declaration.name == name && is_member && self.is_visible(*nested, place)
            };
            if let Some(found) = owner.nested.iter().copied().find(is_meant) {
                return Some(found);
            }

            for supertype in owner.supertypes.iter().filter_map(Type::class) {
                if !owners.contains(&supertype) {
                    owners.push(supertype);
                }
            }
            next += 1;
        }
        None
    }

    /// The type that a name without dots means. The search goes outwards from `place`, and ends with the imports.
    pub(crate) fn find_simple(&self, name: &Name, place: &Place) -> Option<Type> {
        if let Some(primitive) = primitive_named(name) {
            return Some(Type::Primitive(primitive));
        }

        let mut scope = place;
        loop {
            if let Some((_, found)) = scope.types.iter().rev().find(|(known, _)| known == name) {
                return Some(found.clone());
            }

            let Some(id) = scope.class else { break };
            let class = &self.classes[id];
            let type_parameters = &class.declaration.type_parameters;
            if let Some(index) = type_parameters.iter().position(|parameter| parameter.name == *name) {
                return class.type_parameters.get(index).cloned();
            }
            if let Some(found) = self.member_class(id, name, place) {
                return Some(Type::raw(found));
            }
            scope = &class.place;
        }

        if &**name == "void" { Some(Type::Void) } else { self.find_imported(name, place).map(Type::raw) }
    }

    /// The import that names `name` itself, and not by a wildcard.
    fn single_import(&self, name: &str, place: &Place) -> Option<&Import> {
        let mut imports = self.units[place.unit].imports.iter();
        imports.find(|import| !import.is_wildcard && import.path.last().is_some_and(|last| &**last == name))
    }

    /// The class that a simple name means through the imports or the package.
    ///
    /// An import of a class that is missing here is an error only where the class is used.
    fn find_imported(&self, name: &Name, place: &Place) -> Option<ClassId> {
        // An import of a single class shadows the file's package, which shadows wildcards and `java.lang` (JLS 6.4.1).
        if let Some(import) = self.single_import(name, place) {
            return self.find_qualified(&import.path, place);
        }

        let unit = self.units[place.unit];
        // `top_level` has the top-level classes of all packages, by their simple names.
        let namesakes = self.top_level.get(name).into_iter().flatten().copied();
        let candidates = namesakes.filter(|class| self.is_visible(*class, place));
        let wildcards = unit.imports.iter().filter(|import| import.is_wildcard);

        if let Some(class) = candidates
            .clone()
            .find(|class| self.package_of(*class) == unit.package)
        {
            return Some(class);
        }

        let is_imported_by_wildcard = |class: &ClassId| {
            let package = self.package_of(*class);
            let is_of_package = |import: &Import| package.split('.').eq(import.path.iter().map(|part| &**part));
            package == "java.lang" || wildcards.clone().any(is_of_package)
        };
        if let Some(class) = candidates.clone().find(is_imported_by_wildcard) {
            return Some(class);
        }

        // `import a.Outer.*;` imports the classes that are nested in `Outer`.
        for import in wildcards {
            if let Some(outer) = self.find_qualified(&import.path, place)
                && let Some(class) = self.member_class(outer, name, place)
            {
                return Some(class);
            }
        }

        // Listings often leave out their imports of each other, so a class of the program is found in any package.
        candidates.clone().find(|class| !self.is_library_class(*class))
    }

    /// The classes from which a static member of this name may be imported.
    pub(crate) fn static_imports(&self, name: &Name, place: &Place) -> Vec<ClassId> {
        let imports = self.units[place.unit]
            .imports
            .iter()
            .filter(|import| import.is_static);
        let mut classes = Vec::new();
        for import in imports {
            // The path of `import static a.B.*` is the class. That of `import static a.B.member` ends with the member.
            if import.is_wildcard {
                classes.extend(self.find_qualified(&import.path, place));
            } else if let Some((member, class)) = import.path.split_last()
                && member == name
            {
                classes.extend(self.find_qualified(class, place));
            }
        }
        classes
    }

    /// The error for an unresolved name, if the imports or the name itself show that it belongs to an API that we lack.
    pub(crate) fn missing_library(&self, name: &str, place: &Place) -> Option<Message> {
        let first = name.split('.').next()?;
        // The name is imported and has still not resolved, so the import itself is what is missing.
        if let Some(Import { path, .. }) = self.single_import(first, place) {
            return Some(self.unknown_qualified(path, place));
        }

        // The name may be a member that our version of a statically imported class lacks.
        for class in self.static_imports(&first.into(), place) {
            if let Some(message) = self.absent_member(&Type::raw(class), first) {
                return Some(message);
            }
        }

        // The name may be listed as a class that our library lacks, as one of a later Java, or as another library's.
        self.absent_class(first, &self.units[place.unit].imports)
            .or_else(|| newer_class(first))
            .or_else(|| foreign_name(name))
            .or_else(|| self.missing_wildcard_import(first, place))
    }

    /// The error for the first wildcard import that could provide `name`, and is known to be of a package that we lack.
    fn missing_wildcard_import(&self, name: &str, place: &Place) -> Option<Message> {
        // A class can come from an ordinary wildcard import, and a field or method from a static one.
        let is_class = name.starts_with(char::is_uppercase) && name.contains(char::is_lowercase);
        for import in &self.units[place.unit].imports {
            let could_provide = import.is_wildcard && if is_class { !import.is_static } else { import.is_static };
            // An import of the members of a class that we have is not missing.
            if could_provide
                && self.find_qualified(&import.path, place).is_none()
                && let Some(message) = self.absent_package(&import.path.join("."))
            {
                return Some(message);
            }
        }
        None
    }

    /// A visible top-level class of this simple name, in any package.
    pub(super) fn importable(&self, name: &str, place: &Place) -> Option<ClassId> {
        self.top_level
            .get(name)?
            .iter()
            .copied()
            .find(|class| self.is_visible(*class, place))
    }

    /// Adds a suggestion to `message` if a visible class has a name that is close to `name`.
    pub(super) fn suggesting_class(&self, message: Message, name: &str, place: &Place) -> Message {
        let visible = self
            .classes
            .iter()
            .enumerate()
            .filter(|(class, _)| self.is_visible(*class, place));
        // Class names share long words, such as `Partitioner`, so only a small distance counts.
        let distance_max = (name.len() / 4).min(2);
        let near = nearest_within(name, visible.map(|(_, class)| &*class.declaration.name), distance_max);

        // A plural of one word, such as `Lists` or `Maps`, is another library's helper class, and no typo of `List`.
        let is_helper =
            |near: &str| name.strip_suffix('s') == Some(near) && near.matches(char::is_uppercase).count() == 1;
        let is_long = name.len() > LONG_NAME_LENGTH;
        message.suggesting(name, near.filter(|near| !is_helper(near) && (is_long || is_typo(name, near))))
    }

    /// The error for a `path` that means no type.
    pub(crate) fn unknown_class(&self, at: Position, path: &[Name], place: &Place) -> Error {
        let name = &*path[0];
        // If the first name is a package or a known type, then a later name is the unknown one.
        let is_package = path.len() > 1 && name.starts_with(char::is_lowercase);
        if is_package || self.find_simple(&path[0], place).is_some() {
            return place.error(at, self.unknown_qualified(path, place));
        }

        if self.single_import(name, place).is_none()
            && let Some(class) = self.importable(name, place)
        {
            return place.error(at, message!("java-missing-import", name, import = self.classes[class].name));
        }

        let unknown = || self.suggesting_class(message!("java-unknown-class", name), name, place);
        place.error(at, self.missing_library(name, place).unwrap_or_else(unknown))
    }
}
