//! Subtyping, and the inference of type arguments.
//!
//! A type argument that is being inferred is called an unknown (an inference variable in the JLS). Each subtype test
//! that involves an unknown records a lower or upper bound for it, and [`Inference::resolve`] later chooses a type
//! within the bounds.
//!
//! Take `List<Number> list = List.of(1)`, with an unknown `E`. The argument gives `E` the lower bound `Integer`. The
//! assignment needs `List<E>` to be a subtype of `List<Number>`, so `E` gets the value `Number`, which is within that
//! bound. With `var list`, `E` would be resolved from its bounds, to `Integer`.
//!
//! To try an overload, take a [`Inference::snapshot`], and [`Inference::roll_back`] to it if the overload does not fit.
//!
//! Wildcards are checked more leniently than by javac, so an invalid program may be accepted. Such a lenient match is
//! called a guess. A call is refused if a guess could make it select another overload than javac would.
//!
//! Subtype tests are a part of the compiler's work, which is limited. The count of all that work is kept here too.

use crate::java::compiler::symbols::{Signature, Symbols, Type};

/// The limit for nested checks, since generic types can grow without end.
const DEPTH_MAX: usize = 48;
/// The limit for the work of a whole compilation, in units of one subtype test or one instruction. That much work takes
/// under a second.
const WORK_MAX: usize = 3_000_000;
/// The work that one expression counts as.
pub(crate) const EXPRESSION_WORK: usize = 10;
/// The work that a lambda or a local class counts as. Overloads can make the compiler try one many times.
pub(crate) const CLASS_WORK: usize = 1_000;

#[derive(Default)]
pub(crate) struct Inference {
    /// The state of each unknown, by the index in its [`Type::Unknown`].
    unknowns: Vec<Bounds>,
    /// Each changed unknown with its bounds before the change, for [`Inference::roll_back`].
    trail: Vec<(usize, Bounds)>,
    /// The unknowns whose value is being chosen.
    resolving: Vec<usize>,
    /// The depth of the recursion, which is limited to `DEPTH_MAX`.
    depth: usize,
    /// The work so far, which is limited to `WORK_MAX`.
    work: usize,
    /// The number of guesses so far.
    guesses: usize,
}

#[derive(Clone, Default)]
struct Bounds {
    value: Option<Type>,
    lower: Vec<Type>,
    upper: Vec<Type>,
}

impl Inference {
    /// A copy with all that has been inferred so far. It cannot be rolled back to an earlier snapshot.
    pub(crate) fn fork(&self) -> Inference {
        Inference { unknowns: self.unknowns.clone(), work: self.work, ..Inference::default() }
    }

    /// Adds an unknown for each type parameter in `variables`, with that parameter's bounds.
    ///
    /// A bound may mention type parameters of the method's class. `as_member` replaces those by the receiver's type
    /// arguments.
    pub(crate) fn unknowns_for(
        &mut self,
        symbols: &Symbols<'_>,
        variables: &[Type],
        as_member: &dyn Fn(&Type) -> Type,
    ) -> Vec<Type> {
        let first = self.unknowns.len();
        self.unknowns.resize(first + variables.len(), Bounds::default());
        let unknowns: Vec<Type> = (first..self.unknowns.len()).map(Type::Unknown).collect();

        for (variable, unknown) in variables.iter().zip(&unknowns) {
            let Type::Variable(index) = variable else { continue };
            for bound in &symbols.type_variable(*index).bounds {
                let bound = symbols.substitute(&as_member(bound), variables, &unknowns);
                self.require_subtype(symbols, unknown, &bound);
            }
        }
        unknowns
    }

    /// The number of guesses so far: how often a wildcard was accepted where a specific type is required.
    pub(crate) fn guesses(&self) -> usize {
        self.guesses
    }

    /// Identifies the current bounds of all unknowns, for [`Inference::roll_back`].
    pub(crate) fn snapshot(&self) -> usize {
        self.trail.len()
    }

    /// Undoes every change of bounds and values since `snapshot`.
    pub(crate) fn roll_back(&mut self, snapshot: usize) {
        for (unknown, bounds) in self.trail.drain(snapshot..).rev() {
            self.unknowns[unknown] = bounds;
        }
    }

