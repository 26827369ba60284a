//! Declarations for unit tests, with a library so small that parsing it takes no time.

use super::symbols::{MethodId, Place, Symbols, Type};
use crate::java::syntax::parse;
use crate::java::syntax::tree::{ClassDeclaration, Member};

const LIBRARY: &str = "package java.lang;
    public class Object { public native boolean equals(Object other); }
    public final class String {}
    public final class Boolean {}
    public final class Character {}
    public abstract class Number {}
    public final class Byte extends Number {}
    public final class Short extends Number {}
    public final class Integer extends Number {}
    public final class Long extends Number {}
    public final class Float extends Number {}
    public final class Double extends Number {}
    public class Throwable {}
    public class Error extends Throwable {}
    public class Exception extends Throwable {}
    public class RuntimeException extends Exception {}
    public interface Iterable<T> {}
    public interface List<E> extends Iterable<E> {}";

pub(crate) struct Fixture<'a> {
    pub symbols: &'a Symbols<'a>,
    place: Place,
}

/// Runs `test` on a program that is `interface Test` with these members.
pub(crate) fn with_members(members: &str, test: impl FnOnce(Fixture<'_>)) {
    let units = [LIBRARY, &format!("interface Test {{ {members} }}")].map(|text| parse(text, &[]).unwrap());
    let no_members = ClassDeclaration::default();
    let mut symbols = Symbols::of_library(&units[..1], &no_members).unwrap();
    symbols.add_program(&units[1..]).unwrap();
    test(Fixture { symbols: &symbols, place: symbols.inside(symbols.required("", "Test").unwrap()) });
}

impl Fixture<'_> {
    /// A type as it is written inside `Test`.
    pub(crate) fn type_of(&self, text: &str) -> Type {
        let unit = parse(&format!("class C {{ {text} x; }}"), &[]).unwrap();
        let Member::Field(field) = &unit.classes[0].members[0] else { panic!("{text} is no type") };
        self.symbols.declared_type(field, &self.place).unwrap()
    }

    pub(crate) fn inside(&self, class: &str) -> Place {
        self.symbols.inside(self.type_of(class).class().unwrap())
    }

    pub(crate) fn methods(&self, name: &str) -> Vec<MethodId> {
        self.symbols.all_methods(&self.type_of("Test"), name)
    }
}
