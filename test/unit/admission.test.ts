import { expect, onTestFinished, test, vi } from "vitest";
import { InvalidArgumentError } from "../../runtime/protocol/shared/errors.ts";
import { atEndOfToken, checkAdmissionRules, checkWorkers, identify } from "../../runtime/security/access/admission.ts";
import { strayProblem } from "../../runtime/security/access/exposure.ts";

const visitor = { token: "t", address: undefined, origin: undefined, headers: { host: "localhost" } };

test.each([{ user: "ann" }, { origins: "https://example.com" }, { proxies: -1 }, { proxies: 0.5 }])(
  "the option %j is refused",
  (options) => {
    expect(() => checkAdmissionRules(options as never)).toThrow(InvalidArgumentError);
    expect(() => checkAdmissionRules(options as never)).toThrow(Object.keys(options)[0]);
  },
);

test.each([["ann"], [["ann", 1]]])("workers must be a list of names, and not %j", (workers) => {
  expect(() => checkWorkers(workers as never, false)).toThrow(InvalidArgumentError);
});

test.each([
  ["until", { name: "ann", until: 4_102_444_800_000 }],
  ["until", { name: "ann", until: new Date(Number.NaN) }],
  ["recheck", { name: "ann", recheck: "no" }],
])("a user with a wrong %s is not admitted: %j", async (field, found) => {
  const identified = await identify(visitor, { user: () => found as never, origins: [], proxies: 0 });
  expect(identified).toMatchObject({ cause: "undecided", detail: expect.stringContaining(field) });
});

test("a page of another origin is refused before its token is checked", async () => {
  const user = vi.fn(() => "ann");
  const rules = { user, origins: ["https://example.com"], proxies: 0 };
  expect(await identify({ ...visitor, origin: "https://example.org" }, rules)).toMatchObject({ cause: "refused" });
  expect(user).not.toHaveBeenCalled();
});

test("a token ends by the wall clock, even if that clock is set back meanwhile", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const ended = vi.fn();
  onTestFinished(atEndOfToken(new Date(Date.now() + 1_000), ended));
  vi.setSystemTime(Date.now() - 5_000);
  vi.advanceTimersByTime(5_900);
  expect(ended).not.toHaveBeenCalled();
  vi.advanceTimersByTime(200);
  expect(ended).toHaveBeenCalledOnce();
});

test("a server with a loopback address refuses a socket of another interface, and any other server takes it", () => {
  expect(strayProblem("192.0.2.7", "ws://127.0.0.1:7000")).toContain("192.0.2.7");
  expect(strayProblem("192.0.2.7", "ws://192.0.2.7:7000")).toBeUndefined();
  expect(strayProblem("127.0.0.1", "ws://127.0.0.1:7000")).toBeUndefined();
});
