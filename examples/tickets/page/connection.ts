import { tabSession } from "hawser";
import { type Client, connect } from "../generated/client.ts";
import type { Buy, Hold, Release } from "../generated/types.ts";

export type Command = Hold | Buy | Release;

/** Connects as a customer. The session outlives a reload of the tab, and is renewed whenever it has ended. */
export async function connectAs(customer: string): Promise<Client> {
  return connect(location.origin, {
    ...(await tabSession(customer)),
    token: customer,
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
