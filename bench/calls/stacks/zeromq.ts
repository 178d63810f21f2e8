import { join } from "node:path";
import protobuf from "protobufjs";
import { Dealer, Router } from "zeromq";
import { type Account, accountsIn, checked, type Range } from "../accounts.ts";
import { HOST, type Stack } from "../stack.ts";

interface Envelope {
  readonly id: number;
  readonly page?: { readonly accounts: readonly Account[] } | null;
  readonly range?: Range | null;
  readonly account?: Account | null;
}

/** The least that makes calls of two libraries: there are no timeouts, limits or errors. */
export const zeromq: Stack = {
  async serve() {
    // Without `mandatory`, a ROUTER drops the answers that its peer is too slow for.
    const router = new Router({ mandatory: true });
    await router.bind(`tcp://${HOST}:0`);
    void answer(router);
    return Number(new URL(String(router.lastEndpoint)).port);
  },
  async connect(port) {
    const dealer = new Dealer();
    const receivers = new Map<number, (answer: Envelope) => void>();
    let lastId = 0;
    let sent = Promise.resolve();
    const ask = (body: Omit<Envelope, "id">, receiver: (answer: Envelope) => void): void => {
      const bytes = encode({ id: ++lastId, ...body });
      receivers.set(lastId, receiver);
      // The package allows one send at a time.
      sent = sent.then(() => dealer.send(bytes));
    };
    dealer.connect(`tcp://${HOST}:${port}`);
    void receive(dealer, receivers);
    return checked({
      echo: (accounts) => new Promise((resolve) => ask({ page: { accounts } }, ({ page }) => resolve(page!))),
      list: (range, take) =>
        new Promise((resolve) => ask({ range }, ({ account }) => (account ? take(account) : resolve()))),
    });
  },
};

async function answer(router: Router): Promise<void> {
  for await (const [peer, bytes] of router) {
    const { id, page = null, range } = decode(bytes!);
    if (range) for (const account of accountsIn(range)) await router.send([peer!, encode({ id, account })]);
    await router.send([peer!, encode({ id, page })]);
  }
}

async function receive(dealer: Dealer, receivers: Map<number, (answer: Envelope) => void>): Promise<void> {
  for await (const [bytes] of dealer) {
    const envelope = decode(bytes!);
    receivers.get(envelope.id)!(envelope);
    if (!envelope.account) receivers.delete(envelope.id);
  }
}

function encode(envelope: Envelope): Uint8Array {
  return envelopeType.encode(envelope).finish();
}

function decode(bytes: Uint8Array): Envelope {
  return envelopeType.decode(bytes) as unknown as Envelope;
}

/** protobuf.js compiles the functions of a type when it is loaded, so they are as fast as those of a static module. */
const envelopeType = protobuf.loadSync(join(import.meta.dirname, "../echo.proto")).lookupType("bench.Envelope");
