// Lets a member's operator take a processor profile without --enable-pprof, and so without a restart.
//
// The operator's command writes the number of seconds into member/profile.request. The member looks for that
// file, deletes it, and later writes member/profile.pprof, which the command takes away. Whoever may write to
// the data directory owns the member anyway, so no port, password or process id is needed.
import { constants, existsSync, promises as files } from "node:fs";
import { join } from "node:path";
import { type Cancel, type Clock, every, type Log } from "../../../io/host/index.ts";
import { after } from "../../../io/timer/index.ts";

export const profileSecondsMax = 60;
const lookIntervalMs = 2000;
/** How long a starved member may take to find the request, and then to write the profile. */
const delayMsMax = 20_000;
const pollMs = 100;

const pathsIn = (dataDirectory: string): { request: string; answer: string } => ({
  request: join(dataDirectory, "member", "profile.request"),
  answer: join(dataDirectory, "member", "profile.pprof"),
});

/** The member's side. */
export function serveProfileRequests(dataDirectory: string, clock: Clock, log: Log): Cancel {
  const { request, answer } = pathsIn(dataDirectory);
  let isBusy = false;
  const serve = async (): Promise<void> => {
    const asked = await files
      .readFile(request, "latin1")
      .finally(() => files.rm(request, { force: true }));
    const seconds = Math.min(Math.max(Number(asked) || 1, 1), profileSecondsMax);
    log.info("taking a CPU profile", { path: answer, seconds });
    const { ProcessProfiler } = await import("./profiler.ts");
    await writeWhole(answer, await ProcessProfiler.processorOnce(() => clock.wallMs(), seconds));
  };
  return every(clock, lookIntervalMs, () => {
    if (isBusy || !existsSync(request)) return;
    isBusy = true;
    void serve()
      .catch((error: unknown) => log.warn("failed to take a CPU profile", { error }))
      .finally(() => (isBusy = false));
  });
}

/** The operator's side. Returns the profile in pprof's format. */
export async function requestProfile(
  dataDirectory: string,
  seconds: number,
  clock: Clock,
): Promise<Uint8Array> {
  const { request, answer } = pathsIn(dataDirectory);
  const comesTrue = async (condition: () => boolean, withinMs: number): Promise<boolean> => {
    for (const endMs = clock.nowMs() + withinMs; !condition();) {
      if (clock.nowMs() > endMs) return false;
      await new Promise<void>((resolve) => after(pollMs, resolve));
    }
    return true;
  };
  await files.rm(answer, { force: true });
  await writeWhole(request, Buffer.from(`${seconds}`));
  try {
    if (!(await comesTrue(() => !existsSync(request), delayMsMax)))
      throw new Error(
        "no member picked up the request: the member is down, blocked, or too old for this command",
      );
    if (!(await comesTrue(() => existsSync(answer), seconds * 1000 + delayMsMax)))
      throw new Error("the member did not write a profile; check its log for the reason");
    // Root runs this in a folder of another user, who could put a link there.
    return await files.readFile(answer, { flag: constants.O_RDONLY | constants.O_NOFOLLOW });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    throw new Error("another command has collected the profile; run only one command at a time", {
      cause: error,
    });
  } finally {
    for (const path of [request, answer]) await files.rm(path, { force: true });
  }
}

/**
 * Writes a file atomically and makes it readable, because the other side may run as another user
 * and must not see a partial file. The directory's permissions keep everybody else out.
 */
async function writeWhole(path: string, bytes: Uint8Array): Promise<void> {
  const temporary = `${path}.tmp`;
  await files.rm(temporary, { force: true });
  await using file = await files.open(temporary, "wx");
  await file.chmod(0o644);
  await files.writeFile(file, bytes);
  await files.rename(temporary, path);
}
