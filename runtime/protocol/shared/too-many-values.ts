/** Why a server refuses a call whose values would take more than `bytesMax` of its heap. */
export function tooManyValues(bytesMax: number): string {
  const cure = "send fewer at a time, or raise the server's --max-old-space-size";
  return `its values would take more than ${bytesMax} bytes of the server's heap: ${cure}`;
}
