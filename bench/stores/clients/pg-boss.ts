/** pg-boss, with the batches and notifications of https://pgboss.io/api/workers. */
import { type JobInsert, PgBoss } from "pg-boss";
import type { JobHandlers, Place, Queue } from "../task.ts";
import { gather } from "./gather.ts";
import { connect, urlOf } from "./postgres.ts";

export async function pgBossQueue(place: Place, { handle, completed }: JobHandlers): Promise<Queue> {
  const sql = await connect(place, 1);
  const boss = await new PgBoss({ connectionString: urlOf(place), useListenNotify: true }).start();
  // This policy allows one open job for each `singletonKey`.
  await boss.createQueue(QUEUE, { policy: "exclusive", notify: true });
  const keys = new Map<string, string>();
  onCompletion(boss, (id) => {
    completed(keys.get(id) ?? id);
    keys.delete(id);
  });
  const options = { batchSize: BATCH_SIZE, localConcurrency: WORKERS, burstWhenBatchFull: true };
  await boss.work<Data>(QUEUE, options, async (jobs) => {
    for (const { id, data } of jobs) {
      keys.set(id, data.key);
      handle(data.key, data.text);
    }
  });
  const insert = gather(async (jobs: JobInsert<Data>[]) => {
    await boss.insert(QUEUE, jobs);
    return jobs;
  });
  return {
    enqueue: (key, text) => insert({ singletonKey: key, data: { key, text } }),
    unfinished: async () =>
      (await sql`select count(*)::int from pgboss.job where state <> 'completed'`.values())[0]?.[0],
  };
}

interface Data {
  readonly key: string;
  readonly text: string;
}

/** pg-boss has no event for a stored completion. This reads the answers to its own statements, which costs the store nothing. */
function onCompletion(boss: PgBoss, listener: (id: string) => void): void {
  const db = boss.getDb();
  const execute = db.executeSql.bind(db);
  db.executeSql = async (text, ...rest) => {
    const result = await execute(text, ...rest);
    // Its maintenance mentions that state too, in several statements at once, which give a list of results.
    const isCompletion = text.includes("state = 'completed'") && !Array.isArray(result);
    if (isCompletion) for (const id of result.rows[0]?.ids ?? []) listener(id);
    return result;
  };
}

const QUEUE = "jobs";
/** Together the workers can hold all open jobs. Batches of 100 to 1,000 give about the same rate. */
const BATCH_SIZE = 500;
const WORKERS = 2;
