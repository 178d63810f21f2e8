import { chmodSync, rmSync } from "node:fs";
import { delimiter, join } from "node:path";
import { hawser, run } from "../../languages/build.ts";

/** Generates and compiles both stacks, and returns their commands. */
export function build(): Record<"hawser" | "grpc", readonly string[]> {
  const here = import.meta.dirname;
  const generated = join(here, "generated");
  rmSync(generated, { recursive: true, force: true });
  hawser(here, "java,calls", join(here, "../echo.yaml"));
  const system = `${process.platform === "darwin" ? "osx" : "linux"}-${process.arch === "arm64" ? "aarch_64" : "x86_64"}`;
  const options = [`-Dsystem=${system}`, "-DoutputDirectory=generated/jars", "-Dmdep.stripVersion"];
  run(here, "mvn", "--batch-mode", "--quiet", COPY_DEPENDENCIES, ...options);
  const [protoc = "", plugin] = ["protoc", "protoc-gen-grpc-java"].map((name) => {
    const program = join(generated, `jars/${name}-${system}.exe`);
    chmodSync(program, 0o755);
    return program;
  });
  const outputs = [`--plugin=protoc-gen-grpc-java=${plugin}`, "--java_out=generated", "--grpc-java_out=generated"];
  run(here, protoc, "-I", "..", ...outputs, "../echo.proto");
  const classPath = ["-cp", [join(generated, "classes"), join(generated, "jars/*")].join(delimiter)];
  const sources = ["-sourcepath", "generated", "Turns.java", "WithGrpc.java", "WithHawser.java"];
  run(here, "javac", ...classPath, "-d", "generated/classes", ...sources);
  // Netty and protobuf are faster with these, and warn without them.
  const java = ["java", "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", ...classPath];
  return { hawser: [...java, "WithHawser"], grpc: [...java, "WithGrpc"] };
}

const COPY_DEPENDENCIES = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies";
