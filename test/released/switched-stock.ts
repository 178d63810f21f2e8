import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ApiDefinition } from "hawser/http";
import type { ServiceDefinition } from "hawser/service";
import { buildService } from "../support/build-service.ts";
import type { Types } from "./programs/stock/generated/service.ts";

/** Generates the service `stock` anew, with system tables from this version on. */
export async function switchedStock(
  since: number,
): Promise<{ readonly definition: ServiceDefinition<Types>; readonly api: ApiDefinition }> {
  const schema = readFileSync(join(import.meta.dirname, "programs/stock/stock.yaml"), "utf8");
  const { definition, api } = await buildService(`${schema}\nsystemTables: { since: ${since} }\n`);
  return { definition: definition as unknown as ServiceDefinition<Types>, api };
}
