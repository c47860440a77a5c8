/**
 * Reboots hosts one at a time, for `swarm node reboot`. For each node, the command asks the managers to prepare the
 * reboot, waits until they are ready, reboots the host, and waits until the node is healthy. The managers track this in
 * `Node.reboot`, whose `waits_for` says what they still wait for, and clear it when the node is back (see
 * manager/services/reboots).
 *
 * A step is the reboot of one node. `step.isBegun` means that an earlier, interrupted command has started it.
 * `step.endsCommand` means that this command runs on that host, and so ends with the reboot.
 */
import { must } from '../../../lib/assert.js';
import type { Millis } from '../../../lib/clock.js';
import { hasCode, swarmError, type SwarmError } from '../../../lib/errors.js';
import { formatSpan } from '../../../lib/format.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { getNodeName } from '../../../model/node/name.js';
import type { Node } from '../../../proto/types.js';
import type { Installer } from '../installer/requests.js';
import { findQuorumObstacle } from '../rolling/majority.js';
import {
  getExpectedErrorMessage,
  runRollingSteps,
  ELECTION_WAIT_MS,
  type RollingContext,
  type RollingStepRunner,
} from '../rolling/run-rolling.js';
import type { RollingStep } from '../rolling/plan.js';
import type { SwarmView } from '../view.js';
import { pollUntilHealthy } from '../wait.js';
import { findProblemAfterRestart } from '../node-health.js';

/**
 * The managers' timeout is this much longer than the command's. The managers clear `Node.reboot` both on success and
 * when they time out, so the command must time out first to tell the two apart.
 */
export const MANAGER_TIMEOUT_MARGIN_MS: Millis = 60_000;

export interface RebootableHost extends Pick<Installer, 'status' | 'unlock'> {
  /** Resolves when the host has accepted the reboot command. */
  reboot(): Promise<void>;
}

export interface RebootContext extends RollingContext {
  /** Keyed by node id. */
  hosts: ReadonlyMap<string, RebootableHost>;
  /** Sets `Node.reboot` with a timeout, or renews that timeout. */
  begin: (nodeId: string, time: Millis) => Promise<unknown>;
  cancel: (nodeId: string) => Promise<unknown>;
  /** Aborted when the user interrupts the command. */
  signal: AbortSignal;
}

/** Throws REBOOT_STOPPED. */
export const runReboots = (context: RebootContext, steps: readonly RollingStep[]): Promise<void> =>
  runRollingSteps(context, steps, (step, laterSteps) => new NodeReboot(context, step, laterSteps));

class NodeReboot implements RollingStepRunner {
  readonly #context: RebootContext;
  readonly #step: RollingStep;
  readonly #laterSteps: readonly RollingStep[];
  readonly #host: RebootableHost;
  /** The host's boot id before the reboot. */
  readonly #bootId: string | undefined;
  #lastProgress = '';

  constructor(context: RebootContext, step: RollingStep, laterSteps: readonly RollingStep[]) {
    this.#context = context;
    this.#step = step;
    this.#laterSteps = laterSteps;
    this.#host = must(context.hosts.get(step.node.id), 'the host of a step');
    this.#bootId = step.node.reboot?.boot_id ?? step.node.description?.boot_id;
  }

  createRefusalError(why: string): SwarmError {
    return this.#createStoppedError(why, 'It was not changed.', [this.#step, ...this.#laterSteps]);
  }

