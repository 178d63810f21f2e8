/** The users' JWTs. */
import { jwtVerify, SignJWT } from "jose";
import { CallError, type User } from "./task.ts";

export function tokenOf({ name, role, tenant }: User): Promise<string> {
  return new SignJWT({ role, tenant, sub: name, iss: ISSUER, aud: AUDIENCE })
    .setProtectedHeader({ alg: "HS256" })
    .setExpirationTime("1d")
    .sign(KEY);
}

/** The rivals' check. Like hawser, it verifies a token's signature once, and after that only checks its expiry. */
export async function userOf(token: string): Promise<User> {
  const { user, untilMs } = verified.get(token) ?? (await verify(token));
  if (untilMs <= Date.now()) throw new CallError("ERR_UNAUTHORIZED");
  return user;
}

async function verify(token: string): Promise<Verified> {
  const rules = { issuer: ISSUER, audience: AUDIENCE, algorithms: ["HS256"] };
  const { payload } = await jwtVerify<Omit<User, "name">>(token, KEY, rules).catch(() => {
    throw new CallError("ERR_UNAUTHORIZED");
  });
  const { sub: name = "", role, tenant, exp = 0 } = payload;
  const found = { user: { name, role, tenant }, untilMs: exp * 1_000 };
  verified.set(token, found);
  return found;
}

interface Verified {
  readonly user: User;
  readonly untilMs: number;
}

export const ISSUER = "https://login.example.com";
export const AUDIENCE = "accounts";
/** The servers listen on loopback, and their data is thrown away. */
export const SECRET = "the secret of a benchmark, which protects nothing";
const KEY = Buffer.from(SECRET);
const verified = new Map<string, Verified>();
