import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { readMessages, sender, tcp } from "../../transport/tcp.ts";
import { HOST, type Stack } from "../stack.ts";

/**
 * The floor: as many bytes as hawser sends, and no codec. A message begins with the number of its call, and with the
 * count of answers that it asks for, which is 0 for an echo. Answers come in the order of their calls.
 */
export const bareTcp: Stack = {
  async serve() {
    const server = createServer({ noDelay: true }, (socket) => {
      const send = sender(socket);
      socket.on("error", () => socket.destroy());
      readMessages(socket, (message) => {
        const count = message.readUInt32BE(COUNT_AT);
        for (let sent = 0; sent < Math.max(1, count); sent++) send(message);
      });
    });
    await once(server.listen(0, HOST), "listening");
    return (server.address() as AddressInfo).port;
  },
  async connect(port) {
    const calls: { readonly message: Buffer; missing: number; readonly resolve: () => void }[] = [];
    const send = await tcp.connect(port, (answer) => {
      const call = calls[0];
      if (!call?.message.equals(answer)) throw new Error("an answer differs from its request");
      if (--call.missing > 0) return;
      calls.shift();
      call.resolve();
    });
    const ask = (message: Buffer, number: number, count: number): Promise<void> =>
      new Promise((resolve) => {
        message.writeUInt32BE(number);
        message.writeUInt32BE(count, COUNT_AT);
        calls.push({ message, missing: Math.max(1, count), resolve });
        send(message);
      });
    return {
      echoes(accounts) {
        const message = messageOf(accounts);
        return (number) => ask(message, number, 0);
      },
      list: (number, count) => ask(messageOf(1), number, count),
    };
  },
};

function messageOf(accounts: number): Buffer {
  return Buffer.alloc(HEAD_BYTES + accounts * ACCOUNT_BYTES, "an account");
}

const COUNT_AT = 4;
const HEAD_BYTES = 5;
const ACCOUNT_BYTES = 34;
