//! Parses, compares and formats decimal numbers as Java does, without floating point.

use std::cmp::Ordering;

/// The number `0.DIGITS × 10^exponent`. For example, 12.5 has the digits `125` and the exponent 2, and 0.03 has `3` and
/// −1. The digits are ASCII, without leading or trailing zeros. Zero has no digits.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Decimal {
    negative: bool,
    digits: Vec<u8>,
    exponent: i64,
}

impl Decimal {
    /// Parses the syntax of `Double.parseDouble`, except hexadecimal.
    pub(crate) fn parse(text: &str) -> Option<Decimal> {
        let text = text.strip_suffix(['f', 'F', 'd', 'D']).unwrap_or(text);
        let (negative, text) = match text.strip_prefix('-') {
            Some(rest) => (true, rest),
            None => (false, text.strip_prefix('+').unwrap_or(text)),
        };

        let (mantissa, power) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
        let power: i64 = i64::from(power.parse::<i32>().ok()?);
        let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
        let digits: Vec<u8> = whole.bytes().chain(fraction.bytes()).collect();
        if digits.is_empty() || !digits.iter().all(u8::is_ascii_digit) {
            return None;
        }

        let leading_zeros = digits.iter().take_while(|digit| **digit == b'0').count();
        let mut digits = digits[leading_zeros..].to_vec();
        while digits.last() == Some(&b'0') {
            digits.pop();
        }

        let exponent = if digits.is_empty() { 0 } else { whole.len() as i64 - leading_zeros as i64 + power };
        Some(Decimal { negative: negative && !digits.is_empty(), digits, exponent })
    }

    /// How the number compares with zero.
    fn sign(&self) -> Ordering {
        if self.digits.is_empty() {
            Ordering::Equal
        } else if self.negative {
            Ordering::Less
        } else {
            Ordering::Greater
        }
    }

    pub(crate) fn compare(&self, other: &Decimal) -> Ordering {
        let by_magnitude = self
            .exponent
            .cmp(&other.exponent)
            .then_with(|| self.digits.cmp(&other.digits));
        let with_same_sign = if self.negative { by_magnitude.reverse() } else { by_magnitude };
        self.sign().cmp(&other.sign()).then(with_same_sign)
    }

    /// The first six decimal places of a number from 0 to 1, as an integer.
    pub(crate) fn millionths(&self) -> u32 {
        // Six decimal places take `exponent + 6` digits: six for 0.5 (500000), and seven for 1 (1000000).
        let length = (self.exponent + 6).clamp(0, 7) as usize;
        let digits = self.digits.iter().chain(std::iter::repeat(&b'0')).take(length);
        digits.fold(0, |number, digit| number * 10 + u32::from(digit - b'0'))
    }

    /// Formats like `Double.toString`: always with a decimal point, and with an exponent below 0.001 or from 10^7.
    pub(crate) fn to_java(&self) -> String {
        if self.digits.is_empty() {
            return "0.0".to_string();
        }

        let digits = String::from_utf8_lossy(&self.digits);
        let with_point_after = |count: usize| match digits.split_at(count) {
            (whole, "") => format!("{whole}.0"),
            (whole, fraction) => format!("{whole}.{fraction}"),
        };

        let sign = if self.negative { "-" } else { "" };
        match self.exponent {
            // From 1 to below 10^7, such as `12.5`. If the digits end before the point, zeros fill the gap: `1200.0`.
            exponent @ 1..=7 => match (exponent as usize).saturating_sub(digits.len()) {
                0 => format!("{sign}{}", with_point_after(exponent as usize)),
                zeros => format!("{sign}{digits}{}.0", "0".repeat(zeros)),
            },
            // From 0.001 to below 1, such as `0.0125`.
            exponent @ -2..=0 => format!("{sign}0.{}{digits}", "0".repeat(exponent.unsigned_abs() as usize)),
            // Scientific notation, such as `1.25E7`.
            exponent => format!("{sign}{}E{}", with_point_after(1), exponent - 1),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_print_as_in_java() {
        let java = |text: &str| {
            Decimal::parse(text)
                .map(|number| number.to_java())
                .unwrap_or_default()
        };
        let pairs = [
            ("0.5", "0.5"),
            ("5e-1", "0.5"),
            (".5f", "0.5"),
            ("2", "2.0"),
            ("-0.1", "-0.1"),
            ("1000000", "1000000.0"),
            ("9999999.25", "9999999.25"),
            ("10000000", "1.0E7"),
            ("1.7976931348623157E308", "1.7976931348623157E308"),
            ("0.001", "0.001"),
            ("0.0001", "1.0E-4"),
            ("-0", "0.0"),
            ("half", ""),
            (".", ""),
            ("1.2.3", ""),
        ];
        for (text, expected) in pairs {
            assert_eq!(java(text), expected, "{text}");
        }
    }

    #[test]
    fn numbers_compare_by_value() {
        let ordered = ["-20", "-3", "-0.5", "0", "0.009", "0.5", "0.51", "1", "1.0000001", "9", "10", "1e9"];
        let numbers: Vec<Decimal> = ordered.iter().filter_map(|text| Decimal::parse(text)).collect();
        assert_eq!(numbers.len(), ordered.len());
        for (left, right) in numbers.iter().zip(numbers.iter().skip(1)) {
            assert_eq!(left.compare(right), Ordering::Less, "{left:?} {right:?}");
            assert_eq!(right.compare(left), Ordering::Greater);
        }
    }
}
