// Finds the names of shapes in a text.

import { escapeRegExp } from "../basics/escape-regexp.js";
import type { CellText, ClientView, LessonInfo, Scene } from "../engine/index.js";
import type { BoundaryKind } from "../views/cluster/boundaries.js";
import { isMarker, partitionName, recordLabel, recordsOf } from "../views/cluster/labels.js";
import { shape } from "../views/cluster/shapes.js";
import { memberTone, nodeTone, troubleOf, type Tone } from "../views/cluster/tones.js";

interface Name {
  /** A regular expression without groups that capture. */
  pattern: string;
  shapes: string[];
  tone: Tone;
  /** The key of the records with this name, if they all have the same one. */
  key?: string | undefined;
}

const MARK_TONES: Partial<Record<string, Tone>> = {
  lost: "bad",
  skipped: "bad",
  missed: "bad",
  duplicate: "warn",
  written: "warn",
  open: "warn",
  reordered: "violet",
  aborted: "plain",
  diverged: "plain",
};

/**
 * The words that can follow a record or client called "a". The article "a" is followed by a noun instead.
 * The last alternative matches a verb, as in "a reads the".
 */
const AFTER_NAME =
  "and|or|to|is|was|has|had|in|at|on|from|again|first|twice|before|after|now|still|[a-z]+s(?= (?:the|an?|all|only|its|two|four)\\b)";

/** A label that is blank, a number or "null". A number in a caption is as likely to be a count or an offset. */
const AMBIGUOUS_LABEL = /^[\d\s]*$|^null$/;

/** A pattern that matches `text` as a name, but not as an ordinary English word. */
function literal(text: string): string {
  const escaped = escapeRegExp(text);

  // In "the first" and "too small", a word is not the record with that value.
  const isWord = /^[a-z]{2,}$/.test(text);
  if (isWord) return `(?<!\\b(?:[Tt]he|an?|its|too|is) )${escaped}`;

  // "a" is a name only before punctuation, or before one of `AFTER_NAME`.
  const isArticle = text === "a" || text === "A";
  if (isArticle) return `${escaped}(?! +[\\w\`]| *$)|${escaped}(?= (?:${AFTER_NAME})\\b)`;

  return escaped;
}

function boundaryNames({ partitions, groups }: Scene): Name[] {
  const name = (kind: BoundaryKind, tone: Tone, pattern: string, isDrawn: boolean): Name => ({
    pattern,
    tone,
    shapes: isDrawn ? [shape.boundary(kind)] : [],
  });

  const isReplicated = partitions.some(({ replicas }) => replicas.length > 1);
  const hasTransactions = partitions.some(({ lastStableOffset }) => lastStableOffset !== undefined);
  const hasCommit = groups.some(({ offsets }) => offsets.some(({ committed }) => committed !== undefined));

  return [
    name("highWatermark", "accent", "[Hh]igh watermarks?|高水位", isReplicated),
    name("lastStableOffset", "warn", "[Ll]ast stable offset|LSO|最后稳定位移", hasTransactions),
    name("committedOffset", "violet", "[Cc]ommitted offsets?|已提交位移", hasCommit),
    {
      pattern: "(?<!log )start offset|(?<!日志)起始位移",
      tone: "violet",
      shapes: partitions.some(({ shares }) => shares) ? [shape.startOffset] : [],
    },
  ];
}

function nodeNames({ nodes, partitions }: Scene): Name[] {
  const names = nodes.map((node) => ({
    // Also the numbers in "brokers 2 and 3".
    pattern: `[Bb]rokers? ${node.id}|(?<=[Bb]rokers? \\d+(?:, \\d+|、\\d+)*(?:, |、| and | 和 ))${node.id}`,
    shapes: [shape.card(node.id)],
    tone: nodeTone(node, partitions),
  }));

  // "The leader" is unambiguous only if exactly one partition is replicated.
  const [partition, ...others] = partitions.filter(({ replicas }) => replicas.length > 1);
  if (!partition || others.length > 0) return names;

  const { leader, replicas } = partition;
  const followers = replicas.filter(({ node }) => node !== leader).map(({ node }) => shape.card(node));
  return [
    ...names,
    // The old leader, a leader epoch and a leader election are something else.
    {
      pattern: "(?<![Oo]ld |former |[Ee]ligible |[Uu]nclean |旧 |原 )[Ll]eader(?! epoch| election| 纪元| 选举)",
      shapes: leader === undefined ? [] : [shape.card(leader)],
      tone: "accent",
    },
    { pattern: "ISR", shapes: [shape.isr], tone: "good" },
    { pattern: "[Ff]ollowers?", shapes: leader === undefined ? [] : followers, tone: "plain" },
  ];
}

