/**
 * The state machine behind an action's dialog: it requests a plan, requests a new one when the input changes, and runs
 * the action on confirmation. It runs only a plan that the user has seen, and runs it only once.
 */
import { signal } from '@preact/signals';
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import type { Action, Outcome, Plan } from '../../protocol/actions.js';
import type { Failure } from '../../protocol/messages.js';

/** Duplicates the interface in link/connection.ts, because that module can be loaded only in a browser. */
interface Handlers<Item> {
  onItem(item: Item): void;
  onEnd(failure?: Failure): void;
}

export interface Server<Asked = Action, Result = Outcome> {
  /** Retries automatically after a transient failure. */
  plan(action: Asked, handlers: Handlers<Plan>): Cancel;
  run(action: Asked, basis: string, handlers: Handlers<Result>): void;
}

/**
 * Why the last run did not succeed. `changed`: the cluster has changed since the plan was made. `unknown`: the run may
 * have succeeded. `refused`: any other error.
 */
export interface Setback {
  is: 'changed' | 'unknown' | 'refused';
  message: string;
}

export interface Flow<Asked = Action, Result = Outcome> {
  action: Asked;
  /**
   * `shown`: the plan has only just appeared, so the user cannot have read it yet. `blocked`: there is nothing to run.
   */
  phase: 'planning' | 'shown' | 'ready' | 'blocked' | 'running' | 'done';
  /** While a new plan is loading, this is the plan for the previous input. */
  plan?: Plan | undefined;
  /** Why there is no plan: the input is invalid, or the server has rejected the action. */
  refusal?: string | undefined;
  setback?: Setback | undefined;
  outcome?: Result;
}

export const TYPING_PAUSE: Millis = 250;
/**
 * A longer debounce for expensive plans. Planning an image change queries the registry, which may limit requests, and
 * planning the restore of a backup set starts restic.
 */
const COSTLY_PAUSE: Millis = 700;
/** How long a new plan must be visible before it can be confirmed. */
export const GLANCE: Millis = 200;

/** Errors after which the run may still have succeeded. UNREACHABLE is the browser's own code for a lost connection. */
const UNKNOWN = ['OUTCOME_UNKNOWN', 'RAFT_OUTCOME_UNKNOWN', 'RAFT_STOPPED', 'RAFT_DISK_FULL', 'UNREACHABLE'];
const CHANGED = ['PAGE_PLAN_CHANGED', 'OUT_OF_DATE', 'DEPLOY_OVERTAKEN'];

/**
 * Blanks the URL of an alert channel. The URL is a secret and does not affect the plan, so it is sent only with the
 * run.
 */
const forPlan = <Asked extends object>(action: Asked): Asked => ('url' in action ? { ...action, url: '' } : action);

export class ActionFlow<Asked extends object = Action, Result = Outcome> {
  readonly state;
  readonly #server: Server<Asked, Result>;
  readonly #clock: Clock;
  readonly #onEnd: (flow: Flow<Asked, Result>, isClosed: boolean) => void;
  #cancelPlan: Cancel | undefined;
  #cancelTimer: Cancel | undefined;
  #isClosed = false;

  /** `onEnd` is called after each run, even if the dialog was closed in the meantime. */
  constructor(
    action: Asked,
    server: Server<Asked, Result>,
    clock: Clock,
    onEnd: (flow: Flow<Asked, Result>, isClosed: boolean) => void,
  ) {
    this.state = signal<Flow<Asked, Result>>({ action, phase: 'planning' });
    this.#server = server;
    this.#clock = clock;
    this.#onEnd = onEnd;
  }

  start(): void {
    this.#plan();
  }

  /** Call this when the user changes a field. `inputError` says why the input is not a valid action. */
  edit(action: Asked, refusal?: string): void {
    const { action: before, phase } = this.state.value;
    if (phase === 'running' || phase === 'done') return;
    this.#set({ action, setback: undefined });
    if (JSON.stringify(forPlan(action)) === JSON.stringify(forPlan(before))) return;
    this.#stop();
    if (refusal !== undefined) return this.#set({ phase: 'blocked', plan: undefined, refusal });
    this.#set({ phase: 'planning' });
    const pause = 'image' in action || 'set' in action ? COSTLY_PAUSE : TYPING_PAUSE;
    this.#cancelTimer = this.#clock.after(pause, () => this.#plan());
  }

  submit(): void {
    const { action, phase, plan } = this.state.value;
    if (phase !== 'ready' || !plan) return;
    this.#set({ phase: 'running', setback: undefined });
    this.#server.run(action, plan.basis, {
      onItem: (outcome) => {
        this.#set({ phase: 'done', outcome });
        this.#onEnd(this.state.value, this.#isClosed);
      },
      onEnd: (failure) => {
        if (!failure || this.state.value.phase === 'done') return;
        const { code, message } = failure;
        const is = UNKNOWN.includes(code) ? 'unknown' : CHANGED.includes(code) ? 'changed' : 'refused';
        this.#set({ phase: 'planning', setback: { is, message } });
        this.#onEnd(this.state.value, this.#isClosed);
        if (!this.#isClosed) this.#plan();
      },
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#stop();
  }

  #plan(): void {
    this.#stop();
    this.#cancelPlan = this.#server.plan(forPlan(this.state.value.action), {
      onItem: (plan) => {
        this.#set({ phase: plan.isNothing ? 'blocked' : 'shown', plan, refusal: undefined });
        if (!plan.isNothing) this.#cancelTimer = this.#clock.after(GLANCE, () => this.#set({ phase: 'ready' }));
      },
      onEnd: (failure) => {
        if (!failure) return;
        this.#cancelTimer?.();
        if (this.state.value.phase !== 'running')
          this.#set({ phase: 'blocked', plan: undefined, refusal: failure.message });
      },
    });
  }

  #stop(): void {
    this.#cancelPlan?.();
    this.#cancelTimer?.();
  }

  #set(change: Partial<Flow<Asked, Result>>): void {
    this.state.value = { ...this.state.value, ...change };
  }
}
