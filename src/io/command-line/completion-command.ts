// The `completion` command, which every program has. It prints a script for a shell.
import { offered } from "./argument-rules.ts";
import type { CommandSpec } from "./command.ts";

export const completionCommand = (program: string): CommandSpec => ({
  use: "completion [bash|zsh|fish|powershell]",
  short: "Generate completion script",
  long: `To load completions:

Bash:

  $ source <(${program} completion bash)

  # To load completions for each session, execute once:
  # Linux:
  $ ${program} completion bash > /etc/bash_completion.d/${program}
  # macOS:
  $ ${program} completion bash > /usr/local/etc/bash_completion.d/${program}

Zsh:

  # If shell completion is not already enabled in your environment,
  # you will need to enable it.  You can execute the following once:

  $ echo "autoload -U compinit; compinit" >> ~/.zshrc

  # To load completions for each session, execute once:
  $ ${program} completion zsh > "\${fpath[1]}/_${program}"

  # You will need to start a new shell for this setup to take effect.

fish:

  $ ${program} completion fish | source

  # To load completions for each session, execute once:
  $ ${program} completion fish > ~/.config/fish/completions/${program}.fish

PowerShell:

  PS> ${program} completion powershell | Out-String | Invoke-Expression

  # To load completions for every new session, run:
  PS> ${program} completion powershell > ${program}.ps1
  # and source this file from your PowerShell profile.
`,
  omitsFlagsFromUsage: true,
  argumentCompletions: shells,
  arguments: offered,
  run: async (call) => {
    const { completionScript } = await import("./completion-script.ts");
    call.out(completionScript(call.arguments[0] as Shell, call.command.root.name));
  },
});

/** The shells for which programs write completion scripts. */
const shells = ["bash", "zsh", "fish", "powershell"] as const;
export type Shell = (typeof shells)[number];
