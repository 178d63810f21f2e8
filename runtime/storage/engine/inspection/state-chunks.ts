import { decodeOrderMessage, decodeSystemMessage, decodeTablesMessage } from "../../../../generated/tables/codec.ts";
import type { OrderMessage, SystemMessage, TablesMessage } from "../../../../generated/tables/messages.ts";
import { OPERATOR_SESSION } from "../../../protocol/replicated/system-port.ts";
import { ChunkAssembler } from "../../../protocol/shared/chunk-parts.ts";
import { WireError } from "../../../wire/index.ts";
import type { SnapshotRecord } from "./read-log.ts";

export type Catalog = TablesMessage & { readonly type: "Catalog" };

/** Decodes the chunks in which `service()` stores its tables. Give it all chunks of one snapshot, in their order. */
export class StateChunks {
  readonly #whole = new ChunkAssembler();

  /** Returns a `Part` until its chunk is complete, and `undefined` for the chunk of another state machine. */
  read(chunk: Uint8Array): TablesMessage | undefined {
    const whole = this.#whole.add(chunk) ?? chunk;
    return tried(() => decodeTablesMessage(whole).message);
  }
}

/** Reads no further than the first chunk of the state, which is the catalog if the snapshot has one. */
export async function catalogIn(records: AsyncIterable<SnapshotRecord>): Promise<Catalog | undefined> {
  const chunks = new StateChunks();
  for await (const record of records) {
    if (record.type !== "State") continue;
    const message = chunks.read(record.chunk);
    if (message?.type !== "Part") return message?.type === "Catalog" ? message : undefined;
  }
  return undefined;
}

export function systemRowIn(frame: Uint8Array): SystemMessage | undefined {
  return tried(() => decodeSystemMessage(frame).message);
}

/** The admin command in a payload; `undefined` for a client's command. */
export function adminCommandIn(sessionId: string, payload: Uint8Array): OrderMessage | undefined {
  return sessionId === OPERATOR_SESSION ? tried(() => decodeOrderMessage(payload).message) : undefined;
}

function tried<Message>(decode: () => Message): Message | undefined {
  try {
    return decode();
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}
