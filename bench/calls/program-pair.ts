import { type ChildProcessByStdio, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { median } from "../measure.ts";
import { type ShapeName, shapes } from "../show/calls.ts";
import type { Rates } from "../show/grpc.ts";
import { placement } from "../transport/process.ts";

/**
 * The server and the client of a stack in another language. Both exit at the end of their input.
 *
 * - `COMMAND server` prints its port, and then for each line its processor time in microseconds.
 * - `COMMAND client PORT` prints `ready`. For each line `IN_FLIGHT ACCOUNTS ANSWERS DURATION_MS` it makes such calls, and
 *   prints `ANSWERS ELAPSED_MS PROCESSOR_MICROSECONDS`.
 */
export class ProgramPair implements Disposable {
  readonly #server: Program;
  readonly #client: Program;
  readonly #turns = new Map<ShapeName, Rates[]>();

  private constructor(server: Program, client: Program) {
    this.#server = server;
    this.#client = client;
  }

  static async start(command: readonly string[]): Promise<ProgramPair> {
    const server = new Program([...placement("server.child"), ...command, "server"]);
    const client = new Program([...placement("client.child"), ...command, "client", await server.nextLine()]);
    await client.nextLine();
    return new ProgramPair(server, client);
  }

  async warmUp(shape: ShapeName, durationMs: number): Promise<void> {
    await this.#run(shape, durationMs);
  }

  async measure(shape: ShapeName, durationMs: number): Promise<void> {
    this.#turns.getOrInsert(shape, []).push(await this.#run(shape, durationMs));
  }

  medians(shape: ShapeName): Rates {
    const of = (figure: keyof Rates) => median((this.#turns.get(shape) ?? []).map((turn) => turn[figure]));
    return { perSecond: of("perSecond"), serverCpuUs: of("serverCpuUs"), clientCpuUs: of("clientCpuUs") };
  }

  [Symbol.dispose](): void {
    this.#client.stop();
    this.#server.stop();
  }

  async #run(shape: ShapeName, durationMs: number): Promise<Rates> {
    const { inFlight, accounts, answers: each } = shapes[shape];
    const beforeUs = Number(await this.#server.ask(""));
    const line = await this.#client.ask([inFlight, accounts, each, durationMs].join(" "));
    const [answers = Number.NaN, elapsedMs = Number.NaN, cpuUs = Number.NaN] = line.split(" ").map(Number);
    const serverUs = Number(await this.#server.ask("")) - beforeUs;
    return { perSecond: (answers * 1_000) / elapsedMs, serverCpuUs: serverUs / answers, clientCpuUs: cpuUs / answers };
  }
}

class Program {
  readonly #child: ChildProcessByStdio<Writable, Readable, null>;
  readonly #lines: AsyncIterator<string>;

  constructor([program = "", ...args]: readonly string[]) {
    this.#child = spawn(program, args, { stdio: ["pipe", "pipe", "inherit"] });
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]();
  }

  ask(line: string): Promise<string> {
    this.#child.stdin.write(`${line}\n`);
    return this.nextLine();
  }

  async nextLine(): Promise<string> {
    const next = await this.#lines.next();
    if (next.done) throw new Error(`${this.#child.spawnargs.join(" ")} has ended instead of answering`);
    return next.value;
  }

  stop(): void {
    this.#child.kill("SIGKILL");
  }
}
