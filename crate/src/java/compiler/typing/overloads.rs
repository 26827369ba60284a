//! Chooses among the methods of one name, by the types of the arguments (JLS 15.12.2).

use super::Inference;
use crate::java::compiler::symbols::{MethodId, Passed, Place, Signature, Symbols, Type};
use crate::java::syntax::tree::CONSTRUCTOR;
use crate::message::{Message, message};
use crate::sorting::SharedSort;

/// The methods that a call may mean.
pub struct Candidates {
    methods: Vec<MethodId>,
    receiver: Type,
    type_arguments: Vec<Type>,
}

/// What is known about an argument before a method is selected.
pub enum ArgumentType<'t> {
    /// The type of a value, and the types of its branches if a parameter converts each separately.
    Value(&'t Type, &'t [Type]),
    /// The result of a generic call, which has unknowns.
    Call(&'t Type),
    Function(&'t Shape),
    /// An argument with an error, which fits any parameter.
    Invalid,
}

/// What a lambda or method reference requires of an interface, whatever the types (JLS 15.12.2.1).
pub struct Shape {
    /// The numbers of parameters that it can take. Empty if it can take any.
    pub arities: Vec<usize>,
    pub may_be_void: bool,
    pub may_have_result: bool,
}

pub enum Resolution {
    Selected(Selected),
    Tie(Tie),
}

/// Methods between which the types of the arguments do not decide, although the bodies of lambdas may.
pub struct Tie {
    /// The methods, each after its rank, with the lowest rank first. The rank is the number of its parameters that are
    /// `void` functional interfaces, so a method that uses a lambda's result is preferred.
    pub methods: Vec<(usize, MethodId)>,
    pub phase: Phase,
    /// The error if the lambdas do not decide either.
    pub ambiguity: Message,
}

pub struct Selected {
    pub method: MethodId,
    /// The method's signature, with unknowns for its type parameters.
    pub signature: Signature,
    /// Whether its last parameter takes the remaining arguments.
    pub is_spread: bool,
    /// Whether the method applies only because a wildcard was leniently accepted for a specific type.
    pub is_guess: bool,
}

/// A phase of the search for an overload.
///
/// A later phase counts only if no method applies in an earlier one, so `list.remove(1)` takes an index.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Phase {
    /// Arguments are neither boxed nor unboxed.
    Strict,
    Boxing,
    /// Arguments may be boxed, and a variadic parameter takes any number of them.
    Spread,
}

fn parameter_at(signature: &Signature, index: usize, is_spread: bool) -> &Type {
    let last = signature.parameters.len() - 1;
    if is_spread && index >= last { &signature.parameters[last].parts()[0] } else { &signature.parameters[index] }
}

impl Selected {
    /// The type that the argument with this index must have.
    pub fn parameter(&self, index: usize) -> &Type {
        parameter_at(&self.signature, index, self.is_spread)
    }
}

impl Shape {
    pub fn fits(&self, Signature { parameters, result, .. }: &Signature) -> bool {
        let arity_fits = self.arities.is_empty() || self.arities.contains(&parameters.len());
        let result_fits = if *result == Type::Void { self.may_be_void } else { self.may_have_result };
        arity_fits && result_fits
    }
}

impl ArgumentType<'_> {
    fn known(&self) -> Option<&Type> {
        match self {
            ArgumentType::Value(of, _) | ArgumentType::Call(of) => Some(of),
            ArgumentType::Function(_) | ArgumentType::Invalid => None,
        }
    }

    fn passed(&self) -> Passed<'_> {
        match self {
            ArgumentType::Value(of, _) | ArgumentType::Call(of) => Passed::Value(of),
            ArgumentType::Invalid => Passed::Value(&Type::Null),
            ArgumentType::Function(shape) => Passed::Function(&shape.arities),
        }
    }

    fn fits(&self, symbols: &Symbols<'_>, inference: &mut Inference, parameter: &Type, may_box: bool) -> bool {
        match *self {
            ArgumentType::Invalid => true,
            ArgumentType::Value(of, branches) => {
                // For a conditional, the type of the whole is tried before those of the branches, because their type
                // arguments were inferred without a target. Primitives must be converted branch by branch.
                let may_convert_whole = branches
                    .iter()
                    .all(|of| of.is_reference() && parameter.is_reference());
                let mark = inference.mark();
                if may_convert_whole && inference.is_convertible(symbols, of, parameter, may_box) {
                    return true;
                }

                inference.undo(mark);
                !branches.is_empty()
                    && branches
                        .iter()
                        .all(|of| inference.is_convertible(symbols, of, parameter, may_box))
            }
            ArgumentType::Function(shape) => match inference.function_type(symbols, parameter) {
                Some(signature) => shape.fits(&signature),
                None => matches!(parameter, Type::Unknown(_)),
            },
            ArgumentType::Call(of) if parameter.is_reference() => {
                inference.is_convertible(symbols, of, parameter, may_box)
            }
            // A primitive parameter cannot be a bound. So the call's result is resolved tentatively, to see if it
            // unboxes.
            ArgumentType::Call(of) => {
                let mark = inference.mark();
                let is_open = inference.is_open(of);
                let result = inference.resolve(symbols, of);
                inference.undo(mark);

                let may_be_any_type = is_open && matches!(of, Type::Unknown(_));
                may_box && (may_be_any_type || inference.is_convertible_with_boxing(symbols, &result, parameter))
            }
        }
    }
}

