import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { runCommand } from "../../../cli/command.ts";
import { generateCommand } from "../../../cli/generate/generate.ts";
import { plain } from "../../../codegen/paint.ts";
import { sharedDirectory } from "../../../test/support/directories.ts";
import { sourceFlags } from "../../../test/support/node-flags.ts";
import { root } from "../codecs/schemas.ts";

/** Runs the programs and examples of streams and JSON in docs/protocols. */
const folder = sharedDirectory(join(root, "verify/conformance/codecs/tmp-"));

/** Returns the warnings. */
async function generated(out: string, emit: string): Promise<readonly string[]> {
  const warnings: string[] = [];
  const output = {
    print: () => {},
    printError: (line: string) => warnings.push(line),
    paint: plain,
    paintError: plain,
  };
  const args = [join(root, "schema/protocols/mqtt.yaml"), "--out", out, "--emit", emit, "--import-extension", ".ts"];
  expect(await runCommand("hawser", () => generateCommand.run(args, output), output)).toBe(0);
  return warnings;
}

function blockOf(page: string, language: string, section = ""): string {
  const text = readFileSync(join(root, "docs/protocols", page), "utf8");
  const blocks = text.slice(text.indexOf(section)).matchAll(/^```(\w*)\n([\s\S]*?)^```/gm);
  return [...blocks].find(([, name]) => name === language)?.[2] ?? "";
}

await generated(join(folder, "generated"), "typescript,python,go");
writeFileSync(join(folder, "go.mod"), "module example.com/app\n\ngo 1.27\n");

for (const [language, page, section, file, command, ...args] of [
  ["js", "typescript.md", "", "main.ts", process.execPath, ...sourceFlags],
  ["python", "python.md", "## Streams", "main.py", "python3"],
  ["go", "go.md", "## Streams", "main.go", "go", "run", "-trimpath"],
] as const) {
  const isThere = process.env["CI"] !== undefined || spawnSync(command, ["--version"]).error === undefined;
  test.runIf(isThere)(`the reader in ${language} prints what the page says`, () => {
    writeFileSync(join(folder, file), blockOf(page, language, section).replaceAll('.js"', '.ts"'));
    const output = execFileSync(command, [...args, file], { cwd: folder, input: Buffer.from("c00040020007", "hex") });
    expect(output.toString()).toBe(blockOf("streams.md", ""));
  });
}

test("the TCP server answers a client that has ended its side, also after another client's bad frame", async () => {
  const program = blockOf("streams.md", "js").replaceAll('.js"', '.ts"').replace("1883", "0");
  writeFileSync(join(folder, "server.ts"), program);
  const server = spawn(process.execPath, [...sourceFlags, "server.ts"], {
    cwd: folder,
    env: { ...process.env, FORCE_COLOR: "0" },
  });
  onTestFinished(() => void server.kill());
  const [port] = await once(server.stdout, "data");
  const exchange = async (hex: string) =>
    (await buffer(connect(Number(port), "127.0.0.1").end(hex, "hex"))).toString("hex");
  expect(await exchange("0000")).toBe("");
  expect(await exchange("c000".repeat(30))).toBe("d000".repeat(30));
});

test("the message and the errors on the page of JSON are real", async () => {
  const { fromJson, toJson } = (await import(join(folder, "generated/json.ts"))).packetMessageJson;
  const text = blockOf("json.md", "json").trim();
  expect(toJson(fromJson(text))).toBe(text);
  const wrong = [
    text.replace('"qos":1', '"qos":3'),
    text.replace("topicName", "topic"),
    text.replace("payload", "topicName"),
  ];
  for (const [index, message] of blockOf("json.md", "").trim().split("\n").entries())
    expect(() => fromJson(wrong[index])).toThrow(message);
});

test("a program's own json.ts stays, and the other files are written", async () => {
  const out = join(folder, "own");
  mkdirSync(out);
  writeFileSync(join(out, "json.ts"), "// mine\n");
  expect(await generated(out, "typescript")).toEqual([expect.stringContaining("json.ts was not generated, and stays")]);
  expect([readFileSync(join(out, "json.ts"), "utf8"), existsSync(join(out, "stream.ts"))]).toEqual(["// mine\n", true]);
});
