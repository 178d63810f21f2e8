import { chmodSync, copyFileSync, readFileSync, rmSync } from "node:fs";
import { delimiter, join } from "node:path";
import { javaSources, mavenJars } from "../../../test/support/java.ts";
import { hawser, type Program, run } from "../build.ts";

/** A result of JMH. */
interface Score {
  readonly benchmark: string;
  readonly params: { readonly name: string };
  readonly primaryMetric: { readonly scorePercentiles: { readonly "50.0": number } };
}

/** Builds the benchmark for Java. The program takes the options of JMH, and prints the median of each measurement. */
export async function buildJava(): Promise<Program> {
  const here = import.meta.dirname;
  const generated = join(here, "generated");
  rmSync(generated, { recursive: true, force: true });
  hawser(here, "java");
  const system = `${process.platform === "darwin" ? "osx" : "linux"}-${process.arch === "arm64" ? "aarch_64" : "x86_64"}`;
  const [download = ""] = await mavenJars(`com.google.protobuf:protoc:${PROTOBUF}:exe:${system}`);
  const protoc = join(generated, "protoc");
  copyFileSync(download, protoc);
  chmodSync(protoc, 0o755);
  run(here, protoc, "-I", "..", "--java_out=generated", "messages.proto");
  const jars = await mavenJars(`com.google.protobuf:protobuf-java:${PROTOBUF}`, JMH);
  const classPath = ["-cp", ["generated/classes", ...jars].join(delimiter)];
  const processor = ["-processor", "org.openjdk.jmh.generators.BenchmarkProcessor"];
  run(here, "javac", ...classPath, ...processor, "-d", "generated/classes", ...javaSources(here));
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

const PROTOBUF = "4.36.2";
const JMH = "org.openjdk.jmh:jmh-generator-annprocess:1.37";
