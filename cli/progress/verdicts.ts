/**
 * Shows the progress and the final result while a command waits for services. A verdict is the convergence state of one
 * service: its task counts, its errors, and whether it has converged, has failed or is still waiting.
 */
import type { Millis } from '../../lib/clock.js';
import { slotErrors } from '../../model/convergence/converge.js';
import { hasSucceeded } from '../../model/convergence/judge.js';
import type { Verdict } from '../../model/convergence/observed.js';
import { WAITING_FOR, type Obstacle } from '../../stackfiles/deploy/obstacle.js';
import type { Io } from '../app.js';
import { exitCodes, type ExitCode } from '../exit-codes.js';
import type { Display, ProgressLine } from './display.js';
import { ending, focusedLines, plainLines, serviceLines, summaries, withoutRepetition } from './view.js';

/** Verdicts, and the names of their services in the same order. */
export interface Named {
  names: readonly string[];
  verdicts: readonly Verdict[];
}

/**
 * How long a service may make no progress before the view says what it is waiting for. The normal steps of a task take
 * less time.
 */
const PATIENCE: Millis = 10_000;

type Screen = Pick<Io, 'clock' | 'err' | 'terminalSize'>;

interface Options {
  quiet?: boolean | undefined;
  hint: string;
  /** On a terminal: the names of the services that change. Other services get a line only while they lack tasks. */
  focus?: ReadonlySet<string>;
}

export class VerdictView {
  readonly #io: Screen;
  readonly #display: Display;
  readonly #isQuiet: boolean;
  /** Command with which the user can check the progress after this command has exited. */
  readonly #hint: string;
  readonly #focus: Options['focus'];
  /** For each service, by name: the number of running tasks, and when that number last changed. */
  readonly #counts = new Map<string, { running: number; since: Millis }>();
  #shown: ProgressLine[] = [];

  constructor(io: Screen, display: Display, options: Options) {
    this.#io = io;
    this.#display = display;
    this.#isQuiet = options.quiet ?? false;
    this.#hint = options.hint;
    this.#focus = options.focus;
  }

  /** `notes` are extra lines about the wait as a whole. */
  show({ names, verdicts: all }: Named, notes: readonly string[] = []): void {
    const verdicts = all.map((verdict, i) => this.#withPatience(names[i] ?? '', verdict));
    const { terminalSize } = this.#io;
    const [only] = verdicts.length === 1 ? verdicts : [];
    if (!terminalSize) this.#shown = verdicts.flatMap((verdict, i) => plainLines(names[i] ?? '', verdict));
    else if (this.#focus) this.#shown = focusedLines(names, verdicts, this.#focus);
    else this.#shown = only ? serviceLines(only) : summaries(names, verdicts, terminalSize().rows);
    this.#display.show([...this.#shown, ...notes]);
  }

  /** Omits what the service is waiting for (`awaited`) as long as the service makes progress. */
  #withPatience(name: string, verdict: Verdict): Verdict {
    const { awaited: _, ...rest } = verdict;
    const now = this.#io.clock.monotonic();
    const known = this.#counts.get(name);
    const since = known?.running === verdict.running ? known.since : now;
    this.#counts.set(name, { running: verdict.running, since });
    return now - since < PATIENCE ? rest : verdict;
  }

  /**
   * With a focus, the last progress line already says that a service has converged. Only the next run of a scheduled
   * job (`outlook`) still needs a message.
   */
  #isNews(name: string, { outlook }: Verdict): boolean {
    return !this.#focus || (this.#focus.has(name) && outlook !== undefined);
  }

  showObstacle(obstacle: Obstacle): void {
    this.#display.show([WAITING_FOR[obstacle], ...this.#shown]);
  }

  /** Tells the user that the change continues although the command exits. */
  leave({ names, verdicts }: Named = { names: [], verdicts: [] }): void {
    this.#io.err(`Operation continuing in background.\nUse \`${this.#hint}\` to check progress.\n`);
    names.forEach((name, i) => {
      if (verdicts[i]?.noNode) this.#io.err(`Use \`swarm task why ${name}\` to see why no node runs it.\n`);
    });
  }

  /**
   * Prints the result of each service, and returns the overall exit code. Services that are still waiting get no line.
   */
  conclude({ names, verdicts, warnings }: Named & { warnings: readonly string[] }): ExitCode {
    const io = this.#io;
    // On a terminal, the final message contains the full errors. In a pipe, the progress lines already contain them.
    if (io.terminalSize) this.show({ names, verdicts: verdicts.map(withoutRepetition) });
    else this.#display.show(this.#shown.map((line) => (typeof line === 'string' ? line : { ...line, isFinal: true })));
    for (const line of warnings) io.err(`Warning: ${line}\n`);
    const isWritten = !io.terminalSize && !this.#isQuiet;
    let code: ExitCode = exitCodes.done;
    verdicts.forEach((verdict, i) => {
      if (verdict.phase === 'waiting') return;
      const isOnHold = verdict.phase === 'awaits_promotion';
      const failed = !hasSucceeded(verdict) && !isOnHold;
      const name = names[i] ?? '';
      if (failed) io.err(`Error: ${name}: ${ending(name, verdict, isWritten ? slotErrors(verdict) : [])}\n`);
      else if (isOnHold || (!this.#isQuiet && this.#isNews(name, verdict))) io.err(`${ending(name, verdict)}\n`);
      if (failed) code = exitCodes.failed;
      else if (isOnHold && code === exitCodes.done) code = exitCodes.awaitsPromotion;
    });
    return code;
  }
}
