/** Registers that clients write, compare and read all the time: for linearizability, and to measure outages. */
import type { CallOptions } from "hawser/client";
import type { Feature } from "../feature.ts";
import { gapTable } from "../gaps.ts";
import type { Holds } from "../generated/world/messages.ts";
import { finding, now } from "../history.ts";
import type { RegistersClient } from "../page-client.ts";
import { notLinearizable, type Operation } from "../porcupine.ts";
import { registerRow, valueIn } from "../register-rows.ts";
import type { Server } from "../server.ts";
import { failureOf, type World } from "../world.ts";

interface Seen {
  /** Excludes operations that were not applied, and reads that got no answer. */
  readonly operations: Operation[];
}

export const registers: Feature<Seen> = {
  handlers: {
    commands: {
      Write({ key, value }, { tables }) {
        tables.registers.put(registerRow(key, value));
        return { type: "Written", isDone: true };
      },
      Swap({ key, expected, value }, { tables }) {
        const isDone = valueIn(tables.registers.get(key)) === expected;
        if (isDone) tables.registers.put(registerRow(key, value));
        return { type: "Written", isDone };
      },
    },
    queries: { Read: ({ key }, { tables }) => ({ type: "Holds", value: valueIn(tables.registers.get(key)) }) },
  },
  nothingSeen: () => ({ operations: [] }),

  async start(world, { operations }) {
    // Imported late, because servers load this file too, and the browser's driver takes long to load.
    const { openPage } = await import("../page-client.ts");
    const impatient = { keepAliveIntervalMs: 1_000, connectionTimeoutMs: 1_000, resendAfterMs: 2_000 };
    const clients = [
      await world.connect(),
      await world.connect(impatient),
      (await openPage(world)) ?? (await world.connect()),
    ];
    const caller = new RegisterCaller(world, operations);
    for (const [number, client] of clients.entries())
      for (const _ of [1, 2]) world.caller(120, () => caller.call(client, number));
    for (const server of world.testbed.servers) {
      world.caller(100, () => caller.readAt(server, anyKey(world)));
      if (world.testbed.servers.length > 1) world.caller(400, () => caller.writeAndReadElsewhere(server));
    }
  },

  summary({ operations }, { events }) {
    const unknown = operations.filter((operation) => operation.return === null).length;
    return `registers: ${operations.length} operations, ${unknown} with an unknown outcome\n${gapTable(events, operations)}`;
  },

  checks: {
    linearizable: {
      find: ({ operations }) =>
        notLinearizable(operations).map(({ key, verdict }) => {
          const at = operations.find((operation) => operation.key === key)?.invoke ?? 0;
          return finding(at, `Porcupine's verdict on the register "${key}" is ${verdict}`);
        }),
      corrupt: ({ operations }) => Object.assign(operations[3]!, { out: 1 }),
    },
  },

  example(_, { operations }) {
    const common = { client: 0, key: "r" };
    operations.push(
      { ...common, f: "write", in: 1, out: true, invoke: 1, return: 2 },
      { ...common, f: "cas", in: [1, 2], out: null, invoke: 3, return: null },
      { ...common, f: "cas", in: [1, 3], out: false, invoke: 4, return: 5 },
      { ...common, f: "read", in: null, out: 2, invoke: 6, return: 7 },
    );
  },
};

class RegisterCaller {
  readonly #world: World;
  readonly #operations: Operation[];
  /** The last known value of each register, which a swap expects. */
  readonly #lastSeen = new Map<string, number>();
  readonly #failedWrites = new Map<Server, number>();
  #lastValue = 0;

  constructor(world: World, operations: Operation[]) {
    this.#world = world;
    this.#operations = operations;
  }

  async call(client: RegistersClient, number: number): Promise<void> {
    const { random, history } = this.#world;
    const [invoke, key, epoch, value] = [now(), anyKey(this.#world), history.restores.length, ++this.#lastValue];
    const [f, expected] = [random.oneOf<Operation["f"]>("read", "write", "cas"), this.#lastSeen.get(key) ?? 0];
    const inputs = { read: null, write: value, cas: [expected, value] } as const;
    const asked = { client: number, f, key, in: inputs[f], invoke };
    try {
      const command =
        f === "cas" ? ({ type: "Swap", key, expected, value } as const) : ({ type: "Write", key, value } as const);
      const out =
        f === "read"
          ? (await client.query({ type: "Read", key }, this.#options())).value
          : (await client.submit(command, this.#options())).isDone;
      if (out !== false) this.#lastSeen.set(key, out === true ? value : out);
      if (epoch === history.restores.length) return void this.#operations.push({ ...asked, out, return: now() });
    } catch (error) {
      if (failureOf(error).outcome === "not-applied") return;
    }
    if (f !== "read") this.#operations.push({ ...asked, out: null, return: null });
  }

  async readAt(server: Server, key: string): Promise<void> {
    const { restores } = this.#world.history;
    const [invoke, epoch] = [now(), restores.length];
    const { status, body } = await this.#world.post<Holds>(server, "ann", "/queries/Read", { key }, SHORT_WAIT);
    if (status === 200 && epoch === restores.length)
      this.#operations.push({ client: -1, f: "read", key, in: null, out: body.value, invoke, return: now() });
  }

  /** A replaced leader gives stale answers only for a moment, in which random calls rarely meet at one register. */
  async writeAndReadElsewhere(server: Server): Promise<void> {
    const { history, testbed } = this.#world;
    const [invoke, epoch, value] = [now(), history.restores.length, ++this.#lastValue];
    // A failed write may still be applied, so its register is not used again.
    const failed = this.#failedWrites.get(server) ?? 0;
    const key = `${keyPrefix(this.#world)}.${server.name}${failed}`;
    const { status } = await this.#world.post(server, "ann", "/commands/Write", { key, value }, SHORT_WAIT);
    if (status !== 200 || epoch !== history.restores.length) return void this.#failedWrites.set(server, failed + 1);
    this.#operations.push({ client: -1, f: "write", key, in: value, out: true, invoke, return: now() });
    await Promise.all(testbed.servers.filter((other) => other !== server).map((other) => this.readAt(other, key)));
  }

  /** Some calls are abandoned early. */
  #options(): CallOptions {
    const { random } = this.#world;
    if (!random.oneIn(10)) return {};
    const afterMs = random.wholeBetween(1, 1_500);
    return random.oneIn(2) ? { timeoutMs: afterMs } : { signal: AbortSignal.timeout(afterMs) };
  }
}

function anyKey(world: World): string {
  return `${keyPrefix(world)}.${world.random.below(4)}`;
}

/** Registers are replaced after some seconds, so that the history of each stays short, and after each restore. */
function keyPrefix({ history }: World): string {
  return `${history.restores.length}.${Math.floor(performance.now() / 15_000)}`;
}

/** The time limit is short, so that a paused server finds recent reads when it resumes. */
const SHORT_WAIT = { timeoutMs: 1_000 };
