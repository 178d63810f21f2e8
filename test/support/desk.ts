import type { StateMachine } from "hawser/server";

export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
export const text = (data: Uint8Array): string => new TextDecoder().decode(data);

/**
 * A service for tests of backups. It keeps each command, and answers with its id and index. `send` also sends the client a server
 * request, and `work` adds work that needs the capability `print`. A query returns all commands.
 */
export function desk(more: Partial<StateMachine> = {}): StateMachine {
  let commands: string[] = [];
  return {
    apply(command, context) {
      commands.push(text(command));
      if (text(command) === "send") context.send(context.session.sessionId, bytes(`request ${commands.length}`));
      const workId = text(command) === "work" ? context.work.add("print", () => command) : undefined;
      return bytes(JSON.stringify({ id: context.id, index: context.index, workId }));
    },
    query: () => bytes(commands.join()),
    snapshot: () => commands.map(bytes),
    async restore(chunks) {
      commands = [];
      for await (const chunk of chunks) commands.push(text(chunk));
    },
    ...more,
  };
}
