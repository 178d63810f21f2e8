import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { build } from "esbuild";
import type { Page } from "playwright-core";
import { launchBrowser } from "./chromium.ts";

/** A program in a web page of this machine. */
export interface PageProgram extends AsyncDisposable {
  readonly page: Page;
}

/** Opens a page in a new browser and runs a program there, bundled as for any page: with nothing replaced. */
export async function runInPage(program: string): Promise<PageProgram> {
  const { outputFiles } = await build({
    entryPoints: [program],
    bundle: true,
    format: "esm",
    platform: "browser",
    conditions: ["hawser-source"],
    write: false,
    logLevel: "error",
  });
  // Chromium lets a page connect to this machine only if the page came from this machine.
  const site = createServer((_request, response) => {
    response.setHeader("content-type", "text/html").end("<!doctype html>");
  }).listen(0, "127.0.0.1");
  await once(site, "listening");
  const browser = await launchBrowser();
  const page = await browser.newPage();
  await page.goto(`http://127.0.0.1:${(site.address() as AddressInfo).port}/`);
  await page.addScriptTag({ content: outputFiles[0]?.text ?? "", type: "module" });
  return {
    page,
    async [Symbol.asyncDispose]() {
      await browser.close();
      site.close();
    },
  };
}
