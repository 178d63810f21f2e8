import { spawnSync } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { OwnedProcess } from "../../../examples/owned-process.ts";
import { freePort } from "../../support/child-server.ts";
import { sharedDirectory } from "../../support/directories.ts";
import { hex, ipv4, pcap } from "../../support/make-capture.ts";
import { root, runProgram } from "../../support/run-program.ts";
import { shippedSchema } from "../../support/shipped-codecs.ts";
import { lacks, run, startMosquitto } from "./programs.ts";

/** Follows docs/protocols/existing.md. */
const page = readFileSync(join(root, "docs/protocols/existing.md"), "utf8");
const folder = sharedDirectory(join(root, "test/tmp-page-"));
for (const name of ["mqtt", "mqtt5"]) cpSync(shippedSchema(name), join(folder, `${name}.yaml`));

/** Runs the command of the page that has this name, up to a pipe. */
function asOnPage(command: string): string {
  const [, args = ""] = new RegExp(`^npx hawser (${command} [^|\n]*)`, "m").exec(page) ?? [];
  return runProgram(join(root, "cli/main.ts"), args.trim().split(" "), folder).stdout;
}

test("the commands print what the page shows", () => {
  const segments = [
    { sequence: 99, flags: "S" },
    { sequence: 499, flags: "S", acknowledged: 100, isFromServer: true },
    { sequence: 100, payload: hex("101000044d5154540502003c032100140000") },
    { sequence: 500, payload: hex("200900000622000a210014"), isFromServer: true },
    { sequence: 118, payload: hex("3011000a726f6f6d732f68616c6c0032312e35") },
    { sequence: 137, payload: hex("e000") },
  ];
  writeFileSync(join(folder, "broker.pcap"), pcap(segments.map((sent) => ipv4(sent))));
  expect(page).toContain(`\`\`\`\n${asOnPage("try")}\`\`\``);
  expect(page).toContain(/^>.*/m.exec(asOnPage("explain"))?.[0]);
  expect(page).toContain(/^.*"Disconnect".*/m.exec(asOnPage("decode"))?.[0]);
});

test.skipIf(lacks("mosquitto", "mosquitto_pub"))(
  "the client has twenty lines, compiles, and gets a message",
  async () => {
    const [, client = ""] = /```typescript\n([\s\S]*?)```/.exec(page) ?? [];
    expect(client.trim().split("\n").length).toBeLessThanOrEqual(20);
    asOnPage("generate");
    const port = await freePort();
    const server = await startMosquitto(port);
    onTestFinished(() => server.stop());
    writeFileSync(join(folder, "client.ts"), client.replace("1883", String(port)));
    const settings = {
      extends: "../../tsconfig.json",
      compilerOptions: { incremental: false },
      include: ["client.ts"],
      exclude: [],
    };
    writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(settings));
    expect(
      spawnSync(process.execPath, [join(root, "node_modules/typescript/bin/tsc"), "-p", folder]).stdout.toString(),
    ).toBe("");

    await run("mosquitto_pub", [
      "-h",
      "127.0.0.1",
      "-p",
      String(port),
      "-r",
      "-q",
      "1",
      "-t",
      "rooms/hall",
      "-m",
      "21.5",
    ]);
    const lines: string[] = [];
    const note = (line: string) => void lines.push(line);
    const args = ["--conditions=hawser-source", "--import", "tsx", join(folder, "client.ts")];
    const child = new OwnedProcess({ program: process.execPath, args, onOutput: note, onError: note });
    onTestFinished(() => child.stop());
    await expect.poll(() => lines).not.toEqual([]);
    expect(lines).toEqual(["rooms/hall 21.5"]);
  },
);
