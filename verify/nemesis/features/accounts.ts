/**
 * Tables, a unique index, `changed`, and the migration between the two versions, with the operator's tasks around it.
 * Commands change a few busy accounts at both ends of the table. All other accounts have the same amount, so a row that
 * was converted twice or never stands out.
 */

import { hasConversion, holdsFormat } from "../code-under-test.ts";
import type { EventContext } from "../events.ts";
import { type Context, type Feature, record } from "../feature.ts";
import type { Account, Memo, Named } from "../generated/world/messages.ts";
import { applied, type Finding, finding, now, pairs, survives } from "../history.ts";
import { jsonLines, type Testbed } from "../testbed.ts";
import { changeFormat } from "./jobs.ts";

interface Seen {
  /** The tables at the end. */
  final: { version: number; accounts: Account[]; memos: Memo[]; sum: number } | undefined;
  readonly imports: { readonly at: number; readonly ids: readonly number[]; isOk: boolean }[];
  /** The distinct amounts of idle accounts in each successful export. */
  readonly exports: { readonly at: number; readonly amounts: number[] }[];
  /** What `hawser upgrade` has said when it failed. */
  readonly failedUpgrades: Finding[];
  readonly stalls: { readonly at: number; readonly isShown: boolean; wasCalledOff: boolean | undefined }[];
  /** Jobs and timers that were listed as failed, although none of their handlers ever throws. */
  readonly listedAsFailed: Finding[];
  /**
   * Set after a dry run has refused a change. Commands then leave the accounts alone until the change passes, so that
   * the run can go on.
   */
  isSpared: boolean;
}

const ROWS = 3_000;
export const BUSY: readonly number[] = [0, 1, 2, 3, ROWS - 4, ROWS - 3, ROWS - 2, ROWS - 1];
const BUSY_UNITS = 1_000;
const IDLE_UNITS = 7;
const MEMO_SLOTS = 200;
/** No handler uses the drafts, because writes to a table that release 2 removes would be refused until the upgrade. */
const DRAFTS: readonly Memo[] = Array.from({ length: 50 }, (_, op) => ({ slot: MEMO_SLOTS + op, op }));

/** The sums of the busy accounts before and after a migration. */
export const WHOLE_SUMS: readonly number[] = [1, 2].map((version) => BUSY.length * BUSY_UNITS * unitOf(version));

