/** Explains a deploy whose services wait for each other's health. Such tasks may take many minutes to fail. */
import type { DeployState } from '../../../client/follow.js';
import type { Cancel, Millis } from '../../../lib/clock.js';
import { describeCircle, findCircle } from '../../../model/convergence/circle.js';
import { hasDefault } from '../../../model/defaults.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { App } from '../../app.js';

/** Most services that merely name each other have started by then. */
const PATIENCE: Millis = 30_000;

export class CircleWatch {
  readonly #members: readonly ServiceSpec[];
  readonly stop: Cancel;
  #isDue = false;

  /** Asks the cluster only if the services form a circle. `onDue` should show the progress again. */
  static async start(app: App, deployed: readonly ServiceSpec[], onDue: () => void): Promise<CircleWatch> {
    const mayBeStuck = findCircle(deployed).length > 0 && !hasDefault(await app.cluster.getCluster({}), 'members_meet');
    return new CircleWatch(app, mayBeStuck ? deployed : [], onDue);
  }

  private constructor({ io }: App, members: readonly ServiceSpec[], onDue: () => void) {
    this.#members = members;
    const becomeDue = (): void => {
      this.#isDue = true;
      onDue();
    };
    this.stop = members.length > 0 ? io.clock.after(PATIENCE, becomeDue) : () => undefined;
  }

  listProgressNotes(state: DeployState): string[] {
    return this.#isDue ? this.#describe(state) : [];
  }
  /** Returns what the progress has not shown yet. */
  listFailureNotes(state: DeployState): string[] {
    return this.#isDue ? [] : this.#describe(state);
  }

  #describe({ names, verdicts }: DeployState): string[] {
    const circle = findCircle(this.#members.filter(({ name }) => verdicts[names.indexOf(name)]?.running === 0));
    return circle.length > 0 ? [describeCircle(circle)] : [];
  }
}
