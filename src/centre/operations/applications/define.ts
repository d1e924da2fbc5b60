// Creates, edits, lists and deletes applications.
import { escapeForTerminal, OperationError } from "../../../base/index.ts";
import { type Definition, encodeDefinition } from "../../../settings/index.ts";
import {
  checkApplicationsKnown,
  declaredApplicationOf,
  type KnownApplications,
} from "../../applications/index.ts";
import {
  environmentsOf,
  planSecretMove,
  storedEnvironmentsOf,
  type WantedEnvironment,
} from "../../definitions/index.ts";
import type { Centre } from "../centre.ts";
import {
  type DefinitionPlan,
  planDefinitionChange,
  readStoredDefinition,
  type Subject,
} from "./definition-plan.ts";

/** The user's input is not a definition yet. A form shows this next to its fields. */
export class InvalidDefinition extends OperationError {}

export type WantedDefinition =
  | { readonly kind: "document"; readonly value: Uint8Array }
  /** A field that is left out keeps its value. */
  | ({
      readonly kind: "fields";
      /** Lists all environments, given the names of the stored ones. */
      readonly environments: (stored: readonly string[]) => readonly WantedEnvironment[];
    } & Partial<Pick<Definition, "format" | "differ" | "files">>);

function valueOf(
  name: string,
  wanted: WantedDefinition,
  stored: Uint8Array | undefined,
): Uint8Array {
  if (wanted.kind === "document") return wanted.value;
  const { kind: _, environments: list, ...fields } = wanted;
  const earlier = storedEnvironmentsOf(stored);
  const listed = list(earlier.map((each) => each.name));
  try {
    const environments = environmentsOf(name, listed, earlier);
    return encodeDefinition({ ...fields, ...(listed.length > 0 && { environments }) }, stored);
  } catch (cause) {
    if (!(cause instanceof OperationError)) throw cause;
    throw new InvalidDefinition(cause.message, { cause });
  }
}

const absent = (name: string): OperationError =>
  new OperationError(`there is no application named ${escapeForTerminal(name)}`);

/** Creating the same application again changes nothing, so a script can be repeated. */
export async function createApplication(
  centre: Centre,
  { wanted, ...subject }: Subject & { readonly wanted: WantedDefinition },
): Promise<DefinitionPlan> {
  const found = await readStoredDefinition(centre, subject);
  const value = valueOf(subject.name, wanted, undefined);
  const plan = await planDefinitionChange(centre, found, {
    value: keptIfEquivalent(found.stored?.bytes, value),
  });
  if (found.stored === undefined || plan.changes.length === 0) return plan;
  throw new OperationError(
    `an application named ${escapeForTerminal(subject.name)} already exists, with another definition. Change it with \`quorate app edit\`, or in the console`,
  );
}

/** An application whose own prefixes are optional counts as the same one, and keeps that choice. */
function keptIfEquivalent(stored: Uint8Array | undefined, value: Uint8Array): Uint8Array {
  const earlier = storedEnvironmentsOf(stored);
  const environments = storedEnvironmentsOf(value).map((each) => {
    const same = earlier.find(({ name }) => name === each.name);
    const isWider = each.optional?.every((prefix) => same?.optional?.includes(prefix)) === true;
    return isWider ? { ...each, optional: same?.optional } : each;
  });
  return earlier.length === 0 || environments.length === 0
    ? value
    : encodeDefinition({ environments }, value);
}

interface Editing extends Subject {
  readonly wanted: WantedDefinition;
  /** The revision of the definition that the user has opened. */
  readonly modRevision?: number;
}

export async function editApplication(
  centre: Centre,
  { wanted, modRevision, ...subject }: Editing,
): Promise<DefinitionPlan> {
  const found = await readStoredDefinition(centre, subject);
  if (found.stored === undefined) throw absent(subject.name);
  if (modRevision !== undefined && modRevision !== found.stored.modRevision)
    throw new OperationError(
      "Somebody changed this definition after you opened it. Close this dialog, and edit it again.",
    );
  return planDefinitionChange(centre, found, {
    value: valueOf(subject.name, wanted, found.stored.bytes),
  });
}

/** No setting and no secret is deleted. */
export async function deleteApplication(centre: Centre, subject: Subject): Promise<DefinitionPlan> {
  const found = await readStoredDefinition(centre, subject);
  const plan = await planDefinitionChange(centre, found, { value: undefined });
  if (plan.changes.length + plan.roleSteps.length === 0) throw absent(subject.name);
  return plan;
}

type SecretMove =
  | { readonly kind: "planned"; readonly plan: DefinitionPlan }
  /** These settings look like secrets, and the user must say for each whether it is one. */
  | { readonly kind: "undecided"; readonly names: readonly string[] };

export async function moveSecrets(
  centre: Centre,
  { secret, notSecret, ...subject }: Subject & Record<"secret" | "notSecret", readonly string[]>,
): Promise<SecretMove> {
  const found = await readStoredDefinition(centre, subject);
  const { etcd, known } = await centre.knowledge();
  const application = declaredApplicationOf(known, subject.name);
  const move = await planSecretMove(etcd, application, { secret, notSecret }, found.options);
  if (move.state === "undecided") return { kind: "undecided", names: move.keyNames };
  return { kind: "planned", plan: await planDefinitionChange(centre, found, move) };
}

export async function listApplications(centre: Centre): Promise<KnownApplications> {
  const { known } = await centre.knowledge();
  checkApplicationsKnown(known, "show them");
  return known;
}
