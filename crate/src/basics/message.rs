//! Our own messages to a user: an id and typed arguments, which become text where the language is known.
//!
//! The texts are the Fluent catalogs in `crate/messages`. The build script compiles them, and fails if one lacks a
//! translation. [`message!`] checks its id and its arguments at compile time.
//!
//! The generated `messages.rs` has three tables:
//!
//! - `SIGNATURES` is sorted, and has each message's id followed by the names of its arguments. An [`Id`] indexes it.
//! - `TEMPLATES` has the texts, by language and then by `Id`. U+0001 to U+0008 stand for the first to eighth argument.
//! - `ENGLISH_SINGULARS` has the singular forms, each with its `Id` and the index of the argument that is the count.

use std::fmt;
use std::sync::Arc;

use serde::ser::SerializeStruct;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

include!(concat!(env!("OUT_DIR"), "/messages.rs"));

/// Creates a message from the catalogs: `message!("unknown-key", key, table = name)`. The arguments are in the order of
/// their first use in the English text, and are borrowed, as by `format!`. `key` alone is short for `key = key`; the
/// two `@value` rules implement that.
macro_rules! message {
    (@value $name:ident) => { $name };
    (@value $name:ident $value:expr) => { $value };
    ($id:literal $(, $name:ident $(= $value:expr)?)* $(,)?) => {{
        const ID: $crate::basics::message::Id = $crate::basics::message::Id::of(concat!($id $(, " ", stringify!($name))*))
            .expect(concat!("crate/messages/en has no `", $id, "` with these arguments, in this order"));
        $crate::basics::message::Message::new(ID, &[$(&$crate::basics::message::message!(@value $name $($value)?)),*])
    }};
}
pub(crate) use message;

/// The [`Id`]s of these messages, checked at compile time.
macro_rules! ids {
    ($($id:literal),* $(,)?) => {
        &[$(const { $crate::basics::message::Id::named($id).expect(concat!("crate/messages/en has no `", $id, "`")) }),*]
    };
}
pub(crate) use ids;

/// A language in which every [`Message`] has a text.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Language {
    #[default]
    English,
    Chinese,
}

/// A message's index in the catalogs of this build.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Id(u16);

impl Id {
    /// The message with exactly this signature. A signature is the id and the names of the arguments, separated by
    /// spaces, such as `with-detail subject detail`.
    pub(crate) const fn of(signature: &str) -> Option<Id> {
        match Id::named(signature) {
            Some(id) if SIGNATURES[id.0 as usize].len() == signature.len() => Some(id),
            _ => None,
        }
    }

    /// The message whose signature begins with these words.
    pub(crate) const fn named(words: &str) -> Option<Id> {
        // A binary search of the sorted `SIGNATURES`. It is written out because the standard one cannot run in a
        // constant.
        let wanted = words.as_bytes();
        let mut low = 0;
        let mut high = SIGNATURES.len();
        while low < high {
            let middle = (low + high) / 2;
            let known = SIGNATURES[middle].as_bytes();
            // The length of the common prefix.
            let mut common = 0;
            while common < known.len() && common < wanted.len() && known[common] == wanted[common] {
                common += 1;
            }

            let has_wanted_ended = common == wanted.len();
            let has_known_ended = common == known.len();
            if has_wanted_ended && (has_known_ended || known[common] == b' ') {
                return Some(Id(middle as u16));
            }

            let is_known_less = has_known_ended || (!has_wanted_ended && known[common] < wanted[common]);
            if is_known_less {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        None
    }
}

/// A text for the user, in every language. It is displayed in English, and serialized as `{ en, zh }`.
#[derive(Clone, PartialEq, Eq)]
pub struct Message(Arc<Content>);

#[derive(PartialEq, Eq)]
enum Content {
    Catalog {
        id: Id,
        arguments: Vec<Message>,
    },
    Verbatim(String),
    Number(i128),
    Joined {
        parts: Vec<Message>,
        separator: Message,
    },
    /// The texts in the order of [`Language`].
    Translated([String; 2]),
}

impl Message {
    pub(crate) fn new(id: Id, arguments: &[&dyn Argument]) -> Message {
        Content::Catalog { id, arguments: arguments.iter().map(|argument| argument.to_message()).collect() }.into()
    }

    /// Text that no language translates: Kafka's, the operating system's or the user's.
    pub(crate) fn verbatim(text: impl fmt::Display) -> Message {
        Content::Verbatim(text.to_string()).into()
    }

    /// A message that was stored as its texts, because an [`Id`] is valid only in one build.
    pub(crate) fn translated(english: String, chinese: String) -> Message {
        Content::Translated([english, chinese]).into()
    }

    /// The message as it is after it has been stored.
    pub(crate) fn to_stored(&self) -> Message {
        Message::translated(self.text(Language::English), self.text(Language::Chinese))
    }

    /// Joins the parts with a separator that is the same in every language, such as a line break.
    pub(crate) fn joined(parts: Vec<Message>, separator: &str) -> Message {
        Content::Joined { parts, separator: Message::verbatim(separator) }.into()
    }

    /// Joins the parts as a list: `a, b, c`.
    pub(crate) fn list(parts: Vec<Message>) -> Message {
        Content::Joined { parts, separator: message!("list-separator") }.into()
    }

    /// Appends a detail: `self: detail`.
    pub(crate) fn with_detail(&self, detail: &Message) -> Message {
        message!("with-detail", subject = self, detail)
    }

    /// Whether it is one of these messages, or has one as a part.
    pub(crate) fn has_any(&self, ids: &[Id]) -> bool {
        match &*self.0 {
            Content::Catalog { id, .. } if ids.contains(id) => true,
            Content::Catalog { arguments: parts, .. } | Content::Joined { parts, .. } => {
                parts.iter().any(|part| part.has_any(ids))
            }
            _ => false,
        }
    }

    /// The message's text in this language.
    pub fn text(&self, language: Language) -> String {
        match &*self.0 {
            Content::Catalog { id, arguments } => fill(template(*id, arguments, language), arguments, language),
            Content::Verbatim(text) => text.clone(),
            Content::Number(number) => number.to_string(),
            Content::Joined { parts, separator } => parts
                .iter()
                .map(|part| part.text(language))
                .collect::<Vec<_>>()
                .join(&separator.text(language)),
            Content::Translated(texts) => texts[language as usize].clone(),
        }
    }
}

/// The text of a message with placeholders for its arguments. An English message can have a singular form, which is
/// used if its count is 1.
fn template(Id(id): Id, arguments: &[Message], language: Language) -> &'static str {
    if language == Language::English {
        for &(singular_id, count_argument, singular) in ENGLISH_SINGULARS {
            if singular_id == id && *arguments[count_argument].0 == Content::Number(1) {
                return singular;
            }
        }
    }
    TEMPLATES[language as usize][usize::from(id)]
}

/// Replaces U+0001 to U+0008 in a template with the first to eighth argument.
///
/// Chinese text has a space only next to Latin text. A template has spaces around its arguments, so such a space is
/// dropped if it would stand between two Chinese characters.
fn fill(template: &str, arguments: &[Message], language: Language) -> String {
    let is_chinese = |c: char| language == Language::Chinese && matches!(c, '\u{3001}'..='\u{9fff}' | '！'..='？');
    let is_between_chinese = |left: &str, right: &str| left.ends_with(is_chinese) && right.starts_with(is_chinese);

    let mut text = String::new();
    let mut rest = template;
    while let Some(placeholder) = rest.find(|c| matches!(c, '\u{1}'..='\u{8}')) {
        let argument_index = usize::from(rest.as_bytes()[placeholder] - 1);
        let argument = arguments[argument_index].text(language);
        text += &rest[..placeholder];
        rest = &rest[placeholder + 1..];

        if let Some(before_space) = text.strip_suffix(' ')
            && is_between_chinese(before_space, &argument)
        {
            text.pop();
        }
        text += &argument;
        if let Some(after_space) = rest.strip_prefix(' ')
            && is_between_chinese(&argument, after_space)
        {
            rest = after_space;
        }
    }
    text + rest
}

impl From<Content> for Message {
    fn from(content: Content) -> Message {
        Message(Arc::new(content))
    }
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.text(Language::English))
    }
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.text(Language::English), f)
    }
}

