import { conversionName, type Edit } from "../history/edits.ts";
import type { Fields, Form } from "../history/forms.ts";
import type { History } from "../history/history.ts";
import { migrationsUpTo } from "./migrations.ts";
import { type Context, releaseStore } from "./release-store.ts";
import { commands, GUEST, type Handler, isAdmitted, isAllowed, orderChanged, queries, receiptWorth } from "./shop.ts";

/** The handlers of a release. Like a team's, they know only that release's shape. */
export function handlersOf(history: History, release: number): object {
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
  const converted = history.plan.edits.filter((edit) => edit.by === "conversion" && edit.release <= release);
  return {
    commands: mapHandlers(commands, call),
    queries: mapHandlers(queries, call),
    allow: { ...mapHandlers({ ...commands, ...queries }, rule), [history.recordName("Charge", release)]: () => true },
    caller: (proven: unknown, context: Context) => (isAdmitted(store(context), context.user) ? proven : undefined),
    changed: {
      orders: ({ before, after }: { before?: Fields; after?: Fields }, context: Context) =>
        orderChanged(before && read("Order", before), after && read("Order", after), store(context)),
    },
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
    migrations: Object.fromEntries(migrationsUpTo(history, release).map(({ name, steps }) => [name, steps])),
    ...(converted.length > 0 && {
      conversions: Object.fromEntries(converted.map((edit) => [conversionName(edit), conversionOf(history, edit)])),
    }),
  };
}

function mapHandlers(handlers: typeof commands, wrap: (name: string, handler: Handler) => unknown): object {
  return Object.fromEntries(Object.entries(handlers).map(([name, handler]) => [name, wrap(name, handler)]));
}

function conversionOf(history: History, edit: Edit): object {
  const { sources, targets } = history.endsOf(edit);
  const older = { form: history.form(edit.slot, edit.release - 1), names: sources };
  const newer = { form: history.form(edit.slot, edit.release), names: targets };
  const up = converter(older, newer);
  return edit.kind === "backfill" ? { up } : { up, down: converter(newer, older) };
}

interface Side {
  readonly form: Form;
  readonly names: readonly string[];
}

/** A conversion passes one field as its value, and several as an object. */
function converter(from: Side, to: Side): (value: unknown) => unknown {
  return (value) => {
    const given = from.names.length === 1 ? { [String(from.names[0])]: value } : (value as Fields);
    const fields = to.form.write(from.form.read(given));
    return to.names.length === 1 ? fields[String(to.names[0])] : fields;
  };
}
