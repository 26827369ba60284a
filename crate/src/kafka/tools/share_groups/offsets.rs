//! `kafka-share-groups --reset-offsets` and `--delete-offsets`.

use super::calls;
use crate::basics::ordered::BTreeSet;
use crate::kafka::tools::admin::{Admin, result};
use crate::kafka::tools::console::{Step, Stop, catch};
use crate::kafka::tools::consumer_groups::{print_error, reset};
use crate::kafka::tools::options::Options;
use crate::kafka::tools::table::{Width, row, spaced};
use crate::protocol::wire::messages::share::offsets::DeleteShareGroupOffsetsResponseTopic;

pub(crate) fn reset(options: &Options, scenario: &str, admin: &mut Admin<'_>) -> Step<()> {
    let id = options.required("group")?;
    match catch(calls::describe_group(admin, id))? {
        Ok((_, group)) if !group.members.is_empty() => {
            return Err(Stop::error(format!("Share group '{id}' is not empty.")));
        }
        Err(exception) if exception.class != "GroupIdNotFoundException" => return Err(Stop::error(exception.message)),
        _ => {}
    }

    // Without `--topic`, the reset covers the partitions for which the group has offsets.
    let offsets = if options.has("topic") { Vec::new() } else { calls::list_offsets(admin, id)? };
    let with_offsets = offsets.into_iter().map(|offset| offset.partition).collect();
    let partitions = reset::scope(with_offsets, &options.values("topic"), admin)?;
    let plan = reset::plan_from_log(options, scenario, &partitions, admin)?;

    if options.has("execute") {
        calls::alter_offsets(admin, id, &plan)?;
    }
    admin.console.println(reset::plan_table(&reset::plan_rows(id, plan)));
    Ok(())
}

pub(crate) fn delete(options: &Options, admin: &mut Admin<'_>) -> Step<()> {
    let topics = Vec::from_iter(BTreeSet::from_iter(options.values("topic")));
    let results = catch(calls::delete_offsets(admin, options.required("group")?, &topics))?;
    if let Err(exception) = &results {
        print_error(admin.console, &exception.message);
    }

    let mut rows = Vec::new();
    for topic in topics {
        let failure = match &results {
            Ok(results) => failure_of(topic, results),
            Err(exception) => Some(exception.message.clone()),
        };
        match failure {
            Some(message) => {
                admin.console.note_error(&message);
                rows.push(row![topic, format!("Error: {message}")]);
            }
            None => rows.push(row![topic, "Successful"]),
        }
    }

    let columns = [("TOPIC", Width::AtLeast(15)), ("STATUS", Width::Fixed(0))];
    admin.console.println(format!("\n{}", spaced(&columns, &rows)));
    Ok(())
}

/// Why the topic's offsets were not deleted, unless they were.
fn failure_of(topic: &str, results: &[DeleteShareGroupOffsetsResponseTopic]) -> Option<String> {
    let Some(entry) = results.iter().find(|entry| entry.topic_name == topic) else {
        return Some(format!("Offset deletion result for topic \"{topic}\" was not included in the response"));
    };

    let exception = result(entry.error_code, entry.error_message.as_deref()).err()?;
    Some(exception.message)
}
