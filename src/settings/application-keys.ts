// The two keys of an application. Their names are a released format.
import { ownPrefix } from "./request-ids.ts";

export const applicationsPrefix = `${ownPrefix}applications/`;

export const definitionKeyOf = (name: string): string => `${applicationsPrefix}${name}/definition`;
export const schemaKeyOf = (name: string): string => `${applicationsPrefix}${name}/schema`;

const nameLengthMax = 100;

/** Applications and environments have the same rule for their names. */
export function whyInvalidName(name: string): string | undefined {
  if (name === "") return "the name is empty";
  if (name.length > nameLengthMax) return `the name has more than ${nameLengthMax} characters`;
  if (name.includes("/")) return "the name contains a slash";
  if (/[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/u.test(name))
    return "the name contains an invisible character";
  return name.trim() === name ? undefined : "the name begins or ends with a space";
}

/** One environment of one application. */
export interface EnvironmentName {
  readonly app: string;
  readonly env: string;
}

/** The folder of an environment's statuses and of its canary. No machine or group has a plus in its name. */
export const folderOf = ({ app, env }: EnvironmentName): string => `+${app}/${env}/`;
