import type {
  Application,
  ConsensusEngine,
  Entry,
  Leadership,
  LogPosition,
  SnapshotRef,
} from "../../../storage/engine/consensus.ts";

/** An entry with its payload as text. The payloads of one case differ, so the text identifies a proposal. */
export interface TextEntry extends LogPosition {
  readonly text: string;
}

/** A call that an engine has made to its application. `entry` is the start of `onEntry`, and `applied` its end. */
export type RecordedEvent =
  | ({ readonly type: "entry" } & TextEntry)
  | { readonly type: "applied" | "snapshot"; readonly index: number }
  | { readonly type: "leader"; readonly term: number }
  | { readonly type: "follower" }
  | { readonly type: "fatal"; readonly error: Error };

/** A proposal that has settled. */
export type Outcome = { readonly text: string } & ({ readonly position: LogPosition } | { readonly error: unknown });

/** One process of a member: an engine, and an application that records its calls. */
export class RecordedMember {
  readonly memberId: string;
  readonly engine: ConsensusEngine;
  readonly events: RecordedEvent[] = [];
  readonly outcomes: Outcome[] = [];
  /** The application's state: all payloads that are not empty. */
  texts: string[] = [];
  /** Runs within `onEntry` for a payload that is not empty. */
  beforeApply: ((entry: TextEntry) => void | Promise<void>) | undefined;

  constructor(memberId: string, engine: ConsensusEngine) {
    this.memberId = memberId;
    this.engine = engine;
  }

  /** Whether the application was last told that it leads. */
  get leads(): boolean {
    return this.roles.at(-1) === "leader";
  }

  get roles(): readonly string[] {
    return this.events.map(({ type }) => type).filter((type) => type === "leader" || type === "follower");
  }

  get entries(): readonly TextEntry[] {
    return this.events.filter((event) => event.type === "entry");
  }

  get fatalErrors(): readonly Error[] {
    return this.events.flatMap((event) => (event.type === "fatal" ? [event.error] : []));
  }

  knowsLeader({ memberId }: RecordedMember): boolean {
    const { leadership } = this.engine;
    return leadership.role === "follower" && leadership.leader === memberId;
  }

  start(): Promise<void> {
    const application: Application = {
      onEntry: (entry) => this.#onEntry(entry),
      onSnapshot: (snapshot) => this.#onSnapshot(snapshot),
      onLeadership: (leadership) => this.#onLeadership(leadership),
      onFatal: (error) => void this.events.push({ type: "fatal", error }),
    };
    return this.engine.start(application);
  }

  /** Records the outcome, so a case need not await the promise. */
  propose(text: string): Promise<LogPosition> {
    const proposal = this.engine.propose(bytesOf(text));
    proposal.then(
      (position) => this.outcomes.push({ text, position }),
      (error: unknown) => this.outcomes.push({ text, error }),
    );
    return proposal;
  }

  /** Proposes all texts at once, waits until they are applied, and returns the index of the last one. */
  async commit(...texts: readonly string[]): Promise<number> {
    const positions = await Promise.all(texts.map((text) => this.propose(text)));
    await this.engine.readBarrier();
    return Math.max(...positions.map(({ index }) => index));
  }

  /** Stores the state as a snapshot, with a chunk for each payload. */
  saveSnapshot(index: number): Promise<void> {
    const chunks = this.texts.map(bytesOf);
    async function* source(): AsyncIterable<Uint8Array> {
      yield* chunks;
    }
    return this.engine.saveSnapshot(index, source());
  }

  #onEntry({ index, term, payload }: Entry): void | Promise<void> {
    const entry = { index, term, text: textOf(payload) };
    // State machines may change these bytes, so an engine that still needs them must have a copy.
    payload.fill(0);
    this.events.push({ type: "entry", ...entry });
    const apply = () => {
      if (entry.text !== "") this.texts.push(entry.text);
      this.events.push({ type: "applied", index });
    };
    const ready = entry.text === "" ? undefined : this.beforeApply?.(entry);
    return ready === undefined ? apply() : ready.then(apply);
  }

  async #onSnapshot({ index, chunks }: SnapshotRef): Promise<void> {
    const texts = [];
    for await (const chunk of chunks) texts.push(textOf(chunk));
    this.texts = texts;
    this.events.push({ type: "snapshot", index });
  }

  #onLeadership(leadership: Leadership): void {
    this.events.push(leadership.role === "leader" ? { type: "leader", term: leadership.term } : { type: "follower" });
  }
}

export function bytesOf(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

export function textOf(bytes: Uint8Array | undefined): string {
  return new TextDecoder().decode(bytes);
}

/** Returns `count` different payloads. */
export function numbered(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, number) => `${prefix} ${number}`);
}
