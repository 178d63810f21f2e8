import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Settings } from "../../runtime/run/settings.ts";
import { parseUsers } from "../../runtime/run/users-file.ts";
import { newDirectory } from "../support/directories.ts";
import { writeSecret } from "../support/secret-file.ts";

describe("settings", () => {
  test("a flag wins over a variable, and that over a default; an empty variable is not set", () => {
    const dataOf = (args: string[], DATA: string) => new Settings(args, { DATA }, { data: "default" }).text("data");
    expect([dataOf(["--data=flag"], "variable"), dataOf([], "variable"), dataOf([], "")]).toEqual([
      "flag",
      "variable",
      "default",
    ]);
  });

  test("values from files of variables lose their carriage returns", () => {
    const settings = new Settings([], { ETCD: "http://a:1, http://b:1,\r", MUST_EXIST: "True", INSECURE: "0" }, {});
    expect([settings.list("etcd"), settings.isOn("mustExist"), settings.isOn("insecure")]).toEqual([
      ["http://a:1", "http://b:1"],
      true,
      false,
    ]);
  });

  test("a wrong value is named by its flag or variable", () => {
    const settings = new Settings(["--http-proxies", "1e3"], { INSECURE: "maybe", REFUSE_ENTRIES: "1,x" }, {});
    expect(() => settings.number("httpProxies")).toThrow('--http-proxies is "1e3"');
    expect(() => settings.isOn("insecure")).toThrow('INSECURE is "maybe"');
    expect(() => settings.numbers("refuseEntries")).toThrow("REFUSE_ENTRIES");
  });

  test("a secret can be in a file, whose path no message repeats", () => {
    const directory = newDirectory();
    writeSecret(join(directory, "secret"), "\uFEFF pass word\r\n");
    expect(new Settings([], { ETCD_PASSWORD_FILE: join(directory, "secret") }, {}).text("etcdPassword")).toBe(
      " pass word",
    );
    expect(() => new Settings([], { ETCD_PASSWORD_FILE: "hunter2" }, {})).toThrow(
      /^the file of ETCD_PASSWORD_FILE cannot be read \(ENOENT\)$/,
    );
  });
});

describe("the file of users", () => {
  const token = fc.stringMatching(/^[0-9a-f]{16,64}$/);
  const encodings = [
    (text: string) => Buffer.from(text),
    (text: string) => Buffer.from(`\uFEFF${text}`),
    (text: string) => Buffer.from(`\uFEFF${text}`, "utf16le"),
  ];

  test("gives the same users however it was saved", async () => {
    const rows = fc.uniqueArray(fc.tuple(fc.stringMatching(/^[a-zé@.]{1,20}$/), token), {
      selector: ([, own]) => own,
      minLength: 1,
    });
    const layout = fc.tuple(
      fc.constantFrom("\n", "\r\n", " \n\n# a comment\n", " # a comment\n"),
      fc.constantFrom(" ", "\t", "\u00a0 "),
    );
    await fc.assert(
      fc.property(rows, layout, fc.constantFrom(...encodings), (given, [end, gap], encode) => {
        const users = parseUsers(encode(given.map((row) => row.join(gap)).join(end)), "f").nameOf;
        expect(given.map(([, own]) => users(own))).toEqual(given.map(([name]) => name));
        expect([users(""), users("x".repeat(16))]).toEqual([undefined, undefined]);
      }),
    );
  });

  test.each([
    ["0123456789abcdef", "must have a name, a space and a token"],
    ["ann secret", "must have a token of 16"],
    ["ann 0123456789abcdef\nbob 0123456789abcdef", "line 2 of f has the token of another user"],
  ])("%j is refused without its text", (text, problem) => {
    expect(() => parseUsers(Buffer.from(text), "f")).toThrow(problem);
    expect(() => parseUsers(Buffer.from(text), "f")).not.toThrow(/secret|0123/);
  });
});
