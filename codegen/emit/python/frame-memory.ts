import type { Step } from "../../model/model.ts";
import { usesFunctions } from "../packages/uses-functions.ts";
import type { Surroundings } from "./codec-module.ts";

/** `, memory` for a value that needs what the schema's own functions remember about the frame. */
export function memoryArgument(step: Step, { version }: Pick<Surroundings, "version">): string {
  return usesFunctions(step, version) ? ", memory" : "";
}

/** The parameter for it. */
export function memoryParameter(step: Step, { version }: Surroundings): string[] {
  return usesFunctions(step, version) ? ["memory: dict[str, int]"] : [];
}
