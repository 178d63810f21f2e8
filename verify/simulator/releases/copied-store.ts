import type { LogRecord } from "../../../generated/log/messages.ts";
import {
  decodeClientMessage,
  decodeServerMessage,
  encodeClientMessage,
  encodeServerMessage,
} from "../../../generated/protocol/codec.ts";
import type { ServerMessage } from "../../../generated/protocol/messages.ts";
import { limits } from "../../../runtime/limits.ts";
import { Call } from "../../../runtime/protocol/client/call.ts";
import type {
  ClientEffect,
  ClientEvent,
  ClientSessionOptions,
} from "../../../runtime/protocol/client/client-events.ts";
import { ClientSession } from "../../../runtime/protocol/client/client-session.ts";
import { newestLogFormat } from "../../../runtime/protocol/replicated/log-formats.ts";
import { type AppliedEntry, ReplicatedState } from "../../../runtime/protocol/replicated/replicated-state.ts";
import type { StateMachine } from "../../../runtime/protocol/replicated/state-machine.ts";
import { ServerEndpoint } from "../../../runtime/protocol/server/server-endpoint.ts";
import type { ServerEffect, ServerEvent } from "../../../runtime/protocol/server/server-events.ts";
import type { Random } from "../../shared/random.ts";
import { check } from "../violation.ts";
import type { Observer } from "./world.ts";

/**
 * One real client of version 3 and one real server, whose store the operator sometimes replaces by an older copy. Other
 * clients then let the log grow past what this one has seen. The client must continue its session exactly if the store has
 * everything that it was shown. Frames arrive at once, so that this world is short.
 */
export class CopiedStoreWorld {
  readonly #random: Random;
  readonly #observer: Observer;
  readonly #due: (() => void)[] = [];
  #log: AppliedEntry[] = [];
  #copy: readonly AppliedEntry[] = [];
  #replicated!: ReplicatedState;
  #server!: ServerEndpoint;
  #client!: ClientSession;
  #epoch = 0;
  #connectionId: number | undefined;
  /** The newest entry whose effect the client has seen, and the newest entry that existed at its last message. */
  #known: Known = {};
  #saved: { readonly token: ClientSessionOptions["resumed"]; readonly known: Known } | undefined;
  #lastId = 0;
  #nowMs = 0;

  constructor(random: Random, observer: Observer) {
    this.#random = random;
    this.#observer = observer;
  }

  run(): void {
    const random = this.#random;
    this.#startServer();
    this.#startClient();
    const actions = [
      () => this.#tell(new Call("submit", ++this.#lastId, new Uint8Array(1), 60_000)),
      () => this.#tell(new Call("query", ++this.#lastId, new Uint8Array(1), 60_000)),
      () => this.#writeForOthers(),
      () => this.#startServer(),
      () => this.#replaceStore(),
      () => random.happens(0.3) && this.#startClient(),
      () => {
        this.#copy = [...this.#log];
      },
    ];
    for (let step = 0; step < STEPS; step++) {
      this.#settle();
      random.pick(actions)();
    }
  }

  /** Handles everything that is due, and lets time pass until the client is connected. */
  #settle(): void {
    for (let round = 0; ; round++) {
      for (let run = this.#due.shift(); run !== undefined; run = this.#due.shift()) run();
      const { state, nextDeadline } = this.#client;
      if (state === "connected") return;
      check(round < ROUNDS_MAX, "quiescence", () => `the client of a copied store stays ${state}`);
      this.#nowMs = Math.max(this.#nowMs, nextDeadline ?? 0);
      if (state === "over") this.#startClient();
      else this.#tell({ type: "deadline" });
    }
  }

  // ---------------------------------------------------------------- the server

  #replaceStore(): void {
    this.#observer.note(() => `the store goes back from entry ${this.#log.length} to ${this.#copy.length}`);
    this.#log = [...this.#copy];
    this.#startServer();
    for (let count = this.#random.below(6); count > 0; count--) this.#writeForOthers();
  }

