// Explains a failed call.
import { existsSync } from "node:fs";
import { errorText, escapeForTerminal } from "../../base/index.ts";
import { loginsPathOf } from "../../connection/tokens/index.ts";
import { errors } from "../../core/errors/index.ts";
import { connectionFailureOf } from "../../client/wire/index.ts";
import type { Call } from "../../io/command-line/index.ts";
import { withConnection } from "../printing/index.ts";

/** Advice that is printed on a line of its own after etcd's error. */
const hints: ReadonlyMap<string, string> = new Map([
  [
    errors.noSpace().message,
    "a member's database has reached its quota; `quorate space recover` compacts as much history as needed, " +
      "defragments it, and allows writes again",
  ],
  [
    errors.corrupt().message,
    "a member's data differs from that of the other members; " +
      "find the member with `etcdctl alarm list` and `etcdctl endpoint hashkv --cluster`",
  ],
]);

/** Only somebody who has used single sign-on gets this advice, which Go's etcdctl does not print. */
function loginHint({ environment }: Call, text: string): string | undefined {
  const path = text === errors.userEmpty().message ? loginsPathOf(environment) : undefined;
  if (path === undefined || !existsSync(path)) return undefined;
  return "you are not signed in to these endpoints; run `quorate login`";
}

/** Returns the line that follows a failed call's error, if there is more to say. */
export function hintFor(call: Call, error: unknown): string | undefined {
  const text = errorText(error);
  const hint = connectionFailureOf(error) ?? hints.get(text) ?? loginHint(call, text);
  return hint === undefined ? undefined : withConnection(call, escapeForTerminal(hint));
}