export const accounts: Feature<Seen> = {
  handlers: {
    commands: {
      Transfer({ op, payer, payee, units }, context) {
        const { accounts } = context.tables;
        const [from, to, amount] = [accounts.get(payer)!, accounts.get(payee)!, units * unitOf(context.version)];
        // These two writes come before the check, so that a refusal has something to undo.
        accounts.put({ ...to, amount: to.amount + amount });
        const done = record(context, "Transfer", op);
        if (from.amount < amount) return { type: "Refused", index: context.index };
        accounts.put({ ...from, amount: from.amount - amount });
        return done;
      },
      Rename({ op, account, mail }, context) {
        const row = context.tables.accounts.get(account)!;
        try {
          context.tables.accounts.put({ ...row, mail });
        } catch (error) {
          if ((error as { readonly index?: string }).index !== "byMail") throw error;
          return { type: "Refused", index: context.index };
        }
        return record(context, "Rename", op);
      },
      Remember({ op, slot }, context) {
        context.tables[context.version === 1 ? "memos" : "notes"].put({ slot, op });
        return record(context, "Remember", op);
      },
      Stall({ op, target }, context) {
        // The stall ends by itself after 40 s, because a restore may undo the command that ends it.
        for (const version of [1, 2])
          context.tables.switches.put({ name: `to ${version}`, n: version === target ? context.atUnixMs + 40_000 : 0 });
        return record(context, "Stall", op);
      },
    },
    changed: {
      accounts({ before, after, row }, { tables: { totals }, jobs, session }) {
        totals.put({ name: "sum", n: (totals.get("sum")?.n ?? 0) + (after?.amount ?? 0) - (before?.amount ?? 0) });
        if (!BUSY.includes(row.id)) return;
        // The changes of a migration get no number, because aborting the migration would undo the count but not the
        // jobs.
        const n = session === undefined ? 0 : (totals.get("changes")?.n ?? 0) + 1;
        if (n > 0) totals.put({ name: "changes", n });
        jobs.inOrder("export", { type: "Export", changes: [n] });
      },
    },
    versionChanged: (from, { tables }) => tables.totals.put({ name: "former version", n: from }),
    migrations: {
      toHundredths: {
        up: (row, context) => convert(row, 2, context),
        down: (row, context) => convert(row, 1, context),
        changed: { accounts: "run" },
      },
      moveMemos: {
        up(row, { tables }) {
          tables.notes.put(row);
          tables.memos.delete(row.slot);
        },
        down() {},
      },
      moveDrafts: {
        up(row, { tables }) {
          tables.notes.put(row);
          if (!hasConversion()) tables.drafts.delete(row.slot);
        },
        down() {},
      },
      returnNotes: {
        down(row, { tables }) {
          tables[row.slot < MEMO_SLOTS ? "memos" : "drafts"].put(row);
          tables.notes.delete(row.slot);
        },
      },
    },
  },
  nothingSeen: () => ({
    final: undefined,
    imports: [],
    exports: [],
    failedUpgrades: [],
    stalls: [],
    listedAsFailed: [],
    isSpared: false,
  }),

  async start({ testbed, random, workload }, seen) {
    await testbed.hawserUntilOk(["rows", testbed.urls, "accounts", "--put"], toLines(firstAccounts()));
    await testbed.hawserUntilOk(["rows", testbed.urls, "drafts", "--put"], toLines(DRAFTS));
    const transfer = () => {
      const payer = random.pick(BUSY);
      const payee = random.pick(BUSY.filter((id) => id !== payer));
      return { type: "Transfer", payer, payee, units: random.wholeBetween(1, 400) } as const;
    };
    const rename = () => ({ type: "Rename", account: random.pick(BUSY), mail: `mail ${random.below(12)}` }) as const;
    const remember = () => ({ type: "Remember", slot: random.below(MEMO_SLOTS) }) as const;
    for (const make of [transfer, transfer, rename, remember])
      workload.push(() => (seen.isSpared ? { type: "Note" } : make()));
  },

  events: (seen) => [
    { name: "change-version", kind: "migration", times: 6, run: (context) => changeVersion(context, seen, false) },
    { name: "stall-migration", kind: "migration", times: 4, run: (context) => changeVersion(context, seen, true) },
    { name: "import", kind: "operation", times: 3, keepsServers: true, run: (context) => importRows(context, seen) },
    { name: "export", kind: "operation", times: 2, keepsServers: true, run: (context) => exportRows(context, seen) },
    {
      name: "drop-failed",
      kind: "operation",
      times: 2,
      keepsServers: true,
      run: (context) => dropFailed(context, seen),
    },
  ],

  async settle({ testbed }, seen) {
    // A restore may have returned to the middle of a migration.
    const version = await testbed.version();
    await testbed.hawserUntilOk(["upgrade", testbed.urls, "--to", String(version)]);
    const rows = async <Row>(table: string) => [...(await testbed.list<Row>(`/api/rows.jsonl?table=${table}`))];
    const sum = (await rows<Named>("totals")).find(({ name }) => name === "sum")?.n ?? 0;
    seen.final = {
      version,
      sum,
      accounts: await rows("accounts"),
      memos: [...(await rows<Memo>("memos")), ...(await rows<Memo>(version === 1 ? "drafts" : "notes"))],
    };
  },

  summary: ({ imports, exports, stalls }, { journal }) =>
    `accounts: ${pairs(journal).filter(([one, next]) => one.version !== next.version).length} changes of version; ${stalls.length} stalls, ${stalls.filter((stall) => stall.wasCalledOff).length} called off; ${imports.filter(({ isOk }) => isOk).length} of ${imports.length} imports and ${exports.length} exports have succeeded`,

  checks: {
    "rows follow the journal": {
      *find({ final, imports }, history) {
        if (final === undefined) return;
        const model = firstAccounts();
        for (const { command } of applied(history, "Transfer")) {
          model[command.payer]!.amount -= command.units;
          model[command.payee]!.amount += command.units;
        }
        for (const { command } of applied(history, "Rename")) model[command.account]!.mail = command.mail;
        const imported = new Set(imports.flatMap(({ ids }) => ids));
        for (const { id, mail, amount } of model.filter(({ id }) => !imported.has(id))) {
          const [row, wanted] = [final.accounts[id], { id, mail, amount: amount * unitOf(final.version) }];
          if (row?.mail !== mail || row.amount !== wanted.amount) yield finding(now(), "", row, wanted);
        }
        const memos = new Map(applied(history, "Remember").map(({ command }) => [command.slot, command.op]));
        for (const { slot, op } of DRAFTS) memos.set(slot, op);
        if (final.memos.length !== memos.size || final.memos.some(({ slot, op }) => memos.get(slot) !== op))
          yield finding(now(), "the memos differ");
      },
      corrupt: ({ final }) => Object.assign(final!.accounts[0]!, { mail: "lost" }),
    },
    "a unique index holds": {
      *find(_, history) {
        const mails = new Map<number, string>();
        for (const { command, entry } of applied(history, "Rename")) {
          mails.set(command.account, command.mail);
          if (new Set(mails.values()).size < mails.size) yield finding(entry.readAt, "", command);
        }
      },
      corrupt({ final }, { calls }) {
        for (const row of [calls[3]!.command, final!.accounts[1]!]) Object.assign(row, { mail: "one" });
      },
    },
    "changed sees every change": {
      *find({ final }) {
        const sum = final?.accounts.reduce((total, { amount }) => total + amount, 0);
        if (sum !== final?.sum) yield finding(now(), `the rows have ${sum}, and their total is ${final?.sum}`);
      },
      corrupt: ({ final }) => Object.assign(final!, { sum: 1 }),
    },
    "imported rows keep their values": {
      *find({ final, imports }, history) {
        if (final === undefined) return;
        for (const { at, ids, isOk } of imports) {
          for (const row of ids.map((id) => final.accounts[id])) {
            const isLost = isOk && survives(history, at) && !row?.mail.startsWith("imported");
            if (isLost || row?.amount !== IDLE_UNITS * unitOf(final.version)) yield finding(at, "", row);
          }
        }
      },
      corrupt: ({ final }) => Object.assign(final!.accounts[9]!, { mail: "first 9" }),
    },
    "an export has one version": {
      find: ({ exports }) =>
        exports.flatMap(({ at, amounts }) => (amounts.length === 1 ? [] : [finding(at, "it has", amounts)])),
      corrupt: ({ exports }) => exports[0]!.amounts.push(700),
    },
    "the dry run passes a healthy change": {
      find: ({ failedUpgrades }) => failedUpgrades.filter(({ text }) => isRefusedDryRun(text)),
      corrupt: ({ failedUpgrades }) =>
        failedUpgrades.push(finding(0, "version 1 cannot be activated, so version 2 stays active")),
    },
    "a stalled migration shows, and can be called off": {
      find: ({ stalls }) =>
        stalls.flatMap((stall) =>
          stall.isShown && stall.wasCalledOff !== false ? [] : [finding(stall.at, "", stall)],
        ),
      corrupt: ({ stalls }) => Object.assign(stalls[0]!, { wasCalledOff: false }),
    },
    "what waits for a migration has not failed": {
      find: ({ listedAsFailed }) => listedAsFailed,
      corrupt: ({ listedAsFailed }) => listedAsFailed.push(finding(0, "a timer")),
    },
  },

  example(example, seen) {
    example.command({ type: "Transfer", payer: 0, payee: 1, units: 5 });
    example.command({ type: "Rename", account: 0, mail: "one" });
    example.command({ type: "Rename", account: 1, mail: "two" });
    example.command({ type: "Remember", slot: 3 });
    const accounts = firstAccounts();
    accounts.splice(0, 2, { id: 0, mail: "one", amount: 995 }, { id: 1, mail: "two", amount: 1_005 });
    accounts[9]!.mail = "imported 9";
    const sum = accounts.reduce((total, { amount }) => total + amount, 0);
    seen.final = { version: 1, accounts, memos: [{ slot: 3, op: 4 }, ...DRAFTS], sum };
    seen.imports.push({ at: 0, ids: [9], isOk: true });
    seen.stalls.push({ at: 0, isShown: true, wasCalledOff: true });
    seen.exports.push({ at: 0, amounts: [7] });
    seen.failedUpgrades.push(finding(0, "the member does not lead"));
  },
};

