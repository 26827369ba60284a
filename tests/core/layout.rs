//! The crate's folders form layers: each may refer only to those below it. So do the modules inside most of them.

use std::path::{Path, PathBuf};

/// Each layer with its modules, from the first diagram in ARCHITECTURE.md, lowest first.
fn layers() -> Vec<(&'static str, Vec<&'static str>)> {
    let (diagram, _) = include_str!("../../ARCHITECTURE.md").split_once('┘').unwrap();
    let layer = |line: &'static str| {
        let mut cells = line.split('│').skip(1);
        Some((cells.next()?.trim(), cells.next()?.split_whitespace().collect()))
    };
    diagram.lines().rev().filter_map(layer).collect()
}

const PARTS: &[(&str, &str)] = &[
    (
        "presentation::history",
        "error action status why_kind fault state event_log diagram accumulated run observer why",
    ),
    (
        "presentation::view",
        "safe_integer inspect log_sizes files format expressions scene step_action step_frame narration scope sequence why flow \
         record_table java_editor",
    ),
    (
        "presentation::commands",
        "output table topic_option file_text explanation report input_kind java_files java_options \
         java_experiment java_run submissions answer_check grade_report grade search listing new_lesson cluster_command",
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
        (!["lib", "main", "internals"].contains(&names[0].as_str()))
            .then(|| (names, std::fs::read_to_string(&file).unwrap()))
    };
    files(root.clone(), "rs").into_iter().filter_map(module).collect()
}

/// A file without its comments, on one line.
fn code(source: &str) -> String {
    let lines = source.lines().map(str::trim).filter(|line| !line.starts_with("//"));
    lines.collect::<Vec<_>>().join(" ")
}

/// The names after `prefix` in the paths of a file. The file is `depth` modules below the one that `prefix` names.
fn references(source: &str, prefix: &str, depth: usize) -> Vec<String> {
    let code = code(source).replace(&"super::".repeat(depth), prefix);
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
    let parents: Vec<String> = parent
        .iter()
        .flat_map(|path| path.split("::"))
        .map(str::to_owned)
        .collect();
    for (path, source) in modules() {
        let Some(below @ [child, ..]) = path.strip_prefix(&parents[..]) else { continue };
        assert!(rank(child).is_some(), "add {prefix}{child} to the diagram in ARCHITECTURE.md, or to PARTS");
        unseen.retain(|name| name != child);
        let later = references(&source, &prefix, below.len())
            .into_iter()
            .filter(|name| rank(name) > rank(child));
        found.extend(later.map(|name| format!("{} uses {prefix}{name}", path.join("::"))));
    }
    assert!(unseen.is_empty(), "{prefix}{unseen:?} do not exist");
    found
}

#[test]
fn a_module_imports_only_from_the_layers_before_it() {
    let names: Vec<_> = layers().into_iter().map(|(name, _)| name).collect();
    assert_eq!(backward_imports(None, &names), [""; 0]);
    for (layer, modules) in layers().iter().filter(|(_, modules)| !modules.is_empty()) {
        assert_eq!(backward_imports(Some(layer), modules), [""; 0]);
    }
}

#[test]
fn a_part_imports_only_from_the_parts_before_it() {
    for (module, parts) in PARTS {
        assert_eq!(backward_imports(Some(module), &parts.split(' ').collect::<Vec<_>>()), [""; 0]);
    }
}

#[test]
fn plain_grouped_and_relative_imports_are_found() {
    let source = "// crate::web\nuse crate::{log::Log, sim};\n\
                  use super::super::broker;\nfn f() { crate::view::f() }";
    assert_eq!(references(source, "crate::", 2), ["log", "sim", "broker", "view"]);
}