impl std::error::Error for Message {}

impl Serialize for Message {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut texts = serializer.serialize_struct("Message", 2)?;
        texts.serialize_field("en", &self.text(Language::English))?;
        texts.serialize_field("zh", &self.text(Language::Chinese))?;
        texts.end()
    }
}

impl<'de> Deserialize<'de> for Message {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Message, D::Error> {
        #[derive(Deserialize)]
        struct Texts {
            en: String,
            zh: String,
        }

        let Texts { en, zh } = Texts::deserialize(deserializer)?;
        Ok(Content::Translated([en, zh]).into())
    }
}

/// What a message can have in its text: a number, a name, or another message.
pub(crate) trait Argument {
    fn to_message(&self) -> Message;
}

impl<T: Argument + ?Sized> Argument for &T {
    fn to_message(&self) -> Message {
        (**self).to_message()
    }
}

impl Argument for Message {
    fn to_message(&self) -> Message {
        self.clone()
    }
}

/// The operating system's text, unless the error was created from a message.
impl Argument for std::io::Error {
    fn to_message(&self) -> Message {
        let message = self.get_ref().and_then(|inner| inner.downcast_ref::<Message>());
        message.cloned().unwrap_or_else(|| Message::verbatim(self))
    }
}

macro_rules! arguments {
    (texts: $($text:ty),*; numbers: $($number:ty),*) => {
        $(impl Argument for $text {
            fn to_message(&self) -> Message {
                Message::verbatim(self)
            }
        })*
        $(impl Argument for $number {
            fn to_message(&self) -> Message {
                Content::Number(*self as i128).into()
            }
        })*
    };
}
arguments!(texts: str, String, Arc<str>, char; numbers: u8, i16, u16, i32, u32, i64, u64, usize);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_signature_is_found_and_no_other() {
        for (index, signature) in SIGNATURES.iter().enumerate() {
            assert_eq!(Id::of(signature), Some(Id(index as u16)));
        }
        assert_eq!(["", "with-detail", "with-detail detail subject"].map(Id::of), [None; 3]);
    }

    #[test]
    fn a_users_text_is_not_a_template() {
        let message = Message::verbatim("\u{2} { $detail }").with_detail(&Message::verbatim("a: b"));
        assert_eq!(message.to_string(), "\u{2} { $detail }: a: b");
        assert_eq!(message.text(Language::Chinese), "\u{2} { $detail }：a: b");
    }

    #[test]
    fn chinese_has_spaces_only_beside_latin_text() {
        let sentence_with = |word: &str| fill("这是 \u{1} 吗", &[word.to_message()], Language::Chinese);
        assert_eq!(sentence_with("数字"), "这是数字吗");
        assert_eq!(sentence_with("topic"), "这是 topic 吗");
    }
}
