import { tableLoader } from "../../runtime/service/machine/snapshots/load-tables.ts";
import type { ConsensusEngine } from "../../runtime/storage/engine/consensus.ts";
import { type Catalog, StateChunks } from "../../runtime/storage/engine/inspection/index.ts";
import { loadBinding } from "../../runtime/storage/state/files/rocks-binding.ts";
import type { LoadTables } from "../../runtime/storage/state/stored-state.ts";
import { CommandError, usageError } from "../command.ts";
import { storedDefinition } from "../state/stored-definition.ts";

/** Loads the tables of a backup by the schema in its catalog, for `--on-disk`. */
export function catalogLoader(engine: ConsensusEngine | undefined, functions: string | undefined): LoadTables {
  if (engine?.stateHome === undefined)
    throw usageError("restore", "--on-disk needs --data, or --etcd with --snapshots, --member and --snapshots-address");
  // A missing package must fail the command now, before the restore has marked the store.
  loadBinding();
  return async (chunks, stored) => {
    const definition = await storedDefinition(await takeCatalog(chunks), functions);
    return tableLoader(definition)(chunks, stored);
  };
}

async function takeCatalog(chunks: AsyncIterator<Uint8Array>): Promise<Catalog> {
  const reader = new StateChunks();
  for (let next = await chunks.next(); !next.done; next = await chunks.next()) {
    const message = reader.read(next.value);
    if (message?.type === "Catalog") return message;
    // The catalog comes first if there is one, possibly in several parts.
    if (message?.type !== "Part") break;
  }
  throw new CommandError(
    "--on-disk needs the backup's schema, which a backup of 0.5.0 or before may lack: " +
      "repeat the restore without that flag, or let the server restore its archive by AUTO_RESTORE",
  );
}
