import type { Socket } from "node:net";

/**
 * Number of bytes that the kernel has taken from a socket. Once the socket's buffer is full, the kernel takes more only
 * after the peer has acknowledged some. So a change shows that the peer reads, even within one long write.
 *
 * Node has no public counter for partial writes; its own socket timeouts read the same handle. Without the handle this
 * returns 0, and only complete writes show that the peer is alive.
 */
export function takenBytes(socket: Socket): number {
  const own = (socket as { readonly _handle?: Handle | null })._handle;
  // The handle of TLS lies on top of that of TCP.
  const handle = own?._parent ?? own;
  return (handle?.bytesWritten ?? 0) - (handle?.writeQueueSize ?? 0);
}

interface Handle {
  readonly _parent?: Handle;
  readonly bytesWritten?: number;
  readonly writeQueueSize?: number;
}
