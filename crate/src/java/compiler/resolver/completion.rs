//! Lists the names that can stand at an editor's cursor.

use super::Resolver;
use crate::java::compiler::symbols::{ClassId, Symbols, Type};
use crate::java::completion::{Completion, CompletionKind as Kind};
use crate::java::syntax::tree::{Access, CONSTRUCTOR};

/// Which members of a class are offered.
#[derive(Clone, Copy)]
pub(crate) enum Members {
    /// The members after a class's name, as in `List.`.
    Static,
    /// The members after a value, as in `list.`.
    Instance,
    All,
}

impl Members {
    fn includes(self, is_static: bool) -> bool {
        match self {
            Members::Static => is_static,
            Members::Instance => !is_static,
            Members::All => true,
        }
    }
}

impl Resolver {
    /// The names that can follow `receiver` and a dot, or all names in scope if there is no receiver.
    ///
    /// `receiver` has the type before the dot, and which of its members are wanted.
    pub(crate) fn names_at_cursor(&self, symbols: &Symbols<'_>, receiver: Option<(&Type, Members)>) -> Vec<Completion> {
        let mut names = Vec::new();
        let mut add = |label: &str, detail, kind| names.push(Completion { label: label.into(), detail, kind });
        match receiver {
            Some((ty, wanted)) => self.add_members(symbols, ty, wanted, &mut add),
            None => {
                for local in self.locals.iter().filter(|local| !local.name.is_empty()) {
                    add(&local.name, symbols.text(&local.ty), Kind::Variable);
                }

                for (class, instance) in self.enclosing(symbols) {
                    let wanted = if instance.is_some() { Members::All } else { Members::Static };
                    self.add_members(symbols, &symbols.own_type(class), wanted, &mut add);
                }

                let is_top_level = |class: &ClassId| symbols.class(*class).place.class.is_none();
                for class in symbols
                    .class_ids()
                    .filter(is_top_level)
                    .filter(|class| !symbols.is_library_class(*class))
                {
                    add(&symbols.class(class).declaration.name, symbols.package_of(class).into(), Kind::Class);
                }
            }
        }
        names
    }

    /// Calls `add` with the label, detail and kind of each wanted member of `ty` that the program may use.
    fn add_members(&self, symbols: &Symbols<'_>, ty: &Type, wanted: Members, add: &mut dyn FnMut(&str, String, Kind)) {
        let is_usable = |access: Access, owner: ClassId| {
            let is_protected_in_library = access == Access::Protected && symbols.is_library_class(owner);
            symbols.is_accessible(access, owner, &self.place) && !is_protected_in_library
        };
        if let Type::Array(_) = ty {
            add("length", "int".into(), Kind::Field);
        }

        // All overloads of a name are added at once. Constructors are not offered, so their name counts as listed.
        let mut listed_methods = vec![CONSTRUCTOR];
        for owner in symbols.owners(ty) {
            let class = symbols.class(owner);
            for field in class.fields.iter().map(|field| symbols.field(*field)) {
                let is_accessible = field
                    .declaration
                    .is_none_or(|declaration| is_usable(declaration.modifiers.access, owner));
                // A field called `this` is the hidden reference to the enclosing instance.
                if wanted.includes(field.is_static()) && is_accessible && &*field.name != "this" {
                    add(&field.name, symbols.text(&symbols.member_type(&field.declared, owner, ty)), Kind::Field);
                }
            }

            for nested in class.nested.iter().map(|nested| symbols.class(*nested).declaration) {
                if matches!(wanted, Members::Static | Members::All) && is_usable(nested.modifiers.access, owner) {
                    add(&nested.name, class.name.clone(), Kind::Class);
                }
            }

            for name in class
                .methods
                .iter()
                .map(|method| &*symbols.method(*method).declaration.name)
            {
                if listed_methods.contains(&name) {
                    continue;
                }
                listed_methods.push(name);

                for id in symbols.find_methods(ty, name, &is_usable) {
                    let method = symbols.method(id);
                    if wanted.includes(method.is_static()) && !method.is_removed() {
                        let result = symbols.text(&symbols.signature(id, ty).result);
                        add(name, format!("{result} {}", symbols.method_text(id, ty)), Kind::Method);
                    }
                }
            }
        }
    }
}
