/** The client with which a route calls the service in the name of its request's sender. */
import type { ClientCodec } from "../../client/codec.ts";
import { shortText } from "../../client/options.ts";
import { methodsOf, type ServiceCalls, type ServiceClient } from "../../client/service-client.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { checkKeys } from "../../shared/shell/check-options.ts";

/** The commands and queries of a generated `Client`, without watches. The only option is a command's `idempotencyKey`. */
export type CallerClient<Client> = {
  readonly [Name in Exclude<keyof Client, keyof ServiceClient<ClientCodec>>]: Client[Name] extends (
    ...parameters: infer Given
  ) => infer Answer
    ? (
        ...parameters: [
          ...(undefined extends Given[0] ? [args?: Given[0]] : [args: Given[0]]),
          ...(Client[Name] extends { readonly watch: unknown } ? [] : [options?: CallerOptions]),
        ]
      ) => Answer
    : never;
};

/** Options of a command that a route sends as its caller. */
export interface CallerOptions {
  /** Like the option of `submit`. The key belongs to the caller, as one that it sends to the HTTP API does. */
  readonly idempotencyKey?: string | undefined;
}

/**
 * For the generated `server.ts`, which exports this function with the service's own types. Checks the sender of a route's request
 * as the HTTP API does, and resolves with a client that calls in the sender's name.
 */
export async function asCaller<Client>(request: Request): Promise<CallerClient<Client>> {
  const open: (() => Promise<object>) | undefined = Reflect.get(Object(request), OPEN_CLIENT);
  if (open === undefined)
    throw new InvalidArgumentError("asCaller needs the Request that a route received, not a copy");
  return (await open()) as CallerClient<Client>;
}

/** The calls of a sender whom the HTTP API, or the test kit, has admitted. */
export interface SenderCalls {
  submit(command: Call, options: CallerOptions): Promise<unknown>;
  query(query: Call): Promise<unknown>;
}

interface Call {
  readonly type: string;
}

/** Lets `asCaller` take this request. `admit` runs at most once, because a token may be valid for one check only. */
export function offerCaller(
  request: Request,
  calls: ServiceCalls<ClientCodec>,
  admit: () => Promise<SenderCalls>,
): void {
  function clientOf(sender: SenderCalls): object {
    const verbs = {
      submit: (command: Call, options?: CallerOptions) => submit(sender, request.method, command, options),
      query: (query: Call) => sender.query(query),
      watch: refuseWatch,
      subscribe: refuseWatch,
    };
    return methodsOf(verbs, { ...calls, subscribePages: refuseWatch });
  }
  let opened: Promise<object> | undefined;
  const open = () => {
    opened ??= admit().then(clientOf);
    return opened;
  };
  Object.defineProperty(request, OPEN_CLIENT, { value: open, configurable: true });
}

async function submit(sender: SenderCalls, method: string, command: Call, options: CallerOptions = {}) {
  checkKeys(options, ["idempotencyKey"], "the options of a command as the caller");
  // A link on any site makes a browser send such a request with the user's cookies, and without an origin to check.
  if (SAFE_METHODS.includes(method))
    throw new InvalidArgumentError(`a request by ${method} cannot send ${command.type} as its caller: use POST`);
  return sender.submit(command, { idempotencyKey: shortText("idempotencyKey", options.idempotencyKey, 1) });
}

function refuseWatch(): never {
  throw new InvalidArgumentError(
    "asCaller has no watches: let the caller watch through the HTTP API or its own client",
  );
}

/** A program and its generated code may come from two copies of the package. */
const OPEN_CLIENT = Symbol.for("hawser.asCaller");
const SAFE_METHODS = ["GET", "HEAD", "OPTIONS"];
