// Looks at the flags that the members run with now.
import { apiVersion } from "../../release/index.ts";
import type { ClusterAccess } from "../connection/index.ts";
import { readCommandLine, readVariables } from "../doctor/index.ts";
import { nameOf, type SeenMember } from "../members/index.ts";
import { checkFlags } from "../trial/index.ts";
import type { Concern, Seen } from "./concern.ts";

export interface FlagOptions {
  readonly access: ClusterAccess;
  /** The command line of the next start is checked too, so the one that runs now matters less. */
  readonly hasNextFlags: boolean;
}

interface Members {
  /** Those that run Go's etcd. */
  readonly theirs: readonly SeenMember[];
  readonly ours: readonly SeenMember[];
}

export async function seeRunningFlags(members: Members, options: FlagOptions): Promise<Seen> {
  const { access } = options;
  const kind = options.hasNextFlags ? "note" : "blocker";
  const advice = "change them before its swap, and check its new command line";
  const reports = await checkFlags(members.theirs, access);
  const having = (result: string) => reports.filter((report) => report.result === result);
  const whats = [
    ...having("refused").map(
      ({ member, detail }) => `${member} runs with flags that Quorate refuses: ${detail}`,
    ),
    ...(await forcedNames(members.theirs, access)).map(
      (name) => `${name} runs with --force-new-cluster, so a restart removes all other members`,
    ),
  ];
  return {
    concerns: [
      ...whats.map((what): Concern => ({ kind, what, advice })),
      ...(await holdConcerns(members, access)),
    ],
    unseen: having("unknown").map(
      ({ member, detail }) => `the flags that ${member} runs with: ${detail}`,
    ),
  };
}

async function forcedNames(
  members: readonly SeenMember[],
  access: ClusterAccess,
): Promise<string[]> {
  const lines = await Promise.all(
    members.map(({ endpoint = "" }) => readCommandLine(endpoint, access)),
  );
  const isForcing = (word: string): boolean => /^--?force-new-cluster(?:$|=[1tT])/.test(word);
  return lines.flatMap((words, at) =>
    typeof words !== "string" && words.some(isForcing) ? nameOf(members[at]!.member) : [],
  );
}

/** In the middle of a swap there is still time to set the flag. After the last member there is none. */
async function holdConcerns({ theirs, ours }: Members, access: ClusterAccess): Promise<Concern[]> {
  if (
    ours.length === 0 ||
    theirs.every(({ status }) => status!.version.startsWith(`${apiVersion}.`))
  )
    return [];
  const all = await Promise.all(ours.map(({ endpoint = "" }) => readVariables(endpoint, access)));
  const holds = all.some(
    (one) =>
      typeof one !== "string" && one.settings?.get("quorate-hold-cluster-version") === "true",
  );
  if (holds) return [];
  const what = "no member is seen to hold the cluster version, so the last swap ends the way back";
  return [{ kind: "note", what, advice: "start the next member as the steps say" }];
}
