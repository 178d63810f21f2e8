/** An answer that breaks off never looks complete, and headers keep their bytes, whichever way curl takes to the server. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { join } from "node:path";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { setTimeout as delay } from "node:timers/promises";
import { describe, expect, onTestFinished, type TestContext, test } from "vitest";
import { Certificates } from "../support/certificates.ts";
import { nginxPath, nginxProblem, startNginx } from "../support/nginx.ts";
import { eventually } from "../support/until.ts";
import { useLimits } from "../support/use-limits.ts";
import { asCaller } from "./generated/server.ts";
import { type StageOptions, start } from "./stage.ts";

const manual = readFileSync(join(import.meta.dirname, "../../docs/services/other-machines.md"), "utf8");
const site = /```nginx\n([^`]*)```/.exec(manual)?.[1] ?? "";
/** The manual of 0.4.0 left nginx at its default. */
const siteWithHttp10 = site.replace("proxy_http_version 1.1;", "");
const withoutTls = (text: string) => text.replace(" ssl http2;", ";");
const askingWithTls = (text: string) => text.replaceAll("pass http:", "pass https:");

interface Way {
  readonly version: "--http1.0" | "--http1.1" | "--http2";
  readonly hasTls?: boolean;
  readonly site?: string;
  /** The server is asked in HTTP/1.0, so it sends nothing of an answer without a length before its end. */
  readonly isHeld?: boolean;
}

const WAYS: Readonly<Record<string, Way>> = {
  "HTTP/1.0": { version: "--http1.0", isHeld: true },
  "HTTP/1.1": { version: "--http1.1" },
  "HTTP/1.0 with TLS": { version: "--http1.0", hasTls: true, isHeld: true },
  "HTTP/1.1 with TLS": { version: "--http1.1", hasTls: true },
  "HTTP/2": { version: "--http2", hasTls: true },
  "nginx, HTTP/1.1": { version: "--http1.1", site },
  "nginx, HTTP/2": { version: "--http2", site },
  "nginx without TLS": { version: "--http1.1", site: withoutTls(site) },
  "nginx that asks in HTTP/1.0, HTTP/1.1": { version: "--http1.1", site: siteWithHttp10, isHeld: true },
  "nginx that asks in HTTP/1.0, HTTP/2": { version: "--http2", site: siteWithHttp10, isHeld: true },
  "nginx that asks with TLS": { version: "--http2", hasTls: true, site: askingWithTls(site) },
  "nginx that asks in HTTP/1.0 with TLS": {
    version: "--http1.1",
    hasTls: true,
    site: askingWithTls(siteWithHttp10),
    isHeld: true,
  },
};

async function serve(way: Way, { skip }: TestContext, options: StageOptions) {
  if (way.site !== undefined && nginxPath === undefined && process.env["CI"] === undefined) skip(nginxProblem);
  const files = way.hasTls ? new Certificates().sign("server") : undefined;
  const tls = files && { httpAddress: "https://127.0.0.1:0", httpCert: files.certFile, httpKey: files.keyFile };
  const proxy = way.site === undefined ? {} : { httpProxies: 1, insecure: !way.site.includes(" ssl ") };
  const stage = await start({ ...options, settings: { ...tls, ...proxy } });
  let { url } = stage;
  if (way.site !== undefined) {
    ({ url } = await startNginx(way.site, new URL(url).host));
    if (!way.site.includes(" ssl ")) url = url.replace("https", "http");
  }
  /** `onOutput` is called when a part of the answer has arrived. The text has a character for each byte. */
  const curl = (path: string, flags: readonly string[] = [], onOutput = () => {}) =>
    new Promise<{ readonly isComplete: boolean; readonly text: string }>((resolve) => {
      const protocol = way.version === "--http2" ? [way.version] : [way.version, "--no-alpn"];
      const args = [...protocol, "--silent", "--insecure", "--no-buffer", "--noproxy", "*", ...flags, url + path];
      const child = execFile("curl", args, { encoding: "latin1" }, (error, text) => {
        resolve({ isComplete: error === null, text });
      });
      child.stdout?.once("data", onOutput);
    });
  await eventually(async () => expect((await curl("/hawser/healthz")).isComplete).toBe(true));
  /** Calls `act` when the row has arrived, or has been read by the server that holds it back. */
  const interrupted = (path: string, rows: Rows, act: () => void) => {
    if (way.isHeld) rows.onRead = act;
    // nginx answers 502 if it has got nothing.
    return curl(path, ["--fail"], way.isHeld ? undefined : act);
  };
  return { ...stage, curl, interrupted, broken: { isComplete: false, text: way.isHeld ? "" : ROW } };
}

/** Sends `ROW`, and ends or fails when the test says so. */
class Rows {
  #controller!: ReadableStreamDefaultController<Uint8Array>;
  onRead = (): void => {};
  readonly stream = () =>
    new ReadableStream<Uint8Array>(
      {
        start: (controller) => {
          this.#controller = controller;
          controller.enqueue(Buffer.from(ROW));
        },
        // The server writes the row in this turn.
        pull: () => void setImmediate(this.onRead),
      },
      { highWaterMark: 0 },
    );
  readonly end = () => this.#controller.close();
  readonly fail = () => this.#controller.error(new Error("broken"));
}

const ROW = "a row\n";
const UNBUFFERED = { "x-accel-buffering": "no" };
const NAME = 'attachment; filename="naïve 日本.txt"';
const NAME_BYTES = Buffer.from(NAME).toString("latin1");

