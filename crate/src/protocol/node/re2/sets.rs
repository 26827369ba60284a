//! Sets of characters, and the named classes of RE2/J.

use crate::basics::sorting::SharedSort;

// In these tables, each two characters are the first and the last of a range: `09AZ` means `[0-9A-Z]`.
const WORD: &str = "09AZ__az";
const LETTERS: &str = "AZaz";
const POSIX_CLASSES: [(&str, &str); 14] = [
    ("alnum", "09AZaz"),
    ("alpha", LETTERS),
    ("ascii", "\0\x7f"),
    ("blank", "\t\t  "),
    ("cntrl", "\0\x1f\x7f\x7f"),
    ("digit", "09"),
    ("graph", "!~"),
    ("lower", "az"),
    ("print", " ~"),
    ("punct", "!/:@[`{~"),
    ("space", "\t\r  "),
    ("upper", "AZ"),
    ("word", WORD),
    ("xdigit", "09AFaf"),
];
/// The ASCII characters of Unicode's categories. A name of one letter stands for all that begin with it.
const CATEGORIES: [(&str, &str); 13] = [
    ("Cc", "\0\x1f\x7f\x7f"),
    ("Ll", "az"),
    ("Lu", "AZ"),
    ("Nd", "09"),
    ("Pc", "__"),
    ("Pd", "--"),
    ("Pe", "))]]}}"),
    ("Po", r"!#%'**,,./:;?@\\"),
    ("Ps", "(([[{{"),
    ("Sc", "$$"),
    ("Sk", "^^``"),
    ("Sm", "++<>||~~"),
    ("Zs", "  "),
];
/// The categories and scripts that RE2/J knows, and that have no ASCII character.
const OTHER_UNICODE_CLASSES: &str = "Cf Co Cs Lm Lo Lt M Mc Me Mn Nl No Pf Pi So Zl Zp \
    Arabic Armenian Avestan Balinese Bamum Batak Bengali Bopomofo Brahmi Braille Buginese Buhid Canadian_Aboriginal \
    Carian Cham Cherokee Coptic Cuneiform Cypriot Cyrillic Deseret Devanagari Egyptian_Hieroglyphs Ethiopic Georgian \
    Glagolitic Gothic Greek Gujarati Gurmukhi Han Hangul Hanunoo Hebrew Hiragana Imperial_Aramaic Inherited \
    Inscriptional_Pahlavi Inscriptional_Parthian Javanese Kaithi Kannada Katakana Kayah_Li Kharoshthi Khmer Lao Lepcha \
    Limbu Linear_B Lisu Lycian Lydian Malayalam Mandaic Meetei_Mayek Mongolian Myanmar New_Tai_Lue Nko Ogham Ol_Chiki \
    Old_Italic Old_Persian Old_South_Arabian Old_Turkic Oriya Osmanya Phags_Pa Phoenician Rejang Runic Samaritan \
    Saurashtra Shavian Sinhala Sundanese Syloti_Nagri Syriac Tagalog Tagbanwa Tai_Le Tai_Tham Tai_Viet Tamil Telugu \
    Thaana Thai Tibetan Tifinagh Ugaritic Unknown Vai Yi";

/// The first and the last code point of each range. The ranges are in no order, and may overlap.
#[derive(Default)]
pub(super) struct CharacterSet(Vec<(u32, u32)>);

impl CharacterSet {
    pub(crate) fn range(first: u32, last: u32) -> CharacterSet {
        CharacterSet(vec![(first, last)])
    }

    /// Reads a set in which each two ASCII characters are the first and the last of a range, such as `09AZ`.
    pub(crate) fn of_pairs(pairs: &str) -> CharacterSet {
        let (pairs, _) = pairs.as_bytes().as_chunks();
        let ranges = pairs.iter().map(|&[first, last]| (first.into(), last.into()));
        CharacterSet(ranges.collect())
    }

    /// The class `\d`, `\s` or `\w`.
    pub(crate) fn perl(letter: u8) -> Option<CharacterSet> {
        match letter {
            b'd' => Some(Self::of_pairs("09")),
            b's' => Some(Self::of_pairs("\t\n\x0c\r  ")),
            b'w' => Some(Self::of_pairs(WORD)),
            _ => None,
        }
    }

    pub(crate) fn posix(name: &str) -> Option<CharacterSet> {
        POSIX_CLASSES
            .iter()
            .find(|(known, _)| *known == name)
            .map(|(_, pairs)| Self::of_pairs(pairs))
    }

    pub(crate) fn unicode(name: &str) -> Option<CharacterSet> {
        match name {
            "" => None,
            "Any" => Some(CharacterSet::default().negated()),
            "Latin" => Some(Self::of_pairs(LETTERS)),
            "Common" => Some(Self::of_pairs("\0@[`{\x7f")),
            _ if OTHER_UNICODE_CLASSES.split(' ').any(|known| known == name) => Some(CharacterSet::default()),
            _ => {
                let categories = CATEGORIES.iter().filter(|(category, _)| category.starts_with(name));
                let pairs: String = categories.map(|(_, pairs)| *pairs).collect();
                (!pairs.is_empty()).then(|| Self::of_pairs(&pairs))
            }
        }
    }

    pub(crate) fn add(&mut self, other: CharacterSet) {
        self.0.extend(other.0);
    }

    fn contains(&self, code_point: u32) -> bool {
        self.0
            .iter()
            .any(|&(first, last)| (first..=last).contains(&code_point))
    }

    pub(crate) fn with_both_cases(mut self) -> CharacterSet {
        for lower in u32::from('a')..=u32::from('z') {
            let upper = lower - u32::from(b'a' - b'A');
            if self.contains(lower) || self.contains(upper) {
                self.0.extend([(lower, lower), (upper, upper)]);
            }
        }
        self
    }

    pub(crate) fn negated(mut self) -> CharacterSet {
        self.0.shared_sort();

        let mut gaps = Vec::new();
        let mut next = 0;
        for (first, last) in self.0 {
            if first > next {
                gaps.push((next, first - 1));
            }
            next = next.max(last + 1);
        }

        if next <= char::MAX.into() {
            gaps.push((next, char::MAX.into()));
        }
        CharacterSet(gaps)
    }

    /// The set in the syntax of regex-lite.
    pub(crate) fn to_pattern(&self) -> String {
        let mut ranges = String::new();
        for &(first, last) in &self.0 {
            // regex-lite rejects surrogates, and no text has any, so a bound that is one moves to just outside them.
            let first = u32::from(char::from_u32(first).unwrap_or('\u{e000}'));
            let last = u32::from(char::from_u32(last).unwrap_or('\u{d7ff}'));
            if first <= last {
                ranges.push_str(&format!(r"\x{{{first:x}}}-\x{{{last:x}}}"));
            }
        }
        // `[^\s\S]` matches nothing.
        if ranges.is_empty() { r"[^\s\S]".to_owned() } else { format!("[{ranges}]") }
    }
}
