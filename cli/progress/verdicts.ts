/**
 * Shows the progress and the final result while a command waits for services. A verdict is the convergence state of one
 * service: its task counts, its errors, and whether it has converged, has failed or is still waiting.
 */
import type { Millis } from '../../lib/clock.js';
import { listSlotErrors } from '../../model/convergence/converge.js';
import { hasSucceeded } from '../../model/convergence/checker.js';
import type { ConvergenceVerdict } from '../../model/convergence/observed.js';
import { WAITING_MESSAGES, type TransientErrorKind } from '../../client/transient-errors.js';
import type { Io } from '../app.js';
import { exitCodes, type ExitCode } from '../exit-codes.js';
import type { ProgressDisplay, ProgressLine } from './display.js';
import {
  formatFinalMessage,
  formatFocusedLines,
  formatPlainLines,
  formatServiceLines,
  formatSummaries,
  needsAttention,
  withoutRepeatedErrors,
} from './verdict-lines.js';
import { createWarning } from '../../model/warnings/warning.js';
import { printWarning } from '../render/warning.js';

/** Verdicts, and the names of their services in the same order. */
export interface NamedVerdicts {
  names: readonly string[];
  verdicts: readonly ConvergenceVerdict[];
}

/**
 * How long a service may make no progress before the view says what it is waiting for. The normal steps of a task take
 * less time.
 */
const STALL_THRESHOLD: Millis = 10_000;

type ViewIo = Pick<Io, 'clock' | 'err' | 'terminalSize'>;

interface Options {
  quiet?: boolean | undefined;
  hint: string;
  /**
   * For brief output: the names of the services that the command changes. Each of them gets a line; other services get
   * one only while they have too few running tasks.
   */
  focus?: ReadonlySet<string>;
}

export class ConvergenceView {
  readonly #io: ViewIo;
  readonly #display: ProgressDisplay;
  readonly #isQuiet: boolean;
  /** Command with which the user can check the progress after this command has exited. */
  readonly #hint: string;
  readonly #focus: Options['focus'];
  /** For each service, by name: the number of running tasks, and when that number last changed. */
  readonly #runningCounts = new Map<string, { running: number; since: Millis }>();
  #lines: ProgressLine[] = [];

  constructor(io: ViewIo, display: ProgressDisplay, options: Options) {
    this.#io = io;
    this.#display = display;
    this.#isQuiet = options.quiet ?? false;
    this.#hint = options.hint;
    this.#focus = options.focus;
  }

  /** `notes` are extra lines about the wait as a whole. */
  show({ names, verdicts: rawVerdicts }: NamedVerdicts, notes: readonly string[] = []): void {
    const verdicts = rawVerdicts.map((verdict, i) => this.#hideWaitReasonUntilStalled(names[i] ?? '', verdict));
    const { terminalSize } = this.#io;
    const [onlyVerdict] = verdicts.length === 1 ? verdicts : [];
    if (!terminalSize)
      this.#lines = verdicts.flatMap((verdict, i) => {
        const name = names[i] ?? '';
        return !this.#focus || this.#focus.has(name) || needsAttention(verdict) ? formatPlainLines(name, verdict) : [];
      });
    else if (this.#focus) this.#lines = formatFocusedLines(names, verdicts, this.#focus);
    else
      this.#lines = onlyVerdict
        ? formatServiceLines(onlyVerdict)
        : formatSummaries(names, verdicts, terminalSize().rows);
    this.#display.show([...this.#lines, ...notes]);
  }

  /** Omits what the service is waiting for (`awaited`) as long as the service makes progress. */
  #hideWaitReasonUntilStalled(name: string, verdict: ConvergenceVerdict): ConvergenceVerdict {
    const { awaited: _, ...withoutWaitReason } = verdict;
    const now = this.#io.clock.monotonic();
    const previous = this.#runningCounts.get(name);
    const since = previous?.running === verdict.running ? previous.since : now;
    this.#runningCounts.set(name, { running: verdict.running, since });
    return now - since < STALL_THRESHOLD ? withoutWaitReason : verdict;
  }

  /**
   * If `focus` is given, the last progress line already says that a service has converged. Only the next run of a
   * scheduled job (`scheduleNote`) still needs a message.
   */
  #needsFinalMessage(name: string, { scheduleNote }: ConvergenceVerdict): boolean {
    return !this.#focus || (this.#focus.has(name) && scheduleNote !== undefined);
  }

  /**
   * Shows a line above the last progress lines, which says why the command cannot get the current state from the
   * managers.
   */
  showObstacle(obstacle: TransientErrorKind): void {
    this.#display.show([WAITING_MESSAGES[obstacle], ...this.#lines]);
  }

  /** Tells the user that the change continues although the command exits. */
  printContinuesInBackground({ names, verdicts }: NamedVerdicts = { names: [], verdicts: [] }): void {
    this.#io.err(`Operation continuing in background.\nUse \`${this.#hint}\` to check progress.\n`);
    names.forEach((name, i) => {
      if (verdicts[i]?.noNode) this.#io.err(`Use \`swarm task why ${name}\` to see why no node runs it.\n`);
    });
  }

  /** Ends the display. Other output before this call could be overwritten on a terminal. */
  showFinalProgress({ names, verdicts }: NamedVerdicts): void {
    // On a terminal, the final message contains the full errors. In a pipe, the progress lines already contain them.
    if (this.#io.terminalSize) this.show({ names, verdicts: verdicts.map(withoutRepeatedErrors) });
    else this.#display.show(this.#lines.map((line) => (typeof line === 'string' ? line : { ...line, isFinal: true })));
  }

  /**
   * Prints the result of each service, and returns the overall exit code. Services that are still waiting get no line.
   */
  printResults({ names, verdicts, warnings }: NamedVerdicts & { warnings: readonly string[] }): ExitCode {
    const io = this.#io;
    for (const line of warnings) printWarning(io, createWarning('rollout_report', line));
    const areErrorsPrinted = !io.terminalSize && !this.#isQuiet;
    let code: ExitCode = exitCodes.done;
    verdicts.forEach((verdict, i) => {
      if (verdict.phase === 'waiting') return;
      /** The service's canaries run, and its update waits until they are promoted. */
      const awaitsPromotion = verdict.phase === 'awaits_promotion';
      const failed = !hasSucceeded(verdict) && !awaitsPromotion;
      const name = names[i] ?? '';
      if (failed)
        io.err(
          `Error: ${name}: ${formatFinalMessage(name, verdict, areErrorsPrinted ? listSlotErrors(verdict) : [])}\n`,
        );
      else if (awaitsPromotion || (!this.#isQuiet && this.#needsFinalMessage(name, verdict)))
        io.err(`${formatFinalMessage(name, verdict)}\n`);
      if (failed) code = exitCodes.failed;
      else if (awaitsPromotion && code === exitCodes.done) code = exitCodes.awaitsPromotion;
    });
    return code;
  }
}
