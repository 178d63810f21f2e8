/**
 * An author freezes a protocol, makes a change, and then does exactly what each hint of `check` and `freeze` says. That
 * must end with a schema that both accept. A hint that the test cannot follow fails it, and so does a circle of hints.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { type Document, isMap, parseDocument } from "yaml";
import { newDirectory } from "../support/directories.ts";
import { runHawser } from "../support/run-hawser.ts";

type Path = readonly (string | number)[];

const frames = {
  "no version": "{ tag: u8 }",
  "a header without a version": "{ header: { size: length<u16>, kind: tag<u8> } }",
  "a version": "{ version: u8, tag: u8 }",
  "a version in its header": "{ header: { size: length<u16>, version: version<u8>, kind: tag<u8> } }",
};

const schemaWith = (frame: string) => `protocol: stock
doc: Counts items.
versions:
  1: { status: draft, doc: The first one. }
frame: ${frame}
types:
  Id: { type: u16, example: 7, doc: Numbers the calls. }
  Unit: { doc: What is counted., enum: u8, values: { Piece: { tag: 1, doc: Single items. } } }
messages:
  client:
    Count: { tag: 1, doc: Asks for a count., fields: { id: Id, unit: Unit } }
    Reset: { tag: 2, doc: Starts again. }
  server:
    Counted:
      tag: 1
      doc: Has the count.
      fields:
        id: Id
        count: { type: u8, example: 3, doc: How many. }
flows:
  count: { ask: Count, answer: [Counted], match: id }
`;

const counted = ["messages", "server", "Counted", "fields"];
const message = (tag: number, more: object = {}) => ({ tag, doc: "A message.", fields: { id: "Id" }, ...more });
const note = { type: "u8?", example: 1, doc: "A note." };
const wideId = { type: "u32", example: 7, doc: "Numbers the calls." };
const draft = { status: "draft", doc: "The second one." };

/** What the author does: values by their paths. `undefined` deletes. */
const changes: Readonly<Record<string, readonly (readonly [Path, unknown])[]>> = {
  "a message": [[["messages", "client", "Peek"], message(3)]],
  "a message with since": [[["messages", "client", "Peek"], message(3, { since: 2 })]],
  "a flow": [
    [["messages", "client", "Peek"], message(3)],
    [["messages", "server", "Peeked"], message(2)],
    [["flows", "peek"], { ask: "Peek", answer: ["Peeked"] }],
  ],
  "another answer": [
    [["messages", "server", "Empty"], message(2)],
    [
      ["flows", "count", "answer"],
      ["Counted", "Empty"],
    ],
  ],
  "a cancel": [
    [["messages", "client", "Stop"], message(3)],
    [["messages", "server", "Stopped"], message(2)],
    [["calls"], { cancel: { ask: "Stop", answer: "Stopped" } }],
  ],
  "a failure": [
    [["messages", "server", "Failed"], message(2)],
    [["calls"], { failure: "Failed" }],
  ],
  "several answers": [[["flows", "count", "last"], []]],
  "a field": [[[...counted, "note"], note]],
  "a field in a second version": [
    [["versions", 2], draft],
    [[...counted, "note"], { ...note, since: 2 }],
  ],
  "a value": [[["types", "Unit", "values", "Box"], { tag: 2, doc: "Boxes." }]],
  "a wider field": [[[...counted, "count", "type"], "u32"]],
  "a smaller maxSize": [[["frame", "maxSize"], 100]],
  "a request that had no flow": [[["flows", "reset"], { ask: "Reset", answer: ["Counted"], inOrder: true }]],
  "a field of another type": [[[...counted, "count", "type"], "f32"]],
  "a deleted message": [[["messages", "client", "Reset"], undefined]],
  "another frame": [[["frame", "byteOrder"], "little"]],
};

describe.each(Object.entries(frames))("a frozen protocol with %s", (_, frame) => {
  test.each(Object.entries(changes))("the hints lead from %s to a valid schema", async (name, edits) => {
    const author = new Author(schemaWith(frame));
    expect(await author.run("freeze", "1", "--write")).toMatchObject({ exitCode: 0 });
    author.edit(edits);
    await author.followHints("check");
    await author.followHints("freeze", author.has(["versions", 2]) ? "2" : "1", "--write");
    expect(await author.run("check")).toMatchObject({ exitCode: 0, printed: "" });
    // A new message or flow never has to be given up.
    if (/^a (message|flow|cancel)/.test(name)) for (const [path] of edits) expect(author.has(path)).toBe(true);
  });
});

