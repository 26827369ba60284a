//! Finds lessons by words in English or Chinese, for `steplog list`.
//!
//! The query is split into words, and each word with its synonyms is a *term*. A lesson gets a score for each term that
//! it contains, which is higher in a heading than in its text, and higher for a rare term.
//!
//! For example, `acks ordering` has two terms. If some lesson has both, the lessons with only one are left out.
//!
//! The site has its own search, because it must work without the engine. Both read the synonyms, the ignored words and
//! each lesson's keywords from `book/search.toml`.

use std::cmp::Reverse;

use toml::Spanned;
use toml::de::{DeTable, DeValue};

use crate::basics::sorting::SharedSort;
use crate::simulator::experiment::reader::Summary;

/// The score of a term that occurs in a heading, which is a lesson's name, its title, a keyword or a knob's name.
const HEADING_SCORE: usize = 6;
/// The highest score of a term in a lesson's other text, where each occurrence adds 1.
const TEXT_SCORE_MAX: usize = 4;
/// The highest factor by which the score of a rare term is multiplied.
const WEIGHT_MAX: usize = 12;

/// A score is multiplied by one of these factors, because someone who searches wants an explanation first.
const NARRATED_FACTOR: usize = 5;
const UNNARRATED_FACTOR: usize = 3;

/// Removed from an English word, so that "ordering" finds "order".
const SUFFIXES: [&str; 11] = ["ions", "ence", "ies", "ing", "ion", "ent", "ed", "es", "e", "s", "y"];
const STEM_LENGTH_MIN: usize = 4;

/// The lessons that match the query, best first. Only the lessons with the highest number of its terms match, and only
/// if that is at least half of the terms. `search_toml` is the text of `book/search.toml`.
pub(crate) fn search<'a>(lessons: &'a [Summary], query: &str, search_toml: &str) -> Vec<&'a Summary> {
    let config = SearchConfig::parse(search_toml);
    let documents: Vec<_> = lessons
        .iter()
        .map(|lesson| Document::new(lesson, config.keywords_of(&lesson.name)))
        .collect();
    let dictionary = Dictionary { ignored: config.ignored_words(), synonyms: config.synonyms(), documents: &documents };

    let query = normalize_query(query);
    let words = dictionary.words(&query);
    let terms: Vec<Term<'_>> = words.iter().map(|word| dictionary.term(word)).collect();
    let whole_queries = [query.as_str(), &words.join(" ")];

    let ratings = documents.iter().map(|document| document.rate(whole_queries, &terms));
    best_matches(lessons.iter().zip(ratings).collect(), terms.len())
}

/// The lessons in which the most terms were found, by descending score. There are none if that is less than half of the
/// query's terms.
fn best_matches(mut rated: Vec<(&Summary, Rating)>, term_count: usize) -> Vec<&Summary> {
    let most_found = rated.iter().map(|(_, rating)| rating.terms_found).max().unwrap_or(0);
    if most_found == 0 || 2 * most_found < term_count {
        return Vec::new();
    }

    rated.retain(|(_, rating)| rating.terms_found == most_found);
    rated.shared_sort_by_key(|(lesson, rating)| {
        let factor = if lesson.is_narrated() { NARRATED_FACTOR } else { UNNARRATED_FACTOR };
        Reverse(rating.score * factor)
    });
    rated.into_iter().map(|(lesson, _)| lesson).collect()
}

/// Normalizes the query, and removes the spaces around `=`. So `acks = all` becomes `acks=all`, which is one word.
fn normalize_query(query: &str) -> String {
    normalize(query)
        .split('=')
        .map(str::trim)
        .collect::<Vec<_>>()
        .join("=")
}

/// The contents of `book/search.toml`.
struct SearchConfig<'a> {
    root: DeTable<'a>,
}

impl SearchConfig<'_> {
    fn parse(text: &str) -> SearchConfig<'_> {
        // Syntax errors are ignored, because the site's build validates the file.
        let (root, _errors) = DeTable::parse_recoverable(text);
        SearchConfig { root: root.into_inner() }
    }

    fn keywords_of(&self, lesson_name: &str) -> Vec<String> {
        let by_lesson = self.root.get("keywords");
        strings(by_lesson.and_then(|table| table.get_ref().get(lesson_name)))
    }

    fn ignored_words(&self) -> Vec<String> {
        strings(self.root.get("ignored"))
    }

    fn synonyms(&self) -> Vec<Vec<String>> {
        items(self.root.get("synonyms"))
            .map(|group| strings(Some(group)))
            .collect()
    }
}

