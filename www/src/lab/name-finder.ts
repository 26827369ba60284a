// Finds the words in a caption that name something in the picture, such as "broker 2", "the producer" or a record's
// value. Each thing in the picture is a shape, which has an id (views/cluster/shapes.ts).
//
// Each possible name in a scene is a regular expression, for English and Chinese. `nameFinder` joins them into one.
// If several names match at the same position, the first in its list is taken. A name without shapes is left out.

import { partitionName } from "../basics/partition-name.js";
import type { CellText, ClientView, LessonInfo, RecordView, Scene } from "../engine/index.js";
import { isMarker, recordLabel, recordsOf } from "../views/cluster/labels.js";
import { shape } from "../views/cluster/shapes.js";
import { memberTone, nodeTone, troubleOf, type Tone } from "../views/cluster/tones.js";

interface Name {
  /** A regular expression without groups that capture. */
  pattern: string;
  /** The ids of the shapes that the name refers to. */
  shapes: string[];
  /** The colour in which the name is written. */
  tone: Tone;
  /** The key of the records with this name, if they all have the same one. */
  key?: string | undefined;
}

/** The colour of a record's name, by the record's mark, which says what has happened to it. */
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
 * Matches the words that show a preceding "a" to be the name of a record or client, as in "a is lost" or "a and b".
 * The article "a" would be followed by a noun. The last alternative matches a verb, as in "a reads the".
 */
const AFTER_NAME =
  "and|or|to|is|was|has|had|in|at|on|from|again|first|twice|before|after|now|still|[a-z]+s(?= (?:the|an?|all|only|its|two|four)\\b)";

/** Matches a label that is not used as a name: blank, "null", or a number, which could be a count or an offset. */
const AMBIGUOUS_LABEL = /^[\d\s]*$|^null$/;

/** A pattern that matches `text` as a name, but not as an ordinary English word. */
function literal(text: string): string {
  const escaped = RegExp.escape(text);

  // A record may have the value "first" or "small". In "the first" and "too small", the word does not mean that record.
  const isWord = /^[a-z]{2,}$/.test(text);
  if (isWord) return `(?<!\\b(?:[Tt]he|an?|its|too|is) )${escaped}`;

  // "a" and "A" are usually the article. They are taken as a name in two cases, one for each alternative:
  // - Neither a word, nor code, nor the end of the text follows, as in "sends a, b and c".
  // - One of the words in `AFTER_NAME` follows, as in "a is lost".
  const isArticle = text === "a" || text === "A";
  if (isArticle) return `${escaped}(?! +[\\w\`]| *$)|${escaped}(?= (?:${AFTER_NAME})\\b)`;

  return escaped;
}

/** The names of the offsets that are marked on logs, such as "high watermark". */
function boundaryNames({ partitions, groups }: Scene): Name[] {
  const isReplicated = partitions.some(({ replicas }) => replicas.length > 1);
  const hasTransactions = partitions.some(({ lastStableOffset }) => lastStableOffset !== undefined);
  const hasCommit = groups.some(({ offsets }) => offsets.some(({ committed }) => committed !== undefined));
  const hasShareGroup = partitions.some(({ shares }) => shares);

  return [
    {
      pattern: "[Hh]igh watermarks?|高水位",
      tone: "accent",
      shapes: isReplicated ? [shape.boundary("highWatermark")] : [],
    },
    {
      pattern: "[Ll]ast stable offset|LSO|最后稳定位移",
      tone: "warn",
      shapes: hasTransactions ? [shape.boundary("lastStableOffset")] : [],
    },
    {
      pattern: "[Cc]ommitted offsets?|已提交位移",
      tone: "violet",
      shapes: hasCommit ? [shape.boundary("committedOffset")] : [],
    },
    // This is a share group's start offset, which must not be confused with the log start offset.
    {
      pattern: "(?<!log )start offset|(?<!日志)起始位移",
      tone: "violet",
      shapes: hasShareGroup ? [shape.startOffset] : [],
    },
  ];
}

/** The names of brokers: by id, and by role ("leader", "followers", "ISR") where that is unambiguous. */
function nodeNames({ nodes, partitions }: Scene): Name[] {
  const names = nodes.map((node) => ({
    // The first alternative matches "broker 2". The second matches the 3 in a list, as in "brokers 2 and 3".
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
    // "The old leader", "leader epoch" and "leader election" do not refer to the current leader's card.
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
  const nameOf = (pattern: string, client: ClientView): Name => ({
    pattern,
    shapes: [shape.card(client.name)],
    tone: clientTone(client, scene),
  });
  // A role, as in "the producer", names a client only if no other client has that role.
  const byRole = (pattern: string, role: ClientView["role"]): Name[] => {
    const [client, ...others] = scene.clients.filter((client) => client.role === role);
    return client && others.length === 0 ? [nameOf(pattern, client)] : [];
  };

  const spellings = scene.clients.flatMap((client) => {
    const label = lesson.clients.find(({ name }) => name === client.name)?.label;
    const labels = label ? [label.en, label.en.toLowerCase(), label.zh] : [];
    // A label may follow an article, as in "the shop", which `literal` would exclude. Only a single letter needs
    // `literal`.
    const patterns = labels.map((text) => (text.length > 1 ? RegExp.escape(text) : literal(text)));
    return [literal(client.name), ...patterns].map((pattern) => ({ pattern, client }));
  });
  // Longer patterns come first, so that "Billing 2" is not matched as "Billing".
  spellings.sort((a, b) => b.pattern.length - a.pattern.length);

  return [
    ...spellings.map(({ pattern, client }) => nameOf(pattern, client)),
    ...byRole("(?<=[Tt]he )producer(?! id| epoch)|生产者(?!纪元| ID)", "producer"),
    ...byRole("(?<=[Tt]he )consumer(?! group)|消费者", "consumer"),
  ];
}

/**
 * Records with the same label share one name. This adds a record to that name, or creates the name. The name gets the
 * colour of its last record that has a mark.
 */
function addToName(names: Map<string, Name>, label: string, record: RecordView): void {
  const earlier = names.get(label);
  const haveSameKey = !earlier || earlier.key === record.key;
  names.set(label, {
    pattern: literal(label),
    shapes: [...(earlier?.shapes ?? []), shape.record(record)],
    key: haveSameKey ? record.key : undefined,
    tone: MARK_TONES[record.mark ?? ""] ?? earlier?.tone ?? "good",
  });
}

function recordNames(scene: Scene, cells: CellText): Name[] {
  const names = new Map<string, Name>();
  for (const record of recordsOf(scene)) {
    if (isMarker(record)) continue;

    const labels = cells === "both" ? [record.key, record.value] : [recordLabel(record, cells)];
    for (const label of labels) {
      if (!label || AMBIGUOUS_LABEL.test(label)) continue;

      addToName(names, label, record);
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
      // The one group that has matched has the same index as its name.
      const [, ...groups] = match;
      const name = names[groups.findIndex((group) => group !== undefined)];
      return name ? { name, match } : [];
    });
}

/** The shapes to which `words`, such as "broker 2", would refer in a caption. */
export function shapesNamed(words: string, scene: Scene, lesson: LessonInfo): string[] {
  const find = nameFinder(scene, lesson);
  // The patterns expect a sentence, so the words get some context. With a comma after it, "a" is read as a record and
  // not as the article. With "the" before it, "producer" is read as the only producer.
  let found = find(`${words},`);
  if (found.length === 0) found = find(`the ${words},`);
  return found.flatMap(({ name }) => name.shapes);
}
