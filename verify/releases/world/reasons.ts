/** The only reasons for which the service may refuse. Without them, a service that refuses everything would pass. */

import { type Edit, migrates, movesRows, reshapes } from "../history/edits.ts";
import type { Fields } from "../history/forms.ts";
import type { History } from "../history/history.ts";
import { REFUSED_AMOUNT, records, rowOf, slotNamed, type Table, tables, tableWith } from "../history/records.ts";
import { commands } from "../service/shop.ts";
import type { Caller } from "./callers.ts";
import type { Answer } from "./reference.ts";
import type { Code } from "./server-process.ts";
import type { World } from "./world.ts";

/** Whether a message has a field between two releases for which the author has written no way across. */
export function hasGap(history: History, record: string, from: number, to: number): boolean {
  const lacksWay = (edit: Edit) => edit.by === "migration" || edit.kind === "remove";
  return history.editsBetween(record, from, to).some(lacksWay);
}

/** Whether an `up` between two releases throws for one of these facts. */
export function isRefusedByUp(history: History, record: string, facts: Fields, from: number, to: number): boolean {
  const refusing = history.editsBetween(record, from, to).filter(({ refusesAmount }) => refusesAmount);
  return refusing.some(({ slot }) => facts[slot] === REFUSED_AMOUNT);
}

/** Whether a record loses or converts a field between two releases. Only the newer service can bridge that. */
export function isReshaped(history: History, record: string, from: number, to: number): boolean {
  return history.editsBetween(record, from, to).some(reshapes);
}

/** Whether a release would lose a fact other than a remark. */
export function isTooRich(history: History, record: string, facts: Answer, release: number): boolean {
  return (
    typeof facts !== "string" &&
    history.misfits(record, facts, release).some((slot) => slotNamed(slot).kind !== "remark")
  );
}

/** Whether a table may be locked, because the active release needs a field that the running code has removed. */
export function mayBeLocked({ history, deployment: { code, active } }: World, table: Table): boolean {
  return history.editsBetween(rowOf[table], active, code.release).some(({ kind }) => kind === "remove");
}

/** The oldest version that a release's code serves. One that runs the author's code upgrades at its start. */
export function oldestServed(history: History, { release, upgrade }: Code): number {
  // A migration's edit of a call needs no code.
  const needsCode = (edit: Edit) => edit.by === "conversion" || (migrates(edit) && tableWith(edit.slot) !== undefined);
  const runsCode = (edit: Edit) => edit.style === "versionChanged" || (edit.release === release && needsCode(edit));
  return upgrade === "manual" && !history.editsInCode(release).some(runsCode) ? Math.max(1, release - 1) : release;
}

/** Whether a release may be unable to run beside its predecessor. */
export function needsStop(history: History, release: number): boolean {
  return Object.keys(records).some((record) => isReshaped(history, record, release - 1, release));
}

/** The shop stores each field until a release drops it, so that release writes other rows than the log's digests describe. */
export function dropsUsedField(history: History, release: number): boolean {
  return history.plan.edits.some((edit) => edit.kind === "drop" && edit.release === release);
}

/** The refusals that the releases of a call and of its server justify. */
export function versionRefusals(
  { history, deployment }: World,
  { release, way }: Caller,
  name: string,
  args: Fields,
  answer: Answer,
): string[] {
  const { active } = deployment;
  const code = deployment.code.release;
  const result = `${name}Result`;
  const isCommand = name in commands;
  const refusals: string[] = [];
  if (release < history.oldest(code)) refusals.push("Outdated");
  // A client cannot fall back to a release that its own schema has retired.
  if (active < history.oldest(release)) refusals.push("Ahead");
  // A newer caller's command is first converted to the active release.
  if (isRefusedByUp(history, name, args, isCommand ? Math.min(release, active) : release, Math.max(release, code)))
    refusals.push(release > active ? "Ahead" : "Outdated");
  if (release < code) {
    const mayLoseAnswer = isCommand && isTooRich(history, result, answer, release);
    if (hasGap(history, name, release, code) || hasGap(history, result, release, code) || mayLoseAnswer)
      refusals.push("Outdated");
  }
  if (release > code && (way !== "frames" || isReshaped(history, name, active, release))) refusals.push("Ahead");
  // The server runs a query in the caller's release if its code knows that release.
  if (release > (isCommand ? active : code)) {
    const isDropped = history.editsBetween(name, active, release).some(({ kind }) => kind === "drop");
    const mayLoseArgs = isDropped || hasGap(history, name, active, release) || isTooRich(history, name, args, active);
    if (mayLoseArgs || isReshaped(history, result, active, release)) refusals.push("Ahead");
  }
  return refusals;
}

