/**
 * `npm run client -- apples 5` puts 5 apples into the warehouse and asks how many there are.
 * `npm run client -- apples 5 order` has a worker fetch them instead.
 * `npm run client -- apples watch` prints their number at each change, until Ctrl+C.
 */
import { connect } from "hawser";
import { connection } from "./connection.ts";
import { clientCodec } from "./generated/codec.ts";

const [item = "apples", count = "1", how] = process.argv.slice(2);

try {
  await using client = await connect({ ...connection(), codec: clientCodec(), connectTimeoutMs: 5_000 });
  if (count === "watch") {
    for await (const stock of client.watch({ type: "Read", item })) console.log(`${item}: ${stock.count}`);
  } else {
    await client.submit({ type: how === "order" ? "Order" : "Add", item, count: Number(count) });
    const stock = await client.query({ type: "Read", item });
    console.log(`${item}: ${stock.count}`);
  }
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}
