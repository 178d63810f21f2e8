import type { StateMachine } from "../../protocol/replicated/state-machine.ts";
import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { describe } from "../../shared/shell/check-options.ts";
import type { ConsensusEngine } from "../../storage/engine/consensus.ts";
import { loadBinding } from "../../storage/state/files/rocks-binding.ts";
import { tableStorageOf } from "../../storage/state/stored-state.ts";

interface GivenStorage {
  readonly stateStorage?: unknown;
  readonly engine: ConsensusEngine;
  readonly stateMachine: StateMachine;
}

/** Throws `InvalidArgumentError` before anything is opened, if this server cannot keep its state where the option says. */
export function checkStateStorage({ stateStorage, engine, stateMachine }: GivenStorage): "memory" | "disk" | undefined {
  if (stateStorage === undefined || stateStorage === "memory") return stateStorage;
  if (stateStorage !== "disk")
    throw wrongOption("stateStorage", `is ${describe(stateStorage)}, it must be memory or disk`);
  if (tableStorageOf(stateMachine)?.isWrappedBy(stateMachine) ?? true)
    throw wrongOption(
      "stateStorage",
      "is disk, which needs a state machine that service() has made, with its own snapshots",
    );
  if (engine.stateHome === undefined)
    throw wrongOption(
      "stateStorage",
      "is disk, which needs a data directory. In a cluster set SNAPSHOTS, SNAPSHOTS_ADDRESS and SNAPSHOTS_IN_ETCD=false (the option snapshots of etcdEngine)",
    );
  loadBinding();
  return stateStorage;
}
