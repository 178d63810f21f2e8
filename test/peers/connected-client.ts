import { setTimeout as delay } from "node:timers/promises";
import { decodeServerMessage, encodeClientMessage } from "../../generated/protocol/codec.ts";
import type { ClientConnection, Transport } from "../../runtime/transport/transport.ts";
import { type ClientKind, DeployedClient, type PeerEvent, RECONNECT_MS } from "../support/deployed-client.ts";

/** Runs a simulated deployed client over real sockets. */
export class ConnectedClient {
  readonly #core: DeployedClient;
  readonly #transport: Transport;
  readonly #addresses: Readonly<Record<string, string>>;
  readonly #waiting = new Map<number, { resolve(result: string): void; reject(error: Error): void }>();
  #connection: ClientConnection | undefined;
  #timer: NodeJS.Timeout | undefined;
  #lastRequestId = 0;
  #isClosed = false;
  /** The reason why the client has stopped; `undefined` while it works. */
  ended: string | undefined;
  dials = 0;
  /** The leader that each message `SessionClosed` has named. */
  readonly farewells: (string | undefined)[] = [];

  constructor(kind: ClientKind, transport: Transport, addresses: Readonly<Record<string, string>>, resendMs?: number) {
    this.#transport = transport;
    this.#addresses = addresses;
    this.#core = new DeployedClient(kind, Object.keys(addresses), resendMs);
    this.#step({ type: "start" });
  }

  /**
   * Resolves with the result, or with "no result" for the only failure message of version 1. While the client refuses
   * commands, this tries again, as its applications must. Rejects if the client has stopped for good.
   */
  async submit(payload: Uint8Array): Promise<string> {
    while (this.#core.refusesCommands && this.ended === undefined && !this.#isClosed) await delay(10);
    if (this.ended !== undefined) throw new Error(this.ended);
    this.#lastRequestId += 1;
    const answer = new Promise<string>((resolve, reject) =>
      this.#waiting.set(this.#lastRequestId, { resolve, reject }),
    );
    this.#step({ type: "submit", payload });
    return answer;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    await this.#connection?.close();
  }

  #step(event: PeerEvent): void {
    if (this.#isClosed) return;
    for (const effect of this.#core.step(event, performance.now())) {
      if (effect.type === "dial") this.#dial(effect.memberId);
      else if (effect.type === "send") this.#connection?.send(encodeClientMessage(effect.message, 1));
      else if (effect.type === "ended") this.#end(effect.reason);
      else if (effect.type === "answered") this.#answered(effect.requestId, effect.result);
    }
    clearTimeout(this.#timer);
    const { nextDeadline } = this.#core;
    if (nextDeadline === undefined) return;
    this.#timer = setTimeout(() => this.#step({ type: "deadline" }), Math.max(0, nextDeadline - performance.now()));
  }

  #answered(requestId: number, result: Uint8Array | undefined): void {
    this.#waiting.get(requestId)?.resolve(result ? Buffer.from(result).toString() : "no result");
  }

  #end(reason: string): void {
    this.ended = reason;
    for (const { reject } of this.#waiting.values()) reject(new Error(reason));
  }

  #dial(memberId: string): void {
    this.dials += 1;
    void this.#connection?.close();
    const connection = this.#transport.connect(this.#addresses[memberId] ?? "", {
      received: (frame) => {
        if (this.#connection !== connection) return;
        const { message } = decodeServerMessage(frame);
        if (message.type === "SessionClosed") this.farewells.push(message.leaderId);
        this.#step({ type: "received", message });
      },
      lost: () => {
        setTimeout(() => {
          if (this.#connection === connection) this.#step({ type: "lost" });
        }, RECONNECT_MS);
      },
    });
    this.#connection = connection;
  }
}
