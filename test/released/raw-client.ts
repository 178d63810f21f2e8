import { setTimeout as delay } from "node:timers/promises";
import { inspect } from "node:util";
import type { ConnectOptions } from "hawser/client";
import {
  type ClientMessage,
  decodeServerMessage,
  encodeClientMessage,
  type ProtocolVersion,
  type ServerMessage,
} from "hawser/protocol";
import { createZmtpTransport } from "hawser/transport/zmtp";
import { ClientEnd } from "../support/ends.ts";
import { bytesOf, textOf } from "./programs/ledger.ts";
import type { StoredAnswer } from "./programs/store-content.ts";

/** A client with unusual messages: it can repeat a command whose answer has already arrived. */
export class RawClient {
  readonly #end: ClientEnd;
  #version: ProtocolVersion = 1;
  readonly #waiting: ServerMessage[] = [];

  private constructor(end: ClientEnd) {
    this.#end = end;
  }

  /** Continues a session by its id. */
  static async continue(address: string, sessionId: string, curve: ConnectOptions["curve"]): Promise<RawClient> {
    const client = new RawClient(new ClientEnd(createZmtpTransport({ curve }), address));
    for (;;) {
      client.#send({ type: "ContinueSession", sessionId, nonce: 1n });
      const answer = await client.#next();
      if (answer.type === "SessionContinued") return client;
      // Nobody leads yet, or the leader still prepares.
      const isEarly = answer.type === "SessionRejected" && ["ClusterUnavailable", "NotLeader"].includes(answer.reason);
      if (!isEarly) throw new Error(`the session was refused: ${inspect(answer)}`);
      await delay(answer.retryAfter ?? 50);
    }
  }

  async submit(requestId: number, lowestPendingRequestId: number, command: string): Promise<StoredAnswer> {
    this.#send({ type: "ClientRequest", requestId, lowestPendingRequestId, payload: bytesOf(command), createdAt: 0 });
    for (;;) {
      const answer = await this.#next();
      if (answer.type === "ClientResponse") return { requestId: answer.requestId, result: textOf(answer.result) };
      if (answer.type !== "RequestError") continue;
      const { requestId: refused, reason } = answer;
      return { requestId: refused, refusal: reason.type === "InvalidRequest" ? reason.detail : reason.type };
    }
  }

  close(): Promise<void> {
    return this.#end.connection.close();
  }

  #send(message: ClientMessage): void {
    this.#end.connection.send(encodeClientMessage(message, this.#version));
  }

  async #next(): Promise<ServerMessage> {
    for (;;) {
      const message = this.#waiting.shift();
      if (message !== undefined) return message;
      const frame = decodeServerMessage(await this.#end.received.next());
      this.#version = frame.version;
      this.#waiting.push(...(frame.message.type === "Batch" ? frame.message.items : [frame.message]));
    }
  }
}
