import { isDeepStrictEqual } from "node:util";
import type { Edit } from "../history/edits.ts";
import type { Fact, Fields, Form } from "../history/forms.ts";
import type { History } from "../history/history.ts";
import { keyOf, REFUSED_AMOUNT, slotNamed, standIns } from "../history/records.ts";
import type { Fault } from "./faults.ts";
import { migrationsUpTo, versionChangedOf } from "./migrations.ts";
import { type Context, releaseStore } from "./release-store.ts";
import {
  BAN_SCOPE,
  commands,
  GUEST,
  type Handler,
  isAdmitted,
  isAllowed,
  orderChanged,
  queries,
  receiptWorth,
} from "./shop.ts";

/** The handlers of a release. Like a team's, they know only that release's shape. */
export function handlersOf(history: History, release: number, fault?: Fault): object {
  const store = (context: Context, request?: Fields) => releaseStore(history, release, context, request);
  const read = (record: string, value: Fields) => history.read(record, value, release);
  const call = (name: string, handler: Handler) => (args: Fields, context: Context) => {
    const answer = handler(read(name, args), store(context, args), context.session.user);
    if (answer === "NotFound") return { type: answer };
    // A page passes its rows on as the table has returned them.
    return name === "List" ? answer : history.write(`${name}Result`, answer, release);
  };
  const rule = (name: string) => (_claims: unknown, args: Fields, context: Context) =>
    isAllowed(name, args, store(context), context.user);
  const receipt = (ticket: unknown, args: readonly Fields[], context: Context) =>
    store(context).put("receipts", { ticket, worth: receiptWorth(args, store(context)) });
  const converted = history.editsInCode(release).filter((edit) => edit.by === "conversion");
  const versionChanged = withEmptying(versionChangedOf(history, release), "versionChanged", history, fault);
  const changed = ({ before, after }: { before?: Fields; after?: Fields }, context: Context) =>
    orderChanged(before && read("Order", before), after && read("Order", after), store(context));
  return {
    commands: mapHandlers(commands, call),
    queries: mapHandlers(queries, call),
    allow: { ...mapHandlers({ ...commands, ...queries }, rule), [history.recordName("Charge", release)]: () => true },
    caller: (proven: unknown, context: Context) => (isAdmitted(store(context), context.user) ? proven : undefined),
    changed: { orders: withEmptying(changed, "changed", history, fault) },
    timers: { reminder: (ticket: string, context: Context) => receipt(ticket, [], context) },
    jobs: {
      [history.recordName("Charge", release)]: {
        attemptsMax: 1,
        done: (job: Fields, result: Fields, context: Context) =>
          receipt(job["ticket"], [read("Charge", job), read("ChargeResult", result)], context),
        failed: (job: Fields, _problem: unknown, context: Context) =>
          receipt(job["ticket"], [read("Charge", job)], context),
      },
    },
    sessionCreated({ user }: { user?: string }, context: Context) {
      if (user?.startsWith(GUEST)) receipt(`${user} came`, [], context);
    },
    sessionEnded({ user }: { user?: string }, _reason: unknown, context: Context) {
      if (user?.startsWith(GUEST)) receipt(`${user} left`, [], context);
    },
    ...(versionChanged && { versionChanged }),
    migrations: Object.fromEntries(migrationsUpTo(history, release, fault).map(({ name, steps }) => [name, steps])),
    ...(converted.length > 0 && {
      conversions: Object.fromEntries(
        converted.map((edit) => [history.conversionName(edit), conversionOf(history, edit, fault)]),
      ),
    }),
  };
}

function mapHandlers(handlers: typeof commands, wrap: (name: string, handler: Handler) => unknown): object {
  return Object.fromEntries(Object.entries(handlers).map(([name, handler]) => [name, wrap(name, handler)]));
}

type EventHandler<Event> = (event: Event, context: Context) => void;

/** If the fault is in this handler, lets it empty a table in a rollback. */
function withEmptying<Event>(
  handler: EventHandler<Event> | undefined,
  name: "versionChanged" | "changed",
  history: History,
  fault: Fault | undefined,
): EventHandler<Event> | undefined {
  if (fault === undefined || !("table" in fault) || fault.kind !== `emptying ${name}`) return handler;
  const { table, release } = fault;
  const tableName = history.tableName(table, release);
  return (event, context) => {
    const { tables, version = release } = context;
    for (const row of version < release ? (tables[tableName]?.range() ?? []) : [])
      tables[tableName]?.delete(...(tableName === table ? [] : [BAN_SCOPE]), row[keyOf[table]]);
    handler?.(event, context);
  };
}

function conversionOf(history: History, edit: Edit, anyFault: Fault | undefined): object {
  const { sources, targets } = history.endsOf(edit);
  const older = { form: history.form(edit.slot, edit.release - 1), names: sources };
  const newer = { form: history.form(edit.slot, edit.release), names: targets };
  const fault =
    anyFault?.release === edit.release && "slot" in anyFault && anyFault.slot === edit.slot ? anyFault : undefined;
  const isEdited = fault?.kind === "edited up";
  const up = converter(older, newer, (fact) => {
    const isFaulty = fault?.kind === "throwing up" && isDeepStrictEqual(fact, fault.fact);
    if (isFaulty || (edit.refusesAmount && fact === REFUSED_AMOUNT)) throw new Error(`up refuses ${fact}`);
    return isEdited ? Number(fact) + 1 : fact;
  });
  const down = converter(newer, older, (fact) => {
    if (fault?.kind === "constant down") return standIns[slotNamed(edit.slot).kind];
    return isEdited ? Number(fact) - 1 : fact;
  });
  return edit.kind === "backfill" ? { up } : { up, down };
}

interface Side {
  readonly form: Form;
  readonly names: readonly string[];
}

/** A conversion passes one field as its value, and several as an object. */
function converter(from: Side, to: Side, pass: (fact: Fact) => Fact): (value: unknown) => unknown {
  return (value) => {
    const given = from.names.length === 1 ? { [String(from.names[0])]: value } : (value as Fields);
    const fields = to.form.write(pass(from.form.read(given)));
    return to.names.length === 1 ? fields[String(to.names[0])] : fields;
  };
}
