// `steplog lab`: serves the site on loopback. It has the routes of the native server (crate/src/native/lab), but no real runs.

import { existsSync, statSync, watchFile } from "node:fs";
import { basename, join } from "node:path";

import { loadEngine } from "../engine/node.js";
import { messageOf } from "../error-message.js";
import type { Language } from "../messages/language.js";
import { packagedSite } from "../report/packaged-site.js";
import {
  ADDRESS_HELP,
  ADDRESS_OPTIONS,
  CLUSTER_HELP,
  CLUSTER_OPTIONS,
  clusterOptions,
  listenOptions,
  listeningCluster,
} from "./cluster-options.js";
import { type Command, UsageError, needsNative, oneOf, parse, portOf } from "./command.js";
import { compileFile } from "./experiment.js";
import { interrupted } from "./interrupted.js";
import { LIVE_BROKERS, LIVE_NOTICE, type Live, liveView } from "./live.js";
import { commandMessages } from "./messages.js";
import { type Routes, TEXT, read, serve } from "./site-server.js";

const WATCHED = "watched/experiment.toml";
const BROKER_PORT = 9092;
const WATCH_INTERVAL_MS = 500;

export const lab: Command = {
  usage: `Usage: steplog lab [OPTIONS]

Options:
      --port <PORT>                         The page's port; 0 picks a free one [default: 8080]
      --watch <FILE>                        Show this experiment file, and reload it whenever it changes
      --lang <en|zh>                        The language of the page, and of the errors in the file [default: en]
      --site <DIR>                          Another site, such as your own pages, or a checkout's www/dist with the book
      --listen [PORT]                       Serve ${LIVE_BROKERS} brokers from this port, and show them with their clients; 0 picks
                                            free ports [default: ${BROKER_PORT}]
With --listen:
${CLUSTER_HELP}
${ADDRESS_HELP}

It prints the URL to open, and with --listen then \`ready HOST:PORT,…\`. The page is always on loopback. Ctrl-C stops it.`,

  async execute(args) {
    const options = {
      port: { type: "string" },
      watch: { type: "string" },
      site: { type: "string" },
      lang: { type: "string" },
      listen: { type: "string" },
      ...CLUSTER_OPTIONS,
      ...ADDRESS_OPTIONS,
    } as const;
    const { values, positionals } = parse(withListenPort(args), { options, positionals: 1 });
    const { watch, listen, site = packagedSite } = values;
    const port = portOf(values.port ?? "8080");
    const lang = oneOf("--lang", values.lang, ["en", "zh"]);
    const [stray] = positionals;
    if (stray !== undefined)
      throw new UsageError(`unexpected argument \`${stray}\`. To show an experiment file, use --watch ${stray}`);
    if (!existsSync(join(site, "index.html"))) throw new UsageError(`--site ${site}: it has no index.html`);
    if (watch !== undefined && !(existsSync(watch) && statSync(watch).isFile()))
      throw new UsageError((say) => say.unreadable(watch, say.noSuchFile));
    const isOurSite = existsSync(join(site, "embed.html"));
    if (listen === undefined && (values.topic || values.set)) throw new UsageError("--topic and --set need --listen");
    if (listen === undefined && (values.bind ?? values.advertise) !== undefined)
      throw new UsageError("--bind and --advertise need --listen. The page is always on loopback.");
    if (listen !== undefined && watch !== undefined) throw new UsageError("--listen cannot be used with --watch");
    if (listen !== undefined && !isOurSite) throw new UsageError(`--site ${site}: --listen needs its embed.html`);

    const live = listen === undefined ? undefined : await startBrokers(listen, values);
    const server = await serve(site, port, routesOf(watch, live)).catch(async (error: unknown) => {
      await live?.cluster.close();
      throw new Error(`cannot listen on port ${port}: ${messageOf(error)}. Choose another with --port.`);
    });
    const stopped = interrupted();
    const page =
      watch === undefined
        ? (live?.page ?? "?experiment=playground")
        : `embed.html?src=${WATCHED}&watch=${encodeURIComponent(basename(watch))}`;
    if (live) console.error(LIVE_NOTICE);
    console.log(server.url + (isOurSite ? page + (lang === "zh" ? "&lang=zh" : "") : ""));
    if (live) console.log(`ready ${live.cluster.addresses.join(",")}`);
    if (watch !== undefined) printErrorsOf(watch, lang);
    await stopped;
    server.close();
    await live?.cluster.close();
    return 0;
  },
};

/** Node's parser has no optional values. */
function withListenPort(args: string[]): string[] {
  const lacksValue = (index: number): boolean => args[index + 1]?.startsWith("--") ?? true;
  return args.map((arg, index) => (arg === "--listen" && lacksValue(index) ? `--listen=${BROKER_PORT}` : arg));
}

async function startBrokers(
  listen: string,
  values: { topic?: string[]; set?: string[]; bind?: string; advertise?: string },
): Promise<Live> {
  const options = { ...clusterOptions(values), brokers: LIVE_BROKERS };
  const addresses = listenOptions({ ...values, port: listen }, LIVE_BROKERS, "--listen");
  const advice = "Choose another port with --listen PORT, or free ones with --listen 0.";
  return liveView(await listeningCluster(options, { ...addresses, advice, live: true }));
}

function routesOf(watch: string | undefined, live: Live | undefined): Routes {
  return (path, request) => {
    const { method } = request;
    if (method === "POST" && path === "api/run") return { status: 501, body: needsNative("A real run").message };
    const reads = method === "GET" || method === "HEAD";
    return reads && path === WATCHED && watch !== undefined ? read(watch, TEXT) : live?.routes(path, request);
  };
}

/** Now and at each save. */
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
