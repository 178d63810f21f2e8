import { context, SpanStatusCode } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { openTelemetry } from "hawser/opentelemetry";
import { expect, onTestFinished, test } from "vitest";
import { eventually } from "../support/until.ts";
import { asCaller } from "./generated/server.ts";
import { start } from "./stage.ts";

async function spanOf(path: string, init?: RequestInit) {
  const exporter = new InMemorySpanExporter();
  const tracerProvider = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] });
  const answer = (request: Request) => new Response(null, { status: Number(new URL(request.url).search.slice(1)) });
  const { url } = await start({
    telemetry: openTelemetry({ tracerProvider }),
    routes: { "public GET /own": answer, "public /shop/*": answer },
  });
  await fetch(url + path, init);
  return eventually(() => {
    const span = exporter.getFinishedSpans().find(({ attributes }) => "http.route" in attributes);
    if (span === undefined) throw new Error("the request has no span yet");
    return span;
  });
}

test.each([
  ["/own?200", "/own", SpanStatusCode.UNSET, undefined],
  ["/shop/apples?499", "/shop/*", SpanStatusCode.UNSET, undefined],
  ["/own?502", "/own", SpanStatusCode.ERROR, "502"],
  ["/own?no-status", "/own", SpanStatusCode.ERROR, "ERR_INTERNAL"],
])("the span of %s has the route %s, and is an error from the status 500 on", async (path, route, code, errorType) => {
  const { name, attributes, status } = await spanOf(path);
  expect([name, attributes["http.route"]]).toEqual([`GET ${route}`, route]);
  expect([status.code, attributes["error.type"]]).toEqual([code, errorType]);
});

test.each(["/own?200", "/queries/Read"])("the span of %s keeps its caller's tracestate", async (path) => {
  const headers = { traceparent: `00-${"ab".repeat(16)}-${"cd".repeat(8)}-01`, tracestate: "rojo=1,congo=t61" };
  expect((await spanOf(path, { headers })).spanContext().traceState?.serialize()).toBe(headers.tracestate);
});

test("a route's own spans and its calls are children of its span", async () => {
  context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
  onTestFinished(() => context.disable());
  const exporter = new InMemorySpanExporter();
  const tracerProvider = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] });
  const { url } = await start({
    telemetry: openTelemetry({ tracerProvider }),
    routes: {
      async "users GET /own"(request, { client }) {
        await client.send({ text: "a" });
        await (await asCaller(request)).read({ text: "a" });
        tracerProvider.getTracer("program").startSpan("own work").end();
        return new Response();
      },
    },
  });
  await fetch(`${url}/own`, { headers: { authorization: "Bearer ann" } });
  const parentOf = (name: string) => {
    const spans = exporter.getFinishedSpans();
    const parentId = spans.find((span) => span.name === name)?.parentSpanContext?.spanId;
    return spans.find((span) => span.spanContext().spanId === parentId)?.name;
  };
  await expect
    .poll(() => ["own work", "hawser submit", "POST /queries/Read", "hawser command"].map(parentOf))
    .toEqual(["GET /own", "GET /own", "GET /own", "hawser submit"]);
});
