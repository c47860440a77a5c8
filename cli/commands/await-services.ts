/** Waits until services have converged, and shows their progress. */
import { Option, type Command } from 'commander';
import { waitForServices, type WaitProgress } from '../../stackfiles/deploy/wait.js';
import type { App } from '../app.js';
import { contextOf } from '../cluster-client.js';
import { exitCodes, type ExitCode } from '../exit-codes.js';
import { PlainDisplay, TerminalDisplay, type Display } from '../progress/display.js';
import { slotErrors } from '../../model/convergence/converge.js';
import { hasSucceeded, type Case } from '../../model/convergence/judge.js';
import type { Verdict } from '../../model/convergence/observed.js';
import { ending, plainLines, serviceLines, summaries, withoutRepetition } from '../progress/view.js';
import { WAITING_FOR } from '../progress/waiting.js';
import { exact } from '../render/visible.js';

export interface WaitFlags {
  detach?: boolean;
  quiet?: boolean;
}

export function addWaitOptions(command: Command): Command {
  command.addOption(new Option('-d, --detach', 'Exit immediately instead of waiting for the service to converge'));
  return command.option('-q, --quiet', 'Suppress progress output');
}

interface Waiting {
  services: readonly { id: string; name: string }[];
  /** Command that shows the progress after Ctrl-C. */
  hint: string;
  /** The user has requested a rollback. */
  rollback?: boolean;
  started?: Case['started'];
}

/** Shows progress until the services have converged, unless `--detach` is given. */
export async function converge(
  app: App,
  { services, hint, rollback = false, started = [] }: Waiting,
  flags: WaitFlags,
): Promise<ExitCode> {
  if (flags.detach || services.length === 0) return exitCodes.done;
  const { io } = app;
  const display = chooseDisplay(app, flags);
  const wait = { serviceIds: services.map(({ id }) => id), rollback, started };
  let shown: string[] = [];
  const goesOn = (): void => io.err(`Operation continuing in background.\nUse \`${hint}\` to check progress.\n`);
  const show = (now: readonly Verdict[]): void => {
    const [only] = services.length === 1 ? now : [];
    const names = services.map(({ name }) => name);
    if (!io.terminalSize) shown = now.flatMap((verdict, i) => plainLines(names[i] ?? '', verdict));
    else shown = only ? serviceLines(only) : summaries(names, now, io.terminalSize().rows);
    display.show(shown);
  };
  const report = (progress: WaitProgress): void =>
    progress.type === 'verdicts' ? show(progress.verdicts) : display.show([WAITING_FOR[progress.obstacle], ...shown]);
  const { interrupted, verdicts, warnings } = await waitForServices(contextOf(app), wait, report).catch(
    (error: unknown) => {
      goesOn(); // the change continues although this command ends
      throw error;
    },
  );
  if (interrupted) {
    goesOn();
    services.forEach(({ name }, i) => {
      if (verdicts[i]?.noNode) io.err(`Use \`swarm task why ${name}\` to see why no node runs it.\n`);
    });
    return exitCodes.interrupted;
  }
  // The final message contains the full errors. In a pipe, the progress lines already do.
  if (io.terminalSize) show(verdicts.map(withoutRepetition));
  for (const line of warnings) io.err(`Warning: ${line}\n`);
  const isWritten = !io.terminalSize && !flags.quiet;
  let code: ExitCode = exitCodes.done;
  verdicts.forEach((verdict, i) => {
    const isOnHold = verdict.phase === 'awaits_promotion';
    const failed = !hasSucceeded(verdict) && !isOnHold;
    const name = services[i]?.name ?? '';
    if (failed) io.err(`Error: ${name}: ${ending(name, verdict, isWritten ? slotErrors(verdict) : [])}\n`);
    else if (isOnHold || !flags.quiet) io.err(`${ending(name, verdict)}\n`);
    if (failed) code = exitCodes.failed;
    else if (isOnHold && code === exitCodes.done) code = exitCodes.awaitsPromotion;
  });
  return code;
}

export function chooseDisplay({ io }: App, { quiet }: WaitFlags): Display {
  const write = (text: string): void => io.err(text);
  if (quiet) return { show: () => undefined };
  return io.terminalSize
    ? new TerminalDisplay((text) => io.err(exact(text)), io.terminalSize)
    : new PlainDisplay(write);
}
