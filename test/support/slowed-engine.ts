import type { ConsensusEngine } from "hawser/server";

/** An engine that waits before each proposal until the promise of `ready` has resolved. */
export function slowed(engine: ConsensusEngine, ready: () => Promise<unknown>): ConsensusEngine {
  return {
    get leadership() {
      return engine.leadership;
    },
    keptStates: engine.keptStates,
    start: (application) => engine.start(application),
    propose: async (payload) => {
      await ready();
      return engine.propose(payload);
    },
    readBarrier: () => engine.readBarrier(),
    saveSnapshot: (index, chunks) => engine.saveSnapshot(index, chunks),
    stop: () => engine.stop(),
  };
}
