// Reads the experiment and the language from the page's URL, and builds the URL of an experiment.

import { type Language, languageOfTag } from "../messages/language.js";

/** The experiment of a share link, in the fragment or in the `steplog` parameter. */
function linkedExperiment(): string | undefined {
  const links = [location.hash.slice(1), new URLSearchParams(location.search).get("steplog") ?? ""];
  return links.map((link) => new URLSearchParams(link).get("lab") ?? undefined).find(Boolean);
}

export function requestedExperiment(): string | undefined {
  return new URLSearchParams(location.search).get("experiment") || linkedExperiment();
}

export function requestedLanguage(): Language {
  return languageOfTag(new URLSearchParams(location.search).get("lang") ?? navigator.language);
}

export function experimentUrl(experiment: string, language: Language): string {
  return `?${new URLSearchParams({ lang: language, experiment }).toString()}`;
}

/** Whether a built-in experiment is a playground or a challenge. An exercise cannot be told by its name. */
export function isPlayground(experiment: string): boolean {
  return experiment.startsWith("playground") || isChallenge(experiment);
}

export function isChallenge(experiment: string): boolean {
  return experiment.startsWith("challenge-");
}
