/**
 * Runs the plan of an upgrade node by node, and rolls back a node that is unhealthy with the new build. The swarm's
 * feature level is the lowest level that its managers support. It never falls, so it can make the rollback of a manager
 * impossible.
 */
import { must } from '../../../lib/assert.js';
import type { Millis } from '../../../lib/clock.js';
import { hasCode, swarmError, type SwarmError } from '../../../lib/errors.js';
import { nodeName } from '../../../model/node/name.js';
import type { Installer } from '../installer/requests.js';
import type { Release } from '../release.js';
import {
  expected,
  oneByOne,
  patientView,
  PATIENCE_MS,
  STEADY_MS,
  type RollingContext,
  type Work,
} from '../rolling/round.js';
import { managersOf, type SwarmView } from '../view.js';
import { untilHealthy } from '../wait.js';
import { problemAfterRestart } from '../node-health.js';
import type { Plan, Step } from './plan.js';

export interface Upgrade extends RollingContext {
  plan: Plan;
  /** The new package, in base64. */
  archive: string;
  /** Keyed by node id. */
  hosts: ReadonlyMap<string, Installer>;
}

const AGAIN = 'Run this command again to continue.';

/** Throws UPGRADE_STOPPED. */
export const carryOut = (upgrade: Upgrade): Promise<void> =>
  oneByOne(upgrade, upgrade.plan.steps, (step) => new NodeUpgrade(upgrade, step));

const stopped = ({ node }: Step, why: string, left: string): SwarmError =>
  swarmError('UPGRADE_STOPPED', { node: nodeName(node), why, left });

class NodeUpgrade implements Work {
  readonly #upgrade: Upgrade;
  readonly #step: Step;
  readonly #target: Release;
  readonly #host: Installer;
  readonly #unlockKey: string;

  constructor(upgrade: Upgrade, step: Step) {
    this.#upgrade = upgrade;
    this.#step = step;
    this.#target = upgrade.plan.target;
    this.#host = must(upgrade.hosts.get(step.node.id), 'the host of a step');
    this.#unlockKey = step.node.manager_status ? upgrade.unlockKey : '';
  }

