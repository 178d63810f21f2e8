import { once } from "node:events";
import { rmSync, writeFileSync } from "node:fs";
import { connect } from "node:http2";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { Certificates, pemOf } from "../support/certificates.ts";
import { installPackages } from "../support/npm-packages.ts";
import { until } from "../support/until.ts";
import { start } from "./stage.ts";

const PROGRAM = `
import { Hono } from "hono";
import { setCookie } from "hono/cookie";
import { streamSSE } from "hono/streaming";

export const ended = [];
export const shop = new Hono().basePath("/shop");
shop.onError((error) => { throw error; });
shop.get("/broken", () => new Response(new ReadableStream({ pull() { throw new Error("broken"); } })));
shop.get("/throws", () => { throw new Error("private"); });
shop.post("/letters", async (c) => {
  await c.env.client.send(await c.req.json());
  setCookie(c, "a", "1");
  setCookie(c, "b", "2");
  return c.text(c.req.url, 201);
});
shop.get("/letters/:text", (c) =>
  streamSSE(c, async (stream) => {
    try {
      for await (const { by } of c.env.client.read.watch(c.req.param(), { signal: c.req.raw.signal }))
        await stream.writeSSE({ data: by });
    } catch (error) {
      ended.push(error.code);
    }
  }),
);
`;

test("a Hono app gets the client as a binding, and streams a watch over HTTP/2", async () => {
  const folder = await installPackages(["hono@5.0.9"]);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "shop.mjs"), PROGRAM);
  const { shop, ended } = await import(pathToFileURL(join(folder, "shop.mjs")).href);
  const authority = new Certificates();
  const { certFile: httpCert, keyFile: httpKey } = authority.sign("server");
  const settings = { httpAddress: "https://127.0.0.1:0", httpCert, httpKey };
  const { url, logged } = await start({ settings, routes: { "public /shop/*": shop.fetch } });
  const session = connect(url, { ca: pemOf(authority.ca.certFile) });
  onTestFinished(() => session.destroy());

  const sending = session.request({ ":method": "POST", ":path": "/shop/letters" }).end('{"text":"a"}');
  const [headers] = await once(sending, "response");
  expect(headers).toMatchObject({ ":status": 201, "set-cookie": { length: 2 } });
  expect(await text(sending)).toBe(`${url}/shop/letters`);
  const events = session.request({ ":path": "/shop/letters/a" }).setEncoding("utf8");
  expect(await once(events, "data")).toEqual(["data: app as System\n\n"]);
  events.destroy();
  await until(() => ended.length > 0);
  expect([ended, logged("requestFailed")]).toEqual([["ERR_ABORTED"], []]);
  await expect(text(session.request({ ":path": "/shop/broken" }))).rejects.toMatchObject({
    code: "ERR_HTTP2_STREAM_ERROR",
  });
  expect(JSON.parse(await text(session.request({ ":path": "/shop/throws" })))).toMatchObject({ code: "ERR_INTERNAL" });
  await expect(start({ routes: shop })).rejects.toThrow("app.fetch");
});
