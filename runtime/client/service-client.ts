/** What the generated `client.ts` of a service in the short form needs. Programs call `connect` of that file. */
import { wrongOption } from "../protocol/shared/option-errors.ts";
import { describe } from "../shared/shell/check-options.ts";
import { type WebSocketOptions, webSocket } from "../transport/websocket/client.ts";
import { type Removals, withoutRemoved } from "../wire/json/converted-values.ts";
import { type Client, connect } from "./client.ts";
import type { ClientCodec } from "./codec.ts";
import type { ConnectOptions } from "./options.ts";
import type { subscribePages } from "./pages.ts";
import type { WorkerOptions } from "./worker.ts";

/**
 * The address of a server, or those of a cluster's members: `tcp://host:7000`, `wss://host/hawser`, or the address of the HTTP
 * API, such as `https://host`.
 */
export type ServiceUrl = string | readonly string[];

/** The options of `connect` in hawser/client, and a token. `renewSession` and `consistentWatches` are true by default. */
export type ServiceClientOptions<Codec extends ClientCodec> = Omit<ConnectOptions<Codec>, "members" | "codec"> &
  WorkerOptions<Codec> &
  Pick<WebSocketOptions, "token" | "insecure">;

/** The members of a generated client besides its calls. They begin with `$`, so that no call's name can collide with them. */
export interface ServiceClient<Codec extends ClientCodec> extends AsyncDisposable {
  /** The client underneath, with `connectionState`, `pendingCallCount`, `status()`, its session and `drain()`. */
  readonly $client: Client<Codec>;
  /** Ends the session. */
  $close(): Promise<void>;
}

/** Connects, and adds a method for each call. */
export async function connectService<Codec extends ClientCodec>(
  url: ServiceUrl,
  calls: {
    readonly codec: Codec;
    readonly commands: readonly string[];
    readonly queries: readonly string[];
    readonly jobs: readonly string[];
    /** Passed only for a service with paged queries, so that the browser bundles of other services leave it out. */
    readonly subscribePages?: typeof subscribePages;
  },
  { token, insecure, ...options }: ServiceClientOptions<Codec> = {},
): Promise<ServiceClient<Codec>> {
  const addresses = [url].flat().map(addressOf);
  const isWeb = addresses.some((address) => address.startsWith("ws"));
  if (token !== undefined && (!isWeb || options.transport !== undefined))
    throw wrongOption("token", "needs a URL that begins with http or ws, and no transport. Over tcp://, use curve");
  checkJobTypes(options.jobs, calls.jobs);
  const client = await connect<Codec>({
    renewSession: true,
    consistentWatches: true,
    ...(isWeb && { transport: webSocket({ token, insecure }) }),
    ...options,
    members: Object.fromEntries(addresses.map((address, at) => [`url-${at + 1}`, address])),
    codec: calls.codec,
  });
  return withMethods(client, calls);
}

/** The names of a service's calls, and their codec. */
export type ServiceCalls<Codec extends ClientCodec> = Parameters<typeof connectService<Codec>>[1];

/** Throws `InvalidArgumentError` for a misspelt job type, whose worker would wait for ever. */
export function checkJobTypes(handlers: object | undefined, jobTypes: readonly string[]): void {
  const unknown = Object.keys(handlers ?? {}).find((type) => !jobTypes.includes(type));
  if (unknown !== undefined)
    throw wrongOption("jobs", `has ${unknown}, but the service's job types are: ${jobTypes.join(", ") || "none"}`);
}

export function withMethods<Codec extends ClientCodec>(
  client: Client<Codec>,
  calls: ServiceCalls<Codec>,
): ServiceClient<Codec> {
  const $close = () => client.close();
  return { ...methodsOf(client, calls), $client: client, $close, [Symbol.asyncDispose]: $close };
}

type Verb = "submit" | "query" | "watch" | "subscribe";

/** A method for each command and query. */
export function methodsOf(
  client: Record<Verb, (message: never, more: never) => unknown>,
  calls: ServiceCalls<ClientCodec>,
): object {
  const method = (verb: Verb, type: string) => (args?: object, more?: object) =>
    client[verb]({ ...args, type } as never, more as never);
  const live = (type: string) => ({
    watch: method("watch", type),
    subscribe: method("subscribe", type),
    pages: (args: object, listener: () => void) =>
      calls.subscribePages?.(client as Client, { ...args, type } as never, listener),
  });
  const methods = [
    ...calls.commands.map((type) => [type, method("submit", type)] as const),
    ...calls.queries.map((type) => [type, Object.assign(method("query", type), live(type))] as const),
  ];
  return Object.fromEntries(methods.map(([type, call]) => [type.charAt(0).toLowerCase() + type.slice(1), call]));
}

/** A server has its WebSocket at `/hawser`, beside its HTTP API. */
export function addressOf(url: unknown): string {
  if (typeof url !== "string" || /^[^/]*:\d+$/.test(url))
    throw wrongOption("url", `is ${describe(url)}, it must be a text such as "https://host" or "tcp://host:7000"`);
  return /^https?:/.test(url) ? `ws${url.slice("http".length).replace(/(?<=[^/])(\/hawser)?\/?$/, "")}/hawser` : url;
}

/**
 * Makes decoded messages match the client's release. Decoders return the fields of all releases, and an older server
 * can send values that this release has replaced.
 */
export function withCurrentShape<Codec extends ClientCodec>(codec: Codec, removals: Removals): Codec {
  const upTo = { fields: Number.POSITIVE_INFINITY, values: Number.POSITIVE_INFINITY };
  const parts = (["result", "queryResult", "work"] as const).flatMap((family) => {
    const part = codec[family];
    const decode = (frame: Uint8Array) => withoutRemoved(part?.decode(frame), removals, family, upTo);
    return part === undefined ? [] : [[family, { ...part, decode }]];
  });
  return { ...codec, ...Object.fromEntries(parts) };
}
