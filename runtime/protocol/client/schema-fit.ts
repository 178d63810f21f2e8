import type { ServiceSchema } from "../../../generated/protocol/messages.ts";
import type { Outcome, RequestError } from "../shared/errors.ts";
import { lacksFieldOf, type RemovedFields } from "../shared/removed-fields.ts";
import { type FinalFailure, refusedError, versionError } from "./call-errors.ts";

/** What `hawser generate` adds to the parts of a service's `clientCodec`. */
export interface VersionedPart {
  /** The version of the schema that the client has chosen. */
  readonly version?: number | undefined;
  /** The digest of each message's layout in that version. */
  readonly layouts?: Readonly<Record<string, number>> | undefined;
  /** Transcodes the message of a frame to another version, which may drop fields or throw. */
  readonly reword?: ((frame: Uint8Array, version: number) => Uint8Array) | undefined;
  readonly removedFields?: ((frame: Uint8Array) => RemovedFields | undefined) | undefined;
  /** The capability of each renamed job type. */
  readonly storedAs?: Readonly<Record<string, string>> | undefined;
}

/** The name that a client's release has for the job type with this capability. */
export function jobTypeIn(work: Pick<VersionedPart, "storedAs"> | undefined, capability: string): string {
  for (const name in work?.storedAs) if (work.storedAs[name] === capability) return name;
  return capability;
}

export type VersionedParts = { readonly [Part in Kind | "work" | "serverRequest"]?: VersionedPart | undefined };

type Kind = "command" | "query";

/**
 * Adapts a client's calls to the schema of its server. It writes them in the newest version that the server reads,
 * because only the leader knows which one is active when a command enters the log.
 */
export class SchemaFit {
  /** The schema versions that the current server has announced. */
  server: ServiceSchema | undefined;
  readonly #parts: VersionedParts;

  constructor(parts: VersionedParts = {}) {
    this.#parts = parts;
  }

  /** Whether a newer version than the client's is active. */
  get isOutdated(): boolean {
    return Object.values(this.#parts).some((part) => (part?.version ?? Infinity) < (this.server?.active ?? 0));
  }

  /**
   * The payload in a version that the server reads. A call that cannot be transcoded is sent as it is, because the
   * server may have its answer from an earlier attempt.
   */
  payloadOf(kind: Kind, payload: Uint8Array): Uint8Array {
    return (this.server && this.#upTo(this.server.newest, kind, payload)) ?? payload;
  }

  /** Returns why a message must not be exchanged with a server that announces its layouts, or `undefined` if the exchange is allowed. */
  mismatch(part: keyof VersionedParts, name: string | undefined): string | undefined {
    const { server } = this;
    if (server?.layouts === undefined || name === undefined) return undefined;
    const { version = 1, layouts } = this.#parts[part] ?? {};
    const digest = layouts?.[name];
    const isServed = server.oldest <= version && version <= server.newest;
    if (typeof digest !== "number" || !isServed || server.layouts.includes(digest)) return undefined;
    return `${name} is not the same in the server's version ${version} of the schema: reload or restart this client with the server's code. Under hawser dev, see why it keeps the old server`;
  }

  /** Like `mismatch`, for what the server sends unasked: server requests, and jobs of these types. */
  mismatchOfIncoming(capabilities: object): string | undefined {
    const requests = Object.keys(this.#parts.serverRequest?.layouts ?? {});
    return [
      ...Object.keys(capabilities).map((name) => this.mismatch("work", jobTypeIn(this.#parts.work, name))),
      ...requests.map((name) => this.mismatch("serverRequest", name)),
    ].find(Boolean);
  }

  /** The error for a call that the server has refused for good. */
  refusal(kind: Kind, payload: Uint8Array, reason: FinalFailure, outcome?: Outcome): RequestError {
    return this.explained(refusedError(kind, reason, outcome), kind, payload);
  }

  /** Extends a refusal's message if the client is too old or too new for the server. */
  explained(error: RequestError, kind: Kind, payload: Uint8Array): RequestError {
    const { server } = this;
    const version = this.#parts[kind]?.version;
    if (server === undefined || version === undefined) return error;
    if (error.code === "ERR_IDEMPOTENCY_KEY_REUSED" && this.#upTo(server.newest, kind, payload) === undefined)
      return versionError(error, "Ahead", `the server lacks version ${version}, so it may be the same command`);
    if (error.code !== "ERR_INVALID_REQUEST") return error;
    if (version < server.oldest) return versionError(error, "Outdated", `version ${version} of the schema is retired`);
    const served = kind === "command" ? server.active : server.newest;
    const isAboutAnswer = error.cause === "Outdated";
    if (isAboutAnswer && version <= server.active)
      return versionError(error, "Outdated", "this call needs a newer client");
    // A server that knows this version may have converted the call, and says so if it could not.
    if (!isAboutAnswer && version <= server.newest && error.refusal?.kind !== "NotInActiveVersion") return error;
    if (!isAboutAnswer && this.#upTo(served, kind, payload) !== undefined) return error;
    return versionError(
      error,
      "Ahead",
      `this client has version ${version} of the schema, and the server runs version ${server.active}`,
    );
  }

  /** The payload in this version or an older one; `undefined` if something would be lost. */
  #upTo(newest: number, kind: Kind, payload: Uint8Array): Uint8Array | undefined {
    const { version = 0, reword, removedFields } = this.#parts[kind] ?? {};
    if (version <= newest) return payload;
    try {
      if (lacksFieldOf(newest, version, removedFields?.(payload))) return undefined;
      const older = reword?.(payload, newest);
      const back = older && reword?.(older, version);
      return back?.length === payload.length && back.every((byte, at) => byte === payload[at]) ? older : undefined;
    } catch {
      return undefined;
    }
  }
}
