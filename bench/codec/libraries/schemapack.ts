import { Buffer } from "node:buffer";
import type { ClientMessage, ClientRequest, ServerMessage } from "hawser/protocol";
import schemapackModule from "schemapack";
import type { Family, Library } from "../library.ts";
import { clientTypes, type Fields, fieldsOf, messageOf, reasonNumber, serverTypes, withFields } from "../plain.ts";

/**
 * The library has no 64-bit integers, unions, maps or optional fields. So times and ids are doubles, nonces are bytes, capabilities are a
 * list of pairs, and an absent leader is an empty text. As its documentation advises, the first byte says which message follows: its key
 * comes first in the order of the alphabet.
 */
const fieldTypes: Readonly<Record<string, unknown>> = {
  capabilities: [{ name: "string", value: "string" }],
  nonce: "buffer",
  sessionId: "string",
  correlationId: "string",
  leaderId: "string",
  timestamp: "float64",
  createdAt: "float64",
  requestId: "float64",
  lowestPendingRequestId: "float64",
  payload: "buffer",
  result: "buffer",
  reason: "uint8",
};

const fieldNames: Readonly<Record<string, readonly string[]>> = {
  CreateSession: ["capabilities", "nonce"],
  ContinueSession: ["sessionId", "nonce"],
  KeepAlive: ["timestamp"],
  ClientRequest: ["requestId", "lowestPendingRequestId", "payload", "createdAt"],
  ServerRequestAck: ["requestId"],
  CloseSession: ["reason"],
  ConnectionClosed: [],
  Query: ["correlationId", "payload", "createdAt"],
  SessionCreated: ["sessionId", "nonce"],
  SessionContinued: ["nonce"],
  SessionRejected: ["reason", "nonce", "leaderId"],
  SessionClosed: ["reason", "leaderId"],
  KeepAliveResponse: ["timestamp"],
  ClientResponse: ["requestId", "result"],
  ServerRequest: ["requestId", "payload", "createdAt"],
  RequestError: ["requestId", "reason"],
  QueryResponse: ["correlationId", "result"],
};

const batchSchema = schemapackModule.build([fieldsFor("ClientRequest")]);

const batch: Family<readonly ClientRequest[], readonly Fields[]> = {
  prepare: (requests) => requests.map(own),
  encode: (requests) => batchSchema.encode(requests),
  decode: (frame) => batchSchema.decode(frame),
  restore: (decoded: readonly Fields[]) => decoded.map((fields) => messageOf("ClientRequest", fields)),
};

export const schemapack: Library = {
  client: familyOf<ClientMessage>(clientTypes),
  server: familyOf<ServerMessage>(serverTypes),
  batch,
  ownsResult: true,
};

function familyOf<Message extends ClientMessage | ServerMessage>(
  types: readonly Message["type"][],
): Family<Message, { readonly _type: number }> {
  const schemas = types.map((type) => schemapackModule.build({ _type: "uint8", ...fieldsFor(type) }));
  return {
    prepare: (message) => ({ _type: types.indexOf(message.type), ...own(message) }),
    encode: (message) => schemas[message._type]!.encode(message),
    decode: (frame) => schemas[frame[0]!]!.decode(frame),
    restore({ _type, ...fields }: { readonly _type: number; readonly [name: string]: unknown }) {
      const { leaderId } = fields;
      const restored = withFields(fields, {
        nonce: (nonce: Buffer) => nonce.readBigInt64BE(),
        capabilities: (pairs: readonly { readonly name: string; readonly value: string }[]) =>
          new Map(pairs.map(({ name, value }) => [name, value])),
      });
      return messageOf(types[_type] ?? "nothing", leaderId === "" ? { ...restored, leaderId: undefined } : restored);
    },
  };
}

function fieldsFor(type: string): Readonly<Record<string, unknown>> {
  return Object.fromEntries((fieldNames[type] ?? []).map((name) => [name, fieldTypes[name]]));
}

function own(message: ClientMessage | ServerMessage): Fields {
  const fields = withFields(fieldsOf(message), {
    payload: Buffer.from,
    result: Buffer.from,
    nonce(nonce: bigint) {
      const bytes = Buffer.alloc(8);
      bytes.writeBigInt64BE(nonce);
      return bytes;
    },
    capabilities: (map: object) => Object.entries(map).map(([name, value]) => ({ name, value })),
    reason: () => reasonNumber(message),
  });
  return fieldNames[message.type]?.includes("leaderId") ? { leaderId: "", ...fields } : fields;
}
