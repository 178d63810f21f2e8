import { chmodSync, readFileSync, rmSync } from "node:fs";
import { delimiter, join } from "node:path";
import { hawser, type Program, run } from "../build.ts";

/** A result of JMH. */
interface Score {
  readonly benchmark: string;
  readonly params: { readonly name: string };
  readonly primaryMetric: { readonly scorePercentiles: { readonly "50.0": number } };
}

/** Builds the benchmark for Java. The program takes the options of JMH, and prints the median of each measurement. */
export function buildJava(): Program {
  const here = import.meta.dirname;
  const generated = join(here, "generated");
  rmSync(generated, { recursive: true, force: true });
  hawser(here, "java");
  const system = `${process.platform === "darwin" ? "osx" : "linux"}-${process.arch === "arm64" ? "aarch_64" : "x86_64"}`;
  const options = [`-Dsystem=${system}`, "-DoutputDirectory=generated/jars", "-Dmdep.stripVersion"];
  run(here, "mvn", "--batch-mode", "--quiet", COPY_DEPENDENCIES, ...options);
  const protoc = join(generated, `jars/protoc-${system}.exe`);
  chmodSync(protoc, 0o755);
  run(here, protoc, "-I", "..", "--java_out=generated", "messages.proto");
  const classPath = ["-cp", ["generated/classes", "generated/jars/*"].join(delimiter)];
  const processor = ["-processor", "org.openjdk.jmh.generators.BenchmarkProcessor"];
  run(
    here,
    "javac",
    ...classPath,
    ...processor,
    "-d",
    "generated/classes",
    "-sourcepath",
    "generated",
    "-implicit:class",
    "Compare.java",
  );
  return (args) => {
    const results = join(generated, "results.json");
    run(here, "java", ...classPath, "org.openjdk.jmh.Main", "-foe", "true", "-rf", "json", "-rff", results, ...args);
    const scores: readonly Score[] = JSON.parse(readFileSync(results, "utf8"));
    const measurements = scores.map(({ benchmark, params, primaryMetric }) => ({
      case: params.name,
      direction: benchmark.includes(".encode") ? "encode" : "decode",
      library: benchmark.endsWith("Hawser") ? "hawser" : "protobuf",
      nanoseconds: primaryMetric.scorePercentiles["50.0"],
    }));
    return JSON.stringify(measurements);
  };
}

const COPY_DEPENDENCIES = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies";
