import { type Client, type ClientStatus, connect, tabSession } from "hawser/client";
import { clientCodec } from "../generated/codec.ts";

export type BoardClient = Client<typeof clientCodec>;

/** Continues the session of this tab. Whenever the session has ended, the client begins another one. */
export async function openSession(address: string): Promise<BoardClient> {
  return connect({
    ...(await tabSession("board")),
    members: { "node-1": address },
    codec: clientCodec,
    renewSession: true,
    // A change may wait as long as somebody needs to start the server again.
    requestTimeoutMs: 10 * 60_000,
    connectTimeoutMs: 10 * 60_000,
  });
}

/** What a status means for the user; `undefined` if it changes nothing. */
export function meaningOf(
  status: ClientStatus,
): { readonly tone: "good" | "warn" | "bad"; readonly text: string } | undefined {
  switch (status.type) {
    case "connected":
      return { tone: "good", text: status.continued ? "Connected again, in the same session" : "Connected" };
    case "disconnected":
      return { tone: "warn", text: "No server. Changes wait here" };
    case "sessionRejected":
      return { tone: "bad", text: "The server refuses this tab. Load the page again" };
    default:
      return undefined;
  }
}
