// `steplog lab`: serves the site or a chapter on loopback.
//
// It has these uses:
//
// - `steplog lab` serves the site, and opens the playground. With the native binary, that can run on real processes.
// - `steplog lab chapter.md` serves a chapter, or a folder of them. With `--watch`, its pages reload after a change.
// - `steplog lab --watch file.toml` shows an experiment file, and prints its errors each time it is saved.
// - `steplog lab --listen` also starts brokers for real clients, and opens the live view of them.

import { existsSync, statSync, watchFile } from "node:fs";
import { basename, join } from "node:path";

import { loadEngine } from "../engine/node.js";
import { messageOf } from "../messages/error-message.js";
import type { Language } from "../messages/language.js";
import { packagedSite } from "../report/packaged-site.js";
import { isFolder, refuseOtherFormat } from "./chapter/folder.js";
import { clusterOptions, listenOptions, listeningCluster } from "./cluster-options.js";
import { type Command, UsageError, oneOf, portOf } from "./command.js";
import { isChapter } from "./experiment-file.js";
import { compileFile } from "./experiment.js";
import { requireKind } from "./file-kind.js";
import { interrupted } from "./interrupted.js";
import { LIVE_BROKERS, LIVE_NOTICE, type Live, liveView } from "./live.js";
import { commandMessages } from "./messages.js";
import { hasNative } from "./native.js";
import { parse } from "./options.js";
import { PageRuns } from "./page-runs.js";
import { type Routes, TEXT, read, serve } from "./site-server.js";
import { newToken, refusal } from "./token.js";

/** The address at which the page fetches the watched experiment file. */
const WATCHED = "watched/experiment.toml";
const WATCH_INTERVAL_MS = 500;

const hasChapters = (path: string): boolean => isChapter(path) || isFolder(path);

/**
 * Turns `chapter.md --watch` into `chapter.md --watch=chapter.md`, because the parser requires a value for `--watch`.
 */
function withWatchedChapter(args: string[]): string[] {
  // An argument after an option is that option's value, except after --watch and --listen, which can stand alone.
  const isOptionValue = (index: number): boolean => /^--(?!watch$|listen$)\w+$/.test(args[index - 1] ?? "");
  const chapter = args.find((arg, index) => hasChapters(arg) && !arg.startsWith("-") && !isOptionValue(index));
  return chapter ? args.map((arg) => (arg === "--watch" ? `--watch=${chapter}` : arg)) : args;
}

/** Throws unless the argument is a chapter or a folder, and the given options go with that. */
function checkChapterArgument(file: string, given: object): void {
  if (!existsSync(file) && !file.endsWith(".toml")) throw new UsageError((say) => say.unreadable(file, say.noSuchFile));
  if (!hasChapters(file)) {
    if (!file.endsWith(".toml")) requireKind(file, "chapter");
    throw new UsageError(`unexpected argument \`${file}\`. To show an experiment file, use --watch ${file}`);
  }

  const conflicting = ["listen", "site"].find((option) => option in given);
  if (conflicting) throw new UsageError((say) => say.conflict(`--${conflicting}`, file));
}

function checkWatchedExperiment(path: string): void {
  requireKind(path, "experiment");

  const isFile = existsSync(path) && statSync(path).isFile();
  if (!isFile) throw new UsageError((say) => say.unreadable(path, say.noSuchFile));
}

/** The page of our site to open, relative to the site. */
function pageToOpen(watch: string | undefined, live: Live | undefined, token: string, language: Language): string {
  const lab =
    watch === undefined
      ? "?experiment=playground"
      : `embed.html?src=${WATCHED}&watch=${encodeURIComponent(basename(watch))}`;
  // A page that has no token shows how to run its scenario in a terminal instead.
  const page = live?.page ?? (hasNative() ? `${lab}&token=${token}` : lab);
  return language === "zh" ? `${page}&lang=zh` : page;
}

