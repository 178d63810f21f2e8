import { connectAs, guestName } from "./connection.ts";

/** Plays further customers, each with a session of its own. They act while `isIn` is true, and leave some seats free. */
export async function runCrowd(hall: { readonly freeSeats: readonly string[] }, isIn: () => boolean): Promise<void> {
  const group = guestName();
  const visit = async (number: number) => {
    const client = await connectAs(`${group}-${number}`);
    for (; ; await pause(800)) {
      const seat = hall.freeSeats[Math.floor(Math.random() * hall.freeSeats.length)];
      if (seat === undefined || !isIn()) continue;
      const answer = await client.hold({ seat });
      if (answer.type !== "Held") continue;
      await pause(3000);
      const buys = Math.random() < 0.6 && hall.freeSeats.length > FREE_SEATS_MIN;
      await (buys ? client.buy : client.release)({ seat });
    }
  };
  await Promise.all(Array.from({ length: CROWD_SIZE }, (_, number) => visit(number)));
}

function pause(longestMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, Math.random() * longestMs));
}

const CROWD_SIZE = 8;
const FREE_SEATS_MIN = 32;
