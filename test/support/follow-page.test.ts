import { readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { expect, test } from "vitest";
import { newDirectory } from "./directories.ts";
import { followPage } from "./follow-page.ts";
import { root } from "./run-program.ts";

/** Follows a page whose fences are written as `~~~`. Returns its folder. */
async function follow(text: string): Promise<string> {
  const folder = newDirectory();
  writeFileSync(join(folder, "page.md"), text.replaceAll("~~~", "```"));
  await followPage(relative(root, join(folder, "page.md")), { folder, replace: { 8080: "1234" } });
  return folder;
}

test("a page writes and edits files, and talks to a command that keeps running", async () => {
  const folder = await follow(`
~~~sh
mkdir app && cd app
NAME=world
~~~

Write \`src/list.txt\`:

~~~yaml
one
port 8080
~~~

~~~diff
-one
+two
@@
 port 8080
+three
~~~

~~~console
$ echo hello $NAME; \\
  cat src/list.txt
hello w…d
…
three
$ tail -f src/list.txt  # keeps running
port 8080
$ echo four >> src/list.txt
~~~

~~~text
four
~~~

~~~console
^C
~~~
`);
  expect(readFileSync(join(folder, "app/src/list.txt"), "utf8")).toBe("two\nport 1234\nthree\nfour\n");
});

test.each([
  ["a command that fails", "~~~sh\nfalse | cat\n~~~\n", "exits with 1"],
  ["a block without a file", "Some code:\n\n~~~ts\n1\n~~~\n", "names no file"],
  ["an edit that does not fit", "`a.txt`:\n\n~~~yaml\nab\n~~~\n\n~~~diff\n-b\n~~~\n", "how often the file has"],
  ["a line that a server never prints", "~~~console\n$ echo a # keeps running\nb\n~~~\n", "the page shows"],
])("%s fails the page", async (_, text, message) => {
  await expect(follow(text)).rejects.toThrow(message);
});
