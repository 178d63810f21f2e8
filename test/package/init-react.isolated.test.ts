/** The project of `hawser init --react`, installed from the packed package and used in Chromium. */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, onTestFailed, onTestFinished, test } from "vitest";
import { describeWithBrowser, launchBrowser } from "../support/browser.ts";
import { freePort } from "../support/child-server.ts";
import { copyClone } from "../support/copy-clone.ts";
import { writeSecret } from "../support/secret-file.ts";

describeWithBrowser("a new project with a page", () => {
  const folder = mkdtempSync(join(tmpdir(), "hawser-react-"));
  const project = join(folder, "shop");
  let browser: Browser;

  beforeAll(async () => {
    copyClone(join(folder, "clone"));
    execFileSync("npm", ["run", "--silent", "hawser", "--", "init", project, "--react"], {
      cwd: join(folder, "clone"),
    });
    execFileSync("npm", ["install", "--no-audit", "--no-fund", "--prefer-offline"], { cwd: project, stdio: "pipe" });
    // The tests run on what a fresh clone has after its installation.
    execFileSync("git", ["init", "--quiet"], { cwd: project });
    execFileSync("git", ["add", "."], { cwd: project });
    execFileSync("git", ["clean", "-dfx", "--exclude", "node_modules"], { cwd: project });
    expect(existsSync(join(project, "src/generated"))).toBe(false);
    browser = await launchBrowser();
  });
  afterAll(async () => {
    await browser?.close();
    rmSync(folder, { recursive: true });
  });

  /** Runs a script of the project until `stop`, or the end of the test. */
  async function run(script: string, more: NodeJS.ProcessEnv = {}, cwd = project) {
    const [tcp, http, admin, page] = [await freePort(), await freePort(), await freePort(), await freePort()];
    const addresses = {
      ADDRESS: `tcp://127.0.0.1:${tcp}`,
      HTTP_ADDRESS: `http://127.0.0.1:${http}`,
      ADMIN_ADDRESS: `http://127.0.0.1:${admin}`,
    };
    const env = { ...process.env, ...addresses, PAGE_PORT: String(page), ...more };
    const child = spawn("npm", ["run", "--silent", script], { cwd, env, detached: true });
    const closed = once(child, "close");
    let printed = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (printed += text));
    const stop = async () => {
      if (child.exitCode === null && child.signalCode === null) process.kill(-(child.pid as number), "SIGINT");
      await closed;
    };
    onTestFailed(() => console.log(printed));
    onTestFinished(stop);
    const prints = (text: string) => expect.poll(() => printed).toContain(text);
    return { http: addresses.HTTP_ADDRESS, page: `http://localhost:${page}/`, prints, printed: () => printed, stop };
  }

  function runClient(settings: NodeJS.ProcessEnv): string {
    const options = { cwd: project, env: { ...process.env, ...settings }, encoding: "utf8" } as const;
    return execFileSync("npm", ["run", "--silent", "client", "--", "plums", "2"], options);
  }

  async function logIn(url: string, label: string, token: string): Promise<Page> {
    const page = await browser.newPage();
    page.setDefaultTimeout(120_000);
    const problems: string[] = [];
    page.on("pageerror", (error) => problems.push(error.message));
    page.on(
      "console",
      (one) => one.type() === "error" && !/WebSocket|ERR_CONNECTION/.test(one.text()) && problems.push(one.text()),
    );
    onTestFinished(async () => {
      await page.close();
      expect(problems).toEqual([]);
    });
    await page.goto(url);
    await page.getByLabel(label).fill(token);
    await page.getByRole("button", { name: "Log in" }).click();
    return page;
  }

  async function add(page: Page, item: string, count: number): Promise<void> {
    await page.getByLabel("Item").fill(item);
    await page.getByLabel("Count").fill(String(count));
    await page.getByRole("button", { name: "Add" }).click();
    await page.getByText(item, { exact: true }).waitFor();
  }

  const shelves = (page: Page) => expect.poll(() => page.locator("li span, li output").allTextContents());

  test("npm run dev has a login, a form, a live list with pages, and a worker that follows its saves", async () => {
    const dev = await run("dev");
    await dev.prints(`page     ${dev.page}`);
    const [ann, bob] = [await logIn(dev.page, "Your name", "Ann (Jürgens)"), await logIn(dev.page, "Your name", "bob")];
    await ann.getByText("The shelves are empty.").waitFor();
    // A count beyond the schema's integers passes the form's own checks.
    await ann.getByLabel("Item").fill("pears");
    await ann.getByLabel("Count").fill("1e20");
    await ann.getByRole("button", { name: "Add" }).click();
    await ann.getByText("That was not accepted. Please check what you have entered.").waitFor();
    await add(ann, "<b>apples</b>", 1);
    await shelves(bob).toEqual(["<b>apples</b>", "1"]);
    for (const _ of [1, 2]) await bob.getByRole("button", { name: "Reserve one" }).click();
    await bob.getByText("None left").waitFor();
    await bob.getByRole("button", { name: "Order ten" }).click();
    await shelves(ann).toEqual(["<b>apples</b>", "10"]);

    const worker = join(project, "src/app.ts");
    writeFileSync(
      worker,
      `${readFileSync(worker, "utf8").replace("return { count }", "return { count: 1 }")}console.log("new worker");\n`,
    );
    await expect.poll(dev.printed).toMatch(/new worker[\s\S]*Ready in/);
    await bob.getByRole("button", { name: "Order ten" }).click();
    await shelves(ann).toEqual(["<b>apples</b>", "11"]);

    for (let at = 10; at < 25; at++) await add(ann, `item ${at}`, at);
    await bob.reload();
    await shelves(bob).toHaveLength(2 * 10);
    await bob.getByRole("button", { name: "Show more" }).click();
    await shelves(bob).toHaveLength(2 * 16);
    expect(await bob.getByRole("button", { name: "Show more" }).count()).toBe(0);
    expect(runClient({ URLS: dev.http })).toBe("plums: 2\n");
    await dev.stop();
    expect(dev.printed().match(/page {5}http/g)).toHaveLength(1);
    expect(dev.printed()).not.toMatch(/error|exited/i);
  });

  test("npm start serves the built page, which needs a real token", async () => {
    const token = "0123456789abcdef".repeat(2);
    writeSecret(join(project, "users"), `ann ${token}\n`);
    writeFileSync(join(project, "claims.json"), '{ "user ann": { "role": "Admin" } }');
    const server = await run("start", { HTTP_USERS: "users", CALLER_CLAIMS: "claims.json" });
    await server.prints('"event":"serving"');
    await (await logIn(server.http, "Your token", "ann")).getByText("failed", { exact: true }).waitFor();
    const page = await logIn(server.http, "Your token", token);
    await add(page, "pears", 3);
    await shelves(page).toEqual(["pears", "3"]);
    expect(runClient({ URLS: server.http, TOKEN: token })).toBe("plums: 2\n");
  });

  test("the guide for Next.js gives a page that is rendered with data, and then is live", {
    timeout: 600_000,
  }, async () => {
    const port = await freePort();
    const origin = `http://127.0.0.1:${port}`;
    const service = await run("dev");
    const app = join(folder, "web");
    const env = { NEXT_TELEMETRY_DISABLED: "1", NEXT_PUBLIC_SERVICE_URL: service.http, PORT: String(port) };
    buildNextApp(app, env);
    await service.prints("Ready in");
    await (await run("start", env, app)).prints("Ready");
    const page = await browser.newPage();
    onTestFinished(() => page.close());
    const errors: Error[] = [];
    page.on("pageerror", (error) => errors.push(error));
    await page.goto(origin);
    await page.getByRole("button", { name: "Add" }).click();
    await expect.poll(() => page.locator("output").textContent()).toBe("1");
    expect(await (await fetch(origin)).text()).toContain("<output>1</output>");
    expect(errors).toEqual([]);
  });

  test("a command that is spread over a row does not compile, and patch does", () => {
    const edit = (file: string, old: string, text: string) =>
      writeFileSync(join(project, file), readFileSync(join(project, file), "utf8").replace(old, text));
    const build = () =>
      execFileSync("npm", ["run", "--silent", "build"], { cwd: project, stdio: "pipe", encoding: "utf8" });
    edit("schema.yaml", "count: Count }, key: item", "count: Count, note: string? }, key: item");
    edit("schema.yaml", "commands:\n", "commands:\n  Edit: { args: { item: Item, note: string? } }\n");
    edit("src/warehouse.ts", "allow: {", "allow: { Edit: () => true,");
    const spread = "shelves.put({ ...shelves.get(item)!, ...changes })";
    edit(
      "src/warehouse.ts",
      "commands: {",
      `commands: { Edit({ item, ...changes }, { tables: { shelves } }) { ${spread}; },`,
    );
    expect(build).toThrow(expect.objectContaining({ stdout: expect.stringContaining("spreadErasesFields") }));
    edit("src/warehouse.ts", spread, "shelves.patch(item, changes)");
    expect(build()).toBe("");
  });
});

