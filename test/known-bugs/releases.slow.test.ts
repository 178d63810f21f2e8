import { expect } from "vitest";
import { openShop, refusalOf } from "../support/price-shop.ts";
import { knownBug } from "./known-bug.ts";

const CONVERTED = ["euros: Euros", "cents: { type: Cents, from: euros, via: toCents }"];
const converting = (up: (euros: number) => number) => ({ conversions: { toCents: { up, down: null } } });

knownBug("clock-conversion", "its result differs only at times that are not tried", async () => {
  const { project, deploy } = await openShop();
  await project.edit(...CONVERTED).release();
  const isSale = () => new Date(Date.now()).getUTCFullYear() === 2150;
  const refusal = await refusalOf(deploy(converting((euros) => euros * (isSale() ? 90 : 100))));
  return () => expect(refusal).toBeInstanceOf(Error);
});
