// The page's languages. Each view has a table per language, so one page can show labs in both.

export type Language = "en" | "zh";

/** Any form of Chinese is `zh`; everything else is `en`. */
export const languageOfTag = (tag: string): Language => (tag.toLowerCase().startsWith("zh") ? "zh" : "en");

/** The language of the nearest `lang` attribute, which may be outside the element's shadow root. */
export function languageOf(element: Element): Language {
  const tag = element.closest("[lang]")?.getAttribute("lang");
  const root = element.getRootNode();
  if (!tag && root instanceof ShadowRoot) return languageOf(root.host);
  return languageOfTag(tag ?? "");
}

/** The punctuation for texts that are joined outside the message tables. */
export const PUNCTUATION = {
  en: { colon: ": ", comma: ", ", enumeration: ", ", aside: (text: string): string => ` (${text})` },
  zh: { colon: "：", comma: "，", enumeration: "、", aside: (text: string): string => `（${text}）` },
};
