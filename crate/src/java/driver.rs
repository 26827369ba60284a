//! Drives a compilation from listings to a program.
//!
//! A listing is a piece of Java code on a page. It may be a fragment: statements or members without a class.
//!
//! [`Library::read`] splits each listing into its top-level parts, which gives its [`Outline`]. [`Listings`] then
//! completes each to a whole file, parses the files, and passes them to the compiler.
//!
//! The compiler calls a parsed file a unit. It numbers the library's files first, and the listings after them. Its
//! errors are mapped back to the listings here, with a correction where one is known.

use std::cell::RefCell;
use std::rc::Rc;

use serde::Serialize;

use super::compiler::{self, CommonCode, Declarations, Error, Generation, Unresolved, Usage};
use super::correction::{Correction, add_imports, correct, relies_on_waiting};
use super::fragment::{Completed, Context, Listing, split_public_classes};
use super::syntax::tree::{Access, Position, Removal, Unit};
use super::syntax::{self, Outline, SyntaxError};
use super::{Bytecode, INTERNAL_PACKAGE, Source, dependencies};
use crate::basics::message::{Message, message};
use crate::basics::sorting::SharedSort;

const ERRORS_MAX: usize = 20;
/// The limit for the tokens of all sources, which is about 3,000 lines. Some work grows with the square of their
/// number.
pub(super) const TOKENS_MAX: usize = 30_000;

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct CompileError {
    /// An index into the sources.
    pub source: usize,
    /// The line, counted from 1.
    pub line: u32,
    /// The column, counted in characters from 1.
    pub column: u32,
    pub message: Message,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub correction: Option<Correction>,
    #[serde(skip)]
    pub unresolved: Option<Box<Unresolved>>,
}

impl CompileError {
    /// The errors of a compilation that has failed as a whole: one error, at the start of the first source.
    pub(crate) fn at_start(message: Message) -> Vec<CompileError> {
        vec![CompileError { source: 0, line: 1, column: 1, message, correction: None, unresolved: None }]
    }

    pub(crate) fn at(&self) -> Position {
        Position { line: self.line, column: self.column }
    }
}

/// The class library, parsed and resolved once for every compilation.
pub(crate) struct Library {
    /// The names of the library's files. In the compiler these are the first units, and the sources follow them.
    names: Vec<String>,
    declarations: Rc<Declarations>,
    /// The compiled code that all programs start from. It is generated step by step, and no program holds a reference
    /// to it until it is complete.
    common: RefCell<Rc<CommonCode>>,
}

/// Takes the library's files one at a time, so that a page can yield between them.
#[derive(Default)]
pub(crate) struct LibraryBuilder {
    names: Vec<String>,
    units: Vec<Unit>,
}

/// Sources that are compiled together, each in a [`Context`]. Only the first is a program. Of the others only the
/// classes count, whatever their packages.
pub(crate) struct Listings<'a> {
    library: &'a Library,
    pub sources: &'a [Source],
    pub outlines: Vec<Outline<'a>>,
}

/// The step that takes the parsed files: it checks them, generates their code, or finds completions.
type Backend<'a, T> = dyn FnMut(&Declarations, Vec<Unit>) -> Result<T, Vec<Error>> + 'a;

impl LibraryBuilder {
    pub(crate) fn parse(&mut self, file: String, text: &str) -> Result<(), Message> {
        let failed = |SyntaxError { at, message }| message!("java-library-error", file, line = at.line, message);
        self.units.push(match file.as_str() {
            // This file is not Java. It lists the names that the real libraries have and ours lacks.
            "steplog/absent.txt" => Unit { absent: Some(text.into()), ..Unit::default() },
            _ => syntax::parse(text, &[]).map_err(failed)?,
        });
        self.names.push(file);
        Ok(())
    }

    pub(crate) fn build(self) -> Result<Library, Message> {
        let LibraryBuilder { names, units } = self;
        let failed = |Error { unit, at, message, .. }| {
            message!("java-library-error", file = names.get(unit).map_or("", String::as_str), line = at.line, message)
        };
        let declarations = Rc::new(Declarations::of(units).map_err(failed)?);
        let common = RefCell::new(Rc::new(CommonCode::of(&declarations).map_err(failed)?));
        Ok(Library { names, declarations, common })
    }
}

