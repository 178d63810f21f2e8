import { theOption, wrongOption } from "../protocol/shared/option-errors.ts";

/** How callers reach a listener, or how one caller has. */
export interface Reach {
  /** Whether only programs of this machine can connect. */
  readonly isLocal: boolean;
  readonly isEncrypted: boolean;
}

/** The options that protect a service. */
export interface Protection {
  readonly user: unknown;
  readonly proxies: number;
  readonly insecure: boolean;
}

/** What a service lacks to be served with this reach; `undefined` if it lacks nothing. A proxy carries other machines' calls. */
export function missingProtection(
  { isLocal, isEncrypted }: Reach,
  given: Protection,
  the: typeof theOption = theOption,
): string | undefined {
  if (given.insecure || (isLocal && given.proxies === 0)) return undefined;
  const missing = [
    ...(given.user === undefined ? [`callers must prove who they are (${the("user")})`] : []),
    ...(isEncrypted || given.proxies > 0
      ? []
      : [`their tokens need TLS, here (${the("tls")}) or at a reverse proxy (${the("proxies")})`]),
  ];
  return missing.length === 0 ? undefined : missing.join(", and ");
}

/** Throws `InvalidArgumentError` if other machines could call without a proof, or with one that anybody can read. */
export function assertProtected(reach: Reach, given: Protection): void {
  if (missingProtection(reach, given) === undefined) return;
  throw wrongOption("address", (_, the) => {
    return `other machines can reach the HTTP address, so ${missingProtection(reach, given, the)}; or set ${the("insecure")}`;
  });
}
