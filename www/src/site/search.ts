// Full-text search, for the landing page and for the book. An index is the text itself: it is small enough to scan for
// each query, and Chinese then needs no dictionary.
//
// A query is answered in four steps:
//
// 1. `cleanQuery` normalizes it, and drops the section number of a pasted heading.
// 2. `#words` splits it into words. The index lists some words and phrases, either to be ignored or as synonyms.
// 3. Each word with its synonyms becomes one "term", which is a regular expression.
// 4. `rate` scores each document for the terms in its title, keywords and text. Rare terms weigh more.

import { sum } from "../basics/sum.js";

export interface SearchDocument {
  /** An experiment's name, or a URL within the book. */
  id: string;
  title: string;
  /** A label that is shown with the title, and is not searched. */
  context: string;
  /** Words that are searched like the title, and are not shown. */
  keywords: string[];
  text: string;
  /** The factor by which the document's score is multiplied. */
  weight: number;
}

/** An index, as scripts/search.ts writes it. book/search.toml explains `ignored` and `synonyms`. */
export interface SearchIndex {
  ignored: string[];
  synonyms: string[][];
  documents: SearchDocument[];
}

export interface Match extends Pick<SearchDocument, "id" | "title" | "context"> {
  /** The text before a word of the query, the word, and the text after it. Only for a word that the title lacks. */
  excerpt: [string, string, string] | undefined;
}

/**
 * What a term adds to a document's score, by where it occurs. The score for the text approaches `text` as the term
 * occurs more often. `wholeQuery` is a bonus if the title or a keyword is exactly the query.
 */
const SCORE = { title: 3, keyword: 3, text: 2, wholeQuery: 4 };
/** A document that lacks some terms is listed if it has this share of the best score. */
const PARTIAL_SCORE_MIN = 0.3;
/** The length of a text in which one occurrence gives half of `SCORE.text`. */
const USUAL_TEXT_LENGTH = 800;
/** Characters that are shown before and after a match. Chinese ones are twice as wide. */
const EXCERPT = { en: { before: 40, after: 90 }, zh: { before: 20, after: 45 } };

const HAN = String.raw`\p{sc=Han}`;
/** An English word, including the punctuation inside `min.insync.replicas` or `acks=-1`. */
const WORD = String.raw`\w+(?:(?:=-|[.='-])\w+)*`;
/** An English ending that is removed from a word, if at least four letters remain. */
const SUFFIX = /(?<=^[a-z]{4,})(ies|ing|ion|ions|ence|ent|ed|es|e|s|y)$/;

const NUMERAL = String.raw`[\d一二三四五六七八九十]+`;
/** What comes with a pasted heading: `2.4.1.`, `三、`, `(2)`, `第3章`, `实验一:` or `Chapter 3`. */
const SECTION_NUMBER = new RegExp(
  [
    String.raw`(?<!\S)\d+(?:\.\d+)+\.?`,
    String.raw`^[#( ]*${NUMERAL}[.、):](?!\d)`,
    String.raw`第 ?${NUMERAL} ?(?:[章节讲课篇步]|部分)`,
    String.raw`^[# ]*(?:实验|示例|案例|步骤|chapter|section|part|step|lesson) ?${NUMERAL}[.\d]*[ :、]`,
  ].join("|"),
  "g",
);

const normalize = (text: string): string => text.normalize("NFKC").toLowerCase().replaceAll("’", "'");

/**
 * The term for a group of synonyms. It matches Chinese anywhere, and an English word by its stem: "retries" becomes
 * `retr[a-z]*`, which also finds "retry". The words of a phrase may be joined by a space, `_`, `-` or nothing.
 */
function pattern(words: string[]): RegExp {
  const alternatives = words.map((word) => {
    const stem = word.replace(SUFFIX, "").split(/[ -]/).map(RegExp.escape).join("[ _-]?");
    return /^[a-z\d]/.test(word) ? `(?<![a-z\\d])${stem}[a-z]*` : stem;
  });
  return new RegExp(alternatives.join("|"), "gi");
}

const occurrences = (text: string, term: RegExp): number => text.match(term)?.length ?? 0;

export class Search {
  readonly #index: SearchIndex;
  /**
   * Matches the next token of a query: a listed word (an ignored word or a synonym), which it captures, another English
   * word, or one Chinese character.
   */
  readonly #token: RegExp;
  readonly #allText: string;

  constructor(index: SearchIndex) {
    this.#index = index;
    const listed = [...index.ignored, ...index.synonyms.flat()].sort((a, b) => b.length - a.length);
    // A listed English word must not match the start of a longer word.
    const whole = listed.map((word) =>
      /\w$/.test(word) ? `${RegExp.escape(word)}(?![.='-]?\\w)` : RegExp.escape(word),
    );
    this.#token = new RegExp(`(${whole.join("|")})|${WORD}|${HAN}`, "gu");
    this.#allText = index.documents.flatMap(({ title, keywords, text }) => [title, ...keywords, text]).join("\n");
  }

