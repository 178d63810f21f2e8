/** The client at the other end of a server's connection, as far as the transport knows it. */
export interface ClientIdentity {
  /** The client's address without the port: `192.0.2.7`. `undefined` if the transport does not know it. */
  readonly address: string | undefined;
  /**
   * The client's public key in Z85 (RFC 32), which the handshake has proven. `undefined` if the server requires no
   * keys.
   */
  readonly publicKey: string | undefined;
  /** The name of the user whom the transport has identified, for example by a token. */
  readonly user?: string | undefined;
  /** The origin of the client's web page: `https://example.com`. */
  readonly origin?: string | undefined;
  /** True for the workers and routes that `run` starts within the members. They have no address, key or user. */
  readonly isApp?: boolean | undefined;
  /** @internal True for the server's own process, and for a member that has proven which store it follows. */
  readonly isMember?: boolean | undefined;
}

/** What the server has derived from a client's claims. */
export interface DerivedIdentity {
  /** The field `caller` for the client's requests. */
  readonly caller: string;
  /** The account that its quotas are counted under. */
  readonly account: string;
  /** @internal Absent if the service has no tenants, or the claims cannot be used. */
  readonly tenant?: string | undefined;
}

/** Whether `authorize` could not tell the two apart. */
export function isSameClient(a: ClientIdentity, b: ClientIdentity): boolean {
  return (
    a.address === b.address &&
    a.publicKey === b.publicKey &&
    a.user === b.user &&
    a.origin === b.origin &&
    a.isApp === b.isApp &&
    a.isMember === b.isMember
  );
}

/**
 * The owner of the sessions that the client creates, as the log stores it; `undefined` if the client is
 * unauthenticated. No user's name can be mistaken for a key, because keys contain no space.
 */
export function ownerOf({ publicKey, user, isApp }: ClientIdentity): string | undefined {
  if (isApp === true) return appOwner;
  return publicKey ?? (user === undefined ? undefined : `user ${user}`);
}

/** The owner of all members' workers and routes. No other client has it: keys are longer, and users have a prefix. */
export const appOwner = "app";
