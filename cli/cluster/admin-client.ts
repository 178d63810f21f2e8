import { type IncomingMessage, request as requestHttp } from "node:http";
import { request as requestHttps } from "node:https";
import { setTimeout as delay } from "node:timers/promises";
import type { LeaderAnswer } from "../../runtime/operations/admin/answers.ts";
import { CommandError, usageError } from "../command.ts";
import { describeStore } from "../describe.ts";
import { escaped } from "../store/log-lines.ts";
import { refuseClearText, secretIn, secretOfServer } from "../store/store-options.ts";

/** The options of the commands that ask a service's admin endpoints, for `parseOptions`. */
export const operatorOptions = { "token-file": { type: "string" }, timeout: { type: "string" } } as const;

/** The lines of a command's help for `operatorOptions`. */
export const operatorUsage = `  --token-file FILE   the file with the endpoint's operatorToken. Default: the variable HAWSER_OPERATOR_TOKEN
  --timeout SECONDS   how long the leader may send nothing. Default: 300`;

/** The admin endpoint of the member that leads. Its methods throw a CommandError unless the answer has the status 200. */
export interface Leader {
  readonly memberId: string;
  /** The endpoints of the members that have answered, by their names. */
  readonly endpoints: ReadonlyMap<string, URL>;
  /** False only with the option `orFollower`. */
  readonly isLeader: boolean;
  readonly isRetired: boolean;
  /** The newest version of the state machine that the code of any member has; 0 if no member has reported one. */
  readonly newestVersion: number;
  /** The version of the state machine that was active when the member was found. */
  readonly version: number | undefined;
  /** Why some endpoints have not said to which store they belong. */
  readonly problems: readonly string[];
  /** For answers of any length. A request with a body is a POST. */
  read(path: string, body?: string): Promise<AsyncIterable<Uint8Array>>;
  get(path: string): Promise<Readonly<Record<string, unknown>>>;
  post(path: string, body?: string): Promise<Readonly<Record<string, unknown>>>;
}

/** An endpoint has answered with an error. */
export class Refusal extends CommandError {
  readonly status: number | undefined;
  readonly reason: string;
  /** The line of an admin command that was refused, from 0. */
  readonly position: number | undefined;

  constructor(
    { origin }: URL,
    status: number | undefined,
    { error, reason: ofProbe, position }: Readonly<Record<string, unknown>>,
  ) {
    const reason = escaped(String(error ?? ofProbe));
    super(`${origin} answers: ${reason}${HINTS[status ?? 0] ?? ""}`);
    this.status = status;
    this.reason = reason;
    this.position = typeof position === "number" ? position : undefined;
  }
}

/** An endpoint, and what it has said. */
type AskedMember = LeaderAnswer & { readonly endpoint: URL };

type OperatorValues = { readonly [Name in keyof typeof operatorOptions]?: string | undefined };

/**
 * Finds the leader among the endpoints, and waits for the end of an election. Throws a CommandError on failure, which
 * includes endpoints that belong to two different stores. With `orFollower` any member that serves will do if none of them
 * leads.
 */
