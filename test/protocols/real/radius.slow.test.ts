import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { lengthPrefix } from "../../../runtime/wire/index.ts";
import { freePort } from "../../support/child-server.ts";
import { shippedCodecs } from "../../support/shipped-codecs.ts";
import { DecodingProxy } from "./decoding-proxy.ts";
import { lacks, run, startServer } from "./programs.ts";

test.skipIf(lacks("freeradius", "radclient"))(
  "FreeRADIUS accepts a user despite an attribute of a wrong size",
  async () => {
    const [serverPort, folder] = [await freePort(), mkdtempSync(join(tmpdir(), "hawser-radius-"))];
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const settings = `client local {
  ipaddr = 127.0.0.1
  secret = test
}
server default {
  listen {
    type = auth
    ipaddr = 127.0.0.1
    port = ${serverPort}
  }
  authorize {
    update control {
      &Auth-Type := Accept
    }
  }
}
`;
    writeFileSync(join(folder, "radiusd.conf"), `run_dir = ${folder}\nlogdir = ${folder}\nmodules {\n}\n${settings}`);
    const server = await startServer("freeradius", ["-X", "-d", folder], /^Ready to process requests/);
    onTestFinished(async () => void (await server.stop()));
    const codecs = await shippedCodecs("radius");
    const proxy = new DecodingProxy(serverPort, () => ({
      end: () => lengthPrefix(2),
      family: () => codecs.named("packet"),
    }));
    const address = `127.0.0.1:${await proxy.listenUdp()}`;
    const request = 'User-Name = "nemo", Attr-5 = 0x0001, User-Password = "word"\n';
    expect(await run("radclient", ["-d", folder, address, "auth", "test"], request)).toMatch(/Received Access-Accept/);
    expect([proxy.errors, proxy.changed]).toEqual([[], []]);
    expect(proxy.messages[0]).toMatchObject({
      attributes: expect.arrayContaining([
        { type: "UserName", value: "nemo" },
        { unknown: 5, bytes: expect.anything() },
      ]),
    });
  },
);
