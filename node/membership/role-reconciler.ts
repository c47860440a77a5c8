/**
 * Promotes or demotes this node, until it runs in the role that its certificate states: worker or manager. A promotion
 * has the steps `renew` (get a certificate), `appoint` (store the role in node.json) and `open` (start the manager). A
 * demotion has `renew`, `retire` (close the manager, store the role) and `wipe` (delete the raft log). `suspend` closes
 * a manager that cannot continue, as on a full disk. `rest` means that nothing is left to do.
 *
 * Owns: running the steps that role.ts decides. They run one at a time, and each is retried with backoff until it
 * succeeds.
 * Watches: the desired role that the managers send, the certificate, and reports that the raft group has removed
 * (expelled) this manager.
 * Never: touches the agent or its containers, or gives up.
 */
import { createRetryingFault, type FaultTracker } from '../../agent/faults.js';
import { assertNever } from '../../lib/assert.js';
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import { Backoff } from '../../lib/backoff.js';
import type { Clock } from '../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import type { NodeRole } from '../../proto/types.js';
import { decideRoleStep, type NodeRoleState, type RoleStep } from './role.js';

/**
 * The first delay is short: the manager that issues the certificate may learn of the new role milliseconds after the
 * manager that announced it.
 */
const RETRY = { first: 200, most: 15_000 };

/** The operations behind the reconciler's steps. All but `getState` may fail, and are then retried. */
export interface RoleActions {
  getState(): Pick<NodeRoleState, 'certificateRole' | 'storedRole' | 'hasLog'> & { isManagerRunning: boolean };
  /** Requests a new certificate and returns its role. */
  renew(): Promise<NodeRole>;
  /** Writes the role to node.json. */
  storeRole(role: NodeRole): Promise<void>;
  /** Starts the manager. */
  open(): Promise<void>;
  close(): Promise<void>;
  /** Removes the raft log and its keys. */
  wipe(): Promise<void>;
}

/** The problem that this node reports while a step keeps failing, so that the managers raise an alert. */
const ROLE_STUCK_FAULT = createRetryingFault(
  'daemon_failing',
  'it cannot take the role that the managers have given it',
);

export interface RoleReconcilerOptions {
  actions: RoleActions;
  faults: FaultTracker | undefined;
  clock: Clock;
  random: Random;
  log: Log;
}

export class RoleReconciler {
  readonly #options: RoleReconcilerOptions;
  readonly #backoff: Backoff;
  readonly #reconcileLoop: BackgroundWorker;
  readonly #listeners = new Set<() => void>();
  #desiredRole: NodeRole | undefined;
  #isExpelled = false;
  #isHalted = false;
  /**
   * Set after the raft group has expelled this manager: a new certificate must then show which role the node has now.
   */
  #mustRecheckRole = false;
  #error: Error | undefined;

