// The frame around the views.
import { useEffect } from "preact/hooks";
import type { Answer } from "./api.ts";
import { identity, isReadOnly, useIdentity } from "./identity.ts";
import { host } from "./host.ts";
import { type Loaded, useCall } from "./loading.ts";
import { ActionDialog } from "./components/action-dialog.tsx";
import { counted, Icon, Pending } from "./components/basics.tsx";
import { PageAge } from "./components/page-age.tsx";
import { Toast } from "./components/toast.tsx";
import { useWaitingCount } from "./components/waiting.tsx";
import { isRoot, readsEverything } from "./rights.ts";
import { isStart, startView, viewName } from "./route.ts";
import { Access } from "./views/access.tsx";
import { Applications, DeclareOffer } from "./views/applications/list.tsx";
import { Changes, Deleted } from "./views/changes.tsx";
import { Charts } from "./views/charts.tsx";
import { Cluster } from "./views/cluster.tsx";
import { Compare } from "./views/compare.tsx";
import { DeliveryView } from "./views/delivery.tsx";
import { Environments } from "./views/environments.tsx";
import { Keys } from "./views/keys.tsx";
import { Leases } from "./views/leases.tsx";
import { Requests } from "./views/requests.tsx";
import { Services } from "./views/services.tsx";
import { Traffic } from "./views/traffic.tsx";
import { Preferences } from "./sidebar-foot.tsx";
import { SignIn } from "./sign-in.tsx";

const changesView = { name: "changes", title: "Changes", View: Changes, shortcut: "1" } as const;

const teamViews = [
  { name: "applications", title: "Applications", View: Applications, shortcut: "a" },
  { name: "requests", title: "Requests", View: Requests, shortcut: "r" },
  changesView,
  { name: "keys", title: "Keys", View: Keys, shortcut: "2" },
  { name: "deleted", title: "Deleted keys", View: Deleted, shortcut: "3" },
  { name: "compare", title: "Compare", View: Compare, shortcut: "4" },
  { name: "services", title: "Services", View: Services, shortcut: "s" },
] as const;

const clusterViews = [
  { name: "leases", title: "Leases", View: Leases, shortcut: "5" },
  { name: "access", title: "Access", View: Access, shortcut: "6" },
  { name: "cluster", title: "Cluster", View: Cluster, shortcut: "7" },
  { name: "charts", title: "Charts", View: Charts, shortcut: "8" },
  { name: "traffic", title: "Traffic", View: Traffic, shortcut: "9" },
] as const;

const groups = [
  { title: "Configuration", views: teamViews },
  { title: "Operations", views: clusterViews },
];

/** Only links and tabs lead to these views. */
const linkedViews = [
  { name: "delivery", title: "Delivery", View: DeliveryView },
  { name: "environments", title: "Environments", View: Environments },
];

const views = [...teamViews, ...clusterViews, ...linkedViews];

function isOfferedView(name: string): boolean {
  // etcd lists leases only for a user who may read the keys of all of them.
  if (name === "charts" || name === "leases") return readsEverything.value;
  return isRoot() || (name !== "access" && name !== "traffic");
}

export const App = () => (
  <>
    <Frame />
    <ActionDialog />
    <SignIn />
    <Toast />
  </>
);

function Frame() {
  const cluster = useCall("cluster", {}, { everyMs: 3000 });
  const identityCall = useIdentity(cluster.error === undefined && cluster.isStale !== true);
  const { scopes = [], hasApplications = false } = identity.value ?? {};
  const readable = [...new Set(scopes.map(({ label }) => label))].join(", ");
  // The roles of an application have a dozen grants on Quorate's own records.
  const settings = scopes.filter(({ from }) => !from.startsWith("_quorate/"));
  const listed = [...new Set(settings.map(({ label }) => label))].join(", ");
  const offered = views.filter((view) => isOfferedView(view.name));
  const { name, title, View } = offered.find((view) => view.name === viewName.value) ?? changesView;
  useEffect(() => void (document.title = `${title} · Quorate console`), [title]);
  return (
    <div class="frame">
      <header class="sidebar">
        <div class="brand">
          <img src="icon.svg" alt="" width="28" height="28" />
          Quorate
        </div>
        {isReadOnly.value && <p class="badge warn read-only">Read-only</p>}
        <Navigation current={name === "environments" ? "compare" : name} />
        <Health cluster={cluster} />
        <Preferences />
      </header>
      <main>
        <PageAge />
        {host.notice && <p class="notice accent">{host.notice}</p>}
        {cluster.data?.alarms.some(({ alarm }) => alarm === "NOSPACE") === true &&
          name !== "cluster" && (
            <p class="notice bad">
              The database is full and is rejecting writes. <a href="#cluster">Recover space</a>
            </p>
          )}
        {isStart.value && startView.value === "changes" && !hasApplications && <DeclareOffer />}
        {identity.value === undefined ? (
          <Pending error={identityCall.error} />
        ) : (
          <View key={readsEverything.value || readable} cluster={cluster} />
        )}
        {listed !== "" && <small class="aside">Your roles let you read: {listed}</small>}
      </main>
    </div>
  );
}

function Navigation({ current }: { current: string }) {
  const waitingCount = useWaitingCount();
  const countOf = (name: string) => (name === "requests" ? waitingCount : undefined);
  return (
    <nav aria-label="Views">
      {groups.map((group) => (
        <div role="group" aria-label={group.title}>
          <small aria-hidden="true">{group.title}</small>
          {group.views
            .filter(({ name }) => isOfferedView(name))
            .map(({ name, title, shortcut }) => (
              <a
                href={`#${name}`}
                aria-current={name === current && "page"}
                aria-keyshortcuts={shortcut}
                aria-description={countOf(name) && `${countOf(name)} waiting`}
              >
                <Icon name={name} />
                {title}
                {countOf(name) && (
                  <span class="badge warn" aria-hidden="true">
                    {countOf(name)}
                  </span>
                )}
              </a>
            ))}
        </div>
      ))}
      <a href={host.playgroundUrl} target="_blank">
        <Icon name="play" />
        Playground
      </a>
    </nav>
  );
}

function Health({ cluster: { data, error, isStale } }: { cluster: Loaded<Answer<"cluster">> }) {
  if (error !== undefined || isStale === true)
    return (
      <div class="health">
        <b class="dot bad">No response</b>
      </div>
    );
  if (data === undefined) return null;
  const { members, alarms, revision, endpoints } = data;
  const downCount = members.filter(({ status }) => status === undefined).length;
  const trouble = [
    !members.some(({ isLeader }) => isLeader) && "No leader",
    alarms[0] && `Alarm ${alarms[0].alarm}`,
    downCount > 0 && `${counted(downCount, "member")} down`,
  ].find(Boolean);
  return (
    <a class="health" href="#cluster">
      <b class={trouble === undefined ? "dot good" : "dot bad"}>{trouble ?? "Healthy"}</b>
      <small>
        {counted(members.length, "member")} · rev {revision}
      </small>
      <small>{endpoints[0]?.replace(/^http:\/\//, "")}</small>
    </a>
  );
}
