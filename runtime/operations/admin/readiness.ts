import type { Problem } from "../monitoring/problems.ts";
import type { Readiness } from "./answers.ts";

/** What a probe learns of a member's problems. It needs no token, so most problems appear only with their names. */
export function readinessOf(problems: readonly Problem[]): Readiness {
  const reason = problems.find(({ severity }) => severity === "unready")?.text;
  const problem = problems.find(({ severity }) => severity === "impaired")?.text;
  const others = problems.filter(({ severity }) => severity === "impaired" || severity === "problem");
  return {
    ready: reason === undefined,
    reason: reason ?? null,
    ...(problem !== undefined && { problem }),
    ...(others.length > 0 && { problems: [...new Set(others.map(({ name }) => name))] }),
  };
}
