/**
 * A cluster whose user makes the ordinary mistakes with a database's directory.
 *
 * 1. The stack is deployed from a folder of the first host.
 * 2. The user goes through stories. In most worlds, faults come in between.
 * 3. The faults end. With the advice of `status`, all services must run.
 */
import type { Millis } from '../../../lib/clock.js';
import { rule } from '../../context.js';
import { deriveKeysAtOnce } from '../data/real-time.js';
import type { Run } from '../run.js';
import { TARGET } from './project.js';
import { followAdvice, recover } from './recovery.js';
import { Site } from './site.js';
import { STORIES } from './stories.js';
import { User } from './user.js';

/** Between two writes of a server. */
const TICK: Millis = 500;

export class DirectoryWorld {
  readonly #run: Run;
  readonly #site: Site;
  readonly #user: User;

  constructor(run: Run) {
    this.#run = run;
    this.#site = new Site(run);
    this.#user = new User(this.#site);
  }

  get counts(): Record<string, number> {
    const { ledger, hostAdmin } = this.#site;
    return { ...ledger.counts, recoveries: hostAdmin.counts.recoveries, ...this.#user.counts };
  }

  async run(seconds: number): Promise<void> {
    const site = this.#site;
    const cleanups = [deriveKeysAtOnce(), site.mountProject(), () => site.calls.release()];
    const state = { isOver: false };
    site.around.trace(`setup: ${JSON.stringify(site.setup)}`);
    site.cluster.found(site.setup.defaults);
    this.#play(seconds).then(
      () => (state.isOver = true),
      (error: unknown) => site.around.onFatal('user', error),
    );
    try {
      while (!state.isOver) {
        await this.#run.advance(TICK);
        await site.hostAdmin.whileTimeStands();
        for (const server of site.servers) site.ledger.confirmWrite(server);
      }
    } finally {
      for (const cleanUp of cleanups) cleanUp();
    }
  }

  async #play(seconds: number): Promise<void> {
    const site = this.#site;
    await this.#deployStack();
    const end = this.#run.now + seconds * 1000;
    await Promise.all([this.#runStories(end), site.setup.hasFaults && this.#injectFaults(end)]);
    site.around.trace('no more faults');
    site.faults.end();
    await recover(site, this.#user);
  }

  async #deployStack(): Promise<void> {
    const [site, user] = [this.#site, this.#user];
    await site.wait(2_000);
    const spec = { name: TARGET, address: '/vault', credentials: { password: 'secret' } };
    await user.terminal.standIn(`volume target create ${TARGET}`, ({ cluster }) =>
      cluster.createBackupTarget({ spec, recovery_key: 'the recovery key of a simulation' }),
    );
    site.hostAdmin.backUpManagers();
    await site.wait(TICK);
    const { output } = await user.deploy();
    rule(await site.waitUntil(60_000, () => site.servers.length > 0), 'the stack starts', () => output);
    await site.wait(2_000);
  }
  async #runStories(end: Millis): Promise<void> {
    const site = this.#site;
    const { dice, trace } = site.around;
    while (this.#run.now < end) {
      await site.waitUntil(30_000, () => site.cluster.leader !== undefined);
      const story = dice.pick(STORIES);
      trace(`story: ${story.name}`);
      await story(site, this.#user);
      await site.wait(300, 3_000, 6_000);
      if (dice.chance(600)) await followAdvice(site, this.#user);
    }
  }
  async #injectFaults(end: Millis): Promise<void> {
    while (this.#run.now < end) {
      await this.#site.wait(500, 5_000, 10_000, 15_000);
      this.#site.faults.strike();
    }
  }
}
