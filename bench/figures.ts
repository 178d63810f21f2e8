import { execSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { cpus } from "node:os";
import { writeCharts } from "./charts/write.ts";

/**
 * Writes the figures of one benchmark to bench/figures.json, with the commit and the machine, and draws all charts. Other figures are
 * unchanged.
 */
export function recordFigures(name: string, figures: object): void {
  const recorded: Readonly<Record<string, object>> = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {};
  const machine = { node: process.version, cpu: cpus()[0]?.model ?? "unknown", cores: cpus().length };
  const commit = execSync("git rev-parse --short HEAD", { cwd: import.meta.dirname, encoding: "utf8" }).trim();
  writeFileSync(file, rowLines({ ...recorded, [name]: { commit, machine, ...figures } }));
  writeCharts();
}

/** JSON with one line for each row of a table, and for each library. */
function rowLines(figures: Readonly<Record<string, object>>): string {
  const parts = Object.entries(figures).map(([name, part]) => {
    const tables = Object.entries(part).map(([key, value]) => {
      const rows = Array.isArray(value) ? value.map((row) => `\n      ${JSON.stringify(row)}`) : undefined;
      return `\n    ${JSON.stringify(key)}: ${rows === undefined ? JSON.stringify(value) : `[${rows}\n    ]`}`;
    });
    return `\n  ${JSON.stringify(name)}: {${tables}\n  }`;
  });
  return `{${parts}\n}\n`;
}

const file = new URL("./figures.json", import.meta.url);