export const lab: Command = {
  notes: `It prints the URL to open, and with --listen then \`ready HOST:PORT,…\`. Ctrl-C stops it.`,

  async execute(args) {
    const { given, values, positionals } = parse("lab", withWatchedChapter(args));
    const { watch, listen, site = packagedSite } = values;
    const chapterPath = positionals[0] ?? (watch && hasChapters(watch) ? watch : undefined);
    refuseOtherFormat(chapterPath ?? watch ?? "");
    if (chapterPath !== undefined) checkChapterArgument(chapterPath, given);

    const port = portOf(values.port);
    const lang = oneOf("--lang", values.lang, ["en", "zh"]);
    if (!existsSync(join(site, "index.html"))) throw new UsageError(`--site ${site}: it has no index.html`);
    if (watch !== undefined && watch !== chapterPath) checkWatchedExperiment(watch);
    // --site can name any folder. Only steplog's own site has embed.html.
    const isOurSite = existsSync(join(site, "embed.html"));
    if (listen !== undefined && !isOurSite) throw new UsageError(`--site ${site}: --listen needs its embed.html`);

    // Without --lang, each chapter's text decides the language of its page.
    const chosenLanguage = given.lang === undefined ? undefined : lang;
    const bookRoutes = chapterPath
      ? await routesOfChapters(chapterPath, chosenLanguage, { isWatched: watch !== undefined })
      : undefined;
    const token = newToken();
    const runs = new PageRuns();
    const live = listen === undefined ? undefined : liveView(await startBrokers(listen, values), token);
    const server = await serve(site, port, bookRoutes ?? routesOf(watch, live, runs, token)).catch(
      async (error: unknown) => {
        await live?.cluster.close();
        throw new Error(`cannot listen on port ${port}: ${messageOf(error)}. Choose another with --port.`);
      },
    );

    const stopped = interrupted();
    if (live) console.error(LIVE_NOTICE);
    console.log(isOurSite && !bookRoutes ? server.url + pageToOpen(watch, live, token, lang) : server.url);
    if (live) console.log(`ready ${live.cluster.addresses.join(",")}`);
    if (watch !== undefined && !bookRoutes) printErrorsOf(watch, lang);

    await stopped;
    await runs.stop();
    server.close();
    await live?.cluster.close();
    return 0;
  },
};

async function routesOfChapters(
  path: string,
  language: Language | undefined,
  options: { isWatched: boolean },
): Promise<Routes> {
  const { chapterRoutes } = await import("./chapter/routes.js");
  return chapterRoutes(path, language, options);
}

async function startBrokers(
  listen: string,
  values: { topic?: string[]; set?: string[]; bind?: string; advertise?: string },
): Promise<Live["cluster"]> {
  const options = { ...clusterOptions(values), brokers: LIVE_BROKERS };
  const addresses = listenOptions({ ...values, port: listen }, LIVE_BROKERS, "--listen");
  const advice = "Choose another port with --listen PORT, or free ones with --listen 0.";
  return listeningCluster(options, { ...addresses, advice, live: true });
}

function routesOf(watch: string | undefined, live: Live | undefined, runs: PageRuns, token: string): Routes {
  return (path, request) => {
    if (path === "api/run") return refusal(request, token) ?? runs.run(request);

    const { method } = request;
    const isRead = method === "GET" || method === "HEAD";
    if (isRead && path === WATCHED && watch !== undefined) return read(watch, TEXT);
    return live?.routes(path, request);
  };
}

/** Prints the errors of an experiment file, now and each time it is saved. */
function printErrorsOf(file: string, language: Language): void {
  loadEngine();
  let failed = false;
  const check = (): void => {
    // An editor may remove the file for a moment while it saves.
    if (!existsSync(file)) return;
    try {
      compileFile(file, language);
      if (failed) console.error(commandMessages[language].noErrors(file));
      failed = false;
    } catch (error) {
      console.error(`steplog: ${messageOf(error, language)}`);
      failed = true;
    }
  };
  watchFile(file, { interval: WATCH_INTERVAL_MS, persistent: false }, check);
  check();
}
