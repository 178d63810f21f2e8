import type { MemberEffect } from "./member-events.ts";

/**
 * The effects that remain once the state's disk has failed. A handler may have turned the error into an answer or a row, so
 * no frame, answer, entry, note or snapshot may follow. Clients send their calls again, to a member with an intact state.
 */
export function afterFault(effects: readonly MemberEffect[], error: Error): MemberEffect[] {
  return effects.flatMap((effect): MemberEffect[] => {
    switch (effect.type) {
      case "answer":
        return [{ ...effect, outcome: { error } }];
      case "request":
        return [effect.request.type === "closeListener" ? effect : { ...effect, request: { type: "reject", error } }];
      case "report":
        return effect.report.type === "failed" ? [{ ...effect, report: { type: "failed", error } }] : [];
      case "awaitTurn":
      case "abandonSnapshot":
      case "stopped":
        return [effect];
      default:
        return [];
    }
  });
}
