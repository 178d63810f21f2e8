/** The page of the shared board. */
import { BoardState } from "./board-state.ts";
import { type BoardClient, meaningOf, openSession } from "./connection.ts";
import { found, setText } from "./elements.ts";
import { NoteList } from "./note-list.ts";
import { OwnChanges } from "./own-changes.ts";
import { showTabs } from "./tab-list.ts";
import { showTape } from "./tape.ts";

const connection = found("connection", HTMLElement);
const kill = found("kill", HTMLButtonElement);
const steady = found("steady", HTMLInputElement);
const words = found("words", HTMLInputElement);
const notice = found("notice", HTMLElement);

const board = new BoardState();
let silence: ReturnType<typeof setTimeout> | undefined;
try {
  run(await openSession(document.documentElement.dataset["server"] ?? ""));
} catch (error) {
  showConnection({ tone: "bad", text: "No session" });
  say(String(error));
}

function run(client: BoardClient): void {
  const changes = new OwnChanges((command) => client.submit(command));
  const make = async (command: Parameters<typeof changes.make>[0]) => {
    const { problem } = await changes.make(command);
    if (problem !== undefined) say(problem);
  };
  const notes = new NoteList(found("notes", HTMLElement), make);
  found("composer", HTMLFormElement).addEventListener("submit", (event) => {
    event.preventDefault();
    if (words.value.trim() !== "") void make({ type: "Write", words: words.value.trim() });
    words.value = "";
  });
  kill.addEventListener("click", () => void fetch("/kill", { method: "POST" }));
  setInterval(() => {
    const noteIds = [...board.notes.keys()];
    const noteId = noteIds[Math.floor(Math.random() * noteIds.length)];
    if (steady.checked && noteId !== undefined && changes.waiting.size < WAITING_MAX)
      void make({ type: "Vote", noteId });
  }, 100);
  void followStatus(client, changes);
  followBoard(client).catch((error) => say(String(error)));

  const draw = () => {
    notes.show(board.notes, changes);
    showTabs(found("tabs", HTMLElement), board.tabs, client.sessionId);
    showTape(found("tape", HTMLElement), found("bars", HTMLElement), changes);
    showVerdict(changes);
    requestAnimationFrame(draw);
  };
  draw();
}

async function followStatus(client: BoardClient, changes: OwnChanges): Promise<void> {
  for await (const status of client.status()) {
    const meaning = meaningOf(status);
    if (meaning !== undefined) showConnection(meaning);
    if (status.type !== "sessionRenewing") continue;
    changes.countAnew();
    say("The session of this tab had ended. This is a new one.");
  }
}

/**
 * Reads the whole board, then takes the news. It reads again at the first news of a later session, which has missed some, and
 * after many news, as the server skips tabs that are far behind.
 */
async function followBoard(client: BoardClient): Promise<void> {
  const read = async () => board.read(await client.query({ type: "Read" }));
  await read();
  let count = 0;
  for await (const { payload, requestId } of client.serverRequests) {
    board.take(payload);
    count += 1;
    if (requestId === 1 || count % READ_AGAIN_AFTER === 0) await read();
  }
}

function showConnection({ tone, text }: { readonly tone: string; readonly text: string }): void {
  connection.dataset["tone"] = tone;
  setText(connection, text);
  kill.disabled = tone !== "good";
}

function showVerdict({ applied, late, isExact, slowestMs }: OwnChanges): void {
  if (applied + late.length === 0) return;
  const verdict = found("verdict", HTMLElement);
  verdict.dataset["tone"] = !isExact ? "bad" : late.length > 0 ? "warn" : "good";
  const count = `${applied.toLocaleString("en")} change${applied === 1 ? "" : "s"} applied`;
  if (!isExact) setText(verdict, `${count}, but the board has counted another number.`);
  else if (late.length > 0)
    setText(verdict, `${count}, ${late.length} wait${late.length === 1 ? "s" : ""} for the server.`);
  else setText(verdict, `${count}. None lost, none twice. The slowest took ${duration(slowestMs)}.`);
}

function duration(ms: number): string {
  return ms < 1_000 ? `${Math.ceil(ms)} ms` : `${(ms / 1_000).toFixed(1)} s`;
}

function say(text: string): void {
  notice.hidden = false;
  setText(notice, text);
  clearTimeout(silence);
  silence = setTimeout(() => {
    notice.hidden = true;
  }, NOTICE_MS);
}

const NOTICE_MS = 10_000;
const WAITING_MAX = 5_000;
const READ_AGAIN_AFTER = 1_000;
