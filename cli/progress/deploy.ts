import { encodeDowntimes } from '../../model/disruption/format.js';
import type { DeployProgress, DeployReporter } from '../../client/context.js';
import { formatDeployProgress, type DeployProgressLine } from '../../client/stack/progress-lines.js';
import type { App } from '../app.js';

/**
 * Returns a function that prints the progress of a deploy: its changes on stdout, and everything else on stderr. With
 * `isBrief`, omits ids and unchanged objects. Also adds to the command's JSON result the 'orphans' (services that the
 * stack files no longer define), and the downtimes that the managers predict when they have 'checked' the plan.
 */
export function createProgressPrinter({ io, result }: App, { isBrief = false } = {}): DeployReporter {
  return (progress) => {
    if (progress.type === 'orphans') result.add({ orphans: progress.services });
    if (progress.type === 'checked') result.add(encodeDowntimes(progress.downtimes));
    for (const { kind, text } of isBrief ? formatBriefLines(progress) : formatDeployProgress(progress)) {
      if (kind === 'warning') result.addWarnings([text]);
      if (kind === 'step') io.out(`${text}\n`);
      else io.err(`${kind === 'warning' ? 'Warning: ' : ''}${text}\n`);
    }
  };
}

/**
 * A step is the change of one object. An unchanged service is still shown if the step reports on its mounted project
 * files (`files`).
 */
function formatBriefLines(progress: DeployProgress): DeployProgressLine[] {
  if (progress.type !== 'step') return formatDeployProgress(progress);
  const { step } = progress;
  return step.action === 'unchanged' && !step.files
    ? []
    : formatDeployProgress({ type: 'step', step: { ...step, id: null } });
}