describe("the hints lead to a valid schema", () => {
  async function followed(schema: string, edits: readonly (readonly [Path, unknown])[]): Promise<Author> {
    const author = new Author(schema);
    expect(await author.run("freeze", "1", "--write")).toMatchObject({ exitCode: 0 });
    author.edit(edits);
    await author.followHints("check");
    await author.followHints("freeze", "1", "--write");
    if (author.has(["versions", 2])) await author.followHints("freeze", "2", "--write");
    expect(await author.run("check")).toMatchObject({ exitCode: 0, printed: "" });
    return author;
  }
  const tagless = schemaWith("{}")
    .replace(/ {4}Reset.*\n/, "")
    .replaceAll(/tag: 1,(?= doc: Asks)|^ {6}tag: 1\n/gm, "");
  const peek = { doc: "A message.", fields: { id: "Id" } };

  test("from a second message where frames have no tag", async () => {
    const author = await followed(tagless, [[["messages", "client", "Peek"], peek]]);
    expect(author.has(["messages", "peek", "Peek"])).toBe(true);
  });

  test("from a new tag", async () => {
    await followed(tagless, [
      [["frame", "tag"], "u8"],
      [["messages", "client", "Count", "tag"], 1],
      [["messages", "server", "Counted", "tag"], 1],
    ]);
  });

  test.each([
    ["range", "1..20"],
    ["type", "u16"],
  ])("from a wider %s of a field that a flow matches on", async (key, value) => {
    const id = '{ type: u8, range: 1..9, example: 7, doc: "Numbers the calls." }';
    const paths = [["messages", "client", "Count", "fields"], counted].map((fields) => [...fields, "id", key]);
    const schema = schemaWith(frames["a version"]).replaceAll("id: Id", `id: ${id}`);
    const author = await followed(
      schema.replace(/ {2}Id: .*\n/, ""),
      paths.map((path) => [path, value]),
    );
    expect(author.has(["flows", "countWide"])).toBe(true);
  });

  test("from a message with the lowest tag, which another message can contain", async () => {
    const batch =
      '    Batch: { tag: 7, doc: Has others., fields: { all: { type: "list<u8, message<u8>>", doc: All. } } }\n';
    const path = ["messages", "client", "Peek"];
    const author = await followed(schemaWith(frames["no version"]).replace("  server:", `${batch}$&`), [
      [path, message(0)],
    ]);
    expect(author.has(path)).toBe(true);
  });
});

class Author {
  readonly #file = join(newDirectory(), "stock.yaml");
  #frozen: Document = parseDocument("");
  #edited: readonly Path[] = [];

