// A frame-aware proxy between Kafka's client and broker, for recording the effect of frame faults on Kafka itself:
// hold, cut before, cut after and send again, as defined in docs/reference/faults.md. It also cuts links.
import { connect, createServer } from "node:net";
import { setTimeout as wait } from "node:timers/promises";

/** Byte positions in a request frame, including its size prefix. */
const API_KEY = 4;
const CORRELATION_ID = 8;
const CLIENT_ID = 12;
/** The position of a response's correlation id. */
const ANSWERED_ID = 4;

/** The client ids with which a node connects to others, such as `broker-2-fetcher-0`, `raft-client-2` and `2`. */
const NODE_CLIENT_ID = /^(?:broker-|raft-client-)?(\d+)(?:-|$)/;

/**
 * Starts a proxy for each port in `nodes`. `faults` are the values of `Frame` in `steplog list --json`, each with a
 * unique `index`. A fault counts frames once `begin(index)` is called.
 */
export async function frameProxies(faults, nodes) {
  const traps = faults.map((fault) => ({ ...fault, seen: 0, isCounting: false }));
  if (traps.some(({ client }) => client.Client === undefined))
    throw new Error("a fault of frames between nodes cannot be recorded");
  /** The fault that affects this frame: its action, and its duration in milliseconds. */
  const faultFor =
    (node) =>
    (direction, { client, apiKey }) => {
      const fits = traps.filter(
        (trap) =>
          trap.isCounting &&
          trap.node === node &&
          trap.direction === direction &&
          trap.client.Client === client &&
          trap.api_key === apiKey,
      );
      for (const trap of fits) trap.seen += 1;
      const action = fits.find((trap) => trap.seen === trap.nth)?.action;
      if (action === undefined || typeof action === "string") return [action, 0];
      const [[name, us]] = Object.entries(action);
      return [name, us / 1000];
    };
  /** By node and peer (a client or a node): a promise that resolves when the link is restored, and its `resolve`. */
  const cutLinks = new Map();
  const whenLinked = (node) => (clientId) => {
    const peer = NODE_CLIENT_ID.exec(clientId)?.[1] ?? clientId;
    return cutLinks.get(`${node}/${peer}`)?.restored;
  };
  const servers = [...nodes].map(([node, port]) => [
    node,
    createServer((client) => carry(client, connect(port, "127.0.0.1"), faultFor(node), whenLinked(node))),
  ]);
  for (const [, server] of servers) await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    ports: new Map(servers.map(([node, server]) => [node, server.address().port])),
    begin: (index) => traps.filter((trap) => trap.index === index).forEach((trap) => (trap.isCounting = true)),
    cutLink(node, peer) {
      const link = {};
      link.restored = new Promise((resolve) => (link.restore = resolve));
      cutLinks.set(`${node}/${peer}`, link);
    },
    restoreLink: (node, peer) => cutLinks.get(`${node}/${peer}`).restore(),
    close: () => servers.forEach(([, server]) => server.close()),
  };
}

/** Forwards one connection's frames until it is cut. */
function carry(client, broker, faultFor, whenLinked) {
  /** Requests by correlation id. */
  const asked = new Map();
  let stopped = false;
  let name;
  const close = async () => {
    await whenLinked(name);
    for (const end of [client, broker]) end.end();
  };
  const stop = async (silence_ms) => {
    stopped = true;
    await wait(silence_ms);
    close();
  };
  for (const end of [client, broker]) end.on("error", () => {}).setNoDelay(true);

  inOrder(client, close, async (frame) => {
    if (stopped) return;
    const length = frame.readInt16BE(CLIENT_ID);
    name = frame.toString("utf8", CLIENT_ID + 2, CLIENT_ID + 2 + length);
    await whenLinked(name);
    const request = { client: name, apiKey: frame.readInt16BE(API_KEY), answers: 0 };
    asked.set(frame.readInt32BE(CORRELATION_ID), request);
    const [action, ms] = faultFor("Request", request);
    if (action === "Hold") await wait(ms);
    if (action === "CutBefore") return stop(ms);
    if (action === "SendAgain") broker.write(frame);
    broker.write(frame);
    if (action === "CutAfter") {
      // The request must take effect, so wait for the broker's response and drop it.
      stopped = true;
      request.answered = () => stop(ms);
    }
  });
  inOrder(broker, close, async (frame) => {
    await whenLinked(name);
    const request = asked.get(frame.readInt32BE(ANSWERED_ID));
    request.answers += 1;
    if (request.answered) return request.answered();
    if (stopped || request.answers > 1) return;
    const [action, ms] = faultFor("Response", request);
    if (action === "Hold") await wait(ms);
    if (action === "CutBefore") return stop(ms);
    client.write(frame);
    if (action === "CutAfter") await stop(ms);
  });
}

/** Splits a stream into frames and handles them in order. As in TCP, a close does not overtake a held frame. */
function inOrder(socket, close, handle) {
  let buffered = Buffer.alloc(0);
  let before = Promise.resolve();
  socket.on("close", () => before.then(close));
  socket.on("data", (bytes) => {
    buffered = Buffer.concat([buffered, bytes]);
    while (buffered.length >= 4 && buffered.length >= 4 + buffered.readInt32BE(0)) {
      const frame = buffered.subarray(0, 4 + buffered.readInt32BE(0));
      buffered = buffered.subarray(frame.length);
      before = before.then(() => handle(frame));
    }
  });
}
