// io/credentials: bcrypt in worker threads, and signed tokens with node:crypto. Hashing never blocks
// the member or its disk. An unknown user takes as long as a wrong password. Tokens are verified only
// with the configured method and key. Permissions belong to core/auth.
export { bcryptCosts, BcryptPasswords } from "./bcrypt-passwords.ts";
export { type JwtMethod, jwtMethod } from "./jwt.ts";
export { JwtTokens } from "./jwt-tokens.ts";
export { jwtKeys } from "./jwt-keys.ts";