export async function findLeader(
  command: string,
  urls: readonly string[],
  values: OperatorValues,
  { orFollower = false }: { readonly orFollower?: boolean } = {},
): Promise<Leader> {
  const endpoints = endpointsOf(command, urls);
  const token = tokenOf(values, "operatorToken");
  if (token === undefined)
    throw new CommandError("the operator's token is missing: set HAWSER_OPERATOR_TOKEN, or give --token-file");
  const timeoutMs = timeoutOf(values);
  const endsAt = performance.now() + ELECTION_MS;
  for (;;) {
    const outcomes = await askAll(endpoints, token, Math.min(timeoutMs, PROBE_MS));
    const members = outcomes.filter((outcome) => typeof outcome !== "string");
    assertOneStore(members);
    const [leader, ...others] = members.filter(leads);
    // A former leader soon learns who replaced it. A server of another cluster never does, so waiting would not help.
    const rival = others.find(
      ({ logId, memberId }) => !logId || logId !== leader?.logId || memberId !== leader.memberId,
    );
    const chosen = leader ?? members.find(({ phase }) => orFollower && phase === "serving");
    if (chosen !== undefined && rival === undefined) {
      const { endpoint, memberId, isLeader, isRetired } = chosen;
      const working = { endpoint, token, timeoutMs };
      const get = (path: string) => getJson(working, path);
      const post = async (path: string, body?: string) => jsonOf(await ask(working, "POST", path, body), endpoint);
      const problems = outcomes.filter((outcome) => typeof outcome === "string");
      return {
        memberId,
        endpoints: new Map(members.map((member) => [member.memberId, member.endpoint])),
        isLeader,
        isRetired,
        newestVersion: Math.max(0, ...members.map(({ newestVersion }) => newestVersion ?? 0)),
        version: chosen.version ?? undefined,
        problems,
        read: (path, body) => ask(working, body === undefined ? "GET" : "POST", path, body),
        get,
        post,
      };
    }
    const namesOther = ({ leader }: AskedMember) =>
      leader !== null && !members.some(({ memberId }) => memberId === leader);
    const lacksLeader = members.length === endpoints.length && members.every(namesOther);
    if (members.length === 0 || lacksLeader || performance.now() >= endsAt) {
      const problems = outcomes.map((outcome) => (typeof outcome === "string" ? outcome : roleOf(outcome))).join("; ");
      if (rival !== undefined) throw new CommandError(`${problems}: ${ONE_STORE}`);
      throw new CommandError(lacksLeader ? `${problems}: give the endpoints of all members` : problems);
    }
    await delay(250);
  }
}

/** The answer of each endpoint, or why there is none. An endpoint that hangs delays the result only briefly. */
async function askAll(
  endpoints: readonly URL[],
  token: string,
  timeoutMs: number,
): Promise<readonly (AskedMember | string)[]> {
  const stragglers = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  const outcomes = endpoints.map(async (endpoint): Promise<AskedMember | string> => {
    try {
      const body = await ask({ endpoint, token, timeoutMs, signal: stragglers.signal }, "GET", "api/leader");
      const answer = (await jsonOf(body, endpoint)) as Partial<LeaderAnswer>;
      if (typeof answer.isLeader !== "boolean") throw noEndpoint(endpoint);
      const member = { ...(answer as LeaderAnswer), endpoint };
      if (leads(member)) timer ??= setTimeout(() => stragglers.abort(), STRAGGLER_MS);
      return member;
    } catch (error) {
      return stragglers.signal.aborted ? `${endpoint.origin} does not answer in time` : (error as Error).message;
    }
  });
  return Promise.all(outcomes).finally(() => clearTimeout(timer));
}

/**
 * Whether the ids belong to different stores. A restored or moved store keeps its original's `storeId`, so the log ids are
 * compared if both sides have one.
 */
export function areOtherStores(one: StoreIds, other: StoreIds): boolean {
  if (one.logId && other.logId) return one.logId !== other.logId;
  return !!one.storeId && !!other.storeId && one.storeId !== other.storeId;
}

type StoreIds = Pick<LeaderAnswer, "logId" | "storeId">;

function assertOneStore(members: readonly AskedMember[]): void {
  for (const one of members) {
    const other = members.find((member) => areOtherStores(one, member));
    if (other === undefined) continue;
    const named = (member: AskedMember) => `${member.endpoint.origin} (${describeStore(member)})`;
    const isCopy = !!one.storeId && one.storeId === other.storeId;
    const kinship = isCopy ? ", of which one was restored or moved from the other" : "";
    throw new CommandError(`${named(one)} and ${named(other)} belong to two stores${kinship}: ${ONE_STORE}`);
  }
}

function leads({ phase, isLeader }: AskedMember): boolean {
  return phase === "serving" && isLeader;
}

function roleOf({ memberId, endpoint, phase, isLeader, leader }: AskedMember): string {
  const role = isLeader ? "leads" : leader === null ? "knows no leader" : `follows the leader ${leader}`;
  return `${memberId} at ${endpoint.origin} ${phase === "serving" ? role : `is ${phase}`}`;
}

interface Asking {
  readonly endpoint: URL;
  readonly token: string | undefined;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
}

/** Throws a CommandError unless the answer has the status 200. */
export async function getJson(asking: Asking, path: string): Promise<Readonly<Record<string, unknown>>> {
  return jsonOf(await ask(asking, "GET", path), asking.endpoint);
}

