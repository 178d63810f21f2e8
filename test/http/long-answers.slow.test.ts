import { expect, test } from "vitest";
import { describeWithEtcd } from "../support/real-etcd.ts";
import { startBanks } from "./banks.ts";
import { inlineService } from "./inline-service.ts";
import { outcomes, startBank } from "./stage.ts";

const { api, stateMachine } = await inlineService(`protocol: pages
doc: Its answers are long.
frame: { tag: u8 }
messages:
  command:
    Print: { tag: 1, doc: Asks for a text. }
  result:
    Page: { tag: 1, doc: The text., fields: { text: { type: string<u32>, example: a, doc: Any text. } } }
flows:
  print: { ask: Print, answer: [Page] }
`);
const TEXT = "a".repeat(1_000_000);
const printer = () => ({
  stateMachine: stateMachine({ commands: { Print: () => ({ type: "Page", text: TEXT }) }, queries: {}, work: {} }),
});

/** Together the answers are longer than the queue of an ordinary connection, and than the results that a session keeps. */
async function expectAllAnswers(url: string): Promise<void> {
  const commands = Array(40).fill({ command: { type: "Print" } });
  const all = await outcomes(`${url}/commands/batch`, { commands });
  const isWhole = all.map(({ answer }) => (answer as { text: string } | undefined)?.text === TEXT);
  expect(isWhole).toEqual(commands.map(() => true));
}

test("each command of a batch gets its long answer", async () => {
  await expectAllAnswers((await startBank({ api }, printer())).url);
});

describeWithEtcd("at a follower", () => {
  test("each command of a batch gets its long answer", async () => {
    await expectAllAnswers((await startBanks(printer, { api })).b.url);
  });
});
