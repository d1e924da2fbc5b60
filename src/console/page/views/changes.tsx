// Recent changes with undo, and deleted keys.
import { useSettled } from "../loading.ts";
import { Action } from "../parts/action-dialog.tsx";
import { Heading, Icon } from "../parts/basics.tsx";
import { CopyCommand } from "../parts/commands.tsx";
import { Feed, PauseButton, useFeed } from "../parts/feed.tsx";
import { bound, changeSettings, linkTo, setting } from "../route.ts";
import { BusyKeys, hiddenKeys } from "./busy-keys.tsx";

const useFilter = () =>
  useSettled({
    selection: { prefix: setting("prefix") },
    text: setting("text"),
    hidesLeased: setting("leased") === "hide",
    hidden: hiddenKeys(),
  });

const Filters = () => (
  <div class="row">
    <input
      class="grow"
      type="search"
      aria-label="Search keys and values"
      placeholder="Search keys and values"
      aria-keyshortcuts="/"
      {...bound("text")}
    />
    <input aria-label="Prefix" placeholder="Prefix, such as /app/" {...bound("prefix")} />
    <label class="row">
      <input
        type="checkbox"
        checked={setting("leased") === "hide"}
        onChange={({ currentTarget }) =>
          changeSettings({ leased: currentTarget.checked ? "hide" : "" })
        }
      />
      Hide keys with leases
    </label>
  </div>
);

export function Changes() {
  const filter = useFilter();
  const feed = useFeed(filter);
  const { selection } = filter;
  const lacksTimes =
    feed.data?.items[0] !== undefined && feed.data.items.every(({ time }) => time === undefined);
  return (
    <>
      <Heading
        title="Recent changes"
        hint={`Newest first. Undo shows what it will do before it does it.${lacksTimes ? " This server does not record times." : ""}`}
      >
        <PauseButton feed={feed} />
      </Heading>
      <Filters />
      <BusyKeys changes={feed.data?.items ?? []} />
      <Feed
        feed={feed}
        empty={
          filter.text + selection.prefix === "" ? (
            <>
              No changes yet. <a href="#keys">Create a key</a> and it appears here.
            </>
          ) : (
            "No change matches."
          )
        }
        buttons={({ revision }) => (
          <>
            <Action
              action="undo"
              args={{ selection, revision }}
              title={`Undo revision ${revision}`}
              isStop
            >
              <Icon name="undo" />
              Undo
            </Action>
            <a href={linkTo("compare", { ...selection, from: revision - 1, to: revision })}>
              Details
            </a>
          </>
        )}
      />
      <CopyCommand commands={feed.data?.commands} />
    </>
  );
}

export function Deleted() {
  const filter = useFilter();
  const feed = useFeed({ ...filter, onlyDeletions: true });
  const { selection } = filter;
  return (
    <>
      <Heading
        title="Deleted keys"
        hint="A deleted key can be restored until its history is compacted."
      >
        <PauseButton feed={feed} />
      </Heading>
      <Filters />
      <Feed
        feed={feed}
        empty="No deleted keys found."
        buttons={({ revision }) => (
          <>
            <Action
              action="undelete"
              args={{ selection, revision }}
              title={`Restore what revision ${revision} deleted`}
              isStop
            >
              <Icon name="undo" />
              Restore
            </Action>
            <a href={linkTo("compare", { ...selection, from: revision - 1, to: revision })}>
              Details
            </a>
          </>
        )}
      />
    </>
  );
}
