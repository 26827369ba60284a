// The sites to which recipes.spec.ts adds steplog. Each has a generator and a chapter, and nothing of steplog's set-up.
import MarkdownIt from "markdown-it";

import { installHugo, installMdBook, installMkDocs, installZensical } from "./generators.ts";

export interface Texts {
  /** The tutorial's chapter, in Markdown. */
  chapter: string;
  /** The experiment file that the chapter names as `crash.toml`. */
  experiment: string;
  /** The recipe's block in this language. The author pastes it into a file that the site already has. */
  snippet(language: string): string;
}

export interface Site {
  name: string;
  /** The heading of its recipe, if that is not its name. */
  heading?: string;
  /** Its npm packages. */
  packages?: string[];
  install?(project: string): Promise<void>;
  /** Its files, by their paths. */
  files(texts: Texts): Record<string, string>;
  /** The command that builds it, if the recipe has none. */
  build?: string;
  output: string;
  /** The chapter's URL, relative to the site's. */
  page: string;
  /** Whether the recipe works unchanged under a sub-path. The others are served at the root. */
  hasRelativeUrls?: true;
}

const REACT = ["react@19.3.1", "react-dom@19.3.1"];
const HEAD = '<!doctype html><meta charset="utf-8">';

const htmlOf = (markdown: string): string => new MarkdownIt({ html: true }).render(markdown);

export const SITES: Site[] = [
  {
    name: "VitePress",
    packages: ["vitepress@1.6.4"],
    files: ({ chapter, experiment }) => ({ "chapter.md": chapter, "crash.toml": experiment }),
    output: ".vitepress/dist",
    page: "chapter.html",
  },
  {
    name: "Docusaurus",
    packages: ["@docusaurus/core@3.10.2", "@docusaurus/preset-classic@3.10.2", ...REACT],
    files: ({ chapter, experiment }) => ({
      "src/pages/index.md": "# Home",
      "./docs/chapter.md": chapter,
      "static/docs/chapter/crash.toml": experiment,
    }),
    output: "build",
    page: "docs/chapter/",
  },
  {
    name: "MkDocs",
    heading: "MkDocs and Zensical",
    install: installMkDocs,
    files: ({ chapter, experiment }) => ({ "./docs/chapter.md": chapter, "./docs/chapter/crash.toml": experiment }),
    output: "site",
    page: "chapter/",
    hasRelativeUrls: true,
  },
  {
    name: "Zensical",
    heading: "MkDocs and Zensical",
    install: installZensical,
    files: ({ chapter, experiment }) => ({ "./docs/chapter.md": chapter, "./docs/crash.toml": experiment }),
    output: "site",
    page: "chapter/",
    hasRelativeUrls: true,
  },
  {
    name: "Hugo",
    install: installHugo,
    files: ({ chapter, experiment, snippet }) => ({
      "layouts/all.html": `${HEAD}${snippet("html")}{{ .Content }}`,
      "content/chapter.md": chapter,
      "static/chapter/crash.toml": experiment,
    }),
    output: "public",
    page: "chapter/",
  },
  {
    name: "mdBook",
    install: installMdBook,
    files: ({ chapter, experiment }) => ({
      "book.toml": "",
      "src/SUMMARY.md": "- [Commits](guide/chapter.md)",
      "src/guide/chapter.md": chapter,
      "src/guide/crash.toml": experiment,
    }),
    output: "book",
    page: "guide/chapter.html",
    hasRelativeUrls: true,
  },
  {
    name: "Hexo",
    packages: ["hexo@8.1.2", "hexo-renderer-ejs@2.0.0", "hexo-renderer-marked@7.0.1"],
    files: ({ chapter, experiment }) => ({
      "package.json": '{ "hexo": { "version": "8.1.2" } }',
      "_config.yml": "theme: plain",
      "themes/plain/layout/page.ejs": `<!doctype html><head><meta charset="utf-8"></head><%- page.content %>`,
      "source/chapter.md": chapter,
      "source/crash.toml": experiment,
    }),
    output: "public",
    page: "chapter.html",
  },
  {
    name: "Starlight",
    packages: ["@astrojs/starlight@0.43.3", "astro@7.5.8"],
    files: ({ chapter, experiment }) => ({
      "src/content.config.mjs": `import { docsLoader } from "@astrojs/starlight/loaders";
        import { docsSchema } from "@astrojs/starlight/schema";
        import { defineCollection } from "astro:content";
        export const collections = { docs: defineCollection({ loader: docsLoader(), schema: docsSchema() }) };`,
      "src/content/docs/chapter.md": `---\ntitle: Commits\n---\n${chapter}`,
      "public/favicon.svg": '<svg xmlns="http://www.w3.org/2000/svg"/>',
      "public/chapter/crash.toml": experiment,
    }),
    output: "dist",
    page: "chapter/",
  },
  {
    name: "Next.js",
    packages: ["next@16.5.3", "@next/mdx@16.5.3", "@mdx-js/loader@3.2.1", ...REACT],
    files: ({ chapter, experiment }) => ({
      "next.config.mjs": `import mdx from "@next/mdx";
        export default mdx()({ output: "export", pageExtensions: ["jsx", "mdx"] });`,
      "mdx-components.js": "export const useMDXComponents = () => ({});",
      "app/page.mdx": chapter,
      "public/crash.toml": experiment,
    }),
    output: "out",
    page: "",
  },
  {
    name: "Vite with React",
    heading: "Vite and webpack",
    packages: ["vite@8.4.6", ...REACT],
    files: ({ chapter, experiment, snippet }) => ({
      "index.html": `${HEAD}<script type="module" src="main.jsx"></script>${snippet("html")}`,
      "main.jsx": `${snippet("js")}
        import { createRoot } from "react-dom/client";
        const __html = ${JSON.stringify(htmlOf(chapter))};
        createRoot(document.querySelector("main")).render(<article dangerouslySetInnerHTML={{ __html }} />);`,
      "public/crash.toml": experiment,
    }),
    build: "npx vite build",
    output: "dist",
    page: "",
  },
  {
    name: "webpack",
    heading: "Vite and webpack",
    packages: ["webpack@5.114.6", "webpack-cli@8.1.0"],
    files: ({ chapter, experiment, snippet }) => ({
      "src/index.js": `${snippet("js")}document.querySelector("main").innerHTML = ${JSON.stringify(htmlOf(chapter))};`,
      "dist/index.html": `${HEAD}<script defer src="main.js"></script>${snippet("html")}`,
      "dist/crash.toml": experiment,
    }),
    build: "npx webpack --mode production",
    output: "dist",
    page: "",
    hasRelativeUrls: true,
  },
  {
    name: "plain HTML",
    heading: "Other generators",
    files: ({ chapter, experiment, snippet }) => ({
      "public/index.html": `${HEAD}${snippet("html")}${htmlOf(chapter)}`,
      "public/crash.toml": experiment,
    }),
    output: "public",
    page: "",
  },
];
