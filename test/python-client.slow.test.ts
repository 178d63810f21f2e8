import { spawn } from "node:child_process";
import { join } from "node:path";
import { describe } from "vitest";
import { testExampleClient } from "./example-clients/cases.ts";
import { isPythonMissing, pythonWith } from "./support/python.ts";

const missing = isPythonMissing();
const env = missing ? {} : await pythonWith("pyzmq", join(import.meta.dirname, "../examples/python-client"));

describe("a client in Python", () => {
  testExampleClient(({ skip }, args) => {
    if (missing) skip("there is no python3");
    return spawn("python3", [join(import.meta.dirname, "example-clients/client.py"), ...args], { env });
  });
});
