import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { endWithThisProcess } from "../../examples/owned-process.ts";
import { Certificates, pemOf } from "./certificates.ts";
import { freePort } from "./child-server.ts";

/** `undefined` if nginx is not installed. Debian keeps it outside of a user's path. */
export const nginxPath: string | undefined = ["nginx", "/usr/sbin/nginx"].find(
  (path) => spawnSync(path, ["-v"]).status === 0,
);

export const nginxProblem = "nginx is missing: sudo apt-get install nginx";

/**
 * Runs a `server` block of the manual on loopback until the end of the test, with `upstream` in the place of `127.0.0.1:8080`.
 * nginx may not listen yet when this resolves.
 */
export async function startNginx(
  site: string,
  upstream: string,
): Promise<{ readonly url: string; readonly ca: string }> {
  const certificates = new Certificates();
  const { certFile, keyFile } = certificates.sign("proxy");
  const port = await freePort();
  const local = site
    .replace("443", `127.0.0.1:${port}`)
    .replaceAll("127.0.0.1:8080", upstream)
    .replace("/etc/ssl/example.com.crt", certFile)
    .replace("/etc/ssl/example.com.key", keyFile);
  const folder = mkdtempSync(join(tmpdir(), "hawser-nginx-"));
  const paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((kind) => `${kind}_temp_path ${folder};`);
  const main = `daemon off; master_process off; pid ${folder}/pid; error_log stderr emerg; events {}`;
  writeFileSync(join(folder, "nginx.conf"), `${main} http { access_log off; ${paths.join(" ")} ${local} }`);
  const child = spawn(nginxPath ?? "nginx", ["-p", folder, "-c", "nginx.conf"], {
    stdio: ["ignore", "ignore", "inherit"],
  });
  endWithThisProcess(child);
  const ended = once(child, "exit");
  onTestFinished(async () => {
    child.kill();
    await ended;
    rmSync(folder, { recursive: true, force: true });
  });
  return { url: `https://127.0.0.1:${port}`, ca: pemOf(certificates.ca.certFile) };
}
