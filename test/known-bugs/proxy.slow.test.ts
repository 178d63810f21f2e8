import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { startService } from "hawser/run";
import { memoryEngine } from "hawser/server/memory";
import { expect } from "vitest";
import { Certificates } from "../support/certificates.ts";
import { nginxPath, nginxProblem, startNginx } from "../support/nginx.ts";
import { Project } from "../support/short-project.ts";
import { eventually } from "../support/until.ts";
import { knownBug } from "./known-bug.ts";

const manual = readFileSync(join(import.meta.dirname, "../../docs/services/other-machines.md"), "utf8");
const site = /```nginx\n([^`]*)```/.exec(manual)?.[1] ?? "";

/** Resolves with curl's exit code. `onOutput` is called when a part of the answer has arrived. */
function curl(url: string, version: string, onOutput = () => {}): Promise<unknown> {
  const args = [version, "--no-alpn", "--silent", "--fail", "--insecure", "--no-buffer", "--noproxy", "*", url];
  return new Promise((resolve) => {
    execFile("curl", args, (error) => resolve(error?.code ?? 0)).stdout?.once("data", onOutput);
  });
}

for (const [title, version, ownSite] of [
  ["nginx asks in HTTP/1.0 with TLS", "--http1.1", site.replace("proxy_http_version 1.1;", "")],
  ["the client of nginx speaks HTTP/1.0", "--http1.0", site],
] as const) {
  knownBug("broken-stream", title, async ({ skip }) => {
    if (nginxPath === undefined && process.env["CI"] === undefined) skip(nginxProblem);
    const { service, api } = await (await Project.released("service: shop\ncommands: { Add: {} }\n")).build();
    const { certFile, keyFile } = new Certificates().sign("server");
    const tls = { httpAddress: "https://127.0.0.1:0", httpCert: certFile, httpKey: keyFile, httpProxies: 1 };
    const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
    await using started = await startService({
      stateMachine: service({ commands: { Add() {} } }),
      api,
      engine: memoryEngine(),
      logger: { debug() {}, info() {}, warn() {}, error() {} },
      user: () => ({ name: "ann" }),
      routes: { "/rows": () => new Response(readable, { headers: { "x-accel-buffering": "no" } }) },
      settings: { address: "tcp://127.0.0.1:0", adminAddress: "off", ...tls },
    });
    const upstream = new URL(started.httpAddress ?? "").host;
    const { url } = await startNginx(ownSite.replaceAll("pass http:", "pass https:"), upstream);
    await eventually(async () => expect(await curl(`${url}/hawser/healthz`, version)).toBe(0));

    const rows = writable.getWriter();
    void rows.write(Buffer.from("the first row\n"));
    const exitCode = await curl(`${url}/rows`, version, () => void rows.abort(new Error("broken")));
    return () => expect(exitCode).not.toBe(0);
  });
}
