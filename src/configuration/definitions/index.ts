// configuration/definitions: creates, edits and deletes applications, for the commands and the console. A plan
// is plain data with the review's findings, and `applyDefinition` carries it out.
export { applyDefinition, type DefinitionPlan, planDefinition } from "./change.ts";
export { environmentPlaceholder, newEnvironment } from "./convention.ts";
export { planSecretMove, type SecretChoice } from "./move-secrets.ts";
