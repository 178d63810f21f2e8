/** Runs some clients of the fault test in their own process: `clients.child.ts SETTINGS`. They report their results. */
import { setTimeout as delay } from "node:timers/promises";
import { type CallOptions, connect, isRequestError, isSessionError } from "hawser/client";
import { Chance } from "../shared/chance.ts";
import { clientCodec } from "./generated/codec.ts";
import { anyRegister, type Operation, PROCESSES_PER_CLIENT } from "./history.ts";
import { PageClient, type RegistersClient } from "./page-client.ts";
import type { ClientSettings, ClientsMessage, ClientsOrder, ClientsSettings } from "./process-messages.ts";

/** Number of calls that a client has in flight. */
const CALLS_AT_ONCE = 4;
/** Pause between an answer and the next call. */
const PAUSE_MS_MAX = 40;
/** One in this many calls is cancelled after a short time. */
const ONE_IN_GIVEN_UP = 10;
const GIVEN_UP_AFTER_MS_MAX = 1_500;
const TELL_EVERY_MS = 50;
/** The numbers of a client start at its own number times this value. */
const SERIALS_PER_CLIENT = 100_000_000;

const settings: ClientsSettings = JSON.parse(process.argv[2] ?? "");
let isPatient = false;
let isStopped = false;
/** The last known value of each register, from any client in this process. A `cas` expects this value. */
const lastSeen = new Map<string, number>();
let untold: Operation[] = [];

/** One caller of a client. In the history it is a process, or several one after the other. */
class Caller {
  readonly #client: RegistersClient;
  readonly #does: ClientSettings["does"];
  readonly #chance: Chance;
  readonly #numbers: Numbers;
  #process: number;

  constructor(client: RegistersClient, does: ClientSettings["does"], seed: number, numbers: Numbers) {
    this.#client = client;
    this.#does = does;
    this.#chance = new Chance(seed);
    this.#numbers = numbers;
    this.#process = numbers.nextProcess();
  }

  async run(): Promise<void> {
    while (!isStopped) {
      const operation = await this.#call();
      untold.push(operation);
      if (operation.return === null) this.#process = this.#numbers.nextProcess();
      await delay(this.#chance.wholeBetween(1, PAUSE_MS_MAX));
    }
  }

  async #call(): Promise<Operation> {
    const invoke = nowUs();
    const key = anyRegister(invoke, this.#chance);
    const isRead = this.#does === "reads" || (this.#does === "everything" && this.#chance.oneIn(3));
    const f = isRead ? "read" : this.#chance.oneIn(2) ? "write" : "cas";
    const serial = isRead ? 0 : this.#numbers.nextSerial();
    const expected = lastSeen.get(key) ?? 0;
    const input = f === "read" ? null : f === "write" ? serial : ([expected, serial] as const);
    const asked = { process: this.#process, f, key, in: input, invoke } as const;
    try {
      const out = await this.#answer(f, key, serial, expected);
      if (typeof out === "number" || out !== false) lastSeen.set(key, typeof out === "number" ? out : serial);
      return { ...asked, out, return: nowUs() };
    } catch (error) {
      if (!isRequestError(error) && !isSessionError(error)) throw error;
      const { outcome, code } = error;
      // The result of an applied swap without an answer is unknown, but an applied write is complete.
      const isOver = outcome === "not-applied" || (outcome === "applied" && f === "write");
      return { ...asked, out: null, return: isOver ? nowUs() : null, failure: { outcome, code } };
    }
  }

  async #answer(f: Operation["f"], key: string, serial: number, expected: number): Promise<Operation["out"]> {
    const options = this.#options();
    if (f === "read") {
      const result = await this.#client.query({ type: "Read", key }, options);
      return result.type === "Holds" ? result.serial : -1;
    }
    const command = f === "write" ? ({ type: "Write", key, serial } as const) : swap(key, expected, serial);
    const result = await this.#client.submit(command, options);
    return result.type === "Swapped" ? result.isDone : null;
  }

  #options(): CallOptions {
    if (isPatient || !this.#chance.oneIn(ONE_IN_GIVEN_UP)) return {};
    const afterMs = this.#chance.wholeBetween(1, GIVEN_UP_AFTER_MS_MAX);
    return this.#chance.oneIn(2) ? { timeoutMs: afterMs } : { signal: AbortSignal.timeout(afterMs) };
  }
}

/** Gives numbers that no other client uses. */
class Numbers {
  #lastSerial: number;
  #lastProcess: number;

  constructor(client: number) {
    this.#lastSerial = client * SERIALS_PER_CLIENT;
    this.#lastProcess = client * PROCESSES_PER_CLIENT;
  }

  nextSerial(): number {
    this.#lastSerial += 1;
    return this.#lastSerial;
  }

  nextProcess(): number {
    this.#lastProcess += 1;
    return this.#lastProcess;
  }
}

function swap(key: string, expected: number, serial: number) {
  return { type: "Swap", key, expected, serial } as const;
}

/** All processes share the machine's monotonic clock. */
function nowUs(): number {
  return Number(process.hrtime.bigint() / 1_000n) - settings.epoch;
}

function tell(message: ClientsMessage): void {
  if (process.connected) process.send?.(message);
}

function tellOperations(): void {
  if (untold.length === 0) return;
  tell({ type: "operations", operations: untold });
  untold = [];
}

async function open({ number, members, isImpatient, isPage }: ClientSettings): Promise<RegistersClient> {
  const ended = (reason: string) => tell({ type: "trouble", text: `client ${number}: ${reason}` });
  if (isPage) return PageClient.connect({ members, capabilities: { nemesis: number } }, ended);
  const soon = { keepAliveIntervalMs: 1_000, connectionTimeoutMs: 1_000, resendAfterMs: 2_000 };
  const client = await connect({
    members,
    codec: clientCodec,
    capabilities: { nemesis: number },
    ...(isImpatient ? soon : {}),
  });
  void (async () => {
    for await (const status of client.status()) {
      if (status.type === "sessionExpired") ended(status.error.message);
    }
  })();
  return client;
}

const clients = await Promise.all(settings.clients.map(open));
const callers = clients.flatMap((client, at) => {
  const { number = 0, does = "everything" } = settings.clients[at] ?? {};
  const numbers = new Numbers(number);
  const seed = settings.seed * 1_000 + number * CALLS_AT_ONCE;
  return Array.from({ length: CALLS_AT_ONCE }, (_, caller) => new Caller(client, does, seed + caller, numbers));
});
const telling = setInterval(tellOperations, TELL_EVERY_MS);
process.on("message", (order: ClientsOrder) => {
  if (order.type === "patience") isPatient = order.isPatient;
  else if (order.type === "stop") isStopped = true;
  else void end();
});
// The parent process has ended.
const orphaned = () => process.exit(1);
process.on("disconnect", orphaned);
// The parent process decides when to end.
process.on("SIGINT", () => {});
tell({ type: "connected", sessionIds: clients.map(({ sessionId }) => sessionId) });
await Promise.all(callers.map((caller) => caller.run()));
clearInterval(telling);
tellOperations();
tell({ type: "idle" });

async function end(): Promise<void> {
  await Promise.all(clients.map((client) => client.close()));
  process.off("disconnect", orphaned).disconnect();
}
