import { type Client, connect, type WorkHandlers } from "hawser/client";
import { clientCodec } from "./generated/codec.ts";
import type { QueryResultMessage } from "./generated/messages.ts";

type Codec = ReturnType<typeof clientCodec>;
type Members = Readonly<Record<string, string>>;

/** A client of the service, in version 1 of its schema unless it is given another. */
export function clientOf(members: Members, version: 1 | 2 = 1): Promise<Client<Codec>> {
  return connect({ members, codec: clientCodec(version) });
}

export function workerOf(members: Members, jobs: WorkHandlers<Codec>): Promise<Client<Codec>> {
  return connect({ members, codec: clientCodec(1), jobs });
}

export function rowsOf(client: Client<Codec>): Promise<QueryResultMessage> {
  return client.query({ type: "Look" });
}

/** Posts JSON as the user `name`, whose token is its name. */
export function post(url: string, name: string, body?: object, key?: string): Promise<Response> {
  const headers = { authorization: `Bearer ${name}`, "content-type": "application/json" };
  const init = { method: "POST", headers: { ...headers, ...(key && { "idempotency-key": key }) } };
  return fetch(url, { ...init, body: JSON.stringify(body) ?? null });
}
