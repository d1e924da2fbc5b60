// What follows a release: its delivery, and the offer to undo it.
import { Action } from "./action-dialog.tsx";
import { Icon } from "./basics.tsx";
import { Delivery } from "./delivery.tsx";

/** A release can change secrets and a schema too, so no prefix narrows it. */
const selection = { prefix: "" };

interface ReleasedProps {
  readonly verb: string;
  readonly revision: number;
  /** Without it, no undo is offered. */
  readonly onUndone: (() => void) | undefined;
}

export function Released({ verb, revision, onUndone }: ReleasedProps) {
  return (
    <Delivery key={revision} selection={selection} revision={revision}>
      <p class="notice good row">
        <span class="grow">
          {verb} in revision {revision}.
        </span>
        {onUndone && (
          <Action
            action="undo"
            args={{ selection, revision }}
            title={`Undo revision ${revision}`}
            onDone={onUndone}
          >
            <Icon name="undo" />
            Undo
          </Action>
        )}
      </p>
    </Delivery>
  );
}
