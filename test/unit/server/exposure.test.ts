import { expect, test } from "vitest";
import { InvalidArgumentError } from "../../../runtime/protocol/shared/errors.ts";
import { checkExposure } from "../../../runtime/security/access/exposure.ts";
import { createMemoryTransport } from "../../../runtime/transport/memory.ts";

const open = { ...createMemoryTransport(), authenticatesClients: false };

test.each(["tcp://127.0.0.1:7000", "ws://127.0.0.1:7000/hawser", "quic://[::1]:7000", "my-own+1://127.9.9.9"])(
  "only this machine reaches %s",
  (address) => {
    expect(checkExposure(open, address, false)).toBe(false);
  },
);

test.each(["tcp://0.0.0.0:7000", "ws://127.0.0.1.example.com:7000", "quic://example.com/127.0.0.1:7000", "127.0.0.1"])(
  "other machines may reach %s",
  (address) => {
    expect(() => checkExposure(open, address, false)).toThrow(InvalidArgumentError);
    expect(checkExposure(open, address, true)).toBe(true);
  },
);
