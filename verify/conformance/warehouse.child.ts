/** The template's server without its own worker, which would take the jobs from the workers under test. */
import { run } from "../../templates/typescript/src/generated/server.ts";
import { warehouse } from "../../templates/typescript/src/warehouse.ts";

await run(warehouse());
