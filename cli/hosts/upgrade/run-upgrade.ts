/**
 * Runs the plan of an upgrade node by node, and rolls back a node that is unhealthy with the new build (an exact
 * version of swarm-ts). The installer on each host unpacks the build, restarts the daemon with it (`switchTo`, undone
 * by `goBack`), makes it the host's `swarm` command (`adopt`), and ends the upgrade (`finish`).
 *
 * Each build has a feature level, a number that says which options it supports. The swarm's level is the lowest level
 * of its managers. It never falls, so it can make the rollback of a manager impossible. A `SwarmView` has the swarm's
 * level and its nodes, as a manager reports them.
 */
import { must } from '../../../lib/assert.js';
import type { Millis } from '../../../lib/clock.js';
import { hasCode, swarmError, type SwarmError } from '../../../lib/errors.js';
import { getNodeName } from '../../../model/node/name.js';
import type { Installer } from '../installer/requests.js';
import type { Release } from '../release.js';
import {
  getExpectedErrorMessage,
  runRollingSteps,
  fetchViewWithRetry,
  ELECTION_WAIT_MS,
  MIN_HEALTHY_MS,
  type RollingContext,
  type RollingStepRunner,
} from '../rolling/run-rolling.js';
import { listManagers, type SwarmView } from '../view.js';
import { pollUntilHealthy } from '../wait.js';
import { findProblemAfterRestart } from '../node-health.js';
import type { UpgradePlan, UpgradeStep } from './plan.js';

export interface UpgradeContext extends RollingContext {
  plan: UpgradePlan;
  /** The new package, in base64. */
  archive: string;
  /** Keyed by node id. */
  hosts: ReadonlyMap<string, Installer>;
}

const RETRY_HINT = 'Run this command again to continue.';

/** Throws UPGRADE_STOPPED. */
export const runUpgrade = (context: UpgradeContext): Promise<void> =>
  runRollingSteps(context, context.plan.steps, (step) => new NodeUpgrade(context, step));

const stoppedError = ({ node }: UpgradeStep, why: string, nodeState: string): SwarmError =>
  swarmError('UPGRADE_STOPPED', { node: getNodeName(node), why, left: nodeState });

class NodeUpgrade implements RollingStepRunner {
  readonly #context: UpgradeContext;
  readonly #step: UpgradeStep;
  readonly #target: Release;
  readonly #host: Installer;
  readonly #unlockKey: string;

  constructor(context: UpgradeContext, step: UpgradeStep) {
    this.#context = context;
    this.#step = step;
    this.#target = context.plan.target;
    this.#host = must(context.hosts.get(step.node.id), 'the host of a step');
    this.#unlockKey = step.node.manager_status ? context.unlockKey : '';
  }

