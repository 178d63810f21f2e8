import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { connect } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { connectStream, serveStream } from "hawser/calls";
import { describe, expect, onTestFinished, test } from "vitest";
import { freePort } from "../support/child-server.ts";
import { isPythonMissing, pythonWith } from "../support/python.ts";
import { type RequestHandlers, requestCalls } from "./generated/modbus/calls.ts";
import type { Exception } from "./generated/modbus/messages.ts";
import { listen } from "./shelf.ts";

const peer = join(import.meta.dirname, "modbus_peer.py");

describe.skipIf(isPythonMissing())("Modbus TCP with pymodbus (needs python3)", () => {
  test("a generated client calls its server", async () => {
    const port = await freePort();
    const env = await pythonWith("pymodbus");
    const server = spawn("python3", [peer, "server", String(port)], { env, stdio: ["pipe", "pipe", "inherit"] });
    onTestFinished(() => void server.kill());
    await once(server.stdout, "data");
    await using device = connectStream(requestCalls, connect(port, "127.0.0.1"), { inFlightMax: 1 });
    const read = (startingAddress: number, quantity = 1) =>
      device.readHoldingRegisters({ unit: 1, startingAddress, quantity });

    const addresses = Array.from({ length: 100 }, (_, address) => address);
    expect(await Promise.all(addresses.map((address) => read(address)))).toMatchObject(
      addresses.map((address) => ({ transaction: address + 1, registers: [1000 + address] })),
    );
    await device.writeMultipleRegisters({ unit: 1, startingAddress: 2, quantity: 2, registers: [7, 8] });
    await device.writeSingleRegister({ unit: 1, registerAddress: 4, registerValue: 9 });
    expect(await read(1, 4)).toMatchObject({ registers: [1001, 7, 8, 9] });
    expect(await read(500)).toMatchObject({ type: "Exception", exceptionCode: "IllegalDataAddress" });
    server.kill();
    await device.closed;
    await expect(read(1)).rejects.toMatchObject({ code: "ERR_DISCONNECTED" });
  });

  test("its client calls a generated server", async () => {
    const port = await listen((socket) => serveStream(requestCalls, socket, registerBank([0, 1, 2, 3])));
    const env = await pythonWith("pymodbus");
    const { stdout } = await promisify(execFile)("python3", [peer, "client", String(port)], { env });
    expect(JSON.parse(stdout)).toEqual({ written: 2, read: [1, 7, 8], outside: 2, unlisted: 1 });
  });
});

function registerBank(bank: number[]): RequestHandlers {
  const lacks = (code: number) => (request: { unit: number }) => refusal(request.unit, code, "IllegalFunction");
  return {
    readHoldingRegisters({ type, unit, startingAddress, quantity }) {
      if (startingAddress + quantity > bank.length) return refusal(unit, 3, "IllegalDataAddress");
      return { type, unit, registers: bank.slice(startingAddress, startingAddress + quantity) };
    },
    writeMultipleRegisters({ type, unit, startingAddress, registers }) {
      bank.splice(startingAddress, registers.length, ...registers);
      return { type, unit, startingAddress, quantity: registers.length };
    },
    readCoils: lacks(1),
    readDiscreteInputs: lacks(2),
    readInputRegisters: lacks(4),
    writeSingleCoil: lacks(5),
    writeSingleRegister: lacks(6),
    writeMultipleCoils: lacks(15),
    reportServerId: lacks(17),
    maskWriteRegister: lacks(22),
    readWriteMultipleRegisters: lacks(23),
    readFifoQueue: lacks(24),
    readDeviceIdentification: lacks(43),
    unlisted: ({ unit, functionCode }) => refusal(unit, functionCode, "IllegalFunction"),
  };
}

function refusal(
  unit: number,
  code: number,
  exceptionCode: Exception["exceptionCode"],
): Omit<Exception, "transaction"> {
  return { type: "Exception", unit, functionCode: (code + 128) as Exception["functionCode"], exceptionCode };
}
