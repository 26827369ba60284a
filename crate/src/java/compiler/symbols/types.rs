//! Java's types, and what follows from the declarations alone: erasure, supertypes and the types of members.

use std::rc::Rc;

use super::{ClassId, MethodId, Symbols};
use crate::java::bytecode::Primitive;
use crate::java::syntax::tree::PRIMITIVES;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Type {
    Void,
    Null,
    Primitive(Primitive),
    /// A class and its type arguments. A generic class without arguments is a raw type.
    Class(ClassId, Rc<[Type]>),
    Array(Rc<Type>),
    /// A type variable such as `T`, by its index for [`Symbols::type_variable`].
    Variable(usize),
    /// A wildcard. `?` has the upper bound `Object`.
    ///
    /// Wildcards are not captured: a member's type keeps the wildcard, and is read through its bound.
    Wildcard {
        bound: Rc<Type>,
        is_lower: bool,
    },
    /// A type argument that is being inferred, by its index in the table of `Inference`.
    Unknown(usize),
}

pub(crate) const BOOLEAN: Type = Type::Primitive(Primitive::Boolean);
pub(crate) const INT: Type = Type::Primitive(Primitive::Int);

impl Type {
    pub(crate) fn raw(class: ClassId) -> Type {
        Type::Class(class, Rc::new([]))
    }

    pub(crate) fn primitive(&self) -> Option<Primitive> {
        if let Type::Primitive(primitive) = self { Some(*primitive) } else { None }
    }

    pub(crate) fn class(&self) -> Option<ClassId> {
        if let Type::Class(class, _) = self { Some(*class) } else { None }
    }

    pub(crate) fn is_reference(&self) -> bool {
        !matches!(self, Type::Void | Type::Primitive(_))
    }

    /// The type arguments of a class, the element of an array, or the bound of a wildcard.
    pub(crate) fn parts(&self) -> &[Type] {
        match self {
            Type::Class(_, arguments) => arguments,
            Type::Array(inner) | Type::Wildcard { bound: inner, .. } => std::slice::from_ref(inner),
            _ => &[],
        }
    }

    /// Whether `test` holds for this type, or for one of its parts at any depth.
    pub(crate) fn contains(&self, test: &mut dyn FnMut(&Type) -> bool) -> bool {
        test(self) || self.parts().iter().any(|part| part.contains(test))
    }

    pub(crate) fn has_unknowns(&self) -> bool {
        self.contains(&mut |part| matches!(part, Type::Unknown(_)))
    }

    /// The bound of a wildcard, whether upper or lower. Any other type stays as it is.
    pub(crate) fn without_wildcard(&self) -> &Type {
        if let Type::Wildcard { bound, .. } = self { bound } else { self }
    }
}

/// A method's types as a member of some type.
#[derive(Clone)]
pub(crate) struct Signature {
    pub parameters: Vec<Type>,
    pub result: Type,
    pub throws: Vec<Type>,
}

impl Signature {
    pub(crate) fn map(&self, change: &mut dyn FnMut(&Type) -> Type) -> Signature {
        let mut all = |types: &[Type]| types.iter().map(&mut *change).collect();
        Signature { parameters: all(&self.parameters), throws: all(&self.throws), result: change(&self.result) }
    }
}

