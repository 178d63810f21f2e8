import type { ClientMessage, ClientRequest, ServerMessage } from "hawser/protocol";
import { PbfReader, PbfWriter } from "pbf";
import * as generated from "../compiled/pbf.js";
import type { Family, Library } from "../library.ts";
import { type Fields, fieldsOf, messageOf, reasonNumber, withFields } from "../plain.ts";

/** All messages are written into this buffer. */
const buffer = new Uint8Array(64 * 1_024);

const client: Family<ClientMessage, object> = {
  prepare: oneOf,
  encode: (own) => encode(generated.writeClientMessage, own),
  decode: (frame) => generated.readClientMessage(new PbfReader(frame)),
  restore,
};

const server: Family<ServerMessage, object> = {
  prepare: oneOf,
  encode: (own) => encode(generated.writeServerMessage, own),
  decode: (frame) => generated.readServerMessage(new PbfReader(frame)),
  restore,
};

const batch: Family<readonly ClientRequest[], object> = {
  prepare: (requests) => ({ requests: requests.map((request) => inSnakeCase(fieldsOf(request))) }),
  encode: (own) => encode(generated.writeBatch, own),
  decode: (frame) => generated.readBatch(new PbfReader(frame)),
  restore: ({ requests }: { readonly requests: readonly Fields[] }) =>
    requests.map((request) => messageOf("ClientRequest", inCamelCase(request))),
};

export const pbf: Library = { client, server, batch, ownsResult: false };

function encode(write: (value: object, writer: PbfWriter) => void, value: object): Uint8Array {
  const writer = new PbfWriter(buffer);
  write(value, writer);
  return writer.finish();
}

function oneOf(message: ClientMessage | ServerMessage): object {
  const fields = withFields(fieldsOf(message), { nonce: bytesOf, reason: () => reasonNumber(message) });
  return { [snakeCase(message.type)]: inSnakeCase(fields) };
}

function restore<Message>(decoded: { readonly message?: string }): Message {
  const name = decoded.message ?? "nothing";
  const fields = inCamelCase(Reflect.get(decoded, name));
  return messageOf(camelCase(`_${name}`), withFields(withoutDefaults(fields), { nonce: numberOf }));
}

/** The library reads 64-bit integers as floating-point numbers. So nonces, which need all bits, are bytes. */
function bytesOf(nonce: bigint): Uint8Array {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigInt64(0, nonce);
  return bytes;
}

function numberOf(bytes: Uint8Array): bigint {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getBigInt64(0);
}

/** An absent leader is an empty text after decoding. */
function withoutDefaults(fields: Fields): Fields {
  return fields["leaderId"] === "" ? { ...fields, leaderId: undefined } : fields;
}

function inSnakeCase(fields: Fields): Fields {
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [snakeCase(name), value]));
}

function inCamelCase(fields: Fields): Fields {
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [camelCase(name), value]));
}

function snakeCase(name: string): string {
  return name.replaceAll(/[A-Z]/g, (letter, at) => (at === 0 ? "" : "_") + letter.toLowerCase());
}

function camelCase(name: string): string {
  return name.replaceAll(/_([a-z])/g, (_, letter: string) => letter.toUpperCase());
}
