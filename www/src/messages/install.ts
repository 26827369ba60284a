// The link that tells a reader how to get steplog. It is shown wherever a page mentions a `steplog` command.

import type { Language } from "./language.js";

/** The page on installing the npm package and the native binary, relative to the site. */
export const installPage = (language: Language): string => `manual/${language}/start/install.html`;

const en = {
  link: "How to get steplog",
  askAuthor: "steplog is on no package registry: ask this page's author for it",
};

const zh: typeof en = {
  link: "如何获取 steplog",
  askAuthor: "steplog 没有发布到任何软件包仓库，请向本页作者索取",
};

export const installMessages: Record<Language, typeof en> = { en, zh };
