import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { type AddressInfo, connect } from "node:net";
import { join } from "node:path";
import { type Duplex, pipeline } from "node:stream";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { Certificates, pemOf } from "../../support/certificates.ts";
import { freePort } from "../../support/child-server.ts";
import { sourceFlags } from "../../support/node-flags.ts";
import { jwks, Signer, serve } from "./stage.ts";

/** Each case has a process of its own, because Node reads further authorities only at its start. */
const signer = new Signer("one");
const NEVER = 3_600_000;

async function portOf(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}

/** A provider with TLS, and a proxy that leads every tunnel to it, refuses it, or never answers. */
async function stage(behaviour: "tunnels" | "refuses" | "hangs", holder?: string) {
  const authority = new Certificates();
  const { certFile, keyFile } = authority.sign("provider", holder);
  const tls = { cert: pemOf(certFile), key: pemOf(keyFile) };
  const port = await portOf(createTlsServer(tls, (_, response) => response.end(jwks(signer))));
  const tunnels: unknown[] = [];
  const proxy = createServer().on("connect", ({ url, headers }, socket: Duplex) => {
    tunnels.push([url, headers["proxy-authorization"]]);
    socket.on("error", () => {}).on("end", () => socket.destroy());
    if (behaviour === "refuses") socket.end("HTTP/1.1 403 Forbidden\r\n\r\n");
    if (behaviour !== "tunnels") return;
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    pipeline(socket, connect(port, "127.0.0.1"), socket, () => {});
  });
  const HTTPS_PROXY = `http://ann:hunter2@127.0.0.1:${await portOf(proxy)}`;
  async function check(url: string, variables: NodeJS.ProcessEnv = {}, timeoutMs = NEVER): Promise<unknown> {
    const program = [...sourceFlags, join(import.meta.dirname, "outgoing-proxy.child.ts")];
    const inherited = Object.entries(process.env).filter(([name]) => !/_proxy$/i.test(name));
    const env = {
      ...Object.fromEntries(inherited),
      NODE_EXTRA_CA_CERTS: authority.ca.certFile,
      HTTPS_PROXY,
      ...variables,
    };
    const args = [...program, url, await signer.sign(), `${timeoutMs}`];
    const { stdout } = await promisify(execFile)(process.execPath, args, { env });
    expect(stdout).not.toContain("hunter2");
    return JSON.parse(stdout);
  }
  return { direct: `https://127.0.0.1:${port}`, closed: `127.0.0.1:${await freePort()}`, tunnels, check };
}

const quiet = { user: "ann", log: [], isFetchChanged: false };

test("keys that only the proxy can reach come through it, and the program's fetch stays as it is", async () => {
  const { closed, tunnels, check } = await stage("tunnels");
  expect(await check(`https://${closed}`)).toEqual(quiet);
  expect(tunnels).toEqual([[closed, `Basic ${btoa("ann:hunter2")}`]]);
});

test("a host in NO_PROXY and a plain URL are asked directly", async () => {
  const { direct, tunnels, check } = await stage("tunnels");
  expect(await check(direct, { NO_PROXY: "example.com, 127.0.0.1" })).toEqual(quiet);
  expect(await check(await serve((_, response) => response.end(jwks(signer))))).toEqual(quiet);
  expect(tunnels).toEqual([]);
});

test.each([
  ["refuses", {}, NEVER, /403/],
  ["hangs", {}, 50, /no answer within 50 ms/],
  ["tunnels", { HTTPS_PROXY: "ftp://ann:hunter2@127.0.0.1" }, NEVER, /Invalid URL/],
] as const)("no keys come past a proxy that %s, with %j", async (behaviour, variables, timeoutMs, problem) => {
  const { direct, check } = await stage(behaviour);
  const log = [{ event: "jwtKeysFailed", problem: expect.stringMatching(problem) }];
  expect(await check(direct, variables, timeoutMs)).toMatchObject({
    user: expect.stringContaining("cannot be asked now"),
    log,
  });
});

test("a proxy cannot lead to another provider", async () => {
  const { closed, check } = await stage("tunnels", "DNS:other.example");
  const problem = expect.stringMatching(/altnames/);
  expect(await check(`https://${closed}`)).toMatchObject({
    user: expect.stringContaining("cannot be asked now"),
    log: [{ event: "jwtKeysFailed", problem }],
  });
});
