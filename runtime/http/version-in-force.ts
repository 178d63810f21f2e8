import { setTimeout as delay } from "node:timers/promises";
import type { GatewayRoute } from "../server/gateway-door.ts";
import type { ClusterLink } from "./cluster-link.ts";
import type { CheckedHttpApiOptions } from "./options.ts";
import { unknownVersion } from "./problem.ts";

/** Says which version of the schema is in force, as far as this member has applied the log. */
export class VersionInForce {
  readonly #options: CheckedHttpApiOptions;
  readonly #machine: GatewayRoute["stateMachine"] & { schemaVersionOf?(machineVersion: number): number };
  readonly #link: ClusterLink;

  constructor(options: CheckedHttpApiOptions, { stateMachine }: GatewayRoute, link: ClusterLink) {
    this.#options = options;
    this.#machine = stateMachine;
    this.#link = link;
  }

  /** `undefined` while the member starts. A state machine that `service()` has not made gets the newest version. */
  get known(): number | undefined {
    const { server, api } = this.#options;
    const { versions } = api.definition;
    if (versions.length === 1 || this.#machine.schemaVersionOf === undefined) return versions.at(-1);
    const { phase, appliedIndex, version = 1 } = server.status();
    const isKnown = phase !== "starting" && appliedIndex > 0 && version >= (this.#machine.oldestVersion ?? 1);
    return isKnown ? this.#machine.schemaVersionOf(version) : undefined;
  }

  /** Rejects with a `Problem` that tells the caller to try again, if the version does not become known in time. */
  async learn(): Promise<number> {
    const endsAt = performance.now() + this.#link.timeoutMs;
    // The session is the first entry of a new store, which decides the version.
    await this.#link.gateway();
    for (;;) {
      const { known } = this;
      if (known !== undefined) return known;
      if (performance.now() >= endsAt || this.#options.server.status().phase === "stopped") throw unknownVersion();
      await delay(LOOK_EVERY_MS);
    }
  }
}

const LOOK_EVERY_MS = 20;
