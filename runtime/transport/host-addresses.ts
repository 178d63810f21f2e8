import { lookup } from "node:dns/promises";
import type { TcpAddress } from "./network/tcp-address.ts";

/** Returns all addresses of a host name, in the order in which to try them. Rejects with the resolver's error. */
export type Resolver = (host: string) => Promise<readonly string[]>;

/**
 * Chooses the address for the next connection to a host name. A name can have several addresses, for example those of a
 * headless service, of the two ends of a failover, or the IPv4 and IPv6 addresses of `localhost`.
 *
 * After a failed attempt an address is tried again only after all others of the name. So as many attempts as the name
 * has addresses reach each of them. An address that has served a client remains the first choice.
 */
export class HostAddresses {
  readonly #resolve: Resolver;
  /** Addresses whose last attempt failed, by host name and port. The address that was tried longest ago comes first. */
  readonly #failed = new Map<string, readonly string[]>();

  constructor(resolve: Resolver = resolveAll) {
    this.#resolve = resolve;
  }

  attempt(address: TcpAddress): DialAttempt {
    return new DialAttempt(this, address);
  }

  /** Only `DialAttempt` may call this method. */
  async choose({ host, port }: TcpAddress): Promise<string> {
    const found = await this.#resolve(host);
    const key = `${host}:${port}`;
    // Addresses that the name no longer has are dropped, because names of services change their addresses.
    const failed = (this.#failed.get(key) ?? []).filter((address) => found.includes(address));
    this.#remember(key, failed);
    const chosen = found.find((address) => !failed.includes(address)) ?? failed[0];
    if (chosen === undefined) throw new Error(`the name ${host} has no address`);
    return chosen;
  }

  /** Only `DialAttempt` may call this method. */
  ended({ host, port }: TcpAddress, chosen: string, hasServed: boolean): void {
    const key = `${host}:${port}`;
    const others = (this.#failed.get(key) ?? []).filter((address) => address !== chosen);
    this.#remember(key, hasServed ? others : [...others, chosen]);
  }

  #remember(key: string, failed: readonly string[]): void {
    this.#failed.delete(key);
    if (failed.length === 0) return;
    this.#failed.set(key, failed);
    if (this.#failed.size <= namesMax) return;
    for (const oldest of this.#failed.keys()) {
      this.#failed.delete(oldest);
      return;
    }
  }
}

/** One connection to a host, from the choice of its address to its end. */
export class DialAttempt {
  readonly #addresses: HostAddresses;
  readonly #target: TcpAddress;
  #chosen: string | undefined;
  #frames = 0;

  /** Use `HostAddresses.attempt` instead of this constructor. */
  constructor(addresses: HostAddresses, target: TcpAddress) {
    this.#addresses = addresses;
    this.#target = target;
  }

  /** The IP address to connect to. Call this only if the host is a name. Rejects with the resolver's error. */
  async address(): Promise<string> {
    this.#chosen = await this.#addresses.choose(this.#target);
    return this.#chosen;
  }

  /** Notes that the server has sent a frame. */
  received(): void {
    this.#frames += 1;
  }

  /** Notes that the connection has ended, on either side. You may call it twice. */
  ended(): void {
    if (this.#chosen === undefined) return;
    // The first frame answers the handshake and may refuse the client. Only a server that sends more than that
    // really serves it.
    this.#addresses.ended(this.#target, this.#chosen, this.#frames > 1);
    this.#chosen = undefined;
  }
}

/** Shared by all connections of this process, so that each profits from the experience of the others. */
export const hostAddresses: HostAddresses = new HostAddresses();

/**
 * Returns all addresses of a host. IPv4 addresses come first, so that `localhost` means the same to a client and to a
 * server. Rejects with the resolver's error.
 */
export async function resolveAll(host: string): Promise<readonly string[]> {
  const found = await lookup(host, { all: true, order: "ipv4first" });
  return [...new Set(found.map(({ address }) => address))];
}

/** More host names than one process connects to. */
const namesMax = 1_000;
