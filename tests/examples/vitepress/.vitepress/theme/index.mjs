import "steplog/step-lab";

export { default } from "vitepress/theme";
