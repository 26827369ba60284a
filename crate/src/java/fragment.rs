//! Turns a listing into a file that javac accepts.
//!
//! Most listings in a tutorial are fragments: statements and members without imports, a class or a `main`. This module
//! writes those around the listing, and records which line of the listing each line of the file comes from. Code that
//! it adds is called supplied.
//!
//! A listing's [`Outline`] has its top-level parts: imports, classes, members and statements. A fragment's parts are
//! arranged like this:
//!
//! ```text
//! the package, the listing's imports, and the supplied imports
//! public class Main {
//!     the supplied members, and then the listing's members and classes
//!
//!     void runFragment() throws Exception {
//!         the listing's statements
//!     }
//!
//!     public static void main(String[] args) throws Exception {
//!         new Main().runFragment();
//!     }
//! }
//! ```

use super::syntax::{LineOrigin, Outline, Part, PartKind};
use super::{Library, Source};
use crate::basics::sorting::SharedSort;

const INDENT: &str = "    ";
const OVERRIDE: &str = "@Override";

// The levels of indentation in the completed file.
const TOP_LEVEL: usize = 0;
/// The level inside the supplied class.
const MEMBER_DEPTH: usize = 1;
/// The level inside a method of the supplied class.
const STATEMENT_DEPTH: usize = 2;

/// What a fragment may use without declaring it.
#[derive(Debug, Clone, Default)]
pub(crate) struct Context {
    /// Whether the listing goes into a supplied class.
    pub is_fragment: bool,
    /// The static members of the supplied class.
    pub members: Vec<String>,
    /// The fields among the members that `main` closes at its end.
    pub resources: Vec<String>,
    /// The indexes of the listing's parts that are left out, because `members` replace them.
    pub replaced: Vec<usize>,
    /// Code to run before the part with this index. An index past the end means after the last statement.
    pub inserted: Vec<(usize, Inserted)>,
    /// Whether `main` stores its arguments in the member `args`.
    pub has_arguments: bool,
    /// The classes to import where the library has several of one name.
    pub preferred: Vec<&'static str>,
}

#[derive(Debug, Clone)]
pub(crate) enum Inserted {
    Statements(String),
    /// A declaration, which becomes the resource of a `try` around all later statements.
    Resource(String),
}

/// A whole file, and where each of its lines is in the listing.
#[derive(Default)]
pub(super) struct Completed {
    pub file: Source,
    /// The origin of each line. The list is empty if the listing is the whole file.
    pub origins: Vec<LineOrigin>,
}

pub(super) struct Listing<'a> {
    pub source: &'a Source,
    pub outline: &'a Outline<'a>,
    /// The outlines of all the listings that are compiled together.
    pub outlines: &'a [Outline<'a>],
    pub library: &'a Library,
}

