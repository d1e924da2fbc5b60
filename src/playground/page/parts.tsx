// Small pieces that several panels use.
import { batch } from "@preact/signals";
import type { ComponentChildren } from "preact";
import type { Player } from "../player.ts";
import type { Panel } from "../scenes/index.ts";

export interface Props {
  readonly player: Player;
}

interface CardProps extends Props {
  readonly name: Panel | "events";
  readonly title: string;
  readonly aside?: ComponentChildren;
  readonly children: ComponentChildren;
}

/** A panel. It is highlighted while a scene talks about it. */
export function Card({ player, name, title, aside, children }: CardProps) {
  const isFocus = player.step.value?.panel === name;
  return (
    <section class={classes("card", name, isFocus && "focus")} aria-label={title}>
      <div class="card-head">
        <h2>{title}</h2>
        <span>{aside}</span>
      </div>
      {children}
    </section>
  );
}

export const Scroll = ({ label, children }: { label: string; children: ComponentChildren }) => (
  <div class="scroll" tabIndex={0} role="group" aria-label={label}>
    {children}
  </div>
);

/** Each pair is a sample's class and its meaning. */
export const Legend = ({ items }: { items: Record<string, string> }) => (
  <ul class="legend">
    {Object.entries(items).map(([sample, meaning]) => (
      <li>
        <i class={sample} />
        {meaning}
      </li>
    ))}
  </ul>
);

/** Opens an address again, even if the browser is already there. */
export function go(player: Player, address: string): void {
  if (location.hash !== `#${address}`) history.pushState(null, "", `#${address}`);
  batch(() => player.open(address));
}

export const classes = (...names: (string | false)[]): string => names.filter(Boolean).join(" ");
export const seconds = (ms: number): string => `${(Math.ceil(ms) / 1000).toFixed(3)} s`;
export const termClass = (term: number): string => `term-${term % 4}`;
