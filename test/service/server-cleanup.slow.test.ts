import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { sourceFlags } from "../support/node-flags.ts";

test.each(["zmtp", "zeromq"])(
  "over %s: whatever happened, nothing is left of a server and its clients, and the process ends by itself",
  (transport) => {
    const script = fileURLToPath(new URL("./server-cleanup.child.ts", import.meta.url));
    const child = spawnSync(process.execPath, [...sourceFlags, script, transport], {
      encoding: "utf8",
      timeout: 600_000,
    });
    expect(child.stderr).toBe("");
    const cases: { name: string; left: string[] }[] = child.stdout
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    expect(cases.filter(({ left }) => left.length > 0)).toEqual([]);
    expect(cases.map(({ name }) => name)).toHaveLength(6);
    expect(child.status).toBe(0);
  },
);
