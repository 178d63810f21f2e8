/** Counts frames and their bytes in both directions. */
export class Traffic {
  receivedFrames = 0;
  receivedBytes = 0;
  sentFrames = 0;
  sentBytes = 0;

  received(frame: { readonly length: number }): void {
    this.receivedFrames += 1;
    this.receivedBytes += frame.length;
  }

  sent(frame: Uint8Array): void {
    this.sentFrames += 1;
    this.sentBytes += frame.length;
  }
}
