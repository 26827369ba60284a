// What <step-lab> needs to play and draw a lesson. It downloads beside the lesson's storyboard.

export { nextSlot } from "./controls.js";
export { labTemplate } from "./lab-template.js";
export { samplesOf } from "./lesson-samples.js";
export { Player } from "./player.js";
