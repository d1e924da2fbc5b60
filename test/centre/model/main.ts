// Searches seeds with the library's driver, and prints each violation with its smallest steps. For one
// property it stops at the first:
//   node test/centre/model/main.ts FIRST COUNT [PROPERTY]
import { LibraryDriver } from "./library-driver.ts";
import { properties, type PropertyName } from "./properties.ts";
import { describeFailure, search } from "./search.ts";
import { Site } from "./site.ts";

const [first = NaN, count = NaN] = process.argv.slice(2).map(Number);
if (!Number.isInteger(first) || !(count > 0)) throw new Error("give the first seed and a count");

const names = Object.keys(properties) as PropertyName[];
const checked = names.filter((name) => name === (process.argv[4] ?? name));
if (checked.length === 0) throw new Error(`the properties are ${names.join(", ")}`);

await using site = await Site.start("memory");
const seeds = Array.from({ length: count }, (_, at) => first + at);
const setup = { site, driver: new LibraryDriver(site), properties: checked };
for await (const failure of search(setup, seeds)) {
  console.log(describeFailure(failure));
  process.exitCode = 1;
  if (checked.length === 1) break;
}
