// server/extensions/console-settings: reads the flags that share the console with a team, for a member and for
// `quorate console`.
export { type ConsoleAddress, readSharing, type Sharing, subnetsOf } from "./sharing.ts";
