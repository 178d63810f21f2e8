/** In 0.3.0 a `number` of the short form took NaN, and cursors depended on the names of fields. */

import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { copyStore } from "../support/copy-store.ts";
import { newDirectory } from "../support/directories.ts";
import { runIn } from "../support/old-project.ts";
import { describeWithReleasedSources, release030, runReleased } from "../support/released-code.ts";
import { runHawser } from "../support/run-hawser.ts";

const schema = `service: shop
tables:
  items: { fields: { id: id, rank: int, price: number }, indexes: { byRank: rank } }
commands:
  Put: { args: { id: id, price: number } }
queries:
  List: { pages: number }
`;

/** Runs `calls` on a server. With `isKilled` the commands are only in the log, and in no snapshot. */
function program(calls: string, isKilled = false, moreOptions = ""): string {
  return `import { startServer } from "hawser/server";
    import { lmdbEngine } from "hawser/server/lmdb";
    import { connect } from "./generated/client.ts";
    import { service } from "./generated/server.ts";
    const Put = ({ id, price }, { tables }) => void tables.items.put({ id, rank: id, price });
    const List = (request, { tables }) => tables.items.byRank.page(request, { map: ({ price }) => price });
    const stateMachine = service({ commands: { Put }, queries: { List } });
    const engine = lmdbEngine({ directory: "data" });
    const server = await startServer({ memberId: "a", address: "tcp://127.0.0.1:0", engine, stateMachine, ${moreOptions} });
    const client = await connect(server.address);
    ${calls};
    ${isKilled ? 'process.kill(process.pid, "SIGKILL")' : "await client.$client.close(); await server.stop()"};`;
}

async function hawser(project: string, command: string, ...args: readonly string[]): Promise<void> {
  const { exitCode, printed } = await runHawser([command, join(project, "schema.yaml"), ...args]);
  expect(exitCode, printed).toBe(0);
}

/** Stays in format 5 of the log, because format 6 refuses the cursors of earlier releases. */
function listToday(project: string, request: object = {}): Promise<string> {
  return runToday(
    project,
    `console.log(String((await client.list(${JSON.stringify(request)})).rows))`,
    "logFormatMax: 5, onReport() {}",
  );
}

async function runToday(project: string, calls: string, moreOptions = ""): Promise<string> {
  await hawser(project, "generate", "--out", join(project, "generated"), "--import-extension", ".ts");
  return runIn(project, program(calls, false, moreOptions));
}

describeWithReleasedSources(release030, "a project of 0.3.0 with a stored NaN", (sources) => {
  /** Runs `main` with 0.3.0, and copies the project to where it finds today's hawser. */
  function oldProject(main: string, isReleased: boolean): { project: string; printed: string } {
    const folder = mkdtempSync(join(sources(), "shop-"));
    writeFileSync(join(folder, "schema.yaml"), schema);
    const oldHawser = (command: string, ...args: string[]) =>
      runReleased(sources(), "cli/main.ts", command, join(folder, "schema.yaml"), ...args);
    if (isReleased) oldHawser("release", "--yes");
    oldHawser("generate", "--out", join(folder, "generated"), "--import-extension", ".ts");
    const printed = runIn(folder, main);
    const project = newDirectory(join(import.meta.dirname, "../tmp-"));
    copyStore(folder, project);
    return { project, printed };
  }

  test("keeps its release and its rows, and its cursors after a rename", async () => {
    const calls = `await client.put({ id: 1, price: 5 }); await client.put({ id: 2, price: NaN });
      console.log((await client.list({ limit: 1 })).next)`;
    const { project, printed: cursor } = oldProject(program(calls), true);
    const read = (name: string) => readFileSync(join(project, name), "utf8");
    await hawser(project, "check", "--released");
    expect(await listToday(project)).toBe("5,NaN");
    const renamed = read("schema.yaml").replace("rank: int", "place: { type: int, was: rank }");
    writeFileSync(join(project, "schema.yaml"), renamed.replace("byRank: rank", "byRank: place"));
    await hawser(project, "release", "--yes");
    expect(await listToday(project, { cursor })).toBe("NaN");
  });

  test.each([
    ["a snapshot", false],
    ["the last command of its log", true],
  ])("without a release, loses no NaN in %s", async (_, isKilled) => {
    const { project } = oldProject(program("await client.put({ id: 1, price: NaN })", isKilled), false);
    const calls = `console.log("stored", String([...server.inspect().rows("items")].map(({ price }) => price)));
      console.log("answer", await client.list({}).catch(({ message }) => message))`;
    const printed = await runToday(project, calls);
    expect(printed).toMatch(/^stored NaN$/m);
    // No release has allowed NaN in this answer.
    expect(printed).toMatch(/^answer .*the service has a bug/m);
    expect(printed).toContain("is NaN, expected a finite number");
  });
});
