// Runs an experiment to its end, and formats one of its facts, such as the number of lost records, for a sentence.
// <step-fact> and the book's build both use this.

import { grouped, signed } from "../basics/format.js";
import { openSession, type Checks } from "../engine/index.js";
import { workUntil } from "../engine/scheduler.js";
import type { Source } from "../lab/source.js";
import { checksMessages } from "../messages/checks.js";
import { LocalizedError } from "../messages/error-message.js";
import type { Language } from "../messages/language.js";
import { siteMessages } from "../messages/site.js";

type Fact = Checks["facts"][number];

/** Runs each experiment once, in slices, and keeps only its facts. */
export class Facts {
  readonly #runs = new Map<string, Promise<Fact[]>>();

  /** Resolves to the value of the fact `name`, formatted in each language. `language` is used only for an error. */
  async figure(source: Source, name: string, language: Language): Promise<Record<Language, string>> {
    const run = this.#runs.get(source.key) ?? this.#run(source);
    this.#runs.set(source.key, run);

    const facts = await run;
    const fact = facts.find((fact) => fact.name === name);
    if (fact) return { en: figureText(fact, "en"), zh: figureText(fact, "zh") };
    const names = facts.map((fact) => fact.name);
    throw new Error(siteMessages[language].noSuchFact(source.name, name, names));
  }

  async #run(source: Source): Promise<Fact[]> {
    const session = await openSession(source.load(), undefined, {});
    try {
      await workUntil(session, () => false);
      const { facts, failures } = session.checks();
      // The figures of a run that stopped early are not its results.
      if (failures.length > 0)
        throw new LocalizedError((language) => failures.map((texts) => texts[language]).join("\n"));
      return facts;
    } finally {
      session.free();
    }
  }
}

function figureText({ value, unit, items }: Fact, language: Language): string {
  const text = checksMessages[language];
  if (value === undefined) return "–";
  if (typeof value === "boolean") return value ? text.yes : text.no;
  if (typeof value === "number") return unit === "ms" ? grouped(value) : signed(value);
  // A list is written without brackets, as Kafka's tools print replicas.
  return items ? items.join(", ") || text.none : value;
}
