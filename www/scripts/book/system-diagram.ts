// The diagram on the book's first page. Each partition is a column, from the producers down to the consumer groups.
// It is HTML, so its text keeps its size on a phone. system-diagram.css has its styles.
import { escape } from "../../src/basics/escape-html.js";
import type { Language } from "../../src/messages/language.js";
import { readSummary } from "./summary.js";

/** The log end offset of each partition. Broker N + 1 leads partition N. */
const LOG_ENDS = [5, 3, 4];

const en = {
  caption: "The path of the shop’s orders. Each column is one partition, and each numbered cell is one order.",
  shop: "Shop",
  billing: "Billing",
  shipping: "Shipping",
  controller: "Controller",
  active: "active",
  standby: "standby",
  group: "Group",
  offset: "offset",
  write: "write",
  read: "read",
  producers: {
    text: "<b>Producers</b> send each order to the leader of one partition.",
    alt: "Two instances of the shop. Both write to all three partitions.",
  },
  brokers: {
    text: "The <b>topic</b> <code>orders</code> is split into three logs, its <b>partitions</b>. Three servers, the <b>brokers</b>, each store a copy. A partition’s <b>leader</b> takes the writes, and its <b>followers</b> copy them.",
    alt: "Partitions 0, 1 and 2 have five, three and four orders. Each broker leads one partition and follows the other two.",
  },
  groups: {
    text: "Each <b>consumer group</b> reads every order from the leaders. Its members share the partitions. For each partition it saves an <b>offset</b>: the number of the next order to read.",
    alt: "Billing 1 reads partitions 0 and 1, and Billing 2 reads partition 2, at offsets 4, 3 and 3. Shipping 1 reads all three alone, and is further behind, at offsets 2, 1 and 2.",
  },
  controllers: {
    text: "The active <b>controller</b> chooses new leaders when a broker fails. No order passes through it.",
    alt: "Three controllers: one is active, and two are on standby.",
  },
};

const zh: typeof en = {
  caption: "订单的流转路径。每一列是一个分区，每个带编号的格子是一笔订单。",
  shop: "商店",
  billing: "计费",
  shipping: "发货",
  controller: "控制器",
  active: "活跃",
  standby: "备用",
  group: "消费组",
  offset: "位移",
  write: "写入",
  read: "读取",
  producers: {
    text: "<b>生产者</b>把每笔订单发给某个分区的 leader。",
    alt: "商店的两个实例，都向全部三个分区写入。",
  },
  brokers: {
    text: "<b>topic</b> <code>orders</code> 拆成三份日志，即三个<b>分区</b>，在三台服务器（<b>broker</b>）上各存一份。每个分区由 <b>leader</b> 接受写入，<b>follower</b> 负责复制。",
    alt: "分区 0、1、2 分别有五笔、三笔、四笔订单。每个 broker 是一个分区的 leader，也是另外两个分区的 follower。",
  },
  groups: {
    text: "每个<b>消费组</b>都从 leader 读取全部订单，组内成员分担各个分区。消费组为每个分区保存一个<b>位移</b>，即下一笔要读的订单的编号。",
    alt: "计费 1 读分区 0 和 1，计费 2 读分区 2，位移分别是 4、3、3。发货 1 独自读三个分区，进度较慢，位移分别是 2、1、2。",
  },
  controllers: {
    text: "broker 宕机时，由活跃的<b>控制器</b>选出新 leader。订单不经过控制器。",
    alt: "三个控制器：一个活跃，两个备用。",
  },
};

/** The chapters that explain each part. */
const CHAPTERS = {
  producers: ["producer", "acks", "idempotence"],
  brokers: ["first-steps", "log", "replication"],
  groups: ["consumer-groups", "delivery", "transactions", "applications", "share-groups"],
  controllers: ["replication", "failures"],
};

const box = (classes: string, ...content: string[]): string => `<div class="${classes}">${content.join(" ")}</div>`;
const columns = (draw: (partition: number) => string): string[] => LOG_ENDS.map((_, partition) => draw(partition));

/** Draws a partition's log. The cells from offset `unread` on are drawn empty. */
function log(partition: number, unread = Infinity): string {
  const cell = (offset: number): string => `<span${offset < unread ? "" : ' class="unread"'}>${offset}</span>`;
  return box("log", ...Array.from({ length: LOG_ENDS[partition] ?? 0 }, (_, offset) => cell(offset)));
}

function broker(leads: number): string {
  const replica = (partition: number): string => {
    const role = partition === leads ? "leader" : "follower";
    return box(`card ${role}`, role, log(partition));
  };
  return box("row frame", box("name", `Broker ${leads + 1}`), ...columns(replica));
}

function chapterLinks(names: string[], language: Language): string {
  const pages = readSummary(language).flatMap(({ pages }) => pages);
  const links = names.map((name) => {
    const page = pages.find(({ url }) => url === `${name}.html`);
    if (!page) throw new Error(`the system diagram links to ${name}.md, which is not in SUMMARY.md`);
    return `<a href="${page.url}">${escape(page.title)}</a>`;
  });
  return box("chapters", ...links);
}

export function systemDiagram(language: Language): string {
  const text = { en, zh }[language];

  const part = (name: keyof typeof CHAPTERS, ...rows: string[]): string =>
    box(
      "part",
      box("legend", text[name].text, chapterLinks(CHAPTERS[name], language)),
      `<div class="drawing" role="img" aria-label="${text[name].alt}">${rows.join(" ")}</div>`,
    );

  const arrows = (kind: "write" | "read"): string =>
    `<div class="row arrows ${kind}" aria-hidden="true">${columns(() => box("arrow", text[kind])).join(" ")}</div>`;

  const group = (id: "billing" | "shipping", offsets: number[], assignment: number[][]): string => {
    const progress = (partition: number): string =>
      box("progress", log(partition, offsets[partition]), `${text.offset} ${offsets[partition]}`);
    const members = assignment.map((partitions, index) =>
      box(`card member of-${partitions.length}`, box("name", `${text[id]} ${index + 1}`), ...partitions.map(progress)),
    );
    return box("row frame", box("name", `${text.group} <code>${id}</code>`), ...members);
  };

  const controller = (state: "active" | "standby"): string =>
    box(`card ${state}`, box("name", text.controller), text[state]);

  const partitionNames = box("row partitions", ...columns((partition) => `<code>orders-${partition}</code>`));
  return [
    '<figure class="system">',
    `<figcaption>${text.caption}</figcaption>`,
    part("producers", box("row shops", ...[1, 2].map((number) => box("card", box("name", `${text.shop} ${number}`))))),
    arrows("write"),
    part("brokers", partitionNames, ...columns(broker)),
    arrows("read"),
    part(
      "groups",
      partitionNames,
      group("billing", [4, 3, 3], [[0, 1], [2]]),
      group("shipping", [2, 1, 2], [[0, 1, 2]]),
    ),
    part("controllers", box("row", controller("active"), controller("standby"), controller("standby"))),
    "</figure>",
  ].join("\n");
}