/** Whether orders are migrated without a choice for their handler `changed`. */
function lacksChoice(history: History, from: number, to: number): boolean {
  return !history.plan.skipsChanged && history.editsBetween("Order", from, to).some(({ by }) => by === "migration");
}

/** Whether one release skips the handler `changed` of orders, while a migration of another could write orders. */
function skipsTooMuch(history: History, from: number, to: number): boolean {
  const edits = tables.flatMap((table) => history.editsBetween(rowOf[table], from, to));
  const skips = ({ release }: Edit) => history.plan.skipsChanged && history.isMigrated("orders", release);
  return edits.some(skips) && edits.some((edit) => movesRows(edit) && !skips(edit));
}

/** Why the code of a release may refuse to upgrade the store. */
export function upgradeObstacle(
  { history, deployment, reference, receipts, keyedCalls }: World,
  release: number,
): string | undefined {
  const { active } = deployment;
  const oldest = history.oldest(release);
  if (active < oldest) return "the active release is retired";
  if (keyedCalls.some(({ storedIn }) => storedIn < oldest)) return "a stored answer has a retired release";
  if (reference.charges.size > 0 && hasGap(history, "Charge", active, release))
    return "a waiting job would lose a value";
  if (receipts.awaitsJob && ["Charge", "ChargeResult"].some((record) => hasGap(history, record, active, release)))
    return "a finished job would lose a value";
  if (lacksChoice(history, active, release)) return "changed could count an order twice";
  if (skipsTooMuch(history, active, release)) return "changed would miss another release's migration";
  for (const table of tables) {
    const edits = history.editsBetween(rowOf[table], active, release);
    const ways = edits.map((edit) => (migrates(edit) ? "migration" : edit.by));
    if (edits.some(({ style }) => style === "versionChanged") && ways.indexOf("migration") < ways.length - 1)
      return "versionChanged needs a skipped migration";
    if (ways.includes("migration") && ways.indexOf("migration") < ways.lastIndexOf("conversion"))
      return "a conversion follows a skipped migration";
  }
  return undefined;
}

/** Why the store may be unable to return to a release. */
export function rollbackObstacle(
  { history, deployment, reference, receipts, keyedCalls, bansChangedIn }: World,
  release: number,
): string | undefined {
  const { active } = deployment;
  const isStuck = (record: string, facts: Answer) =>
    hasGap(history, record, release, active) || isTooRich(history, record, facts, release);
  const orders = reference.rows("orders");
  if (orders.some((order) => isTooRich(history, "Order", order, release))) return "a row has a newer value";
  if (orders.length > 0 && history.editsBetween("Order", release, active).some(({ kind }) => kind === "remove"))
    return "a row has lost a field";
  if (bansChangedIn > release && history.editsBetween("Ban", release, active).some(({ kind }) => kind === "copy"))
    return "down would update the table that a copy has left behind";
  if ([...reference.charges.values()].some((job) => isStuck("Charge", job))) return "a job has a newer value";
  if (receipts.awaitsJob) return "a finished job waits for its handler";
  if (keyedCalls.some((call) => call.storedIn > release && isStuck("TipResult", call.answer)))
    return "a stored answer has a newer value";
  return undefined;
}
