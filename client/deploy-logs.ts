import { ignoreSwarmError } from '../lib/errors.js';
import type { ObservedState } from '../model/convergence/observed.js';
import { isRevisionInProgress } from '../model/revision/stack-history.js';
import { formatRehearsalStackName } from '../model/stack/backup.js';
import { isInFirstStart } from '../model/task/first-start.js';
import type { Task } from '../proto/types.js';
import type { DeployContext } from './context.js';
import { FirstStartLogs } from './first-start-logs.js';
import type { DeployState } from './follow.js';
import { watchUntil } from './watch.js';

type DeployLogContext = DeployContext<'watch' | 'serviceLogs'>;

/** Follows the slow first starts of a deploy: those of its own tasks, and those in the copy of its rehearsal. */
export class DeployLogs {
  readonly #context: DeployLogContext;
  readonly #onChange: () => void;
  readonly #logs: FirstStartLogs;
  #copyWatch: AbortController | undefined;
  #copyTasks: Task[] = [];

  /** `onChange` should show the progress again. */
  constructor(context: DeployLogContext, onChange: () => void) {
    this.#context = context;
    this.#onChange = onChange;
    this.#logs = new FirstStartLogs(context, onChange);
  }

  /** Returns the lines to show in this state. */
  update({ revision, verdicts }: Pick<DeployState, 'revision' | 'verdicts'>): string[] {
    if (revision?.upgrade_gate?.phase === 'rehearsing' && isRevisionInProgress(revision)) {
      this.#copyWatch ??= this.#watchCopy(revision.stack);
      return this.#logs.update(this.#copyTasks.map((firstStart) => ({ firstStart })));
    }
    this.#copyWatch?.abort();
    return this.#logs.update(verdicts);
  }
  readonly stop = (): void => void this.update({ revision: undefined, verdicts: [] });

  #watchCopy(stack: string): AbortController {
    const { cluster, call, clock, random } = this.#context;
    const controller = new AbortController();
    const evaluate = ({ tasks }: ObservedState): undefined => {
      this.#copyTasks = [...tasks.values()].flatMap((byId) => byId.values().find(isInFirstStart) ?? []);
      if (!controller.signal.aborted) this.#onChange();
    };
    const context = { cluster, call: { ...call, signal: controller.signal }, clock, random };
    const watching = watchUntil(context, { serviceIds: [], stack: formatRehearsalStackName(stack), evaluate });
    // The deploy's own watch reports a lost connection.
    void watching.catch(ignoreSwarmError);
    return controller;
  }
}