type TomlValue<'a> = Spanned<DeValue<'a>>;

fn items<'a>(list: Option<&'a TomlValue<'a>>) -> impl Iterator<Item = &'a TomlValue<'a>> {
    list.and_then(|list| list.get_ref().as_array()).into_iter().flatten()
}

fn strings(list: Option<&TomlValue<'_>>) -> Vec<String> {
    items(list)
        .filter_map(|item| item.get_ref().as_str())
        .map(normalize)
        .collect()
}

/// The text in lower case, with ASCII for the full-width characters of a Chinese keyboard.
fn normalize(text: &str) -> String {
    let narrow = |c| match c {
        '！'..='～' => char::from(b'!' + (c as u32 - '！' as u32) as u8),
        _ => c,
    };
    text.trim().chars().map(|c| narrow(c).to_ascii_lowercase()).collect()
}

fn is_latin(c: char) -> bool {
    c.is_ascii_alphanumeric()
}

fn is_chinese(c: char) -> bool {
    ('\u{4e00}'..='\u{9fff}').contains(&c)
}

/// The longest start of `text` in which every character is allowed.
fn prefix_while(text: &str, is_allowed: fn(char) -> bool) -> &str {
    &text[..text.find(|c| !is_allowed(c)).unwrap_or(text.len())]
}

/// Counts the word's stem in `text`. Chinese matches anywhere, and English only at the beginning of a word.
fn occurrences(text: &str, word: &str) -> usize {
    let mut stems = SUFFIXES.iter().filter_map(|suffix| word.strip_suffix(suffix));
    let stem = stems.find(|stem| stem.len() >= STEM_LENGTH_MIN).unwrap_or(word);
    let is_inside_word = |at: usize| word.starts_with(is_latin) && text[..at].ends_with(is_latin);
    text.match_indices(stem)
        .filter(|(at, _)| !is_inside_word(*at))
        .count()
}

/// A word of the query, together with its synonyms.
struct Term<'a> {
    words: Vec<&'a str>,
    weight: usize,
}

/// How well one lesson matches the query.
struct Rating {
    terms_found: usize,
    score: usize,
}

/// A lesson's normalized texts in both languages, one on each line.
struct Document {
    headings: String,
    text: String,
}

impl Document {
    fn new(lesson: &Summary, mut headings: Vec<String>) -> Document {
        headings.extend([&lesson.name, &lesson.title.en, &lesson.title.zh].map(|text| normalize(text)));
        headings.extend(lesson.knobs.iter().map(|knob| normalize(&knob.name)));
        let mut texts = vec![lesson.about.en.as_str(), lesson.about.zh.as_str()];
        texts.extend(lesson.narration.iter().map(String::as_str));
        Document { headings: headings.join("\n"), text: normalize(&texts.join("\n")) }
    }

    /// The score of the term with these words, before its weight is applied. It is 0 if the lesson lacks the term.
    fn score(&self, words: &[&str]) -> usize {
        let count = |text: &str| words.iter().map(|word| occurrences(text, word)).sum::<usize>();
        let heading_score = if count(&self.headings) > 0 { HEADING_SCORE } else { 0 };
        heading_score + count(&self.text).min(TEXT_SCORE_MAX)
    }

    /// Rates the lesson. `whole_queries` are the query as it was typed, and the query without its ignored words. If a
    /// heading equals one of them, every term gets a bonus.
    fn rate(&self, whole_queries: [&str; 2], terms: &[Term<'_>]) -> Rating {
        let has_exact_heading = self.headings.lines().any(|heading| whole_queries.contains(&heading));
        let bonus = if has_exact_heading { HEADING_SCORE } else { 0 };

        let mut rating = Rating { terms_found: 0, score: 0 };
        for term in terms {
            let score = self.score(&term.words);
            if score > 0 {
                rating.terms_found += 1;
            }
            rating.score += (score + bonus) * term.weight;
        }
        rating
    }
}

/// Splits a query into words, and turns each into a term.
struct Dictionary<'a> {
    ignored: Vec<String>,
    synonyms: Vec<Vec<String>>,
    documents: &'a [Document],
}

