// Which machines have a change, or an application's settings.
import * as v from "valibot";
import {
  type EnvironmentStatus,
  findApplication,
  followChange,
  type RangeSet,
  readFailedChange,
  readLingering,
  readStatus,
  type UnknownDelivery,
} from "../../../operations/index.ts";
import {
  escapeBytes,
  escapeText,
  keyList,
  namedKeysMax,
  unescaped,
} from "../../../values/index.ts";
import { arg, checked, nameShape } from "../arguments.ts";
import { centreOf } from "../centre.ts";
import { type Context, currentRevision, rangeOf } from "../context.ts";
import { liveAnswers } from "../live.ts";
import { listOf, shownVerdictOf } from "./verdict.ts";

/** Yields a new answer whenever a key of the ranges has changed. */
export async function* answersOnChange<Answer>(
  context: Context,
  ranges: RangeSet,
  read: () => Promise<Answer>,
): AsyncGenerator<Answer> {
  let hasChanged = true;
  yield* liveAnswers(context, {
    ranges,
    options: { revision: (await currentRevision(context, ranges[0]!)) + 1 },
    collect: () => void (hasChanged = true),
    async take() {
      if (!hasChanged) return undefined;
      hasChanged = false;
      return await read();
    },
  });
}

type Followed = Exclude<Awaited<ReturnType<typeof followChange>>, UnknownDelivery>;

async function summaryOf({ keys, digest, judge }: Followed) {
  const { verdict, replaced } = await judge();
  return {
    ...shownVerdictOf(verdict),
    digest,
    keys: { count: keys.length, first: keys.slice(0, namedKeysMax).map(escapeBytes) },
    replaced,
  };
}

export type DeliverySummary = Awaited<ReturnType<typeof summaryOf>>;

/** Each response contains the complete state. A response with `whyUnknown` is the last. */
export const delivery = checked(
  v.object({ selection: arg.selection, revision: arg.number, digest: arg.optionalText }),
  async function* (context, args): AsyncGenerator<DeliverySummary | UnknownDelivery> {
    const target = rangeOf(args.selection);
    const followed = await followChange(centreOf(context), { ...args, target });
    if ("whyUnknown" in followed) return yield followed;
    yield* answersOnChange(context, followed.ranges, () => summaryOf(followed));
  },
);

export const machineSummaryOf = (status: EnvironmentStatus) => ({
  application: status.app,
  environment: status.env,
  folder: escapeText(status.statusesPrefix),
  isHeldBack: status.isHeldBack,
  ...shownVerdictOf(status.verdict),
});

export type MachineSummary = ReturnType<typeof machineSummaryOf> & {
  /** Only on an application's own page, and only if no other change can be the cause. */
  readonly failedChange?: {
    readonly revision: number;
    readonly keys: readonly string[];
    readonly keysText: string;
  };
};

/** Null if the user may read no statuses, or there is no such application. */
export const applicationMachines = checked(nameShape, async (context, { name }) => {
  const centre = centreOf(context);
  const found = await findApplication(centre, name);
  if (found === undefined || "problem" in found) return null;
  const status = await readStatus(centre, { app: name, envs: [] });
  if (!status.isReadable) return null;
  const summaries = status.environments.map(async (each): Promise<MachineSummary> => {
    const failed = each.isHeldBack ? await readFailedChange(centre, each) : undefined;
    if (failed === undefined) return machineSummaryOf(each);
    const failedChange = {
      revision: failed.revision,
      keys: failed.keys.map(escapeBytes),
      keysText: keyList(failed.keys.map((key) => ({ key }))),
    };
    return { ...machineSummaryOf(each), failedChange };
  });
  return Promise.all(summaries);
});

export const lingering = checked(v.object({ id: arg.optionalText }), async (context, { id }) =>
  listOf(await readLingering(centreOf(context), id === undefined ? undefined : unescaped(id))),
);
