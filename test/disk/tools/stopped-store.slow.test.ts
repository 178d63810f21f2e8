/** The tools that open the directory of a store on disk. */
import { cpSync, linkSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { newDirectory } from "../../support/directories.ts";
import { runHawser } from "../../support/run-hawser.ts";
import { BY_PRICE, filledShelf, ROW_COUNT, shelfBuild, startShelf, storesIn } from "../shelf.ts";

/** Without repetitions, so that compression leaves it readable. */
const SECRET = "Zq7xK2vW9pLm";

function filesIn(directory: string): string[] {
  const paths = readdirSync(directory, { recursive: true, encoding: "utf8" }).map((path) => join(directory, path));
  return paths.filter((path) => statSync(path).isFile()).sort();
}

test("rows and log print what they print for a store in memory, and change no file", async () => {
  const build = await shelfBuild(BY_PRICE);
  const onDisk = await filledShelf(build);
  const inMemory = await filledShelf(build, { stateStorage: "memory" });
  const before = filesIn(onDisk);
  for (const args of [[], ["items", "--csv"], ["items.byPrice", "--reverse"]])
    expect(await runHawser(["rows", onDisk, ...args])).toEqual({
      ...(await runHawser(["rows", inMemory, ...args])),
      exitCode: 0,
    });
  expect((await runHawser(["log", onDisk, "--snapshot"])).stdout.match(/item \d+/g)).toHaveLength(ROW_COUNT);
  expect(filesIn(onDisk)).toEqual(before);
});

test("compact erases a deleted row, and says where it cannot know", async () => {
  const build = await shelfBuild("byName: name");
  const directory = await filledShelf(build);
  const state = join(directory, "state");
  const change = async (command: object) => {
    const { server, connect } = await startShelf(build, directory);
    const client = await connect();
    await client.$client.submit(command);
    await client.$close();
    await server.stop();
  };
  const holders = (text: string) => filesIn(directory).filter((path) => readFileSync(path).includes(text));
  const compact = (text = SECRET) => runHawser(["compact", directory, "--find", text]);
  const failure = (text: string) => ({ exitCode: 1, stdout: expect.stringContaining(text) });
  await change({ type: "Put", id: 5, price: 1, label: SECRET });
  expect(await compact("item 345")).toMatchObject(failure("a row still contains it"));
  expect(holders("item 345")).toEqual([]);

  await change({ type: "Remove", id: 5 });
  const [checkpoint = ""] = storesIn(directory);
  const saved = newDirectory();
  cpSync(join(state, checkpoint), saved, { recursive: true });
  for (const name of ["work-0123456789abcdef", "scratch-0123456789abcdef", "checkpoint-99-0123456789abcdef"])
    cpSync(saved, join(state, name), { recursive: true });
  expect(holders(SECRET).filter((path) => path.includes(checkpoint))).not.toEqual([]);
  expect(await compact()).toMatchObject({ exitCode: 0, stdout: expect.stringContaining("No file contains the text") });
  expect(holders(SECRET)).toEqual([]);
  expect(storesIn(directory)).toHaveLength(1);
  await change({ type: "Remove", id: 6 });
  expect((await runHawser(["rows", directory, "items.byName"])).stdout.match(/\n/g)).toHaveLength(ROW_COUNT - 2);

  linkSync(filesIn(state).find((path) => path.endsWith(".sst")) as string, join(newDirectory(), "copy"));
  expect(await compact()).toMatchObject(failure("1 hard link"));
  cpSync(saved, join(directory, "saved"), { recursive: true });
  expect(await compact("in no row")).toMatchObject(failure("was not searched: it is compressed"));
});
