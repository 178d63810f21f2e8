import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { generate } from "../../../codegen/generate.ts";
import { loadSchema } from "../../../codegen/schema/load.ts";
import { sharedDirectory } from "../../../test/support/directories.ts";
import { pythonTools } from "./python/tools.ts";

/** The typed calls and workers in the packages for Python and Go. */
const folder = sharedDirectory();

/**
 * A schema without versions, with one call of each kind, and with names that the generated files or their languages
 * use.
 */
const awkward = `
protocol: awkward
doc: A service.
frame: { tag: u8 }
messages:
  command: { Client: { tag: 1, doc: Asks. } }
  result: { ClientAnswer: { tag: 1, doc: Yes. }, ServiceClient: { tag: 2, doc: No. } }
  work: { Import: { tag: 1, doc: Works. } }
  workResult: { DoWork: { tag: 1, doc: Done. }, None: { tag: 2, doc: Nothing. } }
flows:
  client: { ask: Client, answer: [ClientAnswer], refusal: [ServiceClient] }
  import: { ask: Import, answer: [DoWork, None] }
`;

/** The tests spell out this schema's frames, so they cannot use an example, whose bytes may change. */
const tickets = `
protocol: tickets
doc: A ticket shop.
versions: { 1: { status: draft, packing: byte, doc: The first. } }
frame: { version: u8, tag: u8 }
types:
  Seat: { type: string<u8>, example: C7, doc: A seat. }
  Whole: { type: u32, example: 7, doc: An id or a price. }
  Receipt: { type: string<u16>, example: r7, doc: A receipt. }
messages:
  command:
    Hold: { tag: 1, doc: Keeps a seat., fields: { seat: Seat } }
    Buy: { tag: 3, doc: Buys a seat., fields: { seat: Seat } }
  result:
    Held: { tag: 1, doc: Kept. }
    Ordered: { tag: 3, doc: Bought. }
    SeatTaken: { tag: 4, doc: Not free. }
    TooManyHeld: { tag: 5, doc: Too many. }
    NotHeld: { tag: 6, doc: Not kept. }
  query: { GetSeats: { tag: 1, doc: Asks for the seats. } }
  queryResult: { SeatMap: { tag: 1, doc: The seats., fields: { taken: { type: "list<u8, Seat>", doc: Not free. } } } }
  work: { Charge: { tag: 1, doc: Collects a payment., fields: { orderId: Whole, price: Whole } } }
  workResult: { Charged: { tag: 1, doc: Paid., fields: { receipt: Receipt } } }
flows:
  hold: { ask: Hold, answer: [Held], refusal: [SeatTaken, TooManyHeld] }
  buy: { ask: Buy, answer: [Ordered], refusal: [NotHeld] }
  getSeats: { ask: GetSeats, answer: [SeatMap] }
  charge: { ask: Charge, answer: [Charged] }
`;

for (const schema of [tickets, awkward]) {
  const loaded = loadSchema(schema, "schema.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics[0]?.message);
  const options = {
    emit: ["python", "go"],
    wireImport: "",
    importExtension: ".ts",
    sourceName: "schema.yaml",
  } as const;
  for (const { name, text } of generate(loaded.document, options)) write(name, text);
}

function write(name: string, text: string): void {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), text);
}

function outputOf(command: string, ...args: readonly string[]): string {
  const { stdout, stderr } = spawnSync(command, args, { cwd: folder, encoding: "utf8" });
  return (stdout + stderr).trim();
}

const needs = (command: string, ...args: readonly string[]) =>
  process.env["CI"] !== undefined || spawnSync(command, args).status === 0;

describe.runIf(needs("python3", "--version"))("Python", () => {
  write(
    "main.py",
    `import awkward, awkward.service, tickets
from tickets import service

def send(request: service.Request) -> bytes:
    print(request.kind, request.name, request.frame.hex(), request.idempotency_key)
    return bytes([1, 4]) if request.kind == "command" else bytes([1, 1, 0])

class Payments:
    def charge(self, job: tickets.Charge) -> tickets.Charged:
        return tickets.Charged(f"r{job.order_id}")

client = service.Client(send)
held: tickets.Held | tickets.SeatTaken | tickets.TooManyHeld = client.submit(tickets.Hold("C7"), idempotency_key="k")
print(held, len(client.query(tickets.GetSeats()).taken))
try:
    wrong: tickets.Held = client.submit(tickets.Buy("C7"))
except service.FlowError as error:
    print(error)
print(service.WORK, service.do_work(Payments(), tickets.encode_work_message(tickets.Charge(7, 1), 1)).hex())
print(awkward.service.Client(lambda _: bytes([2])).submit(awkward.Client()))
`,
  );

  test("a call gives its answers and no others, and a worker gets its jobs", () => {
    expect(outputOf("python3", "main.py").split("\n")).toEqual([
      "command Hold 0101024337 k",
      "query GetSeats 0101 None",
      "SeatTaken() 0",
      "command Buy 0103024337 None",
      "SeatTaken does not answer Buy",
      "('Charge',) 010100027237",
      "ServiceClient()",
    ]);
  });

  test("mypy knows the answers of each call", async () => {
    const mypy = ["python3", "-m", "mypy", "--strict", "--no-error-summary", "main.py"];
    expect(outputOf("env", `PYTHONPATH=${await pythonTools()}`, ...mypy)).toMatch(
      /^main.py:16: error: Incompatible types in assignment \(expression has type "Ordered \| NotHeld".*$/,
    );
  });
});

test.runIf(needs("go", "version"))("Go: a call gives its answers and no others, and a worker gets its jobs", () => {
  write("go.mod", "module app\n\ngo 1.27\n");
  write(
    "main.go",
    `package main

import (
	"app/awkward"
	"app/tickets"
	"context"
	"fmt"
)

type payments struct{}

func (payments) Charge(_ context.Context, job *tickets.Charge) (*tickets.Charged, error) {
	return &tickets.Charged{Receipt: fmt.Sprint("r", job.OrderID)}, nil
}

var _ awkward.ClientAnswer2 = &awkward.ServiceClient{}

func main() {
	ctx := context.Background()
	client := tickets.NewServiceClient(func(_ context.Context, request tickets.ServiceRequest) ([]byte, error) {
		fmt.Printf("%s %s %x\\n", request.Kind, request.Name, request.Frame)
		return []byte{1, 4}, nil
	}, tickets.V1)
	held, err := client.Hold(ctx, &tickets.Hold{Seat: "C7"})
	fmt.Printf("%T %v\\n", held, err)
	_, err = client.Buy(ctx, &tickets.Buy{Seat: "C7"})
	fmt.Println(err)
	job, _ := tickets.AppendWorkMessage(nil, &tickets.Charge{OrderID: 7}, tickets.V1)
	result, err := tickets.DoWork(ctx, payments{}, job)
	fmt.Printf("%v %x %v\\n", tickets.WorkKinds(), result, err)
}
`,
  );
  expect(outputOf("go", "run", ".").split("\n")).toEqual([
    "command Hold 0101024337",
    "*tickets.SeatTaken <nil>",
    "command Buy 0103024337",
    "*tickets.SeatTaken does not answer Buy",
    "[Charge] 010100027237 <nil>",
  ]);
  expect(outputOf("gofmt", "-d", "tickets/service.go", "awkward/service.go")).toBe("");
});
