/**
 * `npm run client -- apples 5` puts 5 apples into the warehouse and asks how many there are.
 * `npm run client -- apples 5 order` has a worker fetch them instead.
 * `npm run client -- apples watch` prints their number at each change, until Ctrl+C.
 */
import { address, credentials } from "./connection.ts";
import { connect } from "./generated/client.ts";

const [item = "apples", count = "1", how] = process.argv.slice(2);

try {
  await using client = await connect(address, { ...credentials(), connectTimeoutMs: 5_000 });
  if (count === "watch") {
    for await (const stock of client.read.watch({ item })) console.log(`${item}: ${stock.count}`);
  } else {
    if (how === "order") await client.order({ item, count: Number(count) });
    else await client.add({ item, count: Number(count) });
    const stock = await client.read({ item });
    console.log(`${item}: ${stock.count}`);
  }
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}
