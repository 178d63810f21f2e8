import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runCommand } from "../../../cli/command.ts";
import { generateCommand } from "../../../cli/generate/generate.ts";
import { plain } from "../../../codegen/paint.ts";
import { newDirectory } from "../../support/directories.ts";
import { anySeed } from "../../support/seed.ts";
import { lacks } from "./programs.ts";

const seed = anySeed();

test.skipIf(lacks("gcc", "python3", "../include/modbus/modbus.h"))(
  `a generated client reads libmodbus over a pseudo-terminal with noise (HAWSER_SEED=${seed})`,
  async () => {
    const folder = newDirectory();
    const here = (path: string) => join(import.meta.dirname, path);
    const output = { print: () => {}, printError: console.error, paint: plain, paintError: plain };
    const args = [here("../../../schema/protocols/modbus-rtu.yaml"), "--out", folder, "--emit", "python"];
    expect(await runCommand("hawser", () => generateCommand.run(args, output), output)).toBe(0);
    execFileSync("gcc", [here("modbus-server.c"), "-o", join(folder, "server"), "-lmodbus"]);
    const read = { type: "ReadHoldingRegisters", unit: 17 };
    const calls = Array.from({ length: 40 }, (_, at) => {
      const write = { type: "WriteSingleRegister", unit: 17, registerAddress: at, registerValue: 1000 + at };
      return [
        { request: write, response: write },
        { request: { ...read, startingAddress: at, quantity: 2 }, response: { ...read, registers: [1000 + at, 0] } },
      ];
    }).flat();
    const refused = { ...read, startingAddress: 500, quantity: 1 };
    const input = [...calls.map(({ request }) => request), refused].map((one) => JSON.stringify(one)).join("\n");
    const printed = execFileSync("python3", [here("modbus-client.py"), folder, String(seed)], { input }).toString();
    expect(JSON.parse(`[${printed.trim().replaceAll("\n", ",")}]`)).toMatchObject([
      ...calls.map(({ response }) => response),
      { type: "Exception", exceptionCode: "IllegalDataAddress" },
      { unreported: 0 },
    ]);
  },
);
