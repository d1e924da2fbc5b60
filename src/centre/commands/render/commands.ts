// The arguments and flags of render and run.
import { type CommandSpec, flags } from "../../../io/command-line/index.ts";

const { bool, duration, string, strings } = flags;

const sharedFlags = [
  string("app", "the application, whose definition has the prefixes and the format"),
  string("env", "with --app, the environment"),
  strings("optional", "the prefixes that are allowed to have no keys"),
  string("separator", "the separator between key segments", { default: "/" }),
  strings("allow", "the variables that may be set, such as PORT or the pattern DB_*"),
  string("env-prefix", "text to put before every variable name, such as APP_"),
  bool("keep-case", "do not convert the names of variables to upper case"),
];

const watchFlags = [
  duration("settle", "how long --watch waits for further changes", 200),
  string(
    "health",
    "a URL or a shell command that succeeds while the program is healthy; machines then take changes in turns",
  ),
  duration("health-timeout", "how long the program has to become healthy after a change", 90_000),
  duration(
    "min-healthy",
    "how long the program must stay healthy before a change counts; 30s for run --app without --health",
    5000,
  ),
  flags.int("at-once", "how many machines that take turns may take a change at the same time", {
    default: 1n,
  }),
  string(
    "report",
    "the name under which it reports what it has delivered; with --app, the host name by default",
  ),
  bool("no-report", "with --app, report nothing and take no canary"),
  bool("no-record", "let the status end with the process, instead of some days later"),
  string("canary", "the group whose canaries this machine gets before the others"),
];

export const render: CommandSpec = {
  use: "render [options] [prefix]...",
  short:
    "Write an environment's settings, or the keys below prefixes, as a file, and keep it current",
  long: `Write an environment's settings, or the keys below prefixes, as a file, and keep it current.
A later prefix overrides an earlier one. With --app, the prefixes come after those of the definition.
With --format raw, the file is one key's value. Instead of prefixes, pass keys, or with --app their names.`,
  example:
    "  quorate render --app shop --env prod -o app.yaml --watch --reload 'systemctl reload app'",
  suggestFor: ["template"],
  flags: [
    string("output", "the file to write; standard output by default", { shorthand: "o" }),
    string(
      "format",
      "env, plain-env, properties, json, yaml or raw; by default the extension of --output",
      {
        completions: ["env", "plain-env", "properties", "json", "yaml", "raw"],
      },
    ),
    bool("strings", "write every value of JSON or YAML as a string"),
    bool("refuse-expansion", "refuse a value with a $ that some .env readers would expand or run", {
      default: true,
    }),
    strings("allow-runtime", "runtime variables that may be set too, such as PATH or NODE_OPTIONS"),
    string(
      "mode",
      "the permissions of the file; by default it keeps its own, and a new one gets 0600",
    ),
    bool("watch", "keep running, and update the file when keys change"),
    string("check", "a shell command that must accept the new content, which is in $QUORATE_FILE"),
    string("reload", "a shell command to run after the file has changed"),
    duration("exec-timeout", "how long the check or the reload command may take", 120_000),
    ...watchFlags,
    ...sharedFlags,
  ],
  run: async (call) => (await import("./render.ts")).render(call),
};

export const run: CommandSpec = {
  use: "run [options] [prefix]... -- <command>",
  short: "Start a program with an environment's settings, or the keys below prefixes, as variables",
  long: `Start a program with settings as environment variables, and exit with its code.
A later prefix overrides an earlier one. --allow or --env-prefix must say which variables may be set.`,
  example: "  quorate run --app shop --env prod --allow 'PORT,DB_*' -- ./server",
  suggestFor: ["exec", "env"],
  omitsFlagsFromUsage: true,
  flags: [
    bool("watch", "restart the program when its variables change"),
    duration(
      "stop-timeout",
      "how long the program, and then the processes that it has started, each have to end",
      30_000,
    ),
    ...watchFlags,
    ...sharedFlags,
  ],
  run: async (call) => (await import("./run.ts")).run(call),
};