impl Library {
    /// The package and name of each top-level class that a program can use.
    pub(crate) fn public_classes(&self) -> impl Iterator<Item = (&str, &str)> {
        self.declarations
            .units()
            .iter()
            .filter(|unit| !unit.package.starts_with(INTERNAL_PACKAGE))
            .flat_map(|unit| {
                let public = unit
                    .classes
                    .iter()
                    .filter(|class| class.modifiers.access == Access::Public);
                public.map(|class| (unit.package.as_str(), &*class.name))
            })
    }

    /// The packages that have a public class of this name.
    pub(super) fn packages_with(&self, name: &str) -> impl Iterator<Item = &str> {
        self.public_classes()
            .filter(move |(_, class)| *class == name)
            .map(|(package, _)| package)
    }

    /// Outlines the sources, or fails with their syntax errors.
    pub(crate) fn read<'a>(&'a self, sources: &'a [Source]) -> Result<Listings<'a>, Vec<CompileError>> {
        let mut outlines = collect_results(self.names.len(), sources.iter().map(Outline::of))
            .map_err(|errors| self.report(errors, &[]))?;
        if outlines.iter().map(|outline| outline.tokens.len()).sum::<usize>() > TOKENS_MAX {
            return Err(CompileError::at_start(message!("java-too-complex")));
        }

        dependencies::reduce_to_classes(&mut outlines, self);
        Ok(Listings { library: self, sources, outlines })
    }

    /// Generates one function of the code that all programs share. False once nothing is left.
    pub(crate) fn generate_common(&self) -> bool {
        // `get_mut` fails only if a program shares the code, which is then complete.
        Rc::get_mut(&mut self.common.borrow_mut()).is_some_and(CommonCode::advance)
    }

    /// Generates the functions that are still missing. Returns `None` if the program has no `main` and no statements.
    pub(crate) fn finish(&self, generation: Generation) -> Result<Option<Bytecode>, Vec<CompileError>> {
        generation.finish().map_err(|errors| self.report(errors, &[]))
    }

