//! Compiles the experiments into what the page fetches from `www/public/experiments`: a compiled lesson for each as
//! `<name>.bin`, and `index.json` with the groups of `book/lessons.toml` and the experiments that run in a page.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use serde::{Deserialize, Serialize};
use steplog::experiment::syntax::did_you_mean;
use steplog::experiment::{Lesson, RunMode, Text};
use steplog::native::experiment;
use toml::Spanned;

use crate::Result;

const GROUPS_FILE: &str = "book/lessons.toml";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct GroupsFile {
    group: Vec<Spanned<Group>>,
}

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
struct Group {
    title: Text,
    lessons: Vec<Spanned<String>>,
}

#[derive(Serialize)]
struct Index {
    groups: Vec<Group>,
    experiments: Vec<Entry>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Entry {
    name: String,
    title: Text,
    about: Text,
    narrated: bool,
    /// The lesson that offers this experiment as the value of a knob.
    twin_of: Option<String>,
    /// The lesson whose `full_size` this is.
    lesson: Option<String>,
}

/// Compiles the built-in experiments and `files`. A file replaces the built-in experiment of its name.
pub fn compile(root: &Path, files: &[String]) -> Result {
    let mut lessons = experiment::all_lessons()?;
    let mut twins = twins(&lessons)?;
    for file in files {
        let lesson = experiment::find_lesson(file)?;
        lessons.retain(|other| other.name != lesson.name);
        twins.remove(&lesson.name);
        lessons.push(lesson);
    }
    let experiments = entries(&lessons, &twins)?;
    let text = fs::read_to_string(root.join(GROUPS_FILE)).map_err(|error| format!("{GROUPS_FILE}: {error}"))?;
    let index = Index { groups: groups(&text, &experiments)?, experiments };
    let directory = root.join("www/public/experiments");
    fs::create_dir_all(&directory)?;
    for lesson in &lessons {
        let served = twins.get(&lesson.name).unwrap_or(lesson);
        fs::write(directory.join(format!("{}.bin", lesson.name)), served.to_bytes())?;
    }
    Ok(fs::write(directory.join("index.json"), serde_json::to_vec(&index)?)?)
}

/// By the name of each twin, the lesson that offers it, with the knob value that selects it as the default.
fn twins(lessons: &[Lesson]) -> Result<BTreeMap<String, Lesson>> {
    let mut twins = BTreeMap::<String, Lesson>::new();
    for lesson in lessons {
        for (index, knob) in lesson.knobs.iter().enumerate() {
            for value in knob.values.iter().map(|known| &known.value) {
                let twin = &lesson.variant(&BTreeMap::from([(knob.name.clone(), value.clone())]))?.experiment.name;
                if *twin == lesson.name {
                    continue;
                }
                let mut opened = lesson.clone();
                opened.knobs[index].default = value.clone();
                let first = &twins.entry(twin.clone()).or_insert(opened).name;
                if *first != lesson.name {
                    return Err(format!("{first} and {} both offer the twin {twin}: keep one", lesson.name).into());
                }
            }
        }
    }
    for lesson in lessons.iter().filter(|lesson| lesson.variants.iter().any(|one| !one.presentation.steps.is_empty())) {
        if let Some(Lesson { name, .. }) = twins.get(&lesson.name) {
            return Err(
                format!("{} is a twin in {name}, so its steps are never shown: move them there", lesson.name).into()
            );
        }
    }
    Ok(twins)
}

/// The experiments that run in a page.
fn entries(lessons: &[Lesson], twins: &BTreeMap<String, Lesson>) -> Result<Vec<Entry>> {
    let mut entries = Vec::new();
    for lesson in lessons {
        let offered_by = twins.get(&lesson.name);
        let opened = offered_by.unwrap_or(lesson).variant(&BTreeMap::new())?;
        if opened.experiment.places.contains(&RunMode::Page) {
            let small = lessons.iter().find(|small| small.full_size.as_ref() == Some(&lesson.name));
            entries.push(Entry {
                name: lesson.name.clone(),
                title: lesson.title.clone(),
                about: lesson.about.clone(),
                narrated: !opened.presentation.steps.is_empty(),
                twin_of: offered_by.map(|other| other.name.clone()),
                lesson: small.map(|small| small.name.clone()),
            });
        }
    }
    Ok(entries)
}

/// Reads and checks the text of [`GROUPS_FILE`].
fn groups(text: &str, experiments: &[Entry]) -> Result<Vec<Group>> {
    let error_at = |byte: usize, message: &str| {
        let before = text.get(..byte).unwrap_or(text);
        let column = before.rsplit('\n').next().unwrap_or("").chars().count() + 1;
        format!("{GROUPS_FILE}:{}:{column}: {message}", before.matches('\n').count() + 1)
    };
    let file: GroupsFile =
        toml::from_str(text).map_err(|error| error_at(error.span().map_or(0, |span| span.start), error.message()))?;
    let mut listed = BTreeSet::new();
    for group in &file.group {
        if group.get_ref().lessons.is_empty() {
            return Err(error_at(group.span().start, "this group has no lessons: add one, or remove the group").into());
        }
        for lesson in &group.get_ref().lessons {
            let name = lesson.get_ref();
            let problem = match experiments.iter().find(|entry| entry.name == *name) {
                None => {
                    let near = did_you_mean(name, experiments.iter().map(|entry| entry.name.as_str()));
                    format!("there is no experiment `{name}` that runs in a page{near}")
                }
                Some(Entry { twin_of: Some(other), .. }) => {
                    format!("`{name}` is a twin: list its lesson `{other}` instead")
                }
                Some(_) if !listed.insert(name) => format!("`{name}` is listed twice: remove one"),
                Some(_) => continue,
            };
            return Err(error_at(lesson.span().start, &problem).into());
        }
    }
    Ok(file.group.into_iter().map(Spanned::into_inner).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A small lesson that offers `reorder-prevented`, and the built-in experiments that it names.
    fn lessons() -> Vec<Lesson> {
        let text = r#"
            title = { en = "Small", zh = "小" }
            about = { en = "", zh = "" }
            lesson = { full_size = "acks-0" }
            knob = [{ name = "fix", values = ["off", "on"], experiments = { on = "reorder-prevented" } }]
            cluster = { node = [{ id = 1, roles = ["broker", "controller"] }] }
        "#;
        let small = experiment::read_lesson("small", "small.toml", text).unwrap();
        vec![small, experiment::find_lesson("acks-0").unwrap(), experiment::find_lesson("reorder-prevented").unwrap()]
    }

    #[test]
    fn a_twin_opens_the_lesson_that_offers_it_and_a_full_size_run_links_back() {
        let lessons = lessons();
        let twins = twins(&lessons[..1]).unwrap();
        let served = &twins["reorder-prevented"];
        assert_eq!((served.name.as_str(), served.knobs[0].default.as_str()), ("small", "on"));
        let entries = entries(&lessons, &twins).unwrap();
        let links: Vec<_> = entries.iter().map(|entry| (entry.twin_of.as_deref(), entry.lesson.as_deref())).collect();
        assert_eq!(links, [(None, None), (None, Some("small")), (Some("small"), None)]);
    }

    #[test]
    fn a_mistake_in_the_groups_is_reported_with_its_position() {
        let lessons = lessons();
        let entries = entries(&lessons, &twins(&lessons[..1]).unwrap()).unwrap();
        for (listed, wanted) in [
            (r#""smal""#, "3:12: there is no experiment `smal` that runs in a page (did you mean `small`?)"),
            (r#""small", "small""#, "3:21: `small` is listed twice: remove one"),
            (r#""reorder-prevented""#, "3:12: `reorder-prevented` is a twin: list its lesson `small` instead"),
            ("", "1:1: this group has no lessons: add one, or remove the group"),
        ] {
            let text = format!("[[group]]\ntitle = {{ en = \"A\", zh = \"甲\" }}\nlessons = [{listed}]");
            assert_eq!(groups(&text, &entries).err().unwrap().to_string(), format!("{GROUPS_FILE}:{wanted}"));
        }
    }
}