impl Listing<'_> {
    /// Completes the listing to a file. A listing that is a whole file stays as it is.
    pub(crate) fn complete(&self, context: &Context) -> Completed {
        let outline = self.outline;
        let class = self.file_class(context);
        let mut completed = Completed::default();
        completed.file.name = format!("{class}.java");

        // An outline can have a package that its text does not declare: the one in which another listing expects it.
        let declares_package = outline.parts.iter().any(|part| part.kind == PartKind::Package);
        let missing_package = if declares_package { None } else { outline.package.as_ref() };
        let lacks_imports = context.is_fragment || outline.lacks_imports();
        if self.is_used_verbatim() && !lacks_imports && missing_package.is_none() {
            completed.file.text.clone_from(&self.source.text);
            return completed;
        }

        if let Some(package) = missing_package {
            completed.supply(TOP_LEVEL, &format!("package {package};"));
        }
        self.copy_top_level(&mut completed, |part| part.kind == PartKind::Package);
        self.copy_top_level(&mut completed, |part| part.kind == PartKind::Import);

        if lacks_imports {
            let supplied = context.members.iter().flat_map(|member| words(member));
            let names = outline.mentioned.iter().copied().chain(supplied).collect();
            completed.supply(TOP_LEVEL, self.imports(names, &context.preferred).trim_end());
        }

        completed.add_blank_line();
        if context.is_fragment {
            self.add_class(&mut completed, &class, context);
        } else {
            self.copy_top_level(&mut completed, |part| part.class().is_some());
        }
        completed
    }

    /// The class after which the file is named.
    fn file_class(&self, context: &Context) -> String {
        if context.is_fragment {
            return self.class_name();
        }

        let public = self.outline.parts.iter().find_map(public_class);
        public
            .or_else(|| self.outline.classes().next())
            .map_or_else(|| self.class_name(), String::from)
    }

    /// Whether the outline's parts are exactly the listing's text, with nothing left out or added.
    fn is_used_verbatim(&self) -> bool {
        let parts = &self.outline.parts;
        let length: usize = parts.iter().map(|part| part.text.len()).sum();
        parts.iter().all(|part| !part.is_setup && part.ending.is_empty())
            && length == self.source.text.trim_ascii_end().len()
    }

    /// The import lines that the listing lacks for the classes among `names`.
    pub(crate) fn imports(&self, mut names: Vec<&str>, preferred: &[&str]) -> String {
        names.retain(|name| name.starts_with(char::is_uppercase));
        names.shared_sort();
        names.dedup();

        let mut imports: Vec<String> = names
            .iter()
            .filter_map(|name| self.missing_import(name, preferred))
            .collect();
        imports.shared_sort();
        imports.concat()
    }

    /// The import line for the class `name`, if that is a known class which the listing cannot see yet.
    fn missing_import(&self, name: &str, preferred: &[&str]) -> Option<String> {
        // A class of one of the listings takes precedence over the library's.
        let declaring = self
            .outlines
            .iter()
            .find(|other| other.classes().any(|class| class == name));
        let packages: Vec<&str> = match declaring {
            Some(other) => other.package.iter().map(String::as_str).collect(),
            None => self.library.packages_with(name).collect(),
        };

        let is_imported = self.outline.imports.iter().any(|import| {
            if import.is_wildcard {
                packages.contains(&import.path.join(".").as_str())
            } else {
                import.path.last().is_some_and(|last| &**last == name)
            }
        });
        let needs_no_import =
            |package: &&str| *package == "java.lang" || self.outline.package.as_deref() == Some(package);
        if is_imported || packages.iter().any(needs_no_import) || self.outline.declares_class(name) {
            return None;
        }

        let mut classes = packages.iter().map(|package| format!("{package}.{name}"));
        let class = classes
            .clone()
            .find(|class| preferred.contains(&class.as_str()))
            .or_else(|| classes.next())?;
        Some(format!("import {class};\n"))
    }

    /// The name of the supplied class: the file's name without characters that Java forbids.
    ///
    /// If another class or variable has that name already, `Main` is appended.
    pub(crate) fn class_name(&self) -> String {
        let stem = self.source.name.trim_end_matches(".java");
        let mut name: String = stem
            .chars()
            .skip_while(|c| !c.is_alphabetic())
            .filter(|c| c.is_alphanumeric())
            .collect();

        if let Some(first) = name.get_mut(..1) {
            first.make_ascii_uppercase();
        }

        let is_taken = self.library.packages_with(&name).next().is_some()
            || self.outline.has(&[&name])
            || self.outlines.iter().any(|other| other.declares(&name));
        if name.is_empty() || is_taken { name + "Main" } else { name }
    }

    /// Writes the supplied class. The statements are in an instance method, so that they can use members of both kinds.
    fn add_class(&self, file: &mut Completed, name: &str, context: &Context) {
        file.supply(TOP_LEVEL, &format!("public class {name} {{"));
        for member in &context.members {
            file.supply(MEMBER_DEPTH, member);
            file.add_blank_line();
        }
        for (index, part) in self.outline.parts.iter().enumerate() {
            if (part.kind == PartKind::Member || part.class().is_some()) && !context.replaced.contains(&index) {
                file.copy(MEMBER_DEPTH, part);
            }
        }

        let has_statements = self.outline.parts.iter().any(Part::is_statement) || !context.inserted.is_empty();
        if has_statements || self.outline.main_class().is_some() {
            file.add_blank_line();
            file.supply(MEMBER_DEPTH, "void runFragment() throws Exception {");
            self.add_statements(file, context);
            file.supply(MEMBER_DEPTH, "}");
            file.supply(MEMBER_DEPTH, "\n");
            add_main(file, name, context);
        }
        file.supply(TOP_LEVEL, "}");
    }

    /// Writes the statements, and then a call of the listing's own `main` if it has one, so that set-up precedes it.
    fn add_statements(&self, file: &mut Completed, context: &Context) {
        let parts = &self.outline.parts;
        let mut depth = STATEMENT_DEPTH;
        // The extra last index is for the code that is inserted after all parts.
        for index in 0..=parts.len() {
            for (before_part, inserted) in &context.inserted {
                if parts.len().min(*before_part) != index {
                    continue;
                }
                match inserted {
                    Inserted::Statements(code) => file.supply(depth, code),
                    Inserted::Resource(declaration) => {
                        file.supply(depth, &format!("try ({declaration}) {{"));
                        depth += 1;
                    }
                }
            }

            if let Some(part) = parts.get(index)
                && part.is_statement()
            {
                file.copy(depth, part);
            }
        }

        if let Some(class) = self.outline.main_class() {
            let arguments = if context.has_arguments { "args" } else { "new String[0]" };
            file.supply(depth, &format!("{class}.main({arguments});"));
        }

        // Each resource has opened a `try`.
        for depth in (STATEMENT_DEPTH..depth).rev() {
            file.supply(depth, "}");
        }
    }

    /// Appends the wanted parts of the listing to `file`, without indentation.
    fn copy_top_level(&self, file: &mut Completed, is_wanted: fn(&Part<'_>) -> bool) {
        for part in self.outline.parts.iter().filter(|part| is_wanted(part)) {
            file.copy(TOP_LEVEL, part);
        }
    }
}

