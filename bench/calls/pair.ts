import { median } from "../measure.ts";
import { type CallsCell, type ShapeName, type StackName, shapes } from "../show/calls.ts";
import { Peer } from "../transport/process.ts";
import type { CallsAnswers, CallsRequest, Turn } from "./requests.ts";

type Figures = Pick<CallsCell, "perSecond" | "serverCpuUs" | "clientCpuUs">;
type Side = Peer<CallsRequest, CallsAnswers>;

/** The server and the client of one stack. They are paused between their turns, so that they take no time from others. */
export class Pair {
  readonly stack: StackName;
  readonly #server: Side;
  readonly #client: Side;
  readonly #hasLists: boolean;
  readonly #turns = new Map<ShapeName, Figures[]>();

  private constructor(stack: StackName, server: Side, client: Side, hasLists: boolean) {
    this.stack = stack;
    this.#server = server;
    this.#client = client;
    this.#hasLists = hasLists;
  }

  static async start(stack: StackName): Promise<Pair> {
    const server: Side = await Peer.start("../calls/server.child.ts", stack);
    const client: Side = await Peer.start("../calls/client.child.ts", stack, server.port);
    return new Pair(stack, server, client, await client.ask({ kind: "lists" }));
  }

  has(shape: ShapeName): boolean {
    return this.#hasLists || shapes[shape].answers === 1;
  }

  async warmUp(shape: ShapeName, answers: number): Promise<void> {
    await this.#run(shape, { answers });
  }

  async measure(shape: ShapeName, durationMs: number): Promise<void> {
    const figures = await this.#run(shape, { durationMs });
    this.#turns.set(shape, [...(this.#turns.get(shape) ?? []), figures]);
  }

  /** The medians of the measured turns. */
  cellOf(shape: ShapeName): CallsCell {
    const of = (figure: keyof Figures): number => median((this.#turns.get(shape) ?? []).map((turn) => turn[figure]));
    const figures = { perSecond: of("perSecond"), serverCpuUs: of("serverCpuUs"), clientCpuUs: of("clientCpuUs") };
    return { stack: this.stack, shape, ...figures };
  }

  async stop(): Promise<void> {
    await this.#client.stop();
    await this.#server.stop();
  }

  async #run(shape: ShapeName, until: Turn["until"]): Promise<Figures> {
    this.#server.resume();
    this.#client.resume();
    const beforeUs = await this.#server.ask({ kind: "cpu" });
    const { answers, elapsedMs, cpuUs } = await this.#client.ask({ kind: "turn", shape: shapes[shape], until });
    const afterUs = await this.#server.ask({ kind: "cpu" });
    this.#server.pause();
    this.#client.pause();
    return {
      perSecond: (answers * 1_000) / elapsedMs,
      serverCpuUs: (afterUs - beforeUs) / answers,
      clientCpuUs: cpuUs / answers,
    };
  }
}
