import { InvalidArgumentError } from "../../protocol/shared/errors.ts";

/**
 * A step over a table without rows never runs, but its function may be required: a rollback needs a `down`. A function that
 * uses its row or a table was written in the belief that it runs, so it is called once with stand-ins that notice any use.
 */
export function refuseIdleStep(step: AnyStep | undefined, name: string, reason: string): void {
  if (step === undefined || !usesRows(step)) return;
  throw new InvalidArgumentError(
    `${name} would never run, because the table ${reason} and has no rows: make it an empty function, and move its code to a migration of the table that has the rows`,
  );
}

type AnyStep = (row: never, context: never) => unknown;

function usesRows(step: AnyStep): boolean {
  let isUsed = false;
  const use = () => {
    isUsed = true;
    throw new Error("the step has no rows");
  };
  const standIn = new Proxy({}, { get: use, has: use, ownKeys: use });
  try {
    const result = step(standIn as never, { tables: standIn, before: standIn } as never);
    if (result === standIn) return true;
    // An async step rejects when it uses a stand-in, and an unhandled rejection would end the process.
    if (result instanceof Promise) result.catch(() => {});
  } catch {
    // A function may also throw to say that it must never run.
  }
  return isUsed;
}
