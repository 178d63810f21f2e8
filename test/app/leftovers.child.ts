/** A program that exits at any uncaught error. Its routes and its job leave work behind that fails. */
import { setTimeout as delay } from "node:timers/promises";
import { memoryEngine } from "hawser/server/memory";
import { asCaller, run } from "./generated/server.ts";
import { post } from "./post.ts";

const failLater = (text: string) => void delay(1).then(() => Promise.reject(new Error(text)));
const thrower = (text: string) => () => {
  throw new Error(text);
};

for (const event of ["unhandledRejection", "uncaughtException"])
  process.on(event, (error) => {
    console.error(`the program's listener: ${error.message}`);
    process.exit(1);
  });

let hasOwnBug = false;
let isFirstCaller = true;
await run(post(), {
  args: [],
  engine: memoryEngine(),
  user: () => ({ name: "ann", claims: { role: "User" } }),
  authorize() {
    if (isFirstCaller) failLater("in authorize");
    isFirstCaller = false;
    return true;
  },
  runAs: { role: "System" },
  onReport() {
    if (hasOwnBug) setTimeout(thrower("a bug of onReport"));
  },
  onRequest(_, response) {
    failLater("in onRequest");
    response.end();
  },
  routes: {
    "public POST /client"(_, { client }) {
      // Only users may ban.
      void client.ban({ owner: "bob", isOn: true });
      return new Response();
    },
    "public POST /caller"(request) {
      void asCaller(request).then((caller) => Promise.any([caller.read({ text: 1 as never })]));
      return new Response();
    },
    "public POST /timer"() {
      setTimeout(thrower("in a timer"));
      return new Response();
    },
    "public POST /body"() {
      function pull(controller: ReadableStreamDefaultController): void {
        failLater("in the body");
        controller.close();
      }
      return new Response(new ReadableStream({ pull }, { highWaterMark: 0 }));
    },
    "public POST /signal"(request) {
      request.signal.addEventListener("abort", thrower("in a listener"));
      return new Response(new ReadableStream());
    },
    async "public POST /job"(_, { client }) {
      return Response.json(await client.send({ text: "late", timeoutMs: 1_000 }));
    },
    async "public POST /own"(_, { client }) {
      hasOwnBug = true;
      await client.ban({ owner: "bob", isOn: true }).catch(() => {});
      return new Response();
    },
  },
  jobs: {
    Deliver(_, { client, attempt, signal }) {
      if (attempt > 1) return { receipt: "sent" };
      void client.ban({ owner: "bob", isOn: true });
      failLater("in a promise");
      signal.addEventListener("abort", thrower("in a listener"));
      return new Promise(() => {});
    },
  },
});
