import { type Calls, idOf, type Negotiation, type TypedMessage, withId } from "./flows.ts";
import { limits } from "./limits.ts";

/** The answer of `calls.versions`. */
export interface VersionRange extends TypedMessage {
  readonly oldest: number;
  readonly newest: number;
}

/** Asks whether all earlier messages were handled. */
export interface ReceiptQuestion {
  readonly frame: Uint8Array;
  /** Takes each later message of the server. `undefined` means that it says nothing about that. */
  verdictOn(message: TypedMessage): boolean | undefined;
}

/**
 * The version in which a client sends. If the schema has `calls.versions`, the client asks the server of each connection, and
 * takes the newest version that both have. Otherwise it takes its own newest.
 */
export class VersionChoice {
  /** `undefined` while the client asks, and if the two sides share no version. */
  version: number | undefined;
  /** Whether requests wait for the server's answer. */
  isAsking = false;
  /** When to send the question, for the first time or again. */
  askAt: number = Number.POSITIVE_INFINITY;
  readonly newest: number;
  readonly #calls: Calls;
  readonly #own: readonly number[];
  #server: VersionRange | undefined;
  /** The questions on this connection that have no answer yet. */
  #openQuestions = 0;
  /** The versions of the server whose refusal has caused the question. Behind a proxy, another server may answer that. */
  #refusing: VersionRange | undefined;

  /** `own`: the versions that the client may use, oldest first. */
  constructor(calls: Calls, own: readonly number[]) {
    this.#calls = calls;
    this.#own = own;
    this.newest = own.at(-1) as number;
    this.version = this.newest;
    this.ask();
  }

  /** Forgets the server's versions. */
  ask(): void {
    if (this.#calls.negotiation === undefined || this.isAsking) return;
    this.version = undefined;
    this.isAsking = true;
    this.askAt = Number.NEGATIVE_INFINITY;
  }

  /** A question of the previous connection gets no answer. */
  connectionEnded(): void {
    this.isAsking = false;
    this.#openQuestions = 0;
    this.ask();
  }

  /** The frame that asks. Call it from `askAt` on. */
  question(now: number): Uint8Array {
    this.askAt = now + limits.flowAskAgainMs;
    this.#openQuestions++;
    return this.#questionIn(this.newest);
  }

  /** A server answers the question only after the handlers of earlier messages, so it also serves as a receipt. */
  receiptQuestion(): ReceiptQuestion | undefined {
    const { negotiation } = this.#calls;
    if (negotiation === undefined || this.version === undefined) return undefined;
    let answersDue = this.#openQuestions + 1;
    const verdictOn = (message: TypedMessage) => {
      if (message.type !== negotiation.answer) return undefined;
      // With another id it refuses one of the messages.
      if (!this.hasOwnId(message)) return false;
      return --answersDue === 0 ? true : undefined;
    };
    return { frame: this.#questionIn(this.version), verdictOn };
  }

  #questionIn(version: number): Uint8Array {
    const negotiation = this.#calls.negotiation as Negotiation;
    return this.#calls.requests.encode(withId({ type: negotiation.ask }, negotiation, negotiation.id), version);
  }

  /** Whether the message has the id of the question. Otherwise a `VersionRange` refuses the frame with its id. */
  hasOwnId(message: TypedMessage): boolean {
    const { negotiation } = this.#calls;
    return negotiation !== undefined && idOf(message, negotiation) === negotiation.id;
  }

  /** Takes the versions that the server has named in any answer. */
  note(server: VersionRange): void {
    this.#server = server;
  }

  /** The server that was noted last has refused a frame of this version. */
  refused(version: number): void {
    if (version !== this.version || this.serverHas(version)) return;
    this.#refusing = this.#server;
    this.ask();
  }

  /** The server has answered a question. */
  answered(): void {
    this.#openQuestions--;
    if (!this.isAsking) return;
    const shared = this.#own.filter((version) => this.serverHas(version));
    this.version = shared.findLast((version) => has(this.#refusing, version)) ?? shared.at(-1);
    this.#refusing = undefined;
    this.isAsking = false;
    this.askAt = Number.POSITIVE_INFINITY;
  }

  serverHas(version: number): boolean {
    return has(this.#server, version);
  }

  /** Adds the versions of both sides to a problem. */
  explain(problem: string): string {
    if (this.#server === undefined) return problem;
    const [own, server] = [textOf(this.#own[0], this.newest), textOf(this.#server.oldest, this.#server.newest)];
    return `${problem} (the client has ${own}, and the server ${server})`;
  }

  /** A server without `calls.versions` can only close the connection, or stay silent, when it meets a version that it lacks. */
  get hintAtSilence(): string {
    const { negotiation, versions } = this.#calls;
    if (negotiation !== undefined || this.newest === versions[0]) return "";
    return `; it was sent in version ${this.newest}, so if the server is older, pass the option version`;
  }
}

function has(range: VersionRange | undefined, version: number): boolean {
  return range !== undefined && version >= range.oldest && version <= range.newest;
}

function textOf(oldest: number | undefined, newest: number): string {
  return oldest === newest ? `version ${newest}` : `the versions ${oldest} to ${newest}`;
}
