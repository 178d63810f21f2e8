/**
 * The service of queue.yaml with its worker, run like a project of `hawser init`. The first argument is `jobConcurrency`, or
 * empty for its default. The others are the flags of `runService`.
 */
import { run, service } from "./generated/server.ts";

const [jobConcurrency] = process.argv.splice(2, 1);

const queue = service({
  commands: {
    Enqueue({ key, text }, { jobs }) {
      jobs.add({ type: "Job", key, text });
    },
  },
  queries: { GetProgress: (_, { tables }) => ({ completed: tables.counters.get(0)?.completed ?? 0 }) },
  jobs: {
    Job: {
      done(_job, _result, { tables: { counters } }) {
        counters.put({ id: 0, completed: (counters.get(0)?.completed ?? 0) + 1 });
      },
    },
  },
});

/** The producer checks what the worker got, so it reads a line for each job from this stream. */
const handled = new TextEncoderStream();
const writer = handled.writable.getWriter();
let unsent = "";

/** Lines are sent in batches, because a write for each job would cost about as much as the job. */
function tellProducer(line: string): void {
  if (unsent === "") setTimeout(flush, FLUSH_AFTER_MS);
  unsent += `${line}\n`;
}

function flush(): void {
  void writer.write(unsent);
  unsent = "";
}

const FLUSH_AFTER_MS = 2;

await run(queue, {
  ...(jobConcurrency && { jobConcurrency: Number(jobConcurrency) }),
  jobs: { Job: ({ key, text }) => tellProducer(`${key} ${text}`) },
  routes: { "public GET /handled": () => new Response(handled.readable) },
  defaults: { logLevel: "error" },
});
console.log("hawser is ready");
