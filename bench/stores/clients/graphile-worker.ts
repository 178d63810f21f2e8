/** Graphile Worker, with the settings of https://worker.graphile.org/docs/performance. */
import { type AddJobsJobSpec, Logger, makeWorkerUtils, run } from "graphile-worker";
import { Pool, type QueryConfig } from "pg";
import type { JobHandlers, Place, Queue } from "../task.ts";
import { gather } from "./gather.ts";
import { connect, urlOf } from "./postgres.ts";

export async function graphileQueue(place: Place, { handle, completed }: JobHandlers): Promise<Queue> {
  const sql = await connect(place, 1);
  const pgPool = new Pool({ connectionString: urlOf(place), max: CONCURRENT_JOBS + 1 });
  pgPool.on("error", console.error).on("connect", (client) => client.on("error", console.error));
  const keys = new Map<string, string>();
  onCompletion(pgPool, (id) => {
    completed(keys.get(id) ?? id);
    keys.delete(id);
  });
  await run({
    pgPool,
    logger,
    noHandleSignals: true,
    preset: {
      worker: {
        concurrentJobs: CONCURRENT_JOBS,
        localQueue: { size: LOCAL_QUEUE_SIZE },
        completeJobBatchDelay: 0,
        failJobBatchDelay: 0,
      },
    },
    taskList: {
      job(text, { job }) {
        keys.set(job.id, job.key ?? "");
        handle(job.key ?? "", String(text));
      },
    },
  });
  const producer = await makeWorkerUtils({ connectionString: urlOf(place), logger });
  const add = gather((jobs: AddJobsJobSpec[]) => producer.addJobs(jobs));
  return {
    enqueue: (jobKey, payload) => add({ identifier: "job", jobKey, payload }),
    unfinished: async () => (await sql`select count(*)::int from graphile_worker.jobs`.values())[0]?.[0],
  };
}

/**
 * The event `job:complete` comes before the job's row is deleted. So this waits for the answers to the worker's own
 * statements, which costs the store nothing. Their parameter is one id, or a list.
 */
function onCompletion(pool: Pool, listener: (id: string) => void): void {
  pool.on("connect", (client) => {
    client.query = new Proxy(client.query, {
      apply(query, self, args: [QueryConfig<[string | string[]]>]) {
        const answer = Reflect.apply(query, self, args);
        const [{ name, values = [] }] = args;
        if (name?.startsWith("complete_job")) void answer.then(() => values.flat().forEach(listener));
        return answer;
      },
    });
  });
}

/** The default logger would print a line for each job. */
const logger = new Logger(() => (level, message) => {
  if (level === "error") console.error(message);
});
const CONCURRENT_JOBS = 24;
const LOCAL_QUEUE_SIZE = 500;
