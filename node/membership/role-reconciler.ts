/**
 * Promotes or demotes this node, until it runs in the role that its certificate states: worker or manager.
 *
 * Owns: running the steps that role.ts decides. They run one at a time, and each is retried with backoff until it
 * succeeds.
 * Watches: the desired role that the managers send, the certificate, and reports that the raft group has removed this
 * manager.
 * Writes: through its `RoleActions`: the certificate, node.json and the raft folder. Opens and closes the manager.
 * Never: touches the agent or its containers, or gives up.
 */
import { retried, type Faults } from '../../agent/faults.js';
import { assertNever } from '../../lib/assert.js';
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import { Backoff } from '../../lib/backoff.js';
import type { Clock } from '../../lib/clock.js';
import { messageOf, swarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import type { NodeRole } from '../../proto/types.js';
import { nextStep, type RoleFacts, type RoleStep } from './role.js';

/** The first delay is short: the manager that we call may be milliseconds behind the one that announced the role. */
const RETRY = { first: 200, most: 15_000 };

/** The operations behind the reconciler's steps. All but `getState` may fail, and are then retried. */
export interface RoleActs {
  facts(): Pick<RoleFacts, 'certified' | 'recorded' | 'hasLog'> & { running: boolean };
  /** Requests a new certificate and returns its role. */
  renew(): Promise<NodeRole>;
  /** Writes the role to node.json. */
  record(role: NodeRole): Promise<void>;
  /** Starts the manager. */
  open(): Promise<void>;
  close(): Promise<void>;
  /** Removes the raft log and its keys. */
  wipe(): Promise<void>;
}

const STUCK = retried('daemon_failing', 'it cannot take the role that the managers have given it');

export interface RoleReconcilerOptions {
  acts: RoleActs;
  faults?: Faults | undefined;
  clock: Clock;
  random: Random;
  log: Log;
}

export class RoleReconciler {
  readonly #options: RoleReconcilerOptions;
  readonly #backoff: Backoff;
  readonly #worker: BackgroundWorker;
  readonly #listeners = new Set<() => void>();
  #told: NodeRole | undefined;
  #expelled = false;
  #halted = false;
  #doubted = false;
  #error: Error | undefined;

  constructor(options: RoleReconcilerOptions) {
    this.#options = options;
    this.#backoff = new Backoff({ ...RETRY, random: options.random });
    this.#worker = new BackgroundWorker({ clock: options.clock, backoff: this.#backoff, run: () => this.#run() });
  }

  start(): void {
    this.#worker.start();
  }
  /** Resolves when the current step has ended. A running manager is not closed. */
  async stop(): Promise<void> {
    await this.#worker.stop();
    this.#notify();
  }

  /** Called when a manager has sent the desired role of this node. */
  told(role: NodeRole): void {
    if (role === this.#told) return;
    this.#told = role;
    this.changed();
  }
  /** Called when the manager that runs here is no longer a member of the raft group. */
  expelled(): void {
    this.#expelled = true;
    this.changed();
  }
  /** Called when the manager that runs here cannot continue. It is closed, and reopened as soon as possible. */
  halted(): void {
    this.#halted = true;
    this.changed();
  }
  /** Called when the result of `actions.getState` may have changed. A failed step is then retried at once. */
  changed(): void {
    this.#backoff.reset();
    this.#worker.wake();
  }

  /**
   * Called when there is a new certificate. If its role is still not the desired one, the next request waits for the
   * backoff.
   */
  certified(): void {
    if (this.step !== 'renew') this.changed();
  }

  /** Why the next step has failed. Undefined if nothing remains to be done, or if the step has not been tried yet. */
  get error(): Error | undefined {
    return this.#error;
  }
  get step(): RoleStep {
    return nextStep(this.#facts());
  }
  /** Resolves as soon as `condition` holds, or after `stop`. Checks at once and after each step or failure. */
  until(condition: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const look = (): void => {
        if (!this.#worker.signal.aborted && !condition()) return;
        this.#listeners.delete(look);
        resolve();
      };
      this.#listeners.add(look);
      look();
    });
  }

  #facts(): RoleFacts {
    const { running, ...facts } = this.#options.acts.facts();
    const state = running ? (this.#halted ? 'halted' : 'running') : 'none';
    // The old log of an expelled manager must be removed, even if an earlier attempt has closed the manager and then
    // failed.
    const manager = this.#expelled ? 'expelled' : state;
    return { ...facts, manager, told: this.#told, doubted: this.#doubted };
  }

  async #run(): Promise<NextRun | 'retry'> {
    const { step } = this;
    if (step !== 'rest') return (await this.#done(step)) ? 'now' : 'retry';
    this.#error = undefined;
    this.#notify();
    return 'idle';
  }

  /** Runs the step, and returns whether it succeeded. */
  async #done(step: Exclude<RoleStep, 'rest'>): Promise<boolean> {
    try {
      await this.#take(step);
      this.#error = undefined;
      this.#options.log.debug({ step }, 'a step of the change of role');
      return true;
    } catch (error) {
      if (this.#worker.signal.aborted) return false;
      this.#error = error instanceof Error ? error : new Error(messageOf(error));
      this.#options.log.warn({ step, reason: messageOf(error) }, FAILED[step]);
      return false;
    } finally {
      this.#notify();
    }
  }

  async #take(step: Exclude<RoleStep, 'rest'>): Promise<void> {
    const { acts, log } = this.#options;
    switch (step) {
      case 'renew': {
        const certified = await acts.renew();
        this.#doubted = false;
        if (this.#told !== undefined && certified !== this.#told) {
          throw swarmError('ROLE_UNSETTLED', { new_role: this.#told, old_role: certified });
        }
        return;
      }
      case 'appoint':
        return acts.record('manager');
      case 'open':
        this.#expelled = this.#halted = false;
        await acts.open();
        return log.info({}, 'this node is a manager');
      case 'suspend':
        await acts.close();
        this.#halted = false;
        return;
      case 'retire':
        if (this.#expelled) {
          this.#doubted = true;
          this.#told = undefined; // stale: sent before the group removed this manager
        }
        await acts.close();
        await acts.record('worker');
        this.#expelled = false;
        return log.info({}, 'this node is no longer a manager');
      case 'wipe':
        return acts.wipe();
      default:
        return assertNever(step);
    }
  }

  #notify(): void {
    this.#options.faults?.noteError(STUCK, this.#worker.signal.aborted ? '' : (this.#error?.message ?? ''));
    for (const listener of [...this.#listeners]) listener();
  }
}

const FAILED: Record<Exclude<RoleStep, 'rest'>, string> = {
  renew: 'cannot get a certificate for the new role yet',
  appoint: 'cannot record that this node is a manager',
  open: 'the manager does not run yet',
  suspend: 'cannot close the halted manager yet',
  retire: 'cannot stop the manager yet',
  wipe: 'cannot remove the raft folder yet',
};
