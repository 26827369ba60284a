//! Writes the statements that run a listing's `@Test` methods, as JUnit 4 and 5 do.

use super::compiler::DeclaredClass;
use super::syntax::Outline;
use crate::message::{Message, message};

const SKIPPED: &str = "Ignore Disabled";

/// `None` if there is no test. Each gets an instance of its own, and the statements throw if any has failed.
pub(crate) fn test_statements(classes: &[DeclaredClass]) -> Option<String> {
    let mut code = String::new();
    for class in classes.iter().filter(|class| !methods(class, "Test").is_empty()) {
        let calls = |on: &str, annotations, is_reversed: bool| {
            let mut calls = Vec::from_iter(
                methods(class, annotations)
                    .iter()
                    .map(|name| format!("{on}.{name}();\n")),
            );
            if is_reversed {
                calls.reverse();
            }
            calls.concat()
        };
        let name = &class.name;
        if class
            .annotations
            .iter()
            .any(|annotation| is_one_of(annotation, SKIPPED))
        {
            code += &format!("System.out.println(\"{name} skipped\");\n");
            continue;
        }
        let before = calls("        testInstance", "Before BeforeEach", false);
        let after = calls("        testInstance", "After AfterEach", true);
        code += &calls(name, "BeforeClass BeforeAll", false);
        for test in methods(class, "Test") {
            code += &match methods(class, SKIPPED).contains(&test) {
                true => format!("System.out.println(\"{test} skipped\");\n"),
                false => format!(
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
                ),
            };
        }
        code += &calls(name, "AfterClass AfterAll", true);
    }
    (!code.is_empty()).then(|| {
        format!("int failedTests = 0;\n{code}if (failedTests > 0) throw new AssertionError(\"failed tests: \" + failedTests);")
    })
}

/// Why its tests could pass here and fail under JUnit, or cannot be started.
pub(crate) fn test_refusal(outline: &Outline<'_>) -> Option<Message> {
    if outline.has(&["@", "Test", "("]) || outline.has(&[".", "Test", "("]) {
        Some(message!("fragment-test-arguments"))
    } else if outline.has(&["assert"]) {
        Some(message!("fragment-test-assert"))
    } else {
        (outline.has_bare_main() || outline.main_class().is_some()).then(|| message!("fragment-test-and-main"))
    }
}

fn methods<'a>(class: &'a DeclaredClass, annotations: &str) -> Vec<&'a str> {
    class
        .annotated
        .iter()
        .filter(|(annotation, _)| is_one_of(annotation, annotations))
        .map(|(_, name)| &**name)
        .collect()
}

fn is_one_of(annotation: &str, names: &str) -> bool {
    annotation.starts_with("org.junit.")
        && names
            .split(' ')
            .any(|name| annotation.rsplit('.').next() == Some(name))
}