/// Writes the `main` of the supplied class `name`, which runs the fragment and then closes its resources.
fn add_main(file: &mut Completed, name: &str, context: &Context) {
    file.supply(MEMBER_DEPTH, "public static void main(String[] args) throws Exception {");
    if context.has_arguments {
        file.supply(STATEMENT_DEPTH, &format!("{name}.args = args;"));
    }
    if context.resources.is_empty() {
        file.supply(STATEMENT_DEPTH, &format!("new {name}().runFragment();"));
    } else {
        let resources = context.resources.join("; ");
        file.supply(STATEMENT_DEPTH, &format!("try ({resources}) {{\n{INDENT}new {name}().runFragment();\n}}"));
    }
    file.supply(MEMBER_DEPTH, "}");
}

/// The name of the class that a part declares, if that is public. `head` is the part's text before the keyword.
fn public_class<'a>(part: &Part<'a>) -> Option<&'a str> {
    match part.kind {
        PartKind::Class { head, .. } if head.contains("public ") => part.class(),
        _ => None,
    }
}

/// Gives each public class a file of its own, as javac requires. The first file keeps the other classes.
pub(super) fn split_public_classes(name: String, text: &str) -> Vec<Source> {
    let outline = Outline::of_text(text);
    let mut files = vec![Source::new(name, text, "")];
    let public_classes = outline
        .parts
        .iter()
        .filter_map(|part| Some((public_class(part)?, part)));
    // The first public class stays where it is. Each other one gets a copy of the package and the imports.
    for (class, part) in public_classes.skip(1) {
        files[0].text = files[0].text.replacen(part.text, "", 1);
        let head = &text[..outline.head_length()];
        files.push(Source::new(format!("{class}.java"), &format!("{head}{}\n", part.text), ""));
    }
    files
}

pub(super) fn words(code: &str) -> impl Iterator<Item = &str> {
    code.split(|c: char| !c.is_ascii_alphanumeric())
}

/// Whether a member is a method with `@Override`, and not a field whose value has one.
fn is_override(member: &str) -> bool {
    let head = member.split('{').next().unwrap_or_default();
    head.contains(OVERRIDE) && !head.contains('=')
}

impl Completed {
    /// Appends a part of the listing, indented by `depth`, and records where its lines come from.
    fn copy(&mut self, depth: usize, Part { kind, text, at, ending, .. }: &Part<'_>) {
        let text = match *kind {
            // A class must be static for Kafka to create it by its name.
            PartKind::Class { head, lacks_static: true, .. } if depth > TOP_LEVEL => {
                format!("{head}static {}", &text[head.len()..])
            }
            // A top-level class can be neither static nor private.
            PartKind::Class { head, .. } if depth == TOP_LEVEL => {
                head.replace("static ", "").replace("private ", "") + &text[head.len()..]
            }
            // The method has been taken out of its class, so it overrides nothing. Spaces keep the columns.
            PartKind::Member if is_override(text) => text.replacen(OVERRIDE, &" ".repeat(OVERRIDE.len()), 1),
            _ => text.to_string(),
        };

        for (index, line) in (0..).zip(text.split('\n')) {
            // A part's text begins where the previous part ends, so its first line is often a blank remainder.
            if index == 0 && line.trim().is_empty() {
                continue;
            }

            // `shift` converts a column in the file back to the column in the listing.
            let indent = INDENT.repeat(if line.is_empty() { 0 } else { depth });
            let start_column = if index == 0 { at.column as i32 - 1 } else { 0 };
            let shift = start_column - indent.len() as i32;
            self.origins
                .push(LineOrigin { line: at.line + index, shift: Some(shift) });
            self.file.text.extend([&indent, line, "\n"]);
        }

        // `ending` has the semicolon and braces that a listing lacks at its end.
        self.supply(depth, ending);
    }

    /// Appends supplied lines. In errors, each has the number of the last listing line before it.
    fn supply(&mut self, depth: usize, lines: &str) {
        for text in lines.split_inclusive('\n').map(str::trim_end) {
            let line = self.origins.last().map_or(1, |last| last.line);
            self.origins.push(LineOrigin { line, shift: None });

            let indent = INDENT.repeat(if text.is_empty() { 0 } else { depth });
            self.file.text.extend([&indent, text, "\n"]);
        }
    }

    /// Appends a blank line, unless the file is empty, or ends with one or with an opening brace.
    fn add_blank_line(&mut self) {
        if !(self.file.text.is_empty() || self.file.text.ends_with("\n\n") || self.file.text.ends_with("{\n")) {
            self.supply(TOP_LEVEL, "\n");
        }
    }
}