    /// Adds to the work of the compilation, and returns true if that now exceeds the limit.
    pub(crate) fn add_work(&mut self, work: usize) -> bool {
        self.work = self.work.saturating_add(work);
        self.work > WORK_MAX
    }

    /// The bounds of an unknown, to be changed. Their current state is saved for [`Inference::roll_back`].
    fn change(&mut self, unknown: usize) -> &mut Bounds {
        self.trail.push((unknown, self.unknowns[unknown].clone()));
        &mut self.unknowns[unknown]
    }

    /// The value of an unknown that has one, and otherwise the type itself.
    pub(crate) fn current(&self, ty: &Type) -> Type {
        let mut current = ty;
        while let Type::Unknown(unknown) = current
            && let Some(value) = &self.unknowns[*unknown].value
        {
            current = value;
        }
        current.clone()
    }

    /// Runs a recursive check. Past the limits of depth and work, the check counts as passed.
    fn nested(&mut self, check: impl FnOnce(&mut Inference) -> bool) -> bool {
        self.depth += 1;
        let is_over_limit = self.depth > DEPTH_MAX || self.add_work(1);
        let holds = is_over_limit || check(self);
        self.depth -= 1;
        holds
    }

    /// Tests for a subtype like [`Inference::require_subtype`], but adds no bound if the test fails.
    pub(crate) fn try_subtype(&mut self, symbols: &Symbols<'_>, sub: &Type, sup: &Type) -> bool {
        let snapshot = self.snapshot();
        let is_subtype = self.require_subtype(symbols, sub, sup);
        if !is_subtype {
            self.roll_back(snapshot);
        }
        is_subtype
    }

    /// Adds the bounds that make `sub` a subtype of `sup`, and returns whether it can be one.
    ///
    /// A raw type fits any type arguments (unchecked conversion, JLS 5.1.9).
    fn require_subtype(&mut self, symbols: &Symbols<'_>, sub: &Type, sup: &Type) -> bool {
        let sub = self.current(&symbols.readable(sub));
        let sup = self.current(sup.without_wildcard());
        self.nested(|this| this.require_subtype_step(symbols, &sub, &sup))
    }

    /// One step of [`Inference::require_subtype`]. Neither type is an unknown that has a value.
    fn require_subtype_step(&mut self, symbols: &Symbols<'_>, sub: &Type, sup: &Type) -> bool {
        if sub == sup {
            return true;
        }
        // A primitive type is a subtype only of a wider primitive type.
        if !sup.is_reference() {
            return *sub != Type::Null && symbols.is_erased_subtype(sub, sup);
        }
        if !sub.is_reference() {
            return false;
        }
        if *sub == Type::Null || *sup == symbols.object() {
            return true;
        }

        match (sub, sup) {
            (Type::Unknown(_), _) | (_, Type::Unknown(_)) => self.add_bound(symbols, sub, sup),
            // An array of primitives is a subtype only of the same array type, and equal types have returned above.
            (Type::Array(sub_element), Type::Array(sup_element)) => {
                sub_element.is_reference()
                    && sup_element.is_reference()
                    && self.require_subtype(symbols, sub_element, sup_element)
            }
            (Type::Array(_), _) => sup.class().is_some() && symbols.is_erased_subtype(sub, sup),
            (_, Type::Class(class, formal_arguments)) => {
                // `ArrayList<String>` is compared with `List<T>` as its ancestor `List<String>`. A raw type has no
                // arguments, and so gives no pairs.
                let Some(ancestor) = symbols.as_ancestor(sub, *class) else { return false };
                let mut pairs = ancestor.parts().iter().zip(formal_arguments.iter());
                pairs.all(|(actual, formal)| self.require_contained(symbols, actual, formal))
            }
            // A declared type variable is compared by its first bound.
            (Type::Variable(variable), _) => {
                self.require_subtype(symbols, &symbols.type_variable(*variable).bounds[0], sup)
            }
            _ => false,
        }
    }