impl Dictionary<'_> {
    /// The words of `query`. Ignored words, section numbers and single characters are dropped. If nothing remains, the
    /// whole query is one word.
    fn words<'q>(&self, query: &'q str) -> Vec<&'q str> {
        let mut words = Vec::new();
        let mut rest = query;
        while let Some(start) = rest.find(|c| is_latin(c) || is_chinese(c)) {
            let (word, after) = rest[start..].split_at(self.word_length(&rest[start..]));
            words.push(word);
            rest = after;
        }

        words.retain(|word| {
            let has_meaning =
                self.synonyms_of(word).is_some() || word.chars().filter(|c| c.is_alphabetic()).count() > 1;
            has_meaning && !self.ignored.iter().any(|ignored| ignored == word)
        });

        if words.is_empty() {
            words.push(query);
        }
        words
    }

    /// The group of synonyms that has `word` or its singular.
    fn synonyms_of(&self, word: &str) -> Option<&Vec<String>> {
        let is_same_word = |known: &String| known == word || word.strip_suffix('s') == Some(known.as_str());
        self.synonyms.iter().find(|group| group.iter().any(is_same_word))
    }

    fn term<'a>(&'a self, word: &'a str) -> Term<'a> {
        let words = match self.synonyms_of(word) {
            Some(synonyms) => synonyms.iter().map(String::as_str).collect(),
            None => vec![word],
        };

        // The fewer lessons contain a term, the more it weighs. One that is in half of them has a weight of about 4.
        let matching = self
            .documents
            .iter()
            .filter(|document| document.score(&words) > 0)
            .count();
        let weight = 2 * self.documents.len() / (1 + matching);
        Term { words, weight: weight.min(WEIGHT_MAX) }
    }

    /// The length in bytes of the word with which `text` begins.
    fn word_length(&self, text: &str) -> usize {
        // A section number, as in `2.5.LEO`, is a word of its own.
        let number = prefix_while(text, |c| c.is_ascii_digit() || c == '.');
        if number.ends_with('.') {
            return number.len();
        }

        let dictionary_word_length = self.dictionary_word_length(text);
        if !text.starts_with(is_latin) {
            return dictionary_word_length.unwrap_or_else(|| self.chinese_length(text));
        }

        // A word includes the punctuation inside `min.insync.replicas` or `acks=all`, but none at its end.
        let with_punctuation = prefix_while(text, |c| is_latin(c) || "._='-".contains(c));
        let word = with_punctuation.trim_end_matches(|c| !is_latin(c));
        // A dictionary word is longer than that if it is a phrase of several words.
        word.len().max(dictionary_word_length.unwrap_or(0))
    }

    /// The length of the longest dictionary word (an ignored word or a synonym) with which `text` begins.
    fn dictionary_word_length(&self, text: &str) -> Option<usize> {
        // An English word must be followed by a word boundary: `is` does not begin `isr`.
        let begins = |word: &&String| {
            let Some(after) = text.strip_prefix(word.as_str()) else { return false };
            let continues = word.ends_with(is_latin) && after.starts_with(is_latin);
            !word.is_empty() && !continues
        };
        self.ignored
            .iter()
            .chain(self.synonyms.iter().flatten())
            .filter(begins)
            .map(String::len)
            .max()
    }

    /// The length of the Chinese word with which `text` begins. Chinese has no spaces, so the word is taken to be the
    /// longest prefix that occurs in some lesson. It also ends where an ignored word or a synonym begins.
    fn chinese_length(&self, text: &str) -> usize {
        let is_known = |piece: &str| {
            self.documents
                .iter()
                .any(|document| document.headings.contains(piece) || document.text.contains(piece))
        };

        // The word has at least one character.
        for (start, character) in text.char_indices().skip(1) {
            let starts_other_word = !is_chinese(character) || self.dictionary_word_length(&text[start..]).is_some();
            let extended_word = &text[..start + character.len_utf8()];
            if starts_other_word || !is_known(extended_word) {
                return start;
            }
        }
        text.len()
    }
}
