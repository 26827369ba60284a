// The rules that every picture follows. These functions run in the page, so each must be self-contained.

/** The top left corner and the width of each card and group, and the top of its heading, relative to the lab. */
export function cardPlaces(lab: Element): Record<string, number[]> {
  const origin = lab.getBoundingClientRect();
  const place = (card: Element): [string, number[]] => {
    const { x, y, width } = card.getBoundingClientRect();
    const heading = card.querySelector("h3");
    const numbers = [x - origin.x, y - origin.y, width, (heading?.getBoundingClientRect().y ?? y) - origin.y];
    return [heading?.textContent.trim() ?? "", numbers.map(Math.round)];
  };
  return Object.fromEntries([...lab.querySelectorAll(".cluster :is(.card, .group:has(> header))")].map(place));
}

/** Shortened labels and code, and numbers that disagree with what is drawn. */
export function contentFaults(lab: Element): string[] {
  const all = (selector: string, root: Element = lab): Element[] => [...root.querySelectorAll(selector)];
  const textOf = (element: Element | null): string => element?.textContent.replace(/\s+/g, " ").trim() ?? "";
  const isCut = (element: Element): boolean =>
    element instanceof HTMLElement &&
    (element.scrollWidth > element.clientWidth + 1 || element.scrollHeight > element.clientHeight + 2);
  const faults = all(".cell text, .key text, .card .chip, .excerpt pre, .next, .footer > *")
    .filter((label) => isCut(label) || (textOf(label).includes("…") && !label.matches(".next")))
    .map((label) => `"${textOf(label)}" is shortened`);

  /** Undefined if a gap leaves it open. */
  const shaded = (): number | undefined => {
    let count = 0;
    for (const band of all("rect.backlog")) {
      const { left, right } = band.getBoundingClientRect();
      for (const record of all(".record", band.parentElement ?? lab)) {
        const box = record.querySelector("rect")?.getBoundingClientRect() ?? new DOMRect();
        if (box.right < left || box.left > right) continue;
        if (box.left < left || box.right > right) return undefined;
        const [first = 0, last = 0] = record.matches(".gap") ? (record.ariaLabel?.match(/\d+/g) ?? []).map(Number) : [];
        count += last - first + 1;
      }
    }
    return count;
  };
  const listed = (cards: string, list: string, except = ".gap"): number | undefined =>
    // A gap can stand for both processed and skipped records.
    all(`${cards} .list.${list}`).length === 0 || all(`.list.${list}:has(.skipped):has(.gap)`).length > 0
      ? undefined
      : all(`${cards} .list.${list}`).reduce((sum, list) => {
          const gaps = all(".gap", list).map((gap) => Number(/\d+/.exec(gap.getAttribute("title") ?? "")));
          return gaps.reduce((sum, gap) => sum + gap, sum + all(`.record:not(${except})`, list).length);
        }, 0);
  const marked = (selector: string): number | undefined =>
    all(`.gap${selector}`).length > 0
      ? undefined
      : new Set(all(`.record${selector}`).map((record) => record.getAttribute("data-record"))).size;
  // A record that is processed three times is drawn as two repeats.
  const repeats = marked(".duplicate:is(.processed *)") && all(".processed .record.duplicate").length;
  const lag = all(".strip").length > 0 && all(".share").length === 0 ? shaded() : undefined;
  const drawn: [RegExp, number | undefined][] = [
    [/^(lag|积压)$/, lag],
    [/^(acknowledged|reported as sent|已确认|报告成功)$/, listed(".producer", "acknowledged")],
    [/^(failed|rejected|失败|发送失败|被拒绝)$/, listed(".producer", "failed")],
    [/^(received|已收到|已拉取)$/, listed(".consumer", "received")],
    [/^(processed|已处理)$/, listed(".consumer", "processed", ".skipped")],
    [/^(lost|丢失)$/, marked(".lost")],
    [/^(never processed|skipped|漏处理)$/, marked(".skipped")],
    [/^(processed (twice|again)|重复处理)$/, repeats],
    [/^(duplicated|重复)$/, marked(".duplicate:is(.strip *)")],
    [/^(in the group|组内成员)$/, all(".group .card").length],
    [/^(in sync|同步副本)$/, textOf(lab.querySelector("[data-shape=isr]")).match(/\d+/g)?.length],
  ];
  const numbers = all(".cluster").length === 0 ? [] : all(".counters p");
  for (const counter of numbers) {
    const label = textOf(counter.querySelector("span"));
    const value = textOf(counter.querySelector("b"));
    const count = drawn.find(([pattern]) => pattern.test(label))?.[1];
    if (count !== undefined && /^\d+$/.test(value) && count !== Number(value))
      faults.push(`"${label}" is ${value}, but ${count} are drawn`);
  }
  const lags = all(".group > header .pill").flatMap((pill) => /\d+/.exec(textOf(pill))?.map(Number) ?? []);
  const total = lags.reduce((sum, value) => sum + value, 0);
  if (lags.length > 0 && lag !== undefined && lag !== total) faults.push(`the lag is ${total}, but ${lag} are shaded`);
  return [...new Set(faults)];
}

/** The picture and the main button must fit into the window, below a site's header. */
export function viewFaults(lab: Element): string[] {
  const HEADER_PX = 56;
  const button = lab.querySelector(".next");
  const picture = lab.querySelector(".cluster, .chart");
  if (!button) return ["there is no main button"];
  const below = button.getBoundingClientRect().bottom - lab.getBoundingClientRect().top + HEADER_PX - innerHeight;
  const hidden = picture ? picture.scrollHeight - picture.clientHeight : 0;
  return [
    ...(below > 0 ? [`the main button is ${Math.ceil(below)} px below the window`] : []),
    ...(hidden > 1 ? [`${hidden} px of the picture are out of view`] : []),
  ];
}
