import { byteCount } from "../../codegen/model/max-size.ts";
import { CommandError, listItems } from "../command.ts";

/** The options with which `decode` and `try` read traffic. */
export const trafficOptions = {
  family: { type: "string", multiple: true },
  client: { type: "string", multiple: true },
  server: { type: "string", multiple: true },
  port: { type: "string", multiple: true },
  "length-prefix": { type: "string" },
  "max-size": { type: "string" },
  raw: { type: "boolean" },
} as const;

export const trafficOptionsHelp = `  --family NAME,…      the family of the frames; of several, the first that reads a frame counts (default: all)
  --client NAME,…      the family of what clients send, in place of --family
  --server NAME,…      the family of what servers send; a direction without a family is left out
  --port N,…           the port of the server; other traffic is left out (default: all of TCP and UDP)
  --length-prefix N    in a stream, N bytes before each frame have its length, big-endian (default for TCP, if the
                       frames do not say where they end: 2, as in DNS)
  --max-size SIZE      the largest frame of a stream, such as 16MiB (default: the schema's maxSize, or 64MiB)
  --raw                the input is a raw stream, even if it begins like another kind of file`;

export interface TrafficOptions {
  readonly family: readonly string[] | undefined;
  readonly client: readonly string[] | undefined;
  readonly server: readonly string[] | undefined;
  readonly ports: readonly number[];
  readonly prefixBytes: PrefixBytes | undefined;
  readonly maxSize: number | undefined;
  readonly isRaw: boolean;
}

export type PrefixBytes = 1 | 2 | 3 | 4;

type Values = Partial<
  Record<"family" | "client" | "server" | "port", readonly string[] | undefined> &
    Record<"length-prefix" | "max-size", string | undefined> & { raw: boolean | undefined }
>;

export function parseTrafficOptions(values: Values): TrafficOptions {
  return {
    family: listItems(values.family),
    client: listItems(values.client),
    server: listItems(values.server),
    ports: (listItems(values.port) ?? []).map((port) => wholeNumber("--port", port, 0, 65_535)),
    prefixBytes: parsePrefix(values["length-prefix"]),
    maxSize: parseSize(values["max-size"]),
    isRaw: values.raw === true,
  };
}

export function parsePrefix(text: string | undefined): PrefixBytes | undefined {
  return text === undefined ? undefined : (wholeNumber("--length-prefix", text, 1, 4) as PrefixBytes);
}

function wholeNumber(option: string, text: string, min: number, max: number): number {
  if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
  throw new CommandError(`${option} is a number from ${min} to ${max}, not ${JSON.stringify(text)}`);
}

function parseSize(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (byteCount(text) > 0) return byteCount(text);
  throw new CommandError(`--max-size is a size such as 4096 or 16MiB, not ${JSON.stringify(text)}`);
}
