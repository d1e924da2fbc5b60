// One application: its settings, their promotion, their history and its machines.
import { useLayoutEffect } from "preact/hooks";
import type { ShownApplication as Application, ShownTable } from "../../../server/index.ts";
import { Action, forgetLastChange, lastChange } from "../../components/action-dialog.tsx";
import { Choice, Icon, KeyLink, Pending } from "../../components/basics.tsx";
import { CanaryList } from "../../components/canary-list.tsx";
import { Feed, PauseButton, useFeed } from "../../components/feed.tsx";
import { liveCount } from "../../components/delivery.tsx";
import { Released } from "../../components/released.tsx";
import { UnsavedRows } from "../../components/row-editor.tsx";
import { requestsBelow, WaitingBadge } from "../../components/waiting.tsx";
import { refresh, useCall, useSettled } from "../../loading.ts";
import { changeSettings, linkTo, setting } from "../../route.ts";
import { isRoot } from "../../rights.ts";
import { ApplicationAccess } from "./access.tsx";
import { DeleteButton, EditDefinitionButton } from "./declare.tsx";
import { MachineList } from "./machines.tsx";
import { Promotion } from "./promotion.tsx";
import { Settings } from "./settings.tsx";

const tabs = ["Settings", "Promote", "History", "Machines", "Access"] as const;

const prefixesOf = ({ environments }: ShownTable): string[] => [
  ...new Set(environments.flatMap(({ prefixes }) => prefixes)),
];

/** A cell writes to its environment's own prefix, or to that of its secrets. */
const editedPrefixesOf = ({ environments }: ShownTable): string[] =>
  environments.flatMap(({ prefixes, secrets }) => [prefixes.at(-1)!, secrets ?? []].flat());

const isWithin = (target: string, table: ShownTable): boolean =>
  prefixesOf(table).some((prefix) => target.startsWith(prefix));

export function ApplicationPage({ name }: { name: string }) {
  const loaded = useCall(
    "application",
    { name },
    { pollsWhile: (found) => found?.table?.isSmall ?? true },
  );
  const found = loaded.data;
  const table = found?.table;
  const requests = table === undefined ? [] : requestsBelow(prefixesOf(table));
  return (
    <>
      <div class="heading row">
        <div class="grow">
          <a href="#applications" class="back">
            All applications
          </a>
          <h1>
            <bdi>{name}</bdi>
          </h1>
        </div>
        <div class="row">
          {table && <WaitingBadge prefixes={prefixesOf(table)} />}
          <button onClick={refresh}>Refresh</button>
          {found && table && <EditDefinitionButton {...found} definition={table.definition} />}
          {found && <DeleteButton {...found} />}
        </div>
      </div>
      <Pending {...loaded} />
      {found === null && (
        <p class="card empty">There is no such application, or you may not read its definition.</p>
      )}
      {found?.problem !== undefined && (
        <p class="notice bad">
          <KeyLink name={found.definitionKey} /> cannot be read, because {found.problem}.
        </p>
      )}
      {table && (
        <CanaryList
          isListed={(canary) => requests.includes(canary.id) || isWithin(canary.target, table)}
        />
      )}
      {found && table && <Tabs application={{ ...found, table }} isLoading={loaded.isLoading} />}
    </>
  );
}

function Tabs({ application, isLoading }: { application: Application; isLoading: boolean }) {
  const { name, table } = application;
  const offered = tabs
    .filter((each) => each !== "Promote" || (table.environments.length > 1 && !table.isShared))
    .filter((each) => each !== "Access" || isRoot());
  const tab = offered.find((each) => each === setting("tab")) ?? "Settings";
  const machines = useCall(
    "applicationMachines",
    { name },
    { isEnabled: tab === "Settings" || tab === "Machines", version: useSettled(liveCount.value) },
  );
  // Only what is done on this tab is offered for undoing.
  useLayoutEffect(forgetLastChange, [tab]);
  return (
    <>
      <nav class="tabs" aria-label="Pages of this application">
        {offered.map((each) => (
          <a
            href={linkTo("applications", { name, tab: each })}
            aria-current={each === tab && "page"}
          >
            {each}
          </a>
        ))}
      </nav>
      {tab === "Settings" && (
        <div class="stack" aria-busy={isLoading}>
          <LastChange />
          <Settings application={application} machines={machines.data ?? []} />
        </div>
      )}
      {tab === "Promote" && <Promotion application={application} />}
      {tab === "Access" && <ApplicationAccess name={name} />}
      {tab === "History" && <History application={application} />}
      {tab === "Machines" && <Pending {...machines} />}
      {tab === "Machines" && machines.data !== undefined && (
        <MachineList summaries={machines.data} />
      )}
      <UnsavedRows prefixes={editedPrefixesOf(table)} />
    </>
  );
}

function LastChange() {
  if (lastChange.value === undefined) return null;
  const { revision } = lastChange.value;
  return <Released verb="Saved" revision={revision} onUndone={forgetLastChange} />;
}

const everything = "All environments";

function History({ application: { name, table } }: { application: Application }) {
  const environment = table.environments.find((each) => each.name === setting("environment"));
  const filter = { selection: { prefix: "" }, within: { app: name, env: environment?.name } };
  const feed = useFeed(filter);
  return (
    <>
      <div class="row">
        <div class="grow">
          <Choice
            label="Environment"
            options={[everything, ...table.environments.map(({ name }) => name)]}
            chosen={environment?.name ?? everything}
            onChoice={(chosen) =>
              changeSettings({ environment: chosen === everything ? "" : chosen })
            }
          />
        </div>
        <PauseButton feed={feed} />
      </div>
      {feed.data?.mayHideKeys && <small>Only the keys that you may read are listed.</small>}
      <Feed
        feed={feed}
        empty="The history contains no changes to these settings."
        buttons={({ revision, edits }) => (
          <>
            <Action
              action="undo"
              args={{ ...filter, revision }}
              writes={edits.map(({ key }) => key)}
              title={`Undo revision ${revision}`}
              isKeyboardStop
            >
              <Icon name="undo" />
              Undo
            </Action>
            <a href={linkTo("compare", { from: revision - 1, to: revision })}>Details</a>
          </>
        )}
      />
    </>
  );
}
