// The arguments and flags of `quorate app`.
import {
  atLeast,
  between,
  type CommandSpec,
  exactly,
  flags,
} from "../../../io/command-line/index.ts";
import { dryRun, json, valueFlags } from "../flags.ts";

const { bool, string, strings } = flags;

const yes = bool("yes", "do not ask for confirmation");

/** The flags of every command that changes a definition. */
const reviewFlags = [
  bool("override-check", "make the change although the review refuses it"),
  dryRun,
  yes,
  ...valueFlags,
  json,
];

const definitionFlags = [
  strings("env", "all environments, in the order of promotion"),
  strings(
    "prefixes",
    "the prefixes of each new environment, with {env} for its name; NAME/shared/,NAME/{env}/ by default",
  ),
  string("format", "the format that machines get, as for render; json by default"),
  strings("differ", "the settings that differ on purpose, such as db/host"),
  strings("files", "the keys that hold a whole file, without their prefix"),
  string("definition", "a JSON file with the whole definition, instead of the other flags"),
  ...reviewFlags,
];

const create: CommandSpec = {
  use: "create [options] <name>",
  short: "Create an application from its name and its environments",
  example: "  quorate app create shop --env dev,staging,prod",
  flags: definitionFlags,
  arguments: exactly(1),
  run: async (call) => (await import("./definition.ts")).create(call),
};

const edit: CommandSpec = {
  use: "edit [options] <name>",
  short: "Add, remove or reorder environments, or change the rest of a definition",
  example: "  quorate app edit shop --env dev,qa,staging,prod",
  flags: definitionFlags,
  arguments: exactly(1),
  run: async (call) => (await import("./definition.ts")).edit(call),
};

const remove: CommandSpec = {
  use: "delete [options] <name>",
  short: "Delete an application's definition, schemas and grants, but none of its settings",
  flags: reviewFlags,
  arguments: exactly(1),
  run: async (call) => (await import("./definition.ts")).remove(call),
};

const moveSecrets: CommandSpec = {
  use: "move-secrets [options] <name>",
  short: "Move the secrets among an application's settings to where developers cannot read them",
  flags: [
    strings("secret", "the settings that are secrets; '*' for all that look like one"),
    strings("not-secret", "the settings that only look like secrets; '*' for all of them"),
    ...reviewFlags,
  ],
  arguments: exactly(1),
  run: async (call) => (await import("./definition.ts")).move(call),
};

const list: CommandSpec = {
  use: "list [options]",
  short: "List the applications, their environments and their prefixes",
  flags: [json],
  arguments: exactly(0),
  run: async (call) => (await import("./list.ts")).list(call),
};

const status: CommandSpec = {
  use: "status [options] <name>",
  short: "Show which machines have each environment's settings, or wait until they do",
  example: "  quorate app status shop --env prod --wait --machines 3",
  flags: [
    strings("env", "the environments; all by default"),
    flags.int("revision", "ask for this revision instead of the current settings"),
    bool("wait", "wait until all machines have it"),
    flags.int(
      "machines",
      "with --wait, how many machines must be running; silent and stopped ones are then ignored",
    ),
    flags.duration("timeout", "how long --wait waits for the next machine", 120_000),
    json,
  ],
  arguments: exactly(1),
  run: async (call) => (await import("./status.ts")).status(call),
};

const retry: CommandSpec = {
  use: "retry [options] <name>",
  short: "Let the machines try a change again that a failed health check holds back",
  example: "  quorate app retry shop --env prod",
  flags: [string("env", "the environment"), dryRun, json],
  arguments: exactly(1),
  run: async (call) => (await import("./machines.ts")).retry(call),
};

const forget: CommandSpec = {
  use: "forget [options] <name> <machine>...",
  short: "Forget silent or stopped machines, so that no wait expects them",
  example: "  quorate app forget shop --env prod web3",
  flags: [string("env", "the environment"), dryRun, json],
  arguments: atLeast(2),
  run: async (call) => (await import("./machines.ts")).forget(call),
};

const roleFlags = [
  string("as", "the role: viewer, developer, releaser, machine or shared", {
    completions: ["viewer", "developer", "releaser", "machine", "shared"],
  }),
  strings("env", "the environments in which the role applies"),
  string("prefix", "with --as shared, the prefix, if the application shares several"),
  dryRun,
  yes,
  json,
];

const grant: CommandSpec = {
  use: "grant [options] <name> <user>...",
  short: "Give users a role in an application's environments",
  example: "  quorate app grant shop --env dev,staging --as releaser ann bob",
  flags: roleFlags,
  arguments: atLeast(2),
  run: async (call) => (await import("./access.ts")).grantOrRevoke(call, "grant"),
};

const revoke: CommandSpec = {
  use: "revoke [options] <name> <user>...",
  short: "Take a role in an application's environments away from users",
  flags: roleFlags,
  arguments: atLeast(2),
  run: async (call) => (await import("./access.ts")).grantOrRevoke(call, "revoke"),
};

const access: CommandSpec = {
  use: "access [options] <name>",
  short: "Show who may read and write each environment and its secrets",
  flags: [json],
  arguments: exactly(1),
  run: async (call) => (await import("./access.ts")).showAccess(call),
};

const updateRoles: CommandSpec = {
  use: "update-roles [options] [name]",
  short: "Make the roles of one application, or of all, match the definitions",
  flags: [dryRun, yes, json],
  arguments: between(0, 1),
  run: async (call) => (await import("./access.ts")).update(call),
};

export const app: CommandSpec = {
  use: "app <subcommand>",
  short: "Manage applications, their environments and who may use them",
  commands: [
    create,
    list,
    status,
    retry,
    forget,
    edit,
    remove,
    grant,
    revoke,
    access,
    updateRoles,
    moveSecrets,
  ],
};
