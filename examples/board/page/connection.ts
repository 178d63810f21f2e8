import { type Client, type ClientStatus, connect, isSessionError, tabSession } from "hawser/client";
import { webSocket } from "hawser/transport/websocket";
import { clientCodec } from "../generated/codec.ts";

export type BoardClient = Client<typeof clientCodec>;

/** Continues the session of this tab. If it has ended, begins another one, and says so. */
export async function openSession(
  address: string,
): Promise<{ readonly client: BoardClient; readonly hasEnded: boolean }> {
  const saved = await tabSession("board");
  const options = {
    members: { "node-1": address },
    transport: webSocket(),
    codec: clientCodec,
    // A change may wait as long as somebody needs to start the server again.
    requestTimeoutMs: 10 * 60_000,
    connectTimeoutMs: 10 * 60_000,
    ...saved,
  };
  try {
    return { client: await connect(options), hasEnded: false };
  } catch (error) {
    if (!isSessionError(error) || error.code !== "ERR_SESSION_EXPIRED") throw error;
    return { client: await connect({ ...options, session: undefined }), hasEnded: true };
  }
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
    case "sessionExpired":
    case "sessionRejected":
      return { tone: "bad", text: "The session has ended. Load the page again" };
    default:
      return undefined;
  }
}
