import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { runCommand } from "../../../cli/command.ts";
import { generateCommand } from "../../../cli/generate/generate.ts";
import { callModules, packageName } from "../../../codegen/emit/python/names.ts";
import { plain } from "../../../codegen/paint.ts";
import { sharedDirectory } from "../../../test/support/directories.ts";
import { root } from "./schemas.ts";

/** What a user sees of `hawser generate --emit python,go`, apart from the frames that the conformance run compares. */
const folder = sharedDirectory();

/** Returns the new output directory, and the warnings. `files` are there before. */
async function generated(schema: string, files: Readonly<Record<string, string>> = {}): Promise<[string, string]> {
  const out = mkdtempSync(join(folder, "out-"));
  for (const [name, text] of Object.entries({ "go.mod": "module app\n\ngo 1.27\n", ...files })) {
    mkdirSync(join(out, name, ".."), { recursive: true });
    writeFileSync(join(out, name), text);
  }
  const warnings: string[] = [];
  const output = {
    print: () => {},
    printError: (line: string) => warnings.push(line),
    paint: plain,
    paintError: plain,
  };
  const args = [
    schema.startsWith("schema/") ? join(root, schema) : join(out, schema),
    "--out",
    out,
    "--emit",
    "python,go",
  ];
  expect(await runCommand("hawser", () => generateCommand.run(args, output), output), warnings.join("\n")).toBe(0);
  return [out, warnings.join("\n")];
}

function outputOf(cwd: string, [command = "", ...args]: readonly string[], env: object = {}): string {
  const { stdout, stderr } = spawnSync(command, args, { cwd, encoding: "utf8", env: { ...process.env, ...env } });
  return (stdout + stderr).trim();
}

function schemaWith(protocol: string, fields: string, more = "frame: { tag: u8 }"): string {
  return `protocol: ${protocol}\ndoc: A test.\n${more}\ntypes: {}\nmessages: { client: { Ping: { tag: 1, doc: "Asks.", fields: { ${fields} } } } }\n`;
}

const byte = `size: { type: u8, example: 1, doc: "Size." }`;
const dns = "schema/protocols/dns.yaml";
const has = (...command: string[]) =>
  process.env["CI"] !== undefined || spawnSync(command[0] ?? "", command.slice(1)).status === 0;

describe.runIf(has("python3", "--version"))("Python", () => {
  test("a shipped schema brings its functions", async () => {
    const [out, warnings] = await generated(dns);
    expect(warnings).toBe("");
    expect(
      outputOf(out, ["python3", "-c", "import dns; print(dns.functions.write_domain_name('a', 0, {}).hex())"]),
    ).toBe("016100");
  });

  test.each(["time", "types", "import"])("the protocol %s gets a name that can be imported", async (protocol) => {
    const [out, warnings] = await generated("s.yaml", { "s.yaml": schemaWith(protocol, byte) });
    expect(warnings).toContain(`Python cannot import a package called ${protocol}, so its name is ${protocol}wire`);
    expect(
      outputOf(out, ["python3", "-c", `import ${protocol}wire as p; print(p.encode_client_message(p.Ping(7)).hex())`]),
    ).toBe("0107");
  });

  test.each(["numbers", "decimal", "logging"])("the protocol %s keeps its name, and works", async (protocol) => {
    const [out, warnings] = await generated("s.yaml", { "s.yaml": schemaWith(protocol, byte) });
    const program = `import ${protocol} as p; print(p.encode_client_message(p.Ping(7)).hex())`;
    expect([warnings, outputOf(out, ["python3", "-S", "-c", program])]).toEqual(["", "0107"]);
  });

  // If this fails, avoid the new import or make it lazy. Renaming more packages would break their users.
  test.each(["codec", "calls"])("a package's %s loads no module that its own name could shadow", async (part) => {
    const [out] = await generated("s.yaml", { "s.yaml": schemaWith("own", byte) });
    const runtime = join(root, "codegen/emit/python/runtime");
    const files = readdirSync(runtime).filter(
      (file) =>
        /^[a-z]\w*\.py$/.test(file) && file !== "call_zeromq.py" && (part === "calls" || !file.startsWith("call_")),
    );
    const isRefused = (name: string) => part === "calls" && callModules.has(name);
    const imports = files.map((file) => `runtime.${file.slice(0, -3)}`);
    const program = `import sys, own, ${imports}; print(*sys.modules.keys() & sys.stdlib_module_names)`;
    const loaded = outputOf(out, ["python3", "-SBc", program], { PYTHONPATH: join(runtime, "..") }).split(" ");
    expect(loaded).toContain("dataclasses");
    expect(loaded.filter((name) => !name.includes("_") && packageName(name) === name && !isRefused(name))).toEqual([]);
  });

  test("JSON has an exponent only where JavaScript writes one", async () => {
    const [out] = await generated("s.yaml", { "s.yaml": schemaWith("own", byte) });
    const numbers = ["1", "-1.5", "1.2345678901234567", "-9.999999999999998"].flatMap((digits) =>
      Array.from({ length: 32 }, (_, index) => String(Number(`${digits}e${index - 9}`))),
    );
    const program = `from own.json_text import float_text; print(*(float_text(float(n), 64) for n in [${numbers}]))`;
    expect(outputOf(out, ["python3", "-c", program]).split(" ")).toEqual(numbers);
  });

  test("a subpackage hides no module, and keeps its name", async () => {
    const [out, warnings] = await generated("s.yaml", { "s.yaml": schemaWith("time", byte), "__init__.py": "" });
    expect([warnings, existsSync(join(out, "time/codec.py"))]).toEqual(["", true]);
  });
});

