//! Lists the names that can stand at an editor's cursor.

use super::Compiler;
use super::symbols::ClassId;
use super::types::Type;
use super::variables::Qualifier;
use crate::java::completion::{Completion, CompletionKind as Kind};
use crate::java::syntax::tree::{Access, CONSTRUCTOR};

impl Compiler<'_> {
    /// The members of the receiver, or else the names in scope.
    pub(super) fn names_at_cursor(&self, receiver: Option<Qualifier>) -> Vec<Completion> {
        let (symbols, mut names) = (&self.symbols, Vec::new());
        let mut add = |label: &str, detail, kind| names.push(Completion { label: label.into(), detail, kind });
        match receiver {
            Some(Qualifier::Type(of)) => self.members(&of, &[true], &mut add),
            Some(Qualifier::Value(object) | Qualifier::Super(object)) => self.members(&object.of, &[false], &mut add),
            None => {
                for local in self.scope.locals.iter().filter(|local| !local.name.is_empty()) {
                    add(&local.name, symbols.text(&local.of), Kind::Variable);
                }
                for (class, instance) in self.scope.enclosing(symbols) {
                    self.members(
                        &symbols.own_type(class),
                        if instance.is_some() { &[true, false] } else { &[true] },
                        &mut add,
                    );
                }
                for class in symbols.top_level.values().flatten().filter(|class| !symbols.is_library_class(**class)) {
                    add(&symbols.classes[*class].declaration.name, symbols.package_of(*class).into(), Kind::Class);
                }
            }
        }
        names
    }

    /// `statics` has true for the static members, and false for the others.
    fn members(&self, of: &Type, statics: &[bool], add: &mut dyn FnMut(&str, String, Kind)) {
        let symbols = &self.symbols;
        let is_usable = |access: Access, owner: ClassId| {
            symbols.is_accessible(access, owner, &self.scope.place)
                && (access != Access::Protected || !symbols.is_library_class(owner))
        };
        if let Type::Array(_) = of {
            add("length", "int".into(), Kind::Field);
        }
        let mut seen = vec![CONSTRUCTOR];
        for owner in symbols.owners(of) {
            let class = &symbols.classes[owner];
            for field in class.fields.iter().map(|field| &symbols.fields[*field]) {
                if statics.contains(&field.is_static())
                    && field.declaration.is_none_or(|one| is_usable(one.modifiers.access, owner))
                    && &*field.name != "this"
                {
                    add(&field.name, symbols.text(&symbols.member_type(&field.declared, owner, of)), Kind::Field);
                }
            }
            for nested in class.nested.iter().map(|nested| symbols.classes[*nested].declaration) {
                if statics.contains(&true) && is_usable(nested.modifiers.access, owner) {
                    add(&nested.name, class.name.clone(), Kind::Class);
                }
            }
            for name in class.methods.iter().map(|method| &*symbols.methods[*method].declaration.name) {
                if seen.contains(&name) {
                    continue;
                }
                seen.push(name);
                for id in symbols.find_methods(of, name, &is_usable) {
                    let method = &symbols.methods[id];
                    if statics.contains(&method.is_static()) && !method.is_removed() && !method.is_unsupported() {
                        let result = symbols.text(&symbols.signature(id, of).result);
                        add(name, format!("{result} {}", symbols.method_text(id, of)), Kind::Method);
                    }
                }
            }
        }
    }
}
