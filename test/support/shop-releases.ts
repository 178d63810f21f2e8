/** The programs of a shop whose second release replaces a field, on today's hawser or a released one. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { Child } from "./child-process.ts";
import { freePort } from "./child-server.ts";
import { post } from "./post.ts";
import { startEtcd } from "./real-etcd.ts";
import { root, runProgram } from "./run-program.ts";

const SCHEMA = `service: shop
tables:
  items: { fields: { id: id, euros: int } }
  notes: { fields: { id: id, text: string } }
  orders: { fields: { id: id } }
timers: { later: id }
commands:
  Add: { args: { id: id, cents: int } }
  Order: {}
  Peek: {}
  Remind: { args: { afterMs: int } }
queries:
  Price: { args: { id: id }, returns: { cents: int } }
  Notes: { returns: { texts: list<string> } }
`;

function secondSchema(first: string): string {
  return first
    .replace("euros: int", "cents: { type: int, was: null, fallback: 0 }")
    .replace("text: string }", "text: string, tag: string? }")
    .replace("timers:", "migrations: { toCents: items }\ntimers:");
}

function programOf(release: number, options: string): string {
  return `import { run, service } from "./generated-${release}/server.ts";
const release = ${release};
const price = (item) => (release === 1 ? item.euros * 100 : item.cents);
const note = ({ tables, id }, text, tag) => tables.notes.put({ id, text: String(text), ...(release > 1 && { tag }) });
const toCents = {
  up: ({ id, euros }) => ({ id, cents: euros * 100 }),
  down({ id, cents }) {
    if (id === Number(process.env.KILL_AT_ITEM)) process.kill(process.pid, "SIGKILL");
    return { id, euros: cents / 100 };
  },
};
const handlers = {
  commands: {
    Add: ({ id, cents }, { tables, version }) => tables.items.put({ id, ...(release > 1 && { cents }), ...(version < 2 && { euros: cents / 100 }) }),
    Order: (_, { tables, id }) => tables.orders.put({ id }),
    Peek(_, context) {
      try {
        const { items } = context.tables;
        note(context, "peeked", "tagged");
      } catch (error) {
        note(context, error.message);
      }
    },
    Remind: ({ afterMs }, { timers }) => timers.later.repeat(1, { everyMs: afterMs }),
  },
  queries: {
    Price: ({ id }, { tables }) => ({ cents: price(tables.items.get(id)) }),
    Notes: (_, { tables }) => ({ texts: [...new Set(tables.notes.range().map(({ text }) => text))] }),
  },
  changed: { orders: (_, context) => note(context, price(context.tables.items.get(1))) },
  timers: { later: (_, context) => price(context.tables.items.get(1)) && note(context, \`code \${release} in \${context.version}\`) },
  migrations: release === 1 ? {} : { toCents },
};
const { httpAddress } = await run(service(handlers, ${options}), { limits: { rowsRewrittenPerEntryMax: 1 } });
console.log("serving", httpAddress);
`;
}

export type ShopProgram = "first" | "second" | "manual";

export interface ShopServer {
  readonly child: Child;
  call(path: string, args?: object): ReturnType<typeof post>;
  stop(): Promise<void>;
}

export class Shop {
  readonly folder: string;

  /** Makes an empty folder within the sources of a hawser, so that its programs import that hawser. */
  constructor(sources: string = root) {
    this.folder = mkdtempSync(join(sources, "test/tmp-"));
    onTestFinished(() => rmSync(this.folder, { recursive: true }));
  }

  static released(sources: string = root): Shop {
    const shop = new Shop(sources);
    const write = (name: string, text: string) => writeFileSync(join(shop.folder, name), text);
    const hawser = (...args: string[]) =>
      expect(runProgram(join(sources, "cli/main.ts"), args, shop.folder)).toMatchObject({ status: 0 });
    // Only a strict release is exclusive, and the released hawser of these tests has no `strict`.
    const first = sources === root ? `${SCHEMA}strict: true\n` : SCHEMA;
    for (const release of [1, 2]) {
      write(
        "schema.yaml",
        release === 1 ? first : secondSchema(readFileSync(join(shop.folder, "schema.yaml"), "utf8")),
      );
      hawser("release", "schema.yaml", "--yes");
      hawser("generate", "schema.yaml", "--out", `generated-${release}`, "--import-extension", ".ts");
    }
    write("first.ts", programOf(1, "{}"));
    write("second.ts", programOf(2, "{}"));
    write("manual.ts", programOf(2, '{ upgrade: "manual" }'));
    return shop;
  }

  /** The flags of a single server with its data in this folder. */
  get alone(): readonly string[] {
    return ["--data", join(this.folder, "data"), "--address", "tcp://127.0.0.1:0"];
  }

  async serve(program: ShopProgram, flags: readonly string[]): Promise<ShopServer> {
    const child = this.#start(program, flags);
    const url = (await child.said("serving")).split(" ")[1];
    const stop = async () => {
      child.process.kill("SIGTERM");
      expect((await child.ended()).code, child.errors).toBe(0);
    };
    return { child, stop, call: (path, args = {}) => post(`${url}/${path}`, args) };
  }

  /** Runs a program that exits by itself. Returns its exit code or signal, and its last line. */
  async run(program: ShopProgram, flags: readonly string[], variables = ""): Promise<string> {
    const child = this.#start(program, flags, variables);
    const { code, signal } = await child.ended();
    return `${code ?? signal} ${(code === 0 ? child.lines : child.errors.trim().split("\n")).at(-1)}`;
  }

  #start(program: ShopProgram, flags: readonly string[], variables = ""): Child {
    const all = ["--http-address", "http://127.0.0.1:0", "--admin-address", "off", ...flags];
    const child = new Child(join(this.folder, `${program}.ts`), all, `exec env ${variables} "$@"`);
    onTestFinished(() => child.kill());
    return child;
  }
}

/** Starts etcd, and returns the flags of two members. */
export async function twoMembers(): Promise<Readonly<Record<"a" | "b", readonly string[]>>> {
  const { endpoints } = await startEtcd(1);
  const members = `a=tcp://127.0.0.1:${await freePort()},b=tcp://127.0.0.1:${await freePort()}`;
  const flags = ["--etcd", endpoints.join(), "--members", members, "--member"];
  return { a: [...flags, "a"], b: [...flags, "b"] };
}
