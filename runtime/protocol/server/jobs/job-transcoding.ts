import type { FinishWork, SessionId, WorkId } from "../../../../generated/protocol/messages.ts";
import type { Job } from "../../replicated/jobs/job.ts";
import type { ReplicatedState } from "../../replicated/replicated-state.ts";
import type { StateMachine } from "../../replicated/state-machine.ts";
import { capabilityOf, type NamedFlow } from "../../shared/job-names.ts";
import { askedJobVersions } from "../../shared/negotiation.ts";
import { unknownFieldIn, wrongVersionIn } from "../../shared/old-protocols/error-texts.ts";
import type { PollVersions } from "../../shared/poll-notices.ts";
import { lacksFieldOf, type RemovedFields } from "../../shared/removed-fields.ts";
import type { LiveSession } from "../live-session.ts";
import { refusedJobsMin } from "./refused-jobs.ts";

/** A job, transcoded for a worker. `version`: that of the schema; `undefined` if the state machine has none. */
export interface TranscodedJob {
  readonly payload: Uint8Array;
  readonly version: number | undefined;
}

type Transcodable = Pick<Job, "workId" | "capability" | "payload">;

/** What the leader needs of a state machine that `service()` has made. */
interface Schema {
  readonly definition: {
    readonly versions: readonly number[];
    readonly flows: readonly (NamedFlow & {
      readonly answers: readonly string[];
      readonly answersSince?: number;
      readonly unanswerableIn?: readonly number[];
    })[];
    readonly codecs: {
      readonly workResult?: {
        decode(frame: Uint8Array): { readonly version: number; readonly message: { readonly type: string } };
        encode(message: unknown, version: number): Uint8Array;
      };
    };
    readonly removedFields?: { readonly workResult?: Readonly<Record<string, RemovedFields>> };
  };
  schemaVersionOf(version: number): number;
  isVersionedField(jobType: string, field: string): boolean;
  transcoded(family: "work" | "workResult", frame: Uint8Array, version: number): Uint8Array | undefined;
}

/**
 * Transcodes jobs and results: chooses the version of the schema in which a worker gets a job, and converts the worker's
 * result to a version no newer than the active one.
 *
 * A worker that names its versions gets the newest of them that represents the job without loss. A worker that names none
 * gets the oldest such version, and its report tells the leader if it could not decode the job. The text of a report may
 * also come from a caller or another service, so it counts for its own job only, until several jobs have failed in the same
 * way.
 */
export class JobTranscoder {
  readonly #replicated: ReplicatedState;
  readonly #service: Schema | undefined;
  /** The service, if it has a choice of versions. */
  readonly #schema: Schema | undefined;
  /**
   * What reports have shown about each version, for workers that name no versions: either that the worker reads the version,
   * or which jobs it refused.
   */
  readonly #learned = new Map<SessionId, Map<number, "reads" | Set<WorkId>>>();
  /**
   * Caches whether each version can represent a returned job, because a parked job is checked before each of its
   * timeouts.
   */
  readonly #tried = new WeakMap<Uint8Array, boolean[]>();
  /** The versions that each session names. Its capabilities never change, and each job asks for them several times. */
  readonly #named = new WeakMap<object, readonly number[] | undefined>();
  /** What each gateway has said about its polls, by job type. */
  readonly #polls = new Map<SessionId, Map<string, PollVersions>>();

  constructor(replicated: ReplicatedState, machine: (StateMachine & Partial<Schema>) | undefined) {
    this.#replicated = replicated;
    this.#service = typeof machine?.transcoded === "function" ? (machine as Schema) : undefined;
    // With version 1 alone there is no choice, and no worker can be older. A newer one may lack that version.
    this.#schema = this.#service?.definition.versions.at(-1) === 1 ? undefined : this.#service;
  }

