// The parts of the picture that show why something happens. Sizes follow from Kafka's batch format, with its 61 bytes of
// header. The hashes are those of Kafka's Utils.murmur2.
import { expect, moveBy, test } from "./lab.js";

test.use({ reducedMotion: "reduce" });

/** A lesson, its step, a part of its picture and the text of each. */
const SHOWN: [string, number, string, (string | RegExp)[]][] = [
  ["long-poll", 3, ".card + .card .level", ["fetch.min.bytes 73/1 000 B", "fetch.max.wait.ms 5 000/5 000 ms"]],
  ["long-poll", 4, ".gauge .note", ["no poll() since this fetch", "last fetch, when it returned"]],
  ["linger-and-batches", 3, ".level, .size", ["batch.size 144/16 384 B", "linger.ms 250/250 ms", "144 B"]],
  ["sticky-partitioner", 2, ".gauge > *", ["no key: orders-1 up to the limit", "batch.size 510/16 384 B"]],
  ["large-records", 3, ".level.bad", ["max.message.bytes 1 500 088/1 048 588 B"]],
  ["add-partitions", 1, ".key-path", ["bob hash 99338958 % 1 → 0", "kim hash 335033777 % 1 → 0"]],
  ["add-partitions", 3, ".key-path", ["bob hash 99338958 % 2 → 0", "kim hash 335033777 % 2 → 1"]],
  ["partitioner-class", 2, ".key-path", [/vip own rule: always → 0/, /hash over 1, 2 → 1/, /hash over 1, 2 → 2/]],
  ["compression-ratio", 1, "code:last-child mark", ["order-9", "reader-", "borrow"]],
  ["consumer-groups", 1, ".group .card h3", ["Billing 1"]],
  ["consumer-groups", 4, ".group .card h3", ["Billing 1", "Billing 2"]],
  ["poll-interval", 5, ".group .card h3", ["Catalog 2"]],
  ["zombie-fencing", 5, ".problem", [/app, epoch 0\s<\s\d/, "ProducerFencedException"]],
  ["retries-and-ordering", 3, ".inFlight .chip", ["d", "c", "b"]],
  ["truncation-by-high-watermark", 3, ".broker:last-of-type .pill", ["in sync", "truncated to 19"]],
  ["eligible-leader-replicas", 1, ".leads .unflushed", ["a", "b", "c", "d"]],
  ["share-poison-record", 5, ".legend span:has(b)", [/at most 5/]],
  ["alter-partition", 2, ".wait-text", [/waits for broker 2 to catch up: replica.lag.time.max.ms/]],
  ["follower-fetch", 6, ".wait-text", [/fetch of Broker 2 .* replica.fetch.wait.max.ms=500/]],
  ["segment-roll", 4, ".level:has(code)", ["segment.bytes 95/200 B"]],
];

test("a lesson draws the rule that decides it", async ({ lab }) => {
  await lab.open("topics-and-offsets");
  for (const [experiment, step, part, texts] of SHOWN) {
    await moveBy(lab.element, { experiment, step: String(step) });
    await expect.soft(lab.element.locator(part), experiment).toHaveText(
      texts.map((text) => (text instanceof RegExp ? new RegExp(text.source.replaceAll(" ", "\\s+")) : text)),
      { timeout: 9000 },
    );
  }
});

for (const width of [744, 390])
  test(`at ${width} px, a line leads from each partition to its reader`, async ({ lab, page }) => {
    await page.setViewportSize({ width, height: 800 });
    await lab.open("partition-assignment", 'step="last"');
    const ends = await lab.element.locator(".lines path").evaluateAll((paths: SVGPathElement[]) =>
      paths.map((path) => {
        const near = (length: number, parts: string): Element | undefined => {
          const { x, y } = path.getPointAtLength(length).matrixTransform(path.getScreenCTM() ?? undefined);
          return [...(path.closest(".cluster")?.querySelectorAll(parts) ?? [])].find((part) => {
            const { left, right, top, bottom } = part.getBoundingClientRect();
            return left - 6 < x && x < right + 6 && top < y && y < bottom;
          });
        };
        return [
          near(0, ".log")?.querySelector(".log-name"),
          near(path.getTotalLength(), ".client")?.querySelector("h3"),
        ].map((name) => name?.textContent.trim());
      }),
    );
    expect(ends).toEqual([1, 1, 2, 2, 3].map((member, partition) => [`jobs-${partition}`, `Warehouse ${member}`]));
  });
