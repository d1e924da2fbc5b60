// The key tree next to the selected key or folder.
import { refresh, useSettled } from "../loading.ts";
import { Action } from "../components/action-dialog.tsx";
import { Choice, Heading } from "../components/basics.tsx";
import { respellInEditor } from "../components/fields.tsx";
import { UnsavedRows } from "../components/row-editor.tsx";
import { bound, changeSettings, linkTo, setting } from "../route.ts";
import { FolderTable } from "./folder-table.tsx";
import { KeyPanel, leaseField, valueField } from "./key-panel.tsx";
import { KeyList } from "./key-tree.tsx";
import { RenderedFile } from "./rendered-file.tsx";
import { ExportButtons, ImportButton, MoveButtons } from "./transfer.tsx";

export function Keys() {
  const [key, prefix] = [setting("key"), setting("prefix")];
  const search = useSettled({ text: setting("text"), mode: setting("mode", "key") });
  return (
    <>
      <Heading title="Keys" hint="Browse and edit keys, and view their earlier versions.">
        <button onClick={refresh}>Refresh</button>
        <ImportButton prefix={prefix} separator={setting("separator", "/")} />
        <NewKeyButton prefix={prefix} />
      </Heading>
      <div class="row filters">
        <input
          class="grow"
          type="search"
          aria-label="Search"
          placeholder="Search"
          aria-keyshortcuts="/"
          {...bound("text")}
        />
        <select aria-label="Where to look" {...bound("mode", "key")}>
          <option value="key">Key contains</option>
          <option value="prefix">Key starts with</option>
          <option value="value">Value contains</option>
        </select>
        <label class="row">
          Separator
          <input size={1} {...bound("separator", "/")} />
        </label>
      </div>
      <div class="browser">
        <nav class="card tree" aria-label="Keys">
          {search.text === "" ? (
            <KeyList
              key="tree"
              source="tree"
              args={{ prefix: "", separator: setting("separator", "/") }}
            />
          ) : (
            <KeyList key="search" source="search" args={search} />
          )}
        </nav>
        <div class="stack">
          {key === "" ? (
            <FolderPanel key={prefix} prefix={prefix} />
          ) : (
            <KeyPanel key={key} name={key} />
          )}
          <UnsavedRows prefixes={[""]} />
        </div>
      </div>
    </>
  );
}

const showsFile = (prefix: string): boolean => prefix !== "" && setting("as") === "file";

const FolderPanel = ({ prefix }: { prefix: string }) => (
  <section class="card stack">
    <div class="row">
      <h2 class={prefix === "" ? "grow" : "grow key"}>{prefix || "All keys"}</h2>
      {prefix !== "" && <MoveButtons selection={{ prefix }} />}
      {prefix !== "" && (
        <Action
          action="remove"
          args={{ selection: { prefix } }}
          title={`Delete all keys in ${prefix}`}
          isDangerous
        >
          Delete all
        </Action>
      )}
    </div>
    <div class="row links">
      <a href={linkTo("changes", { prefix })}>Recent changes here</a>
      <a href={linkTo("deleted", { prefix })}>Deleted from here</a>
      <a href={linkTo("compare", { prefix })}>Compare revisions</a>
      {prefix !== "" && (
        <a href={linkTo("environments", { source: prefix })}>Compare with another prefix</a>
      )}
    </div>
    <div class="row">
      {prefix !== "" && (
        <Choice
          label="Show as"
          options={["Table", "Rendered file"]}
          chosen={showsFile(prefix) ? "Rendered file" : "Table"}
          onChoice={(chosen) => changeSettings({ as: chosen === "Table" ? "" : "file" })}
        />
      )}
      <ExportButtons selection={{ prefix }} />
    </div>
    {showsFile(prefix) ? <RenderedFile prefix={prefix} /> : <FolderTable prefix={prefix} />}
  </section>
);

const NewKeyButton = ({ prefix }: { prefix: string }) => (
  <Action
    action="put"
    args={{ key: prefix, text: "", encoding: "text", lease: "", ttl: "", modRevision: 0 }}
    title="Create a key"
    fields={[
      { name: "key", label: "Key", input: "key" },
      valueField,
      {
        name: "ttl",
        label: "Time to live",
        placeholder: "no expiry, or 90, 10m, 2h",
        isOptional: true,
      },
      leaseField,
    ]}
    respell={respellInEditor}
    onDone={(values) => changeSettings({ key: values["key"] as string, prefix: "" })}
    class="primary"
    aria-keyshortcuts="n"
  >
    New key
  </Action>
);
