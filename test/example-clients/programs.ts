import { join } from "node:path";
import { isJavaMissing, javaCommand } from "../support/java.ts";
import { isPythonMissing, pythonWith } from "../support/python.ts";
import { root } from "../support/run-program.ts";
import { buildGoClient, isGoWithLibzmqMissing } from "./go.ts";
import { buildJavaClient } from "./java.ts";

/** The program of an example client. It takes the members as its only argument. */
export interface ExampleProgram {
  isMissing(): boolean;
  /** Builds it into a folder that all of its tests share. */
  build(folder: string): Promise<{ readonly command: readonly string[]; readonly env?: Record<string, string> }>;
}

export const examplePrograms: Readonly<Record<string, ExampleProgram>> = {
  Python: {
    isMissing: isPythonMissing,
    build: async () => ({
      command: ["python3", join(root, "examples/python-client/client.py")],
      env: await pythonWith("pyzmq"),
    }),
  },
  Go: { isMissing: isGoWithLibzmqMissing, build: async (folder) => ({ command: [await buildGoClient(folder)] }) },
  Java: {
    isMissing: isJavaMissing,
    build: async (folder) => ({ command: javaCommand(await buildJavaClient(folder), "Client") }),
  },
};
