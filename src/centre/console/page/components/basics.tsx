// Small components that every view uses.
import type { ComponentChildren } from "preact";
import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Commands } from "../../../values/index.ts";
import { type Loaded, refresh } from "../loading.ts";
import { linkTo } from "../route.ts";
import { VisibleEnds } from "./spaces.tsx";
import { announceError } from "./toast.tsx";

interface Parent {
  readonly children?: ComponentChildren;
}

export const counted = (count: number, noun: string): string =>
  `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;

const icons = {
  applications: "M3 3h6v6H3zM11 3h6v6h-6zM3 11h6v6H3zM11 11h6v6h-6z",
  changes: "M2 10h4l2-6 4 12 2-6h4",
  keys: "M9 11a3.5 3.5 0 1 0 .01.01L17 3M14 6l3 3",
  deleted: "M3 6h14M8 6V3h4v3M5 6l1 11h8l1-11",
  compare: "M3 4h5v12H3zM12 4h5v12h-5z",
  requests: "M4 3h12v14H4zM7 10l2 2 4-4",
  services:
    "M10 3a2 2 0 1 0 .01 0M4 13a2 2 0 1 0 .01 0M16 13a2 2 0 1 0 .01 0M9 7l-4 6M11 7l4 6M6 15h8",
  leases: "M10 3a7 7 0 1 0 .01 0M10 6v4l3 2",
  access: "M10 3a3 3 0 1 0 .01 0M4 17c0-7 12-7 12 0",
  cluster: "M3 3h14v6H3zM3 11h14v6H3zM6 6h1M6 14h1",
  charts: "M3 3v14h14M6 12l3-4 3 3 4-6",
  traffic: "M3 7h13l-3-3M17 13H4l3 3",
  play: "M6 4l10 6-10 6z",
  pause: "M7 4v12M13 4v12",
  undo: "M7 4 3 8l4 4M3 8h9a4 4 0 0 1 0 8h-2",
  edit: "M3 17l1-4L14 3l3 3L7 16zM12 5l3 3",
  chevron: "M8 5l5 5-5 5",
};

export const Icon = ({ name }: { name: keyof typeof icons }) => (
  <svg class="icon" viewBox="0 0 20 20" aria-hidden="true">
    <path d={icons[name]} />
  </svg>
);

export const Heading = ({ title, hint, children }: Parent & { title: string; hint: string }) => (
  <div class="heading row">
    <div class="grow">
      <h1>{title}</h1>
      <p class="muted hint">{hint}</p>
    </div>
    <div class="row">{children}</div>
  </div>
);

/** A key with a space at its end must not look like the key without it. */
export const KeyName = ({ name }: { name: string }) => (
  <span class="key">
    <VisibleEnds text={name} showsStart />
  </span>
);

export const KeyLink = ({ name }: { name: string }) => (
  <a class="key" href={linkTo("keys", { key: name })}>
    <VisibleEnds text={name} showsStart />
  </a>
);

/** Shows "Loading" or the error while a call has no response. */
export function Pending({ data, error }: Omit<Loaded<unknown>, "isLoading">) {
  if (error === undefined) return data === undefined ? <p class="empty">Loading…</p> : null;
  return (
    <p class="notice bad row" role="alert">
      <span class="grow">{error}</span>
      <button type="button" onClick={refresh}>
        Try again
      </button>
    </p>
  );
}

/** A button that is replaced by the next page of a list when it is pressed. */
export function More({ label, children }: Parent & { label: string }) {
  const [isOpen, setOpen] = useState(false);
  return isOpen ? (
    <>{children}</>
  ) : (
    <button type="button" class="more" data-stop onClick={() => setOpen(true)}>
      {label}
    </button>
  );
}

export const Choice = <Option extends string>(props: {
  label: string;
  options: readonly Option[];
  chosen: Option;
  onChoice: (option: Option) => void;
}) => (
  <div class="choice" role="group" aria-label={props.label}>
    {props.options.map((option) => (
      <button
        type="button"
        aria-pressed={option === props.chosen}
        onClick={() => props.onChoice(option)}
      >
        {option}
      </button>
    ))}
  </div>
);

/** A modal form. Escape calls `onCancel`, which decides whether it closes. */
export function Dialog({
  title,
  onCancel,
  onSubmit,
  children,
}: Parent & { title: string; onCancel?: () => void; onSubmit: (form: FormData) => unknown }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const titleId = useId();
  useLayoutEffect(() => {
    const element = dialog.current!;
    element.showModal();
    return () => element.close();
  }, []);
  return (
    <dialog
      ref={dialog}
      aria-labelledby={titleId}
      onCancel={(event) => {
        // A file input also fires "cancel", when its picker is closed.
        if (event.target !== event.currentTarget) return;
        event.preventDefault();
        onCancel?.();
      }}
      // Browsers close a dialog at the second Escape, even if the cancel event is prevented.
      onClose={({ currentTarget }) => currentTarget.isConnected && currentTarget.showModal()}
    >
      <form
        class="stack"
        onSubmit={(event) => {
          event.preventDefault();
          onSubmit(new FormData(event.currentTarget));
        }}
        onKeyDown={({ key, ctrlKey, metaKey, currentTarget }) => {
          if (key === "Enter" && (ctrlKey || metaKey))
            currentTarget.querySelector<HTMLElement>(".primary:not([type=button])")?.click();
        }}
      >
        <h2 id={titleId}>{title}</h2>
        {children}
      </form>
    </dialog>
  );
}

/** The same request for etcdctl, curl or TypeScript. */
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
