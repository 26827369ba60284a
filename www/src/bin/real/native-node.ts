// One Kafka node of `steplog check --real`, as a process of the native binary. In the simulated network, a relay takes
// the node's place. This class executes the relay's effects: it starts and signals the process, and forwards bytes.

import { type ChildProcess, spawn } from "node:child_process";
import { type Socket, connect } from "node:net";
import { constants } from "node:os";

import type { RealEffect, RealInput } from "../../../pkg/steplog.js";
import { LocalizedError } from "../../messages/error-message.js";
import { LogDirectory } from "./log-directory.js";
import { realMessages } from "./messages.js";
import { LOOPBACK, type Ports } from "./ports.js";

/** How much of its log the failure of a node quotes. */
const LOG_CHARACTERS_MAX = 1_000;

type Start = Extract<RealEffect, { kind: "start" }>;

export interface NodeOwner {
  binary: string;
  ports: Ports;
  onStart(): void;
  onInput(): void;
  onFailure(error: unknown): void;
}

export class NativeNode {
  readonly id: number;
  readonly files: LogDirectory;
  /** What the node has reported. The owner removes the entries as it takes them. */
  readonly inputs: RealInput[] = [];
  readonly #owner: NodeOwner;
  readonly #sockets = new Map<number, Socket>();
  #child: ChildProcess | undefined;
  /** The signal with which the process has been told to end. An exit without one is a failure. */
  #stoppedBy: "SIGKILL" | "SIGTERM" | undefined;
  /** A start that waits for the previous process, which holds the directory's lock until it has exited. */
  #nextStart: Start | undefined;

  constructor(id: number, directory: string, owner: NodeOwner) {
    this.id = id;
    this.files = new LogDirectory(directory);
    this.#owner = owner;
  }

  /** Whether the process has got SIGTERM, and has not yet exited. */
  get isShuttingDown(): boolean {
    return this.#child !== undefined && this.#stoppedBy === "SIGTERM";
  }

  execute(effect: RealEffect): void {
    switch (effect.kind) {
      case "start":
        this.#start(effect);
        break;
      case "signal":
        this.signal(effect.signal);
        break;
      case "connect":
        this.#connect(effect.conn, effect.address);
        break;
      case "send":
        this.#sockets.get(effect.conn)?.write(effect.bytes);
        break;
      case "close":
        this.#sockets.get(effect.conn)?.end();
        break;
    }
  }

  signal(signal: NodeJS.Signals): void {
    this.#child?.kill(signal);
    if (signal !== "SIGKILL" && signal !== "SIGTERM") return;

    this.#stoppedBy = signal;
    this.#nextStart = undefined;
    if (signal === "SIGKILL") this.#closeSockets();
  }

  /** The node advertises its simulated address, so tools print the same hosts and ports as in the page. */
  #arguments({ properties, features, listeners }: Start): string[] {
    const { ports } = this.#owner;
    // Writes the listeners as `NAME://ADDRESS,…`. `locate` maps a simulated address to the one to write.
    const listed = (locate: (address: string) => string): string =>
      Object.entries(listeners)
        .map(([name, address]) => `${name}://${locate(address)}`)
        .join();
    return [
      ...["broker", `--parent=${process.pid}`, "--log-level=error", ...ports.routes],
      ...Object.entries(properties).map(([key, value]) => `--override=${key}=${value}`),
      ...features.map((feature) => `--feature=${feature}`),
      `--set=listeners=${listed((address) => `${LOOPBACK}:${ports.of(address)}`)}`,
      `--set=advertised.listeners=${listed((address) => address)}`,
      `--set=log.dirs=${this.files.path}`,
    ];
  }

  #start(start: Start): void {
    if (this.#child) {
      this.#nextStart = start;
      return;
    }
    this.#nextStart = undefined;

    // In a process group of its own, it does not get the terminal's Ctrl-C.
    const child = spawn(this.#owner.binary, this.#arguments(start), {
      stdio: ["ignore", "pipe", "pipe"],
      detached: process.platform !== "win32",
    });
    this.#child = child;
    this.#stoppedBy = undefined;

    let log = "";
    child.stderr.setEncoding("utf8").on("data", (text: string) => (log = (log + text).slice(-LOG_CHARACTERS_MAX)));
    // The process prints one line on stdout, when it is ready.
    child.stdout.once("data", () => {
      if (!this.#stoppedBy) this.#report("ready");
    });
    child.on("spawn", () => this.#owner.onStart());
    child.on("error", ({ message }) => (log = message));
    // As in a shell, the exit status after a signal is 128 plus the signal's number.
    child.on("close", (code, signal) => this.#onExit(signal ? 128 + constants.signals[signal] : (code ?? 0), log));
  }

  #onExit(code: number, log: string): void {
    this.#child = undefined;
    this.#closeSockets();

    if (this.#nextStart) {
      this.#start(this.#nextStart);
    } else if (this.#stoppedBy === "SIGTERM") {
      // Only the exit after an orderly shutdown is reported, and not that after SIGKILL.
      this.#report({ exited: code });
    } else if (this.#stoppedBy === undefined) {
      this.#owner.onFailure(
        new LocalizedError((language) => `${realMessages[language].exited(this.id, code)}\n${log}`.trim()),
      );
    }
  }

  #connect(conn: number, address: string): void {
    const socket = connect({ host: LOOPBACK, port: this.#owner.ports.of(address), noDelay: true });
    this.#sockets.set(conn, socket);
    socket.on("data", (bytes: Buffer) => this.#report({ received: [conn, bytes] }));
    socket.on("error", () => socket.destroy());
    socket.on("close", () => {
      if (this.#sockets.delete(conn)) this.#report({ closed: conn });
    });
  }

  #closeSockets(): void {
    for (const socket of this.#sockets.values()) socket.destroy();
    this.#sockets.clear();
  }

  #report(input: RealInput): void {
    this.inputs.push(input);
    this.#owner.onInput();
  }
}