/** The step of both migrations. */
function convert(row: Account, version: number, { tables, atUnixMs }: Context): void {
  // The step sleeps, so that even a small table stays closed long enough for other events to overlap.
  if (row.id % 100 === 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 40);
  if (row.id === ROWS / 2 && atUnixMs < (tables.switches.get(`to ${version}`)?.n ?? 0)) {
    // Only the real migration stalls, and not its dry run: only then have other handlers run in the new version.
    const [last] = tables.journal.range({ reverse: true, limit: 1 });
    if (last?.version === version) throw new Error("the migration stalls on purpose");
  }
  tables.accounts.put({ ...row, amount: Math.round((row.amount * unitOf(version)) / unitOf(3 - version)) });
}

/** Deploys the new code, and upgrades or rolls back. Another event comes during the dry run or the migration. */
async function changeVersion(context: EventContext, seen: Seen, stalls: boolean): Promise<void> {
  const { world, testbed, random } = context;
  // A build needs the newest format.
  if (holdsFormat()) await changeFormat.run(context);
  const [isInDryRun, callsOff, deploysOldCode] = [!stalls && random.oneIn(4), random.oneIn(2), random.oneIn(2)];
  const kinds = random.oneIn(stalls ? 4 : 2) ? (["fault", "gentle"] as const) : (["operation"] as const);
  await deploy(context, "new");
  let target = 3 - (await testbed.version());
  const upgrade = async () => {
    const { isOk, errors } = await testbed.hawser(["upgrade", testbed.urls, "--to", String(target)]);
    if (!isOk) seen.failedUpgrades.push(finding(now(), errors));
    seen.isSpared = isRefusedDryRun(errors);
    return isOk;
  };
  context.strikes(target === 2 ? "upgrade" : "rollback");
  await world.send({ type: "Stall", target: stalls ? target : 0 });
  let isOver = false;
  const first = upgrade().finally(() => {
    isOver = true;
  });
  if (isInDryRun) await context.last(500, 2_000);
  else await testbed.until("the version changes", async () => isOver || (await testbed.version()) === target);
  const hasStalled = stalls && !(await first) && seen.failedUpgrades.at(-1)!.text.includes("on purpose");
  const stall = {
    at: now(),
    isShown: hasStalled && (await showsStall(context)),
    wasCalledOff: undefined as boolean | undefined,
  };
  if (hasStalled) seen.stalls.push(stall);
  // Only faults come during a dry run. An import must know the active version, which changes when the dry run ends.
  await context.another(...(isInDryRun ? (["fault"] as const) : kinds));
  await first;
  if (stalls) {
    if (hasStalled && callsOff) {
      target = 3 - target;
      // A change of leader may fail the command.
      stall.wasCalledOff = (await upgrade()) || (await upgrade()) || (await upgrade());
      if (!stall.wasCalledOff) target = 3 - target;
      // Aborting a migration also undoes the imports during it.
      for (const one of seen.imports) one.isOk &&= one.at < stall.at;
    }
    await world.send({ type: "Stall", target: 0 });
    await testbed.hawser(["timers", testbed.urls, "--retry", "--failed"]);
  }
  await testbed.until(`version ${target} is complete, see operator.log`, upgrade);
  if (target === 1 && deploysOldCode) await deploy(context, "old");
}

