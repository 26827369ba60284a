//! Chooses among the methods of one name, by the types of the arguments (JLS 15.12.2).
//!
//! 1. In each [`Phase`] in turn, every candidate is applied to the arguments. The first phase in which some methods are
//!    applicable decides.
//! 2. Among those methods, the most specific one is selected. If there are several, the result is a [`Tie`], which the
//!    caller may break by compiling the lambdas among the arguments.
//!
//! An unknown is a type argument that is being inferred. Applying a generic method adds bounds to unknowns, so each
//! attempt is rolled back unless its method is selected.
//!
//! An *absent* overload is one that real Java or Kafka has, but our library lacks. If a call fails and fits such an
//! overload, its error says so.

use super::Inference;
use crate::basics::message::{Message, message};
use crate::basics::sorting::SharedSort;
use crate::java::compiler::symbols::{MethodId, Passed, Place, Signature, Symbols, Type};
use crate::java::syntax::tree::CONSTRUCTOR;

/// The methods that a call may mean.
pub(crate) struct Candidates {
    methods: Vec<MethodId>,
    receiver: Type,
    /// The explicit type arguments, as in `List.<String>of()`.
    type_arguments: Vec<Type>,
}

/// What is known about an argument before a method is selected.
pub(crate) enum ArgumentType<'t> {
    /// A value. For a conditional or `switch` whose branches are converted one by one, `branches` has their types.
    Value {
        ty: &'t Type,
        branches: &'t [Type],
    },
    /// The result of a generic call, which has unknowns.
    Call(&'t Type),
    Function(&'t Shape),
    /// An argument with an error, which fits any parameter.
    Invalid,
}

/// What a lambda or method reference requires of an interface, whatever the types (JLS 15.12.2.1).
pub(crate) struct Shape {
    /// The numbers of parameters that it can take. Empty if it can take any.
    pub arities: Vec<usize>,
    pub may_be_void: bool,
    pub may_have_result: bool,
}

pub(crate) enum Resolution {
    Selected(Selected),
    Tie(Tie),
}

/// Methods between which the types of the arguments do not decide, although the bodies of lambdas may.
pub(crate) struct Tie {
    /// The methods, with the lowest rank first.
    pub methods: Vec<RankedMethod>,
    pub phase: Phase,
    /// The error if the lambdas do not decide either.
    pub ambiguity: Message,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RankedMethod {
    /// The number of the method's parameters that are `void` functional interfaces. The lowest rank is preferred, so a
    /// lambda with a value is taken as a `Callable` rather than a `Runnable`.
    pub rank: usize,
    pub method: MethodId,
}

pub(crate) struct Selected {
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
pub(crate) enum Phase {
    /// Arguments are neither boxed nor unboxed.
    Strict,
    Boxing,
    /// Arguments may be boxed, and a variadic parameter takes any number of them.
    Spread,
}

/// The type of the parameter for the argument at `index`. With `is_spread`, the last parameter is an array, and each
/// remaining argument is one of its elements.
fn parameter_at(signature: &Signature, index: usize, is_spread: bool) -> &Type {
    let last = signature.parameters.len() - 1;
    if is_spread && index >= last { &signature.parameters[last].parts()[0] } else { &signature.parameters[index] }
}

impl Selected {
    /// The type that the argument with this index must have.
    pub(crate) fn parameter(&self, index: usize) -> &Type {
        parameter_at(&self.signature, index, self.is_spread)
    }
}

impl Shape {
    pub(crate) fn fits(&self, Signature { parameters, result, .. }: &Signature) -> bool {
        let arity_fits = self.arities.is_empty() || self.arities.contains(&parameters.len());
        let result_fits = if *result == Type::Void { self.may_be_void } else { self.may_have_result };
        arity_fits && result_fits
    }
}

impl ArgumentType<'_> {
    /// The argument's type, which a lambda and an invalid argument lack.
    fn known(&self) -> Option<&Type> {
        match self {
            ArgumentType::Value { ty, .. } | ArgumentType::Call(ty) => Some(ty),
            ArgumentType::Function(_) | ArgumentType::Invalid => None,
        }
    }

    /// The argument in the form in which it is compared with the overloads that our library lacks.
    fn passed(&self) -> Passed<'_> {
        match self {
            ArgumentType::Value { ty, .. } | ArgumentType::Call(ty) => Passed::Value(ty),
            ArgumentType::Invalid => Passed::Value(&Type::Null),
            ArgumentType::Function(shape) => Passed::Function(&shape.arities),
        }
    }

    /// Whether the argument can be passed for `parameter`. It may add bounds to unknowns, whatever the result.
    fn fits(&self, symbols: &Symbols<'_>, inference: &mut Inference, parameter: &Type, may_box: bool) -> bool {
        match *self {
            ArgumentType::Invalid => true,
            ArgumentType::Value { ty, branches } => value_fits(symbols, inference, ty, branches, parameter, may_box),
            ArgumentType::Function(shape) => match inference.function_type(symbols, parameter) {
                Some(signature) => shape.fits(&signature),
                // An unknown may still become a functional interface.
                None => matches!(parameter, Type::Unknown(_)),
            },
            ArgumentType::Call(ty) if parameter.is_reference() => {
                inference.is_convertible(symbols, ty, parameter, may_box)
            }
            // A primitive parameter cannot be a bound. So the call's result is resolved tentatively, to see if it
            // unboxes.
            ArgumentType::Call(ty) => {
                let snapshot = inference.snapshot();
                let is_unconstrained = inference.is_unconstrained(ty);
                let result = inference.resolve(symbols, ty);
                inference.roll_back(snapshot);

                let may_be_any_type = is_unconstrained && matches!(ty, Type::Unknown(_));
                may_box && (may_be_any_type || inference.is_convertible_with_boxing(symbols, &result, parameter))
            }
        }
    }
}

/// Whether a value of type `ty` converts to `parameter`: as a whole, or else in each of its `branches`, if it has any.
fn value_fits(
    symbols: &Symbols<'_>,
    inference: &mut Inference,
    ty: &Type,
    branches: &[Type],
    parameter: &Type,
    may_box: bool,
) -> bool {
    // A value with branches is tried as a whole first, because the type arguments of its branches were inferred without
    // a target. But where a primitive type is involved, it must be converted branch by branch.
    let has_branches = !branches.is_empty();
    let has_only_references = parameter.is_reference() && branches.iter().all(Type::is_reference);
    if !has_branches || has_only_references {
        let snapshot = inference.snapshot();
        if inference.is_convertible(symbols, ty, parameter, may_box) {
            return true;
        }
        inference.roll_back(snapshot);
    }

    has_branches
        && branches
            .iter()
            .all(|branch| inference.is_convertible(symbols, branch, parameter, may_box))
}

impl Candidates {
    pub(crate) fn new(methods: Vec<MethodId>, receiver: Type, type_arguments: Vec<Type>) -> Candidates {
        Candidates { methods, receiver, type_arguments }
    }

    /// The candidates without the methods that Kafka has removed. Returns `None` if none is removed, or all are.
    pub(crate) fn without_removed(&self, symbols: &Symbols<'_>) -> Option<Candidates> {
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
    pub(crate) fn resolve(
        &self,
        symbols: &Symbols<'_>,
        inference: &mut Inference,
        arguments: &[ArgumentType<'_>],
    ) -> Result<Resolution, Message> {
        for phase in [Phase::Strict, Phase::Boxing, Phase::Spread] {
            let mut applicable = Vec::new();
            for method in &self.methods {
                let snapshot = inference.snapshot();
                match self.apply(symbols, inference, *method, arguments, phase) {
                    // A sole candidate needs no comparison, so its bounds are kept.
                    Some(selected) if self.methods.len() == 1 => return Ok(Resolution::Selected(selected)),
                    Some(_) => applicable.push(*method),
                    None => {}
                }
                inference.roll_back(snapshot);
            }
            if !applicable.is_empty() {
                return self.choose_among(symbols, inference, &applicable, arguments, phase);
            }
        }

        // No method is applicable in any phase.
        let argument_texts = arguments.iter().map(|argument| {
            argument
                .known()
                .map_or_else(|| "lambda".into(), |ty| symbols.text(ty))
        });
        let found = argument_texts.collect::<Vec<_>>().join(", ");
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
        let [RankedMethod { method, .. }] = methods[..] else {
            // Without lambdas the tie cannot be broken. The call may then mean an overload that our library lacks.
            let has_no_lambda = arguments.iter().all(|argument| argument.known().is_some());
            let absent = if has_no_lambda { self.absent(symbols, arguments) } else { None };
            let ambiguity = absent.unwrap_or_else(|| self.ambiguity(symbols, applicable));
            return Ok(Resolution::Tie(Tie { methods, phase, ambiguity }));
        };

        // The method is applied again, because the search has rolled back its bounds. If it applies only because a
        // wildcard was leniently accepted, javac might select another of the applicable methods.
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
    pub(crate) fn apply(
        &self,
        symbols: &Symbols<'_>,
        inference: &mut Inference,
        id: MethodId,
        arguments: &[ArgumentType<'_>],
        phase: Phase,
    ) -> Option<Selected> {
        let method = symbols.method(id);
        let is_spread = phase == Phase::Spread;
        let guesses_before = inference.guesses();
        let parameter_count = method.signature.parameters.len();
        let arity_fits = if is_spread {
            // The variadic parameter may get no argument.
            method.declaration.is_variadic && arguments.len() + 1 >= parameter_count
        } else {
            arguments.len() == parameter_count
        };
        if !arity_fits {
            return None;
        }

        let signature = self.instantiate(symbols, inference, id)?;

        let may_box = phase != Phase::Strict;
        for (index, argument) in arguments.iter().enumerate() {
            if !argument.fits(symbols, inference, parameter_at(&signature, index, is_spread), may_box) {
                return None;
            }
        }
        Some(Selected { method: id, signature, is_spread, is_guess: inference.guesses() > guesses_before })
    }

    /// The method's signature in this call. Its type parameters are replaced by the explicit type arguments, or else by
    /// new unknowns. Returns `None` if an explicit type argument is outside its bounds.
    fn instantiate(&self, symbols: &Symbols<'_>, inference: &mut Inference, id: MethodId) -> Option<Signature> {
        let method = symbols.method(id);
        let type_parameters = &method.type_parameters;
        if type_parameters.is_empty() {
            return Some(symbols.signature(id, &self.receiver));
        }
        if symbols
            .violated_bound(type_parameters, &self.type_arguments)
            .is_some()
        {
            return None;
        }

        // This replaces the type parameters of the method's class by the receiver's type arguments.
        let as_member = |declared: &Type| {
            if method.is_static() {
                declared.clone()
            } else {
                symbols.member_type(declared, method.owner, &self.receiver)
            }
        };
        let type_arguments = if self.type_arguments.len() == type_parameters.len() {
            self.type_arguments.clone()
        } else {
            inference.unknowns_for(symbols, type_parameters, &as_member)
        };

        // The method's type parameters are replaced first, and those of its class afterwards. In a recursive call, the
        // receiver's type arguments may mention the method's own type parameters, which must then not be replaced.
        let mut instantiate =
            |declared: &Type| as_member(&symbols.substitute(declared, type_parameters, &type_arguments));
        Some(method.signature.map(&mut instantiate))
    }

    /// The most specific methods: those whose parameters every other applicable method would accept (JLS 15.12.2.5).
    ///
    /// They are sorted by their rank.
    fn most_specific(
        &self,
        symbols: &Symbols<'_>,
        applicable: &[MethodId],
        arguments: &[ArgumentType<'_>],
        phase: Phase,
    ) -> Vec<RankedMethod> {
        let is_spread = phase == Phase::Spread;
        let signatures: Vec<Signature> = applicable
            .iter()
            .map(|method| symbols.signature(*method, &self.receiver))
            .collect();
        let is_function = |index: usize| matches!(arguments.get(index), Some(ArgumentType::Function(_)));

        let is_as_specific = |signature: &Signature, other: &Signature| {
            // The counts differ only for variadic methods, whose last parameter is then repeated as needed.
            let count = arguments
                .len()
                .max(signature.parameters.len())
                .max(other.parameters.len());
            (0..count).all(|index| {
                let parameter = parameter_at(signature, index, is_spread);
                let other_parameter = parameter_at(other, index, is_spread);
                // For a lambda, unrelated interfaces such as `Runnable` and `Callable` are equally specific.
                symbols.is_erased_subtype(parameter, other_parameter)
                    || (is_function(index) && !symbols.is_erased_subtype(other_parameter, parameter))
            })
        };

        let mut ranked = Vec::new();
        for (method, signature) in applicable.iter().zip(&signatures) {
            if signatures.iter().all(|other| is_as_specific(signature, other)) {
                let functions = signature.parameters.iter().filter_map(|ty| symbols.function_type(ty));
                let rank = functions.filter(|function| function.result == Type::Void).count();
                ranked.push(RankedMethod { rank, method: *method });
            }
        }
        ranked.shared_sort();
        ranked
    }

    /// The methods as a list for an error message.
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
    pub(crate) fn refusal(
        &self,
        symbols: &Symbols<'_>,
        place: &Place,
        id: MethodId,
        arguments: &[ArgumentType<'_>],
    ) -> Option<Message> {
        let method = symbols.method(id);
        let receiver = &self.receiver;
        if method.is_removed() {
            let passed: Vec<_> = method.signature.parameters.iter().map(Passed::Value).collect();
            let release = symbols
                .removed_in(receiver, &method.declaration.name, &passed)
                .unwrap_or_default();
            return Some(message!("java-removed", release, name = symbols.method_text(id, receiver)));
        }

        if !symbols.is_library(place.unit) && is_missing_clone(symbols, id, receiver) {
            return Some(message!("java-absent", name = format!("{}.clone", symbols.text(&symbols.erasure(receiver)))));
        }

        // If an argument's type is a type variable that is out of scope, its real type is unknown here. The wrong one
        // of the program's overloads may then have been selected.
        let is_unsure = self.methods.len() > 1
            && !symbols.is_library_class(method.owner)
            && arguments
                .iter()
                .filter_map(ArgumentType::known)
                .any(|ty| is_out_of_scope(symbols, place, ty));
        if is_unsure { Some(self.ambiguity(symbols, &self.methods)) } else { None }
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

/// Whether `ty` is a type variable that is not in scope at `place`.
///
/// That happens because the type of an inner class does not record the type arguments of its outer class. Its members'
/// types therefore keep the outer class's variables.
fn is_out_of_scope(symbols: &Symbols<'_>, place: &Place, ty: &Type) -> bool {
    let Type::Variable(variable) = ty else { return false };
    symbols
        .find_simple(&symbols.type_variable(*variable).name, place)
        .as_ref()
        != Some(ty)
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
            let values: Vec<_> = types
                .iter()
                .map(|ty| ArgumentType::Value { ty, branches: &[] })
                .collect();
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
