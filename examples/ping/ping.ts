import { decodeClientMessage, encodeClientMessage } from "./generated/codec.ts";

const frame = encodeClientMessage({ type: "Ping", id: 7, text: "hi" }, 1);
console.log(Buffer.from(frame).toString("hex"), decodeClientMessage(frame).message);
