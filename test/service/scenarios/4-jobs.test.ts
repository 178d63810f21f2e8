import { expect, test } from "vitest";
import { startCluster } from "./cluster.ts";
import { submit } from "./stage.ts";

test("work goes to the client with its capability, which acknowledges it at once and completes it later", async () => {
  const { a, connect } = await startCluster();
  const submitter = await connect();
  const worker = await connect({ capabilities: { "data-processor": "v1.0" } });
  await submit(submitter, "work data-processor report.csv");

  const { value: request } = await worker.serverRequests[Symbol.asyncIterator]().next();
  const [workId, file] = Buffer.from(request.payload).toString().split(" ");
  expect(file).toBe("report.csv");
  const idle = { serverRequestsPending: 0, workHeld: 0 };
  await expect.poll(() => a.sessions()).toMatchObject([idle, { serverRequestsPending: 0, workHeld: 1 }]);

  await submit(worker, `done ${workId}`);
  expect(a.sessions()).toMatchObject([idle, idle]);
});
