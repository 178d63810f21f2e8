import type { Lockout } from "../operations/monitoring/problems.ts";
import { guardOf } from "../protocol/replicated/migrator.ts";
import { parseCallerContext } from "../protocol/replicated/session.ts";
import type { Guard } from "../protocol/replicated/state-machine.ts";
import { isOnLoopback, namesThisMachine } from "../security/access/local.ts";
import { hasApp } from "../service/app/options.ts";
import type { Logger } from "../shared/telemetry/logging.ts";
import type { ProgramOptions } from "./options.ts";
import type { Settings } from "./settings.ts";

/** The endpoints at which a server listens, and what protects them. */
export interface Endpoints {
  readonly program: ProgramOptions;
  readonly settings: Settings;
  /** Whether the server runs under `hawser dev`. */
  readonly isDev?: boolean;
  /** Whether an endpoint that asks for no key or token admits callers. */
  readonly admitsAnonymous: boolean;
  /** The place of `ADDRESS`, then those of the program's option `alsoAt`, then the one for WebSocket. */
  readonly addresses: readonly string[];
  readonly http: { readonly address: string; readonly hasUsers: boolean; readonly hasProxy: boolean } | undefined;
  readonly adminAddress: string | undefined;
}

/** Logs one line for each endpoint: what callers can do there without a token or key, and whether tokens arrive in clear text. */
export function logEndpoints(endpoints: Endpoints, member: string, logger: Logger): void {
  for (const { door, address, needs, open, exposure, hasProxy = false } of [
    ...clientEndpoints(endpoints),
    ...webEndpoints(endpoints),
    ...adminEndpoints(endpoints),
  ]) {
    const isLocal = !hasProxy && isLocalAddress(address);
    const can = `${isLocal ? "every program of this machine" : "everybody who reaches it"} can ${open}`;
    const others = open === undefined ? "" : `, except that ${can}`;
    const text = needs === undefined ? `needs no credentials: ${can}` : `needs ${needs}${others}`;
    // A proxy that adds no header looks like a local program, and its clients would get a role.
    const givesRole = door !== "clients" && open?.startsWith(WITH_CLAIMS) === true && !endpoints.isDev;
    const isRisk = needs === undefined && open !== OWN_ROUTES && open !== NOTHING && (!isLocal || givesRole);
    const ending = exposure ?? (isRisk && isLocal && givesRole ? UNNOTICED_PROXY : "");
    logger[isRisk || exposure !== undefined ? "warn" : "info"](
      { member, event: "door", door },
      `${address} ${text}${ending}`,
    );
  }
}

/** Why no caller gets in while no token or key is valid; `undefined` if callers have another way in. */
export function lockoutOf(endpoints: Endpoints): Lockout | undefined {
  const { program, settings, http, admitsAnonymous } = endpoints;
  if (program.alsoAt !== undefined || typeof program.transport === "object") return undefined;
  const hasOwnCallers = hasApp(program) || program.onRequest !== undefined;
  const others = hasOwnCallers ? ". Only the program's own jobs and routes can call" : "";
  const [users, keys, claims] = (["httpUsers", "curveClients", "callerClaims"] as const).map((name) =>
    settings.usualNameOf(name),
  );
  const asksForProof = http?.hasUsers === true || settings.text("curveKeys") !== undefined;
  if (asksForProof && !admitsAnonymous) {
    const text = `no user and no client's key is listed, so every call is refused: list one in ${users} or ${keys}${others}`;
    return { text, hasOwnCallers };
  }
  if (asksForProof || callsOf(endpoints) !== NOTHING) return undefined;
  const cure = `give users or keys, for example by ${users} and ${claims}`;
  const hint = "; only hawser dev admits callers without them, if run has the option devClaims";
  return { text: `no caller can have claims, so every call is refused: ${cure}${hint}${others}`, hasOwnCallers };
}

interface Endpoint {
  /** The log has this field, so it keeps its released name. */
  readonly door: "clients" | "http" | "webSocket" | "admin";
  readonly address: string;
  /** The credentials that a caller must show. */
  readonly needs?: string | undefined;
  /** What a caller can do without credentials. */
  readonly open?: string | undefined;
  /** How others can read the credentials. */
  readonly exposure?: string | undefined;
  readonly hasProxy?: boolean;
}

