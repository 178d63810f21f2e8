import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { describeWithBrowser, launchBrowser } from "../support/browser.ts";
import { freePort } from "../support/child-server.ts";
import { copyClone } from "../support/copy-clone.ts";
import { newDirectory } from "../support/directories.ts";
import { followPage } from "../support/follow-page.ts";
import { eventually } from "../support/until.ts";

describeWithBrowser("the tutorial for a first service", () => {
  test("works as printed, and its page counts a vote in a second tab", { timeout: 600_000 }, async () => {
    const folder = newDirectory();
    copyClone(join(folder, "hawser"));
    const httpAddress = `http://127.0.0.1:${await freePort()}`;
    const addresses = { ADDRESS: "tcp://127.0.0.1:0", HTTP_ADDRESS: httpAddress, ADMIN_ADDRESS: "http://127.0.0.1:0" };
    await followPage("docs/tutorials/first-service.md", {
      folder: join(folder, "hawser"),
      env: { ...addresses, PAGE_PORT: String(await freePort()) },
      replace: { "http://127.0.0.1:8080": httpAddress },
    });

    const env = { ...process.env, ...addresses, HTTP_USERS: "../users", CALLER_CLAIMS: "../claims.json" };
    const server = spawn(process.execPath, ["dist/server.js"], { cwd: join(folder, "polls"), env, stdio: "ignore" });
    const exited = once(server, "exit");
    onTestFinished(async () => {
      server.kill();
      await exited;
    });
    await eventually(async () => expect((await fetch(`${httpAddress}/questions`)).status).toBe(200));

    await using browser = await launchBrowser();
    const [, token = ""] = readFileSync(join(folder, "users"), "utf8").trim().split(" ");
    const [first, second] = [await browser.newPage(), await browser.newPage()];
    for (const page of [first, second]) {
      await page.goto(httpAddress);
      await page.getByLabel("Your token").fill(token);
      await page.getByRole("button", { name: "Log in" }).click();
      await page.getByText("Lunch?").waitFor();
    }
    await first.getByLabel("Question").fill("Coffee?");
    await first.getByRole("button", { name: "Ask" }).click();
    await first.getByRole("button", { name: "Yes: 0" }).click();
    await second.getByRole("button", { name: "Yes: 1" }).click();
    await second.getByText("You have voted").waitFor();
    expect(await second.locator("li button").allTextContents()).toEqual(["Yes: 1", "No: 0", "Soup: 0", "Pizza: 0"]);
  });
});
