/**
 * A cluster whose stack has a database with a standby, backups and backup sets.
 *
 * 1. The stack is deployed, and must become protected.
 * 2. A user goes through stories. In most worlds, other commands and faults come in between.
 * 3. The faults end. With the advice of `status`, the stack must serve and be protected again.
 * 4. A switchover and a new backup prove that.
 */
import type { Millis } from '../../../lib/clock.js';
import { rule } from '../../context.js';
import type { Run } from '../run.js';
import { Admin } from '../users/admin.js';
import { endRecoveries, followAdvice } from './advice.js';
import { anyCommand } from './commands.js';
import { deriveKeysAtOnce } from './real-time.js';
import { Site } from './site.js';
import { DB, FILES, STACK, TARGET } from './stack.js';
import { longOutage, STORIES, strandPrimary } from './stories.js';
import { User } from './user.js';
import { writeEverywhere } from './writers.js';

/** Between two writes of a client. */
const TICK: Millis = 500;
/** A deploy that makes no progress fails after ten minutes. */
const PATIENCE: Millis = 15 * 60_000;

export class DataWorld {
  readonly #run: Run;
  readonly #site: Site;
  readonly #user: User;

  constructor(run: Run) {
    this.#run = run;
    this.#site = new Site(run);
    this.#user = new User(this.#site);
  }

  get counts(): Record<string, number> {
    const { consents, servers, calls, hostAdmin, slowness } = this.#site;
    const { base, dump, set } = calls.vault.counts;
    const backups = { 'base backups': base, dumps: dump, sets: set, 'WAL parts': calls.archive.counts.parts };
    const parts = [this.#site.ledgerOf(DB), consents, servers, hostAdmin, slowness, this.#user];
    return parts.reduce((all, { counts }) => ({ ...all, ...counts }), backups);
  }

  async run(seconds: number): Promise<void> {
    const site = this.#site;
    const undo = deriveKeysAtOnce();
    const state = { isOver: false };
    site.around.trace(`setup: ${JSON.stringify(site.setup)}`);
    site.cluster.found();
    this.#play(seconds).then(
      () => (state.isOver = true),
      (error: unknown) => site.around.onFatal('user', error),
    );
    try {
      while (!state.isOver) {
        await this.#run.advance(TICK);
        await site.hostAdmin.whileTimeStands();
        site.slowness.look();
        site.contacts.look();
        site.consents.look();
        writeEverywhere(site);
        site.names.look();
      }
    } finally {
      undo();
      site.calls.release();
    }
  }

  async #play(seconds: number): Promise<void> {
    const [site, user] = [this.#site, this.#user];
    const { trace } = site.around;
    await this.#begin();
    if (!site.setup.hasStandby && site.setup.volumes.includes(FILES)) await strandPrimary(site, user);
    if (site.setup.onLoss === 'restore') await longOutage(site, user);
    const end = this.#run.now + seconds * 1000;
    await Promise.all([this.#tellStories(end), site.setup.isDisturbed && this.#disturb(end)]);
    trace('no more faults');
    site.faults.end();
    await this.#healUntil(() => this.#succeeds(`volume backup --accept ${DB}`));
    if (site.setup.hasStandby) await this.#healUntil(() => this.#succeeds(`volume move ${DB}`));
    await site.wait(3_000);
    rule(
      await site.until(60_000, () => site.isServing),
      'the stack heals',
      () => 'it does not serve after the last switchover',
    );
  }

  async #begin(): Promise<void> {
    const [site, user] = [this.#site, this.#user];
    await site.wait(2_000);
    const spec = { name: TARGET, address: '/vault', credentials: { password: 'secret' } };
    await user.terminal.standIn(`backup-target create ${TARGET}`, ({ cluster }) =>
      cluster.createBackupTarget({ spec, recovery_key: 'the recovery key of a simulation' }),
    );
    const { output } = await user.deploy();
    rule(await site.until(60_000, () => this.#isWhole()), 'the stack starts', () => output);
    if (site.setup.hasSets) await user.run(`stack backup ${STACK}`);
    else if (site.setup.method === 'dump') await user.run(`volume backup ${DB}`);
  }
  async #tellStories(end: Millis): Promise<void> {
    const site = this.#site;
    const { dice, trace } = site.around;
    while (this.#run.now < end) {
      const story = dice.pick(STORIES);
      trace(`story: ${story.name}`);
      await story(site, this.#user);
      if (dice.chance(600)) await site.until(20_000, () => this.#isWhole());
      await site.wait(100, 2_000);
    }
  }
  async #disturb(end: Millis): Promise<void> {
    const site = this.#site;
    while (this.#run.now < end) {
      await site.wait(100, 2_000, 5_000, 15_000);
      if (site.around.dice.chance(650)) site.faults.strike();
      else await this.#user.run(anyCommand(site));
    }
  }

  /** The user undoes what the stories have left, and for the data follows only `status`. */
  async #healUntil(isProven: () => Promise<boolean>): Promise<void> {
    const [site, user] = [this.#site, this.#user];
    const { cluster, around, hostAdmin } = site;
    const admin = new Admin(cluster, around);
    for (const deadline = this.#run.now + PATIENCE; !(this.#isWhole() && (await isProven()));) {
      for (const host of cluster.hosts) await hostAdmin.join(host);
      if (cluster.hosts.length === cluster.members.length) hostAdmin.repair();
      if (cluster.leader?.manager) admin.repair(cluster.leader.manager);
      endRecoveries(site, user);
      await site.wait(3_000);
      if (!(await site.until(5_000, () => this.#isWhole()))) {
        await user.addManagers();
        await user.deploy();
        await user.run(`stack start --detach ${STACK}`);
        await site.until(20_000, () => this.#isWhole());
      }
      const screen = await user.status();
      rule(this.#run.now < deadline, 'the stack heals', () => screen);
      await followAdvice(site, user, screen);
    }
  }
  async #succeeds(line: string): Promise<boolean> {
    return (await this.#user.run(line)).answer === 'done';
  }
  #isWhole(): boolean {
    const { isServing, isProtected, setup } = this.#site;
    return isServing && (isProtected || !setup.hasStandby);
  }
}
