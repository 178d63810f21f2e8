import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { runCommand } from "../../../../cli/command.ts";
import { generateCommand } from "../../../../cli/generate/generate.ts";
import { plain } from "../../../../codegen/paint.ts";
import { sharedDirectory } from "../../../../test/support/directories.ts";
import { run } from "../../run-command.ts";
import { lacks } from "../language.ts";
import { root } from "../schemas.ts";

/** What a user sees of `hawser generate --emit rust`, apart from the frames that the conformance run compares. */
const folder = sharedDirectory();

const schema = `
protocol: meter
doc: Readings of meters.
versions: { 1: { status: draft, packing: byte, doc: One. }, 2: { status: draft, packing: byte, doc: Two. } }
frame: { version: u8, tag: u8 }
functions: ./own.ts
types:
  Pair: { doc: A pair., struct: { kind: Kind, state: State } }
  Kind: { doc: A kind., enum: u8, values: { Water: { tag: 1, doc: W. }, Gas: { tag: 2, doc: G. } } }
  State: { doc: A state., enum: u8, unknown: keep, values: { LowBattery: { tag: 1, doc: L. } } }
messages:
  client:
    Ping: { tag: 1, doc: Asks. }
    Hiding: { tag: 3, doc: Has fields with the names of functions., fields: { readPair: Pair, writePair: Pair?, foo: Pair } }
    Reading:
      tag: 2
      doc: A reading.
      fields:
        name: { type: string<u8>, length: 1..8, example: a, doc: Its name. }
        kind: Kind
        state: State
        heat: { type: i16, scale: 0.1, example: 1.5, doc: Its temperature. }
        sum: { type: "check<u8, total, name>", doc: A checksum. }
        ref: { type: u8, since: 2, default: 7, example: 1, doc: A keyword of Rust. }
`;

const functions = "pub fn total(data: &[u8]) -> u8 {\n    data.len() as u8\n}\n";

const program = `mod meter;

use std::borrow::Cow;

use meter::{ClientMessage, Kind, ProtocolVersion, Reading, State};

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let reading = Reading { name: "hall".into(), heat: 21.5, ..Default::default() };
    println!("{reading:?}");
    let frame = ClientMessage::from(reading.clone()).to_vec(ProtocolVersion::LATEST)?;
    let (message, version) = ClientMessage::decode(&frame)?;
    let borrows = |one: &ClientMessage| matches!(one, ClientMessage::Reading(Reading { name: Cow::Borrowed(_), .. }));
    println!("{frame:02x?} {version:?} {}", borrows(&message));
    let owned = message.into_owned();
    drop(frame);
    println!("{}", std::thread::spawn(move || borrows(&owned)).join().unwrap());
    let error = ClientMessage::from(Reading { r#ref: 1, ..reading }).to_vec(ProtocolVersion::V1).unwrap_err();
    println!("{} {} {error}", error.code(), error.offset());
    println!("{:?} {:?}", Kind::try_from(2), Kind::try_from(3));
    let heat = meter::scales::READING_HEAT;
    println!("{} {} {} {}", State::LOW_BATTERY, State(9), heat.to_raw(21.5)?, heat.from_raw(3));
    println!("{:?}", ClientMessage::Ping.to_vec(ProtocolVersion::V1)?);
    Ok(())
}
`;

/** Returns the project's folder, and the warnings. `files` are there before. */
async function generated(
  out: string,
  emit: string,
  files: Readonly<Record<string, string>>,
): Promise<[string, string]> {
  const project = mkdtempSync(join(folder, "project-"));
  for (const [name, text] of Object.entries({ "meter.yaml": schema, ...files })) {
    mkdirSync(dirname(join(project, name)), { recursive: true });
    writeFileSync(join(project, name), text);
  }
  const warnings: string[] = [];
  const output = {
    print: () => {},
    printError: (line: string) => warnings.push(line),
    paint: plain,
    paintError: plain,
  };
  const args = [join(project, "meter.yaml"), "--out", join(project, out), "--emit", emit];
  expect(await runCommand("hawser", () => generateCommand.run(args, output), output), warnings.join("\n")).toBe(0);
  return [project, warnings.join("\n")];
}

test.skipIf(lacks("cargo", "clippy", "--version"))(
  "a folder with main.rs gets a module, whose messages borrow and have defaults",
  async () => {
    const manifest = '[package]\nname = "app"\nedition = "2024"\n';
    const files = { "Cargo.toml": manifest, "src/main.rs": program, "src/meter/functions.rs": functions };
    const [project, warnings] = await generated("src", "rust", files);
    expect([warnings, existsSync(join(project, "src/meter/Cargo.toml"))]).toEqual(["", false]);
    expect(await run(project, ["cargo", "clippy", "--quiet", "--", "-D", "warnings"])).toMatchObject({
      errors: "",
      status: 0,
    });
    expect((await run(project, ["cargo", "run", "--quiet"])).output.split("\n")).toEqual([
      'Reading { name: "hall", kind: Water, state: 0, heat: 21.5, ref: 7 }',
      "[02, 02, 04, 68, 61, 6c, 6c, 01, 00, 00, d7, 09, 07] V2 true",
      "false",
      "ERR_WIRE_NOT_IN_VERSION 2 Reading.ref is set, version 1 has no place for it",
      "Ok(Gas) Err(3)",
      "LowBattery 9 215 0.3",
      "[1, 1]",
      "",
    ]);
  },
);

