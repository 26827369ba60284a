// What a listing catches if a coordinator responds with an error that Kafka's consumer does not expect. No real broker
// sends these, so the messages are from the source of AbstractCoordinator and ConsumerCoordinator in Kafka 4.3.0.
import assert from "node:assert/strict";
import { test } from "node:test";

import * as engine from "../../www/pkg/steplog.js";
import { readJavaLibrary } from "../../www/scripts/java-library.js";
import { loadEngine } from "../../www/src/engine/node.js";

const GROUP_AUTHORIZATION_FAILED = 30;
const INVALID_REQUEST = 42;
const INVALID = "This most likely occurs because of a request being malformed";

const EXPERIMENT = `
[[topic]]
name = "t"

[[client]]
name = "Reader"
kind = "consumer"
java = '''
try (var reader = new KafkaConsumer<String, String>(props)) {
    reader.subscribe(List.of("t"));
    reader.poll(Duration.ofSeconds(1));
    reader.commitSync();
} catch (KafkaException e) {
    System.out.println(e.getClass().getSimpleName() + ": " + e.getMessage());
}
'''
`;

loadEngine();
engine.setJavaLibrary(readJavaLibrary());

function printedAfter(api: string, errorCode: number): string {
  const session = new engine.Session(engine.compile("errors", "experiment.toml", EXPERIMENT), undefined, {});
  session.openLink([`error.${errorCode}.0_0.Reader.1.${api}.1`]);
  assert.deepEqual(session.work(Infinity).unapplied, []);

  session.seekEnd();
  return (
    session
      .javaProcess("Reader")
      ?.output.map(({ text }) => text)
      .join("\n") ?? ""
  );
}

for (const [api, source] of [
  ["JoinGroup", "in join group response"],
  ["SyncGroup", "from SyncGroup"],
  ["OffsetFetch", "in fetch offset response"],
  ["OffsetCommit", "in commit"],
] as const)
  test(api, () => {
    assert.match(printedAfter(api, INVALID_REQUEST), RegExp(`KafkaException: Unexpected error ${source}: ${INVALID}`));
    assert.match(printedAfter(api, GROUP_AUTHORIZATION_FAILED), /Not authorized to access group: \w/);
  });
