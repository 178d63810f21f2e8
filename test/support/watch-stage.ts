import type { ClientMessage, ServerMessage } from "../../generated/protocol/messages.ts";
import { ReplicatedState } from "../../runtime/protocol/replicated/replicated-state.ts";
import { limits } from "../../runtime/protocol/server/limits.ts";
import { ServerEndpoint } from "../../runtime/protocol/server/server-endpoint.ts";
import type { ServerEvent } from "../../runtime/protocol/server/server-events.ts";
import { Pinboard } from "./pinboard.ts";

/** A leader whose proposals are committed at once. Connection N has the session `sN` of the owner `keyN`. */
export class WatchStage {
  readonly machine: Pinboard = new Pinboard();
  readonly replicated: ReplicatedState = new ReplicatedState(this.machine);
  readonly sending: Set<number> = new Set();
  readonly endpoint: ServerEndpoint;
  /** The watches that the clients believe in, by connection and id. */
  readonly watches: Map<string, { query: string; owner: string; credit: number; answer?: string }> = new Map();
  #readId: number | undefined;
  #now = 0;
  #requestId = 0;

  constructor(connections: number) {
    this.endpoint = new ServerEndpoint({
      table: this.replicated,
      limits: { ...limits, watchUncheckedBytesMax: 0 },
      memberId: "a",
      members: [],
      protocolVersionMax: 3,
      sessionTimeoutMs: 1e9,
      sessionTimeoutMinMs: 1,
      sessionTimeoutMaxMs: 1e9,
      resendAfterMs: 1e9,
      unixMs: () => this.#now,
      newSessionId: () => `s${this.replicated.sessions.size}`,
      isSending: (connectionId) => this.sending.has(connectionId),
    });
    this.step({ type: "leadership", leadership: { role: "leader", term: 1 } });
    for (let id = 0; id < connections; id++) {
      this.step({ type: "connected", connectionId: id, client: { address: undefined, publicKey: `key${id}` } });
      this.send(id, { type: "CreateSession", capabilities: { "zraft-versions": "1..3" }, nonce: BigInt(id + 1) });
    }
  }

  send(connectionId: number, message: ClientMessage): void {
    this.step({ type: "received", connectionId, version: 3, message, byteLength: 0 });
  }

  submit(command: string): void {
    const requestId = ++this.#requestId;
    const payload = Buffer.from(command);
    this.send(0, { type: "ClientRequest", requestId, lowestPendingRequestId: requestId, payload, createdAt: 0 });
  }

  watch(connectionId: number, watchId: number, query: string, credit: number): void {
    this.watches.set(`${connectionId} ${watchId}`, { query, owner: `key${connectionId}`, credit });
    this.send(connectionId, { type: "Watch", watchId, credit, payload: Buffer.from(query) });
  }

  unwatch(connectionId: number, watchId: number): void {
    this.watches.delete(`${connectionId} ${watchId}`);
    this.send(connectionId, { type: "Unwatch", watchId });
  }

  credit(connectionId: number, watchId: number): void {
    const watch = this.watches.get(`${connectionId} ${watchId}`);
    if (watch !== undefined) watch.credit += 1;
    this.send(connectionId, { type: "WatchCredit", watchId, credit: 1 });
  }

  read(): void {
    const readId = this.#readId;
    this.#readId = undefined;
    if (readId !== undefined) this.step({ type: "readReady", readId });
  }

  wait(): void {
    this.#now += 100;
    this.step({ type: "deadline" });
  }

  settle(): void {
    this.sending.clear();
    while (this.#readId !== undefined) this.read();
    this.wait();
    while (this.endpoint.hasWatchesToServe) this.step({ type: "watchTurn" });
  }

  /** What a query would give now. */
  truth({ query, owner }: { query: string; owner: string }): string {
    const [verb, key = ""] = query.split(" ");
    const value = verb === "get" ? this.machine.values.get(key) : undefined;
    if (value === "broken") return "refused";
    return value === "mine" ? owner : Buffer.from(this.machine.query(Buffer.from(query))).toString();
  }

  step(event: ServerEvent): void {
    for (const effect of this.endpoint.step(event, this.#now)) {
      if (effect.type === "read") this.#readId = effect.readId;
      if (effect.type === "send") this.#received(effect.connectionId, effect.message);
      if (effect.type !== "propose") continue;
      const entry = { index: this.replicated.appliedIndex + 1, proposedAt: this.#now, records: [effect.record] };
      this.step({ type: "applied", effects: this.replicated.applyEntry(entry) });
    }
  }

  #received(connectionId: number, message: ServerMessage): void {
    if (message.type === "Batch") for (const item of message.items) this.#received(connectionId, item);
    if (message.type !== "WatchAnswer" && message.type !== "WatchError") return;
    const name = `${connectionId} ${message.watchId}`;
    const watch = this.watches.get(name);
    if (watch === undefined) throw new Error(`${message.type} for ${name}, which has ended`);
    watch.answer = message.type === "WatchError" ? "refused" : Buffer.from(message.result).toString();
    watch.credit -= 1;
    if (watch.answer !== this.truth(watch)) throw new Error(`${name} got ${watch.answer}, not ${this.truth(watch)}`);
    if (watch.credit < 0 || this.sending.has(connectionId)) throw new Error(`${name} could take no answer`);
    if (message.type === "WatchError") this.watches.delete(name);
  }
}
