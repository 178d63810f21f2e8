import { readFileSync } from "node:fs";
import type { IncomingMessage, RequestListener } from "node:http";
import { join } from "node:path";
import { build } from "esbuild";

const folder = join(import.meta.dirname, "page");

/**
 * Bundles the page, and returns the function that serves its files and its button "Kill the server". `memberUrls`: the
 * HTTP addresses of a cluster's members, among which the page looks for the leader. A single server needs none.
 */
export async function pageServer(memberUrls: readonly string[]): Promise<RequestListener> {
  const origins = memberUrls.map((url) => new URL(url).origin);
  const sockets = origins.map((origin) => origin.replace(/^http/, "ws"));
  const policy = `default-src 'self'; img-src data:; connect-src 'self' ${sockets.join(" ")}`;
  const { outputFiles } = await build({
    entryPoints: [join(folder, "main.ts")],
    bundle: true,
    write: false,
    format: "esm",
    target: "es2022",
    define: { MEMBER_URLS: JSON.stringify(origins) },
    conditions: process.execArgv.includes("--conditions=hawser-source") ? ["hawser-source"] : [],
  });
  const files = new Map([
    ["/", { type: "text/html", content: readFileSync(join(folder, "page.html"), "utf8") }],
    ["/page.css", { type: "text/css", content: readFileSync(join(folder, "page.css"), "utf8") }],
    ["/page.js", { type: "text/javascript", content: outputFiles[0]?.text ?? "" }],
  ]);
  return (request, response) => {
    const [path = ""] = (request.url ?? "").split("?");
    const file = request.method === "GET" ? files.get(path) : undefined;
    if (file !== undefined) {
      response.writeHead(200, { "content-type": `${file.type}; charset=utf-8`, "content-security-policy": policy });
      response.end(file.content);
    } else if (request.method !== "POST" || path !== "/kill") {
      response.writeHead(404).end();
    } else if (isOwnPage(request)) {
      response.writeHead(204).end(() => process.kill(process.pid, "SIGKILL"));
    } else {
      response.writeHead(403).end();
    }
  };
}

/** Any page of the web can send a request here, but browsers say where it comes from. */
function isOwnPage({ headers, socket }: IncomingMessage): boolean {
  return ["127.0.0.1", "localhost"].some((host) => headers.origin === `http://${host}:${socket.localPort}`);
}
