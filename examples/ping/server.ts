import { createServer } from "node:net";
import { serveStream } from "hawser/calls";
import { type RequestHandlers, requestCalls } from "./generated/calls.ts";

const handlers: RequestHandlers = { ping: ({ text }) => ({ type: "Pong", text: `${text}!` }) };
const server = createServer((socket) => serveStream(requestCalls, socket, handlers));
server.listen(7100, "127.0.0.1", () => console.log("listening"));
