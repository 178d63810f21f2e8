import { execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { connect, type StartedService, service, startService, webSocket } from "hawser";
import { createHooks } from "hawser/react";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { clientCodec } from "../../templates/typescript/src/generated/codec.ts";
import { definition } from "../../templates/typescript/src/generated/service.ts";
import { describeWithBrowser, launchBrowser } from "../support/browser.ts";
import { buildService } from "../support/build-service.ts";
import { freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { installPackages } from "../support/npm-packages.ts";
import { runHawser } from "../support/run-hawser.ts";
import { root } from "../support/run-program.ts";
import type { Scene } from "./react-page.ts";

const guide = (
  /```tsx\n([\s\S]*?)```/.exec(readFileSync(join(root, "docs/services/react.md"), "utf8"))?.[1] ?? ""
).replace("./generated/", "../../templates/typescript/src/generated/");

test("the guide's program compiles, and the hooks refuse what the schema lacks", () => {
  const folder = newDirectory(join(root, "test/tmp-programs-"));
  const wrong = `export function Wrong() {
    // @ts-expect-error
    useWatch({ type: "Read", item: 1 });
    // @ts-expect-error
    useWatch({ type: "Read", item: "a" }).data?.price;
    // @ts-expect-error
    useCommand("Read");
    // @ts-expect-error
    useCommand("Add").send({ item: "a" });
    const { result, refusal } = useCommand("Reserve");
    return [result?.id satisfies number | undefined, refusal?.type satisfies "TooFew" | undefined];
  }`;
  writeFileSync(join(folder, "guide.tsx"), guide + wrong);
  const compilerOptions = { jsx: "react-jsx", isolatedDeclarations: false, declaration: false, incremental: false };
  const config = { extends: "../../tsconfig.json", compilerOptions, include: ["."], exclude: [] };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(config));
  const tsc = spawnSync(process.execPath, [join(root, "node_modules/typescript/bin/tsc"), "-p", folder]);
  expect(`${tsc.stdout}${tsc.stderr}`).toBe("");
});

test("createHooks refuses an option that the provider sets", () => {
  expect(() => createHooks({ members: {} } as never)).toThrow(/members/);
});

/** A warehouse on disk. A token is `NAME.ROLE`, and may have more parts. Only admins may read the item `gold`. */
async function startWarehouse() {
  const data = mkdtempSync(join(tmpdir(), "hawser-react-"));
  const httpAddress = `http://127.0.0.1:${await freePort()}`;
  const tokens: string[] = [];
  const no = (): never => expect.unreachable();
  let running: StartedService | undefined;
  async function start(release: typeof definition = definition): Promise<void> {
    const stateMachine = service(release, {
      allow: {
        Add: () => true,
        Read: ({ role }, { item }) => item !== "gold" || role === "Admin",
        ListShelves: () => true,
        Reserve: () => true,
        Order: () => false,
        Fetch: () => false,
      },
      commands: {
        Add({ item, count }, { tables: { shelves } }) {
          const total = (shelves.get(item)?.count ?? 0) + count;
          shelves.put({ item, count: total });
          return { type: "Done", count: total };
        },
        Reserve: () => ({ type: "TooFew", count: 0 }),
        Order: no,
      },
      timers: { reservationEnds: no },
      work: { Fetch: { attemptsMax: 1, timeoutMs: 1_000, done: no } },
      queries: {
        Read: ({ item }, { tables }) => ({ type: "Stock", count: tables.shelves.get(item)?.count ?? 0 }),
        ListShelves: (request, { tables }) => ({ type: "ListShelvesResult", ...tables.shelves.page(request) }),
      },
    });
    running = await startService({
      stateMachine,
      webSocket: true,
      user({ token }) {
        tokens.push(token);
        const [name = "", role] = token.split(".");
        return role === undefined ? undefined : { name, claims: { role }, recheck: false };
      },
      settings: {
        data,
        httpAddress,
        address: "tcp://127.0.0.1:0",
        adminAddress: "http://127.0.0.1:0",
        admitAnonymous: true,
        logLevel: "error",
      },
    });
  }
  const stop = async () => running?.stop();
  onTestFinished(() => stop().then(() => rmSync(data, { recursive: true })));
  await start();
  const members = { a: `${httpAddress.replace("http", "ws")}/hawser` };
  return {
    members,
    /** The token of each connection of a page. */
    tokens: () => tokens.filter((token) => token !== "clerk.Admin"),
    sessions: () => running?.server.sessionCount,
    async watches(): Promise<number> {
      const metrics = await (await fetch(`${running?.adminAddress}/metrics`)).text();
      return Number(/^hawser_server_watches\S* (\d+)$/m.exec(metrics)?.[1]);
    },
    start,
    stop,
    async add(item: string, count: number): Promise<void> {
      await using clerk = await connect({
        members,
        codec: clientCodec(1),
        transport: webSocket({ token: "clerk.Admin" }),
      });
      await clerk.submit({ type: "Add", item, count });
    },
  };
}

/** The folder with the version of React that is being tested. */
let packages = "";
let browser: Browser;

/** Bundles a program with React's build for development, in which strict mode runs each effect twice. */
function bundle(contents: string, platform: "browser" | "node"): string {
  const alias = Object.fromEntries(["react", "react-dom"].map((name) => [name, join(packages, "node_modules", name)]));
  const stdin = { contents, loader: "tsx", resolveDir: import.meta.dirname } as const;
  const options = { jsx: "automatic", bundle: true, write: false, logLevel: "error" } as const;
  return buildSync({ ...options, stdin, alias, platform, conditions: ["hawser-source"] }).outputFiles[0]?.text ?? "";
}

const SCENES = `import { flushSync } from "react-dom";
  import { createRoot, hydrateRoot } from "react-dom/client";
  import { seen, view } from "./react-page.ts";
  const main = document.querySelector("main");
  let root;
  globalThis.seen = seen;
  globalThis.hydrate = (scene) => void hydrateRoot(main, view(scene));
  globalThis.show = (scene) => flushSync(() => (root ??= createRoot(main)).render(scene && view(scene)));`;

/** Opens a page that runs `program`. The test fails if the page throws, or if React warns. */
async function openPage(members: Scene["members"], { program = SCENES, html = "", before = "" } = {}) {
  const script = bundle(program, "browser");
  const site = createServer(({ url }, response) => {
    if (url === "/page.js") response.setHeader("content-type", "text/javascript").end(before + script);
    else response.setHeader("content-type", "text/html").end(`<main>${html}</main><script src="/page.js"></script>`);
  }).listen(0, "127.0.0.1");
  await once(site, "listening");
  const page = await browser.newPage();
  page.setDefaultTimeout(120_000);
  const problems: string[] = [];
  page.on("pageerror", (error) => problems.push(error.message));
  page.on("console", (message) => {
    if (message.type() === "error" && !message.text().startsWith("WebSocket")) problems.push(message.text());
  });
  onTestFinished(async () => {
    await page.close();
    site.close();
    expect(problems).toEqual([]);
  });
  await page.goto(`http://127.0.0.1:${(site.address() as AddressInfo).port}/`);
  return {
    page,
    run: (code: string) => page.evaluate(code),
    show: (scene: Omit<Scene, "members"> | null) =>
      page.evaluate(`show(${JSON.stringify(scene && { members, ...scene })})`),
    shows: (...lines: readonly string[]) => expect.poll(() => page.locator("p").allTextContents()).toEqual(lines),
    /** The texts that were rendered since the last call. */
    rendered: () => page.evaluate<string[]>("[...new Set(seen.texts.splice(0))]"),
  };
}

const ann = { user: "ann", token: "ann.Customer" };
const ADD = 'seen.connection.client.submit({ type: "Add", item: "apples", count: 1 })';

for (const version of ["18.3.1", "19.3.1"]) {
  describeWithBrowser(`React ${version} in strict mode`, () => {
    beforeAll(async () => {
      packages = await installPackages([`react@${version}`, `react-dom@${version}`]);
      browser = await launchBrowser();
    });
    afterAll(async () => {
      await browser.close();
      rmSync(packages, { recursive: true });
    });
    watchTests();
    tokenTests();
    connectionTests();
    commandTests();
    effectTests();
    if (version.startsWith("19")) activityTests();
    pageTests();
  });
}

function watchTests(): void {
  test("components share one connection and one watch, and leave nothing behind", async () => {
    const warehouse = await startWarehouse();
    const { show, shows, run } = await openPage(warehouse.members);
    await show({ ...ann, items: ["apples", "apples"] });
    await shows("connected", "ann apples 0", "ann apples 0");
    await warehouse.add("apples", 5);
    await shows("connected", "ann apples 5", "ann apples 5");
    expect([warehouse.tokens(), await warehouse.watches()]).toEqual([[ann.token], 1]);
    await run("globalThis.earlier = { ...seen }, 0");
    await show({ ...ann, items: ["apples"] });
    expect(await run("earlier.watch === seen.watch && earlier.connection === seen.connection")).toBe(true);
    await warehouse.add("apples", 1);
    await shows("connected", "ann apples 6");
    await show({ ...ann, items: [] });
    await expect.poll(warehouse.watches).toBe(0);
    await show(null);
    await expect.poll(warehouse.sessions).toBe(0);
  });

  test("a changed query shows the answer to another only if asked to", async () => {
    const warehouse = await startWarehouse();
    await warehouse.add("apples", 5);
    const { show, shows, rendered } = await openPage(warehouse.members);
    async function change(item: string | null, keepPrevious: boolean, ...expected: readonly string[]): Promise<void> {
      await rendered();
      await show({ ...ann, items: [item], keepPrevious });
      await shows("connected", expected.at(-1) ?? "");
      expect((await rendered()).filter((text) => text.startsWith("ann"))).toEqual(expected);
    }
    await change("apples", false, "ann apples loading", "ann apples 5");
    await change("pears", false, "ann pears loading", "ann pears 0");
    await change("pears", true, "ann pears 0");
    await change("apples", true, "ann apples 0 loading stale", "ann apples 5");
    await change(null, true, "ann");
    await change("pears", true, "ann pears loading", "ann pears 0");
    await change("", true, "ann ERR_INVALID_ARGUMENT");
    await change("gold", true, "ann gold loading", "ann gold ERR_FORBIDDEN");
    await change("apples", true, "ann apples loading", "ann apples 5");
    await expect.poll(warehouse.watches).toBe(1);
  });
}

function tokenTests(): void {
  test("a new token of the same user takes effect, and keeps the session, the answers and the calls", async () => {
    const warehouse = await startWarehouse();
    const { show, shows, rendered, run } = await openPage(warehouse.members);
    await show({ ...ann, items: ["apples", "gold"] });
    await shows("connected", "ann apples 0", "ann gold ERR_FORBIDDEN");
    const sessionId = await run("seen.connection.client.sessionId");
    await rendered();
    const promoted = JSON.stringify({
      ...ann,
      members: warehouse.members,
      token: "ann.Admin",
      items: ["apples", "gold"],
    });
    expect(await run(`const adding = ${ADD}; show(${promoted}); adding`)).toEqual({ type: "Done", count: 1 });
    await shows("connected", "ann apples 1", "ann gold 0");
    expect(await rendered()).not.toContain("ann apples loading");
    expect(await run("seen.connection.client.sessionId")).toBe(sessionId);
  });

  test.each([
    ["by name", ann, { user: "bob", token: "bob.Admin" }, "ann", "bob"],
    ["by token", { token: "ann.Admin" }, { token: "bob.Admin" }, "ann.Admin", "bob.Admin"],
  ])("another user, %s, never sees an earlier answer", async (_how, first, second, firstName, secondName) => {
    const warehouse = await startWarehouse();
    const { show, shows, rendered } = await openPage(warehouse.members);
    await show({ ...first, items: ["apples"], keepPrevious: true });
    await shows("connected", `${firstName} apples 0`);
    await rendered();
    await show({ ...second, items: ["apples"], keepPrevious: true });
    await shows("connected", `${secondName} apples 0`);
    const texts = (await rendered()).filter((text) => text.startsWith(secondName));
    expect(texts).toEqual([`${secondName} apples loading`, `${secondName} apples 0`]);
    await expect.poll(warehouse.sessions).toBe(1);
    await show({ ...second, enabled: false, items: ["apples"], keepPrevious: true });
    await shows("off", `${secondName} apples loading`);
    await expect.poll(warehouse.sessions).toBe(0);
  });

  test("a new function opens no connection, and gives the token of the next", async () => {
    const warehouse = await startWarehouse();
    const { show, shows, run } = await openPage(warehouse.members);
    await show({ ...ann, isTokenFetched: true, items: ["gold"] });
    await shows("connected", "ann gold ERR_FORBIDDEN");
    await show({ ...ann, token: "ann.Admin", isTokenFetched: true, items: ["gold"] });
    await run(ADD);
    expect(warehouse.tokens()).toEqual([ann.token]);
    await run("seen.connection.reconnect()");
    await shows("connected", "ann gold 0");
  });

  test("a refused token fails the connection and its watches, until another comes", async () => {
    const warehouse = await startWarehouse();
    const { show, shows } = await openPage(warehouse.members);
    for (let round = 0; round < 2; round++) {
      await show({ ...ann, token: "wrong", items: ["apples"] });
      await shows("failed ERR_UNAUTHORIZED", "ann apples ERR_UNAUTHORIZED");
      await show({ ...ann, items: ["apples"] });
      await shows("connected", "ann apples 0");
    }
  });
}

function connectionTests(): void {
  test("a page learns of a newer release, and goes on", async () => {
    const warehouse = await startWarehouse();
    const { show, shows, run } = await openPage(warehouse.members);
    await show({ ...ann, items: ["apples"] });
    await shows("connected", "ann apples 0");
    expect(await run("seen.connection.isOutdated")).toBeFalsy();
    const { stdout: schema } = await runHawser(["expand", join(root, "templates/typescript/schema.yaml")]);
    const newer = await buildService(
      schema.replace(/\n+frame:/, "\n  2: { status: draft, packing: byte, doc: Next. }$&"),
    );
    await warehouse.stop();
    await warehouse.start(newer.definition as never);
    await warehouse.add("apples", 5);
    await shows("connected", "ann apples 5");
    expect(await run("seen.connection.isOutdated")).toBe(true);
  });

  test("a page waits for a server that is away, at first and later", async () => {
    const warehouse = await startWarehouse();
    await warehouse.stop();
    const { show, shows, run } = await openPage(warehouse.members);
    await show({ ...ann, items: ["apples"] });
    await shows("connecting ERR_CONNECT_TIMEOUT", "ann apples loading");
    await warehouse.start();
    await shows("connected", "ann apples 0");
    await warehouse.stop();
    await shows("reconnecting", "ann apples 0 stale");
    await run(`void ${ADD}`);
    await warehouse.start();
    await shows("connected", "ann apples 1");
  });

  test("reconnect undoes the application's disconnect and close", async () => {
    const { show, shows, run } = await openPage((await startWarehouse()).members);
    await show({ ...ann, items: ["apples"] });
    await shows("connected", "ann apples 0");
    for (const [method, ...lines] of [
      ["disconnect", "off", "ann apples 0 stale"],
      ["close", "failed ERR_CLOSED", "ann apples ERR_CLOSED"],
    ]) {
      await run(`seen.connection.client.${method}()`);
      await shows(...lines);
      await run("seen.connection.reconnect()");
      await shows("connected", "ann apples 0");
    }
  });

  test("two providers keep a session each, also over a reload", async () => {
    const warehouse = await startWarehouse();
    const { page, show, shows, run } = await openPage(warehouse.members);
    for (const count of [0, 1]) {
      await show({ ...ann, providers: 2, items: ["apples"] });
      await shows("connected", `ann apples ${count}`, "connected", `ann apples ${count}`);
      await run(ADD);
      expect(warehouse.sessions()).toBe(2);
      await page.reload();
    }
  });

  test("a page without Web Locks connects too", async () => {
    const before = "delete Navigator.prototype.locks;";
    const { show, shows } = await openPage((await startWarehouse()).members, { before });
    await show({ ...ann, items: ["apples"] });
    await shows("connected", "ann apples 0");
  });
}

function commandTests(): void {
  const program = (url: string) => `import { StrictMode } from "react";
    import { createRoot } from "react-dom/client";
    import { ClientProvider, useCommand, usePages, useWatch } from "../../templates/typescript/src/generated/react.ts";
    globalThis.renders = [];
    function Shelves() {
      const [add, reserve, order] = [useCommand("Add"), useCommand("Reserve"), useCommand("Order")];
      const [list, { data }] = [usePages({ type: "ListShelves", limit: 2 }), useWatch({ type: "Read", item: "a" })];
      Object.assign(globalThis, { add, reserve, order, list });
      if (data && list.rows[0]) renders.push([data.count + add.optimistic.length, data.count - list.rows[0].count]);
      const state = [add.isPending && "pending", add.result?.count, reserve.refusal?.type, order.error?.code];
      return [<p key="1">{list.rows.map(({ item, count }) => item + count).join()}</p>, <p key="2">{state.filter(Boolean).join()}</p>];
    }
    createRoot(document.querySelector("main")).render(
      <StrictMode><ClientProvider url="${url}" token="ann.Admin"><Shelves /></ClientProvider></StrictMode>);`;

  test("the page shows each command when it resolves, and an optimistic value is never counted twice", async () => {
    const { members, add } = await startWarehouse();
    await add("a", 1);
    const { run, shows } = await openPage(members, { program: program(members.a) });
    await shows("a1", "");
    const texts = await run(`(async () => {
      const texts = [];
      for (let left = 40; left > 0; left--) {
        await add.send({ item: "a", count: 1 });
        texts.push(document.querySelector("p").textContent);
      }
      return texts;
    })()`);
    expect(texts).toEqual(Array.from({ length: 40 }, (_, at) => `a${at + 2}`));
    const renders = (await run("renders")) as [number, number][];
    const counts = renders.map(([count]) => count);
    expect([counts, new Set(renders.map(([, difference]) => difference))]).toEqual([
      counts.toSorted((a, b) => a - b),
      new Set([0]),
    ]);
    await run('reserve.send({ item: "a", count: 1 }), order.send({ item: "a", count: 1 }), 0');
    await shows("a41", "41,TooFew,ERR_FORBIDDEN");
  });

  test("a command waits for the first connection, and a list loads more", async () => {
    const warehouse = await startWarehouse();
    for (const item of ["b", "c", "d"]) await warehouse.add(item, 1);
    await warehouse.stop();
    const { run, shows } = await openPage(warehouse.members, { program: program(warehouse.members.a) });
    await shows("", "");
    await run('const args = { item: "b", count: 1 }; add.send(args); args.count = 5');
    await shows("", "pending");
    await warehouse.start();
    await shows("b2,c1", "2");
    await run("list.more()");
    await shows("b2,c1,d1", "2");
  });
}

/** A component that adds one item in each run of an effect, and aborts that command in the cleanup. */
function effectsProgram(url: string, { effect = "useEffect", hidden = "" } = {}): string {
  return `import * as React from "react";
    import { flushSync } from "react-dom";
    import { createRoot } from "react-dom/client";
    import { ClientProvider, useClient, useCommand, usePages, useWatch } from "../../templates/typescript/src/generated/react.ts";
    function Child() {
      const add = (globalThis.add = useCommand("Add"));
      const list = (globalThis.list = usePages({ type: "ListShelves", limit: 1 }));
      const { data } = useWatch({ type: "Read", item: "a" });
      React.${effect}(() => {
        const controller = new AbortController();
        add.send({ item: "a", count: 1 }, { signal: controller.signal });
        return () => controller.abort();
      }, []);
      return <p>{[useClient().status, add.error?.code ?? add.result?.count, data?.count, list.rows.length].join()}</p>;
    }
    const token = new Promise((resolve) => (globalThis.logIn = () => resolve("ann.Admin")));
    const root = (globalThis.root = createRoot(document.querySelector("main")));
    globalThis.render = (mode) => {
      const wrap = (name, node) => name === "${hidden}" ? <React.Activity mode={mode}>{node}</React.Activity> : node;
      const provider = <ClientProvider url="${url}" user="ann" token={() => token}>{wrap("child", <Child />)}</ClientProvider>;
      root.render(<React.StrictMode>{wrap("provider", provider)}</React.StrictMode>);
    };
    flushSync(() => render("visible"));`;
}

function effectTests(): void {
  test("before the first connection, a command in an effect waits, and others end by their options", async () => {
    const { members } = await startWarehouse();
    const { run, shows } = await openPage(members, { program: effectsProgram(members.a) });
    await shows("connecting,,,0");
    for (const [options, expected] of [
      ["timeoutMs: 20", "ERR_TIMEOUT not-applied"],
      ["signal: AbortSignal.timeout(20)", "ERR_ABORTED not-applied"],
      ["signal: AbortSignal.abort()", "ERR_ABORTED not-applied"],
      ["timeoutMs: -1", "ERR_INVALID_ARGUMENT"],
    ]) {
      const sent = `add.send({ item: "a", count: 100 }, { ${options} })`;
      expect(await run(`${sent}.then(({ error }) => error.code + " " + error.outcome)`)).toContain(expected);
    }
    await run('add.send({ item: "a", count: 10 }), logIn()');
    await shows("connected,11,11,1");
  });

  test("a waiting command fails when its provider unmounts", async () => {
    const { members } = await startWarehouse();
    const { run } = await openPage(members, { program: effectsProgram(members.a) });
    const unmount =
      'const sent = add.send({ item: "a", count: 1 }); root.unmount(); sent.then(({ error }) => error.code)';
    expect(await run(unmount)).toBe("ERR_CLOSED");
  });
}

function activityTests(): void {
  test.each([
    { hidden: "provider", effect: "useEffect" },
    { hidden: "provider", effect: "useLayoutEffect" },
    { hidden: "child", effect: "useEffect" },
  ])("all hooks continue after Activity has hidden the $hidden, with $effect", async (options) => {
    const warehouse = await startWarehouse();
    for (let at = 0; at < 22; at++) await warehouse.add(`b${at}`, 1);
    await warehouse.add("a", 0);
    const { run, shows } = await openPage(warehouse.members, { program: effectsProgram(warehouse.members.a, options) });
    await run("logIn()");
    await shows("connected,1,1,1");
    // These are more pages than a list loads by itself.
    for (let rows = 2; rows <= 20; rows++) {
      await run("list.more()");
      await shows(`connected,1,1,${rows}`);
    }
    await run('render("hidden")');
    await expect.poll(() => warehouse.watches()).toBe(0);
    await run('render("visible")');
    await shows("connected,2,2,20");
  });
}

function pageTests(): void {
  test("a server renders without a connection, and the page hydrates", async () => {
    const warehouse = await startWarehouse();
    const scene = JSON.stringify({ ...ann, members: warehouse.members, items: ["apples", null] });
    const program = `import { renderToString } from "react-dom/server";
      import { view, withoutProvider } from "./react-page.ts";
      console.log(renderToString(view(${scene})));
      try { renderToString(withoutProvider()); } catch ({ message }) { console.log(message); }`;
    const printed = execFileSync(process.execPath, { input: bundle(program, "node"), encoding: "utf8" });
    const [html = "", problem] = printed.split("\n");
    expect(html).toBe("<p>connecting</p><p>ann apples loading</p><p>ann</p>");
    expect(problem).toMatch(/^useClient needs the ClientProvider/);
    expect(warehouse.tokens()).toEqual([]);
    const { run, shows } = await openPage(warehouse.members, { html });
    await run(`hydrate(${scene})`);
    await shows("connected", "ann apples 0", "ann");
  });

  test("a function in token needs user, which tells the provider of another login", () => {
    const program = `
      import { renderToString } from "react-dom/server";
      import { view } from "./react-page.ts";
      const scene = { members: { a: "ws://127.0.0.1:1/hawser" }, isTokenFetched: true, items: [] };
      try { renderToString(view(scene)); } catch ({ message }) { console.log(message); }`;
    const printed = execFileSync(process.execPath, { input: bundle(program, "node"), encoding: "utf8" });
    expect(printed).toContain("is needed with a function in token");
  });

  test("the guide's program runs", async () => {
    const { members } = await startWarehouse();
    const program = `${guide.replace("https://example.com", members.a)}
      import { createRoot } from "react-dom/client";
      createRoot(document.querySelector("main")).render(<App user="ann" token="ann.Admin" />);`;
    const { page, shows } = await openPage(members, { program });
    await page.getByRole("button").click();
    await shows("1 apples Add");
  });
}
