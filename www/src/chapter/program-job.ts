// A Java listing as a program of its cluster, or as a client in its lab's scenario.
// It follows the run's position, since a reader can step back, or start the program again from the picture.

import type { Checks, ConsumerOwner, JavaCheck, Message, PrintedLine, ProgramOutcome } from "../engine/index.js";
import { SAMPLES_PROGRAM, belongsTo } from "../messages/client-labels.js";
import type { LiveRun } from "../run/live-run.js";
import { isAlive } from "../run/processes.js";
import { Job, withScrollback, type Runnable } from "./job.js";
import { ENDLESS_LOOP_SENDS_MAX, SENDS_MAX, UNACKNOWLEDGED_SENDS_MAX } from "./limits.js";
import type { Outcome, Stop } from "./outcome.js";

export class ProgramJob extends Job {
  readonly name: string;
  /** The result of compiling the listing. */
  readonly check: JavaCheck;
  /** How many entries of the journal precede its start. */
  readonly earlierActions: number;
  readonly awaitsReader = false;
  readonly commandIndex = 0;
  readonly recordsLeft = undefined;
  /** The lab's facts and failures, as they were at the scenario's end. Later blocks may continue the run. */
  checks: Checks | undefined;
  /** When `checks` were taken. */
  #endUs = 0;
  #program: ProgramOutcome | undefined;
  /** The program's problems before Ctrl-C. Later ones do not count, since Ctrl-C may come at any line of a loop. */
  #problems: Message[] = [];
  /** The cache of `printed`. `read` clears it while the program can still print. */
  #printed: PrintedLine[] | undefined;
  /** How many of the run's actions it has seen. */
  #actionCount: number;

  /** Create the job just after the program has been started, or before its lab starts it. */
  constructor(run: LiveRun, block: Runnable, name: string, check: JavaCheck) {
    super(run, block);
    this.name = name;
    this.check = check;
    // A lab starts the program without an action. Otherwise the latest entry of the journal is the program's start.
    this.earlierActions = run.journal.length - (this.isScenario ? 0 : 1);
    this.#actionCount = run.actionCount;
  }

  /** Whether the listing is the program of one of its lab's clients, and so runs in the lab's scenario. */
  get isScenario(): boolean {
    return Boolean(this.block.client);
  }

  protected get hasEnded(): boolean {
    return this.isScenario ? this.checks !== undefined : !isAlive(this.#program);
  }

  get consumer(): Job["consumer"] {
    return this.#program?.hasConsumer && !this.isScenario ? "endless" : undefined;
  }

  get consumerOwner(): ConsumerOwner {
    return { program: this.name };
  }

  /** A scenario has all clients of its lab. */
  owns(client: string): boolean {
    return this.isScenario ? client !== SAMPLES_PROGRAM : belongsTo(client, this.name);
  }

  /** A scenario mostly waits, for a session to expire or a broker to start. */
  get waitsForTime(): boolean {
    return this.isScenario;
  }

  get printed(): PrintedLine[] {
    if (!this.#printed && this.run.isReadable) {
      const { session } = this.run;
      const { earlierOutput = [], output = [] } = session.javaProcess(this.name) ?? {};
      this.#printed = earlierOutput.flat().concat(withScrollback(session.programScrollback(this.name), output));
    }
    return this.#printed ?? [];
  }

  protected get ownOutcome(): Outcome {
    const { check, checks } = this;
    const program = this.#program && { ...this.#program, problems: this.#problems };

    if (!this.consumer) return { check, checks, program, received: undefined };

    // A consumer has no count until its first poll returns. If it still runs, or was stopped before then, it counts as
    // having received 0 records. One that has ended by itself without a count may never have polled.
    const wasWaiting = this.isRunning || this.stop !== undefined;
    return { check, checks, program, received: program?.received ?? (wasWaiting ? 0 : undefined) };
  }

  protected read(): unknown[] {
    const { session } = this.run;
    const wasAlive = isAlive(this.#program);
    const program = session.programOutcome(this.name);
    this.#program = program;

    this.#followReader();
    if (wasAlive || isAlive(program)) this.#printed = undefined;
    if (!this.stop) this.#problems = program?.problems ?? [];
    program?.groups.forEach((group) => this.groups.add(group));
    if (this.isScenario) this.#readScenario();

    return [program?.state.kind, program?.sends, program?.sent, program?.received, program?.printedBytes];
  }

  /** Takes the lab's checks once all programs have ended, and forgets them if the reader rewinds to before that. */
  #readScenario(): void {
    const { session, nowUs } = this.run;
    if (nowUs < this.#endUs) this.checks = undefined;
    if (this.checks || !session.haveProgramsEnded()) return;

    this.checks = session.checks();
    this.#endUs = nowUs;
    this.rememberOutput();
  }

  /** Updates `stop` if the reader has stopped or restarted the program from the picture or the playground. */
  #followReader(): void {
    const { actionCount, journal } = this.run;
    if (actionCount === this.#actionCount) return;
    this.#actionCount = actionCount;

    const action = journal.at(-1)?.action;
    if (action?.kind !== "client") return;
    if (!belongsTo(action.name, this.name)) return;

    if (action.command !== "restart") {
      this.stop ??= { reason: "reader" };
      return;
    }

    // A scenario whose last program the reader had crashed goes on.
    this.stop = undefined;
    this.checks = undefined;
  }

  /** Whether the reader has crashed the program. The lab's facts are then measured at other moments than they name. */
  get wasCrashed(): boolean {
    return this.run.journal
      .slice(this.earlierActions)
      .some(
        ({ action }) => action.kind === "client" && action.command === "crash" && belongsTo(action.name, this.name),
      );
  }

  override get exceededLimit(): Stop | undefined {
    if (this.stop) return undefined;

    const limit = this.check.maySendForEver && !this.isScenario ? ENDLESS_LOOP_SENDS_MAX : SENDS_MAX;
    // `sends` counts the calls of `send`, and `sent` the records that have been acknowledged.
    const { sends = 0, sent = 0, received = 0 } = this.#program ?? {};
    // Records that the program only passes on count towards `SENDS_MAX`, but not towards a lower limit.
    const hasSentTooMany = sends - received > limit || sends > SENDS_MAX;
    // The program is not stopped before its first record has arrived, so that later blocks find some records.
    const awaitsFirstAcknowledgement = sent === 0 && sends <= UNACKNOWLEDGED_SENDS_MAX;
    return hasSentTooMany && !awaitsFirstAcknowledgement ? { reason: "sends", limit } : undefined;
  }

  async interrupt(stop: Stop): Promise<void> {
    if (!isAlive(this.#program)) return;
    const command = this.#program?.state.kind === "stopping" ? "crash" : "close";
    this.stop ??= stop;
    await this.run.apply({ kind: "client", name: this.name, command });
  }
}
