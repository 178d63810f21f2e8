import { expect, test } from "vitest";
import { open, serve } from "../support/admin-stage.ts";

test("a controller in place of its signal is a wrong argument, each time", async () => {
  const client = await open(await serve());
  const options = { signal: new AbortController() as never };
  for (let attempt = 0; attempt < 2; attempt++)
    await expect(client.submit(Uint8Array.of(1), options)).rejects.toMatchObject({ code: "ERR_INVALID_ARGUMENT" });
  expect(client.pendingCallCount).toBe(0);
});
