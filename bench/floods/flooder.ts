// The process that floods: flooder.ts FLOOD ENDPOINT. It tells its parent what it has got so far.
import { floods } from "./kinds.ts";
import { outcomes } from "./loops.ts";

const [name = "", endpoint = ""] = process.argv.slice(2);
process.on("disconnect", () => process.exit());
setInterval(() => process.send!(outcomes), 10);
process.send!(outcomes);
await floods[name]!.run(endpoint);
