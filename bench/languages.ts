/** `npm run bench -- languages` compares hawser's codecs for Go and Python with others. See bench/README.md. */
import { parseArgs } from "node:util";
import { recordFigures } from "./figures.ts";
import { buildGo, buildPython } from "./languages/build.ts";
import { type Figure, languageTables } from "./languages/tables.ts";
import { writeTable } from "./readme.ts";

const help = `npm run bench -- languages [--quick]

--quick   one short round, to see that it works

The tables go to standard output. A full run also writes bench/figures.json and the tables in bench/README.md. It needs Go and
Python 3.10 or later.`;

const { values } = parseArgs({ options: { quick: { type: "boolean" }, help: { type: "boolean" } } });
if (values.help) console.log(help);
else compare(values.quick ? { rounds: 1, turnMs: 2 } : { rounds: 31, turnMs: 5 }, values.quick === true);

function compare({ rounds, turnMs }: { readonly rounds: number; readonly turnMs: number }, isQuick: boolean): void {
  const [go, python] = [buildGo(), buildPython()];
  const figures = {
    go: JSON.parse(go(["-rounds", String(rounds), "-turn", `${turnMs}ms`])) as readonly Figure[],
    python: JSON.parse(python([String(rounds), String(turnMs)])) as readonly Figure[],
  };
  const tables = languageTables(figures);
  console.log(tables);
  if (isQuick) return;
  recordFigures("languages", figures);
  writeTable("bench/README.md", "bench:languages", tables);
}
