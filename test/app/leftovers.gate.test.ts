import { join } from "node:path";
import { expect, test } from "vitest";
import { sourceFlags } from "../support/node-flags.ts";
import { ServiceProcess } from "../support/running-service.ts";
import { eventually } from "../support/until.ts";

const SETTINGS = { ADDRESS: "tcp://127.0.0.1:0", HTTP_ADDRESS: "http://127.0.0.1:0", ADMIN_ADDRESS: "off" };

test.each(["throw", "strict"])(
  "with --unhandled-rejections=%s, what routes and jobs leave behind is only logged, unlike the program's own bug",
  async (mode) => {
    const program = join(import.meta.dirname, "leftovers.child.ts");
    const server = new ServiceProcess([`--unhandled-rejections=${mode}`, ...sourceFlags, program], SETTINGS);
    const { httpAddress } = await server.serving();
    const call = (path: string) => fetch(httpAddress + path, { method: "POST" });
    for (const path of ["/client", "/caller", "/timer", "/body", "/job", "/other"])
      expect((await call(path)).status).toBe(200);
    await (await call("/signal")).body?.cancel();

    const leftovers = () =>
      server.log
        .filter(({ msg }) => String(msg).includes("has left work behind"))
        .map(({ event, route, jobType, error }) => `${event} ${route ?? jobType}: ${Object(error).message}`);
    await eventually(() =>
      expect(leftovers().sort()).toEqual([
        "jobThrew Deliver: in a listener",
        "jobThrew Deliver: in a promise",
        expect.stringMatching(/^jobThrew Deliver: .*Ban/),
        "requestFailed POST /body: in the body",
        "requestFailed POST /caller: All promises were rejected",
        expect.stringMatching(/^requestFailed POST \/client: .*Ban/),
        "requestFailed POST /signal: in a listener",
        "requestFailed POST /timer: in a timer",
        "requestFailed undefined: in authorize",
        "requestFailed undefined: in onRequest",
      ]),
    );

    // The server's report follows from a route's call, but is not that route's work.
    await call("/own").catch(() => {});
    expect(await server.ended).toMatchObject({ code: 1, stderr: "the program's listener: a bug of onReport\n" });
  },
);
