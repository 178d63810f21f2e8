import { expect, test } from "vitest";
import { adminPage } from "../../runtime/operations/admin/generated/page.ts";

test("the admin page is one file that names no other", () => {
  const { html } = adminPage;
  expect(html.match(/<(link|script|style|img)\b[^>]*/g)).toEqual([
    '<link rel="icon" href="data:,"',
    "<style",
    '<script type="module"',
  ]);
  // The only addresses in the page are the namespace of SVG.
  expect(html.match(/https?:\/\/[\w./]+/g)).toEqual(["http://www.w3.org/2000/svg"]);
  expect(html).not.toMatch(/@import|url\(|innerHTML|\bimport\(/);
  expect(Buffer.byteLength(html)).toBeLessThan(80 * 1024);
});