test("functions that somebody has written into the packages stay the only ones", async () => {
  const own = { "dns/functions.py": "# mine\n", "dns/names.go": "package dns\n\ntype DomainNameValue = string\n" };
  const [out, warnings] = await generated(dns, own);
  expect([warnings, readFileSync(join(out, "dns/functions.py"), "utf8")]).toEqual(["", "# mine\n"]);
  expect(existsSync(join(out, "dns/functions.go"))).toBe(false);
});

test("missing functions are named, with their files", async () => {
  const fields = `name: { type: "function<shortName>", example: a, doc: "Who." }, sum: { type: "check<u8, index>", doc: "Sum." }`;
  const [, warnings] = await generated("s.yaml", {
    "s.yaml": schemaWith("own", fields, "frame: { tag: u8 }\nfunctions: ./mine.ts"),
  });
  expect(warnings).toMatch(
    /Python needs ShortName, read_short_name, write_short_name, index; write them into \S*mine\.py or/,
  );
  expect(warnings).toMatch(
    /Go needs ShortNameValue, readShortName, appendShortName, indexChecksum; write them into \S*mine\.go or/,
  );
});

test.runIf(has("go", "version") && process.platform === "linux" && process.arch === "x64")(
  "Go is right on a 32-bit machine",
  async () => {
    const fields = `data: { type: bytes<u32>, length: ..2147483648, example: a, doc: "Data." },
    items: { type: "list<u32, u8>", count: ..3000000000, example: [1], doc: "Items." }, from: { type: ipv6, example: "::1", doc: "Where." }`;
    const main = `package main

import ("app/big"; "encoding/hex"; "fmt"; "net/netip")

func main() {
	for _, text := range []string{"017ffffffa", "017fffffff", "01fffffffb", "01ffffffff"} {
		data, _ := hex.DecodeString(text)
		size, err := big.FrameLength(data)
		fmt.Println(size, err != nil)
	}
	_, err := big.DecodeClientMessage([]byte{1, 0, 0, 0, 4, 0x80, 0, 0, 0})
	fmt.Println(err)
	_, err = big.AppendClientMessage(nil, (*big.Ping)(nil))
	fmt.Println(err)
	_, err = big.AppendClientMessage(nil, &big.Ping{From: netip.MustParseAddr("fe80::1%eth0")})
	fmt.Println(err)
}
`;
    const schema = schemaWith("big", fields, "frame: { head: { kind: tag<u8>, length: length<u32> } }");
    const [out] = await generated("s.yaml", { "s.yaml": schema, "main.go": main });
    expect(outputOf(out, ["go", "run", "-trimpath", "."], { GOARCH: "386" }).split("\n")).toEqual([
      "2147483647 false",
      "0 true",
      "0 true",
      "0 true",
      expect.stringMatching(/^Ping\.data needs \d+ bytes/),
      "message.type is nil, expected the type of a ClientMessage",
      "Ping.from is fe80::1%eth0, expected an IPv6 address",
    ]);
  },
);
