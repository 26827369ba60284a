import { StrictMode, useState } from "react";
import { createRoot } from "react-dom/client";
import "steplog/step-lab";

function Course() {
  const [safe, setSafe] = useState(false);
  const [acks, setAcks] = useState<string>();
  return (
    <main>
      <h1>A lesson</h1>
      <label>
        <input type="checkbox" checked={safe} onChange={() => setSafe(!safe)} /> Wait for all replicas
      </label>
      <p id="status">{acks ? `Running with acks=${acks}` : "Loading"}</p>
      <step-lab
        experiment="acks-and-failover"
        knobs={safe ? "acks=all" : undefined}
        onstep-ready={({ detail }) => setAcks(detail.knobs.acks)}
      />

      <h1>The playground</h1>
      <step-lab mode="playground" />
    </main>
  );
}

createRoot(document.getElementById("root")!).render(
  <StrictMode>
    <Course />
  </StrictMode>,
);
