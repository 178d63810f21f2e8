import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

/** The generated module that contains etcd's messages, as a path from the root of the repository. */
export const etcdDefinitionModule = "runtime/storage/engine/etcd/client/generated/definition.ts";

/** Returns the text of this module. The engine reads no file of its own package, so that it works in a bundle. */
export function etcdDefinition(): string {
  // The loader's own version of the parser writes what the loader reads.
  const loader = createRequire(import.meta.url).resolve("@grpc/proto-loader");
  const { parse }: { parse(source: string): { readonly root: object } } = createRequire(loader)("protobufjs");
  const source = readFileSync(new URL("../runtime/storage/engine/etcd/client/etcd.proto", import.meta.url), "utf8");
  return `// Generated from etcd.proto by \`npm run codegen\`. Do not edit.

/** The services and messages of etcd.proto, for \`fromJSON\` of @grpc/proto-loader. */
export const etcdProto: object = ${JSON.stringify(parse(source).root)};
`;
}