async function showsStall({ testbed, last }: EventContext): Promise<boolean> {
  for (let polls = 0; polls < 10; polls++, await last(500, 500)) {
    const readiness = await testbed.ask<{ problem?: string }>(await testbed.leader(), "/readyz");
    if (readiness?.problem?.includes("migration")) return true;
  }
  return false;
}

/** A change may be refused because the one before it is not complete. */
function isRefusedDryRun(errors: string): boolean {
  return (
    /cannot be activated, so version/.test(errors) &&
    !/versionComplete|not complete|migration is incomplete/.test(errors)
  );
}

/** Deploys to one server at a time, unless a conversion keeps the two releases from running side by side. */
async function deploy({ testbed }: EventContext, release: "old" | "new"): Promise<void> {
  const servers = testbed.servers.filter((server) => server.release !== release);
  if (hasConversion() && servers.length > 0) return stopAndDeploy(testbed, release);
  for (const server of servers) {
    server.release = release;
    await server.end("SIGTERM");
    await testbed.recover();
  }
}

async function stopAndDeploy(testbed: Testbed, release: "old" | "new"): Promise<void> {
  const leader = await testbed.leader();
  const followers = testbed.servers.filter((server) => server !== leader);
  for (const server of [...followers, leader]) await server.end("SIGTERM");
  const [formerSnapshot] = testbed.archivedSnapshots();
  for (const server of testbed.servers) {
    server.release = release;
    server.start();
  }
  await testbed.recover();

  // No code replays the entries of both releases, so a restore past a damaged snapshot needs two from after the deploy.
  const snapshotAfter = (former: string | undefined) =>
    testbed.until("the archive has a new snapshot", () => {
      const [newest] = testbed.archivedSnapshots();
      return newest === former ? undefined : newest;
    });
  const firstSnapshot = await snapshotAfter(formerSnapshot);
  await (await testbed.leader()).end("SIGTERM");
  await testbed.recover();
  await snapshotAfter(firstSnapshot);
}

