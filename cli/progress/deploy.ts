import { encodeDowntimes } from '../../model/disruption/words.js';
import type { Progress, Report } from '../../stackfiles/deploy/context.js';
import { linesOf, type Line } from '../../stackfiles/deploy/progress-lines.js';
import type { App } from '../app.js';

/**
 * Returns a function that prints the progress of a deploy: its changes on stdout, and everything else on stderr. With
 * `isBrief`, omits ids and unchanged objects.
 */
export function printProgress({ io, result }: App, { isBrief = false } = {}): Report {
  return (progress) => {
    if (progress.type === 'orphans') result.add({ orphans: progress.services });
    if (progress.type === 'checked') result.add(encodeDowntimes(progress.downtimes));
    for (const { kind, text } of isBrief ? briefLinesOf(progress) : linesOf(progress)) {
      if (kind === 'warning') result.addWarnings([text]);
      if (kind === 'step') io.out(`${text}\n`);
      else io.err(`${kind === 'warning' ? 'Warning: ' : ''}${text}\n`);
    }
  };
}

function briefLinesOf(progress: Progress): Line[] {
  if (progress.type !== 'step') return linesOf(progress);
  const { step } = progress;
  return step.action === 'unchanged' && !step.files ? [] : linesOf({ type: 'step', step: { ...step, id: null } });
}
