import { expect, test } from "vitest";
import { isLoopback, isOnLoopback, namesThisMachine } from "../../runtime/security/access/local.ts";
import { bearerToken, isOriginAdmitted } from "../../runtime/security/access/visitor.ts";

/** The answers of all rules that ask whether a host is local. */
function answers(host: string): readonly boolean[] {
  const page = (origin: string, to: string) =>
    isOriginAdmitted({ token: "", address: undefined, origin, headers: { host: to } }, [], 0);
  return [
    isLoopback(host),
    isOnLoopback(`tcp://${host}:7000`),
    isOnLoopback(`ws://${host}/hawser`),
    namesThisMachine(`${host}:8080`),
    page(`http://${host}:8080`, "localhost"),
    page("http://localhost", host),
  ];
}

test.each([
  "127.0.0.1",
  "127.0.0.2",
  "127.255.255.254",
  "[::1]",
  "[0:0:0:0:0:0:0:1]",
  "[::ffff:127.0.0.1]",
  "[::ffff:7f00:1]",
])("%s is local for every rule", (host) => expect(answers(host)).not.toContain(false));

test.each([
  "0.0.0.0",
  "128.0.0.1",
  "127.0.0.256",
  "[::]",
  "[::ffff:192.0.2.7]",
  "[127.0.0.1]",
  "127.0.0.1.example.com",
  "localhost.example.com",
  "127.0.0.1:1@example.com",
  "",
])("%j is local for no rule", (host) => expect(answers(host)).not.toContain(true));

test.each(["localhost", "LocalHost"])("%s names this machine in a request, but is no loopback address", (host) => {
  expect(answers(host)).toEqual([false, false, false, true, true, true]);
});

test("the address of a socket has no brackets", () => {
  expect(["::1", "::ffff:127.0.0.1", "::2"].map(isLoopback)).toEqual([true, true, false]);
});

test.each([
  ["Bearer abc", "abc"],
  ["bearer   abc ", "abc"],
  ["Bearer a b", ""],
  ["Bearer", ""],
  ["Basic abc", ""],
  [undefined, ""],
])("the header %j has the token %j", (header, token) => expect(bearerToken(header)).toBe(token));
