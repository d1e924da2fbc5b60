// The frame around the views.
import { useEffect, useState } from "preact/hooks";
import { errorText } from "../../base/index.ts";
import type { Scope } from "../server/index.ts";
import { type Answer, call, isReadOnly, login, scope, showsAuthors, signInRequest } from "./api.ts";
import { type Loaded, useCall } from "./loading.ts";
import { ActionDialog } from "./components/action-dialog.tsx";
import { counted, Dialog, Icon, Pending } from "./components/basics.tsx";
import { Toast } from "./components/toast.tsx";
import { viewName } from "./route.ts";
import { Access } from "./views/access.tsx";
import { Changes, Deleted } from "./views/changes.tsx";
import { Charts } from "./views/charts.tsx";
import { Cluster } from "./views/cluster.tsx";
import { Compare } from "./views/compare.tsx";
import { Keys } from "./views/keys.tsx";
import { Leases } from "./views/leases.tsx";
import { Traffic } from "./views/traffic.tsx";

const views = [
  { name: "changes", title: "Changes", View: Changes },
  { name: "keys", title: "Keys", View: Keys },
  { name: "deleted", title: "Deleted keys", View: Deleted },
  { name: "compare", title: "Compare", View: Compare },
  { name: "leases", title: "Leases", View: Leases },
  { name: "access", title: "Access", View: Access },
  { name: "cluster", title: "Cluster", View: Cluster },
  { name: "charts", title: "Charts", View: Charts },
  { name: "traffic", title: "Traffic", View: Traffic },
] as const;

export const App = () => (
  <>
    <Frame key={login.value?.user} />
    <ActionDialog />
    <SignIn />
    <Toast />
  </>
);

function Frame() {
  const { name, title, View } = views.find((view) => view.name === viewName.value) ?? views[0];
  const cluster = useCall("cluster", {}, { everyMs: 3000 });
  const identity = useCall("identity", {}, { version: cluster.error === undefined });
  const [chosenScope, chooseScope] = useState(0);
  const { user = "", scopes = [] } = identity.data ?? {};
  scope.value = scopes[chosenScope];
  isReadOnly.value = identity.data?.isReadOnly ?? false;
  showsAuthors.value = identity.data?.showsAuthors ?? false;
  useEffect(() => void (document.title = `${title} · Quorate console`), [title]);
  return (
    <div class="frame">
      <header class="sidebar">
        <div class="brand">
          <img src="icon.svg" alt="" width="28" height="28" />
          Quorate
        </div>
        {isReadOnly.value && <p class="badge warn read-only">Read-only</p>}
        <Navigation current={name} />
        <Health cluster={cluster} />
        <Preferences user={user} />
      </header>
      <main>
        {cluster.data?.alarms.some(({ alarm }) => alarm === "NOSPACE") === true &&
          name !== "cluster" && (
            <p class="notice bad">
              The database is full and refuses writes. <a href="#cluster">Recover space</a>
            </p>
          )}
        {scopes.length > 0 && <ScopeChoice scopes={scopes} onChoice={chooseScope} />}
        {identity.data === undefined ? (
          <Pending {...identity} />
        ) : (
          <View key={chosenScope} cluster={cluster} />
        )}
      </main>
    </div>
  );
}

const Navigation = ({ current }: { current: string }) => (
  <nav aria-label="Views">
    {views.map(({ name, title }, at) => (
      <a
        href={`#${name}`}
        aria-current={name === current && "page"}
        aria-keyshortcuts={String(at + 1)}
      >
        <Icon name={name} />
        {title}
      </a>
    ))}
    <a href="playground/" target="_blank">
      <Icon name="play" />
      Playground
    </a>
  </nav>
);

function Health({ cluster: { data, error } }: { cluster: Loaded<Answer<"cluster">> }) {
  if (data === undefined)
    return <div class="health">{error !== undefined && <b class="dot bad">No answer</b>}</div>;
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

const ScopeChoice = ({
  scopes,
  onChoice,
}: {
  scopes: readonly Scope[];
  onChoice: (at: number) => void;
}) => (
  <label class="notice accent row">
    Your roles let you read
    <select onChange={({ currentTarget }) => onChoice(currentTarget.selectedIndex)}>
      {scopes.map(({ label }) => (
        <option>{label}</option>
      ))}
    </select>
  </label>
);

// Asks for a name and password, on top of whatever the user was doing.
function SignIn() {
  const [problem, setProblem] = useState<string>();
  const request = signInRequest.value;
  if (request === undefined) return null;
  const submit = async (form: FormData): Promise<void> => {
    const [name, password] = [form.get("name") as string, form.get("password") as string];
    setProblem(undefined);
    try {
      login.value = { user: name, token: await call("signIn", { name, password }) };
      signInRequest.value = undefined;
      request.resolve();
    } catch (error) {
      setProblem(errorText(error));
    }
  };
  return (
    <Dialog title="Sign in" onSubmit={submit}>
      <p class="muted">
        {login.value
          ? "Your session has expired. Sign in again to continue where you were."
          : "This cluster needs an etcd user."}
      </p>
      <label class="field">
        User
        <input
          name="name"
          autocomplete="username"
          defaultValue={login.value?.user ?? ""}
          required
        />
      </label>
      <label class="field">
        Password
        <input name="password" type="password" autocomplete="current-password" required />
      </label>
      {problem && (
        <p class="notice bad" role="alert">
          {problem}
        </p>
      )}
      <div class="buttons">
        <button class="primary">Sign in</button>
      </div>
    </Dialog>
  );
}

// The foot of the sidebar: user, theme and the list of shortcuts.
const { dataset } = document.documentElement;
dataset["theme"] = localStorage.getItem("theme") ?? "";

function switchTheme(): void {
  const system = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
  const wanted = (dataset["theme"] || system) === "dark" ? "light" : "dark";
  dataset["theme"] = wanted === system ? "" : wanted;
  localStorage.setItem("theme", dataset["theme"]);
}

const shortcuts = {
  "1 … 9": "Go to a view",
  "/": "Search",
  "j k ↓ ↑": "Move through a list",
  "→ ←": "Open or close a folder",
  n: "New key",
  e: "Edit the key",
  t: "Jump to a time",
  p: "Pause or resume changes",
  "Ctrl Enter": "Confirm a dialog",
  Esc: "Leave a field or dialog",
};

function Preferences({ user }: { user: string }) {
  const [showsHelp, setShowsHelp] = useState(false);
  const close = (): void => setShowsHelp(false);
  return (
    <div class="preferences">
      {user !== "" && (
        <small>
          Signed in as <b>{user}</b>
        </small>
      )}
      {login.value && (
        <button class="quiet" onClick={() => location.reload()}>
          Sign out
        </button>
      )}
      <button class="quiet" onClick={switchTheme}>
        Theme
      </button>
      <button class="quiet" aria-keyshortcuts="?" onClick={() => setShowsHelp(true)}>
        Shortcuts
      </button>
      {showsHelp && (
        <Dialog title="Keyboard shortcuts" onCancel={close} onSubmit={close}>
          <dl class="pairs">
            {Object.entries(shortcuts).map(([keys, effect]) => (
              <>
                <dt>
                  <kbd>{keys}</kbd>
                </dt>
                <dd>{effect}</dd>
              </>
            ))}
          </dl>
          <div class="buttons">
            <button class="primary">Close</button>
          </div>
        </Dialog>
      )}
    </div>
  );
}
