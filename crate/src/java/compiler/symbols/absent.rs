//! Explains names that real Java or Kafka has, or once had, but that our class library lacks.
//!
//! The library's `steplog/absent.txt` lists such names. With it, an error can say "removed in Kafka 4.0" or "not
//! available here", and not blame the user for a typo. The file is searched as text, and only after a name or a call
//! has failed to resolve.
//!
//! Each row is `OWNER|ENTRIES[|RELEASE[|SUCCESSOR]]`. For example, we lack all classes of `java.awt`, and our
//! `DataInputStream` lacks a supertype and two methods:
//!
//! ```text
//! java.awt|*
//! java.io.DataInputStream|:DataInput readChar readFully(byte[],int,int)
//! ```
//!
//! Two other lists are consulted too. [`foreign_name`] explains the names of other libraries, and [`newer_class`] those
//! of Java releases after 17.

use super::foreign::foreign_name;
use super::newer::{newer, newer_class};
use super::{ClassId, Place, Symbols, Type};
use crate::basics::message::{Message, message};
use crate::basics::spelling::is_typo;
use crate::java::syntax::tree::{CONSTRUCTOR, Import, Name, primitive_named};

/// The packages in which a class name of one word, such as `Scanner`, is looked up although it has no import.
/// A name from another package, such as `Order`, more often means a class of the listing itself.
const COMMON_PACKAGES: [&str; 5] =
    ["java.io", "java.time", "java.util", "java.util.concurrent", "org.apache.kafka.common"];

/// The limit for the parts of a qualified name. No real name has as many, and each part costs a search.
const NAME_PARTS_MAX: usize = 16;

/// A line of `absent.txt`, which lists classes of a package, or members of a class.
#[derive(Clone, Copy)]
struct Row<'a> {
    /// The full name of the package or class.
    owner: &'a str,
    /// The classes or members, separated by spaces. A method has its parameters, as in `poll(long)`. `:Name` is a
    /// supertype, and `*` stands for all classes of a package.
    entries: &'a str,
    /// The Kafka release that removed the entries. Without one, they exist but our library lacks them.
    release: Option<&'a str>,
    /// The code to use instead.
    successor: Option<&'a str>,
}

/// What a call passes for a parameter.
pub(crate) enum Passed<'t> {
    Value(&'t Type),
    /// A lambda or method reference, with the numbers of parameters that it can take. Empty if it can take any.
    Function(&'t [usize]),
}

impl<'a> Row<'a> {
    fn entries(self) -> impl Iterator<Item = &'a str> {
        self.entries.split(' ')
    }

    /// Whether the row has an entry of this name, whatever its parameters.
    fn has(self, name: &str) -> bool {
        self.entries().any(|entry| entry.split('(').next() == Some(name))
    }

    /// The error for a use of `name`, which this row lists. `available_overloads` are those that our library has.
    fn error(self, name: &str, available_overloads: Option<Message>) -> Message {
        let successor = self.successor.map(|code| Message::verbatim(format!("`{code}`")));
        let alternative = successor.or(available_overloads);
        let removal = self.release.map(|release| message!("java-removed", release, name));
        match (removal, alternative) {
            (Some(message), Some(instead)) => message!("java-use-instead", message, instead),
            (Some(message), None) => message!("java-no-successor", message),
            (None, Some(instead)) => message!("java-absent-overload", name, instead),
            (None, None) => foreign_name(name).unwrap_or_else(|| message!("java-absent", name)),
        }
    }
}

