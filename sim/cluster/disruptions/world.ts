/**
 * A cluster whose user deploys, drains, reboots, moves and backs up, while clients watch each service.
 *
 * 1. A stack is deployed.
 * 2. The user takes one action after the other. All serves again after each.
 * 3. In some worlds a host is lost, and the user follows the advice of `status`.
 */
import type { Millis } from '../../../lib/clock.js';
import { LATEST_DEFAULTS } from '../../../model/defaults.js';
import { rule } from '../../context.js';
import { deriveKeysAtOnce } from '../data/real-time.js';
import type { Run } from '../run.js';
import { ACTIONS, finishAction, loseHost } from './actions.js';
import { createProjectFolder } from './project.js';
import { DisruptionSite } from './site.js';
import { TARGET } from './stack.js';
import { DEPLOY, SimulatedUser } from './user.js';

/** Clients also look whenever a container starts or ends, and whenever a node gets records. */
const TICK: Millis = 250;
/** An action counts as this much of the seed's time, however long it takes. */
const SECONDS_PER_ACTION = 30;

export class DisruptionWorld {
  readonly #run: Run;
  readonly #site: DisruptionSite;
  readonly #user: SimulatedUser;

  constructor(run: Run) {
    this.#run = run;
    this.#site = new DisruptionSite(run);
    this.#user = new SimulatedUser(this.#site);
  }

  get counts(): Record<string, number> {
    return { ...this.#site.clients.counts, ...this.#user.counts };
  }

  async run(seconds: number): Promise<void> {
    const site = this.#site;
    const project = createProjectFolder();
    const cleanups = [deriveKeysAtOnce(), () => project.remove(), () => site.calls.release()];
    const state = { isOver: false };
    this.#user.cwd = project.path;
    site.around.trace(`setup: ${JSON.stringify(site.setup)}`);
    site.cluster.found(LATEST_DEFAULTS);
    this.#play(seconds).then(
      () => (state.isOver = true),
      (error: unknown) => site.around.onFatal('user', error),
    );
    try {
      while (!state.isOver) {
        await this.#run.advance(TICK);
        site.clients.check();
      }
    } finally {
      for (const cleanUp of cleanups) cleanUp();
    }
  }

  async #play(seconds: number): Promise<void> {
    const [site, user] = [this.#site, this.#user];
    const { dice, trace } = site.around;
    await this.#deployStack();
    for (let time = 0; time < seconds; time += SECONDS_PER_ACTION) {
      const action = dice.pick(ACTIONS);
      trace(`action: ${action.name}`);
      await action(site, user);
      await finishAction(site, user);
    }
    if (dice.chance(200)) await loseHost(site, user);
  }

  async #deployStack(): Promise<void> {
    const [site, user] = [this.#site, this.#user];
    await site.wait(2_000);
    const spec = { name: TARGET, address: '/vault', credentials: { password: 'secret' } };
    await user.terminal.standIn(`volume target create ${TARGET}`, ({ cluster }) =>
      cluster.createBackupTarget({ spec, recovery_key: 'the recovery key of a simulation' }),
    );
    const { answer, output } = await user.run(DEPLOY);
    rule(answer === 'done', 'the stack starts', () => output);
    await finishAction(site, user);
  }
}
