//! Checks a class's declarations, apart from their code: annotations, duplicate members, unimplemented methods and
//! overrides.

use crate::basics::message::{Message, message};
use crate::java::compiler::symbols::{ClassId, MethodId, Passed, Place, Symbols, Type};
use crate::java::compiler::{Checked, Error};
use crate::java::syntax::tree::*;

/// All errors in the declarations of a class and of its fields and methods.
pub(crate) fn check_class(symbols: &Symbols<'_>, id: ClassId) -> Vec<Error> {
    let mut errors = Vec::new();
    let class = symbols.class(id);
    let place = symbols.inside(id);
    let declaration = class.declaration;
    errors.extend(check_annotations(symbols, &declaration.modifiers, &place).err());
    for supertype in &class.supertypes {
        errors.extend(symbols.check_bounds(supertype, declaration.at, &place).err());
    }

    if must_implement_all(symbols, id)
        && let Some(missing) = symbols.unimplemented(id).next()
    {
        let method = symbols.method_text(missing, &symbols.own_type(id));
        let owner = symbols.text(&Type::raw(symbols.method(missing).owner));
        errors.push(place.error(declaration.at, message!("java-unimplemented", method, of = owner)));
    }

    // The fields that the compiler has added have no declaration, and are left out.
    let fields: Vec<&Variable> = class
        .fields
        .iter()
        .filter_map(|field| symbols.field(*field).declaration)
        .collect();
    for (index, field) in fields.iter().enumerate() {
        errors.extend(check_annotations(symbols, &field.modifiers, &place).err());
        if fields[..index].iter().any(|earlier| earlier.name == field.name) {
            errors.push(place.error(field.at, message!("java-duplicate", name = &*field.name)));
        }
    }

    for method in &class.methods {
        errors.extend(check_method(symbols, *method, &place).err());
    }
    errors
}

/// Whether a class must have an implementation of each abstract method.
///
/// An enum may leave that to the class bodies of its constants, but only if each constant has one.
fn must_implement_all(symbols: &Symbols<'_>, id: ClassId) -> bool {
    let class = symbols.class(id);
    if class.declaration.kind != ClassKind::Enum {
        return !class.is_abstract();
    }

    // The parser has turned each constant into a field whose value is a `new` expression.
    let is_constant_without_body = |member: &Member| {
        let Member::Field(Variable { value: Some(value), .. }) = member else { return false };
        matches!(&value.kind, ExpressionKind::New(new) if new.constant.is_some() && new.body.is_none())
    };
    class.declaration.members.iter().any(is_constant_without_body)
}

/// Refuses an annotation that our library lacks, such as Spring's or Lombok's, since it would change the program.
pub(crate) fn check_annotations(symbols: &Symbols<'_>, modifiers: &Modifiers, place: &Place) -> Checked<()> {
    symbols.resolve_all(&modifiers.annotations, place).map(drop)
}

/// Fails with the first error in the declaration of a method or constructor.
fn check_method(symbols: &Symbols<'_>, id: MethodId, place: &Place) -> Checked<()> {
    let method = symbols.method(id);
    let MethodDeclaration { at, modifiers, result, .. } = method.declaration;
    let class = symbols.class(method.owner);
    let text = symbols.method_text(id, &symbols.own_type(method.owner));
    check_annotations(symbols, modifiers, place)?;

    let is_constructor = result.is_none();
    let mut earlier_methods = class.methods.iter().take_while(|other| **other != id);
    if earlier_methods.any(|other| have_same_signature(symbols, id, *other)) {
        return Err(place.error(*at, message!("java-duplicate", name = text)));
    }
    if modifiers.is_native && !symbols.is_library(place.unit) {
        return Err(place.error(*at, message!("java-unsupported", what = "`native`")));
    }
    if modifiers.is_static && is_constructor {
        return Err(place.error(*at, message!("java-misplaced", word = "static")));
    }

    let overridden = if is_constructor { Vec::new() } else { overridden_methods(symbols, id) };
    let has_override_annotation = modifiers
        .annotations
        .iter()
        .any(|annotation| annotation.is("Override"));
    // In a record, `@Override` may also mark an accessor (JLS 9.6.4.4).
    if has_override_annotation && overridden.is_empty() && class.declaration.kind != ClassKind::Record {
        return Err(place.error(*at, overrides_nothing(symbols, id, text)));
    }

    for other in overridden {
        if !is_valid_override(symbols, id, other) {
            let owner = symbols.text(&Type::raw(symbols.method(other).owner));
            return Err(place.error(*at, message!("java-invalid-override", method = text, of = owner)));
        }
    }
    Ok(())
}

