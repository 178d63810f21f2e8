import { expect, test } from "vitest";
import { editsFit } from "./mutated-copy.ts";

test("an edit fits if its text occurs once, and all others are reported", () => {
  const fitting = { name: "once", file: "mutated-copy.ts", original: "function editsFit", mutated: "" };
  const stale = [
    { ...fitting, name: "absent", original: "no such text" },
    { ...fitting, name: "ambiguous", original: "function" },
    { ...fitting, name: "moved", file: "no-such-file.ts" },
  ];
  const lines: string[] = [];
  expect(editsFit("verify/shared", [fitting])).toBe(true);
  expect(editsFit("verify/shared", [...stale, fitting], (line) => lines.push(line))).toBe(false);
  expect(lines.map((line) => line.split(" ")[0])).toEqual(["absent", "ambiguous", "moved"]);
});
