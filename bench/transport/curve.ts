import type { Transport } from "hawser/client";
import { createZmtpTransport } from "hawser/transport/zmtp";

/** These keys are public. Both processes of a benchmark need them, and nothing else uses them. */
const keys = {
  publicKey: "rq:rM>}U?@Lns47E1%kR.o@n%FcmmsL/@{H8]yf7",
  secretKey: "JTKVSB%%)wK0E.X)V>+}o?pNmC{O&4W4b!Ni{Lh6",
};

/** hawser's transport with CURVE. Client and server use the same keys, and expect them from each other. */
export const zmtpWithCurve: Transport = createZmtpTransport({
  curve: { keys, serverKey: keys.publicKey, clientKeys: [keys.publicKey] },
});