    /// Adds the bounds that make the type argument `formal` contain the type argument `actual`, as `? extends Number`
    /// contains `Integer` (JLS 4.5.1). Returns whether it can.
    fn require_contained(&mut self, symbols: &Symbols<'_>, actual: &Type, formal: &Type) -> bool {
        let has_unknowns = formal.has_unknowns() || actual.has_unknowns();
        match (actual, formal) {
            // This is the lenient case: without unknowns, any wildcard is accepted. It counts as a guess if an
            // upper-bounded wildcard is passed where a specific type is required.
            (Type::Wildcard { is_lower, .. }, _) if !has_unknowns => {
                if !is_lower && !matches!(formal, Type::Wildcard { .. }) {
                    self.guesses += 1;
                }
                true
            }
            (_, Type::Wildcard { bound, is_lower: true }) => self.require_subtype(symbols, bound, actual),
            (_, Type::Wildcard { bound, .. }) => self.require_subtype(symbols, actual, bound),
            // A wildcard is accepted here too. The test serves only to record a bound.
            (Type::Wildcard { bound, .. }, _) => {
                self.try_subtype(symbols, bound, formal);
                true
            }
            _ => self.require_same(symbols, actual, formal),
        }
    }

    /// Gives unknowns the values that make two types equal, and returns whether they can be.
    fn require_same(&mut self, symbols: &Symbols<'_>, first: &Type, second: &Type) -> bool {
        let first = self.current(first);
        let second = self.current(second);
        self.nested(|this| match (&first, &second) {
            _ if first == second => true,
            (Type::Array(first), Type::Array(second)) => this.require_same(symbols, first, second),
            // Two wildcards always pass. Their bounds are compared only for what that says about unknowns.
            (Type::Wildcard { bound: first, .. }, Type::Wildcard { bound: second, .. }) => {
                this.require_same(symbols, first, second);
                true
            }
            (wildcard @ Type::Wildcard { .. }, other) | (other, wildcard @ Type::Wildcard { .. }) => {
                this.require_contained(symbols, wildcard, other)
            }
            (Type::Unknown(unknown), other) | (other, Type::Unknown(unknown)) => this.set(symbols, *unknown, other),
            (Type::Class(first_class, first_arguments), Type::Class(second_class, second_arguments)) => {
                let mut pairs = first_arguments.iter().zip(second_arguments.iter());
                first_class == second_class && pairs.all(|(first, second)| this.require_same(symbols, first, second))
            }
            _ => false,
        })
    }

    /// Records that `sub` is a subtype of `sup`, where at least one is an unknown. Returns whether that can hold.
    ///
    /// Each lower bound of an unknown must be a subtype of each upper one (JLS 18.3.1).
    fn add_bound(&mut self, symbols: &Symbols<'_>, sub: &Type, sup: &Type) -> bool {
        if let Type::Unknown(unknown) = *sub {
            let holds = self.add_upper_bound(symbols, unknown, sup);
            if !holds {
                return false;
            }
        }

        match *sup {
            Type::Unknown(unknown) => self.add_lower_bound(symbols, unknown, sub),
            _ => true,
        }
    }

    /// Gives an unknown an upper bound, and returns whether that agrees with its other bounds.
    fn add_upper_bound(&mut self, symbols: &Symbols<'_>, unknown: usize, bound: &Type) -> bool {
        let upper_bounds = &self.unknowns[unknown].upper;
        if upper_bounds.contains(bound) {
            return true;
        }
        if upper_bounds
            .iter()
            .any(|other| symbols.exclude_each_other(bound, other))
        {
            return false;
        }

        self.change(unknown).upper.push(bound.clone());
        let lower_bounds = self.unknowns[unknown].lower.clone();
        lower_bounds
            .iter()
            .all(|lower| self.require_subtype(symbols, lower, bound))
    }

    /// Gives an unknown a lower bound, and returns whether that agrees with its upper bounds.
    fn add_lower_bound(&mut self, symbols: &Symbols<'_>, unknown: usize, bound: &Type) -> bool {
        if self.unknowns[unknown].lower.contains(bound) {
            return true;
        }

        self.change(unknown).lower.push(bound.clone());
        let upper_bounds = self.unknowns[unknown].upper.clone();
        upper_bounds
            .iter()
            .all(|upper| self.require_subtype(symbols, bound, upper))
    }

