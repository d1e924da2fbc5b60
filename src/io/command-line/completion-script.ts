// Scripts with which shells complete a program's command lines. Each asks the program itself, by
// `__complete`, so it never goes out of date. `NAME` stands for the program's name, `@{` for a
// shell's dollar and brace.
import type { Shell } from "./completion-command.ts";

export const completionScript = (shell: Shell, program: string): string =>
  scripts[shell].replaceAll("NAME", program).replaceAll("@{", "${").trimStart();

// Bash splits words at `=` and `:`. The script joins them again before it asks the program, and replaces
// only the text after the last split.
const bash = String.raw`
# bash completion for NAME
_NAME_complete() {
    local rest=$COMP_LINE piece gap last="" answer directive choice i
    local -a words=()
    for ((i = 0; i <= COMP_CWORD; i++)); do
        piece=@{COMP_WORDS[i]}
        gap=@{rest%%"$piece"*}
        rest=@{rest#"$gap$piece"}
        if ((i > 0)) && [[ -z $gap && ( -n $piece || $last == [=:] ) ]]; then
            words[@{#words[@]}-1]+=$piece
        else
            words+=("$piece")
        fi
        last=$piece
    done
    [[ $last == [=:] ]] && last=""
    answer=$("@{words[0]/#\~/$HOME}" __completeNoDesc "@{words[@]:1}" 2>/dev/null) || return
    directive=@{answer##*:}
    COMPREPLY=()
    if ((directive & 1)); then return; fi
    if ((directive & 16)); then
        compopt -o filenames 2>/dev/null
        mapfile -t COMPREPLY < <(compgen -d -- "$last")
        return
    fi
    while IFS= read -r choice; do
        [[ -n $choice && $choice == "$last"* ]] && COMPREPLY+=("$choice")
    done <<<"@{answer%:*}"
    if ((directive & 2)); then compopt -o nospace 2>/dev/null; fi
    if ((directive & 4)); then compopt +o default 2>/dev/null; fi
}
complete -o default -F _NAME_complete NAME
`;

const zsh = String.raw`
#compdef NAME
_NAME() {
    local -a lines choices
    local line directive prefix=""
    lines=("@{(@f)$(@{(Q)words[1]/#\~/$HOME} __complete "@{(@Q)words[2,CURRENT]}" 2>/dev/null)}")
    directive=@{lines[-1]#:}
    lines[-1]=()
    [[ $directive == <-> ]] || return 1
    if (( directive & 16 )); then _files -/; return; fi
    # Values are offered behind "--flag=".
    if [[ @{words[CURRENT]} == -*=* ]]; then compset -P '*='; fi
    for line in $lines; do
        [[ -n $line ]] && choices+=("@{@{line%%$'\t'*}//:/\\:}:@{line#*$'\t'}")
    done
    if (( @{#choices} )); then _describe -V NAME choices; return; fi
    (( directive & 4 )) || _files
}
if [[ @{funcstack[1]} == _NAME ]]; then _NAME "$@"; else compdef _NAME NAME; fi
`;

const fish = String.raw`
# fish completion for NAME
function __NAME_complete
    set -l words (commandline -opc)
    set -l current (commandline -ct)
    set -l lines ($words[1] __complete $words[2..] "$current" 2>/dev/null)
    or return
    set -l directive (string replace -r '^:' '' -- $lines[-1])
    set -e lines[-1]
    # Values are offered behind "--flag=".
    set -l prefix (string match -r -- '^-[^=]*=' "$current")
    if test (math "bitand($directive, 16)") -ne 0
        __fish_complete_directories "$current"
    else if test (count $lines) -gt 0
        printf "$prefix%s\n" $lines
    else if test (math "bitand($directive, 4)") -eq 0
        __fish_complete_path "$current"
    end
end
complete -c NAME -f -a '(__NAME_complete)'
`;

const powershell = String.raw`
# PowerShell completion for NAME
Register-ArgumentCompleter -Native -CommandName 'NAME' -ScriptBlock {
    param($wordToComplete, $commandAst, $cursorPosition)
    $words = @($commandAst.CommandElements | Where-Object { $_.Extent.EndOffset -le $cursorPosition } |
        ForEach-Object { $_.Extent.Text })
    $program, $given = $words
    $given = @($given)
    if ($wordToComplete -eq '') { $given += '""' }
    # Windows PowerShell drops empty arguments that are not quoted twice.
    if ($PSVersionTable.PSVersion -ge [version]'7.3') {
        $given = @($given | ForEach-Object { $_ -replace '^""$', '' })
    }
    $lines = @(& $program __complete @given 2>$null)
    if ($lines.Count -lt 2) { return }
    $prefix = if ($wordToComplete -match '^(-[^=]*=)') { $Matches[1] } else { '' }
    $lines[0..($lines.Count - 2)] | ForEach-Object {
        $choice, $description = $_ -split [char]9, 2
        if (-not $description) { $description = $choice }
        $text = "$prefix$choice"
        if ($text -like "$wordToComplete*") {
            $kind = 'ParameterValue'
            [System.Management.Automation.CompletionResult]::new($text, $choice, $kind, $description)
        }
    }
}
`;

const scripts: Readonly<Record<Shell, string>> = { bash, zsh, fish, powershell };
