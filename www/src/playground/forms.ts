// The forms that add a topic or a client, and that drive one. The engine validates what is entered.

import { html, nothing, type TemplateResult } from "lit";

import type { Acknowledgement, ControlsView, UserAction } from "../engine/index.js";
import { fixSpacing } from "../messages/client-labels.js";
import type { PlaygroundMessages } from "../messages/playground.js";
import { command } from "../views/commands.js";
import type { FormName } from "../views/playground-commands.js";

/** Returns what was entered in the field with this name. */
type Values = (name: string) => string;
type ClientControls = ControlsView["clients"][number];

const REPLICATION_FACTOR = 3;
/** A new consumer's settings. With Kafka's defaults, a group would notice a crash only after 45 s. */
const QUICK_CONSUMER = "session.timeout.ms=6000\nheartbeat.interval.ms=1000\nauto.commit.interval.ms=1000";

/** A new share consumer takes one record at a time, so that several members get some. */
const QUICK_SHARE_CONSUMER = "max.poll.records=1\nshare.acquire.mode=record_limit";
/** The shortest lock that Kafka's brokers allow by default. */
const QUICK_LOCK = { "share.record.lock.duration.ms": "15000" };
const PROCESSING_MS = { usual: 2000, max: 3_600_000 };

/**
 * Matches `key: value`, also with a Chinese colon. JSON and URLs do not match: the key has no bracket or quote, and no
 * `//` follows the colon.
 */
