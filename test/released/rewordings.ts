// The messages that the last release's tests and manual quote, and that have been reworded since.
// `npm run test:released` replaces only this text, and still runs the tests. The list is emptied at each release.
import { commandRewordings } from "./reworded-commands.ts";

type Rewording = { readonly file: string; readonly from: string; readonly to: string };

export const rewordings: readonly Rewording[] = [
  { file: "test/autopilot/member-commands.test.ts", from: "c runs at", to: "c is running at" },
  {
    file: "test/operations/setup.test.ts",
    from: "name the place for the backups",
    to: "specify where to store the backups",
  },
  {
    file: "test/operations/setup.test.ts",
    from: "give the store's key",
    to: "specify the S3 credentials",
  },
  { file: "test/operations/setup.test.ts", from: "is no name", to: "is not a valid name" },
  {
    file: "test/operations/setup.test.ts",
    from: "another use for backup.key",
    to: "backup.key or backup.crt is reserved",
  },
  { file: "test/operations/setup.test.ts", from: "is something else", to: "has another purpose" },
  {
    file: "test/operations/setup.test.ts",
    from: "has lost its ca.crt",
    to: "is missing its ca.crt",
  },
  { file: "test/operations/setup.test.ts", from: "/another use/", to: "/is reserved/" },
  {
    file: "src/testing/index.test.ts",
    from: "a duration looks like",
    to: "a duration must be an object",
  },
  {
    file: "test/autopilot/member-commands.test.ts",
    from: "c runs, and the",
    to: "c is running, and the",
  },
  {
    file: "test/backup/restored-log.test.ts",
    from: "is of member .* Its own log",
    to: "belongs to member .* The matching log",
  },
  {
    file: "test/client/connection.test.ts",
    from: "no token in 10 s",
    to: "no token was obtained within 10 s",
  },
  {
    file: "test/client/keyspace.test.ts",
    from: "a brace without its other half",
    to: "an unmatched brace",
  },
  {
    file: "test/client/keyspace.test.ts",
    from: 'a has a "\\/" in it',
    to: 'a must not contain "\\/"',
  },
  {
    file: "test/client/keyspace.test.ts",
    from: "invalid value of the key",
    to: "invalid value for key",
  },
  {
    file: "test/client/keyspace.test.ts",
    from: "nothing stands between two parameters",
    to: "two parameters of .* have no separator",
  },
  {
    file: "test/client/locks.test.ts",
    from: "or has lost its turn",
    to: "or has lost its place in the queue",
  },
  { file: "test/client/values.test.ts", from: "ask for its bytes", to: "read it as bytes instead" },
  { file: "test/e2e/test-server.test.ts", from: "--members takes a", to: "--members must be a" },
  {
    file: "test/e2e/test-server.test.ts",
    from: "say ?member",
    to: "specify a member, such as ?member",
  },
  {
    file: "test/e2e/utl/restore.test.ts",
    from: "into it was not finished",
    to: "into this directory did not finish",
  },
  { file: "test/overload/limits.test.ts", from: " calls a second", to: " calls per second" },
  {
    file: "test/overload/limits.test.ts",
    from: "which is no wildcard",
    to: "which is not a wildcard",
  },
  ...commandRewordings,
];
