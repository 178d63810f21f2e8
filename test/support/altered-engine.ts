import type { Application, ConsensusEngine } from "hawser/server";

/** An engine with some members replaced. The replacements can call the original. */
export function altered(engine: ConsensusEngine, members: Partial<ConsensusEngine>): ConsensusEngine {
  return new Proxy(engine, {
    get(target, name) {
      const value: unknown = Reflect.get(name in members ? members : target, name);
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
}

/** An engine whose calls of the application go to replacements. */
export function intercepted(
  engine: ConsensusEngine,
  replace: (application: Application) => Partial<Application>,
): ConsensusEngine {
  return altered(engine, { start: (application) => engine.start({ ...application, ...replace(application) }) });
}

/** An engine that leaves gaps in place of its empty entries. */
export function skippingEmptyEntries(engine: ConsensusEngine): ConsensusEngine {
  return intercepted(engine, ({ onEntry }) => ({
    onEntry: (entry) => (entry.payload.length === 0 ? undefined : onEntry(entry)),
  }));
}
