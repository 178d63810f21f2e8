import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Problem } from "../../runtime/service/http/problem.ts";
import { formatOfAnswer, idempotencyKeyOf } from "../../runtime/service/http/requests/headers.ts";
import { parametersOf } from "../../runtime/service/http/requests/routes.ts";
import { requestPath } from "../../runtime/transport/network/request-path.ts";

test("any key of printable ASCII comes back from its quoted form", async () => {
  await fc.assert(
    fc.property(fc.string({ minLength: 1, maxLength: 255, size: "max" }), (key) => {
      expect(idempotencyKeyOf(`"${key.replace(/["\\]/g, "\\$&")}"`)).toBe(key);
    }),
  );
});

test("parameters after a quoted key do not change it", async () => {
  const value = fc.constantFrom("", "=1", "=-1.5", '="b;\\""', "=a/b:c", "=:YQ==:", "=?1", "=@17", '=%"%c3%a9"');
  const parameter = fc.tuple(fc.stringMatching(/^; ?[a-z*][a-z0-9_.*-]*$/), value).map((parts) => parts.join(""));
  await fc.assert(
    fc.property(fc.array(parameter), (all) => void expect(idempotencyKeyOf(`"a"${all.join("")}`)).toBe("a")),
  );
  expect(idempotencyKeyOf("a;x=1")).toBe("a;x=1");
});

test("a path means the same whichever unreserved characters are escaped, and other escapes stay", async () => {
  const escaped = (character: string) => `%${character.charCodeAt(0).toString(16)}`;
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.constantFrom(..."aZ09-._~/?%+ "), fc.boolean())), (pairs) => {
      const isUnreserved = (character: string) => !"/?%+ ".includes(character);
      const written = pairs.map(([one, escapes]) => (escapes || !isUnreserved(one) ? escaped(one) : one));
      const meant = pairs.map(([one]) => (isUnreserved(one) ? one : escaped(one)));
      expect(requestPath(`/${written.join("")}?%41`)).toBe(`/${meant.join("")}`);
    }),
  );
});

const WRONG_PARAMETERS = ['"a";', '"a";X=1', '"a";x=', '"a" ;x', '"a";x=1, "b"', '"a";x="open'];

test.each([...WRONG_PARAMETERS, "", '""', "x".repeat(256), "é", "a b", '"a", "b"', '"open'])(
  "the key %j is refused",
  (header) => {
    expect(() => idempotencyKeyOf(header)).toThrow(Problem);
  },
);

test("parameters are read as URLSearchParams writes them", async () => {
  const text = fc.string({ unit: "grapheme" });
  await fc.assert(
    fc.property(fc.uniqueArray(fc.tuple(text, text), { selector: ([name]) => name }), (pairs) => {
      expect([...parametersOf(`/watch/X?${new URLSearchParams(pairs)}`)]).toEqual(pairs);
    }),
  );
});

test.each([
  ["text/html,application/xhtml+xml,*/*;q=0.8", "json"],
  ["text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2", "json"],
  ["application/json, text/plain, */*", "json"],
  ["APPLICATION/OCTET-STREAM", "bytes"],
  ["*/*, application/json;q=0", "bytes"],
])("Accept: %s asks for %s", (accept, format) => {
  expect(formatOfAnswer({ accept }, "json")).toBe(format);
});
