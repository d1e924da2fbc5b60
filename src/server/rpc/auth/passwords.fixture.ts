import { decodeUtf8, encodeUtf8 } from "../../../base/index.ts";
import type { PasswordDone } from "../../member/index.ts";

const hashOf = (password: string): string => `$${password.split("").toReversed().join("")}`;

/** A fake hasher that reverses the password. The test decides when a comparison completes. */
export class PlainPasswords {
  completesAtOnce = true;
  readonly asked: (() => void)[] = [];
  readonly verified: (string | undefined)[] = [];

  hash(password: string, done: PasswordDone<Uint8Array>): void {
    done(encodeUtf8(hashOf(password)));
  }
  verify(password: string, hash: Uint8Array | undefined, done: PasswordDone<boolean>): void {
    const text = hash === undefined ? undefined : decodeUtf8(hash);
    this.verified.push(text);
    const answer = (): void => done(text === hashOf(password));
    if (this.completesAtOnce) answer();
    else this.asked.push(answer);
  }
}
