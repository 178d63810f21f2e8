import { expect, test } from "vitest";
import { reportOfPublicTypes } from "./public-types.ts";

test("the public types are those of the report; if the change breaks no program, run `npm run api:report`", async () => {
  await expect(reportOfPublicTypes()).toMatchFileSnapshot("../../api/public-types.txt");
});
