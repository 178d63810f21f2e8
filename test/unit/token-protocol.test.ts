import * as fc from "fast-check";
import { expect, test } from "vitest";
import { framesProtocol, tokenAmong, tokenProtocol } from "../../runtime/transport/websocket/subprotocol.ts";
import { tokenProblem } from "../../runtime/transport/websocket/tokens.ts";

test("each token that a client takes becomes a valid subprotocol, and the server reads it back", async () => {
  const pieces = fc.constantFrom(..."aZ09_!#$%&'*+.^`|~-/=", "%2F", "%25", "%3d");
  await fc.assert(
    fc.property(fc.string({ unit: pieces }), (token) => {
      expect(tokenProblem(token)).toBeUndefined();
      expect(tokenProtocol(token)).toMatch(/^[\w!#$%&'*+.^`|~-]+$/);
      expect(tokenAmong([framesProtocol, tokenProtocol(token)])).toBe(token);
    }),
  );
});

test("a token that released servers can read is sent as they expect it", () => {
  expect(tokenProtocol("a%2F+b")).toBe("hawser.token.a%2F+b");
});
