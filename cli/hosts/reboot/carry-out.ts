/**
 * Reboots hosts one at a time. The managers prepare each reboot, and complete it when the node is back (see
 * manager/services/reboots).
 */
import { must } from '../../../lib/assert.js';
import type { Millis } from '../../../lib/clock.js';
import { hasCode, swarmError, type SwarmError } from '../../../lib/errors.js';
import { formatSpan } from '../../../lib/format.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { nodeName } from '../../../model/node/name.js';
import type { Node } from '../../../proto/types.js';
import type { Installer } from '../installer/requests.js';
import { majorityObstacle } from '../rolling/majority.js';
import { expected, oneByOne, PATIENCE_MS, type RollingContext, type Work } from '../rolling/round.js';
import type { NodeStep } from '../rolling/plan.js';
import type { SwarmView } from '../view.js';
import { untilHealthy } from '../wait.js';
import { problemAfterRestart } from '../node-health.js';

/**
 * The managers' timeout is this much longer than the command's, so that the command cannot mistake their giving up for
 * a completed reboot.
 */
export const MARGIN_MS: Millis = 60_000;

export interface Rebootable extends Pick<Installer, 'status' | 'unlock'> {
  /** Resolves when the host has accepted the reboot command. */
  reboot(): Promise<void>;
}

export interface Reboots extends RollingContext {
  /** Keyed by node id. */
  hosts: ReadonlyMap<string, Rebootable>;
  /** Sets `Node.reboot` with a timeout, or renews that timeout. */
  begin: (nodeId: string, time: Millis) => Promise<unknown>;
  cancel: (nodeId: string) => Promise<unknown>;
  /** Aborted when the user interrupts the command. */
  signal: AbortSignal;
}

/** Throws REBOOT_STOPPED. */
export const carryOut = (reboots: Reboots, steps: readonly NodeStep[]): Promise<void> =>
  oneByOne(reboots, steps, (step, later) => new NodeReboot(reboots, step, later));

class NodeReboot implements Work {
  readonly #reboots: Reboots;
  readonly #step: NodeStep;
  readonly #later: readonly NodeStep[];
  readonly #host: Rebootable;
  /** The host's boot id before the reboot. */
  readonly #bootId: string | undefined;
  #said = '';

  constructor(reboots: Reboots, step: NodeStep, later: readonly NodeStep[]) {
    this.#reboots = reboots;
    this.#step = step;
    this.#later = later;
    this.#host = must(reboots.hosts.get(step.node.id), 'the host of a step');
    this.#bootId = step.node.reboot?.boot_id ?? step.node.description?.boot_id;
  }

  refused(why: string): SwarmError {
    return this.#stopped(why, 'It was not changed.', [this.#step, ...this.#later]);
  }

  async run(view: SwarmView): Promise<void> {
    const { clock, signal } = this.#reboots;
    if (signal.aborted) throw this.refused(INTERRUPTED);
    if (await this.#isYetToGo(view)) {
      const obstacle = (await this.#prepare()) ?? (await this.#order());
      if (obstacle !== undefined) throw this.#stopped(obstacle, await this.#callOff(), [this.#step, ...this.#later]);
      if (this.#step.endsCommand) return;
    } else if (this.#nodeIn(view)?.reboot) await this.#begin();
    const since = clock.monotonic();
    const trouble = await this.#awaitReturn();
    if (trouble !== undefined) throw this.#stopped(trouble, this.#whatFollows(), this.#later);
    this.#say(`healthy again after ${formatSpan(clock.monotonic() - since)}`);
  }

  /**
   * An earlier run may have sent the reboot command already. It is sent again if the host's daemon still responds with
   * the old boot id.
   */
  async #isYetToGo(view: SwarmView): Promise<boolean> {
    if (!this.#step.isBegun) return true;
    const node = this.#nodeIn(view);
    if (node?.description?.boot_id !== this.#bootId || node?.status.state !== 'ready') return false;
    const state = await this.#host.status().then((status) => status?.state, expected);
    return state === 'active';
  }

  /** Waits until the managers have prepared the reboot. Returns why the host must not reboot, or undefined. */
  async #prepare(): Promise<string | undefined> {
    this.#say('preparing');
    const look = async (): Promise<string | undefined> => {
      const view = await this.#reboots.view();
      const { reboot, status } = this.#nodeIn(view) ?? {};
      if (!reboot) return 'the managers have given up its reboot';
      if (status?.state !== 'ready') return 'it has stopped answering the managers';
      // Another manager may have failed meanwhile.
      return this.#awaited(reboot.waits_for || majorityObstacle(view, this.#step.node));
    };
    return (await this.#begin()) ?? (await this.#until(look, this.#reboots.timeout)) ?? this.#begin();
  }

  /**
   * Starts or renews the reboot at the managers. Retries, since the manager that the command talks to may just have
   * restarted.
   */
  #begin(): Promise<string | undefined> {
    const { begin, timeout } = this.#reboots;
    return this.#until(async () => void (await begin(this.#step.node.id, timeout + MARGIN_MS)), PATIENCE_MS);
  }

  /** Returns why the reboot command failed, or undefined. */
  #order(): Promise<string | undefined> {
    this.#say('rebooting');
    // The host may close the connection before it responds. Whether it has rebooted is checked later.
    return this.#host.reboot().then(
      () => undefined,
      (error: unknown) => (hasCode(error, 'SSH_BROKEN') ? undefined : expected(error)),
    );
  }

  /** Cancels the reboot at the managers, and returns the message for the user. */
  #callOff(): Promise<string> {
    const { cancel, timeout } = this.#reboots;
    const rest = formatSpan(timeout + MARGIN_MS);
    return cancel(this.#step.node.id).then(
      () => 'It was not rebooted, and takes tasks as before.',
      (error: unknown) => `It was not rebooted, but tasks may be moved away from it for ${rest}: ${expected(error)}.`,
    );
  }

