import { signal } from '@preact/signals';

/** Whether the finder (the Ctrl-K command palette) is open. */
export const isFinderOpen = signal(false);
