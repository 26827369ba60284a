// step-lab.js, the script that a host page includes. It registers the three public elements.
import "./lab/step-lab.js";
import "./site/step-fact.js";
import "./site/step-index.js";
