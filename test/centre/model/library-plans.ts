// Calls the function of the library that stands for each of the model's operations.
import * as operations from "../../../src/centre/operations/index.ts";
import type { AllowedTypes } from "../../../src/settings/index.ts";
import { itemsOf, misdefined, textAndTypeOf } from "./inputs.ts";
import { accountOf, type Site } from "./site.ts";
import type { Subject } from "./state.ts";
import {
  type Answers,
  type Apply,
  fileNameOf,
  type Import,
  type Operation,
  type Promote,
  schemas,
  type Settings,
  type SetValues,
} from "./steps.ts";
import { fileOf } from "./stored-keys.ts";

export type ProductPlan = operations.Plan | operations.ApplyPlan | operations.BulkPlan;

interface Call {
  readonly site: Site;
  readonly centre: operations.Centre;
  readonly choices: Pick<operations.Choices, "at" | "isRequest" | "reason">;
}

const withoutBrackets = (name: string): string => name.replace("[]", "");

const choicesOf = (
  { choices }: Call,
  answers: Answers,
  exclude: readonly string[] = [],
): operations.Choices => ({
  ...choices,
  secret: answers.secret,
  notSecret: answers.notSecret,
  overwrites: { overwrite: answers.overwrite?.map(withoutBrackets) ?? [], exclude },
});

const parsed = (name: string, file: Settings, prefix: string, allowedTypes: AllowedTypes) =>
  operations.parseImport(Buffer.from(fileOf(file)), {
    name,
    prefix: Buffer.from(prefix),
    separator: "/",
    allowedTypes,
  });

export async function planApply(
  call: Call,
  operation: Apply,
  isCheck = false,
): Promise<operations.ApplyPlan> {
  const { env, file, schema } = operation;
  const target = await operations.readApplyTarget(call.centre, {
    kind: "environment",
    app: "shop",
    env,
    schema: schema && { path: "schema.json", value: Buffer.from(schemas[schema]) },
  });
  const path = fileNameOf(operation);
  return operations.apply(call.centre, {
    ...choicesOf(call, operation, operation.exclude),
    target,
    files: [{ path, imported: parsed(path, file, target.prefix, target.allowedTypes) }],
    paths: [path],
    profiles: [],
    prunes: operation.prune === true,
    isCheck,
  });
}

function planSet(call: Call, operation: SetValues): Promise<ProductPlan> {
  const given = Object.entries(operation.values).map(([name, value]) => ({
    name,
    ...textAndTypeOf(value),
  }));
  return operations.setSettings(call.centre, {
    ...choicesOf(call, operation),
    environment: { app: "shop", env: operation.env },
    values: given.map(({ name, text }) => ({ name, value: Buffer.from(text) })),
    types: given,
    deleted: operation.deleted?.map(withoutBrackets) ?? [],
  });
}

function planImport(call: Call, operation: Import): Promise<ProductPlan> {
  const { prefix, file, exclude = [] } = operation;
  return operations.importFiles(call.centre, {
    ...choicesOf(call, operation),
    readFiles: async (allowedTypes) => [parsed("import.json", file, prefix, allowedTypes)],
    prefix: Buffer.from(prefix),
    separator: "/",
    profiles: [],
    exclude: exclude.map((name) =>
      name.endsWith("*") ? { prefix: Buffer.from(name.slice(0, -1)) } : Buffer.from(prefix + name),
    ),
    ifAbsent: false,
    isShownFirst: true,
  });
}

async function planPromotion(call: Call, operation: Promote): Promise<ProductPlan> {
  const { from: source, to: target } = operation;
  return operations.promote(call.centre, {
    ...choicesOf(call, operation),
    route: { kind: "environments", application: "shop", source, target },
    names: (await itemsOf(call.site, operation)).map((name) => Buffer.from(name)),
    isBulk: operation.all === true,
    deletes: operation.delete === true,
  });
}

async function planDefinition(
  { site, centre, choices }: Call,
  operation: Operation & { kind: "define" | "misdefine" },
): Promise<ProductPlan> {
  const subject = { name: "shop", at: choices.at };
  if (operation.kind === "misdefine") {
    const value = Buffer.from(await misdefined(site, operation));
    return operations.editApplication(centre, { ...subject, wanted: { kind: "document", value } });
  }
  const listed = operation.environments.map((name) => ({ name, prefixes: [] }));
  if (listed.length === 0) return operations.deleteApplication(centre, subject);
  const wanted = { kind: "fields", environments: () => listed } as const;
  return operations.editApplication(centre, { ...subject, wanted });
}

export async function planOperation(
  call: Call,
  operation: Operation,
  subject: Subject,
): Promise<ProductPlan> {
  const { centre, choices } = call;
  const request = {
    id: Buffer.from(subject.request?.id ?? ""),
    revision: subject.request?.revision,
  };
  switch (operation.kind) {
    case "apply":
      return planApply(call, operation);
    case "set":
      return planSet(call, operation);
    case "import":
      return planImport(call, operation);
    case "promote":
      return planPromotion(call, operation);
    case "approve":
      return operations.approveRequest(centre, { ...choicesOf(call, operation), ...request });
    case "reject":
      return operations.rejectRequest(centre, { ...request, reason: "a test" });
    case "canary":
      return (await operations.startCanary(centre, {
        ...choicesOf(call, operation),
        ...request,
        choice: { machines: [subject.machine!] },
        endsOther: true,
      }))!;
    case "stop canary":
      return operations.stopCanaries(centre, request.id);
    case "undo":
      return operations.undo(centre, {
        ...choices,
        revision: subject.revision!,
        target: { prefix: "" },
        narrows: true,
        discardsLater: true,
        exclude: operation.exclude?.map((key) => Buffer.from(key)),
      });
    case "revert":
      return operations.revert(centre, {
        ...choices,
        target: operation.key,
        to: subject.revision! - 1,
      });
    case "undelete":
      return operations.undelete(centre, { ...choices, target: operation.key });
    case "define":
    case "misdefine":
      return planDefinition(call, operation);
    case "grant":
    case "revoke":
      return operations.changeMembership(centre, {
        verb: operation.kind,
        application: "shop",
        users: [accountOf(operation.to)],
        kind: operation.role,
        environments: [operation.env],
      });
  }
}
