// centre/secrets: says which names are secrets, and masks their values. An environment lists its secrets,
// or a schema declares them. A guess from names and contents only masks more, and makes the review ask.
export { secretsAmongSettings } from "./among-settings.ts";
export { mask, maskedDifference, maskedDocument, secrecyAmong } from "./masking.ts";
export { endsInSecretWord, looksSecret, noWriteOnlyRule, type WriteOnlyRule } from "./secrecy.ts";
export { listWriteOf, mergedLists } from "./secret-list.ts";
export { Secrets } from "./secrets.ts";
export {
  findSecrets,
  readUnlistedSecrets,
  type ShownPast,
  type UnlistedSecrets,
  unrotatedSecrets,
} from "./stored-secrets.ts";
