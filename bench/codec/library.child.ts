/** Measures one library in its own process. The side's argument is its name. */

import { worksOf } from "./library-work.ts";
import { type LibraryName, libraries } from "./load-library.ts";
import { answerTurns, sideArguments } from "./turns.ts";

answerTurns(worksOf(await libraries[sideArguments[0] as LibraryName]()));
