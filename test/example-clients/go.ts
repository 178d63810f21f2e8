import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { lacks } from "../../verify/conformance/codecs/language.ts";
import { runStep } from "../../verify/conformance/run-command.ts";
import { root } from "../support/run-program.ts";

export const goExample: string = join(root, "examples/go-client");

export function isGoWithLibzmqMissing(): boolean {
  return lacks("go", "version") || lacks("pkg-config", "libzmq");
}

/** Builds examples/go-client with the race detector, and returns the program. `main` replaces its main.go. */
export async function buildGoClient(folder: string, main?: string): Promise<string> {
  const [program, overlay] = [join(folder, "client"), join(folder, "overlay.json")];
  writeFileSync(overlay, JSON.stringify({ Replace: main === undefined ? {} : { [join(goExample, "main.go")]: main } }));
  await runStep(goExample, ["go", "build", "-race", "-trimpath", "-overlay", overlay, "-o", program, "."]);
  return program;
}
