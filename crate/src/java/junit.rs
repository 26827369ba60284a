//! Writes the statements that run a listing's `@Test` methods, as JUnit 4 and 5 do.

use super::compiler::DeclaredClass;
use super::syntax::Outline;
use crate::basics::message::{Message, message};

/// The annotations with which JUnit 4 and 5 skip a class or a method.
const SKIPPED: &[&str] = &["Ignore", "Disabled"];

/// The statements that run every test, or `None` if there is no test. They throw if any test has failed.
pub(crate) fn test_statements(classes: &[DeclaredClass]) -> Option<String> {
    let mut code = String::new();
    for class in classes.iter().filter(|class| !methods(class, &["Test"]).is_empty()) {
        code += &class_statements(class);
    }
    if code.is_empty() {
        return None;
    }

    Some(format!(
        "int failedTests = 0;\n{code}if (failedTests > 0) throw new AssertionError(\"failed tests: \" + failedTests);"
    ))
}

/// The statements that run the tests of one class. Each test gets an instance of its own.
fn class_statements(class: &DeclaredClass) -> String {
    let name = &class.name;
    if class
        .annotations
        .iter()
        .any(|annotation| is_one_of(annotation, SKIPPED))
    {
        return format!("System.out.println(\"{name} skipped\");\n");
    }

    // Set-up runs from the superclass down, and tear-down in the reverse order.
    let reversed = |annotations: &[&str]| Vec::from_iter(methods(class, annotations).into_iter().rev());
    let before = calls("        testInstance", &methods(class, &["Before", "BeforeEach"]));
    let after = calls("        testInstance", &reversed(&["After", "AfterEach"]));

    let mut code = calls(name, &methods(class, &["BeforeClass", "BeforeAll"]));
    for test in methods(class, &["Test"]) {
        if methods(class, SKIPPED).contains(&test) {
            code += &format!("System.out.println(\"{test} skipped\");\n");
            continue;
        }

        code += &format!(
            r#"try {{
    var testInstance = new {name}();
    try {{
{before}        testInstance.{test}();
    }} finally {{
{after}    }}
    System.out.println("{test} passed");
}} catch (Throwable testFailure) {{
    failedTests++;
    System.out.println("{test} failed");
    testFailure.printStackTrace();
}}
"#
        );
    }
    code + &calls(name, &reversed(&["AfterClass", "AfterAll"]))
}

/// A line for each method, which calls it on `receiver`.
fn calls(receiver: &str, methods: &[&str]) -> String {
    methods.iter().map(|name| format!("{receiver}.{name}();\n")).collect()
}

/// The reason why a listing's tests cannot be started, or could pass here and fail under JUnit.
pub(crate) fn test_refusal(outline: &Outline<'_>) -> Option<Message> {
    // Arguments, as in `@Test(expected = …)`, are not supported. `assert` statements are never run here.
    if outline.has(&["@", "Test", "("]) || outline.has(&[".", "Test", "("]) {
        Some(message!("fragment-test-arguments"))
    } else if outline.has(&["assert"]) {
        Some(message!("fragment-test-assert"))
    } else if outline.has_bare_main() || outline.main_class().is_some() {
        Some(message!("fragment-test-and-main"))
    } else {
        None
    }
}

/// The methods of a class that have one of these annotations.
fn methods<'a>(class: &'a DeclaredClass, annotations: &[&str]) -> Vec<&'a str> {
    class
        .annotated
        .iter()
        .filter(|(annotation, _)| is_one_of(annotation, annotations))
        .map(|(_, name)| &**name)
        .collect()
}

/// Whether a qualified annotation is JUnit's, and has one of these simple names.
fn is_one_of(annotation: &str, simple_names: &[&str]) -> bool {
    let simple_name = annotation.rsplit('.').next().unwrap_or_default();
    annotation.starts_with("org.junit.") && simple_names.contains(&simple_name)
}
