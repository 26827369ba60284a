//! The durations of `by_duration:` (KIP-1106).

/// Parses `PnDTnHnMn.nS`, the subset of ISO 8601 that java.time.Duration accepts, without signs.
pub(crate) fn duration_ms(text: &str) -> Option<i64> {
    let text = text.to_ascii_uppercase();
    let text = text
        .strip_prefix('P')
        .filter(|rest| !rest.is_empty() && !rest.ends_with('T'))?;
    let (date, time) = text.split_once('T').unwrap_or((text, ""));
    let number = |digits: &str| {
        digits
            .parse::<i64>()
            .ok()
            .filter(|_| digits.bytes().all(|byte| byte.is_ascii_digit()))
    };
    let mut total: i64 = 0;
    for (mut rest, units) in [(date, &[('D', 86_400_000)][..]), (time, &[('H', 3_600_000), ('M', 60_000), ('S', 1000)])]
    {
        for (unit, unit_ms) in units {
            let Some((amount, after)) = rest.split_once(*unit) else { continue };
            let (whole, fraction) = amount
                .split_once(['.', ','])
                .filter(|_| *unit == 'S')
                .unwrap_or((amount, ""));
            let nanos = number(&format!("{fraction:0<9}")).filter(|_| fraction.len() <= 9)?;
            total = total
                .checked_add(number(whole)?.checked_mul(*unit_ms)?)?
                .checked_add(nanos / 1_000_000)?;
            rest = after;
        }
        if !rest.is_empty() {
            return None;
        }
    }
    Some(total)
}
