// Confirms the actions of a console, as its page does.
import { ask } from "../../test/console/test-console.ts";

interface Preview {
  readonly at?: number;
  readonly fingerprint?: string;
  readonly effects?: { readonly check?: { readonly overrideToken?: string } };
}

/** It overrides a failed check against a schema. */
export async function confirmAction(url: string, action: string, args: object): Promise<void> {
  const first = await ask<Preview>(url, "preview", { action, args });
  const confirmed = { ...args, override: first.effects?.check?.overrideToken };
  const { at, fingerprint } = await ask<Preview>(url, "preview", { action, args: confirmed });
  await ask(url, "run", { action, args: { ...confirmed, at }, fingerprint });
}

/** Opens a request's page, and confirms one of its actions. */
export async function actOnRequest(
  url: string,
  action: string,
  args: {
    readonly id: string;
    readonly slot?: string;
    readonly choice?: { readonly group: string };
    readonly replaces?: number;
    readonly reason?: string;
  },
): Promise<void> {
  const { open } = await ask<{ open: { digest: string } }>(url, "changeRequest", { id: args.id });
  await confirmAction(url, action, { ...args, digest: open.digest });
}
