import { rmSync } from "node:fs";
import { NemesisChild } from "../shared/child-process.ts";
import type { ServerMessage, ServerOrder, ServerSettings } from "./process-messages.ts";
import type { RunRecord } from "./run-record.ts";

/** The state that a server reports on request. */
export type MemberState = Extract<ServerMessage, { readonly type: "state" }>;

/** One server of the tested cluster, over all its restarts. */
export class ServerMember {
  readonly name: string;
  /** The version of the state machine with which the next process starts. */
  release = 1;
  /** The last version that this server has put in force. */
  upgradedTo: number | undefined;
  readonly #settings: Omit<ServerSettings, "release">;
  readonly #log: string;
  readonly #record: RunRecord;
  #process: NemesisChild<ServerMessage, ServerOrder> | undefined;
  #isPaused = false;
  #term: number | undefined;
  #serving: Deferred = deferred();
  #state: ((state: MemberState) => void) | undefined;

  constructor(settings: Omit<ServerSettings, "release">, log: string, record: RunRecord) {
    this.name = settings.memberId;
    this.#settings = settings;
    this.#log = log;
    this.#record = record;
  }

  get state(): "up" | "paused" | "down" {
    if (this.#process === undefined) return "down";
    return this.#isPaused ? "paused" : "up";
  }

  /** The term in which the server leads, by its last message. */
  get term(): number | undefined {
    return this.#term;
  }

  /** Resolves when the server has loaded the state and serves, or has ended. Does nothing if it already runs. */
  start(): Promise<void> {
    if (this.#process !== undefined) return this.#serving.promise;
    this.#serving = deferred();
    const child: NemesisChild<ServerMessage, ServerOrder> = new NemesisChild({
      script: "nemesis/server.child.ts",
      settings: { ...this.#settings, release: this.release },
      log: this.#log,
      received: (message) => {
        // Messages of a killed process can arrive late and are ignored.
        if (this.#process === child) this.#received(message);
      },
      ended: (how) => {
        if (this.#process !== child) return;
        this.#process = undefined;
        this.#record.trouble(`server ${this.name} ended by itself: ${how}, ${child.lastWords}`);
        this.#ended();
      },
    });
    this.#process = child;
    return this.#serving.promise;
  }

  /** SIGKILL. */
  async kill(): Promise<void> {
    await this.#end("SIGKILL");
  }

  /** Deletes the snapshots of a server that was killed, if it keeps its own. */
  loseDisk(): void {
    const { snapshotDirectory } = this.#settings;
    if (snapshotDirectory !== undefined) rmSync(snapshotDirectory, { recursive: true, force: true });
  }

  /** SIGTERM: the server hands over its leadership and ends. */
  async stop(): Promise<void> {
    const child = this.#process;
    const impatience = setTimeout(() => child?.signal("SIGKILL"), STOP_TIMEOUT_MS);
    const how = await this.#end("SIGTERM");
    clearTimeout(impatience);
    if (child !== undefined && how !== "exit code 0")
      this.#record.trouble(`server ${this.name} did not stop cleanly: ${how}`);
  }

  /** Asks the server to put a version in force. If that succeeds, `upgradedTo` shows it. */
  upgrade(version: number): void {
    this.#process?.order({ type: "upgrade", version });
  }

  moveLeadership(to: string): void {
    this.#process?.order({ type: "move", to });
  }

  pause(): void {
    this.#process?.signal("SIGSTOP");
    this.#isPaused = this.#process !== undefined;
  }

  resume(): void {
    this.#process?.signal("SIGCONT");
    this.#isPaused = false;
  }

  /** Asks the server for its applied state. */
  tellState(): Promise<MemberState> {
    return new Promise((resolve, reject) => {
      const timeout = setTimeout(
        () => reject(new Error(`server ${this.name} does not report its state`)),
        STATE_TIMEOUT_MS,
      );
      this.#state = (state) => {
        clearTimeout(timeout);
        resolve(state);
      };
      this.#process?.order({ type: "tellState" });
    });
  }

  async #end(signal: "SIGKILL" | "SIGTERM"): Promise<string | undefined> {
    const child = this.#process;
    if (child === undefined) return undefined;
    if (signal === "SIGTERM") this.resume();
    this.#process = undefined;
    child.signal(signal);
    const how = await child.exited;
    this.#ended();
    return how;
  }

  #ended(): void {
    this.#isPaused = false;
    this.#term = undefined;
    this.#serving.resolve();
  }

  #received(message: ServerMessage): void {
    switch (message.type) {
      case "serving":
        this.#serving.resolve();
        return;
      case "leads":
        this.#term = message.term;
        this.#record.note(`server ${this.name} leads in term ${message.term}`);
        return;
      case "follows":
        this.#term = undefined;
        this.#record.note(`server ${this.name} follows`);
        return;
      case "readAsFollower":
        this.#record.followerReads.set(this.name, (this.#record.followerReads.get(this.name) ?? 0) + 1);
        return;
      case "upgraded":
        this.upgradedTo = message.version;
        this.#record.note(`server ${this.name} has put version ${message.version} in force at entry ${message.index}`);
        return;
      case "restored":
        this.#record.snapshotsLoaded += 1;
        this.#record.note(`server ${this.name} has loaded the snapshot of entry ${message.index}`);
        return;
      case "checkpoint":
        this.#record.reached(this.name, message.checkpoint);
        return;
      case "state":
        this.#state?.(message);
        return;
      case "trouble":
        if (message.isFault) this.#record.trouble(`server ${this.name}: ${message.text}`);
        else this.#record.note(`server ${this.name}: ${message.text}`);
        return;
    }
  }
}

interface Deferred {
  readonly promise: Promise<void>;
  readonly resolve: () => void;
}

function deferred(): Deferred {
  let resolve = () => {};
  const promise = new Promise<void>((onResolve) => {
    resolve = onResolve;
  });
  return { promise, resolve };
}

/** Longer than a server needs to answer pending commands and hand over. */
const STOP_TIMEOUT_MS = 15_000;
const STATE_TIMEOUT_MS = 10_000;
