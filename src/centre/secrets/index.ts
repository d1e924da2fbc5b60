// centre/secrets: decides which values the console and the commands hide until the user asks for them.
// An application declares its secrets, and the rest are guessed from their names and contents.
export { secretsAmongSettings } from "./among-settings.ts";
export { mask, maskedDifference, maskedDocument, secrecyAmong } from "./masking.ts";
export { readMovedRule, type ShownPast, unrotatedSecrets } from "./moved.ts";
export {
  combinedRule,
  declarationOf,
  declaredRule,
  readRules,
  type Rules,
  withWrittenSchemas,
} from "./rules.ts";
export { endsInSecretWord, looksSecret, noWriteOnlyRule, type WriteOnlyRule } from "./secrecy.ts";