    /// Whether `unknown` occurs in `ty`, directly or in the value of another unknown.
    fn mentions(&self, ty: &Type, unknown: usize) -> bool {
        ty.contains(&mut |part| match part {
            Type::Unknown(other) => {
                *other == unknown
                    || self.unknowns[*other]
                        .value
                        .as_ref()
                        .is_some_and(|value| self.mentions(value, unknown))
            }
            _ => false,
        })
    }

    /// Gives an unknown its value, and returns whether the value is within its bounds.
    fn set(&mut self, symbols: &Symbols<'_>, unknown: usize, value: &Type) -> bool {
        debug_assert!(self.unknowns[unknown].value.is_none(), "an unknown gets a value once");
        // A type argument cannot be primitive, and cannot contain itself.
        if !value.is_reference() || self.mentions(value, unknown) {
            return false;
        }

        let Bounds { lower, upper, .. } = self.unknowns[unknown].clone();
        self.change(unknown).value = Some(value.clone());
        lower.iter().all(|lower| self.require_subtype(symbols, lower, value))
            && upper.iter().all(|upper| self.require_subtype(symbols, value, upper))
    }

    /// Whether nothing is known yet about some unknown in `ty`, so that resolving it would choose an arbitrary type.
    pub(crate) fn is_unconstrained(&self, ty: &Type) -> bool {
        ty.contains(&mut |part| {
            let Type::Unknown(unknown) = part else { return false };
            let Bounds { value, lower, upper, .. } = &self.unknowns[*unknown];
            let says_nothing =
                |bound: &Type| matches!(self.current(bound), Type::Unknown(_)) || self.mentions(bound, *unknown);
            match value {
                Some(value) => self.is_unconstrained(value),
                None => lower.iter().chain(upper).all(says_nothing),
            }
        })
    }

    /// Whether `ty` is an unknown without lower bounds. In a `throws` clause, that stands for an unchecked exception
    /// (JLS 18.4).
    pub(crate) fn is_bounded_only_above(&self, ty: &Type) -> bool {
        matches!(self.current(ty), Type::Unknown(unknown) if self.unknowns[unknown].lower.is_empty())
    }

    /// Chooses a value for each unknown in `ty`.
    pub(crate) fn resolve(&mut self, symbols: &Symbols<'_>, ty: &Type) -> Type {
        symbols.replace(ty, &mut |part| match part {
            Type::Unknown(unknown) => Some(self.resolve_unknown(symbols, *unknown)),
            _ => None,
        })
    }

    /// The resolved value of an unknown, which is chosen now if it has none.
    fn resolve_unknown(&mut self, symbols: &Symbols<'_>, unknown: usize) -> Type {
        // If this unknown is already being resolved, it occurs in its own bounds, as in `T extends Comparable<T>`. That
        // occurrence becomes `?`. So does any unknown past the limits.
        if self.resolving.contains(&unknown) || self.depth > DEPTH_MAX {
            return symbols.unbounded_wildcard();
        }
        let is_over_limit = self.add_work(1);
        if is_over_limit {
            return symbols.unbounded_wildcard();
        }

        self.depth += 1;
        if self.unknowns[unknown].value.is_none() {
            self.resolving.push(unknown);
            let chosen = self.choose(symbols, unknown);
            self.resolving.pop();
            // Choosing resolves the bounds, which may already have given this unknown a value.
            if self.unknowns[unknown].value.is_none() {
                self.set(symbols, unknown, &chosen);
            }
        }

        // The unknown still has no value if `set` has refused the chosen type as primitive or as containing itself.
        let value = self.unknowns[unknown]
            .value
            .clone()
            .unwrap_or_else(|| symbols.object());
        let resolved = self.resolve(symbols, &value);
        self.depth -= 1;
        resolved
    }

