//! Parses the duration in an offset reset strategy such as `by_duration:PT1H30M` (KIP-1106).

/// The units before and after the `T`, each in its order, with its length in milliseconds.
const DATE_UNITS: &[(char, i64)] = &[('D', 86_400_000)];
const TIME_UNITS: &[(char, i64)] = &[('H', 3_600_000), ('M', 60_000), ('S', 1000)];

/// Parses `PnDTnHnMn.nS`, the subset of ISO 8601 that java.time.Duration accepts, without signs.
pub(crate) fn duration_ms(text: &str) -> Option<i64> {
    let text = text.to_ascii_uppercase();
    let text = text.strip_prefix('P')?;
    if text.is_empty() || text.ends_with('T') {
        return None;
    }

    let (date, time) = text.split_once('T').unwrap_or((text, ""));
    part_ms(date, DATE_UNITS)?.checked_add(part_ms(time, TIME_UNITS)?)
}

/// Parses the date or the time part, such as `1H30M`. Each unit is optional.
fn part_ms(mut rest: &str, units: &[(char, i64)]) -> Option<i64> {
    let mut total: i64 = 0;
    for &(unit, unit_ms) in units {
        let Some((amount, after)) = rest.split_once(unit) else { continue };
        rest = after;

        // Only seconds may have a fraction.
        let (whole, fraction) = match amount.split_once(['.', ',']) {
            Some(parts) if unit == 'S' => parts,
            _ => (amount, ""),
        };
        total = total.checked_add(unsigned(whole)?.checked_mul(unit_ms)?)?;
        total = total.checked_add(fraction_ms(fraction)?)?;
    }

    rest.is_empty().then_some(total)
}

/// Parses up to nine decimal places of a second, and rounds down to milliseconds.
fn fraction_ms(digits: &str) -> Option<i64> {
    if digits.len() > 9 {
        return None;
    }

    let nanos = unsigned(&format!("{digits:0<9}"))?;
    Some(nanos / 1_000_000)
}

/// Parses a number that has only digits, and so no sign.
fn unsigned(digits: &str) -> Option<i64> {
    if !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    digits.parse().ok()
}