impl<'a> Symbols<'a> {
    /// The rows of the packages or classes for whose name `is_wanted` holds.
    fn rows(&self, is_wanted: &dyn Fn(&str) -> bool) -> Vec<Row<'a>> {
        let row = |line: &'a str| {
            let mut fields = line.split('|');
            let owner = fields.next().filter(|owner| is_wanted(owner))?;
            Some(Row { owner, entries: fields.next()?, release: fields.next(), successor: fields.next() })
        };
        // The text of `absent.txt` is kept as one of the library's files.
        let text = self.units.iter().find_map(|unit| unit.absent.as_deref());
        text.unwrap_or_default().lines().filter_map(row).collect()
    }

    /// The rows that may list this member of a type.
    fn rows_for_member(&self, ty: &Type, member: &str) -> Vec<Row<'a>> {
        // These are the classes whose members the type has: its own class, and then that class's ancestors.
        let mut owners = self.owners(ty);
        // While an `extends` clause is resolved, `owners` is still empty, so the class itself is added.
        owners.extend(ty.class());
        if member == CONSTRUCTOR {
            // Constructors are not inherited, so only the class itself counts, which is the first owner.
            owners.truncate(1);
        }
        owners.retain(|class| self.is_library_class(*class));

        self.rows(&|owner| owners.iter().any(|class| self.classes[*class].name == owner))
    }

    fn member_text(&self, ty: &Type, name: &str) -> String {
        let owner = self.text(&self.erasure(ty));
        if name == CONSTRUCTOR { format!("new {owner}") } else { format!("{owner}.{name}") }
    }

    /// The error for a field, method or nested class, if the real class has or had one of this name.
    pub(crate) fn absent_member(&self, ty: &Type, name: &str) -> Option<Message> {
        let row = self.rows_for_member(ty, name).into_iter().find(|row| row.has(name))?;
        Some(row.error(&self.member_text(ty, name), None))
    }

    /// The error for a call, if the real class has or had a method that takes these arguments.
    ///
    /// `available_overloads` are those that our library has.
    pub(crate) fn absent_call(
        &self,
        ty: &Type,
        name: &str,
        passed: &[Passed<'_>],
        available_overloads: Option<Message>,
    ) -> Option<Message> {
        // These two overloads were added in Java 19, and our library is that of Java 17.
        if let ("sleep" | "join", [argument]) = (name, passed)
            && self.is_real_subtype(ty, "Thread")
            && self.fits(argument, "Duration")
        {
            return Some(newer(&format!("Thread.{name}(Duration)"), 19));
        }

        let (row, parameters) = self.absent_overload(ty, name, passed)?;
        Some(row.error(&format!("{}({})", self.member_text(ty, name), parameters.join(", ")), available_overloads))
    }

    /// The release that removed the method of this call.
    pub(crate) fn removed_in(&self, ty: &Type, name: &str, passed: &[Passed<'_>]) -> Option<&'a str> {
        let (row, _) = self.absent_overload(ty, name, passed)?;
        row.release
    }

    /// The first listed overload that takes these arguments, as its row and the types of its parameters.
    fn absent_overload(&self, ty: &Type, name: &str, passed: &[Passed<'_>]) -> Option<(Row<'a>, Vec<&'a str>)> {
        for row in self.rows_for_member(ty, name) {
            if let Some(parameters) = row
                .entries()
                .find_map(|entry| self.fitting_parameters(entry, name, passed))
            {
                return Some((row, parameters));
            }
        }
        None
    }

    /// The parameter types of an entry, if it is a method called `name` that takes these arguments.
    fn fitting_parameters(&self, entry: &'a str, name: &str, passed: &[Passed<'_>]) -> Option<Vec<&'a str>> {
        let list = entry.strip_prefix(name)?.strip_prefix('(')?.strip_suffix(')')?;
        let parameters: Vec<&str> = list.split_terminator(',').collect();
        let variadic_element = parameters.last().and_then(|last| last.strip_suffix("..."));
        let fixed = if variadic_element.is_some() { &parameters[..parameters.len() - 1] } else { &parameters[..] };
        if passed.len() < fixed.len() {
            return None;
        }

        let fits = |(index, argument): (usize, &Passed<'_>)| match (fixed.get(index), variadic_element) {
            (Some(parameter), _) => self.fits(argument, parameter),
            // A variadic parameter takes single elements, or an array of them.
            (None, Some(element)) => self.fits(argument, element) || self.fits(argument, &format!("{element}[]")),
            (None, None) => false,
        };
        if !passed.iter().enumerate().all(fits) {
            return None;
        }

        // A functional interface is listed with its arity. The result is for a message, so `Function/1` becomes
        // `Function`.
        Some(
            parameters
                .iter()
                .filter_map(|parameter| parameter.split('/').next())
                .collect(),
        )
    }

    /// Whether an argument fits a parameter, by erased types and with boxing.
    ///
    /// A functional interface is listed with its number of parameters, as in `Function/1`.
    fn fits(&self, passed: &Passed<'_>, parameter: &str) -> bool {
        let (type_name, arity) = parameter.split_once('/').unwrap_or((parameter, ""));
        match (passed, primitive_named(type_name)) {
            // A lambda fits only a functional interface. Any other parameter has an empty arity, which does not parse.
            (Passed::Function(arities), _) => arity
                .parse()
                .is_ok_and(|arity| arities.is_empty() || arities.contains(&arity)),
            // A type that is still being inferred fits anything, and `null` fits any reference type.
            (Passed::Value(Type::Unknown(_)), _) | (Passed::Value(Type::Null), None) => true,
            (Passed::Value(ty), Some(wanted)) => self
                .unboxed(ty)
                .is_some_and(|found| self.is_erased_subtype(&Type::Primitive(found), &Type::Primitive(wanted))),
            (Passed::Value(ty), None) => self.is_real_subtype(&self.boxed(ty), type_name),
        }
    }

    /// Whether `ty` has a supertype of this simple name on a real JVM, even if it lacks that supertype in our library.
    pub(super) fn is_real_subtype(&self, ty: &Type, name: &str) -> bool {
        let is_named = |class: &ClassId| &*self.classes[*class].declaration.name == name;
        match (ty, name.strip_suffix("[]")) {
            (Type::Array(element), Some(element_name)) => self.is_real_subtype(element, element_name),
            (Type::Primitive(_), _) => self.text(ty) == name,
            _ => self.owners(ty).iter().any(is_named) || self.lacks_supertype(ty, name),
        }
    }

    /// Whether the real class has a supertype of this simple name that ours lacks.
    fn lacks_supertype(&self, ty: &Type, name: &str) -> bool {
        self.absent_member(ty, &format!(":{name}")).is_some()
    }

    /// The error for a value that cannot be converted.
    pub(crate) fn incompatible(&self, from: &Type, to: &Type) -> Message {
        let found = self.text(from);
        let wanted = self.text(to);
        if self.lacks_supertype(from, &self.text(&self.erasure(to))) {
            message!("java-absent", name = format!("{found} implements {wanted}"))
        } else {
            message!("java-incompatible", found, wanted)
        }
    }

    /// The error for a qualified name that does not resolve.
    pub(super) fn unknown_qualified(&self, path: &[Name], place: &Place) -> Message {
        let name = path.join(".");
        // The longest prefix that is a known class or package explains why the next part of the name is missing.
        for length in (1..path.len().min(NAME_PARTS_MAX)).rev() {
            let owner = &path[..length];
            let member = &path[length];
            if let Some(ty) = self.find_type(owner, place) {
                return self.unknown_member(&ty, member, place);
            }

            if let Some(message) = self.missing_in_package(&owner.join("."), member, &name, place) {
                return message;
            }
        }

        // No prefix is known. The name may be a misspelling of a class with the same simple name.
        let namesake = path
            .last()
            .and_then(|last| self.importable(last, place))
            .map(|class| &self.classes[class].name);
        if let Some(nearest) = namesake.filter(|known| is_typo(&name, known)) {
            return message!("did-you-mean", message = message!("java-no-such-class", name), nearest);
        }
        foreign_name(&name).unwrap_or_else(|| message!("java-other-library", name))
    }

    /// The error for `member`, which follows `package` in the qualified name `name`. Returns `None` if we know too
    /// little about the package to explain it.
    fn missing_in_package(&self, package: &str, member: &Name, name: &str, place: &Place) -> Option<Message> {
        // A member in lower case is a subpackage, about which the rows of `package` say nothing.
        let is_class_name = member.starts_with(char::is_uppercase);
        let rows = if is_class_name { self.rows(&|owner| owner == package) } else { Vec::new() };
        if let Some(row) = rows.iter().find(|row| row.has(member)) {
            return Some(row.error(name, None));
        }
        if let Some(message) = newer_class(member) {
            return Some(message);
        }
        if let Some(row) = rows.iter().find(|row| row.has("*")) {
            // The package's classes are not listed, so only the package is known to be real.
            return Some(foreign_name(name).unwrap_or_else(|| row.error(&format!("{package}.*"), None)));
        }

        // Only a row without a release shows that the package exists today.
        let package_exists = rows.iter().any(|row| row.release.is_none());
        if !package_exists {
            return None;
        }

        // The package's classes are either in our library or in the rows. This one is in neither, so its name is wrong.
        let message = message!("java-not-in-package", package, name = &**member);
        Some(match self.importable(member, place) {
            Some(class) => message!("java-write-instead", message, code = self.classes[class].name),
            None => self.suggesting_class(message!("java-check-name", message), member, place),
        })
    }

    /// The error for a wildcard import of a package that belongs to another library, or that we lack as a whole.
    pub(super) fn absent_package(&self, package: &str) -> Option<Message> {
        let name = format!("{package}.*");
        if let Some(message) = foreign_name(&name) {
            return Some(message);
        }

        let has_class = self.units.iter().any(|unit| unit.package == package);
        let is_absent = !has_class && self.rows(&|owner| owner == package).iter().any(|row| row.has("*"));
        if is_absent { Some(message!("java-absent", name)) } else { None }
    }

    /// The error for a simple class name that `absent.txt` lists, if the listing probably means that class.
    pub(super) fn absent_class(&self, name: &str, imports: &[Import]) -> Option<Message> {
        // By convention, this is the name of a variable or a constant.
        if !name.starts_with(char::is_uppercase) || name.contains('_') {
            return None;
        }

        // The rows of packages are those whose owner has no capital letter.
        let mut rows = self.rows(&|owner| !owner.contains(char::is_uppercase));
        // `contains` is only a quick test before `has`, which splits the row into its entries.
        rows.retain(|row| row.entries.contains(name) && row.has(name));
        let is_imported = |row: &&Row<'_>| {
            row.owner == "java.lang" || imports.iter().any(|import| import.path.join(".") == row.owner)
        };
        // Without an import, the name must have several words, such as `FileReader`, or be from a common package.
        let is_likely =
            |row: &&Row<'_>| name.matches(char::is_uppercase).count() > 1 || COMMON_PACKAGES.contains(&row.owner);

        let row = rows
            .iter()
            .find(is_imported)
            .or_else(|| rows.iter().find(is_likely))?;
        Some(row.error(&format!("{}.{name}", row.owner), None))
    }
}
