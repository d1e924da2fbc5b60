// The buttons that copy, rename, import and export a key or a prefix.
import { useState } from "preact/hooks";
import type { ImportFormat, Selection } from "../../server/index.ts";
import { call, download } from "../api.ts";
import { Action } from "../components/action-dialog.tsx";
import { Dialog } from "../components/basics.tsx";
import { announce, announceError } from "../components/toast.tsx";
import { changeSettings } from "../route.ts";

export function MoveButtons({ selection }: { selection: Selection }) {
  const [kind, name] = "key" in selection ? ["key", selection.key] : ["prefix", selection.prefix];
  return (
    <>
      {(["copy", "rename"] as const).map((action) => {
        const verb = action === "copy" ? "Copy" : "Rename";
        return (
          <Action
            action={action}
            args={{ selection, target: name }}
            title={`${verb} ${name}`}
            fields={[{ name: "target", label: `New ${kind}`, input: "key" }]}
            needsPreview
            onDone={({ target }) =>
              changeSettings({ key: "", prefix: "", [kind]: target as string })
            }
          >
            {verb}
          </Action>
        );
      })}
    </>
  );
}

/** The page cannot load the server's code, so this type makes the compiler check that the list is complete. */
const importFormats: Record<ImportFormat | "automatic", true> = {
  automatic: true,
  list: true,
  etcdctl: true,
  consul: true,
  nested: true,
  env: true,
  "plain-env": true,
  properties: true,
  csv: true,
  "plain-csv": true,
  toml: true,
};

interface ImportProps {
  readonly prefix: string;
  readonly separator: string;
  /** With them, the user chooses the prefix from a menu. */
  readonly prefixes?: readonly string[];
}

export const ImportButton = ({ prefix, separator, prefixes }: ImportProps) => (
  <Action
    action="importFile"
    args={{
      prefix,
      folder: prefix,
      isOfApplication: prefixes !== undefined,
      secrets: "",
      separator,
      format: "automatic",
      encoding: "",
      profile: "",
      yamlVersion: "not chosen",
    }}
    title="Import keys"
    fields={[
      { name: "file", label: "File", input: "file" },
      {
        name: "prefix",
        label: "Prefix to add to every key",
        ...(prefixes
          ? { input: prefixes }
          : { input: "key", placeholder: "nothing", isOptional: true }),
      },
      {
        name: "secrets",
        label: "Names to store as secrets (--secret)",
        placeholder: "none",
        isOptional: true,
      },
      { name: "separator", label: "Separator of nested names (--separator)" },
      { name: "format", label: "Read as (--format)", input: Object.keys(importFormats) },
      {
        name: "yamlVersion",
        label: "YAML version (--yaml-version)",
        input: ["not chosen", "1.1", "1.2"],
      },
      { name: "encoding", label: "Encoding (--encoding)", placeholder: "UTF-8", isOptional: true },
      {
        name: "profile",
        label: "Spring profiles (--profile)",
        placeholder: "none",
        isOptional: true,
      },
    ]}
    needsPreview
  >
    Import
  </Action>
);

const exportFormats = [
  ["ndjson", "JSON lines"],
  ["yaml", "YAML"],
  ["csv", "CSV"],
] as const;

interface Export {
  readonly format: (typeof exportFormats)[number][0];
  /** The warning about hidden keys that the user has seen. */
  readonly warning?: string;
}

export function ExportButtons({ selection }: { selection: Selection }) {
  const [unconfirmed, setUnconfirmed] = useState<Export>();
  // A link expires after a minute, so the confirmation asks for a new one.
  const save = async ({ format, warning }: Export): Promise<void> => {
    setUnconfirmed(undefined);
    const offer = await call("exportKeys", { selection, format, warns: true });
    if (typeof offer === "string") return download(offer);
    if (offer.isPartial && offer.warning !== warning)
      return setUnconfirmed({ format, warning: offer.warning });
    download(offer.link);
    if (!offer.isPartial) announce(offer.warning, { shownMs: 20_000 });
  };
  const cancel = (): void => setUnconfirmed(undefined);
  return (
    <>
      <span class="export muted">
        Export as
        {exportFormats.map(([format, name]) => (
          <button
            class="quiet"
            aria-label={`Export as ${name}`}
            onClick={() => save({ format }).catch(announceError)}
          >
            {name}
          </button>
        ))}
      </span>
      {unconfirmed && (
        <Dialog
          title="Export the keys that you may read"
          onCancel={cancel}
          onSubmit={() => save(unconfirmed).catch(announceError)}
        >
          <p class="notice warn">{unconfirmed.warning}</p>
          <div class="buttons">
            <button type="button" onClick={cancel}>
              Cancel
            </button>
            <button class="primary">Export</button>
          </div>
        </Dialog>
      )}
    </>
  );
}
