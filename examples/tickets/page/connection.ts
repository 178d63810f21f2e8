import { type Client, connect, tabSession, webSocket } from "hawser";
import { clientCodec } from "../generated/codec.ts";

const codec: ReturnType<typeof clientCodec> = clientCodec();

export type ShopClient = Client<typeof codec>;

/** Connects as a customer. The session outlives a reload of the tab, and is renewed whenever it has ended. */
export async function connectAs(customer: string): Promise<ShopClient> {
  return connect({
    ...(await tabSession(customer)),
    members: { "node-1": `${location.origin.replace("http", "ws")}/hawser` },
    transport: webSocket({ token: customer }),
    codec,
    renewSession: true,
    // A click may wait as long as somebody needs to start the server again.
    requestTimeoutMs: 10 * 60_000,
    connectTimeoutMs: 10 * 60_000,
  });
}

/** The name in the address, as in `?name=ada`, or else one that this tab keeps. */
export function customerOfTab(): string {
  const name =
    new URLSearchParams(location.search).get("name") ??
    sessionStorage.getItem("customer") ??
    `guest-${Math.floor(1000 + Math.random() * 9000)}`;
  sessionStorage.setItem("customer", name);
  return name;
}
