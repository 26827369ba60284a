// Where the site shows a file of the repository. Markdown links to the file, so that it also reads well on GitHub.
import { posix } from "node:path";

import { LICENSE_FILES } from "../../src/report/single-file.js";

/** The pages whose sources are outside docs. */
export const TOP_PAGES = {
  "ARCHITECTURE.md": "manual/en/internals/architecture.html",
  "CHANGELOG.md": "manual/en/start/changelog.html",
  "CHANGELOG.zh.md": "manual/zh/start/changelog.html",
  "CONTRIBUTING.md": "manual/en/internals/contributing.html",
};

const FIXED: Record<string, string> = {
  ...TOP_PAGES,
  "tests/examples": "manual/en/examples/index.html",
  LICENSE: LICENSE_FILES.license,
  NOTICE: LICENSE_FILES.notice,
};

/** The anchor of a file on an example's page. The published anchors leave out `.md` and `.html`. */
export const fileAnchor = (file: string): string => `file-${file.replace(/\.(md|html)$/, "").replace(/\W+/g, "-")}`;

/** Maps a path in the repository to its URL in the site. It is undefined if the site does not show the file. */
export function urlInSite(path: string): string | undefined {
  const [, chinese, page] = /^docs\/(zh\/)?(.+)\.md$/.exec(path) ?? [];
  if (page) return `manual/${chinese ? "zh" : "en"}/${page === "README" ? "index" : page}.html`;
  if (/^docs\/.+\.(webp|gif)$/.test(path)) return path.replace("docs", "manual");

  const [, example, file = "README.md"] = /^tests\/examples\/([^/]+)(?:\/(.+))?$/.exec(path) ?? [];
  if (example) return `manual/en/examples/${example}.html${file === "README.md" ? "" : `#${fileAnchor(file)}`}`;
  return FIXED[path];
}

/** Rewrites the links and images of a text that is rendered from `source`, for its place at `url` in the site. */
export function linkToManual(html: string, { source, url }: { source: string; url: string }): string {
  return html.replace(/(?<=<a href="|<img src=")[^"#:]+(?=["#])/g, (href) => {
    const path = posix.join(posix.dirname(source), href.replace(/\/$/, ""));
    const target = urlInSite(path);
    return target ? posix.relative(posix.dirname(url), target) : href.replace(/\.md$/, ".html");
  });
}