/** Redirects are not followed, because they would take the token along. */
async function ask(asking: Asking, method: string, path: string, sent?: string): Promise<AsyncIterable<Uint8Array>> {
  const { endpoint, token, timeoutMs: timeout, signal } = asking;
  if (token !== undefined) refuseClearText(endpoint, "the token");
  const send = endpoint.protocol === "https:" ? requestHttps : requestHttp;
  const headers = token === undefined ? {} : { Authorization: `Bearer ${token}` };
  const request = send(new URL(path, endpoint), { method, headers, timeout, agent: false, ...(signal && { signal }) });
  let silence: Error | undefined;
  request.on("timeout", () => {
    const outcome = method === "GET" ? "" : ". It may still carry out the request, so check hawser status";
    silence = new Error(`it has sent nothing for ${timeout / 1_000} s${outcome}`);
    request.destroy(silence);
  });
  const failure = (what: string, cause: NodeJS.ErrnoException) =>
    new CommandError(`${endpoint.origin} ${what}: ${(silence ?? cause).message.trim() || cause.code}`, { cause });
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request.on("response", resolve);
    request.on("error", (error) => reject(failure("does not answer", error)));
    request.end(sent);
  });
  async function* body(): AsyncGenerator<Uint8Array> {
    try {
      yield* response;
    } catch (error) {
      throw failure("closed the connection during its answer", error as Error);
    }
  }
  if (response.statusCode === 200) return body();
  const answer = await jsonOf(body(), endpoint).catch(() => ({ error: `the status ${response.statusCode}` }));
  if (response.statusCode === 404) throw noEndpoint(endpoint);
  throw new Refusal(endpoint, response.statusCode, answer);
}

async function jsonOf(body: AsyncIterable<Uint8Array>, endpoint: URL): Promise<Readonly<Record<string, unknown>>> {
  let bytes = Buffer.alloc(0);
  for await (const piece of body) {
    bytes = Buffer.concat([bytes, piece]);
    if (bytes.length > ANSWER_BYTES_MAX) throw noEndpoint(endpoint);
  }
  try {
    return { ...JSON.parse(bytes.toString()) };
  } catch {
    throw noEndpoint(endpoint);
  }
}

export function noEndpoint({ origin }: URL): CommandError {
  return new CommandError(
    `${origin} is not a hawser admin endpoint, or its version lacks this command: give the ADMIN_ADDRESS, by default http://127.0.0.1:7001`,
  );
}

/** The endpoints of a command line, each once. */
export function endpointsOf(command: string, urls: readonly string[]): readonly URL[] {
  if (urls.length === 0) {
    throw usageError(command, `${command} needs the URL of an admin endpoint`);
  }
  const given = urls.flatMap((list) => list.split(",")).map(endpointOf);
  return [...new Map(given.map((endpoint) => [endpoint.href, endpoint])).values()];
}

/** A path is kept, because a proxy may serve the endpoint under one. */
function endpointOf(text: string): URL {
  const url = URL.canParse(text) ? new URL(text.endsWith("/") ? text : `${text}/`) : undefined;
  if (url?.protocol === "http:" || url?.protocol === "https:") return url;
  throw new CommandError(`"${text}" is not the URL of an admin endpoint, such as http://127.0.0.1:7001`);
}

/** The token of `--token-file`, or that of the variables from which a server takes this setting. */
export function tokenOf(values: OperatorValues, setting: "adminToken" | "operatorToken"): string | undefined {
  const token = (secretIn("token-file", values["token-file"]) ?? secretOfServer(setting) ?? "").trim();
  if (/^[\x21-\x7e]*$/.test(token)) return token || undefined;
  throw new CommandError("the token must be one line of ASCII without spaces");
}

export function timeoutOf({ timeout = "300" }: OperatorValues): number {
  if (/^[1-9]\d{0,5}$/.test(timeout)) return Number(timeout) * 1_000;
  throw new CommandError(`--timeout is "${timeout}", it must be a whole number of seconds from 1`);
}

const ONE_STORE = "give the endpoints of one store only";
const PROBE_MS = 10_000;
/** How long the other endpoints may take after the leader has answered. */
const STRAGGLER_MS = 2_000;
const ELECTION_MS = 10_000;
const ANSWER_BYTES_MAX = 1024 * 1024;

const HINTS: Readonly<Record<number, string>> = {
  401: ". This command takes it from HAWSER_OPERATOR_TOKEN or --token-file",
};