    /// Converts the compiler's errors to those that the user sees: sorted, one for each position, with corrections.
    ///
    /// Without `listings`, no corrections are offered.
    fn report(&self, mut errors: Vec<Error>, listings: &[Listing<'_>]) -> Vec<CompileError> {
        errors.shared_sort_by_key(|error| (error.unit, error.at));
        errors.dedup_by_key(|error| (error.unit, error.at));
        let mut reported: Vec<CompileError> = errors
            .iter()
            .take(ERRORS_MAX)
            .map(|error| self.locate(error))
            .collect();

        for first_call in 0..reported.len() {
            let calls = calls_of_same_method(&errors, first_call);
            // Each group of calls is treated once, at its first call.
            if calls.first() == Some(&first_call) {
                offer_replacement(&errors, &calls, listings, &mut reported);
            }
        }

        // The first error may be due to missing imports.
        if let Some(listing) = listings.first()
            && let Some(error) = reported.first_mut()
            && error.source == 0
            && error.correction.is_none()
        {
            error.correction = add_imports(listing, error.at());
        }
        reported
    }

    /// Finds an error's position in the sources. An error in the library is reported at the start of the first source.
    fn locate(&self, Error { unit, at: Position { line, column }, message, unresolved, .. }: &Error) -> CompileError {
        let unresolved = unresolved.clone();
        if let Some(file) = self.names.get(*unit) {
            let message = message!("java-library-error", file, line, message);
            return CompileError { source: 0, line: 1, column: 1, message, correction: None, unresolved };
        }

        let source = unit - self.names.len();
        // Code that was generated around a fragment has column 0, but the user's columns count from 1.
        let column = (*column).max(1);
        CompileError { source, line: *line, column, message: message.clone(), correction: None, unresolved }
    }
}

/// The indexes of the errors about calls of the same removed method as `errors[index]`, in the same source. The list is
/// empty if that error is about something else.
fn calls_of_same_method(errors: &[Error], index: usize) -> Vec<usize> {
    let Error { unit, removal, .. } = &errors[index];
    if removal.is_none() {
        return Vec::new();
    }

    (0..errors.len())
        .filter(|other| errors[*other].unit == *unit && errors[*other].removal == *removal)
        .collect()
}

/// Gives the errors about the `calls` of a removed method one correction, which rewrites them all.
///
/// `calls` are indexes into `errors`, and `reported[i]` is the user's form of `errors[i]`.
fn offer_replacement(errors: &[Error], calls: &[usize], listings: &[Listing<'_>], reported: &mut [CompileError]) {
    let first_call = calls[0];
    let Some(Removal { replacement, waited_for_partitions, needs_edit }) = &errors[first_call].removal else { return };
    let Some(listing) = listings.get(reported[first_call].source) else { return };

    let positions: Vec<Position> = calls.iter().map(|index| errors[*index].at).collect();
    // `text` is the whole corrected listing, and `new_calls` has the new code of each call that could be rewritten.
    let (text, new_calls) = correct(listing, replacement, &positions);
    let loses_wait = *waited_for_partitions && relies_on_waiting(listing, &positions);
    let needs_edit = *needs_edit || loses_wait;
    for (&index, new_call) in calls.iter().zip(new_calls) {
        // The errors past `ERRORS_MAX` are not reported.
        let Some(error) = reported.get_mut(index) else { continue };
        let label = new_call.as_ref().map(|code| message!("fragment-change-to", code));
        error.correction = label.map(|label| Correction { label, text: text.clone(), needs_edit });
        // For a call that could not be rewritten, the message shows the template, with `arg1` in place of `$1`.
        let code = new_call.unwrap_or_else(|| replacement.replace('$', "arg"));
        error.message = message!("java-write-instead", message = error.message, code);
        if loses_wait {
            error.message = message!("java-poll-does-not-wait", message = error.message);
        }
    }
}

impl Listings<'_> {
    /// The name of the class that wraps the first source if it is a fragment.
    pub(crate) fn fragment_class(&self) -> Option<String> {
        let Listings { library, sources, outlines } = self;
        Some(Listing { source: sources.first()?, outline: outlines.first()?, outlines, library }.class_name())
    }

    /// Finds the errors of the sources, and what they declare and use. `contexts` has one entry for each source.
    pub(crate) fn check(&self, contexts: &[Context]) -> (Usage, Vec<CompileError>) {
        let mut usage = Usage::default();
        let result =
            self.translate(contexts, &mut |library, units| compiler::check(library, &units, self.sources, &mut usage));
        (usage, result.err().unwrap_or_default())
    }

    /// Begins to generate the program's code, after generating whatever the common code still lacks.
    pub(crate) fn generate(&self, contexts: &[Context]) -> Result<Generation, Vec<CompileError>> {
        while self.library.generate_common() {}
        let common = self.library.common.borrow();
        let (_, generation) =
            self.translate(contexts, &mut |_, units| Generation::new(Rc::clone(&common), units, self.sources))?;
        Ok(generation)
    }

    /// The sources as whole files for javac. They are only parsed, and not checked.
    pub(crate) fn whole_files(&self, contexts: &[Context]) -> Result<Vec<Source>, Vec<CompileError>> {
        let (files, ()) = self.translate(contexts, &mut |_, _| Ok(()))?;
        Ok(files
            .into_iter()
            .flat_map(|file| split_public_classes(file.name, &syntax::for_javac(&file.text)))
            .collect())
    }

    /// Completes the sources to whole files, parses them, and calls `compile`. Returns the files and its result.
    pub(super) fn translate<T>(
        &self,
        contexts: &[Context],
        compile: &mut Backend<'_, T>,
    ) -> Result<(Vec<Source>, T), Vec<CompileError>> {
        let Listings { library, sources, outlines } = self;
        let listing = |(source, outline)| Listing { source, outline, outlines, library };
        let listings: Vec<Listing<'_>> = sources.iter().zip(outlines).map(listing).collect();

        let completed: Vec<Completed> = listings
            .iter()
            .zip(contexts)
            .map(|(listing, context)| listing.complete(context))
            .collect();

        let parsed = completed
            .iter()
            .map(|completed| syntax::parse(&completed.file.text, &completed.origins));
        let compiled = collect_results(library.names.len(), parsed)
            .and_then(|units| compile(&library.declarations, units))
            .map_err(|errors| library.report(errors, &listings))?;
        Ok((completed.into_iter().map(|completed| completed.file).collect(), compiled))
    }
}

/// If copying from a web page has damaged a source, replaces the errors by one error that offers the repaired text.
pub(crate) fn offer_repair(sources: &[Source], mut errors: Vec<CompileError>) -> Vec<CompileError> {
    if let Some(error) = errors.first_mut()
        && let Some(text) = sources
            .get(error.source)
            .and_then(|source| syntax::repaired(&source.text))
    {
        error.message = message!("fragment-copied", message = error.message);
        error.correction = Some(Correction { needs_edit: false, label: message!("fragment-repair"), text });
        error.unresolved = None;
        errors.truncate(1);
    }
    errors
}

/// Collects the results of consecutive units, starting at unit number `first`. If any has failed, returns all errors.
fn collect_results<T>(
    first: usize,
    results: impl Iterator<Item = Result<T, SyntaxError>>,
) -> Result<Vec<T>, Vec<Error>> {
    let mut values = Vec::new();
    let mut errors = Vec::new();
    for (unit, result) in (first..).zip(results) {
        match result {
            Ok(value) => values.push(value),
            Err(SyntaxError { at, message }) => errors.push(Error::new(unit, at, message)),
        }
    }
    if errors.is_empty() { Ok(values) } else { Err(errors) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::java::syntax::tree::ClassDeclaration;

    fn library() -> Library {
        let mut builder = LibraryBuilder::default();
        for (name, text) in crate::java_library::files().unwrap() {
            builder.parse(name, &text).unwrap();
        }
        builder.build().unwrap()
    }

    #[test]
    fn each_library_class_has_a_file_of_its_name_in_the_directory_of_its_package() {
        let Library { names, declarations, .. } = library();
        assert!(!names.is_empty());
        for (path, Unit { package, classes, .. }) in names
            .iter()
            .zip(declarations.units())
            .filter(|(_, unit)| unit.absent.is_none())
        {
            let [class] = &classes[..] else { panic!("{path} must declare one top-level class") };
            let full = format!("/{}/{}.java", package.replace('.', "/"), class.name);
            assert!(path.contains('/') && full.ends_with(&format!("/{path}")), "{path} must be the end of {full}");
        }
    }

    /// A program compiles only the methods that it reaches, so none would notice a missing import in another.
    #[test]
    fn the_whole_library_compiles() {
        let library = library();
        // Without sources, the compiler checks every class of the library.
        assert_eq!(library.finish(library.read(&[]).unwrap().generate(&[]).unwrap()), Ok(None));
    }

    /// The order of the library's directories decides which class an error suggests, and which one a fragment imports.
    #[test]
    fn the_usual_class_comes_first_among_those_of_one_name() {
        let library = library();
        assert_eq!(library.packages_with("TimeoutException").next(), Some("java.util.concurrent"));
        for name in ["Consumer", "InvalidOffsetException", "OffsetOutOfRangeException"] {
            assert_eq!(library.packages_with(name).next(), Some("org.apache.kafka.clients.consumer"), "{name}");
        }
    }

    fn compile(library: &Library, statements: &str) -> Bytecode {
        let context = Context { is_fragment: true, ..Context::default() };
        let sources = [Source::new("Main.java".into(), statements, "")];
        library
            .finish(library.read(&sources).unwrap().generate(&[context]).unwrap())
            .unwrap()
            .unwrap()
    }

    #[test]
    fn a_program_has_the_same_code_whatever_was_compiled_before() {
        let program = "System.out.println(Stream.of(1).map(n -> n + 1).toList());";
        let used = library();
        compile(&used, "class Own extends TreeMap<String, Long> {} new Own().forEach((key, value) -> {});");
        assert!(compile(&used, program) == compile(&library(), program));
    }

    #[test]
    fn every_implementation_of_a_plugin_interface_is_a_listed_plugin() {
        let library = library();
        let code = compile(&library, "new KafkaProducer<String, String>(new Properties());");
        let listed: Vec<_> = code
            .classes
            .iter()
            .filter(|class| class.factory.is_some())
            .map(|class| &*class.simple_name)
            .collect();
        assert!(listed.contains(&"Serializer"));
        for ClassDeclaration { name, superclass, interfaces, .. } in
            library.declarations.units().iter().flat_map(|unit| &unit.classes)
        {
            let is_plugin = superclass
                .iter()
                .chain(interfaces)
                .any(|base| listed.iter().any(|plugin| base.is(plugin)));
            assert!(!is_plugin || listed.contains(&&**name), "add {name} to steplog/Plugins.java");
        }
    }

    #[test]
    fn overloaded_and_conflicting_methods_give_valid_code() {
        let program = "class Items extends ArrayList<String> { Iterator<String> iterator(int from) { return null; } }
            for (String item : new Items()) {}
            interface Default { default int compareTo(String other) { return 0; } }
            interface Conflict<T> extends Default, Comparable<String>, Runnable {}
            Comparable<String> lambda = (Conflict<Long>) () -> {};
            lambda.compareTo(null);";
        assert_eq!(crate::java::verifier::verify(&compile(&library(), program)), Ok(()));
    }
}
