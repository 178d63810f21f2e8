import assert from "node:assert/strict";
import type * as visitor from "../../../runtime/security/access/visitor.ts";
import type * as batchBodies from "../../../runtime/service/http/calls/batch-bodies.ts";
import type * as urlFields from "../../../runtime/service/http/messages/url-fields.ts";
import type * as headers from "../../../runtime/service/http/requests/headers.ts";
import type * as routes from "../../../runtime/service/http/requests/routes.ts";
import type { Parser } from "../parser-targets.ts";

/** Node gives the bytes of a request's head as Latin-1. */
const textOf = (input: Uint8Array): string => Buffer.from(input).toString("latin1");
const isProblem = (error: Error): boolean => error.constructor.name === "Problem";

const key: Parser<typeof headers> = {
  name: "http.key",
  module: "runtime/service/http/requests/headers.ts",
  seeds: ["8e03978e", '"a \\"b\\" \\\\"'],
  dictionary: ['"', "\\", ", "],
  run: ({ idempotencyKeyOf }, input) => assert.match(idempotencyKeyOf(textOf(input)) ?? "", /^[ -~]{1,255}$/),
  isRefusal: isProblem,
};

const mediaTypes: Parser<typeof headers> = {
  name: "http.media-types",
  module: "runtime/service/http/requests/headers.ts",
  seeds: ['application/json; charset="utf-8"', "text/html, application/*;q=0.5, application/octet-stream"],
  dictionary: [";", ",", "q=", "*/*", "charset="],
  run({ formatOfAnswer, formatOfBody }, input) {
    formatOfAnswer({ accept: textOf(input) }, "json");
    formatOfBody({ "content-type": textOf(input) }, false);
  },
  isRefusal: isProblem,
};

const target: Parser<typeof routes> = {
  name: "http.target",
  module: "runtime/service/http/requests/routes.ts",
  seeds: ["/api/work/Job?waitMs=5&a=%C3%A9+b", "/api/work/Job/12/3/done", "/api/work/v2/Job"],
  dictionary: ["/", "?", "&", "=", "%", "0", "9007199254740993", "failed", "openapi.json"],
  run({ Routes, parametersOf }, input) {
    const flows = [{ name: "job", kind: "work", ask: "Job", answers: [], refusals: [] }] as const;
    const routes = new Routes(flows, "/api", [2, 3]);
    assert.ok([undefined, 2, 3].includes(routes.versionOf(textOf(input))), "the server lacks this version");
    const route = routes.find("POST", textOf(input));
    parametersOf(textOf(input));
    if (!("attempt" in route)) return;
    const { workId, attempt } = route.attempt;
    assert.ok(Number.isSafeInteger(workId) && attempt >= 1 && attempt < 2 ** 32, "no frame can carry this attempt");
  },
  isRefusal: isProblem,
};

const fields: Parser<typeof urlFields> = {
  name: "http.url-fields",
  module: "runtime/service/http/messages/url-fields.ts",
  seeds: ["?item=a&limit=5&names[]=a&names[]=b", '?names=["a"]&sizes=1&sizes=2'],
  dictionary: ["&", "=", "[]", "names", "sizes", "item", "null", "__proto__", "%5B"],
  run({ fieldsOfUrl }, input) {
    const lists = [
      { name: "names", hasTexts: true, isRequired: true },
      { name: "sizes", hasTexts: false, isRequired: false },
    ];
    const found = fieldsOfUrl(textOf(input), ["item"], lists);
    assert.equal(Object.getPrototypeOf(found), Object.prototype);
    assert.equal(typeof (found["item"] ?? ""), "string");
    assert.ok(found["names"] === null || Array.isArray(found["names"]), "a list has become another value");
  },
  isRefusal: isProblem,
};

const batches: Parser<typeof batchBodies> = {
  name: "http.batches",
  module: "runtime/service/http/calls/batch-bodies.ts",
  seeds: [
    '{"commands":[{"command":{"type":"Add","n":1},"idempotencyKey":"k"},{"frame":"01fF"}]}',
    '{"reports":[{"workId":1,"attempt":2,"result":{}},{"workId":9007199254740991,"attempt":1,"problem":"x"}]}',
    '{"reservation":"r.1","workIds":[1,2]}',
  ],
  dictionary: [
    '"frame":',
    '"problem":',
    '"__proto__":',
    "null",
    "[]",
    "{}",
    "\\ud800",
    "4294967296",
    "9007199254740993",
    "1e0",
    ".5",
  ],
  run({ beginningOf, commandItemOf, itemsOf, reportItemOf, workIdOf }, bytes) {
    const body = { format: "json", bytes } as const;
    const isId = (id: number) => Number.isSafeInteger(id) && id >= 1;
    if (textOf(bytes).includes("workIds")) {
      for (const json of beginningOf(body).workIds) assert.ok(isId(workIdOf(json)), "no job has this id");
    } else if (textOf(bytes).includes("reports")) {
      for (const json of itemsOf(body, "reports")) {
        const { attempt, report } = reportItemOf(json);
        assert.ok(
          isId(attempt.workId) && isId(attempt.attempt) && attempt.attempt < 2 ** 32,
          "no frame can carry this attempt",
        );
        assert.ok("result" in report || report.problem.isWellFormed(), "no frame can carry this text");
      }
    } else {
      for (const json of itemsOf(body, "commands")) assert.match(commandItemOf(json).key ?? "none", /^[ -~]{1,255}$/);
    }
  },
  isRefusal: isProblem,
};

const forwarded: Parser<typeof visitor> = {
  name: "http.forwarded",
  module: "runtime/security/access/visitor.ts",
  seeds: ["192.0.2.7:50001", " [2001:DB8::7%eth0]:50001", "::ffff:192.0.2.7"],
  dictionary: [":", "::", "[", "]", "%", "."],
  run({ parseForwardedAddress }, input) {
    const address = parseForwardedAddress(textOf(input));
    if (address !== undefined) assert.equal(parseForwardedAddress(address), address);
  },
  isRefusal: () => false,
};

export const parsers: readonly Parser[] = [key, mediaTypes, target, fields, batches, forwarded];