  constructor(text: string) {
    writeFileSync(this.#file, text);
  }

  run(...words: readonly string[]) {
    return runHawser([...words, this.#file]);
  }

  has(path: Path): boolean {
    return this.#read().hasIn(path);
  }

  edit(edits: readonly (readonly [Path, unknown])[]): void {
    this.#frozen = this.#read();
    this.#edited = edits.map(([path]) => path);
    for (const [path, value] of edits) this.#set(path, value);
  }

  async followHints(...command: readonly string[]): Promise<void> {
    const seen: string[] = [];
    for (let outcome = await this.run(...command); outcome.exitCode !== 0; outcome = await this.run(...command)) {
      const { stderr } = outcome;
      expect(seen, "the hints lead in a circle").not.toContain(stderr);
      seen.push(stderr);
      const [, line, column, hint = stderr] =
        /stock\.yaml:(\d+):(\d+) (?:warning )?[A-Z]\d+ .*\n.*\n.*\n.*\^ (.*)/.exec(stderr) ?? [];
      this.#follow(hint, this.#pathAt(Number(line), Number(column)));
    }
  }

  #follow(hint: string, at: Path): void {
    const addVersion = () => this.#set(["versions", 2], draft);
    const putBack = () => {
      for (const path of this.#edited.filter((one) => leadsTo(at, one) || leadsTo(one, at)))
        this.#set(path, this.#frozen.getIn(path));
    };
    const [, type] = /before: \{ \w: \{ type: (\w+) \} \}$/.exec(hint) ?? [];
    if (hint === "add a new version, with status: draft, and write its number as since") {
      addVersion();
      this.#set([...at, "since"], 2);
    } else if (hint === "write since: 2") this.#set([...at, "since"], 2);
    else if (hint.startsWith("add ignorable: true if")) this.#set([...at, "ignorable"], true);
    else if (hint === "give both the same since and removed")
      for (const path of this.#edited.filter(([section]) => section === "messages")) this.#set([...path, "since"], 2);
    else if (hint.endsWith("; declare it under versions")) addVersion();
    else if (hint.startsWith("remove version 2 and each since: 2;")) {
      this.#set(["versions", 2], undefined);
      for (const path of this.#edited) if (this.has([...path, "since"])) this.#set([...path, "since"], undefined);
    } else if (hint.startsWith("add a new version N, and keep the old form with before")) {
      addVersion();
      this.#set([...at, "before"], new Map([[2, { type }]]));
    } else if (hint === "put it back, and write removed: with the number of a new draft version") {
      putBack();
      addVersion();
      for (const path of this.#edited) this.#set([...path, "removed"], 2);
    } else if (hint.startsWith("add inOrder: true if")) this.#set([...at, "inOrder"], true);
    else if (hint.includes("take it out of this flow, and add a new flow with a new request")) {
      const answer = this.#read().getIn([...at, "answer"]);
      putBack();
      this.#set(["messages", "client", "CountAgain"], message(9));
      this.#set(["flows", "countAgain"], { ask: "CountAgain", answer, match: "id" });
    } else if (hint.endsWith("give each new message a family of its own, and no tag")) {
      const [name, definition] = [String(at[2]), this.#read().getIn(at)];
      if (!this.#frozen.hasIn(at)) this.#set(["messages", name.toLowerCase(), name], definition);
      this.#set(this.#frozen.hasIn(at) ? [...at, "tag"] : at, undefined);
    } else if (hint.startsWith("remove failure,")) this.#set(["calls"], undefined);
    else if (hint === "remove the tag" || hint.endsWith("so remove since")) this.#set(at, undefined);
    else if (hint.startsWith("declare a new message in place of")) {
      this.#set(["messages", "client", "ResetAgain"], { tag: 9, doc: "A message." });
      this.#set([...at, "ask"], "ResetAgain");
    } else if (hint.endsWith("add a new flow whose messages have a field of another name")) {
      for (const path of this.#edited) this.#set(path, this.#frozen.getIn(path));
      const wide = { doc: "A message.", tag: 9, fields: { wideId } };
      this.#set(["messages", "client", "CountWide"], wide);
      this.#set(["messages", "server", "CountedWide"], wide);
      this.#set(["flows", "countWide"], { ask: "CountWide", answer: ["CountedWide"], match: "wideId" });
      this.#edited = [
        ["messages", "client", "CountWide"],
        ["messages", "server", "CountedWide"],
      ];
    } else if (/^put \w+ back/.test(hint)) {
      putBack();
      if (hint.includes("add a new message")) this.#set(["messages", "server", "Newer"], message(9));
    } else throw new Error(`nobody can follow this hint: ${hint}`);
  }

  /** The keys that lead to the place which a diagnostic marks. */
  #pathAt(line: number, column: number): Path {
    const lines = readFileSync(this.#file, "utf8").split("\n");
    const offset = lines.slice(0, line - 1).reduce((sum, { length }) => sum + length + 1, column - 1);
    const within = (node: unknown): Path => {
      const pair = isMap(node) ? node.items.findLast(({ key }) => Object(key).range[0] <= offset) : undefined;
      return pair === undefined ? [] : [Object(pair.key).value, ...within(pair.value)];
    };
    return within(this.#read().contents);
  }

  #set(path: Path, value: unknown): void {
    const document = this.#read();
    if (value === undefined) document.deleteIn(path);
    else document.setIn(path, document.createNode(value));
    writeFileSync(this.#file, document.toString());
  }

  #read(): Document {
    return parseDocument(readFileSync(this.#file, "utf8"));
  }
}

function leadsTo(start: Path, path: Path): boolean {
  return start.every((key, index) => key === path[index]);
}
