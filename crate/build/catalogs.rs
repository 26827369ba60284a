//! Compiles the Fluent catalogs in `crate/messages` to the tables of `src/message.rs`, so that the engine needs no
//! parser.

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;
use std::fs;
use std::path::Path;

use fluent_syntax::ast::{Entry, Expression, InlineExpression, Pattern, PatternElement, Variant, VariantKey};

/// A template has U+0001 to U+0008 in place of its arguments.
const ARGUMENTS_MAX: usize = 8;

/// The messages of one language by id, each with the name of its file and its text.
type Catalog = BTreeMap<String, (String, Pattern<String>)>;

/// Returns the tables as Rust source. Fails unless both languages have the same messages, with the same arguments.
pub fn compile(directory: &Path) -> Result<String, Box<dyn Error>> {
    let english = read(&directory.join("en"))?;
    let chinese = read(&directory.join("zh"))?;

    let mut errors = Vec::new();
    for (catalog, other, language) in [(&english, &chinese, "Chinese"), (&chinese, &english, "English")] {
        for (id, (file, _)) in catalog {
            if !other.contains_key(id) {
                errors.push(format!("{file}: `{id}` has no {language} text"));
            }
        }
    }

    let mut signatures = Vec::new();
    let mut english_templates = Vec::new();
    let mut chinese_templates = Vec::new();
    let mut singulars = Vec::new();
    for (index, (id, (file, pattern))) in english.iter().enumerate() {
        let Some((translated_file, translated)) = chinese.get(id) else { continue };
        let mut compiler = Compiler::default();

        english_templates.push(compiler.template(pattern, "other"));
        if let Some(count) = compiler.count {
            singulars.push((index, count, compiler.template(pattern, "one")));
        }
        if let Some(error) = compiler.error.take() {
            errors.push(format!("{file}: `{id}` {error}"));
        }

        // The same compiler continues, so that an argument has the same number in both languages.
        let arguments = compiler.arguments.clone();
        let shown = std::mem::take(&mut compiler.shown);
        chinese_templates.push(compiler.template(translated, "other"));
        if compiler.arguments != arguments || !compiler.shown.is_superset(&shown) {
            compiler.error = Some("must have the arguments of its English text");
        }
        if let Some(error) = compiler.error {
            errors.push(format!("{translated_file}: `{id}` {error}"));
        }

        let mut signature = vec![id.clone()];
        signature.extend(arguments);
        signatures.push(signature.join(" "));
    }

    if !errors.is_empty() {
        return Err(errors.join("\n").into());
    }

    let templates = [english_templates, chinese_templates];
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
            let before = text.bytes().take(errors[0].pos.start);
            let line = before.filter(|byte| *byte == b'\n').count() + 1;
            format!("{file}:{line}: {}", errors[0])
        })?;

        for entry in resource.body {
            let Entry::Message(message) = entry else { return Err(format!("{file}: terms are not supported").into()) };
            let id = message.id.name;
            let pattern = match message.value {
                Some(pattern) if message.attributes.is_empty() => pattern,
                _ => return Err(format!("{file}: `{id}` needs a text and no attributes").into()),
            };
            if let Some((other, _)) = catalog.insert(id.clone(), (file.clone(), pattern)) {
                return Err(format!("{file}: `{id}` is in {other} too").into());
            }
        }
    }
    Ok(catalog)
}

/// Compiles one message, in both languages.
#[derive(Default)]
struct Compiler {
    /// The names of the arguments, in the order of their first use.
    arguments: Vec<String>,
    /// The arguments that appear in the text, and do not only select a variant.
    shown: BTreeSet<usize>,
    /// The argument that selects the plural category.
    count: Option<usize>,
    error: Option<&'static str>,
}

impl Compiler {
    /// The template of a pattern, with the variants of the plural `category`.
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
                if !is_plural {
                    return None;
                }

                let has_category = |variant: &&Variant<String>| matches!(&variant.key, VariantKey::Identifier { name } if name == category);
                let variant = variants.iter().find(has_category)?;
                Some(self.template(&variant.value, category))
            }
        }
    }

    /// The index of a variable among the arguments. `None` for another expression, or if there are too many.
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
