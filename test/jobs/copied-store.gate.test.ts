import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { jobState } from "hawser/service";
import { expect, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { copyOfStore } from "../support/store-copy.ts";

test("a job that has run does not count as unstarted in a copy from before", async () => {
  const project = await Project.released(`service: till
tables: { sales: { fields: { id: id } } }
commands:
  Add: { returns: { workId: id } }
  Look: { args: { workId: id }, returns: { mayHaveRun: boolean } }
jobs: { Print: {} }
`);
  const till = await project.build();
  const commands = {
    Add: (_: Untyped, { jobs }: Untyped) => ({ workId: jobs.add({ type: "Print" }) }),
    Look: ({ workId }: Untyped, { jobs }: Untyped) => ({ mayHaveRun: jobState(jobs, workId)?.mayHaveRun }),
  };
  async function serving(directory: string, act: (address: string) => Promise<Untyped>): Promise<Untyped> {
    const own = { memberId: "a", address: "tcp://127.0.0.1:0", onReport() {} };
    const stateMachine = till.service({ commands, jobs: { Print: {} } });
    await using server = await startServer({ ...own, stateMachine, engine: lmdbEngine({ directory }) });
    return await act(server.address);
  }
  const calling = (name: string, args?: object) => async (address: string) => {
    await using client = await till.connect(address);
    return await client[name](args);
  };

  const directory = newDirectory();
  const job = await serving(directory, calling("add"));
  const snapshot = copyOfStore(directory);
  await serving(directory, async (address) => {
    let hasRun = false;
    function Print(): void {
      hasRun = true;
    }
    await using _worker = await till.connect(address, { jobs: { Print } });
    await expect.poll(() => hasRun).toBe(true);
  });
  const { mayHaveRun } = await serving(snapshot, calling("look", { workId: job.workId }));
  expect(mayHaveRun).toBe(true);
});
