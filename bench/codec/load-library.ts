import type { Library } from "./library.ts";

/** Loads each library. A process only loads the one that it measures. */
export const libraries: Readonly<Record<LibraryName, () => Promise<Library>>> = {
  hawser: async () => (await import("./libraries/hawser.ts")).hawser,
  "hawser-into": async () => (await import("./libraries/hawser.ts")).hawserInto,
  handwritten: async () => (await import("./libraries/handwritten.ts")).handwritten,
  protobufjs: async () => (await import("./libraries/protobufjs.ts")).protobufjs,
  "protobuf-es": async () => (await import("./libraries/protobuf-es.ts")).protobufEs,
  avsc: async () => (await import("./libraries/avsc.ts")).avsc,
  msgpackr: async () => (await import("./libraries/msgpackr.ts")).msgpackr,
  schemapack: async () => (await import("./libraries/schemapack.ts")).schemapack,
  bebop: async () => (await import("./libraries/bebop.ts")).bebop,
  "compact-encoding": async () => (await import("./libraries/compact-encoding.ts")).compactEncoding,
  json: async () => (await import("./libraries/json.ts")).json,
};

export type LibraryName =
  | "hawser"
  | "hawser-into"
  | "handwritten"
  | "protobufjs"
  | "protobuf-es"
  | "avsc"
  | "msgpackr"
  | "schemapack"
  | "bebop"
  | "compact-encoding"
  | "json";

export const libraryNames: readonly LibraryName[] = Object.keys(libraries) as LibraryName[];
