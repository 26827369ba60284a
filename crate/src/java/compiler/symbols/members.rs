//! Finds the fields and methods of a type, and which method overrides which.
//!
//! The owner of a member is the class that declares it. A [`Place`] is where the code stands that uses the member: its
//! file and its class.

use super::{ClassId, FieldId, Method, MethodId, Place, Signature, Symbols, Type};
use crate::basics::message::{Message, message};
use crate::java::INTERNAL_PACKAGE;
use crate::java::compiler::{Checked, Error};
use crate::java::syntax::tree::{Access, CONSTRUCTOR, Name};

/// A declared field or method, as far as an error message needs it.
struct NamedMember<'s> {
    name: &'s str,
    access: Access,
    owner: ClassId,
}

impl Symbols<'_> {
    fn outermost(&self, class: ClassId) -> ClassId {
        self.classes[class]
            .place
            .class
            .map_or(class, |outer| self.outermost(outer))
    }

    /// Whether code at `place` may use a member of `owner`.
    ///
    /// The library may use any member. A program cannot use the library's private and package-private members.
    pub(crate) fn is_accessible(&self, access: Access, owner: ClassId, place: &Place) -> bool {
        let is_in_same_top_level_class = || {
            place
                .class
                .is_some_and(|class| self.outermost(class) == self.outermost(owner))
        };
        match access {
            _ if self.is_library(place.unit) => true,
            // A private member is private to the whole top-level class, so nested classes share it (JLS 6.6.1).
            Access::Private => is_in_same_top_level_class(),
            Access::Package => !self.is_library_class(owner),
            Access::Protected | Access::Public => true,
        }
    }

    /// Whether `subclass` inherits a member of `owner`. The library counts as one package, and the program as another.
    pub(crate) fn is_inherited(&self, access: Access, owner: ClassId, subclass: ClassId) -> bool {
        match access {
            Access::Private => owner == subclass,
            Access::Package => self.is_library_class(owner) == self.is_library_class(subclass),
            Access::Protected | Access::Public => true,
        }
    }

    /// The classes that may declare a member of `ty`, each before its supertypes.
    pub(crate) fn owners(&self, ty: &Type) -> Vec<ClassId> {
        self.bounds(ty)
            .iter()
            .filter_map(Type::class)
            .flat_map(|class| self.classes[class].ancestors.clone())
            .collect()
    }

    /// The nearest field of this name for whose access and owner `accepts` holds.
    pub(crate) fn find_field(
        &self,
        ty: &Type,
        name: &str,
        accepts: &dyn Fn(Access, ClassId) -> bool,
    ) -> Option<FieldId> {
        for owner in self.owners(ty) {
            for id in &self.classes[owner].fields {
                let field = &self.fields[*id];
                // A field that the compiler has added has no declaration, and no code can name it.
                let Some(declaration) = field.declaration else { continue };
                if &*field.name == name && accepts(declaration.modifiers.access, field.owner) {
                    return Some(*id);
                }
            }
        }
        None
    }

    /// Like [`Symbols::find_methods`], whatever the methods' access.
    pub(crate) fn all_methods(&self, ty: &Type, name: &str) -> Vec<MethodId> {
        self.find_methods(ty, name, &|_access, _owner| true)
    }

    /// The methods of this name for which `accepts` holds, without those that another one overrides or hides.
    pub(crate) fn find_methods(
        &self,
        ty: &Type,
        name: &str,
        accepts: &dyn Fn(Access, ClassId) -> bool,
    ) -> Vec<MethodId> {
        let mut found: Vec<MethodId> = Vec::new();
        for (index, owner) in self.owners(ty).into_iter().enumerate() {
            for id in self.classes[owner].methods.iter().copied() {
                let method = &self.methods[id];
                if &*method.declaration.name != name || !accepts(method.declaration.modifiers.access, owner) {
                    continue;
                }

                // Constructors are not inherited, and neither are the static methods of an interface (JLS 8.4.8).
                let is_interface_static = method.is_static() && self.classes[owner].is_interface();
                let is_inherited = name != CONSTRUCTOR && !is_interface_static;
                let is_declared_in_type = index == 0;
                if !is_declared_in_type && !is_inherited {
                    continue;
                }

                // Subtypes come first, so a method that overrides this one has been found already.
                if !found.iter().any(|nearer| self.supersedes(*nearer, id, ty)) {
                    found.push(id);
                }
            }
        }
        found
    }

    /// Whether `nearer` is `method` itself, or overrides or hides it. Both are methods of `receiver` with one name.
    fn supersedes(&self, nearer: MethodId, method: MethodId, receiver: &Type) -> bool {
        if nearer == method {
            return true;
        }

        let owner = self.methods[method].owner;
        let nearer_owner = self.methods[nearer].owner;
        if nearer_owner == owner {
            return false;
        }

        // If one owner extends the other, the parameters are compared with the type arguments that the subclass gives.
        // If the owners are unrelated, only `receiver` inherits both methods, so its type arguments are used.
        let compared_in =
            if self.inherits(nearer_owner, owner) { self.own_type(nearer_owner) } else { receiver.clone() };
        self.have_same_parameters(nearer, method, &compared_in)
    }

    pub(crate) fn erased_parameters(&self, signature: &Signature) -> Vec<Type> {
        signature
            .parameters
            .iter()
            .map(|parameter| self.erasure(parameter))
            .collect()
    }

    /// Whether two methods have the same erased parameters, either as declared or as members of `receiver`.
    pub(crate) fn have_same_parameters(&self, first: MethodId, second: MethodId, receiver: &Type) -> bool {
        let first_signature = &self.methods[first].signature;
        let second_signature = &self.methods[second].signature;
        if first_signature.parameters.len() != second_signature.parameters.len() {
            return false;
        }

        let as_member = |method| self.erased_parameters(&self.signature(method, receiver));
        self.erased_parameters(first_signature) == self.erased_parameters(second_signature)
            || as_member(first) == as_member(second)
    }

    /// Whether in `class`, a call of `declared` may run `method`.
    pub(crate) fn overrides(&self, method: MethodId, declared: MethodId, class: ClassId) -> bool {
        if method == declared {
            return true;
        }

        let candidate = &self.methods[method];
        let base = &self.methods[declared];
        if candidate.declaration.name != base.declaration.name || candidate.owner == base.owner {
            return false;
        }

        let can_override = !candidate.is_static() && candidate.declaration.modifiers.access > Access::Private;
        let has_same_parameters_in = |class| self.have_same_parameters(method, declared, &self.own_type(class));
        can_override
            && self.is_inherited(base.declaration.modifiers.access, base.owner, candidate.owner)
            && (has_same_parameters_in(class) || has_same_parameters_in(candidate.owner))
    }

    /// The method that a call of `declared` runs on an instance of `class`, or `None` if that is abstract.
    ///
    /// A class's method takes precedence over an interface's default method, even if it is abstract (JLS 8.4.8).
    pub(crate) fn implementation(&self, class: ClassId, declared: MethodId) -> Option<MethodId> {
        let ancestors = self.classes[class]
            .ancestors
            .iter()
            .map(|owner| &self.classes[*owner]);
        let classes = ancestors.clone().filter(|owner| !owner.is_interface());
        let interfaces = ancestors.filter(|owner| owner.is_interface());

        classes
            .chain(interfaces)
            .flat_map(|owner| &owner.methods)
            .copied()
            .find(|method| self.overrides(*method, declared, class))
            .filter(|method| !self.methods[*method].is_abstract())
    }

    /// The abstract methods that `class` does not implement.
    pub(crate) fn unimplemented(&self, class: ClassId) -> impl Iterator<Item = MethodId> {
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
    pub(crate) fn function_type(&self, ty: &Type) -> Option<Signature> {
        let class = ty.class().filter(|class| self.classes[*class].is_interface())?;
        // The `equals` that `Comparator` declares counts as implemented, since `Object` is an ancestor (JLS 9.8).
        let mut methods = self.unimplemented(class);
        let method = methods.next()?;

        // A lambda for `Consumer<? super String>` takes a `String` (JLS 9.9).
        let arguments = ty.parts().iter().map(|argument| argument.without_wildcard().clone());
        let without_wildcards = Type::Class(class, arguments.collect());

        // Any further abstract method must be one that the first overrides.
        let is_sole_method = methods.all(|other| self.overrides(method, other, class));
        if is_sole_method { Some(self.signature(method, &without_wildcards)) } else { None }
    }

    /// All declared fields and methods of a type and its supertypes.
    fn named_members(&self, ty: &Type) -> Vec<NamedMember<'_>> {
        let mut members = Vec::new();
        for owner in self.owners(ty) {
            let class = &self.classes[owner];
            for field in class.fields.iter().map(|field| &self.fields[*field]) {
                if let Some(declaration) = field.declaration {
                    members.push(NamedMember { name: &field.name, access: declaration.modifiers.access, owner });
                }
            }
            for method in class.methods.iter().map(|method| self.methods[*method].declaration) {
                members.push(NamedMember { name: &method.name, access: method.modifiers.access, owner });
            }
        }
        members
    }

    /// The error for a field, method, constructor or nested class that `place` cannot find.
    pub(crate) fn unknown_member(&self, ty: &Type, name: &Name, place: &Place) -> Message {
        let name = &**name;
        let owner = self.text(&self.erasure(ty));
        let (usable, inaccessible): (Vec<_>, Vec<_>) = self
            .named_members(ty)
            .into_iter()
            .partition(|member| self.is_accessible(member.access, member.owner, place));

        // If a usable member has the name, then a field was used as a method, or a method as a field.
        let is_array_length = matches!(ty, Type::Array(_)) && name == "length";
        let is_other_kind = is_array_length || (name != CONSTRUCTOR && usable.iter().any(|member| member.name == name));
        // An inaccessible member of the library is our implementation detail, so it is reported as unknown.
        let is_private = inaccessible
            .iter()
            .any(|member| member.name == name && !self.is_library_class(member.owner));

        if !is_other_kind && let Some(message) = self.absent_member(ty, name).or_else(|| self.newer_member(ty, name)) {
            return message;
        }
        if name == CONSTRUCTOR {
            return message!("java-no-constructor", owner);
        }
        if is_private {
            return message!("java-private", name, owner);
        }
        if is_other_kind {
            return match self.find_methods(ty, name, &|access, owner| self.is_accessible(access, owner, place))[..] {
                [] => message!("java-is-field", name, owner),
                _ => message!("java-is-method", name, owner),
            };
        }

        let message = match ty.class() {
            Some(class) if !self.is_library_class(class) => message!("java-undeclared-member", owner, name),
            Some(class) if self.package_of(class).starts_with("java.") => {
                message!("java-check-name", message = message!("java-not-in-java-17", owner, name))
            }
            _ => message!("java-check-name", message = message!("java-unknown-member", owner, name)),
        };
        let known = usable
            .iter()
            .map(|member| member.name)
            .filter(|known| *known != CONSTRUCTOR);
        message.suggesting(name, known)
    }

    /// A method's name and parameters, such as `send(ProducerRecord<K, V>)`.
    pub(crate) fn method_text(&self, method: MethodId, receiver: &Type) -> String {
        let parameters = self.signature(method, receiver).parameters;
        let method = &self.methods[method];
        // A constructor has no result type, and is shown with the name of its class.
        let name = if method.declaration.result.is_some() {
            &method.declaration.name
        } else {
            &self.classes[method.owner].declaration.name
        };
        format!("{name}({})", self.list_text(&parameters))
    }

    /// A method as the JVM writes it in the message of a NullPointerException.
    pub(crate) fn jvm_method_text(&self, receiver: &Type, method: MethodId) -> String {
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

    /// A library method that generated code relies on. Pass `parameters` to choose among overloads.
    pub(crate) fn required_method(&self, ty: &Type, name: &str, parameters: Option<&[Type]>) -> Checked<MethodId> {
        let is_meant = |id: &MethodId| parameters.is_none_or(|wanted| self.methods[*id].signature.parameters == wanted);
        self.all_methods(ty, name)
            .into_iter()
            .find(is_meant)
            .ok_or_else(|| Error::missing_in_library(name))
    }

    /// A static method of the library's own package.
    pub(crate) fn internal_method(&self, class: &str, name: &str) -> Checked<MethodId> {
        self.required_method(&Type::raw(self.required(INTERNAL_PACKAGE, class)?), name, None)
    }

    /// The first `public static main(String[])` in the program's first file.
    pub(crate) fn main_method(&self) -> Option<MethodId> {
        let arguments = [Type::Array(self.string().into())];
        let is_main = |method: &Method<'_>| {
            let declaration = method.declaration;
            let unit = self.classes[method.owner].place.unit;
            &*declaration.name == "main"
                && declaration.modifiers.access == Access::Public
                && unit == self.main_unit()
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
        with_members(members, |fixture| {
            let parameters = |ty| {
                fixture
                    .symbols
                    .function_type(&fixture.type_of(ty))
                    .map(|function| function.parameters)
            };
            assert_eq!(parameters("One<? super String>"), Some(vec![fixture.type_of("String")]));
            assert_eq!(parameters("Two"), None);
        });
    }
}