  refused(why: string): SwarmError {
    return stopped(this.#step, why, `It was not changed. ${AGAIN}`);
  }

  async run(view: SwarmView): Promise<void> {
    const needsRestart = await this.#prepare().catch((error: unknown) => {
      throw stopped(this.#step, expected(error), `Its swarmd was not restarted. ${AGAIN}`);
    });
    try {
      if (needsRestart) await this.#restart(view);
      const trouble = await this.#problemAfterRestart(this.#target.build, this.#upgrade.timeout);
      if (trouble !== undefined)
        throw stopped(this.#step, `with ${this.#target.build}, ${trouble}`, await this.#undo(view));
      await this.#host.adopt(this.#target.build);
      await this.#host.finish();
      this.#say(`healthy with ${this.#target.build}`);
    } catch (error) {
      if (hasCode(error, 'UPGRADE_STOPPED')) throw error;
      throw stopped(this.#step, expected(error), `"swarm node ls" shows how it is. ${AGAIN}`);
    }
  }

  /** Puts the old and the new build on the host. Returns whether the host's daemon must restart. */
  async #prepare(): Promise<boolean> {
    const { node, from, oldFilesOn } = this.#step;
    const status = await this.#host.status();
    if (status?.version === this.#target.build) return status.state === 'locked';
    this.#say(`installing ${this.#target.build} beside ${from.build}`);
    const build = await this.#host.unpack(this.#upgrade.archive);
    if (build !== this.#target.build)
      throw swarmError('PACKAGE_INVALID', { what: 'this', why: `its swarmd calls itself ${build}` });
    const donor = oldFilesOn === node.id ? undefined : this.#upgrade.hosts.get(oldFilesOn ?? '');
    if (donor) await this.#host.unpack(await donor.pack(from.build));
    return true;
  }

  /**
   * The installer may roll back at once: a daemon that exits before it opens its socket is unlikely to have reported
   * its feature level. `#verifyRollback` checks that.
   */
  async #restart(view: SwarmView): Promise<void> {
    const { from, oldFilesOn } = this.#step;
    const goesBack = oldFilesOn !== undefined && mayGoBack(this.#step, this.#target, view);
    this.#say('restarting swarmd');
    const request = { from, to: this.#target.build, mayGoBack: goesBack, unlockKey: this.#unlockKey };
    const failure = await this.#host.switchTo(request);
    if (failure !== '') throw stopped(this.#step, failure, await (goesBack ? this.#afterReturn() : this.#stay()));
  }

  /** Rolls back to the old build if that is allowed. Returns the message for the user. */
  async #undo(before: SwarmView): Promise<string> {
    const now = await patientView(this.#upgrade);
    const may = now ? mayGoBack(this.#step, this.#target, now) : mayGoBackUnseen(this.#step, this.#target, before);
    if (!may || this.#step.oldFilesOn === undefined) return this.#stay();
    this.#say(`rolling back to ${this.#step.from.build}`);
    await this.#host.goBack({ unlockKey: this.#unlockKey });
    return this.#afterReturn();
  }

  async #afterReturn(): Promise<string> {
    const { node, from } = this.#step;
    // The new daemon may have raised the feature level just before it stopped.
    const level = node.manager_status ? ((await patientView(this.#upgrade))?.level ?? 0) : 0;
    if (level > from.level) {
      const request = { from, to: this.#target.build, mayGoBack: false, unlockKey: this.#unlockKey };
      await this.#host.switchTo(request);
      return this.#stay();
    }
    // A short timeout from the user is meant for the new build only, so the old build gets at least the default.
    const trouble = await this.#problemAfterRestart(from.build, Math.max(PATIENCE_MS, this.#upgrade.timeout));
    if (trouble !== undefined) return `It is back on ${from.build}, but ${trouble}. "swarm check" there shows more.`;
    return `It is back on ${from.build}, and healthy. Fix the cause, and run this command again to continue.`;
  }

  /**
   * Also makes the new build the host's `swarm` command, since the old command's `restart-daemon` would bring the old
   * build back.
   */
  async #stay(): Promise<string> {
    await this.#host.adopt(this.#target.build);
    const { from, oldFilesOn } = this.#step;
    const why =
      oldFilesOn === undefined
        ? `neither it nor a manager has the files of ${from.build}`
        : `it is a manager, and the swarm's feature level may have risen above that of ${from.build}`;
    return `It stays on ${this.#target.build}, because ${why}. Its containers keep running.
The log of its swarmd shows the cause. Fix that, or take a package without the fault, and run this command again.
While no manager answers, install that package there by hand, and run "swarm restart-daemon".
To take the whole swarm back, restore the backup from before the upgrade: see "Downgrade" in docs/guides/upgrades.md.`;
  }

  /** Waits until the node is healthy with a build. Returns the problem if it is not healthy by the timeout. */
  #problemAfterRestart(build: string, timeout: Millis): Promise<string | undefined> {
    const { clock, view } = this.#upgrade;
    const before = this.#step.node;
    const look = async (): Promise<string | undefined> => {
      const status = await this.#host.status();
      if (!status) return 'its swarmd does not answer';
      const node = (await view()).nodes.find(({ id }) => id === before.id);
      return node ? problemAfterRestart(build, status, node, before) : 'it was removed from the swarm';
    };
    this.#say('waiting until it is healthy');
    return untilHealthy(clock, look, { timeout, steady: STEADY_MS });
  }

  #say(text: string): void {
    this.#upgrade.say(`${nodeName(this.#step.node)}: ${text}`);
  }
}

/**
 * Returns the feature level that the swarm has, or is about to get: the lowest level that its managers have reported.
 */
function levelOf(view: SwarmView, target: Release, upgraded?: string): number {
  // The build is checked too, since a manager of 0.1.0 passes on a node's version, but not its level.
  const levels = managersOf(view).map(({ id, description }) =>
    id === upgraded || description?.swarm_version === target.build ? target.level : (description?.feature_level ?? 0),
  );
  return Math.max(view.level, Math.min(...levels));
}

/** Whether a node may be downgraded. A manager must never run below the swarm's feature level. */
const mayGoBack = ({ node, from }: Step, target: Release, view: SwarmView): boolean =>
  !node.manager_status || levelOf(view, target) <= from.level;

/**
 * For when no manager responds. `view` is from before the restart, so assume that the node has reported its new level
 * since.
 */
const mayGoBackUnseen = ({ node, from }: Step, target: Release, view: SwarmView): boolean =>
  !node.manager_status || levelOf(view, target, node.id) <= from.level;
