import { type Client, type ConnectOptions, connect, isRequestError, isSessionError } from "hawser/client";
import { curveOfClient } from "./key-files.ts";
import { bytesOf, textOf } from "./ledger.ts";

/** How a client reaches its servers. */
export interface Talk extends Pick<ConnectOptions, "members" | "protocolVersionMax"> {
  /** Directory of key files. */
  readonly keys?: string | undefined;
  /** The token for a server on WebSocket. */
  readonly token?: string;
}

/**
 * Runs a client that does everything a client can do. It then continues the session by its token, as another process
 * would. Returns the results, which must be the same with every server.
 */
export async function converse({ keys, token, ...options }: Talk): Promise<readonly string[]> {
  let session: Uint8Array | undefined;
  const saving: ConnectOptions = {
    ...options,
    curve: curveOfClient(keys, "anna"),
    // The import is late, because fcb8afe has no WebSocket.
    transport: token === undefined ? undefined : (await import("hawser/transport/websocket")).webSocket({ token }),
    capabilities: { paint: 1 },
    acknowledge: "explicit",
    saveSession: (saved) => {
      session = saved;
    },
  };
  const said: string[] = [];
  let first: Client;
  try {
    first = await connect(saving);
  } catch (error) {
    if (isSessionError(error)) return [`no session: ${error.code}`];
    throw error;
  }
  const { sessionId } = first;
  const before = await noteCount(first);
  const results = await Promise.all(["one", "two", "three"].map((note) => submit(first, `note ${note}`)));
  said.push(`results: ${results.map((result) => Number(result) - before).join()}`);
  if (options.protocolVersionMax !== 1) said.push(`refused: ${await submit(first, "steal").catch(outcomeOf)}`);
  await submit(first, `tell ${sessionId} hello`);
  await submit(first, "job paint wall");
  await first.disconnect();

  await using second = await connect({ ...saving, session });
  said.push(`the same session: ${second.sessionId === sessionId}`);
  for await (const { requestId, payload } of second.serverRequests) {
    said.push(`server request ${requestId}: ${textOf(payload).replace(/\d+/, "N")}`);
    if (requestId < 2) continue;
    await submit(second, `done ${/\d+/.exec(textOf(payload))?.[0]}`);
    break;
  }
  said.push(`notes: ${(await noteCount(second)) - before}`);
  await first.close();
  return said;
}

async function submit(client: Client, command: string): Promise<string> {
  return textOf(await client.submit(bytesOf(command)));
}

async function noteCount(client: Client): Promise<number> {
  const notes = textOf(await client.query(bytesOf("all")));
  return notes === "" ? 0 : notes.split("\n").length;
}

function outcomeOf(error: unknown): string {
  return isRequestError(error) ? `${error.code}, ${error.outcome}` : String(error);
}