function clientEndpoints(endpoints: Endpoints): readonly Endpoint[] {
  const { program, settings, addresses } = endpoints;
  const hasKeys = settings.text("curveKeys") !== undefined;
  const key = settings.text("curveClients") === "any" ? "a key of any client" : "a listed key";
  const transports = [program.transport, ...(program.alsoAt ?? []).map(({ transport }) => transport)];
  return transports.map((transport, index): Endpoint => {
    const place = { door: "clients", address: addresses[index] ?? "" } as const;
    if (typeof transport === "object" && transport.authenticatesClients)
      return { ...place, needs: `what the transport ${transport.name} asks for` };
    // Such a transport does not tell whether it checks tokens, because a token in clear text proves nothing.
    if (typeof transport === "object" && exposureAt(place.address) !== undefined)
      return { ...place, needs: `what the transport ${transport.name} asks for, if anything`, exposure: IN_CLEAR_TEXT };
    return {
      ...place,
      ...(typeof transport !== "object" && hasKeys ? { needs: key } : withoutCredentials(endpoints, "a key")),
    };
  });
}

function webEndpoints(endpoints: Endpoints): readonly Endpoint[] {
  const { program, http, addresses } = endpoints;
  if (http === undefined) return [];
  const { address, hasUsers, hasProxy } = http;
  const token = program.user === undefined ? "a token" : "what the program's function user asks for";
  const guarded = hasUsers
    ? { needs: token, exposure: exposureAt(address, hasProxy) }
    : withoutCredentials(endpoints, "a token");
  const ownRoutes = (program.onRequest ?? program.routes) === undefined ? {} : { open: OWN_ROUTES };
  const webSocket: Endpoint = { door: "webSocket", address: addresses.at(-1) ?? "", hasProxy, ...guarded };
  return [
    {
      door: "http",
      address,
      hasProxy,
      ...(program.api === undefined ? { open: OWN_ROUTES } : { ...ownRoutes, ...guarded }),
    },
    ...(program.webSocket === true ? [webSocket] : []),
  ];
}

function adminEndpoints({ adminAddress, settings, admitsAnonymous }: Endpoints): readonly Endpoint[] {
  if (adminAddress === undefined) return [];
  const guarded =
    settings.text("adminToken") !== undefined
      ? { needs: "the admin token for everything but the probes", exposure: exposureAt(adminAddress) }
      : admitsAnonymous
        ? { open: "read the status, the sessions and the metrics" }
        : { needs: "the operator's token for everything but the probes, because HAWSER_ADMIN_TOKEN is not set" };
  return [{ door: "admin", address: adminAddress, ...guarded }];
}

/** How others can read the tokens that are sent to an address; `undefined` if they cannot. */
function exposureAt(address: string, hasProxy = false): string | undefined {
  if (!/^(http|ws):/.test(address) || isLocalAddress(address)) return undefined;
  return hasProxy ? `${IN_CLEAR_TEXT}. Let only the proxy reach it, over a network that you trust` : IN_CLEAR_TEXT;
}

function isLocalAddress(address: string): boolean {
  return isOnLoopback(address) || namesThisMachine(address.split("/")[2]);
}

/** Describes an endpoint for which the settings give no keys or users. */
function withoutCredentials(endpoints: Endpoints, credential: string): Pick<Endpoint, "needs" | "open"> {
  return endpoints.admitsAnonymous
    ? { open: callsOf(endpoints) }
    : { needs: `${credential}, and the settings list none` };
}

/** What a caller without credentials can do at an endpoint that admits it. */
function callsOf({ program, isDev }: Endpoints): string {
  const guard = guardOf(program.stateMachine);
  const condition = program.authorize === undefined ? "" : ", if authorize admits it";
  if (guard === undefined) return `make every call and take every job${condition}`;
  if (isDev && program.devClaims !== undefined) return `${WITH_CLAIMS} of the option devClaims${condition}`;
  if (program.claims !== undefined) return `${WITH_CLAIMS} that the program's function claims gives it${condition}`;
  return admitsAnonymous(guard) ? `${WITH_CLAIMS} that the service's function caller gives it${condition}` : NOTHING;
}

/** Whether the rules may admit an anonymous caller. A rule that fails now counts as admitting, because it may pass later. */
function admitsAnonymous(guard: Guard): boolean {
  try {
    return guard.refusal(parseCallerContext(""), []) === undefined;
  } catch {
    return true;
  }
}

const IN_CLEAR_TEXT = ". Other machines can reach this port without TLS, so tokens arrive in clear text";
const UNNOTICED_PROXY = ". So can everybody who reaches a proxy that adds no header such as X-Forwarded-For";
const WITH_CLAIMS = "call with the claims";
const NOTHING = "connect, but the service admits no caller without claims";
const OWN_ROUTES = "call the program's public routes and onRequest";