const KEY_AND_VALUE = /^([^{["]+?)\s*[:：](?!\/\/)\s*(.*)$/;

function form(
  title: string,
  submit: string,
  fields: unknown[],
  toAction: (values: Values) => UserAction,
): TemplateResult {
  const submitted = (event: SubmitEvent): void => {
    event.preventDefault();
    const element = event.currentTarget as HTMLFormElement;
    const data = new FormData(element);
    command(element, { do: "apply", action: toAction((name) => (data.get(name) as string | null) ?? "") });
  };

  return html`<form class="fields" @submit=${submitted}>
    <h3>${fixSpacing(title)}</h3>
    ${fields}
    <button class="primary">${submit}</button>
  </form>`;
}

export function textField(
  label: string,
  name: string,
  value: string,
  { required = true, first = false } = {},
): TemplateResult {
  return html`<label
    ><span>${label}</span>
    <input
      name=${name}
      value=${value}
      ?required=${required}
      ?data-focus=${first}
      autocomplete="off"
      autocapitalize="off"
      spellcheck="false"
  /></label>`;
}

export function numberField(label: string, name: string, value: number | "", min: number, max: number): TemplateResult {
  return html`<label
    ><span>${label}</span>
    <input type="number" name=${name} value=${value} min=${min} max=${max} ?required=${value !== ""}
  /></label>`;
}

function choiceField(
  label: string,
  name: string,
  values: string[],
  chosen = values[0],
  labels: Partial<Record<string, string>> = {},
): TemplateResult {
  const options = values.map(
    (value) => html`<option value=${value} ?selected=${value === chosen}>${labels[value] ?? value}</option>`,
  );
  return html`<label
    ><span>${label}</span>
    <select name=${name} required>
      ${options}
    </select></label
  >`;
}

function settingsField(text: PlaygroundMessages, example: string, initial = ""): TemplateResult {
  return html`<label class="wide"
    ><span>${text.fields.settings}</span>
    <textarea
      name="config"
      rows="3"
      .defaultValue=${initial}
      placeholder=${example}
      autocapitalize="off"
      spellcheck="false"
    ></textarea>
  </label>`;
}

/** Parses one `key=value` a line. A line without `=` is a key without a value, which the engine's error then names. */
function parseSettings(lines: string): Record<string, string> {
  const pairs = lines
    .split("\n")
    .filter((line) => line.trim() !== "")
    .map((line): [string, string] => {
      const [key = "", ...value] = line.split(/[=＝]/);
      return [key.trim(), value.join("=").trim()];
    });
  return Object.fromEntries(pairs);
}

/** The prefix with the lowest number that makes an unused name, such as `topic-2`. */
export function freeName(prefix: string, taken: { name: string }[]): string {
  let number = 1;
  while (taken.some(({ name }) => name === `${prefix}${number}`)) number++;
  return `${prefix}${number}`;
}

/** The choice of a topic. Without any topic it is a text field, since a broker creates a topic on first use. */
function topicField(text: PlaygroundMessages, { topics }: ControlsView, chosen = topics[0]?.name): TemplateResult {
  if (topics.length === 0) return textField(text.fields.topic, "topic", "orders");
  const names = topics.map(({ name }) => name);
  return choiceField(text.fields.topic, "topic", names, chosen);
}

export function addForm(
  name: FormName,
  controls: ControlsView,
  groups: string[],
  text: PlaygroundMessages,
): TemplateResult {
  switch (name) {
    case "topic":
      return topicForm(controls, text);
    case "partitions":
      return partitionsForm(controls, text);
    case "producer":
      return producerForm(controls, text);
    case "consumer":
      return consumerForm(controls, groups, text);
    case "shareConsumer":
      return shareConsumerForm(controls, groups, text);
  }
}

function nameField(text: PlaygroundMessages, prefix: string, taken: { name: string }[]): TemplateResult {
  return textField(text.fields.name, "name", freeName(prefix, taken), { first: true });
}

function topicForm({ topics, nodes }: ControlsView, text: PlaygroundMessages): TemplateResult {
  const brokers = nodes.filter(({ broker }) => broker).length;
  const fields = [
    nameField(text, "topic-", topics),
    numberField(text.fields.partitions, "partitions", 1, 1, 1000),
    numberField(text.fields.replicationFactor, "replicas", Math.min(REPLICATION_FACTOR, brokers), 1, 100),
    settingsField(text, "min.insync.replicas=2"),
  ];

  return form(text.forms.topic, text.add, fields, (value) => ({
    kind: "create-topic",
    name: value("name").trim(),
    partitions: Number(value("partitions")),
    replicationFactor: Number(value("replicas")),
    config: parseSettings(value("config")),
  }));
}

function partitionsForm(controls: ControlsView, text: PlaygroundMessages): TemplateResult {
  const fields = [
    topicField(text, controls),
    numberField(text.fields.total, "total", (controls.topics[0]?.partitions ?? 0) + 1, 1, 1000),
    html`<p class="wide note">${text.newPartitions}</p>`,
  ];

  return form(text.forms.partitions, text.add, fields, (value) => ({
    kind: "add-partitions",
    topic: value("topic"),
    total: Number(value("total")),
  }));
}

function producerForm({ clients }: ControlsView, text: PlaygroundMessages): TemplateResult {
  const fields = [
    nameField(text, text.namePrefixes.producer, clients),
    choiceField("acks", "acks", ["all", "1", "0"]),
    textField("transactional.id", "transactional", "", { required: false }),
    settingsField(text, "linger.ms=100"),
  ];

  return form(text.forms.producer, text.add, fields, (value) => {
    const transactionalId = value("transactional").trim();
    return {
      kind: "add-producer",
      name: value("name").trim(),
      config: {
        acks: value("acks"),
        ...(transactionalId && { "transactional.id": transactionalId }),
        ...parseSettings(value("config")),
      },
    };
  });
}

function consumerForm(controls: ControlsView, groups: string[], text: PlaygroundMessages): TemplateResult {
  const fields = [
    nameField(text, text.namePrefixes.consumer, controls.clients),
    topicField(text, controls),
    textField(text.fields.group, "group", groups[0] ?? "readers"),
    choiceField("auto.offset.reset", "reset", ["earliest", "latest"]),
    settingsField(text, "isolation.level=read_committed", QUICK_CONSUMER),
  ];

  return form(text.forms.consumer, text.add, fields, (value) => ({
    kind: "add-consumer",
    name: value("name").trim(),
    topics: [value("topic").trim()],
    group: value("group").trim(),
    config: { "auto.offset.reset": value("reset"), ...parseSettings(value("config")) },
  }));
}

function shareConsumerForm(controls: ControlsView, groups: string[], text: PlaygroundMessages): TemplateResult {
  const { acknowledgements } = text;
  const fields = [
    nameField(text, text.namePrefixes.shareConsumer, controls.clients),
    topicField(text, controls),
    textField(text.fields.shareGroup, "group", groups[0] ?? "workers"),
    choiceField("share.auto.offset.reset", "reset", ["earliest", "latest"]),
    choiceField(
      text.fields.acknowledgement,
      "acknowledgement",
      Object.keys(acknowledgements),
      "accept",
      acknowledgements,
    ),
    numberField(text.fields.processingMs, "ms", PROCESSING_MS.usual, 0, PROCESSING_MS.max),
    settingsField(text, "share.delivery.count.limit=2", QUICK_SHARE_CONSUMER),
    html`<p class="wide note">${text.newShareGroup}</p>`,
  ];

  return form(text.forms.shareConsumer, text.add, fields, (value) => {
    const group = value("group").trim();
    // These are settings of the group, so only the member that creates it sets them.
    const groupConfig = { "share.auto.offset.reset": value("reset"), ...QUICK_LOCK };
    return {
      kind: "add-share-consumer",
      name: value("name").trim(),
      topics: [value("topic").trim()],
      group,
      acknowledgement: value("acknowledgement") as Acknowledgement,
      processingMs: Number(value("ms")),
      config: { ...(!groups.includes(group) && groupConfig), ...parseSettings(value("config")) },
    };
  });
}

export function sendForm(
  { name, topics }: ClientControls,
  label: string,
  controls: ControlsView,
  text: PlaygroundMessages,
): TemplateResult {
  const fields = [
    topicField(text, controls, topics.at(-1)),
    numberField(text.fields.partition, "partition", "", 0, 1000),
    textField(text.fields.key, "key", "", { required: false, first: true }),
    textField(text.fields.value, "value", "", { required: false }),
    html`<label class="wide check"><input type="checkbox" name="tombstone" /> ${text.fields.tombstone}</label>`,
  ];

  return form(text.forms.send(label), text.send, fields, (value) => ({
    kind: "send",
    client: name,
    topic: value("topic").trim(),
    ...(value("key") && { key: value("key") }),
    ...(!value("tombstone") && { value: value("value") }),
    ...(value("partition") && { partition: Number(value("partition")) }),
  }));
}

export function streamForm(
  client: ClientControls,
  label: string,
  controls: ControlsView,
  text: PlaygroundMessages,
): TemplateResult {
  const { name, stream, topics } = client;
  const fields = [
    topicField(text, controls, stream?.topic ?? topics.at(-1)),
    numberField(text.fields.perSecond, "rate", stream?.perSecond ?? 1, 0, 1000),
    numberField(text.fields.keys, "keys", stream?.keys ?? 4, 0, 1000),
  ];

  return form(text.forms.stream(label), text.apply, fields, (value) => ({
    kind: "stream",
    client: name,
    topic: value("topic").trim(),
    perSecond: Number(value("rate")),
    keys: Number(value("keys")),
  }));
}

export function processingForm(
  { name, processingMs }: ClientControls,
  label: string,
  text: PlaygroundMessages,
): TemplateResult {
  const field = numberField(text.fields.processingMs, "ms", processingMs || PROCESSING_MS.usual, 0, PROCESSING_MS.max);
  return form(text.forms.processing(label), text.apply, [field], (value) => ({
    kind: "processing-time",
    client: name,
    ms: Number(value("ms")),
  }));
}

/** The field on a producer's card. Text before the first colon is the key, except in JSON or a URL. */
export function quickSend(client: ClientControls, controls: ControlsView, text: PlaygroundMessages): unknown {
  const topic = client.topics.at(-1) ?? controls.topics[0]?.name;
  if (!client.canSend || !topic) return nothing;

  const submitted = (event: SubmitEvent): void => {
    event.preventDefault();
    const element = event.currentTarget as HTMLFormElement;
    const typed = (new FormData(element).get("record") as string | null) ?? "";
    const [, key, value = typed] = KEY_AND_VALUE.exec(typed) ?? [];
    command(element, { do: "apply", action: { kind: "send", client: client.name, topic, value, ...(key && { key }) } });
    element.reset();
  };

  return html`<form class="quick-send" @submit=${submitted}>
    <span class="note">${text.sendsTo(topic)}</span>
    <input
      name="record"
      required
      aria-label=${text.recordFor(topic)}
      placeholder=${text.recordHint}
      autocomplete="off"
      autocapitalize="off"
    />
    <button>${text.send}</button>
  </form>`;
}
