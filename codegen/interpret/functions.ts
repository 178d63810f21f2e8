import { crc32 } from "node:zlib";
import { checksumAlgorithm, checksumIdentity } from "../model/checksums.ts";
import { checksumOf } from "./checksums.ts";

/** A function of a schema's custom module that computes a number or bytes from other bytes. */
export type Checksum = (bytes: Uint8Array) => number | bigint | Uint8Array;

/** A type of a schema's custom module. The runtime has the same interface with its docs: runtime/wire/own-type.ts. */
export interface OwnType {
  read(frame: Uint8Array, start: number, end: number): { readonly value: unknown; readonly end: number };
  sizeMax(value: unknown): number;
  write(
    value: unknown,
    target: Uint8Array,
    start: number,
    frame: { readonly start: number; readonly memory: Map<string, number> },
  ): number;
}

/** What a schema's custom module exports. */
export type OwnFunctions = Readonly<Record<string, unknown>>;

export function ownType(functions: OwnFunctions, name: string): OwnType {
  const found = functions[name];
  if (isOwnType(found)) return found;
  throw new Error(`the functions of the schema have no type ${name}, with read, sizeMax and write`);
}

/** Looks up a checksum by name, among the built-in ones or the schema's custom functions. */
export function checksum(functions: OwnFunctions, name: string): Checksum {
  if (checksumIdentity(name) === "crc32") return crc32;
  const algorithm = checksumAlgorithm(name);
  if (algorithm !== undefined) return (bytes) => checksumOf(algorithm, bytes);
  const found = functions[name];
  if (isChecksum(found)) return found;
  throw new Error(`the functions of the schema have no function ${name}`);
}

function isOwnType(found: unknown): found is OwnType {
  if (typeof found !== "object" || found === null) return false;
  return ["read", "sizeMax", "write"].every((name) => typeof Reflect.get(found, name) === "function");
}

function isChecksum(found: unknown): found is Checksum {
  return typeof found === "function";
}
