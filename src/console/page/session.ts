// The page's user. The token lives in this module's memory and nowhere else.
import { signal } from "@preact/signals";
import type { Scope } from "../server/index.ts";

export const login = signal<{ readonly user: string; readonly token: string } | undefined>();

/** For a user who may not read every key: the permission that the views show. */
export const scope = signal<Scope | undefined>();

export const timeZone = new Intl.DateTimeFormat().resolvedOptions().timeZone;

/** What this console offers its user. The server enforces both. */
export const isReadOnly = signal(false);
export const showsAuthors = signal(false);

/** Set while calls wait for the user to sign in. */
export const signInRequest = signal<PromiseWithResolvers<void> | undefined>();

export function askToSignIn(): Promise<void> {
  signInRequest.value ??= Promise.withResolvers();
  return signInRequest.value.promise;
}