  createRefusalError(why: string): SwarmError {
    return stoppedError(this.#step, why, `It was not changed. ${RETRY_HINT}`);
  }

  async run(view: SwarmView): Promise<void> {
    const needsRestart = await this.#prepare().catch((error: unknown) => {
      throw stoppedError(this.#step, getExpectedErrorMessage(error), `Its swarmd was not restarted. ${RETRY_HINT}`);
    });
    try {
      if (needsRestart) await this.#restart(view);
      const problem = await this.#waitUntilHealthy(this.#target.build, this.#context.timeout);
      if (problem !== undefined)
        throw stoppedError(this.#step, `with ${this.#target.build}, ${problem}`, await this.#rollBack(view));
      await this.#host.adopt(this.#target.build);
      await this.#host.finish();
      this.#report(`healthy with ${this.#target.build}`);
    } catch (error) {
      if (hasCode(error, 'UPGRADE_STOPPED')) throw error;
      throw stoppedError(this.#step, getExpectedErrorMessage(error), `"swarm node ls" shows how it is. ${RETRY_HINT}`);
    }
  }

  /**
   * Puts the old and the new build on the host. `from` is the old build, and `rollbackSourceId` is the node that has
   * its files, if any. Returns whether the host's daemon must restart. A daemon that already runs the new build
   * restarts only if it is locked (autolock).
   */
  async #prepare(): Promise<boolean> {
    const { node, from, rollbackSourceId } = this.#step;
    const status = await this.#host.status();
    if (status?.version === this.#target.build) return status.state === 'locked';
    this.#report(`installing ${this.#target.build} beside ${from.build}`);
    const build = await this.#host.unpack(this.#context.archive);
    if (build !== this.#target.build)
      throw swarmError('PACKAGE_INVALID', { what: 'this', why: `its swarmd calls itself ${build}` });
    const sourceHost = rollbackSourceId === node.id ? undefined : this.#context.hosts.get(rollbackSourceId ?? '');
    if (sourceHost) await this.#host.unpack(await sourceHost.pack(from.build));
    return true;
  }

  /**
   * Restarts the daemon with the new build. If the daemon does not start, the installer may roll back at once
   * (`mayGoBack`). That is usually safe: a daemon that exits before it opens its socket is unlikely to have raised the
   * swarm's feature level. `#verifyRollback` checks that afterwards.
   */
  async #restart(view: SwarmView): Promise<void> {
    const { from, rollbackSourceId } = this.#step;
    const canAutoRollBack = rollbackSourceId !== undefined && canRollBack(this.#step, this.#target, view);
    this.#report('restarting swarmd');
    const request = { from, to: this.#target.build, mayGoBack: canAutoRollBack, unlockKey: this.#unlockKey };
    const failure = await this.#host.switchTo(request);
    if (failure !== '')
      throw stoppedError(this.#step, failure, await (canAutoRollBack ? this.#verifyRollback() : this.#keepNewBuild()));
  }

  /** Rolls back to the old build if that is allowed. Returns the message for the user. */
  async #rollBack(before: SwarmView): Promise<string> {
    const current = await fetchViewWithRetry(this.#context);
    const isAllowed = current
      ? canRollBack(this.#step, this.#target, current)
      : canRollBackWithoutView(this.#step, this.#target, before);
    if (!isAllowed || this.#step.rollbackSourceId === undefined) return this.#keepNewBuild();
    this.#report(`rolling back to ${this.#step.from.build}`);
    await this.#host.goBack({ unlockKey: this.#unlockKey });
    return this.#verifyRollback();
  }

  async #verifyRollback(): Promise<string> {
    const { node, from } = this.#step;
    // The new daemon may have raised the feature level just before it stopped.
    const level = node.manager_status ? ((await fetchViewWithRetry(this.#context))?.level ?? 0) : 0;
    if (level > from.level) {
      const request = { from, to: this.#target.build, mayGoBack: false, unlockKey: this.#unlockKey };
      await this.#host.switchTo(request);
      return this.#keepNewBuild();
    }
    // A short timeout from the user is meant for the new build only, so the old build gets at least the default.
    const problem = await this.#waitUntilHealthy(from.build, Math.max(ELECTION_WAIT_MS, this.#context.timeout));
    if (problem !== undefined) return `It is back on ${from.build}, but ${problem}. "swarm check" there shows more.`;
    return `It is back on ${from.build}, and healthy. Fix the cause, and run this command again to continue.`;
  }

  /**
   * Leaves the node on the new build, and returns the message for the user. Also makes the new build the host's `swarm`
   * command, since the old command's `restart-daemon` would bring the old build back.
   */
  async #keepNewBuild(): Promise<string> {
    await this.#host.adopt(this.#target.build);
    const { from, rollbackSourceId } = this.#step;
    const why =
      rollbackSourceId === undefined
        ? `neither it nor a manager has the files of ${from.build}`
        : `it is a manager, and the swarm's feature level may have risen above that of ${from.build}`;
    return `It stays on ${this.#target.build}, because ${why}. Its containers keep running.
The log of its swarmd shows the cause. Fix that, or take a package without the fault, and run this command again.
While no manager answers, install that package there by hand, and run "swarm restart-daemon".
To take the whole swarm back, restore the backup from before the upgrade: see "Downgrade" in docs/guides/upgrades.md.`;
  }

  /** Waits until the node is healthy with a build. Returns the problem if it is not healthy by the timeout. */
  #waitUntilHealthy(build: string, timeout: Millis): Promise<string | undefined> {
    const { clock, fetchView } = this.#context;
    const before = this.#step.node;
    const check = async (): Promise<string | undefined> => {
      const status = await this.#host.status();
      if (!status) return 'its swarmd does not answer';
      const node = (await fetchView()).nodes.find(({ id }) => id === before.id);
      return node ? findProblemAfterRestart(build, status, node, before) : 'it was removed from the swarm';
    };
    this.#report('waiting until it is healthy');
    return pollUntilHealthy(clock, check, { timeout, minHealthyTime: MIN_HEALTHY_MS });
  }

  #report(text: string): void {
    this.#context.report(`${getNodeName(this.#step.node)}: ${text}`);
  }
}

/**
 * Returns the feature level that the swarm has, or is about to get: the lowest level that its managers have reported.
 */
function predictFeatureLevel(view: SwarmView, target: Release, upgradedNodeId?: string): number {
  const levels = listManagers(view).map(({ id, description }) =>
    id === upgradedNodeId ? target.level : (description?.feature_level ?? 0),
  );
  return Math.max(view.level, Math.min(...levels));
}

/** Whether a node may be downgraded. A manager must never run below the swarm's feature level. */
const canRollBack = ({ node, from }: UpgradeStep, target: Release, view: SwarmView): boolean =>
  !node.manager_status || predictFeatureLevel(view, target) <= from.level;

/**
 * Like `canRollBack`, for when no manager responds. `view` is from before the restart, so this assumes that the node
 * has reported its new level since.
 */
const canRollBackWithoutView = ({ node, from }: UpgradeStep, target: Release, view: SwarmView): boolean =>
  !node.manager_status || predictFeatureLevel(view, target, node.id) <= from.level;
