import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { compilers } from "../compilers.ts";
import { bopOf } from "../many-messages/bop.ts";
import type { Model } from "../many-messages/model.ts";
import { protoOf } from "../many-messages/proto.ts";
import { yamlOf } from "../many-messages/yaml.ts";

/** Writes and compiles a schema, and returns the path of a client. */
type CompileClient = (model: Model, folder: string) => Promise<string>;

/** The libraries that have a compiler. */
export const clientCompilers: Readonly<Record<string, CompileClient | undefined>> = {
  hawser: (model, folder) => compileHawser(model, folder, 1),
  "hawser-two-versions": (model, folder) => compileHawser(model, folder, 2),
  protobufjs: compileProtobufjs,
  "protobuf-es": compileProtobufEs,
  bebop: compileBebop,
};

/** Compiles one version of the protocol, as for the other libraries, or two. */
async function compileHawser(model: Model, folder: string, versions: 1 | 2): Promise<string> {
  await compilers.hawser(write(folder, "trade.yaml", yamlOf(model, versions)), join(folder, "trade.js"));
  return write(
    folder,
    "client.js",
    'export { decodeServerMessage as decode, encodeClientMessage as encode } from "./trade.js";\n',
  );
}

async function compileProtobufjs(model: Model, folder: string): Promise<string> {
  await compilers.protobufjs(write(folder, "trade.proto", protoOf(model)), join(folder, "trade.js"));
  return write(
    folder,
    "client.js",
    `import { trade } from "./trade.js";
export const encode = (message) => trade.ClientMessage.encode(message).finish();
export const decode = (frame) => trade.ServerMessage.decode(frame);
`,
  );
}

async function compileProtobufEs(model: Model, folder: string): Promise<string> {
  await compilers["protobuf-es"](write(folder, "trade.proto", protoOf(model)), join(folder, "trade.js"));
  return write(
    folder,
    "client.js",
    `import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { ClientMessageSchema, ServerMessageSchema } from "./trade.js";
export const encode = (message) => toBinary(ClientMessageSchema, message);
export const decode = (frame) => fromBinary(ServerMessageSchema, frame);
`,
  );
}

async function compileBebop(model: Model, folder: string): Promise<string> {
  await compilers.bebop(write(folder, "trade.bop", bopOf(model)), join(folder, "trade.js"));
  return write(
    folder,
    "client.js",
    `import { BebopView } from "bebop";
import { ClientMessage, ServerMessage } from "./trade.js";
const view = BebopView.getInstance();
export const encode = (message) => ClientMessage.encode(message);
export function decode(frame) {
  view.startReading(frame);
  return ServerMessage.readFrom(view);
}
`,
  );
}

function write(folder: string, name: string, text: string): string {
  mkdirSync(folder, { recursive: true });
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}