  constructor(options: RoleReconcilerOptions) {
    this.#options = options;
    this.#backoff = new Backoff({ ...RETRY, random: options.random });
    this.#reconcileLoop = new BackgroundWorker({
      clock: options.clock,
      backoff: this.#backoff,
      run: () => this.#run(),
    });
  }

  start(): void {
    this.#reconcileLoop.start();
  }
  /** Resolves when the current step has ended. A running manager is not closed. */
  async stop(): Promise<void> {
    await this.#reconcileLoop.stop();
    this.#notify();
  }

  /** Called when a manager has sent the desired role of this node. */
  setDesiredRole(role: NodeRole): void {
    if (role === this.#desiredRole) return;
    this.#desiredRole = role;
    this.handleChange();
  }
  /** Called when the manager that runs here is no longer a member of the raft group. */
  handleExpelled(): void {
    this.#isExpelled = true;
    this.handleChange();
  }
  /** Called when the manager that runs here cannot continue. It is closed, and reopened as soon as possible. */
  handleHalted(): void {
    this.#isHalted = true;
    this.handleChange();
  }
  /** Called when the result of `actions.getState` may have changed. A failed step is then retried at once. */
  handleChange(): void {
    this.#backoff.reset();
    this.#reconcileLoop.wake();
  }

  /**
   * Called when there is a new certificate. If its role is still not the desired one, the next request waits for the
   * backoff.
   */
  handleNewCertificate(): void {
    if (this.step !== 'renew') this.handleChange();
  }

  /** Why the next step has failed. Undefined if nothing remains to be done, or if the step has not been tried yet. */
  get error(): Error | undefined {
    return this.#error;
  }
  get step(): RoleStep {
    return decideRoleStep(this.#getState());
  }
  /** Resolves as soon as `condition` holds, or after `stop`. Checks at once and after each step or failure. */
  waitUntil(condition: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const check = (): void => {
        if (!this.#reconcileLoop.signal.aborted && !condition()) return;
        this.#listeners.delete(check);
        resolve();
      };
      this.#listeners.add(check);
      check();
    });
  }

  #getState(): NodeRoleState {
    const { isManagerRunning, ...observed } = this.#options.actions.getState();
    const managerState = isManagerRunning ? (this.#isHalted ? 'halted' : 'running') : 'none';
    // The old log of an expelled manager must be removed, even if an earlier attempt has closed the manager and then
    // failed.
    const manager = this.#isExpelled ? 'expelled' : managerState;
    return { ...observed, manager, desiredRole: this.#desiredRole, mustRecheckRole: this.#mustRecheckRole };
  }

  async #run(): Promise<NextRun | 'retry'> {
    const { step } = this;
    if (step !== 'rest') return (await this.#tryStep(step)) ? 'now' : 'retry';
    this.#error = undefined;
    this.#notify();
    return 'idle';
  }

  /** Runs the step, and returns whether it succeeded. */
  async #tryStep(step: Exclude<RoleStep, 'rest'>): Promise<boolean> {
    try {
      await this.#runStep(step);
      this.#error = undefined;
      this.#options.log.debug({ step }, 'a step of the change of role');
      return true;
    } catch (error) {
      if (this.#reconcileLoop.signal.aborted) return false;
      this.#error = error instanceof Error ? error : new Error(getErrorMessage(error));
      this.#options.log.warn({ step, reason: getErrorMessage(error) }, FAILURE_MESSAGES[step]);
      return false;
    } finally {
      this.#notify();
    }
  }

  async #runStep(step: Exclude<RoleStep, 'rest'>): Promise<void> {
    const { actions, log } = this.#options;
    switch (step) {
      case 'renew': {
        const certificateRole = await actions.renew();
        this.#mustRecheckRole = false;
        if (this.#desiredRole !== undefined && certificateRole !== this.#desiredRole) {
          throw swarmError('ROLE_UNSETTLED', { new_role: this.#desiredRole, old_role: certificateRole });
        }
        return;
      }
      case 'appoint':
        return actions.storeRole('manager');
      case 'open':
        this.#isExpelled = this.#isHalted = false;
        await actions.open();
        return log.info({}, 'this node is a manager');
      case 'suspend':
        await actions.close();
        this.#isHalted = false;
        return;
      case 'retire':
        if (this.#isExpelled) {
          this.#mustRecheckRole = true;
          this.#desiredRole = undefined; // stale: sent before the group removed this manager
        }
        await actions.close();
        await actions.storeRole('worker');
        this.#isExpelled = false;
        return log.info({}, 'this node is no longer a manager');
      case 'wipe':
        return actions.wipe();
      default:
        return assertNever(step);
    }
  }

  #notify(): void {
    this.#options.faults?.reportError(
      ROLE_STUCK_FAULT,
      this.#reconcileLoop.signal.aborted ? '' : (this.#error?.message ?? ''),
    );
    for (const listener of [...this.#listeners]) listener();
  }
}

const FAILURE_MESSAGES: Record<Exclude<RoleStep, 'rest'>, string> = {
  renew: 'cannot get a certificate for the new role yet',
  appoint: 'cannot record that this node is a manager',
  open: 'the manager does not run yet',
  suspend: 'cannot close the halted manager yet',
  retire: 'cannot stop the manager yet',
  wipe: 'cannot remove the raft folder yet',
};
