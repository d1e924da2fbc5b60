// Revisions and times in flags and in output.
import { Code, type Etcd, EtcdError, type RevisionSpan } from "../../client/index.ts";
import { type Call, ExitError, momentForms, parseMoment } from "../command-line/index.ts";
import { memberPatienceMs } from "../../operations/members/index.ts";
import { shownText } from "./shown.ts";

export const noTimes = "this server does not record when revisions were made (Go's etcd does not)";

/** In UTC and to the second, as the flags take it. */
const timeText = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+/, "");

/** The revision that a flag names, directly or by a time; undefined if the flag is not given. */
export async function revisionOf(
  call: Call,
  etcd: Etcd,
  flag: string,
): Promise<number | undefined> {
  return (await resolve(call, etcd, flag))?.revision;
}

export async function neededRevisionOf(call: Call, etcd: Etcd, flag: string): Promise<number> {
  const revision = await revisionOf(call, etcd, flag);
  if (revision === undefined) throw new ExitError(128, `say --${flag} with ${momentForms}`);
  return revision;
}

/** The first revision that `--since` includes. The revision at a time was made before that time. */
export async function sinceOf(call: Call, etcd: Etcd): Promise<number> {
  const since = await resolve(call, etcd, "since");
  return since === undefined ? 0 : since.revision + Number(since.isTime);
}

async function resolve(
  { flags, err }: Call,
  etcd: Etcd,
  flag: string,
): Promise<{ readonly revision: number; readonly isTime: boolean } | undefined> {
  if (!flags.isChanged(flag)) return undefined;
  const text = flags.string(flag);
  const moment = parseMoment(text, Date.now());
  if (moment === undefined) {
    throw new ExitError(128, `--${flag} takes ${momentForms}; got "${shownText(text)}"`);
  }
  if ("revision" in moment) return { ...moment, isTime: false };
  const time = timeText(moment.timeMs);
  // A wrong time zone must not quietly mean "now".
  if (moment.timeMs > Date.now() + 60_000) throw new ExitError(128, `${time} is in the future`);
  const revision = await revisionAt(etcd, moment.timeMs);
  err(`at ${time} the store was at revision ${revision}\n`);
  return { revision, isTime: true };
}

export async function revisionAt(etcd: Etcd, timeMs: number): Promise<number> {
  const answers = await askEach(etcd, (at) => etcd.times.revisionAt(timeMs, at));
  const [best] = answers.toSorted(
    (a, b) => a.revisionMax - a.revision - (b.revisionMax - b.revision),
  );
  if (best === undefined) throw new ExitError(1, `${noTimes}: give a revision`);
  if (best.revision === best.revisionMax) return best.revision;
  throw new ExitError(
    1,
    `the revision at ${timeText(timeMs)} is not known: it is one from ${best.revision} to ` +
      `${best.revisionMax}. Give a revision, or name more members in --endpoints`,
  );
}

/** Gives the time of a revision from `first` on, as text. Undefined if no endpoint records times. */
export async function timesFrom(
  etcd: Etcd,
  first: number,
): Promise<((revision: number) => string) | undefined> {
  const answers = await askEach(etcd, (at) => etcd.times.spans({ first }, at));
  if (answers.length === 0) return undefined;
  return (revision) => {
    const spans = answers.flatMap((all) => spanOf(all, revision) ?? []);
    if (spans.length === 0) return "time unknown";
    const latestMs = Math.min(...spans.map((span) => span.latestMs));
    return spans.some(({ isExact }) => isExact)
      ? timeText(latestMs)
      : `before ${timeText(latestMs + 1000)}`;
  };
}

function spanOf(spans: readonly RevisionSpan[], revision: number): RevisionSpan | undefined {
  let [low, high] = [0, spans.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (spans[middle]!.lastRevision >= revision) high = middle;
    else low = middle + 1;
  }
  return spans[low];
}

/** Members know different times, and Go's know none. Fails only if no endpoint can be asked. */
async function askEach<Answer>(
  { endpoints }: Etcd,
  ask: (at: { endpoint: string; timeoutMs: number | undefined }) => Promise<Answer>,
): Promise<Answer[]> {
  const timeoutMs = endpoints.length > 1 ? memberPatienceMs : undefined;
  const results = await Promise.allSettled(
    endpoints.map((endpoint) => ask({ endpoint, timeoutMs })),
  );
  const answers = results.flatMap((one) => (one.status === "fulfilled" ? [one.value] : []));
  const errors = results.flatMap((one) => (one.status === "rejected" ? [one.reason as Error] : []));
  const isGo = errors.some(
    (error) => error instanceof EtcdError && error.code === Code.Unimplemented,
  );
  if (answers.length === 0 && !isGo) throw errors[0]!;
  return answers;
}
