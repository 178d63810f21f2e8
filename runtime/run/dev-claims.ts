import { ownerOf } from "../protocol/shared/client-identity.ts";
import { wrongOption } from "../protocol/shared/option-errors.ts";
import { isLoopback } from "../security/access/local.ts";
import type { FindUser } from "../security/access/visitor.ts";
import type { ServerOptions } from "../server/options.ts";
import type { ClaimsType } from "./claims-type.ts";

/** Extends the server's option `claims`, so that callers without a key or a token get `devClaims`. Throws `InvalidArgumentError`. */
export function withDevClaims(
  claims: ServerOptions["claims"],
  devClaims: object | undefined,
  type: ClaimsType | undefined,
): ServerOptions["claims"] {
  if (devClaims === undefined) return claims;
  if (type === undefined) throw wrongOption("devClaims", "is given, but the schema has no caller");
  return (client) => claims?.(client) ?? (ownerOf(client) === undefined ? devClaims : undefined);
}

/** A server with users may listen for other machines, whose callers must not get the development login. */
export function onlyLocal(devUser: FindUser | undefined): FindUser | undefined {
  return devUser && ((visitor) => (isLoopback(visitor.address ?? "") ? devUser(visitor) : undefined));
}
