import { BlockList, isIPv4, isIPv6 } from "node:net";

/**
 * Whether only this machine can reach `host`. This is the one rule for what is local. `host` is an IP address in any
 * spelling, IPv6 with or without brackets. A name never counts, because a resolver decides where it leads.
 */
export function isLoopback(host: string): boolean {
  // A fast path, because this runs for each HTTP request, and `BlockList` creates an object for each check.
  if (isIPv4(host)) return host.startsWith("127.");
  const bare = host.startsWith("[") && host.endsWith("]") ? host.slice(1, -1) : host;
  return isIPv6(bare) && loopback.check(bare, "ipv6");
}

/** Whether only this machine can reach an address of any scheme, such as `tcp://127.0.0.1:7000`. */
export function isOnLoopback(address: string): boolean {
  const [, authority] = /^[a-z][\w+.-]*:\/\/([^/?#]*)/i.exec(address) ?? [];
  return isLoopback(hostOf(authority));
}

/**
 * Whether the header `Host`, or the host of an origin, is one of this machine's own names. A foreign page can make its
 * own host name resolve to this machine (DNS rebinding), and its scripts could then read the answers. But the browser
 * still sends that foreign name.
 */
export function namesThisMachine(authority: string | undefined): boolean {
  const host = hostOf(authority);
  return host.toLowerCase() === "localhost" || isLoopback(host);
}

/** The host of `HOST` or `HOST:PORT`; empty for any other text. */
function hostOf(authority = ""): string {
  return /^(\[[^\]]+\]|[^:]+)(?::\d*)?$/.exec(authority)?.[1] ?? "";
}

const loopback = new BlockList();
loopback.addSubnet("127.0.0.0", 8, "ipv4");
loopback.addAddress("::1", "ipv6");
