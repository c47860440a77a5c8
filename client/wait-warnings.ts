/**
 * Collects the warnings that managers and engines have recorded about the services that a command waits for.
 * `ObservedState` is the command's copy of these services, their tasks and the nodes.
 */
import type { ClusterAccess } from '../model/cluster-access.js';
import { createObservedState, type ObservedState } from '../model/convergence/observed.js';
import { getNodeName } from '../model/node/name.js';
import { isTerminal } from '../model/task/state.js';
import { listEngineWarnings } from '../model/warnings/engine.js';
import { listStopSignalWarnings } from '../model/warnings/stop-signal.js';
import type { Task } from '../proto/types.js';

export class WaitWarningCollector {
  #latest = createObservedState();
  /** The ids of the tasks that were already in a terminal state when the wait began. */
  #alreadyTerminalIds: ReadonlySet<string> | undefined;

  observe(observed: ObservedState): void {
    this.#latest = observed;
    this.#alreadyTerminalIds ??= new Set(
      listAllTasks(observed).flatMap(({ id, status }) => (isTerminal(status.state) ? id : [])),
    );
  }

  async listWarnings(access: ClusterAccess<'findImageVolumes'>): Promise<string[]> {
    const { nodes } = this.#latest;
    const tasks = listAllTasks(this.#latest);
    const fromEngines = listEngineWarnings(tasks, (id) => {
      const node = nodes.get(id);
      return node ? getNodeName(node) : id;
    });
    const stopped = tasks.filter(({ id }) => !this.#alreadyTerminalIds?.has(id));
    return [...fromEngines, ...(await listStopSignalWarnings(stopped, access))];
  }
}

const listAllTasks = ({ tasks }: ObservedState): Task[] =>
  [...tasks.values()].flatMap((serviceTasks) => [...serviceTasks.values()]);