impl Symbols<'_> {
    pub(crate) fn object_class(&self) -> ClassId {
        self.known.object
    }

    pub(crate) fn object(&self) -> Type {
        Type::raw(self.known.object)
    }

    pub(crate) fn string(&self) -> Type {
        Type::raw(self.known.string)
    }

    /// The wildcard `?`.
    pub(crate) fn unbounded_wildcard(&self) -> Type {
        Type::Wildcard { bound: self.object().into(), is_lower: false }
    }

    /// The type of `this`.
    pub(crate) fn own_type(&self, class: ClassId) -> Type {
        Type::Class(class, self.classes[class].type_parameters.as_slice().into())
    }

    pub(crate) fn boxed(&self, ty: &Type) -> Type {
        ty.primitive()
            .map_or_else(|| ty.clone(), |primitive| Type::raw(self.known.boxes[primitive as usize]))
    }

    /// The primitive type that `ty` is or boxes.
    pub(crate) fn unboxed(&self, ty: &Type) -> Option<Primitive> {
        if let Some(primitive) = ty.primitive() {
            return Some(primitive);
        }

        let class = self.erasure(ty).class()?;
        let index = self.known.boxes.iter().position(|known| *known == class)?;
        Some(PRIMITIVES[index].0)
    }

    /// The type of a value that is read from a variable of type `ty`: `? extends T` gives `T`, and `? super T` gives
    /// `Object`.
    pub(crate) fn readable(&self, ty: &Type) -> Type {
        match ty {
            Type::Wildcard { is_lower: true, .. } => self.object(),
            Type::Array(element) => Type::Array(self.readable(element).into()),
            other => other.without_wildcard().clone(),
        }
    }

    pub(crate) fn erasure(&self, ty: &Type) -> Type {
        match ty {
            Type::Class(class, arguments) if !arguments.is_empty() => Type::raw(*class),
            Type::Array(element) => Type::Array(self.erasure(element).into()),
            Type::Variable(variable) => self.erasure(&self.type_variables[*variable].bounds[0]),
            Type::Wildcard { .. } => self.erasure(&self.readable(ty)),
            Type::Unknown(_) => self.object(),
            other => other.clone(),
        }
    }

    /// Copies a type, and replaces each part for which `replacement_for` returns a type.
    pub(crate) fn replace(&self, ty: &Type, replacement_for: &mut dyn FnMut(&Type) -> Option<Type>) -> Type {
        replacement_for(ty).unwrap_or_else(|| match ty {
            Type::Class(class, arguments) if !arguments.is_empty() => Type::Class(
                *class,
                arguments
                    .iter()
                    .map(|argument| self.replace(argument, replacement_for))
                    .collect(),
            ),
            Type::Array(element) => Type::Array(self.replace(element, replacement_for).into()),
            // A wildcard cannot be the bound of another, so such a pair is merged into one. `? extends (? super T)`
            // says nothing about the type, and becomes `?`.
            Type::Wildcard { bound, is_lower } => match self.replace(bound, replacement_for) {
                Type::Wildcard { is_lower: true, .. } => self.unbounded_wildcard(),
                bound => Type::Wildcard { bound: bound.without_wildcard().clone().into(), is_lower: *is_lower },
            },
            other => other.clone(),
        })
    }

    /// Replaces each of the type `variables` in `ty` by the type at the same index of `values`.
    pub(crate) fn substitute(&self, ty: &Type, variables: &[Type], values: &[Type]) -> Type {
        self.replace(ty, &mut |part| {
            values
                .get(variables.iter().position(|variable| variable == part)?)
                .cloned()
        })
    }

    pub(crate) fn inherits(&self, class: ClassId, ancestor: ClassId) -> bool {
        self.classes[class].ancestors.contains(&ancestor)
    }

    /// The classes whose members a value of this type has.
    pub(crate) fn bounds(&self, ty: &Type) -> Vec<Type> {
        match ty {
            Type::Class(..) => vec![ty.clone()],
            Type::Variable(variable) => self.type_variables[*variable]
                .bounds
                .iter()
                .flat_map(|bound| self.bounds(bound))
                .collect(),
            Type::Wildcard { .. } => self.bounds(&self.readable(ty)),
            Type::Array(_) => vec![self.object()],
            _ => Vec::new(),
        }
    }

    /// The type `ty` as one of its supertypes. For example, `List<String>` as `Iterable` is `Iterable<String>`.
    pub(crate) fn as_ancestor(&self, ty: &Type, ancestor: ClassId) -> Option<Type> {
        let leads_there = |other: &Type| other.class().is_some_and(|class| self.inherits(class, ancestor));
        let Type::Class(class, arguments) = ty else {
            return self.as_ancestor(&self.bounds(ty).into_iter().find(leads_there)?, ancestor);
        };
        if *class == ancestor {
            return Some(ty.clone());
        }

        let supertype = self.classes[*class]
            .supertypes
            .iter()
            .find(|supertype| leads_there(supertype))?;
        self.as_ancestor(&self.as_member(supertype, *class, arguments), ancestor)
    }

    /// The type `declared`, written in the class `owner`, with `arguments` in place of that class's type parameters.
    fn as_member(&self, declared: &Type, owner: ClassId, arguments: &[Type]) -> Type {
        match &self.classes[owner].type_parameters[..] {
            [] => declared.clone(),
            // Every member of a raw type is erased, even one that uses none of its type variables (JLS 4.8).
            _ if arguments.is_empty() => self.erasure(declared),
            variables => {
                // `?` stands for a subtype of its variable's bound.
                let bounded = |(argument, variable): (&Type, &Type)| {
                    if *argument == self.unbounded_wildcard() {
                        Type::Wildcard { bound: self.erasure(variable).into(), is_lower: false }
                    } else {
                        argument.clone()
                    }
                };
                self.substitute(declared, variables, &Vec::from_iter(arguments.iter().zip(variables).map(bounded)))
            }
        }
    }

    /// The type of a member of `owner` when it is used on `receiver`: `E` of `List` is `String` for a `List<String>`.
    pub(crate) fn member_type(&self, declared: &Type, owner: ClassId, receiver: &Type) -> Type {
        let as_owner = self.as_ancestor(receiver, owner);
        as_owner.map_or_else(|| declared.clone(), |as_owner| self.as_member(declared, owner, as_owner.parts()))
    }

    pub(crate) fn signature(&self, method: MethodId, receiver: &Type) -> Signature {
        let method = &self.methods[method];
        if method.is_static() {
            return method.signature.clone();
        }
        method
            .signature
            .map(&mut |declared| self.member_type(declared, method.owner, receiver))
    }

    /// Whether `sub` is a subtype of `sup` if type arguments are ignored.
    pub(crate) fn is_erased_subtype(&self, sub: &Type, sup: &Type) -> bool {
        match (self.erasure(sub), self.erasure(sup)) {
            (Type::Class(sub, _), Type::Class(sup, _)) => self.inherits(sub, sup),
            (Type::Array(sub), Type::Array(sup)) => {
                sub == sup || (sub.is_reference() && self.is_erased_subtype(&sub, &sup))
            }
            (Type::Array(_), Type::Class(sup, _)) => {
                matches!(&*self.classes[sup].name, "java.lang.Object" | "java.lang.Cloneable" | "java.io.Serializable")
            }
            (Type::Null, sup) => sup.is_reference(),
            // Widening (JLS 5.1.2). `char` has no sign, so not even `byte` widens to it.
            (Type::Primitive(sub), Type::Primitive(sup)) => {
                sub == sup || (sub < sup && sub != Primitive::Boolean && sup != Primitive::Char)
            }
            _ => false,
        }
    }

    /// Whether an exception must be caught or declared (JLS 11.1.1).
    pub(crate) fn is_checked(&self, exception: &Type) -> bool {
        let is_a = |name| {
            self.java_lang(name)
                .is_ok_and(|ty| self.is_erased_subtype(exception, &ty))
        };
        !is_a("RuntimeException") && !is_a("Error")
    }

    /// Whether no type can be a subtype of both types. Like javac's inference, it ignores that a class is final.
    pub(crate) fn exclude_each_other(&self, first: &Type, second: &Type) -> bool {
        let is_array = |ty: &Type| matches!(ty, Type::Array(_));
        let is_interface = |ty: &Type| ty.class().is_some_and(|class| self.classes[class].is_interface());
        let is_class_or_array = |ty: &Type| ty.class().is_some() || is_array(ty);
        if !is_class_or_array(first) || !is_class_or_array(second) {
            return false;
        }
        if self.is_erased_subtype(first, second) || self.is_erased_subtype(second, first) {
            return false;
        }

        match (first, second) {
            (Type::Array(_), Type::Array(_)) => false,
            (Type::Array(_), _) | (_, Type::Array(_)) => true,
            // A type can have any number of interfaces, but only one superclass.
            _ => !is_interface(first) && !is_interface(second),
        }
    }

    /// A common supertype of two reference types.
    ///
    /// Where Java would have an intersection such as `Number & Comparable`, this keeps one part, and prefers a class.
    pub(crate) fn common_type(&self, first: &Type, second: &Type) -> Type {
        match (first, second) {
            (Type::Null, other) | (other, Type::Null) => return other.clone(),
            _ if first == second => return first.clone(),
            (Type::Array(first), Type::Array(second)) if first.is_reference() && second.is_reference() => {
                return Type::Array(self.common_type(first, second).into());
            }
            (Type::Variable(variable), other) | (other, Type::Variable(variable))
                if self.type_variables[*variable].bounds.contains(other) =>
            {
                return other.clone();
            }
            _ => {}
        }

        // Each class comes before its supertypes, so the first ancestor that both have is the most specific one.
        let class = self.erasure(first).class().unwrap_or(self.known.object);
        for ancestor in &self.classes[class].ancestors {
            if let Some(first) = self.as_ancestor(first, *ancestor)
                && let Some(second) = self.as_ancestor(second, *ancestor)
            {
                let pairs = first.parts().iter().zip(second.parts());
                return Type::Class(
                    *ancestor,
                    pairs
                        .map(|(first, second)| self.common_argument(first, second))
                        .collect(),
                );
            }
        }
        self.object()
    }

    /// A type argument that stands for both of these.
    fn common_argument(&self, first: &Type, second: &Type) -> Type {
        match (first, second) {
            _ if first == second => first.clone(),
            // A plain `Object` was most likely inferred without a target, as for `List.of()` in
            // `found ? list : List.of()`. The result then keeps the other argument as a bound.
            (other, plain) | (plain, other) if *plain == self.object() => {
                Type::Wildcard { bound: self.readable(other).into(), is_lower: true }
            }
            _ => self.unbounded_wildcard(),
        }
    }

    /// A type as javac writes it in an error.
    pub(crate) fn text(&self, ty: &Type) -> String {
        match ty {
            Type::Void => "void".into(),
            Type::Null => "null".into(),
            Type::Primitive(primitive) => PRIMITIVES[*primitive as usize].1.into(),
            Type::Class(class, arguments) => {
                match (&*self.classes[*class].declaration.name, self.classes[*class].supertypes.last()) {
                    // An anonymous class is shown as its supertype.
                    ("", Some(base)) => self.text(base),
                    (name, _) if arguments.is_empty() => name.into(),
                    (name, _) => format!("{name}<{}>", self.list_text(arguments)),
                }
            }
            Type::Array(element) => self.text(element) + "[]",
            Type::Variable(variable) => self.type_variables[*variable].name.to_string(),
            Type::Wildcard { bound, is_lower } if *ty != self.unbounded_wildcard() => {
                format!("? {} {}", if *is_lower { "super" } else { "extends" }, self.text(bound))
            }
            Type::Wildcard { .. } | Type::Unknown(_) => "?".into(),
        }
    }

    pub(crate) fn list_text(&self, types: &[Type]) -> String {
        types.iter().map(|ty| self.text(ty)).collect::<Vec<_>>().join(", ")
    }

    /// A type as the JVM writes it in the message of a NullPointerException: with its package, except for `Object` and
    /// `String`.
    pub(crate) fn jvm_text(&self, ty: &Type) -> String {
        match self.erasure(ty) {
            Type::Class(class, _) if class != self.known.object && class != self.known.string => {
                self.classes[class].name.clone()
            }
            Type::Array(element) => self.jvm_text(&element) + "[]",
            other => self.text(&other),
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::java::compiler::fixture::with_members;

    #[test]
    fn type_arguments_pass_to_supertypes_unless_the_type_is_raw() {
        with_members("interface Table<T> extends List<T[]> {}", |fixture| {
            let iterable = fixture.type_of("Iterable").class().unwrap();
            let seen = |ty| fixture.symbols.as_ancestor(&fixture.type_of(ty), iterable);
            assert_eq!(seen("Table<String>"), Some(fixture.type_of("Iterable<String[]>")));
            assert_eq!(seen("Table"), Some(fixture.type_of("Iterable")));
            assert_eq!(seen("String"), None);
        });
    }
}
