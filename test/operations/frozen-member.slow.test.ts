import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { root } from "../support/run-program.ts";
import { ServiceProcess } from "../support/running-service.ts";
import { writeSecret } from "../support/secret-file.ts";

test("a repetition that waits at a frozen member until its key has expired is not applied", async () => {
  const DATA = newDirectory();
  const [HTTP_USERS, CALLER_CLAIMS] = [join(DATA, "users"), join(DATA, "claims.json")];
  writeSecret(HTTP_USERS, "ann 0123456789abcdef\n");
  writeFileSync(CALLER_CLAIMS, '{ "user ann": { "role": "Admin" } }');
  const addresses = { ADDRESS: "tcp://127.0.0.1:0", HTTP_ADDRESS: "http://127.0.0.1:0", ADMIN_ADDRESS: "off" };
  const program = [...sourceFlags, join(root, "templates/typescript/src/server.ts")];
  const server = new ServiceProcess(program, { ...addresses, DATA: join(DATA, "data"), HTTP_USERS, CALLER_CLAIMS });
  const { httpAddress } = await server.serving();
  const add = (key: string) =>
    fetch(`${httpAddress}/commands/Add`, {
      method: "POST",
      headers: { authorization: "Bearer 0123456789abcdef", "content-type": "application/json", "idempotency-key": key },
      body: '{"item": "apples", "count": 1}',
    }).then((response) => response.json());

  await expect.poll(() => add("hawser-ttl-2s:a")).toMatchObject({ count: 1 });
  await server.freeze();
  const answers = Promise.all([add("hawser-ttl-2s:a"), add("b")]);
  await delay(3_000);
  server.signal("SIGCONT");
  expect(await answers).toMatchObject([{ status: 503, outcome: "not-applied" }, { count: 2 }]);
  await expect.poll(() => add("hawser-ttl-2s:c")).toMatchObject({ count: 3 });
});
