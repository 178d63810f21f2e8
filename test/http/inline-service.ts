import { rmSync } from "node:fs";
import { join } from "node:path";
import type { ApiDefinition } from "hawser/http";
import type { StateMachine } from "hawser/server";
import { type Handlers, type ServiceDefinition, service } from "hawser/service";
import { type AnyCodec, type AnyTypes, writeService } from "../support/build-service.ts";

/** A service whose schema is a text of its test. */
export interface InlineService {
  readonly api: ApiDefinition;
  readonly clientCodec: AnyCodec;
  stateMachine(handlers: Handlers<AnyTypes<never>>): StateMachine;
}

export async function inlineService(schema: string): Promise<InlineService> {
  const folder = writeService(schema);
  try {
    const { api } = await import(join(folder, "http.ts"));
    const { clientCodec } = await import(join(folder, "codec.ts"));
    const definition: ServiceDefinition<AnyTypes<never>> = api.definition;
    return { api, clientCodec, stateMachine: (handlers) => service(definition, handlers) };
  } finally {
    rmSync(folder, { recursive: true });
  }
}
