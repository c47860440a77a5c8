/** The state of the terminal drawer, which has one tab for each shell. */
import { batch, signal, type Signal } from '@preact/signals';
import type { Phase, TaskSummary } from '../../protocol/picture.js';
import { nameOfTask, nodes } from '../link/cluster.js';

export type ShellState = { is: 'starting' | 'open' } | { is: 'exited'; code: number } | { is: 'failed'; why: string };

/** The task that a shell runs in. The names are stored too, since a tab may outlive its task. */
export interface Target {
  taskId: string;
  serviceId: string;
  name: string;
  node: string;
}

/**
 * Includes `starting`: a task is in that phase until its health check passes, which is when users most need a shell.
 */
const WITH_CONTAINER: readonly Phase[] = ['running', 'unready', 'starting'];

export const mayHaveShell = ({ phase }: TaskSummary): boolean => WITH_CONTAINER.includes(phase);

export const targetOf = (task: TaskSummary): Target => ({
  taskId: task.id,
  serviceId: task.serviceId,
  name: nameOfTask(task),
  node: nodes.get(task.nodeId)?.name ?? task.nodeId,
});

export interface ShellTab extends Target {
  id: number;
  state: Signal<ShellState>;
}

export const shells = signal<readonly ShellTab[]>([]);
export const current = signal<ShellTab | undefined>(undefined);
export const isMinimised = signal(false);

let lastId = 0;

/** Opens a new tab. If `replaced` is given, the new tab takes its position. */
export function openShell(target: Target, replaced?: ShellTab): void {
  const tab: ShellTab = { ...target, id: ++lastId, state: signal({ is: 'starting' }) };
  batch(() => {
    shells.value = replaced ? shells.value.map((each) => (each === replaced ? tab : each)) : [...shells.value, tab];
    show(tab);
  });
}

export function show(tab: ShellTab): void {
  batch(() => {
    current.value = tab;
    isMinimised.value = false;
  });
}

export function closeShell(tab: ShellTab): void {
  const index = shells.value.indexOf(tab);
  batch(() => {
    shells.value = shells.value.filter((each) => each !== tab);
    if (current.value === tab) current.value = shells.value[index] ?? shells.value.at(-1);
  });
}
