import { join } from "node:path";
import { hawser, installPython, run } from "../../languages/build.ts";

/** Builds the programs of both stacks, and returns their commands. */
export function build(): Record<"hawser" | "grpc", readonly string[]> {
  const here = import.meta.dirname;
  hawser(here, "go,calls", join(here, "../echo.yaml"));
  run(here, "go", "build", "-o", "generated/", "tool");
  const outputs = ["go", "go-grpc"].flatMap((name) => [
    `--plugin=protoc-gen-${name}=generated/protoc-gen-${name}`,
    `--${name}_out=.`,
    `--${name}_opt=module=${MODULE},Mecho.proto=${MODULE}/generated/pb`,
  ]);
  run(here, installPython(), "-m", "grpc_tools.protoc", "-I", "..", ...outputs, "../echo.proto");
  run(here, "go", "build", "-o", "generated/", "./with-hawser", "./with-grpc");
  return { hawser: [join(here, "generated/with-hawser")], grpc: [join(here, "generated/with-grpc")] };
}

const MODULE = "hawser.bench/calls";
