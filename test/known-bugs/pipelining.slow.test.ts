import { connect } from "node:net";
import { expect, onTestFinished } from "vitest";
import { Certificates, pemOf } from "../support/certificates.ts";
import { Child } from "../support/child-process.ts";
import { knownBug } from "./known-bug.ts";

knownBug("pipelined-flood", "one caller pipelines commands on many connections", async () => {
  const { certFile, keyFile } = new Certificates().sign("server");
  const settings = JSON.stringify({ tls: { cert: pemOf(certFile), key: pemOf(keyFile) } });
  const child = new Child(
    "http/floods/library.child.ts",
    [settings],
    'NODE_OPTIONS=--max-old-space-size=128 exec "$@"',
  );
  onTestFinished(() => child.kill());
  const { http1 } = JSON.parse((await child.said("addresses ")).slice("addresses ".length));
  const head = "POST /commands/Print HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer token-of-eve";
  const request = (more: string) =>
    `${head}\r\nContent-Type: application/json\r\nContent-Length: 12${more}\r\n\r\n{"length":1}`;
  const flood = () =>
    new Promise((closed) => {
      const socket = connect(Number(new URL(http1).port), "127.0.0.1").on("error", () => {});
      socket.on("close", closed).resume();
      socket.write(request("").repeat(1_999) + request("\r\nConnection: close"));
    });
  await Promise.all(Array.from({ length: 200 }, flood));
  await child.kill();
  return () => expect(child.errors).not.toContain("heap out of memory");
});
