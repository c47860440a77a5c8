import { signal } from '@preact/signals';

/**
 * The state that the timeline's lanes and its event list share: which rows are hovered, and which are expanded. All
 * values are row ids.
 */
export class Attention {
  readonly pointed = signal<readonly string[]>([]);
  readonly open = signal<ReadonlySet<string>>(new Set());
  /** The row that the list should scroll to. */
  readonly wanted = signal<string | undefined>(undefined);

  setOpen(id: string, isOpen: boolean): void {
    const others = [...this.open.value].filter((each) => each !== id);
    this.open.value = new Set(isOpen ? [...others, id] : others);
  }

  reveal(id: string): void {
    this.setOpen(id, true);
    this.wanted.value = id;
  }
}
