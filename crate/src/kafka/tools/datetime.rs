//! Converts between Unix time and calendar dates in UTC.

use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::Offset;
use regex_lite::Regex;

/// Formats a time as log4j does: `2026-01-31 23:59:59,999`. A time after the year 9999 is given as its number.
pub(crate) fn format(wall_ms: i64) -> String {
    let Ok(timestamp) = Timestamp::from_millisecond(wall_ms) else { return wall_ms.to_string() };
    let time = Offset::UTC.to_datetime(timestamp);
    let date = format!("{}-{:02}-{:02}", time.year(), time.month(), time.day());
    format!("{date} {:02}:{:02}:{:02},{:03}", time.hour(), time.minute(), time.second(), time.millisecond())
}

/// Replaces the fields `yyyy`, `MM`, `dd`, `HH`, `mm`, `ss` and `SSS` of a SimpleDateFormat pattern.
pub(crate) fn format_as(pattern: &str, wall_ms: i64) -> String {
    let time = format(wall_ms);
    let fields = ["yyyy", "MM", "dd", "HH", "mm", "ss", "SSS"]
        .into_iter()
        .zip(time.split(['-', ' ', ':', ',']));
    fields.fold(pattern.to_owned(), |text, (field, digits)| text.replace(field, digits))
}

/// Parses `YYYY-MM-DDThh:mm:ss.sss` with an optional UTC offset (Utils.getDateTime).
pub(crate) fn parse(text: &str) -> Option<i64> {
    // Groups 1 to 7 are the date and the time. Groups 8 to 10 are the sign, hours and minutes of the offset.
    let pattern = r"^(\d{4})-(\d\d)-(\d\d)T(\d\d):(\d\d):(\d\d)\.(\d{1,3})(?:Z|([+-])(\d\d):?(\d\d)?)?$";
    let captures = Regex::new(pattern).ok()?.captures(text)?;
    let number = |group| {
        captures
            .get(group)
            .and_then(|digits| digits.as_str().parse::<i16>().ok())
            .unwrap_or(0)
    };
    let [month, day, hour, minute, second] = [2, 3, 4, 5, 6].map(|group| number(group) as i8);
    let local = DateTime::new(number(1), month, day, hour, minute, second, 0).ok()?;
    let local_ms = Offset::UTC.to_timestamp(local).ok()?.as_millisecond() + i64::from(number(7));

    let sign = if captures.get(8).is_some_and(|sign| sign.as_str() == "-") { -1 } else { 1 };
    let [offset_hours, offset_minutes] = [9, 10].map(|group| i64::from(number(group)));
    Some(local_ms - sign * (offset_hours * 60 + offset_minutes) * 60_000)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_convert_in_both_directions() {
        assert_eq!(parse("2024-02-29T23:59:58.123"), Some(1_709_251_198_123));
        assert_eq!(parse("2024-03-01T07:59:58.123+08:00"), Some(1_709_251_198_123));
        assert_eq!(format(1_709_251_198_123), "2024-02-29 23:59:58,123");
        assert_eq!(parse("2023-02-29T00:00:00.000"), None);
    }
}