  /**
   * Returns the job transcoded for this session; `undefined` if the session reads no version that can represent the job.
   * Workers may have got this job from a gateway without naming versions; `unnamedRead` lists the versions that they are
   * known to read.
   */
  for(
    session: LiveSession,
    attempt: Transcodable,
    unnamedRead: readonly number[] | undefined,
  ): TranscodedJob | undefined {
    if (this.#schema === undefined)
      return this.readsNewJobs(session, attempt.capability)
        ? { payload: attempt.payload, version: undefined }
        : undefined;
    const active = this.#activeVersions;
    const known = this.knownVersions(session, attempt);
    const named = active.filter((version) => known?.includes(version)).reverse();
    const hasNamed = this.hasNamed(session, attempt.capability);
    if (!session.isGateway && (!hasNamed || named.length > 0))
      return this.#first(attempt, known === undefined ? active : named);
    // A worker that is ahead reads no older version if it uses JSON, or if a conversion lies between. Its result is
    // transcoded back.
    named.push(
      ...this.#schema.definition.versions.filter((version) => !active.includes(version) && known?.includes(version)),
    );
    if (hasNamed) return this.#first(attempt, named);
    // Workers over HTTP answer in the version of their job. A newer worker must not get a version that lacks a part of its
    // answer.
    const flow = this.#flowOf(attempt.capability);
    const since = Math.min(flow?.answersSince ?? Number.POSITIVE_INFINITY, active.at(-1) ?? 1);
    const read = active.filter((version) => unnamedRead?.includes(version) ?? true);
    const older = read.filter((version) => version < since).reverse();
    return this.#first(attempt, [...read.filter((version) => version >= since), ...older, ...named]);
  }

  /** Like `for`, for a worker of the test kit, which names these versions and has no connection. */
  forVersions(known: readonly number[], attempt: Transcodable): TranscodedJob | undefined {
    const named = this.#activeVersions.filter((version) => known.includes(version)).reverse();
    return this.#first(attempt, named.length > 0 ? named : known);
  }

  /** The versions in which a worker reads a job, or that the polls of a gateway have named; `undefined` if nothing is known. */
  knownVersions(
    { sessionId, isGateway }: LiveSession,
    { workId, capability }: Pick<Job, "workId" | "capability">,
  ): readonly number[] | undefined {
    if (isGateway) return this.#polls.get(sessionId)?.get(capability)?.named;
    const learned = this.#learned.get(sessionId);
    if (learned === undefined) return this.#namedBy(sessionId);
    return this.#schema?.definition.versions.filter((version) => {
      const refused = learned.get(version);
      return !(refused instanceof Set) || (!refused.has(workId) && refused.size < refusedJobsMin);
    });
  }

  /** Whether a worker, or each poll of a gateway, has named its versions. It then gets no job that it cannot decode. */
  hasNamed({ sessionId, isGateway }: LiveSession, capability: string): boolean {
    if (isGateway) return this.#polls.get(sessionId)?.get(capability)?.hasUnnamed === false;
    return this.#namedBy(sessionId) !== undefined;
  }

  /** The versions up to the active one that can represent a job and its result without loss. */
  versionsOf({ payload, capability }: Transcodable): readonly number[] {
    return this.#answerable(capability, this.#activeVersions).filter((version) => this.#canRepresent(payload, version));
  }

  /**
   * If a failure means that the worker could not decode its job, returns the versions that the worker may still read.
   * Returns `undefined` for other failures. Workers of earlier releases can say so only through the error texts of their
   * generated decoders.
   */
  readAfter(
    problem: string,
    { payload, version }: TranscodedJob,
    before?: readonly number[],
  ): readonly number[] | undefined {
    if (this.#schema === undefined || version === undefined) return undefined;
    const { versions } = this.#schema.definition;
    const wrong = wrongVersionIn(problem);
    if (wrong === undefined) return undefined;
    const { found } = wrong;
    const expected = found === version ? wrong.expected : undefined;
    // A schema may give a version another number on the wire. Otherwise the handler has failed to decode something else.
    const isAboutJob =
      found === undefined || expected !== undefined || payload.subarray(0, FRAME_HEAD_BYTES).includes(found % 256);
    const read = (before ?? versions).filter((other) => other !== version && (expected?.includes(other) ?? true));
    // Every worker reads some version. If it has refused all versions of this schema, it must have named another version.
    const isPossible = read.length > 0 || expected?.every((other) => !versions.includes(other)) === true;
    return isAboutJob && isPossible ? read : undefined;
  }

  /** Whether a worker over HTTP has refused a field of this job's JSON that the worker's release may lack. */
  refusesJson(problem: string, capability: string): boolean {
    const unknown = unknownFieldIn(problem);
    const jobType = this.#replicated.jobTypeOf(capability);
    if (unknown === undefined || this.#replicated.jobTypeOf(unknown.type) !== jobType) return false;
    return this.#schema?.isVersionedField(jobType, unknown.field) === true;
  }

  /**
   * A worker's result, transcoded down to the active version if necessary; `undefined` if that is impossible. Bytes
   * that are invalid in another way stay as they are, and fail their attempt.
   */
  result(bytes: Uint8Array): Uint8Array | undefined {
    const codec = this.#service?.definition.codecs.workResult;
    if (this.#service === undefined || codec === undefined) return bytes;
    const active = this.#service.schemaVersionOf(this.#replicated.service.version);
    let isNewer = false;
    try {
      const { version, message } = codec.decode(bytes);
      isNewer = version > active;
      if (!isNewer) return bytes;
      const removed = this.#service.definition.removedFields?.workResult?.[message.type];
      return lacksFieldOf(active, version, removed) ? undefined : codec.encode(message, active);
    } catch (error) {
      // The service's codec may come from an earlier release, whose error has the numbers only in its text.
      const lacksVersion = Reflect.get(Object(error), "code") === "ERR_WIRE_UNSUPPORTED_VERSION";
      const wrong = lacksVersion ? wrongVersionIn(String(error)) : undefined;
      const ahead = wrong?.found === undefined ? 0 : wrong.found - Math.max(...wrong.expected);
      return isNewer || (ahead > 0 && ahead <= VERSIONS_AHEAD_MAX) ? undefined : bytes;
    }
  }

  /** The problem of a result that belongs to another job type. A worker's codec accepts the results of all of them. */
  foreignResult(capability: string, bytes: Uint8Array): string | undefined {
    const { flows = [], codecs } = this.#service?.definition ?? {};
    const flow = flows.find((each) => each.kind === "work" && capabilityOf(each) === capability);
    try {
      const type = codecs?.workResult?.decode(bytes).message.type;
      if (flow === undefined || type === undefined || flow.answers.includes(type)) return undefined;
      return `the worker has answered ${flow.ask} with ${type}, which is not in its flow`;
    } catch {
      // Applying the report finds out whether the bytes or a conversion are at fault.
      return undefined;
    }
  }

  /** Whether a report on a running attempt has a result that only a version after the active one can hold. */
  hasNewerResult({ workId, attempt, outcome }: FinishWork): boolean {
    if (outcome.type !== "Done" || this.#replicated.attempt(workId)?.attempt !== attempt) return false;
    return this.result(outcome.result) === undefined;
  }

  /**
   * Returns the versions that a worker may still read after saying that it lacks this one; `undefined` if there is no
   * choice.
   */
  readWithout({ version }: TranscodedJob, before: readonly number[] | undefined): readonly number[] | undefined {
    if (this.#schema === undefined || version === undefined) return undefined;
    return (before ?? this.#schema.definition.versions).filter((other) => other !== version);
  }

  /** Whether nothing suggests that a session lacks the active version, in which handlers add jobs. */
  readsNewJobs(session: LiveSession, capability: string): boolean {
    if (this.#service === undefined) return true;
    if (session.isGateway && !this.hasNamed(session, capability)) return true;
    const known = this.knownVersions(session, { workId: 0, capability });
    return known?.includes(this.#activeVersions.at(-1) ?? 1) ?? true;
  }

  /** Notes that a worker reads at most these versions of a job. Returns false if its results have shown that it reads `sent`. */
  refused(sessionId: SessionId, workId: WorkId, sent: number | undefined, read: readonly number[]): boolean {
    const learned = this.#learnedOf(sessionId);
    if (sent === undefined || learned.get(sent) === "reads") return false;
    for (const version of this.#schema?.definition.versions ?? []) {
      const refused = learned.get(version) ?? new Set();
      if (refused !== "reads" && !read.includes(version) && refused.size < refusedJobsMin)
        learned.set(version, refused.add(workId));
    }
    return true;
  }

  /** Notes that a worker that names no versions has completed a job in this version. */
  did(sessionId: SessionId, version: number): void {
    this.#learnedOf(sessionId).set(version, "reads");
  }

  declare(sessionId: SessionId, capability: string, versions: PollVersions): void {
    if (this.#flowOf(capability) === undefined) return;
    this.#polls.set(sessionId, (this.#polls.get(sessionId) ?? new Map()).set(capability, versions));
  }

  /** Forgets a session's connection. The next one may belong to a newer program. */
  forget(sessionId: SessionId): void {
    this.#learned.delete(sessionId);
    this.#polls.delete(sessionId);
  }

  /** The versions up to the active one, oldest first. */
  get #activeVersions(): readonly number[] {
    const newest = this.#service?.schemaVersionOf(this.#replicated.service.version) ?? 0;
    return this.#service?.definition.versions.filter((version) => version <= newest) ?? [];
  }

  #namedBy(sessionId: SessionId): readonly number[] | undefined {
    const session = this.#replicated.sessions.get(sessionId);
    if (session === undefined) return undefined;
    if (!this.#named.has(session)) this.#named.set(session, askedJobVersions(session.capabilities));
    return this.#named.get(session);
  }

  #learnedOf(sessionId: SessionId): Map<number, "reads" | Set<WorkId>> {
    const learned = this.#learned.get(sessionId) ?? new Map();
    this.#learned.set(sessionId, learned);
    return learned;
  }

  #canRepresent(payload: Uint8Array, version: number): boolean {
    const tried = this.#tried.get(payload) ?? [];
    this.#tried.set(payload, tried);
    tried[version] ??= this.#service?.transcoded("work", payload, version) !== undefined;
    return tried[version];
  }

  #first(attempt: Transcodable, versions: readonly number[]): TranscodedJob | undefined {
    for (const version of this.#answerable(attempt.capability, versions)) {
      if (this.#tried.get(attempt.payload)?.[version] === false) continue;
      const payload = this.#service?.transcoded("work", attempt.payload, version);
      if (payload !== undefined) return { payload, version };
    }
    // No worker would ever get a job that the service itself cannot read, so its attempts must count.
    const isReadable = this.#activeVersions.some((version) => this.#canRepresent(attempt.payload, version));
    return isReadable ? undefined : { payload: attempt.payload, version: undefined };
  }

  #answerable(capability: string, versions: readonly number[]): readonly number[] {
    const { unanswerableIn } = this.#flowOf(capability) ?? {};
    return unanswerableIn === undefined ? versions : versions.filter((version) => !unanswerableIn.includes(version));
  }

  #flowOf(capability: string): Schema["definition"]["flows"][number] | undefined {
    return this.#schema?.definition.flows.find((flow) => flow.kind === "work" && capabilityOf(flow) === capability);
  }
}

/** A greater number in the place of the version counts as invalid bytes, and not as a later release. */
const VERSIONS_AHEAD_MAX = 8;
/** The magic and the version of a frame are within these bytes. */
const FRAME_HEAD_BYTES = 16;
