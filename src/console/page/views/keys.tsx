// The key tree beside the selected key or folder.
import { refresh, useSettled } from "../loading.ts";
import { Action } from "../components/action-dialog.tsx";
import { Heading } from "../components/basics.tsx";
import { bound, changeSettings, linkTo, setting } from "../route.ts";
import { KeyPanel, leaseField, valueField } from "./key-panel.tsx";
import { KeyList } from "./key-tree.tsx";
import { ExportButtons, ImportButton, MoveButtons } from "./transfer.tsx";

export function Keys() {
  const [key, prefix] = [setting("key"), setting("prefix")];
  const search = useSettled({ text: setting("text"), mode: setting("mode", "key") });
  return (
    <>
      <Heading title="Keys" hint="Browse and edit keys, and view their earlier versions.">
        <button onClick={refresh}>Refresh</button>
        <ImportButton prefix={prefix} />
        <Action
          action="put"
          args={{ key: prefix, text: "", encoding: "text", lease: "", ttl: "", modRevision: 0 }}
          title="Create a key"
          fields={[
            { name: "key", label: "Key" },
            valueField,
            {
              name: "ttl",
              label: "Time to live",
              placeholder: "no expiry, or 90, 10m, 2h",
              isOptional: true,
            },
            leaseField,
          ]}
          onDone={(values) => changeSettings({ key: values["key"] as string, prefix: "" })}
          class="primary"
          aria-keyshortcuts="n"
        >
          New key
        </Action>
      </Heading>
      <div class="row">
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
        {key === "" ? <FolderPanel prefix={prefix} /> : <KeyPanel key={key} name={key} />}
      </div>
    </>
  );
}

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
      <ExportButtons selection={{ prefix }} />
    </div>
    <p class="empty">Select a key to see its value and its history.</p>
  </section>
);
