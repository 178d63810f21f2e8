import fc from "fast-check";
import { expect, test } from "vitest";
import { type Call, ClientCore } from "../../runtime/calls/core/client-core.ts";
import type { TypedMessage } from "../../runtime/calls/core/flows.ts";
import { type Request, ServerCore } from "../../runtime/calls/core/server-core.ts";
import type { RequestError } from "../../runtime/protocol/shared/errors.ts";
import { tries } from "../support/effort.ts";
import { anySeed } from "../support/seed.ts";
import { clientCalls } from "./generated/shelf/calls.ts";

const keyOf = (message: TypedMessage | undefined): string => Reflect.get(message ?? {}, "key");
const flowOf = (type: string) => clientCalls.flows.find(({ ask }) => ask === type);

/** A client and a server, joined by two queues that hold two frames each. Every request has a key of its own. */
class Conversation {
  now = 0;
  readonly calls: Call[] = [];
  readonly outcomes = new Map<string, string>();
  readonly sent = new Set<string>();
  readonly running: Request[] = [];
  readonly toServer: Uint8Array[] = [];
  readonly toClient: Uint8Array[] = [];
  readonly client: ClientCore;
  readonly server: ServerCore;
  isClosed = false;
  mayDrop = false;
  /** Messages without an answer that have reached the server, and no handler. */
  unhandled = 0;
  #unanswered = 0;
  readonly #dueAt = new Map<string, number>();