test.skipIf(lacks("cargo", "clippy", "--version"))(
  "a family has the fields of its header, whatever their names",
  async () => {
    const main = `mod headed;

use headed::{ClientMessage, Say};

fn main() {
    let say = Say { id: 7, topic: "news".into(), note: Some("a".into()), clone: 1, r#ref: 2, len: 3, own: 9 };
    let frame = ClientMessage::from(say).to_vec().unwrap();
    let message = ClientMessage::decode(&frame).unwrap();
    let (id, topic): (u32, &str) = (message.id(), message.topic());
    println!("{id} {topic} {:?} {} {} {}", message.note(), message.clone_(), message.r#ref(), message.len());
    println!("{}", message.clone() == message);
}
`;
    const schema = `protocol: headed
doc: Has a long header.
frame: { header: { kind: tag<u8>, id: u32, topic: string<u8>, note: "string<u8>?", clone: u8, ref: u8, len: u8 } }
messages: { client: { Ping: { tag: 1 }, Say: { tag: 2, fields: { own: u8 } } } }
`;
    const manifest = '[package]\nname = "app"\nedition = "2024"\n';
    const [project] = await generated("src", "rust", {
      "Cargo.toml": manifest,
      "src/main.rs": main,
      "meter.yaml": schema,
    });
    expect((await run(project, ["cargo", "clippy", "--quiet", "--", "-D", "warnings"])).errors).toBe("");
    expect((await run(project, ["cargo", "run", "--quiet"])).output).toBe('7 news Some("a") 1 2 3\ntrue\n');
  },
);

test.skipIf(lacks("cargo", "clippy", "--version"))(
  "a field with by keeps its names beside others like it",
  async () => {
    const main = `mod samechoices;

use samechoices::{AlarmValue, ClientMessage, Report, ReportValue, ReportValue::U8};

fn main() {
    let value: Option<ReportValue> = Some(U8(7));
    let frame = ClientMessage::from(Report { kind: 2, value }).to_vec();
    println!("{frame:?} {:?}", AlarmValue::Text("a".into()));
}
`;
    const schema = readFileSync(join(root, "verify/conformance/schemas/same-choices.yaml"), "utf8");
    const manifest = '[package]\nname = "app"\nedition = "2024"\n';
    const files = { "Cargo.toml": manifest, "src/main.rs": main, "meter.yaml": schema };
    const [project] = await generated("src", "rust", files);
    expect((await run(project, ["cargo", "clippy", "--quiet", "--", "-D", "warnings"])).errors).toBe("");
    expect((await run(project, ["cargo", "run", "--quiet"])).output).toBe('Ok([2, 2, 7]) Text("a")\n');
  },
);

test.skipIf(lacks("cargo", "clippy", "--version"))(
  "a module compiles if a type of the schema is called Vec",
  async () => {
    const schema = `protocol: imu
doc: A sensor.
frame: {}
types: { Vec: { doc: A vector., struct: { x: { type: i16, example: 1, doc: Its length. } } } }
messages: { m: { Samples: { doc: Samples., fields: { items: { type: "list<u8, Vec>", doc: All. } } } } }
`;
    const manifest = '[package]\nname = "app"\nedition = "2024"\n';
    const [project] = await generated("src", "rust", {
      "Cargo.toml": manifest,
      "src/lib.rs": "pub mod imu;\n",
      "meter.yaml": schema,
    });
    expect((await run(project, ["cargo", "clippy", "--quiet", "--", "-D", "warnings"])).errors).toBe("");
  },
);

test("another folder gets a crate, and missing functions are named", async () => {
  const [project, warnings] = await generated("out", "rust", {});
  expect(warnings).toMatch(/Rust needs total; write them into \S*own\.rs or \S*functions\.rs/);
  expect(readdirSync(join(project, "out/meter"))).toEqual(expect.arrayContaining(["Cargo.toml", "lib.rs"]));
});

test.each([
  ["all", false],
  ["all,rust", true],
])("--emit %s writes Rust: %s", async (emit, hasRust) => {
  const [project] = await generated("out", emit, { "meter.yaml": schema.replace(/.*(?:functions|sum):.*\n/g, "") });
  expect(["codec.go", "codec.rs"].map((file) => existsSync(join(project, "out/meter", file)))).toEqual([true, hasRust]);
});
