import { createHash, createHmac, pbkdf2Sync, randomBytes, timingSafeEqual } from "node:crypto";
import { encodeFrontendMessage, encodeSaslNextMessage, encodeSaslStartMessage } from "./generated/codec.ts";
import type { AuthenticationRequest, Value } from "./generated/messages.ts";
import type { MessageSocket } from "./message-socket.ts";
import { PostgresError } from "./postgres-error.ts";

export interface Credentials {
  readonly user: string;
  readonly password: string;
}

/** Proves who the user is, in the way that the server asks for. */
export async function authenticate(socket: MessageSocket, { user, password }: Credentials): Promise<void> {
  const sendPassword = (text: string) =>
    socket.send(encodeFrontendMessage({ type: "PasswordMessage", password: text }));
  for (;;) {
    const request = await nextRequest(socket);
    switch (request.type) {
      case "Ok":
        return;
      case "CleartextPassword":
        sendPassword(password);
        break;
      case "Md5Password":
        sendPassword(`md5${md5(md5(password + user), request.salt)}`);
        break;
      case "Sasl":
        await scram(socket, request.mechanisms, password);
        break;
      default:
        throw new Error(`the server asks for ${request.type}, which this client does not know`);
    }
  }
}

async function nextRequest(socket: MessageSocket): Promise<AuthenticationRequest> {
  const message = await socket.next();
  if (message.type === "ErrorResponse") throw new PostgresError(message.fields);
  if (message.type !== "Authentication") throw new Error(`the server has sent ${message.type} before it was asked`);
  return message.request;
}

/** SCRAM-SHA-256, RFC 5802 and 7677: both sides prove that they know the password, and neither sends it. */
async function scram(socket: MessageSocket, mechanisms: readonly string[], password: string): Promise<void> {
  const mechanism = "SCRAM-SHA-256";
  if (!mechanisms.includes(mechanism)) throw new Error(`the server supports only ${mechanisms.join(", ")}`);
  const nonce = randomBytes(18).toString("base64");
  const first = `n=,r=${nonce}`;
  socket.send(encodeSaslStartMessage({ type: "SaslInitialResponse", mechanism, data: bytesOf(`n,,${first}`) }));

  const challenge = await nextRequest(socket);
  if (challenge.type !== "SaslContinue") throw new Error(`the server has sent ${challenge.type}, not its challenge`);
  const challengeText = textOf(challenge.data);
  const [, serverNonce = "", salt = "", count = ""] = /^r=([^,]+),s=([^,]+),i=(\d+)/.exec(challengeText) ?? [];
  if (!serverNonce.startsWith(nonce)) throw new Error("the server's challenge is for somebody else");

  const salted = pbkdf2Sync(password.normalize("NFKC"), Buffer.from(salt, "base64"), Number(count), 32, "sha256");
  const clientKey = hmac(salted, "Client Key");
  const last = `c=biws,r=${serverNonce}`;
  const signed = `${first},${challengeText},${last}`;
  const signature = hmac(createHash("sha256").update(clientKey).digest(), signed);
  const proof = clientKey.map((byte, index) => byte ^ (signature[index] ?? 0));
  const data = bytesOf(`${last},p=${Buffer.from(proof).toString("base64")}`);
  socket.send(encodeSaslNextMessage({ type: "SaslResponse", data }));

  const final = await nextRequest(socket);
  if (final.type !== "SaslFinal") throw new Error(`the server has sent ${final.type}, not its proof`);
  const expected = hmac(hmac(salted, "Server Key"), signed);
  const given = Buffer.from(textOf(final.data).replace(/^v=/, ""), "base64");
  if (given.length !== expected.length || !timingSafeEqual(given, expected))
    throw new Error("the server does not know the password");
}

function hmac(key: Uint8Array, text: string): Buffer {
  return createHmac("sha256", key).update(text).digest();
}

function md5(text: string, salt: Uint8Array = new Uint8Array()): string {
  return createHash("md5").update(text).update(salt).digest("hex");
}

function bytesOf(text: string): NonNullable<Value> {
  return new TextEncoder().encode(text);
}

function textOf(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}
