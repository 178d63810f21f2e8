import { join } from "node:path";
import { hawser, installPython, run } from "../../languages/build.ts";

/** Generates the code of both stacks, and returns their commands. */
export function build(style: "asyncio" | "threads"): Record<"hawser" | "grpc", readonly string[]> {
  const here = import.meta.dirname;
  const python = installPython();
  hawser(here, "python,calls", join(here, "../echo.yaml"));
  const outputs = ["--python_out=generated", "--grpc_python_out=generated"];
  run(here, python, "-m", "grpc_tools.protoc", "-I", "..", ...outputs, "../echo.proto");
  const command = (script: string) => [
    "env",
    `PYTHONPATH=${join(here, "generated")}`,
    python,
    join(here, script),
    style,
  ];
  return { hawser: command("with_hawser.py"), grpc: command("with_grpc.py") };
}
