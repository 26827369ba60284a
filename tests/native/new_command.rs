//! `steplog new`, and the warnings that the commands print for an author's file.

use steplog::native::experiment::{all_lessons, read_lesson};

use super::broker_process::{stderr, steplog};

#[test]
fn the_new_lesson_has_no_problems_and_never_replaces_a_file() {
    let directory = tempfile::tempdir().unwrap();
    for language in ["en", "zh"] {
        let name = directory.path().join(language).display().to_string();
        let file = format!("{name}.toml");
        assert_eq!(steplog(&["new", &name, "--lang", language]).status.code(), Some(0));
        let explained = steplog(&["explain", &file, "--all"]);
        assert_eq!((explained.status.code(), stderr(&explained).as_str()), (Some(0), ""));

        std::fs::write(&file, "mine").unwrap();
        assert_eq!(steplog(&["new", &file]).status.code(), Some(2));
        assert_eq!(std::fs::read_to_string(&file).unwrap(), "mine");
    }
}

#[test]
fn a_schema_of_another_release_is_kept_and_reported() {
    let directory = tempfile::tempdir().unwrap();
    let path = |name| directory.path().join(name).display().to_string();
    let new = |name| String::from_utf8(steplog(&["new", &path(name)]).stdout).unwrap();
    assert!(new("a").contains("experiment.schema.json"));
    assert!(!new("b").contains("experiment.schema.json"));
    std::fs::write(path("experiment.schema.json"), "{}").unwrap();
    assert!(new("c").contains("experiment.schema.json, which differs"));
    assert_eq!(std::fs::read_to_string(path("experiment.schema.json")).unwrap(), "{}");
}

#[test]
fn the_copy_of_every_built_in_differs_only_in_its_name_and_references() {
    let directory = tempfile::tempdir().unwrap();
    for mut expected in all_lessons().unwrap() {
        let name = std::mem::replace(&mut expected.name, "mine".into());
        let file = directory.path().join(format!("{name}.toml"));
        let output = steplog(&["new", file.to_str().unwrap(), "--from", &name]);
        assert!(output.status.success(), "{name}: {}", stderr(&output));
        let text = std::fs::read_to_string(file).unwrap();
        expected.full_size = None;
        for experiment in expected.variants.iter_mut().map(|variant| &mut variant.experiment) {
            if experiment.name == name {
                experiment.name = "mine".into();
            } else {
                assert!(text.contains(&format!("\n[twin.{}]\n", experiment.name)), "{name} needs a built-in twin");
            }
            for fact in &mut experiment.facts {
                (fact.source.file, fact.source.pointer, fact.book) = Default::default();
            }
        }
        assert!(read_lesson("mine", &name, &text).unwrap() == expected, "{name}:\n{text}");
    }
}

#[test]
fn a_mistake_in_a_files_own_twin_is_reported_at_its_line() {
    let knob = "knob = [{ name = 'fix', values = ['off', 'on'], experiments = { on = 'fixed' } }]";
    for (twin, line, message) in [
        ("twin = 1", 2, "a twin must be a table"),
        ("[twin]\nseed = 2", 3, "a twin must be a table"),
        ("[twin.fixd]", 2, "no knob selects the twin `fixd`"),
        ("[twin.fixed]\nsed = 2", 3, "did you mean `seed`?"),
        ("[twin.fixed]\n[[twin.fixed.step]]", 3, "`step` has no effect in a twin"),
    ] {
        let error = read_lesson("mine", "mine.toml", &format!("{knob}\n{twin}")).unwrap_err();
        assert!(error.line == line && error.message.to_string().contains(message), "{twin}: {error}");
    }
}

#[test]
fn a_goal_that_cannot_be_reached_is_a_warning_with_its_line() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("mine.toml");
    std::fs::write(&file, "[challenge]\ntask = \"t\"\ngoal = 'status(1) == \"down\"'\n").unwrap();
    let output = steplog(&["run", file.to_str().unwrap()]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    assert!(stderr(&output).contains("mine.toml:3:8: this condition can never be true"), "{}", stderr(&output));
}