  /** The documents that have every term, and those that score well without some, best first. */
  find(query: string): Match[] {
    const cleaned = cleanQuery(query);
    const terms = this.#synonymGroups(cleaned).map(pattern);

    const rated = rate(this.#index.documents, cleaned, terms);
    const best = Math.max(...rated.map(({ score }) => score));
    const found = rated.filter(({ hasAll, score }) => score > 0 && (hasAll || score >= best * PARTIAL_SCORE_MIN));
    found.sort((a, b) => b.score - a.score);

    return found.map(({ document: { id, title, context, text } }) => {
      const notInTitle = terms.filter((term) => occurrences(title, term) === 0);
      return { id, title, context, excerpt: excerpt(text, notInTitle) };
    });
  }

  /** Each word of a query with its synonyms. Ignored words and single letters count only if there is no other word. */
  #synonymGroups(query: string): string[][] {
    const { ignored, synonyms } = this.#index;
    const words = this.#words(query);
    const meaningful = words.filter((word) => !ignored.includes(word) && !/^\w$/.test(word));

    const withSynonyms = (word: string): string[] => {
      const singular = word.replace(/s$/, "");
      return synonyms.find((group) => group.includes(word) || group.includes(singular)) ?? [word];
    };
    return [...new Set((meaningful.length > 0 ? meaningful : words).map(withSynonyms))];
  }

  #words(query: string): string[] {
    // Listed words and English words are put between NUL characters, so `split` has them at the odd indexes. The even
    // indexes have what lies between them, of which only Chinese is kept.
    const delimited = query.replace(this.#token, (token, listed?: string) =>
      listed || /^\w/.test(token) ? `\0${token}\0` : token,
    );

    return delimited.split("\0").flatMap((part, index) => {
      if (index % 2 === 1) return [part];
      const chineseRuns = part.match(new RegExp(`${HAN}+`, "gu")) ?? [];
      return chineseRuns.flatMap((run) => this.#chineseWords(run));
    });
  }

  /**
   * Splits a run of Chinese characters into words: from the left, the longest pieces that occur in some document.
   * Pieces of one character are dropped, because they match too much. If nothing is left, the whole run is the word.
   */
  #chineseWords(run: string): string[] {
    const words: string[] = [];
    let start = 0;
    while (start < run.length) {
      let end = start + 1;
      while (end < run.length && this.#allText.includes(run.slice(start, end + 1))) end += 1;
      if (end - start > 1) words.push(run.slice(start, end));
      start = end;
    }
    return words.length > 0 ? words : [run];
  }
}

/** Normalizes a query's case and spaces, and removes a section number unless that is all of the query. */
function cleanQuery(query: string): string {
  const whole = normalize(query)
    .replace(/[\s\p{Cc}]+/gu, " ")
    .replace(/ ?= ?/g, "=")
    .trim();
  return whole.replace(SECTION_NUMBER, " ").trim() || whole;
}

interface Rating {
  document: SearchDocument;
  /** Whether the document has every term. */
  hasAll: boolean;
  score: number;
}

function rate(documents: SearchDocument[], query: string, terms: RegExp[]): Rating[] {
  const scoresByDocument = documents.map((document) => terms.map((term) => termScore(document, term)));

  // A term that few documents have weighs more (inverse document frequency).
  const rarities = terms.map((_, termIndex) => {
    const documentsWithTerm = scoresByDocument.filter((scores) => scores[termIndex]).length;
    return Math.log(1 + documents.length / (1 + documentsWithTerm));
  });
  const totalRarity = sum(rarities);

  return documents.map((document, index) => {
    const scores = scoresByDocument[index] ?? [];
    const average = sum(scores.map((score, termIndex) => score * (rarities[termIndex] ?? 0))) / totalRarity;
    // The share of the terms that the document has, weighted by rarity.
    const coverage = sum(rarities.filter((_, termIndex) => scores[termIndex])) / totalRarity;
    const hasAll = scores.every(Boolean);
    const bonus = hasAll && isNamedBy(document, query, terms) ? SCORE.wholeQuery : 0;
    return { document, hasAll, score: (average * coverage + bonus) * document.weight };
  });
}

/** Whether the document's title, or one of its keywords, is the query. */
function isNamedBy({ title, keywords }: SearchDocument, query: string, terms: RegExp[]): boolean {
  return [title, ...keywords].map(normalize).some((name) => name === query || consistsOf(name, terms));
}

/** Whether a title or keyword has all terms, in any order, and no other word. */
function consistsOf(name: string, terms: RegExp[]): boolean {
  const rest = terms.reduce((rest, term) => rest.replace(term, " "), name);
  return rest.trim() === "" && terms.every((term) => occurrences(name, term) > 0);
}

function termScore({ title, keywords, text }: SearchDocument, term: RegExp): number {
  const titleScore = occurrences(title, term) > 0 ? SCORE.title : 0;
  const keywordScore = occurrences(keywords.join("\n"), term) > 0 ? SCORE.keyword : 0;

  // As in BM25, each further occurrence adds less, and a long text needs more occurrences for the same score.
  const count = occurrences(text, term);
  const textScore = (SCORE.text * count) / (count + 0.5 + (0.5 * text.length) / USUAL_TEXT_LENGTH);
  return titleScore + keywordScore + textScore;
}

function excerpt(text: string, terms: RegExp[]): Match["excerpt"] {
  const [match] = terms.flatMap((term) => [...text.matchAll(term)].slice(0, 1));
  if (!match) return undefined;

  const end = match.index + match[0].length;
  const length = EXCERPT[new RegExp(HAN, "u").test(text) ? "zh" : "en"];
  const before = text.slice(Math.max(0, match.index - length.before), match.index);
  const after = text.slice(end, end + length.after);

  // Where the text is cut, the partial English word at the cut is dropped.
  return [
    before.length < match.index ? `…${before.replace(/^[!-~]*\s/, "")}` : before,
    match[0],
    end + after.length < text.length ? `${after.replace(/\s[!-~]*$/, "")}…` : after,
  ];
}
