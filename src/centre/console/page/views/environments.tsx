// Two prefixes side by side, and the promotion of chosen keys.
import type { FunctionComponent } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import type { Answer } from "../api.ts";
import { refresh, useCall, useSettled } from "../loading.ts";
import { Action } from "../components/action-dialog.tsx";
import { counted, Heading, KeyName, More, Pending } from "../components/basics.tsx";
import { CompareTabs } from "../components/compare-tabs.tsx";
import { type ShowLastChange, useLastChanges } from "../components/last-change.tsx";
import { Released } from "../components/released.tsx";
import { SideBySide } from "../components/edits.tsx";
import { mayWrite, mayWriteOrRequest, mayWriteSome } from "../rights.ts";
import { bound, changeSettings, linkTo, setting } from "../route.ts";
import { Revealable } from "../components/secrets.tsx";
import { WaitingMark } from "../components/waiting.tsx";

type Page = Answer<"environments">;
export type Item = Page["items"][number];

export function Environments() {
  const { source, target } = useSettled({ source: setting("source"), target: setting("target") });
  const isEnabled = source !== "" && target !== "";
  const loaded = useCall("environments", { source, target, start: 0 }, { isEnabled });
  const page = loaded.data;
  return (
    <>
      <Heading
        title="Compare environments"
        hint="Compare two prefixes, and promote keys from one to the other."
      >
        <button onClick={() => changeSettings({ source: target, target: source })}>Swap</button>
        <button onClick={refresh}>Refresh</button>
      </Heading>
      <CompareTabs />
      <div class="fields">
        <label class="field">
          Promote from
          <input placeholder="staging/" aria-keyshortcuts="/" {...bound("source")} />
        </label>
        <label class="field">
          Promote to
          <input placeholder="prod/" {...bound("target")} />
        </label>
      </div>
      {isEnabled ? <Pending {...loaded} /> : <p class="card empty">Enter two prefixes.</p>}
      {page && (
        <div class="stack" aria-busy={loaded.isLoading}>
          <Comparison key={JSON.stringify([page.source, page.target])} page={page} />
        </div>
      )}
    </>
  );
}

function summaryOf({ counts: { same, different, leased }, unreadSecrets }: Page): string {
  const secrets =
    unreadSecrets.length === 0
      ? ""
      : " The secrets are not compared, because you may not read them.";
  if (same + different + leased === 0) return `Neither side contains any keys.${secrets}`;
  const leftOut = leased === 0 ? "" : ` Left out: ${counted(leased, "key")} with a lease.`;
  return `${counted(different, "key")} different, ${same} the same.${leftOut}${secrets}`;
}

/**
 * A ticked checkbox approves the difference that the user saw. After a new comparison, it stays
 * ticked only if that difference is still the same.
 */
function useChoice({ at, items }: Page): [readonly Item[], (chosen: readonly Item[]) => void] {
  const [choice, setChoice] = useState({ at, chosen: [] as readonly Item[] });
  const isShown = ({ key, versions, obstacle }: Item): boolean =>
    items.some(
      (item) => item.key === key && item.versions === versions && item.obstacle === obstacle,
    );
  return [
    choice.at === at ? choice.chosen : choice.chosen.filter(isShown),
    (chosen) => setChoice({ at, chosen }),
  ];
}

function LeftOut(props: { items: readonly Item[]; why: string; noun: string; onAdd: () => void }) {
  const { items, why, noun, onAdd } = props;
  if (items.length === 0) return null;
  return (
    <p class="notice warn row" role="status">
      <span class="grow">
        Not selected, because {why}:{" "}
        <span class="key">{items.map(({ key }) => key).join(", ")}</span>
      </span>
      <button onClick={onAdd}>Add {counted(items.length, noun)}</button>
    </p>
  );
}

function MissingPermission({
  page: { target, targetPrefix, items, grantsToRequest },
}: {
  page: Page;
}) {
  const keys = [targetPrefix, ...items.map(({ targetKey }) => targetKey)];
  if (mayWriteSome({ prefix: targetPrefix }) || keys.some(mayWriteOrRequest)) return null;
  return (
    <span class="muted">
      You do not have permission to change {target}.
      {grantsToRequest && ` To request a change, you need ${grantsToRequest}.`}
    </span>
  );
}

