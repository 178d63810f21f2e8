/** The first stack frame in the application's own code; otherwise the top frame, unless that is hawser's. */
export function placeOf(error: unknown): { readonly at?: string } {
  const frames = error instanceof Error ? framesOf(error) : [];
  const ownFolder = findOwnFolder();
  // hawser wraps what a migration step has thrown.
  const causeFrames = error instanceof Error && error.cause instanceof Error ? framesOf(error.cause) : [];
  const at =
    frameOfProgram([...frames, ...causeFrames], ownFolder) ??
    frames.slice(0, 1).find((frame) => !isIn(ownFolder, frame));
  return at === undefined ? {} : { at };
}

export function frameOfProgram(frames: readonly string[], ownFolder: string | undefined): string | undefined {
  return frames.find((frame) => !isIn(ownFolder, frame) && isOfProgram(frame));
}

/** The frames follow the message, which may itself have lines that look like frames. */
export function framesOf({ stack, message }: Error): readonly string[] {
  const textAt = typeof stack === "string" ? stack.indexOf(message) : -1;
  const [lines = ""] = /^(?:\n\s+at .+)+/.exec(textAt < 0 ? "" : `${stack}`.slice(textAt + message.length)) ?? [];
  return lines.split(/\n\s+at /).slice(1);
}

function isIn(folder: string | undefined, frame: string): boolean {
  return folder !== undefined && frame.includes(folder);
}

function isOfProgram(frame: string): boolean {
  return (
    /:\d+:\d+\)?$/.test(frame) && !/(?:^|\()(?:node:|<anonymous>)|[/\\](?:node_modules|generated)[/\\]/.test(frame)
  );
}

/** The folder of hawser's sources or package as stacks show it; `undefined` in a program's own bundle, whose frames all have one file. */
export function findOwnFolder(): string | undefined {
  return /[^ (]+[/\\](?:runtime[/\\](?=shared[/\\]telemetry[/\\])|dist[/\\](?=chunks[/\\]runtime-))/.exec(
    framesOf(new Error("here"))[0] ?? "",
  )?.[0];
}
