import type { CommandContext } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { Notebook } from "../support/notebook.ts";
import { until } from "../support/until.ts";
import { open, serve } from "./scenarios/stage.ts";

/** An application that reuses one buffer for all its results, and changes all bytes that it gets. */
class Careless extends Notebook {
  readonly #buffer = Buffer.alloc(100);

  override apply(command: Uint8Array, context: CommandContext): Uint8Array {
    const note = Buffer.from(command).toString();
    this.notes.push(note);
    takeAway(command);
    context.send(context.session.sessionId, this.#write(`sent ${note}`));
    return this.#write(`did ${note}`);
  }

  override query(query: Uint8Array): Uint8Array {
    const text = Buffer.from(query).toString();
    takeAway(query);
    return this.#write(`${text}: ${this.notes.join(" ")}`);
  }

  override *snapshot(): Generator<Uint8Array> {
    for (const note of this.notes) yield this.#write(note);
  }

  override async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    this.notes = [];
    for await (const chunk of chunks) {
      this.notes.push(Buffer.from(chunk).toString());
      takeAway(chunk);
    }
  }

  #write(text: string): Uint8Array {
    this.#buffer.fill(0);
    return this.#buffer.subarray(0, this.#buffer.write(text));
  }
}

/** Overwrites bytes, and tries to transfer their memory to another thread. */
function takeAway(bytes: Uint8Array): void {
  bytes.fill(0);
  try {
    structuredClone(bytes, { transfer: [bytes.buffer as ArrayBuffer] });
  } catch {
    // The application does not notice other data in the same memory.
  }
}

test("a state machine that transfers an empty command does not harm the next one", async () => {
  const server = await serve({ stateMachine: new Careless() });
  const client = await open(server.address);
  for (let round = 0; round < 2; round++)
    expect(Buffer.from(await client.submit(new Uint8Array(), { timeoutMs: 20_000 })).toString()).toBe("did ");
});

test("nothing that a careless state machine does with its buffers, or with ours, changes what anybody gets", async () => {
  const directory = newDirectory();
  const options = { stateMachine: new Careless(), engine: lmdbEngine({ directory }), snapshotEntries: 3 };
  const server = await serve(options);
  const client = await open(server.address);
  const sent: string[] = [];
  const reading = (async () => {
    for await (const { payload } of client.serverRequests) sent.push(Buffer.from(payload).toString());
  })();
  const words = ["one", "two", "three", "four", "five"];
  const text = (bytes: Uint8Array) => Buffer.from(bytes).toString();
  const results = await Promise.all(words.map((word) => client.submit(Buffer.from(word))));
  expect(results.map(text)).toEqual(words.map((word) => `did ${word}`));
  for (const word of words) expect(text(await client.submit(Buffer.from(word)))).toBe(`did ${word}`);
  const answers = await Promise.all(["a", "b", "c"].map((name) => client.query(Buffer.from(name))));
  const all = [...words, ...words];
  expect(answers.map(text)).toEqual(["a", "b", "c"].map((name) => `${name}: ${all.join(" ")}`));
  await until(() => sent.length === all.length);
  expect(sent).toEqual(all.map((word) => `sent ${word}`));
  await client.close();
  await reading;
  await server.stop();

  const restarted = new Careless();
  await serve({ stateMachine: restarted, engine: lmdbEngine({ directory }) });
  expect(restarted.notes).toEqual(all);
});