impl Candidates {
    pub fn new(methods: Vec<MethodId>, receiver: Type, type_arguments: Vec<Type>) -> Candidates {
        Candidates { methods, receiver, type_arguments }
    }

    /// The candidates that Kafka 4 still has, or `None` if it has all of them or none.
    pub fn without_removed(&self, symbols: &Symbols<'_>) -> Option<Candidates> {
        let methods: Vec<_> = self
            .methods
            .iter()
            .copied()
            .filter(|method| !symbols.method(*method).is_removed())
            .collect();
        if methods.is_empty() || methods == self.methods {
            return None;
        }

        Some(Candidates::new(methods, self.receiver.clone(), self.type_arguments.clone()))
    }

    /// Selects a method for these arguments, and keeps the bounds that they give to its unknowns.
    pub fn resolve(
        &self,
        symbols: &Symbols<'_>,
        inference: &mut Inference,
        arguments: &[ArgumentType<'_>],
    ) -> Result<Resolution, Message> {
        for phase in [Phase::Strict, Phase::Boxing, Phase::Spread] {
            let mut applicable = Vec::new();
            for method in &self.methods {
                let mark = inference.mark();
                match self.apply(symbols, inference, *method, arguments, phase) {
                    // A sole candidate needs no comparison, so its bounds are kept.
                    Some(selected) if self.methods.len() == 1 => return Ok(Resolution::Selected(selected)),
                    Some(_) => applicable.push(*method),
                    None => {}
                }
                inference.undo(mark);
            }
            if !applicable.is_empty() {
                return self.choose_among(symbols, inference, &applicable, arguments, phase);
            }
        }

        let found = arguments.iter().map(|argument| {
            argument
                .known()
                .map_or_else(|| "lambda".into(), |of| symbols.text(of))
        });
        let found = found.collect::<Vec<_>>().join(", ");
        let methods = self.list(symbols, &self.methods);
        Err(self
            .absent(symbols, arguments)
            .unwrap_or_else(|| message!("java-no-overload", found, methods)))
    }

    /// Chooses among the methods that are applicable in `phase`, of which there is at least one.
    fn choose_among(
        &self,
        symbols: &Symbols<'_>,
        inference: &mut Inference,
        applicable: &[MethodId],
        arguments: &[ArgumentType<'_>],
        phase: Phase,
    ) -> Result<Resolution, Message> {
        let methods = self.most_specific(symbols, applicable, arguments, phase);
        let [(_, method)] = methods[..] else {
            // Without lambdas the tie cannot be broken. The call may then mean an overload that our library lacks.
            let has_no_lambda = arguments.iter().all(|argument| argument.known().is_some());
            let absent = if has_no_lambda { self.absent(symbols, arguments) } else { None };
            let ambiguity = absent.unwrap_or_else(|| self.ambiguity(symbols, applicable));
            return Ok(Resolution::Tie(Tie { methods, phase, ambiguity }));
        };

        // The method is applied again, because the search has undone its bounds. If it applies only by a guess, javac
        // might select another of the applicable methods.
        match self.apply(symbols, inference, method, arguments, phase) {
            Some(selected) if applicable.len() == 1 || !selected.is_guess => Ok(Resolution::Selected(selected)),
            _ => Err(self.ambiguity(symbols, applicable)),
        }
    }

    /// The error if the arguments fit an overload that our library lacks, or that Kafka has removed.
    fn absent(&self, symbols: &Symbols<'_>, arguments: &[ArgumentType<'_>]) -> Option<Message> {
        // The library implements the constructors of `String` as static methods called `create`.
        let name = match &*symbols.method(*self.methods.first()?).declaration.name {
            "create" if self.receiver == symbols.string() => CONSTRUCTOR,
            name => name,
        };
        let passed: Vec<_> = arguments.iter().map(ArgumentType::passed).collect();
        symbols.absent_call(&self.receiver, name, &passed, Some(self.list(symbols, &self.methods)))
    }

    /// Applies a method to the arguments, or returns `None` if it is not applicable in that phase.
    ///
    /// Either way it may have added bounds.
    pub fn apply(
        &self,
        symbols: &Symbols<'_>,
        inference: &mut Inference,
        id: MethodId,
        arguments: &[ArgumentType<'_>],
        phase: Phase,
    ) -> Option<Selected> {
        let method = symbols.method(id);
        let is_spread = phase == Phase::Spread;
        let guesses = inference.guesses();
        let count = method.signature.parameters.len();
        let arity_fits = if is_spread {
            method.declaration.is_variadic && arguments.len() + 1 >= count
        } else {
            arguments.len() == count
        };
        if !arity_fits {
            return None;
        }

        let mut signature = symbols.signature(id, &self.receiver);
        if !method.type_parameters.is_empty() {
            // The method's type parameters are replaced first, and the receiver's afterwards. In a recursive call, the
            // receiver's type arguments may mention the method's own parameters, which must then not be replaced.
            let as_member = |declared: &Type| {
                if method.is_static() {
                    declared.clone()
                } else {
                    symbols.member_type(declared, method.owner, &self.receiver)
                }
            };
            if symbols
                .violated_bound(&method.type_parameters, &self.type_arguments)
                .is_some()
            {
                return None;
            }

            let values = if self.type_arguments.len() == method.type_parameters.len() {
                self.type_arguments.clone()
            } else {
                inference.unknowns_for(symbols, &method.type_parameters, &as_member)
            };
            signature = method
                .signature
                .map(&mut |declared| as_member(&symbols.substitute(declared, &method.type_parameters, &values)));
        }

        let may_box = phase != Phase::Strict;
        for (index, argument) in arguments.iter().enumerate() {
            if !argument.fits(symbols, inference, parameter_at(&signature, index, is_spread), may_box) {
                return None;
            }
        }
        Some(Selected { method: id, signature, is_spread, is_guess: inference.guesses() > guesses })
    }

    /// The most specific methods: those whose parameters every other applicable method would accept (JLS 15.12.2.5).
    ///
    /// They are ranked as in [`Tie::methods`].
    fn most_specific(
        &self,
        symbols: &Symbols<'_>,
        applicable: &[MethodId],
        arguments: &[ArgumentType<'_>],
        phase: Phase,
    ) -> Vec<(usize, MethodId)> {
        let is_spread = phase == Phase::Spread;
        let signatures: Vec<Signature> = applicable
            .iter()
            .map(|method| symbols.signature(*method, &self.receiver))
            .collect();
        let is_function = |index: usize| matches!(arguments.get(index), Some(ArgumentType::Function(_)));

        let is_as_specific = |signature: &Signature, other: &Signature| {
            let count = arguments
                .len()
                .max(signature.parameters.len())
                .max(other.parameters.len());
            (0..count).all(|index| {
                let parameter = parameter_at(signature, index, is_spread);
                let other = parameter_at(other, index, is_spread);
                // For a lambda, unrelated interfaces such as `Runnable` and `Callable` are equally specific.
                symbols.is_erased_subtype(parameter, other)
                    || (is_function(index) && !symbols.is_erased_subtype(other, parameter))
            })
        };

        let best = applicable
            .iter()
            .zip(&signatures)
            .filter(|(_, signature)| signatures.iter().all(|other| is_as_specific(signature, other)));

        // A lambda with a value prefers `Callable` to `Runnable`, so fewer `void` interfaces rank first.
        let voids = |signature: &Signature| {
            let functions = signature.parameters.iter().filter_map(|of| symbols.function_type(of));
            functions.filter(|function| function.result == Type::Void).count()
        };
        let mut best: Vec<(usize, MethodId)> = best.map(|(method, signature)| (voids(signature), *method)).collect();
        best.shared_sort();
        best
    }

    fn list(&self, symbols: &Symbols<'_>, methods: &[MethodId]) -> Message {
        const SHOWN_MAX: usize = 8;
        let texts = methods
            .iter()
            .take(SHOWN_MAX)
            .map(|method| format!("`{}`", symbols.method_text(*method, &self.receiver)));
        let mut items: Vec<Message> = texts.map(Message::verbatim).collect();
        if methods.len() > SHOWN_MAX {
            items.push(Message::verbatim("…"));
        }
        Message::list(items)
    }

    fn ambiguity(&self, symbols: &Symbols<'_>, methods: &[MethodId]) -> Message {
        message!("java-ambiguous", methods = self.list(symbols, methods))
    }

    /// The reason why the selected method cannot be called from `place`, if there is one.
    pub fn refusal(
        &self,
        symbols: &Symbols<'_>,
        place: &Place,
        id: MethodId,
        arguments: &[ArgumentType<'_>],
    ) -> Option<Message> {
        let method = symbols.method(id);
        let of = &self.receiver;
        if method.is_removed() {
            let passed: Vec<_> = method.signature.parameters.iter().map(Passed::Value).collect();
            let release = symbols
                .removed_in(of, &method.declaration.name, &passed)
                .unwrap_or_default();
            return Some(message!("java-removed", release, name = symbols.method_text(id, of)));
        }

        if !symbols.is_library(place.unit) && is_missing_clone(symbols, id, of) {
            return Some(message!("java-absent", name = format!("{}.clone", symbols.text(&symbols.erasure(of)))));
        }

        // If an argument's type is a type variable that is out of scope, its real type is unknown here. The wrong one
        // of the program's overloads may then have been selected.
        let is_unsure = self.methods.len() > 1
            && !symbols.is_library_class(method.owner)
            && arguments
                .iter()
                .filter_map(ArgumentType::known)
                .any(|of| is_out_of_scope(symbols, place, of));
        is_unsure.then(|| self.ambiguity(symbols, &self.methods))
    }
}

/// Whether a call selects the `clone` of `Object` only because our library lacks an override.
///
/// On a JVM, classes such as `HashMap` and `Date` have one.
fn is_missing_clone(symbols: &Symbols<'_>, method: MethodId, receiver: &Type) -> bool {
    let method = symbols.method(method);
    let may_override = |class| {
        symbols.is_library_class(class)
            && !symbols.class(class).is_interface()
            && symbols.package_of(class) != "java.lang"
    };
    method.owner == symbols.object_class()
        && &*method.declaration.name == "clone"
        && symbols.owners(receiver).into_iter().any(may_override)
}

/// Whether `of` is a type variable that is not in scope at `place`.
///
/// That happens because the type of an inner class does not record the type arguments of its outer class. Its members'
/// types therefore keep the outer class's variables.
fn is_out_of_scope(symbols: &Symbols<'_>, place: &Place, of: &Type) -> bool {
    let Type::Variable(variable) = of else { return false };
    symbols.find_simple(&symbols.variable(*variable).name, place).as_ref() != Some(of)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::java::compiler::fixture::with_members;

    /// `expected` is the type of a call of `m` with arguments of these types, or `None` if it is an error.
    fn assert_call(methods: &str, arguments: &str, expected: Option<&str>) {
        with_members(methods, |fixture| {
            let types: Vec<_> = arguments
                .split_whitespace()
                .map(|name| fixture.type_of(name))
                .collect();
            let values: Vec<_> = types.iter().map(|of| ArgumentType::Value(of, &[])).collect();
            let candidates = Candidates::new(fixture.methods("m"), fixture.type_of("Test"), Vec::new());
            let mut inference = Inference::default();
            let result = match candidates.resolve(fixture.symbols, &mut inference, &values) {
                Ok(Resolution::Selected(selected)) => {
                    Some(inference.resolve(fixture.symbols, &selected.signature.result))
                }
                _ => None,
            };
            assert_eq!(result, expected.map(|name| fixture.type_of(name)), "{methods} with {arguments}");
        });
    }

    #[test]
    fn widening_wins_over_boxing_and_that_over_variable_arity() {
        assert_call("Integer m(Integer a); long m(long a);", "int", Some("long"));
        assert_call("int m(int a); Object m(Object a);", "Integer", Some("Object"));
        assert_call("int m(int... a); Object m(Object a);", "int", Some("Object"));
        assert_call("int m(int... a); Object m(Object a);", "", Some("int"));
    }

    #[test]
    fn the_most_specific_method_wins_if_there_is_one() {
        assert_call("Object m(Object a); Number m(Number a);", "Long", Some("Number"));
        assert_call("double m(double a); float m(float a);", "long", Some("float"));
        assert_call("int m(int a, long b); int m(long a, int b);", "int int", None);
    }

    #[test]
    fn type_arguments_are_inferred_from_the_arguments() {
        assert_call("<T> List<T> m(T a);", "int", Some("List<Integer>"));
        assert_call("<T> T m(T a, T b);", "Exception Error", Some("Throwable"));
        assert_call("<T> T m(Iterable<? super T> a);", "List<Number>", Some("Number"));
        assert_call("<T> T m(T... a);", "int[]", Some("int[]"));
        assert_call("<T> T m(List<T> a, List<T> b);", "List<Long> List<Number>", None);
        assert_call("<T extends Number> T m(T a);", "String", None);
    }
}