function clientTone(client: ClientView, scene: Scene): Tone {
  if (troubleOf(client.status) === "down") return "bad";
  if (client.assignment.length > 0 && client.group) return memberTone(client, scene);
  return "plain";
}

function clientNames(scene: Scene, lesson: LessonInfo): Name[] {
  const name = (pattern: string, client: ClientView): Name => ({
    pattern,
    shapes: [shape.card(client.name)],
    tone: clientTone(client, scene),
  });
  // A role, as in "the producer", names a client only if no other client has that role.
  const byRole = (pattern: string, role: ClientView["role"]): Name[] => {
    const [client, ...others] = scene.clients.filter((client) => client.role === role);
    return client && others.length === 0 ? [name(pattern, client)] : [];
  };

  const spellings = scene.clients.flatMap((client) => {
    const label = lesson.clients.find(({ name }) => name === client.name)?.label;
    const labels = label ? [label.en, label.en.toLowerCase(), label.zh] : [];
    // Unlike a name, a label can follow an article: "the shop".
    const patterns = labels.map((text) => (text.length > 1 ? escapeRegExp(text) : literal(text)));
    return [literal(client.name), ...patterns].map((pattern) => ({ pattern, client }));
  });
  // "Billing 2" is tried before "Billing".
  spellings.sort((a, b) => b.pattern.length - a.pattern.length);

  return [
    ...spellings.map(({ pattern, client }) => name(pattern, client)),
    ...byRole("(?<=[Tt]he )producer(?! id| epoch)|生产者(?!纪元| ID)", "producer"),
    ...byRole("(?<=[Tt]he )consumer(?! group)|消费者", "consumer"),
  ];
}

function recordNames(scene: Scene, cells: CellText): Name[] {
  const names = new Map<string, Name>();
  for (const record of recordsOf(scene)) {
    if (isMarker(record)) continue;

    const labels = cells === "both" ? [record.key, record.value] : [recordLabel(record, cells)];
    for (const label of labels) {
      if (!label || AMBIGUOUS_LABEL.test(label)) continue;

      // Records with the same label share one name.
      const { shapes = [], tone = "good", key } = names.get(label) ?? {};
      names.set(label, {
        pattern: literal(label),
        shapes: [...shapes, shape.record(record)],
        key: shapes.length === 0 || key === record.key ? record.key : undefined,
        tone: MARK_TONES[record.mark ?? ""] ?? tone,
      });
    }
  }
  return [...names.values()];
}

/** Returns a function that finds the names in a text. */
export function nameFinder(
  scene: Scene,
  lesson: LessonInfo,
): (text: string) => { name: Name; match: RegExpExecArray }[] {
  const names = [
    ...boundaryNames(scene),
    ...scene.partitions.map((partition): Name => ({
      pattern: literal(partitionName(partition)),
      shapes: [shape.partition(partition)],
      tone: "plain",
    })),
    ...nodeNames(scene),
    ...clientNames(scene, lesson),
    ...recordNames(scene, lesson.cells),
  ].filter(({ shapes }) => shapes.length > 0);

  // Each name is one capturing group. A name does not match inside a longer word, such as a setting's key.
  const alternatives = names.map(({ pattern }) => `(${pattern})`).join("|");
  const anyName = new RegExp(`(?<![\\w'’.=-])(?:${alternatives})(?![\\w-]|\\.\\w)`, "g");

  return (text) =>
    [...text.matchAll(anyName)].flatMap((match) => {
      const [, ...groups] = match;
      const name = names[groups.findIndex((group) => group !== undefined)];
      return name ? { name, match } : [];
    });
}

/** The shapes that a name would refer to in a caption. */
export function shapesNamed(name: string, scene: Scene, lesson: LessonInfo): string[] {
  const find = nameFinder(scene, lesson);
  // The comma tells the record "a" from the article, and "the" makes "producer" mean the only one.
  const found = [find(`${name},`), find(`the ${name},`)].find((names) => names.length > 0) ?? [];
  return found.flatMap(({ name }) => name.shapes);
}
