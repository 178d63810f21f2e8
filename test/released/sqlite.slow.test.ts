/** `hawser rows --sqlite` reads what the releases have stored. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { exported, refused, select } from "../support/sqlite-export.ts";
import { unpack } from "./open-store.ts";
import { printed } from "./service-stores.ts";

test.each(["0.3.0/billing-backup", "0.4.0/wallet-backup"])(
  "each table of %s that no migration has locked has all its rows",
  async (fixture) => {
    const folder = unpack(fixture);
    const [backup, path] = [join(folder, "backup"), join(folder, "out.db")];
    const tables = (await printed("rows", backup)) as { name: string; rows: number; isClosed: boolean }[];
    const complete = tables.filter(({ rows, isClosed }) => rows > 0 && !isClosed);
    expect(complete).not.toEqual([]);
    await exported(backup, path, ...complete.map(({ name }) => name));
    for (const { name, rows } of complete) expect(select(path, `SELECT count(*) FROM "${name}"`)).toEqual([[rows]]);
  },
);

test("a backup of 0.2.0 from the middle of a migration is refused", async () => {
  const folder = unpack("0.2.0/courier-backup");
  expect(await refused(join(folder, "backup"), join(folder, "out.db"))).toContain("a migration is changing");
});