async function otherServer(answer: Parameters<typeof createServer>[1]): Promise<string> {
  const server = createServer(answer).listen(0, "127.0.0.1");
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

describe.each(Object.entries(WAYS))("%s", (_, way) => {
  test("only a stream that has ended is a complete answer", async (context) => {
    const rows = new Rows();
    const { interrupted, broken } = await serve(way, context, {
      routes: {
        "public /route": () => new Response(rows.stream(), { headers: UNBUFFERED }),
        "public /coded": () =>
          new Response(rows.stream(), { headers: { ...UNBUFFERED, "transfer-encoding": "identity" } }),
      },
      onRequest: (_, response) => pipeline(Readable.from(rows.stream()), response.writeHead(200, UNBUFFERED)),
    });
    for (const path of ["/route", "/coded", "/on-request"]) {
      expect(await interrupted(path, rows, rows.end), path).toEqual({ isComplete: true, text: ROW });
      expect(await interrupted(path, rows, rows.fail), path).toEqual(broken);
    }
  });

  test("an answer fails if its source is missing, too short, too long, or fails after its last byte", async (context) => {
    const other = await otherServer((_, response) =>
      response.writeHead(200, { "content-length": 500 }).write("abc", () => response.destroy()),
    );
    async function* thenFails(...pieces: readonly string[]): AsyncGenerator<Uint8Array> {
      for (const piece of pieces) yield await delay(5, Buffer.from(piece));
      throw await delay(5, new Error("broken"));
    }
    const withLength = (length: number, ...pieces: readonly string[]) =>
      new Response(ReadableStream.from(thenFails(...pieces)), { headers: { "content-length": `${length}` } });
    const routes = {
      "public /missing": () => new Response(ReadableStream.from(thenFails())),
      "public /fetched": () => fetch(other),
      "public /long": () => withLength(2, "ab", "c"),
      "public /late": () => withLength(3, "ab", "c"),
      "public /empty": () => withLength(0),
    };
    const { curl } = await serve(way, context, { routes });
    // nginx answers 502 if it has sent nothing yet.
    for (const path of Object.keys(routes).map((key) => key.replace("public ", "")))
      expect((await curl(path, ["--fail"])).isComplete, path).toBe(false);
  });

  test("a stop breaks an answer off visibly", async (context) => {
    useLimits({ httpStopTimeoutMs: 20 });
    const rows = new Rows();
    const routes = { "public /": () => new Response(rows.stream(), { headers: UNBUFFERED }) };
    const { interrupted, broken, stop } = await serve(way, context, { routes });
    expect(await interrupted("/", rows, stop)).toEqual(broken);
  });

  test("a route can call as its caller", async (context) => {
    const whoSends = async (request: Request) => {
      const caller = await asCaller(request);
      await caller.send({ text: "a" });
      return new Response((await caller.read({ text: "a" })).by);
    };
    const { curl } = await serve(way, context, { routes: { "public /": whoSends } });
    expect((await curl("/", ["--form", "a=b", "--oauth2-bearer", "ann"])).text).toBe("user ann as User");
  });

  test("a route passes a request on, with the bytes of its headers and the length of the answer", async (context) => {
    const other = await otherServer(async (request, response) => {
      const body = Buffer.concat([...(await request.toArray()), Buffer.from("!")]);
      const name = request.headers["content-disposition"];
      response.writeHead(200, { "content-disposition": name, "content-length": body.length }).end(body);
    });
    const { curl } = await serve(way, context, {
      routes: { "public /": (request) => fetch(new Request(other, request)) },
    });
    const upload = ["--data", "abc", "--header"];
    const cases: (readonly [flags: string[], body: string, length: number])[] = [
      [[], "!", 1],
      [["--head"], "", 1],
      [["--request", "GET", "--data", "abc"], "!", 1],
      [[...upload, "expect: 100-continue"], "abc!", 4],
      [[...upload, "content-length: 3"], "abc!", 4],
    ];
    if (way.version === "--http1.1") {
      cases.push([[...upload, "transfer-encoding: chunked"], "abc!", 4]);
      cases.push([[...upload, "keep-alive: timeout=5"], "abc!", 4]);
      cases.push([[...upload, "upgrade: h2c", "--header", "connection: upgrade"], "abc!", 4]);
    }
    for (const [flags, body, length] of cases) {
      const { text } = await curl("/", ["--include", ...flags, "--header", `content-disposition: ${NAME}`]);
      expect(text, flags.join(" ")).toContain(`content-disposition: ${NAME_BYTES}\r\n`);
      expect(text, flags.join(" ")).toMatch(new RegExp(`content-length: ${length}\r\n(.+\r\n)*\r\n${body}$`, "i"));
    }
  });
});

// nginx would end a broken answer to such a client by an ordinary close.
test("the nginx of the manual refuses a client of HTTP/1.0", async (context) => {
  const routes = { "public /": () => new Response(ROW) };
  const { curl } = await serve({ version: "--http1.1", site }, context, { routes });
  expect((await curl("/", ["--include", "--http1.0"])).text).toMatch(/^HTTP\/1\.1 505 /);
});

test("a caller of HTTP/1.0 that closes its own side gets no part of the answer", async () => {
  const rows = new Rows();
  const { url } = await start({ routes: { "public /": () => new Response(rows.stream()) } });
  const socket = connect(Number(new URL(url).port), "127.0.0.1");
  rows.onRead = () => socket.end();
  socket.write("GET / HTTP/1.0\r\n\r\n");
  expect(await socket.toArray()).toEqual([]);
});
