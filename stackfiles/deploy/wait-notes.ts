/** Collects the warnings that managers and engines have recorded about the services that a command waits for. */
import { emptyObserved, type Observed } from '../../model/convergence/observed.js';
import { nodeName } from '../../model/node/name.js';
import { isTerminal } from '../../model/task/state.js';
import { engineWarnings } from '../../model/warnings/engine.js';
import { stopSignalWarnings } from '../../model/warnings/stop-signal.js';
import type { Task } from '../../proto/types.js';

export class WaitNotes {
  #last = emptyObserved();
  /** The ids of the tasks that were already in a terminal state when the wait began. */
  #past: ReadonlySet<string> | undefined;

  see(seen: Observed): void {
    this.#last = seen;
    this.#past ??= new Set(tasksIn(seen).flatMap(({ id, status }) => (isTerminal(status.state) ? id : [])));
  }

  warnings(): string[] {
    const { services, nodes } = this.#last;
    const tasks = tasksIn(this.#last);
    const ofZones = new Set([...services.values()].flatMap(({ zone_warning }) => zone_warning || []));
    const ofEngines = engineWarnings(tasks, (id) => {
      const node = nodes.get(id);
      return node ? nodeName(node) : id;
    });
    return [...ofZones, ...ofEngines, ...stopSignalWarnings(tasks.filter(({ id }) => !this.#past?.has(id)))];
  }
}

const tasksIn = ({ tasks }: Observed): Task[] => [...tasks.values()].flatMap((ofService) => [...ofService.values()]);
