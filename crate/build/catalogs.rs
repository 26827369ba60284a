//! Compiles the Fluent catalogs in `crate/messages` to the tables of `src/message.rs`, so that the engine needs no parser.

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;
use std::fs;
use std::path::Path;

use fluent_syntax::ast::{Entry, Expression, InlineExpression, Pattern, PatternElement, Variant, VariantKey};

/// A template has U+0001 to U+0008 in place of its arguments.
const ARGUMENTS_MAX: usize = 8;

/// By id: the file that has the message, and its text.
type Catalog = BTreeMap<String, (String, Pattern<String>)>;

/// Returns Rust source. Fails unless both languages have the same messages, with the same arguments.
pub fn compile(directory: &Path) -> Result<String, Box<dyn Error>> {
    let english = read(&directory.join("en"))?;
    let chinese = read(&directory.join("zh"))?;
    let mut errors = Vec::new();
    for (catalog, other, language) in [(&english, &chinese, "Chinese"), (&chinese, &english, "English")] {
        let missing = catalog.iter().filter(|(id, _)| !other.contains_key(*id));
        errors.extend(missing.map(|(id, (file, _))| format!("{file}: `{id}` has no {language} text")));
    }
    let mut signatures = Vec::new();
    let mut templates = [Vec::new(), Vec::new()];
    let mut singulars = Vec::new();
    for (index, (id, (file, pattern))) in english.iter().enumerate() {
        let Some((translated_file, translated)) = chinese.get(id) else { continue };
        let mut compiler = Compiler::default();
        templates[0].push(compiler.template(pattern, "other"));
        if let Some(count) = compiler.count {
            singulars.push((index, count, compiler.template(pattern, "one")));
        }
        errors.extend(compiler.error.take().map(|error| format!("{file}: `{id}` {error}")));
        let arguments = compiler.arguments.clone();
        let shown = std::mem::take(&mut compiler.shown);
        templates[1].push(compiler.template(translated, "other"));
        if compiler.arguments != arguments || !compiler.shown.is_superset(&shown) {
            compiler.error = Some("must have the arguments of its English text");
        }
        errors.extend(
            compiler
                .error
                .map(|error| format!("{translated_file}: `{id}` {error}")),
        );
        signatures.push(
            [id.clone()]
                .into_iter()
                .chain(arguments)
                .collect::<Vec<_>>()
                .join(" "),
        );
    }
    if !errors.is_empty() {
        return Err(errors.join("\n").into());
    }
    Ok(format!(
        "const SIGNATURES: &[&str] = &{signatures:?};\n\
         static TEMPLATES: [[&str; SIGNATURES.len()]; 2] = {templates:?};\n\
         static ENGLISH_SINGULARS: &[(u16, usize, &str)] = &{singulars:?};\n"
    ))
}

fn read(directory: &Path) -> Result<Catalog, Box<dyn Error>> {
    let mut catalog = Catalog::new();
    for entry in fs::read_dir(directory)? {
        let path = entry?.path();
        if path.extension().is_none_or(|extension| extension != "ftl") {
            continue;
        }
        let file = path.display().to_string();
        let text = fs::read_to_string(&path)?;
        let resource = fluent_syntax::parser::parse_runtime(text.clone()).map_err(|(_, errors)| {
            let line = text
                .bytes()
                .take(errors[0].pos.start)
                .filter(|byte| *byte == b'\n')
                .count()
                + 1;
            format!("{file}:{line}: {}", errors[0])
        })?;
        for entry in resource.body {
            let Entry::Message(message) = entry else { return Err(format!("{file}: terms are not supported").into()) };
            let id = message.id.name;
            let pattern = message.value.filter(|_| message.attributes.is_empty());
            let pattern = pattern.ok_or_else(|| format!("{file}: `{id}` needs a text and no attributes"))?;
            if let Some((other, _)) = catalog.insert(id.clone(), (file.clone(), pattern)) {
                return Err(format!("{file}: `{id}` is in {other} too").into());
            }
        }
    }
    Ok(catalog)
}

/// Of one message, in both languages.
#[derive(Default)]
struct Compiler {
    /// In the order of their first use.
    arguments: Vec<String>,
    shown: BTreeSet<usize>,
    /// The argument that selects the plural category.
    count: Option<usize>,
    error: Option<&'static str>,
}

impl Compiler {
    fn template(&mut self, pattern: &Pattern<String>, category: &str) -> String {
        let mut template = String::new();
        for element in &pattern.elements {
            match element {
                PatternElement::TextElement { value } => template += value,
                PatternElement::Placeable { expression } => match self.placeable(expression, category) {
                    Some(text) => template += &text,
                    None => self.error = Some("can have only 8 variables, strings, and [one] or [other] of one count"),
                },
            }
        }
        template
    }

    fn placeable(&mut self, expression: &Expression<String>, category: &str) -> Option<String> {
        match expression {
            Expression::Inline(InlineExpression::StringLiteral { value }) => {
                Some(fluent_syntax::unicode::unescape_unicode_to_string(value).into_owned())
            }
            Expression::Inline(variable) => {
                let index = self.argument(variable)?;
                self.shown.insert(index);
                Some(char::from(index as u8 + 1).to_string())
            }
            Expression::Select { selector, variants } => {
                let index = self.argument(selector)?;
                let is_plural = *self.count.get_or_insert(index) == index && variants.len() == 2;
                let matches = |variant: &&Variant<String>| {
                    is_plural && matches!(&variant.key, VariantKey::Identifier { name } if name == category)
                };
                Some(self.template(&variants.iter().find(matches)?.value, category))
            }
        }
    }

    fn argument(&mut self, expression: &InlineExpression<String>) -> Option<usize> {
        let InlineExpression::VariableReference { id } = expression else { return None };
        if !self.arguments.contains(&id.name) {
            self.arguments.push(id.name.clone());
        }
        self.arguments
            .iter()
            .take(ARGUMENTS_MAX)
            .position(|name| *name == id.name)
    }
}
