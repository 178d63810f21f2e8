import { activeVersionOf } from "../../protocol/replicated/machine-versions.ts";
import { userOf } from "../../protocol/replicated/session.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { Gate, type IdentifiedClient } from "../../security/access/gate.ts";
import { jobTypes } from "../../server/access.ts";
import type { TestLog } from "./test-log.ts";

/** The client behind a session of a test, as a server's gate sees it. */
export class TestCaller {
  readonly #gate: Gate;
  readonly #enter: () => IdentifiedClient;
  readonly #hasClaims: boolean;

  /** Throws `InvalidArgumentError` for claims that a server would not take. */
  constructor(log: TestLog, owner: string | undefined, claims: unknown) {
    const { replicated, stateMachine, versions } = log.member;
    const user = userOf(owner);
    const client = { address: undefined, publicKey: user === undefined ? owner : undefined, user };
    this.#gate = new Gate({
      guard: replicated.guard,
      jobTypes: jobTypes(stateMachine),
      claims: undefined,
      workers: undefined,
      version: () => activeVersionOf(replicated, versions),
    });
    this.#hasClaims = claims !== undefined;
    if (this.#hasClaims && !this.#gate.hasRules)
      throw new InvalidArgumentError("claims are given, but the schema has no `caller`");
    this.#enter = () => {
      const identified = this.#gate.enter(client, claims);
      const { denial } = identified;
      if (denial === undefined) return identified;
      throw denial.type === "forbidden" ? new InvalidArgumentError(denial.reason) : denial.error;
    };
    this.#enter();
  }

  /** The field `caller` of a record. It follows the active version, as it does for a client that connects again. */
  get callerContext(): string | undefined {
    return this.#hasClaims ? this.#enter().caller : undefined;
  }

  /** Present if the service has `tenantOf`. */
  get tenant(): string | undefined {
    return this.#enter().tenant;
  }

  /** Why the caller may not run the job types among these capabilities. Throws what a rule throws. */
  refusalOfJobs(capabilities: readonly string[]): string | undefined {
    const jobTypes = this.#gate.jobTypesIn(capabilities);
    const denial = jobTypes.length === 0 ? undefined : this.#gate.refusal(this.#enter(), jobTypes);
    if (denial?.type === "undecided") throw denial.error;
    return denial?.reason;
  }
}
