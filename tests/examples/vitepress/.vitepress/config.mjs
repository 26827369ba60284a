import { defineConfig } from "vitepress";

export default defineConfig({
  title: "Kafka in VitePress",
  head: [["link", { rel: "icon", href: "data:," }]],
  srcExclude: ["README.md"],
  // Vue would otherwise look for components with these names.
  vue: { template: { compilerOptions: { isCustomElement: (tag) => tag.startsWith("step-") } } },
});
