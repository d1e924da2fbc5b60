// Gives a member's settings to Quorate's own parser, as a start would.
import { errorText } from "../../base/index.ts";
import type { Config } from "../../server/config/index.ts";
import { configOf, flagValuesOf, type MemberSettings } from "../member-settings/index.ts";
import { refusalsOf } from "../trial/index.ts";
import type { Concern, Seen } from "./concern.ts";

export interface SeenSettings extends Seen {
  /** Undefined if a start would refuse the settings. */
  readonly config: Config | undefined;
  /** Whether a configuration file replaces the flags and variables. Undefined if `config` is. */
  readonly usesFile?: boolean;
}

const v2Advice =
  "make sure that no client uses the v2 API: a v2 write to an old member stops those that run Quorate";

export async function seeSettings(settings: MemberSettings): Promise<SeenSettings> {
  const concerns: Concern[] = (settings.restrictions ?? []).map((line) => ({
    kind: "blocker",
    what: `Node cannot run in a unit with ${line}`,
    advice: "remove MemoryDenyWriteExecute=yes, and add @pkey to a SystemCallFilter",
  }));
  const unseen = settings.unknown;
  try {
    const config = await configOf(settings);
    const { unknownVariables, isFile: usesFile } = await flagValuesOf(settings);
    const names = unknownVariables.map((variable) => variable.split("=", 1)[0]!);
    if (names.length > 0) {
      const what = `Quorate ignores the variables ${names.join(", ")}`;
      concerns.push({ kind: "note", what, advice: "make sure that you do not rely on them" });
    }
    concerns.push(...proxyConcerns(settings), ...configConcerns(config));
    return { config, usesFile, concerns, unseen };
  } catch (error) {
    const ofFlags = refusalsOf(settings.argv);
    for (const why of ofFlags.length > 0 ? ofFlags : [errorText(error)]) {
      const what = `Quorate would not start with these settings: ${why}`;
      concerns.push({ kind: "blocker", what, advice: "change them, and check again" });
    }
    return { config: undefined, concerns, unseen };
  }
}

function proxyConcerns({ environment }: MemberSettings): Concern[] {
  const names = Object.keys(environment).filter(
    (name) => /^https?_proxy$/i.test(name) && environment[name] !== "",
  );
  if (names.length === 0) return [];
  const what = `Quorate calls the other members directly, not through ${names.join(" or ")}`;
  return [{ kind: "note", what, advice: "make sure that they reach each other without a proxy" }];
}

function configConcerns({ oldSettings, forceNewCluster }: Config): Concern[] {
  const concerns = oldSettings.map(({ setting, text, isLost }): Concern => {
    const what = `${setting} ${text}`;
    if (!isLost)
      return {
        kind: "note",
        what,
        advice: "keep it as it is until you no longer need the way back",
      };
    // Many set this and have no v2 client. The cluster and the directory show whether there is one.
    if (/enable.v2/i.test(setting)) return { kind: "note", what, advice: v2Advice };
    return { kind: "blocker", what, advice: "replace or remove it at the swap" };
  });
  if (!forceNewCluster) return concerns;
  const what = "--force-new-cluster is set, so the next start removes all other members";
  return [...concerns, { kind: "blocker", what, advice: "remove it" }];
}
