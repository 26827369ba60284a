// The script of the page that `steplog html` writes. See bin/html.ts for its markup.

import "./single-file-assets.js";
import "../main.js";

// An attribute can hold any text. A <script> in the markup could not hold `</script>`.
for (const lab of document.querySelectorAll<HTMLElement>("step-lab[data-toml]"))
  lab.append(Object.assign(document.createElement("script"), { type: "application/toml", text: lab.dataset["toml"] }));

if (document.querySelector("step-index")) void import("./landing-page.js");
