// The users of a fleet that logs in with passwords.
import type { Members } from "../kubernetes/run.ts";
import { median } from "../report.ts";

export const password = "secret";

async function post(members: Members, path: string, request: object, status = 200): Promise<void> {
  const url = `${members.jsonUrl}/v3/auth/${path}`;
  const answer = await fetch(url, { method: "POST", body: JSON.stringify(request) });
  const text = await answer.text();
  if (answer.status !== status) throw new Error(`${path} answered ${answer.status}: ${text}`);
}

/** Adds root and a user for each of `count` services, and enables auth. */
export async function addUsers(members: Members, count: number): Promise<void> {
  const names = ["root", ...Array.from({ length: count }, (_, at) => `service-${at}`)].values();
  const addRest = async (): Promise<void> => {
    for (const name of names) {
      await post(members, "user/add", { name, password });
      await post(members, "user/grant", { user: name, role: "root" });
    }
  };
  await Promise.all([addRest(), addRest(), addRest()]);
  await post(members, "enable", {});
}

/** The median time of a refused login, one after the other. A wrong password is always hashed. */
export async function hashMs(members: Members): Promise<number> {
  const times: number[] = [];
  while (times.length < 15) {
    const startMs = performance.now();
    await post(members, "authenticate", { name: "root", password: "wrong" }, 400);
    times.push(performance.now() - startMs);
  }
  return median(times);
}