/** What "Select new and changed" has left out. */
function BulkRemarks(props: Omit<ListProps, "start" | "onPage"> & { copied: readonly Item[] }) {
  const { page, copied, chosen, onChoice } = props;
  const { items } = page;
  const names = chosen.map(({ key }) => key);
  const leftOut = copied.filter(({ key }) => !names.includes(key));
  const secrets = leftOut.filter(({ obstacle }) => obstacle === "secret");
  const older = leftOut.filter(({ obstacle }) => obstacle === "newer-target");
  const inherited = leftOut.filter(({ obstacle }) => obstacle === "inherited");
  return (
    <>
      {items.length < page.counts.different && (
        <p class="notice warn" role="status">
          “Select new and changed” covers only the first {items.length} of {page.counts.different}{" "}
          differences. Choose “Show more” to select the others.
        </p>
      )}
      <LeftOut
        items={secrets}
        why="secrets usually differ on purpose"
        noun="secret"
        onAdd={() => onChoice([...chosen, ...secrets])}
      />
      <LeftOut
        items={older}
        why="the target was changed after the source"
        noun="older value"
        onAdd={() => onChoice([...chosen, ...older])}
      />
      <LeftOut
        items={inherited}
        why="the source only inherits the value"
        noun="inherited value"
        onAdd={() => onChoice([...chosen, ...inherited])}
      />
    </>
  );
}

/** A deletion, or a setting that differs on purpose, is promoted only if somebody ticks that very key. */
const isCopied = ({ kind, targetKey, obstacle }: Item): boolean =>
  kind !== "deleted" && obstacle !== "on-purpose" && mayWriteOrRequest(targetKey);

const selectedInBulk = (items: readonly Item[]): Item[] =>
  items.filter((item) => isCopied(item) && item.obstacle === undefined);

/** `ItemAction` adds a button to each difference. */
export function Comparison({ page, ItemAction }: Pick<ListProps, "page" | "ItemAction">) {
  const { application, source, target, at } = page;
  const [later, setLater] = useState({ at, items: [] as readonly Item[] });
  const laterItems = later.at === at ? later.items : [];
  const items = [...page.items, ...laterItems];
  const [chosen, choose] = useChoice(page);
  const names = chosen.map(({ key }) => key);
  const [promoted, setPromoted] = useState<number>();
  const mayPromote = chosen.every(({ targetKey }) => mayWrite({ key: targetKey }));
  const copied = items.filter(isCopied);
  const [hasSelectedAll, setSelectedAll] = useState(false);
  const toggleAll = (): void => {
    setSelectedAll(names.length === 0);
    choose(names.length > 0 ? [] : selectedInBulk(items));
  };
  const addPage = (loaded: readonly Item[]): void => {
    const added = loaded.filter(({ key }) => !items.some((item) => item.key === key));
    setLater({ at, items: [...laterItems, ...added] });
    if (hasSelectedAll) choose([...chosen, ...selectedInBulk(added)]);
  };
  return (
    <>
      {promoted !== undefined && (
        <Released verb="Promoted" revision={promoted} onUndone={() => setPromoted(undefined)} />
      )}
      <div class="row toolbar">
        <p class="grow">{summaryOf(page)}</p>
        {copied.length > 0 && (
          <button onClick={toggleAll}>
            {names.length > 0 ? "Select none" : "Select new and changed"}
          </button>
        )}
        {names.length > 0 && (
          <Action
            action="promoteKeys"
            args={{ application, source, target, names, at }}
            title={`Promote from ${source} to ${target}`}
            class="primary"
            onDone={(_values, { revision }) => {
              choose([]);
              setSelectedAll(false);
              setPromoted(revision);
            }}
          >
            {mayPromote ? "Promote" : "Request"} {counted(names.length, "key")}
          </Action>
        )}
        <MissingPermission page={page} />
      </div>
      {hasSelectedAll && (
        <BulkRemarks page={{ ...page, items }} copied={copied} chosen={chosen} onChoice={choose} />
      )}
      {items.length > 0 && (
        <div class="halves sides wide-only">
          <h2>In {source}</h2>
          <h2>Now in {target}</h2>
        </div>
      )}
      <Differences
        page={page}
        start={0}
        chosen={chosen}
        onChoice={choose}
        onPage={addPage}
        ItemAction={ItemAction}
      />
    </>
  );
}

