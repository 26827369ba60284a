import type { Plugin } from "vite";

/** Vite wraps each `import()` in a helper that has nothing to preload here, and whose URL handling makes webpack warn. */
export const noPreloadHelper: Plugin = {
  name: "no-preload-helper",
  transform: {
    filter: { id: /vite\/preload-helper/ },
    handler: () => "export const __vitePreload = (load) => load();",
  },
};
