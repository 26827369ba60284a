//! Finds the fields and methods of a type, and which method overrides which.

use super::Method;
use super::{ClassId, FieldId, MethodId, Place, Signature, Symbols, Type};
use crate::java::INTERNAL_PACKAGE;
use crate::java::compiler::{Checked, Error};
use crate::java::syntax::tree::{Access, CONSTRUCTOR, Name};
use crate::message::{Message, message};

impl Symbols<'_> {
    fn outermost(&self, class: ClassId) -> ClassId {
        self.classes[class]
            .place
            .class
            .map_or(class, |outer| self.outermost(outer))
    }

    /// The library may use any member. To a program, those that are not the library's API do not exist.
    pub fn is_accessible(&self, access: Access, owner: ClassId, place: &Place) -> bool {
        let is_own = || {
            place
                .class
                .is_some_and(|class| self.outermost(class) == self.outermost(owner))
        };
        match access {
            _ if self.is_library(place.unit) => true,
            // It is private to the whole top-level class, so nested classes share it (JLS 6.6.1).
            Access::Private => is_own(),
            Access::Package => !self.is_library_class(owner),
            Access::Protected | Access::Public => true,
        }
    }

    pub fn is_inherited(&self, access: Access, owner: ClassId, by: ClassId) -> bool {
        match access {
            Access::Private => owner == by,
            Access::Package => self.is_library_class(owner) == self.is_library_class(by),
            Access::Protected | Access::Public => true,
        }
    }

    pub fn owners(&self, of: &Type) -> Vec<ClassId> {
        self.bounds(of)
            .iter()
            .filter_map(Type::class)
            .flat_map(|class| self.classes[class].ancestors.clone())
            .collect()
    }

    /// The nearest one that `accepts`, by its access and its class.
    pub fn find_field(&self, of: &Type, name: &str, accepts: &dyn Fn(Access, ClassId) -> bool) -> Option<FieldId> {
        self.owners(of)
            .into_iter()
            .flat_map(|owner| &self.classes[owner].fields)
            .copied()
            .find(|field| {
                let field = &self.fields[*field];
                &*field.name == name
                    && field
                        .declaration
                        .is_some_and(|declared| accepts(declared.modifiers.access, field.owner))
            })
    }

    /// Without those that another one overrides or hides.
    pub fn find_methods(&self, of: &Type, name: &str, accepts: &dyn Fn(Access, ClassId) -> bool) -> Vec<MethodId> {
        let mut found: Vec<MethodId> = Vec::new();
        for (index, owner) in self.owners(of).into_iter().enumerate() {
            for id in self.classes[owner].methods.iter().copied() {
                let method = &self.methods[id];
                if &*method.declaration.name != name || !accepts(method.declaration.modifiers.access, owner) {
                    continue;
                }
                // Unlike a class's static methods, an interface's are not inherited (JLS 8.4.8).
                let is_inherited = name != CONSTRUCTOR && !(method.is_static() && self.classes[owner].is_interface());
                let is_overridden = |nearer: &MethodId| {
                    let nearer_owner = self.methods[*nearer].owner;
                    let seen_from =
                        if self.inherits(nearer_owner, owner) { self.own_type(nearer_owner) } else { of.clone() };
                    *nearer == id || (nearer_owner != owner && self.have_same_parameters(*nearer, id, &seen_from))
                };
                if (index == 0 || is_inherited) && !found.iter().any(is_overridden) {
                    found.push(id);
                }
            }
        }
        found
    }

    pub fn erased_parameters(&self, signature: &Signature) -> Vec<Type> {
        signature
            .parameters
            .iter()
            .map(|parameter| self.erasure(parameter))
            .collect()
    }

    /// As they are declared, or as members of `receiver`.
    pub fn have_same_parameters(&self, first: MethodId, second: MethodId, receiver: &Type) -> bool {
        let one = &self.methods[first].signature;
        let other = &self.methods[second].signature;
        let seen = |method| self.erased_parameters(&self.signature(method, receiver));
        one.parameters.len() == other.parameters.len()
            && (self.erased_parameters(one) == self.erased_parameters(other) || seen(first) == seen(second))
    }

    /// Whether in `class`, a call of `declared` may run `method`.
    pub fn overrides(&self, method: MethodId, declared: MethodId, class: ClassId) -> bool {
        let own = &self.methods[method];
        let other = &self.methods[declared];
        method == declared
            || (own.declaration.name == other.declaration.name
                && own.owner != other.owner
                && !own.is_static()
                && own.declaration.modifiers.access > Access::Private
                && self.is_inherited(other.declaration.modifiers.access, other.owner, own.owner)
                && [class, own.owner]
                    .iter()
                    .any(|class| self.have_same_parameters(method, declared, &self.own_type(*class))))
    }

    /// What a call of `declared` runs on an instance of `class`. A class's method wins over an interface's, even if it
    /// is abstract (JLS 8.4.8).
    pub fn implementation(&self, class: ClassId, declared: MethodId) -> Option<MethodId> {
        let find = |in_interface: bool| {
            let owners = self.classes[class]
                .ancestors
                .iter()
                .map(|owner| &self.classes[*owner]);
            let mut methods = owners
                .filter(|owner| owner.is_interface() == in_interface)
                .flat_map(|owner| &owner.methods);
            methods
                .find(|method| self.overrides(**method, declared, class))
                .copied()
        };
        find(false)
            .or_else(|| find(true))
            .filter(|method| !self.methods[*method].is_abstract())
    }

    /// The abstract methods that `class` does not implement.
    pub fn unimplemented(&self, class: ClassId) -> impl Iterator<Item = MethodId> {
        let methods = self.classes[class]
            .ancestors
            .iter()
            .flat_map(|owner| &self.classes[*owner].methods)
            .copied();
        methods
            .filter(|method| self.methods[*method].is_abstract() && !self.methods[*method].is_removed())
            .filter(move |method| self.implementation(class, *method).is_none())
    }

    /// The signature of a lambda that implements the type, if it is a functional interface.
    pub fn function_type(&self, of: &Type) -> Option<Signature> {
        let class = of.class().filter(|class| self.classes[*class].is_interface())?;
        // `Object` is among its ancestors, so the `equals` of `Comparator` does not count (JLS 9.8).
        let mut methods = self.unimplemented(class);
        let method = methods.next()?;
        // A lambda for `Consumer<? super String>` takes a `String` (JLS 9.9).
        let plain = Type::Class(
            class,
            of.parts()
                .iter()
                .map(|argument| argument.without_wildcard().clone())
                .collect(),
        );
        methods
            .all(|other| self.overrides(method, other, class))
            .then(|| self.signature(method, &plain))
    }

    /// The error for a field, method, constructor or nested class that `place` cannot find.
    pub fn unknown_member(&self, of: &Type, name: &Name, place: &Place) -> Message {
        let owner = self.text(&self.erasure(of));
        let owners = self.owners(of).into_iter().map(|owner| &self.classes[owner]);
        let members = owners.flat_map(|class| {
            let fields = class.fields.iter().map(|field| &self.fields[*field]);
            let fields =
                fields.filter_map(|field| Some((&field.name, field.declaration?.modifiers.access, field.owner)));
            let methods = class.methods.iter().map(|method| &self.methods[*method]);
            fields.chain(
                methods.map(|method| (&method.declaration.name, method.declaration.modifiers.access, method.owner)),
            )
        });
        let (usable, hidden): (Vec<_>, Vec<_>) =
            members.partition(|(_, access, owner)| self.is_accessible(*access, *owner, place));
        let is_private = hidden
            .iter()
            .any(|(known, _, owner)| *known == name && !self.is_library_class(*owner));
        let name = &**name;
        let is_other_kind = usable
            .iter()
            .any(|(known, ..)| &***known == name && name != CONSTRUCTOR)
            || matches!((of, name), (Type::Array(_), "length"));
        if let Some(message) = self
            .absent_member(of, name)
            .or_else(|| self.newer_member(of, name))
            .filter(|_| !is_other_kind)
        {
            return message;
        } else if name == CONSTRUCTOR {
            return message!("java-no-constructor", owner);
        } else if is_private {
            return message!("java-private", name, owner);
        } else if is_other_kind {
            return match self.find_methods(of, name, &|access, owner| self.is_accessible(access, owner, place))[..] {
                [] => message!("java-is-field", name, owner),
                _ => message!("java-is-method", name, owner),
            };
        }
        let message = match of.class() {
            Some(class) if !self.is_library_class(class) => message!("java-undeclared-member", owner, name),
            Some(class) if self.package_of(class).starts_with("java.") => {
                message!("java-check-name", message = message!("java-not-in-java-17", owner, name))
            }
            _ => message!("java-check-name", message = message!("java-unknown-member", owner, name)),
        };
        message.suggesting(
            name,
            usable
                .iter()
                .map(|(known, ..)| &***known)
                .filter(|known| *known != CONSTRUCTOR),
        )
    }

    /// `send(ProducerRecord<K, V>)`.
    pub fn method_text(&self, method: MethodId, receiver: &Type) -> String {
        let parameters = self.signature(method, receiver).parameters;
        let method = &self.methods[method];
        let name = if method.declaration.result.is_some() {
            &method.declaration.name
        } else {
            &self.classes[method.owner].declaration.name
        };
        format!("{name}({})", self.list_text(&parameters))
    }

    /// As the JVM writes it in the message of a NullPointerException.
    pub fn jvm_method_text(&self, receiver: &Type, method: MethodId) -> String {
        let method = &self.methods[method];
        let parameters: Vec<String> = method
            .signature
            .parameters
            .iter()
            .map(|parameter| self.jvm_text(parameter))
            .collect();
        let class = self.jvm_text(&if method.owner == self.known.object { self.object() } else { receiver.clone() });
        format!("\"{class}.{}({})\"", method.declaration.name, parameters.join(", "))
    }

    /// A method that compiled code relies on. It needs `parameters` if it may be overloaded.
    pub fn required_method(&self, of: &Type, name: &str, parameters: Option<&[Type]>) -> Checked<MethodId> {
        let is_meant = |id: &MethodId| parameters.is_none_or(|wanted| self.methods[*id].signature.parameters == wanted);
        self.find_methods(of, name, &|_, _| true)
            .into_iter()
            .find(is_meant)
            .ok_or_else(|| Error::missing_in_library(name))
    }

    /// A static method of the library's own package.
    pub fn internal_method(&self, class: &str, name: &str) -> Checked<MethodId> {
        self.required_method(&Type::raw(self.required(INTERNAL_PACKAGE, class)?), name, None)
    }

    /// The first one in the program's first file.
    pub fn main_method(&self) -> Option<MethodId> {
        let arguments = [Type::Array(self.string().into())];
        let is_main = |method: &Method<'_>| {
            let declaration = method.declaration;
            let unit = self.classes[method.owner].place.unit;
            (&*declaration.name, declaration.modifiers.access, unit) == ("main", Access::Public, self.main_unit())
                && method.is_static()
                && method.signature.parameters == arguments
        };
        self.methods.iter().position(|method| is_main(method))
    }
}

#[cfg(test)]
mod tests {
    use crate::java::compiler::fixture::with_members;

    #[test]
    fn a_functional_interface_has_one_abstract_method_besides_those_of_object() {
        let members = "interface One<T> { int m(T t); boolean equals(Object o); default void n() {} }
            interface Two extends One<String> { void n(); }";
        with_members(members, |it| {
            let parameters = |of| {
                it.symbols
                    .function_type(&it.type_of(of))
                    .map(|function| function.parameters)
            };
            assert_eq!(parameters("One<? super String>"), Some(vec![it.type_of("String")]));
            assert_eq!(parameters("Two"), None);
        });
    }
}
