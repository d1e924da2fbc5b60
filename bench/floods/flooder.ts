// The process that floods: flooder.ts FLOOD ENDPOINT.
import { floods } from "./kinds.ts";

const [name = "", endpoint = ""] = process.argv.slice(2);
process.on("disconnect", () => process.exit());
process.send!("flooding");
await floods[name]!(endpoint);
