import { randomBytes } from "node:crypto";
import { limits, type SessionId } from "hawser/protocol";
import { Line } from "./line.ts";
import type { Paced } from "./pace.ts";
import type { CrowdReturn } from "./requests.ts";

/**
 * Many clients in one process. They use hawser's transport and codecs, but only do what is needed to begin, keep and
 * continue sessions. The same number of real clients would be slower than the server and distort the results.
 */
export class Crowd {
  readonly #address: string;
  readonly #sessionIds: SessionId[] = [];
  readonly #clients: CrowdClient[] = [];

  constructor(port: number) {
    this.#address = `tcp://127.0.0.1:${port}`;
  }

  /** The clients with their own connection. */
  get clients(): readonly Paced[] {
    return this.#clients;
  }

  /** Creates sessions, one after the other over each connection. No session keeps its connection. */
  async create(sessions: number, connections: number): Promise<void> {
    await this.#overLines(sessions, connections, async (line) => {
      this.#sessionIds.push(await createOver(line));
    });
  }

  /** Creates and closes sessions, so that one-time costs are not counted for later ones. */
  async warmUp(sessions: number, connections: number): Promise<void> {
    await this.#overLines(sessions, connections, async (line) => {
      await createOver(line);
      await line.ask({ type: "CloseSession", reason: "ClientShutdown" });
    });
  }

  /** Connects this many sessions, some hundred at a time. */
  async connect(connections: number): Promise<void> {
    const waiting = this.#sessionIds.slice(0, connections).reverse();
    const worker = async (): Promise<void> => {
      for (let sessionId = waiting.pop(); sessionId !== undefined; sessionId = waiting.pop()) {
        const client = new CrowdClient(this.#address, sessionId);
        this.#clients.push(client);
        await client.connected;
      }
    };
    await Promise.all(Array.from({ length: DIALS_AT_A_TIME }, worker));
  }

  /** Waits until every session that had a connection has one again, unless it has ended. */
  async awaitAll(): Promise<CrowdReturn> {
    await Promise.all(this.#clients.map(({ connected }) => connected));
    return {
      allAt: this.#clients.reduce((last, { connectedAt }) => Math.max(last, connectedAt), 0),
      lost: this.#clients.filter(({ isOver }) => isOver).length,
    };
  }

  /** Closes every connection for good. */
  async leave(): Promise<void> {
    await Promise.all(this.#clients.splice(0).map((client) => client.leave()));
  }

  async #overLines(times: number, connections: number, act: (line: Line) => Promise<void>): Promise<void> {
    let left = times;
    const worker = async (): Promise<void> => {
      const line = new Line(this.#address, failOn, ignore);
      for (; left > 0;) {
        left -= 1;
        await act(line);
      }
      await line.close();
    };
    await Promise.all(Array.from({ length: connections }, worker));
  }
}

/** A client with a session that reconnects when its connection is lost. */
class CrowdClient implements Paced {
  readonly #address: string;
  readonly #sessionId: SessionId;
  /** Resolves when the client has a connection, or when its session has ended. */
  connected: Promise<void> = Promise.resolve();
  /** In milliseconds since the Unix epoch. */
  connectedAt = 0;
  isOver = false;
  answered = 0;
  #line: Line | undefined;
  #hasLeft = false;

  constructor(address: string, sessionId: SessionId) {
    this.#address = address;
    this.#sessionId = sessionId;
    this.#begin();
  }

  keepAlive(): void {
    this.#line?.tell({ type: "KeepAlive", timestamp: Date.now() });
  }

  async leave(): Promise<void> {
    this.#hasLeft = true;
    await this.#line?.close();
  }

  #begin(): void {
    this.connected = this.#connect();
  }

  /**
   * Reconnects like `hawser/client`: at once, and then after pauses that double, with a random variation of a quarter.
   */
  async #connect(): Promise<void> {
    for (let pauseMs = limits.backoffMinMs; !this.#hasLeft && !this.isOver; pauseMs *= 2) {
      if (await this.#dial()) return;
      await pause(Math.min(pauseMs, limits.backoffMaxMs) * (0.75 + Math.random() / 2));
    }
  }

  async #dial(): Promise<boolean> {
    const line: Line = new Line(
      this.#address,
      ({ type }) => {
        if (type === "KeepAliveResponse") this.answered += 1;
      },
      () => {
        if (this.#line !== line) return;
        this.#line = undefined;
        if (!this.#hasLeft) this.#begin();
      },
    );
    const timer = setTimeout(() => void line.close(), limits.connectionTimeoutMs);
    const answer = await line.ask({ type: "ContinueSession", sessionId: this.#sessionId, nonce: newNonce() });
    clearTimeout(timer);
    if (answer?.type === "SessionContinued") {
      this.#line = line;
      this.connectedAt = Date.now();
      return true;
    }
    if (answer?.type === "SessionRejected") {
      this.isOver = answer.reason === "SessionExpired";
      await line.close();
    }
    return false;
  }
}

/** Creates a session, and confirms with a keep-alive that the answer has arrived, as real clients do. */
async function createOver(line: Line): Promise<SessionId> {
  const capabilities = { role: "crowd", "zraft-versions": "1..2" };
  const created = await line.ask({ type: "CreateSession", capabilities, nonce: newNonce() });
  if (created?.type !== "SessionCreated") throw new Error(`no session but ${JSON.stringify(created)}`);
  await line.ask({ type: "KeepAlive", timestamp: Date.now() });
  return created.sessionId;
}

function newNonce(): bigint {
  return randomBytes(8).readBigInt64LE();
}

function pause(delayMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, delayMs));
}

function failOn(message: { readonly type: string }): never {
  throw new Error(`the server said ${message.type} without being asked`);
}

function ignore(): void {}

const DIALS_AT_A_TIME = 256;
