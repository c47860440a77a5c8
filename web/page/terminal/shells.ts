/** The state of the terminal drawer, which has one tab for each shell. */
import { batch, signal, type Signal } from '@preact/signals';
import type { TaskDisplayPhase, TaskSummary } from '../../protocol/picture.js';
import { formatTaskName, nodes } from '../link/cluster.js';

export type ShellState = { is: 'starting' | 'open' } | { is: 'exited'; code: number } | { is: 'failed'; why: string };

/** The task that a shell runs in. The names are stored too, since a tab may outlive its task. */
export interface ShellTarget {
  taskId: string;
  serviceId: string;
  name: string;
  node: string;
}

/**
 * Includes `starting`: a task is in that phase until its health check passes, which is when users most need a shell.
 */
const PHASES_WITH_CONTAINER: readonly TaskDisplayPhase[] = ['running', 'unready', 'starting'];

export const canOpenShell = ({ phase }: TaskSummary): boolean => PHASES_WITH_CONTAINER.includes(phase);

export const toShellTarget = (task: TaskSummary): ShellTarget => ({
  taskId: task.id,
  serviceId: task.serviceId,
  name: formatTaskName(task),
  node: nodes.get(task.nodeId)?.name ?? task.nodeId,
});

export interface ShellTab extends ShellTarget {
  id: number;
  state: Signal<ShellState>;
}

export const shellTabs = signal<readonly ShellTab[]>([]);
export const currentTab = signal<ShellTab | undefined>(undefined);
export const isMinimised = signal(false);

let lastId = 0;

/** Opens a new tab. If `replaced` is given, the new tab takes its position. */
export function openShell(target: ShellTarget, replaced?: ShellTab): void {
  const tab: ShellTab = { ...target, id: ++lastId, state: signal({ is: 'starting' }) };
  batch(() => {
    shellTabs.value = replaced
      ? shellTabs.value.map((other) => (other === replaced ? tab : other))
      : [...shellTabs.value, tab];
    showTab(tab);
  });
}

export function showTab(tab: ShellTab): void {
  batch(() => {
    currentTab.value = tab;
    isMinimised.value = false;
  });
}

export function closeShell(tab: ShellTab): void {
  const index = shellTabs.value.indexOf(tab);
  batch(() => {
    shellTabs.value = shellTabs.value.filter((other) => other !== tab);
    if (currentTab.value === tab) currentTab.value = shellTabs.value[index] ?? shellTabs.value.at(-1);
  });
}
