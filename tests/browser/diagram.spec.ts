// The diagram's words: all of them readable, wherever many things happen at once.
import { Reader, expect, test } from "./reader.js";

interface Box {
  text: string;
  left: number;
  right: number;
  top: number;
  bottom: number;
}

/** Every text of the diagram that is in sight, with its place in the picture. */
function words(reader: Reader): Promise<{ width: number; texts: Box[] }> {
  return reader.lab.locator("step-diagram").evaluate((diagram) => {
    const svg = diagram.shadowRoot?.querySelector("svg");
    const frame = svg?.getBoundingClientRect();
    if (!svg || !frame) throw new Error("the diagram is not drawn");
    const texts = [...svg.querySelectorAll<SVGTextElement>("text:not(.tick)")].map((text) => {
      const box = text.getBoundingClientRect();
      const words = [...text.childNodes].filter((node) => node instanceof Text).map((node) => node.data.trim());
      return {
        text: words.join(""),
        left: box.left - frame.left,
        right: box.right - frame.left,
        top: box.top - frame.top,
        bottom: box.bottom - frame.top,
      };
    });
    return { width: frame.width, texts: texts.filter(({ top, text }) => top > 30 && text !== "") };
  });
}

/** Letters reach into the next line's box without touching its letters. */
const LEADING_PX = 3;

for (const { experiment, instants, width, lang } of [
  { experiment: "acks-0", instants: [3.1, 3.3, 26.3], width: 360, lang: "en" },
  { experiment: "acks-1-loss", instants: [1.6, 10.9, 14.8], width: 360, lang: "zh" },
  { experiment: "unclean-election", instants: [3, 5, 10.6], width: 390, lang: "en" },
  { experiment: "isr-shrink-expand", instants: [5, 13.1, 21.3], width: 1280, lang: "en" },
])
  test(`no label of ${experiment} is cut or written over, ${lang}, ${width} px`, async ({ page }) => {
    await page.setViewportSize({ width, height: 800 });
    const reader = await Reader.opens(page, `/?experiment=${experiment}&lang=${lang}`, experiment);
    for (const instant of instants) {
      await reader.seek(instant);
      const picture = await words(reader);
      expect(picture.texts.length).toBeGreaterThan(0);
      for (const [index, one] of picture.texts.entries()) {
        const at = `${one.text} at ${instant} s`;
        expect(one.left, at).toBeGreaterThanOrEqual(0);
        expect(one.right, at).toBeLessThanOrEqual(picture.width);
        for (const other of picture.texts.slice(index + 1)) {
          const apart =
            one.right <= other.left ||
            other.right <= one.left ||
            one.bottom - LEADING_PX <= other.top ||
            other.bottom - LEADING_PX <= one.top;
          expect(apart, `${at} and ${other.text}`).toBe(true);
        }
      }
    }
  });

test("clients that wait for each other take turns in one column, and each is named where it begins", async ({
  page,
}) => {
  await page.setViewportSize({ width: 390, height: 780 });
  const reader = await Reader.opens(page, "/?experiment=acks-0", "acks-0");
  const names = async (): Promise<{ name: string; x: number }[]> => {
    const texts = await reader.lab.locator("step-diagram text.name").all();
    return Promise.all(
      texts.map(async (text) => {
        const [name, box] = [await text.textContent(), await text.boundingBox()];
        return { name: name?.trim() ?? "", x: Math.round((box?.x ?? NaN) + (box?.width ?? NaN) / 2) };
      }),
    );
  };
  const before = await names();
  expect(before).toHaveLength(2);
  await reader.runsToTheEnd();
  await expect.poll(async () => (await names()).length).toBe(3);
  const [follows, ...heads] = await names();
  expect(heads).toEqual(before);
  expect(follows).toEqual({ name: "reader", x: before[0]?.x });
});
