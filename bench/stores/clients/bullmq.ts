import { Queue as BullQueue, Worker } from "bullmq";
import { HOST, type JobHandlers, type Place, type Queue, range } from "../task.ts";
import { connectToDurableValkey } from "./valkey.ts";

export async function bullQueue(place: Place, { handle, completed }: JobHandlers): Promise<Queue> {
  await (await connectToDurableValkey(place)).quit();
  const connection = { host: HOST, port: place.ports[0] ?? 0 };
  const queue = new BullQueue("jobs", { connection });
  for (const _ of range(WORKERS)) {
    const worker = new Worker<string>("jobs", async (job) => handle(job.id ?? "", job.data), {
      connection: { ...connection, maxRetriesPerRequest: null },
      concurrency: CONCURRENCY,
    });
    await worker.on("completed", (job) => completed(job.id ?? "")).waitUntilReady();
  }
  return {
    enqueue: (jobId, text) => queue.add("job", text, { jobId, removeOnComplete: true }),
    unfinished: () => queue.getJobCountByTypes("waiting", "active", "failed", "delayed"),
  };
}

/**
 * A worker with free slots fetches its jobs one after the other, each with a flush, while a full one gets the next job
 * with each completion. So a few small workers are several times as fast as one with a slot for every job.
 */
const WORKERS = 4;
const CONCURRENCY = 8;