interface ListProps {
  readonly page: Page;
  readonly start: number;
  readonly ItemAction?: FunctionComponent<{ item: Item }> | undefined;
  readonly chosen: readonly Item[];
  readonly onChoice: (chosen: readonly Item[]) => void;
  /** Gets the items of each later page, when it is shown. */
  readonly onPage: (items: readonly Item[]) => void;
}

function LastChanges(props: { page: Page; edit: Item; showLastChange: ShowLastChange }) {
  const { page, edit, showLastChange } = props;
  const sides = [
    { prefix: page.source, key: edit.sides.after?.key },
    { prefix: page.target, key: edit.sides.before?.key },
  ];
  return (
    <div class="halves last-changes">
      {sides.map(({ prefix, key }) => {
        const version = page.lastChanges.find((each) => each.key === key);
        return (
          <div role="group" aria-label={`Last change in ${prefix}`}>
            {version && <div class="side-label" data-label={`Last change in ${prefix}`} />}
            {version && showLastChange(version)}
          </div>
        );
      })}
    </div>
  );
}

function Difference(props: ListProps & { edit: Item; showLastChange: ShowLastChange }) {
  const { edit, page, chosen, onChoice } = props;
  const { key, kind, sides, targetKey, obstacle } = edit;
  const differsOnPurpose = obstacle === "on-purpose";
  const kinds = {
    created: ["good", `only in ${page.source}`],
    changed: ["accent", "differs"],
    deleted: ["bad", `only in ${page.target}`],
  };
  const [tone, text] =
    differsOnPurpose && kind === "changed" ? ["neutral", "differs on purpose"] : kinds[kind];
  const isChosen = chosen.some((item) => item.key === key);
  const toggle = (): void =>
    onChoice(isChosen ? chosen.filter((item) => item.key !== key) : [...chosen, edit]);
  const existing = (sides.before ?? sides.after)!.key;
  return (
    <article class="card edits" aria-label={key}>
      <div class="row">
        <label class="option">
          {!edit.isFixed && mayWriteOrRequest(targetKey) && (
            <input type="checkbox" data-stop checked={isChosen} onChange={toggle} />
          )}
          <KeyName name={key || "(the prefix itself)"} />
        </label>
        <span class={`badge ${tone}`}>{text}</span>
        {edit.note && <small class="note">{edit.note}</small>}
        {differsOnPurpose && kind !== "changed" && <span class="badge neutral">on purpose</span>}
        {obstacle === "newer-target" && <span class="badge warn">newer in {page.target}</span>}
        <WaitingMark name={targetKey} />
        <small class="grow">
          {kind === "deleted" && isChosen && "Promoting this key deletes it."}
          {edit.isFixed && `It cannot be promoted, because ${page.target} inherits it.`}
        </small>
        {props.ItemAction && <props.ItemAction item={edit} />}
        <a href={linkTo("keys", { key: existing })}>Open</a>
      </div>
      <Revealable edit={edit} sides={sides}>
        {(lines) => (
          <SideBySide
            lines={lines}
            labels={[`In ${page.source}`, `Now in ${page.target}`]}
            isMirrored
          />
        )}
      </Revealable>
      <LastChanges {...props} />
    </article>
  );
}

function Differences(props: ListProps) {
  const { items, counts, at } = props.page;
  const next = props.start + items.length;
  const showLastChange = useLastChanges(props.page.lastChanges);
  return (
    <>
      {items.map((edit) => (
        <Difference key={edit.key} {...props} edit={edit} showLastChange={showLastChange} />
      ))}
      {next < counts.different && (
        <More
          key={`after ${at}`}
          label={`Show more: ${counted(counts.different - next, "key")} left`}
        >
          <NextPage {...props} start={next} />
        </More>
      )}
    </>
  );
}

function NextPage(props: ListProps) {
  const { application, source, target, at } = props.page;
  const next = useCall("environments", { application, source, target, at, start: props.start });
  useLayoutEffect(() => next.data && props.onPage(next.data.items), [next.data]);
  return next.data ? <Differences {...props} page={next.data} /> : <Pending {...next} />;
}
