/**
 * A renamed job type keeps its first name as its capability, which is its name in the log, in snapshots and in the frames of
 * workers. So members and workers of all releases agree on it, and a rename changes nothing that is stored.
 */

export interface NamedFlow {
  readonly kind: string;
  readonly ask: string;
  /** Oldest first. */
  readonly formerNames?: readonly string[];
}

export function capabilityOf({ ask, formerNames }: NamedFlow): string {
  return formerNames?.[0] ?? ask;
}

/** Translates any name that a job type has had. Other names stay as they are. */
export class JobNames {
  readonly #renamed = new Map<string, NamedFlow>();

  constructor(flows: readonly NamedFlow[]) {
    for (const flow of flows) {
      if (flow.kind !== "work" || flow.formerNames === undefined) continue;
      for (const name of [flow.ask, ...flow.formerNames]) this.#renamed.set(name, flow);
    }
  }

  capability(name: string): string {
    const flow = this.#renamed.get(name);
    return flow === undefined ? name : capabilityOf(flow);
  }

  current(name: string): string {
    return this.#renamed.get(name)?.ask ?? name;
  }
}