    /// The value for an unknown, from its bounds.
    fn choose(&mut self, symbols: &Symbols<'_>, unknown: usize) -> Type {
        let Bounds { lower, upper, .. } = self.unknowns[unknown].clone();

        // The common supertype of the lower bounds is chosen (JLS 18.4). If there is none, or if it is outside the
        // upper bounds, the narrowest upper bound is chosen.
        let common = self
            .resolve_bounds(symbols, lower)
            .into_iter()
            .reduce(|first, second| symbols.common_type(&first, &second));
        let is_within = |chosen: &Type| upper.iter().all(|bound| symbols.is_erased_subtype(chosen, bound));
        if let Some(common) = common.filter(is_within) {
            return common;
        }

        let narrower =
            |first: Type, second: Type| if symbols.is_erased_subtype(&first, &second) { first } else { second };
        self.resolve_bounds(symbols, upper)
            .into_iter()
            .reduce(narrower)
            .unwrap_or_else(|| symbols.object())
    }

    /// Resolves the bounds of an unknown.
    ///
    /// A bound that is itself an unknown is skipped, because `add_bound` has already passed its bounds on.
    fn resolve_bounds(&mut self, symbols: &Symbols<'_>, mut bounds: Vec<Type>) -> Vec<Type> {
        bounds.retain(|bound| !matches!(self.current(bound), Type::Unknown(_)));
        for bound in &mut bounds {
            *bound = symbols.readable(&self.resolve(symbols, bound));
        }
        bounds
    }

    /// Whether a value converts to the type `to`, with boxing or unboxing if needed.
    pub(crate) fn is_convertible_with_boxing(&mut self, symbols: &Symbols<'_>, from: &Type, to: &Type) -> bool {
        self.is_convertible(symbols, from, to, /* may_box */ true)
    }

    /// Whether an argument converts to its parameter (JLS 5.3). It adds the bounds that the conversion needs.
    pub(crate) fn is_convertible(&mut self, symbols: &Symbols<'_>, from: &Type, to: &Type, may_box: bool) -> bool {
        if *from == Type::Void {
            return false;
        }

        // Widening may follow boxing or unboxing but not precede it, so an `int` is no `Long`.
        let from = if !may_box || from.is_reference() == to.is_reference() {
            from.clone()
        } else if to.is_reference() {
            symbols.boxed(from)
        } else {
            // A type that cannot be unboxed becomes `Null`, which is a subtype of no primitive type.
            symbols.unboxed(from).map_or(Type::Null, Type::Primitive)
        };
        self.require_subtype(symbols, &from, to)
    }

    /// The signature of a lambda for a parameter of this type, as far as it has been inferred.
    pub(crate) fn function_type(&self, symbols: &Symbols<'_>, interface: &Type) -> Option<Signature> {
        symbols.function_type(&self.current(interface.without_wildcard()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::java::compiler::fixture::with_members;

    #[test]
    fn an_argument_converts_as_in_javac() {
        with_members("", |fixture| {
            for (from, to, expected) in [
                ("long", "float", true),
                ("byte", "char", false),
                ("char", "short", false),
                ("int", "Number", true),
                ("int", "Long", false),
                ("Integer", "long", true),
                ("String[]", "Object[]", true),
                ("int[]", "long[]", false),
                ("List<Integer>", "List<Number>", false),
                ("List<Integer>", "Iterable<? extends Number>", true),
                ("List<Integer>", "List<? super Number>", false),
                ("List", "List<String>", true),
            ] {
                let converts = Inference::default().is_convertible_with_boxing(
                    fixture.symbols,
                    &fixture.type_of(from),
                    &fixture.type_of(to),
                );
                assert_eq!(converts, expected, "{from} to {to}");
            }
        });
    }

    #[test]
    fn a_failed_attempt_leaves_no_bound() {
        with_members("<T extends Number> void m() {}", |fixture| {
            let mut inference = Inference::default();
            let variables = &fixture.symbols.method(fixture.methods("m")[0]).type_parameters;
            let unknown = &inference.unknowns_for(fixture.symbols, variables, &Type::clone)[0];
            assert!(!inference.try_subtype(fixture.symbols, &fixture.type_of("String"), unknown));
            assert!(inference.try_subtype(fixture.symbols, &fixture.type_of("Long"), unknown));
            assert_eq!(inference.resolve(fixture.symbols, unknown), fixture.type_of("Long"));
        });
    }
}
