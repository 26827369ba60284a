//! Converts between Unix time and calendar dates in UTC, with Howard Hinnant's algorithms for days and civil dates.

use regex_lite::Regex;

const DAY_MS: i64 = 86_400_000;
/// The days in an era, which is 400 years.
const ERA_DAYS: i64 = 146_097;
/// The days from 0000-03-01 to 1970-01-01.
const EPOCH_DAYS: i64 = 719_468;

/// Formats a time as log4j does: `2026-01-31 23:59:59,999`.
pub fn format(wall_ms: i64) -> String {
    let days = wall_ms.div_euclid(DAY_MS) + EPOCH_DAYS;
    let ms = wall_ms.rem_euclid(DAY_MS);

    // The algorithm's years begin in March, so that a leap day is the last day of its year.
    let day_of_era = days.rem_euclid(ERA_DAYS);
    // The three terms remove the leap days: one in 4 years, except one in 100, except one in 400.
    let year_of_era = (day_of_era - day_of_era / 1460 + day_of_era / 36_524 - day_of_era / 146_096) / 365;
    let day_of_year = day_of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
    // From March on, every five months have 153 days.
    let months_since_march = (5 * day_of_year + 2) / 153;
    let day = day_of_year - (153 * months_since_march + 2) / 5 + 1;
    let month = (months_since_march + 2) % 12 + 1;
    let march_year = year_of_era + days.div_euclid(ERA_DAYS) * 400;
    let year = if month <= 2 { march_year + 1 } else { march_year };

    let hour = ms / 3_600_000;
    let minute = ms / 60_000 % 60;
    let second = ms / 1000 % 60;
    format!("{year}-{month:02}-{day:02} {hour:02}:{minute:02}:{second:02},{:03}", ms % 1000)
}

/// Replaces the fields `yyyy`, `MM`, `dd`, `HH`, `mm`, `ss` and `SSS` of a SimpleDateFormat pattern.
pub fn format_as(pattern: &str, wall_ms: i64) -> String {
    let time = format(wall_ms);
    let fields = ["yyyy", "MM", "dd", "HH", "mm", "ss", "SSS"]
        .into_iter()
        .zip(time.split(['-', ' ', ':', ',']));
    fields.fold(pattern.to_owned(), |text, (field, digits)| text.replace(field, digits))
}

/// Parses `YYYY-MM-DDThh:mm:ss.sss` with an optional UTC offset (Utils.getDateTime).
pub fn parse(text: &str) -> Option<i64> {
    // Groups 1 to 7 are the date and the time. Groups 8 to 10 are the sign, hours and minutes of the offset.
    let pattern = r"^(\d{4})-(\d\d)-(\d\d)T(\d\d):(\d\d):(\d\d)\.(\d{1,3})(?:Z|([+-])(\d\d):?(\d\d)?)?$";
    let captures = Regex::new(pattern).ok()?.captures(text)?;
    let number = |group| {
        captures
            .get(group)
            .and_then(|digits| digits.as_str().parse::<i64>().ok())
            .unwrap_or(0)
    };
    let [year, month, day, hour, minute, second, ms] = [1, 2, 3, 4, 5, 6, 7].map(number);
    let local_ms = days_since_epoch(year, month, day) * DAY_MS + ((hour * 60 + minute) * 60 + second) * 1000 + ms;

    // Reject a date such as February 30. It overflows into another date, and so does not format back to the text.
    let up_to_seconds = "YYYY-MM-DDThh:mm:ss".len();
    if format(local_ms).replace(' ', "T").get(..up_to_seconds) != text.get(..up_to_seconds) {
        return None;
    }

    let sign = if captures.get(8).is_some_and(|sign| sign.as_str() == "-") { -1 } else { 1 };
    let [offset_hours, offset_minutes] = [9, 10].map(number);
    Some(local_ms - sign * (offset_hours * 60 + offset_minutes) * 60_000)
}

fn days_since_epoch(year: i64, month: i64, day: i64) -> i64 {
    let march_year = if month <= 2 { year - 1 } else { year };
    let year_of_era = march_year.rem_euclid(400);
    // `(month + 9) % 12` counts the months since March, as in `format`.
    let day_of_year = (153 * ((month + 9) % 12) + 2) / 5 + day - 1;
    let day_of_era = year_of_era * 365 + year_of_era / 4 - year_of_era / 100 + day_of_year;
    march_year.div_euclid(400) * ERA_DAYS + day_of_era - EPOCH_DAYS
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