/** Follows the guide in the smallest app. Next.js writes the `tsconfig.json` itself. */
function buildNextApp(app: string, env: NodeJS.ProcessEnv): void {
  const guide = readFileSync(join(import.meta.dirname, "../../docs/services/react.md"), "utf8");
  const dependencies = {
    next: "16.5.3",
    react: "19.3.1",
    "react-dom": "19.3.1",
    typescript: "^5",
    "@types/node": "^20",
    "@types/react": "^19",
  };
  const scripts = { start: "next start --hostname 127.0.0.1" };
  const layout = "export default ({ children }: React.PropsWithChildren) => <html><body>{children}</body></html>;";
  mkdirSync(join(app, "app"), { recursive: true });
  writeFileSync(join(app, "package.json"), JSON.stringify({ scripts, dependencies }));
  writeFileSync(join(app, "app/layout.tsx"), layout);
  for (const [, path = "", text = ""] of guide.matchAll(/```tsx\n\/\/ (\S+)\n([\s\S]*?)```/g))
    writeFileSync(join(app, path), text);
  const commands = `exec >&2\n${/```sh\n([\s\S]*?)```/.exec(guide)?.[1]}npx next build`;
  const npm = { npm_config_prefer_offline: "true", npm_config_audit: "false" };
  execFileSync("bash", ["-ec", commands], { cwd: app, env: { ...process.env, ...npm, ...env }, stdio: "pipe" });
}