/**
 * Imports idle accounts again, spread over the table. The rows have the active version, or name their version as those
 * of an old export do. The import may be refused.
 */
async function importRows({ testbed, random }: EventContext, { imports }: Seen): Promise<void> {
  const [offset, $version] = [random.wholeBetween(10, 290), random.oneOf(undefined, undefined, 1, 2)];
  const ids = Array.from({ length: 10 }, (_, at) => (at * ROWS) / 10 + offset);
  const amount = IDLE_UNITS * unitOf($version ?? (await testbed.version()));
  const rows = toLines(ids.map((id) => ({ id, mail: `imported ${id}`, amount, $version })));
  const { isOk } = await testbed.hawser(["rows", testbed.urls, "accounts", "--put"], rows);
  imports.push({ at: now(), ids, isOk });
}

async function exportRows({ testbed }: EventContext, { exports, imports }: Seen): Promise<void> {
  const { isOk, output } = await testbed.hawser(["rows", testbed.urls, "accounts"]);
  const others = new Set([...BUSY, ...imports.flatMap(({ ids }) => ids)]);
  const idle = jsonLines<Account>(output).filter(({ id }) => !others.has(id));
  if (isOk) exports.push({ at: now(), amounts: [...new Set(idle.map(({ amount }) => amount))] });
}

/** Clears the lists of failures, as an operator may when a migration has stalled. That must lose nothing. */
async function dropFailed({ testbed }: EventContext, { listedAsFailed }: Seen): Promise<void> {
  for (const path of ["jobs", "timers"]) {
    for (const item of await testbed.list<{ state?: string; kind?: string }>(`/api/${path}.jsonl?failed`))
      if (item.state !== "handled" && item.kind !== "migration") listedAsFailed.push(finding(now(), "", item));
  }
  await Promise.all(["work", "timers"].map((command) => testbed.hawser([command, testbed.urls, "--drop", "--failed"])));
}

function firstAccounts(): { id: number; mail: string; amount: number }[] {
  return Array.from({ length: ROWS }, (_, id) => ({
    id,
    mail: `first ${id}`,
    amount: BUSY.includes(id) ? BUSY_UNITS : IDLE_UNITS,
  }));
}

function unitOf(version: number): number {
  return version === 1 ? 1 : 100;
}

function toLines(rows: readonly object[]): string {
  return rows.map((row) => `${JSON.stringify(row)}\n`).join("");
}
