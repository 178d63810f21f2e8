/** `npm run bench -- codegen` measures `hawser generate` for a schema of 200 messages, and for a long history. See bench/README.md. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { growingShop } from "./long-history.ts";
import { manyMessages } from "./many-messages/many-messages.ts";
import { yamlOf } from "./many-messages/yaml.ts";
import { median } from "./measure.ts";
import { readOptions } from "./options.ts";
import { report } from "./report.ts";
import type { HistoryMeasurements } from "./show/codegen.ts";

/** A module that makes a process print its processor time in milliseconds at its end. */
const reportCpu = `data:text/javascript,process.on("exit", () => {
  const { user, system } = process.cpuUsage();
  console.error((user + system) / 1000);
});`;

const { quick } = readOptions();
const folder = mkdtempSync(join(tmpdir(), "hawser-bench-"));
try {
  const model = manyMessages();
  const yaml = yamlOf(model, 2);
  writeFileSync(join(folder, "trade.yaml"), yaml);
  const runs = Array.from({ length: quick ? 1 : 7 }, (_, round) =>
    hawser("generate", "trade.yaml", "--out", `out-${round}`),
  );
  report("codegen", {
    messages: model.client.length + model.server.length,
    schemaLines: yaml.split("\n").length - 1,
    elapsedMs: median(runs.map((run) => run.elapsedMs)),
    cpuMs: median(runs.map((run) => run.cpuMs)),
    codecBytes: statSync(join(folder, "out-0/codec.ts")).size,
    histories: measureHistory(quick ? 2 : 100),
  });
} finally {
  rmSync(folder, { recursive: true });
}

/** Makes the releases of a service, and measures the commands after the first and the last. */
function measureHistory(count: number): readonly HistoryMeasurements[] {
  const cpuMsOf = (...args: readonly string[]) =>
    median(Array.from({ length: quick ? 1 : 3 }, () => hawser(...args).cpuMs));
  const rows: HistoryMeasurements[] = [];
  for (let releases = 1; releases <= count; releases++) {
    writeFileSync(
      join(folder, "shop.yaml"),
      growingShop(releases) + (releases > 1 ? `release: ${releases - 1}\n` : ""),
    );
    hawser("release", "shop.yaml", "--yes");
    if (releases > 1 && releases < count) continue;
    rows.push({
      releases,
      checkMs: cpuMsOf("check", "shop.yaml"),
      generateMs: cpuMsOf("generate", "shop.yaml", "--out", "shop"),
    });
  }
  return rows;
}

/** Runs the compiled command from start to exit. */
function hawser(...commandArgs: readonly string[]): { readonly elapsedMs: number; readonly cpuMs: number } {
  const command = join(import.meta.dirname, "../dist/cli/main.js");
  const args = ["--import", reportCpu, command, ...commandArgs];
  const startedAt = performance.now();
  const { status, stderr } = spawnSync(process.execPath, args, { cwd: folder, encoding: "utf8" });
  if (status !== 0) throw new Error(`hawser ${commandArgs[0]} failed: ${stderr}`);
  return { elapsedMs: performance.now() - startedAt, cpuMs: Number(stderr) };
}