  async run(view: SwarmView): Promise<void> {
    const { clock, signal } = this.#context;
    if (signal.aborted) throw this.createRefusalError(INTERRUPTED);
    if (await this.#needsReboot(view)) {
      const obstacle = (await this.#prepare()) ?? (await this.#sendReboot());
      if (obstacle !== undefined)
        throw this.#createStoppedError(obstacle, await this.#cancelReboot(), [this.#step, ...this.#laterSteps]);
      if (this.#step.endsCommand) return;
    } else if (this.#findNode(view)?.reboot) await this.#requestReboot();
    const startedAt = clock.monotonic();
    const problem = await this.#waitForReturn();
    if (problem !== undefined) throw this.#createStoppedError(problem, this.#describeConsequences(), this.#laterSteps);
    this.#report(`healthy again after ${formatSpan(clock.monotonic() - startedAt)}`);
  }

  /**
   * An earlier, interrupted command may have sent the reboot command already. It is sent again if the host's daemon
   * still responds with the old boot id.
   */
  async #needsReboot(view: SwarmView): Promise<boolean> {
    if (!this.#step.isBegun) return true;
    const node = this.#findNode(view);
    if (node?.description?.boot_id !== this.#bootId || node?.status.state !== 'ready') return false;
    const state = await this.#host.status().then((status) => status?.state, getExpectedErrorMessage);
    return state === 'active';
  }

  /** Waits until the managers have prepared the reboot. Returns why the host must not reboot, or undefined. */
  async #prepare(): Promise<string | undefined> {
    this.#report('preparing');
    const check = async (): Promise<string | undefined> => {
      const view = await this.#context.fetchView();
      const { reboot, status } = this.#findNode(view) ?? {};
      if (!reboot) return 'the managers have given up its reboot';
      if (status?.state !== 'ready') return 'it has stopped answering the managers';
      // Check again that the managers keep their quorum without this node, since another manager may have failed
      // meanwhile.
      return this.#reportWaiting(reboot.waits_for || findQuorumObstacle(view, this.#step.node));
    };
    return (
      (await this.#requestReboot()) ??
      (await this.#pollUntilClear(check, this.#context.timeout)) ??
      this.#requestReboot()
    );
  }

  /**
   * Asks the managers to prepare the reboot, or renews its timeout. Returns why that has failed, or undefined. Retries,
   * since the manager that the command talks to may just have restarted.
   */
  #requestReboot(): Promise<string | undefined> {
    const { begin, timeout } = this.#context;
    return this.#pollUntilClear(
      async () => void (await begin(this.#step.node.id, timeout + MANAGER_TIMEOUT_MARGIN_MS)),
      ELECTION_WAIT_MS,
    );
  }

  /** Returns why the reboot command failed, or undefined. */
  #sendReboot(): Promise<string | undefined> {
    this.#report('rebooting');
    // SSH_BROKEN is no failure, since the host may close the connection before it responds. Whether it has rebooted is
    // checked later.
    return this.#host.reboot().then(
      () => undefined,
      (error: unknown) => (hasCode(error, 'SSH_BROKEN') ? undefined : getExpectedErrorMessage(error)),
    );
  }

  /** Cancels the reboot at the managers, and returns the message for the user. */
  #cancelReboot(): Promise<string> {
    const { cancel, timeout } = this.#context;
    const remainingTime = formatSpan(timeout + MANAGER_TIMEOUT_MARGIN_MS);
    return cancel(this.#step.node.id).then(
      () => 'It was not rebooted, and takes tasks as before.',
      (error: unknown) =>
        `It was not rebooted, but tasks may be moved away from it for ${remainingTime}: ${getExpectedErrorMessage(error)}.`,
    );
  }

  /** Returns why the node is not healthy after the timeout, or undefined. */
  #waitForReturn(): Promise<string | undefined> {
    const { fetchView, unlockKey, timeout } = this.#context;
    const check = async (): Promise<string | undefined> => {
      const status = await this.#host.status();
      if (!status) return 'its swarmd does not answer';
      if (status.state === 'locked' && unlockKey !== '') {
        this.#report('unlocking');
        await this.#host.unlock({ unlockKey });
      }
      const node = this.#findNode(await fetchView());
      if (!node) return 'it was removed from the swarm';
      const problem = findProblemAfterRestart(status.version, status, node, this.#step.node);
      if (problem !== undefined) return problem;
      if (node.description?.boot_id === this.#bootId) return 'it has not rebooted';
      return node.reboot
        ? this.#reportWaiting(node.reboot.waits_for || 'the leader has yet to see its return')
        : undefined;
    };
    return this.#pollUntilClear(check, timeout);
  }

  /**
   * Tells the user what happens to a node that has not come back. `x-on-loss` is a stack file's setting for what
   * happens to a volume whose node is lost.
   */
  #describeConsequences(): string {
    const { signal, timeout, unlockKey } = this.#context;
    const wait = signal.aborted
      ? `at most ${formatSpan(timeout + MANAGER_TIMEOUT_MARGIN_MS)}`
      : 'about one more minute';
    const lock = unlockKey !== '' && this.#step.node.manager_status ? ', after "swarm unlock" on it' : '';
    return `It is not drained, and works again as soon as it is back${lock}. The swarm awaits it for ${wait}. After that, alerts are sent, and x-on-loss applies.`;
  }

  /**
   * Polls until `check` finds no problem. Returns the problem that remains at the timeout, or when the user interrupts.
   */
  async #pollUntilClear(check: () => Promise<string | undefined>, timeout: Millis): Promise<string | undefined> {
    const { clock, signal } = this.#context;
    const problem = await pollUntilHealthy(clock, async () => (signal.aborted ? undefined : check()), { timeout });
    return signal.aborted ? INTERRUPTED : problem && `after ${formatSpan(timeout)}, ${problem}`;
  }

  #createStoppedError(why: string, consequences: string, remainingSteps: readonly RollingStep[]): SwarmError {
    const names = remainingSteps.map(({ node }) => shellQuote(getNodeName(node))).join(' ');
    const next = remainingSteps.length > 0 ? `\nTo continue, run: swarm node reboot ${names}` : '';
    return swarmError('REBOOT_STOPPED', { node: getNodeName(this.#step.node), why, left: consequences + next });
  }

  #findNode({ nodes }: SwarmView): Node | undefined {
    return nodes.find(({ id }) => id === this.#step.node.id);
  }

  /** Prints what the command is waiting for, and returns that reason. */
  #reportWaiting(reason: string | undefined): string | undefined {
    if (reason !== undefined) this.#report(`waiting: ${reason}`);
    return reason;
  }

  /** Skips a line that repeats the previous one, even if its numbers differ, as in a countdown. */
  #report(text: string): void {
    const withoutNumbers = text.replace(/\d+/g, '');
    if (withoutNumbers !== this.#lastProgress) this.#context.report(`${getNodeName(this.#step.node)}: ${text}`);
    this.#lastProgress = withoutNumbers;
  }
}

const INTERRUPTED = 'the command was interrupted';
