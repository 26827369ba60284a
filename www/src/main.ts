// The script that a page includes. It registers <step-lab> and <step-fact>.
import "./lab/step-lab.js";
