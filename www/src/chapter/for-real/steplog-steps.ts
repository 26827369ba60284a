// The instructions with which a reader runs a block or a lab with steplog on their own machine.
// They begin with its installation, so they need the address from which steplog can be downloaded.

import { shellQuoted } from "../../basics/shell-words.js";
import type { LessonInfo } from "../../engine/index.js";
import type { Language } from "../../messages/language.js";
import { realStepsMessages, type RealStepsMessages } from "../../messages/real-steps.js";
import type { TextFile } from "../listing-files.js";
import type { Step } from "./step.js";

/** If the installation has failed, npx must not offer a stranger's package of this name. */
const STEPLOG = "npx --no-install steplog";
/** The prefix keeps npm from installing into any project above the new folder. */
const INSTALL = "npm install --prefix .";

/** What steplog runs: an experiment or a chapter, with the files that it needs. */
export type Subject = { files: TextFile[] } & ({ lesson: LessonInfo } | { chapter: TextFile });

export function steplogSteps(address: URL, subject: Subject, language: Language): Step[] {
  const text = realStepsMessages[language];
  const install = installStep(address, text);
  if ("lesson" in subject) return [install, ...runSteps(subject.lesson, subject.files, text)];

  const { chapter, files } = subject;
  const languageOption = language === "en" ? "" : ` --lang ${language}`;
  const commands = [`${STEPLOG} check ${chapter.name} --real${languageOption}`];
  return [install, { sentences: [text.checkChapter], files: [chapter, ...files], commands }];
}

/**
 * If the address is a tarball such as `…/steplog-0.5.0.tgz`, the native package for each platform is in the same
 * folder.
 * Any other address is taken to be a page from which the reader downloads the files.
 */
function installStep({ href }: URL, text: RealStepsMessages): Step {
  const [, prefix, versionSuffix] = /^([^?#]*\/steplog-)(\d[\w.-]*\.tgz)$/.exec(href) ?? [];
  if (!prefix) return { sentences: [text.installFiles], link: href, commands: [`${INSTALL} ./steplog-*.tgz`] };

  const platform = `platform=$(node -p 'process.platform + "-" + process.arch')`;
  const packages = [shellQuoted(href), `${shellQuoted(prefix)}$platform-${versionSuffix}`];
  return { sentences: [text.install], commands: [`${platform}\n${[INSTALL, ...packages].join(" \\\n  ")}`] };
}

function runSteps(lesson: LessonInfo, files: TextFile[], text: RealStepsMessages): Step[] {
  const names = files.map(({ name }) => name);
  const words = [
    ...(names[0]?.endsWith(".toml") ? names : [lesson.name, ...names]),
    ...lesson.knobs.flatMap(({ name, value }) => ["--knob", `${name}=${value}`]),
  ];
  const flags = { run: `--seed ${lesson.seed}`, real: "--real", bootstrap: "--bootstrap localhost:9092" };
  const modes = (["run", "real", "bootstrap"] as const).filter((mode) => lesson.runModes.includes(mode));

  const steps: Step[] = [];
  if (files.length > 0) steps.push({ sentences: [text.saveFiles], files });
  for (const [index, mode] of modes.entries()) {
    const sentences = [text[mode]];
    if (index === 0 && !lesson.scripted) sentences.push(text.withoutChanges);
    steps.push({ sentences, commands: [`${STEPLOG} run ${words.map(shellQuoted).join(" ")} ${flags[mode]}`] });
  }
  return steps;
}
