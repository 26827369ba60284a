// `steplog html`: writes the site, one lab or a chapter as a single HTML file, or a page for each chapter of a folder.

import { existsSync } from "node:fs";
import { extname } from "node:path";

import { escapeAttribute } from "../basics/escape-html.js";
import { isPlayground } from "../catalog/location.js";
import { FILE_CHARACTERS_MAX } from "../lab/file-limit.js";
import { readPackagedSite } from "../report/packaged-site.js";
import { embedPage, singleFile, sitePage } from "../report/single-file.js";
import { isFolder, refuseOtherFormat } from "./chapter/folder.js";
import { type Command, UsageError, oneOf } from "./command.js";
import { fileAt, isChapter } from "./experiment-file.js";
import { type Experiment, builtInNames, openExperiment } from "./experiment.js";
import { parse } from "./options.js";
import { writeOutput } from "./output.js";

/** Whether `name` is a folder of chapters. A folder with an experiment.toml or a built-in experiment's name is not. */
const isBook = (name: string): boolean => isFolder(name) && !existsSync(fileAt(name)) && !builtInNames().includes(name);

export const html: Command = {
  notes: `Only chapters need no --output: CHAPTER.md is written to CHAPTER.html, unless that is a file which steplog has not written.
A folder gets a page for each chapter, index.html, steplog.js and steplog-search.js. Its --output is a folder too.`,

  async execute(args) {
    const { given, values, positionals } = parse("html", args);
    const [name] = positionals;
    const { output, ...labOptions } = given;
    const { playground = false } = labOptions;
    const lang = oneOf("--lang", values.lang, ["en", "zh"]);
    const hasPages = name !== undefined && isBook(name);
    // Requiring the extension also keeps swapped arguments from overwriting the experiment.
    if (output !== undefined && !hasPages && !/^\.html?$/i.test(extname(output)))
      throw new UsageError(`--output ${output}: the name must end in .html`);

    if (name !== undefined && (hasPages || isChapter(name))) {
      const other = Object.keys(labOptions).find((option) => option !== "lang");
      if (other) throw new UsageError((say) => say.conflict(`--${other}`, name));
      const { writeChapter, writeFolder } = await import("./chapter/write.js");
      const language = given.lang === undefined ? undefined : lang;
      await (hasPages ? writeFolder(name, output ?? name, language) : writeChapter(name, output, language));
      return 0;
    }

    if (name !== undefined) refuseOtherFormat(name);
    if (output === undefined) throw new UsageError("expected the file to write, e.g. -o lab.html");
    const [labOption] = Object.keys(labOptions);
    if (name === undefined && labOption) throw new UsageError(`--${labOption} needs an experiment's name or file`);

    // Without a name, the page is the whole site.
    const page =
      name === undefined
        ? sitePage(readPackagedSite, "index.html")
        : labPage(openExperiment(name, values), lang, playground);
    const file = await singleFile(readPackagedSite, await page);
    await writeOutput(output, Buffer.from(await file.arrayBuffer()), lang);
    return 0;
  },
};

/** embed.html with the lab in its markup. */
function labPage({ session, toml }: Experiment, lang: "en" | "zh", playground: boolean): Promise<string> {
  if (toml !== undefined && toml.length > FILE_CHARACTERS_MAX)
    throw new UsageError(`a page takes an experiment file of at most ${FILE_CHARACTERS_MAX} characters`);

  const { name, title, seed, knobs } = session.lesson();
  const attributes = Object.entries({
    ...(toml === undefined ? { experiment: name } : { id: name, "data-toml": toml }),
    mode: playground || (toml === undefined && isPlayground(name)) ? "playground" : "lesson",
    knobs: knobs
      .filter((knob) => knob.value !== knob.default)
      .map((knob) => `${knob.name}=${knob.value}`)
      .join(","),
    seed,
  }).map(([key, value]) => `${key}="${escapeAttribute(value)}"`);
  return embedPage(readPackagedSite, lang, title[lang], `<body><step-lab ${attributes.join(" ")}></step-lab>`);
}
