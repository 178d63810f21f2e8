import { Buffer } from "node:buffer";
import { Encoder } from "cbor-x";
import type { ClientMessage, ClientRequest, ServerMessage } from "hawser/protocol";
import type { Family, Library } from "../library.ts";
import { type Fields, fieldsOf, messageOf, withFields } from "../plain.ts";

/** Sender and receiver share the structures of objects, which the documentation calls the fastest way. */
const encoder = new Encoder({ structures: [], maxSharedStructures: 64 });

const family: Family<ClientMessage & ServerMessage, Fields> = {
  prepare: own,
  encode: (message) => encoder.encode(message),
  decode: (frame) => encoder.decode(frame),
  restore: ({ type, ...fields }: { readonly type: string }) => messageOf(type, fields),
};

const batch: Family<readonly ClientRequest[], readonly Fields[]> = {
  prepare: (requests) => requests.map(own),
  encode: (requests) => encoder.encode(requests),
  decode: (frame) => encoder.decode(frame),
  restore: (decoded: readonly Fields[]) => decoded.map((fields) => messageOf("ClientRequest", fields)),
};

export const cborX: Library = {
  client: family as Family<ClientMessage>,
  server: family as Family<ServerMessage>,
  batch,
  ownsResult: true,
};

/**
 * Capabilities are a Map, because the names in it are data: the library would take the keys of an object for a part of its structure, and
 * leave them out of the frame. Payloads are Buffers, which the library writes as bytes without a tag.
 */
function own(message: ClientMessage | ServerMessage): Fields {
  return { type: message.type, ...withFields(fieldsOf(message), changes) };
}

const changes = {
  capabilities: (entries: object) => new Map(Object.entries(entries)),
  payload: Buffer.from,
  result: Buffer.from,
};
