// connection/tokens: gets an identity provider's tokens for a tool: from a file, from a command, or by
// signing a person in. The member verifies them. No error here contains a token.
export { loginsPathOf } from "./logins-path.ts";
export {
  callbackPath,
  currentToken,
  LoginEnded,
  type ProviderClient,
  passwordAdvice,
  ProviderOutage,
  type SignInChecks,
  tokenOfConnection,
  type TokenSource,
  type Tokens,
} from "./session.ts";
export { type StoredLogin, StoredLogins } from "./stored-logins.ts";
export { tokenOfCommand, tokenOfFile } from "./token-sources.ts";
export type { Provider } from "./provider.ts";
export { openProvider } from "./open-provider.ts";
