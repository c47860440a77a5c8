import { signal } from '@preact/signals';

/**
 * The state that two parts of the Timeline view share: the marks on its time axis, and the list of events below them.
 * It says which rows of the list are hovered, and which are expanded. All values are row ids.
 */
export class TimelineSelection {
  readonly hovered = signal<readonly string[]>([]);
  readonly expanded = signal<ReadonlySet<string>>(new Set());
  /** The row that the list should scroll to. */
  readonly scrollTarget = signal<string | undefined>(undefined);

  setExpanded(id: string, isExpanded: boolean): void {
    const others = [...this.expanded.value].filter((other) => other !== id);
    this.expanded.value = new Set(isExpanded ? [...others, id] : others);
  }

  reveal(id: string): void {
    this.setExpanded(id, true);
    this.scrollTarget.value = id;
  }
}
