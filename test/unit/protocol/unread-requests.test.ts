/** What happens to a session whose server requests exceed `limits.serverRequestsPendingMax`. */
import { expect, test } from "vitest";
import type { LogRecord } from "../../../generated/log/messages.ts";
import { ReplicatedState } from "../../../runtime/protocol/replicated/replicated-state.ts";
import type { StateMachine } from "../../../runtime/protocol/replicated/state-machine.ts";

/** A log with the sessions a, b and c, which hold one server request each. A command lists recipients, and may end in `!` to refuse. */
function logIn(format: 5 | 6, heirOfB?: string) {
  const sent: boolean[] = [];
  const ends: string[] = [];
  const machine: StateMachine = {
    apply(command, { send }) {
      for (const name of Buffer.from(command).toString()) {
        if (name === "!") throw new Error("refused");
        sent.push(send(name, command));
      }
      return command;
    },
    sessionEnded({ sessionId }, reason, { send }) {
      ends.push(`${sessionId} ${reason}`);
      if (sessionId === "b" && heirOfB !== undefined) send(heirOfB, new Uint8Array());
    },
    query: (query) => query,
    snapshot: () => [],
    restore: async () => {},
  };
  const replicated = new ReplicatedState(machine, { serverRequestsPendingMax: 1 });
  const records = ["a", "b", "c"].map(
    (sessionId): LogRecord => ({ type: "CreateSession", sessionId, nonce: 1n, capabilities: {} }),
  );
  replicated.applyEntry({ index: 1, proposedAt: 0, format, service: [{ type: "Format", format }], records });
  function submit(command: string) {
    const index = replicated.appliedIndex + 1;
    const ids = { firstRequestId: index, lowestPendingRequestId: index };
    const record: LogRecord = { type: "Commands", sessionId: "a", ...ids, payloads: [Buffer.from(command)] };
    return replicated.applyEntry({ index, proposedAt: 0, format, records: [record] });
  }
  const digest = () => replicated.service.checks.unchecked.at(-1)?.digest;
  return { submit, sent, ends, digest, sessionIds: () => [...replicated.sessions.keys()] };
}

test("the session ends once, and the command goes on", () => {
  const { submit, sent, ends, sessionIds } = logIn(6);
  expect(submit("bbbc")).toContainEqual({ type: "ended", sessionId: "b", reason: "TooManyUnread" });
  expect(sent).toEqual([true, false, false, true]);
  expect(ends).toEqual(["b TooManyUnread"]);
  expect(sessionIds()).toEqual(["a", "c"]);
});

test("a command that ends its own session is answered first", () => {
  const effects = logIn(6).submit("aa");
  expect(effects.map(({ type }) => type).slice(0, 2)).toEqual(["respond", "ended"]);
});

test("a refused command ends no session", () => {
  const { submit, sessionIds } = logIn(6);
  submit("bb!");
  submit("c");
  expect(sessionIds()).toEqual(["a", "b", "c"]);
});

test("the handler of such an end can cause the next one", () => {
  const { submit, ends } = logIn(6, "c");
  submit("cbb");
  expect(ends).toEqual(["b TooManyUnread", "c TooManyUnread"]);
});

test("in format 5 only the server request is lost, and the digest shows the difference", () => {
  const [former, present] = [logIn(5), logIn(6)];
  for (const log of [former, present]) log.submit("bb");
  expect(former.sent).toEqual([true, false]);
  expect(former.sessionIds()).toEqual(["a", "b", "c"]);
  expect(former.digest()).not.toBe(present.digest());
});
