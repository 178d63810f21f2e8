import type { Session } from "node:inspector";
import { createRequire } from "node:module";
import type { InspectorEntries, ProbeResult } from "../thread-messages.ts";

/**
 * Reaches the main thread through V8's inspector, in the middle of a call. Native code such as `execSync` does not let the
 * inspector in, so each answer may take for ever. Without an inspector the methods do nothing.
 */
export class MainThread {
  readonly #entries: string | undefined;
  /** The session that is interrupting a call. */
  #interrupting: Session | undefined;
  #terminated: Promise<unknown> | undefined;

  constructor(entries: string | undefined) {
    this.#entries = entries;
  }

  /** The size of the heap, with the garbage of the young generation. This runs no JavaScript on the main thread. */
  async heapBytes(): Promise<number | undefined> {
    const usage = await this.#inSession((session) => post<{ usedSize: number }>(session, "Runtime.getHeapUsage"));
    return usage?.usedSize;
  }

  async probe(): Promise<ProbeResult | undefined> {
    // A termination ends the next expression that runs. That must be the call's, or the call would go on for ever.
    if (this.#interrupting !== undefined) return undefined;
    const text = await this.#inSession((session) => this.#call(session, "probe"));
    return typeof text === "string" ? JSON.parse(text) : undefined;
  }

  /** The addresses of the source maps, by those of their scripts. A loader such as tsx keeps its maps only in memory. */
  async sourceMapUrls(scripts: ReadonlySet<string>): Promise<ReadonlyMap<string, string>> {
    const urls = new Map<string, string>();
    await this.#inSession((session) => {
      session.on("Debugger.scriptParsed", ({ params: { url, sourceMapURL } }) => {
        if (sourceMapURL && scripts.has(url)) urls.set(url, sourceMapURL);
      });
      // A pause at a `debugger` statement would run getters of the handler's objects.
      void post(session, "Debugger.setSkipAllPauses", { skip: true });
      void post(session, "Debugger.enable");
      return post(session, "Debugger.disable");
    });
    return urls;
  }

  /** Only for a doomed call. The main thread answers with the request `terminate` once the call is at a safe place. */
  async interrupt(): Promise<void> {
    await this.#inSession(async (session) => {
      this.#interrupting = session;
      while ((await this.#call(session, "interrupt")) !== true && this.#terminated === undefined) letMainThreadRun();
      await this.#terminated;
      this.#interrupting = this.#terminated = undefined;
    });
  }

  terminate(): void {
    this.#terminated = post(this.#interrupting as Session, "Runtime.terminateExecution");
  }

  /** Only for a doomed call. */
  async beforeExit(): Promise<void> {
    await this.#inSession((session) => this.#call(session, "beforeExit"));
  }

  async abort(): Promise<void> {
    await this.#inSession((session) => post(session, "Runtime.evaluate", { expression: "process.abort()" }));
  }

  async #call(session: Session, name: keyof InspectorEntries): Promise<unknown> {
    // The stack may be full. To describe that error, the inspector would run the program's `prepareStackTrace`.
    const expression = `try { ${this.#entries}.${name}() } catch {}`;
    const answer = await post<{ result: { value: unknown } }>(session, "Runtime.evaluate", { expression });
    return answer?.result.value;
  }

  /** Each session is short, because `process.exit` waits while one is connected. */
  async #inSession<Value>(use: (session: Session) => Promise<Value>): Promise<Value | undefined> {
    if (this.#entries === undefined) return undefined;
    // The module throws when it is loaded in a Node without an inspector.
    const inspector: typeof import("node:inspector") = createRequire(process.execPath)("node:inspector");
    const session = new inspector.Session();
    session.connectToMainThread();
    try {
      return await use(session);
    } finally {
      session.disconnect();
    }
  }
}

/** If both threads share a processor, the next request would otherwise find the handler at the same place. */
function letMainThreadRun(): void {
  Atomics.wait(NEVER_SET, 0, 0, 0.05);
}

/** Resolves with `undefined` if the request fails. */
function post<Answer>(session: Session, method: string, params: object = {}): Promise<Answer | undefined> {
  return new Promise((resolve) => session.post(method, params, (_, answer) => resolve(answer as Answer | undefined)));
}

const NEVER_SET = new Int32Array(new SharedArrayBuffer(4));
