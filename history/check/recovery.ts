/** The rules on getting back to a site that serves. */
import { SECOND, type Millis } from '../../lib/clock.js';
import { getOutput, type CallRecord, type History, type Site } from '../history.js';
import { formatCommand, overlaps } from './facts.js';
import type { Violation } from './violation.js';

/** An automatic rollback has so long. The operator waits a little longer before the next command. */
const ROLLBACK_TIME: Millis = 70 * SECOND;
/** A site counts as well if all its requests of this time have succeeded. */
const STEADY_TIME: Millis = 4 * SECOND;
const AFTERMATH: Millis = 30 * SECOND;

export const AUTOMATIC_ROLLBACK = /^Rolling back stack |service rolled back|update rolled back/m;

/** Every generated project is one that people write, so its first deploy must work. */
export function checkFirstDeploy({ commands: [deploy], calls, recovery }: History): Violation[] {
  if (deploy?.outcome === 'ok' && calls.some(({ outcome }) => outcome === 'ok')) return [];
  return [
    { rule: 'refused project', at: recovery.end, message: `the first deploy fails:\n${deploy && getOutput(deploy)}` },
  ];
}

export function checkRollbacks({ commands, calls, faults }: History, site: Site): Violation[] {
  const listCalls = (end: Millis): CallRecord[] =>
    calls.filter(
      (call) => call.site === site.name && overlaps(call, { start: end - STEADY_TIME, end }) && call.end <= end,
    );
  return commands.flatMap((command, index) => {
    const { start, end, outcome, args } = command;
    const output = getOutput(command);
    const isRollback =
      formatCommand(command).startsWith('stack deploy ') && outcome === 'failed' && AUTOMATIC_ROLLBACK.test(output);
    const deadline = end + ROLLBACK_TIME;
    if (!isRollback || !args.includes(site.stack) || (commands[index + 1]?.start ?? 0) < deadline) return [];
    const before = listCalls(start);
    const wasWell = before.length > 0 && before.every((call) => call.outcome === 'ok');
    const hasFault = faults.some((fault) => overlaps(fault, { start: start - AFTERMATH, end: deadline }));
    const isBack = listCalls(deadline).some((call) => call.outcome === 'ok');
    if (!wasWell || hasFault || isBack) return [];
    return { rule: 'failed rollback', site, at: deadline, output, message: `${site.name} stays down:\n${output}` };
  });
}

export function checkRecovery({ commands, calls, recovery }: History, site: Site): Violation[] {
  const failed = calls.find((call) => call.site === site.name && call.start >= recovery.end && call.outcome !== 'ok');
  if (!failed) return [];
  const status = commands.findLast(({ args }) => args[0] === 'status');
  const deploy = commands.findLast(({ args, start }) => args[1] === 'deploy' && start >= recovery.start);
  const output = [deploy?.outcome === 'ok' ? undefined : deploy, status]
    .flatMap((each) => (each ? getOutput(each) : []))
    .join('\n');
  const message = `${site.name} fails through ${failed.host} (${failed.status}: ${failed.error}). The operator has read:\n${output}`;
  return [{ rule: 'no recovery', site, at: failed.end, output, message }];
}
