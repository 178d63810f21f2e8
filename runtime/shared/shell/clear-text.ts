/** Whether what a client sends to this URL travels to another machine without TLS. */
export function leavesMachineInClearText({ protocol, hostname }: URL): boolean {
  return (protocol === "http:" || protocol === "ws:") && !THIS_MACHINE.test(hostname);
}

/** The hosts as `URL` writes them. A connection to `0.0.0.0` or `[::]` stays on this machine too. */
const THIS_MACHINE = /^(localhost|127(\.\d+){3}|0\.0\.0\.0|\[::1?\]|\[::ffff:7f\w\w:\w+\])$/;
