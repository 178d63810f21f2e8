import { once } from "node:events";
import { readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { build } from "esbuild";
import { connect } from "hawser/client";
import { type CommandContext, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { webSocket } from "hawser/transport/websocket";
import { webSocketServer } from "hawser/transport/websocket/server";
import { expect, onTestFinished, test } from "vitest";
import { describeWithBrowser, launchBrowser } from "../support/browser.ts";
import { installPackages } from "../support/npm-packages.ts";
import { root } from "../support/run-program.ts";

/** Bundles the manual's program with React's build for development, in which strict mode runs each effect twice. */
async function bundleProgram(address: string): Promise<string> {
  const folder = await installPackages(["react@19.3.1", "react-dom@19.3.1"]);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const manual = readFileSync(join(root, "docs/services/browsers.md"), "utf8");
  const [program = "", live = ""] = [...manual.matchAll(/```tsx\n([\s\S]*?)```/g)].map(([, text]) => text);
  const contents = `${program.replace("wss://example.com/hawser", address)}
    ${live.replace(/^import .*$/gm, "")}
    function Count() {
      const { client } = useClient("ann");
      return client && <Live client={client} query="count" />;
    }
    import { StrictMode } from "react";
    import { flushSync } from "react-dom";
    import { createRoot } from "react-dom/client";
    const view = createRoot(document.querySelector("main"));
    globalThis.show = (user) => flushSync(() => view.render(<StrictMode>{user && <Echo user={user} />}</StrictMode>));
    globalThis.showCount = () => flushSync(() => view.render(<StrictMode><Count /></StrictMode>));`;
  const { outputFiles } = await build({
    stdin: { contents, loader: "tsx", resolveDir: root },
    nodePaths: [join(folder, "node_modules")],
    jsx: "automatic",
    bundle: true,
    write: false,
    conditions: ["hawser-source"],
  });
  return outputFiles[0]?.text ?? "";
}

describeWithBrowser("the manual's program for React", () => {
  test("has one session for each user, gets its own answers and watches a query, under strict mode", async () => {
    let count = 0;
    const apply = (command: Uint8Array, { session }: CommandContext) => {
      count += 1;
      return Buffer.from(`${Buffer.from(command)} by ${session.owner}`);
    };
    await using server = await startServer({
      memberId: "a",
      address: "ws://127.0.0.1:0/hawser",
      transport: webSocketServer({ user: ({ token }) => ({ name: token }) }),
      engine: memoryEngine(),
      stateMachine: {
        apply,
        query: () => Buffer.from(`${count} commands`),
        snapshot: () => [],
        restore: async () => {},
      },
    });
    const script = await bundleProgram(server.address);
    let user = "ann";
    const site = createServer(({ url }, response) => {
      if (url === "/token") response.end(user);
      else if (url === "/page.js") response.setHeader("content-type", "text/javascript").end(script);
      else response.setHeader("content-type", "text/html").end('<main></main><script src="/page.js"></script>');
    }).listen(0, "127.0.0.1");
    onTestFinished(() => void site.close());
    await once(site, "listening");
    await using browser = await launchBrowser();
    const page = await browser.newPage();
    page.setDefaultTimeout(120_000);
    const errors: Error[] = [];
    page.on("pageerror", (error) => errors.push(error));
    await page.goto(`http://127.0.0.1:${(site.address() as AddressInfo).port}/`);

    async function say(word: string): Promise<void> {
      await page.evaluate(`show("${user}")`);
      const before = await page.evaluate('document.querySelector("output")?.textContent ?? ""');
      await page.getByLabel("Command").fill(word);
      await page.keyboard.press("Enter");
      await expect.poll(() => page.locator("output").textContent()).not.toBe(before);
      expect(await page.locator("output").textContent()).toBe(`${word} by user ${user}`);
    }

    await say("first");
    await page.evaluate("show(undefined)");
    await say("mounted");
    await page.reload();
    await say("loaded");
    await page.evaluate('show(undefined); show("ann"); show(undefined)');
    await say("flickered");
    expect(server.sessionCount).toBe(1);
    user = "bob";
    await page.evaluate("show('bob')");
    await page.getByLabel("Command").waitFor();
    await say("changed");
    user = "ann";
    await page.reload();
    await say("back");
    expect(server.sessionCount).toBe(2);
    await page.evaluate("showCount()");
    await expect.poll(() => page.locator("output").textContent()).toBe("6 commands");
    await using other = await connect({ members: { a: server.address }, transport: webSocket({ token: "bob" }) });
    await other.submit(Buffer.from("watched"));
    await expect.poll(() => page.locator("output").textContent()).toBe("7 commands");
    await other.close();
    await server.stop();
    await expect.poll(() => page.locator("output").textContent()).toBe("7 commands (not live)");
    expect(errors).toEqual([]);
  });
});
