// Creating, editing and deleting an application, moving its secrets, and marking its differences.
import * as v from "valibot";
import { renderFormats, whyInvalidName } from "../../../../settings/index.ts";
import * as operations from "../../../operations/index.ts";
import { textOf, unescaped } from "../../../values/index.ts";
import { arg, checked, type Parsed } from "../arguments.ts";
import { centreOf } from "../centre.ts";
import type { PlanAction } from "./present-plan.ts";
import { waitingFor } from "./task.ts";
import type { Waiting } from "./preview.ts";

const subject = { name: arg.text, at: arg.optionalNumber };

const listOf = (text: string): string[] =>
  text
    .split(",")
    .map((each) => each.trim())
    .filter((each) => each !== "");

const unfinished = (problem: string): Waiting =>
  waitingFor(`This cannot be saved yet: ${problem}.`);

/** An application's own History has only its present prefixes, and goes away with it. */
function withUndoPrompt(plan: operations.DefinitionPlan): PlanAction {
  if (!plan.isDestructive) return { kind: "plan", plan };
  const sentences = [
    "No setting and no secret is deleted. Their history stays under Changes, where you can also undo this.",
    plan.roleSteps.length > 0 && "After an undo, update the roles on the Access tab.",
    plan.deletesHeldRole && "The holders of a deleted role must be given it again.",
  ];
  return { kind: "plan", plan, prompt: sentences.filter(Boolean).join(" ") };
}

const declareApplication = checked(
  v.object({
    ...subject,
    /** The form always has an empty prefix to type into, and may have an empty environment. */
    environments: arg.list(v.object({ name: arg.text, prefixes: arg.list(arg.text) })),
    format: v.picklist(renderFormats),
    /** The keys that hold a whole file. Some may be empty too. */
    files: v.optional(arg.list(arg.text)),
    /** The revision of the definition that was edited; 0 for a new application. */
    modRevision: arg.number,
  }),
  async (
    context,
    { name, at, format, files, modRevision, ...form },
  ): Promise<Waiting | PlanAction> => {
    if (name === "") return waitingFor("Enter the application's name.");
    const invalid = whyInvalidName(name);
    if (invalid !== undefined) return unfinished(invalid);
    const listed = form.environments
      .map((each) => ({ ...each, prefixes: each.prefixes.filter((prefix) => prefix !== "") }))
      .filter((each) => each.name !== "" || each.prefixes.length > 0);
    if (listed.length === 0) return unfinished("it needs an environment");
    const fields = {
      format,
      ...(files !== undefined && { files: files.filter((file) => file !== "") }),
    };
    const wanted = { kind: "fields", environments: () => listed, ...fields } as const;
    const define = modRevision === 0 ? operations.createApplication : operations.editApplication;
    try {
      return withUndoPrompt(await define(centreOf(context), { name, at, wanted, modRevision }));
    } catch (error) {
      if (!(error instanceof operations.InvalidDefinition)) throw error;
      return unfinished(error.message);
    }
  },
);

const deleteApplication = checked(v.object(subject), async (context, args): Promise<PlanAction> =>
  withUndoPrompt(await operations.deleteApplication(centreOf(context), args)),
);

const moveSecrets = checked(
  v.object({ ...subject, secret: arg.text, notSecret: arg.text }),
  async (context, args): Promise<Waiting | PlanAction> => {
    const names = { secret: listOf(args.secret), notSecret: listOf(args.notSecret) };
    const moved = await operations.moveSecrets(centreOf(context), { ...args, ...names });
    if (moved.kind === "planned") return { kind: "plan", plan: moved.plan };
    return waitingFor(
      `These settings look like secrets: ${moved.names.join(", ")}. Enter each in one of the fields, or * for all.`,
    );
  },
);

const markingShape = v.object({
  ...subject,
  /** A key without its prefix. */
  setting: arg.text,
  differs: v.boolean(),
});
export type Marking = Parsed<typeof markingShape>;

const markDifference = checked(markingShape, async (context, args): Promise<PlanAction> => {
  const setting = textOf(unescaped(args.setting));
  if (setting === undefined) throw new Error("The name of this setting is not UTF-8 text.");
  return {
    kind: "plan",
    plan: await operations.markDifference(centreOf(context), { ...args, setting }),
    prompt: args.differs
      ? "This setting will not count as a difference, and will be promoted only if somebody ticks it."
      : "This setting will count as a difference again, and can be selected together with the others.",
  };
});

export const definitionActions = {
  declareApplication,
  deleteApplication,
  markDifference,
  moveSecrets,
};