/// Whether `other` has the name and the parameters of the method `id`, as a member of that method's class.
fn have_same_signature(symbols: &Symbols<'_>, id: MethodId, other: MethodId) -> bool {
    let method = symbols.method(id);
    symbols.method(other).declaration.name == method.declaration.name
        && symbols.have_same_parameters(id, other, &symbols.own_type(method.owner))
}

/// The inherited instance methods that have the signature of the method `id`.
fn overridden_methods(symbols: &Symbols<'_>, id: MethodId) -> Vec<MethodId> {
    let class = symbols.method(id).owner;
    let mut overridden = Vec::new();
    // The first ancestor is the class itself.
    for ancestor in &symbols.class(class).ancestors[1..] {
        for &other in &symbols.class(*ancestor).methods {
            let declared = symbols.method(other);
            if !declared.is_static()
                && symbols.is_inherited(declared.declaration.modifiers.access, declared.owner, class)
                && have_same_signature(symbols, id, other)
            {
                overridden.push(other);
            }
        }
    }
    overridden
}

/// The error for a method with `@Override` that overrides nothing. `text` is how a message names the method.
///
/// The method may override one that the real supertype has and our library lacks. The error then says so.
fn overrides_nothing(symbols: &Symbols<'_>, id: MethodId, text: String) -> Message {
    let method = symbols.method(id);
    let name = &method.declaration.name;
    let class = symbols.class(method.owner);

    let passed: Vec<_> = method.signature.parameters.iter().map(Passed::Value).collect();
    for supertype in &class.supertypes {
        // Our version of the supertype lacks either every method of this name, or only this overload.
        let absent = if symbols.all_methods(supertype, name).is_empty() {
            symbols.absent_member(supertype, name)
        } else {
            let available_overloads = None;
            symbols.absent_call(supertype, name, &passed, available_overloads)
        };
        if let Some(absent) = absent {
            return absent;
        }
    }

    let names_no_supertype = class.declaration.superclass.is_none() && class.declaration.interfaces.is_empty();
    if names_no_supertype && !class.is_local {
        message!("java-no-supertype", method = text)
    } else {
        message!("java-overrides-nothing", method = text)
    }
}

/// An override may narrow the result and the checked exceptions, and widen the access (JLS 8.4.8.3).
fn is_valid_override(symbols: &Symbols<'_>, id: MethodId, overridden: MethodId) -> bool {
    let method = symbols.method(id);
    let modifiers = &method.declaration.modifiers;
    let base = symbols.signature(overridden, &symbols.own_type(method.owner));
    let base_modifiers = &symbols.method(overridden).declaration.modifiers;

    let result = &method.signature.result;
    let result_fits =
        *result == base.result || (result.is_reference() && symbols.is_erased_subtype(result, &base.result));
    let modifiers_fit = !modifiers.is_static && !base_modifiers.is_final && modifiers.access >= base_modifiers.access;
    let is_declared = |thrown: &Type| {
        !symbols.is_checked(thrown)
            || base
                .throws
                .iter()
                .any(|declared| symbols.is_erased_subtype(thrown, declared))
    };
    result_fits && modifiers_fit && method.signature.throws.iter().all(is_declared)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::java::compiler::fixture::with_members;

    #[test]
    fn a_subclass_is_checked_against_what_it_inherits() {
        for (members, is_valid) in [
            ("public Long m() { return null; }", true),
            ("", false),
            ("Number m() { return null; }", false),
            ("public Object m() { return null; }", false),
            ("public Number m() throws Exception { return null; }", false),
            ("public Number m() throws Error { return null; }", true),
            ("public Number m() { return null; } void n(List<Long> a) {} void n(List<Byte> a) {}", false),
            ("public Number m() { return null; } static C() {}", false),
        ] {
            // The fixture puts these declarations into an interface called `Test`.
            with_members(&format!("Number m(); class C implements Test {{ {members} }}"), |fixture| {
                assert_eq!(
                    check_class(fixture.symbols, fixture.type_of("C").class().unwrap()).is_empty(),
                    is_valid,
                    "{members}"
                );
            });
        }
    }
}
