// core/auth: users, roles and permissions (etcd's auth store). Its errors, the order of its checks
// and its stored records match etcd's. An operation that fails changes nothing. Passwords arrive
// already hashed, and tokens come from a provider, so the module needs no cryptography, clock or
// randomness. With auth off, a check costs one comparison.
export { encodeBase64 } from "./base64.ts";
export { noTokens } from "./no-tokens.ts";
export type { AuthInfo, TokenProvider } from "./ports.ts";
export { SimpleTokens, tokenIndex, tokenPrefix } from "./simple-tokens.ts";
export { AuthStore } from "./store.ts";
export { AuthRecords } from "./records.ts";
