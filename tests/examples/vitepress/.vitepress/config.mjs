import { defineConfig } from "vitepress";

export default defineConfig({
  title: "Kafka in VitePress",
  srcExclude: ["README.md"],
  // Vue would otherwise look for components with these names.
  vue: { template: { compilerOptions: { isCustomElement: (tag) => tag.startsWith("step-") } } },
});
