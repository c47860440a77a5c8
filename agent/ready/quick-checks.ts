/**
 * Runs the checks of a new task at once and often, beside the regular ones. So the task can serve before its engine's
 * first health check, and a deploy learns in seconds that the checks keep passing.
 *
 * Owns: the task's health until its engine has confirmed it, and the `QuickFacts` in its status.
 * Never: counts toward `retries` or `start_period`, or fails a task. The regular checks alone do that.
 */
import { millisToNanos, nanosToMillis, parseTime, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { inTime, resolvesWithin, unlessAborted } from '../../lib/within.js';
import { TRIAL_MS } from '../../model/service/monitor.js';
import { makeReadyCheck } from '../../proto/blank.js';
import type { Task, TaskStatus } from '../../proto/types.js';
import type { Container } from '../engine/engine.js';
import { pause } from '../pause.js';
import type { Gate } from '../task/gate.js';
import type { CheckerDeps, Target } from './checker.js';
import type { ProbeResult, Verdict } from './readiness.js';

export interface QuickDeps extends CheckerDeps {
  /** Shared by all tasks of the node. */
  checkGate: Gate;
}

export type QuickFacts = Pick<TaskStatus, 'unconfirmed' | 'head_start' | 'passed_quick_checks'>;

/** A pause lasts at least this share of the task's age, and this many times as long as the round before it. */
const PAUSE = { ofAge: 0.1, ofRound: 2 };
/** Successes in a row after which an unconfirmed task serves again. */
const PASSES_TO_RETURN = 3;
const FAILS: Verdict = { isReady: false, why: 'not ready: its health check has stopped passing', overdue: undefined };

const LATE: ProbeResult = { how: 'it takes much longer than before', said: '' };

/** Undefined: no answer, since the engine is away or the checks have ended. */
type Check = () => Promise<ProbeResult | undefined>;

export class QuickChecks {
  readonly #deps: QuickDeps;
  readonly #onChange: () => void;
  readonly #stop = new AbortController();
  /** The last resort, since a killed check that loops can leave orphans: see exec/interrupt.ts. */
  readonly #kill = new AbortController();
  readonly #probing = new Map<Target, ReturnType<Check>>();
  #facts: QuickFacts;
  /** Whether the regular health check has yet to pass for the first time. */
  #awaitsEngine = true;
  /** How often the health check must pass before the task may serve without the engine's verdict. */
  #passesNeeded = 1;
  /** When the task began to run. Monotonic. */
  #runsSince: Millis | undefined;
  /** Whether each check since then is known to have passed. */
  #isFlawless = true;
  #running: Promise<void> | undefined;

  /** `status`: the task's last one. */
  constructor(deps: QuickDeps, status: TaskStatus, onChange: () => void) {
    const { unconfirmed, head_start, passed_quick_checks } = status;
    this.#deps = deps;
    this.#onChange = onChange;
    this.#facts = { unconfirmed, head_start, passed_quick_checks };
    if (status.state !== 'running') return;
    // The daemon has restarted, and nobody has checked meanwhile.
    this.#isFlawless = false;
    if (!unconfirmed) return;
    this.#runsSince = deps.clock.monotonic() - Math.max(0, deps.clock.now() - parseTime(status.timestamp));
    this.#passesNeeded = status.not_ready ? PASSES_TO_RETURN : 0;
  }

  get facts(): QuickFacts {
    return this.#facts;
  }
  /** Returns the container with the health that counts. */
  judged(container: Container): Container {
    return container.health === 'starting' && this.#passesNeeded === 0
      ? { ...container, health: 'healthy' }
      : container;
  }
  /** Returns the readiness that counts. A task that serves only because of these checks must keep passing them. */
  readiness(regular: Verdict): Verdict {
    return regular.isReady && this.#isOut ? FAILS : regular;
  }

  /** Must be called with each inspection of the running container. `hasPassed`: its regular health check has. */
  noteHealth({ health }: Container, hasPassed: boolean): void {
    this.#awaitsEngine = health !== 'none' && !hasPassed;
    if (this.#awaitsEngine || !this.#facts.unconfirmed) return;
    this.#facts = { ...this.#facts, unconfirmed: false, head_start: millisToNanos(Math.ceil(this.#age)) };
  }
  /** Must be called before the task is first reported as running. */
  noteRunning(): void {
    this.#runsSince = this.#deps.clock.monotonic();
    this.#facts = { ...this.#facts, unconfirmed: this.#awaitsEngine && this.#passesNeeded === 0 };
  }
  /** Begins to check a running container, if the leader has asked for that. Later calls do nothing. */
  begin({ spec, quick_checks }: Task, { id, health, check }: Container, ready: Target | undefined): void {
    if (!quick_checks || this.#running || this.#isOver || !(health === 'none' ? ready : check)) return;
    const own = check && makeReadyCheck({ command: check.command, timeout: check.timeout });
    // With a start interval, a user has said how often to check until the first success.
    const isPaced = Boolean(spec.container_spec.healthcheck?.start_interval || check?.startInterval);
    const ofHealth = own && this.#checkOf({ check: own, containerId: id, addresses: [] });
    this.#running = this.#run(ofHealth, ready && this.#checkOf(ready), isPaced);
  }
  /** Ends the checks for good, and keeps the facts. */
  async end(): Promise<void> {
    this.#stop.abort();
    if (this.#probing.size > 0)
      await resolvesWithin(this.#deps.clock, limits.quick_check_slack_ms, Promise.all(this.#probing.values()));
    this.#kill.abort();
    await this.#running;
  }

  get #age(): Millis {
    return this.#runsSince === undefined ? 0 : this.#deps.clock.monotonic() - this.#runsSince;
  }
  get #lacksEvidence(): boolean {
    return this.#isFlawless && !this.#facts.passed_quick_checks;
  }
  get #isOut(): boolean {
    return this.#facts.unconfirmed && this.#passesNeeded > 0;
  }
  get #isOver(): boolean {
    return this.#stop.signal.aborted || !(this.#lacksEvidence || this.#facts.unconfirmed);
  }

  async #run(health: Check | undefined, ready: Check | undefined, isPaced: boolean): Promise<void> {
    const { clock } = this.#deps;
    const began = clock.monotonic();
    for (
      let at = began;
      !this.#isOver && (at < began + limits.quick_checks_ms || this.#isOut);
      at = clock.monotonic()
    ) {
      const [isEvidence, age] = [this.#runsSince !== undefined && this.#lacksEvidence, this.#age];
      const isHealthy = health && (isEvidence || (this.#awaitsEngine && !isPaced)) ? await this.#heed(health) : true;
      if (isEvidence) {
        this.#isFlawless = isHealthy && (!ready || (await ready()) === 'passed');
        this.#facts = { ...this.#facts, passed_quick_checks: this.#isFlawless && age >= TRIAL_MS };
      }
      this.#onChange();
      const least = this.#runsSince === undefined ? limits.quick_start_pause_ms : limits.quick_check_pause_ms;
      const isReturning = this.#isOut && isHealthy;
      const usual = Math.max(
        least,
        isReturning ? 0 : PAUSE.ofAge * (at - began),
        PAUSE.ofRound * (clock.monotonic() - at),
      );
      // A deploy waits for the round at the end of the trial.
      const most = isEvidence && this.#lacksEvidence ? Math.max(0, Math.ceil(TRIAL_MS - this.#age)) : Infinity;
      await pause(clock, Math.min(usual, most), this.#stop.signal);
    }
  }
  /** Runs the health check, and returns whether it has passed. */
  async #heed(health: Check): Promise<boolean> {
    let answer = await health();
    // A task that has stood its trial does not lose its traffic for one failure.
    if (answer !== 'passed' && this.#facts.passed_quick_checks && !this.#isOut) answer = await health();
    if (answer === 'passed') this.#passesNeeded = Math.max(0, this.#passesNeeded - 1);
    else if (answer) this.#passesNeeded = this.#runsSince === undefined ? 1 : PASSES_TO_RETURN;
    return answer === 'passed';
  }
  #checkOf(target: Target): Check {
    const { probes, clock, checkGate } = this.#deps;
    const { signal } = this.#stop;
    const probe = probes.check(target);
    const timeout = nanosToMillis(target.check.timeout);
    let ms = timeout;
    const run: Check = async () => {
      if (this.#isOver) return undefined;
      const began = clock.monotonic();
      const limit = { ms: timeout, late: () => new Error('the check is late'), signal: this.#kill.signal };
      const probing =
        this.#probing.get(target) ?? inTime(clock, limit, probe).finally(() => this.#probing.delete(target));
      this.#probing.set(target, probing);
      // A task that hangs must not keep its traffic for the whole timeout, which is 30 s by default.
      if (ms < timeout && !(await resolvesWithin(clock, ms, probing))) return signal.aborted ? undefined : LATE;
      const answer = await probing;
      const ample = 2 * (clock.monotonic() - began) + limits.quick_check_slack_ms;
      ms = answer === 'passed' ? Math.min(timeout, ample) : timeout;
      return signal.aborted ? undefined : answer;
    };
    if (target.check.path !== '') return run;
    return () =>
      unlessAborted(checkGate.run(run, { urgent: this.#runsSince === undefined }), signal).catch((error: unknown) => {
        if (!signal.aborted) throw error;
        return undefined;
      });
  }
}
