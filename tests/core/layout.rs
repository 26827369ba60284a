//! The crate's top-level modules form layers: each may refer only to those before it. So do the parts of some.

use std::path::{Path, PathBuf};

/// From the first diagram in ARCHITECTURE.md, lowest first.
fn layers() -> Vec<&'static str> {
    let (diagram, _) = include_str!("../../ARCHITECTURE.md").split_once('┘').unwrap();
    let rows = diagram.lines().rev().filter_map(|line| line.split('│').nth(2));
    rows.flat_map(str::split_whitespace).collect()
}

const PARTS: &[(&str, &str)] = &[
    ("history", "unplayable action status kinds fault state recording story accumulated run observer why"),
    (
        "view",
        "inspect log_sizes files format expressions scene step_action step_frame narration scope sequence why flow \
         record_table java_editor",
    ),
    (
        "commands",
        "output table topic_option file_text explanation report input_kind java_run submissions grade search listing \
         new_lesson cluster_command",
    ),
];

pub fn files(path: PathBuf, extension: &str) -> Vec<PathBuf> {
    match path.read_dir() {
        Ok(entries) => entries
            .flat_map(|entry| files(entry.unwrap().path(), extension))
            .collect(),
        Err(_) if path.extension().is_some_and(|own| own == extension) => vec![path],
        Err(_) => Vec::new(),
    }
}

/// The path and the source of each module.
fn modules() -> Vec<(Vec<String>, String)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("crate/src");
    let module = |file: PathBuf| {
        let path = file.strip_prefix(&root).unwrap().with_extension("");
        let names: Vec<_> = path
            .iter()
            .map(|name| name.to_str().unwrap().to_owned())
            .filter(|name| name != "mod")
            .collect();
        (names[0] != "lib" && names[0] != "main").then(|| (names, std::fs::read_to_string(&file).unwrap()))
    };
    files(root.clone(), "rs").into_iter().filter_map(module).collect()
}

/// Without comments, and without the re-exports that keep released paths.
fn code(source: &str) -> String {
    let lines: Vec<&str> = source
        .lines()
        .map(str::trim)
        .filter(|line| !line.starts_with("//"))
        .collect();
    lines
        .join(" ")
        .replace("#[doc(hidden)] pub use crate::", "")
        .replace("#[doc(inline)] pub use crate::", "")
}

/// The names after `prefix` in the paths of a file. With `depth`, it is that many modules below the one that `prefix` names.
fn references(source: &str, prefix: &str, depth: Option<usize>) -> Vec<String> {
    let code = depth
        .into_iter()
        .fold(code(source), |code, depth| code.replace(&"super::".repeat(depth), prefix));
    let paths = code
        .split(prefix)
        .skip(1)
        .flat_map(|path| match path.strip_prefix('{') {
            Some(group) => group.split(';').next().unwrap().split(',').collect(),
            None => vec![path],
        });
    paths
        .filter_map(|path| path.trim().split(|c: char| !c.is_alphanumeric() && c != '_').next())
        .map(str::to_owned)
        .collect()
}

/// The imports between the children of `parent`, or of the crate, that run against `order`.
fn backward_imports(parent: Option<&str>, order: &[&str]) -> Vec<String> {
    let prefix = parent.map_or("crate::".to_owned(), |parent| format!("crate::{parent}::"));
    let rank = |name: &str| order.iter().position(|known| *known == name);
    let mut found = Vec::new();
    let mut unseen = order.to_vec();
    for (path, source) in modules()
        .iter()
        .filter(|(path, _)| parent.is_none_or(|parent| path[0] == parent))
    {
        let below @ [child, ..] = &path[usize::from(parent.is_some())..] else { continue };
        assert!(rank(child).is_some(), "add {prefix}{child} to the diagram in ARCHITECTURE.md, or to PARTS");
        unseen.retain(|name| name != child);
        let later = references(source, &prefix, Some(below.len()))
            .into_iter()
            .filter(|name| rank(name) > rank(child));
        found.extend(later.map(|name| format!("{} uses {prefix}{name}", path.join("::"))));
    }
    assert!(unseen.is_empty(), "{prefix}{unseen:?} do not exist");
    found
}

#[test]
fn a_module_imports_only_from_the_layers_before_it() {
    assert_eq!(backward_imports(None, &layers()), [""; 0]);
}

#[test]
fn a_part_imports_only_from_the_parts_before_it() {
    for (module, parts) in PARTS {
        assert_eq!(backward_imports(Some(module), &parts.split(' ').collect::<Vec<_>>()), [""; 0]);
    }
}

/// An import through one of them would hide its direction from the tests above.
#[test]
fn the_crate_does_not_use_the_released_paths_of_view() {
    let modules = modules();
    let is_part = |name: &str| modules.iter().any(|(path, _)| *path == ["view", name]);
    for (path, source) in &modules {
        let depth = (path[0] == "view" && path.len() > 1).then(|| path.len() - 1);
        for name in references(source, "crate::view::", depth) {
            assert!(is_part(&name), "{} uses view::{name}", path.join("::"));
        }
    }
}

#[test]
fn only_the_story_and_compat_know_the_released_form_of_marks() {
    let is_owner = |path: &[String]| path[0] == "compat" || path.join("::").starts_with("history::story");
    for (path, source) in modules().iter().filter(|(path, _)| !is_owner(path)) {
        let code = code(source).replace(" .", ".");
        for text in ["story.marks", "story().marks", "story::numbers"] {
            assert!(!code.contains(text), "{} uses {text}: read `mark_rows`", path.join("::"));
        }
    }
}

#[test]
fn plain_grouped_and_relative_imports_are_found() {
    let source = "// crate::web\n#[doc(hidden)]\npub use crate::server::Server;\nuse crate::{log::Log, sim};\n\
                  use super::super::broker;\nfn f() { crate::view::f() }";
    assert_eq!(references(source, "crate::", Some(2)), ["log", "sim", "broker", "view"]);
}
