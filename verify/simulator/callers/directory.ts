import type { World } from "../world.ts";
import type { Claims } from "./generated/messages.ts";
import type { Caller } from "./vault.ts";

export const USERS = ["ann", "bob", "eve", "sam"] as const;
export const TENANTS = 2;

/** The user directory. Until the faults end, it changes claims, removes users, and is sometimes unavailable. */
export class Directory {
  isAway = false;
  /** For each user: the position in the order of events at which the user last changed or the directory came back. */
  readonly editions: Map<string, number> = new Map();
  readonly #world: World;
  readonly #claims = new Map<string, Claims>(USERS.map((user) => [user, usualClaims(user)]));

  constructor(world: World) {
    this.#world = world;
  }

  claimsOf(user: string): Claims | undefined {
    return this.#claims.get(user);
  }

  isPresent({ user, claims }: Caller): boolean {
    const present = this.#claims.get(user);
    return present?.role === claims.role && present.tenant === claims.tenant;
  }

  changeEvery(meanMs: number): void {
    const world = this.#world;
    world.after(world.random.around(meanMs), () => {
      if (world.isCalm) {
        this.isAway = false;
        for (const user of USERS) this.#set(user, this.#claims.get(user) ?? usualClaims(user));
      } else {
        this.#change();
        this.changeEvery(meanMs);
      }
    });
  }

  #change(): void {
    const { random } = this.#world;
    const user = random.pick(USERS);
    const usual = usualClaims(user);
    const claims = random.oneOf<Claims>(
      usual,
      { ...usual, tenant: random.below(TENANTS) },
      { ...usual, role: random.oneOf("Admin", "Reader", "Payer", "Clerk") },
    );
    this.#set(user, random.oneIn(4) ? undefined : claims);
    this.#world.count("callers: user changed");
    if (this.isAway) for (const other of USERS) this.editions.set(other, this.#world.newOrder());
    this.isAway = random.happens(0.1);
    this.#world.note(
      () => `${user} is ${JSON.stringify(this.claimsOf(user))}${this.isAway ? ", and the directory is away" : ""}`,
    );
  }

  #set(user: string, claims: Claims | undefined): void {
    if (claims === undefined) this.#claims.delete(user);
    else this.#claims.set(user, claims);
    this.editions.set(user, this.#world.newOrder());
  }
}

function usualClaims(user: (typeof USERS)[number]): Claims {
  return { role: ({ ann: "Admin", bob: "Reader", eve: "Payer", sam: "Clerk" } as const)[user], tenant: 0 };
}
