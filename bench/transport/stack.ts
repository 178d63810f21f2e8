/** A way to send messages between processes. The server returns every message to its sender. */
export interface Stack {
  /** Starts an echoing server on a free port of 127.0.0.1, and resolves with the port. */
  serve(): Promise<number>;
  /** Connects, and returns the function that sends one message. The bytes of a message never change afterwards. */
  connect(port: number, received: Receive): Promise<Send>;
}

export type Receive = (message: Uint8Array) => void;
export type Send = (message: Uint8Array) => void;
