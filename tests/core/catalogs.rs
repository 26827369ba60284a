//! The message catalogs: what fails the build, and that every message is used.

#[path = "../../crate/build/catalogs.rs"]
mod compiler;

use std::fs;
use std::path::Path;

use crate::layout::files;

fn compile(english: &str, chinese: &str) -> Result<String, String> {
    let directory = tempfile::tempdir().unwrap();
    for (language, text) in [("en", english), ("zh", chinese)] {
        fs::create_dir(directory.path().join(language)).unwrap();
        fs::write(directory.path().join(language).join("a.ftl"), text).unwrap();
    }
    compiler::compile(directory.path()).map_err(|error| error.to_string())
}

#[test]
fn a_missing_translation_or_argument_fails_the_build() {
    let english = "down = node { $id } is down";
    assert!(compile(english, "down = 节点 { $id } 已宕机").is_ok());
    for (chinese, expected) in [
        ("", "`down` has no Chinese text"),
        ("down = { $id }\nup = 运行中", "`up` has no English text"),
        ("down = 节点已宕机", "`down` must have the arguments of its English text"),
        ("down = { $id } { $name }", "`down` must have the arguments of its English text"),
        ("down = { $id }\ndown = { $id }", "`down` is in"),
        ("\ndown = { $id", "a.ftl:2: "),
    ] {
        let error = compile(english, chinese).unwrap_err();
        assert!(error.contains(expected), "{chinese}: {error}");
    }
}

#[test]
fn every_message_is_used() {
    let read = |directory, extension| -> String {
        let paths = files(Path::new(env!("CARGO_MANIFEST_DIR")).join(directory), extension);
        paths.iter().map(|path| fs::read_to_string(path).unwrap()).collect()
    };
    let source = read("crate/src", "rs");
    let catalog = read("crate/messages/en", "ftl");
    let used: Vec<&str> = source
        .split("message!(")
        .filter_map(|call| call.split('"').nth(1))
        .collect();
    let messages = catalog.lines().filter(|line| line.starts_with(char::is_alphabetic));
    let ids: Vec<&str> = messages.filter_map(|line| line.split(' ').next()).collect();
    assert!(ids.contains(&"did-you-mean"));
    assert_eq!(ids.into_iter().filter(|id| !used.contains(id)).collect::<Vec<_>>(), [""; 0]);
}
