import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClientCodec } from "hawser/client";
import type { ApiDefinition } from "hawser/http";
import type { Message, ServiceDefinition } from "hawser/service";
import { generate } from "../../codegen/generate.ts";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import { loadSchema } from "../../codegen/schema/load.ts";

/** A message of a schema that the compiler does not know. */
export type AnyMessage = Message & Readonly<Record<string, unknown>>;

type AnyFlow = { ask: AnyMessage; answer: AnyMessage };

/** The types of a service whose schema is a text in a test. */
export type AnyTypes<Table extends string, Index extends string = never, Timer extends string = never> = {
  commands: Record<string, AnyFlow>;
  queries: Record<string, AnyFlow>;
  work: Record<string, AnyFlow>;
  tables: Record<Table, { row: Record<string, unknown>; key: unknown[]; indexes: Record<Index, unknown[]> }>;
  timers: Record<Timer, unknown>;
  serverRequest: AnyMessage;
};

type Encoder = { encode(message: AnyMessage): Uint8Array };
type Decoder = { decode(frame: Uint8Array): AnyMessage };

export interface AnyCodec extends ClientCodec {
  readonly command: Encoder;
  readonly result: Decoder;
  readonly query: Encoder;
  readonly queryResult: Decoder;
  readonly serverRequest: Decoder;
  readonly work: Decoder;
  readonly workResult: Encoder;
}

export interface BuiltService<Types extends AnyTypes<never>> {
  readonly definition: ServiceDefinition<Types>;
  readonly api: ApiDefinition;
  clientCodec(version?: number): AnyCodec;
}

/** Generates the files of a schema whose frames have versions, and loads them. */
export async function buildService<Types extends AnyTypes<never>>(schema: string): Promise<BuiltService<Types>> {
  const folder = writeService(schema);
  try {
    const { definition } = await import(join(folder, "service.ts"));
    const { clientCodec } = await import(join(folder, "codec.ts"));
    const { api } = existsSync(join(folder, "http.ts")) ? await import(join(folder, "http.ts")) : { api: undefined };
    return { definition, api, clientCodec };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Generates the files of a schema into a new folder, which the caller removes. */
export function writeService(schema: string): string {
  const loaded = loadSchema(schema, "schema.yaml");
  if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
  const options = { wireImport: "hawser/wire", importExtension: ".ts", sourceName: "schema.yaml" } as const;
  const files = generate(loaded.document, { ...options, emit: ["typescript"] });
  const folder = mkdtempSync(join(import.meta.dirname, "../tmp-"));
  for (const { name, text } of files) writeFileSync(join(folder, name), text);
  return folder;
}
