import { clientCodec } from "./generated/codec.ts";

/** The release that the generated client speaks. Callers of an older one would count as outdated, which costs the server time. */
const { version } = clientCodec().command;

/** The paths of hawser's HTTP API, which Fastify serves too. */
export const ROUTES: Readonly<Record<"Open" | "Transfer" | "GetAccount" | "ListAccounts", string>> = {
  Open: `/commands/v${version}/Open`,
  Transfer: `/commands/v${version}/Transfer`,
  GetAccount: `/queries/v${version}/GetAccount`,
  ListAccounts: `/queries/v${version}/ListAccounts`,
};
