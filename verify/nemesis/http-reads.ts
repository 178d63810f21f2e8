import { setTimeout as delay } from "node:timers/promises";
import type { ApiDefinition } from "../../runtime/http/api-definition.ts";
import { Chance } from "../shared/chance.ts";
import {
  decodeQueryMessage,
  decodeQueryResultMessage,
  encodeQueryMessage,
  encodeQueryResultMessage,
} from "./generated/codec.ts";
import { queryMessageJson, queryResultMessageJson } from "./generated/json.ts";
import { anyRegister } from "./history.ts";
import type { RunRecord } from "./run-record.ts";

/** The registers are a state machine by hand, so no API is generated for them. This one has only the query `Read`. */
export const api: ApiDefinition = {
  definition: {
    name: "registers",
    versions: [1],
    codecs: {
      query: { encode: encodeQueryMessage, decode: (frame) => ({ version: 1, message: decodeQueryMessage(frame) }) },
      queryResult: {
        encode: encodeQueryResultMessage,
        decode: (frame) => ({ version: 1, message: decodeQueryResultMessage(frame) }),
      },
    },
    flows: [{ name: "read", kind: "query", ask: "Read", answers: ["Holds"], refusals: [] }],
    tables: [],
    timers: [],
  },
  json: { query: queryMessageJson, queryResult: queryResultMessageJson },
  textFields: {},
  openApi: "{}",
};

/** Reads registers at one server until `stopped`. A read without an answer says nothing, so it is not recorded. */
export async function readOverHttp(
  url: string,
  process: number,
  seed: number,
  record: RunRecord,
  stopped: AbortSignal,
): Promise<void> {
  const chance = new Chance(seed * 1_000 + process);
  while (!stopped.aborted) {
    const invoke = record.now();
    const key = anyRegister(invoke, chance);
    const out = await read(url, key).catch(() => undefined);
    if (out !== undefined) record.addHttpRead({ process, f: "read", key, in: null, invoke, out, return: record.now() });
    await delay(chance.wholeBetween(1, PAUSE_MS_MAX));
  }
}

async function read(url: string, key: string): Promise<number | undefined> {
  const response = await fetch(`${url}/queries/Read`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ key }),
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  return ((await response.json()) as { readonly serial?: number }).serial;
}

const PAUSE_MS_MAX = 40;
/** Short, so that a paused server finds new reads when it goes on. */
const TIMEOUT_MS = 1_000;
