import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { writeTable } from "../readme.ts";
import { recordedFigures } from "./recorded.ts";
import { runsTable, sectionsOf } from "./sections.ts";

/** Draws all recorded figures and updates bench/README.md. Returns the names of the charts. */
export function writeCharts(): readonly string[] {
  const figures = recordedFigures();
  const sections = sectionsOf(figures);
  const charts = sections.flatMap((section) => section.charts);
  for (const { name, svg } of charts) writeFileSync(new URL(name, folder), svg);
  const names = charts.map(({ name }) => name);
  for (const file of readdirSync(folder)) {
    if (file.endsWith(".svg") && !names.includes(file)) rmSync(new URL(file, folder));
  }
  for (const { name, markdown } of sections) writeTable("bench/README.md", `bench:${name}`, markdown);
  writeTable("bench/README.md", "bench:runs", runsTable(figures));
  return names;
}

const folder = new URL("./", import.meta.url);
