/** `npm run bench -- languages` compares hawser's codecs for other languages with their peers. See bench/README.md. */
import { buildGo, buildPython, buildRust } from "./languages/build.ts";
import { buildC, measureFlash } from "./languages/c/build.ts";
import { buildJava } from "./languages/java/build.ts";
import { chosen, readOptions } from "./options.ts";
import { report } from "./report.ts";

const { quick, only } = readOptions({ only: "some of go, python, rust, java and c, with commas between them" });
const [rounds, turnMs] = quick ? ["1", "2"] : ["31", "5"];
const measures = {
  go: () => buildGo()(["-rounds", rounds, "-turn", `${turnMs}ms`]),
  python: () => buildPython()([rounds, turnMs]),
  rust: () => buildRust()([rounds, turnMs]),
  java: () => buildJava()(quick ? ["-f", "0", "-wi", "0", "-i", "1", "-r", "2ms"] : []),
  c: () => buildC()([rounds, turnMs]),
};
const names = chosen(only, Object.keys(measures) as (keyof typeof measures)[]);
const times = Object.fromEntries(names.map((name) => [name, JSON.parse(measures[name]())]));
report("languages", { ...times, ...(names.includes("c") ? { flash: measureFlash() } : {}) });
