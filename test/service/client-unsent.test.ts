import { expect, test } from "vitest";
import { open, serve, submit } from "./scenarios/stage.ts";

test("a command that the codec refuses fails alone, and the commands around it are applied in order", async () => {
  const client = await open((await serve()).address);
  const request = { type: "FinishWork", workId: -1, attempt: 1, outcome: { type: "Failed", problem: "" } } as const;
  const outcomes = await Promise.allSettled([
    submit(client, "add one"),
    client.request(new Uint8Array(), {}, { request }),
    submit(client, "add two"),
  ]);
  expect(outcomes).toMatchObject([
    { value: "1" },
    { reason: { code: "ERR_UNSUPPORTED", outcome: "not-applied", message: expect.stringContaining("workId is -1") } },
    { value: "2" },
  ]);
  expect(await submit(client, "add three")).toBe("3");
});