  constructor(inFlightMax: number, handlersMax: number) {
    const settings = {
      version: 2,
      inFlightMax,
      waitingMax: 1000,
      lateAnswerMs: Number.POSITIVE_INFINITY,
      lostAfterMs: 1e6,
    };
    this.client = new ClientCore(clientCalls, settings, {
      canWrite: () => this.toServer.length < 2,
      write: (frame) => {
        const { message } = clientCalls.requests.decode(frame);
        const key = keyOf(message);
        expect(key).not.toBe("reused");
        expect(this.sent.has(key) || this.outcomes.get(key) === "failed").toBe(false);
        this.sent.add(key);
        if (message.type !== "Note") expect(++this.#unanswered).toBeLessThanOrEqual(inFlightMax);
        expect(this.toServer.push(frame)).toBeLessThanOrEqual(2);
      },
      unclaimed: ({ type }) => expect.unreachable(`${type} has no call`),
      wake: () => this.client.sendWaiting(),
      report: ({ message }) => expect.unreachable(message),
      close: () => {},
    });
    const serverSettings = { inFlightMax: handlersMax, queueBytesMax: 1e6, stallTimeoutMs: 1e6 };
    this.server = new ServerCore(clientCalls, serverSettings, {
      canWrite: () => this.toClient.length < 2,
      write: (frame) => expect(this.toClient.push(frame)).toBeLessThanOrEqual(2),
      isFlushed: () => this.toClient.length === 0,
      setReading: undefined,
      handle: (request) => {
        if (request.flow === undefined) this.unhandled--;
        expect(this.running.push(request)).toBeLessThanOrEqual(handlersMax);
        Reflect.deleteProperty(request.message, "id");
      },
      wake: () => expect.unreachable("the peer has only one connection"),
      report: ({ code }) => expect(code).toBe("ERR_PEER_HANDLER"),
      close: () => {
        this.isClosed = true;
      },
    });
  }

  call(choice: number): void {
    const key = String(this.calls.length);
    const request = requests[choice % requests.length] as TypedMessage;
    const message = { ...request, key };
    const flow = flowOf(request.type);
    const settle = (outcome: string) => {
      expect(this.outcomes.has(key)).toBe(false);
      this.outcomes.set(key, outcome);
    };
    const call: Call = {
      flow,
      message,
      timeoutMs: 1 + choice,
      resolve: (answer) => {
        expect(keyOf(answer)).toBe(flow && key);
        settle("answered");
      },
      reject: ({ code, outcome }: RequestError) => {
        expect(outcome).toBe(this.sent.has(key) ? "unknown" : "not-applied");
        expect(code === "ERR_TIMEOUT").toBe(this.now >= Number(this.#dueAt.get(key)));
        settle("failed");
      },
    };
    this.#dueAt.set(key, this.now + call.timeoutMs);
    this.calls.push(call);
    this.client.start(call, this.now);
    message.key = "reused";
  }

  lose(choice: number): void {
    if (choice % 20 !== 10) return;
    this.server.lose(this.now);
  }

  abort(choice: number): void {
    this.client.abort(this.calls.slice(-1 - (choice % 5)).slice(0, 2), "no longer needed", this.now);
  }

  wait(choice: number): void {
    this.now += choice % 20;
    if (this.now >= this.client.nextDeadline) this.client.deadline(this.now);
    expect([...this.#dueAt].filter(([key, dueAt]) => dueAt <= this.now && !this.outcomes.has(key))).toEqual([]);
  }

  deliverRequest(): void {
    const frame = this.toServer.shift();
    if (frame === undefined) return;
    const decoded = clientCalls.requests.decode(frame);
    if (decoded.message.type === "Note") this.unhandled++;
    this.mayDrop ||= !this.server.isOpen && decoded.message.type === "Note";
    this.server.receive(decoded, frame.length, this.now);
    this.client.sendWaiting();
  }

  finishHandler(choice: number): void {
    const [request] = this.running.splice(choice % this.running.length, 1);
    if (request === undefined) return;
    this.mayDrop ||= choice === failingChoice;
    if (choice === failingChoice) this.server.fail(request, new Error("a bug"), this.now);
    else this.server.answer(request, { type: request.flow?.answers[0], key: keyOf(request.message) }, this.now);
  }

  deliverAnswer(): void {
    const frame = this.toClient.shift();
    if (frame === undefined) return;
    this.#unanswered--;
    this.client.receive(clientCalls.answers.decode(frame).message);
    this.server.advance(this.now);
  }
}

const requests = [{ type: "Get" }, { type: "Take" }, { type: "Get", id: 2 }, { type: "Peek" }, { type: "Note" }];
const failingChoice = 50;

test("in any order of events, each call ends once, with its own answer or a true error, within all limits", () => {
  const action = fc.constantFrom(
    "call",
    "call",
    "abort",
    "wait",
    "lose",
    "deliverRequest",
    "finishHandler",
    "deliverAnswer",
  );
  const steps = fc.array(fc.tuple(action, fc.nat(99)), { maxLength: 150, size: "max" });
  const limit = fc.integer({ min: 1, max: 5 });
  const property = fc.property(limit, limit, steps, (inFlightMax, handlersMax, script) => {
    const conversation = new Conversation(inFlightMax, handlersMax);
    for (const [name, choice] of script) conversation[name](choice);
    const { toServer, running, toClient, client, server } = conversation;
    while (toServer.length + running.length + toClient.length > 0) {
      conversation.deliverRequest();
      conversation.finishHandler(0);
      conversation.deliverAnswer();
    }
    expect(server.droppedOneWay).toBe(conversation.unhandled);
    if (!conversation.mayDrop) expect(conversation.unhandled).toBe(0);
    expect(conversation.isClosed).toBe(!server.isOpen);
    if (conversation.isClosed) client.close({ code: "ERR_DISCONNECTED", reason: "the server has closed" });
    expect(conversation.outcomes.size).toBe(conversation.calls.length);
  });
  fc.assert(property, { seed: anySeed(), numRuns: tries(100) });
});

function loneClient(lateAnswerMs: number) {
  const events: string[] = [];
  const settings = { version: 2, inFlightMax: 4, waitingMax: 1, lateAnswerMs, lostAfterMs: 50 };
  const core: ClientCore = new ClientCore(clientCalls, settings, {
    canWrite: () => true,
    write: () => events.push("write"),
    unclaimed: ({ type }) => events.push(`unclaimed ${type}`),
    wake: () => core.sendWaiting(),
    report: ({ code }) => events.push(code),
    close: () => events.push("close"),
  });
  const start = (type: string, timeoutMs: number) => {
    const message = { type, key: "k" };
    core.start(
      { flow: clientCalls.flows.findLast(({ ask }) => ask === type), message, timeoutMs, resolve() {}, reject() {} },
      0,
    );
  };
  return { core, events, start };
}

test("lateAnswerMs frees the id of an answer that never comes", () => {
  const { core, events, start } = loneClient(5);
  start("Peek", 10);
  start("Peek", 100);
  expect(() => start("Peek", 100)).toThrow("Peek was not sent: 1 calls wait already (waitingMax)");
  core.deadline(10);
  expect([events.length, core.nextDeadline]).toEqual([1, 15]);
  core.deadline(15);
  expect(events).toEqual(["write", "write"]);
});

test("an answer of another flow does not end a call with its id", () => {
  const { core, events, start } = loneClient(5);
  start("Take", 10);
  core.receive({ type: "Missing", id: 1 } as TypedMessage);
  expect(events).toEqual(["write", "unclaimed Missing"]);
});

test.each([
  ["Peek", 1],
  ["Get", 3],
  ["Sum", 4],
])("a client closes when %s is blocked by %i lost calls, but not by late ones", (type, count) => {
  const { core, events, start } = loneClient(Number.POSITIVE_INFINITY);
  for (let index = 0; index < count; index++) start(type, 1);
  core.deadline(1);
  start(type, 50);
  core.deadline(50);
  expect(events).toEqual(Array(count).fill("write"));
  start(type, 51);
  core.deadline(51);
  expect(events.slice(count)).toEqual(["close", "ERR_PEER_STALLED"]);
});
