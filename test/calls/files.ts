import { once } from "node:events";
import type { CallClientOptions, CallServerOptions, RefusalOptions } from "hawser/calls";
import { type Kind, type Place, reporter } from "./connections.ts";
import { type RequestClient, type RequestHandlers, type RequestTypes, requestCalls } from "./generated/files/calls.ts";

export type FilesOptions = CallServerOptions & RefusalOptions<RequestTypes>;

export const files: RequestHandlers = {
  size: (_, { version }) => ({ type: "Sized", size: version }),
  async put(_, chunks) {
    let size = 0;
    for await (const { data } of chunks) size += data.length;
    return { type: "Sized", size };
  },
  *get({ name }) {
    for (const [index, letter] of [...name].entries()) {
      yield { type: "Piece", data: Buffer.from(letter), done: index === name.length - 1 };
    }
  },
  async *copy(_, chunks) {
    for await (const { data, done } of chunks) yield { type: "Piece", data, done };
  },
  async *watch({ name }, { signal }) {
    yield { type: "Changed", name };
    if (!signal.aborted) await once(signal, "abort");
  },
  login: () => ({ type: "Sized", size: 0 }),
  erase: () => ({ type: "Sized", size: 0 }),
  Touch() {},
  Log() {},
};

interface Started {
  readonly place: Place<RequestTypes>;
  readonly server: { close(): Promise<void> };
  readonly reports: string[];
  readonly client: RequestClient;
}

export async function startFiles(
  kind: Kind,
  handlers: Partial<RequestHandlers> = {},
  options: FilesOptions = {},
  clientOptions: CallClientOptions<RequestTypes> = {},
): Promise<Started> {
  const place = await kind.place(requestCalls);
  const { reports, onError } = reporter();
  const server = await place.serve({ ...files, ...handlers }, { onError, ...options });
  return { place, server, reports, client: place.dial({ onError, ...clientOptions }) };
}

export function* chunksOf(count: number, size: number): Generator<{ type: "Chunk"; data: Uint8Array; done: boolean }> {
  for (let index = 0; index < count; index++) {
    yield { type: "Chunk", data: new Uint8Array(size).fill(index), done: index === count - 1 };
  }
}
