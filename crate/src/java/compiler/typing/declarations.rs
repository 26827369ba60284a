//! Checks a class's declarations, apart from their code.

use crate::java::compiler::symbols::{ClassId, MethodId, Passed, Place, Symbols, Type};
use crate::java::compiler::{Checked, Error};
use crate::java::syntax::tree::*;
use crate::message::{Message, message};

/// All errors in the declarations of a class and of its fields and methods.
pub fn check_class(symbols: &Symbols<'_>, id: ClassId) -> Vec<Error> {
    let mut errors = Vec::new();
    let class = symbols.class(id);
    let place = symbols.inside(id);
    let declaration = class.declaration;
    errors.extend(check_annotations(symbols, &declaration.modifiers, &place).err());
    for supertype in &class.supertypes {
        errors.extend(symbols.check_bounds(supertype, declaration.at, &place).err());
    }

    // An enum must implement all abstract methods itself only if one of its constants has no class body.
    let is_plain_constant = |member: &Member| {
        let Member::Field(Variable { value: Some(value), .. }) = member else { return false };
        matches!(&value.kind, ExpressionKind::New(new) if new.constant.is_some() && new.body.is_none())
    };
    let must_implement_all = if declaration.kind == ClassKind::Enum {
        declaration.members.iter().any(is_plain_constant)
    } else {
        !class.is_abstract()
    };
    if must_implement_all && let Some(missing) = symbols.unimplemented(id).next() {
        let method = symbols.method_text(missing, &symbols.own_type(id));
        let owner = symbols.text(&Type::raw(symbols.method(missing).owner));
        errors.push(place.error(declaration.at, message!("java-unimplemented", method, of = owner)));
    }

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

    errors.extend(
        class
            .methods
            .iter()
            .filter_map(|method| check_method(symbols, *method, &place).err()),
    );
    errors
}

/// Refuses an annotation that our library lacks, such as Spring's or Lombok's, since it would change the program.
pub fn check_annotations(symbols: &Symbols<'_>, modifiers: &Modifiers, place: &Place) -> Checked<()> {
    symbols.resolve_all(&modifiers.annotations, place).map(drop)
}

fn check_method(symbols: &Symbols<'_>, id: MethodId, place: &Place) -> Checked<()> {
    let method = symbols.method(id);
    let MethodDeclaration { at, modifiers, name, result, .. } = method.declaration;
    let class = symbols.class(method.owner);
    let own_type = symbols.own_type(method.owner);
    let text = symbols.method_text(id, &own_type);
    check_annotations(symbols, modifiers, place)?;

    let is_constructor = result.is_none();
    let is_same = |other: &MethodId| {
        symbols.method(*other).declaration.name == *name && symbols.have_same_parameters(id, *other, &own_type)
    };
    if class.methods.iter().take_while(|other| **other != id).any(is_same) {
        return Err(place.error(*at, message!("java-duplicate", name = text)));
    }
    if modifiers.is_native && !symbols.is_library(place.unit) {
        return Err(place.error(*at, message!("java-unsupported", what = "`native`")));
    }
    if modifiers.is_static && is_constructor {
        return Err(place.error(*at, message!("java-misplaced", word = "static")));
    }

    // The first ancestor is the class itself.
    let inherited = class.ancestors[1..]
        .iter()
        .flat_map(|ancestor| &symbols.class(*ancestor).methods)
        .copied();
    let is_overridden = |other: &MethodId| {
        let declared = symbols.method(*other);
        !is_constructor
            && !declared.is_static()
            && symbols.is_inherited(declared.declaration.modifiers.access, declared.owner, method.owner)
            && is_same(other)
    };
    let overridden: Vec<MethodId> = inherited.filter(is_overridden).collect();

    // In a record, `@Override` may also mark an accessor (JLS 9.6.4.4).
    let has_override = modifiers
        .annotations
        .iter()
        .any(|annotation| annotation.is("Override"));
    if has_override && overridden.is_empty() && class.declaration.kind != ClassKind::Record {
        return Err(place.error(*at, overrides_nothing(symbols, id, text)));
    }

    if let Some(other) = overridden
        .into_iter()
        .find(|other| !is_valid_override(symbols, id, *other))
    {
        let owner = symbols.text(&Type::raw(symbols.method(other).owner));
        return Err(place.error(*at, message!("java-invalid-override", method = text, of = owner)));
    }
    Ok(())
}

/// The error for a method with `@Override` that overrides nothing. The overridden method may be one that we lack.
fn overrides_nothing(symbols: &Symbols<'_>, id: MethodId, text: String) -> Message {
    let method = symbols.method(id);
    let name = &method.declaration.name;
    let class = symbols.class(method.owner);

    let passed: Vec<_> = method.signature.parameters.iter().map(Passed::Value).collect();
    let absent = class
        .supertypes
        .iter()
        .find_map(|supertype| match symbols.all_methods(supertype, name)[..] {
            [] => symbols.absent_member(supertype, name),
            _ => symbols.absent_call(supertype, name, &passed, None),
        });
    if let Some(absent) = absent {
        return absent;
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
