// Publishes steplog's files under steplog/, and adds its script to every page of any theme.
/* global hexo, require */
const { createReadStream, readdirSync, statSync } = require("node:fs");
const { join, sep } = require("node:path");

const site = join(hexo.base_dir, "node_modules/steplog/dist/site");

hexo.extend.generator.register("steplog", () =>
  readdirSync(site, { recursive: true })
    .filter((file) => statSync(join(site, file)).isFile())
    .map((file) => ({ path: `steplog/${file.replaceAll(sep, "/")}`, data: () => createReadStream(join(site, file)) })),
);

hexo.extend.injector.register(
  "head_end",
  `<script type="module" src="${hexo.config.root}steplog/step-lab.js" data-step-commands></script>`,
);
