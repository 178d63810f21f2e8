import type { ClientMessage, ServerMessage } from "hawser/protocol";
import type { Strictness } from "../show/codec.ts";
import type { Family } from "./library.ts";
import { type LibraryName, libraries } from "./load-library.ts";
import { everyMessage } from "./messages.ts";

export async function strictnessOf(name: LibraryName): Promise<Strictness> {
  const { client, server } = await libraries[name]();
  const encodings = wrongMessages.map((message) => isRefused(() => client.encode(client.prepare(message))));
  const cuts = everyMessage(() => 0.5).flatMap((each) =>
    each.family === "client" ? refusedCuts(client, each.message) : refusedCuts(server, each.message),
  );
  return { wrongMessages: share(encodings), cutFrames: share(cuts) };
}

function refusedCuts<Message extends ClientMessage | ServerMessage>(
  family: Family<Message>,
  message: Message,
): readonly boolean[] {
  const frame = Buffer.from(family.encode(family.prepare(message)));
  return Array.from({ length: frame.length }, (_, end) => isRefused(() => family.decode(frame.subarray(0, end))));
}

function isRefused(run: () => unknown): boolean {
  try {
    run();
    return false;
  } catch {
    return true;
  }
}

function share(results: readonly boolean[]): Strictness["cutFrames"] {
  return { refused: results.filter(Boolean).length, all: results.length };
}

const request = {
  type: "ClientRequest",
  requestId: 12,
  lowestPendingRequestId: 9,
  payload: Uint8Array.of(1, 2, 3),
  createdAt: 1_767_225_600_000,
};
const query = { type: "Query", correlationId: "read-7", payload: Uint8Array.of(1), createdAt: 1_767_225_600_000 };
const session = { type: "ContinueSession", sessionId: "0b9e2c64-5d0f-4c1a-9a37-6a5f1f0d7e21", nonce: 42n };

/** hawser refuses all of these messages. */
const wrongMessages = [
  { ...request, requestId: -1 },
  { ...request, requestId: 1.5 },
  { ...request, requestId: "12" },
  { ...request, requestId: Number.NaN },
  { ...request, requestId: 2 ** 53 },
  { ...request, requestId: undefined },
  { ...request, createdAt: null },
  { ...request, payload: undefined },
  { ...request, payload: "text" },
  { ...request, payload: [1, 2, 3] },
  { ...query, correlationId: undefined },
  { ...query, correlationId: 7 },
  { ...query, correlationId: "" },
  { ...query, correlationId: "lone \ud800" },
  { ...session, nonce: 0n },
  { ...session, nonce: 2n ** 64n },
  { ...session, nonce: 42 },
  { type: "CreateSession", capabilities: {}, nonce: 42n },
  { type: "CreateSession", capabilities: { resize: 2 }, nonce: 42n },
  { type: "CloseSession", reason: "Nothing" },
] as unknown as readonly ClientMessage[];
