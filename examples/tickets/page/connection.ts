import { tabSession } from "hawser";
import { type Client, connect } from "../generated/client.ts";
import { isName, NAME_BYTES_MAX, tokenOf } from "../name-token.ts";

/** The server fills this in when it bundles the page. Only the leader takes sessions, so a page must know all members. */
declare const MEMBER_URLS: readonly string[];

/** Connects as a customer. The session outlives a reload of the tab, and is renewed whenever it has ended. */
export async function connectAs(customer: string): Promise<Client> {
  if (!isName(customer)) throw new Error(`A name has at most ${NAME_BYTES_MAX} bytes. Choose a shorter one.`);
  return connect(MEMBER_URLS.length > 0 ? MEMBER_URLS : location.origin, {
    ...(await tabSession(`session of ${customer}`)),
    token: tokenOf(customer),
    // A click may wait as long as somebody needs to start the server again.
    requestTimeoutMs: 10 * 60_000,
    connectTimeoutMs: 10 * 60_000,
  });
}

/** The name in the address, as in `?name=ada`, or else one that this tab keeps. */
export function customerOfTab(): string {
  const name = new URLSearchParams(location.search).get("name") || sessionStorage.getItem("customer") || guestName();
  if (isName(name)) sessionStorage.setItem("customer", name);
  return name;
}

export function guestName(): string {
  return `guest-${crypto.randomUUID().slice(0, 6)}`;
}
