import type { WorkOutcome } from "../../../generated/log/messages.ts";
import type { ClientCodec } from "../../client/codec.ts";
import { refusedError } from "../../protocol/client/call-errors.ts";
import type { VersionedParts } from "../../protocol/client/schema-fit.ts";
import { invalidRequest } from "../../protocol/server/invalid-request.ts";
import { JobTranscoder } from "../../protocol/server/jobs/job-transcoding.ts";
import type { ServiceDefinition } from "../machine/definition.ts";
import type { TestMember } from "./test-member.ts";

/** Converts the jobs and results of a session as a leader does. A test of the long form gets the stored bytes. */
export class TestWorker {
  readonly #transcoder: JobTranscoder | undefined;
  /** The releases that the worker reads; `undefined` if its codec does not say. */
  readonly #versions: readonly number[] | undefined;

  constructor({ replicated, stateMachine }: TestMember, codec: ClientCodec) {
    const definition: ServiceDefinition | undefined = Reflect.get(stateMachine, "definition");
    const own = (codec as VersionedParts).work?.version;
    const read = codec.work?.versions;
    this.#transcoder = definition?.shortForm && new JobTranscoder(replicated, stateMachine);
    // Today's codec for an older release also names later ones, which a real worker of that release lacks.
    this.#versions = own === undefined ? read : [...(read ?? []).filter((version) => version < own), own];
  }

  /** The job as the worker gets it; `undefined` if none of its releases can hold the job. */
  payloadOf(job: Parameters<JobTranscoder["forVersions"]>[1]): Uint8Array | undefined {
    if (this.#transcoder === undefined || this.#versions === undefined) return job.payload;
    return this.#transcoder.forVersions(this.#versions, job)?.payload;
  }

  /** The outcome for the log. Throws `RequestError` if the active release cannot hold the result. */
  logged(outcome: WorkOutcome): WorkOutcome {
    if (this.#transcoder === undefined || outcome.type !== "Done") return outcome;
    const result = this.#transcoder.result(outcome.result);
    if (result !== undefined) return { ...outcome, result };
    const detail = "the result does not fit the active version; the attempt continues";
    throw refusedError("command", invalidRequest({ kind: "Declined", detail }));
  }
}
