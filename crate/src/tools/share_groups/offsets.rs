//! `kafka-share-groups --reset-offsets` and `--delete-offsets`.

use super::calls;
use crate::ordered::BTreeSet;
use crate::tools::admin::{Admin, result};
use crate::tools::console::{Step, Stop, catch};
use crate::tools::consumer_groups::{print_error, reset};
use crate::tools::options::Options;
use crate::tools::table::{Width, row, spaced};

pub fn reset(options: &Options, scenario: &str, admin: &mut Admin<'_>) -> Step<()> {
    let id = options.required("group")?;
    match catch(calls::describe_group(admin, id))? {
        Ok((_, group)) if !group.members.is_empty() => {
            return Err(Stop::error(format!("Share group '{id}' is not empty.")));
        }
        Err(exception) if exception.class != "GroupIdNotFoundException" => return Err(Stop::error(exception.message)),
        _ => {}
    }
    let current = if options.has("topic") { Vec::new() } else { calls::list_offsets(admin, id)? };
    let current = current.into_iter().map(|offset| offset.partition).collect();
    let partitions = reset::scope(current, &options.values("topic"), admin)?;
    let plan = reset::plan_from_log(options, scenario, &partitions, admin)?;
    if options.has("execute") {
        calls::alter_offsets(admin, id, &plan)?;
    }
    admin.console.println(reset::plan_table(&reset::plan_rows(id, plan)));
    Ok(())
}

pub fn delete(options: &Options, admin: &mut Admin<'_>) -> Step<()> {
    let topics = Vec::from_iter(BTreeSet::from_iter(options.values("topic")));
    let results = catch(calls::delete_offsets(admin, options.required("group")?, &topics))?;
    if let Err(exception) = &results {
        print_error(admin.console, &exception.message);
    }
    let failure = |topic: &str| match &results {
        Ok(results) => match results.iter().find(|entry| entry.topic_name == topic) {
            Some(entry) => Some(
                result(entry.error_code, entry.error_message.as_deref())
                    .err()?
                    .message,
            ),
            None => Some(format!("Offset deletion result for topic \"{topic}\" was not included in the response")),
        },
        Err(exception) => Some(exception.message.clone()),
    };
    if let Some(message) = topics.iter().find_map(|topic| failure(topic)) {
        admin.console.note_error(&message);
    }
    let status = |topic| failure(topic).map_or("Successful".to_owned(), |message| format!("Error: {message}"));
    let rows: Vec<_> = topics.into_iter().map(|topic| row![topic, status(topic)]).collect();
    admin
        .console
        .println(format!("\n{}", spaced(&[("TOPIC", Width::AtLeast(15)), ("STATUS", Width::Fixed(0))], &rows)));
    Ok(())
}