  #startServer(): void {
    this.#epoch = ++this.#lastId;
    // Each start after the first one restores the state from a snapshot.
    const replayed = new ReplicatedState(messenger);
    for (const entry of this.#log) replayed.applyEntry(entry);
    this.#replicated = new ReplicatedState(messenger);
    this.#replicated.restore(replayed.appliedIndex, [...replayed.snapshot()]);
    this.#server = new ServerEndpoint({
      table: this.#replicated,
      memberId: "a",
      members,
      protocolVersionMax: 3,
      sessionTimeoutMs: limits.sessionTimeoutMaxMs,
      sessionTimeoutMinMs: limits.sessionTimeoutMinMs,
      sessionTimeoutMaxMs: limits.sessionTimeoutMaxMs,
      resendAfterMs: limits.resendAfterMs,
      unixMs: () => this.#nowMs,
      newSessionId: () => `s${++this.#lastId}`,
    });
    this.#serve({ type: "leadership", leadership: { role: "leader", term: 1 } });
    if (this.#connectionId === undefined) return;
    this.#connectionId = undefined;
    this.#tell({ type: "connectionLost", reason: "the server has stopped" });
  }

  /** Creates a session of another client. Some of these sessions make the state machine send to everybody. */
  #writeForOthers(): void {
    const id = ++this.#lastId;
    const capabilities = this.#random.happens(0.5) ? { to: this.#client.sessionId ?? "nobody" } : { a: "1" };
    this.#commit({ type: "CreateSession", sessionId: `other${id}`, nonce: BigInt(id), capabilities });
  }

  #commit(record: LogRecord): void {
    const [index, epoch, format] = [this.#log.length + 1, this.#epoch, newestLogFormat];
    const service = index === 1 ? ([{ type: "Format", format }] as const) : [];
    const entry: AppliedEntry = { index, proposedAt: 1, records: [record], format, epoch, service };
    this.#observer.note(() => `entry ${entry.index} of epoch ${epoch}: ${record.type} ${record.sessionId}`);
    this.#log.push(entry);
    this.#serve({ type: "applied", effects: this.#replicated.applyEntry(entry) });
  }

  #serve(event: ServerEvent): void {
    for (const effect of this.#server.step(event, this.#nowMs)) this.#due.push(this.#servedLater(effect));
  }

  #servedLater(effect: ServerEffect): () => void {
    const newest = this.#log.at(-1);
    return () => {
      if (effect.type === "propose") this.#commit(effect.record);
      else if (effect.type === "read") this.#serve({ type: "readReady", readId: effect.readId });
      else if (effect.type === "send" && effect.connectionId === this.#connectionId) {
        const { version, message } = decodeServerMessage(encodeServerMessage(effect.message, effect.version));
        this.#shown(message, newest);
        this.#tell({ type: "received", version, message });
      }
    };
  }

  // ---------------------------------------------------------------- the client

  /** Starts a client process with the saved token. It knows only what the previous process knew when it saved it. */
  #startClient(): void {
    this.#hangUp();
    this.#known = this.#saved?.known ?? {};
    this.#client = new ClientSession({
      members,
      capabilities: { a: "1" },
      protocolVersionMax: 3,
      sessionTimeoutMs: undefined,
      keepAliveIntervalMs: undefined,
      connectionTimeoutMs: limits.connectionTimeoutMs,
      resendAfterMs: limits.resendAfterMs,
      epochOffsetMs: 0,
      random: this.#random.next,
      newNonce: () => BigInt(++this.#lastId),
      isAddress: () => true,
      resumed: this.#saved?.token,
      savesSession: true,
    });
    this.#tell({ type: "connect" });
  }

  #shown(message: ServerMessage, newest: AppliedEntry | undefined): void {
    if (this.#client.state !== "connected") return;
    const items = message.type === "Batch" ? message.items : [message];
    const showsEffect = items.some(({ type }) => ["ClientResponse", "QueryResponse", "ServerRequest"].includes(type));
    this.#known = { seen: showsEffect ? newest : this.#known.seen, newest };
  }

  #tell(event: ClientEvent): void {
    for (const effect of this.#client.step(event, this.#nowMs)) this.#perform(effect);
  }

  #perform(effect: ClientEffect): void {
    if (effect.type === "dial") {
      this.#connectionId = ++this.#lastId;
      this.#serve({
        type: "connected",
        connectionId: this.#connectionId,
        client: { address: "a", publicKey: undefined },
      });
    } else if (effect.type === "hangUp") {
      this.#hangUp();
    } else if (effect.type === "send" && this.#connectionId !== undefined) {
      const frame = encodeClientMessage(effect.message, effect.version);
      const received = { ...decodeClientMessage(frame), byteLength: frame.length };
      this.#serve({ type: "received", connectionId: this.#connectionId, ...received });
    } else if (effect.type === "deliver") {
      this.#due.push(() => this.#tell({ type: "taken" }));
    } else if (effect.type === "save") {
      this.#saved = { token: effect.session, known: this.#known };
      this.#due.push(() => this.#tell({ type: "saved" }));
    } else if (effect.type === "report" && effect.status.type === "connected") {
      this.#connected();
    } else if (effect.type === "report" && effect.status.type === "sessionExpired") {
      this.#expired(effect.status.error.message);
    }
  }

  #hangUp(): void {
    if (this.#connectionId !== undefined) this.#serve({ type: "connectionLost", connectionId: this.#connectionId });
    this.#connectionId = undefined;
  }

  #connected(): void {
    const { seen } = this.#known;
    check(this.#has(seen), "older store noticed", () => {
      return `a session continues in a store that has lost entry ${seen?.index}, which its client has seen`;
    });
    this.#known = { seen, newest: this.#log.at(-1) };
  }

  #expired(message: string): void {
    const { seen, newest } = this.#known;
    check(!this.#has(newest), "session kept", () => `a store that has lost nothing says: ${message}`);
    check(this.#has(seen) || message.includes("restored"), "older store noticed", () => {
      return `the store has lost entry ${seen?.index}, and the client is only told: ${message}`;
    });
    this.#observer.count("older store noticed");
    this.#saved = undefined;
  }

  #has(entry: AppliedEntry | undefined): boolean {
    return entry === undefined || this.#log[entry.index - 1] === entry;
  }
}

interface Known {
  readonly seen?: AppliedEntry | undefined;
  readonly newest?: AppliedEntry | undefined;
}

const members = [{ memberId: "a", address: "tcp://a" }];

/** A state machine without state. A new session can name another session, which then gets a server request. */
const messenger: StateMachine = {
  apply: (command) => command,
  query: (query) => query,
  sessionCreated({ capabilities }, { send }) {
    send(capabilities["to"] ?? "nobody", new Uint8Array(1));
  },
  snapshot: () => [],
  restore: async () => {},
};

const STEPS = 40;
/** More rounds than a client needs to lose its session and create another. */
const ROUNDS_MAX = 20;
