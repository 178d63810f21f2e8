import type { Step } from "./steps.ts";

/**
 * Seeds that have found a bug, which the full run repeats from then on. Add the command that the search has printed, in the commit
 * that fixes the bug. Cut it down to the one world or file of tests that failed, and describe the bug in a comment.
 */
export const foundSeeds: readonly Step[] = [
  // Encoders refused the default that decoders give a field whose `when` does not hold.
  "npm run verify -- conformance --only codecs --schema test/codegen/emit/conditional-defaults.yaml",
  // Go did not build: a list with a count of 64 bits in an earlier field declared a start that no error used.
  "npm run verify -- conformance --only codecs --schema verify/conformance/codecs/wide-counts.yaml",
  // The harness gave Go a misplaced number as a text, if that text could be null, and as bytes in the place of a list.
  "npm run verify -- conformance --only go --schema verify/conformance/codecs/chosen-null.yaml",
  // The sizes of the arena in C left out the tag of an unlisted message, if it is a text.
  "npm run verify -- conformance --only c --schema verify/conformance/codecs/unlisted-text.yaml",
  // The JSON Schema accepted bytes to the end after a field with `when: rest` that was absent.
  "HAWSER_SEED=722794220 npx vitest run verify/conformance/json-streams/properties.test.ts -t strict.yaml",
  // An expiry that was proposed again counted an attempt that the worker had been given meanwhile, and never got.
  "npm run verify -- simulate --seed 403 --seeds 1",
  // The check of sessions blamed the server when the client in Scala ended at a forgotten answer.
  "npm run verify -- simulate --seed 24711573 --seeds 1",
  // In the world of releases a healed member forgot the snapshot that it had fetched, and a dead leader offered its own.
  "npm run verify -- simulate --seed 737756427 --seeds 1",
  "npm run verify -- simulate --seed 60912875 --seeds 1",
  // An expiry that waited in the queue counted an attempt that the worker was given meanwhile, and never got.
  "npm run verify -- simulate --service --seed 596052116 --seeds 1",
  // The leader's record that hands a job back waited in the queue for longer than its excuse, so the attempt counted.
  "npm run verify -- simulate --service --seed 742850644 --seeds 1",
  // An expiry that waited for a read barrier counted an attempt that the worker was given meanwhile, and never got.
  "npm run verify -- simulate --service --seed 820001195 --seeds 1",
  // The world of releases missed a server request that an acknowledgement in the same entry had removed.
  "npm run verify -- simulate --seed 810000108 --seeds 1",
  // A time limit passed in an entry that the leader wrote after it had sent its workers away.
  "npm run verify -- simulate --seed 810001573 --seeds 1",
  // A session was continued after the second proposal of its end had failed, while the first was still in doubt.
  "npm run verify -- simulate --service --seed 830004485 --seeds 1",
  // The JSON Schema accepted an empty text whose `when` is its own length. The check took a later name of a number for a loss.
  "HAWSER_SEED=1006459032 npx vitest run verify/conformance/json-streams/properties.test.ts -t strict.yaml|nothing-in-one",
  // A migration that began before the one before it had deleted its undo log put back that one's rows.
  "npm run verify -- simulate --system --seed 55 --seeds 1",
  // The check of leases took the default lease for that of the leader's own session.
  "npm run verify -- simulate --seed 611145215 --seeds 1",
  // An empty text with `when: rest` read back as absent if the field after it was absent too.
  "npm run verify -- schemas --seed 730067179 --count 1",
  // The check of rates counted handshakes that a leader had turned away before it served.
  "npm run verify -- simulate --seed 1068674823 --seeds 1",
  // Arbitraries gave the example of an own function, which that function refuses, to one case of a field.
  "npm run verify -- schemas --seed 102749 --count 1",
  // The law of round trips did not know that with `invalid: keep` a tag and valid bytes are read as their case.
  "npm run verify -- schemas --seed 128099 --count 1",
  // The law of JSON did not know that JSON Schema accepts a removed field beside a value that only later versions have.
  "npm run verify -- schemas --seed 148972 --count 1",
  // The law of damaged frames did not know that ignored bytes can be what makes a length a multiple of its unit.
  "npm run verify -- schemas --seed 156996 --count 1",
  // The vectors took the length around a list for its count, and divided by the size of an element that can take no bytes.
  "npm run verify -- schemas --seed 204685 --count 1",
  // The harness gave a bigint to a case of 40 bits.
  "npm run verify -- schemas --seed 49 --count 1 --languages go",
  // The Python program did not expect a double to be rounded when a changed selector chooses a case of 32 bits.
  "npm run verify -- schemas --seed 509038 --count 1 --languages python",
  // The interpreter reported missing bytes after an invalid length, and decoders the length.
  "npm run verify -- schemas --seed 400482 --count 1",
  // An import read 3,154e22 as 3154e22. The model of histories did not accept a removed field that is absent.
  "HAWSER_SEED=672756673 HAWSER_EFFORT=2 npx vitest run test/system-tables/csv test/short-form/histories -t delimiter|672756673003",
  // The programs in Go and Rust did not expect the order of a map's entries to change their padding.
  "npm run verify -- schemas --seed 721234118 --count 1 --languages go,rust",
  // The model did not know that a handler cannot cancel a job whose accepted end waits for a migration.
  "npm run verify -- simulate --seed 143658250 --seeds 1",
  // The model did not expect a waiting `done` to throw in the entry that drops its job.
  "npm run verify -- simulate --system --seed 143658073 --seeds 1",
  // The model let `failed` cancel its own job in a version without system tables.
  "npm run verify -- simulate --system --seed 143658287 --seeds 1",
  // A rollback to format 2 stored a gateway as a silent worker, and a member that had restored this crashed.
  "npm run verify -- simulate --seed 719600670 --seeds 1",
  // A session that survived its expiry was continued on a connection that had ended meanwhile, and lost attempts at jobs.
  "npm run verify -- simulate --seed 719600712 --seeds 1",
  // The change to format 3 dropped the route of a silent worker, and every member crashed at the worker's next record.
  "npm run verify -- simulate --jobs --seed 810000246 --seeds 1",
  // A restarted worker got a job again that it had just returned, and ran it while the state said that nobody had.
  "npm run verify -- simulate --jobs --seed 810002459 --seeds 1",
  // The leader timed an attempt out while its report waited for the log, because a second report had been refused.
  "npm run verify -- simulate --jobs --seed 810002938 --seeds 1",
  // The model took a repeated record, which changes nothing, for a second undo of a migration.
  "npm run verify -- simulate --system --seed 821000636 --seeds 1",
  // The check did not know that a new store goes to format 3 by the members' notes, without a roll call.
  "npm run verify -- simulate --jobs --seed 830002685 --seeds 1",
  // The check of starvation did not know that the higher priority can be the one that has waited longest.
  "npm run verify -- simulate --jobs --seed 830003072 --seeds 1",
  // The model kept the failure of a timer whose first time was moved by new rules of its zone.
  "npm run verify -- simulate --system --seed 840001442 --seeds 1",
  // Damage gave a frame a later version, and the test encoded its message in the earlier one.
  "HAWSER_SEED=520009593 HAWSER_EFFORT=2 npx vitest run test/property/codec.test.ts",
  // The test did not expect Go and Rust, which sort maps, to name another of two bad entries.
  "HAWSER_SEED=727362127 npx vitest run verify/conformance/json-streams/languages.test.ts",
  // A frame lost its last byte, which was also the first of the next frame, and the test expected the wrong one to be lost.
  "HAWSER_SEED=917797895 HAWSER_EFFORT=2 npx vitest run test/capture/damage.test.ts",
  // The law of damaged frames did not know that an overlong varint can be what makes a length a multiple of its unit.
  "npm run verify -- schemas --seed 349693134 --count 1",
  // In a struct that may start inside a byte, the interpreter reported missing bytes before an earlier invalid value.
  "npm run verify -- schemas --seed 349692986 --count 1",
  // The check of fair shares did not count the requests that a member had held until it began to lead.
  "npm run verify -- simulate --seed 551035958 --seeds 1",
  // Kaitai readers and the dissector read the fields after a flag with the frame's bit order.
  "npm run verify -- schemas --seed 518360553 --count 1 --languages all",
];