  /** Returns why the node is not healthy after the timeout, or undefined. */
  #awaitReturn(): Promise<string | undefined> {
    const { view, unlockKey, timeout } = this.#reboots;
    const look = async (): Promise<string | undefined> => {
      const status = await this.#host.status();
      if (!status) return 'its swarmd does not answer';
      if (status.state === 'locked' && unlockKey !== '') {
        this.#say('unlocking');
        await this.#host.unlock({ unlockKey });
      }
      const node = this.#nodeIn(await view());
      if (!node) return 'it was removed from the swarm';
      const trouble = problemAfterRestart(status.version, status, node, this.#step.node);
      if (trouble !== undefined) return trouble;
      if (node.description?.boot_id === this.#bootId) return 'it has not rebooted';
      return node.reboot ? this.#awaited(node.reboot.waits_for || 'the leader has yet to see its return') : undefined;
    };
    return this.#until(look, timeout);
  }

  #whatFollows(): string {
    const { signal, timeout, unlockKey } = this.#reboots;
    const wait = signal.aborted ? `at most ${formatSpan(timeout + MARGIN_MS)}` : 'about one more minute';
    const lock = unlockKey !== '' && this.#step.node.manager_status ? ', after "swarm unlock" on it' : '';
    return `It is not drained, and works again as soon as it is back${lock}. The swarm awaits it for ${wait}. After that, alerts are sent, and x-on-loss applies.`;
  }

  /**
   * Polls until `check` finds no problem. Returns the problem that remains at the timeout, or when the user interrupts.
   */
  async #until(look: () => Promise<string | undefined>, timeout: Millis): Promise<string | undefined> {
    const { clock, signal } = this.#reboots;
    const trouble = await untilHealthy(clock, async () => (signal.aborted ? undefined : look()), { timeout });
    return signal.aborted ? INTERRUPTED : trouble && `after ${formatSpan(timeout)}, ${trouble}`;
  }

  #stopped(why: string, state: string, left: readonly NodeStep[]): SwarmError {
    const names = left.map(({ node }) => shellQuote(nodeName(node))).join(' ');
    const next = left.length > 0 ? `\nTo continue, run: swarm node reboot ${names}` : '';
    return swarmError('REBOOT_STOPPED', { node: nodeName(this.#step.node), why, left: state + next });
  }

  #nodeIn({ nodes }: SwarmView): Node | undefined {
    return nodes.find(({ id }) => id === this.#step.node.id);
  }

  /** Prints what the command is waiting for, and returns that reason. */
  #awaited(reason: string | undefined): string | undefined {
    if (reason !== undefined) this.#say(`waiting: ${reason}`);
    return reason;
  }

  /** Skips a line that repeats the previous one, even if its numbers differ, as in a countdown. */
  #say(text: string): void {
    const gist = text.replace(/\d+/g, '');
    if (gist !== this.#said) this.#reboots.say(`${nodeName(this.#step.node)}: ${text}`);
    this.#said = gist;
  }
}

const INTERRUPTED = 'the command was interrupted';
