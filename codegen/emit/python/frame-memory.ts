import type { Step } from "../../model/model.ts";
import { usesFunctions } from "../../plan/uses-functions.ts";
import type { Context } from "./codec-module.ts";

/** `, memory` for a value that needs the state which custom functions share within a frame. */
export function memoryArgument(step: Step, { version }: Pick<Context, "version">): string {
  return usesFunctions(step, version) ? ", memory" : "";
}

/** The parameter that receives the state which custom functions share within a frame. */
export function memoryParameter(step: Step, { version }: Context): string[] {
  return usesFunctions(step, version) ? ["memory: dict[str, int]"] : [];
}
