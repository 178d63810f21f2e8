import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { typeName } from "../../emit/java/names.ts";
import { copySources } from "../copy-sources.ts";
import { caseLine, type Driver, reportedProblem } from "../driver.ts";
import { JavaValues } from "./java-value.ts";

export const javaDriver: Driver = {
  name: "Java",
  version: ["javac", "--version"],

  write(folder, codecs) {
    copySources("java", DRIVER_SOURCES, folder);
    const sources = codecs.flatMap(({ path }) => readdirSync(join(folder, path)).map((name) => `${path}/${name}`));
    // The sources of a large schema do not fit on a command line.
    const list = [...DRIVER_SOURCES, ...sources.filter((name) => name.endsWith(".java"))];
    writeFileSync(join(folder, "sources.txt"), list.map((name) => JSON.stringify(name)).join("\n"));
    return [["javac", ...QUICK_START.map((flag) => `-J${flag}`), "-d", "classes", "@sources.txt"]];
  },

  command: (folder) => ["java", ...QUICK_START, "-cp", join(folder, "classes"), "Check"],

  request: (codec, one) =>
    caseLine(codec, one, {
      family: [...codec.path.split("/").slice(1), typeName(one.family.typeName)].join("."),
      message: one.message && new JavaValues(codec.model, one.family, one.version ?? 1).message(one.message),
    }),

  problem: reportedProblem,
};

const DRIVER_SOURCES = ["Check.java", "Json.java", "ValueBuilder.java"];

/** Short programs end before the JVM's second compiler and its parallel collector pay off. */
export const QUICK_START: readonly string[] = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];
