// The same request for etcdctl, curl or TypeScript.
import { useState } from "preact/hooks";
import type { Commands } from "../../../operations/values/index.ts";
import { Choice } from "./basics.tsx";
import { announceError } from "./toast.tsx";

export function CopyCommand({ commands }: { commands: Commands | undefined }) {
  const [chosen, choose] = useState<string>();
  const [copied, setCopied] = useState<string>();
  if (commands === undefined) return null;
  const tools = Object.keys(commands);
  const tool = chosen !== undefined && tools.includes(chosen) ? chosen : tools[0]!;
  const text = commands[tool]!;
  const copy = () => navigator.clipboard.writeText(text).then(() => setCopied(text), announceError);
  return (
    <details class="commands">
      <summary>Copy as {tools.join(", ")}</summary>
      <div class="row">
        <Choice label="Tool" options={tools} chosen={tool} onChoice={choose} />
        <button type="button" onClick={copy}>
          {copied === text ? "Copied" : "Copy"}
        </button>
      </div>
      <pre tabIndex={0}>{text}</pre>
    </details>
  );
}
